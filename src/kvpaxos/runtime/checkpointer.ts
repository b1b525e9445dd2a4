// Periodically saves the range of chosen slots to the manifest, which also increments the
// directory's change counter. This happens once a second while records are being written, so a copy
// of the directory soon becomes detectably outdated.

import { IN_FLIGHT_UNITS, recordUnits } from '../protocol/limits.ts';
import type { ChosenRange } from '../protocol/record.ts';
import type { Replica } from '../replica/replica.ts';
import type { DiskWrite } from '../storage/disk.ts';
import { ChosenRangeTracker } from './decisions.ts';

const CHECKPOINT_INTERVAL_MS = 1000;

/**
 * Writing commands of this total size (in UTF-16 code units) triggers an early checkpoint. This
 * keeps elections cheap after a restart, when promises must include every command that no
 * checkpoint has recorded as chosen.
 */
const CHECKPOINT_INTERVAL_UNITS = IN_FLIGHT_UNITS / 2;

export class Checkpointer {
  readonly #chosenRange: ChosenRangeTracker;
  readonly #write: (chosen: ChosenRange | null) => Promise<void>;
  #timer: NodeJS.Timeout | undefined;
  #savedRange: ChosenRange | null = null;
  /** Whether anything has been written since the last checkpoint. */
  #hasWritten = false;
  #unitsWritten = 0;

  constructor(replica: Replica, write: (chosen: ChosenRange | null) => Promise<void>) {
    this.#chosenRange = new ChosenRangeTracker(replica);
    this.#write = write;
  }

  start(): void {
    this.#chosenRange.advance();
    this.#timer = setInterval(() => {
      // Slots are chosen some time after they are written, so there may be newly chosen slots to
      // save even without new writes.
      const hasAdvanced = this.#savedRange?.upTo !== this.#chosenRange.advance()?.upTo;
      if (this.#hasWritten || hasAdvanced) void this.#checkpoint();
    }, CHECKPOINT_INTERVAL_MS);
  }

  onWrite(write: DiskWrite): void {
    this.#hasWritten = true;
    if (write.kind === 'persist') this.#unitsWritten += recordUnits(write.records);
  }

  onDurable(): void {
    this.#chosenRange.advance();
    if (this.#unitsWritten >= CHECKPOINT_INTERVAL_UNITS) void this.#checkpoint();
  }

  async end(): Promise<void> {
    clearInterval(this.#timer);
    if (this.#hasWritten) await this.#checkpoint();
  }

  async #checkpoint(): Promise<void> {
    this.#hasWritten = false;
    this.#unitsWritten = 0;
    this.#savedRange = this.#chosenRange.advance();
    await this.#write(this.#savedRange);
  }
}
