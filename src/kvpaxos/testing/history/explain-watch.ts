// Finds the first event of a watch that no order of the operations can explain.

import type { CustomViolation } from '../../../lab/run/custom-violation.ts';
import type { ChangedEntries } from '../../kv/commit.ts';
import { writtenKeys } from './operations.ts';
import type { JoinedWatches, ModelOperation } from './watches.ts';

/** Keeps the watches before `watch`, and the state and first `count` changes of that watch. */
function truncate(joined: JoinedWatches, watch: number, count: number): JoinedWatches {
  const watches = joined.watches
    .slice(0, watch + 1)
    .map((each, at) => (at < watch ? each : { ...each, changes: each.changes.slice(0, count) }));
  const operations = joined.operations.flatMap((operation): ModelOperation[] => {
    const { startsWatch, received } = operation.input;
    if ((startsWatch ?? received?.watch ?? 0) > watch) return [];
    if (received?.watch !== watch || received.count <= count) return [operation];
    return [{ ...operation, input: { ...operation.input, received: { watch, count } } }];
  });
  return { watches, operations };
}

const describeChange = (change: ChangedEntries = []): string =>
  `{${change.map(([key, value]) => `${JSON.stringify(key)}: ${value === null ? 'deleted' : JSON.stringify(value).slice(0, 60)}`).join(', ')}}`;

function describeWrongEvent(changes: readonly ChangedEntries[], count: number): string {
  if (count === 0) return 'A watch reported a state that the keys did not have during the watch.';
  const previous = count === 1 ? 'the state' : describeChange(changes[count - 2]);
  return `A watch reported ${describeChange(changes[count - 1])} right after ${previous}, but no order of the writes makes that the next change. The watch skipped, repeated, reordered or invented a change.`;
}

/**
 * Describes the first wrong event. The core consists of that watch and the writes that it could
 * have reported. Returns null if `isViolation` holds for no prefix of the events.
 */
export function explainWatch(
  joined: JoinedWatches,
  calls: readonly ModelOperation[],
  isViolation: (watches: JoinedWatches) => boolean,
): Pick<CustomViolation, 'sentence' | 'core'> | null {
  for (const [watch, { prefix, changes }] of joined.watches.entries()) {
    for (let count = 0; count <= changes.length; count++) {
      if (!isViolation(truncate(joined, watch, count))) continue;
      const parts = joined.operations.filter(
        ({ input }) => (input.startsWatch ?? input.received?.watch) === watch,
      );
      const lastReturn = Math.max(...parts.map((part) => part.return ?? 0));
      const writes = calls.filter(
        ({ input, call }) =>
          call < lastReturn && writtenKeys(input).some((key) => key.startsWith(prefix)),
      );
      const origins = new Set([...parts, ...writes].map(({ origin }) => origin));
      const core = [...origins].sort((left, right) => left - right);
      return { sentence: describeWrongEvent(changes, count), core };
    }
  }
  return null;
}
