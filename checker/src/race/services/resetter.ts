/** Calls `reset`, and tells a client that the previous runs have broken from other reasons why it fails. */

import { sleepRealTime } from '../engine/event-loop.ts';
import { StalledError, withinTime } from '../../wire/wait.ts';
import type { Server } from './server.ts';

/** A client gets these pauses, about five seconds in all, to reconnect after a fault. */
export const RECONNECT_PAUSES_MS = [10, 50, 200, 750, 1_500, 2_500] as const;
const SERVER_CHECK_MS = 2_000;

/** `reset` has worked before, but now fails inside this process while its servers are idle. */
export class ResetError extends Error {}

export class Resetter {
  readonly #servers: readonly Server[];
  /** The fewest responses with which `reset` has succeeded. */
  #usualCount: number | null = null;

  constructor(servers: readonly Server[]) {
    this.#servers = servers;
  }

  /** `followsFault` tells whether the previous run had a fault. */
  async run(reset: () => Promise<void>, timeoutMs: number, followsFault: boolean): Promise<void> {
    let stalled: Error | undefined;
    const stall = (): Error => (stalled = new StalledError('`reset`', timeoutMs));
    for (let tries = 0; ; tries++) {
      const responses = this.#count('responses');
      const errors = this.#count('errors');
      try {
        await withinTime(reset(), timeoutMs, stall);
        const count = this.#count('responses') - responses;
        this.#usualCount = Math.min(count, this.#usualCount ?? count);
        return;
      } catch (error) {
        if (this.#usualCount === null || this.#count('errors') > errors) throw error;
        const hasStoppedEarly = this.#count('responses') - responses < this.#usualCount;
        const isSuspect = followsFault || (stalled !== undefined && hasStoppedEarly);
        if (!isSuspect || !(await this.#areServersIdle())) throw error;
        if (stalled !== undefined)
          throw new ResetError(
            `\`reset\` waited ${timeoutMs} ms, although no request was waiting at a server`,
          );
        const pauseMs = RECONNECT_PAUSES_MS[tries];
        if (pauseMs === undefined) throw new ResetError(`\`reset\` throws ${String(error)}`);
        await sleepRealTime(pauseMs);
      }
    }
  }

  #count(kind: keyof Server['counts']): number {
    return this.#servers.reduce((sum, { counts }) => sum + counts[kind], 0);
  }

  #areServersIdle(): Promise<boolean> {
    const checks = Promise.all(this.#servers.map((server) => server.isIdle()));
    return withinTime(checks, SERVER_CHECK_MS, () => new Error()).then(
      (results) => results.every(Boolean),
      () => false,
    );
  }
}
