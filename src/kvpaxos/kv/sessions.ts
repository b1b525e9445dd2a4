// The replicated session table, which deduplicates requests and tracks session expiry. Every
// replica executes the same commands and so has the same table. See Ongaro, Consensus: Bridging
// Theory and Practice (2014), section 6.3.

import { hashInt, mix, mixString, newHash } from '../../base/hash.ts';
import type { KvResult } from './operation.ts';

/** The state of one session. It is immutable so that snapshots can share it. */
export interface SessionState {
  /** The sequence number of the last executed request, or 0 if there is none. */
  readonly last: number;
  /**
   * The time of the session's last activity, in milliseconds, as measured by command timestamps in
   * the log.
   */
  readonly activeMs: number;
  /**
   * The cached results of executed requests that the client may still retry, by sequence number.
   */
  readonly results: readonly (readonly [sequence: number, result: KvResult])[];
}

/** Sessions by ID, ordered from least to most recently active. */
export interface SessionTable {
  readonly sessions: Map<number, SessionState>;
  /**
   * A cached, order-independent 32-bit digest of the sessions. It may be stale, so read it through
   * `digestOfSessions`.
   */
  digest: number;
  /**
   * The sessions modified since `digest` was updated. Hashing is deferred because most sessions
   * change again before the digest is read.
   */
  readonly changed?: Set<number>;
  /** Each session's current contribution to `digest`. */
  readonly added?: Map<number, number>;
  /**
   * The most recently updated session. It is already last in the map, so another update does not
   * need to move it.
   */
  newest?: number;
}

export function newSessionTable(): SessionTable {
  return { sessions: new Map(), digest: 0, changed: new Set(), added: new Map(), newest: -1 };
}

export function digestOfSessions(table: SessionTable): number {
  const { sessions, changed = new Set(), added = new Map() } = table;
  if (changed.size === 0) return table.digest;
  for (const session of changed) {
    changed.delete(session);
    const state = sessions.get(session);
    const contribution = state === undefined ? 0 : sessionDigest(session, state);
    table.digest = (table.digest - (added.get(session) ?? 0) + contribution) | 0;
    if (state === undefined) added.delete(session);
    else added.set(session, contribution);
  }
  return table.digest;
}

function sessionDigest(session: number, state: SessionState): number {
  const hash = newHash();
  mix(hash, session);
  mix(hash, state.last);
  mix(hash, Math.floor(state.activeMs));
  for (const [sequence, result] of state.results) {
    mix(hash, sequence);
    mixString(hash, String(result));
  }
  return hashInt(hash);
}

/** Stores a session and marks it as the most recently active. */
export function putSession(table: SessionTable, session: number, state: SessionState): void {
  if (table.newest !== session) endSession(table, session);
  table.newest = session;
  table.sessions.set(session, state);
  table.changed?.add(session);
}

export function endSession(table: SessionTable, session: number): void {
  if (table.sessions.delete(session)) table.changed?.add(session);
}

export function beginSession(table: SessionTable, session: number, timeMs: number): void {
  putSession(table, session, { last: 0, activeMs: timeMs, results: [] });
}

/** Returns the cached result for a sequence number, or undefined if there is none. */
export function resultOf(state: SessionState, sequence: number): KvResult | undefined {
  return state.results.find(([cachedSequence]) => cachedSequence === sequence)?.[1];
}

/**
 * Returns the session state after a request executes. Results that the client has acknowledged are
 * dropped.
 */
export function afterRequest(
  state: SessionState,
  sequence: number,
  result: KvResult,
  acknowledged: number,
  timeMs: number,
): SessionState {
  const results = state.results.filter((entry) => entry[0] > acknowledged && entry[0] !== sequence);
  results.push([sequence, result]);
  return { last: sequence, activeMs: timeMs, results };
}

/** Returns the least recently active session, or null if the table is empty. */
export function oldestSession(table: SessionTable): readonly [number, SessionState] | null {
  for (const entry of table.sessions) return entry;
  return null;
}
