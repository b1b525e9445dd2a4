// Benchmarks the `zeromq` host in cases per second and microseconds per step, and compares each
// trace hash with the simulator's. Arguments: cases, replicas, crashes per case, maximum steps in
// flight.

import { simulate } from '../../../../../src/systems/kvpaxos/testing/sim/simulate.ts';
import { startLockstep } from '../../../../../src/systems/kvpaxos/testing/zeromq/host.ts';
import type { Scenario } from '../../../../../src/lab/scenario/scenario.ts';
import { CORRECT_CODE } from '../../../../../src/systems/kvpaxos/testing/protocol-rules.ts';
import { CORRECT_STORE } from '../../../../../src/systems/kvpaxos/testing/registry.ts';
import { mixedClients, scenario } from '../../contract/scenarios.ts';

const [cases = 30, replicas = 3, crashes = 0, window = 1] = process.argv.slice(2).map(Number);
const WARM_UP_CASES = 5;

function createScenario(seed: number): Scenario {
  return scenario({
    replicas,
    seed,
    clients: mixedClients(4, 10),
    noise: { delayMsMax: 20, dropPerMille: 20, duplicatePerMille: 20, diskMsMax: 5 },
    faults: Array.from({ length: crashes }, (_, index) => {
      return { kind: 'crash', target: 'leader', atMs: 150 + 200 * index, forMs: 100 } as const;
    }),
  });
}

const source = { module: CORRECT_STORE.module ?? '', name: CORRECT_STORE.name };
const host = await startLockstep(source, CORRECT_CODE, { window });
let steps = 0;
let equal = 0;
let ms = 0;
for (let seed = 0; seed < cases + WARM_UP_CASES; seed++) {
  const startMs = performance.now();
  const outcome = await host.execute(createScenario(seed));
  if (seed < WARM_UP_CASES) continue;
  ms += performance.now() - startMs;
  steps += outcome.steps;
  if (outcome.traceHash === simulate(createScenario(seed), CORRECT_CODE).traceHash) equal++;
}
await host.stop();
const casesPerSecond = Math.round((cases / ms) * 10_000) / 10;
const microsecondsPerGrant = Math.round((ms * 1000) / steps);
const grantsPerCase = Math.round(steps / cases);
console.log(
  JSON.stringify({
    cases,
    replicas,
    crashes,
    window,
    casesPerSecond,
    microsecondsPerGrant,
    grantsPerCase,
    equal,
  }),
);
