/**
 * Computes which writes must be visible to each read, and which must precede each write, for the
 * session guarantees to hold.
 *
 * This follows Terry et al. (1994), section 3. The writes visible to an operation are DB(S, t):
 * those that the server had applied when it executed the operation. A read returns the last visible
 * write to its key. Each requested guarantee adds a rule:
 *
 * - Read your writes: the session's earlier writes are visible.
 * - Monotonic reads: writes visible to the session's earlier reads remain visible.
 * - Monotonic writes: a session's earlier writes precede its later write and are visible wherever
 *   that write is.
 * - Writes follow reads: writes visible to a session's earlier reads precede its later write and
 *   are visible wherever that write is.
 *
 * Applying the rules until a fixed point yields the minimal sets. Larger sets would only add
 * constraints.
 */

import { item } from '../base/ints.ts';
import type { Bits } from './bits.ts';
import { addBit, newBits, unionInto } from './bits.ts';
import type { SessionGuarantee } from './guarantee.ts';
import type { KvHistoryOperation, Observation } from './observations.ts';
import { isWrite } from './observations.ts';
import type { Session } from './sessions.ts';

/** Numbers all writes so that writes to the same key have consecutive numbers. */
export interface WriteNumbering {
  /** Maps a write number to its operation ID. */
  readonly ids: readonly number[];
  /** Maps an operation ID to its write number, or to -1 if the operation is not a write. */
  readonly numberOf: Int32Array;
  /** Maps each key to the half-open range of its write numbers. */
  readonly rangeOf: ReadonlyMap<string, readonly [number, number]>;
}

export function numberWrites(operations: readonly KvHistoryOperation[]): WriteNumbering {
  const byKey = new Map<string, number[]>();
  operations.forEach((operation, id) => {
    if (!isWrite(operation)) return;
    const { key } = operation.input;
    const list = byKey.get(key);
    if (list === undefined) byKey.set(key, [id]);
    else list.push(id);
  });
  const ids: number[] = [];
  const rangeOf = new Map<string, readonly [number, number]>();
  for (const [key, keyWrites] of byKey) {
    rangeOf.set(key, [ids.length, ids.length + keyWrites.length]);
    ids.push(...keyWrites);
  }
  const numberOf = new Int32Array(operations.length).fill(-1);
  ids.forEach((id, number) => (numberOf[id] = number));
  return { ids, numberOf, rangeOf };
}

export interface Visibility {
  /** Maps the ID of each reading operation to the numbers of the writes visible to it. */
  readonly visibleWrites: ReadonlyMap<number, Bits>;
  /** For each write number, the writes that the guarantees require to be applied earlier. */
  readonly predecessors: readonly Bits[];
}

export interface SessionHistory {
  readonly operations: readonly KvHistoryOperation[];
  readonly writes: WriteNumbering;
  readonly sessions: readonly Session[];
  readonly guarantees: ReadonlySet<SessionGuarantee>;
  /** The state that each operation observed, keyed by operation ID. */
  readonly observations: ReadonlyMap<number, Observation>;
}

interface VisibilityState extends Visibility {
  /**
   * For each write number, the writes that must be visible wherever that write is, including
   * itself.
   */
  readonly dependencies: readonly Bits[];
}

/**
 * Computes the minimal visibility sets. Calls `chargeStep` before processing each operation, and
 * returns null if that call returns false.
 */
export function computeVisibility(
  history: SessionHistory,
  chargeStep: () => boolean,
): Visibility | null {
  const { writes, observations } = history;
  const size = writes.ids.length;
  const visibleWrites = new Map([...observations.keys()].map((id) => [id, newBits(size)]));
  const dependencies = writes.ids.map((_, number) => {
    const bits = newBits(size);
    addBit(bits, number);
    return bits;
  });
  const state: VisibilityState = {
    visibleWrites,
    dependencies,
    predecessors: writes.ids.map(() => newBits(size)),
  };
  const events = listEvents(history);
  for (;;) {
    const hasChanged = propagate(history, events, state, chargeStep);
    if (hasChanged === null) return null;
    if (!hasChanged) return state;
  }
}

