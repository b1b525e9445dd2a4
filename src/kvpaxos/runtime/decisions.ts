// Tracks the range of slots whose durable acceptances are known to hold the chosen commands. A
// replica saves this range so that it does not have to relearn those decisions after a restart.

import { sameCommand } from '../protocol/command.ts';
import type { Slot } from '../protocol/ids.ts';
import { nextSlot, slotAt } from '../protocol/ids.ts';
import type { ChosenRange } from '../protocol/record.ts';
import type { Replica } from '../replica/replica.ts';

export class ChosenRangeTracker {
  readonly #replica: Replica;
  #latest: ChosenRange = { from: slotAt(0), upTo: slotAt(0) };
  /** Number of records that must be durable before `#latest` may be saved. */
  #requiredRecords = 0;
  #durableRange: ChosenRange | null = null;

  constructor(replica: Replica) {
    this.#replica = replica;
  }

  /**
   * Advances the tracker and returns the range that is now safe to save as chosen, or null if there
   * is none.
   */
  advance(): ChosenRange | null {
    const { durable, written } = this.#replica;
    if (durable < this.#requiredRecords) return this.#durableRange;
    const { from, upTo } = this.#latest;
    this.#durableRange = from < upTo ? this.#latest : null;
    this.#latest = this.#extendRange(from, upTo);
    this.#requiredRecords = written;
    return this.#durableRange;
  }

  #extendRange(from: Slot, upTo: Slot): ChosenRange {
    const { log, acceptor } = this.#replica;
    const isCompacted = upTo < log.base;
    let first = isCompacted ? log.base : from;
    let slot = isCompacted ? log.base : upTo;
    for (; slot < log.firstUndecided; slot = nextSlot(slot)) {
      const accepted = acceptor.accepted.get(slot)?.command ?? null;
      const chosen = log.decided.get(slot);
      // A replica can learn a decision for a slot in which it accepted nothing, or a different
      // command.
      const isSame = accepted !== null && chosen !== undefined && sameCommand(accepted, chosen);
      if (!isSame) first = nextSlot(slot);
    }
    return { from: first, upTo: slot };
  }
}
