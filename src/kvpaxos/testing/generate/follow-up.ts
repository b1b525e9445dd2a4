// Follow-up cases cause a few rare events, partition the cluster after the last one, and read at
// every replica. The damage from a rare event often stays invisible while all replicas are connected.

import fc from 'fast-check';
import type { Fault, FaultTiming, PartitionShape, Target } from '../../../lab/faults/fault.ts';
import type { Draft } from '../../../lab/generate/draft.ts';
import type { Arbitrary } from '../../../lab/generate/draw.ts';
import { chance, composite, oneOf } from '../../../lab/generate/draw.ts';
import type { InterpretContext } from '../../../lab/generate/interpreter-types.ts';
import type { ClusterPlan, Scenario } from '../../../lab/scenario/scenario.ts';
import { below, either, listOf, sometimes, subsetOf } from './choices.ts';
import { generateCluster } from './cluster.ts';
import { everyLink } from './faults.ts';
import { followUpClients } from './follow-up-clients.ts';
import { holdCopies, holdMessages, holdOne } from './held-messages.ts';
import { isSimulated, PROGRESS_WITHIN_MS } from './interpret.ts';
import { withOperatorProgress } from './operator-actions.ts';
import type { Cause, EventContext, RareEvent } from './rare-events.ts';
import { LONG_LEASE_MS, membershipChanges, RARE_EVENTS, replicasOf } from './rare-events.ts';
import { selectSpecialCase } from './special-cases.ts';

const FOLLOW_UP_SHARE = 0.35;

/** The smallest cluster in which the leader and one follower are no quorum for reads. */
const LARGE_CLUSTER = 5;
const LARGE_CLUSTER_SHARE = 0.1;

const {
  abortedTransfer,
  unfinishedSettings,
  members,
  restart,
  settings,
  snapshot,
  transfer,
  upgrade,
} = RARE_EVENTS;

/** An event that is listed again is chosen more often. */
const EVENTS: readonly RareEvent[] = [
  ...Object.values(RARE_EVENTS),
  ...[members, members, restart, restart, transfer, abortedTransfer, unfinishedSettings],
];

/** If election timeouts are at least this far apart, replica 0 wins the first election. */
const STAGGER_MS = 20;

const LIGHT_NOISE = { delayMsMax: 6, dropPerMille: 0, duplicatePerMille: 0, diskMsMax: 10 };

/** An action at this time is still unfinished when the cluster is healed. */
const AFTER_WORKLOAD_MS = 60_000;

function eventsFor({ faults }: InterpretContext): Arbitrary<RareEvent[]> {
  const supported = EVENTS.filter(({ kinds }) => kinds.every((kind) => faults.includes(kind)));
  return listOf(oneOf(...supported), oneOf(1, 1, 1, 2, 2, 3)).chain((events) =>
    // The upgrade guide ends with a change of settings.
    events.at(-1) === upgrade && supported.includes(settings)
      ? chance(0.7).map((isComplete) => (isComplete ? [...events, settings] : events))
      : fc.constant(events),
  );
}

const STACK = sometimes(
  0.25,
  oneOf<ClusterPlan>({ fullStack: true }, { fullStack: true, disconnects: true }),
);

const clusterFor = (
  { knobs }: Draft,
  replicas: number,
  events: readonly RareEvent[],
): Arbitrary<ClusterPlan> =>
  composite((draw): ClusterPlan => {
    // Small limits would reject the reads and writes.
    const plain = { ...knobs.cluster, elections: 0, sessions: 0, limits: 0, software: 0, reads: 0 };
    const plan = generateCluster(
      { ...plain, spares: draw(oneOf(0, 2, 3, 3)) },
      replicas,
      events.includes(members),
    );
    return {
      ...plan,
      settings: {
        ...plan?.settings,
        // Quick elections leave more time in which two replicas consider themselves the leader.
        electionJitterMs: draw(chance(0.8)) ? STAGGER_MS * (replicas + (plan?.spares ?? 0)) : 150,
        reads: draw(chance(0.6)) ? 'lease' : 'index',
        // A leader in a minority steps down before a long lease ends, which hides a wrong lease quorum.
        leaseMs: draw(chance(replicas < LARGE_CLUSTER ? 0.85 : 0.3)) ? LONG_LEASE_MS : 120,
        snapshotEverySlots: draw(oneOf(3, 6, 24)),
        ...(events.includes(snapshot) && {
          snapshotEverySlots: 3,
          keepSlots: 0,
          chunkEntries: draw(oneOf(2, 16)),
        }),
      },
      ...(events.includes(upgrade) && { software: draw(oneOf(1, 2, 3, 3)) }),
      ...draw(STACK),
    };
  });

