// Follow-up cases cause a few rare events, partition the cluster after the last one, and read at
// every replica. The damage from a rare event often stays invisible while all replicas are connected.

import type { Fault, FaultTiming, PartitionShape, Target } from '../../../lab/faults/fault.ts';
import type { Dice } from '../../../lab/generate/dice.ts';
import { newDice } from '../../../lab/generate/dice.ts';
import type { Draft } from '../../../lab/generate/draft.ts';
import { sample } from '../../../lab/generate/draw.ts';
import type { InterpretContext } from '../../../lab/generate/interpreter-types.ts';
import type { ClusterPlan, Scenario } from '../../../lab/scenario/scenario.ts';
import { generateCluster } from './cluster.ts';
import { everyLink } from './faults.ts';
import { followUpClients } from './follow-up-clients.ts';
import { holdCopies, holdMessages, holdOne } from './held-messages.ts';
import { isSimulated, PROGRESS_WITHIN_MS } from './interpret.ts';
import { withOperatorProgress } from './operator-actions.ts';
import type { Cause, EventContext, RareEvent } from './rare-events.ts';
import { drawMembership, LONG_LEASE_MS, RARE_EVENTS, replicasOf } from './rare-events.ts';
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

function drawEvents({ faults }: InterpretContext, { oneOf, chance }: Dice): RareEvent[] {
  const supported = EVENTS.filter(({ kinds }) => kinds.every((kind) => faults.includes(kind)));
  const events = Array.from({ length: oneOf(1, 1, 1, 2, 2, 3) }, () => oneOf(...supported));
  // The upgrade guide ends with a change of settings.
  if (events.at(-1) === upgrade && supported.includes(settings) && chance(0.7))
    events.push(settings);
  return events;
}

function clusterFor(
  { knobs }: Draft,
  replicas: number,
  events: readonly RareEvent[],
  { oneOf, chance }: Dice,
): ClusterPlan {
  // Small limits would reject the reads and writes.
  const plain = { ...knobs.cluster, elections: 0, sessions: 0, limits: 0, software: 0, reads: 0 };
  const plan = generateCluster(
    { ...plain, spares: oneOf(0, 2, 3, 3) },
    replicas,
    events.includes(members),
  );
  return {
    ...plan,
    settings: {
      ...plan?.settings,
      // Quick elections leave more time in which two replicas consider themselves the leader.
      electionJitterMs: chance(0.8) ? STAGGER_MS * (replicas + (plan?.spares ?? 0)) : 150,
      reads: chance(0.6) ? 'lease' : 'index',
      // A leader in a minority steps down before a long lease ends, which hides a wrong lease quorum.
      leaseMs: chance(replicas < LARGE_CLUSTER ? 0.85 : 0.3) ? LONG_LEASE_MS : 120,
      snapshotEverySlots: oneOf(3, 6, 24),
      ...(events.includes(snapshot) && {
        snapshotEverySlots: 3,
        keepSlots: 0,
        chunkEntries: oneOf(2, 16),
      }),
    },
    ...(events.includes(upgrade) && { software: oneOf(1, 2, 3, 3) }),
    ...(chance(0.25) && { fullStack: true, ...(chance(0.5) && { disconnects: true }) }),
  };
}

interface TimedEvent extends EventContext, Cause {
  readonly event: RareEvent;
}

/** Places each event after the previous one, or sometimes in the middle of it. */
function scheduleEvents(
  events: readonly RareEvent[],
  setup: Pick<EventContext, 'replicas' | 'cluster' | 'isSimulated'>,
  dice: Dice,
): TimedEvent[] {
  const { replicas } = setup;
  const { random, oneOf, chance } = dice;
  let atMs = 150 + Math.floor(random() * 150);
  let leader = 0;
  // Events that concern the same two replicas interact the most.
  const partner = 1 + Math.floor(random() * (replicas - 1));
  return events.map((event) => {
    const others = replicasOf({ replicas }).filter((id) => id !== leader);
    const subject = chance(0.3) ? oneOf(...others) : leader === 0 ? partner : 0;
    const context = { ...setup, atMs, leader, subject };
    const cause = event.cause(context, dice);
    atMs += chance(0.2)
      ? Math.floor(random() * cause.lengthMs)
      : cause.lengthMs + oneOf(0, 60, 100);
    leader = cause.successor ?? leader;
    return { ...context, ...cause, event };
  });
}

