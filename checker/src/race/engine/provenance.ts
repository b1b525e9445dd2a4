/** Records the clock readings and IDs that one execution could have put into its values. */

import type { IdOrigins } from './id-origins.ts';
import { realNow } from './real-calls.ts';
import type { World } from './world.ts';
import { outsideSimulation } from './world.ts';

/** Without services, every run starts at this date, which keeps replays exact. */
export const VIRTUAL_EPOCH_MS: number = Date.UTC(2025, 0, 1);

export class Provenance {
  /** Every reading of a clock so far lies between these Unix times. */
  startMs: number = VIRTUAL_EPOCH_MS;
  endMs: number = VIRTUAL_EPOCH_MS;
  /** Null unless the test has services. */
  ids: IdOrigins | null = null;
  readonly #createdMs = realNow();

  /** Extends the record to the present. */
  update(world: World): void {
    let nowMs = VIRTUAL_EPOCH_MS;
    if (world.services !== null) {
      nowMs = outsideSimulation(() => Date.now());
      this.startMs = nowMs - (realNow() - this.#createdMs);
      this.ids = world.ids;
    }
    this.endMs = nowMs + world.lookedAtMs;
  }
}

const SECOND_MS = 1_000;

/** Returns whether some clock, at any offset from ours, began a new second during each execution. */
export function mayShareTick(spans: readonly Pick<Provenance, 'startMs' | 'endMs'>[]): boolean {
  return spans.some(({ startMs: tickMs }) =>
    spans.every(
      ({ startMs, endMs }) =>
        tickMs + Math.ceil((startMs - tickMs) / SECOND_MS) * SECOND_MS <= endMs,
    ),
  );
}
