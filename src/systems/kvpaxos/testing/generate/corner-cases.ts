// Scripted corner cases, including their clients and cluster settings. They need exact sizes or
// timings that random operations and faults would disturb. Each case catches a one-line protocol
// mutation that random cases miss.

import type { Fault } from '../../../../lab/faults/fault.ts';
import type { InterpretContext } from '../../../../lab/generate/interpreter-types.ts';
import type { ClientPlan, Scenario } from '../../../../lab/scenario/scenario.ts';
import type { KvOperation } from '../../kv/operation.ts';
import { majority } from '../../protocol/configuration.ts';
import { FIRST_LEADER, FIRST_ELECTED_MS, ELECT_FIRST_LEADER, isolate } from './fault-scripts.ts';
import { BATCH_UNITS } from './swarm.ts';
import type { CornerCase } from './special-cases.ts';

/**
 * Builds a corner case as a set of fields that replace those of the randomly generated scenario
 * `base`. The seed of `base` determines the timing.
 */
type CornerCaseBuilder = (base: Scenario) => Partial<Scenario>;

/** Default cluster settings and no noise, so that only the scripted faults affect the run. */
const CLEAN_SETUP = { cluster: {}, noise: null } as const;

/** Corner cases need a leader and two other voters. */
const [SECOND_REPLICA, THIRD_REPLICA, VOTERS_MIN] = [1, 2, 3];

const put = (value: string, key = 'x'): KvOperation => ({ kind: 'put', key, value });
const GET: KvOperation = { kind: 'get', key: 'x' };

const clientPlan = (afterMs: number, ...operations: KvOperation[]): ClientPlan => ({
  operations: operations.map((operation) => ({ afterMs, operation })),
});

/**
 * Returns a client that reads once at `atMs`, to keep the run going until all faults have healed.
 */
const lateReader = (atMs: number): ClientPlan => clientPlan(atMs, GET);

const dropMessages = (message: string, atMs: number, forMs: number): Fault & { kind: 'drop' } => {
  return { kind: 'drop', message, perMille: 1000, atMs, forMs };
};

/** Returns a time at which replica 0 is the leader. */
const leaderReadyMs = ({ seed }: Scenario): number =>
  FIRST_ELECTED_MS + 100 + (Math.abs(seed) % 50);

/** The maximum amount of data that an acceptor holds, according to the protocol's limits. */
const ACCEPTOR_CAPACITY_UNITS = 11 * BATCH_UNITS;

/**
 * Fills the acceptors to capacity and drops their acknowledgments, so that the leader resends
 * proposals that they already hold.
 */
const fullAcceptors: CornerCaseBuilder = (base) => {
  const settings = { batchUnits: BATCH_UNITS };
  const largeValue = '0'.padEnd(ACCEPTOR_CAPACITY_UNITS, '-');
  const atMs = leaderReadyMs(base);
  const after = { event: 'answers', nth: 1 } as const;
  return {
    ...CLEAN_SETUP,
    cluster: { settings },
    clients: [clientPlan(atMs, put('1'), put(largeValue), GET)],
    faults: [ELECT_FIRST_LEADER, { ...dropMessages('accepted', atMs - 10, 100), after }],
  };
};

/**
 * A replica is restored from an old copy of its disk and rejoins as a new acceptor. The cluster
 * then shrinks to two voters, so that every quorum needs this replica, and the replica restarts.
 */
const secondGeneration: CornerCaseBuilder = (base) => {
  const atMs = leaderReadyMs(base);
  const change = { kind: 'set', voters: [FIRST_LEADER, THIRD_REPLICA] } as const;
  return {
    ...CLEAN_SETUP,
    clients: [clientPlan(atMs + 500, put('1'), put('2'), GET)],
    faults: [
      ELECT_FIRST_LEADER,
      { kind: 'wipe', old: true, target: THIRD_REPLICA, atMs, forMs: 20 },
      { kind: 'reconfigure', change, atMs: atMs + 900, forMs: 400 },
      { kind: 'crash', target: THIRD_REPLICA, atMs: atMs + 1400, forMs: 20 },
    ],
  };
};

/**
 * The leader transfers leadership to a replica without knowing that the replica has just lost its
 * disk.
 */
