// Joins the events that watches recorded into sequences of changes, each of which starts at a `state`
// event and continues through any number of resumptions.

import type { Operation } from 'linlab/porcupine';
import type { ChangedEntries } from '../../kv/commit.ts';
import { watchRecord } from '../../kv/stream-operations.ts';
import type { ModelInput, WatchedChanges } from './operations.ts';

/** An operation for the model, and the index of the recorded operation that it stems from. */
export type ModelOperation = Operation<ModelInput, unknown> & { readonly origin: number };

export interface JoinedWatches {
  readonly watches: readonly WatchedChanges[];
  /** The listings that stand for `state` events, and the operations that count received changes. */
  readonly operations: readonly ModelOperation[];
}

/** A contradiction that is visible without a search. */
export interface WatchProblem {
  readonly origin: number;
  readonly problem: string;
}

/** A place in a sequence of changes: `count` changes of the sequence `watch` precede it. */
interface Place {
  readonly watch: number;
  readonly count: number;
}

const byKey = (entries: ChangedEntries): ChangedEntries =>
  entries.toSorted(([left], [right]) => (left < right ? -1 : 1));

export function joinWatches(recorded: readonly ModelOperation[]): JoinedWatches | WatchProblem {
  const watches: { readonly prefix: string; readonly changes: ChangedEntries[] }[] = [];
  const operations: ModelOperation[] = [];
  const places = new Map<string, Place>();
  const completed = recorded.flatMap((operation) => (operation.return === null ? [] : [operation]));
  for (const operation of completed.sort((left, right) => left.return - right.return)) {
    const { input, origin } = operation;
    if (input.kind !== 'watch-keys') continue;
    const { prefix } = input;
    const { after, events } = watchRecord(operation.output);
    const nameOf = (revision: number | null): string => `${String(revision)} ${prefix}`;
    let place = places.get(nameOf(after));
    let previous = after;
    const addReceipt = (): void => {
      if (place === undefined || place.count === 0) return;
      operations.push({ ...operation, input: { ...input, received: place } });
    };
    for (const { kind, revision, entries } of events) {
      if (
        previous === null ? kind === 'change' : revision <= previous - (kind === 'state' ? 1 : 0)
      ) {
        const before =
          previous === null ? 'before any state' : `after revision ${String(previous)}`;
        return {
          origin,
          problem: `reported a ${kind} with revision ${String(revision)} ${before}`,
        };
      }
      previous = revision;
      if (kind === 'state') {
        addReceipt();
        place = { watch: watches.push({ prefix, changes: [] }) - 1, count: 0 };
        const listing = { ...input, kind: 'list-entries', startsWatch: place.watch } as const;
        operations.push({ ...operation, input: listing, output: byKey(entries) });
      } else if (place !== undefined) {
        const changes = watches[place.watch]?.changes ?? [];
        const change = (changes[place.count] ??= byKey(entries));
        if (JSON.stringify(change) !== JSON.stringify(byKey(entries)))
          return {
            origin,
            problem: `disagrees with an earlier watch at revision ${String(revision)}`,
          };
        place = { watch: place.watch, count: place.count + 1 };
      }
      if (place !== undefined) places.set(nameOf(revision), place);
    }
    addReceipt();
  }
  return { watches, operations };
}
