// Compares each replica's execution with the reference log model to describe expired sessions,
// requests executed without a session, and diverging state.

import type { TraceEntry } from '../../../../lab/run/outcome.ts';
import type { Settings } from '../../protocol/settings.ts';
import type { LogState, SessionSettings, SlotFacts } from './log-model.ts';
import { decidedCommands, computeSlotFacts, sessionSettings, stateBelow } from './log-model.ts';
import { joinWithAnd, processName, replicaName } from './names.ts';
import { formatCount } from '../../../../lab/narrative/names.ts';
import type { Command, EffectOf, ReplicaEntry, Snapshot } from './traces.ts';
import { describeOperationResult } from './descriptions.ts';

/** The number of sessions that a replica expired or evicted while executing a slot. */
interface SessionRemovals {
  readonly replica: number;
  readonly expired: number;
  readonly evicted: number;
}

/** The replica that took a snapshot, its next slot to execute at that point, and the time. */
interface SnapshotOrigin {
  readonly replica: number;
  readonly next: number;
  readonly atMs: number;
}

export interface SessionNarrator {
  readonly settings: SessionSettings;
  readonly decided: ReadonlyMap<number, Command>;
  readonly facts: ReadonlyMap<number, SlotFacts>;
  /** IDs of the sessions that received a request after they had ended. */
  readonly usedAfterEnd: ReadonlySet<number>;
  /** For each slot, the sessions removed by the first replica to execute it. */
  readonly firstRemovals: Map<number, SessionRemovals>;
  /** The next slot to execute, per replica. */
  readonly next: Map<number, number>;
  /**
   * For each replica that is taking a snapshot, its next slot to execute when the snapshot began.
   */
  readonly pendingSnapshots: Map<number, number>;
  /** The origins of each snapshot, keyed by its slot and digest. */
  readonly snapshotOrigins: Map<string, SnapshotOrigin[]>;
  /**
   * Sessions for which the narrative has already reported that a request was executed after the
   * session ended.
   */
  readonly reportedSessions: Set<number>;
}

export function newSessionNarrator(
  trace: readonly TraceEntry[],
  settings: Partial<Settings> | undefined,
): SessionNarrator {
  const decided = decidedCommands(trace);
  const facts = computeSlotFacts(decided, sessionSettings(settings));
  const usedAfterEnd = new Set<number>();
  for (const [slot, { isSessionMissing }] of facts) {
    const command = decided.get(slot);
    if (isSessionMissing && command?.kind === 'request' && command.session !== null) {
      usedAfterEnd.add(command.session);
    }
  }
  return {
    settings: sessionSettings(settings),
    decided,
    facts,
    usedAfterEnd,

    firstRemovals: new Map(),
    next: new Map(),
    pendingSnapshots: new Map(),
    snapshotOrigins: new Map(),
    reportedSessions: new Set(),
  };
}

const snapshotKey = ({ header }: Snapshot): string =>
  `${String(header.slot)} ${String(header.digest)}`;

/** Returns the slots that a step executes, each with the coverage points hit while executing it. */
function appliedSlots({ effects }: ReplicaEntry): { slot: number; marks: string[] }[] {
  const slots: { slot: number; marks: string[] }[] = [];
  let marks: string[] = [];
  for (const effect of effects) {
    if (effect.kind === 'mark') marks.push(effect.mark);
    if (effect.kind !== 'apply') continue;
    slots.push({ slot: effect.slot, marks });
    marks = [];
  }
  return slots;
}

const count = (marks: readonly string[], name: string): number =>
  marks.filter((mark) => mark === name).length;

/** Groups client names by the time at which their sessions were last active. */
function groupByLastActive(sessions: SlotFacts['expired']): Map<number, string[]> {
  const groups = new Map<number, string[]>();
  for (const { client, activeMs } of sessions) {
    groups.set(activeMs, [...(groups.get(activeMs) ?? []), processName(client)]);
  }
  return groups;
}

