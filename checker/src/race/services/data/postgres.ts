/**
 * Asks PostgreSQL which tables a request wrote. Each session counts its own writes, including those of
 * triggers, functions and cascades, so the writes of other programs never appear.
 */

import { encodeStatements } from '../../../wire/postgres-inspector.ts';
import type { Sql } from '../../../wire/protocol.ts';
import {
  IS_RESTRICTED,
  IS_USER_TABLE,
  PostgresTable,
  TABLE_ID,
  findTables,
  quoteText,
} from './postgres-table.ts';
import { SqlStore, withoutComments } from './sql.ts';
import type { Source, Watch, WatchedSession } from './store.ts';
import { getOrCreate, unreadableSource } from './store.ts';

const CATALOG = `select proname, prosrc, case provolatile when 'v' then 'routine' end from pg_proc where oid >= 16384
  union all select relname, pg_get_viewdef(oid), null from pg_class where oid >= 16384 and relkind = 'v'
  union all select unnest('{commit,end}'::name[]), '', 'routine' from pg_trigger where tgdeferrable and not tgisinternal
  union all select relname, '', 'table' from pg_class c where oid >= 16384 and relkind in ('r', 'p', 'v')
    and (relhasrules or relhassubclass or ${IS_RESTRICTED}
      or oid in (select tgrelid from pg_trigger where not tgisinternal)
      or oid in (select confrelid from pg_constraint where confupdtype in ('c', 'n', 'd')))
  union all select relname, '', 'parent' from pg_class
    where oid in (select confrelid from pg_constraint where confdeltype in ('c', 'n', 'd'))`;

/** The server does not list custom settings, so their names come from the code that could read them. */
const FEATURES = `select current_database(), current_setting('track_counts'), to_regproc('pg_stat_force_next_flush'),
  array(select distinct (regexp_matches(code, 'current_setting *[(] *''([^''.]+[.][^'']+)', 'gi'))[1] from (
    select concat(qual, with_check) code from pg_policies
    union all select prosrc from pg_proc where oid >= 16384) definitions)`;

const countsQuery = (settings: string): string => `select current_database(),
  (select json_object_agg(name, case name when 'role' then current_user::text else current_setting(name, true) end)
    from unnest(${quoteText(settings)}::text[] || '{search_path,role}') name),
  (select json_object_agg(${TABLE_ID}, writes order by relname) from pg_class c, lateral (
    select pg_stat_get_xact_tuples_inserted(c.oid) + pg_stat_get_xact_tuples_updated(c.oid)
      + pg_stat_get_xact_tuples_deleted(c.oid) writes) counts where ${IS_USER_TABLE} and writes > 0)`;

