/**
 * Searches all partitions together for a total order of operations that is valid for the model and
 * respects the order of every session.
 *
 * The search is depth-first and memoizes configurations (the applied operations and the resulting
 * states), following Wing & Gong and Lowe. Session order, instead of real time, determines which
 * operations may come next. A completed read-only operation is applied as early as possible:
 * without real-time constraints, this never rules out an order of the others. A pending operation
 * is tried only where it changes the state.
 */

import { item } from '../base/ints.ts';
import { reduceModel } from '../check/reduce-model.ts';
import type { Operation } from '../history.ts';
import { ILLEGAL, UNKNOWN } from '../model.ts';
import type { Model, PartitionKey } from '../model.ts';
import type { UnknownCause } from '../result.ts';
import type { StateTable } from '../search/state-table.ts';
import { newStateTable, stateId, successorId } from '../search/state-table.ts';
import type { Session } from './sessions.ts';
import { sessionsOf } from './sessions.ts';
import type { GuaranteeOptions } from './guarantee.ts';

/** Enforces the resource limits of a search. */
export interface SearchLimiter {
  /**
   * Accounts for one new configuration of the given size. Returns the reason to stop, or undefined
   * to continue.
   */
  charge(bytes: number): UnknownCause | undefined;
}

export type OrderSearchResult =
  | { readonly kind: 'order'; readonly order: readonly number[] }
  | { readonly kind: 'none' }
  | { readonly kind: 'stopped'; readonly cause: UnknownCause };

interface Search<S, I, O> {
  readonly model: Model<S, I, O>;
  readonly operations: readonly Operation<I, O>[];
  readonly sessions: readonly Session[];
  readonly table: StateTable<S>;
  readonly partitionOf: Int32Array;
  /** The current state ID of each partition. */
  readonly states: number[];
  readonly isDone: Uint8Array;
  /** For each session, the length of the prefix of its `returns` that has been applied. */
  readonly appliedReturns: number[];
  /** IDs of the applied operations, in order. */
  readonly order: number[];
  /** Number of completed operations that have not been applied yet. */
  remaining: number;
}

/**
 * A backtracking point: the candidate operations and the search state to restore before trying
 * each.
 */
interface ChoicePoint {
  readonly moves: readonly number[];
  next: number;
  readonly depth: number;
  readonly states: readonly number[];
}

const BYTES_PER_CONFIGURATION = 80;

/**
 * Searches for a sequentially consistent order. IDs in the result are indices into `operations`.
 */
export function findOrder<S, I, O>(
  model: Model<S, I, O>,
  operations: readonly Operation<I, O>[],
  sessionOf: GuaranteeOptions['sessionOf'],
  limiter: SearchLimiter,
): OrderSearchResult {
  const search = newSearch(
    reduceModel(model, operations, [...operations.keys()]),
    operations,
    sessionOf,
  );
  const visited = new Set<string>();
  const choices: ChoicePoint[] = [];
  for (;;) {
    applyEnabledReads(search);
    if (search.remaining === 0) return { kind: 'order', order: search.order };
    const key = configurationKey(search);
    if (!visited.has(key)) {
      visited.add(key);
      const cause = limiter.charge(BYTES_PER_CONFIGURATION + 2 * key.length);
      if (cause !== undefined) return { kind: 'stopped', cause };
      choices.push(newChoicePoint(search));
    }
    if (!advance(search, choices)) return { kind: 'none' };
  }
}

function newSearch<S, I, O>(
  model: Model<S, I, O>,
  operations: readonly Operation<I, O>[],
  sessionOf: GuaranteeOptions['sessionOf'],
): Search<S, I, O> {
  const partitions = new Map<PartitionKey, number>();
  const partitionOf = Int32Array.from(operations, ({ input }) => {
    const key = model.partition?.(input) ?? '';
    const partition = partitions.get(key) ?? partitions.size;
    partitions.set(key, partition);
    return partition;
  });
  const table = newStateTable<S>();
  const initial = stateId(table, model, model.init());
  const sessions = sessionsOf(operations, sessionOf);
  return {
    model,
    operations,
    sessions,
    table,
    partitionOf,
    states: new Array<number>(partitions.size).fill(initial),
    isDone: new Uint8Array(operations.length),
    appliedReturns: sessions.map(() => 0),
    order: [],
    remaining: operations.filter((operation) => operation.return !== null).length,
  };
}

/**
 * Backtracks to the latest choice point with an untried move and applies that move. Returns false
 * if no moves remain.
 */
