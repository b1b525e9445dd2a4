// Measures simulator throughput, including generation, execution, invariants and history checking.
// With `hash`, every run also computes its trace hash, which campaigns do only for findings.
// Usage: npm run bench -- sim [cases] [replicas] [system] [hash]

import { FAULT_KINDS } from '../../src/systems/kvpaxos/testing/faults.ts';
import { simulate } from '../../src/systems/kvpaxos/testing/sim/simulate.ts';
import { generateScenario } from '../../src/lab/generate/generate.ts';
import { newGenerator } from '../../src/systems/kvpaxos/testing/generate/generator.ts';
import { checkRun } from '../../src/lab/run/check-run.ts';
import { COVERAGE_POINTS } from '../../src/systems/kvpaxos/replica/coverage-points.ts';
import { findSystem } from '../../src/systems/kvpaxos/testing/registry.ts';

const [cases = '5000', replicas = '3', name = 'kvpaxos', hashArgument = ''] = process.argv.slice(2);
const system = findSystem(name);
if (system === undefined) throw new Error(`Unknown system "${name}"`);
const WARM_UP_CASES = 1500;

const limits = { operationsMin: 40, operationsMax: 40, faultsMax: 8 };
const generator = newGenerator({ ...limits, replicas: Number(replicas), faults: FAULT_KINDS });

const phaseMs = { generate: 0, simulate: 0, judge: 0 };
const anomalies = new Map<string, number>();
const coverageCounts = new Map<string, number>();
const generated = { ok: 0, info: 0 };
let virtualMs = 0;
let steps = 0;
// Warm up the JIT compiler with a different seed, to measure the steady state of a long campaign.
for (let index = 0; index < WARM_UP_CASES; index++) {
  checkRun(
    simulate(generateScenario(generator, 2, index), system.code, { hash: hashArgument === 'hash' }),
  );
}
const startedCpu = process.cpuUsage().user;
const startMs = performance.now();
for (let index = 0; index < Number(cases); index++) {
  const t0 = performance.now();
  const scenario = generateScenario(generator, 1, index);
  const t1 = performance.now();
  const outcome = simulate(scenario, system.code, { hash: hashArgument === 'hash' });
  const t2 = performance.now();
  const checkResult = checkRun(outcome);
  phaseMs.generate += t1 - t0;
  phaseMs.simulate += t2 - t1;
  phaseMs.judge += performance.now() - t2;
  virtualMs += outcome.virtualMs;
  steps += outcome.steps;
  const anomaly = checkResult.anomaly ?? checkResult.verdict;
  if (anomaly !== 'linearizable' && !anomalies.has(anomaly))
    console.log(index, checkResult.explanation);
  anomalies.set(anomaly, (anomalies.get(anomaly) ?? 0) + 1);
  for (const point of outcome.marks.keys())
    coverageCounts.set(point, (coverageCounts.get(point) ?? 0) + 1);
  generated.ok += outcome.history.filter(({ type }) => type === 'ok').length;
  generated.info += outcome.history.filter(({ type }) => type === 'info').length;
}
const wallMs = performance.now() - startMs;
const cpuMs = (process.cpuUsage().user - startedCpu) / 1000;
console.log({
  cases: Number(cases),
  casesPerSecond: Math.round(Number(cases) / (wallMs / 1000)),
  casesPerCpuSecond: Math.round(Number(cases) / (cpuMs / 1000)),
  virtualToReal: Math.round(virtualMs / wallMs),
  stepsPerCase: Math.round(steps / Number(cases)),
  virtualMsPerCase: Math.round(virtualMs / Number(cases)),
  share: Object.fromEntries(Object.entries(phaseMs).map(([k, v]) => [k, (v / wallMs).toFixed(2)])),
  anomalies: Object.fromEntries(anomalies),
  generated,
  unreached: COVERAGE_POINTS.filter((point) => !coverageCounts.has(point)),
  marks: Object.fromEntries([...coverageCounts].sort((left, right) => left[1] - right[1])),
});
