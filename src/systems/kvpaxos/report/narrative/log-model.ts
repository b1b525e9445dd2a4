// A reference model that computes sessions and values from the decided log alone. Narratives
// compare replicas and snapshots with this model to explain how they diverged.

import type { TraceEntry } from '../../../../lab/run/outcome.ts';
import { asCommit, applyCommit } from '../../kv/commit.ts';
import type { KvOperation } from '../../kv/operation.ts';
import type { KvAccessor } from '../../kv/operation-descriptor.ts';
import { operationDescriptor, matchesExpected } from '../../kv/operations.ts';
import type { Settings } from '../../protocol/settings.ts';
import { DEFAULT_SETTINGS } from '../../protocol/settings.ts';
import type { Command } from './traces.ts';
import { sameCommand } from './traces.ts';

interface Session {
  readonly client: number;
  activeMs: number;
  lastSequence: number;
}

/**
 * The state after executing all slots below `next`. Sessions are keyed by registration slot, least
 * recently active first.
 */
export interface LogState {
  readonly values: Map<string, string>;
  /** The expiry time of each key that has a TTL, in milliseconds. */
  readonly expiries: Map<string, number>;
  readonly sessions: Map<number, Session>;
  timeMs: number;
  configuration: number;
  next: number;
}

/** The expected effect of executing a slot on the sessions and on the slot's request. */
export interface SlotFacts {
  /** The sessions that expire at this slot due to inactivity. */
  readonly expired: readonly (Session & { readonly name: number })[];
  readonly timeMs: number;
  /** True if the request's session no longer exists. */
  readonly isSessionMissing: boolean;
  /** The value of the request's key before execution, or null if absent. */
  readonly previousValue: string | null;
}

/** Returns the decided command of each slot. Slots with conflicting decisions are omitted. */
export function decidedCommands(trace: readonly TraceEntry[]): ReadonlyMap<number, Command> {
  const decided = new Map<number, Command>();
  const conflictingSlots = new Set<number>();
  for (const entry of trace) {
    if (entry.kind !== 'replica') continue;
    for (const effect of entry.effects) {
      if (effect.kind !== 'decide') continue;
      const existing = decided.get(effect.slot);
      if (existing === undefined) decided.set(effect.slot, effect.command);
      else if (!sameCommand(existing, effect.command)) conflictingSlots.add(effect.slot);
    }
  }
  for (const slot of conflictingSlots) decided.delete(slot);
  return decided;
}

export type SessionSettings = Pick<Settings, 'sessionTtlMs' | 'sessionsMax'>;

export function sessionSettings(settings: Partial<Settings> | undefined): SessionSettings {
  return { ...DEFAULT_SETTINGS, ...settings };
}

export function newLogState(): LogState {
  return {
    values: new Map(),
    expiries: new Map(),
    sessions: new Map(),
    timeMs: 0,
    configuration: 0,
    next: 0,
  };
}

function oldestSession({ sessions }: LogState): [number, Session] | undefined {
  for (const entry of sessions) return entry;
  return undefined;
}

function advanceTime(state: LogState, timeMs: number, ttlMs: number): SlotFacts['expired'] {
  state.timeMs = Math.max(state.timeMs, timeMs);
  for (const [key, atMs] of state.expiries) {
    if (atMs >= state.timeMs) continue;
    state.expiries.delete(key);
    state.values.delete(key);
  }
  const expired: SlotFacts['expired'][number][] = [];
  for (;;) {
    const first = oldestSession(state);
    if (first === undefined || first[1].activeMs + ttlMs >= state.timeMs) return expired;
    state.sessions.delete(first[0]);
    expired.push({ ...first[1], name: first[0] });
  }
}

function apply({ values, expiries, timeMs }: LogState, operation: KvOperation): void {
  const cells: KvAccessor = {
    get: (key) => values.get(key) ?? null,
    set(key, value) {
      expiries.delete(key);
      if (value === null) values.delete(key);
      else values.set(key, value);
    },
  };
  const commit = asCommit(operation);
  if (commit !== null) {
    const isDone = applyCommit(cells, commit) === true;
    if (!isDone || commit.ttlMs === undefined) return;
    for (const [key, value] of Object.entries(commit.set)) {
      if (value !== null) expiries.set(key, timeMs + commit.ttlMs);
    }
    return;
  }
  const terms = { casHolds: matchesExpected, grownUnitsMax: Infinity };
  operationDescriptor(operation).apply(cells, operation, terms);
}

function touch({ sessions }: LogState, name: number, session: Session): void {
  sessions.delete(name);
  sessions.set(name, session);
}

/** Executes the next slot. */
export function executeNext(
  state: LogState,
  command: Command,
  { sessionTtlMs, sessionsMax }: SessionSettings,
): SlotFacts {
  const slot = state.next++;
  const isTimed = command.kind === 'request' || command.kind === 'register';
  const expired = isTimed ? advanceTime(state, command.timeMs, sessionTtlMs) : [];
  const facts = { expired, timeMs: state.timeMs, isSessionMissing: false, previousValue: null };
  if (command.kind === 'register') {
    touch(state, slot, { client: command.client, activeMs: state.timeMs, lastSequence: 0 });
    const first = state.sessions.size > sessionsMax ? oldestSession(state) : undefined;
    if (first !== undefined) state.sessions.delete(first[0]);
  } else if (command.kind === 'configure') {
    const { number } = command.configuration;
    if (number === state.configuration + 1) state.configuration = number;
  } else if (command.kind === 'request') {
    const { session, sequence, operation } = command;
    const previousValue = state.values.get(operation.key) ?? null;
    if (session === null) return { ...facts, previousValue };
    const existing = state.sessions.get(session);
    if (existing === undefined) return { ...facts, previousValue, isSessionMissing: true };
    if (sequence === existing.lastSequence + 1) {
      apply(state, operation);
      touch(state, session, { ...existing, lastSequence: sequence, activeMs: state.timeMs });
    }
    return { ...facts, previousValue };
  }
  return facts;
}

/**
 * Returns the state after executing the slots below `slot`, or null if any of them is undecided.
 */
export function stateBelow(
  decided: ReadonlyMap<number, Command>,
  slot: number,
  settings: SessionSettings,
): LogState | null {
  const state = newLogState();
  while (state.next < slot) {
    const command = decided.get(state.next);
    if (command === undefined) return null;
    executeNext(state, command, settings);
  }
  return state;
}

/** Returns the expected effects of each slot, stopping at the first undecided slot. */
export function computeSlotFacts(
  decided: ReadonlyMap<number, Command>,
  settings: SessionSettings,
): ReadonlyMap<number, SlotFacts> {
  const facts = new Map<number, SlotFacts>();
  const state = newLogState();
  for (;;) {
    const command = decided.get(state.next);
    if (command === undefined) return facts;
    const slot = state.next;
    facts.set(slot, executeNext(state, command, settings));
  }
}
