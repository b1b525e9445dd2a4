/** Reads Jepsen's list-append and rw-register histories, in EDN or JSON, for `checkTransactions`. */

import { assertKnownOptions } from '../../internal/index.ts';
import type { TransactionEvent } from '../../index.ts';
import { streamMaps } from '../syntax/edn-reader.ts';
import type { Edn } from '../syntax/edn.ts';
import { ednToScalar, formatEdn, isList, nameOf } from '../syntax/edn.ts';
import { errorAt, previewValue } from '../format-error.ts';
import type { Source } from '../format-error.ts';
import type { Note, OrderBy, Tally } from '../history-file.ts';
import { newTally } from '../history-file.ts';
import { jsonToEdn, streamEvents } from './json.ts';
import { DUPLICATE_FIELD } from '../syntax/json-stream.ts';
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

/** In EDN, Jepsen's own format, the error of an event never overrides its type. */
const FIELDS = ['process', 'type', 'f', 'value', 'time', 'index'] as const;
type Fields = Partial<Record<(typeof FIELDS)[number] | 'error', Edn | undefined>>;

/** An operation with such a name accesses the data, so that skipping it could change the verdict. */
const READ_NAME =
  /^(?:r|get|scan|select|(?:final[-_])?reads)$|(?:^|[-_])read(?:s?[-_](?:all|final|keys?))?$/i;
const UPDATE_NAME = /^(?:txn|w|write|append|put|cas|delete)$/i;

const ACTIONS = new Map(
  Object.entries({ r: 'r', read: 'r', w: 'w', write: 'w', append: 'append' }),
);

const isNumber = (value: Edn | undefined): value is number => typeof value === 'number';

function itemsOf(value: Edn): readonly Edn[] {
  if (typeof value !== 'object' || value === null) return [];
  if (isList(value)) return value;
  return value.kind === 'map' ? value.entries : value.kind === 'set' ? value.items : [];
}

const startsWithAction = (value: Edn): value is readonly Edn[] =>
  isList(value) && ACTIONS.has(nameOf(value[0]) ?? '');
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
  const name = ACTIONS.get(nameOf(action) ?? '') ?? ednToScalar(action ?? null);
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

/** Yields each event with its offset in the current part of the window. */
function* readFields(
  window: TextWindow,
  tally: Tally,
): Generator<readonly [offset: number, fields: Fields]> {
  window.reach((text) => text.search(/[^\s[{]/));
  if (/^[\s[]*\{\s*"/.test(window.part.text)) {
    for (const [at, event] of streamEvents(window, tally)) {
      const offset = at - window.offset;
      if (typeof event !== 'object' || event === null)
        throw errorAt(window.part, offset, previewValue(event), 'an event with type and value');
      yield [
        offset,
        Object.fromEntries(Object.entries(event).map(([name, value]) => [name, jsonToEdn(value)])),
      ];
    }
    return;
  }
  const expected =
    'events in EDN or JSON, such as {"process":0,"type":"ok","value":[["append","x",1]]}. The isolation checker does not read tables or logs.';
  for (const form of streamMaps(window, expected, true)) {
    const values: (Edn | undefined)[] = FIELDS.map(() => undefined);
    let hasDuplicate = false;
    for (let entry = 0; entry < form.entries.length; entry += 2) {
      const field = (FIELDS as readonly unknown[]).indexOf(nameOf(form.entries[entry]));
      if (field < 0) continue;
      hasDuplicate ||= values[field] !== undefined;
      values[field] = form.entries[entry + 1];
    }
    if (hasDuplicate) tally.count(DUPLICATE_FIELD, true);
    const [process, type, f, value, time, index] = values;
    yield [form.at, { process, type, f, value, time, index }];
  }
}

/** Yields the transaction events in line order, and counts everything else in `tally`. */
export function* parseTransactions(
  chunks: Iterable<string>,
  name: string,
  tally: Tally,
): Generator<RecordedTransactionEvent> {
  /** The processes whose pending operation is no transaction. */
  const skipped = new Set<unknown>();
  /** The name of the transaction that the nemesis has invoked. */
  let nemesisCall: string | undefined;
  const window = new TextWindow(name, chunks);
  let part = window.part;
  let line = 1;
  let lineEnd = -1;
  for (const [at, fields] of window.read(() => readFields(window, tally))) {
    if (part !== window.part) {
      part = window.part;
      line = part.start?.line ?? 1;
      lineEnd = part.text.indexOf('\n');
    }
    const process = toProcess(fields.process);
    const value = fields.value ?? null;
    const f = nameOf(fields.f) ?? 'txn';
    let type = nameOf(fields.type);
    const isRead = f !== 'txn' && READ_NAME.test(f);
    if (process === 'nemesis') {
      const isData = isList(value) && value.length > 0 && value.every(isStep);
      const isReply = type !== 'invoke' && nemesisCall === f;
      const isCall = type === 'invoke' && nemesisCall === undefined && (isData || isRead);
      if (isCall || isReply) nemesisCall = isCall ? f : undefined;
      if (!isCall && !(type === 'ok' && isData)) {
        tally.count('events of the non-client process :nemesis', isRead && type === 'ok');
        if (!isReply) continue;
        // The reply has no result to check, but it must end the invocation.
        if (type === 'ok') type = 'info';
      }
    }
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
        type === 'ok' && itemsOf(value).length > 0,
      );
      continue;
    }
    if (type === 'ok' && fields.error) rejectError(part, at, fields.error);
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
      at: window.offset + at,
    } as RecordedTransactionEvent;
  }
}

/**
 * Reads the events of a list-append or rw-register history in real-time order. Throws `FormatError`
 * for invalid syntax, or if the order is ambiguous. `onNote` receives a count of each kind of skipped event.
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
  options: { readonly order?: OrderBy; readonly onNote?: (note: Note) => void } = {},
): readonly TransactionEvent[] {
  assertKnownOptions('readTransactions', options, ['order', 'onNote']);
  const tally = newTally();
  const events = orderEvents(
    { name, text },
    [...parseTransactions([text], name, tally)],
    options,
    tally,
  );
  for (const note of tally.notes()) options.onNote?.(note);
  return events;
}
