/**
 * Random workloads for each data type. A workload generates operations in linearization order and
 * applies each to a correct sequential implementation.
 */

import type {
  CasRegisterInput,
  CounterInput,
  KvInput,
  KvOutput,
  PqueueInput,
  QueueInput,
  RegisterInput,
  SetAllInput,
  SetInput,
  StackInput,
} from '../../src/index.ts';
import type { CasRegisterOutput } from '../../src/models/cas-register.ts';
import type { CounterOutput } from '../../src/models/counter.ts';
import type { PqueueOutput } from '../../src/models/pqueue.ts';
import type { QueueOutput } from '../../src/models/queue.ts';
import type { RegisterOutput } from '../../src/models/register.ts';
import type { SetAllOutput } from '../../src/models/setall.ts';
import type { SetOutput } from '../../src/models/set.ts';
import type { StackOutput } from '../../src/models/stack.ts';
import type { RandomInt } from './random.ts';

export interface WorkloadStep<I, O> {
  readonly input: I;
  readonly output: O;
}

/** Generates the next operation, applies it, and returns its input and output. */
export type Workload<I, O> = (randomInt: RandomInt) => WorkloadStep<I, O>;

/**
 * Returns a generator of random values from 1 to `distinct`. If `distinct` is Infinity, the values
 * count up from 1 and never repeat.
 */
function createValueGenerator(distinct: number): (randomInt: RandomInt) => number {
  let last = 0;
  return (randomInt) => (distinct === Infinity ? ++last : 1 + randomInt(distinct));
}

export function registerWorkload(distinct: number): Workload<RegisterInput, RegisterOutput> {
  const nextValue = createValueGenerator(distinct);
  let current: number | null = null;
  return (randomInt) => {
    if (randomInt(2) === 0) return { input: { kind: 'read' }, output: current };
    current = nextValue(randomInt);
    return { input: { kind: 'write', value: current }, output: null };
  };
}

/**
 * Generates reads, writes and cas operations in equal shares. Half of the cas operations use the
 * current value as the expected value.
 */
export function casWorkload(distinct: number): Workload<CasRegisterInput, CasRegisterOutput> {
  const nextValue = createValueGenerator(distinct);
  let current: number | null = null;
  let previous: number | null = null;
  const write = (next: number): void => {
    previous = current;
    current = next;
  };
  return (randomInt) => {
    const kind = randomInt(3);
    if (kind === 0) return { input: { kind: 'read' }, output: current };
    const to = nextValue(randomInt);
    if (kind === 1) {
      write(to);
      return { input: { kind: 'write', value: to }, output: null };
    }
    const from =
      randomInt(2) === 0 ? current : distinct === Infinity ? previous : 1 + randomInt(distinct);
    const input: CasRegisterInput = { kind: 'cas', from, to };
    if (from !== current) return { input, output: false };
    write(to);
    return { input, output: true };
  };
}

/** Generates 50% gets, 5% puts and 45% appends. Every write uses a unique token. */
export function kvWorkload(keys: number): Workload<KvInput, KvOutput> {
  const store = new Map<string, string>();
  let token = 0;
  return (randomInt) => {
    const key = `k${randomInt(keys)}`;
    if (randomInt(2) === 0) return { input: { kind: 'get', key }, output: store.get(key) ?? null };
    const value = `${++token};`;
    const isPut = randomInt(10) === 0;
    store.set(key, isPut ? value : (store.get(key) ?? '') + value);
    return { input: { kind: isPut ? 'put' : 'append', key, value }, output: null };
  };
}

/**
 * Generates gets, puts, deletes and cas operations on a single key, using a small set of repeated
 * values.
 */
export function kvFewWorkload(distinct: number): Workload<KvInput, KvOutput> {
  const key = 'k';
  let current: string | null = null;
  return (randomInt) => {
    const kind = randomInt(8);
    if (kind < 4) return { input: { kind: 'get', key }, output: current };
    if (kind === 4) {
      current = null;
      return { input: { kind: 'delete', key }, output: null };
    }
    const value = String(1 + randomInt(distinct));
    if (kind > 5) {
      current = value;
      return { input: { kind: 'put', key, value }, output: null };
    }
    const from = randomInt(2) === 0 ? current : String(1 + randomInt(distinct));
    const succeeds = from === current;
    if (succeeds) current = value;
    return { input: { kind: 'cas', key, from, to: value }, output: succeeds };
  };
}