function narrateAppliedSlot(
  narrator: SessionNarrator,
  replica: number,
  slot: number,
  marks: readonly string[],
): string[] {
  const { facts, usedAfterEnd, firstRemovals, reportedSessions } = narrator;
  const removals = {
    replica,
    expired: count(marks, 'session-expired'),
    evicted: count(marks, 'session-evicted'),
  };
  if (firstRemovals.has(slot)) return [];
  firstRemovals.set(slot, removals);
  const expected = facts.get(slot);
  if (expected === undefined) return [];
  const name = replicaName(replica);
  const matchesModel = expected.expired.length === removals.expired;
  const sessions = matchesModel
    ? expected.expired.filter((candidate) => usedAfterEnd.has(candidate.name))
    : [];
  const expiryLines = [...groupByLastActive(sessions)].map(([activeMs, clients]) => {
    const sessionsText = `the session${clients.length === 1 ? '' : 's'} of ${joinWithAnd(clients)}`;
    const slotText = `at slot ${String(slot)} (log time ${String(expected.timeMs)} ms),`;
    return `${slotText} ${name} expires ${sessionsText}, last active at ${String(activeMs)} ms`;
  });
  const isRejected = marks.includes('answered-expired');
  const command = narrator.decided.get(slot);
  const session = command?.kind === 'request' ? command.session : null;
  if (!expected.isSessionMissing || isRejected || session === null || reportedSessions.has(session))
    return expiryLines;
  reportedSessions.add(session);
  return [
    ...expiryLines,
    `${name} executes slot ${String(slot)} although the request’s session has ended`,
  ];
}

function recordEffects(narrator: SessionNarrator, { replica, atMs, effects }: ReplicaEntry): void {
  const { next, pendingSnapshots, snapshotOrigins } = narrator;
  const isTaken = effects.some(
    (effect) => effect.kind === 'mark' && effect.mark === 'snapshot-taken',
  );
  for (const effect of effects) {
    if (effect.kind === 'apply') next.set(replica, effect.slot + 1);
    if (effect.kind === 'install') next.set(replica, effect.slot);
    if (effect.kind === 'save-snapshot' && isTaken) {
      const slots = pendingSnapshots.get(replica) ?? next.get(replica) ?? 0;
      const name = snapshotKey(effect.snapshot);
      snapshotOrigins.set(name, [
        ...(snapshotOrigins.get(name) ?? []),
        { replica, next: slots, atMs },
      ]);
      pendingSnapshots.delete(replica);
    } else if (
      effect.kind === 'timer' &&
      effect.timer === 'snapshot' &&
      !pendingSnapshots.has(replica)
    ) {
      pendingSnapshots.set(replica, next.get(replica) ?? 0);
    }
  }
}

/** Updates the narrator with a replica step and describes the step's notable session events. */
export function narrateSessions(narrator: SessionNarrator, entry: ReplicaEntry): string[] {
  if (entry.input.kind === 'start') narrator.pendingSnapshots.delete(entry.replica);
  const lines = appliedSlots(entry).flatMap(({ slot, marks }) => {
    return narrateAppliedSlot(narrator, entry.replica, slot, marks);
  });
  recordEffects(narrator, entry);
  return lines;
}

/**
 * Explains a divergence in which two replicas removed different sessions while executing the same
 * slot.
 */
function explainSessionDivergence(narrator: SessionNarrator, entry: ReplicaEntry): string[] {
  for (const { slot, marks } of appliedSlots(entry)) {
    const before = narrator.firstRemovals.get(slot);
    if (before === undefined || before.replica === entry.replica) continue;
    const [thisReplica, otherReplica] = [replicaName(entry.replica), replicaName(before.replica)];
    const [expired, evicted] = ['session-expired', 'session-evicted'].map((mark) => {
      return count(marks, mark);
    });
    if (expired !== before.expired) {
      const log = narrator.facts.get(slot)?.expired.length ?? 0;
      const [actual, other, expected] = [expired ?? 0, before.expired, log].map((total) => {
        return total === 0 ? 'no sessions' : formatCount(total, 'session');
      });
      const expectation = `according to the log’s timestamps, ${expected ?? ''} should expire`;
      return [
        `at slot ${String(slot)}, ${thisReplica} expires ${actual ?? ''} but ${otherReplica} expires ${other ?? ''}; ${expectation}`,
      ];
    }
    if (evicted !== undefined && evicted > 0 && before.evicted > 0) {
      const limit = String(narrator.settings.sessionsMax);
      const evictionText = `${otherReplica} and ${thisReplica} evict different sessions`;
      return [
        `slot ${String(slot)} registers a session beyond the limit of ${limit} (sessionsMax): ${evictionText}`,
      ];
    }
  }
  return [];
}

function entriesOf({ chunks }: Snapshot): Map<string, string> {
  return new Map(chunks.flatMap(({ entries }) => entries));
}

