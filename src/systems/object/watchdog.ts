// Stops code under test that loops forever or fills the heap. Such code blocks the main thread, so a
// worker thread detects and terminates it.

import { once } from 'node:events';
import { url as debuggerUrl } from 'node:inspector';
import { relative } from 'node:path';
import process from 'node:process';
import timers from 'node:timers';
import { fileURLToPath } from 'node:url';
import { getHeapStatistics } from 'node:v8';
import { isMainThread, MessageChannel, Worker } from 'node:worker_threads';
import { HostError } from '../../lab/run/system.ts';
import { isBun } from '../../platform/host.ts';
import {
  BUSY_MS_MAX,
  LIVE_BUSY_MS_MAX,
  LONG_BUSY_MS_MAX,
  REPEAT_BUSY_MS_MAX,
} from '../shared/busy-limits.ts';

const HEARTBEAT_INTERVAL_MS = 50;

/**
 * The worker script is loaded from the source directory, even when this module runs from the build
 * output.
 */
const WORKER_URL = new URL('../../../src/systems/object/watchdog.cjs', import.meta.url);
/** Matches the linlab modules that call the object under test. */
const CALLER = /\/systems\/(define|object\/\w+)\.[jt]s$/;

/** A stack frame of the stopped code. Stacks list the innermost frame first. */
interface Frame {
  readonly name: string;
  readonly file: string;
  readonly line: number;
  readonly column: number;
}

/** The thread's report on code that it has terminated. */
interface Stop {
  readonly frames: readonly Frame[];
  readonly isHeapFull: boolean;
}

/**
 * Counters shared with the watchdog thread: event loop heartbeats, runs in virtual time, stops, 1 while
 * the long limit applies, runs in real time, 1 while V8 has raised the heap limit, and the callbacks
 * that have joined the current one.
 */
const counts = new Int32Array(new SharedArrayBuffer(7 * Int32Array.BYTES_PER_ELEMENT));
const HEARTBEATS = 0;
const RUNS = 1;
const STOPS = 2;
const IS_LONG = 3;
const LIVE_RUNS = 4;
const IS_HEAP_RAISED = 5;
const JOINED = 6;

const MIB = 2 ** 20;
const HEAP_LIMIT = getHeapStatistics().heap_size_limit;
/** Watching the heap slows a run, so it begins only when the process uses this much memory. */
const HEAP_WATCH_BYTES = Math.min(HEAP_LIMIT / 2, HEAP_LIMIT - 512 * MIB);

/** Captured before virtual time replaces the timer functions. */
const { setInterval: setRealInterval } = timers;

let thread: Worker | null = null;
let onStopped: (error: Error) => void = () => undefined;
const watchers = new Set<{ isLive: boolean; onFatal: (error: HostError) => void }>();

function startThread(): Worker {
  const limits = {
    busyMsMax: BUSY_MS_MAX,
    longMsMax: LONG_BUSY_MS_MAX,
    liveMsMax: LIVE_BUSY_MS_MAX,
    againMsMax: REPEAT_BUSY_MS_MAX,
    heapWatchBytes: HEAP_WATCH_BYTES,
  };
  Reflect.set(globalThis, Symbol.for('linlab.forgetCallbacks'), forgetCallbacks);
  const worker = new Worker(WORKER_URL, { workerData: { counts, ...limits }, execArgv: [] });
  worker.on('message', (stop) => reportStop(stop as Stop));
  worker.unref();
  setRealInterval(recordYield, HEARTBEAT_INTERVAL_MS).unref();
  return worker;
}

/**
 * Starts the watchdog. Must be called outside virtual time. Does nothing if the debugger is
 * enabled, or in a worker thread (as used by test runners), which the watchdog cannot stop.
 */
export async function startWatchdog(): Promise<void> {
  if (isBun || !isMainThread || debuggerUrl() !== undefined) return;
  thread ??= startThread();
  if (process.memoryUsage.rss() < HEAP_WATCH_BYTES && !Atomics.load(counts, IS_HEAP_RAISED)) return;
  // The rest of the heap could fill before the thread looks at it.
  const { port1, port2 } = new MessageChannel();
  thread.postMessage(port2, [port2]);
  await once(port1, 'message');
  port1.close();
}

function reportStop({ frames, isHeapFull }: Stop): void {
  // Restore normal error handling. The watchdog suppressed uncaught exceptions while it
  // terminated the code.
  process.setUncaughtExceptionCaptureCallback(null);
  // In virtual time, a loop is a finding of its run.
  if (!isHeapFull && Atomics.load(counts, RUNS) > 0) return onStopped(new Endless(frames));
  const frame = frames.find(({ file }) => file.startsWith('file:'));
  const place = frame === undefined ? '' : ` in ${formatFrame(frame)}`;
  const error = isHeapFull
    ? new HostError(
        'out-of-memory',
        `the code under test ran out of memory${place}. Look for a leak, or raise the heap limit of ${String(Math.round(HEAP_LIMIT / MIB))} MiB with NODE_OPTIONS=--max-old-space-size=MIB`,
      )
    : new HostError(
        'endless-loop',
        `the code under test loops forever${place}. On real processes, a callback must yield after ${String(LIVE_BUSY_MS_MAX)} ms of CPU time`,
      );
  for (const { isLive, onFatal } of watchers) if (isLive || isHeapFull) onFatal(error);
  if (isHeapFull) onStopped(error);
}

