/** Reads a SQL table. The server hashes a large one in blocks, and sends only the blocks that have changed. */

import type { Row } from '../../engine/changes.ts';
import type { Block, Snapshot } from './snapshot.ts';
import {
  BlockCache,
  TABLE_ROWS_MAX,
  checkRowCount,
  checkSize,
  createBlock,
  snapshotOf,
} from './snapshot.ts';
import type { Cells, Select } from './sql.ts';
import type { Source } from './store.ts';
import { ROWS_MAX, getOrCreate, parseCell } from './store.ts';

/** Reading this many rows costs no more than the queries for their blocks. */
const SMALL_ROWS_MAX = 200;
const BLOCKS_PER_QUERY = 16;

/** Divides a table into numbered blocks, and gives each row an integer hash. */
export interface Layout {
  /** Changes whenever an equal hash may stand for a different row, as after `alter table`. */
  readonly version: string;
  /** Selects the number, the row count and the sum of the hashes of each block that has rows. */
  readonly digestsQuery: string;
  /** Selects the block number, the hash and the columns of each row. */
  rowsQuery(blocks: readonly string[]): string;
}

const toRow = (columns: Cells, cells: Cells[number]): Row =>
  Object.fromEntries(columns.map(([name], at) => [String(name), parseCell(cells[at])]));

export abstract class Table implements Source {
  readonly isTable = true;
  readonly id: string;
  readonly name: string;
  protected readonly select: Select;
  /** For each column: its name, its counter, the table that it refers to, and whether it may name a connection. Null means none. */
  protected columns: Cells = [];
  #isLarge = false;
  #version: string | undefined;
  #blocks = new BlockCache();

  /** `id` is the quoted name with its schema. */
  constructor(id: string, name: string, select: Select) {
    this.id = id;
    this.name = name;
    this.select = select;
  }

  get idColumns(): string[] {
    return this.columns.flatMap(([name, counter]) => (counter ? String(name) : []));
  }

  get connectionColumns(): string[] {
    return this.columns.flatMap(([name, , , namesConnection]) =>
      namesConnection ? String(name) : [],
    );
  }

  get references(): Record<string, string> {
    return Object.fromEntries(
      this.columns.flatMap(([name, , table]) => (table ? [[String(name), String(table)]] : [])),
    );
  }

  protected abstract describe(): Promise<Cells>;

  protected abstract readCells(isInitial: boolean): Promise<Cells>;

  /** Returns null if the table is missing, or can only be read whole. */
  protected abstract readLayout(): Promise<Layout | null>;

  async read(isInitial = false): Promise<Row[]> {
    return this.toRows(await this.#readIfPresent(isInitial));
  }

  async snapshot(isInitial: boolean): Promise<Snapshot> {
    const cells = this.#isLarge ? null : await this.#readIfPresent(isInitial);
    const isSmall = cells !== null && cells.length <= SMALL_ROWS_MAX;
    const layout = isSmall ? null : await this.readLayout().catch(() => null);
    this.#isLarge = layout !== null;
    if (layout === null)
      return snapshotOf(await (cells ? this.toRows(cells) : this.read(isInitial)));
    if (layout.version !== this.#version) {
      const sample = `select 1 from ${this.id} limit ${TABLE_ROWS_MAX + 1}`;
      checkRowCount(Number(await this.select(`select count(*) from (${sample}) t`)));
      this.columns = await this.describe();
      this.#version = layout.version;
      this.#blocks = new BlockCache();
    }
    return this.#blocks.keep(await this.#readBlocks(layout), isInitial);
  }

  #readIfPresent(isInitial: boolean): Promise<Cells> {
    return this.readCells(isInitial).catch(async (error: unknown) => {
      // The calls may create the table.
      if (isInitial && (await this.describe()).length === 0) return [];
      throw error;
    });
  }

  async #readBlocks(layout: Layout): Promise<Snapshot> {
    const snapshot = new Map<string, Block>();
    const changed: string[] = [];
    for (const digest of await this.select(layout.digestsQuery)) {
      const block = this.#blocks.get(digest.join());
      if (block === undefined) changed.push(String(digest[0]));
      else snapshot.set(digest.join(), block);
    }
    while (changed.length > 0) {
      const groups = new Map<unknown, Cells[number][]>();
      for (const row of await this.select(layout.rowsQuery(changed.splice(0, BLOCKS_PER_QUERY))))
        getOrCreate(groups, row[0], () => []).push(row);
      for (const [number, rows] of groups) {
        // Another program may have changed the block since the server hashed it.
        const sum = rows.reduce((total, [, hash]) => total + BigInt(String(hash)), 0n);
        snapshot.set([number, rows.length, sum].join(), this.#toBlock(rows));
      }
      checkSize(snapshot);
    }
    return snapshot;
  }

  #toBlock(rows: Cells): Block {
    const { columns } = this;
    let byteCount = 0;
    for (const row of rows) for (const cell of row) byteCount += String(cell).length;
    return createBlock(rows.length, byteCount, () =>
      rows.map((row) => toRow(columns, row.slice(2))),
    );
  }

  protected async toRows(rows: Cells): Promise<Row[]> {
    checkRowCount(rows.length, ROWS_MAX);
    if (rows.some(({ length }) => length !== this.columns.length))
      this.columns = await this.describe();
    return rows.map((row) => toRow(this.columns, row));
  }
}
