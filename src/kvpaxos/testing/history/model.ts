// The sequential specification of everything that a kvpaxos client can call. It is written
// independently of the store's own code. Expiry is its only nondeterminism.

import type { Model } from 'linlab/porcupine';
import type { KvCommitsOutput } from 'linlab/porcupine/internal';
import { ILLEGAL, kvCommits, nondeterministic, UNKNOWN } from 'linlab/porcupine';
import type { ChangedEntries } from '../../kv/commit.ts';
import type { KvFormatter } from '../../kv/operation-descriptor.ts';
import { describeStream, describeStreamResult, listedEntries } from '../../kv/stream-operations.ts';
import type { ExpiryWindow, ModelInput, WatchedChanges } from './operations.ts';
import { readsKey, writtenKeys } from './operations.ts';
import { searchHints } from './search-hints.ts';
import type { ModelOperation } from './watches.ts';
import type { Commit } from '../../kv/operation.ts';

interface Cell {
  /** `UNOBSERVED` replaces a value that nothing in the history can depend on. */
  readonly value: string | typeof UNOBSERVED;
  readonly window: ExpiryWindow | null;
  /** A text that is the same for equal cells of the same key. */
  readonly id: string;
}

interface State {
  readonly cells: ReadonlyMap<string, Cell>;
  /** The index of the next change of each watch, or -1 before its `state` event. */
  readonly cursors: readonly number[];
  /** The rank of each client's latest write. */
  readonly ranks: readonly number[];
  /** A text that is the same for equal states. */
  readonly id: string;
}

const UNOBSERVED = 0;
const ANY_TIME: ExpiryWindow = { earliestMs: -Infinity, latestMs: Infinity };

type Writes = readonly (readonly [key: string, value: Cell['value'] | null])[];

function stateOf(cells: State['cells'], cursors: State['cursors'], ranks: State['ranks']): State {
  const cellIds = [...cells.values()].map(({ id }) => id).sort();
  return { cells, cursors, ranks, id: `${cursors.join()}|${ranks.join()}|${cellIds.join()}` };
}

const valueIn = (cells: State['cells'], key: string): Cell['value'] | null =>
  cells.get(key)?.value ?? null;

/** Returns the present keys that the operation reads. */
const keysRead = (input: ModelInput, cells: State['cells']): readonly string[] =>
  [...cells.keys()].filter((key) => readsKey(input, key));

/** Returns whether the key had to expire before the operation was called. */
const isOverdue = (
  cells: State['cells'],
  key: string,
  { fromMs = -Infinity }: ModelInput,
): boolean => (cells.get(key)?.window?.latestMs ?? Infinity) < fromMs;

/** Returns whether the key's absence could explain the operation's result. */
function mayBeAbsent(input: ModelInput, output: unknown, key: string): boolean {
  if (input.kind === 'list-entries')
    return output !== UNKNOWN && listedEntries(output).every(([listed]) => listed !== key);
  if (input.kind !== 'commit') return true;
  // The result of a failed commit lacks its values if the first response was lost.
  if (output === false) return input.if[key] !== null;
  const values = typeof output === 'object' ? (output as Commit['if']) : input.if;
  return values[key] === null;
}

/**
 * Returns the alternative sets of keys whose expiry, just before the operation, could explain its
 * result. Each includes the `overdue` keys. The `optional` keys may also expire later.
 */
function explainingExpiries(
  input: ModelInput,
  output: unknown,
  overdue: readonly string[],
  optional: readonly string[],
): (readonly string[])[] {
  // One missing key is enough to fail a commit, and a result without values does not say which.
  const needsOneKey = input.kind === 'commit' && output === false;
  if (needsOneKey) return [overdue, ...optional.map((key) => [...overdue, key])];
  return optional.length === 0 ? [overdue] : [overdue, [...overdue, ...optional]];
}

