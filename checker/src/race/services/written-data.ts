/** Reads the tables, Redis keys and files that a run writes, before and after its calls. */

import { readFileSync, readdirSync, statSync } from 'node:fs';
import { join, sep } from 'node:path';
import type { Change, Row } from '../changes.ts';
import { subtract } from '../changes.ts';
import { parseBody } from '../service-results.ts';
import type { Effects } from './effects.ts';
import { bareName } from './effects.ts';
import type { Embedded } from './embedded.ts';
import type { Message } from './host.ts';
import type { DirectorySettings } from './options.ts';
import type { Monitor } from './protocols/protocol.ts';
import type { Server } from './server.ts';

const ROWS_MAX = 5_000;

type Query = (sql: string) => Promise<readonly (readonly unknown[])[]>;

/** A table, key or file. */
interface Source {
  readonly service: string;
  readonly name: string;
  readonly isTable: boolean;
  read(): Promise<readonly Row[]>;
  /** The auto-increment columns, which are known after the first read. */
  idColumns?: readonly string[];
}

function tableSource(service: string, table: string, isMysql: boolean, query: Query): Source {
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

function fileSources({ name: service, path }: DirectorySettings): Source[] {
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

const USER_TABLES = "select oid::regclass::text from pg_class where oid >= 16384 and relkind = 'r'";

export class WrittenData {
  /** Whether later runs record their data. */
  isEnabled = false;
  /** For each table, key or service that could not be read, the reason. */
  readonly unreadable = new Map<string, string>();
  readonly #directories: readonly DirectorySettings[];
  readonly #embedded: readonly Embedded[];
  /** Known tables are read before the calls, which may lock them. */
  readonly #tables = new Map<string, Source>();
  readonly #written = new Map<string, Source>();
  readonly #before = new Map<string, Promise<readonly Row[]>>();
  #isRecording = false;

  constructor(directories: readonly DirectorySettings[], embedded: readonly Embedded[]) {
    this.#directories = directories;
    this.#embedded = embedded;
  }

  async beginCalls(): Promise<void> {
    this.#written.clear();
    this.#before.clear();
    this.#isRecording = this.isEnabled;
    if (!this.isEnabled) return;
    await this.#addWholeServices();
    for (const [id, source] of [...this.#tables, ...this.#written])
      await this.#before.set(id, this.#read(source)).get(id);
  }

  /** Returns a promise if the request must wait until the data that it changes has been read. */
  beforeRequest(
    { content, isUncommitted }: Message,
    effects: Effects,
    server: Server,
  ): Promise<unknown> | null {
    const { monitor, settings } = server;
    const { name: service, protocol } = settings;
    if (monitor === null || content === undefined) {
      if (monitor === null && effects.isWrite) this.unreadable.set(service, 'it uses HTTP');
      return null;
    }
    const sourceOf = (name: string): Source => {
      if ('sql' in content)
        return tableSource(service, name, protocol.name === 'mysql', (sql) => monitor.read([sql]));
      if ('collections' in content)
        return collectionSource(service, name, monitor, content.database());
      return {
        service,
        name,
        isTable: false,
        read: () => readKey(monitor, content.database(), name),
      };
    };
    const reads = effects.written.flatMap((name) => {
      const isTable = !('commands' in content);
      if (isTable && isUncommitted === true)
        this.unreadable.set(bareName(name), 'it is written in a transaction that no call commits');
      const id = `${service} ${'sql' in content ? name.replaceAll(/["`]/g, '').replace(/^public\./, '') : `${content.database()} ${name}`}`;
      const source = this.#tables.get(id) ?? sourceOf(name);
      if (isTable) this.#tables.set(id, source);
      if (!this.#isRecording) return [];
      this.#written.set(id, source);
      if (!this.#before.has(id)) this.#before.set(id, this.#read(source));
      return this.#before.get(id) ?? [];
    });
    return reads.length === 0 ? null : Promise.all(reads);
  }

  /** Returns what the calls have changed, or null if the run did not record that. */
  async readChanges(): Promise<Change[] | null> {
    if (!this.#isRecording) return null;
    await this.#addWholeServices();
    const changes: Change[] = [];
    for (const [id, source] of this.#written) {
      const [before = [], after] = [await this.#before.get(id), await this.#read(source)];
      const { service, name, isTable, idColumns = [] } = source;
      const [added, removed] = [subtract(after, before), subtract(before, after)];
      changes.push({ service, name, isTable, idColumns, added, removed });
    }
    return changes.filter(({ added, removed }) => added.length + removed.length > 0);
  }

  /** Directories and embedded databases belong to the test, so all their data is read. */
  async #addWholeServices(): Promise<void> {
    const add = async (name: string, list: () => Promise<readonly Source[]>): Promise<void> => {
      for (const source of await this.#read({ name, read: list }))
        if (!this.#written.has(`${name} ${source.name}`))
          this.#written.set(`${name} ${source.name}`, source);
    };
    for (const directory of this.#directories)
      await add(directory.name, async () => fileSources(directory));
    for (const { name, query } of this.#embedded)
      await add(name, async () =>
        (await query(USER_TABLES)).map(([table]) => tableSource(name, String(table), false, query)),
      );
  }

  async #read<T>(source: { name: string; read(): Promise<readonly T[]> }): Promise<readonly T[]> {
    try {
      return this.unreadable.has(source.name) ? [] : await source.read();
    } catch (error) {
      this.unreadable.set(source.name, (error as Error).message);
      return [];
    }
  }
}
