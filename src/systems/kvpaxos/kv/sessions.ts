// Client sessions as part of the replicated state: which requests were executed, so that none is
// twice, and when a session ends. Every replica executes the same commands and so has the same
// table. After Ongaro, Consensus: Bridging Theory and Practice (2014), 6.3.

import { hashInt, mix, mixString, newHash } from '../../../base/hash.ts';
import type { KvResult } from './operation.ts';

/** One session. Replaced as a whole when it changes, so that a snapshot may hold on to it. */
export interface SessionState {
  /** Place of the last request that was executed, 0 for none. */
  readonly last: number;
  /** Log-decided time of its last sign of life. */
  readonly activeMs: number;
  /** Results of executed requests that the client may still ask for, by place. */
  readonly results: readonly (readonly [sequence: number, result: KvResult])[];
}

/** Sessions by name, the one that was silent longest first. */
export interface SessionTable {
  readonly sessions: Map<number, SessionState>;
  /** An order-free 32-bit sum over the sessions, as it was when somebody asked last: ask `digestOfSessions`. */
  digest: number;
  /** Those that have changed since then: most change again before the next one asks. */
  readonly changed?: Set<number>;
  /** What each of the others adds to it. */
  readonly added?: Map<number, number>;
  /** The one that was put last: it keeps its place when it is put again. */
  newest?: number;
}

export function newSessionTable(): SessionTable {
  return { sessions: new Map(), digest: 0, changed: new Set(), added: new Map(), newest: -1 };
}

export function digestOfSessions(table: SessionTable): number {
  const { sessions, changed = new Set(), added = new Map() } = table;
  for (const session of changed) {
    const state = sessions.get(session);
    const adds = state === undefined ? 0 : sessionDigest(session, state);
    table.digest = (table.digest - (added.get(session) ?? 0) + adds) | 0;
    if (state === undefined) added.delete(session);
    else added.set(session, adds);
  }
  changed.clear();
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

/** Puts a session at the end of the table: it was the last to show life. */
export function putSession(table: SessionTable, session: number, state: SessionState): void {
  if (table.newest !== session) endSession(table, session);
  table.newest = session;
  table.sessions.set(session, state);
  table.changed?.add(session);
}

export function endSession(table: SessionTable, session: number): void {
  if (table.sessions.delete(session)) table.changed?.add(session);
}

/** Begins a session. */
export function beginSession(table: SessionTable, session: number, timeMs: number): void {
  putSession(table, session, { last: 0, activeMs: timeMs, results: [] });
}

/** The result that the session keeps for a place, or undefined. */
export function resultOf(state: SessionState, sequence: number): KvResult | undefined {
  return state.results.find(([place]) => place === sequence)?.[1];
}

/** The session after a request was executed; what the client has acknowledged is forgotten. */
export function afterRequest(
  state: SessionState,
  sequence: number,
  result: KvResult,
  acknowledged: number,
  timeMs: number,
): SessionState {
  const results = state.results.filter((kept) => kept[0] > acknowledged && kept[0] !== sequence);
  results.push([sequence, result]);
  return { last: sequence, activeMs: timeMs, results };
}

/** The session that was silent longest. */
export function oldestSession(table: SessionTable): readonly [number, SessionState] | null {
  for (const entry of table.sessions) return entry;
  return null;
}
