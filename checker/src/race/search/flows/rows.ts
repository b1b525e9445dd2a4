/** Estimates from their text which rows requests read, lock and change. No verdict may depend on it. */

import type { Access } from '../../engine/pending-event.ts';

type Row = ReadonlyMap<string, string>;

export interface RowAccess {
  /** The tables, collections, keys or files that the request names. */
  readonly tables: readonly string[];
  /** It is empty if the response shows that nothing has changed. */
  readonly changed: readonly string[];
  /** The values to which the request restricts columns. Without any, it may use every row. */
  readonly row: Row;
  readonly kind: 'read' | 'watch' | 'lock' | 'insert' | 'update';
}

const EXCLUSIVE_LOCK = /\bfor (update|no key)\b|advisory|\bget_lock\b/i;
const NO_CHANGE = /^((UPDATE|DELETE|INSERT 0) 0$|error|no documents|n: 0\b)/;
const SQL_WRITE = /^(insert|update|delete|replace) /i;
const LITERAL = String.raw`"(?:\\.|[^"\\])*"|'[^']*'|-?\d[\d.]*`;
const PARAMETER = new RegExp(`${LITERAL}|[^, ]+`, 'g');
const EQUALITY = new RegExp(String.raw`(\w+)(?: ?= ?|: )(\$\d+|${LITERAL})`, 'g');

const unquote = (value: string): string => value.replaceAll(/["'`]/g, '').trim();

const rowOf = (pairs: readonly string[][]): Row =>
  new Map(pairs.map(([column = '', value = '']) => [column, unquote(value)]));

/** An update may move a row into the range of another request, so an assigned column restricts nothing. */
function equalitiesIn(condition: string, assignments: string): string[][] {
  const assigned: readonly string[] = assignments.match(/\w+(?= ?=|:)/g) ?? [];
  return [...condition.matchAll(EQUALITY)]
    .map((match) => match.slice(1))
    .filter(([column = '']) => !assigned.includes(column));
}

function sqlRow(text: string): Row {
  const [, code = text, list = ''] = /^(.*?) \[(.*)\]$/s.exec(text) ?? [];
  const parameters = list.match(PARAMETER) ?? [];
  let count = 0;
  const sql = code.replaceAll(/["`]/g, '').replaceAll('?', () => `$${++count}`);
  if (/ (or|join|not) (?!null)|.\bselect\b|\), ?\(/i.test(sql)) return new Map();
  const [, columns, cells = ''] = /^insert [^(]*\(([^)]*)\) values ?\(([^)]*)/i.exec(sql) ?? [];
  const [head = '', condition = ''] = sql.split(/ where /i);
  const values = cells.match(PARAMETER) ?? [];
  const inserted = columns?.split(',').map((column, at) => [column.trim(), values[at] ?? '']);
  // An upsert may meet a row that shares only its key, which is usually the first column.
  const pairs = / (conflict|duplicate|ignore)\b/i.test(sql) ? inserted?.slice(0, 1) : inserted;
  const row = new Map<string, string>();
  for (const [column = '', cell = ''] of pairs ?? equalitiesIn(condition, head)) {
    const value = cell.startsWith('$') ? parameters[parseInt(cell.slice(1)) - 1] : cell;
    if (value !== undefined && /^["'\d-]/.test(value)) row.set(column, unquote(value));
  }
  // The whole statement identifies a named lock.
  return !/ from /i.test(sql) && EXCLUSIVE_LOCK.test(sql) ? row.set('', text) : row;
}

function documentRow(text: string): Row {
  const [, filter = '', rest = ''] =
    /\b(?:filter|query|q|match|documents): \[?\{([^{}]*)(.*)/s.exec(text) ?? [];
  const isBatch = /^\w+ \S+ (documents|updates|deletes): .*\}, \{/s.test(text);
  return rowOf(isBatch ? [] : equalitiesIn(filter, rest.split(/\b(?:u|update): /)[1] ?? ''));
}

/** `id` is the ID that the server has generated, which the text of a MySQL response omits. */
export function rowAccess(
  request: string,
  response: string,
  access: Access,
  id?: string,
): RowAccess {
  const { reads, writes, inserts = [] } = access;
  const tables = [...reads, ...writes];
  const isCommand = /^\w+ \S+ \w+: /.test(request);
  const row = isCommand ? documentRow(request) : sqlRow(request);
  const unchanged = { tables, changed: [], row };
  if (request.startsWith('WATCH')) return { ...unchanged, kind: 'watch' };
  // A function, whose tables are unknown, may write.
  if (/^select\b/i.test(request) && !writes.includes('*'))
    return { ...unchanged, kind: EXCLUSIVE_LOCK.test(request) ? 'lock' : 'read' };
  // MySQL adds a count to its OK if it has changed a row.
  const hasMissed = NO_CHANGE.test(response) || (response === 'OK' && SQL_WRITE.test(request));
  if (writes.length === 0 || (hasMissed && !request.includes('upsert: true')))
    return { ...unchanged, kind: 'read' };
  if (inserts.length === 0) return { tables, changed: writes, row, kind: 'update' };
  const generated = rowOf(
    id !== undefined && response.startsWith('OK')
      ? [['id', id]]
      : equalitiesIn(isCommand ? '' : response, ''),
  );
  const inserted = row.size === 0 ? row : new Map([...generated, ...row]);
  return { tables, changed: writes, row: inserted, kind: 'insert' };
}

function overlaps(tables: readonly string[], row: Row, other: RowAccess): boolean {
  return (
    tables.some((x) => other.tables.some((y) => x === y || x === '*' || y === '*')) &&
    [...row].every(([column, value]) => (other.row.get(column) ?? value) === value)
  );
}

/** Returns whether `reader` may see a change of `writer`. */
export const feeds = (writer: RowAccess, reader: RowAccess): boolean =>
  reader.kind !== 'insert' &&
  reader.kind !== 'watch' &&
  overlaps(writer.changed, writer.row, reader);

const takesLock = ({ kind }: RowAccess): boolean => kind === 'lock' || kind === 'update';

/** Returns whether `other` waits for, or aborts, an open transaction that has made the access `held`. */
export function excludes(held: RowAccess, other: RowAccess): boolean {
  if (held.kind === 'watch') return overlaps(other.changed, other.row, held);
  return takesLock(held) && takesLock(other) && overlaps(held.tables, held.row, other);
}
