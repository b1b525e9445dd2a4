/** Reads a CSV or JSON table that has one row for each operation. */

import { digitsOf } from '../../text/json-token.ts';
import { buildHistory, withLocation } from '../operations/build.ts';
import type { ParsedOperation } from '../operations/build.ts';
import { isFault, isSkipped, numberClients } from '../jepsen/clients.ts';
import { newClock, parseTime } from '../operations/clock.ts';
import { normalizeNumbers } from './decimal-commas.ts';
import { decoders } from '../operations/decoders.ts';
import type { PlainValue } from '../syntax/edn.ts';
import { errorAt, previewValue } from '../format-error.ts';
import type { Source } from '../format-error.ts';
import { newTally } from '../history-file.ts';
import type { HistoryFile, ModelName, Reading, ReadOptions, Tally } from '../history-file.ts';
import { inferModel } from '../jepsen/infer.ts';
import { jsonToEdn } from '../jepsen/json.ts';
import { missingResult, OutcomeReader } from '../outcomes/outcomes.ts';
import type { RawOperation } from '../jepsen/pairing.ts';
import { expectScalar, isScalar, PhraseError } from '../operations/payload.ts';
import type { OperationPayload } from '../operations/payload.ts';
import { renameOperation } from '../operations/rename.ts';
import { isFailure, meaningOf } from '../outcomes/spellings.ts';
import { CallReader } from './calls.ts';
import type { Call } from './calls.ts';
import { UPDATE_KINDS } from '../operations/returns.ts';
import { isDefault, isNull, parseCell, textOf } from './cells.ts';
import { expandDrainRows } from './drains.ts';
import { askAboutOverlaps } from './overlaps.ts';
import { looksLikeJsonRows, readRows } from './rows.ts';
import type { Row } from './rows.ts';
import { QUERIES } from './survey.ts';
import { isTransaction, parseTransaction } from '../operations/transaction.ts';
import { headOf } from '../syntax/streamed-source.ts';

/** Other models only compare values, and `1,1` may differ from `1,10`. */
const NUMERIC_MODELS: readonly ModelName[] = ['counter', 'pqueue', 'bank'];
const SUMS = ['add', 'inc', 'increment', 'dec', 'decrement', 'transfer'];
const ARITHMETIC = [...SUMS, 'insert'];

function isNumeric(
  model: ModelName | undefined,
  rows: readonly Row[],
  names: readonly string[],
): boolean {
  if (model !== undefined) return NUMERIC_MODELS.includes(model);
  const isSet =
    names.some((f) => f === 'contains' || f === 'remove') ||
    rows.some(({ output, value }) => String(output || value).startsWith('['));
  return !isSet && names.some((f) => ARITHMETIC.includes(f));
}

/** Parses a table. Throws `FormatError` for invalid input. */
export function readTable(source: Source, options: Reading): HistoryFile {
  const tally = newTally();
  const { model, operations, initial, isKeyed } = parseTable(source, options, tally);
  return buildHistory(model, operations, {
    source,
    format: 'table',
    initial,
    isKeyed,
    options,
    tally,
  });
}

interface ParsedTable extends Pick<HistoryFile, 'model' | 'initial' | 'isKeyed'> {
  readonly operations: readonly ParsedOperation[];
}

