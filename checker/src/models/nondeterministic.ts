/**
 * Supports specifications in which a step can lead to several states, by tracking the set of all
 * possible states.
 *
 * Source: the subset construction of Rabin & Scott, "Finite automata and their decision problems"
 * (1959).
 */

import { hashState, isObject, sameState, markCreated } from '../base/plain-state.ts';
import { ILLEGAL } from '../model.ts';
import type { Model, PartitionKey, UNKNOWN } from '../model.ts';

/**
 * Like `Model`, but `init` and `step` return all possible states. `step` returns an empty array if
 * the operation is illegal.
 */
export interface NondeterministicModel<S, I, O> {
  /** The model's name in messages and reports. */
  readonly name: string;
  /** Returns all possible initial states. */
  init(): readonly S[];
  /** Returns all possible next states, or an empty array if `output` is impossible in `state`. */
  step(state: S, input: I, output: O | typeof UNKNOWN): readonly S[];
  /** See `Model.partition`. Default: a single partition. */
  partition?(input: I): PartitionKey;
  /** Returns whether two states are equal. Default: plain data is compared by content. */
  equal?(a: S, b: S): boolean;
  /**
   * Returns a hash that is the same for equal states. Default: plain data is hashed by
   * content, unless `equal` is set.
   */
  hash?(state: S): string | number;
  /** See `Model.isReadOnly`. Default: `false`. */
  isReadOnly?(input: I, output?: O | typeof UNKNOWN): boolean;
  /** Formats an operation for explanations and reports. Default: the input and output as JSON. */
  describeOperation?(input: I, output: O | typeof UNKNOWN): string;
  /** Formats one possible state. Default: none. */
  describeState?(state: S): string;
}

type Equality<S> = (a: S, b: S) => boolean;

/**
 * Converts a nondeterministic specification to a `Model` whose state is the set of possible states.
 * `isReadOnly` may return true only if no possible outcome changes any state. A read may still rule
 * out some of the possible states.
 *
 * @example
 * ```ts
 * // A counter that increases by 1 or 2 and returns its new value.
 * const model = nondeterministic<number, 'next', number>({
 *   name: 'skipping-counter',
 *   init: () => [0],
 *   step: (n, _input, output) =>
 *     [n + 1, n + 2].filter((next) => output === UNKNOWN || next === output),
 * });
 * ```
 */
export function nondeterministic<S, I, O>(
  spec: NondeterministicModel<S, I, O>,
): Model<readonly S[], I, O> {
  const isEqual: Equality<S> = spec.equal ?? sameState;
  const { describeState } = spec;
  // The default hash may separate states that a custom `equal` considers equal.
  const hash = spec.hash ?? (spec.equal === undefined ? defaultHash : undefined);
  const distinct = (states: readonly S[]): readonly S[] =>
    hash === undefined ? deduplicate(states, isEqual) : deduplicateByHash(states, isEqual, hash);
  const statesOf = (call: () => readonly S[]): readonly S[] => {
    const states = [...call()];
    if (spec.equal === undefined && states.some(isObject))
      [...call()].forEach((twin, index) => markCreated(states[index], twin));
    return states;
  };
  return {
    name: spec.name,
    init: () => distinct(statesOf(() => spec.init())),
    step(states, input, output) {
      const next: S[] = [];
      for (const state of states)
        for (const successor of statesOf(() => spec.step(state, input, output)))
          next.push(successor);
      return next.length === 0 ? ILLEGAL : distinct(next);
    },
    equal: (a, b) =>
      a.length === b.length &&
      a.every((candidate, index) => containsState(b, candidate, index, isEqual)),
    hash: (states) =>
      hash === undefined ? states.length : states.map(hash).map(String).toSorted().join(),
    ...(spec.partition && { partition: spec.partition }),
    ...(spec.isReadOnly && { isReadOnly: spec.isReadOnly }),
    ...(spec.describeOperation && { describeOperation: spec.describeOperation }),
    ...(describeState && {
      describeState: (states) => `one of ${states.map(describeState).join(', ')}`,
    }),
  };
}

function defaultHash(state: unknown): string | number {
  return isObject(state) ? hashState(state) : String(state);
}

/**
 * Returns whether `states` contains `candidate`. Tries `index` first, because equal sets usually
 * list their states in the same order.
 */
function containsState<S>(
  states: readonly S[],
  candidate: S,
  index: number,
  isEqual: Equality<S>,
): boolean {
  const likelyMatch = states[index];
  return (
    (likelyMatch !== undefined && isEqual(candidate, likelyMatch)) ||
    states.some((other) => isEqual(candidate, other))
  );
}

function deduplicate<S>(states: readonly S[], isEqual: Equality<S>): readonly S[] {
  return states.filter(
    (state, index) => states.findIndex((candidate) => isEqual(candidate, state)) === index,
  );
}

/** Removes duplicate states, comparing only states that have the same hash. */
function deduplicateByHash<S>(
  states: readonly S[],
  isEqual: Equality<S>,
  hash: (state: S) => string | number,
): readonly S[] {
  const byHash = new Map<string | number, S[]>();
  return states.filter((state) => {
    const key = hash(state);
    const bucket = byHash.get(key);
    if (bucket?.some((candidate) => isEqual(candidate, state)) === true) return false;
    if (bucket === undefined) byHash.set(key, [state]);
    else bucket.push(state);
    return true;
  });
}
