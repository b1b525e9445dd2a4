// The iterator functions of the LevelDB addons, and the conversion of their keys, values and ranges.

import { bytesOf } from '../fs/contents.ts';
import { refuse } from '../process.ts';
import { codedError } from '../runtime/errors.ts';
import type { Entry, Range, Snapshot } from './entries.ts';
import { Cursor, successorOf } from './entries.ts';
import type { Callback, Database, Jobs } from './jobs.ts';
import type { Bytes } from './log.ts';
import type { Store } from './store.ts';

export type Options = Readonly<Record<string, unknown>>;

export interface Binding {
  /** True for classic-level, and false for leveldown. */
  readonly isClassic: boolean;
  readonly major: number;
  readonly jobs: Jobs;
  /** Ends the process if the database is not open. */
  storeOf(database: Database): Store;
}

const HIGH_WATER_MARK_BYTES = 16 * 1024;
/** leveldown reads one entry after each seek, and then this many at a time. */
const READ_AHEAD = 1000;

export const toBytes = (data: unknown): Bytes =>
  typeof data === 'string' || data instanceof Uint8Array ? bytesOf(data).toString('latin1') : '';

export function fromBytes(
  bytes: Bytes | undefined,
  asBuffer: boolean,
): Buffer | string | undefined {
  if (bytes === undefined) return undefined;
  // The program may use the whole ArrayBuffer, so it must not be Node's shared pool.
  const buffer = Buffer.alloc(bytes.length, bytes, 'latin1');
  return asBuffer ? buffer : buffer.toString();
}

/** classic-level names an encoding, and leveldown has a flag that is true by default. */
export const wantsBuffer = (binding: Binding, encoding: unknown, flag: unknown): boolean =>
  binding.isClassic ? encoding === 'buffer' || encoding === 'view' : flag !== false;

export function rangeOf({ isClassic, major }: Binding, options: Options): Range {
  const [gte, gt, lte, lt, start, end] = ['gte', 'gt', 'lte', 'lt', 'start', 'end'].map((name) => {
    const bound = toBytes(options[name]);
    // leveldown ignores an empty bound.
    return (isClassic ? name in options : bound !== '') ? [bound] : [];
  }) as [Bytes[], Bytes[], Bytes[], Bytes[], Bytes[], Bytes[]];
  const isReverse = options['reverse'] === true;
  const limit = typeof options['limit'] === 'number' ? options['limit'] | 0 : -1;
  const from = [...gte, ...gt.map(successorOf)];
  const below = [...lte.map(successorOf), ...lt];
  if (isClassic) return { from: from.slice(0, 1), below: below.slice(0, 1), isReverse, limit };
  if (major === 5) {
    if (from.length > 1 || below.length > 1)
      refuse('both `gt` and `gte`, or both `lt` and `lte`, with leveldown 5');
    const ownStart = (isReverse ? below : from).length > 0 ? [] : start;
    from.push(...(isReverse ? end : ownStart));
    below.push(...(isReverse ? ownStart : end).map(successorOf));
  }
  return { from, below, isReverse, limit };
}

class Iterator {
  readonly database: Database;
  readonly cursor: Cursor;
  /** The byte in which classic-level 2 and 3 expect to find whether the end was reached. */
  state: Uint8Array = new Uint8Array(1);
  isAfterSeek = true;
  isAborted = false;
  /** Runs after the pending read with a callback. Null if there is none. */
  onRead: (() => unknown) | null = null;
  #isClosed = false;
  readonly #store: Store;
  readonly #binding: Binding;
  readonly #options: Options;

  constructor(binding: Binding, database: Database, options: Options, snapshot?: Snapshot) {
    this.#binding = binding;
    this.database = database;
    this.#options = { ...options };
    this.#store = binding.storeOf(database);
    const entries = snapshot ?? this.#store.entries.snapshot();
    this.cursor = new Cursor(entries, rangeOf(binding, options));
  }

  /** Closing a database also closes its iterators. */
  get isClosed(): boolean {
    return this.#isClosed || this.database.store !== this.#store || this.database.onIdle !== null;
  }