interface TimedEvent extends EventContext, Cause {
  readonly event: RareEvent;
}

/** Places each event after the previous one, or sometimes in the middle of it. */
const scheduleEvents = (
  events: readonly RareEvent[],
  setup: Pick<EventContext, 'replicas' | 'cluster' | 'isSimulated'>,
): Arbitrary<TimedEvent[]> =>
  composite((draw) => {
    const { replicas } = setup;
    let atMs = 150 + draw(below(150));
    let leader = 0;
    // Events that concern the same two replicas interact the most.
    const partner = 1 + draw(below(replicas - 1));
    return events.map((event) => {
      const others = replicasOf({ replicas }).filter((id) => id !== leader);
      const subject = draw(sometimes(0.3, oneOf(...others))) ?? (leader === 0 ? partner : 0);
      const context = { ...setup, atMs, leader, subject };
      const cause = draw(event.cause(context));
      const afterEnd = oneOf(0, 60, 100).map((gapMs) => cause.lengthMs + gapMs);
      atMs += draw(either(0.2, below(cause.lengthMs), afterEnd));
      leader = cause.successor ?? leader;
      return { ...context, ...cause, event };
    });
  });

function shapeAfter(context: TimedEvent): Arbitrary<PartitionShape> {
  const { replicas, leader, subject, successor = leader } = context;
  const ids = replicasOf(context);
  const splitOff = (side: number[]): PartitionShape => ({
    kind: 'groups',
    groups: [side, ids.filter((id) => !side.includes(id))],
  });
  const isolate = (target: Target): PartitionShape => ({ kind: 'isolate', target });
  const varied = fc.oneof(
    oneOf(leader, subject).map(isolate),
    subsetOf(ids, 0.5).map((kept) =>
      splitOff(ids.filter((id) => id === leader || (id !== subject && kept.includes(id)))),
    ),
    fc
      .tuple(oneOf<Target>('leader', leader, subject), oneOf('in', 'out'))
      .map(([target, direction]): PartitionShape => ({ kind: 'one-way', target, direction })),
  );
  const usual = either(0.55, fc.constant(isolate('leader')), varied);
  if (replicas < LARGE_CLUSTER) return usual;
  // The leader keeps as many followers as it can without having a majority.
  const followers = replicasOf({ replicas }).filter((id) => id !== successor);
  const minority = [successor, ...followers.slice((replicas >> 1) + 1)];
  return either(0.7, fc.constant(splitOff(minority)), usual);
}

/** Starts the partition shortly after the event's expected end, or after one of its steps. */
const startAfter = (
  { event, atMs, lengthMs }: TimedEvent,
  hasTriggers: boolean,
): Arbitrary<Omit<FaultTiming, 'forMs'>> =>
  composite((draw) => {
    const delayMs = draw(oneOf(0, 0, 6, 13, 25, 70));
    if (!hasTriggers || event.marks.length === 0 || draw(chance(0.55)))
      return { atMs: atMs + lengthMs + delayMs };
    const mark = draw(oneOf(...event.marks));
    // The leader applies a configuration first, and the others follow.
    const nth = mark === 'configuration-applied' ? draw(oneOf(1, 2)) : 1;
    const after = { event: 'marks', mark, nth, fromMs: atMs } as const;
    return { after, atMs: delayMs };
  });

/**
 * Cuts the links between the leader and a minority, early enough for their leases to end. The
 * subject is then the only voter that the old quorum must share with the next, so its mistakes count.
 */
