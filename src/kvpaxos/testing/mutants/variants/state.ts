// Harmless changes that resemble the deliberate bugs in sessions, snapshots and client responses.
// They are used to check for false positives.

import { allOrNothing } from '../../../kv/commit.ts';
import type { KvOperation } from '../../../kv/operation.ts';
import type { Rules } from '../../../paxos/rules.ts';
import { CORRECT_RULES } from '../../../paxos/rules.ts';
import type { Command } from '../../../protocol/command.ts';
import { isNextConfiguration } from '../../../protocol/command.ts';
import type { Slot } from '../../../protocol/ids.ts';
import { nextSlot, slotAt } from '../../../protocol/ids.ts';
import type { SnapshotHeader } from '../../../protocol/snapshot.ts';
import type { CorrectVariant } from './correct-variant.ts';

/**
 * Chooses the slot at which a snapshot ends, normally `next`. If the last applied command is the
 * only configuration change since the previous snapshot, the new snapshot ends just before that
 * command, provided that it still covers a new slot.
 */
function slotBeforeConfigurationChange(
  next: Slot,
  decided: ReadonlyMap<Slot, Command>,
  newest: SnapshotHeader,
): Slot {
  for (let slot = newest.slot; slot < next; slot = nextSlot(slot)) {
    const command = decided.get(slot);
    const isChange = command !== undefined && isNextConfiguration(command, newest.configuration);
    if (isChange) return slot > newest.slot && nextSlot(slot) === next ? slot : next;
  }
  return next;
}

/**
 * Returns the least recently active session that has never executed a request, excluding the newest
 * session.
 */
const oldestUnused: Rules['sessionToEvict'] = ({ sessions }) => {
  const newest = Math.max(...sessions.keys());
  for (const [session, { last }] of sessions) {
    if (last === 0 && session !== newest) return session;
  }
  return null;
};

/**
 * Returns whether the operation is a put or delete that would leave the key unchanged. Neither
 * operation returns a state-dependent result.
 */
function changesNothing(operation: KvOperation, current: string | null): boolean {
  if (operation.kind === 'put') return operation.value === current;
  return operation.kind === 'delete' && current === null;
}

