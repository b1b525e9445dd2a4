/**
 * Successful cas operations that expect the same value each need their own write of that value.
 * These tests check that counting the writes prunes the search early and never changes a verdict.
 */

// @module-tag sampled

import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { casRegister } from '../../src/index.ts';
import type { CasRegisterInput, Operation } from '../../src/index.ts';
import type { CasRegisterOutput } from '../../src/models/cas-register.ts';
import { isLinearizable, sequentialCas } from '../oracle.ts';
import { searchHistory, SEARCH_MODES } from '../../../test/support/run-search.ts';

type CasOperation = Operation<CasRegisterInput, CasRegisterOutput>;

const model = casRegister({ initial: null });
const { excludes: _, ...modelWithoutExcludes } = model;

const value = fc.integer({ min: 1, max: 2 });
const input: fc.Arbitrary<CasRegisterInput> = fc.oneof(
  { weight: 3, arbitrary: fc.record({ kind: fc.constant('cas'), from: value, to: value }) },
  { weight: 2, arbitrary: fc.record({ kind: fc.constant('write'), value }) },
);

/** Generates heavily overlapping operations, so that many compete for the same value. */
const operation: fc.Arbitrary<CasOperation> = fc
  .record({ input, call: fc.nat(6), length: fc.nat(8), isPending: fc.boolean() })
  .map(({ input: request, call, length, isPending }): CasOperation => {
    if (isPending) return { process: 0, input: request, call, return: null };
    const output = request.kind === 'cas' ? true : null;
    return { process: 0, input: request, output, call, return: call + length };
  });

function write(to: number, call = 0, end = 9): CasOperation {
  return { process: 0, input: { kind: 'write', value: to }, output: null, call, return: end };
}

function cas(from: number, to: number, call = 0, end = 9): CasOperation {
  return { process: 0, input: { kind: 'cas', from, to }, output: true, call, return: end };
}

describe('pruning of mutually exclusive operations', () => {
  it('reduces the number of search states without changing a verdict', { tags: 'slow' }, () => {
    const tally = { linearizable: 0, violation: 0, pruned: 0 };
    const property = fc.property(
      fc.array(operation, { minLength: 4, maxLength: 8 }),
      (operations) => {
        const expected = isLinearizable(sequentialCas, operations) ? 'linearizable' : 'violation';
        tally[expected]++;
        for (const mode of SEARCH_MODES) {
          const result = searchHistory(model, operations, mode);
          expect(`${mode}: ${result.verdict}`).toBe(`${mode}: ${expected}`);
          if (result.states < searchHistory(modelWithoutExcludes, operations, mode).states)
            tally.pruned++;
        }
      },
    );
    fc.assert(property, { numRuns: 1000, seed: 20261126 });
    expect(tally.linearizable).toBeGreaterThan(50);
    expect(tally.violation).toBeGreaterThan(50);
    expect(tally.pruned).toBeGreaterThan(50);
  });

  it('quickly finds the violation when three successful cas operations expect a value that was written only twice', () => {
    const unrelatedWrites = [write(7), write(8), write(9), write(10)];
    const operations = [cas(1, 2), cas(1, 3), cas(1, 4), write(1), write(1), ...unrelatedWrites];
    const { verdict, states } = searchHistory(model, operations, 'by-need');
    expect(verdict).toBe('violation');
    expect(states).toBeLessThan(20);
    expect(searchHistory(modelWithoutExcludes, operations, 'by-need').states).toBeGreaterThan(100);
  });

  it('counts a pending write or another cas as a source of the expected value', () => {
    const pending: CasOperation = {
      process: 0,
      input: { kind: 'write', value: 1 },
      call: 0,
      return: null,
    };
    const operations = [cas(1, 2), cas(1, 3), cas(1, 4), write(1), cas(3, 1), pending];
    for (const mode of SEARCH_MODES)
      expect(searchHistory(model, operations, mode).verdict).toBe('linearizable');
  });

  it('counts a write as a source of a value only if it starts by the time the last cas that expects the value returns', () => {
    const justInTime = [cas(1, 2), cas(1, 3), write(1), write(1, 9, 10)];
    const tooLate = [cas(1, 2), cas(1, 3), write(1), write(1, 10, 11)];
    for (const mode of SEARCH_MODES) {
      expect(searchHistory(model, justInTime, mode).verdict).toBe('linearizable');
      expect(searchHistory(model, tooLate, mode).verdict).toBe('violation');
    }
  });
});
