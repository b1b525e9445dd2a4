/**
 * Shrinks the search space of the key-value models by merging values that a history cannot
 * distinguish.
 *
 * A value is unobserved if it is not a prefix of any string that the history reads or compares. In
 * such a state every read is illegal, every comparison fails, and every append produces another
 * unobserved value. One placeholder can therefore represent all these values, and n unobserved
 * appends produce one state instead of n! states.
 *
 * The technique is original to this project. The placeholder is the dead state of the automaton
 * that accepts the observed strings.
 */

import { item } from '../base/ints.ts';
import type { Operation } from '../history.ts';
import type { KvCommit, KvInput, KvState, KvValues } from './kv-operations.ts';

type MapOperation = Operation<KvInput | KvCommit, unknown>;

/**
 * Returns a function that maps all values that `operations` cannot observe to one placeholder, and
 * leaves other values unchanged.
 */
export function createValueCanonicalizer(
  operations: readonly MapOperation[],
): (value: KvState) => KvState {
  const observed = new Set<unknown>();
  for (const operation of operations) addObservedValues(observed, operation);
  const texts = [...observed].filter((value) => typeof value === 'string').sort();
  // The placeholder sorts after every observed string, so it cannot be a prefix of any of them.
  const last = texts.at(-1) ?? '';
  const placeholder = last < '\uffff' ? '\uffff' : `${last}.`;
  return (value) =>
    typeof value !== 'string' || observed.has(value) || isPrefixOfAny(value, texts)
      ? value
      : placeholder;
}

/** Like `createValueCanonicalizer`, but the returned function maps the values of all keys. */
export function createMapCanonicalizer(
  operations: readonly MapOperation[],
): (values: KvValues) => KvValues {
  const canonicalize = createValueCanonicalizer(operations);
  return (values) =>
    Object.values(values).every((value) => canonicalize(value) === value)
      ? values
      : Object.fromEntries(
          Object.entries(values).map(([key, value]) => [key, canonicalize(value)]),
        );
}

function addObservedValues(observed: Set<unknown>, operation: MapOperation): void {
  const { input } = operation;
  const output = operation.return === null ? null : operation.output;
  switch (input.kind) {
    case 'get':
      // A versioned result wraps the value in an object.
      observed.add(isRecord(output) ? output['value'] : output);
      return;
    case 'cas':
      observed.add(input.from);
      return;
    case 'commit':
      for (const values of [input.if, output].filter(isRecord))
        for (const value of Object.values(values)) observed.add(value);
      return;
    case 'put':
    case 'append':
    case 'delete':
      return;
  }
}

function isRecord(data: unknown): data is Readonly<Record<string, unknown>> {
  return typeof data === 'object' && data !== null;
}

/**
 * Returns whether `value` is a prefix of any string in the sorted `texts`. Only the first string
 * that is not less than `value` has to be tested.
 */
function isPrefixOfAny(value: string, texts: readonly string[]): boolean {
  let low = 0;
  let high = texts.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (item(texts, middle) < value) low = middle + 1;
    else high = middle;
  }
  return texts[low]?.slice(0, value.length) === value;
}
