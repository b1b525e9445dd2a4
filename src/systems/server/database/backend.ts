// Controls the process that serves one PostgreSQL session. This needs /proc, and does nothing without it.

import { Alarm } from '#wire';
import { hasProc } from '../../../platform/host.ts';
import { ProcFile } from '../../../platform/proc.ts';

/** A wake-up usually takes less than the shortest timer, so the first pauses block the thread instead. */
const PAUSE_MS = { first: 0.1, timer: 1 } as const;
const NEVER_NOTIFIED = new Int32Array(new SharedArrayBuffer(4));

export class Backend {
  readonly pid: number;
  #status: ProcFile | null = null;

  constructor(pid: number) {
    this.pid = pid;
  }

  signal(name: NodeJS.Signals): void {
    try {
      if (hasProc) process.kill(this.pid, name);
    } catch {
      // The session has just ended.
    }
  }

  /** Returns an empty text if the process is gone. */
  #readStatus(): string {
    try {
      return (this.#status ??= new ProcFile(`${String(this.pid)}/status`)).read();
    } catch {
      return '';
    }
  }

  #readState(): string {
    return /\nState:\s*(\w)/.exec(this.#readStatus())?.[1] ?? 'X';
  }

  get isRunning(): boolean {
    return hasProc && 'RD'.includes(this.#readState());
  }

  /** Waits until the process has nothing to do. Resolves to false if it has exited. */
  async untilAsleep(): Promise<boolean> {
    for (let ms: number = PAUSE_MS.first; hasProc; ms *= 2) {
      const state = this.#readState();
      if (!'RD'.includes(state)) return !'XZ'.includes(state);
      // Polling without a pause would take the CPU from the process on a busy machine.
      if (ms < PAUSE_MS.timer) Atomics.wait(NEVER_NOTIFIED, 0, 0, ms);
      else await new Alarm().sleep(PAUSE_MS.timer);
    }
    return true;
  }

  /** Stops the process once it has nothing to do. From then on, its signals stay pending. */
  async stop(): Promise<void> {
    await this.untilAsleep();
    this.signal('SIGSTOP');
    await this.untilAsleep();
  }

  /**
   * Returns whether a stopped process has been sent a signal, or null if that is unknown. PostgreSQL
   * signals a waiting session to grant it a lock, to cancel its statement and to terminate it.
   */
  hasSignal(): boolean | null {
    const pending = /\nShdPnd:\s*(\w+)/.exec(this.#readStatus())?.[1];
    return pending === undefined ? null : /[^0]/.test(pending);
  }

  /**
   * Lets the process run until it waits again. On SIGALRM, PostgreSQL compares its timeouts and the end
   * of `pg_sleep` with the wall clock, so they follow virtual time.
   */
  wake(): Promise<boolean> {
    this.signal('SIGALRM');
    this.signal('SIGCONT');
    return this.untilAsleep();
  }

  /** Must be called when the session has ended. */
  release(): void {
    this.#status?.close();
    this.#status = null;
  }
}
