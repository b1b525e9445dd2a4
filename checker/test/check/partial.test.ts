/** Compares `partialLinearizations` with a brute-force enumeration of all legal prefixes. */

// @module-tag sampled

import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { ILLEGAL, kvModel, partialLinearizations, UNKNOWN } from '../../src/index.ts';
import { casRegisterModel } from '../../src/models/cas-register.ts';
import type { CasRegisterInput, Model, Operation } from '../../src/index.ts';
import type { CasRegisterOutput } from '../../src/models/cas-register.ts';
import { casInput, history } from '../arbitrary.ts';
import { parseKv } from '../notation.ts';
import { sequentialCas } from '../oracle.ts';
import { runs } from '../../../test/support/runs.ts';

/** Returns, for each operation, the length of the longest legal prefix that contains it, or 0. */
function longestByBruteForce<S, I, O>(
  model: Model<S, I, O>,
  operations: readonly Operation<I, O>[],
): number[] {
  const longest = operations.map(() => 0);
  const extend = (state: S, order: readonly number[]): void => {
    for (const id of order) longest[id] = Math.max(longest[id] ?? 0, order.length);
    const remaining = [...operations.keys()].filter((id) => !order.includes(id));
    for (const id of remaining) {
      const operation = operations[id] as Operation<I, O>;
      if (remaining.some((other) => (operations[other]?.return ?? Infinity) < operation.call))
        continue;
      const next = model.step(
        state,
        operation.input,
        operation.return === null ? UNKNOWN : operation.output,
      );
      if (next !== ILLEGAL) extend(next, [...order, id]);
    }
  };
  extend(model.init(), []);
  return longest;
}

type CasOperations = Operation<CasRegisterInput, CasRegisterOutput>[];

const completedHistories: fc.Arbitrary<CasOperations> = history(sequentialCas, casInput, 7).map(
  (operations) => operations.filter((operation) => operation.return !== null),
);

describe('partialLinearizations', () => {
  it('finds the longest legal prefix that contains each operation', { tags: 'slow' }, () => {
    let violations = 0;
    const property = fc.property(completedHistories, (operations) => {
      const [result] = partialLinearizations(casRegisterModel, operations);
      if (result === undefined) return;
      expect(result.isComplete).toBe(true);
      const expected = longestByBruteForce(casRegisterModel, operations);
      const lengths = operations.map((_, id) =>
        Math.max(
          0,
          ...result.orders.filter((order) => order.includes(id)).map((order) => order.length),
        ),
      );
      expect(lengths).toEqual(expected);
      const orderLengths = result.orders.map(({ length }) => length);
      expect(orderLengths).toEqual(orderLengths.toSorted((a, b) => b - a));
      expect(result.isLinearizable).toBe(result.orders[0]?.length === operations.length);
      if (!result.isLinearizable) violations++;
    });
    fc.assert(property, { numRuns: runs(600), seed: 5 });
    expect(violations).toBeGreaterThan(runs(100));
  });

  it('omits an operation that appears in no legal prefix', () => {
    const operations = parseKv('a: put x 1 [0,1]; b: get x -> 2 [2,3]; a: put y 1 [4,5]');
    expect(partialLinearizations(kvModel, operations)).toEqual([
      { partition: 'x', orders: [[0]], isLinearizable: false, isComplete: true },
      { partition: 'y', orders: [[2]], isLinearizable: true, isComplete: true },
    ]);
  });

  it('lists a prefix only once when it is the longest for several operations', () => {
    const text = 'a: put x 1 [0,9]; b: put x 2 [0,9]; c: get x -> 1 [10,11]; c: get x -> 2 [12,13]';
    const [result] = partialLinearizations(kvModel, parseKv(text));
    expect(result?.orders).toEqual([[1, 0, 2]]);
  });

  it('sorts prefixes by descending length regardless of the order in which they are found', () => {
    for (const [firstValue, secondValue] of [
      [1, 2],
      [2, 1],
    ] as const) {
      const puts = 'a: put x 1 [0,9]; b: put x 2 [0,9]';
      const gets = `c: get x -> ${firstValue} [10,11]; d: get x -> ${secondValue} [10,20]`;
      const operations = parseKv(`${puts}; ${gets}; c: get x -> ${firstValue} [12,13]`);
      const [result] = partialLinearizations(kvModel, operations);
      expect(result?.orders.map(({ length }) => length)).toEqual([4, 3]);
    }
  });

  it('sets isComplete to false when the search reaches maxStates', () => {
    const text = 'a: put x 1 [0,9]; b: put x 2 [0,9]; d: put x 3 [0,9]; c: get x -> 4 [10,11]';
    const [result] = partialLinearizations(kvModel, parseKv(text), { maxStates: 2 });
    expect(result).toMatchObject({ isComplete: false, isLinearizable: false, orders: [[0]] });
    const [unlimitedResult] = partialLinearizations(kvModel, parseKv(text));
    expect(unlimitedResult?.isComplete).toBe(true);
    expect(unlimitedResult?.orders[0]).toHaveLength(3);
  });
});
