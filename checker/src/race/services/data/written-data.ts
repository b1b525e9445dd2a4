/** Reads the tables, Redis keys and files that a run writes, before and after its calls. */

import type { MongoInspector } from '../../../wire/mongodb-inspector.ts';
import type { Content } from '../../../wire/protocol.ts';
import type { RedisInspector } from '../../../wire/redis-inspector.ts';
import type { Change } from '../../engine/changes.ts';
import { sleepRealTime } from '../../engine/event-loop.ts';
import type { Effects } from '../effects.ts';
import { NO_EFFECTS } from '../effects.ts';
import type { Embedded } from '../embedded.ts';
import type { Message, ServiceLimit } from '../host.ts';
import type { DirectorySettings } from '../options.ts';
import type { Server } from '../server.ts';
import { fileSources } from './directory.ts';
import { MongoStore } from './mongodb.ts';
import { MysqlStore } from './mysql.ts';
import { listTables } from './postgres-table.ts';
import { PostgresStore } from './postgres.ts';
import { RedisStore } from './redis.ts';
import { Requests } from './requests.ts';
import type { Snapshot } from './snapshot.ts';
import { diffSnapshots, snapshotOf } from './snapshot.ts';
import type { Recording, Source, Store, Watch } from './store.ts';
import { ROWS_MAX, getOrCreate } from './store.ts';

/** Ends the repetitions of an application that writes other tables in each run. */
const REPEATS_MAX = 20;
const ID_GAP = 10;
const USES_HTTP = 'its `writes` option does not list its POST, PUT, PATCH or DELETE requests';
/** The number of reads during a pause that looks for other writers. */
const PAUSE_READS = 10;
const EMPTY = snapshotOf([]);

interface Entry {
  readonly service: string;
  readonly source: Source;
  /** It is or resolves to undefined if the source was not read before its first write. */
  before?: Promise<Snapshot | undefined> | undefined;
  isWritten?: boolean;
}

function createStore(
  { inspector, settings: { name, protocol } }: Server,
  recording: Recording,
): Store | undefined {
  if (inspector === null) return undefined;
  if (protocol.name === 'redis')
    return new RedisStore(name, inspector as RedisInspector, recording);
  if (protocol.name === 'mongo') return new MongoStore(inspector as MongoInspector);
  const Sql = protocol.name === 'pg' ? PostgresStore : MysqlStore;
  return new Sql(name, (sql) => inspector.read([sql]), recording);
}

export class WrittenData implements Recording {
  readonly isRecording: boolean;
  revision = 0;
  readonly unreadable = new Map<string, string>();
  readonly untraced = new Map<string, string>();
  readonly stores = new Map<string, Store>();
  readonly requests = new Requests();
  /** An ignored table only supplies IDs, which does not justify scans of a large one. */
  isIgnored: (name: string) => boolean = () => false;
  readonly #directories: readonly DirectorySettings[];
  readonly #embedded: readonly Embedded[];
  /** Tables outlast a run, so that they can be read before the calls, which may lock them. */
  readonly #entries = new Map<string, Entry>();
  #initialRevision = 0;
  #repeats = 0;
  #skipsSnapshots = false;

  constructor(
    directories: readonly DirectorySettings[],
    embedded: readonly Embedded[],
    isRecording: boolean,
  ) {
    this.isRecording = isRecording;
    this.#directories = directories;
    this.#embedded = embedded;
  }

  readonly isReadable = ({ service, name, requests }: Change): boolean =>
    requests === undefined
      ? !this.unreadable.has(service) && !this.unreadable.has(name)
      : requests === 'writes';

  usesHttp(service: string): boolean {
    return this.unreadable.get(service) === USES_HTTP;
  }