/** Returns the operation's writes, or `ILLEGAL` if it cannot return `output`. */
function writesOf(
  cells: State['cells'],
  input: ModelInput,
  output: unknown,
): Writes | typeof ILLEGAL {
  const returning = (isRight: () => boolean, writes: Writes = []): Writes | typeof ILLEGAL =>
    output === UNKNOWN || isRight() ? writes : ILLEGAL;
  const holds = (entries: ChangedEntries): boolean =>
    entries.every(([key, value]) => valueIn(cells, key) === value);
  const reports = (entries: ChangedEntries, keys: readonly string[]): boolean =>
    holds(entries) &&
    entries.length === keys.length &&
    entries.every(([key], at) => key === keys[at]);
  switch (input.kind) {
    case 'get':
      return returning(() => output === valueIn(cells, input.key));
    case 'put':
      return [[input.key, input.value]];
    case 'delete':
      return [[input.key, null]];
    case 'append': {
      const before = valueIn(cells, input.key) ?? '';
      return [[input.key, before === UNOBSERVED ? UNOBSERVED : before + input.value]];
    }
    case 'cas': {
      const isMatch = valueIn(cells, input.key) === input.from;
      return returning(() => output === isMatch, isMatch ? [[input.key, input.to]] : []);
    }
    case 'commit':
      if (holds(Object.entries(input.if)))
        return returning(() => output === true, Object.entries(input.set));
      return returning(() => {
        if (typeof output !== 'object' || output === null) return output === false;
        return reports(Object.entries(output), Object.keys(input.if));
      });
    case 'list-entries':
      return returning(() => reports(listedEntries(output), keysRead(input, cells).toSorted()));
    case 'watch-keys':
      return [];
  }
}

class Specification {
  readonly #watches: readonly WatchedChanges[];
  readonly #isObserved: (value: string) => boolean;

  constructor(watches: readonly WatchedChanges[], isObserved: (value: string) => boolean) {
    this.#watches = watches;
    this.#isObserved = isObserved;
  }

  /** Applies one log entry. Returns null if a watch reported something else as its next change. */
  #apply(state: State, writes: Writes, window: ExpiryWindow | null): State | null {
    if (writes.length === 0) return state;
    const cursors = [...state.cursors];
    for (const [watch, { prefix, changes }] of this.#watches.entries()) {
      const cursor = cursors[watch] ?? -1;
      const reported = changes[cursor];
      if (reported === undefined) continue;
      const watched = new Map(writes.filter(([key]) => key.startsWith(prefix)));
      if (watched.size === 0) continue;
      const isSame = reported.every(([key, value]) => watched.get(key) === value);
      if (!isSame || reported.length !== watched.size) return null;
      cursors[watch] = cursor + 1;
    }
    const cells = new Map(state.cells);
    for (const [key, value] of writes) {
      const stored = typeof value === 'string' && this.#isObserved(value) ? value : UNOBSERVED;
      const id = JSON.stringify([key, stored, window]);
      if (value === null) cells.delete(key);
      else cells.set(key, { value: stored, window, id });
    }
    return stateOf(cells, cursors, state.ranks);
  }

  /**
   * Returns the sets of keys that may expire together according to the next change of some watches,
   * starting with the empty set. Any other key expires only when an operation reads it.
   */
  #watchedExpiries(state: State, mayExpire: (key: string) => boolean): (readonly string[])[] {
    const sets: (readonly string[])[] = [[]];
    for (const [watch, { changes }] of this.#watches.entries()) {
      const next = changes[state.cursors[watch] ?? -1] ?? [];
      const keys = next
        .filter(([key, value]) => value === null && mayExpire(key))
        .map(([key]) => key);
      if (keys.length > 0) sets.push(...sets.map((set) => [...set, ...keys]));
    }
    return sets;
  }

  step(initial: State, input: ModelInput, output: unknown): State[] {
    if (output === UNKNOWN && writtenKeys(input).length === 0) return [initial];
    const { toMs = Infinity } = input;
    const results: State[] = [];
    // The loop also visits the states that it adds, which follow from expiry alone.
    const reachable = new Map([[initial.id, initial]]);
    for (const state of reachable.values()) {
      const mayExpire = (key: string): boolean => {
        const window = state.cells.get(key)?.window ?? null;
        return window !== null && window.earliestMs <= toMs;
      };
      const read = keysRead(input, state.cells);
      const overdue = read.filter((key) => isOverdue(state.cells, key, input));
      const optional = read.filter(
        (key) => !overdue.includes(key) && mayExpire(key) && mayBeAbsent(input, output, key),
      );
      const alternatives = explainingExpiries(input, output, overdue, optional);
      for (const watched of this.#watchedExpiries(state, mayExpire)) {
        const expired = this.#apply(state, deletionsOf(watched), null);
        if (expired !== null) reachable.set(expired.id, expired);
        const unread = watched.filter((key) => !read.includes(key));
        for (const absent of alternatives) {
          const next = this.#execute(state, [...unread, ...absent], input, output);
          if (next !== null) results.push(next);
        }
      }
    }
    return results;
  }

  /** Expires `keys` and executes the operation, as one log entry. */
  #execute(
    state: State,
    keys: readonly string[],
    input: ModelInput,
    output: unknown,
  ): State | null {
    const { order, startsWatch, received } = input;
    const cells =
      keys.length === 0
        ? state.cells
        : new Map([...state.cells].filter(([key]) => !keys.includes(key)));
    const writes = writesOf(cells, input, output);
    if (writes === ILLEGAL) return null;
    const hasTtl = input.kind === 'commit' && typeof input.ttlMs === 'number';
    const window = hasTtl ? (input.window ?? ANY_TIME) : null;
    const next = this.#apply(state, [...deletionsOf(keys), ...writes], window);
    if (next === null) return null;
    const { cursors, ranks } = next;
    if (received !== undefined)
      return (cursors[received.watch] ?? -1) >= received.count ? next : null;
    if (startsWatch !== undefined) return stateOf(next.cells, cursors.with(startsWatch, 0), ranks);
    if (order === undefined) return next;
    if ((ranks[order.client] ?? -1) > order.rank) return null;
    return stateOf(next.cells, cursors, Object.assign([...ranks], { [order.client]: order.rank }));
  }
}

