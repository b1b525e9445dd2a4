// Stops infinite loops in objects under test. Such a loop blocks the main thread, so a worker
// thread detects and terminates it.

import { url as debuggerUrl } from 'node:inspector';
import { relative } from 'node:path';
import process from 'node:process';
import timers from 'node:timers';
import { fileURLToPath } from 'node:url';
import { isMainThread, Worker } from 'node:worker_threads';
import { BUSY_MS_MAX, LONG_BUSY_MS_MAX, REPEAT_BUSY_MS_MAX } from '../shared/busy-limits.ts';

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

/**
 * Counters shared with the watchdog thread: event loop heartbeats, runs in progress, stopped
 * loops, and 1 while the long limit applies.
 */
const counts = new Int32Array(new SharedArrayBuffer(4 * Int32Array.BYTES_PER_ELEMENT));
const HEARTBEATS = 0;
const RUNS = 1;
const STOPS = 2;
const IS_LONG = 3;

/** Captured before virtual time replaces the timer functions. */
const { setInterval: setRealInterval } = timers;

let thread: Worker | null = null;
let onStopped: (frames: readonly Frame[]) => void = () => undefined;

/**
 * Starts the watchdog. Must be called outside virtual time. Does nothing if the debugger is
 * enabled, or in a worker thread (as used by test runners), which the watchdog cannot stop.
 */
export function startWatchdog(): void {
  if (thread !== null || !isMainThread || debuggerUrl() !== undefined) return;
  const limits = {
    busyMsMax: BUSY_MS_MAX,
    longMsMax: LONG_BUSY_MS_MAX,
    againMsMax: REPEAT_BUSY_MS_MAX,
  };
  Reflect.set(globalThis, Symbol.for('linlab.forgetCallbacks'), forgetCallbacks);
  thread = new Worker(WORKER_URL, { workerData: { counts, ...limits } });
  thread.on('message', (frames) => {
    // Restore normal error handling. The watchdog suppressed uncaught exceptions while it
    // terminated the loop.
    process.setUncaughtExceptionCaptureCallback(null);
    onStopped(frames as readonly Frame[]);
  });
  thread.unref();
  setRealInterval(recordYield, HEARTBEAT_INTERVAL_MS).unref();
}

/**
 * Triggers Node's uncaught-exception cleanup, which clears its stack of active callbacks.
 * Terminated callbacks never report their completion, so Node would otherwise abort.
 */
function forgetCallbacks(): void {
  process.setUncaughtExceptionCaptureCallback(() => undefined);
  Reflect.get(process, '_fatalException')(new Error('an endless loop was stopped'));
}

/** Starts a new measurement, because the previous callback has returned. */
export const recordYield = (): void => void Atomics.add(counts, HEARTBEATS, 1);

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
 * forever. Termination discards queued microtasks and skips `finally` blocks. Code that survives it
 * can poll `isStopped` to exit.
 */
export async function runWithWatchdog<T>(
  work: (isStopped: () => boolean) => T | Promise<T>,
): Promise<T> {
  if (thread === null) return work(() => false);
  thread.ref();
  Atomics.add(counts, RUNS, 1);
  const stops = Atomics.load(counts, STOPS);
  const isStopped = (): boolean => Atomics.load(counts, STOPS) !== stops;
  const stopped = new Promise<never>((_, reject) => {
    onStopped = (frames) => reject(new Endless(frames));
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