function drawShape(context: TimedEvent, { oneOf, chance }: Dice): PartitionShape {
  const { replicas, leader, subject } = context;
  const ids = replicasOf(context);
  if (replicas >= LARGE_CLUSTER && chance(0.7)) {
    // The leader keeps as many followers as it can without having a majority.
    const { successor = leader } = context;
    const followers = replicasOf({ replicas }).filter((id) => id !== successor);
    const minority = [successor, ...followers.slice((replicas >> 1) + 1)];
    return { kind: 'groups', groups: [minority, ids.filter((id) => !minority.includes(id))] };
  }
  if (chance(0.55)) return { kind: 'isolate', target: 'leader' };
  const target = oneOf<Target>('leader', leader, subject);
  const side = ids.filter((id) => id === leader || (id !== subject && chance(0.5)));
  return oneOf<PartitionShape>(
    { kind: 'isolate', target: oneOf(leader, subject) },
    { kind: 'groups', groups: [side, ids.filter((id) => !side.includes(id))] },
    { kind: 'one-way', target, direction: oneOf('in', 'out') },
  );
}

/** Starts the partition shortly after the event's expected end, or after one of its steps. */
function drawStart(
  { event, atMs, lengthMs }: TimedEvent,
  hasTriggers: boolean,
  { oneOf, chance }: Dice,
): Omit<FaultTiming, 'forMs'> {
  const delayMs = oneOf(0, 0, 6, 13, 25, 70);
  if (!hasTriggers || event.marks.length === 0 || chance(0.55))
    return { atMs: atMs + lengthMs + delayMs };
  const mark = oneOf(...event.marks);
  // The leader applies a configuration first, and the others follow.
  const nth = mark === 'configuration-applied' ? oneOf(1, 2) : 1;
  const after = { event: 'marks', mark, nth, fromMs: atMs } as const;
  return { after, atMs: delayMs };
}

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

function drawHolds(timed: readonly TimedEvent[], splitMs: number, dice: Dice): Fault[] {
  const last = timed.at(-1) as TimedEvent;
  const lateOnes = timed.flatMap(({ late, atMs }) =>
    late === undefined ? [] : holdOne(late, atMs, splitMs),
  );
  if (lateOnes.length > 0) return lateOnes;
  const releaseMs = (): number => (dice.chance(0.2) ? last.atMs + 6 : splitMs);
  if (dice.chance(0.4))
    return [last.leader, last.subject].map((to) =>
      holdCopies(to, to === (last.successor ?? last.leader), replicasOf(last), releaseMs(), dice),
    );
  return Array.from({ length: dice.oneOf(0, 1, 1, 2, 2) }, () => {
    const { event, atMs } = dice.oneOf(...timed);
    return holdMessages(event, atMs, releaseMs(), dice);
  });
}

/** Returns a follow-up case for a share of the drafts, and null for the others. */
export function followUpCase(draft: Draft, context: InterpretContext): Scenario | null {
  const { faults: kinds, mayBeDense = false, index } = context;
  // The case ignores most of its draft, so the index keeps variations of one draft apart.
  const dice = newDice(draft.seed, 0xf011 + (index ?? 0));
  const { chance, oneOf } = dice;
  if (!mayBeDense || context.replicas < 2 || !kinds.includes('partition')) return null;
  if (selectSpecialCase(index) !== null || !chance(FOLLOW_UP_SHARE)) return null;
  const isLarge = isSimulated(context) && newDice(draft.seed, 0x1a26).chance(LARGE_CLUSTER_SHARE);
  const replicas = Math.max(context.replicas, isLarge ? LARGE_CLUSTER : 0);
  const events = drawEvents(context, dice);
  const cluster = clusterFor(draft, replicas, events, dice);
  const hasTriggers = isSimulated(context);
  const timed = scheduleEvents(events, { replicas, cluster, isSimulated: hasTriggers }, dice);
  const last = timed.at(-1) as TimedEvent;
  const start = drawStart(last, hasTriggers, dice);
  const splitMs = start.atMs + (start.after === undefined ? 0 : last.atMs + last.lengthMs);
  const forMs = oneOf(450, 650);
  const faults = timed.flatMap((each) => each.faults);
  if (chance(0.9))
    faults.push({ kind: 'partition', shape: drawShape(last, dice), ...start, forMs });
  if (chance(0.3)) faults.push(...bareQuorum(last, splitMs + forMs));
  if (hasTriggers) faults.push(...drawHolds(timed, splitMs, dice));
  if (events.includes(members) && chance(0.3))
    faults.push({
      kind: 'reconfigure',
      change: drawMembership(last, dice),
      atMs: AFTER_WORKLOAD_MS,
      forMs,
    });
  const times = { eventMs: last.atMs, splitMs, endMs: splitMs + forMs };
  const scenario: Scenario = {
    format: 'linlab/scenario@1',
    replicas,
    cluster,
    clients: sample(followUpClients(replicasOf(last), times, hasTriggers), draft.seed, index),
    faults: faults
      .filter(({ kind }) => kinds.includes(kind))
      .sort((left, right) => left.atMs - right.atMs),
    noise: chance(0.1) ? LIGHT_NOISE : null,
    seed: draft.seed,
    overrides: [],
    progressWithinMs: PROGRESS_WITHIN_MS,
  };
  return withOperatorProgress(scenario, dice);
}
