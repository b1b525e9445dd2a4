// Follows runs outside of a campaign's cases, such as a replay: it shows that they are alive, names their
// long waits and their first suspected stall, and ends them soon after an interrupt.

import timers from 'node:timers';
import { formatDuration } from '../base/numbers.ts';
import { Deadline } from '../lab/campaign/execution/deadline.ts';
import type { Attention, EarlyResult, WatchOptions } from '../lab/run/watch.ts';

/** The longest time without output. */
export const SILENCE_MS_MAX = 10_000;

/** Captured before virtual time replaces the timer functions. */
const { setInterval: setRealInterval, clearInterval: clearRealInterval } = timers;

export interface Attendance {
  /** Describes the work, as in `replaying`. Null prints only the waits. */
  readonly activity: string | null;
  /** Describes how far the work has come. Default: none. */
  readonly describeProgress?: () => string[];
  readonly print: (line: string) => void;
  readonly interrupt?: AbortSignal | undefined;
}

export async function attend<T>(
  {
    activity,
    describeProgress = () => [],
    print,
    interrupt = new AbortController().signal,
  }: Attendance,
  work: (attention: Attention & Pick<WatchOptions, 'onEarlyResult'>) => Promise<T>,
): Promise<T> {
  const deadline = new Deadline(interrupt);
  let waiting: string | null = null;
  let elapsedMs = 0;
  const timer = setRealInterval(() => {
    elapsedMs += SILENCE_MS_MAX;
    if (waiting !== null) print(`the run ${waiting}`);
    else if (activity !== null)
      print(
        [`still ${activity} after ${formatDuration(elapsedMs)}`, ...describeProgress()].join(' · '),
      );
  }, SILENCE_MS_MAX).unref();
  const onWait = (phrase: string | null): void => {
    if (waiting === null && phrase !== null) print(`the run ${phrase}`);
    waiting = phrase;
  };
  let hasSuspected = false;
  const onEarlyResult = ({ judgement }: EarlyResult): void => {
    if (hasSuspected || judgement.signature !== null) return;
    hasSuspected = true;
    print(judgement.explanation);
  };
  try {
    return await work({ signal: deadline.runSignal, onWait, onEarlyResult });
  } finally {
    clearRealInterval(timer);
    deadline.dispose();
  }
}
