/** Limits the length and width of the messages in reports. */

import { inspect } from 'node:util';

const LENGTH_MAX = 320;
const LINE_WIDTH = 54;

const NAME = '(?:"[^"]+"|`[^`]+`|\\w+)';
const COLUMN = `${NAME}(?:\\.${NAME})*(?:::\\w+)?(?: as ${NAME})?`;
/** Matches a list of plain columns. An expression, such as a count, may be the point of a statement. */
const COLUMN_LIST = new RegExp(
  `(?<=\\b(?:select|distinct|returning) )${COLUMN}(?:, ?${COLUMN})+(?= from\\b| \\[|[,;)]|$)`,
  'gi',
);
const COLUMN_LIST_LENGTH_MAX = 40;

const CACHE = { entries: 200, textLength: 10_000 } as const;

/** A program sends the same few statements thousands of times. `convert` must be pure. */
export function withCache<T>(convert: (text: string) => T): (text: string) => T {
  const cache = new Map<string, T>();
  return (text) => {
    const known = cache.get(text);
    if (known !== undefined) return known;
    if (cache.size >= CACHE.entries) cache.clear();
    const result = convert(text);
    if (text.length <= CACHE.textLength) cache.set(text, result);
    return result;
  };
}

/** A single space needs no replacement, and matching each one would be slow. */
const GAP = /[\p{Cc}\s]{2,}|\p{Cc}|[^\S ]/gu;

/** Control characters become spaces, so that data cannot affect a terminal. */
export const toOneLine = (text: string): string => text.replaceAll(GAP, ' ').trim();

/** Cuts the middle out of a long text. */
export const shorten = (text: string, length = LENGTH_MAX): string =>
  text.length > length ? `${text.slice(0, length / 2)}…${text.slice(1 - length / 2)}` : text;

/** Shortens an SQL statement, but keeps everything from its first WHERE on, including its parameters. */
export function foldStatement(sql: string): string {
  const text = sql
    .replaceAll(COLUMN_LIST, (list) => (list.length > COLUMN_LIST_LENGTH_MAX ? '…' : list))
    .replaceAll('"public".', '');
  const where = text.search(/\bwhere\b|$/i);
  return shorten(text.slice(0, where)) + text.slice(where);
}

/** Formats the statement and parameters of a call to an embedded database. Returns null for other arguments. */
export function formatQuery([sql, ...rest]: readonly unknown[]): string | null {
  if (typeof sql !== 'string' || !/^\s*(select|insert|update|delete|with)\s/i.test(sql))
    return null;
  const options = { breakLength: Infinity, compact: true, maxArrayLength: null };
  return foldStatement(toOneLine([sql, ...rest.map((each) => inspect(each, options))].join(' ')));
}

/** Breaks one line of text into several, and indents all but the first. */
export const wrap = (text: string, width = LINE_WIDTH): string =>
  (text.match(new RegExp(`\\S.{0,${width - 1}}(?= |$)|\\S{${width}}`, 'gu')) ?? []).join('\n  ');