interface Event {
  readonly id: number;
  readonly session: Session;
  readonly time: number;
  readonly isReturn: boolean;
}

/**
 * Lists the calls and returns by time, with calls first among equal times. That respects session
 * order. A read rarely returns before its write is called, so one round usually reaches the fixed
 * point.
 */
function listEvents({ sessions, operations }: SessionHistory): Event[] {
  const events: Event[] = [];
  for (const session of sessions) {
    for (const id of session.calls) {
      const { call, return: end } = item(operations, id);
      events.push({ id, session, time: call, isReturn: false });
      if (end !== null) events.push({ id, session, time: end, isReturn: true });
    }
  }
  return events.sort((a, b) => a.time - b.time || Number(a.isReturn) - Number(b.isReturn));
}

/** The writes that a session has issued and observed so far. */
interface SessionPast {
  readonly written: Bits;
  readonly seen: Bits;
}

/**
 * Applies the visibility rules to each operation once. Returns whether any set grew, or null if a
 * limit was reached.
 */
function propagate(
  history: SessionHistory,
  events: readonly Event[],
  state: VisibilityState,
  chargeStep: () => boolean,
): boolean | null {
  const size = history.writes.ids.length;
  const pasts = new Map<Session, SessionPast>();
  let hasChanged = false;
  const grow: Grow = (bits, additions) => {
    if (unionInto(bits, additions)) hasChanged = true;
  };
  for (const { id, session, isReturn } of events) {
    const past = pasts.get(session) ?? { written: newBits(size), seen: newBits(size) };
    pasts.set(session, past);
    if (!isReturn) {
      if (!chargeStep()) return null;
      applyPast(history, state, past, id, grow);
    }
    if (isReturn || item(history.operations, id).return === null)
      applyObservation(history, state, id, grow);
    if (isReturn) addToPast(history, state, past, id);
  }
  return hasChanged;
}

type Grow = (bits: Bits, additions: Bits) => void;

function addToPast(
  { writes }: SessionHistory,
  { visibleWrites, dependencies }: VisibilityState,
  past: SessionPast,
  id: number,
): void {
  const visible = visibleWrites.get(id);
  if (visible !== undefined) unionInto(past.seen, visible);
  const number = item(writes.numberOf, id);
  if (number >= 0) unionInto(past.written, item(dependencies, number));
}

/** Applies the rules that relate an operation to the earlier ones of its session. */
function applyPast(
  { guarantees, writes }: SessionHistory,
  { visibleWrites, dependencies, predecessors }: VisibilityState,
  past: SessionPast,
  id: number,
  grow: Grow,
): void {
  const visible = visibleWrites.get(id);
  if (visible !== undefined) {
    if (guarantees.has('read-your-writes')) grow(visible, past.written);
    if (guarantees.has('monotonic-reads')) grow(visible, past.seen);
  }
  const number = item(writes.numberOf, id);
  if (number < 0) return;
  const earlier = item(predecessors, number);
  if (guarantees.has('monotonic-writes')) grow(earlier, past.written);
  if (guarantees.has('writes-follow-reads')) grow(earlier, past.seen);
  grow(item(dependencies, number), earlier);
}

/** Applies the rules that follow from the value that an operation saw. */
function applyObservation(
  { guarantees, writes, observations }: SessionHistory,
  { visibleWrites, dependencies, predecessors }: VisibilityState,
  id: number,
  grow: Grow,
): void {
  const visible = visibleWrites.get(id);
  if (visible === undefined) return;
  const observation = observations.get(id);
  const chain = observation?.kind === 'writes' ? observation.chain : [];
  for (const write of chain) grow(visible, item(dependencies, item(writes.numberOf, write)));
  const number = item(writes.numberOf, id);
  if (number < 0 || !guarantees.has('writes-follow-reads')) return;
  // A compare-and-set reads before it writes, so the writes visible to it precede its own write.
  grow(item(predecessors, number), visible);
  grow(item(dependencies, number), visible);
}
