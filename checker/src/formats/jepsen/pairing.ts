/**
 * Pairs each invocation with its completion, and reports the source position of any mismatched
 * event.
 */

import type { Edn } from '../syntax/edn.ts';
import { errorAt, positionIn } from '../format-error.ts';
import type { Source } from '../format-error.ts';
import type { ReadOptions } from '../history-file.ts';
import type { IgnoredFields } from '../operations/keys.ts';
import { renameOperation } from '../operations/rename.ts';
import type { Report } from '../outcomes/spellings.ts';

export type EventKind = 'invoke' | 'ok' | 'fail' | 'info';

export const EVENT_KINDS: readonly EventKind[] = ['invoke', 'ok', 'fail', 'info'];

/** An event as recorded in the file. */
export interface RawEvent {
  readonly process: number;
  readonly type: EventKind;
  readonly f: string;
  /** The `:key` field, or undefined if the event has none. */
  readonly key: Edn | undefined;
  readonly value: Edn;
  readonly error: Edn;
  /** The other fields that report the outcome. */
  readonly reports?: readonly Report[] | undefined;
  /** The fields with unrecognized names. */
  readonly ignored?: IgnoredFields | undefined;
  /** Whether an `ok` event stands for a missing value or a false precondition. */
  readonly isNegative?: boolean;
  /** The name that the file has in place of `process`. */
  readonly client?: string;
  /** The `:time` field, if the file records one. */
  readonly time?: number | undefined;
  readonly index?: number | undefined;
  /** Whether the event has `:final? true`, which Maelstrom sets on the reads that end a test. */
  readonly isFinal?: boolean;
  /** The offset of the event in the source text. */
  readonly at: number;
}

/**
 * An invocation and its completion. `completion` is null if the history ends while the operation is
 * pending.
 */
export interface RawOperation {
  readonly invocation: RawEvent;
  readonly completion: RawEvent | null;
  readonly call: number;
  readonly return: number;
}

interface MutableOperation {
  readonly invocation: RawEvent;
  completion: RawEvent | null;
  readonly call: number;
  return: number;
}

/**
 * Returns the operations in invocation order, using event indexes as timestamps. Throws
 * `FormatError` if the events cannot be paired.
 */
export function pairRawEvents(
  source: Source,
  events: Iterable<RawEvent>,
  rename?: ReadOptions['rename'],
): RawOperation[] {
  const operations: MutableOperation[] = [];
  const pending = new Map<number, MutableOperation>();
  const crashed = new Set<number>();
  let index = 0;
  for (const recorded of events) {
    const f = renameOperation(recorded.f, rename);
    const event = f === recorded.f ? recorded : { ...recorded, f };
    const operation = pending.get(event.process);
    if (event.type === 'invoke') {
      if (operation !== undefined || crashed.has(event.process))
        throw overlapError(source, event, operation);
      const next = { invocation: event, completion: null, call: index, return: Infinity };
      operations.push(next);
      pending.set(event.process, next);
    } else {
      if (operation === undefined) throw unpairedError(source, event);
      if (operation.invocation.f !== event.f) throw mismatchError(source, event, operation);
      operation.completion = event;
      operation.return = index;
      pending.delete(event.process);
      // Jepsen replaces the number of a crashed process, but a client keeps its name.
      if (event.type === 'info' && event.client === undefined) crashed.add(event.process);
    }
    index++;
  }
  return operations;
}

function overlapError(
  source: Source,
  event: RawEvent,
  operation: MutableOperation | undefined,
): Error {
  const circumstance =
    operation === undefined
      ? 'after its previous operation ended with info'
      : `while its operation from line ${positionIn(source, operation.invocation.at).line} is still pending`;
  const found = `process ${event.client ?? event.process} invokes an operation ${circumstance}`;
  return errorAt(source, event.at, found, 'at most one pending operation per process');
}

function unpairedError(source: Source, event: RawEvent): Error {
  const found = `${event.type} event of process ${event.client ?? event.process} without a pending invocation`;
  return errorAt(source, event.at, found, 'an invocation before its completion');
}

function mismatchError(source: Source, event: RawEvent, operation: MutableOperation): Error {
  const [invokedName, completedName] = [operation.invocation.f, event.f].map((f) => f.slice(0, 40));
  return errorAt(
    source,
    event.at,
    `${event.type} event for ${completedName} after an invocation of ${invokedName}`,
    invokedName ?? '',
  );
}