/** Returns the operations in call order, before they are converted to the types of their model. */
export function parseTable(source: Source, options: Reading, tally: Tally): ParsedTable {
  const isJson = looksLikeJsonRows(headOf(source).slice(0, 1 << 16));
  const table = readRows(source, isJson, tally, {
    isRemark: (text) => isRemark(options, text),
    key: options.key,
  });
  const rows = skipFaults(table.rows, options, tally);
  const mapRows = <T>(convert: (row: Row, index: number) => T): T[] =>
    rows.map((row, index) => {
      try {
        return convert(row, index);
      } catch (error) {
        throw withLocation(error, source, row.at);
      }
    });
  const names = mapRows((row) => nameOf(row, options));
  requireColumns(source, rows, names);
  const isKv =
    (options.key?.length || rows.some(({ key }) => !isNull(key))) &&
    names.every((f) => decoders.kv.operationNames.includes(f));
  const chosen = options.model ?? (isKv ? 'kv' : undefined);
  if (!isJson) normalizeNumbers(source, rows, isNumeric(chosen, rows, names), tally);
  const outcomes = new OutcomeReader(options);
  const computesResults = chosen === 'counter' || names.some((f) => SUMS.includes(f));
  const traits = { isJson, isKv: chosen === 'kv', computesResults, hasOutcomes: table.hasOutcomes };
  const reader = new CallReader(rows, names, { ...traits, initial: options.initial }, outcomes);
  const calls = mapRows((row, index) => reader.read(row, names[index] ?? ''));
  const model = chosen ?? inferModel(source, calls.map(toRawOperation), false, tally);
  if (model in UPDATE_KINDS) askAboutResults(rows, names, tally);
  const initial = model === 'kv' ? kvInitial(calls, options.initial) : options.initial;
  // A key names an independent object, unless it is the argument of the operation.
  const hasObjects = calls.some(
    ({ key, argument }) => key !== null && (model !== 'set' || argument !== null),
  );
  const isKeyed = !['kv', 'bank'].includes(model) && (options.independent ?? hasObjects);
  const toTime = newTimeParser(rows, tally);
  const toProcess = newProcessNumbering(rows, tally);
  const operations = mapRows((row, index): ParsedOperation => {
    const call = calls[index] as Call;
    const start = toTime(row.start, 'start');
    const end = isNull(row.end) ? Infinity : toTime(row.end, 'end');
    if (end < start)
      throw new PhraseError(
        'an end time before the start time',
        'a later time, or an empty one for an unknown outcome',
      );
    countUnchecked(row, call, tally);
    return {
      process: toProcess(textOf(row.process ?? index)),
      payload: toPayload(model, call, initial),
      outcome: call.outcome,
      call: start,
      return: end,
      callOffset: row.at,
      returnOffset: row.at,
      objectKey: isKeyed ? String(expectScalar(call.key, 'a key in every row')) : null,
      ignored: row.ignored,
    };
  });
  operations.sort((a, b) => a.call - b.call);
  const timed =
    options.order === 'time' ? operations : askAboutOverlaps(source, operations, options, tally);
  const expanded = names.includes('drain')
    ? expandDrainRows(source, timed, outcomes, tally)
    : timed;
  outcomes.ask(source, tally);
  return { model, operations: expanded, initial, isKeyed };
}

/** Whether a cell of an ignored column spells a failure, or may match an entry of `outcomes`. */
function isRemark({ outcomes }: ReadOptions, text: string): boolean {
  if (!/\p{L}/u.test(text)) return false;
  const meaning = meaningOf(text);
  return meaning === undefined ? outcomes !== undefined : isFailure(meaning);
}

function skipFaults(rows: readonly Row[], options: ReadOptions, tally: Tally): Row[] {
  return rows.filter((row) => {
    const f = String(row.op ?? row.type);
    if (isSkipped(row.process, f, options)) tally.count('rows left out by --skip');
    else if (typeof row.process === 'string' && isFault(row.process, f, options))
      tally.count(`rows of the non-client process ${previewValue(row.process)}`);
    else return true;
    return false;
  });
}

function countUnchecked(
  { value, output, from, to }: Row,
  { f, outcome, result }: Call,
  tally: Tally,
): void {
  if (outcome === 'fail') tally.count('failed operations, which had no effect');
  if (f !== 'cas' && f !== 'transfer' && !(isDefault(from) && isDefault(to)))
    tally.count('old or new values beside operations other than cas and transfer, ignored');
  if (!QUERIES.includes(f)) return;
  if (outcome === 'pending' && result !== null)
    tally.count('results of reads with an unknown outcome, not checked');
  if (
    !isNull(value) &&
    !isNull(output) &&
    textOf(value) !== textOf(result) &&
    textOf(value) !== textOf(output)
  )
    tally.count('reads whose value and output differ: only the output was checked');
}

function nameOf(row: Row, { rename }: ReadOptions): string {
  const name = row.op ?? row.type;
  if (!isScalar(name) || name === '')
    throw new PhraseError('a row without an operation', 'its name in a column named op');
  return renameOperation(String(name), rename);
}

/** Rejects a table whose missing column would make every outcome unknown or every read empty. */
function requireColumns(source: Source, rows: readonly Row[], names: readonly string[]): void {
  const queries = rows.filter(
    (row, index) => QUERIES.includes(names[index] ?? '') && !isNull(row.end),
  );
  const lacks = (list: readonly Row[], ...fields: string[]): boolean =>
    list.length > 0 && !list.some((row) => fields.some((field) => field in row));
  const missing =
    ['start', 'end'].find((field) => lacks(rows, field)) ??
    (lacks(queries, 'output', 'value') ? 'output' : undefined);
  if (missing !== undefined)
    throw errorAt(
      source,
      0,
      `a table without the column "${missing}"`,
      'the columns op, start, end, and value or output. Add or rename the column.',
    );
}

