/**
 * Asks MySQL which tables a request wrote, by comparing their checksums around it. Checksums do not name
 * the writer, so a table must change with the statement repeatedly, and never while the test is paused.
 */

import type { Sql } from '../../../wire/protocol.ts';
import { sleepRealTime } from '../../engine/event-loop.ts';
import { realNow } from '../../engine/real-calls.ts';
import type { Reach } from './mysql-reach.ts';
import { SYSTEM_SCHEMAS, listSchemasWithout, loadReach } from './mysql-reach.ts';
import { MysqlTable, quoteText } from './mysql-table.ts';
import { TABLE_ROWS_MAX } from './snapshot.ts';
import type { Statement } from './sql.ts';
import { SqlStore, WRITE_VERBS, wordsOf } from './sql.ts';
import type { Source, Watch } from './store.ts';
import { WATCHES_MAX, getOrCreate } from './store.ts';

const CATALOG = `select routine_name, routine_definition, 'routine' from information_schema.routines
    where routine_schema not in ${SYSTEM_SCHEMAS}
  union all select event_object_table, action_statement, 'table' from information_schema.triggers
    where trigger_schema not in ${SYSTEM_SCHEMAS}
  union all select referenced_table_name, '', 'table' from information_schema.referential_constraints
    where constraint_schema not in ${SYSTEM_SCHEMAS} and concat(update_rule, delete_rule) regexp 'CASCADE|SET'`;

const TABLES = `select table_schema, table_name, table_rows from information_schema.tables
  where table_type not like '%VIEW' and table_type <> 'SEQUENCE' and table_schema not in ${SYSTEM_SCHEMAS} order by 1, 2`;

/** A table must change with a statement in this many consecutive runs. Each of them repeats the first. */
const SIGHTINGS = 4;
/** The pause after a sighting lasts `factor` times as long as the request. */
const PAUSE = { factor: 20, msMax: 300 } as const;
/** A checksum reads the whole table. This lower limit applies if a statement may write any table. */
const UNRELATED_ROWS_MAX = 50_000;

export class MysqlStore extends SqlStore {
  protected readonly catalogQuery = CATALOG;
  readonly #tables = new Map<string, MysqlTable>();
  /** The catalog omits the triggers of these databases. */
  #opaqueSchemas: readonly string[] = [];
  #reach: Reach = () => null;
  #run = 0;

  override async load(): Promise<void> {
    for (const [schema, name, rows] of await this.select(TABLES))
      this.#tableOf(String(schema), String(name)).estimatedRows = Number(rows);
    await super.load();
    this.#opaqueSchemas = await listSchemasWithout('TRIGGER', this.select);
    const withHiddenRoutines = await listSchemasWithout('EXECUTE', this.select);
    this.#reach = await loadReach(this.select, [...this.#opaqueSchemas, ...withHiddenRoutines]);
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
    const isNamed = ({ name }: MysqlTable): boolean => words.has(name.toLowerCase());
    return async (session, send) => {
      const mayWrite = this.#reach([...words, ...wordsOf(content.database?.() ?? '')]);
      const rowsMax = mayWrite ? TABLE_ROWS_MAX : UNRELATED_ROWS_MAX;
      const others = [...this.#tables.values()].filter(
        (table) =>
          !tables.has(table) &&
          mayWrite?.(table.name) !== false &&
          (table.schema === content.database?.() || words.has(table.schema.toLowerCase())),
      );
      // An update can write any of the tables that it joins.
      statement.isIndirect ||= effects.isWrite && others.some(isNamed);
      const candidates = others.filter(
        ({ estimatedRows, hasOtherWriters }) => estimatedRows <= rowsMax && !hasOtherWriters,
      );
      for (const { name, hasOtherWriters } of statement.isIndirect
        ? others.filter((each) => !candidates.includes(each))
        : [])
        this.recording.untraced.set(
          name,
          hasOtherWriters ? 'other code writes it too' : `it has more than ${rowsMax} rows`,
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
