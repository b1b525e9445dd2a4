// Runs generated cases on unmodified kvpaxos. TEST_SCALE multiplies the number of cases.

import { expect, test } from 'vitest';
import { runs } from '../support/runs.ts';
import { simulate } from '../../src/kvpaxos/testing/sim/simulate.ts';
import { DEFAULT_LIMITS, generateScenario } from '../../src/lab/generate/generate.ts';
import { newGenerator } from '../kvpaxos/plain-cases.ts';
import { checkRun } from '../../src/lab/run/check-run.ts';
import { CORRECT_STORE } from '../../src/kvpaxos/testing/registry.ts';

function scenario(seed: number, index: number) {
  const replicas = index % 4 === 3 ? 5 : 3;
  const settings = { ...DEFAULT_LIMITS, replicas, faults: CORRECT_STORE.faults };
  return generateScenario(newGenerator(settings), seed, index);
}

const SIMULATED_CASES = runs(10_000);
const ZEROMQ_CASES = runs(100);

test(`unmodified kvpaxos is linearizable in ${String(SIMULATED_CASES)} simulated cases`, () => {
  const findings: string[] = [];
  for (let index = 0; index < SIMULATED_CASES; index++) {
    const outcome = simulate(scenario(99, index), CORRECT_STORE.code, { hash: false });
    const { verdict, explanation } = checkRun(outcome);
    if (verdict !== 'linearizable') findings.push(`case ${String(index)}: ${explanation}`);
  }
  expect(findings).toEqual([]);
});

test(`${String(ZEROMQ_CASES)} cases have the same trace hash over ZeroMQ as in the simulator`, async () => {
  const zeromq = await CORRECT_STORE.start('zeromq');
  try {
    for (let index = 0; index < ZEROMQ_CASES; index++) {
      const real = await zeromq.execute(scenario(98, index));
      const simulated = simulate(scenario(98, index), CORRECT_STORE.code);
      expect(real.traceHash, `case ${String(index)}`).toBe(simulated.traceHash);
    }
  } finally {
    await zeromq.stop();
  }
});
