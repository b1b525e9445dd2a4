/**
 * A brute-force linearizability checker for small histories. It has its own implementation of each
 * data type and shares only type declarations with the real checker.
 */

import type {
  CasRegisterInput,
  CounterInput,
  KvInput,
  KvOutput,
  MultiRegisterInput,
  MutexInput,
  Operation,
  PqueueInput,
  QueueInput,
  RegisterInput,
  SetAllInput,
  SetInput,
  StackInput,
  TransactionStep,
} from '../src/index.ts';
import type { CasRegisterOutput } from '../src/models/cas-register.ts';
import type { CounterOutput } from '../src/models/counter.ts';
import type { MultiRegisterOutput } from '../src/models/multi-register.ts';
import type { MutexOutput } from '../src/models/mutex.ts';
import type { PqueueOutput } from '../src/models/pqueue.ts';
import type { QueueOutput } from '../src/models/queue.ts';
import type { RegisterOutput, RegisterValue } from '../src/models/register.ts';
import type { Scalar } from '../src/models/scalar.ts';
import type { SetAllOutput } from '../src/models/setall.ts';
import type { SetOutput } from '../src/models/set.ts';
import type { StackOutput } from '../src/models/stack.ts';
import type { VersionedOutput } from '../src/models/kv-versions.ts';

/** The sequential specification of a data type. */
export interface Sequential<S, I, O> {
  readonly initial: S;
  apply(state: S, input: I): readonly [next: S, output: O];
  /** Returns whether `seen` is a valid record of the result `expected`. Default: `===`. */
  accepts?(expected: O, seen: O, input: I): boolean;
  /** Returns a string that uniquely identifies a state. Default: JSON. */
  key?(state: S): string;
}

export const sequentialRegister: Sequential<RegisterValue, RegisterInput, RegisterOutput> = {
  initial: null,
  apply: (state, input) => (input.kind === 'read' ? [state, state] : [input.value, null]),
};

export const sequentialCas: Sequential<RegisterValue, CasRegisterInput, CasRegisterOutput> = {
  initial: null,
  apply(state, input) {
    if (input.kind === 'read') return [state, state];
    if (input.kind === 'write') return [input.value, null];
    return state === input.from ? [input.to, true] : [state, false];
  },
};

type Store = Readonly<Record<string, string>>;

/** Keeps the whole store in one state, so that the oracle does not rely on partitioning. */
export const sequentialKv: Sequential<Store, KvInput, KvOutput> = {
  initial: {},
  apply(store, input) {
    const { [input.key]: old, ...others } = store;
    switch (input.kind) {
      case 'get':
        return [store, old ?? null];
      case 'put':
        return [{ ...store, [input.key]: input.value }, null];
      case 'append':
        return [{ ...store, [input.key]: `${old ?? ''}${input.value}` }, null];
      case 'delete':
        return [others, null];
      case 'cas': {
        const matches = (old ?? null) === input.from;
        return matches ? [{ ...store, [input.key]: input.to }, true] : [store, false];
      }
    }
  },
  key: recordKey,
};

interface VersionedValue {
  readonly value: string | null;
  readonly changes: number;
}

/** A key-value store whose results include the number of changes made to the key. */
export const sequentialVersions: Sequential<
  Readonly<Record<string, VersionedValue>>,
  KvInput,
  VersionedOutput
> = {
  initial: {},
  apply(store, input) {
    const { value: old, changes } = store[input.key] ?? { value: null, changes: 0 };
    const [next, value] = sequentialKv.apply(old === null ? {} : { [input.key]: old }, input);
    const isChange = input.kind !== 'get' && value !== false;
    const version = isChange ? changes + 1 : changes;
    const versioned = { value: next[input.key] ?? null, changes: version };
    return [
      { ...store, [input.key]: versioned },
      { value, version },
    ];
  },
  accepts: (expected, seen, { kind }) =>
    seen?.version === expected.version &&
    (['put', 'append', 'delete'].includes(kind) || seen.value === expected.value),
  key: (store) =>
    JSON.stringify(
      Object.entries(store)
        .filter(([, { changes }]) => changes > 0)
        .toSorted(([a], [b]) => (a < b ? -1 : 1)),
    ),
};

/** The reference counter. An add returns the new sum, but a history may record null instead. */
export const sequentialCounter: Sequential<number, CounterInput, CounterOutput> = {
  initial: 0,
  apply(sum, input) {
    const after = input.kind === 'add' ? sum + input.amount : sum;
    return [after, after];
  },
  accepts: (expected, seen, { kind }) => expected === seen || (kind === 'add' && seen === null),
};

