/**
 * Parses linlab's history format: a JSON object that lists the events of a key-value store,
 * register or cas-register in real-time order.
 */

import { HistoryError } from '../index.ts';
import { pairEvents } from '../internal/index.ts';
import type { HistoryEvent } from '../index.ts';
import type { PairedOperation } from '../internal/index.ts';
import { buildHistory } from './operations/build.ts';
import type { ParsedOperation } from './operations/build.ts';
import { digitsOf } from '../text/json-token.ts';
import { describeValue } from './operations/payload.ts';
import type { PlainValue } from './syntax/edn.ts';
import { errorAt, previewValue } from './format-error.ts';
import type { FormatError, Source } from './format-error.ts';
import { newTally } from './history-file.ts';
import type { HistoryFile, ModelName, Tally } from './history-file.ts';
import { offsetOfField } from './syntax/json-offsets.ts';
import type { Located } from './syntax/json-stream.ts';
import { jsonToEdn } from './jepsen/json.ts';
import { BLANK, readItem, streamArray, streamKeys, unexpectedText } from './syntax/json-stream.ts';
import type { ReaderOptions } from './outcomes/outcomes.ts';
import { EVENT_KINDS } from './jepsen/pairing.ts';
import { windowOf } from './syntax/streamed-source.ts';
import type { TextWindow } from './syntax/text-window.ts';

export const LINLAB_FORMAT = 'linlab/history@1';
const REGISTER_FIELDS: readonly string[] = ['kind', 'value', 'from', 'to'];

type Fields = Readonly<Record<string, PlainValue | undefined>>;
type Events = readonly HistoryEvent<Fields, PlainValue>[];

/** Parses a linlab history. Throws `FormatError` for invalid input. */
export function readLinlab(source: Source, options: ReaderOptions): HistoryFile {
  const tally = newTally();
  const events = [] as unknown[];
  const offsets = [] as number[];
  const window = windowOf(source);
  for (const [at, event] of window.read(() => streamEvents(source, window, tally))) {
    validateEvent(window.part, at - window.offset, event as PlainValue);
    events.push(event);
    offsets.push(at);
  }
  const operations = pairOperations(source, events as Events, offsets);
  const model = options.model ?? inferModel(events as Events);
  const { key, ignoredByInput } = options;
  const metadata = {
    source,
    format: 'linlab' as const,
    initial: options.initial,
    isKeyed: false,
    options: {
      ...(options.returns && { returns: options.returns }),
      ...(key && { key }),
      ...(ignoredByInput && { ignoredByInput }),
    },
    tally,
  };
  for (const { outcome } of operations) {
    if (outcome === 'fail') tally.count('failed operations, which had no effect');
  }
  return buildHistory(
    model,
    operations.map((operation) => toParsedOperation(events as Events, operation, offsets, model)),
    metadata,
  );
}

function* streamEvents(source: Source, window: TextWindow, tally: Tally): Generator<Located> {
  const formatError = ([at, format]: Located): FormatError =>
    errorAt(
      source,
      at,
      `the format ${describeValue(format as PlainValue)}`,
      JSON.stringify(LINLAB_FORMAT),
    );
  if (window.skip(BLANK) !== '{')
    throw unexpectedText(window, 'an object with "format" and "events"');
  let hasFormat = false;
  let hasEvents = false;
  for (const [name, isArray] of streamKeys(window, tally)) {
    if (name === 'events') {
      if (hasEvents)
        throw errorAt(window.part, window.cursor, '"events" a second time', 'one list of events');
      if (!isArray)
        throw errorAt(source, readItem(window, tally)[0], 'no events', 'a list of events');
      hasEvents = true;
      yield* streamArray(window, tally);
      continue;
    }
    const field = readItem(window, tally);
    if (name !== 'format') tally.count(`fields named ${previewValue(name)}, ignored`);
    else if (field[1] === LINLAB_FORMAT) hasFormat = true;
    else throw formatError(field);
  }
  if (window.skip(BLANK) !== '')
    throw unexpectedText(window, 'no further text after the JSON value');
  if (!hasFormat) throw formatError([0, undefined]);
  if (!hasEvents) throw errorAt(source, 0, 'no events', 'a list of events');
}