function advance<S, I, O>(search: Search<S, I, O>, choices: ChoicePoint[]): boolean {
  for (let choice = choices.at(-1); choice !== undefined; choice = choices.at(-1)) {
    backtrack(search, choice);
    const move = choice.moves[choice.next++];
    if (move !== undefined) {
      apply(search, move, nextState(search, move));
      return true;
    }
    choices.pop();
  }
  return false;
}

function backtrack<S, I, O>(search: Search<S, I, O>, { depth, states }: ChoicePoint): void {
  const { order, isDone, operations } = search;
  while (order.length > depth) {
    const id = order.pop() ?? 0;
    isDone[id] = 0;
    if (item(operations, id).return !== null) search.remaining++;
  }
  states.forEach((state, partition) => (search.states[partition] = state));
  search.sessions.forEach(
    (session, sessionIndex) =>
      (search.appliedReturns[sessionIndex] = countAppliedReturns(session, isDone)),
  );
}

function countAppliedReturns({ returns }: Session, isDone: Uint8Array): number {
  const first = returns.findIndex((id) => isDone[id] === 0);
  return first < 0 ? returns.length : first;
}

/**
 * Returns the ID of the state after applying an operation, or -1 if the model rejects the
 * operation.
 */
function nextState<S, I, O>(
  { model, operations, table, partitionOf, states }: Search<S, I, O>,
  id: number,
) {
  const operation = item(operations, id);
  const state = item(table.states, item(states, item(partitionOf, id)));
  const output = operation.return === null ? UNKNOWN : operation.output;
  const next = model.step(state, operation.input, output);
  return next === ILLEGAL ? -1 : successorId(table, model, state, operation.input, output, next);
}

function apply<S, I, O>(search: Search<S, I, O>, id: number, state: number): void {
  search.states[item(search.partitionOf, id)] = state;
  search.isDone[id] = 1;
  search.order.push(id);
  if (item(search.operations, id).return !== null) search.remaining--;
}

/**
 * Calls `visit` for each unapplied operation whose predecessors in its session have all been
 * applied.
 */
function forEachEnabled<S, I, O>(search: Search<S, I, O>, visit: (id: number) => void): void {
  const { sessions, isDone, appliedReturns } = search;
  sessions.forEach(({ calls, returns, predecessorCounts }, sessionIndex) => {
    let done = item(appliedReturns, sessionIndex);
    while (done < returns.length && isDone[item(returns, done)] === 1) done++;
    appliedReturns[sessionIndex] = done;
    for (let index = 0; index < calls.length && item(predecessorCounts, index) <= done; index++) {
      const id = item(calls, index);
      if (isDone[id] === 0) visit(id);
    }
  });
}

function changesNothing<S, I, O>(
  { partitionOf, states }: Search<S, I, O>,
  id: number,
  next: number,
) {
  return next === item(states, item(partitionOf, id));
}

function applyEnabledReads<S, I, O>(search: Search<S, I, O>): void {
  let depth = -1;
  while (search.order.length > depth) {
    depth = search.order.length;
    forEachEnabled(search, (id) => {
      const { return: end, input, ...rest } = item(search.operations, id);
      if (end === null || !('output' in rest)) return;
      if (search.model.isReadOnly?.(input, rest.output) !== true) return;
      const next = nextState(search, id);
      if (next >= 0) apply(search, id, next);
    });
  }
}

/**
 * Collects the possible next moves. Completed operations come first, in call order, which is
 * usually close to a valid order. Pending operations come last.
 */
function newChoicePoint<S, I, O>(search: Search<S, I, O>): ChoicePoint {
  const { operations, order, states } = search;
  const moves: number[] = [];
  forEachEnabled(search, (id) => {
    const next = nextState(search, id);
    const isOptional = item(operations, id).return === null;
    if (next >= 0 && !(isOptional && changesNothing(search, id, next))) moves.push(id);
  });
  const isPending = (id: number): number => (item(operations, id).return === null ? 1 : 0);
  moves.sort(
    (a, b) => isPending(a) - isPending(b) || item(operations, a).call - item(operations, b).call,
  );
  return { moves, next: 0, depth: order.length, states: [...states] };
}

const BITS_PER_CHAR = 15;

/**
 * Encodes the applied operations and the partition states, which fully determine the rest of the
 * search.
 */
function configurationKey<S, I, O>({ isDone, states }: Search<S, I, O>): string {
  const units: number[] = [];
  for (let from = 0; from < isDone.length; from += BITS_PER_CHAR) {
    let unit = 0;
    for (let bit = 0; bit < BITS_PER_CHAR; bit++) unit = 2 * unit + (isDone[from + bit] ?? 0);
    units.push(unit);
  }
  return `${units.map((unit) => String.fromCharCode(unit)).join('')}${states.join()}`;
}
