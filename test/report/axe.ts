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
 * A browser function that describes an element's markup. Text, coordinates and most other attribute
 * values count only as empty or not.
 */
const SHAPE_OF = `function shapeOf(node) {
  if (!(node instanceof Element)) return node.textContent.trim() === '' ? '' : 'text';
  const attributes = [...node.attributes].map(({ name, value }) =>
    name + '=' + (/^(id|class|style|role|tabindex|scope|fill|aria-(?!label$).*)$/.test(name) ? value : value !== ''));
  return node.tagName + '[' + attributes + '](' + [...node.childNodes].map(shapeOf) + ')';
}`;

/**
 * Builds the browser script that runs axe, whose cost grows with the page. In each table and diagram,
 * it checks two siblings of every shape. A table keeps its size, so that its container still scrolls.
 */
const buildAxeScript = (options: axe.RunOptions): string => `(async () => {
  ${SHAPE_OF}
  const undo = [];
  const tables = [...document.querySelectorAll('table')].filter((table) => table.checkVisibility());
  for (const [{ style }, box] of tables.map((table) => [table, table.getBoundingClientRect()])) {
    const { width, height } = style;
    Object.assign(style, { width: box.width + 'px', height: Math.min(box.height, innerHeight) + 'px' });
    undo.push(() => Object.assign(style, { width, height }));
  }
  for (const parent of document.querySelectorAll('tbody, svg, g')) {
    for (const siblings of Map.groupBy(parent.children, shapeOf).values()) {
      for (const element of siblings.slice(2)) {
        const next = element.nextSibling;
        element.remove();
        undo.push(() => parent.insertBefore(element, next));
      }
    }
  }
  const { violations } = await axe.run(${JSON.stringify(options)});
  for (const restore of undo.reverse()) restore();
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
