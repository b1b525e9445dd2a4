// Times the faults of a generated workload, and places operations around them.

import type { Fault, Trigger, TriggerKind } from '../faults/fault.ts';
import { CRASH_KINDS, targetOf } from '../faults/fault.ts';
import type { ClientPlan, PlannedOperation, Scenario } from '../scenario/scenario.ts';
import { DENSE_WRITERS, pausesBefore, periodOf, spreadOver } from './dense.ts';
import type { FaultDraft } from './draft.ts';
import { FAULT_MAX } from './draft.ts';
import type { Arbitrary } from './draw.ts';
import { composite, oneOf } from './draw.ts';
import { aimFault } from './forms.ts';
import { pick } from './pick.ts';

/** The first fault of a case starts at this time. Clients write shortly before it. */
export const FAULT_START_MS = 100;
export const WRITE_LEAD_MS = 20;
/** On a single node, clients send requests this long after a change. */
const SETTLE_MS = 50;

/** Generates the next operation, to be invoked after a pause of `afterMs`. */
export type NextOperation = (afterMs: number) => PlannedOperation;

const DURATION_MS_MIN = 20;
/** The longest fault lasts for this many failovers, and at least long enough to outlast a 1 s lease. */
const FAILOVERS_MAX = 4;
const LONGEST_MS_MIN = 1500;

/** Draws a duration on a logarithmic scale, because timeouts of every magnitude can hide a bug. */
export function faultDuration(
  { length }: FaultDraft,
  failoverMs: number,
  minMs = DURATION_MS_MIN,
): number {
  const maxMs = Math.max(LONGEST_MS_MIN, FAILOVERS_MAX * failoverMs);
  return Math.round(minMs * (maxMs / minMs) ** (length / FAULT_MAX.length));
}

/** Starts `second` while `first` is active, and on another node. */
export function overlapping(
  first: Fault,
  second: Fault,
  draft: FaultDraft,
  replicas: number,
): Fault {
  const firstTarget = targetOf(first);
  // Node 0 is the leader when the first fault starts.
  const avoided = typeof firstTarget === 'number' ? firstTarget : 0;
  const target = (avoided + 1 + (draft.target % Math.max(1, replicas - 1))) % replicas;
  return {
    ...aimFault(second, target),
    atMs: first.atMs + 1 + Math.floor((draft.at * (first.forMs - 1)) / (FAULT_MAX.at + 1)),
  };
}

const TRIGGER_DELAYS_MS = [0, 0, 5, 50];

/** Makes a fault start after one of the events that the system reports. */
export function triggered(
  fault: Fault,
  draft: FaultDraft,
  kinds: readonly TriggerKind[],
  replicas: number,
): Fault {
  const kind = pick<TriggerKind>(kinds, draft.moment, { event: 'answers' });
  const start = (base: Fault, after: Trigger): Fault => ({
    ...base,
    after,
    atMs: pick(TRIGGER_DELAYS_MS, draft.at, 0),
  });
  if (kind.event !== 'marks') {
    if (kind.event === 'leads') return start(aimFault(fault, 'leader'), { event: 'leads', nth: 1 });
    return start(fault, { event: 'answers', nth: 1 + draft.nth * (1 + (draft.level % 2)) });
  }
  const after = {
    event: 'marks',
    mark: kind.mark,
    nth: draft.nth < 6 ? 1 : draft.nth - 4,
  } as const;
  if (!kind.isPerNode) return start(fault, after);
  // Hit the node that printed the line.
  const replica = draft.target % replicas;
  return start(aimFault(fault, replica), { ...after, replica });
}

/** The limits on the number of reads from each node while faults are active, and their usual interval. */
const POLLS = { min: 4, max: 16, intervalMs: 75 } as const;

type Step = readonly [atMs: number, ...NextOperation[]];

