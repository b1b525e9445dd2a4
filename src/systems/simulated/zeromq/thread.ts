// The I/O thread of libzmq, which writes a message some time after `send` has queued it.
// A message enters its connection at once, so that its call site is the program's. It leaves the
// machine when the thread runs, and is taken back if the process dies first.

import type { Connection } from '../net/connection.ts';
import type { SimulatedProcess } from '../process.ts';

/** The share of wake-ups that are late. Otherwise, the thread keeps up with the program. */
const LATE_SHARE = 0.5;

export class IoThread {
  readonly hasRef = false;
  readonly #process: SimulatedProcess;
  readonly #delayMsMax: number;
  /** The connections with messages that wait for the next wake-up. */
  readonly #waiting = new Set<Connection>();
  #wakeMs = 0;
  #nextDrawMs = 0;

  constructor(process: SimulatedProcess, delayMsMax: number) {
    this.#process = process;
    this.#delayMsMax = delayMsMax;
    process.resources.add(this);
  }

  /** Returns the time until the thread runs. One draw covers a whole burst of calls. */
  #delayMs(): number {
    const { world, jitter } = this.#process;
    if (world.nowMs >= this.#nextDrawMs) {
      const ms = jitter() < LATE_SHARE ? jitter() * this.#delayMsMax : 0;
      this.#wakeMs = world.nowMs + ms;
      this.#nextDrawMs = world.nowMs + (ms || this.#delayMsMax);
      this.#waiting.clear();
    }
    return Math.max(0, this.#wakeMs - world.nowMs);
  }

  /** Calls `action` when the thread runs, which may be at once. */
  run(process: SimulatedProcess, action: (isLate: boolean) => void): void {
    const ms = this.#delayMs();
    if (ms === 0) action(false);
    else process.after(ms, () => action(true));
  }

  write(connection: Connection, frames: readonly Buffer[]): void {
    if (this.#process.isDead) return;
    if (this.#delayMs() > 0) this.#waiting.add(connection);
    connection.writesAtMs = this.#wakeMs;
    connection.send(frames);
    // A crash point at a send means that the message has left, and so have the earlier ones.
    if (this.#process.isDead) this.#waiting.clear();
  }

  abandon(): void {
    // An exit, unlike a signal, leaves the thread enough time.
    if (this.#process.isExiting) return;
    for (const connection of this.#waiting) connection.dropUnwritten();
  }
}

const threads = new WeakMap<SimulatedProcess, IoThread>();

/** Returns null if the scenario has no `zeromqThreadMs`. All background work then happens at once. */
export function threadOf({ main, world }: SimulatedProcess): IoThread | null {
  if (world.zeromqThreadMs === undefined) return null;
  const thread = threads.get(main) ?? new IoThread(main, world.zeromqThreadMs);
  threads.set(main, thread);
  return thread;
}
