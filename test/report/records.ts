// Scenarios and simulated run records for report tests.

import { simulate } from '../../src/kvpaxos/testing/sim/simulate.ts';
import type { RunRecord } from '../../src/lab/run/record.ts';
import { runRecord } from '../../src/lab/run/record.ts';
import { sessionMapping } from '../../src/lab/run/guarantees.ts';
import { checkRun } from '../../src/lab/run/check-run.ts';
import { LINEARIZABLE } from '../../src/lab/scenario/guarantee.ts';
import type { PlannedOperation, Scenario } from '../../src/lab/scenario/scenario.ts';
import type { KvOperation } from '../../src/kvpaxos/kv/operation.ts';
import { CORRECT_STORE, findSystem } from '../../src/kvpaxos/testing/registry.ts';

const after = (afterMs: number, operation: KvOperation): PlannedOperation => ({
  afterMs,
  operation,
});
const put = (key: string, value: string): KvOperation => ({ kind: 'put', key, value });
const get = (key: string): KvOperation => ({ kind: 'get', key });

const FAULT_FREE_DEFAULTS: Omit<Scenario, 'clients' | 'replicas'> = {
  format: 'linlab/scenario@1',
  faults: [],
  noise: null,
  seed: 1,
  overrides: [],
  progressWithinMs: null,
};

/** Isolates the leader, so a mutant that serves reads locally returns a stale value. */
export const STALE_READ: Scenario = {
  ...FAULT_FREE_DEFAULTS,
  replicas: 3,
  clients: [
    { operations: [after(60, put('x', '1')), after(300, get('x'))] },
    { operations: [after(330, put('x', '2')), after(10, get('x'))] },
  ],
  faults: [
    { kind: 'partition', atMs: 100, forMs: 600, shape: { kind: 'isolate', target: 'leader' } },
  ],
  provenance: { seed: 7, case: 41 },
};

/**
 * Drops an accept message, crashes r1 and isolates r0, so a write is lost unless r1 persisted it.
 */
export const LOST_WRITE: Scenario = {
  ...FAULT_FREE_DEFAULTS,
  replicas: 3,
  clients: [
    { operations: [after(60, put('x', '1')), after(500, get('x'))] },
    {
      operations: [after(40, { kind: 'cas', key: 'x', from: null, to: '2' }), after(400, get('x'))],
    },
  ],
  faults: [
    { kind: 'crash', target: 1, atMs: 86, forMs: 150 },
    { kind: 'partition', atMs: 90, forMs: 500, shape: { kind: 'isolate', target: 0 } },
  ],
  overrides: [
    { kind: 'drop', from: 'r0', to: 'r2', message: 'accept', about: '1.0 #3', occurrence: 0 },
  ],
};

const OPERATION_FACTORIES: readonly ((value: string, key: string) => KvOperation)[] = [
  (value, key) => put(key, value),
  (_, key) => get(key),
  (value, key) => ({ kind: 'append', key, value }),
  (_, key) => get(key),
  (value, key) => ({ kind: 'cas', key, from: null, to: value }),
  (_, key) => ({ kind: 'delete', key }),
];

/**
 * Builds a scenario with varied operations, a partition, a crash, a pause, delays and message loss.
 */
export function mixedFaultScenario(clients: number, operations: number, seed = 3): Scenario {
  const plan = (client: number): PlannedOperation[] =>
    Array.from({ length: operations }, (_, index) => {
      const createOperation =
        OPERATION_FACTORIES[(index * 7 + client * 3 + seed) % OPERATION_FACTORIES.length] ?? put;
      const key = 'xyz'.charAt((index + client) % 3);
      return after(
        (index * 11 + client * 17) % 60,
        createOperation(`${String(client)}.${String(index)}`, key),
      );
    });
  return {
    ...FAULT_FREE_DEFAULTS,
    replicas: 3,
    seed,
    clients: Array.from({ length: clients }, (_, client) => ({ operations: plan(client) })),
    faults: [
      { kind: 'partition', atMs: 120, forMs: 200, shape: { kind: 'isolate', target: 'leader' } },
      { kind: 'crash', target: 'leader', atMs: 420, forMs: 150 },
      { kind: 'pause', target: 1, atMs: 500, forMs: 120 },
      { kind: 'delay', atMs: 640, forMs: 150, perMille: 400, maxMs: 40 },
      { kind: 'drop', atMs: 700, forMs: 100, perMille: 200, links: [{ from: 0, to: 1 }] },
    ],
    noise: { delayMsMax: 6, dropPerMille: 10, duplicatePerMille: 20, diskMsMax: 2 },
    progressWithinMs: 5000,
  };
}