export function queueWorkload(distinct: number): Workload<QueueInput, QueueOutput> {
  const next = createValueGenerator(distinct);
  const items: number[] = [];
  let head = 0;
  return (randomInt) => {
    if (randomInt(2) === 0) {
      const value = next(randomInt);
      items.push(value);
      return { input: { kind: 'enq', value }, output: null };
    }
    const output = head < items.length ? (items[head++] ?? null) : null;
    return { input: { kind: 'deq' }, output };
  };
}

export function stackWorkload(distinct: number): Workload<StackInput, StackOutput> {
  const next = createValueGenerator(distinct);
  const items: number[] = [];
  return (randomInt) => {
    if (randomInt(2) === 0) {
      const value = next(randomInt);
      items.push(value);
      return { input: { kind: 'push', value }, output: null };
    }
    return { input: { kind: 'pop' }, output: items.pop() ?? null };
  };
}

/**
 * Multiplying a counter by this odd number modulo 2^24 yields distinct priorities in a scrambled
 * order.
 */
const SCATTER = 10_368_889;

export function pqueueWorkload(distinct: number): Workload<PqueueInput, PqueueOutput> {
  const next = createValueGenerator(distinct);
  const heap: number[] = [];
  return (randomInt) => {
    const kind = randomInt(5);
    if (kind < 2) {
      const rawValue = next(randomInt);
      const value = distinct === Infinity ? Math.imul(rawValue, SCATTER) & 0xffffff : rawValue;
      heapPush(heap, value);
      return { input: { kind: 'insert', value }, output: null };
    }
    if (kind === 4) return { input: { kind: 'peek' }, output: heap[0] ?? null };
    return { input: { kind: 'poll' }, output: heapPop(heap) };
  };
}

function heapPush(heap: number[], value: number): void {
  let index = heap.push(value) - 1;
  for (
    let parent = (index - 1) >> 1;
    index > 0 && (heap[parent] ?? 0) > value;
    parent = (index - 1) >> 1
  ) {
    heap[index] = heap[parent] ?? 0;
    index = parent;
  }
  heap[index] = value;
}

function heapPop(heap: number[]): number | null {
  const first = heap[0];
  const last = heap.pop();
  if (first === undefined || last === undefined) return null;
  if (heap.length === 0) return first;
  let index = 0;
  for (let child = 1; child < heap.length; child = 2 * index + 1) {
    if (child + 1 < heap.length && (heap[child + 1] ?? 0) < (heap[child] ?? 0)) child++;
    if ((heap[child] ?? 0) >= last) break;
    heap[index] = heap[child] ?? 0;
    index = child;
  }
  heap[index] = last;
  return first;
}

export function setWorkload(elements: number): Workload<SetInput, SetOutput> {
  const members = new Set<number>();
  return (randomInt) => {
    const element = randomInt(elements);
    const kinds = ['add', 'remove', 'contains'] as const;
    const kind = kinds[randomInt(3)] ?? 'contains';
    const wasPresent = members.has(element);
    if (kind === 'add') members.add(element);
    if (kind === 'remove') members.delete(element);
    return { input: { kind, element }, output: kind === 'add' ? !wasPresent : wasPresent };
  };
}

/**
 * Adds each element exactly once. The other operations look up or remove one of the 20 most
 * recently added elements.
 */
export function setOnceWorkload(): Workload<SetInput, SetOutput> {
  const members = new Set<number>();
  let last = 0;
  return (randomInt) => {
    const kind = randomInt(3);
    if (kind === 0 || last === 0) {
      members.add(++last);
      return { input: { kind: 'add', element: last }, output: true };
    }
    const element = Math.max(1, last - randomInt(20));
    const wasPresent = members.has(element);
    if (kind === 1) members.delete(element);
    return { input: { kind: kind === 1 ? 'remove' : 'contains', element }, output: wasPresent };
  };
}

export function setAllWorkload(): Workload<SetAllInput, SetAllOutput> {
  const elements: number[] = [];
  let last = 0;
  return (randomInt) => {
    if (randomInt(2) === 0) return { input: { kind: 'read' }, output: elements.slice() };
    elements.push(++last);
    return { input: { kind: 'add', element: last }, output: null };
  };
}

export function counterWorkload(): Workload<CounterInput, CounterOutput> {
  let current = 0;
  return (randomInt) => {
    if (randomInt(2) === 0) return { input: { kind: 'read' }, output: current };
    const amount = 1 + randomInt(5);
    current += amount;
    return { input: { kind: 'add', amount }, output: null };
  };
}
