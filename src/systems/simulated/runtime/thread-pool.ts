// Simulates libuv's thread pool, which the files, name lookups, crypto and zlib of a process share.

import { AsyncResource } from 'node:async_hooks';
import type { SimulatedProcess } from '../process.ts';
import { currentProcess } from '../process.ts';
import { variablesOf } from './global-object.ts';

const THREADS = { default: 4, max: 1024 } as const;

/** A job has its thread until it calls `release`. */
type Job = (release: () => void) => void;

/** libuv reads the size with `atoi`, into an unsigned number. */
function sizeOf(main: SimulatedProcess): number {
  const own = variablesOf(main)?.get('process') as NodeJS.Process | undefined;
  const size = parseInt(own?.env['UV_THREADPOOL_SIZE'] ?? String(THREADS.default), 10) || 1;
  return size < 0 ? THREADS.max : Math.min(size, THREADS.max);
}

class ThreadPool {
  #freeThreads: number;
  /** Each function hands a thread to a waiting job, oldest first. */
  readonly #queue = new Set<() => void>();

  constructor(size: number) {
    this.#freeThreads = size;
  }

  get isBusy(): boolean {
    return this.#freeThreads === 0;
  }

  /** Starts the job at once if a thread is free, and otherwise after the jobs that wait already. */
  submit(caller: SimulatedProcess, job: Job): void {
    if (this.isBusy) return this.#enqueue(caller, job);
    this.#freeThreads--;
    job(this.#releaserFor(caller));
  }

  #enqueue(caller: SimulatedProcess, job: Job): void {
    const context = new AsyncResource('SimulatedEvent');
    const waiting = { abandon: (): void => void this.#queue.delete(resume) };
    const resume = (): void => {
      caller.resources.delete(waiting);
      const release = this.#releaserFor(caller);
      const start = (): void => context.runInAsyncScope(job, undefined, release);
      if (currentProcess() === caller) start();
      else caller.world.schedule(caller.world.nowMs, caller, start);
    };
    caller.resources.add(waiting);
    this.#queue.add(resume);
  }

  /** A worker thread can end in the middle of a job, while the rest of its process needs the pool. */
  #releaserFor(caller: SimulatedProcess): () => void {
    if (caller === caller.main) return this.#release;
    const running = {
      abandon: (): void => void (caller.resources.delete(running) && this.#release()),
    };
    caller.resources.add(running);
    return running.abandon;
  }

  readonly #release = (): void => {
    const [next] = this.#queue;
    if (next === undefined) return void this.#freeThreads++;
    this.#queue.delete(next);
    next();
  };
}

const pools = new WeakMap<SimulatedProcess, ThreadPool>();

/** The first call starts the pool, and thereby fixes its size. */
export function threadPoolOf({ main }: SimulatedProcess): ThreadPool {
  let pool = pools.get(main);
  if (pool === undefined) pools.set(main, (pool = new ThreadPool(sizeOf(main))));
  return pool;
}

/** Occupies a thread for `ms`, and then calls `action` in a new event. */
export function afterPoolJob(caller: SimulatedProcess, ms: number, action: () => void): void {
  threadPoolOf(caller).submit(caller, (release) =>
    caller.after(ms, () => {
      release();
      action();
    }),
  );
}

/** Calls `action` at once if a thread is free. This suits a job whose own duration does not matter. */
export function afterPoolQueue(caller: SimulatedProcess, action: () => void): void {
  if (threadPoolOf(caller).isBusy) afterPoolJob(caller, 0, action);
  else action();
}
