/**
 * Asks MySQL which tables a request wrote, by comparing their checksums around it. Checksums do not name
 * the writer, so a table must change with the statement repeatedly, and never while the test is paused.
 */

import { quoteName } from '../../../wire/mysql-monitor.ts';
import type { Sql } from '../../../wire/protocol.ts';
import { sleepRealTime } from '../../engine/event-loop.ts';
import { realNow } from '../../engine/real-calls.ts';
import type { Cells, Select, Statement } from './sql.ts';
import { SqlStore, Table, WRITE_VERBS } from './sql.ts';
import type { Source, Watch } from './store.ts';
import { ROWS_MAX, WATCHES_MAX, getOrCreate } from './store.ts';

const SYSTEM_SCHEMAS = "('information_schema', 'performance_schema', 'sys', 'mysql')";

const CATALOG = `select routine_name, routine_definition, 'routine' from information_schema.routines
    where routine_schema not in ${SYSTEM_SCHEMAS}
  union all select event_object_table, action_statement, 'table' from information_schema.triggers
    where trigger_schema not in ${SYSTEM_SCHEMAS}
  union all select referenced_table_name, '', 'table' from information_schema.referential_constraints
    where constraint_schema not in ${SYSTEM_SCHEMAS} and concat(update_rule, delete_rule) regexp 'CASCADE|SET'`;

const TABLES = `select table_schema, table_name, table_rows from information_schema.tables
  where table_type not like '%VIEW' and table_type <> 'SEQUENCE' and table_schema not in ${SYSTEM_SCHEMAS} order by 1, 2`;

const MAY_LIST = `privilege_type = 'TRIGGER' and replace(grantee, '''', '') = current_user()`;
/** The catalog omits the triggers of these databases. */
const OPAQUE_SCHEMAS = `select schema_name from information_schema.schemata
  where not exists (select 1 from information_schema.user_privileges where ${MAY_LIST})
    and not exists (select 1 from information_schema.schema_privileges where ${MAY_LIST} and schema_name like table_schema)`;

/** A table must change with a statement in this many consecutive runs. Each of them repeats the first. */
const SIGHTINGS = 4;
/** The pause after a sighting lasts `factor` times as long as the request. */
const PAUSE = { factor: 20, msMax: 300 } as const;
/** A checksum reads the whole table. */
const CHECKSUM_ROWS_MAX = 10 * ROWS_MAX;

const quoteText = (text: string): string => `_utf8mb4 x'${Buffer.from(text).toString('hex')}'`;

class MysqlTable extends Table {
  readonly schema: string;
  isLarge = false;
  /** Whether it has changed while the test was paused, or often without repeating that. */
  hasOtherWriters = false;
  /** For each statement, the runs in which the table changed with it. */
  readonly sightings = new Map<Statement, number[]>();

  constructor(schema: string, name: string, select: Select) {
    super(`${quoteName(schema)}.${quoteName(name)}`, name, select);
    this.schema = schema;
  }

  get #where(): string {
    return `where table_schema = ${quoteText(this.schema)} and table_name = ${quoteText(this.name)}`;
  }

  protected readCells(): Promise<Cells> {
    return this.select(`select * from ${this.id} limit ${ROWS_MAX + 1}`);
  }

  protected describe(): Promise<Cells> {
    return this.select(`select column_name, nullif(extra like '%auto_increment%', 0),
        (select min(referenced_table_name) from information_schema.key_column_usage
          ${this.#where} and column_name = c.column_name),
        nullif(lower(column_default) like '%connection_id(%' or exists (select 1 from information_schema.triggers
          where trigger_schema = ${quoteText(this.schema)} and lower(action_statement) like '%connection_id(%'
            and instr(concat(event_object_table, action_statement), ${quoteText(this.name)})), 0)
      from information_schema.columns c ${this.#where} and extra not like '%invisible%' order by ordinal_position`);
  }

  async skipIds(count: number): Promise<void> {
    const definition = String(await this.select(`show create table ${this.id}`));
    const next = BigInt(/^\).* AUTO_INCREMENT=(\d+)/m.exec(definition)?.[1] ?? 1);
    if (definition.includes(' AUTO_INCREMENT'))
      await this.select(`alter table ${this.id} auto_increment = ${next + BigInt(count)}`);
  }
}

export class MysqlStore extends SqlStore {
  protected readonly catalogQuery = CATALOG;
  readonly #tables = new Map<string, MysqlTable>();
  #opaqueSchemas: readonly unknown[] = [];
  #run = 0;

  override async load(): Promise<void> {
    for (const [schema, name, rows] of await this.select(TABLES))
      this.#tableOf(String(schema), String(name)).isLarge = Number(rows) > CHECKSUM_ROWS_MAX;
    await super.load();
    this.#opaqueSchemas = (await this.select(OPAQUE_SCHEMAS)).flat();
  }

