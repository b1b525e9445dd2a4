// Gives PostgreSQL virtual timestamps on a machine without faketime. `now()` and its relatives are
// replaced by functions that read a file. Keywords such as CURRENT_TIMESTAMP cannot be replaced in the
// server, so they are rewritten as calls. Timeouts still follow the real clock.

import type { LockInspector } from '#wire';
import { encodeMessage } from '#wire';

/** The length of a timestamp in a clock file. A session's file has two: its statement's and its transaction's. */
const TIMESTAMP_BYTES = 26;

const readFile = (path: string, nth: number): string =>
  `pg_read_file(${path}, ${String(nth * TIMESTAMP_BYTES)}, ${String(TIMESTAMP_BYTES)}, true)`;
const SERVER_TIME = readFile("'../clock'", 0);
const sessionTime = (nth: number): string =>
  `coalesce(${readFile("'clock-' || pg_backend_pid()", nth)}, ${SERVER_TIME})`;

const FUNCTIONS = {
  now: ['stable', sessionTime(1)],
  transaction_timestamp: ['stable', sessionTime(1)],
  statement_timestamp: ['stable', sessionTime(0)],
  clock_timestamp: ['volatile', SERVER_TIME],
} as const;

const KEYWORD_TYPES = {
  current_timestamp: 'timestamptz',
  localtimestamp: 'timestamp',
  current_time: 'timetz',
  localtime: 'time',
  current_date: 'date',
} as const;

/** This must precede the migrations, because a default or a view keeps the function that it first found. */
export const REPLACE_CLOCK = [
  ...Object.entries(FUNCTIONS).map(
    ([name, [volatility, text]]) => `alter function pg_catalog.${name} rename to real_${name};
      create function pg_catalog.${name}() returns timestamptz language sql ${volatility}
      security definer as $$ select (${text} || 'Z')::timestamptz $$`,
  ),
  // Each function has the name of its keyword, so that a result's column keeps its name.
  ...Object.entries(KEYWORD_TYPES).map(
    ([name, type]) => `create function pg_catalog."${name}"(int = 6) returns ${type} language sql
      stable as $$ select pg_catalog.timestamptz(now(), $1)::${type} $$`,
  ),
].join(';');

const KEYWORD = Object.keys(KEYWORD_TYPES).join('|');

/** Strings, quoted names, comments and column labels, in which a keyword has no meaning. */
const INERT =
  /\be'(?:[^'\\]|\\[^]|'')*'|'[^']*'|"[^"]*"|(\$(?:[a-z_]\w*)?\$)[^]*?\1|--.*|\/\*[^]*?\*\/|(?:\bas\s+|\.)\w+\b(?!')/;
const TOKEN = new RegExp(`${INERT.source}|\\b(${KEYWORD})\\b(\\s*\\()?`, 'gi');

export const rewriteKeywords = (sql: string): string =>
  sql.replace(TOKEN, (token, _, keyword?: string, parenthesis = '()') =>
    keyword === undefined ? token : `"${keyword.toLowerCase()}"${String(parenthesis)}`,
  );

const REPLACED_CALL = new RegExp(
  `(?:\\b(?:${Object.keys(FUNCTIONS).join('|')})|"(?:${KEYWORD})")\\s*\\(`,
  'gi',
);

/** Removes the calls that follow virtual time, so that only uses of the real clock remain. */
export const withoutReplacedCalls = (sql: string): string => sql.replace(REPLACED_CALL, '(');

/** Rewrites the statements in the Query and Parse messages of a request. */
export function rewriteRequest(bytes: Buffer): Buffer {
  const messages: Buffer[] = [];
  for (let at = 0; at < bytes.length;) {
    const message = bytes.subarray(at, (at += 1 + bytes.readInt32BE(at + 1)));
    const type = message.toString('latin1', 0, 1);
    const field = 'QP'.indexOf(type);
    const parts = message.toString('latin1', 5).split('\0');
    if (field >= 0) parts[field] = rewriteKeywords(parts[field] ?? '');
    messages.push(encodeMessage(type, Buffer.from(parts.join('\0'), 'latin1')));
  }
  return Buffer.concat(messages);
}

const DEFAULTS = `select adrelid::regclass, quote_ident(attname), pg_get_expr(adbin, adrelid),
    relkind = 'r' and atttypid::regtype::text ~ '^(date|timestamp.*zone)$'
  from pg_attrdef join pg_attribute on (attrelid, attnum) = (adrelid, adnum)
  join pg_class on pg_class.oid = adrelid`;

const ROUTINES = `select pg_get_functiondef(pg_proc.oid), prosrc from pg_proc
  join pg_language on pg_language.oid = prolang
  where pg_proc.oid >= 16384 and lanname in ('sql', 'plpgsql')`;

/** Rewrites the keywords in the column defaults and the functions that `setup` has created. */
export async function rewriteSchema(inspector: LockInspector): Promise<void> {
  const read = async (sql: string): Promise<string[][]> =>
    (await inspector.read([sql])).map((row) => row.map(String));
  for (const [table = '', column = '', value = '', hasDates] of await read(DEFAULTS)) {
    if (rewriteKeywords(value) === value) continue;
    await read(`alter table only ${table} alter ${column} set default ${rewriteKeywords(value)}`);
    // The rows of `setup` got the real time, which lies in the future of every simulation.
    if (hasDates === 't')
      await read(`set local session_replication_role = replica;
        update only ${table} set ${column} = default where ${column}
        between (${value}) - interval '6 min' and (${value}) + interval '1 s'`);
  }
  for (const [definition = '', body = ''] of await read(ROUTINES))
    if (rewriteKeywords(body) !== body) await read(definition.replace(body, rewriteKeywords));
}
