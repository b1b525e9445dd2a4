// Replaces the native addons of leveldown and classic-level. Their own JavaScript runs unchanged.
// leveldown and classic-level 1 pass a callback to each asynchronous function, and later versions
// expect a promise.

import { promiseOf } from '../fs/requests.ts';
import type { SimulatedProcess } from '../process.ts';
import { refuse } from '../process.ts';
import type { Snapshot } from './entries.ts';
import { Cursor, valueIn } from './entries.ts';
import type { Binding, Options } from './iterators.ts';
import { fromBytes, iteratorFunctions, rangeOf, toBytes, wantsBuffer } from './iterators.ts';
import type { Callback, Database, Job } from './jobs.ts';
import { Jobs } from './jobs.ts';
import type { Change } from './log.ts';
import { Status, Store } from './store.ts';

/** `clear` deletes a range in batches with this many bytes of keys, so it is not atomic. */
const CLEAR_BYTES = 16 * 1024;
/** The bits in the flags of classic-level 3. */
const FLAG = { valueAsBuffer: 4, sharedKey: 8 } as const;
/** The number of the encoding `utf8` in classic-level 2. */
const UTF8 = 1;
const STATISTICS = /^leveldb\.(?:num-files-at-level[0-6]|stats|sstables|approximate-memory-usage)$/;

interface ChainedBatch {
  readonly database: Database;
  readonly changes: Change[];
}

function readFunctions(binding: Binding): object {
  const { isClassic, major, jobs, storeOf } = binding;
  /** These reads see the entries at the time of the call. */
  const valuesOf = (database: Database, keys: unknown[], snapshot: unknown) => {
    const entries = Array.isArray(snapshot) ? snapshot : storeOf(database).entries.current;
    return keys.map((key) => valueIn(entries, toBytes(key)));
  };
  const answer = (database: Database, result: unknown, callback?: unknown): unknown =>
    jobs.start(() => [result], callbackIn(callback), { database });
  const get = (database: Database, flags: number, key: unknown, snapshot?: Snapshot): unknown =>
    fromBytes(valuesOf(database, [key], snapshot)[0], (flags & FLAG.valueAsBuffer) !== 0);
  const getWithCallback = (database: Database, key: unknown, options: Options, done: Callback) => {
    const asBuffer = wantsBuffer(binding, options['valueEncoding'], options['asBuffer']);
    const bytes = toBytes(key);
    const job: Job = () => {
      const value = valueIn(storeOf(database).entries.current, bytes);
      if (value === undefined) throw new Status('NotFound: ');
      return [fromBytes(value, asBuffer)];
    };
    return jobs.start(job, done, { database });
  };
  const getWithPromise =
    major === 2
      ? (database: Database, key: unknown, encoding: number) =>
          answer(database, get(database, encoding === UTF8 ? 0 : FLAG.valueAsBuffer, key))
      : (...args: Parameters<typeof get>) => answer(args[0], get(...args));
  return {
    db_get: isClassic && major >= 2 ? getWithPromise : getWithCallback,
    db_get_sync(database: Database, flags: number, key: unknown, snapshot?: Snapshot): unknown {
      const isShared = (flags & FLAG.sharedKey) !== 0;
      const bytes = isShared ? database.keyBuffer.subarray(0, key as number) : key;
      return get(database, flags, bytes, snapshot);
    },
    db_set_shared_buffer: (database: Database, key: Buffer) => void (database.keyBuffer = key),
    db_get_many(database: Database, keys: unknown[], options: Options, last?: unknown): unknown {
      const asBuffer = wantsBuffer(binding, options['valueEncoding'], options['asBuffer']);
      const values = valuesOf(database, keys, last).map((value) => fromBytes(value, asBuffer));
      return answer(database, values, last);
    },
    db_has: (database: Database, key: unknown, _: unknown, snapshot?: Snapshot) =>
      answer(database, valuesOf(database, [key], snapshot)[0] !== undefined),
    db_has_many(database: Database, keys: [], _: unknown, snapshot: unknown, bits: ArrayBuffer) {
      const words = new Uint32Array(bits);
      for (const [at, value] of valuesOf(database, keys, snapshot).entries())
        if (value !== undefined) words[at >>> 5] = (words[at >>> 5] ?? 0) | (1 << at);
      return answer(database, undefined);
    },
    /** As in LevelDB, the entries that are only in the log do not count. */
    db_approximate_size(database: Database, start: unknown, end: unknown, callback?: Callback) {
      const from = toBytes(start);
      const below = toBytes(end);
      const inRange = storeOf(database).flushed.filter(([key]) => key >= from && key < below);
      return answer(database, inRange.flat().join('').length, callback);
    },
    db_get_property: (_: Database, name: string): string =>
      STATISTICS.test(name) ? refuse(`the LevelDB property ${name}`) : '',
    snapshot_init: (database: Database): Snapshot => storeOf(database).entries.snapshot(),
    snapshot_close: (): void => undefined,
  };
}

