/**
 * Tests the test infrastructure. The memoizing oracle is compared with a direct implementation of
 * the definition of linearizability, and the generators are checked against their contracts.
 */

// @module-tag slow

import { describe, expect, it } from 'vitest';
import type { Operation } from '../../src/index.ts';
import { hasLegalOrder, isLinearizable } from '../oracle.ts';
import {
  generateHistory,
  simulateClients,
  generateSequentialHistory,
  shrinkHistory,
} from './random.ts';
import { seededRandom } from '../../../test/support/seeded-random.ts';
import { subjects } from './subjects.ts';
import type { HasKind, Subject } from './subjects.ts';

function findDisagreements<S, T, I extends HasKind, O>({
  spec,
  inputs,
}: Subject<S, T, I, O>): readonly (readonly Operation<I, O>[])[] {
  return Array.from({ length: 600 }, (_, run) => {
    return generateHistory(spec, run % 2 === 0 ? inputs.few : inputs.unique, seededRandom(run), 7);
  }).filter((operations) => isLinearizable(spec, operations) !== hasLegalOrder(spec, operations));
}

describe.each(subjects)('the brute-force oracle for $name', ({ visit: meet }) => {
  it('agrees with a direct implementation of the definition of linearizability', () => {
    expect(meet(findDisagreements)).toEqual([]);
  });

  it('accepts concurrent and sequential histories from a correct implementation', () => {
    meet(({ spec, inputs }) => {
      for (let run = 0; run < 60; run++) {
        const input = run % 2 === 0 ? inputs.few : inputs.unique;
        const randomInt = seededRandom(run);
        const shape = { length: 12, clients: 3, unanswered: run % 3 === 0 ? 5 : 0 };
        expect(isLinearizable(spec, simulateClients(spec, input, randomInt, shape))).toBe(true);
        expect(isLinearizable(spec, generateSequentialHistory(spec, input, randomInt, 12))).toBe(
          true,
        );
      }
    });
  });
});

describe('random history helpers', () => {
  it('the unique-value generators never write the same value twice', () => {
    const valueFields = ['value', 'to', 'element'];
    const uniqueValueModels = [
      'register',
      'cas-register',
      'kv',
      'setall',
      'queue',
      'stack',
      'pqueue',
    ];
    for (const { name, visit: meet } of subjects) {
      if (!uniqueValueModels.includes(name)) continue;
      const values = meet(({ spec, inputs }) =>
        generateHistory(spec, inputs.unique, seededRandom(3), 200).flatMap(({ input }) =>
          Object.entries(input).flatMap(([field, value]) =>
            valueFields.includes(field) ? [value] : [],
          ),
        ),
      );
      expect(values.length).toBeGreaterThan(0);
      expect(new Set(values).size).toBe(values.length);
    }
  });

  it('shrinking removes every operation that the failure does not need', () => {
    const history = [1, 2, 3, 4, 5, 6].map((call) => ({
      process: 0,
      input: call,
      call,
      return: null,
    }));
    const shrunk = shrinkHistory(history, (candidate) =>
      [2, 5].every((n) => candidate.some((o) => o.input === n)),
    );
    expect(shrunk.map(({ input }) => input)).toEqual([2, 5]);
  });
});
