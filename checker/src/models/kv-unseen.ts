/**
 * Values of a map that a history cannot tell apart. Called by the models of maps, for the general searches.
 *
 * A value is unseen if it is the beginning of nothing that was read or compared. Then every read of it is
 * illegal, every comparison fails, and what is appended to it is unseen too. So one text stands in for
 * them all, and n appends that nobody saw lead to one state, not to n! of them.
 * Source: ours; the dead state of the automaton that accepts those texts.
 */

import { item } from '../base/ints.ts';
import type { Operation } from '../history.ts';
import type { KvCommit, KvInput, KvState, KvValues } from './kv-operations.ts';

type MapOperation = Operation<KvInput | KvCommit, unknown>;

/** Gives a value back, or the one text for all that are unseen by these operations. */
export function valueStandIn(operations: readonly MapOperation[]): (value: KvState) => KvState {
  const named = operations.flatMap(readOrCompared);
  const texts = [...new Set(named.filter((one) => typeof one === 'string'))].sort();
  // It sorts after the last text, so it is the beginning of none.
  const last = texts.at(-1) ?? '';
  const unseen = last < '\uffff' ? '\uffff' : `${last}.`;
  return (value) => (typeof value !== 'string' || beginsAny(value, texts) ? value : unseen);
}

/** The same for the value of every key. */
export function valuesStandIn(operations: readonly MapOperation[]): (values: KvValues) => KvValues {
  const standIn = valueStandIn(operations);
  return (values) =>
    Object.values(values).every((value) => standIn(value) === value)
      ? values
      : Object.fromEntries(Object.entries(values).map(([key, value]) => [key, standIn(value)]));
}

function readOrCompared(operation: MapOperation): readonly unknown[] {
  const { input } = operation;
  const output = operation.return === null ? null : operation.output;
  switch (input.kind) {
    case 'get':
      // An answer may have a version beside its value.
      return [isRecord(output) ? output['value'] : output];
    case 'cas':
      return [input.from];
    case 'commit':
      return [input.if, output].filter(isRecord).flatMap((values) => Object.values(values));
    case 'put':
    case 'append':
    case 'delete':
      return [];
  }
}

function isRecord(data: unknown): data is Readonly<Record<string, unknown>> {
  return typeof data === 'object' && data !== null;
}

/** If any of the sorted texts begins with the value, the first one that is not below it does. */
function beginsAny(value: string, texts: readonly string[]): boolean {
  let [low, high] = [0, texts.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (item(texts, middle) < value) low = middle + 1;
    else high = middle;
  }
  return texts[low]?.slice(0, value.length) === value;
}
