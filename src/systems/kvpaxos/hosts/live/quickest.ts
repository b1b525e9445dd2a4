// Which followers a leader waits for. A quorum needs only the quickest; the others get the same proposals up to 60
// milliseconds later, many in one frame and with one sync, and of the rounds that confirm reads only the last.
// Whoever answers first is among the quickest from then on.

import type { PeerMessage } from '../../protocol/message.ts';

/** Followers with the last slot or round that each has answered: the farthest first, and of equals the earlier one. */
type Ranking = { readonly id: number; reached: number; heardAtMs: number }[];

function rank(ranking: Ranking, from: number, reached: number, heardAtMs: number): void {
  const known = ranking.find(({ id }) => id === from);
  if (known === undefined) ranking.push({ id: from, reached, heardAtMs });
  else if (reached > known.reached) {
    known.reached = reached;
    known.heardAtMs = heardAtMs;
  }
  if (ranking[0] !== known) ranking.sort((one, other) => other.reached - one.reached);
}

export class Quickest {
  /** How many followers make a quorum with the leader; all while that is not known. */
  needed = Infinity;
  /** Who has the quickest disk need not be the first to answer what needs none. */
  #accepting: Ranking = [];
  #confirming: Ranking = [];

  hear(from: number, message: PeerMessage, nowMs = 0): void {
    if (message.kind === 'accepted') rank(this.#accepting, from, message.slots.at(-1) ?? 0, nowMs);
    else if (message.kind === 'heard') rank(this.#confirming, from, message.round, nowMs);
    // An earlier reign says nothing of this one.
    else if (message.kind === 'promise') [this.#accepting, this.#confirming] = [[], []];
  }

  #rankingOf(kind: PeerMessage['kind']): Ranking {
    return kind === 'accept' ? this.#accepting : this.#confirming;
  }

  /** Since when all of the quickest have answered something new to messages of a kind. */
  answeredAtMs(kind: PeerMessage['kind']): number {
    const quickest = this.#rankingOf(kind).slice(0, this.needed);
    return quickest.reduce((earliest, { heardAtMs }) => Math.min(earliest, heardAtMs), Infinity);
  }

  /** Whether enough others are ahead of a follower for messages of a kind. */
  mayWait(follower: number, kind: PeerMessage['kind'] = 'accept'): boolean {
    if (kind !== 'accept' && kind !== 'heartbeat') return false;
    const ranking = this.#rankingOf(kind);
    const place = ranking.findIndex(({ id }) => id === follower);
    return (place < 0 ? ranking.length : place) >= this.needed;
  }
}