function validateEvent(part: Source, at: number, event: PlainValue): void {
  if (!isRecord(event)) throw errorAt(part, at, describeValue(event), 'an event');
  const fieldError = (name: string, expected: string): FormatError =>
    errorAt(part, offsetOfField(part.text, at, name), describeValue(event[name]), expected);
  const { process, type, time, input, output } = event;
  if (!Number.isSafeInteger(process))
    throw fieldError('process', 'an integer process ID below 2^53');
  if (!EVENT_KINDS.some((kind) => kind === type))
    throw fieldError('type', 'invoke, ok, fail or info');
  if (parseTime(time) === undefined) throw fieldError('time', 'a number');
  if (type === 'invoke' && (!isRecord(input) || typeof input['kind'] !== 'string'))
    throw fieldError('input', 'an input object with a "kind" field');
  if (type === 'ok' && output === undefined)
    throw errorAt(part, at, 'an ok event without output', 'the result, or null for a write');
}

/**
 * Converts a time to a number. Rounding large times is safe because the events are already ordered
 * and their times only need to be nondecreasing.
 */
function parseTime(time: PlainValue | undefined): number | undefined {
  if (typeof time === 'number') return time;
  const digits = digitsOf(time);
  return digits === undefined ? undefined : Number(digits);
}

function withNumericTime(event: Events[number]): Events[number] {
  return typeof event.time === 'number' ? event : { ...event, time: parseTime(event.time) ?? 0 };
}

function isRecord(value: PlainValue | undefined): value is Fields {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

function pairOperations(
  source: Source,
  events: Events,
  offsets: readonly number[],
): PairedOperation<Fields, PlainValue>[] {
  try {
    const hasNumericTimes = events.every(({ time }) => typeof time === 'number');
    return pairEvents(hasNumericTimes ? events : events.map(withNumericTime));
  } catch (error) {
    if (!(error instanceof HistoryError)) throw error;
    throw errorAt(
      source,
      offsets[error.where] ?? 0,
      error.message,
      'matching invocations and completions',
    );
  }
}

function inferModel(events: Events): ModelName {
  const inputs = events.flatMap(({ input }) => (input === undefined ? [] : [input]));
  if (inputs.some((input) => input['key'] !== undefined)) return 'kv';
  return inputs.some((input) => input['kind'] === 'cas') ? 'cas-register' : 'register';
}

function toParsedOperation(
  events: Events,
  { input, outcome, process, invokeIndex, completeIndex }: PairedOperation<Fields, PlainValue>,
  offsets: readonly number[],
  model: ModelName,
): ParsedOperation {
  const { kind, key, value, from, to } = input;
  const others =
    model === 'kv' ? [] : Object.keys(input).filter((name) => !REGISTER_FIELDS.includes(name));
  const argument = kind === 'cas' ? [from ?? null, to ?? null] : (value ?? null);
  const hasResult = outcome === 'ok';
  const result = hasResult ? (events[completeIndex ?? -1]?.output ?? null) : null;
  return {
    process,
    payload: { f: String(kind), key: key ?? null, argument, result, hasResult },
    outcome: outcome === 'open' || outcome === 'info' ? 'pending' : outcome,
    call: invokeIndex,
    return: completeIndex ?? Infinity,
    callOffset: offsets[invokeIndex] ?? 0,
    returnOffset: offsets[completeIndex ?? invokeIndex] ?? 0,
    objectKey: null,
    ignored:
      others.length > 0 ? new Map(others.map((name) => [name, jsonToEdn(input[name])])) : undefined,
  };
}