/** The state lists all elements in insertion order. */
export const sequentialSet: Sequential<readonly Scalar[], SetInput, SetOutput> = {
  initial: [],
  apply(elements, { kind, element }) {
    const isPresent = elements.includes(element);
    switch (kind) {
      case 'contains':
        return [elements, isPresent];
      case 'add':
        return [isPresent ? elements : [...elements, element], !isPresent];
      case 'remove':
        return [elements.filter((other) => other !== element), isPresent];
    }
  },
  key: bagKey,
};

export const sequentialSetAll: Sequential<readonly Scalar[], SetAllInput, SetAllOutput> = {
  initial: [],
  apply(elements, input) {
    if (input.kind === 'read') return [elements, elements];
    return [elements.includes(input.element) ? elements : [...elements, input.element], null];
  },
  accepts: (expected, seen) =>
    expected === null || seen === null ? expected === seen : bagKey(expected) === bagKey(seen),
  key: bagKey,
};

export const sequentialQueue: Sequential<readonly Scalar[], QueueInput, QueueOutput> = {
  initial: [],
  apply(values, input) {
    if (input.kind === 'enq') return [values.concat(input.value), null];
    return [values.slice(1), values[0] ?? null];
  },
};

export const sequentialStack: Sequential<readonly Scalar[], StackInput, StackOutput> = {
  initial: [],
  apply(values, input) {
    if (input.kind === 'push') return [[input.value, ...values], null];
    return [values.slice(1), values[0] ?? null];
  },
};

/** The state is an unsorted list, which poll and peek scan for the minimum. */
export const sequentialPqueue: Sequential<readonly number[], PqueueInput, PqueueOutput> = {
  initial: [],
  apply(values, input) {
    if (input.kind === 'insert') return [[...values, input.value], null];
    if (values.length === 0) return [values, null];
    const smallest = Math.min(...values);
    if (input.kind === 'peek') return [values, smallest];
    return [values.toSpliced(values.indexOf(smallest), 1), smallest];
  },
  key: bagKey,
};

/**
 * The lock holder, or null if the lock is free. If the lock was acquired without an owner
 * (`by: null`), anyone may release it.
 */
type Holder = { readonly by: Scalar | null } | null;

/**
 * The reference mutex. A history records a successful acquire or release as true or null, and a
 * rejected one as false.
 */
export const sequentialMutex: Sequential<Holder, MutexInput, MutexOutput> = {
  initial: null,
  apply(holder, { kind, owner }) {
    if (kind === 'acquire') return holder === null ? [{ by: owner }, true] : [holder, false];
    if (holder === null) return [holder, false];
    const isOwn = owner === null || holder.by === null || holder.by === owner;
    return isOwn ? [null, true] : [holder, false];
  },
  accepts: (expected, seen) => expected === (seen ?? true),
};

type Cells = Readonly<Record<string, Scalar | null>>;

export const sequentialMultiRegister: Sequential<Cells, MultiRegisterInput, MultiRegisterOutput> = {
  initial: {},
  apply(cells, input) {
    if (input.kind === 'write' && input.steps !== undefined) return applySteps(cells, input.steps);
    if (input.kind === 'write') {
      const { keys = [], values } = input;
      const seen = Object.fromEntries(keys.map((key) => [key, cells[key] ?? null]));
      return [{ ...cells, ...values }, keys.length === 0 ? null : seen];
    }
    return [cells, Object.fromEntries(input.keys.map((key) => [key, cells[key] ?? null]))];
  },
  accepts(expected, seen, input) {
    if (input.kind === 'write' && input.steps !== undefined) {
      // Ignore recorded entries that match no read step, and read steps with no recorded entry.
      const recordedReads = seen ?? {};
      return Object.entries(expected ?? {}).every(
        ([index, value]) => !(index in recordedReads) || recordedReads[index] === value,
      );
    }
    const { keys = [] } = input;
    if (input.kind === 'write' && keys.length === 0) return true;
    return seen !== null && keys.every((key) => (expected?.[key] ?? null) === (seen[key] ?? null));
  },
  key: recordKey,
};

function applySteps(
  cells: Cells,
  steps: readonly TransactionStep[],
): [Cells, Readonly<Record<string, Scalar | null>>] {
  const registers = new Map(Object.entries(cells));
  const seen: [string, Scalar | null][] = [];
  for (const [index, step] of steps.entries()) {
    if (step.kind === 'write') registers.set(step.key, step.value);
    else seen.push([String(index), registers.get(step.key) ?? null]);
  }
  return [Object.fromEntries(registers), Object.fromEntries(seen)];
}

