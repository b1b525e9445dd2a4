/**
 * Defines the interface of a sequential model, the specification against which histories are
 * checked.
 *
 * Source: Herlihy & Wing, "Linearizability" (1990), section 3.
 */

import type { Anomaly, CoreView } from './explain/view.ts';
import type { Monitor } from './monitors/monitor.ts';

// These symbols use the global registry because a model may import a different copy of this
// package.

/**
 * Returned by `Model.step` when the operation cannot produce the given output in the given state.
 */
export const ILLEGAL: unique symbol = Symbol.for('porcupine-ts.illegal');

/**
 * Passed to a model as the output of an operation that took effect but whose response was never
 * observed.
 */
export const UNKNOWN: unique symbol = Symbol.for('porcupine-ts.unknown');

/** Identifies a partition. Keys are compared like `Map` keys, so `1` and `"1"` are different. */
export type PartitionKey = string | number | boolean;

/**
 * The sequential specification of a data type, written as pure functions over immutable states.
 *
 * `step` must be deterministic. The next state may depend on the output. If the output is
 * `UNKNOWN`, `step` must return the state that the only possible real output would have produced.
 *
 * The search recognizes a state that it has already visited if the state consists of primitives,
 * arrays, plain objects, maps and sets. Define `hash` and `equal` for class instances.
 *
 * @example
 * ```ts
 * const idGenerator: Model<number, 'next', number> = {
 *   name: 'id-generator',
 *   init: () => 0,
 *   step: (id, _input, output) => (output === UNKNOWN || output === id ? id + 1 : ILLEGAL),
 * };
 * ```
 */
export interface Model<S, I, O> {
  /** The model's name in messages and reports. */
  readonly name: string;
  /** Returns the initial state. */
  init(): S;
  /**
   * Returns the next state, or `ILLEGAL` if the operation cannot produce `output` in `state`. Must
   * not mutate `state`.
   */
  step(state: S, input: I, output: O | typeof UNKNOWN): S | typeof ILLEGAL;
  /**
   * Returns the key of the independent part of the state that `input` accesses. Each partition is
   * checked separately. Default: a single partition.
   */
  partition?(input: I): PartitionKey;
  /**
   * Returns whether two states are equal. Must be consistent with `hash`. Default: the plain data that
   * `step` has created is compared by content, including the order of keys, and other objects by identity.
   */
  equal?(a: S, b: S): boolean;
  /**
   * Returns a hash of a state. Equal states must have equal hashes. Default: plain data is hashed
   * by content, unless `equal` is set.
   */
  hash?(state: S): string | number;
  /**
   * Returns true if the operation leaves every state unchanged. Without `output`, the result must
   * hold for all outputs. With `output` (`UNKNOWN` for a pending operation), it only has to hold
   * for that output, as for a failed compare-and-set. Default: `false`.
   */
  isReadOnly?(input: I, output?: O | typeof UNKNOWN): boolean;
  /**
   * A pruning hint that reports whether the operation could observe `state`.
   *
   * A state is *derived* from `state` if it is reached through operations whose effect depends on
   * the previous state, such as appends. Return false only if, in `state` and all derived states,
   * the operation is either illegal or behaves as it would in any other state. For a completed
   * read-only operation, return false only if it is illegal in all those states.
   *
   * The search skips a pending operation if no remaining operation could observe its effect.
   * Default: `true`.
   */
  observes?(state: S, input: I, output: O | typeof UNKNOWN): boolean;
  /**
   * A pruning hint used with `observes` that reports whether the operation can discard the previous
   * state, as a put does. Return false only if the new state always builds on the previous state,
   * as after an append. Default: `true` unless the operation is read-only.
   */
  overwrites?(input: I, output: O | typeof UNKNOWN): boolean;
  /**
   * A pruning hint that reports whether this operation can make the completed operation `other`
   * legal. Return false only if `other` is still illegal directly after this operation whenever it
   * was illegal before. Default: `true`.
   */
  enables?(input: I, output: O | typeof UNKNOWN, other: I, otherOutput: O): boolean;
  /**
   * A pruning hint used with `enables`. Return true only if the completed operation `other` is
   * illegal directly after this operation, regardless of the previous state. Default: `false`.
   */
  excludes?(input: I, output: O | typeof UNKNOWN, other: I, otherOutput: O): boolean;
  /**
   * A pruning hint for models that cannot be partitioned. Return true only if, in every state,
   * swapping the two operations changes neither their possible outputs nor the final state.
   * Default: `false`.
   */
  commutes?(
    input: I,
    output: O | typeof UNKNOWN,
    other: I,
    otherOutput: O | typeof UNKNOWN,
  ): boolean;
  /**
   * A fast checking algorithm specific to this data type. The checker tries it on each partition
   * before the general search. Default: none.
   */
  readonly monitor?: Monitor<I, O>;
  /**
   * Names the anomaly in a minimal violating subset of a history. Returns undefined if no anomaly
   * matches with certainty. Default: none.
   */
  classify?(view: CoreView<I, O>): Anomaly | undefined;
  /** Formats an operation for explanations and reports. Default: the input and output as JSON. */
  describeOperation?(input: I, output: O | typeof UNKNOWN): string;
  /** Formats a state for your own tools. The built-in reports do not call it. Default: none. */
  describeState?(state: S): string;
}

/**
 * Returns whether `input` belongs to the partition `key`. If the model is not partitioned, every
 * input has the key `''`.
 */
export function isInPartition<S, I, O>(
  model: Model<S, I, O>,
  input: I,
  key: PartitionKey,
): boolean {
  const inputKey = model.partition?.(input) ?? '';
  return inputKey === key || Object.is(inputKey, key);
}
