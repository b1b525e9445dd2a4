/** Reads the tables, Redis keys and files that a run writes, before and after its calls. */

import type { Change, Row } from '../engine/changes.ts';
import { subtract } from '../engine/changes.ts';
import type { Effects } from './effects.ts';
import { bareName } from './effects.ts';
import type { Embedded } from './embedded.ts';
import type { Message, ServiceLimit } from './host.ts';
import type { DirectorySettings } from './options.ts';
import type { Server } from './server.ts';
import type { Source } from './sources.ts';
import { fileSources, serverSource, tableSource } from './sources.ts';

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

  get unchecked(): ServiceLimit[] {
    return [...this.unreadable].map(([name, detail]) => ({
      code: 'unseen-writes',
      names: [name],
      detail,
    }));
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
    const { name: service } = settings;
    if (monitor === null || content === undefined) {
      if (monitor === null && effects.isWrite) this.unreadable.set(service, 'it uses HTTP');
      return null;
    }
    const reads = effects.written.flatMap((name) => {
      const isTable = !('commands' in content);
      if (isTable && isUncommitted === true)
        this.unreadable.set(bareName(name), 'it is written in a transaction that no call commits');
      const id = `${service} ${'sql' in content ? name.replaceAll(/["`]/g, '').replace(/^public\./, '') : `${content.database()} ${name}`}`;
      const source = this.#tables.get(id) ?? serverSource(settings, monitor, content, name);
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
