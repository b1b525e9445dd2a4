/**
 * Splits a CSV or JSON table into rows, and maps its column names to the fields of an operation.
 *
 * Source: RFC 4180 for CSV, and Porcupine's `Operation` type for the nested `Input` and `Output`.
 */

import { readJson } from '../../text/json-parser.ts';
import type { Edn } from '../syntax/edn.ts';
import { errorAt } from '../format-error.ts';
import type { Source } from '../format-error.ts';
import type { Tally } from '../history-file.ts';
import { streamEvents } from '../jepsen/json.ts';
import { isMap } from '../syntax/json-stream.ts';
import { nonBlankLines } from '../syntax/lines.ts';
import { newRoleCache } from '../outcomes/reports.ts';
import type { RoleCache } from '../outcomes/reports.ts';
import type { Report } from '../outcomes/spellings.ts';
import { headOf, windowOf } from '../syntax/streamed-source.ts';
import { addColumns } from './columns.ts';
import type { Column, ColumnFindings, ColumnOptions } from './columns.ts';
import type { TextWindow } from '../syntax/text-window.ts';
import { detach } from '../syntax/text-window.ts';

/** The names of each field, in lowercase and without punctuation. */
const NAMES = {
  process: 'process processid pid client clientid thread threadid worker workerid session',
  op: 'op operation f function method action command cmd kind opname optype operationtype',
  type: 'type',
  key: 'key k',
  value: 'value val v data amount delta element',
  input: 'input in arg args argument arguments request',
  output: 'output out result response returnvalue retval returned',
  from: 'from old oldvalue expected',
  to: 'to new newvalue',
  start: 'start call invoke invoked invocation begin started called',
  end: 'end return ret finish finished complete completed completion stop ended',
};
type Field = keyof typeof NAMES;
const FIELDS = new Map(
  Object.entries(NAMES).flatMap(([field, names]) =>
    names.split(' ').map((name) => [name, field as Field]),
  ),
);
const TIME_COLUMN = new RegExp(
  `^(?:(${NAMES.start})|${NAMES.end} response returned)(?:timestamp|time|ts|at)?([num]?s|nanos|micros|millis)?$`.replaceAll(
    ' ',
    '|',
  ),
);
const UNITS: Readonly<Record<string, string>> = { nanos: 'ns', micros: 'us', millis: 'ms' };

const normalize = (column: string): string =>
  column
    .toLowerCase()
    .replace(/[µμ]/g, 'u')
    .replace(/[^a-z]/g, '');

function fieldOf(column: string): Field | undefined {
  const time = TIME_COLUMN.exec(normalize(column));
  return FIELDS.get(normalize(column)) ?? (time === null ? undefined : time[1] ? 'start' : 'end');
}

/** A log may have these beside the real client and end time, so they yield to another column. */
const YIELDS = /^(?:pid|responsetime.*)$/;

/** Throws `FormatError` if the names of the time columns state different units. */
function rejectMixedUnits(source: Source, columns: Iterable<string>): void {
  const columnByUnit = new Map<string, string>();
  for (const column of columns) {
    const unit = TIME_COLUMN.exec(normalize(column))?.[2];
    if (unit !== undefined) columnByUnit.set(UNITS[unit] ?? unit, `"${column.slice(0, 40)}"`);
  }
  if (columnByUnit.size < 2) return;
  const found = `times in different units, ${[...columnByUnit.values()].join(' and ')}`;
  throw errorAt(source, 0, found, 'one unit. Convert the times, and rename the column.');
}

/** The cells of one operation, and its offset in the text. CSV cells are strings. */
export type Row = { [F in Field]?: unknown } & {
  readonly at: number;
  reports?: Report[];
  ignored?: Map<string, Edn>;
};

const ETCD_REQUEST = /"type"\s*:\s*"(?:range|txn|lease\w+|defragment|compact)"/i;

