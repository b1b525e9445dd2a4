// Controls the process that serves one PostgreSQL session. This needs /proc, and does nothing without it.

import { setImmediate } from 'node:timers/promises';
import { hasProc } from '../../../platform/host.ts';
import { readProc } from '../../../platform/proc.ts';

export class Backend {
  readonly pid: number;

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

  #readState(): string {
    return /\) (\w) /.exec(readProc(`${String(this.pid)}/stat`))?.[1] ?? 'X';
  }

  get isRunning(): boolean {
    return hasProc && 'RD'.includes(this.#readState());
  }

  /** Waits until the process has nothing to do. Resolves to false if it has exited. */
  async untilAsleep(): Promise<boolean> {
    while (hasProc) {
      const state = this.#readState();
      if (!'RD'.includes(state)) return !'XZ'.includes(state);
      await setImmediate();
    }
    return true;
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
}
