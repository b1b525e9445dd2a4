/**
 * Parses the lin-hist/1 format: a header line followed by one line per operation, in call order.
 * The header gives the model and an optional `initial` value. A
 * process may have several operations in flight, because recorded histories contain such overlaps.
 */

import { digitsOf, selectJsonParser } from '../text/json-token.ts';
import { buildHistory } from './operations/build.ts';
import type { ParsedOperation } from './operations/build.ts';
import { numberClients } from './jepsen/clients.ts';
import { newClock } from './operations/clock.ts';
import type { Clock } from './operations/clock.ts';
import { describeValue, isScalar } from './operations/payload.ts';
import type { PlainValue } from './syntax/edn.ts';
import { errorAt, previewValue } from './format-error.ts';
import type { FormatError, Source } from './format-error.ts';
import { MODEL_NAMES, newTally } from './history-file.ts';
import type { HistoryFile, HistoryOf, ModelName, ReadOptions, Tally } from './history-file.ts';
import { parseJson } from './syntax/json-offsets.ts';
import { newOutcomeLookup } from './outcomes/option.ts';
import type { OutcomeLookup } from './outcomes/option.ts';
import { initialQuestion } from './outcomes/placeholders.ts';
import { renameOperation } from './operations/rename.ts';
import { windowOf } from './syntax/streamed-source.ts';
import type { TextWindow } from './syntax/text-window.ts';
import { WRITE_OPERATIONS } from './operations/written-values.ts';

const ROW = '[process, operation, key, input, output, call, return]';
export const EXPECTED_HEADER = 'a header line such as {"format":"lin-hist/1","model":"kv"}';

/** Parses a lin-hist file. Throws `FormatError` for invalid input. */
export function readLinHist(source: Source, options: ReadOptions): HistoryFile {
  const [first] = windowOf(source).read(parseLines);
  const header = parseHeader(source, first?.[1]);
  const model = options.model ?? header.model;
  const { initial = header.initial } = options;
  const tally = newTally();
  const independent = options.independent ?? header.isKeyed;
  const metadata = {
    source,
    format: 'lin-hist' as const,
    initial,
    isKeyed: independent === true,
    options: { ...options, ...(independent === false && { independent }) },
    tally,
  };
  const outcomes = newOutcomeLookup(options.outcomes);
  let numbers: ReadonlyMap<string, number> | undefined;
  const history = buildHistory(
    model,
    parseRows({
      source,
      isKeyed: metadata.isKeyed,
      ignoresKeys: !metadata.isKeyed && model !== 'kv',
      notesKeys: options.key === undefined,
      isSet: model === 'set',
      clock: newClock(tally),
      tally,
      rename: options.rename,
      outcomes,
      numberOf: (name) => (numbers ??= numberNames(source, tally)).get(name) ?? 0,
    }),
    metadata,
  );
  return history.model === 'kv' && initial === undefined ? withInferredInitial(history) : history;
}

/** Whether a read returns `value`, or a cas compares with it. */
function observesValue({ operations }: HistoryOf<'kv'>, value: '' | null): boolean {
  return operations.some((operation) => {
    const { input } = operation;
    if (input.kind === 'cas') return input.from === value;
    return input.kind === 'get' && operation.return !== null && operation.output === value;
  });
}

/** Keys start as "", unless the file spells a missing value only as null. */
function withInferredInitial(history: HistoryOf<'kv'>): HistoryFile {
  if (!observesValue(history, null)) return { ...history, initial: '' };
  if (!observesValue(history, '')) return { ...history, initial: null };
  const questions = [...(history.questions ?? []), initialQuestion(null, '')];
  return { ...history, initial: '', questions };
}

interface Header {
  readonly model: ModelName;
  readonly initial: PlainValue | undefined;
  readonly isKeyed: boolean | undefined;
}

function parseHeader(source: Source, value: unknown): Header {
  if (typeof value !== 'object' || value === null || Array.isArray(value))
    throw errorAt(source, 0, 'no lin-hist header', EXPECTED_HEADER);
  const missing = ['format', 'model'].find((key) => !(key in value));
  if (missing !== undefined) {
    const keys = Object.keys(value).slice(0, 10).map(previewValue).join(', ') || 'none';
    throw errorAt(
      source,
      0,
      `a header without "${missing}" (keys found: ${keys})`,
      EXPECTED_HEADER,
    );
  }
  const { format, model, initial, keyed } = value as Readonly<Record<string, unknown>>;
  if (format !== 'lin-hist/1') {
    throw errorAt(source, 0, `the format ${describeValue(format as PlainValue)}`, '"lin-hist/1"');
  }
  const name = model === 'cas' ? 'cas-register' : model;
  const modelName = MODEL_NAMES.find((candidate) => candidate === name);
  if (modelName === undefined) {
    const names = MODEL_NAMES.join(', ');
    throw errorAt(source, 0, `the model ${describeValue(model as PlainValue)}`, `one of ${names}`);
  }
  return {
    model: modelName,
    initial: initial as PlainValue | undefined,
    isKeyed: typeof keyed === 'boolean' ? keyed : undefined,
  };
}

