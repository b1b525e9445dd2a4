// Explains a liveness failure, in which the cluster made no progress after healing, from the final
// behavior of the replicas and clients.

import type { TraceEntry } from '../../../../lab/run/outcome.ts';
import type { Settings } from '../../protocol/settings.ts';
import type { PaxosTracker } from './paxos-tracker.ts';
import { describeStuckProposals } from './paxos-tracker.ts';
import { replicaName } from './names.ts';
import type { EffectOf, ReplicaEntry } from './traces.ts';
import { sentPeerMessages } from './traces.ts';
import { busyAtEnd, describeUnansweredRequests } from './unanswered.ts';

const isReplicaEntry = (entry: TraceEntry): entry is ReplicaEntry => entry.kind === 'replica';

/** A replica's progress through the log since it last started. */
interface LogProgress {
  /** The first slot that the replica has not executed. */
  next: number;
  readonly decided: Set<number>;
  /** True if the replica has sent a catch-up request. */
  hasRequestedCatchUp: boolean;
}

function recordProgress(progress: LogProgress, entry: ReplicaEntry): void {
  progress.hasRequestedCatchUp ||= sentPeerMessages(entry).some(({ kind }) => kind === 'catch-up');
  for (const effect of entry.effects) {
    if (effect.kind === 'decide') progress.decided.add(effect.slot);
    else if (effect.kind === 'apply') progress.next = effect.slot + 1;
    else if (effect.kind === 'install') progress.next = effect.slot;
  }
}

/** Describes the replicas that know a decision for a later slot but are missing their next slot. */
function describeLogGaps(entries: readonly ReplicaEntry[]): string[] {
  const progressByReplica = new Map<number, LogProgress>();
  for (const entry of entries) {
    const { replica, input } = entry;
    const existing = input.kind === 'start' ? undefined : progressByReplica.get(replica);
    const progress = existing ?? {
      next: 0,
      decided: new Set<number>(),
      hasRequestedCatchUp: false,
    };
    progressByReplica.set(replica, progress);
    recordProgress(progress, entry);
  }
  return [...progressByReplica].flatMap(([replica, { next, decided, hasRequestedCatchUp }]) => {
    const beyond = [...decided].filter((slot) => slot > next);
    if (decided.has(next) || beyond.length === 0) return [];
    const slot = String(Math.min(...beyond));
    const gapText = `${hasRequestedCatchUp ? 'never learns' : 'never requests'} slot ${String(next)}`;
    return [`${replicaName(replica)} knows the decision for slot ${slot} but ${gapText}`];
  });
}

/**
 * Returns the number of the configuration in which the replica requests votes in this step, or null
 * if it requests none.
 */
function electionConfiguration(entry: ReplicaEntry): number | null {
  for (const message of sentPeerMessages(entry)) {
    if (message.kind === 'canvass' || message.kind === 'prepare') return message.configuration;
  }
  return null;
}

/** Returns the newest configuration that any replica reached. */
function newestConfiguration(
  entries: readonly ReplicaEntry[],
): EffectOf<'configure'>['configuration'] | null {
  let newest: EffectOf<'configure'>['configuration'] | null = null;
  for (const effect of entries.flatMap(({ effects }) => effects)) {
    if (effect.kind !== 'configure') continue;
    if (newest === null || effect.configuration.number > newest.number) {
      newest = effect.configuration;
    }
  }
  return newest;
}

/** Returns the time at which a replica last stepped down as leader, or null if it never did. */
function lastStepDownMs(entries: readonly ReplicaEntry[], replica: number): number | null {
  let [isLeading, untilMs] = [false, null as number | null];
  for (const { effects, atMs } of entries.filter((entry) => entry.replica === replica)) {
    for (const { kind } of effects) {
      if (kind === 'follow' && isLeading) untilMs = atMs;
      if (kind === 'lead' || kind === 'follow') isLeading = kind === 'lead';
    }
  }
  return untilMs;
}

/** A voter that has not requested votes for this long is assumed to have stopped trying. */
const ELECTION_IDLE_MS = 5000;

/**
 * Explains why there is no leader: voters have stopped starting elections, or request votes in an
 * outdated configuration.
 */
