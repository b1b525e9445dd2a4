/** Estimates which rows requests read, lock and change. No verdict may depend on it. */

import type { Access } from '../../engine/pending-event.ts';
import type { Cell, Content, Row, Summary } from '../../../wire/protocol.ts';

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
const LITERAL = String.raw`'[^']*'|-?\d[\d.]*`;
const CELL = new RegExp(`${LITERAL}|[^, ]+`, 'g');
/** Matches `=`, `= any(`, and `in (` with a list of one value. */
const EQUALS = String.raw` ?= ?(?:any ?\()?| in ?\((?=[^,)]*\))`;
const EQUALITY = new RegExp(String.raw`(\w+)(?:${EQUALS})(\$\d+|${LITERAL})`, 'gi');

const sqlOf = (content?: Content): string =>
  content && 'sql' in content ? content.sql.replaceAll(/\s+/g, ' ').trim() : '';

/** Returns the names of the Redis or MongoDB commands in a request. */
function commandsOf(content?: Content): string[] {
  if (content === undefined || 'sql' in content) return [];
  if ('command' in content) return [content.command];
  return content.commands.map(([name = '']) => name.toLowerCase());
}

/** The effects of a request on the transaction or WATCH of its connection. */
export interface Control {
  readonly begins: boolean;
  readonly rollsBack: boolean;
  readonly endsWatch: boolean;
  readonly takesSnapshot: boolean;
  /** Whether the request does nothing but end a WATCH. */
  readonly isEmpty: boolean;
}

export function controlOf(content?: Content): Control {
  const sql = sqlOf(content);
  const [command, next] = commandsOf(content);
  const starts =
    content !== undefined && 'command' in content && content.startsTransaction === true;
  return {
    begins: starts || command === 'watch' || /^(begin|start transaction)\b/i.test(sql),
    rollsBack: command === 'abortTransaction' || /^(rollback|abort)/i.test(sql),
    endsWatch: command === 'multi' || command === 'unwatch',
    takesSnapshot: starts || /level (repeatable|serializable)/i.test(sql),
    isEmpty: command === 'unwatch' || next === 'exec',
  };
}

/** An update may move a row into the range of another request, so an assigned column restricts nothing. */
function equalitiesIn(condition: string, assignments: string): string[][] {
  const assigned: readonly string[] = assignments.match(/\w+(?= ?=|:)/g) ?? [];
  return [...condition.matchAll(EQUALITY)]
    .map((match) => match.slice(1))
    .filter(([column = '']) => !assigned.includes(column));
}

/** An array fixes a column only if it has one element. */
const scalarOf = (parameter?: Cell): Cell | undefined =>
  parameter?.startsWith('{') ? /^\{"?([^",]*)"?\}$/.exec(parameter)?.[1] : parameter;

function sqlRow(text: string, parameters: readonly Cell[]): Row {
  let count = 0;
  const sql = text.replaceAll(/["`]/g, '').replaceAll('?', () => `$${++count}`);
  if (/ (or|join|not) (?!null)|.\bselect\b|\), ?\(/i.test(sql)) return new Map();
  const [, columns, cells = ''] = /^insert [^(]*\(([^)]*)\) values ?\(([^)]*)/i.exec(sql) ?? [];
  const [head = '', condition = ''] = sql.split(/ where /i);
  const values = cells.match(CELL) ?? [];
  const inserted = columns?.split(',').map((column, at) => [column.trim(), values[at] ?? '']);
  // An upsert may meet a row that shares only its key, which is usually the first column.
  const pairs = / (conflict|duplicate|ignore)\b/i.test(sql) ? inserted?.slice(0, 1) : inserted;
  const row = new Map<string, string>();
  for (const [column = '', cell = ''] of pairs ?? equalitiesIn(condition, head)) {
    const literal = /^['\d-]/.test(cell) ? cell.replaceAll("'", '') : null;
    const value = cell.startsWith('$')
      ? scalarOf(parameters[parseInt(cell.slice(1)) - 1])
      : literal;
    if (typeof value === 'string') row.set(column, value);
  }
  // The whole statement identifies a named lock.
  const isNamedLock = !/ from /i.test(sql) && EXCLUSIVE_LOCK.test(sql);
  return isNamedLock ? row.set('', [text, ...parameters].join()) : row;
}

function rowOf(content?: Content): Row {
  if (content === undefined || 'commands' in content) return new Map();
  if ('sql' in content) return sqlRow(sqlOf(content), content.parameters?.() ?? []);
  return content.row?.() ?? new Map();
}

/** A request without `content`, such as a file operation, may use every row of its tables. */
export function rowAccess(access: Access, content?: Content, response?: Summary): RowAccess {
  const { reads, writes, inserts = [] } = access;
  const tables = [...reads, ...writes];
  const sql = sqlOf(content);
  const row = rowOf(content);
  const unchanged = { tables, changed: [], row };
  if (commandsOf(content)[0] === 'watch') return { ...unchanged, kind: 'watch' };
  // A function, whose tables are unknown, may write.
  if (/^select\b/i.test(sql) && !writes.includes('*'))
    return { ...unchanged, kind: EXCLUSIVE_LOCK.test(sql) ? 'lock' : 'read' };
  if (writes.length === 0 || response?.isUnchanged) return { ...unchanged, kind: 'read' };
  if (inserts.length === 0) return { tables, changed: writes, row, kind: 'update' };
  const inserted = row.size === 0 ? row : new Map([...(response?.row ?? []), ...row]);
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

export const takesLock = ({ kind }: RowAccess): boolean => kind === 'lock' || kind === 'update';

/** Returns whether `other` waits for, or aborts, an open transaction that has made the access `held`. */
export function excludes(held: RowAccess, other: RowAccess): boolean {
  if (held.kind === 'watch') return overlaps(other.changed, other.row, held);
  return takesLock(held) && takesLock(other) && overlaps(held.tables, held.row, other);
}
