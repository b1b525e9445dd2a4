/** Reads Jepsen's list-append and rw-register histories for `checkTransactions`. */

import { assertKnownOptions } from '../../internal/index.ts';
import type { TransactionEvent } from '../../index.ts';
import type { Edn } from '../syntax/edn.ts';
import { ednToScalar, formatEdn, isList, nameOf } from '../syntax/edn.ts';
import { errorAt, previewValue } from '../format-error.ts';
import type { Source } from '../format-error.ts';
import type { Note, Question, Reading, ReadOptions, Tally } from '../history-file.ts';
import { newTally } from '../history-file.ts';
import { renameOperation } from '../operations/rename.ts';
import { validateOptions } from '../options.ts';
import { AmbiguityError, describeQuestions } from '../verdict/questions.ts';
import { isNemesis, isSkipped, skippedQuestion } from './clients.ts';
import { kindOf } from './fields.ts';
import { orderEvents, parseTimestamp } from './order.ts';
import { toReports } from '../outcomes/reports.ts';
import { meaningOf } from '../outcomes/spellings.ts';
import { openTransactions, placeEvents } from './transaction-sources.ts';
import type { TransactionSource } from './transaction-sources.ts';

/** An event with the fields that determine its order. */
export interface RecordedTransactionEvent extends TransactionEvent {
  readonly time: number | undefined;
  readonly index: number | undefined;
  /** The offset of the event in its part of the text. */
  readonly at: number;
}

/** An operation with such a name accesses the data, so that skipping it could change the verdict. */
const READ_NAME =
  /^(?:r|get|scan|select|(?:final[-_])?reads)$|(?:^|[-_])read(?:s?[-_](?:all|final|keys?))?$/i;
const UPDATE_NAME = /^(?:txn|w|write|append|put|cas|delete)$/i;

const ACTIONS = new Map(
  Object.entries({ r: 'r', read: 'r', w: 'w', write: 'w', append: 'append' }),
);

const actionOf = (name: Edn | undefined): string | undefined =>
  ACTIONS.get(nameOf(name) ?? '') ?? ACTIONS.get(nameOf(name)?.toLowerCase() ?? '');

const isNumber = (value: Edn | undefined): value is number => typeof value === 'number';

function itemsOf(value: Edn): readonly Edn[] {
  if (typeof value !== 'object' || value === null) return [];
  if (isList(value)) return value;
  return value.kind === 'map' ? value.entries : value.kind === 'set' ? value.items : [];
}

const startsWithAction = (value: Edn): value is readonly Edn[] =>
  isList(value) && actionOf(value[0]) !== undefined;
const isStep = (value: Edn): boolean => startsWithAction(value) && value.length === 3;
const containsStep = (value: Edn): boolean => isStep(value) || itemsOf(value).some(containsStep);
const hasSteps = (value: Edn): boolean =>
  (isList(value) && value.some(startsWithAction)) || containsStep(value);

function toProcess(client: Edn = null): TransactionEvent['process'] {
  if (client === null || isNumber(client)) return client ?? undefined;
  const name = nameOf(client) ?? formatEdn(client);
  return /^(?:0|[1-9]\d{0,14})$/.test(name) ? Number(name) : name;
}

/** Converts what is recognizable. `checkTransactions` reports anything else with its line. */
function toStep(step: Edn): unknown {
  if (!isList(step)) return ednToScalar(step);
  const [action, key = null, value] = step;
  const name = actionOf(action) ?? ednToScalar(action ?? null);
  if (value === undefined) return [name, ednToScalar(key)];
  if (step.length > 3) return step.map(ednToScalar);
  if (name !== 'r' || !isList(value)) return [name, ednToScalar(key), ednToScalar(value)];
  return [name, ednToScalar(key), value.every(isNumber) ? value : value.map(ednToScalar)];
}

/** Throws `FormatError` unless the error of an `ok` event says that there was none. */
function rejectError(source: Source, at: number, error: Edn): void {
  for (const [, text] of toReports('error', error)) {
    if (['none', 'false', 'ok', 'missing'].includes(meaningOf(text) ?? '')) continue;
    const expected = 'the type info or fail. If the transaction committed, remove the error.';
    throw errorAt(source, at, `an ok event with the error ${previewValue(text)}`, expected);
  }
}

/** A skipped read cannot undo an anomaly among the other operations. */
const skippedRead = (name: string): Question => ({
  ...skippedQuestion(name, 'record it as :f :read, with the result as steps'),
  affects: 'pass',
});