const emptySuccessor: CornerCaseBuilder = (base) => {
  const atMs = leaderReadyMs(base);
  const droppedMessage = Math.abs(base.seed) % 2 === 0 ? 'snapshot' : 'join';
  return {
    ...CLEAN_SETUP,
    clients: [clientPlan(200, put('1'), put('2'), put('3'), GET)],
    faults: [
      ELECT_FIRST_LEADER,
      { kind: 'wipe', target: SECOND_REPLICA, atMs, forMs: 10 },
      dropMessages(droppedMessage, atMs, 300),
      { kind: 'transfer', to: SECOND_REPLICA, atMs: atMs + 120, forMs: 50 },
    ],
  };
};

/**
 * Creates two competing membership changes with the same configuration number. An isolated leader
 * proposes the first change, and its successor decides the second change in an earlier slot. The
 * next election needs the old leader's promise, which reports the obsolete first change.
 */
const voidConfiguration: CornerCaseBuilder = (base) => {
  const { replicas } = base;
  const atMs = leaderReadyMs(base);
  const requireAllPromises = {
    kind: 'quorums',
    phase1: replicas,
    phase2: majority(replicas),
  } as const;
  const writer = (value: string): ClientPlan => clientPlan(atMs + 5, put(value));
  return {
    ...CLEAN_SETUP,
    clients: [...['1', '2', '3', '4', '5'].map(writer), lateReader(atMs + 1000)],
    faults: [
      ELECT_FIRST_LEADER,
      isolate(FIRST_LEADER, atMs, 500),
      {
        kind: 'reconfigure',
        change: { kind: 'remove', replica: THIRD_REPLICA },
        atMs: atMs + 60,
        forMs: 10,
      },
      dropMessages('register', atMs + 50, 800),
      { kind: 'reconfigure', change: requireAllPromises, atMs: atMs + 600, forMs: 200 },
    ],
  };
};

/**
 * A partitioned leader is replaced without noticing. Its successor decides exactly one slot: the
 * slot that the old leader would use next. The old leader learns of this decision only through a
 * delayed catch-up response.
 */
const overtakenByOne: CornerCaseBuilder = (base) => {
  const { replicas } = base;
  const atMs = leaderReadyMs(base);
  const partitionMs = atMs + 200;
  const others = Array.from({ length: replicas }, (_, id) => id).filter(
    (id) => id !== SECOND_REPLICA,
  );
  const toNext = others.map((from) => ({ from, to: SECOND_REPLICA }));
  const fromNext = others.map((to) => ({ from: SECOND_REPLICA, to }));
  const delay = { kind: 'delay', message: 'catch-up', perMille: 1000, steady: true } as const;
  return {
    ...CLEAN_SETUP,
    cluster: { settings: { electionJitterMs: 60 } },
    clients: [clientPlan(atMs, put('1')), lateReader(partitionMs + 700)],
    faults: [
      ELECT_FIRST_LEADER,
      { ...dropMessages('accept', atMs, 90), links: toNext },
      { ...delay, links: fromNext, maxMs: 480, atMs, forMs: 200 },
      { kind: 'transfer', to: SECOND_REPLICA, atMs: atMs + 100, forMs: 50 },
      { kind: 'drop', perMille: 1000, links: fromNext, atMs: partitionMs, forMs: 600 },
      ...['prepare', 'accept', 'heartbeat'].map((message): Fault => {
        return { ...dropMessages(message, partitionMs, 600), links: toNext };
      }),
    ],
  };
};

const BUILDERS: Readonly<Record<CornerCase, CornerCaseBuilder>> = {
  'full-acceptors': fullAcceptors,
  'second-life': secondGeneration,
  'empty-successor': emptySuccessor,
  'void-configuration': voidConfiguration,
  'overtaken-by-one': overtakenByOne,
};

/**
 * Applies a corner case to a scenario. Returns the scenario unchanged if the cluster is too small
 * or a required fault kind is disabled.
 */
export function applyCornerCase(
  corner: CornerCase,
  base: Scenario,
  { faults: supportedKinds }: InterpretContext,
): Scenario {
  if (base.replicas < VOTERS_MIN) return base;
  const scenario = { ...base, ...BUILDERS[corner](base) };
  return scenario.faults.every(({ kind }) => supportedKinds.includes(kind)) ? scenario : base;
}
