/** Checks the text of a transaction history without keeping the text or its events in memory. */

import type { IsolationOptions, IsolationResult, TransactionEvent } from '../../index.ts';
import { ISOLATION_LEVELS } from '../../internal/index.ts';
import type { IsolationVerdict } from '../../internal/index.ts';
import { HistoryError, checkTransactions } from '../../index.ts';
import type { Note, OrderBy, Reading, ReadOptions, Tally } from '../history-file.ts';
import { newTally } from '../history-file.ts';
import { orderEvents } from '../jepsen/order.ts';
import type { RecordedTransactionEvent } from '../jepsen/transaction-history.ts';
import { parseTransactions } from '../jepsen/transaction-history.ts';
import { openTransactions } from '../jepsen/transaction-sources.ts';
import type { TransactionSource } from '../jepsen/transaction-sources.ts';
import { NoStrongReading } from '../outcomes/outcomes.ts';
import { describeQuestions, readingOf } from './questions.ts';
import type { OpenVerdict } from './review.ts';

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

/** Finds out whether a committed transaction read a key that had been written before it started. */
class LateReads {
  hasAny = false;
  readonly #written = new Set<unknown>();
  readonly #isLate = new Map<unknown, boolean>();

  *watch(events: Iterable<TransactionEvent>): Generator<TransactionEvent> {
    for (const event of events) {
      if (!this.hasAny) this.#add(event);
      yield event;
    }
  }

  #add({ process, type, value }: TransactionEvent): void {
    const steps = (value ?? []).filter((step) => Array.isArray(step));
    const isLate = steps.some(([action, key]) => action === 'r' && this.#written.has(key));
    if (type === 'invoke') return void this.#isLate.set(process, isLate);
    if (type === 'ok') {
      this.hasAny = this.#isLate.get(process) ?? isLate;
      for (const [action, key] of steps) if (action !== 'r') this.#written.add(key);
    }
    this.#isLate.delete(process);
  }
}

/** The result for a file. `explanation` is present if the file does not support a verdict. */
export interface TransactionFileResult extends Omit<IsolationResult, 'cause'> {
  readonly cause?: NonNullable<IsolationResult['cause']> | OpenVerdict['cause'];
  readonly explanation?: string;
  readonly notes: readonly Note[];
}

const NO_WRITE_SEEN =
  'No transaction read the write of another one, so a database that drops every write would pass too. Check that the clients share their data.';

interface CheckedReading {
  readonly result: IsolationResult;
  readonly tally: Tally;
  readonly hasLateReads: boolean;
}

function checkReading(
  source: TransactionSource,
  reading: Reading,
  options: IsolationOptions,
): CheckedReading {
  const check = (events: Iterable<TransactionEvent>, tally: Tally): CheckedReading => {
    const lateReads = new LateReads();
    const result = checkTransactions(lateReads.watch(events), options);
    return { result, tally, hasLateReads: lateReads.hasAny };
  };
  const parse = (tally: Tally): Iterable<RecordedTransactionEvent> =>
    parseTransactions(source, reading, tally);
  try {
    const tally = newTally();
    return check(
      requireLineOrder(parse(tally), source.format === 'table' ? 'lines' : reading.order),
      tally,
    );
  } catch (error) {
    // Events that do not pair up can be the first sign of another order.
    if (
      source.format === 'table' ||
      !(error instanceof OutOfOrder || error instanceof HistoryError)
    )
      throw error;
  }
  const tally = newTally();
  const ranks = orderEvents(
    { name: source.name, text: '' },
    Array.from(parse(tally), ({ process, type, time, index, line }, at) => ({
      process,
      type,
      time,
      index,
      line,
      at,
    })),
    reading,
    tally,
  ).map(({ at }) => at);
  return check(rearrange(parse(newTally()), ranks), tally);
}

const isPass = (verdict: IsolationVerdict | undefined): boolean =>
  verdict === 'valid' || verdict === 'no-anomaly-found';

/** Makes each level `unknown` that passes in `result`, but not in `confirmation`. */
function confirm(
  result: TransactionFileResult,
  confirmation: IsolationResult | undefined,
  open: OpenVerdict,
): TransactionFileResult {
  const levels = { ...result.levels };
  for (const level of ISOLATION_LEVELS)
    if (isPass(levels[level]) && !isPass(confirmation?.levels[level])) levels[level] = 'unknown';
  const verdict = levels[result.isolation];
  return { ...result, verdict, levels, ...(verdict !== result.verdict && open) };
}

interface TextOptions extends IsolationOptions {
  readonly readOptions?: ReadOptions;
  /** Requires a read of another transaction's write, even if no key was read after a write. */
  readonly isStrict?: boolean;
}

/** Applies the rule of `review.ts` to each level. `open` returns the text in chunks, once for each pass. */
export function checkTransactionText(
  open: () => Iterable<string>,
  name: string,
  { readOptions = {}, isStrict, ...options }: TextOptions,
): TransactionFileResult {
  const source = openTransactions(open, name, readOptions.format);
  const { tally, hasLateReads, ...checked } = checkReading(source, readOptions, options);
  const result = { ...checked.result, notes: tally.notes() };
  if ((isStrict || hasLateReads) && result.counts.observedWrites === 0)
    return confirm(result, undefined, { cause: 'inconclusive', explanation: NO_WRITE_SEEN });
  const questions = tally.questions();
  if (questions.length === 0) return result;
  const reading = readingOf(questions);
  let other: IsolationResult | undefined;
  try {
    other = reading && checkReading(source, { ...readOptions, ...reading }, options).result;
  } catch (error) {
    if (!(error instanceof NoStrongReading)) throw error;
  }
  const explanation = describeQuestions(questions, other?.verdict === 'violation');
  return confirm(result, other, { cause: 'ambiguous', explanation });
}
