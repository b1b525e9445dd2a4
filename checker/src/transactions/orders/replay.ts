/**
 * Verifies the results of the order search by executing the recorded steps. It shares no logic with the
 * search, so that one bug cannot cause a wrong verdict.
 */

import { ORDER } from '../graph.ts';
import type { Transaction } from '../types.ts';
import type { Rules } from './polygraph.ts';

export interface History {
  readonly count: number;
  readonly initial: unknown;
  transaction(id: number): Transaction;
}

/** A list is stored as its last element and the list before it, so that an append copies nothing. */
type Link = readonly [last: unknown, rest: Link] | undefined;

function isResult(result: unknown, stored: unknown, initial: unknown): boolean {
  if (!Array.isArray(result)) return result === (stored ?? initial);
  let link = stored as Link;
  for (let index = result.length - 1; index >= 0; index--, link = link?.[1])
    if (link?.[0] !== result[index]) return false;
  return link === undefined;
}

/** A store in which a transaction reads when it begins, and locks the keys that it writes until it commits. */
class Store {
  readonly values: Map<unknown, unknown>;
  readonly #locks: Set<unknown>;

  constructor(original?: Store) {
    this.values = new Map(original?.values);
    this.#locks = new Set(original && original.#locks);
  }

  /** Returns false if a read has another result or a key is locked. */
  begin({ steps, status }: Transaction, initial: unknown): boolean {
    const own = new Map<unknown, unknown>();
    for (const [action, key, value] of steps) {
      const stored = own.get(key) ?? this.values.get(key);
      if (action !== 'r') own.set(key, action === 'append' ? [value, stored] : value);
      else if (status === 'committed' && !isResult(value, stored, initial)) return false;
    }
    return (
      status !== 'aborted' &&
      [...own.keys()].every((key) => !this.#locks.has(key) && this.#locks.add(key))
    );
  }

  commit({ steps }: Transaction): void {
    for (const [action, key, value] of steps) {
      if (action === 'r') continue;
      this.values.set(key, action === 'append' ? [value, this.values.get(key)] : value);
      this.#locks.delete(key);
    }
  }
}

/** Returns whether `schedule`, which names a transaction at its begin and at its commit, obeys the rules. */
export function isExecution(
  history: History,
  { hasSnapshots, order }: Rules,
  schedule: Iterable<number>,
): boolean {
  const store = new Store();
  const running = new Map<number, Transaction>();
  const isDone = new Uint8Array(history.count);
  /** Of the transactions that have begun, the latest invocation and each process's latest completion. */
  let latestInvocation = -1;
  const latestOfProcess = new Map<unknown, number>();
  for (const id of schedule) {
    const transaction = running.get(id) ?? history.transaction(id);
    const { process, status, invokeIndex, completeIndex } = transaction;
    const end = completeIndex ?? Infinity;
    const latest = latestOfProcess.get(process) ?? -1;
    if (running.delete(id)) {
      store.commit(transaction);
      isDone[id] = 1;
      if (status !== 'committed') continue;
      if (order >= ORDER.process && process !== null && end < latest) return false;
      if (order === ORDER.realtime && end < latestInvocation) return false;
      continue;
    }
    if (
      isDone[id] ||
      (running.size > 0 && !hasSnapshots) ||
      !store.begin(transaction, history.initial)
    )
      return false;
    running.set(id, transaction);
    latestInvocation = Math.max(latestInvocation, invokeIndex ?? -1);
    latestOfProcess.set(process, Math.max(latest, end));
  }
  return isDone.every((done, id) => done || history.transaction(id).status !== 'committed');
}

const STATES_MAX = 20_000;
const TRANSACTIONS_MAX = 30;

/** Tries every schedule of a small history. Returns undefined if there are too many. */
export function hasExecution(
  history: History,
  { hasSnapshots, order }: Rules,
): boolean | undefined {
  if (history.count > TRANSACTIONS_MAX) return undefined;
  const all = Array.from({ length: history.count }, (_, id) => history.transaction(id));
  const maskOf = (matches: (each: Transaction) => boolean): number =>
    all.reduce(
      (mask, each, id) => (each.status === 'committed' && matches(each) ? mask | (1 << id) : mask),
      0,
    );
  const required = maskOf(() => true);
  const predecessors = all.map(({ process, invokeIndex, completeIndex }) =>
    maskOf((other) =>
      order >= ORDER.process && process !== null && other.process === process
        ? Number(other.completeIndex) < (completeIndex ?? Infinity)
        : order === ORDER.realtime && Number(other.completeIndex) < (invokeIndex ?? -1),
    ),
  );
  const seen = new Set<string>();
  const visit = (store: Store, begun: number, done: number): boolean => {
    if ((done & required) === required) return true;
    const state = JSON.stringify([begun, done, ...store.values]);
    if (seen.has(state) || seen.size === STATES_MAX) return false;
    seen.add(state);
    return all.some((transaction, id) => {
      const bit = 1 << id;
      if (done & bit || Number(predecessors[id]) & ~done) return false;
      const next = new Store(store);
      if (!(begun & bit) && !next.begin(transaction, history.initial)) return false;
      if (!(begun & bit) && hasSnapshots) return visit(next, begun | bit, done);
      next.commit(transaction);
      return visit(next, begun | bit, done | bit);
    });
  };
  return visit(new Store(), 0, 0) || (seen.size === STATES_MAX ? undefined : false);
}