/** Whether the start of a file is JSON with a start or end time, and not a list of events. */
export function looksLikeJsonRows(head: string): boolean {
  if (!/^\s*(?:\[\s*)?\{\s*"/.test(head) || /"type"\s*:\s*":?invoke"/i.test(head)) return false;
  if (/^\s*\{/.test(head) && /"clientid"/i.test(head) && ETCD_REQUEST.test(head)) return false;
  const fields = Array.from(head.matchAll(/"([\w -]{1,40})"\s*:/g), ([, name = '']) =>
    fieldOf(name),
  );
  return fields.includes('start') || fields.includes('end');
}

const isHeader = (cells: readonly string[]): boolean =>
  !cells.some(isNumeric) && cells.filter(fieldOf).length >= 2;

const isNumeric = (cell: string): boolean => /^\s*-?\d/.test(cell);

/** Whether a row may be an operation, and so must not be skipped as a title or a comment. */
const mayBeOperation = (cells: readonly string[]): boolean =>
  cells.filter((cell) => cell.trim() !== '').length >= 3 &&
  cells.some((cell) => /^\s*-?\d[\d\s.,:TZ+-]*$/.test(cell));

const COMMENT = /^[\s"]*(?:#(?!\d)|\/\/)/;
const SKIPPED_ROWS = 'rows with a title or a comment, skipped';
const TITLE_ROWS_MAX = 100;
/** The fewest columns of a table without a header. */
const COLUMNS_MIN = 5;

interface Line {
  readonly at: number;
  readonly delimiter: string;
  readonly cells: readonly string[];
}

/** Splits the first lines, each at the delimiter that a `sep=` line names or that gives the most cells. */
function splitFirstLines(text: string): Line[] {
  const lines: Line[] = [];
  let delimiters = [',', ';', '\t', '|'];
  for (const { at, line } of nonBlankLines({ name: '', text })) {
    const [, declared] = /^\ufeff?"?sep=([,;:|\t])/i.exec(text.slice(at, at + 8)) ?? [];
    if (declared !== undefined) {
      delimiters = [declared];
      continue;
    }
    const bare = line.replace(/"[^"]*"/g, (cell) => cell.replace(/[,;|\t"]/g, ''));
    const splits = delimiters.map((delimiter) => ({ at, delimiter, cells: bare.split(delimiter) }));
    // In a line that another delimiter splits into a whole row, `|` belongs to a value.
    const widest = splits.reduce((best, next) =>
      next.cells.length > best.cells.length &&
      (next.delimiter !== '|' || best.cells.length < COLUMNS_MIN)
        ? next
        : best,
    );
    if (lines.push(widest) > TITLE_ROWS_MAX) break;
  }
  return lines;
}

/** Returns the header, or else the first row if it ends with timestamps, and the lines above it. */
function findTable(text: string): { first: Line; titles: readonly Line[] } | undefined {
  const lines = splitFirstLines(text);
  const score = ({ cells }: Line): number =>
    new Set(cells.map(fieldOf).filter(Boolean)).size - (COMMENT.test(cells[0] ?? '') ? 0.5 : 0);
  const [header] = lines.filter(({ cells }) => isHeader(cells)).sort((a, b) => score(b) - score(a));
  const first =
    header ??
    lines.find(
      ({ cells }) =>
        !COMMENT.test(cells[0] ?? '') || (cells.length >= COLUMNS_MIN && mayBeOperation(cells)),
    );
  if (
    first === undefined ||
    (!header && (first.cells.length < 4 || !first.cells.slice(-2).some(isNumeric)))
  )
    return undefined;
  return { first, titles: lines.slice(0, lines.indexOf(first)) };
}

/** Whether the start of a file has a CSV header, or a row that ends with timestamps. */
export function looksLikeCsv(head: string): boolean {
  const table = /^\s*[[{(]/.test(head) ? undefined : findTable(head);
  // The names in a JSON object below a title would pass for a header.
  return table !== undefined && !/^\s*\[?\s*\{\s*"/.test(head.slice(table.first.at));
}

/** A shorter cell cannot be nested too deeply. */
const NESTED_LENGTH_MIN = 2000;

/** A cell that is not JSON stays text, but deeply nested JSON would overflow the stack. */
function rejectDeepJson({ part, cursor }: TextWindow, text: string): void {
  const json = readJson(text, { isCheckOnly: true });
  if ('expected' in json && json.expected.startsWith('nesting'))
    throw errorAt(part, cursor, 'a cell that is nested too deeply', json.expected);
}

function* splitRows(
  window: TextWindow,
  start: number,
  delimiter: string,
): Generator<readonly [at: number, cells: string[]]> {
  const quoted = ' *"([^"]*(?:""[^"]*)*)"';
  const unquoted = `(?! *")[^${delimiter}\\r\\n]*`;
  const cell = new RegExp(`(?:${quoted} *|(${unquoted}))([${delimiter}]|\\r\\n?|\\n|$)`, 'y');
  let cells: string[] = [];
  let malformedAt = -1;
  const splitRow = (text: string, from: number): number => {
    cells = [];
    malformedAt = -1;
    cell.lastIndex = from;
    for (let end = delimiter; end === delimiter;) {
      const offset = cell.lastIndex;
      const match = cell.exec(text);
      if (match === null) {
        malformedAt = offset;
        // More text can only help if the quote is still open.
        return new RegExp(`^${quoted}[^"]`).test(text.slice(offset)) ? offset : -1;
      }
      cells.push(match[1]?.replaceAll('""', '"') ?? match[2]?.trim() ?? '');
      end = match[3] ?? '';
    }
    return cell.lastIndex;
  };
  window.cursor = window.reach(() => start);
  while (window.cursor < window.part.text.length) {
    const end = window.reach(splitRow);
    if (malformedAt >= 0)
      throw errorAt(
        window.part,
        malformedAt,
        'a malformed quoted field',
        'a closing quote at the end of the field, and "" for a quote inside it',
      );
    for (const text of cells) if (text.length > NESTED_LENGTH_MIN) rejectDeepJson(window, text);
    yield [window.offset + window.cursor, cells.map(detach)];
    window.cursor = end;
  }
}

function* splitCsv(
  source: Source,
  tally: Tally,
): Generator<readonly [at: number, cells: string[]]> {
  const text = headOf(source);
  const table = findTable(text);
  if (table === undefined)
    throw errorAt(source, 0, 'no table', 'a header row such as process,op,key,value,start,end');
  const {
    delimiter,
    at: start,
    cells: { length: width },
  } = table.first;
  for (const { at, cells } of table.titles) {
    const hasTimes = cells.filter(isNumeric).length >= 2 && !COMMENT.test(cells[0] ?? '');
    if ((cells.length === width || hasTimes) && mayBeOperation(cells))
      throw errorAt(
        source,
        at,
        'a row above the header that may be an operation',
        'the header first. Move or remove the row.',
      );
    tally.count(SKIPPED_ROWS);
  }
  const from = start + Number(text.startsWith('\ufeff', start));
  for (const [at, cells] of windowOf(source).read((window) => splitRows(window, from, delimiter))) {
    if (
      at > start + 1 &&
      COMMENT.test(cells[0] ?? '') &&
      !mayBeOperation(cells) &&
      !/[\r\n]/.test(cells.join())
    )
      tally.count(SKIPPED_ROWS);
    else if (cells.some((value) => value !== '')) yield [at, cells];
  }
}

/** The columns of a CSV file without a header, by their number. */
const DEFAULT_COLUMNS: Readonly<Record<number, readonly string[]>> = {
  5: ['process', 'op', 'value', 'start', 'end'],
  6: ['process', 'op', 'key', 'value', 'start', 'end'],
  7: ['process', 'op', 'key', 'input', 'output', 'start', 'end'],
};

type Cells = readonly (readonly [column: string, value: unknown])[];

function* csvCells(source: Source, tally: Tally): Generator<readonly [at: number, cells: Cells]> {
  let columns: readonly string[] | undefined;
  for (const [at, cells] of splitCsv(source, tally)) {
    if (columns === undefined && isHeader(cells)) {
      columns = cells;
      continue;
    }
    columns ??= DEFAULT_COLUMNS[cells.length];
    if (columns?.length !== cells.length) {
      const expected = columns
        ? `${columns.length} fields (${columns.join(', ').slice(0, 100)}). Quote a field that contains the delimiter.`
        : 'a header row such as process,op,key,value,start,end';
      throw errorAt(source, at, `a row with ${cells.length} fields`, expected);
    }
    yield [at, columns.map((column, index) => [column, cells[index]])];
  }
}

/** Lifts the fields of a nested request or response into the row. */
function flatten([column, value]: Cells[number], roleOf: RoleCache): Cells {
  if (!isMap(value)) return [[column, value]];
  const field = fieldOf(column);
  const entries = Object.entries(value);
  const fields = entries.map(([name]) => (normalize(name) === 'message' ? 'value' : fieldOf(name)));
  if (field === 'input' && fields.some((name) => name === 'op' || name === 'type')) return entries;
  if (field !== 'output') return [[column, value]];
  const isKnown = entries.map(
    ([name], index) =>
      fields[index] === 'value' || fields[index] === 'output' || roleOf(name) !== null,
  );
  if (entries.length > 0 && !isKnown.includes(true)) return [[column, value]];
  const lifted = entries.map(([name, cell], index): Cells[number] => {
    if (fields[index] === 'value') return ['output', cell];
    return [isKnown[index] ? name : `${column}.${name}`, cell];
  });
  return lifted.some(([name]) => fieldOf(name) === 'output')
    ? lifted
    : [...lifted, ['output', null]];
}

function* jsonCells(
  source: Source,
  roleOf: RoleCache,
  tally: Tally,
): Generator<readonly [at: number, cells: Cells]> {
  const window = windowOf(source);
  window.skip(/\ufeff+/y);
  for (const [at, row] of window.read(() => streamEvents(window, tally))) {
    if (!isMap(row))
      throw errorAt(source, at, 'a row that is not an object', 'an object for each operation');
    yield [at, Object.entries(row).flatMap((cell) => flatten(cell, roleOf))];
  }
}

const yieldsToAnother = (column: string, cells: Cells): boolean =>
  YIELDS.test(normalize(column)) &&
  cells.some(([other]) => !YIELDS.test(normalize(other)) && fieldOf(other) === fieldOf(column));

/** Parses the rows of a table. Throws `FormatError` for invalid syntax or ambiguous columns. */
export function readRows(
  source: Source,
  isJson: boolean,
  tally: Tally,
  options: ColumnOptions,
): ColumnFindings & { rows: Row[] } {
  const fields = new Map<string, Field | undefined>();
  const others = new Map<string, Column>();
  const rows = Array.from(
    isJson ? jsonCells(source, newRoleCache(), tally) : csvCells(source, tally),
    ([at, cells], index) => {
      const row: Row = { at };
      for (const [column, value] of cells) {
        if (!fields.has(column))
          fields.set(
            column,
            (column !== 'key' && options.key?.includes(column)) || yieldsToAnother(column, cells)
              ? undefined
              : fieldOf(column),
          );
        const field = fields.get(column);
        if (field === undefined) {
          const other = others.get(column) ?? [];
          // Columns with the same name are the parts of one list.
          other[index] = index in other ? [other[index], value] : value;
          others.set(column, other);
        } else if (field in row)
          throw errorAt(
            source,
            at,
            `a second column for the ${field}, "${column.slice(0, 40)}"`,
            'only one. Rename or remove the other.',
          );
        else row[field] = value;
      }
      return row;
    },
  );
  rejectMixedUnits(
    source,
    [...fields.keys()].filter((column) => !others.has(column)),
  );
  return { rows, ...addColumns(rows, others, options, tally) };
}