/** Returns a client that starts the operations of each step at its time, after earlier faults have taken effect. */
export function timedClient(firstReplica: number, steps: readonly Step[]): ClientPlan {
  let lastMs = 0;
  const operations = steps
    .toSorted(([left], [right]) => left - right)
    .flatMap(([atMs, ...generators]) =>
      generators.map((next) => {
        const fromMs = Math.round(atMs);
        const planned = { ...next(fromMs - lastMs), span: { fromMs } };
        lastMs = fromMs;
        return planned;
      }),
    );
  return { firstReplica, operations };
}

/** Returns the times just after each fault starts and ends. The start of a triggered fault is a guess. */
function changeTimes(faults: readonly Fault[], failoverMs: number): number[] {
  const timesMs = faults.flatMap(({ after, atMs, forMs }) => {
    const fromMs = after === undefined ? atMs : FAULT_START_MS + failoverMs + atMs;
    return [fromMs + 1, fromMs + forMs + 1];
  });
  return [...new Set(timesMs)];
}

/** Returns one client for each node, which keeps reading from it until the last fault has ended. */
export function readers(
  read: NextOperation,
  faults: readonly Fault[],
  replicas: number,
  failoverMs: number,
): ClientPlan[] {
  const changes = changeTimes(faults, failoverMs);
  if (changes.length === 0) return [];
  const fromMs = Math.min(...changes);
  const lengthMs = Math.max(...changes) - fromMs;
  const count = Math.max(POLLS.min, Math.min(POLLS.max, Math.round(lengthMs / POLLS.intervalMs)));
  // The reads are denser at first, because a node soon notices that it is cut off.
  const polls = Array.from(
    { length: count },
    (_, nth) => fromMs + lengthMs * ((nth + 1) / (count + 1)) ** 1.5,
  );
  return Array.from({ length: replicas }, (_, node) =>
    timedClient(
      node,
      [...changes, ...polls].map((ms) => [ms, read]),
    ),
  );
}

/**
 * Returns one client for each node, which writes before the first fault, just after each change, and
 * after a failover. It reads first wherever a write could hide lost data. With `leaderFirst`, node 0
 * writes alone as the fault starts, and the other nodes read that write before they replace it.
 */
export function writers(
  { write, read }: { readonly write: NextOperation; readonly read: NextOperation },
  faults: readonly Fault[],
  replicas: number,
  failoverMs: number,
  leaderFirst = false,
): ClientPlan[] {
  const failovers = faults.flatMap(({ after, atMs, forMs }) =>
    after === undefined && failoverMs > 0 && forMs > 1.5 * failoverMs
      ? atMs + 1.5 * failoverMs
      : [],
  );
  const [first = 0, ...later] = [...changeTimes(faults, failoverMs), ...new Set(failovers)];
  // A node that is cut off may block reads, and yet acknowledge writes that are later lost.
  const startOf = (node: number): Step[] => {
    if (leaderFirst && node > 0)
      return [
        [first, read],
        [first + SETTLE_MS, read, write],
      ];
    return [leaderFirst || failoverMs > 0 ? [first, write] : [first, read, write]];
  };
  return Array.from({ length: replicas }, (_, node) =>
    timedClient(node, [
      [0, write],
      [FAULT_START_MS - WRITE_LEAD_MS, write],
      ...startOf(node),
      ...later.map((ms) => [ms, read, write] as const),
    ]),
  );
}

/**
 * Returns the clients of a scripted case on a single node. Operations use `span` to enforce their
 * order relative to the fault. Delays alone are unreliable, because a newly started server may
 * respond slowly and a fault may be slow to start or heal.
 */
