/** Reads Jepsen's list-append and rw-register histories for `checkTransactions`. */

import { assertKnownOptions } from '../../internal/index.ts';
import type { TransactionEvent } from '../../index.ts';
import type { Edn } from '../syntax/edn.ts';
import { ednToScalar, formatEdn, isList, nameOf } from '../syntax/edn.ts';
import { errorAt, FormatError, previewValue } from '../format-error.ts';
import type { Source } from '../format-error.ts';
import type { Note, ReadOptions, Tally } from '../history-file.ts';
import { newTally } from '../history-file.ts';
import { renameOperation } from '../operations/rename.ts';
import { validateOptions } from '../options.ts';
import { DETECTION_LENGTH, detectFormat } from '../read.ts';
import { AmbiguityError, describeQuestions } from '../verdict/questions.ts';
import { isNemesis, isSkipped, skippedQuestion } from './clients.ts';
import { isEventFormat, readEvents } from './events.ts';
import type { EventFormat } from './events.ts';
import { kindOf } from './fields.ts';
import { orderEvents, parseTimestamp } from './order.ts';
import { toReports } from '../outcomes/reports.ts';
import { meaningOf } from '../outcomes/spellings.ts';
import { TextWindow } from '../syntax/text-window.ts';

/** An event with the fields that determine its order. */
export interface RecordedTransactionEvent extends TransactionEvent {
  readonly time: number | undefined;
  readonly index: number | undefined;
  /** The offset of the event in the text. */
  readonly at: number;
}

/** The read options that apply to transactions. */
export type TransactionReadOptions = Pick<ReadOptions, 'format' | 'order' | 'rename' | 'skip'>;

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

/** Events of transactions may omit the fields by which `detectFormat` recognizes EDN and JSON. */
function detectEventFormat(head: string, name: string): EventFormat | 'table' {
  if (/^[\s[]*\{\s*"/.test(head)) return 'jepsen-json';
  try {
    const format = detectFormat(head, name);
    return isEventFormat(format) ? format : 'table';
  } catch (error) {
    if (error instanceof FormatError) return 'jepsen-edn';
    throw error;
  }
}

/** Returns the syntax of the events. Throws `FormatError` for a format that has none. */
export function eventFormatOf(
  open: () => Iterable<string>,
  name: string,
  { format }: TransactionReadOptions,
): EventFormat {
  let head = '';
  if (format === undefined)
    for (const chunk of open()) if ((head += chunk).length >= DETECTION_LENGTH) break;
  const found = format ?? detectEventFormat(head.slice(0, DETECTION_LENGTH), name);
  if (isEventFormat(found)) return found;
  const expected =
    'Jepsen events in EDN, JSON or text, such as {"process":0,"type":"ok","value":[["append","x",1]]}';
  throw errorAt({ name, text: '' }, 0, `the format ${found}`, expected);
}

const AS_STEPS = 'record it as :f :read, with the result as steps';

/** Yields the transaction events in line order, and counts everything else in `tally`. */
export function* parseTransactions(
  open: () => Iterable<string>,
  name: string,
  options: TransactionReadOptions & { readonly format: EventFormat },
  tally: Tally,
): Generator<RecordedTransactionEvent> {
  /** The processes whose pending operation is no transaction. */
  const skipped = new Set<unknown>();
  /** The name of the transaction that the nemesis has invoked. */
  let nemesisCall: string | undefined;
  const reopen = (): TextWindow => new TextWindow(name, open());
  const window = reopen();
  let part = window.part;
  let line = 1;
  let lineEnd = -1;
  for (const [offset, fields] of readEvents(window, options.format, tally, reopen)) {
    const at = offset - window.offset;
    if (part !== window.part) {
      part = window.part;
      line = part.start?.line ?? 1;
      lineEnd = part.text.indexOf('\n');
    }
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
        if (isRead && type === 'ok') tally.ask(skippedQuestion(String(process), AS_STEPS));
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
      if (type === 'ok' && itemsOf(value).length > 0) tally.ask(skippedQuestion(f, AS_STEPS));
      continue;
    }
    // In Jepsen's own formats, the error of an event never overrides its type.
    if (type === 'ok' && fields.error && options.format === 'jepsen-json')
      rejectError(part, at, fields.error);
    for (; lineEnd >= 0 && lineEnd < at; line++) lineEnd = part.text.indexOf('\n', lineEnd + 1);
    // A read of all keys does not know its steps in advance.
    const isOpenRead = isRead && type === 'invoke' && !hasSteps(value);
    yield {
      process,
      type,
      value: isOpenRead ? [] : isList(value) ? value.map(toStep) : null,
      line,
      time: parseTimestamp(fields.time, 'time', tally),
      index: parseTimestamp(fields.index, 'index', tally),
      at: offset,
    } as RecordedTransactionEvent;
  }
}

/**
 * Reads the events of a list-append or rw-register history in real-time order. Throws `FormatError`
 * for invalid syntax, or if the order is ambiguous, and `AmbiguityError` if a skipped operation may be a
 * read. `onNote` receives a count of each kind of skipped event.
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
  options: Pick<ReadOptions, 'format' | 'order' | 'rename' | 'skip'> & {
    readonly onNote?: (note: Note) => void;
  } = {},
): readonly TransactionEvent[] {
  assertKnownOptions('readTransactions', options, ['format', 'order', 'rename', 'skip', 'onNote']);
  const open = (): string[] => [text];
  const format = eventFormatOf(open, name, validateOptions(options));
  const tally = newTally();
  const events = orderEvents(
    { name, text },
    [...parseTransactions(open, name, { ...options, format }, tally)],
    options,
    tally,
  );
  if (tally.questions().length > 0)
    throw new AmbiguityError(describeQuestions(tally.questions(), false));
  for (const note of tally.notes()) options.onNote?.(note);
  return events;
}