function recordKey(record: Readonly<Record<string, Scalar | null>>): string {
  const entries = Object.entries(record).filter(([, value]) => value !== null);
  return JSON.stringify(entries.toSorted(([a], [b]) => (a < b ? -1 : 1)));
}

function bagKey(values: readonly Scalar[]): string {
  return values
    .map((value) => JSON.stringify(value))
    .toSorted()
    .join();
}

/**
 * Returns whether the completed operations, plus any subset of the pending ones, have a legal
 * order. Visits each reachable pair of applied operations and state once.
 */
export function isLinearizable<S, I, O>(
  spec: Sequential<S, I, O>,
  operations: readonly Operation<I, O>[],
): boolean {
  if (operations.length > 24) throw new Error('the oracle supports at most 24 operations');
  const { completed, before } = masksOf(operations);
  const { length } = operations;
  const step = memoizeTransitions(spec, operations);
  const reached = new Set<number>([0]);
  const todo = [0];
  for (let pair = todo.pop(); pair !== undefined; pair = todo.pop()) {
    const done = pair % 2 ** length;
    if ((completed & ~done) === 0) return true;
    const state = Math.floor(pair / 2 ** length);
    for (let id = 0; id < length; id++) {
      if ((done & (1 << id)) !== 0 || ((before[id] ?? 0) & ~done) !== 0) continue;
      const next = step(state, id);
      if (next < 0) continue;
      const nextPair = next * 2 ** length + (done | (1 << id));
      if (reached.has(nextPair)) continue;
      reached.add(nextPair);
      todo.push(nextPair);
    }
  }
  return false;
}

/**
 * Returns a bit mask of the completed operations and, per operation, a mask of those that returned
 * before its call.
 */
function masksOf<I, O>(
  operations: readonly Operation<I, O>[],
): {
  readonly completed: number;
  readonly before: readonly number[];
} {
  let completed = 0;
  const before = operations.map(() => 0);
  operations.forEach((operation, id) => {
    if (operation.return === null) return;
    completed |= 1 << id;
    operations.forEach((other, later) => {
      if (operation.return < other.call) before[later] = (before[later] ?? 0) | (1 << id);
    });
  });
  return { completed, before };
}

/**
 * Returns a memoized transition function over state IDs. It gives -1 if the recorded result does
 * not match.
 */
function memoizeTransitions<S, I, O>(
  spec: Sequential<S, I, O>,
  operations: readonly Operation<I, O>[],
): (state: number, id: number) => number {
  const keyOf = spec.key ?? ((state: S): string => JSON.stringify(state));
  const states = [spec.initial];
  const stateIds = new Map([[keyOf(spec.initial), 0]]);
  const cache: number[] = [];
  const compute = (state: number, id: number): number => {
    const operation = operations[id] as Operation<I, O>;
    const [next, expected] = spec.apply(states[state] as S, operation.input);
    if (
      operation.return !== null &&
      !matchesOutput(spec, expected, operation.output, operation.input)
    ) {
      return -1;
    }
    const key = keyOf(next);
    const stateId = stateIds.get(key) ?? states.push(next) - 1;
    stateIds.set(key, stateId);
    return stateId;
  };
  return (state, id) => (cache[state * operations.length + id] ??= compute(state, id));
}

function matchesOutput<S, I, O>(
  spec: Sequential<S, I, O>,
  expected: O,
  seen: O,
  input: I,
): boolean {
  return spec.accepts === undefined ? expected === seen : spec.accepts(expected, seen, input);
}

/** Decides linearizability directly from the definition, trying every order without memoization. */
export function hasLegalOrder<S, I, O>(
  spec: Sequential<S, I, O>,
  operations: readonly Operation<I, O>[],
): boolean {
  const extend = (state: S, remaining: readonly Operation<I, O>[]): boolean => {
    if (remaining.every((operation) => operation.return === null)) return true;
    const firstReturn = Math.min(...remaining.map((operation) => operation.return ?? Infinity));
    return remaining.some((operation) => {
      if (operation.call > firstReturn) return false;
      const [next, expected] = spec.apply(state, operation.input);
      const { input } = operation;
      if (operation.return !== null && !matchesOutput(spec, expected, operation.output, input)) {
        return false;
      }
      return extend(
        next,
        remaining.filter((other) => other !== operation),
      );
    });
  };
  return extend(spec.initial, operations);
}
