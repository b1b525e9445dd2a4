/** Reads a PostgreSQL table, if necessary with the roles and settings of the sessions that write it. */

import type { Row } from '../../engine/changes.ts';
import type { Cells, Select } from './sql.ts';
import type { Layout } from './sql-table.ts';
import { Table } from './sql-table.ts';
import { ROWS_MAX } from './store.ts';

export const quoteText = (text: string): string => `E'${text.replaceAll(/['\\]/g, '$&$&')}'`;

/** These expressions are about the row `c` of pg_class. */
export const TABLE_ID = "c.relnamespace::regnamespace || '.' || quote_ident(c.relname)";
export const IS_USER_TABLE =
  "c.oid >= 16384 and c.relkind in ('r', 'p', 'f', 'm') and c.relpersistence <> 't'";
export const IS_RESTRICTED = `(row_security_active(c.oid) or not has_table_privilege(c.oid, 'select')
  or not has_schema_privilege(c.relnamespace, 'usage'))`;

/**
 * Every write creates a row version with a new position or transaction ID, so the columns need no hash.
 * The difference of two ages turns that ID into a number faster than a cast through text.
 */
const ROW_HASH = `hashtidextended(t.ctid, (t.tableoid::int8 << 32) + age(t.xmin) - (select age('3'::xid)))`;
/** The planner overestimates the cost of many small ranges. */
const RANGE_SCANS = 'set local enable_seqscan = off; set local jit = off';
const BLOCKS_MAX = 256;

const CONNECTION = "'inet_client_port|pg_backend_pid'";

/** A session can write rows that it cannot read, through a wider policy or with the rights of a function's owner. */
const HIDES_WRITES = `row_security_active(c.oid) and (
  select not 'true' = any(readable) and (
    exists (select from pg_proc where prosecdef and provolatile = 'v' and strpos(prosrc, c.relname) > 0)
    or exists (select from pg_policy, unnest(array[pg_get_expr(polqual, c.oid), pg_get_expr(polwithcheck, c.oid)]) rule
      where polrelid = c.oid and polpermissive and rule is not null
        and not exists (select from unnest(readable) wider where wider = rule or (strpos(wider, rule) > 0 and wider !~ ' AND |NOT '))))
  from (select array(select coalesce(pg_get_expr(polqual, c.oid), '') from pg_policy
    where polrelid = c.oid and polpermissive and polcmd in ('r', '*')) readable) policies)`;

/** Returns the tables that meet a condition on `c`. A partition stands for its whole table. */
export async function findTables(select: Select, condition: string): Promise<PostgresTable[]> {
  const rows = await select(`select ${TABLE_ID} as id, relname, relkind::text,
      case when ${HIDES_WRITES} then 'partial' when ${IS_RESTRICTED} then 'restricted' end
    from pg_class c where not relispartition and oid in (
      with recursive found as (select oid from pg_class c where ${IS_USER_TABLE} and ${condition}
        union select inhparent from found join pg_class using (oid) join pg_inherits on inhrelid = oid and relispartition)
      table found) order by 1`);
  return rows.map((row) => new PostgresTable(row, select));
}

/** Lists the tables of a database whose only session is the application's. */
export async function listTables(select: Select): Promise<PostgresTable[]> {
  const rows = await select(
    `select ${TABLE_ID} as id, relname from pg_class c where oid >= 16384 and relkind = 'r'`,
  );
  return rows.map((row) => new PostgresTable(row, select));
}

export class PostgresTable extends Table {
  readonly isRestricted: boolean;
  revealed: Row[] = [];
  /** Whether the server has counted a write of the calls in a run that records data. */
  isWritten = false;
  readonly #hidesWrites: boolean;
  readonly #relation: string;
  readonly #from: string;
  /** Restricted tables, and those of an embedded database, are read whole. */
  readonly #hasBlocks: boolean;
  /** The roles and settings of this run's writers, as JSON. */
  readonly #identities = new Map<string, Promise<void>>();
  #initialVersions: unknown[] = [];
  #hasShownWrite = false;

  constructor([id, name, kind, access]: Cells[number], select: Select) {
    super(String(id), String(name), select);
    this.#relation = `${kind === 'p' ? '' : 'only '}${this.id}`;
    this.#from = `from ${this.#relation} limit ${ROWS_MAX + 1}`;
    this.#hasBlocks = kind !== undefined && !access;
    this.isRestricted = Boolean(access);
    this.#hidesWrites = access === 'partial';
  }

