/** Reads a MySQL table. */

import { quoteName } from '../../../wire/mysql-inspector.ts';
import type { Layout } from './sql-table.ts';
import { Table } from './sql-table.ts';
import type { Cells, Select, Statement } from './sql.ts';
import { ROWS_MAX } from './store.ts';

const IDS_PER_BLOCK = 256;
/** Higher IDs could give too many blocks. */
const DENSE_ID_MAX = 2_000_000;
const HASHED_BLOCKS = 1_021;
const INTEGER = /^(tiny|small|medium|big)?int\b/;

/** Returns an expression that is never NULL, and whose text has no comma and a fixed character set. */
function encodeColumn([name, type]: Cells[number]): string {
  const column = quoteName(String(name));
  // These two cases only save time, by skipping a hash and a time zone conversion.
  if (INTEGER.test(String(type))) return `ifnull(${column}, '')`;
  if (String(type).startsWith('timestamp'))
    return `ifnull(unix_timestamp(${column}), -1 - isnull(${column}))`;
  return `ifnull(crc32(${column}), -1)`;
}

/**
 * A CRC is linear, so equal changes to two rows can cancel in a sum. A second CRC, of the decimal digits
 * of the first, removes that relation.
 */
const hashOf = (columns: Cells): string =>
  `crc32(crc32(concat_ws(',', ${columns.map(encodeColumn).join()})))`;

export const quoteText = (text: string): string =>
  `_utf8mb4 x'${Buffer.from(text).toString('hex')}'`;

export class MysqlTable extends Table {
  readonly schema: string;
  estimatedRows = 0;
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

  /** A block is a range of an integer key, which the index finds, or else a hash of the key. */
  protected async readLayout(): Promise<Layout> {
    const columns = await this.select(`show columns from ${this.id}`);
    const keys = columns.filter(([, , , key]) => key === 'PRI');
    const id = await this.#findDenseKey(keys);
    const hash = hashOf(columns);
    const block = id
      ? `${id} div ${IDS_PER_BLOCK}`
      : `${keys.length > 0 ? hashOf(keys) : hash} % ${HASHED_BLOCKS}`;
    const rangeOf = (number: string): string =>
      `${id} between ${number} * ${IDS_PER_BLOCK} and ${number} * ${IDS_PER_BLOCK} + ${IDS_PER_BLOCK - 1}`;
    return {
      version: JSON.stringify(columns),
      digestsQuery: `select ${block}, count(*), sum(${hash}) from ${this.id} group by 1`,
      rowsQuery: (blocks) => `select ${block}, ${hash}, t.* from ${this.id} t
        where ${id ? blocks.map(rangeOf).join(' or ') : `${block} in (${blocks.join()})`}`,
    };
  }

  async #findDenseKey(keys: Cells): Promise<string | null> {
    const [name, type] = keys[0] ?? [];
    if (keys.length !== 1 || !INTEGER.test(String(type))) return null;
    const id = quoteName(String(name));
    const [[min, max] = []] = await this.select(`select min(${id}), max(${id}) from ${this.id}`);
    return Number(min) >= 0 && Number(max) < DENSE_ID_MAX ? id : null;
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