const callbackIn = (argument: unknown): Callback | undefined =>
  typeof argument === 'function' ? (argument as Callback) : undefined;

function changesOf(operation: unknown): Change[] {
  const { type, key, value } = Object(operation) as Options;
  if (type === 'del') return [[toBytes(key)]];
  return type === 'put' ? [[toBytes(key), toBytes(value)]] : [];
}

function writeFunctions(binding: Binding): object {
  const { jobs, storeOf } = binding;
  const write = (database: Database, changes: Change[], options?: Options, done?: Callback) => {
    const isSynced = options?.['sync'] === true;
    const job: Job = async (step) => {
      if (changes.length > 0) await storeOf(database).write(step, changes, isSynced);
      return [];
    };
    return jobs.start(job, done, { database, writes: true });
  };
  type Rest = [options: Options, callback?: Callback];
  return {
    db_put: (database: Database, key: unknown, value: unknown, ...rest: Rest) =>
      write(database, [[toBytes(key), toBytes(value)]], ...rest),
    db_del: (database: Database, key: unknown, ...rest: Rest) =>
      write(database, [[toBytes(key)]], ...rest),
    batch_do: (database: Database, operations: unknown[], ...rest: Rest) =>
      write(database, operations.flatMap(changesOf), ...rest),
    batch_init: (database: Database): ChainedBatch => ({ database, changes: [] }),
    batch_put: ({ changes }: ChainedBatch, key: unknown, value: unknown) =>
      void changes.push([toBytes(key), toBytes(value)]),
    batch_del: ({ changes }: ChainedBatch, key: unknown) => void changes.push([toBytes(key)]),
    batch_clear: ({ changes }: ChainedBatch) => void changes.splice(0),
    batch_write: ({ database, changes }: ChainedBatch, ...rest: Rest) =>
      write(database, changes, ...rest),
    db_clear(database: Database, options: Options, last?: Snapshot | Callback): unknown {
      const store = storeOf(database);
      const entries = typeof last === 'object' ? last : store.entries.snapshot();
      const cursor = new Cursor(entries, rangeOf(binding, options));
      const job: Job = async (step) => {
        for (;;) {
          const { entries: some } = cursor.read(Infinity, CLEAR_BYTES, ([key]) => key.length);
          const deletions = some.map(([key]): Change => [key]);
          if (deletions.length === 0) return [];
          await store.write(step, deletions, false);
        }
      };
      return jobs.start(job, callbackIn(last), { database, writes: true });
    },
    db_compact_range(database: Database, _: unknown, __: unknown, callback?: Callback): unknown {
      // LevelDB does not report the failure of a compaction to its caller.
      const job: Job = (step) => storeOf(database).compact(step).then(none, none);
      return jobs.start(job, callback, { database, writes: true });
    },
  };
}

const none = (): unknown[] => [];

function lifecycleFunctions(process: SimulatedProcess, jobs: Jobs): object {
  const onStore = (location: string, action: (store: Store) => void, callback?: Callback) => {
    const job: Job = (step) =>
      step('fsync', () => action(new Store(process, location)), location).then(none);
    return jobs.start(job, callback, { writes: true });
  };
  function close(database: Database, callback?: Callback): unknown {
    if (callback === undefined) return promiseOf((done) => close(database, done));
    const job: Job = () => {
      database.store?.close();
      database.store = null;
      return [];
    };
    database.onIdle = () => {
      database.onIdle = null;
      void jobs.start(job, callback);
    };
    return database.pendingCalls === 0 ? database.onIdle() : undefined;
  }
  function repair(store: Store): void {
    try {
      store.open({});
    } catch (error) {
      if (String(error).includes('Corruption')) refuse('the repair of a damaged LevelDB table');
      throw error;
    }
    store.close();
  }
  return {
    db_init: (): Database => ({
      store: null,
      pendingCalls: 0,
      onIdle: null,
      keyBuffer: Buffer.alloc(0),
    }),
    db_open(database: Database, location: string, options: Options, callback?: Callback): unknown {
      const open = (store: Store): void => {
        store.open(options);
        database.store = store;
      };
      return onStore(location, open, callback);
    },
    db_close: close,
    destroy_db: (location: string, callback?: Callback) =>
      onStore(location, (store) => store.destroy(), callback),
    repair_db: (location: string, callback?: Callback) => onStore(location, repair, callback),
  };
}

const addonOf =
  (isClassic: boolean) =>
  (process: SimulatedProcess, _: string, version: string): object => {
    const jobs = new Jobs(process, isClassic);
    const storeOf = ({ store }: Database): Store => {
      if (store !== null) return store;
      const error = new Error('segmentation fault: the LevelDB database is not open');
      process.crash(error);
      throw error;
    };
    const binding = { isClassic, major: parseInt(version, 10), jobs, storeOf };
    return {
      ...lifecycleFunctions(process, jobs),
      ...readFunctions(binding),
      ...writeFunctions(binding),
      ...iteratorFunctions(binding),
    };
  };

export const createClassicLevelAddon = addonOf(true);
export const createLeveldownAddon = addonOf(false);
