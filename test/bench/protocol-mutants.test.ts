// One-line changes of a source file: which there are, and that they are all that changes.

import { runInNewContext } from 'node:vm';
import { expect, test } from 'vitest';
import { edited, editsOf } from './protocol-mutants/edits.ts';
import type { Switched } from './protocol-mutants/switches.ts';
import { IS_CHANGED, withSwitches } from './protocol-mutants/switches.ts';

const changed = (text: string): string[] => editsOf(text).map((edit) => edited(text, edit));

test('conditions, comparisons and constants turn round, and steps are left out', () => {
  expect(changed('if (a < b) go();')).toEqual([
    'if (!(a < b)) go();',
    'if (a <= b) go();',
    'if (a < b) ;',
  ]);
  expect(changed('const is = a === b && true;')).toEqual([
    'const is = a !== b && true;',
    'const is = a === b || true;',
    'const is = a === b && false;',
  ]);
});

test('types, imports and what only tells people stay', () => {
  const text = "import { a } from 'a';\nlet is: true;\nmark(step, 'x');\nassert(a < b, 'told');\n";
  expect(changed(text)).toEqual([]);
});

test('a change behind its switch does what it does in the text, and the others do nothing', () => {
  const text = `
    const seen = [];
    if (a < b && b !== c && a + 1 <= c - b) seen.push(1); else seen.push(a === c || false);
    [a, b].forEach((one) => { if (one > c) seen.push(one - a - b); });
    return seen;`;
  const changes: Switched[] = editsOf(text).map((edit, number) => ({ ...edit, number }));
  const all = withSwitches(text, changes);
  const resultsOf = (body: string, on: number | null): unknown[] => {
    const run = runInNewContext(`(a, b, c, ${IS_CHANGED}) => { ${body} }`) as (
      ...given: unknown[]
    ) => unknown;
    const numbers = Array.from({ length: 64 }, (_, nth) => [nth & 3, (nth >> 2) & 3, nth >> 4]);
    return numbers.map((some) => JSON.stringify(run(...some, (one: number) => one === on)));
  };
  expect(changes.length).toBeGreaterThan(15);
  expect(resultsOf(all, null)).toEqual(resultsOf(text, null));
  for (const change of changes) {
    expect(resultsOf(all, change.number)).toEqual(resultsOf(edited(text, change), null));
  }
});
