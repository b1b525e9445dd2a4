/** Checks the text of a transaction history without keeping the text or its events in memory. */

import type { IsolationOptions, IsolationResult, TransactionEvent } from '../../index.ts';
import type { IsolationVerdict } from '../../internal/index.ts';
import { HistoryError, checkTransactions } from '../../index.ts';
import type { Note, OrderBy, Tally } from '../history-file.ts';
import { newTally } from '../history-file.ts';
import { orderEvents } from '../jepsen/order.ts';
import type { RecordedTransactionEvent } from '../jepsen/transaction-history.ts';
import { parseTransactions } from '../jepsen/transaction-history.ts';

class OutOfOrder extends Error {}

/** Throws `OutOfOrder` as soon as `orderEvents` might not keep the order of the lines. */
function* requireLineOrder(
  events: Iterable<RecordedTransactionEvent>,
  order: OrderBy | undefined,
): Generator<TransactionEvent> {
  let index = -Infinity;
  let time = -Infinity;
  let isIndexed = true;
  let isTimeSorted = true;
  for (const event of events) {
    isIndexed &&= (event.index ?? index) > index;
    isTimeSorted &&= (event.time ?? time) >= time;
    const isSorted = isIndexed || (isTimeSorted && (event.index ?? index) >= index);
    if (order === undefined ? !isSorted : order !== 'lines') throw new OutOfOrder();
    index = event.index ?? index;
    time = event.time ?? time;
    yield event;
  }
}

/** Yields the events at the given `ranks`. It keeps only those that arrive before their turn. */
function* rearrange<T>(events: Iterable<T>, ranks: readonly number[]): Generator<T> {
  const early = new Map<number | undefined, T>();
  let read = 0;
  let next = 0;
  for (const event of events) {
    early.set(read++, event);
    for (; early.has(ranks[next]); early.delete(ranks[next++])) yield early.get(ranks[next]) as T;
  }
  if (read !== ranks.length)
    throw new HistoryError('the file changed during the check; check a copy of it', read);
}

type NotedResult = IsolationResult & { readonly notes: readonly Note[] };

/** A proof covers only the events that were checked, so a skipped read withdraws it. */
function withNotes(result: IsolationResult, tally: Tally): NotedResult {
  const weaken = (verdict: IsolationVerdict): IsolationVerdict =>
    verdict === 'valid' && tally.mayHideReads() ? 'no-anomaly-found' : verdict;
  const levels = Object.fromEntries(
    Object.entries(result.levels).map(([level, verdict]) => [level, weaken(verdict)]),
  ) as IsolationResult['levels'];
  return { ...result, verdict: weaken(result.verdict), levels, notes: tally.notes() };
}

/** `open` returns the text in chunks. It is called again if the lines may be out of order. */
export function checkTransactionText(
  open: () => Iterable<string>,
  name: string,
  { order, ...options }: IsolationOptions & { readonly order?: OrderBy },
): NotedResult {
  try {
    const tally = newTally();
    const events = requireLineOrder(parseTransactions(open(), name, tally), order);
    return withNotes(checkTransactions(events, options), tally);
  } catch (error) {
    // Events that do not pair up can be the first sign of another order.
    if (!(error instanceof OutOfOrder || error instanceof HistoryError)) throw error;
  }
  const tally = newTally();
  const ranks = orderEvents(
    { name, text: '' },
    Array.from(
      parseTransactions(open(), name, tally),
      ({ process, type, time, index, line }, at) => ({ process, type, time, index, line, at }),
    ),
    order === undefined ? {} : { order },
    tally,
  ).map(({ at }) => at);
  const events = rearrange(parseTransactions(open(), name, newTally()), ranks);
  return withNotes(checkTransactions(events, options), tally);
}
