// Busy-polls the event loop while a follower writes a single record to a fast disk. This lowers
// latency for a lone client, because a sleeping thread is slow to wake. Other I/O is still served:
// libuv polls without blocking while an immediate is pending (`uv__backend_timeout`).

import { availableParallelism } from 'node:os';
import type { DiskWrite } from '../storage/disk.ts';

/** Maximum time to busy-poll. For slower writes, the wake-up latency is negligible. */
const POLL_MS = 1;

export class WritePoller {
  /** Disabled on a single CPU, where polling would take time from the thread that writes. */
  readonly #isEnabled: boolean;
  /** Start time of the write in progress, or null if there is none. */
  #writeStartMs: number | null = null;
  /**
   * Whether the write in progress is a single record on a follower. Under heavier load, polling
   * would waste CPU time.
   */
  #isSingleRecord = false;
  #wasFastSingleWrite = false;
  #immediate: NodeJS.Immediate | undefined;

  constructor(cpuCount = availableParallelism()) {
    this.#isEnabled = cpuCount > 1;
  }

  /**
   * Starts busy-polling if the previous write had only one record and completed quickly. A leader
   * never polls, because it waits for its followers rather than its disk.
   */
  onWrite(write: DiskWrite, isLeader: boolean): void {
    const isFirst = this.#writeStartMs === null;
    this.#isSingleRecord =
      isFirst && !isLeader && write.kind === 'persist' && write.records.length === 1;
    this.#writeStartMs ??= performance.now();
    if (this.#isEnabled && this.#wasFastSingleWrite) this.#poll();
  }

  onDurable(): void {
    this.#wasFastSingleWrite = this.#isFastSingleWrite();
    this.#writeStartMs = null;
    clearImmediate(this.#immediate);
  }

  #isFastSingleWrite(): boolean {
    return (
      this.#isSingleRecord &&
      this.#writeStartMs !== null &&
      performance.now() - this.#writeStartMs < POLL_MS
    );
  }

  #poll(): void {
    if (this.#isFastSingleWrite()) this.#immediate = setImmediate(() => this.#poll());
  }
}
