// Defines the "standard scenarios" that the shrinker tries in place of a failing case. Each
// combines a steady workload with up to two simple faults. They are tried in a fixed order, so the
// same bug leads to the same counterexample.

import type { Fault, FaultKind, PartitionShape, Trigger } from '../../../lab/faults/fault.ts';
import type {
  ClientPlan,
  ClusterPlan,
  Override,
  Scenario,
} from '../../../lab/scenario/scenario.ts';
import { clusterSize } from '../../../lab/scenario/size.ts';

/** The cluster and fault kinds available to standard scenarios. */
export interface StandardSetup {
  readonly replicas: number;
  readonly cluster?: ClusterPlan;
  /** The fault kinds that the system under test supports. */
  readonly faults: readonly FaultKind[];
}

type Timing = Pick<Fault, 'after' | 'atMs' | 'forMs'>;

/** Builds a fault from a cluster size and a timing. */
type FaultTemplate = (replicas: number) => (timing: Timing) => Fault;

const partition =
  (shape: PartitionShape): FaultTemplate =>
  () =>
  (timing) => ({ kind: 'partition', shape, ...timing });

type ReplicaFaultKind = 'crash' | 'pause' | 'wipe' | 'disk-full';

const replicaFault =
  (kind: ReplicaFaultKind, target: number | 'leader'): FaultTemplate =>
  () =>
  (timing) => ({ kind, target, ...timing });

const setVoters =
  (votersOf: (replicas: number) => number[]): FaultTemplate =>
  (replicas) =>
  (timing) => ({
    kind: 'reconfigure',
    change: { kind: 'set', voters: votersOf(replicas) },
    ...timing,
  });

const range = (from: number, to: number): number[] =>
  Array.from({ length: to - from }, (_, nth) => from + nth);

/** A partition that puts the first leader in the minority. */
const leaderInMinority: FaultTemplate = (replicas) => {
  const minoritySize = Math.max(1, Math.ceil(replicas / 2) - 1);
  const groups = [range(0, minoritySize), range(minoritySize, replicas)];
  return (timing) => ({ kind: 'partition', shape: { kind: 'groups', groups }, ...timing });
};

const dropReplies: FaultTemplate = () => (timing) => {
  return { kind: 'drop', message: 'reply', perMille: 1000, ...timing };
};

const duplicateAll: FaultTemplate = () => (timing) => {
  return { kind: 'duplicate', maxMs: 20, perMille: 1000, ...timing };
};

/** The faults to try alone, simplest first. */
const SINGLE_FAULTS: readonly FaultTemplate[] = [
  partition({ kind: 'isolate', target: 'leader' }),
  replicaFault('crash', 'leader'),
  replicaFault('crash', 1),
  replicaFault('pause', 'leader'),
  dropReplies,
  partition({ kind: 'isolate', target: 1 }),
  replicaFault('wipe', 'leader'),
  replicaFault('wipe', 1),
  () => (timing) => ({ kind: 'transfer', to: 1, ...timing }),
  setVoters((replicas) => [replicas - 1]),
  setVoters(() => [0]),
  () => (timing) => ({ kind: 'reconfigure', change: { kind: 'remove', replica: 0 }, ...timing }),
  () => (timing) => {
    return { kind: 'reconfigure', change: { kind: 'quorums', phase1: 1, phase2: 2 }, ...timing };
  },
  (replicas) => (timing) => {
    const change = { kind: 'replace', remove: 1, add: replicas - 1 } as const;
    return { kind: 'reconfigure', change, ...timing };
  },
  partition({ kind: 'one-way', target: 'leader', direction: 'out' }),
  partition({ kind: 'one-way', target: 'leader', direction: 'in' }),
  replicaFault('disk-full', 'leader'),
  () => (timing) => ({
    kind: 'duplicate',
    maxMs: 50,
    message: 'request',
    perMille: 1000,
    ...timing,
  }),
  duplicateAll,
];

/** The faults to try in pairs, either with each other or with a rare fault. */
const PAIRED_FAULTS: readonly FaultTemplate[] = [
  partition({ kind: 'isolate', target: 'leader' }),
  replicaFault('crash', 'leader'),
  replicaFault('crash', 1),
  replicaFault('pause', 'leader'),
  leaderInMinority,
  replicaFault('disk-full', 'leader'),
  dropReplies,
];

/** Faults that few failures need. They are tried only when the caller selects their kind. */
const RARE_FAULTS: readonly FaultTemplate[] = [
  replicaFault('wipe', 'leader'),
  replicaFault('wipe', 1),
  setVoters((replicas) => [replicas - 1]),
  setVoters(() => [0]),
  duplicateAll,
];

