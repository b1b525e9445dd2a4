/** Reads a MongoDB collection. The server has no exact hash of a document, so its replies are hashed here. */

import { createHash } from 'node:crypto';
import { readDocument, stringify } from '../../../wire/bson.ts';
import type { MongoInspector } from '../../../wire/mongodb-inspector.ts';
import { Fields } from '../../../wire/reader.ts';
import type { Row } from '../../engine/changes.ts';
import type { Block, Snapshot } from './snapshot.ts';
import {
  BlockCache,
  TABLE_ROWS_MAX,
  checkRowCount,
  checkSize,
  countRows,
  createBlock,
} from './snapshot.ts';
import type { Source } from './store.ts';
import { ROWS_MAX, getOrCreate } from './store.ts';

export const nameOf = (namespace: string): string => namespace.slice(namespace.indexOf('.') + 1);

export class MongoCollection implements Source {
  readonly isTable = true;
  readonly id: string;
  readonly name: string;
  readonly #inspector: MongoInspector;
  readonly #blocks = new BlockCache();
  /** A deletion shifts all later batches, whose documents need not be decoded again. */
  readonly #documents = new Map<string, Row>();

  constructor(namespace: string, inspector: MongoInspector) {
    this.id = namespace;
    this.name = nameOf(namespace);
    this.#inspector = inspector;
  }

  async read(): Promise<Row[]> {
    const rows = [...(await this.#scan(ROWS_MAX)).values()].flatMap((block) => block.rows());
    checkRowCount(rows.length, ROWS_MAX);
    return rows;
  }

  async snapshot(isInitial: boolean): Promise<Snapshot> {
    return this.#blocks.keep(await this.#scan(TABLE_ROWS_MAX), isInitial);
  }

  async #scan(rowsMax: number): Promise<Snapshot> {
    const [database = ''] = this.id.split('.');
    const snapshot = new Map<string, Block>();
    for await (const batch of this.#inspector.scan(database, this.name, rowsMax + 1)) {
      const bytes = Buffer.concat(batch);
      const digest = `${snapshot.size} ${createHash('sha1').update(bytes).digest('hex')}`;
      const block = this.#blocks.get(digest) ?? this.#toBlock(batch, bytes.length);
      checkSize(snapshot.set(digest, block));
    }
    if (this.#documents.size > 2 * countRows(snapshot)) this.#documents.clear();
    return snapshot;
  }

  #toBlock(batch: readonly Buffer[], size: number): Block {
    const documents = batch.map((document) => document.toString('latin1'));
    return createBlock(documents.length, size, () =>
      documents.map((text) => getOrCreate(this.#documents, text, () => decode(text))),
    );
  }
}

const decode = (text: string): Row =>
  JSON.parse(stringify(readDocument(new Fields(Buffer.from(text, 'latin1'))))) as Row;
