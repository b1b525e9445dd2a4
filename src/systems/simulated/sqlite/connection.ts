// Runs the calls of one native SQLite connection as part of a simulated process.

import { devNull } from 'node:os';
import { join } from 'node:path';
import { tryOr } from '../fs/disk.ts';
import { afterChange } from '../fs/paths.ts';
import type { SimulatedProcess } from '../process.ts';
import { refuse } from '../process.ts';
import type { Holder, WorkingCopy } from './files.ts';
import { SYNCHRONOUS, workingCopyAt } from './files.ts';
import type { SqlFunction } from './functions.ts';
import { simulatedFunctions } from './functions.ts';
import { PATH_FUNCTION } from './text.ts';

/** SQLite reports its own error for this path. */
const UNOPENABLE = join(devNull, 'database');

const SQLITE_BUSY = 5;
const SQLITE_IOERR = 10;

/** The operations that differ between the two packages. They call the original methods. */
export interface Library {
  /** Returns a function that runs a query and returns its first value. */
  prepare(database: object, sql: string): (...args: unknown[]) => unknown;
  define(database: object, definition: SqlFunction): void;
  isInTransaction(database: object): boolean;
  close(database: object): void;
  /** Computes an expression in a database whose functions were not replaced. */
  readonly evaluate: (expression: string, args: readonly unknown[]) => unknown;
}

/** Implements `Library.evaluate` with statements that are prepared once. */
export function evaluatorOf(prepare: Library['prepare'], database: object): Library['evaluate'] {
  const queries = new Map<string, (...args: unknown[]) => unknown>();
  return (expression, args) => {
    if (!queries.has(expression))
      queries.set(expression, prepare(database, `SELECT ${expression}`));
    return queries.get(expression)?.(...args);
  };
}

export class SqliteConnection implements Holder {
  readonly process: SimulatedProcess;
  readonly library: Library;
  /** Null for a database without a file. */
  readonly copy: WorkingCopy | null;
  /** The path that the native code opens, if the database has a file. */
  readonly realPath: string;
  /** The functions that end the unfinished iterations, which hold locks. */
  readonly iterations = new Set<() => unknown>();
  /** True during linlab's own queries, which the program's callbacks must not see. */
  isInternal = false;
  #database: object | null = null;
  #isDiscarded = false;
  #busyTimeoutMs = 0;
  #synchronous: number = SYNCHRONOUS.full;
  #now: string | null = null;
  /** The destination of a `VACUUM INTO` that is running. */
  #output: WorkingCopy | null = null;

  constructor(process: SimulatedProcess, library: Library, path: string | null) {
    this.process = process;
    this.library = library;
    this.#requireAlive();
    this.copy = path === null ? null : workingCopyAt(process, path);
    this.realPath = this.copy?.realPath ?? UNOPENABLE;
    process.world.cleanups.push(() => this.discard());
  }