const FIRST_ELECTION: Trigger = { event: 'leads', nth: 1 };
const SECOND_ELECTION: Trigger = { event: 'leads', nth: 2 };

const SINGLE_TIMES: readonly Timing[] = [
  { after: FIRST_ELECTION, atMs: 200, forMs: 1500 },
  { after: FIRST_ELECTION, atMs: 0, forMs: 400 },
  { after: FIRST_ELECTION, atMs: 50, forMs: 800 },
];

/**
 * Timings for fault pairs. The second fault starts just before the first ends, almost together with
 * the first, or after the next leader election.
 */
const PAIR_TIMES: readonly (readonly [Timing, Timing])[] = [
  [
    { after: FIRST_ELECTION, atMs: 0, forMs: 800 },
    { after: FIRST_ELECTION, atMs: 750, forMs: 100 },
  ],
  [
    { after: FIRST_ELECTION, atMs: 0, forMs: 400 },
    { after: FIRST_ELECTION, atMs: 20, forMs: 400 },
  ],
  [
    { after: FIRST_ELECTION, atMs: 0, forMs: 800 },
    { after: SECOND_ELECTION, atMs: 0, forMs: 500 },
  ],
];

const PROGRESS_WITHIN_MS = 10_000;

/** Returns a fault-free scenario for the given cluster and clients. */
function baseScenario(
  { replicas, cluster }: StandardSetup,
  clients: readonly ClientPlan[],
): Scenario {
  return {
    format: 'linlab/scenario@1',
    replicas,
    ...(cluster === undefined ? {} : { cluster }),
    clients,
    faults: [],
    noise: null,
    seed: 0,
    overrides: [],
    progressWithinMs: PROGRESS_WITHIN_MS,
  };
}

const QUORUM_SEEDS = 4;

/**
 * Overrides that make another replica lead first, or make two replicas start elections at almost
 * the same time.
 */
const OTHER_FIRST_LEADERS: readonly Override[] = (
  [
    [1, 0],
    [1, 10],
    [2, 0],
    [0, 100],
  ] as const
).map(([replica, ms]) => ({ kind: 'election-jitter', replica, timeout: 0, ms }));

/**
 * Yields fault-free scenarios that differ only in the first leader or in the quorum used for the
 * final liveness check.
 */
export function* withoutFaults(
  setup: StandardSetup,
  clients: readonly ClientPlan[],
): Generator<Scenario> {
  const base = baseScenario(setup, clients);
  yield base;
  for (let seed = 0; seed < QUORUM_SEEDS; seed++) yield { ...base, progressBy: 'quorum', seed };
  for (const override of OTHER_FIRST_LEADERS) yield { ...base, overrides: [override] };
}

/** Instantiates the fault templates that the system supports. */
function supportedFaults(
  setup: StandardSetup,
  faults: readonly FaultTemplate[],
): ((timing: Timing) => Fault)[] {
  return faults
    .map((template) => template(clusterSize(setup)))
    .filter((fault) => setup.faults.includes(fault({ atMs: 0, forMs: 0 }).kind));
}

export function* withOneFault(
  setup: StandardSetup,
  clients: readonly ClientPlan[],
): Generator<Scenario> {
  const base = baseScenario(setup, clients);
  for (const fault of supportedFaults(setup, SINGLE_FAULTS)) {
    for (const timing of SINGLE_TIMES) yield { ...base, faults: [fault(timing)] };
  }
}

/**
 * Yields scenarios with two faults, in both orders. If `rareKinds` is not empty, one fault in each
 * pair has one of those kinds.
 */
export function* withTwoFaults(
  setup: StandardSetup,
  clients: readonly ClientPlan[],
  rareKinds: ReadonlySet<FaultKind>,
): Generator<Scenario> {
  const base = baseScenario(setup, clients);
  const commonFaults = supportedFaults(setup, PAIRED_FAULTS);
  const rareFaults = supportedFaults(setup, RARE_FAULTS).filter((fault) =>
    rareKinds.has(fault({ atMs: 0, forMs: 0 }).kind),
  );
  const partners = rareKinds.size === 0 ? commonFaults : rareFaults;
  for (const [firstTiming, secondTiming] of PAIR_TIMES) {
    for (const common of commonFaults) {
      for (const partner of partners) {
        yield { ...base, faults: [common(firstTiming), partner(secondTiming)] };
        if (rareKinds.size > 0)
          yield { ...base, faults: [partner(firstTiming), common(secondTiming)] };
      }
    }
  }
}
