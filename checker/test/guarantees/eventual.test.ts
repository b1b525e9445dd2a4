import { expect, it } from 'vitest';
import { checkEventualCounter, checkEventualSet } from '../../src/index.ts';

/** Gives each operation its own process, and a time after that of the previous one. */
function inSequence<I, O>(...steps: readonly (readonly [I, O | '?'])[]) {
  return steps.map(([input, output], process) =>
    output === '?'
      ? { process, input, call: 2 * process, return: null }
      : { process, input, output, call: 2 * process, return: 2 * process + 1 },
  );
}

const read = { kind: 'read' } as const;
const add = (amount: number) => ({ kind: 'add', amount }) as const;
const checkCounter = (...steps: [typeof read | ReturnType<typeof add>, number | null | '?'][]) =>
  checkEventualCounter(inSequence(...steps));

it('a set is undecided if its final reads disagree about an add with an unknown outcome', () => {
  const operations = inSequence<typeof read | { kind: 'add'; element: number }, number[] | null>(
    [{ kind: 'add', element: 7 }, null],
    [{ kind: 'add', element: 8 }, '?'],
    [read, [7]],
    [read, [8, 7]],
  );
  const result = checkEventualSet(operations);
  expect(result).toMatchObject({ verdict: 'unknown', cause: 'not-converged', core: [2, 3] });
  expect(checkEventualSet(operations.slice(0, 3)).verdict).toBe('holds');
});

it('a growing counter loses an add if a final read is below an earlier count', () => {
  const lost = { verdict: 'violation', anomaly: 'lost-value', core: [2, 3] };
  expect(checkCounter([add(1), null], [add(2), '?'], [read, 3], [read, 1])).toMatchObject(lost);
  expect(checkCounter([add(3), null], [add(-2), '?'], [read, 3], [read, 1])).toMatchObject({
    cause: 'not-converged',
  });
});

it('a count is invented if only later adds explain it, also if an add returned it', () => {
  const invented = { verdict: 'violation', anomaly: 'invented-value', core: [0] };
  expect(checkCounter([read, 5], [add(5), null], [read, 5])).toMatchObject(invented);
  expect(checkCounter([add(1), 2], [add(1), 2], [read, 2])).toMatchObject(invented);
});

it('two adds of an eventually consistent counter may return the same total', () => {
  expect(checkCounter([add(1), 1], [add(1), 1], [read, 2]).verdict).toBe('holds');
});
