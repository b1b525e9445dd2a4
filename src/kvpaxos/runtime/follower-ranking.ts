// Ranks followers by how quickly they respond. A quorum needs only the fastest followers. The
// others receive proposals up to 60 ms later, batched into one frame and one sync, and receive only
// the latest heartbeat round. A follower that responds first moves up the ranking.

import type { PeerMessage } from '../protocol/message.ts';

/**
 * Followers sorted by the highest slot or heartbeat round they have acknowledged, highest first.
 * Ties go to the earlier response.
 */
type Ranking = { readonly id: number; reached: number; ackedAtMs: number }[];

function updateRanking(ranking: Ranking, from: number, reached: number, ackedAtMs: number): void {
  const entry = ranking.find(({ id }) => id === from);
  if (entry === undefined) ranking.push({ id: from, reached, ackedAtMs });
  else if (reached > entry.reached) {
    entry.reached = reached;
    entry.ackedAtMs = ackedAtMs;
  }
  if (ranking[0] !== entry) ranking.sort((left, right) => right.reached - left.reached);
}

export class FollowerRanking {
  /**
   * Number of followers that form a quorum with the leader. Infinite until the configuration is
   * known.
   */
  quorumFollowers = Infinity;
  /**
   * Proposals and heartbeats are ranked separately, because only proposals depend on disk speed.
   */
  #acceptRanking: Ranking = [];
  #heartbeatRanking: Ranking = [];

  onMessage(from: number, message: PeerMessage, nowMs = 0): void {
    if (message.kind === 'accepted')
      updateRanking(this.#acceptRanking, from, message.slots.at(-1) ?? 0, nowMs);
    else if (message.kind === 'heard')
      updateRanking(this.#heartbeatRanking, from, message.round, nowMs);
    // A promise starts a new term, so discard the old rankings.
    else if (message.kind === 'promise') {
      this.#acceptRanking = [];
      this.#heartbeatRanking = [];
    }
  }

  #rankingOf(kind: PeerMessage['kind']): Ranking {
    return kind === 'accept' ? this.#acceptRanking : this.#heartbeatRanking;
  }

  /**
   * Considers the fastest followers that form a quorum, and returns the last acknowledgment time of
   * the follower that has been silent longest. Only acknowledgments of this message kind count.
   */
  quorumAckedAtMs(kind: PeerMessage['kind']): number {
    const fastest = this.#rankingOf(kind).slice(0, this.quorumFollowers);
    return fastest.reduce((earliest, { ackedAtMs }) => Math.min(earliest, ackedAtMs), Infinity);
  }

  /**
   * Whether a message of this kind can be deferred, because enough faster followers form a quorum
   * without `follower`.
   */
  canDefer(follower: number, kind: PeerMessage['kind'] = 'accept'): boolean {
    if (kind !== 'accept' && kind !== 'heartbeat') return false;
    const ranking = this.#rankingOf(kind);
    const index = ranking.findIndex(({ id }) => id === follower);
    return (index < 0 ? ranking.length : index) >= this.quorumFollowers;
  }
}
