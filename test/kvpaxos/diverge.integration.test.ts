// Checks that divergence cases pass on the store, and fail if it saves unconfirmed snapshots.

// @module-tag sampled

import { expect, it } from 'vitest';
import { DEFAULT_LIMITS, generateScenario, newGenerator } from '../../src/lab/generate/generate.ts';
import { checkRun } from '../../src/lab/run/check-run.ts';
import type { Scenario } from '../../src/lab/scenario/scenario.ts';
import { FAULT_KINDS } from '../../src/kvpaxos/testing/faults.ts';
import { STORE_CASES } from '../../src/kvpaxos/testing/generate/generator.ts';
import { CORRECT_STORE } from '../../src/kvpaxos/testing/registry.ts';
import { simulate } from '../../src/kvpaxos/testing/sim/simulate.ts';
import { slotAt } from '../../src/kvpaxos/protocol/ids.ts';
import { runs } from '../support/runs.ts';
import { SEED } from '../support/seed.ts';
import type { Bug } from './planted-bugs.ts';
import { afterStep, simulateWith } from './planted-bugs.ts';
import { savedScenario } from './saved-scenario.ts';

function divergenceCase(replicas: number, seed: number, index: number) {
  const faults = [...FAULT_KINDS, 'diverge'] as const;
  const generator = newGenerator({ ...DEFAULT_LIMITS, ...STORE_CASES, replicas, faults });
  return generateScenario(generator, seed, index);
}

const divergenceCases = (replicas: number, length: number) =>
  Array.from({ length }, (_, index) => divergenceCase(replicas, SEED, index));

it('the store passes divergence cases with three and five voters', () => {
  for (const scenario of [
    ...divergenceCases(3, runs(60, 20)),
    ...divergenceCases(5, runs(20, 5)),
  ]) {
    const outcome = simulate(scenario, CORRECT_STORE.code, { hash: false });
    expect([checkRun(outcome).verdict, outcome.failures]).toEqual(['linearizable', []]);
  }
});

it.each([
  ['a voter catches up from the wrong replica before a comparison', 'one-catches-up'],
  ['both other voters catch up from the wrong replica', 'both-catch-up'],
  ['the deciding voter lags behind a dispute', 'deciding-voter-lags'],
  ['only the wrong replica has the latest commands', 'latest-commands'],
  ['the wrong replica becomes the only voter', 'only-voter'],
])('the store passes a case in which %s', (_, name) => {
  const scenario = savedScenario(`fixtures/divergence/${name}.json`);
  expect(simulate(scenario, CORRECT_STORE.code, { hash: false }).failures).toEqual([]);
});

const signatureWith = (bug: Bug) => (scenario: Scenario) =>
  checkRun(simulateWith(bug, scenario)).signature;

it('a majority needs no recomputation', () => {
  const neverRecomputes = afterStep(({ recomputation }) => (recomputation.atMs = Infinity));
  const signatures = divergenceCases(3, runs(40, 10)).map(signatureWith(neverRecomputes));
  expect(signatures.filter((signature) => signature !== null)).toEqual([]);
});

it('every snapshot needs confirmation', () => {
  const confirmsItself = afterStep((replica) => {
    replica.agreedUpTo = slotAt(Math.max(replica.agreedUpTo, replica.log.nextToApply));
  });
  const signatureOf = signatureWith(confirmsItself);
  const isCaught = (scenario: Scenario) => signatureOf(scenario) === 'invariant:same-state';
  expect(divergenceCases(3, runs(400)).some(isCaught)).toBe(true);
});