/** Covers reconfiguration, a wiped disk, a full disk, snapshots, pipelining and a follower read. */
export const RECONFIGURATION: Scenario = {
  ...FAULT_FREE_DEFAULTS,
  replicas: 3,
  cluster: { spares: 1, settings: { snapshotEverySlots: 6, keepSlots: 2 } },
  clients: [
    { operations: [after(60, put('x', '1')), { ...after(1300, get('x')), read: 'here' }] },
    {
      pipeline: 2,
      operations: [after(70, put('y', '2')), after(0, put('y', '3')), after(20, get('y'))],
    },
  ],
  faults: [
    {
      kind: 'reconfigure',
      change: { kind: 'replace', remove: 2, add: 3 },
      atMs: 150,
      forMs: 500,
    },
    { kind: 'wipe', target: 1, atMs: 700, forMs: 100 },
    { kind: 'disk-full', target: 'leader', atMs: 1200, forMs: 60 },
    { kind: 'transfer', to: 1, atMs: 1000, forMs: 100 },
  ],
  progressWithinMs: 5000,
};

/**
 * Simulates and checks a scenario on the named mutant, or on unmodified kvpaxos if `mutant` is
 * null.
 */
export function simulateRecord(scenario: Scenario, mutant: string | null, trace = true): RunRecord {
  const system = mutant === null ? CORRECT_STORE.name : `kvpaxos:${mutant}`;
  const code = findSystem(system)?.code ?? CORRECT_STORE.code;
  const outcome = simulate(scenario, code, { trace });
  return runRecord(
    { system, host: 'sim', protocolVersion: 1 },
    scenario,
    outcome,
    checkRun(outcome),
  );
}

/** Builds a run with two invariant violations, at the one-based steps `first` and `later`. */
export function createRunWithTwoViolations(): { run: RunRecord; first: number; later: number } {
  const run = simulateRecord(LOST_WRITE, 'volatile-acceptance');
  const trace = run.trace ?? [];
  const [failure] = run.failures;
  if (failure?.kind !== 'invariant') throw new Error('expected an invariant violation');
  const replicaSteps = trace.flatMap((entry, at) =>
    entry.kind === 'replica' ? [{ entry, at }] : [],
  );
  const index = replicaSteps.findIndex(({ entry }) => entry.step === failure.step);
  const [first, next] = [replicaSteps[index], replicaSteps[index + 5]];
  if (first === undefined || next === undefined) throw new Error('the run ends too early');
  const { step, atMs } = next.entry;
  const failures = [failure, { ...failure, id: 'state-kept' as const, step, atMs }];
  return { run: { ...run, failures }, first: first.at + 1, later: next.at + 1 };
}

/**
 * A state budget that lets the checker decide only one of the three keys in `mixedFaultScenario`.
 */
export const SMALL_CHECK_BUDGET = 20;

/** Builds a run whose verdict is unknown because the checker exhausted its state budget. */
export function createUndecidedRun(
  scenario = mixedFaultScenario(4, 10),
  statesMax = SMALL_CHECK_BUDGET,
): RunRecord {
  const outcome = simulate(scenario, CORRECT_STORE.code, { trace: true });
  const judgement = checkRun(outcome, LINEARIZABLE, sessionMapping(scenario), statesMax);
  const environment = { system: CORRECT_STORE.name, host: 'sim', protocolVersion: 1 } as const;
  return runRecord(environment, scenario, outcome, judgement);
}

/** Corrupts a report by inserting one digit into its embedded run data. */
export function corruptRunData(html: string): string {
  return html.replace('"callMs":', '"callMs":1');
}
