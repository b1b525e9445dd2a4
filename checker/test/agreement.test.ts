/**
 * Compares the checker with a brute-force oracle on small random histories. Verdicts must agree,
 * witnesses must be valid and cores must be minimal. Minimum counts ensure that the generator
 * produces every kind of history.
 */

// @module-tag slow
// @module-tag sampled

import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { casRegisterModel } from '../src/models/cas-register.ts';
import { checkOperations, kvModel, registerModel, verifyWitness } from '../src/index.ts';
import { minimalCore } from '../src/explain/core.ts';
import type { Model, Operation } from '../src/index.ts';
import { runs } from '../../test/support/runs.ts';
import { casInput, history, kvInput, registerInput } from './arbitrary.ts';
import { isLinearizable, sequentialCas, sequentialKv, sequentialRegister } from './oracle.ts';
import type { Sequential } from './oracle.ts';

const RUNS = runs(2500);

interface Tally {
  linearizable: number;
  violation: number;
  pending: number;
  pendingUsed: number;
}

function relax<I, O>(operation: Operation<I, O>): Operation<I, O> {
  return { process: operation.process, input: operation.input, call: operation.call, return: null };
}

function expectMinimal<S, T, I, O>(
  model: Model<S, I, O>,
  spec: Sequential<T, I, O>,
  operations: readonly Operation<I, O>[],
): void {
  const { core, minimal } = minimalCore(model, operations);
  expect(minimal).toBe(true);
  const kept = operations.map((operation, id) =>
    core.includes(id) ? operation : relax(operation),
  );
  expect(isLinearizable(spec, kept)).toBe(false);
  for (const id of core) {
    const reduced = kept.map((operation, other) => (other === id ? relax(operation) : operation));
    expect(isLinearizable(spec, reduced)).toBe(true);
  }
}

function compareWithOracle<S, T, I extends { readonly kind: string }, O>(
  model: Model<S, I, O>,
  spec: Sequential<T, I, O>,
  input: fc.Arbitrary<I>,
): Tally {
  const tally: Tally = { linearizable: 0, violation: 0, pending: 0, pendingUsed: 0 };
  const property = fc.property(history(spec, input), (operations) => {
    const result = checkOperations(model, operations);
    const expected = isLinearizable(spec, operations) ? 'linearizable' : 'violation';
    expect(result.verdict).toBe(expected);
    tally[expected]++;
    const isPending = (id: number): boolean => operations[id]?.return === null;
    if (operations.some((_, id) => isPending(id))) tally.pending++;
    if (result.verdict === 'linearizable') {
      expect(verifyWitness(model, operations, result.witness)).toBeUndefined();
      if (result.witness.some(isPending)) tally.pendingUsed++;
    } else if (tally.violation % 4 === 0) {
      expectMinimal(model, spec, operations);
    }
  });
  fc.assert(property, { numRuns: RUNS, seed: 20261122 });
  return tally;
}

function expectVariety(tally: Tally): void {
  expect(tally.linearizable).toBeGreaterThan(RUNS * 0.3);
  expect(tally.violation).toBeGreaterThan(RUNS * 0.1);
  expect(tally.pending).toBeGreaterThan(RUNS * 0.2);
  expect(tally.pendingUsed).toBeGreaterThan(RUNS * 0.02);
}

describe('agreement with the brute-force oracle', () => {
  it('the checker agrees with the oracle on register histories', () => {
    expectVariety(compareWithOracle(registerModel, sequentialRegister, registerInput));
  });

  it('the checker agrees with the oracle on cas-register histories', () => {
    expectVariety(compareWithOracle(casRegisterModel, sequentialCas, casInput));
  });

  it('the checker agrees with the oracle on kv histories', () => {
    expectVariety(compareWithOracle(kvModel, sequentialKv, kvInput));
  });

  it('the checker agrees with the oracle when partition is the only optional model hook', () => {
    const { name, init, step, partition } = kvModel;
    const minimalModel = { name, init, step, ...(partition === undefined ? {} : { partition }) };
    expectVariety(compareWithOracle(minimalModel, sequentialKv, kvInput));
  });

  it('the checker agrees with the oracle when states are objects compared by hash and equal', () => {
    const boxed: Model<{ readonly value: unknown }, Input, Output> = {
      name: 'boxed cas-register',
      init: () => ({ value: casRegisterModel.init() }),
      step(state, input, output) {
        const next = casRegisterModel.step(state.value as Output, input, output);
        return typeof next === 'symbol' ? next : { value: next };
      },
      equal: (a, b) => a.value === b.value,
      hash: (state) => String(state.value).length,
    };
    expectVariety(compareWithOracle(boxed, sequentialCas, casInput));
  });
});

type Input = Parameters<typeof casRegisterModel.step>[1];
type Output = ReturnType<typeof casRegisterModel.init>;
