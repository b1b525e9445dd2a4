/**
 * Defines the classes of generated histories. Each class combines a model, a workload and a way to
 * inject a violation.
 */

import type { KvInput, KvOutput } from '../../src/index.ts';
import type { Models } from '../../src/models/index.ts';
import {
  swappedResultsInjector,
  isBefore,
  negatedResultInjector,
  staleReadInjector,
} from './violations.ts';
import type { ViolationInjector } from './violations.ts';
import {
  injectWrongDequeue,
  injectWrongGet,
  injectWrongPoll,
  injectWrongPop,
} from './violations-repeated.ts';
import {
  casWorkload,
  counterWorkload,
  kvFewWorkload,
  kvWorkload,
  pqueueWorkload,
  queueWorkload,
  registerWorkload,
  setAllWorkload,
  setWorkload,
  setOnceWorkload,
  stackWorkload,
} from './workloads.ts';
import type { Workload } from './workloads.ts';

export interface HistoryClass<N extends keyof Models, I, O> {
  /** The name of the model to check the history against. */
  readonly model: N;
  machine(): Workload<I, O>;
  /**
   * Injects a violation into a history. Null if no violation can be proven for this class without a
   * search.
   */
  readonly spoil: ViolationInjector<I, O> | null;
}

/**
 * Creates a history class, ensuring that the workload and the injector use the same input and
 * output types.
 */
function defineClass<N extends keyof Models, I, O>(
  model: N,
  machine: () => Workload<I, O>,
  spoil: ViolationInjector<I, O> | null,
): HistoryClass<N, I, O> {
  return { model, machine, spoil };
}

const FEW_VALUES = 5;
const always = (): boolean => true;

/**
 * The history classes that `generate` supports. The names indicate what makes a class easy or hard
 * to check: `unique` values are written once, `few` values repeat, and `hot` uses a single key.
 */
export const classes = {
  'register-unique': defineClass(
    'register',
    () => registerWorkload(Infinity),
    staleReadInjector(
      always,
      ({ input }) => input.kind === 'read',
      ({ input }) => input.kind === 'write',
    ),
  ),
  'register-few': defineClass('register', () => registerWorkload(FEW_VALUES), null),
  'cas-unique': defineClass(
    'cas-register',
    () => casWorkload(Infinity),
    staleReadInjector(
      always,
      ({ input }) => input.kind === 'read',
      ({ input }) => input.kind === 'write',
    ),
  ),
  'cas-few': defineClass('cas-register', () => casWorkload(FEW_VALUES), null),
  'kv-hot': defineClass('kv', () => kvWorkload(1), staleKvInjector()),
  'kv-100-keys': defineClass('kv', () => kvWorkload(100), staleKvInjector()),
  queue: defineClass(
    'queue',
    () => queueWorkload(Infinity),
    swappedResultsInjector(
      ({ input }) => (input.kind === 'enq' ? input.value : undefined),
      ({ input, output }) => (input.kind === 'deq' ? output : null),
      (insertions, removals) => isBefore(...insertions) && isBefore(...removals),
    ),
  ),
  stack: defineClass(
    'stack',
    () => stackWorkload(Infinity),
    swappedResultsInjector(
      ({ input }) => (input.kind === 'push' ? input.value : undefined),
      ({ input, output }) => (input.kind === 'pop' ? output : null),
      // If push a, push b, pop b and pop a run sequentially, swapping the results of the pops
      // violates LIFO order.
      ([inner, outer], removals) =>
        isBefore(outer, inner) && isBefore(inner, removals[0]) && isBefore(...removals),
    ),
  ),
  pqueue: defineClass(
    'pqueue',
    () => pqueueWorkload(Infinity),
    swappedResultsInjector(
      ({ input }) => (input.kind === 'insert' ? input.value : undefined),
      ({ input, output }) => (input.kind === 'poll' ? output : null),
      // Both values were inserted before either poll, so after the swap the larger value is wrongly
      // removed first.
      (insertions, removals) =>
        isBefore(...removals) &&
        insertions.every((insert) => isBefore(insert, removals[0])) &&
        (removals[0].output ?? 0) < (removals[1].output ?? 0),
    ),
  ),
  'queue-few': defineClass('queue', () => queueWorkload(FEW_VALUES), injectWrongDequeue),
  'stack-few': defineClass('stack', () => stackWorkload(FEW_VALUES), injectWrongPop),
  'pqueue-few': defineClass('pqueue', () => pqueueWorkload(FEW_VALUES), injectWrongPoll),
  'kv-few': defineClass('kv', () => kvFewWorkload(FEW_VALUES), injectWrongGet),
  set: defineClass(
    'set',
    () => setWorkload(50),
    negatedResultInjector(({ element }) => element),
  ),
  'set-once': defineClass(
    'set',
    setOnceWorkload,
    negatedResultInjector(({ element }) => element),
  ),
  setall: defineClass(
    'setall',
    setAllWorkload,
    staleReadInjector(
      always,
      ({ input }) => input.kind === 'read',
      ({ input }) => input.kind === 'add',
    ),
  ),
  counter: defineClass(
    'counter',
    counterWorkload,
    // All amounts are positive, so the counter never returns to an earlier value.
    staleReadInjector(
      always,
      ({ input }) => input.kind === 'read',
      ({ input }) => input.kind === 'add',
    ),
  ),
} as const;

/**
 * Injects a stale read. Every write uses a unique token, so a key never returns to an earlier
 * value.
 */
function staleKvInjector(): ViolationInjector<KvInput, KvOutput> {
  return staleReadInjector<KvInput, KvOutput>(
    (a, b) => a.key === b.key,
    ({ input }) => input.kind === 'get',
    ({ input }) => input.kind === 'put' || input.kind === 'append',
  );
}
