/** Reads a PostgreSQL table, if necessary with the roles and settings of the sessions that write it. */

import type { Row } from '../../engine/changes.ts';
import type { Cells, Select } from './sql.ts';
import { Table } from './sql.ts';
import { ROWS_MAX } from './store.ts';

export const quoteText = (text: string): string => `E'${text.replaceAll(/['\\]/g, '$&$&')}'`;

/** These expressions are about the row `c` of pg_class. */
export const TABLE_ID = "c.relnamespace::regnamespace || '.' || quote_ident(c.relname)";
export const IS_USER_TABLE =
  "c.oid >= 16384 and c.relkind in ('r', 'p', 'f', 'm') and c.relpersistence <> 't'";
export const IS_RESTRICTED = `(row_security_active(c.oid) or not has_table_privilege(c.oid, 'select')
  or not has_schema_privilege(c.relnamespace, 'usage'))`;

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
  readonly #from: string;
  /** The roles and settings of this run's writers, as JSON. */
  readonly #identities = new Map<string, Promise<void>>();
  #initialVersions: unknown[] = [];
  #hasShownWrite = false;

  constructor([id, name, kind, access]: Cells[number], select: Select) {
    super(String(id), String(name), select);
    this.#from = `from ${kind === 'p' ? '' : 'only '}${this.id} limit ${ROWS_MAX + 1}`;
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
      [this.revealed, this.#initialVersions] = [[], []];
      return [];
    }
    await Promise.all(this.#identities.values());
    const rows = await this.#readAll([...this.#identities.keys()]);
    this.#hasShownWrite ||=
      rows.map(([, version]) => version).join() !== this.#initialVersions.join();
    return rows.map((row) => row.slice(2));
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
