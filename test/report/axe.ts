// Checks a page for accessibility violations with axe-core.

import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import type axe from 'axe-core';
import type { Page } from 'playwright-core';

const AXE_SOURCE = readFileSync(
  createRequire(import.meta.url).resolve('axe-core/axe.min.js'),
  'utf8',
);

/**
 * Builds the browser script that runs axe. To save time, it checks only the first 20 rows of each
 * table and returns only the violations.
 */
const buildAxeScript = (options: axe.RunOptions): string => `(async () => {
  const tails = [...document.querySelectorAll('tbody')].map((body) => [body, [...body.children].slice(20)]);
  for (const [, rows] of tails) for (const row of rows) row.remove();
  const { violations } = await axe.run(${JSON.stringify(options)});
  for (const [body, rows] of tails) body.append(...rows);
  return violations;
})()`;

const ALL_RULES: axe.RunOptions = { iframes: false, resultTypes: ['violations'] };
const COLOR_RULES = ['color-contrast', 'link-in-text-block'];

async function runAxe(page: Page, options: axe.RunOptions): Promise<string[]> {
  if (await page.evaluate<boolean>('window.axe === undefined')) await page.evaluate(AXE_SOURCE);
  const violations = await page.evaluate<axe.Result[]>(buildAxeScript(options));
  return violations.map(({ id, nodes }) => `${id}: ${nodes.map(({ html }) => html).join(' ')}`);
}

/** Returns one line per violated WCAG or best-practice rule, with the offending elements. */
export const findAxeViolations = (page: Page): Promise<string[]> => runAxe(page, ALL_RULES);

/**
 * Checks all rules in light mode and the color rules in dark mode. Leaves the page in dark mode.
 */
export async function findAxeViolationsInBothThemes(page: Page): Promise<string[]> {
  await page.emulateMedia({ colorScheme: 'light' });
  const light = await findAxeViolations(page);
  await page.emulateMedia({ colorScheme: 'dark' });
  return [...light, ...(await runAxe(page, { ...ALL_RULES, runOnly: COLOR_RULES }))];
}
