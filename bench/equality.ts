// Checks that generated scenarios produce the same trace and history over ZeroMQ as in the
// simulator, and measures ZeroMQ throughput with and without crashes.
// Usage: npm run bench -- equal [cases] [seed]

import { simulate } from '../src/kvpaxos/testing/sim/simulate.ts';
import { generateScenario } from '../src/lab/generate/generate.ts';
import { newGenerator } from '../test/kvpaxos/plain-cases.ts';
import { CORRECT_STORE } from '../src/kvpaxos/testing/registry.ts';

const [cases = '500', seed = '1'] = process.argv.slice(2);
const limits = { operationsMin: 40, operationsMax: 40, faultsMax: 8 };
const zeromq = await CORRECT_STORE.start('zeromq');

interface Group {
  cases: number;
  ms: number;
  steps: number;
}
const groups: Record<string, Group> = {};
let matchCount = 0;
for (let index = 0; index < Number(cases); index++) {
  const replicas = index % 2 === 0 ? 3 : 5;
  const generator = newGenerator({ ...limits, replicas, faults: CORRECT_STORE.faults });
  const scenario = generateScenario(generator, Number(seed), index);
  const simulated = simulate(scenario, CORRECT_STORE.code);
  const startMs = performance.now();
  const real = await zeromq.execute(scenario);
  const hasCrashes = scenario.faults.some(({ kind }) => kind === 'crash');
  const name = `${String(replicas)} replicas, ${hasCrashes ? 'with' : 'without'} crashes`;
  const group = (groups[name] ??= { cases: 0, ms: 0, steps: 0 });
  group.cases++;
  group.ms += performance.now() - startMs;
  group.steps += real.steps;
  const isMatch =
    real.traceHash === simulated.traceHash &&
    JSON.stringify(real.history) === JSON.stringify(simulated.history);
  if (isMatch) matchCount++;
  else console.log(`case ${String(index)} differs`);
}
await zeromq.stop();
for (const [name, group] of Object.entries(groups)) {
  const rate = (group.cases / group.ms) * 1000;
  const microseconds = (group.ms / group.steps) * 1000;
  console.log(
    `${name}: ${String(group.cases)} cases, ${rate.toFixed(1)} cases/s, ${microseconds.toFixed(0)} µs per step`,
  );
}
console.log(
  `${String(matchCount)} of ${cases} cases have the same trace hash and history on both hosts`,
);
process.exitCode = matchCount === Number(cases) ? 0 : 1;