function describeStalledElections(entries: readonly ReplicaEntry[]): string[] {
  const newest = newestConfiguration(entries);
  const endMs = entries.at(-1)?.atMs ?? 0;
  if (newest === null) return [];
  return newest.voters.flatMap(({ replica }) => {
    const electionSteps = entries.filter(
      (entry) => entry.replica === replica && electionConfiguration(entry) !== null,
    );
    const last = electionSteps.at(-1);
    if (last === undefined) return [];
    const [name, number] = [replicaName(replica), electionConfiguration(last) ?? 0];
    if (last.atMs < endMs - ELECTION_IDLE_MS) {
      const stepDownMs = lastStepDownMs(entries, replica);
      return stepDownMs !== null && stepDownMs > last.atMs
        ? [
            `${name} is a voter but starts no election after stepping down at ${String(stepDownMs)} ms`,
          ]
        : [`${name} is a voter but starts no election after ${String(last.atMs)} ms`];
    }
    if (number === newest.number) return [];
    return [
      `${name} keeps requesting votes in configuration ${String(number)}, but the current configuration is ${String(newest.number)}`,
    ];
  });
}

/**
 * Describes a configuration change that never takes effect, because an earlier change has the same
 * configuration number. Used when nothing else explains why the cluster stalled.
 */
function describeIgnoredConfiguration({ chosen, leaders }: PaxosTracker): string[] {
  const slotsByNumber = new Map<number, number>();
  const [leader] = leaders.keys();
  for (const [slot, { command }] of [...chosen].sort(([left], [right]) => left - right)) {
    if (command.kind !== 'configure') continue;
    const { number } = command.configuration;
    const before = slotsByNumber.get(number);
    if (before === undefined) slotsByNumber.set(number, slot);
    else if (leader !== undefined) {
      const name = `configuration ${String(number)} at slot ${String(slot)}`;
      const reason = `never applied: slot ${String(before)} already used that number`;
      return [`${replicaName(leader)} is still the leader at the end, and ${name} is ${reason}`];
    }
  }
  return [];
}

/**
 * A client that sends this many consecutive requests to one replica is assumed not to be failing
 * over.
 */
const CONSECUTIVE_REQUESTS_MIN = 20;

/**
 * Reports a client that kept retrying the same replica until the run ended, unless that replica
 * responded that it was busy.
 */
function describeMissingFailover(
  trace: readonly TraceEntry[],
  busy: ReadonlySet<number>,
): string[] {
  const sent = trace.flatMap((entry) => {
    if (entry.kind !== 'client') return [];
    return entry.effects.flatMap((effect) => (effect.kind === 'send' ? [effect.to] : []));
  });
  const last = sent.slice(-CONSECUTIVE_REQUESTS_MIN);
  const [first] = last;
  if (
    first === undefined ||
    last.length < CONSECUTIVE_REQUESTS_MIN ||
    last.some((to) => to !== first)
  )
    return [];
  if (busy.has(first)) return [];
  return [`the client kept retrying ${replicaName(first)} and tried no other replica`];
}

/**
 * Out-of-order requests are reported only if there are at least this many. A few are normal after a
 * lost message, and the cluster recovers from them.
 */
const OUT_OF_ORDER_MIN = 5;

/**
 * Describes the leaders that repeatedly let out-of-order requests into the log, where they have no
 * effect, instead of buffering them.
 */
function describeOutOfOrderRequests(
  entries: readonly ReplicaEntry[],
  { leaders }: PaxosTracker,
): string[] {
  return [...leaders.keys()].flatMap((leader) => {
    const early = entries.flatMap(({ replica, atMs, effects }) => {
      const marks = replica === leader ? effects.filter((effect) => effect.kind === 'mark') : [];
      return marks.flatMap(({ mark }) => (mark === 'request-before-its-turn' ? [atMs] : []));
    });
    if (early.length < OUT_OF_ORDER_MIN) return [];
    const span = `from ${String(early[0])} to ${String(early.at(-1))} ms`;
    const requests = `${String(early.length)} out-of-order requests`;
    const bufferingText = 'instead of buffering them';
    return [
      `${replicaName(leader)} executes ${requests} with no effect, ${bufferingText} (${span})`,
    ];
  });
}

/** Returns sentences that explain why the run stopped making progress. */
export function explainStall(
  trace: readonly TraceEntry[],
  tracker: PaxosTracker,
  settings?: Partial<Settings>,
): string[] {
  const entries = trace.filter(isReplicaEntry);
  const gaps = describeLogGaps(entries);
  const idle = tracker.leaders.size > 0 || gaps.length > 0 ? [] : describeStalledElections(entries);
  const explanations = [
    ...describeStuckProposals(tracker),
    ...gaps,
    ...idle,
    ...describeOutOfOrderRequests(entries, tracker),
    ...describeUnansweredRequests(entries, tracker, settings),
    ...describeMissingFailover(trace, busyAtEnd(entries)),
  ];
  return explanations.length === 0 ? describeIgnoredConfiguration(tracker) : explanations;
}
