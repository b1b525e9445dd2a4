// What is wrong with a page for people who do not see it, or not well. Used by every test that opens one.

import axe from 'axe-core';
import type { Page } from 'playwright-core';

/**
 * Rows of a long table are all made in the same way: twenty stand for them while axe looks. Only breaches come back
 * from the page: what passes is most of what axe tells, and slow to send.
 */
const run = (options: axe.RunOptions): string => `(async () => {
  const tails = [...document.querySelectorAll('tbody')].map((body) => [body, [...body.children].slice(20)]);
  for (const [, rows] of tails) for (const row of rows) row.remove();
  const { violations } = await axe.run(${JSON.stringify(options)});
  for (const [body, rows] of tails) body.append(...rows);
  return violations;
})()`;

const EVERYTHING: axe.RunOptions = { iframes: false, resultTypes: ['violations'] };
const COLOURS = ['color-contrast', 'link-in-text-block'];

async function found(page: Page, options: axe.RunOptions): Promise<string[]> {
  if (await page.evaluate<boolean>('window.axe === undefined')) await page.evaluate(axe.source);
  const violations = await page.evaluate<axe.Result[]>(run(options));
  return violations.map(({ id, nodes }) => `${id}: ${nodes.map(({ html }) => html).join(' ')}`);
}

/** Breaches of WCAG and of good practice that axe sees, by what they are about. */
export const breaches = (page: Page): Promise<string[]> => found(page, EVERYTHING);

/** The same in light and in the dark, which changes nothing but colours. Leaves the page dark. */
export async function breachesByScheme(page: Page): Promise<string[]> {
  await page.emulateMedia({ colorScheme: 'light' });
  const light = await breaches(page);
  await page.emulateMedia({ colorScheme: 'dark' });
  return [...light, ...(await found(page, { ...EVERYTHING, runOnly: COLOURS }))];
}
