/** Attaches a monitor (fast path) to the model that it was written for. */

import type { Operation } from '../history.ts';
import type { Model, PartitionKey } from '../model.ts';
import type { Monitor } from './monitor.ts';

/**
 * Returns the model with the monitor attached. The monitor records the model's `init`, `step` and
 * `partition`. If a user copies the model and replaces one of them, the monitor is disabled instead
 * of checking the old semantics.
 */
export function withMonitor<S, I, O>(
  model: Model<S, I, O>,
  monitor: Monitor<I, O>,
): Model<S, I, O> {
  const { init, step, partition } = model;
  return { ...model, monitor: { ...monitor, madeFor: { init, step, partition } } };
}

/**
 * Attaches a monitor that only speeds up the general search, by mapping equivalent states to one
 * representative.
 */
export function withStateReduction<S, I, O>(
  model: Model<S, I, O>,
  standIn: (operations: readonly Operation<I, O>[]) => (state: S) => S,
): Model<S, I, O> {
  return withMonitor(model, {
    standIn,
    rules: () => () => `the ${model.name} model has no proof rules`,
  });
}

/**
 * Returns the model's monitor, or undefined if it has none or a function that the monitor assumes
 * has been replaced.
 */
export function monitorOf<S, I, O>({
  monitor,
  init,
  step,
  partition,
}: Model<S, I, O>): Monitor<I, O> | undefined {
  const original = monitor?.madeFor;
  if (original === undefined) return monitor;
  return original.init === init && original.step === step && original.partition === partition
    ? monitor
    : undefined;
}

/**
 * Turns a model of one object into a model of many independent objects, identified by `keyOf`. The
 * operations of each key are checked separately, using the model's fast path if it has one.
 *
 * @example
 * ```ts
 * type Input = RegisterInput & { key: string };
 * const registers = keyed(registerModel, (input: Input) => input.key);
 * ```
 */
export function keyed<S, I, O>(
  model: Model<S, I, O>,
  keyOf: (input: I) => PartitionKey,
): Model<S, I, O> {
  const { partition } = model;
  const keyedModel: Model<S, I, O> = {
    ...model,
    partition:
      partition === undefined
        ? keyOf
        : (input) => JSON.stringify([toJsonSafeKey(keyOf(input)), toJsonSafeKey(partition(input))]),
  };
  const monitor = monitorOf(model);
  return monitor === undefined ? keyedModel : withMonitor(keyedModel, monitor);
}

/**
 * Wraps non-finite numbers so that they remain distinct keys. `JSON.stringify` would turn them all
 * into null.
 */
function toJsonSafeKey(key: PartitionKey): PartitionKey | readonly [string] {
  return typeof key === 'number' && !Number.isFinite(key) ? [String(key)] : key;
}