function bareQuorum(
  { replicas, leader, subject, atMs: eventMs }: TimedEvent,
  endMs: number,
): Fault[] {
  const others = replicasOf({ replicas }).filter((id) => id !== leader && id !== subject);
  const minority = others.slice(0, (replicas - 1) >> 1);
  const links = everyLink(replicas).filter(
    ({ from, to }) => from === leader && minority.includes(to),
  );
  const atMs = Math.max(0, eventMs - LONG_LEASE_MS);
  return links.length === 0
    ? []
    : [{ kind: 'drop', links, perMille: 1000, atMs, forMs: endMs - atMs }];
}

function holdsFor(timed: readonly TimedEvent[], splitMs: number): Arbitrary<Fault[]> {
  const last = timed.at(-1) as TimedEvent;
  const lateOnes = timed.flatMap(({ late, atMs }) =>
    late === undefined ? [] : holdOne(late, atMs, splitMs),
  );
  if (lateOnes.length > 0) return fc.constant(lateOnes);
  const release = chance(0.2).map((isEarly) => (isEarly ? last.atMs + 6 : splitMs));
  const copies = [last.leader, last.subject].map((to) =>
    release.chain((releaseMs) =>
      holdCopies(to, to === (last.successor ?? last.leader), replicasOf(last), releaseMs),
    ),
  );
  const hold = fc
    .tuple(oneOf(...timed), release)
    .chain(([{ event, atMs }, releaseMs]) => holdMessages(event, atMs, releaseMs));
  return either(0.4, fc.tuple(...copies), listOf(hold, oneOf(0, 1, 1, 2, 2)));
}

const followUp = (draft: Draft, context: InterpretContext): Arbitrary<Scenario> =>
  composite((draw) => {
    const hasTriggers = isSimulated(context);
    const isLarge = hasTriggers && draw(chance(LARGE_CLUSTER_SHARE));
    const replicas = Math.max(context.replicas, isLarge ? LARGE_CLUSTER : 0);
    const events = draw(eventsFor(context));
    const cluster = draw(clusterFor(draft, replicas, events));
    const timed = draw(scheduleEvents(events, { replicas, cluster, isSimulated: hasTriggers }));
    const last = timed.at(-1) as TimedEvent;
    const start = draw(startAfter(last, hasTriggers));
    const splitMs = start.atMs + (start.after === undefined ? 0 : last.atMs + last.lengthMs);
    const forMs = draw(oneOf(450, 650));
    const faults = timed.flatMap((each) => each.faults);
    if (draw(chance(0.9)))
      faults.push({ kind: 'partition', shape: draw(shapeAfter(last)), ...start, forMs });
    if (draw(chance(0.3))) faults.push(...bareQuorum(last, splitMs + forMs));
    if (hasTriggers) faults.push(...draw(holdsFor(timed, splitMs)));
    if (events.includes(members) && draw(chance(0.3))) {
      const change = draw(membershipChanges(last));
      faults.push({ kind: 'reconfigure', change, atMs: AFTER_WORKLOAD_MS, forMs });
    }
    const times = { eventMs: last.atMs, splitMs, endMs: splitMs + forMs };
    const scenario: Scenario = {
      format: 'linlab/scenario@1',
      replicas,
      cluster,
      clients: draw(followUpClients(replicasOf(last), times, hasTriggers)),
      faults: faults
        .filter(({ kind }) => context.faults.includes(kind))
        .sort((left, right) => left.atMs - right.atMs),
      noise: draw(chance(0.1)) ? LIGHT_NOISE : null,
      seed: draft.seed,
      overrides: [],
      progressWithinMs: PROGRESS_WITHIN_MS,
    };
    return draw(withOperatorProgress(scenario));
  });

/** Generates a follow-up case for a share of the seeds, and null for the others. */
export function followUpCases(draft: Draft, context: InterpretContext): Arbitrary<Scenario | null> {
  const { replicas, faults, mayBeDense = false, index } = context;
  const isPossible =
    mayBeDense && replicas > 1 && faults.includes('partition') && selectSpecialCase(index) === null;
  return sometimes(isPossible ? FOLLOW_UP_SHARE : 0, followUp(draft, context));
}