  #requireAlive(): void {
    if (this.process.isDead) throw new Error('the process has exited');
  }

  /** Must be called before the native connection opens. */
  beforeOpen(): void {
    const { process, library, copy } = this;
    this.#requireAlive();
    copy?.load(process);
    for (const other of copy?.holders ?? []) {
      // Two copies of SQLite in one real process do not see each other's locks.
      if (other.library !== library) refuse('one database through two SQLite packages at once');
      if (other.process !== process)
        process.machine.calls?.unobserved.add(
          'races between the synchronous SQLite calls of processes that share a database',
        );
    }
  }

  afterOpen(database: object): void {
    const { process, library, copy } = this;
    this.#database = database;
    this.#isDiscarded = false;
    copy?.holders.add(this);
    const now = (): string => (this.#now ??= new Date().toISOString());
    for (const definition of simulatedFunctions(library.evaluate, now))
      library.define(database, definition);
    const call = (path: unknown): unknown => {
      if (typeof path !== 'string') return path;
      this.#output = workingCopyAt(process, path);
      this.#output?.load(process);
      return this.#output?.realPath ?? UNOPENABLE;
    };
    library.define(database, { name: PATH_FUNCTION, arity: 1, isDeterministic: false, call });
    this.#disableWaiting();
    if (copy?.holders.size === 1 && copy.store(process, SYNCHRONOUS.off, false) !== null)
      afterChange(process, 'open');
  }

  /** Returns null if the connection cannot run a statement now. */
  #pragma(text: string): number | null {
    const database = this.#database;
    if (database === null) return null;
    this.isInternal = true;
    const value = tryOr(null, () => Number(this.library.prepare(database, `PRAGMA ${text}`)()));
    this.isInternal = false;
    return value;
  }

  /** No other process can release a lock while SQLite sleeps. */
  #disableWaiting(): void {
    this.#busyTimeoutMs = this.#pragma('busy_timeout') ?? this.#busyTimeoutMs;
    this.#pragma('busy_timeout = 0');
  }

  /** Makes a native call that commits nothing. `words` are those of its statement. */
  call<T>(words: string, action: () => T): T {
    this.#requireAlive();
    this.copy?.prune(this.process);
    if (this.#isDiscarded) refuse('a SQLite connection after something else has changed its files');
    const showsTimeout = words.includes('busy_timeout');
    if (showsTimeout) this.#pragma(`busy_timeout = ${String(this.#busyTimeoutMs)}`);
    this.#now = null;
    try {
      return action();
    } catch (error) {
      this.#refuseArtifact(Object(error) as Error);
      throw error;
    } finally {
      if (showsTimeout) this.#disableWaiting();
    }
  }

  /** Ends the run at an error that a real process might not get. */
  #refuseArtifact({
    message,
    code,
    errcode = 0,
  }: Error & { code?: unknown; errcode?: number }): void {
    const isShared = [...(this.copy?.holders ?? [])].some(
      ({ process }) => process !== this.process,
    );
    if ((code === 'SQLITE_BUSY' || errcode === SQLITE_BUSY) && isShared && this.#busyTimeoutMs > 0)
      refuse('a busy timeout to wait for the SQLite lock of another process');
    if (String(code).startsWith('SQLITE_IOERR') || errcode % 256 === SQLITE_IOERR)
      refuse(`SQLite without a usable temporary directory (${message})`);
    if (/or disk is full/.test(message) && (this.#pragma('max_page_count') ?? 0) > 1e9)
      refuse('a SQLite database that does not fit in the temporary directory');
    const unsafe = /unsafe use of (\w+)/.exec(message)?.[1]?.toLowerCase();
    if (simulatedFunctions(this.library.evaluate, String).some(({ name }) => name === unsafe))
      refuse(`${String(unsafe)}() in a SQLite schema with PRAGMA trusted_schema = OFF`);
  }

  /** Makes a native call that may commit, even if it fails. A commit is a crash point. */
  execute<T>(words: string, action: () => T): T {
    try {
      return this.call(words, action);
    } finally {
      const database = this.#database;
      const mayCommit = database !== null && !words.startsWith('select ');
      if (mayCommit && !this.library.isInTransaction(database))
        this.#store(/^pragma .*wal_checkpoint/.test(words));
    }
  }

  #store(isCheckpoint: boolean): void {
    const copy = this.#output ?? this.copy;
    this.#output = null;
    if (copy === null || this.process.isDead) return;
    this.#synchronous = this.#pragma('synchronous') ?? this.#synchronous;
    const call = copy.store(this.process, this.#synchronous, isCheckpoint);
    if (call !== null) afterChange(this.process, call);
  }

  /** Closes the connection for the program. */
  close(closeNative: () => unknown): void {
    this.#requireAlive();
    this.copy?.prune(this.process);
    if (this.#isDiscarded) return;
    closeNative();
    this.#database = null;
    // The last connection moves the write-ahead log into the database.
    if (this.copy?.holders.delete(this) === true) this.#store(false);
  }

  discard(): void {
    const database = this.#database;
    if (database === null) return;
    this.#database = null;
    this.#isDiscarded = true;
    this.copy?.holders.delete(this);
    for (const end of this.iterations) tryOr(undefined, end);
    // This fails if the watchdog has stopped a user-defined function.
    tryOr(undefined, () => this.library.close(database));
  }
}