function describeValueMismatch(snapshot: Snapshot, { values }: LogState): string[] {
  const snapshotValues = entriesOf(snapshot);
  for (const key of new Set([...snapshotValues.keys(), ...values.keys()])) {
    const [actual, log] = [snapshotValues.get(key) ?? null, values.get(key) ?? null];
    if (actual === log) continue;
    const get = { kind: 'get', key } as const;
    return [
      `in the snapshot, ${describeOperationResult(get, actual)}; according to the log, ${describeOperationResult(get, log)}`,
    ];
  }
  return [];
}

/**
 * Detects a snapshot whose configuration is too new, because it was decided in a slot that the
 * snapshot does not cover. Returns that slot, or null.
 */
function laterConfigurationSlot(
  { decided }: SessionNarrator,
  { slot, configuration }: Snapshot['header'],
): number | null {
  for (const [decidedSlot, command] of decided) {
    if (command.kind !== 'configure' || decidedSlot < slot) continue;
    if (command.configuration.number === configuration.number) {
      return decidedSlot;
    }
  }
  return null;
}

/**
 * Describes how a snapshot differs from the result of executing the slots it covers, and which
 * replica took it.
 */
function explainSnapshotDivergence(
  narrator: SessionNarrator,
  snapshot: Snapshot,
  from: number,
): string[] {
  const { header, chunks } = snapshot;
  const log = stateBelow(narrator.decided, header.slot, narrator.settings);
  if (log === null) return [];
  const sessions = chunks.reduce((sum, chunk) => sum + chunk.sessions.length, 0);
  const below = `executing the slots below ${String(header.slot)} gives`;
  const { number } = header.configuration;
  const later = laterConfigurationSlot(narrator, header);
  const decisionClause = later === null ? '' : `, which is not decided until slot ${String(later)}`;
  const differences = [
    ...(number === log.configuration
      ? []
      : [
          `its snapshot holds configuration ${String(number)}${decisionClause}; ${below} ${String(log.configuration)}`,
        ]),
    ...(sessions === log.sessions.size
      ? []
      : [
          `its snapshot holds ${formatCount(sessions, 'session')}; ${below} ${String(log.sessions.size)}`,
        ]),
    ...describeValueMismatch(snapshot, log),
  ];
  const origin = narrator.snapshotOrigins
    .get(snapshotKey(snapshot))
    ?.find(({ replica }) => replica === from);
  if (origin === undefined) return differences;
  const { replica, next, atMs } = origin;
  const progressClause = `having executed the slots below ${String(next)}`;
  const isEarly = later !== null && later >= next;
  const early = isEarly
    ? `; configuration ${String(number)} had only been proposed at that time`
    : '';
  const originText = `${replicaName(replica)} took the snapshot at ${String(atMs)} ms, ${progressClause}${early}`;
  return [...differences, originText];
}

function installedSnapshot({ input, effects }: ReplicaEntry): Snapshot | null {
  if (input.kind === 'start') return input.disk.snapshot;
  const saved = effects.find((effect): effect is EffectOf<'save-snapshot'> => {
    return effect.kind === 'save-snapshot';
  });
  return saved?.snapshot ?? null;
}

/** Explains why a replica's state differs from the state of other replicas at the same slot. */
export function explainStateDivergence(narrator: SessionNarrator, entry: ReplicaEntry): string[] {
  const isInstall = entry.effects.some(({ kind }) => kind === 'install');
  const snapshot = isInstall ? installedSnapshot(entry) : null;
  const from = entry.input.kind === 'message' ? entry.input.from : entry.replica;
  return snapshot === null
    ? explainSessionDivergence(narrator, entry)
    : explainSnapshotDivergence(narrator, snapshot, from);
}

/** Describes the contents of the snapshot that a step installs, such as `1 key and 2 sessions`. */
export function describeSnapshotContents(entry: ReplicaEntry): string | null {
  const snapshot = installedSnapshot(entry);
  if (snapshot === null) return null;
  const sessions = snapshot.chunks.reduce((sum, chunk) => sum + chunk.sessions.length, 0);
  const keys = entriesOf(snapshot).size;
  const [keysText, sessionsText] = [formatCount(keys, 'key'), formatCount(sessions, 'session')];
  return `${keys === 0 ? 'no keys' : keysText} and ${sessions === 0 ? 'no sessions' : sessionsText}`;
}