/**
 * Reports a full heap to `onFatal`, until the returned function is called. With `isLive`, the watchdog
 * also stops and reports a loop outside virtual time.
 */
export function watchForFatalErrors(
  isLive: boolean,
  onFatal: (error: HostError) => void,
): () => void {
  const watcher = { isLive, onFatal };
  watchers.add(watcher);
  Atomics.add(counts, LIVE_RUNS, Number(isLive));
  return () => {
    watchers.delete(watcher);
    Atomics.sub(counts, LIVE_RUNS, Number(isLive));
  };
}

/**
 * Triggers Node's uncaught-exception cleanup, which clears its stack of active callbacks.
 * Terminated callbacks never report their completion, so Node would otherwise abort.
 */
function forgetCallbacks(): void {
  // A second loop can be stopped before `reportStop` has removed the callback of the first.
  if (!process.hasUncaughtExceptionCaptureCallback())
    process.setUncaughtExceptionCaptureCallback(() => undefined);
  Reflect.get(process, '_fatalException')(new Error('an endless loop was stopped'));
}

/** Starts a new measurement, because the previous callback has returned. */
export function recordYield(): void {
  Atomics.add(counts, HEARTBEATS, 1);
  Atomics.store(counts, JOINED, 0);
}

/** Extends the limit by that of a further callback, whose microtasks mix with the current one's. */
export const recordJoinedCallback = (): void => void Atomics.add(counts, JOINED, 1);

/** Selects the limit for the code that runs next. A change of the limit starts a new measurement. */
export function allowLongComputation(isAllowed: boolean): void {
  if (counts[IS_LONG] === Number(isAllowed)) return;
  recordYield();
  Atomics.store(counts, IS_LONG, Number(isAllowed));
}

/** Formats a stack frame, for example `get (cache.ts:12)`. */
function formatFrame({ name, file, line }: Frame): string {
  const path = relative(process.cwd(), fileURLToPath(file.replace(/\?.*$/, '')));
  return `${name === '' ? 'a function' : name} (${path}:${String(line)})`;
}

/** Describes the location of a loop by the innermost and outermost stack frames in user code. */
function describeLoopLocation(frames: readonly Frame[]): string {
  const end = frames.findIndex(({ file }) => CALLER.test(file));
  const userFrames = end < 0 ? frames : frames.slice(0, end);
  const [inner, ...outer] = userFrames.filter(({ file }) => file.startsWith('file:'));
  if (inner === undefined) return '';
  const caller = outer.at(-1);
  return ` in ${formatFrame(inner)}${caller === undefined ? '' : `, called by ${formatFrame(caller)}`}`;
}

/** Thrown when the watchdog has terminated code that never yielded to the event loop. */
export class Endless extends Error {
  override readonly name = 'Endless';
  /** The stack of the stopped code, in the format of an error's stack. */
  readonly loopStack: string;

  constructor(frames: readonly Frame[]) {
    super(`loops forever${describeLoopLocation(frames)}`);
    this.loopStack = frames
      .filter(({ file }) => file.startsWith('file:'))
      .map(
        ({ name, file, line, column }) =>
          `    at ${name || '<anonymous>'} (${fileURLToPath(file)}:${String(line)}:${String(column)})`,
      )
      .join('\n');
  }
}

/**
 * Runs `work` under the watchdog and returns its result. Rejects with `Endless` if `work` loops
 * forever, and with a HostError if it fills the heap. Termination discards queued microtasks and skips
 * `finally` blocks. Code that survives it can poll `isStopped` to exit.
 */
export async function runWithWatchdog<T>(
  work: (isStopped: () => boolean) => T | Promise<T>,
): Promise<T> {
  if (thread === null) return work(() => false);
  thread.ref();
  recordYield();
  Atomics.add(counts, RUNS, 1);
  const stops = Atomics.load(counts, STOPS);
  const isStopped = (): boolean => Atomics.load(counts, STOPS) !== stops;
  const stopped = new Promise<never>((_, reject) => {
    onStopped = reject;
  });
  // Start after the microtask queue has drained. Otherwise, terminating a loop would also discard
  // the caller's pending promise callbacks.
  const microtasksDrained = new Promise<void>((resolve) => process.nextTick(resolve));
  try {
    const result = await Promise.race([microtasksDrained.then(() => work(isStopped)), stopped]);
    return isStopped() ? await stopped : result;
  } finally {
    Atomics.sub(counts, RUNS, 1);
    thread.unref();
  }
}