  async beginCalls(): Promise<Source[]> {
    this.#run++;
    return [];
  }

  #tableOf(schema: string, name: string): MysqlTable {
    return getOrCreate(
      this.#tables,
      `${schema}.${name}`,
      () => new MysqlTable(schema, name, this.select),
    );
  }

  protected async findTable(path: string, { database }: Sql): Promise<Source | undefined> {
    const [name = '', schema = database?.() ?? ''] = path
      .replaceAll(/["`]/g, '')
      .split('.')
      .reverse();
    const where = `and table_schema = ${quoteText(schema)} and table_name = ${quoteText(name)} order by`;
    const [row] = await this.select(TABLES.replace('order by', where));
    return row && this.#tableOf(String(row[0]), String(row[1]));
  }

  watch(content: Sql, isConcurrent: boolean): Watch | null {
    const statement = this.statementOf(content);
    const { words, tables, effects } = statement;
    if (isConcurrent || !(statement.isIndirect || WRITE_VERBS.some((verb) => words.has(verb))))
      return null;
    const mayHaveTriggers = [...tables].some(
      (table) => table instanceof MysqlTable && this.#opaqueSchemas.includes(table.schema),
    );
    if (mayHaveTriggers)
      this.recording.untraced.set(
        this.service,
        'its user lacks the TRIGGER privilege, which shows the tables that triggers write',
      );
    if (!this.needsWatch(statement) && !(mayHaveTriggers && statement.watchCount < WATCHES_MAX))
      return null;
    const isNamed = ({ name }: Table): boolean => words.has(name.toLowerCase());
    return async (session, send) => {
      const others = [...this.#tables.values()].filter(
        (table) =>
          !tables.has(table) &&
          (table.schema === content.database?.() || words.has(table.schema.toLowerCase())),
      );
      // An update can write any of the tables that it joins.
      statement.isIndirect ||= effects.isWrite && others.some(isNamed);
      const candidates = others.filter(
        ({ isLarge, hasOtherWriters }) => !isLarge && !hasOtherWriters,
      );
      for (const { name, isLarge } of statement.isIndirect
        ? others.filter((each) => !candidates.includes(each))
        : [])
        this.recording.untraced.set(
          name,
          isLarge ? `it has more than ${CHECKSUM_ROWS_MAX} rows` : 'other code writes it too',
        );
      const startMs = realNow();
      const findChanged = await this.#compare(candidates);
      await send();
      // Other requests have run in the meantime.
      if (session.hasWaited()) return [];
      statement.watchCount++;
      const changed = (await findChanged()).filter(
        ({ sightings }) => sightings.get(statement)?.at(-1) !== this.#run,
      );
      if (changed.length > 0) await this.#attribute(statement, changed, realNow() - startMs);
      return [...tables];
    };
  }

  async #attribute(
    statement: Statement,
    changed: readonly MysqlTable[],
    requestMs: number,
  ): Promise<void> {
    const findChanged = await this.#compare(changed);
    await sleepRealTime(Math.min(PAUSE.msMax, PAUSE.factor * requestMs));
    for (const table of await findChanged()) table.hasOtherWriters = true;
    for (const table of changed.filter(({ hasOtherWriters }) => !hasOtherWriters)) {
      const runs = getOrCreate(table.sightings, statement, () => []);
      runs.push(this.#run);
      table.hasOtherWriters = runs.length > 2 * SIGHTINGS;
      statement.isIndirect = true;
      this.recording.untraced.set(table.name, 'it changed with the calls, but not repeatably');
      this.recording.revision++;
      if (runs.at(-SIGHTINGS) !== this.#run - SIGHTINGS + 1) continue;
      this.recording.untraced.delete(table.name);
      this.learn(statement, table);
    }
  }

  /** Returns a function that finds the tables which have changed since, even without a commit. */
  async #compare(tables: readonly MysqlTable[]): Promise<() => Promise<MysqlTable[]>> {
    // A checksum would wait for LOCK TABLES.
    const locked =
      tables.length === 0
        ? []
        : await this.select('show open tables where in_use > 0').catch(() => []);
    const free = tables.filter(
      ({ schema, name }) => !locked.some((row) => row[0] === schema && row[1] === name),
    );
    const read = async (): Promise<unknown[]> => {
      if (free.length === 0) return [];
      const [, rows] = await Promise.all([
        this.select('set session transaction isolation level read uncommitted'),
        this.select(`checksum table ${free.map(({ id }) => id).join()}`).catch((error: Error) => {
          this.recording.untraced.set(this.service, error.message);
          return [];
        }),
        this.select('set session transaction isolation level repeatable read'),
      ]);
      return rows.map(([, checksum]) => checksum);
    };
    const before = await read();
    return async () => {
      const after = await read();
      return free.filter((_, at) => before[at] && after[at] && before[at] !== after[at]);
    };
  }
}