const lineEnd = (text: string, from: number): number => text.indexOf('\n', from);

/** Parses the first line, and every other line that is not blank. */
function* parseLines(window: TextWindow): Generator<readonly [at: number, value: unknown]> {
  let scanned: Source | undefined;
  let parse: ((text: string) => unknown) | undefined;
  do {
    const end = window.reach(lineEnd);
    const { part, cursor, offset } = window;
    const at = offset + cursor;
    if (at > 0 && part !== scanned) parse = selectJsonParser((scanned = part).text);
    if (at === 0 || part.text[cursor] === '[' || part.text.slice(cursor, end).trim() !== '')
      yield [at, parseJson(part, cursor, end, parse)];
    window.cursor = end + 1;
  } while (window.cursor < window.part.text.length);
}

interface RowContext {
  readonly source: Source;
  readonly isKeyed: boolean;
  readonly ignoresKeys: boolean;
  readonly notesKeys: boolean;
  readonly isSet: boolean;
  readonly clock: Clock;
  readonly tally: Tally;
  readonly rename: ReadOptions['rename'];
  readonly outcomes: OutcomeLookup;
  readonly numberOf: (name: string) => number;
}

function numberNames(source: Source, tally: Tally): ReadonlyMap<string, number> {
  const names = new Set<string>();
  let first = 0;
  for (const [, row] of windowOf(source).read(parseLines)) {
    const process: unknown = Array.isArray(row) ? row[0] : null;
    if (typeof process === 'string') names.add(process);
    if (typeof process === 'number') first = Math.max(first, process + 1);
  }
  return numberClients([...names], first, tally);
}

function* parseRows(context: RowContext): Generator<ParsedOperation> {
  for (const [at, row] of windowOf(context.source).read(parseLines))
    if (at > 0) yield parseRow(context, at, row);
}

function parseRow(context: RowContext, offset: number, row: unknown): ParsedOperation {
  const { source, isKeyed, ignoresKeys, isSet, clock, tally, rename, outcomes, numberOf } = context;
  if (!Array.isArray(row) || row.length !== 7) throw rowError(source, offset, row as PlainValue);
  const [process, f, key, argument, result, from, to] = row as readonly PlainValue[];
  if (typeof process !== 'number' && (typeof process !== 'string' || digitsOf(process))) {
    throw errorAt(
      source,
      offset,
      `the process ${describeValue(process)}`,
      'a number up to 2^53, or a name',
    );
  }
  if (typeof f !== 'string')
    throw errorAt(source, offset, `the operation ${describeValue(f)}`, 'a string such as "get"');
  const call = clock.toNumber(from);
  if (call === undefined) throw timestampError(source, offset, 'call', from);
  const hasResult = to !== null;
  if (!hasResult && result !== null && result !== '')
    tally.count('results of operations without a return time, not checked');
  // The key of a set's operation is its element, unless it has an argument.
  const isKeyIgnored =
    ignoresKeys && key !== '' && key !== null && !(isSet && (argument ?? key) === key);
  if (isKeyIgnored && context.notesKeys) tally.count('keys that the model ignores');
  const end = hasResult ? clock.toNumber(to) : Infinity;
  if (end === undefined) throw timestampError(source, offset, 'return', to);
  if (end < call)
    throw errorAt(
      source,
      offset,
      `a return time of ${describeValue(to)}`,
      `a time at or after the call time ${describeValue(from)}`,
    );
  const name = renameOperation(f, rename);
  // A return time states success, so only the user can give the result of a write another meaning.
  const isReply =
    hasResult &&
    typeof result === 'string' &&
    WRITE_OPERATIONS.includes(name) &&
    result !== argument;
  const entry = (isReply ? outcomes(name, result) : undefined) ?? 'ok';
  const outcome = entry === 'missing' || entry === 'refused' ? 'fail' : entry;
  return {
    process: typeof process === 'string' ? numberOf(process) : process,
    payload: {
      f: name,
      key: key ?? null,
      argument: argument ?? null,
      result: result ?? null,
      hasResult,
    },
    outcome: outcome === 'fail' ? outcome : hasResult && outcome === 'ok' ? 'ok' : 'pending',
    call,
    return: end,
    callOffset: offset,
    returnOffset: offset,
    objectKey: isKeyed && isScalar(key) ? String(key) : null,
    ignored: isKeyIgnored && isScalar(key) ? new Map([['key', key]]) : undefined,
  };
}

function timestampError(
  source: Source,
  offset: number,
  field: string,
  timestamp: PlainValue | undefined,
): FormatError {
  const expected = 'an integer within 2^53 of the first timestamp';
  return errorAt(source, offset, `a ${field} time of ${describeValue(timestamp)}`, expected);
}

function rowError(source: Source, offset: number, row: PlainValue): FormatError {
  const found = Array.isArray(row) ? previewValue(row) : describeValue(row);
  return errorAt(source, offset, found, `a list of 7 fields: ${ROW}`);
}
