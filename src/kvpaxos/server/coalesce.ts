// Coalesces consecutive proposals, acceptances and requests queued for a peer into as few messages
// as possible. The protocol treats the result the same way, and per-message overhead exceeds the
// cost of the payload.

import { sameBallot } from '../protocol/ballot.ts';
import { nextSlot } from '../protocol/ids.ts';
import { splitIntoBatches } from '../protocol/limits.ts';
import type { PeerMessage } from '../protocol/message.ts';

type MessageOfKind<Kind extends PeerMessage['kind']> = PeerMessage & { readonly kind: Kind };

/** Whether `first` is redundant when it is followed by `second`. */
export function isSupersededBy(first: PeerMessage, second: PeerMessage): boolean {
  // Only the latest catch-up request is needed.
  if (first.kind === 'catch-up') return second.kind === 'catch-up';
  // Only the latest heartbeat round is needed, because it also confirms the reads of earlier
  // rounds. A state digest is rare, so it is never dropped.
  if (first.kind !== 'heartbeat' || second.kind !== 'heartbeat') return false;
  return first.state === undefined && sameBallot(first.ballot, second.ballot);
}

/** Whether two consecutive messages can be merged into one. */
export function canMerge(first: PeerMessage, second: PeerMessage): boolean {
  if (first.kind === 'accept' && second.kind === 'accept') {
    const last = first.entries.at(-1)?.slot;
    const isNext = last !== undefined && second.entries[0]?.slot === nextSlot(last);
    return isNext && sameBallot(first.ballot, second.ballot);
  }
  if (first.kind !== 'accepted' || second.kind !== 'accepted') return isSupersededBy(first, second);
  return first.life === second.life && sameBallot(first.ballot, second.ballot);
}

/** A faster `Array.prototype.flatMap`. The built-in method costs about 2.5% of a leader's time. */
function fastFlatMap<From, Item>(
  sources: readonly From[],
  itemsOf: (source: From) => readonly Item[],
): Item[] {
  const items: Item[] = [];
  for (const source of sources) for (const item of itemsOf(source)) items.push(item);
  return items;
}

/** Merges a sequence of messages in which every adjacent pair satisfies `canMerge`. */
function mergeRun(run: readonly [PeerMessage, ...PeerMessage[]]): readonly PeerMessage[] {
  const [first] = run;
  if (run.length === 1) return run;
  if (first.kind === 'accepted') {
    const slots = fastFlatMap(
      run as readonly MessageOfKind<'accepted'>[],
      (message) => message.slots,
    );
    return [{ ...first, slots }];
  }
  if (first.kind !== 'accept') return run.slice(-1);
  const proposals = run as readonly MessageOfKind<'accept'>[];
  const decidedUpTo = proposals.at(-1)?.decidedUpTo ?? first.decidedUpTo;
  const batches = splitIntoBatches(fastFlatMap(proposals, (proposal) => proposal.entries));
  return batches.map((entries) => ({ ...first, entries, decidedUpTo }));
}

export function coalesceMessages(messages: readonly PeerMessage[]): readonly PeerMessage[] {
  const runs: [PeerMessage, ...PeerMessage[]][] = [];
  for (const message of messages) {
    const run = runs.at(-1);
    const previous = run?.at(-1);
    if (run !== undefined && previous !== undefined && canMerge(previous, message))
      run.push(message);
    else runs.push([message]);
  }
  return fastFlatMap(runs, mergeRun);
}
