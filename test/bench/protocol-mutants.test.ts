// Tests the one-line source mutations that the protocol-mutants benchmark generates.

import { runInNewContext } from 'node:vm';
import { expect, test } from 'vitest';
import { applyEdit, listEdits } from '../../bench/protocol-mutants/edits.ts';
import type { NumberedEdit } from '../../bench/protocol-mutants/switches.ts';
import { IS_CHANGED, withSwitches } from '../../bench/protocol-mutants/switches.ts';

const mutatedSources = (text: string): string[] =>
  listEdits(text).map((edit) => applyEdit(text, edit));

test('generates mutations that negate conditions, swap operators, flip booleans and delete statements', () => {
  expect(mutatedSources('if (a < b) go();')).toEqual([
    'if (!(a < b)) go();',
    'if (a <= b) go();',
    'if (a < b) ;',
  ]);
  expect(mutatedSources('const is = a === b && true;')).toEqual([
    'const is = a !== b && true;',
    'const is = a === b || true;',
    'const is = a === b && false;',
  ]);
});

test('does not mutate types, imports, coverage points or assertions', () => {
  const text =
    "import { a } from 'a';\nlet is: true;\nrecordCoverage(step, 'x');\nassert(a < b, 'message');\n";
  expect(mutatedSources(text)).toEqual([]);
});

test('enabling one mutation switch gives the same results as applying only that edit to the source', () => {
  const text = `
    const seen = [];
    if (a < b && b !== c && a + 1 <= c - b) seen.push(1); else seen.push(a === c || false);
    [a, b].forEach((one) => { if (one > c) seen.push(one - a - b); });
    return seen;`;
  const changes: NumberedEdit[] = listEdits(text).map((edit, number) => ({ ...edit, number }));
  const instrumented = withSwitches(text, changes);
  const evaluate = (body: string, activeMutation: number | null): unknown[] => {
    const run = runInNewContext(`(a, b, c, ${IS_CHANGED}) => { ${body} }`) as (
      ...args: unknown[]
    ) => unknown;
    const inputs = Array.from({ length: 64 }, (_, index) => [
      index & 3,
      (index >> 2) & 3,
      index >> 4,
    ]);
    return inputs.map((args) =>
      JSON.stringify(run(...args, (mutation: number) => mutation === activeMutation)),
    );
  };
  expect(changes.length).toBeGreaterThan(15);
  expect(evaluate(instrumented, null)).toEqual(evaluate(text, null));
  for (const change of changes) {
    expect(evaluate(instrumented, change.number)).toEqual(evaluate(applyEdit(text, change), null));
  }
});
