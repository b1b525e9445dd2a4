// A clock that can be wrong, for the program of one node: libfaketime answers whoever asks libc for the time of
// day, and adds what a file says. How long something takes stays true, and so do timers.

import { renameSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import type { Faults } from '../../lab/faults/fault.ts';

/** How often a clock that drifts is a little more wrong. */
const DRIFT_EVERY_MS = 10;

export class Clock {
  readonly #file: string;
  #aheadMs = 0;
  #isGone = false;
  /** The number of earlier offsets that the program has read. */
  #offsetsRead = 0;

  constructor(file: string) {
    this.#file = file;
    this.turn(0);
  }

  get environment(): NodeJS.ProcessEnv {
    return { FAKETIME_TIMESTAMP_FILE: this.#file };
  }

  /** Makes it wrong by so much more. */
  turn(byMs: number): void {
    if (this.#isGone) return;
    this.#aheadMs += byMs;
    const next = `${this.#file}.next`;
    // In some languages fractions have a comma, exponents are the same in all.
    writeFileSync(next, `${this.#aheadMs < 0 ? '-' : '+'}${String(Math.abs(this.#aheadMs))}e-3\n`);
    utimesSync(next, 0, new Date());
    if (this.isAsked) this.#offsetsRead++;
    renameSync(next, this.#file);
  }

  /** Whether the program has asked for the time since it was turned. */
  get isAsked(): boolean {
    return (statSync(this.#file, { throwIfNoEntry: false })?.atimeMs ?? 0) > 0;
  }

  /** Starts a fault. The returned function ends it, and returns whether the program read the clock meanwhile. */
  hurt(fault: Faults['clock']): () => boolean {
    const restore = this.#skew(fault);
    const offsetsRead = this.#offsetsRead;
    return () => {
      restore();
      return this.#offsetsRead > offsetsRead;
    };
  }

  #skew({ byMs, drifts, forMs }: Faults['clock']): () => void {
    if (drifts !== true) {
      this.turn(byMs);
      return () => this.turn(-byMs);
    }
    // Reads from before the fault must not count.
    this.turn(0);
    const begunMs = performance.now();
    let doneMs = 0;
    const timer = setInterval(() => {
      const share = Math.min(1, (performance.now() - begunMs) / forMs);
      const dueMs = Math.round(byMs * share);
      this.turn(dueMs - doneMs);
      doneMs = dueMs;
    }, DRIFT_EVERY_MS);
    return () => {
      clearInterval(timer);
      this.turn(-doneMs);
    };
  }

  /** Its file is deleted; nobody asks it any more. */
  end(): void {
    this.#isGone = true;
  }
}
