// Hints that let the checker skip equivalent orders of operations. Without them, ten indeterminate
// writes can take half a minute to check.

import type { Model } from 'linlab/porcupine';
import { UNKNOWN } from 'linlab/porcupine';
import type { ModelInput, WatchedChanges } from './operations.ts';
import { readsKey, writtenKeys } from './operations.ts';

type Hints = Required<
  Pick<Model<unknown, ModelInput, unknown>, 'isReadOnly' | 'enables' | 'commutes'>
>;

/** `expiringKeys` are the keys that some operation writes with a TTL. */
export function searchHints(
  watches: readonly WatchedChanges[],
  expiringKeys: readonly string[],
): Hints {
  const isWatched = (key: string): boolean =>
    watches.some(({ prefix, changes }) => changes.length > 0 && key.startsWith(prefix));
  /** Any operation can then advance a watch, by letting keys expire. */
  const hasWatchedExpiry = expiringKeys.some(isWatched);
  /** An operation also changes a key if it finds that the key has expired. */
  const changedKeys = (input: ModelInput): readonly string[] => [
    ...writtenKeys(input),
    ...expiringKeys.filter((key) => readsKey(input, key)),
  ];
  const advancesWatch = (input: ModelInput): boolean =>
    hasWatchedExpiry || input.startsWatch !== undefined || writtenKeys(input).some(isWatched);
  const affects = (input: ModelInput, other: ModelInput): boolean =>
    (advancesWatch(input) && (advancesWatch(other) || other.received !== undefined)) ||
    changedKeys(input).some((key) => readsKey(other, key) || writtenKeys(other).includes(key));
  /** The state has three parts: the keys, the cursors of the watches and the ranks of the clients. */
  const changesState = (input: ModelInput): boolean =>
    changedKeys(input).length > 0 || advancesWatch(input) || input.order !== undefined;
  return {
    isReadOnly: (input, output) =>
      output === UNKNOWN ? writtenKeys(input).length === 0 : !changesState(input),
    enables: (input, _output, other) => affects(input, other),
    commutes: (input, _output, other) =>
      (input.order === undefined || input.order.client !== other.order?.client) &&
      !affects(input, other) &&
      !affects(other, input),
  };
}