  close(): void {
    this.#isClosed = true;
  }

  read(count: number): { readonly pairs: unknown[][]; readonly hasEnded: boolean } {
    const binding = this.#binding;
    const options = this.#options;
    const selected = ([key, value]: Entry): Entry => [
      options['keys'] === false ? '' : key,
      options['values'] === false ? '' : value,
    ];
    const bytesMax = options[binding.isClassic ? 'highWaterMarkBytes' : 'highWaterMark'];
    const { entries, hasEnded } = this.cursor.read(
      count,
      typeof bytesMax === 'number' ? bytesMax >>> 0 : HIGH_WATER_MARK_BYTES,
      (entry) => selected(entry).join('').length,
    );
    const pairs = entries
      .map(selected)
      .map(([key, value]) => [
        fromBytes(key, wantsBuffer(binding, options['keyEncoding'], options['keyAsBuffer'])),
        fromBytes(value, wantsBuffer(binding, options['valueEncoding'], options['valueAsBuffer'])),
      ]);
    this.isAfterSeek = false;
    if (binding.isClassic && options['keys'] === false && options['values'] === false)
      return { pairs: [], hasEnded: this.cursor.read(Infinity, 0, () => 0).hasEnded };
    return { pairs, hasEnded };
  }
}

export function iteratorFunctions(binding: Binding): object {
  const { isClassic, major, jobs } = binding;
  const close = (iterator: Iterator, callback?: Callback): unknown => {
    // The real addons never answer for an iterator that is already closed.
    if (iterator.isClosed) return undefined;
    iterator.close();
    if (isClassic && major >= 3) return undefined;
    const { database } = iterator;
    const start = (): unknown => jobs.start(() => [], callback, { database });
    if (iterator.onRead === null) return start();
    iterator.onRead = start;
    return undefined;
  };
  const read = (iterator: Iterator, job: () => unknown[], callback?: Callback): unknown => {
    if (iterator.isClosed && callback !== undefined)
      return callback(
        isClassic
          ? codedError('LEVEL_ITERATOR_NOT_OPEN', 'Iterator is not open')
          : new Error('iterator has ended'),
      );
    const { database } = iterator;
    if (callback === undefined) return jobs.start(job, undefined, { database });
    iterator.onRead = () => undefined;
    const finish: Callback = (...outcome) => {
      iterator.onRead?.();
      iterator.onRead = null;
      callback(...outcome);
    };
    return jobs.start(job, finish, { database });
  };
  return {
    iterator_init(database: Database, ...args: unknown[]): Iterator {
      const state = args[0] instanceof Uint8Array ? (args.shift() as Uint8Array) : undefined;
      const iterator = new Iterator(binding, database, ...(args as [Options, Snapshot?]));
      return Object.assign(iterator, state && { state });
    },
    iterator_seek(iterator: Iterator, target: unknown): void {
      if (iterator.isClosed && !isClassic) throw new Error('iterator has ended');
      iterator.cursor.seek(toBytes(target));
      iterator.isAfterSeek = true;
    },
    iterator_next(iterator: Iterator, callback: Callback): unknown {
      const job = (): unknown[] => {
        const { pairs, hasEnded } = iterator.read(iterator.isAfterSeek ? 1 : READ_AHEAD);
        return [pairs.flat().reverse(), hasEnded];
      };
      return read(iterator, job, callback);
    },
    iterator_nextv(iterator: Iterator, count: number, callback?: Callback): unknown {
      const job = (): unknown[] => {
        if (iterator.isAborted) {
          const error = codedError('LEVEL_ABORTED', 'Operation has been aborted');
          throw Object.assign(error, { name: 'AbortError' });
        }
        const { pairs, hasEnded } = iterator.read(count >>> 0 || 1);
        if (hasEnded) iterator.state[0] = 1;
        return [pairs, hasEnded];
      };
      return read(iterator, job, callback);
    },
    iterator_abort: (iterator: Iterator): void => void (iterator.isAborted = true),
    iterator_close: close,
    iterator_end: close,
  };
}