  get unchecked(): ServiceLimit[] {
    const unseen = new Map<string, string>();
    const untraced = new Map(this.untraced);
    // An HTTP server reports no writes, and the method of a request is no evidence of one.
    for (const [name, reason] of this.unreadable)
      (this.usesHttp(name) ? untraced : unseen).set(name, reason);
    for (const { source } of this.#entries.values())
      if (source.blindSpot !== undefined && !unseen.has(source.name))
        unseen.set(source.name, source.blindSpot);
    const list = (
      code: ServiceLimit['code'],
      reasons: ReadonlyMap<string, string>,
    ): ServiceLimit[] => [...reasons].map(([name, detail]) => ({ code, names: [name], detail }));
    return this.isRecording
      ? [...list('unseen-writes', unseen), ...list('untraced-writes', untraced)]
      : [];
  }

  /** Whether the run has written data that was not expected, and so was not read before the calls. */
  get needsRepeat(): boolean {
    return this.revision !== this.#initialRevision && this.#repeats < REPEATS_MAX;
  }

  async loadCatalogs(servers: readonly Server[]): Promise<void> {
    for (const server of servers) {
      const { name } = server.settings;
      const store = this.stores.get(name) ?? createStore(server, this);
      if (store !== undefined) this.stores.set(name, store);
      await store?.load().catch((error: Error) => this.untraced.set(name, error.message));
    }
  }

  effectsOf({ service, content, label }: Message): Effects {
    return (
      (content && this.stores.get(service.name)?.effectsOf(content)) ?? {
        ...NO_EFFECTS,
        isWrite: /^(post|put|patch|delete|write|rename|unlink|mkdir)/.test(label),
      }
    );
  }

  /** With `skipsSnapshots`, all data counts as empty until the next run. */
  async beginCalls(skipsSnapshots = false): Promise<void> {
    this.#skipsSnapshots = skipsSnapshots;
    this.requests.beginCalls();
    this.#repeats = this.revision === this.#initialRevision ? 0 : this.#repeats + 1;
    for (const [key, { service, source }] of this.#entries)
      if (source.isTable) this.#entries.set(key, { service, source });
      else this.#entries.delete(key);
    for (const [service, store] of this.stores)
      for (const source of (await store.beginCalls?.()) ?? []) this.#entryOf(service, source);
    this.#initialRevision = this.revision;
    if (!this.isRecording) return;
    if (!skipsSnapshots) await this.#addWholeServices();
    await Promise.all(
      [...this.#entries.values()].map((entry) => (entry.before = this.#read(entry.source, true))),
    );
  }

  /** A request that may write must wait for the result, so that its data is read first. */
  async beforeWrite(message: Message): Promise<void> {
    if (this.requests.noteRequest(message)) return;
    const { content, isUncommitted } = message;
    const { name } = message.service;
    const store = this.stores.get(name);
    if (store === undefined) this.unreadable.set(name, USES_HTTP);
    if (store === undefined || content === undefined) return;
    const sources = await this.#attempt(name, [], () => store.sourcesOf(content, 'written'));
    const reads = this.#markWritten(name, sources).map(async (entry) => {
      if (entry.source.isTable && isUncommitted === true)
        this.unreadable.set(
          entry.source.name,
          'it is written in a transaction that no call commits',
        );
      if (this.isRecording) await (entry.before ??= this.#readAmidCalls(entry.source));
    });
    await Promise.all(reads);
  }

  watch(service: string, content: Content, isConcurrent: boolean): Watch | null {
    const watch = this.stores.get(service)?.watch?.(content, isConcurrent);
    if (!watch) return null;
    return async (session, send) => {
      const sources = await watch(session, send);
      for (const { source, before } of this.#markWritten(service, sources))
        if (this.isRecording && before === undefined && !this.needsRepeat)
          this.unreadable.set(source.name, 'the calls write other tables in each run');
      return sources;
    };
  }

  /** Returns the calls' changes, or null if the run did not record them. */
  async readChanges(): Promise<Change[] | null> {
    for (const [service, store] of this.stores)
      this.#markWritten(service, (await store.finishCalls?.()) ?? []);
    if (!this.isRecording) return null;
    await this.#addWholeServices();
    const { changes } = this.requests;
    for (const { service, source, before, isWritten } of this.#entries.values()) {
      if (isWritten !== true) continue;
      const initial = await before;
      // All its rows would count as changed.
      if (initial === undefined && source.isTable && this.needsRepeat) continue;
      const after = await this.#read(source);
      const { name, isTable, idColumns = [], references = {}, revealed } = source;
      if (this.unreadable.has(name)) continue;
      const diff = diffSnapshots(initial ?? EMPTY, after, revealed);
      if (isTable && Math.max(diff.added.length, diff.removed.length) > ROWS_MAX) {
        this.unreadable.set(name, `one run changes more than ${ROWS_MAX} of its rows`);
        continue;
      }
      changes.push({
        service,
        name,
        isTable,
        idColumns,
        references,
        connectionColumns: source.connectionColumns ?? [],
        ...diff,
      });
    }
    return changes.filter(({ added, removed }) => added.length + removed.length > 0);
  }

  /** Stops comparing the sources that gain data while the test pauses. Returns whether there were any. */
  async excludeSharedData(pauseMs: number): Promise<boolean> {
    const sources = [...this.#entries.values()]
      .filter(({ service }) => this.stores.has(service))
      .map(({ source }) => source);
    const readAll = async (): Promise<Snapshot[]> => {
      await sleepRealTime(pauseMs / PAUSE_READS);
      return Promise.all(
        sources.map(async (source) =>
          this.unreadable.has(source.name)
            ? EMPTY
            : this.#snapshot(source, false).catch(() => EMPTY),
        ),
      );
    };
    if (sources.length === 0) return false;
    const before = await readAll();
    for (let count = 1; count < PAUSE_READS; count++) {
      const after = await readAll();
      // A key that has only disappeared may have expired.
      const shared = sources.filter(
        (_, at) => diffSnapshots(before[at] ?? EMPTY, after[at] ?? EMPTY).added.length > 0,
      );
      for (const { name } of shared) this.unreadable.set(name, 'other code writes it too');
      if (shared.length > 0) return true;
    }
    return false;
  }

  /** Advances the ID counter of each written table by a different amount, where the user may do so. */
  async skipIds(): Promise<void> {
    await this.#addWholeServices();
    for (const [index, { source }] of [...this.#entries.values()].entries())
      await source.skipIds?.(ID_GAP * (index + 1)).catch(() => undefined);
  }

  #entryOf(service: string, source: Source): Entry {
    return getOrCreate(this.#entries, `${service} ${source.id}`, () => ({ service, source }));
  }

  #markWritten(service: string, sources: readonly Source[]): Entry[] {
    return sources.map((source) =>
      Object.assign(this.#entryOf(service, source), { isWritten: true }),
    );
  }

  /** Directories and embedded databases belong to the test, so all their data is read. */
  async #addWholeServices(): Promise<void> {
    for (const { name, path } of this.#directories)
      this.#markWritten(name, await this.#attempt(name, [], async () => fileSources(path)));
    for (const { name, query } of this.#embedded)
      this.#markWritten(name, await this.#attempt(name, [], () => listTables(query)));
  }

  #snapshot(source: Source, isInitial: boolean): Promise<Snapshot> {
    return source.snapshot && !this.isIgnored(source.name)
      ? source.snapshot(isInitial)
      : source.read(isInitial).then(snapshotOf);
  }

  #read(source: Source, isInitial = false): Promise<Snapshot> {
    if (this.#skipsSnapshots) return Promise.resolve(EMPTY);
    return this.#attempt(source.name, EMPTY, () => this.#snapshot(source, isInitial));
  }

  /** A call may have locked the table. The run is then repeated, and reads it before the calls. */
  async #readAmidCalls(source: Source): Promise<Snapshot | undefined> {
    const mayRepeat = source.isTable && this.#repeats < REPEATS_MAX;
    if (!mayRepeat || this.#skipsSnapshots || this.unreadable.has(source.name))
      return this.#read(source, true);
    return this.#snapshot(source, true).catch(() => void this.revision++);
  }

  async #attempt<T>(name: string, fallback: T, read: () => Promise<T>): Promise<T> {
    try {
      return this.unreadable.has(name) ? fallback : await read();
    } catch (error) {
      this.unreadable.set(name, (error as Error).message);
      return fallback;
    }
  }
}
