/**
 * Expands drain operations, which empty a queue and return its elements, into one dequeue per
 * element and a last one that finds the queue empty.
 *
 * Source: expand-queue-drain-ops in jepsen.checker.
 */

import { formatEdn, isList, nameOf } from '../syntax/edn.ts';
import type { Edn } from '../syntax/edn.ts';
import { errorAt } from '../format-error.ts';
import type { Source } from '../format-error.ts';
import type { Tally } from '../history-file.ts';
import type { OutcomeReader } from '../outcomes/outcomes.ts';
import { meaningOf } from '../outcomes/spellings.ts';
import type { RawEvent, RawOperation } from './pairing.ts';

const ENQUEUES = ['enqueue', 'enq'];
const DEQUEUES = ['dequeue', 'deq'];

/**
 * Replaces each drain with dequeues. Throws `FormatError` if a successful drain returned neither a
 * list nor a marker. `isAlone` tells whether no other event occurred during a drain.
 */
export function expandDrains(
  source: Source,
  operations: readonly RawOperation[],
  isIndependent: boolean,
  outcomes: OutcomeReader,
  tally: Tally,
  isAlone = (drain: RawOperation): boolean => drain.return === drain.call + 1,
): readonly RawOperation[] {
  if (!operations.some(({ invocation }) => invocation.f === 'drain')) return operations;
  const expandedOperations = operations.flatMap((operation) => {
    if (operation.invocation.f !== 'drain' || operation.completion?.type !== 'ok')
      return [operation];
    const drained = drainedElements(source, operation.completion, isIndependent, outcomes);
    if (drained === undefined) return [{ ...operation, completion: null }];
    tally.count('drains, treated as one dequeue per element and one that finds the queue empty');
    return splitIntoDequeues(
      operation,
      operation.completion,
      drained,
      isIndependent,
      isAlone(operation),
      tally,
    );
  });
  return expandedOperations.flatMap((operation) => {
    if (operation.invocation.f !== 'drain') return [operation];
    if (operation.completion?.type === 'fail') return [asDequeue(operation, isIndependent)];
    tally.count('drains without a response, which may have removed any missing element');
    const missingCount = countMissing(
      expandedOperations,
      keyOf(operation.invocation, isIndependent),
      isIndependent,
    );
    return Array.from({ length: missingCount }, () => asDequeue(operation, isIndependent));
  });
}

/**
 * A drain whose dequeues are recorded separately returns only a marker. One such as `:exhausted` says
 * that the queue was empty. Any other may also stand for elements that were not recorded, and then
 * the result is undefined.
 */
function drainedElements(
  source: Source,
  { value, at }: RawEvent,
  isIndependent: boolean,
  outcomes: OutcomeReader,
): readonly Edn[] | undefined {
  const result = resultOf(value, isIndependent);
  if (isList(result)) return result;
  const marker = result === null || result === true ? formatEdn(result) : nameOf(result);
  if (marker !== undefined) {
    if (meaningOf(marker) === 'empty' && outcomes.entryFor('drain', marker) === undefined)
      return [];
    const response = { f: 'drain', key: '', reports: [], hasValue: false, at };
    return outcomes.readAmbiguousResult(response, marker, 'unknown') === 'unknown' ? undefined : [];
  }
  throw errorAt(
    source,
    at,
    formatEdn(result).slice(0, 40),
    'the elements that were drained, a list, as the value or output',
  );
}

/**
 * Returns the dequeues of a completed drain. They are sequential if no other event occurred during
 * the drain, and concurrent otherwise.
 */
function splitIntoDequeues(
  drain: RawOperation,
  completion: RawEvent,
  drained: readonly Edn[],
  isIndependent: boolean,
  isUninterrupted: boolean,
  tally: Tally,
): RawOperation[] {
  if (!isUninterrupted && drained.length > 1) {
    tally.count('drains concurrent with other operations, so the element order was not checked');
  }
  // A numeric argument limits the batch, so a full batch may leave elements behind.
  const limit = resultOf(drain.invocation.value, isIndependent);
  const isFull = typeof limit === 'number' && limit > 0 && drained.length >= limit;
  const elements = isFull ? drained : [...drained, null];
  const template = asDequeue(drain, isIndependent);
  const key = keyOf(drain.invocation, isIndependent);
  const timeOf = (step: number): number =>
    drain.call + ((drain.return - drain.call) * step) / elements.length;
  return elements.map((element, index) => ({
    ...template,
    completion: { ...completion, f: 'dequeue', value: isIndependent ? [key, element] : element },
    call: isUninterrupted ? timeOf(index) : drain.call,
    return: isUninterrupted ? timeOf(index + 0.5) : drain.return,
  }));
}

function asDequeue(
  { invocation, completion, ...timestamps }: RawOperation,
  isIndependent: boolean,
): RawOperation {
  const value = isIndependent ? [keyOf(invocation, isIndependent), null] : null;
  return {
    ...timestamps,
    invocation: { ...invocation, f: 'dequeue', value },
    completion: completion === null ? null : { ...completion, f: 'dequeue' },
  };
}

/**
 * Returns a response's value, unwrapping the `[key value]` pair if the history uses
 * `jepsen.independent`.
 */
function resultOf(value: Edn, isIndependent: boolean): Edn {
  return isIndependent && isList(value) && value.length === 2 ? (value[1] ?? null) : value;
}

function keyOf({ value }: RawEvent, isIndependent: boolean): Edn {
  return isIndependent && isList(value) ? (value[0] ?? null) : null;
}

/** Counts the elements that may have been enqueued but were never observed being dequeued. */
function countMissing(
  operations: readonly RawOperation[],
  key: Edn,
  isIndependent: boolean,
): number {
  const keyOperations = operations.filter(
    ({ invocation }) => formatEdn(keyOf(invocation, isIndependent)) === formatEdn(key),
  );
  const possibleEnqueues = keyOperations.filter(
    ({ invocation, completion }) => ENQUEUES.includes(invocation.f) && completion?.type !== 'fail',
  );
  const observedDequeues = keyOperations.filter(
    ({ invocation, completion }) =>
      DEQUEUES.includes(invocation.f) &&
      completion?.type === 'ok' &&
      resultOf(completion.value, isIndependent) !== null,
  );
  return Math.max(0, possibleEnqueues.length - observedDequeues.length);
}
