// A follower keeps its event loop turning while a single record goes to a quick disk. A lone writer waits for exactly
// that, and a thread that has gone to sleep is slow to wake. Whatever arrives meanwhile is served as always: libuv
// polls without waiting while an immediate is due (`uv__backend_timeout`). Called by the replica server.

import { availableParallelism } from 'node:os';
import type { DiskWrite } from '../../storage/disk.ts';

/** The loop turns for so long at most. Beside a write that takes longer, waking up counts for little. */
const POLL_MS = 1;

export class Polling {
  /** On a single processor it would take the time of the thread that writes. */
  readonly #isPossible: boolean;
  /** Since when something is being written. */
  #sinceMs: number | null = null;
  /** Whether that is one record of a follower, and no more. Under load there is better use for the processors. */
  #isLone = false;
  #wasLoneAndQuick = false;
  #turn: NodeJS.Immediate | undefined;

  constructor(processors = availableParallelism()) {
    this.#isPossible = processors > 1;
  }

  /** A leader waits for its followers rather than for its disk. */
  onWrite(write: DiskWrite, isLeader: boolean): void {
    const isFirst = this.#sinceMs === null;
    this.#isLone = isFirst && !isLeader && write.kind === 'persist' && write.records.length === 1;
    this.#sinceMs ??= performance.now();
    if (this.#isPossible && this.#wasLoneAndQuick) this.#poll();
  }

  onDurable(): void {
    this.#wasLoneAndQuick = this.#isLoneAndQuick();
    this.#sinceMs = null;
    clearImmediate(this.#turn);
  }

  #isLoneAndQuick(): boolean {
    return this.#isLone && this.#sinceMs !== null && performance.now() - this.#sinceMs < POLL_MS;
  }

  #poll(): void {
    if (this.#isLoneAndQuick()) this.#turn = setImmediate(() => this.#poll());
  }
}
