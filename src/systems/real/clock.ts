// Injects clock skew into one node. libfaketime intercepts libc's wall-clock calls and adds an
// offset that it reads from a file. Monotonic clocks and timers are unaffected.

import { renameSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import type { Faults } from '../../lab/faults/fault.ts';

/** The interval at which the offset of a drifting clock is updated. */
const DRIFT_EVERY_MS = 10;

export class Clock {
  readonly #file: string;
  #offsetMs = 0;
  #isClosed = false;
  /** Counts the past clock offsets under which the program read its clock at least once. */
  #offsetsRead = 0;

  constructor(file: string) {
    this.#file = file;
    this.shift(0);
  }

  get environment(): NodeJS.ProcessEnv {
    return { FAKETIME_TIMESTAMP_FILE: this.#file };
  }

  /** Adds `byMs` to the clock's offset. */
  shift(byMs: number): void {
    if (this.#isClosed) return;
    this.#offsetMs += byMs;
    const next = `${this.#file}.next`;
    // Use exponent notation, because the decimal separator depends on the locale.
    writeFileSync(
      next,
      `${this.#offsetMs < 0 ? '-' : '+'}${String(Math.abs(this.#offsetMs))}e-3\n`,
    );
    utimesSync(next, 0, new Date());
    if (this.wasRead) this.#offsetsRead++;
    renameSync(next, this.#file);
  }

  /** Whether the program has read the clock since the offset last changed. */
  get wasRead(): boolean {
    return (statSync(this.#file, { throwIfNoEntry: false })?.atimeMs ?? 0) > 0;
  }

  /** Starts a fault. The returned function ends it, and returns whether the program read the clock meanwhile. */
  injectFault(fault: Faults['clock']): () => boolean {
    const restore = this.#skew(fault);
    const offsetsRead = this.#offsetsRead;
    return () => {
      restore();
      return this.#offsetsRead > offsetsRead;
    };
  }

  #skew({ byMs, drifts, forMs }: Faults['clock']): () => void {
    if (drifts !== true) {
      this.shift(byMs);
      return () => this.shift(-byMs);
    }
    // Rewrite the offset file to reset its access time, so that earlier clock reads are not
    // attributed to this fault.
    this.shift(0);
    const startMs = performance.now();
    let appliedMs = 0;
    const timer = setInterval(() => {
      const progress = Math.min(1, (performance.now() - startMs) / forMs);
      const targetMs = Math.round(byMs * progress);
      this.shift(targetMs - appliedMs);
      appliedMs = targetMs;
    }, DRIFT_EVERY_MS);
    return () => {
      clearInterval(timer);
      this.shift(-appliedMs);
    };
  }

  /** Stops updating the offset file, so that the file can be deleted. */
  close(): void {
    this.#isClosed = true;
  }
}
