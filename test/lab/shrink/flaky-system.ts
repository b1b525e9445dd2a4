// A stub system that fails at a known rate, using seeded randomness.

import { hashInt, mix, newHash, hashToUnitInterval } from '../../../src/base/hash.ts';
import { simulate } from '../../../src/kvpaxos/testing/sim/simulate.ts';
import type { Scenario } from '../../../src/lab/scenario/scenario.ts';
import type { Execute } from '../../../src/lab/shrink/state.ts';
import { CORRECT_STORE } from '../../../src/kvpaxos/testing/registry.ts';

/** Returns a seeded generator of uniformly distributed numbers between 0 and 1. */
function seededUniform(seed: number): () => number {
  const hash = newHash();
  mix(hash, seed);
  const address = hashInt(hash);
  let counter = 0;
  return () => hashToUnitInterval(address, ++counter);
}

/** Returns a seeded function that yields true with the given probability. */
export function biasedCoin(probability: number, seed: number): () => boolean {
  const random = seededUniform(seed);
  return () => random() < probability;
}

export interface FlakySystem {
  readonly execute: Execute;
  /** Returns the number of runs so far. */
  readonly runs: () => number;
}

/**
 * Creates a system that fails with `invariant:chosen-once` with the probability `rate(scenario)`.
 */
export function flakySystem(rate: (scenario: Scenario) => number, seed: number): FlakySystem {
  const passingOutcome = simulate(
    { ...LARGE_SCENARIO, clients: [], faults: [] },
    CORRECT_STORE.code,
  );
  const random = seededUniform(seed);
  let runs = 0;
  const failureDetails = { replica: 0, atMs: 0, step: 0, detail: 'random failure' };
  return {
    runs: () => runs,
    execute: (scenario) => {
      const fails = random() < rate(scenario);
      runs++;
      const failure = { kind: 'invariant', id: 'chosen-once', ...failureDetails } as const;
      return Promise.resolve({ ...passingOutcome, failures: fails ? [failure] : [] });
    },
  };
}

/** A scenario with many operations and faults for the shrinker to remove. */
export const LARGE_SCENARIO: Scenario = {
  format: 'linlab/scenario@1',
  replicas: 3,
  clients: ['x', 'y', 'x'].map((key) => ({
    operations: (['put', 'append', 'put', 'append'] as const).map((kind, nth) => ({
      afterMs: 10 * nth,
      operation: { kind, key, value: String(nth) },
    })),
  })),
  faults: [
    { kind: 'crash', target: 'leader', atMs: 100, forMs: 100 },
    { kind: 'pause', target: 1, atMs: 200, forMs: 100 },
    { kind: 'crash', target: 2, atMs: 300, forMs: 100 },
  ],
  noise: null,
  seed: 0,
  overrides: [],
  progressWithinMs: null,
};
