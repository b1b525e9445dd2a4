// Follows the leadership of a live cluster in the output of its replicas. A poll could miss a short
// term, and the check of expiry times needs their number.

import type { Ballot } from '../../protocol/ballot.ts';
import { compareBallots } from '../../protocol/ballot.ts';

export const LISTENS = /^listens$/m;
const LEADS = /^leads with ballot (\{.*\})$/;
const FOLLOWS = 'no longer leads';

/** Returns the line that a replica prints when it has become the leader, or has stepped down. */
export const describeLead = (ballot: Ballot | null): string =>
  ballot === null ? FOLLOWS : `leads with ballot ${JSON.stringify(ballot)}`;

export class Leaders {
  /** The number of times that a replica has reported becoming the leader. */
  terms = 0;
  readonly #ballots = new Map<number, Ballot>();

  read(replica: number, line: string): void {
    const [, ballot] = LEADS.exec(line) ?? [];
    if (line === FOLLOWS) this.forget(replica);
    if (ballot === undefined) return;
    this.#ballots.set(replica, JSON.parse(ballot) as Ballot);
    this.terms++;
  }

  /** Call this when a replica's process has started or ended. */
  forget(replica: number): void {
    this.#ballots.delete(replica);
  }

  /** The replica that leads with the highest ballot, or null. */
  get current(): number | null {
    const ranked = [...this.#ballots].sort(([, left], [, right]) => compareBallots(right, left));
    return ranked[0]?.[0] ?? null;
  }
}
