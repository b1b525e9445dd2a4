// Checks that generated scenarios behave identically in the simulator and in separate processes
// over ZeroMQ. `npm run bench -- equal` runs the same comparison on more cases.

// @module-tag sampled

import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { simulate } from '../../../src/kvpaxos/testing/sim/simulate.ts';
import { DEFAULT_LIMITS, generateScenario } from '../../../src/lab/generate/generate.ts';
import { newGenerator } from '../plain-cases.ts';
import type { RunningSystem } from '../../../src/lab/run/system.ts';
import { CORRECT_STORE, findSystem } from '../../../src/kvpaxos/testing/registry.ts';
import { deepOnly } from '../../support/runs.ts';

const [CASES_UNMODIFIED = 8] = deepOnly(160);
const CASES_MUTANT = 40;

/** Faults that kill a replica's process and restart it from its disk. */
const RESTART_FAULTS: ReadonlySet<string> = new Set(['crash', 'tear', 'damage', 'wipe', 'upgrade']);

function scenarioForCase(replicas: number, index: number) {
  const faults = CORRECT_STORE.faults;
  return generateScenario(newGenerator({ ...DEFAULT_LIMITS, replicas, faults }), 2026, index);
}

const mutant = findSystem('kvpaxos:volatile-acceptance');
if (mutant === undefined) throw new Error('Unknown mutant volatile-acceptance');

describe.each([
  ['unmodified kvpaxos', CORRECT_STORE, CASES_UNMODIFIED],
  // In the gate, contract.integration.test.ts compares the hosts on a mutant.
  ...deepOnly(['a mutant', mutant, CASES_MUTANT]),
] as const)('generated scenarios on %s', (_, system, cases) => {
  let zeromq: RunningSystem;
  beforeAll(async () => {
    zeromq = await system.start('zeromq');
  });
  afterAll(async () => {
    await zeromq.stop();
  });

  test(`ZeroMQ and the simulator produce the same trace and history in ${String(cases)} cases`, async () => {
    let crashes = 0;
    for (let index = 0; index < cases; index++) {
      const scenario = scenarioForCase(index % 4 === 3 ? 5 : 3, index);
      const simulated = simulate(scenario, system.code);
      const real = await zeromq.execute(scenario);
      expect(real.traceHash, `case ${String(index)}`).toBe(simulated.traceHash);
      expect(real.history).toEqual(simulated.history);
      if (scenario.faults.some(({ kind }) => RESTART_FAULTS.has(kind))) crashes++;
    }
    expect(crashes).toBeGreaterThan(cases / 5);
  }, 400_000);
});