/** A table of updates without an output column may keep their results under an unknown name. */
function askAboutResults(rows: readonly Row[], names: readonly string[], tally: Tally): void {
  const hasResults = names.some((f) => QUERIES.includes(f) || f === 'cas' || f === 'swap');
  if (hasResults || rows.some((row) => 'output' in row)) return;
  if (rows.some(({ ignored, from, to }) => ignored || !isDefault(from) || !isDefault(to)))
    tally.ask({
      subject: 'whether an ignored column holds the results of the updates',
      remedy:
        'If so, rename it to "result". Otherwise record reads too, because nothing else can be checked.',
      affects: 'pass',
    });
}

function toRawOperation({ f, argument, result, outcome, at }: Call): RawOperation {
  const event = { process: 0, f: f === 'drain' ? 'dequeue' : f, key: undefined, error: null, at };
  return {
    invocation: { ...event, type: 'invoke', value: jsonToEdn(argument) },
    completion: outcome === 'ok' ? { ...event, type: 'ok', value: jsonToEdn(result) } : null,
    call: 0,
    return: 0,
  };
}

/** Keys start as "" if that is how the reads report a missing key, as Go programs do. */
function kvInitial(
  calls: readonly Call[],
  initial: PlainValue | undefined,
): PlainValue | undefined {
  if (initial !== undefined) return toText(initial);
  const results = calls.flatMap(({ f, outcome, result }) =>
    QUERIES.includes(f) && outcome === 'ok' ? [result] : [],
  );
  return results.includes('') && !results.includes(null) ? '' : undefined;
}

function toText(value: PlainValue): PlainValue {
  if (Array.isArray(value)) return value.map(toText);
  return isScalar(value) ? String(value) : value;
}

function toPayload(
  model: ModelName,
  call: Call,
  initial: PlainValue | undefined,
): OperationPayload {
  const { f, key, argument } = call;
  const result = call.isMissing ? missingResult(model, initial) : call.result;
  const hasResult = call.outcome === 'ok';
  if (model === 'multi-register' && isTransaction(jsonToEdn(argument))) {
    const payload = parseTransaction(
      jsonToEdn(argument),
      hasResult ? jsonToEdn(result ?? argument) : undefined,
      () => false,
    );
    if (payload !== null) return payload;
  }
  if (model === 'counter' && result === true) return { f, key, argument, result: null, hasResult };
  if (model !== 'kv') return { f, key, argument, result, hasResult };
  const text = { key: toText(key), argument: toText(argument), hasResult };
  if (initial !== '') return { ...text, f, result: f === 'cas' ? result : toText(result) };
  // Such a history cannot tell a missing key from an empty one.
  if (f === 'delete') return { ...text, f: 'put', argument: '', result: null };
  return { ...text, f, result: f === 'cas' ? result : toText(result ?? '') };
}

/** Keeps integer client IDs. Numbers other IDs in order of appearance, and lists them in a note. */
function newProcessNumbering(rows: readonly Row[], tally: Tally): (id: string) => number {
  if (rows.every(({ process = 0 }) => /^\d{1,15}$/.test(textOf(process)))) return Number;
  const ids = [...new Set(rows.map(({ process }, index) => textOf(process ?? index)))];
  const numbers = numberClients(ids, 0, tally);
  return (id) => numbers.get(id) ?? 0;
}

/** Returns a parser that keeps the timestamps if all fit a double, and otherwise shifts them. */
function newTimeParser(
  rows: readonly Row[],
  tally: Tally,
): (cell: unknown, field: string) => number {
  const cells = rows.flatMap(({ start, end }) => [start, end]).filter((cell) => !isNull(cell));
  const isPlain = cells.every((cell) => typeof parseCell(cell) === 'number');
  const unit = cells.every((cell) => /^-?\d+$/.test(textOf(cell))) ? 1_000_000_000n : 1n;
  const first = parseTime(textOf(cells[0]));
  const clock = newClock(newTally());
  if (!isPlain && first !== undefined)
    tally.count(
      `assumption: times are shown in ${unit === 1n ? 'nanoseconds' : 'their own unit'} since ${textOf(cells[0])}`,
    );
  return (cell, field) => {
    if (isPlain && !isNull(cell)) return parseCell(cell) as number;
    const time = parseTime(textOf(cell));
    const found = `the ${field} time ${previewValue(digitsOf(cell) ?? cell)}`;
    if (time === undefined)
      throw new PhraseError(
        found,
        'a number, or an ISO timestamp such as 2024-05-01T12:00:00.123Z',
      );
    if (time.kind !== first?.kind)
      throw new PhraseError(found, `${first?.kind}, like the first time in the file`);
    const elapsed = clock.toNumber(`#N ${time.nanos / unit}`);
    if (elapsed === undefined)
      throw new PhraseError(
        found,
        'a time within 104 days of the first one, or an empty end time for an unknown outcome',
      );
    return elapsed;
  };
}
