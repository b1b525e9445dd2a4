/** Reads a table, a collection, a Redis key or a file as a list of rows. */

import { readFileSync, readdirSync, statSync } from 'node:fs';
import { join, sep } from 'node:path';
import type { Row } from '../engine/changes.ts';
import { parseBody } from '../libraries/service-results.ts';
import { bareName } from './effects.ts';
import type { DirectorySettings, ServerSettings } from './options.ts';
import type { Content, Monitor } from '../../wire/protocol.ts';

const ROWS_MAX = 5_000;

type Query = (sql: string) => Promise<readonly (readonly unknown[])[]>;

/** A table, key or file. */
export interface Source {
  readonly service: string;
  readonly name: string;
  readonly isTable: boolean;
  read(): Promise<readonly Row[]>;
  /** The auto-increment columns, which are known after the first read. */
  idColumns?: readonly string[];
}

export function tableSource(
  service: string,
  table: string,
  isMysql: boolean,
  query: Query,
): Source {
  const describe = isMysql
    ? `show columns from ${table}`
    : `select attname, case when attidentity <> '' or pg_get_expr(adbin, adrelid) like '%nextval(%'
        then 'auto_increment' end from pg_attribute
        left join pg_attrdef on (adrelid, adnum) = (attrelid, attnum)
        where attrelid = '${table.replaceAll("'", "''")}'::regclass and attnum > 0 and not attisdropped order by attnum`;
  let columns: Awaited<ReturnType<Query>> | undefined;
  return {
    service,
    name: bareName(table),
    isTable: true,
    async read() {
      columns ??= await query(describe);
      const names = columns.map(([name]) => String(name));
      this.idColumns = names.filter((_, index) => columns?.[index]?.at(-1) === 'auto_increment');
      const rows = await query(`select * from ${table} limit ${ROWS_MAX + 1}`);
      if (rows.length > ROWS_MAX) throw new Error(`it has more than ${ROWS_MAX} rows`);
      return rows.map((row) => Object.fromEntries(names.map((name, at) => [name, parse(row[at])])));
    },
  };
}

const OBJECT_ID = /^[\da-f]{24}$/;

function collectionSource(
  service: string,
  name: string,
  monitor: Monitor,
  database: string,
): Source {
  return {
    service,
    name,
    isTable: true,
    async read() {
      const texts = await monitor.read([name, `${ROWS_MAX + 1}`], database);
      if (texts.length > ROWS_MAX) throw new Error(`it has more than ${ROWS_MAX} documents`);
      const rows = texts.map(([text]) => parseBody(text) as Row);
      if (rows.some(({ _id }) => OBJECT_ID.test(String(_id)))) this.idColumns = ['_id'];
      return rows;
    },
  };
}

const parse = (cell: unknown): unknown =>
  typeof cell === 'string' && /^\s*[[{]/.test(cell) ? parseBody(cell) : cell;

const REDIS_READS: Readonly<Record<string, readonly [command: string, ...args: string[]]>> = {
  string: ['get'],
  hash: ['hgetall'],
  list: ['lrange', '0', '-1'],
  set: ['smembers'],
  zset: ['zrange', '0', '-1', 'withscores'],
  stream: ['xlen'],
};

async function readKey(monitor: Monitor, database: string, key: string): Promise<Row[]> {
  // Most keys are strings, which need no second round trip.
  const text = await monitor.read(['get', key], database).then(
    ([row]) => row?.[0],
    () => undefined,
  );
  if (text !== undefined) return text === null ? [] : [{ value: parse(text) }];
  const type = String(await monitor.read(['type', key], database));
  if (type === 'none') return [];
  const [command, ...args] = REDIS_READS[type] ?? [];
  if (command === undefined) throw new Error(`it has the type ${type}`);
  const cells = ((await monitor.read([command, key, ...args], database))[0] ?? []).map(parse);
  const pairs = cells.flatMap((cell, at) => (at % 2 === 0 ? [[cell, cells[at + 1]]] : []));
  if (type === 'hash') return [Object.fromEntries(pairs) as Row];
  if (type === 'zset') return pairs.map(([value, score]) => ({ value, score }));
  // Like the rows of a table, the items of a list are compared in any order.
  return cells.map((value) => ({ value }));
}

export function fileSources({ name: service, path }: DirectorySettings): Source[] {
  const isFile = (name: string): boolean =>
    statSync(join(path, name), { throwIfNoEntry: false })?.isFile() === true;
  const read = (name: string): Row[] => {
    const value = parse(readFileSync(join(path, name), 'latin1'));
    const items = typeof value === 'string' ? value.split('\n').map(parse) : [value].flat();
    return items.map((item) => ({ value: item }));
  };
  return readdirSync(path, { recursive: true, encoding: 'utf8' })
    .filter(isFile)
    .map((name) => ({
      service,
      name: name.replaceAll(sep, '/'),
      isTable: false,
      read: async () => (isFile(name) ? read(name) : []),
    }));
}

/** Returns the table, collection or key that a request with this content calls `name`. */
export function serverSource(
  { name: service, protocol }: ServerSettings,
  monitor: Monitor,
  content: Content,
  name: string,
): Source {
  if ('sql' in content)
    return tableSource(service, name, protocol.name === 'mysql', (sql) => monitor.read([sql]));
  if ('collections' in content) return collectionSource(service, name, monitor, content.database());
  return { service, name, isTable: false, read: () => readKey(monitor, content.database(), name) };
}
