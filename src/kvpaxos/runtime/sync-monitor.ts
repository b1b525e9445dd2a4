// Warns when the disk syncs too slowly for an election to finish within its timeout.

import { performance } from 'node:perf_hooks';
import type { Logger } from './logger.ts';

/** The candidate's promise, the voters' promises and the first acceptances are synced in turn. */
const SYNCS_PER_ELECTION = 3;

/** One slow sync is no reason to change a setting. */
const SLOW_SYNCS_MIN = 3;
const WARNING_INTERVAL_MS = 60_000;

/** It counts only the event loop's idle time, so that a busy replica does not blame its disk. */
export class SyncMonitor {
  readonly #electionMs: number;
  readonly #log: Logger;
  #startedMs: number | null = null;
  #slowSyncs = 0;
  #warnedAtMs = -Infinity;

  constructor(electionMs: number, log: Logger) {
    this.#electionMs = electionMs;
    this.#log = log;
  }

  onWrite(): void {
    this.#startedMs ??= performance.eventLoopUtilization().idle;
  }

  /** `hasMore` means that further records wait for the next sync. */
  onDurable(hasMore: boolean): void {
    const idleTime = performance.eventLoopUtilization().idle;
    const syncMs = Math.ceil(idleTime - (this.#startedMs ?? idleTime));
    this.#startedMs = hasMore ? idleTime : null;
    const neededMs = SYNCS_PER_ELECTION * syncMs;
    this.#slowSyncs = neededMs > this.#electionMs ? this.#slowSyncs + 1 : 0;
    if (
      this.#slowSyncs < SLOW_SYNCS_MIN ||
      performance.now() - this.#warnedAtMs < WARNING_INTERVAL_MS
    )
      return;
    this.#warnedAtMs = performance.now();
    this.#log(
      `fsync takes ${String(syncMs)} ms, so elections may time out with settings.electionMs: ${String(this.#electionMs)}; use a faster disk, or raise it above ${String(neededMs)}`,
      'warn',
    );
  }
}