/** A query of ours takes the snapshot of a transaction, so it may only accompany statements that do so too. */
const TAKES_SNAPSHOT = /^[\s(]*(select|insert|update|delete|merge|with|call|do|execute|explain)\b/i;
const ENDS_TRANSACTION = /^\s*(commit|end|rollback)\b/i;

interface Counts {
  readonly database: unknown;
  readonly identity: string;
  readonly writes: Readonly<Record<string, number>>;
}

export class PostgresStore extends SqlStore {
  protected readonly catalogQuery = CATALOG;
  readonly #tables = new Map<string, Source>();
  #database: unknown;
  #queries: { readonly flush: Buffer; readonly counts: Buffer } | null = null;

  override async load(): Promise<void> {
    await super.load();
    const [[database, tracksCounts, flush, settings] = []] = await this.select(FEATURES);
    if (tracksCounts !== 'on') throw new Error('`track_counts` is off');
    const counts = countsQuery(String(settings));
    // An error in the application's session would abort its transaction.
    await this.select(counts);
    this.#database = database;
    this.#queries = {
      flush: encodeStatements(flush ? `select ${String(flush)}()` : 'select'),
      counts: encodeStatements(counts),
    };
  }

  protected findTable(name: string): Promise<Source | undefined> {
    return this.#findOnlyTable(name, 'true');
  }

  async #findOnlyTable(name: string, condition: string): Promise<Source | undefined> {
    const parts = `parse_ident(${quoteText(name)})::name[]`;
    const [table, namesake] = await findTables(
      this.select,
      `${condition} and relname = any(${parts}) and ${parts} in (array[relname], array[(select nspname from pg_namespace where oid = relnamespace), relname])`,
    );
    return table && !namesake ? getOrCreate(this.#tables, table.id, () => table) : undefined;
  }

  isUnordered(content: Sql): boolean {
    const { words, effects } = this.statementOf(content);
    return !effects.isWrite && !(words.has('order') && words.has('by')) && !words.has('fetch');
  }

  watch(content: Sql, isConcurrent: boolean): Watch | null {
    const statement = this.statementOf(content);
    const { isRecording, untraced } = this.recording;
    const restricted = [...statement.tables]
      .filter((table) => table instanceof PostgresTable)
      .filter(({ isRestricted }) => isRestricted && isRecording);
    if (restricted.length === 0 && (isConcurrent || !this.needsWatch(statement))) return null;
    const parts = withoutComments(content.sql).split(';');
    const lastUse = parts.findLastIndex((part) => TAKES_SNAPSHOT.test(part));
    const lastEnd = parts.findLastIndex((part) => ENDS_TRANSACTION.test(part));
    if (lastUse < 0 && !statement.isIndirect) return null;
    return async (session, send) => {
      // An idle session resets its counters once a second. Doing that now keeps them through the request.
      if (session.state() === 'idle' && this.#queries) await session.query(this.#queries.flush);
      const before = await this.#count(
        session,
        lastEnd === 0 || TAKES_SNAPSHOT.test(parts[0] ?? ''),
      );
      for (const table of restricted) await table.readAs(before?.identity ?? '{}');
      await send();
      // TRUNCATE is not counted. Without counters, an ambiguous name resolves in our own search path.
      const isUncounted = before === null || statement.words.has('truncate');
      if (isUncounted && statement.isIndirect && statement.watchCount === 0)
        for (const name of statement.effects.written) {
          const table = await this.#findOnlyTable(name, 'pg_table_is_visible(oid)').catch(
            () => undefined,
          );
          if (table !== undefined) this.learn(statement, table);
        }
      if (before === null) {
        for (const table of restricted) table.isWritten = true;
        if (statement.isIndirect && statement.watchCount === 0 && this.#queries !== null)
          untraced.set(
            this.service,
            'a pooler, a cursor or a batch of statements hid the counters of a session',
          );
        return [...statement.tables];
      }
      const after = await this.#count(session, lastUse > lastEnd);
      if (after !== null) statement.watchCount++;
      for (const [id, count] of Object.entries(after?.writes ?? {})) {
        if (count <= (before.writes[id] ?? 0)) continue;
        const table = await this.#writtenTable(id, before.database);
        if (table instanceof PostgresTable) table.isWritten ||= isRecording;
        this.learn(statement, table);
      }
      return [...statement.tables];
    };
  }

  /** TRUNCATE also empties the tables that refer to its tables, or inherit from them. */
  override async sourcesOf(content: Sql, use: 'named' | 'written'): Promise<Source[]> {
    const sources = await super.sourcesOf(content, use);
    const statement = this.statementOf(content);
    if (use === 'named' || !statement.words.has('truncate')) return sources;
    // The loop reaches the tables that it adds.
    for (const { id } of statement.tables) {
      const own = `(select oid from pg_class c where ${TABLE_ID} = ${quoteText(id)})`;
      const condition = `oid in (select conrelid from pg_constraint where confrelid = ${own}
        union select inhrelid from pg_inherits where inhparent = ${own})`;
      for (const table of await findTables(this.select, condition))
        this.learn(
          statement,
          getOrCreate(this.#tables, table.id, () => table),
        );
    }
    return [...statement.tables];
  }

  async #writtenTable(id: string, database: unknown): Promise<Source> {
    const isListed = database === this.#database;
    const key = isListed ? id : `${String(database)}.${id}`;
    const table = this.#tables.get(key) ?? (isListed ? await this.findTable(id) : undefined);
    const reason = isListed
      ? 'its creation was not committed'
      : 'the listed URL names another database';
    return getOrCreate(this.#tables, key, () => table ?? unreadableSource(key, reason));
  }

  async #count({ state, query }: WatchedSession, mayTakeSnapshot: boolean): Promise<Counts | null> {
    if (this.#queries === null || state() === null || (state() !== 'idle' && !mayTakeSnapshot))
      return null;
    const [database, identity, writes] = (await query(this.#queries.counts)).rows?.[0] ?? [];
    return identity
      ? { database, identity, writes: JSON.parse(writes ?? '{}') as Counts['writes'] }
      : null;
  }
}
