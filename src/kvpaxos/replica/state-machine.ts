// Applies client commands to the replicated state. This module sees neither the replica nor its
// local settings, so the same commands produce the same state on every replica and in every replay.

import type { KvStore } from '../kv/apply.ts';
import { applyOperation, currentValue, deleteExpiredKeys, expireAt } from '../kv/apply.ts';
import { resultToCache } from '../kv/commit.ts';
import type { KvOperation, KvResult } from '../kv/operation.ts';
import type { SessionState, SessionTable } from '../kv/sessions.ts';
import {
  afterRequest,
  beginSession,
  endSession,
  oldestSession,
  putSession,
} from '../kv/sessions.ts';
import type { Rules } from '../paxos/rules.ts';
import type { ClusterSettings } from '../protocol/cluster-settings.ts';
import type { RegisterCommand, RequestCommand } from '../protocol/command.ts';
import type { ReplicaId, SessionId, Slot } from '../protocol/ids.ts';
import { CLOCK_CLIENT, RENEW_SESSIONS } from '../protocol/ids.ts';
import type { CoveragePoint } from './coverage-points.ts';
import type { Effect } from './io.ts';
import type { ReplayGuard } from './replay-guard.ts';
import { checkSkippedWrite, recordEndedSession } from './replay-guard.ts';

/** The result of applying a prefix of the log. */
export interface ReplicatedState {
  store: KvStore;
  sessions: SessionTable;
  /** Log time: the highest timestamp of any applied command. */
  timeMs: number;
  /** The settings in effect. */
  clusterSettings: ClusterSettings;
  /** Null unless the log's format is too old to record `clusterSettings`. */
  replayGuard: ReplayGuard | null;
}

/** `id` and `nowMs` are passed only to rules, and the correct rules ignore them. */
interface Execution {
  readonly replica: ReplicatedState & { readonly rules: Rules; readonly id: ReplicaId };
  readonly nowMs: number;
  readonly effects: Effect[];
}

export type RequestOutcome =
  | { readonly kind: 'executed'; readonly result: KvResult }
  /** The request is a duplicate or is out of order. `result` is its cached result, if any. */
  | { readonly kind: 'skipped'; readonly result: KvResult | undefined }
  | { readonly kind: 'expired' };

function mark({ effects }: Execution, point: CoveragePoint): void {
  effects.push({ kind: 'mark', mark: point });
}

function removeSession(
  { replica: { sessions, replayGuard } }: Execution,
  session: number,
  cause: 'sessionTtlMs' | 'sessionsMax',
): void {
  if (replayGuard !== null)
    recordEndedSession(replayGuard, session, {
      last: sessions.sessions.get(session)?.last ?? 0,
      cause,
    });
  endSession(sessions, session);
}

/** Advances log time, then removes expired keys and sessions. */
function advanceLogTime(execution: Execution, timeMs: number): void {
  const { replica, nowMs } = execution;
  const { rules, clusterSettings, sessions } = replica;
  replica.timeMs = Math.max(replica.timeMs, timeMs);
  deleteExpiredKeys(replica.store, (atMs) => rules.isExpired(atMs, replica.timeMs, 0, nowMs));
  for (;;) {
    const oldest = oldestSession(sessions);
    if (oldest === null) return;
    const [session, { activeMs }] = oldest;
    if (!rules.isExpired(activeMs, replica.timeMs, clusterSettings.sessionTtlMs, nowMs)) return;
    mark(execution, 'session-expired');
    removeSession(execution, session, 'sessionTtlMs');
  }
}

/** Makes every session active at `timeMs`, and keeps their order. */
function renewSessions(state: ReplicatedState, timeMs: number): void {
  const activeMs = Math.max(state.timeMs, timeMs);
  for (const [id, { last, results }] of Array.from(state.sessions.sessions))
    putSession(state.sessions, id, { last, activeMs, results });
}

/** Evicts sessions until at most `sessionsMax` remain. */
export function evictSessions(execution: Execution): void {
  const { id, rules, sessions, clusterSettings } = execution.replica;
  while (sessions.sessions.size > clusterSettings.sessionsMax) {
    const session = rules.sessionToEvict(sessions, id);
    if (session === null) return;
    mark(execution, 'session-evicted');
    removeSession(execution, session, 'sessionsMax');
  }
}

/** Appends may grow a value to this many UTF-16 code units, even if `valueUnitsMax` is lower. */
const GROWN_UNITS_MAX = 1 << 20;

function executeOperation({ replica }: Execution, operation: KvOperation): KvResult {
  const { rules, store, clusterSettings, replayGuard } = replica;
  const grownUnitsMax = Math.max(clusterSettings.valueUnitsMax, GROWN_UNITS_MAX);
  const result = applyOperation(store, operation, rules.casHolds, grownUnitsMax, rules.commits);
  if (result === false && operation.kind === 'append') replayGuard?.suspects.add('valueUnitsMax');
  if (operation.kind === 'commit' && operation.ttlMs !== undefined && result === true) {
    const atMs = replica.timeMs + operation.ttlMs;
    for (const key of Object.keys(operation.set)) expireAt(store, key, atMs);
  }
  return result;
}

function executeInSession(
  execution: Execution,
  { sequence, acknowledged, operation }: RequestCommand,
  id: SessionId,
  session: SessionState,
): RequestOutcome {
  const { rules, store, sessions, timeMs } = execution.replica;
  const isDuplicate = rules.isDuplicate(session.last, sequence);
  if (
    isDuplicate &&
    rules.skipsExecuted(sequence === session.last, operation, currentValue(store, operation))
  ) {
    mark(execution, 'duplicate-skipped-at-apply');
    return { kind: 'skipped', result: rules.resultAgain(session, sequence) };
  }
  if (!isDuplicate && !rules.isNext(session.last, sequence)) {
    mark(execution, 'request-before-its-turn');
    return { kind: 'skipped', result: undefined };
  }
  const result = executeOperation(execution, operation);
  putSession(
    sessions,
    id,
    afterRequest(session, sequence, resultToCache(result), acknowledged, timeMs),
  );
  return { kind: 'executed', result };
}

/** Throws `ReplayError` if the request shows that an acknowledged write has been dropped. */
export function applyRequest(execution: Execution, command: RequestCommand): RequestOutcome {
  const { rules, sessions, store, replayGuard, clusterSettings } = execution.replica;
  const { client, request, session: id, operation, timeMs } = command;
  if (client === CLOCK_CLIENT && request === RENEW_SESSIONS && replayGuard === null)
    renewSessions(execution.replica, timeMs);
  advanceLogTime(execution, timeMs);
  if (id !== null) {
    const session = sessions.sessions.get(id);
    if (session !== undefined) return executeInSession(execution, command, id, session);
    if (!rules.executesUnknown(operation, currentValue(store, operation))) {
      if (replayGuard !== null) checkSkippedWrite(replayGuard, id, command, clusterSettings);
      mark(execution, 'answered-expired');
      return { kind: 'expired' };
    }
  }
  return { kind: 'executed', result: executeOperation(execution, operation) };
}

/** Starts the session whose ID is `slot`. */
export function applyRegister(execution: Execution, slot: Slot, { timeMs }: RegisterCommand): void {
  advanceLogTime(execution, timeMs);
  beginSession(execution.replica.sessions, slot, execution.replica.timeMs);
  mark(execution, 'registered');
  evictSessions(execution);
}