function singleNodeClients(
  { write, read }: { readonly write: NextOperation; readonly read: NextOperation },
  { kind, atMs, forMs }: Fault,
): ClientPlan[] {
  const duringFaultMs = atMs + SETTLE_MS;
  const healedMs = Math.max(atMs + forMs + 1, duringFaultMs + SETTLE_MS);
  const during = (fromMs: number, toMs: number, next: NextOperation) => ({
    ...next(fromMs),
    span: { fromMs, toMs },
  });
  // For a crash, postpone this write until after the restart. Otherwise it could overwrite the key
  // before a read reveals that the crash lost data.
  const writeMs = CRASH_KINDS.includes(kind) ? healedMs + SETTLE_MS : duringFaultMs;
  return [
    during(0, SETTLE_MS, write),
    read(0),
    write(atMs - WRITE_LEAD_MS),
    during(duringFaultMs, healedMs, read),
    during(writeMs, healedMs + SETTLE_MS, write),
    during(duringFaultMs + SETTLE_MS, healedMs, read),
    during(healedMs, healedMs, read),
  ].map((operation) => ({ operations: [operation] }));
}

/** Returns the clients for faults that all start at `FAULT_START_MS`. */
export function clientsAround(
  generators: { readonly write: NextOperation; readonly read: NextOperation },
  faults: readonly Fault[],
  replicas: number,
  failoverMs: number,
  leaderFirst: boolean,
): ClientPlan[] {
  if (replicas === 1 && faults[0]) return singleNodeClients(generators, faults[0]);
  // The other writers may still be waiting for the old leader when the new one is ready.
  const afterFailover = [
    FAULT_START_MS + 1.5 * failoverMs,
    generators.read,
    generators.write,
  ] as const;
  return [
    ...writers(generators, faults, replicas, failoverMs, leaderFirst),
    ...readers(generators.read, faults, replicas, failoverMs),
    ...(failoverMs > 0 ? [timedClient(1, [afterFailover])] : []),
  ];
}

const DENSE_READS = { total: 54, distinct: 6, clientsMin: 2 } as const;

/**
 * If writes do not simply overwrite each other, the checker may have to try every order of those that
 * overlap. A dense case then has no more writers and writes than an ordinary case.
 */
const FEW_WRITERS = { clients: 3, writes: 4 } as const;
const MANY_WRITERS = { clients: DENSE_WRITERS, writes: 2 } as const;

/** The possible times for which a dense load continues after the faults. */
const DENSE_TAIL_MS = oneOf(50, 150, 400);

/** Generates the readers and writers of a dense case. Each value advances `write` and `read`. */
export function denseClients(
  { write, read }: { readonly write: NextOperation; readonly read: NextOperation },
  { faults, replicas }: Pick<Scenario, 'faults' | 'replicas'>,
  options: {
    readonly failoverMs: number;
    readonly runsServers: boolean;
    readonly overwrites: boolean;
  },
): Arbitrary<ClientPlan[]> {
  const { toMs } = periodOf(faults, FAULT_START_MS + options.failoverMs);
  const { clients: writerCount, writes } = options.overwrites ? MANY_WRITERS : FEW_WRITERS;
  const polling = Math.max(DENSE_READS.clientsMin, replicas);
  // Servers are also read just after each change, as in their other cases.
  const changes = changeTimes(faults, options.failoverMs);
  return composite((draw) => {
    const period = { fromMs: 0, toMs: toMs + draw(DENSE_TAIL_MS) };
    const plans = (
      clients: number,
      count: number,
      next: NextOperation,
      extraMs: number[] = [],
    ): ClientPlan[] =>
      Array.from({ length: clients }, (_, nth) => {
        const firstReplica = nth % replicas;
        const timesMs = draw(spreadOver(period, count));
        return options.runsServers
          ? timedClient(
              firstReplica,
              [...timesMs, ...extraMs].map((ms) => [ms, next]),
            )
          : { firstReplica, operations: pausesBefore(timesMs).map((ms) => next(ms)) };
      });
    const writing = plans(writerCount, writes, write);
    // Generating an operation with a given key can take many attempts, so the readers share a few.
    const reads = oneOf(...Array.from({ length: DENSE_READS.distinct }, () => read(0)));
    const poll: NextOperation = (afterMs) => ({ ...draw(reads), afterMs });
    return [...plans(polling, Math.ceil(DENSE_READS.total / polling), poll, changes), ...writing];
  });
}