/** Yields the transaction events in line order, and counts everything else in `tally`. */
export function* parseTransactions(
  source: TransactionSource,
  options: Reading,
  tally: Tally,
): Generator<RecordedTransactionEvent> {
  /** The processes whose pending operation is no transaction. */
  const skipped = new Set<unknown>();
  /** The name of the transaction that the nemesis has invoked. */
  let nemesisCall: string | undefined;
  for (const [fields, line, part, at] of placeEvents(source, options, tally)) {
    const process = toProcess(fields.process);
    const value = fields.value ?? null;
    if (options.skip && isSkipped(process, nameOf(fields.f), options)) {
      tally.count('events left out by --skip');
      continue;
    }
    const f = renameOperation(nameOf(fields.f) ?? 'txn', options.rename);
    let type = kindOf(fields.type) ?? nameOf(fields.type);
    const isRead = f !== 'txn' && READ_NAME.test(f);
    if (isNemesis(process)) {
      const isData = isList(value) && value.length > 0 && value.every(isStep);
      const isReply = type !== 'invoke' && nemesisCall === f;
      const isCall = type === 'invoke' && nemesisCall === undefined && (isData || isRead);
      if (isCall || isReply) nemesisCall = isCall ? f : undefined;
      if (!isCall && !(type === 'ok' && isData)) {
        tally.count(`events of the non-client process :${String(process)}`);
        if (isRead && type === 'ok') tally.ask(skippedRead(String(process)));
        if (!isReply) continue;
        // The reply has no result to check, but it must end the invocation.
        if (type === 'ok') type = 'info';
      }
    } else if (fields.syntaxError && (typeof process === 'number' || f === 'txn'))
      throw fields.syntaxError;
    if (isRead && type === 'ok' && isList(value) && value.length === 0)
      throw errorAt(part, at, 'a read of no keys', '[:r key nil] for each absent key');
    const isOther = f !== 'txn' && !isRead && !UPDATE_NAME.test(f) && !hasSteps(value);
    const wasSkipped = skipped.delete(process);
    if (type === 'invoke' ? isOther : wasSkipped) {
      if (hasSteps(value))
        throw errorAt(
          part,
          at,
          `data in the result of ${previewValue(f)}, whose invocation has no steps`,
          ':f :read with the result as steps. Remove the operation if it reads no keys.',
        );
      if (type === 'invoke') skipped.add(process);
      tally.count(
        `events of the operation :${f.slice(0, 40)}, which has no steps and was not checked`,
      );
      if (type === 'ok' && itemsOf(value).length > 0) tally.ask(skippedRead(f));
      continue;
    }
    // In Jepsen's own formats, the error of an event never overrides its type.
    if (type === 'ok' && fields.error && source.format === 'jepsen-json')
      rejectError(part, at, fields.error);
    // A read of all keys does not know its steps in advance.
    const isOpenRead = isRead && type === 'invoke' && !hasSteps(value);
    yield {
      process,
      type,
      value: isOpenRead ? [] : isList(value) ? value.map(toStep) : null,
      line,
      time: parseTimestamp(fields.time, 'time', tally),
      index: parseTimestamp(fields.index, 'index', tally),
      at,
    } as RecordedTransactionEvent;
  }
}

/**
 * Reads the events of a list-append or rw-register history in real-time order. Throws `FormatError`
 * for invalid syntax, or if the order is ambiguous, and `AmbiguityError` if a skipped operation may be a
 * read or a status has two meanings. `onNote` receives a count of each kind of skipped event.
 *
 * @example
 * ```ts
 * const events = readTransactions(readFileSync('history.edn', 'utf8'), 'history.edn');
 * const result = checkTransactions(events, { isolation: 'snapshot-isolation' });
 * ```
 */
export function readTransactions(
  text: string,
  name: string,
  options: Pick<ReadOptions, 'format' | 'order' | 'rename' | 'skip' | 'outcomes'> & {
    readonly onNote?: (note: Note) => void;
  } = {},
): readonly TransactionEvent[] {
  assertKnownOptions('readTransactions', options, [
    'format',
    'order',
    'rename',
    'skip',
    'outcomes',
    'onNote',
  ]);
  const source = openTransactions(() => [text], name, validateOptions(options).format);
  const tally = newTally();
  const events = orderEvents(
    { name, text },
    [...parseTransactions(source, options, tally)],
    source.format === 'table' ? {} : options,
    tally,
  );
  if (tally.questions().length > 0)
    throw new AmbiguityError(describeQuestions(tally.questions(), false));
  for (const note of tally.notes()) options.onNote?.(note);
  return events;
}
