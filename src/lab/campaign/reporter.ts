// Reports a campaign's progress, also while one run or one search takes long.

import timers from 'node:timers';
import type { RunningSystem } from '../run/system.ts';
import type { Progress } from './progress.ts';
import { progressOf } from './progress.ts';
import type { Tally } from './statistics/tally.ts';

/** Captured before virtual time replaces the timer functions. */
const { setInterval: setRealInterval, clearInterval: clearRealInterval } = timers;

/** No report is older than this, unless a run blocks the event loop. */
const HEARTBEAT_MS = 1000;

interface Listener extends Pick<Progress, 'casesMax' | 'secondsMax'> {
  readonly onProgress: (progress: Progress) => void;
}

export class ProgressReporter {
  tally: Tally;
  readonly #listener: Listener;
  /** The long waits by case number, the oldest first. Null stands for the campaign's own runs. */
  readonly #waits = new Map<number | null, string>();
  #phase: Progress['phase'] = 'starting';
  #reportedAt = 0;
  /** The exception of a report during a run. The next ordinary report throws it. */
  #thrown: { readonly error: unknown } | null = null;
  #timer: NodeJS.Timeout | undefined;

  constructor(listener: Listener, tally: Tally) {
    this.#listener = listener;
    this.tally = tally;
  }

  report(phase = this.#phase, hint?: string): void {
    if (this.#thrown !== null) throw this.#thrown.error;
    this.#phase = phase;
    this.#reportedAt = performance.now();
    const [waiting] = this.#waits.values();
    this.#listener.onProgress({
      ...progressOf(this.#listener, this.tally, phase),
      ...(waiting !== undefined && { waiting }),
      ...(hint !== undefined && { hint }),
    });
  }

  /** Changes the phase of the next report. */
  enter(phase: Progress['phase']): void {
    this.#phase = phase;
  }

  onWait(index: number | null, phrase: string | null): void {
    const isNew = phrase !== null && this.#waits.size === 0;
    const subject = index === null ? 'a run' : `case ${String(index)}`;
    if (phrase === null) this.#waits.delete(index);
    else this.#waits.set(index, `${subject} ${phrase}`);
    if (isNew) this.#reportDuringRun();
  }

  #reportDuringRun(): void {
    try {
      this.report();
    } catch (error) {
      this.#thrown = { error };
    }
  }

  #beat(): void {
    if (performance.now() - this.#reportedAt >= HEARTBEAT_MS) this.#reportDuringRun();
  }

  /** Reports during runs too. The listener must not be called inside the virtual time of an object. */
  startTimer(): void {
    this.#timer = setRealInterval(() => this.#beat(), HEARTBEAT_MS).unref();
  }

  /** Reports between the runs of a search. */
  between(running: RunningSystem): RunningSystem {
    return {
      stop: () => running.stop(),
      execute: (scenario, options) => {
        this.#beat();
        return running.execute(scenario, options);
      },
    };
  }

  stop(): void {
    clearRealInterval(this.#timer);
    this.#waits.clear();
  }
}
