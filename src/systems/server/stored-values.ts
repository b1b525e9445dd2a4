// Guesses which values a server has in its files, so that `damage` can strike one that will be read.

import { pairEvents } from 'linlab/porcupine/internal';
import type { Operations } from '../../lab/run/operations.ts';
import type { ClientEvent } from '../shared/clients.ts';

/** Each value costs a search through every file. */
const VALUES_MAX = 16;

/** A prefix of this length identifies a value, and rarely crosses the end of a page. */
const LENGTH_MAX = 32;

/**
 * Returns the last acknowledged value of each key. Longer values come first, because a short one also
 * occurs by chance. At equal length, older values come first.
 */
export function storedValues(history: readonly ClientEvent[], operations: Operations): string[] {
  const latest = new Map<unknown, string>();
  for (const { input, outcome } of pairEvents(history)) {
    if (outcome !== 'ok' || operations.isReadOnly(input)) continue;
    const value = input[operations.valueArguments?.(input.kind).written ?? 'value'];
    if (typeof value !== 'string' || value === '') continue;
    const key = input['key'] ?? value;
    latest.delete(key);
    latest.set(key, value.slice(0, LENGTH_MAX));
  }
  return [...latest.values()]
    .sort((left, right) => right.length - left.length)
    .slice(0, VALUES_MAX);
}
