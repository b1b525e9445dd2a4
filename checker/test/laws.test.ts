/** Metamorphic tests: each transforms a history in a way that has a known effect on its verdict. */

// @module-tag slow
// @module-tag sampled

import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { checkOperations, kvModel } from '../src/index.ts';
import type { KvInput, KvModel, KvOutput, Operation } from '../src/index.ts';
import { runs } from '../../test/support/runs.ts';
import { history, kvInput } from './arbitrary.ts';
import { sequentialKv } from './oracle.ts';

type Operations = readonly Operation<KvInput, KvOutput>[];

const histories = history(sequentialKv, kvInput, 14);

function verdictOf(operations: Operations): string {
  return checkOperations(kvModel, operations).verdict;
}

function assertLaw(law: (operations: Operations, n: number) => void): void {
  fc.assert(fc.property(histories, fc.nat(20), law), { numRuns: runs(800), seed: 7 });
}

/** Truncates a history at `time`. Operations still in flight become pending. */
function truncate(operations: Operations, time: number): Operations {
  return operations
    .filter(({ call }) => call <= time)
    .map((operation) => {
      if (operation.return === null || operation.return <= time) return operation;
      return {
        process: operation.process,
        input: operation.input,
        call: operation.call,
        return: null,
      };
    });
}

describe('metamorphic properties', () => {
  it('renumbering processes does not change the verdict', () => {
    assertLaw((operations, n) => {
      const renamed = operations.map((operation) => ({
        ...operation,
        process: (operation.process * 7 + n) % 23,
      }));
      expect(verdictOf(renamed)).toBe(verdictOf(operations));
    });
  });

  it('rescaling time or reordering the array does not change the verdict', () => {
    assertLaw((operations, n) => {
      const warp = (timestamp: number): number => (timestamp + 10) ** 3 + n;
      const warped = operations.map((operation) =>
        operation.return === null
          ? { ...operation, call: warp(operation.call) }
          : { ...operation, call: warp(operation.call), return: warp(operation.return) },
      );
      expect(verdictOf(warped)).toBe(verdictOf(operations));
      expect(verdictOf(warped.toReversed())).toBe(verdictOf(operations));
    });
  });

  it('adding a pending operation keeps a history linearizable', () => {
    const law = fc.property(histories, kvInput, fc.nat(20), (operations, input, call) => {
      fc.pre(verdictOf(operations) === 'linearizable');
      expect(verdictOf([...operations, { process: 99, input, call, return: null }])).toBe(
        'linearizable',
      );
    });
    fc.assert(law, { numRuns: runs(800), seed: 7 });
  });

  it('delaying returns keeps a history linearizable', () => {
    assertLaw((operations, n) => {
      fc.pre(verdictOf(operations) === 'linearizable');
      const longer = operations.map((operation, id) =>
        operation.return !== null && id % 3 === n % 3
          ? { ...operation, return: operation.return + n }
          : operation,
      );
      expect(verdictOf(longer)).toBe('linearizable');
    });
  });

  it('every prefix of a linearizable history is linearizable', () => {
    assertLaw((operations, n) => {
      fc.pre(verdictOf(operations) === 'linearizable');
      expect(verdictOf(truncate(operations, n))).toBe('linearizable');
    });
  });

  it('a history with a non-linearizable prefix is not linearizable', () => {
    assertLaw((operations, n) => {
      fc.pre(verdictOf(truncate(operations, n)) === 'violation');
      expect(verdictOf(operations)).toBe('violation');
    });
  });

  it('optional model hooks reduce the states searched without changing the verdict', () => {
    const { name, init, step } = kvModel;
    const minimalModel: KvModel = { name, init, step, partition: (input) => input.key };
    const law = fc.property(history(sequentialKv, kvInput, 24), (operations) => {
      const hooked = checkOperations(kvModel, operations);
      const plain = checkOperations(minimalModel, operations);
      expect(hooked.verdict).toBe(plain.verdict);
      statesSaved += plain.states - hooked.states;
    });
    let statesSaved = 0;
    fc.assert(law, { numRuns: runs(800), seed: 7 });
    expect(statesSaved).toBeGreaterThan(0);
  });
});
