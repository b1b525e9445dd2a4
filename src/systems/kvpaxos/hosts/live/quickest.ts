// Which followers a leader waits for. A quorum needs only the quickest; the others get the same proposals a few
// milliseconds later, many in one frame and with one sync.
// Whoever answers first is among the quickest from then on.

import type { PeerMessage } from '../../protocol/message.ts';

export class Quickest {
  /** How many followers make a quorum with the leader; all while that is not known. */
  needed = Infinity;
  /** With the last slot that each has accepted: the farthest first, and of equals the one that was there first. */
  readonly #followers: { readonly id: number; slot: number }[] = [];

  hear(from: number, message: PeerMessage): void {
    // Slots of an earlier reign say nothing of this one.
    if (message.kind === 'promise') this.#followers.length = 0;
    if (message.kind !== 'accepted') return;
    const slot = message.slots.at(-1) ?? 0;
    const known = this.#followers.find(({ id }) => id === from);
    if (known === undefined) this.#followers.push({ id: from, slot });
    else known.slot = Math.max(known.slot, slot);
    this.#followers.sort((one, other) => other.slot - one.slot);
  }

  /** Whether enough others are ahead of a follower. */
  mayWait(follower: number): boolean {
    const place = this.#followers.findIndex(({ id }) => id === follower);
    return (place < 0 ? this.#followers.length : place) >= this.needed;
  }
}
