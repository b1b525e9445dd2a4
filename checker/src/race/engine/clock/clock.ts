/**
 * The contract between Node's time APIs and a simulator. The modules in this directory implement
 * the APIs once. Each simulator supplies a `VirtualClock` that decides what time it is and when
 * callbacks run.
 */

export type TimerKind = 'timeout' | 'interval' | 'immediate';

export interface Alarm {
  readonly kind: TimerKind;
  readonly delayMs: number;
  readonly dueMs: number;
  readonly fire: () => void;
  /** Returns whether the alarm keeps its process running. Default: it does. */
  readonly hasRef?: () => boolean;
  /** Whether the alarm only aborts the signal of `AbortSignal.timeout`. Default: `false`. */
  readonly isSignal?: boolean;
}

/** The time and the timers of one simulated process. */
export interface VirtualClock {
  /** The Unix time at which the simulation starts, in milliseconds. */
  readonly epochMs: number;
  /** The value of `performance.now()` at the start. Libraries treat a timestamp of 0 as missing. */
  readonly uptimeMs: number;
  /** Timers that the program converted to a number. */
  readonly timersById: Map<string, { close(): unknown }>;
  /** Returns the milliseconds since the start, without side effects. */
  now(): number;
  /** Like `now`, for a read by the program. Repeated reads must advance time, so that busy waits end. */
  read(): number;
  /** Like `read`, in nanoseconds. No two reads return the same value. */
  readNanos(): bigint;
  /** Returns a function that cancels the alarm. Alarms that are due together fire in call order. */
  schedule(alarm: Alarm): () => void;
}

/** Returns the clock of the calling code, or undefined if that code runs in real time. */
export type CurrentClock = (isImmediate?: boolean) => VirtualClock | undefined;