  get blindSpot(): string | undefined {
    return this.isRestricted && this.isWritten && (this.#hidesWrites || !this.#hasShownWrite)
      ? 'row-level security hides rows that the calls can write, so list a URL whose user has BYPASSRLS'
      : undefined;
  }

  /** Adds the rows that a session can read. It must precede that session's write. */
  async readAs(identity: string): Promise<void> {
    const reveal = async (identities: readonly string[]): Promise<void> => {
      const rows = (await this.#readAll(identities)).filter(
        ([index]) => Number(index) === identities.length - 1,
      );
      this.#initialVersions.push(...rows.map(([, version]) => version));
      this.revealed.push(...(await this.toRows(rows.map((row) => row.slice(2)))));
    };
    const identities = this.#identities;
    if (!identities.has(identity))
      identities.set(identity, reveal([...identities.keys(), identity]));
    // The final read reports the error.
    await identities.get(identity)?.catch(() => undefined);
  }

  /** Each row starts with the index of the first identity that can read it, and with its version. */
  async #readAll(identities: readonly string[]): Promise<Cells> {
    const reads = identities.map(
      (json, index) => `select set_config(key, value, true) from json_each_text(${quoteText(json)});
        select ${index}, concat(tableoid, ctid, xmin), * ${this.#from}`,
    );
    const rows = await this.select(
      `set transaction isolation level repeatable read; ${reads.join(';')}`,
    );
    const versions = new Set<unknown>([undefined]);
    return rows.filter(([, version]) => !versions.has(version) && versions.add(version));
  }

  protected async readCells(isInitial: boolean): Promise<Cells> {
    if (!this.isRestricted) return this.select(`select * ${this.#from}`);
    if (isInitial) {
      this.#identities.clear();
      this.revealed = [];
      this.#initialVersions = [];
      return [];
    }
    await Promise.all(this.#identities.values());
    const rows = await this.#readAll([...this.#identities.keys()]);
    this.#hasShownWrite ||=
      rows.map(([, version]) => version).join() !== this.#initialVersions.join();
    return rows.map((row) => row.slice(2));
  }

  /** A block is a range of pages, which PostgreSQL can scan since version 14. */
  protected async readLayout(): Promise<Layout | null> {
    if (!this.#hasBlocks) return null;
    const table = `${quoteText(this.id)}::regclass`;
    const [[version, pages] = []] =
      await this.select(`select concat(array_agg(relfilenode order by oid),
        array(select xmin from pg_attribute where attrelid = ${table} order by attnum)),
        max(pg_relation_size(oid)) / current_setting('block_size')::int
      from pg_class where oid = any(array(select relid::oid from pg_partition_tree(${table})) || ${table}::oid)
      having current_setting('server_version_num')::int >= 140000
        and every(relkind = 'p' or relam = (select oid from pg_am where amname = 'heap'))`);
    if (version === undefined) return null;
    const step = 2 ** Math.max(0, Math.ceil(Math.log2(Number(pages) / BLOCKS_MAX)));
    // `offset 0` keeps the planner from turning the ranges into a join.
    const query = (blocks: string, columns: string, filter = ''): string => `${RANGE_SCANS};
      select * from ${blocks} b(page), lateral (select ${columns} from ${this.#relation} t
        where t.ctid >= format('(%s,0)', b.page)::tid and t.ctid < format('(%s,0)', b.page + ${step})::tid
        ${filter} offset 0) found`;
    return {
      version: String(version),
      digestsQuery: query(
        `generate_series(0, ${String(pages)}, ${step})`,
        `count(*), sum(${ROW_HASH})`,
        'having count(*) > 0',
      ),
      rowsQuery: (blocks) => query(`unnest(array[${blocks.join()}])`, `${ROW_HASH}, t.*`),
    };
  }

  protected describe(): Promise<Cells> {
    return this.select(`select attname,
        case when attidentity <> '' then format('nextval(pg_get_serial_sequence(%L, %L))', ${TABLE_ID}, attname)
          else substring(pg_get_expr(adbin, adrelid) from 'nextval[(][^()]*[)]') end as counter,
        (select min(relname::text) from pg_constraint join pg_class target on target.oid = confrelid
          where conrelid = c.oid and conkey = array[attnum] and not relispartition),
        case when pg_get_expr(adbin, adrelid) ~* ${CONNECTION} or exists (
          select from pg_proc p where p.oid >= 16384 and prosrc ~* ${CONNECTION} and (strpos(lower(prosrc), lower(relname)) > 0
            or p.oid in (select tgfoid from pg_trigger where tgrelid = c.oid))) then 1 end as connection
      from pg_class c join pg_attribute on attrelid = c.oid
      left join pg_attrdef on (adrelid, adnum) = (attrelid, attnum)
      where relname = ${quoteText(this.name)} and ${TABLE_ID} = ${quoteText(this.id)} and attnum > 0 and not attisdropped
      order by attnum`);
  }

  async skipIds(count: number): Promise<void> {
    for (const [, nextval] of await this.describe())
      if (nextval) await this.select(`select ${String(nextval)} from generate_series(1, ${count})`);
  }
}