const deletionsOf = (keys: readonly string[]): Writes => keys.map((key) => [key, null]);

/** Collects the strings in an operation or result. */
function collectStrings(data: unknown, strings: Set<string>): void {
  if (typeof data === 'string') strings.add(data);
  else if (typeof data === 'object' && data !== null)
    for (const field of Object.values(data)) collectStrings(field, strings);
}

type Events = readonly { readonly input?: unknown; readonly output?: unknown }[];

/** Returns the strings that some operation reads or expects. */
function observedStrings(history: Events): string[] {
  const strings = new Set<string>();
  for (const { input, output } of history) {
    const { from, if: conditions } = Object(input) as Partial<Record<string, unknown>>;
    collectStrings([from, conditions, output], strings);
  }
  return [...strings];
}

/** Returns a test for indeterminate writes of values that no operation reads or expects. */
export function unobservedWritesIn(history: Events): (operation: ModelOperation) => boolean {
  let strings: readonly string[] | undefined;
  return ({ input, return: returned }) => {
    if (returned !== null || input.kind === 'list-entries') return false;
    const { value, to, set } = input as Partial<Record<'value' | 'to' | 'set', unknown>>;
    const values = new Set<string>();
    collectStrings([value, to, set], values);
    const observed = (strings ??= observedStrings(history));
    return (
      values.size > 0 && [...values].every((each) => !observed.some((text) => text.includes(each)))
    );
  };
}

/**
 * Returns a test for values that some operation reads or expects, possibly after appends. All other
 * values are equivalent, which keeps indeterminate appends from multiplying the number of states.
 */
function observedValuesIn(history: Events): (value: string) => boolean {
  const sorted = observedStrings(history).sort();
  return (value) => {
    let low = 0;
    let high = sorted.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((sorted[middle] ?? value) < value) low = middle + 1;
      else high = middle;
    }
    return sorted[low]?.startsWith(value) === true;
  };
}

const FORMATTER: KvFormatter = {
  key: (key) => JSON.stringify(key),
  value: (value) => (value === null ? 'absent' : JSON.stringify(value)),
};

function describe(input: ModelInput, output: unknown): string {
  if (input.kind !== 'list-entries' && input.kind !== 'watch-keys')
    return kvCommits.describeOperation?.(input, output as KvCommitsOutput) ?? input.kind;
  const result = output === UNKNOWN ? '?' : describeStreamResult(input, output, FORMATTER);
  return `${describeStream(input, FORMATTER)} -> ${result}`;
}

/** Returns the model for the operations of `history`. It must not be used for other histories. */
export function clientModel(
  history: Events,
  watches: readonly WatchedChanges[],
): Model<readonly State[], ModelInput, unknown> {
  const specification = new Specification(watches, observedValuesIn(history));
  const expiringKeys = history.flatMap(({ input }) => {
    const { set = {}, ttlMs } = Object(input) as Partial<Commit>;
    return ttlMs === undefined ? [] : Object.keys(set);
  });
  const model = nondeterministic<State, ModelInput, unknown>({
    name: 'kvpaxos',
    init: () => [
      stateOf(
        new Map(),
        watches.map(() => -1),
        [],
      ),
    ],
    step: (state, input, output) => specification.step(state, input, output),
    equal: (left, right) => left.id === right.id,
    hash: ({ id }) => id,
    describeOperation: describe,
    describeState: ({ cells }) =>
      JSON.stringify(
        Object.fromEntries(
          [...cells].map(([key, { value }]) => [
            key,
            value === UNOBSERVED ? '(never read)' : value,
          ]),
        ),
      ),
  });
  return { ...model, ...searchHints(watches, [...new Set(expiringKeys)]) };
}