export const STATE_VARIANTS: readonly CorrectVariant[] = [
  {
    name: 'commit-writes-news',
    twinOf: 'commit-in-parts',
    description:
      'a multi-key commit skips writing values that the keys already have: the resulting state is the same',
    rules: {
      commits: (commit, currentValues) => {
        const { isDone, writes } = allOrNothing(commit, currentValues);
        const changedEntries = Object.entries(writes).filter(
          ([key, value]) => currentValues[key] !== value,
        );
        return { isDone, writes: Object.fromEntries(changedEntries) };
      },
    },
  },
  {
    name: 'commit-compares-backwards',
    twinOf: 'commit-compares-one',
    description:
      'a multi-key commit checks its conditions in reverse order and stops at the first mismatch',
    rules: {
      commits: (commit, currentValues) => {
        const mismatch = Object.entries(commit.if).findLast(
          ([key, value]) => currentValues[key] !== value,
        );
        const isDone = mismatch === undefined;
        return { isDone, writes: isDone ? commit.set : {} };
      },
    },
  },
  {
    name: 'executed-again-in-vain',
    twinOf: 'dedup-lost-at-failover',
    description:
      'a duplicate of the last request in a session is executed again if it is a put or delete that changes nothing: only the session expiry time changes, identically on every replica',
    rules: {
      skipsExecuted: (isLast, operation, current) => !isLast || !changesNothing(operation, current),
    },
  },
  {
    name: 'answer-by-slot-and-name',
    twinOf: 'answer-by-slot',
    description:
      'a client receives a result only if both the slot and the request ID match: if an earlier attempt was applied at another slot, the retry returns the same cached result',
    rules: {
      answered: (waiting, slot, key) => {
        const waiter = waiting.get(key);
        return waiter?.slot === slot ? waiter : undefined;
      },
    },
  },
  {
    name: 'nearest-result',
    twinOf: 'another-result',
    description:
      'a retried request receives the latest result at or before its sequence number: this is its own result, unless the client has already acknowledged it',
    rules: {
      resultAgain: ({ results }, sequence) =>
        results.findLast(([resultSequence]) => resultSequence <= sequence)?.[1],
    },
  },
  {
    name: 'eviction-by-name',
    twinOf: 'eviction-by-chance',
    description:
      'the earliest registered session is evicted when the session table is full: every replica evicts the same session',
    rules: {
      sessionToEvict: ({ sessions }) => (sessions.size === 0 ? null : Math.min(...sessions.keys())),
    },
  },
  {
    name: 'only-in-turn',
    twinOf: 'no-dedup',
    description:
      'a retried request is not detected as a duplicate and is proposed again: the sequence number check prevents a second execution',
    rules: { isDuplicate: () => false },
  },
  {
    name: 'snapshot-copies-sessions',
    twinOf: 'snapshot-without-sessions',
    description: 'a snapshot stores copies of the sessions, in order: no session is omitted',
    rules: {
      snapshotSessions: (sessions) =>
        sessions.map(({ session, last, activeMs, results }) => {
          return { session, last, activeMs, results: [...results] };
        }),
    },
  },
  {
    name: 'equal-snapshot',
    twinOf: 'stale-snapshot',
    description:
      'a snapshot may replace state that is at the same slot: the same log prefix produces the same state',
    rules: { mayInstall: (slot, nextToApply) => slot >= nextToApply },
  },
  {
    name: 'expiry-by-ticks',
    twinOf: 'expiry-by-local-clock',
    description:
      'sessions expire by log time rounded down to 100 ms: log time is the same on every replica',
    rules: {
      isExpired: (activeMs, logMs, ttlMs) => activeMs + ttlMs < Math.floor(logMs / 100) * 100,
    },
  },
  {
    name: 'snapshot-before-noop',
    twinOf: 'snapshot-ahead-of-slot',
    description:
      'a snapshot taken right after a no-op is labeled with the previous slot: the state is the same at both slots',
    rules: {
      snapshotSlot: (next, decided) => {
        const last = next === 0 ? next : slotAt(next - 1);
        return decided.get(last)?.kind === 'noop' ? last : next;
      },
    },
  },
  {
    name: 'snapshot-of-old-configuration',
    twinOf: 'snapshot-of-proposed-configuration',
    description:
      'a snapshot taken right after a configuration change stores the previous slot and configuration: the two are consistent, and the next snapshot stores the new configuration',
    rules: {
      snapshotSlot: slotBeforeConfigurationChange,
      snapshotConfiguration: (applied, _accepted, newest, isBehind) =>
        isBehind ? newest.configuration : applied,
    },
  },
  {
    name: 'goes-on-after-last',
    twinOf: 'snapshot-off-by-one',
    description:
      'a restored replica resumes one slot after the last applied slot: this equals the slot stored in the snapshot',
    rules: { resumesAt: (slot) => (slot === 0 ? slot : nextSlot(slotAt(slot - 1))) },
  },
  {
    name: 'answer-when-proposed-again',
    twinOf: 'answer-when-proposed',
    description:
      'the leader responds to a retried write as soon as it proposes the retry: the write was already applied and is not applied twice',
    rules: {
      isDuplicate: () => false,
      answersEarly: (_operation, _current, session, sequence) => {
        const result = session && CORRECT_RULES.resultAgain(session, sequence);
        return result === undefined ? null : { result, isProposed: true };
      },
    },
  },
  {
    name: 'cas-asked-again',
    twinOf: 'cas-when-proposed',
    description:
      'the leader does not propose a compare-and-set that would currently fail while other commands are in flight: the client gets no result and retries',
    rules: {
      answersEarly: (operation, current, _session, _sequence, isIdle) =>
        operation.kind === 'cas' && operation.from !== current && !isIdle
          ? { result: undefined, isProposed: false }
          : null,
    },
  },
  {
    name: 'execute-what-is-there',
    twinOf: 'execute-without-session',
    description:
      'a put or delete from an expired session is executed if it would change nothing: repeating such a write is harmless',
    rules: {
      executesUnknown: changesNothing,
    },
  },
  {
    name: 'expired-unused-is-failed',
    twinOf: 'expired-is-failed',
    description:
      'a client treats "session expired" as proof that its request was never executed: only sessions that never executed a request are removed',
    rules: {
      // Only keys expire, not sessions. The replica passes `ttlMs` 0 when it checks a key.
      isExpired: (expiryMs, logMs, ttlMs) => ttlMs === 0 && expiryMs < logMs,
      sessionToEvict: oldestUnused,
    },
    sessionRules: { whenExpired: (reason) => ({ kind: 'fail', reason }) },
  },
  {
    name: 'silent-read-is-failed',
    twinOf: 'silence-is-failed',
    description: 'a client treats a timed-out read as failed: a read has no side effects',
    sessionRules: {
      whenSilent: (reason, isWrite) => ({ kind: isWrite ? 'info' : 'fail', reason }),
    },
  },
];
