// What a replica may write down as chosen, so that it need not be asked again after a restart: slots whose
// acceptances are on its disk and hold what was chosen. Called by noting.ts.

import { sameCommand } from '../../protocol/command.ts';
import type { Slot } from '../../protocol/ids.ts';
import { nextSlot, slotAt } from '../../protocol/ids.ts';
import type { Chosen } from '../../protocol/record.ts';
import type { Replica } from '../../replica/replica.ts';

export class Decisions {
  readonly #replica: Replica;
  #latest: Chosen = { from: slotAt(0), upTo: slotAt(0) };
  /** So many records must be durable before the latest may be written down. */
  #written = 0;
  #certain: Chosen | null = null;

  constructor(replica: Replica) {
    this.#replica = replica;
  }

  /** What may be written down by now; null for nothing. */
  certain(): Chosen | null {
    const { durable, written } = this.#replica;
    if (durable < this.#written) return this.#certain;
    const { from, upTo } = this.#latest;
    this.#certain = from < upTo ? this.#latest : null;
    this.#latest = this.#lookOn(from, upTo);
    this.#written = written;
    return this.#certain;
  }

  #lookOn(from: Slot, upTo: Slot): Chosen {
    const { log, acceptor } = this.#replica;
    const isForgotten = upTo < log.base;
    let first = isForgotten ? log.base : from;
    let slot = isForgotten ? log.base : upTo;
    for (; slot < log.firstUndecided; slot = nextSlot(slot)) {
      const accepted = acceptor.accepted.get(slot)?.command ?? null;
      const chosen = log.decided.get(slot);
      // Who was told of a decision need not have accepted it, or accepted something else before.
      const isSame = accepted !== null && chosen !== undefined && sameCommand(accepted, chosen);
      if (!isSame) first = nextSlot(slot);
    }
    return { from: first, upTo: slot };
  }
}
