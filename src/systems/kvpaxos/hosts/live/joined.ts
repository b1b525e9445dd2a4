// What waits for another replica in the fewest messages: proposals that follow each other become one, and so do
// acceptances and questions. The protocol takes them alike, and each message costs more than what is in it. Called by the sockets
// between replicas.

import { sameBallot } from '../../protocol/ballot.ts';
import { nextSlot } from '../../protocol/ids.ts';
import { batchesOf } from '../../protocol/limits.ts';
import type { PeerMessage } from '../../protocol/message.ts';

type Of<Kind extends PeerMessage['kind']> = PeerMessage & { readonly kind: Kind };

/** Whether the first need not be sent where the second follows it. */
export function replaces(first: PeerMessage, second: PeerMessage): boolean {
  // Of questions for what is missing the last is enough.
  if (first.kind === 'catch-up') return second.kind === 'catch-up';
  // So is the last round: it confirms the reads of all before it.
  if (first.kind !== 'heartbeat' || second.kind !== 'heartbeat') return false;
  return sameBallot(first.ballot, second.ballot);
}

/** Whether the second says nothing that could not stand in the first. */
function continues(first: PeerMessage, second: PeerMessage): boolean {
  if (first.kind === 'accept' && second.kind === 'accept') {
    const last = first.entries.at(-1)?.slot;
    const isNext = last !== undefined && second.entries[0]?.slot === nextSlot(last);
    return isNext && sameBallot(first.ballot, second.ballot);
  }
  if (first.kind !== 'accepted' || second.kind !== 'accepted') return replaces(first, second);
  return first.life === second.life && sameBallot(first.ballot, second.ballot);
}

/** As `flatMap`, which took a fortieth of a leader's time. */
function gathered<From, Item>(
  all: readonly From[],
  itemsOf: (one: From) => readonly Item[],
): Item[] {
  const items: Item[] = [];
  for (const one of all) for (const item of itemsOf(one)) items.push(item);
  return items;
}

/** Messages of which each continues the one before it. */
function joinedRun(run: readonly [PeerMessage, ...PeerMessage[]]): readonly PeerMessage[] {
  const [first] = run;
  if (run.length === 1) return run;
  if (first.kind === 'accepted') {
    const slots = gathered(run as readonly Of<'accepted'>[], (one) => one.slots);
    return [{ ...first, slots }];
  }
  if (first.kind !== 'accept') return run.slice(-1);
  const proposals = run as readonly Of<'accept'>[];
  const decidedUpTo = proposals.at(-1)?.decidedUpTo ?? first.decidedUpTo;
  const batches = batchesOf(gathered(proposals, (one) => one.entries));
  return batches.map((entries) => ({ ...first, entries, decidedUpTo }));
}

export function joined(messages: readonly PeerMessage[]): readonly PeerMessage[] {
  const runs: [PeerMessage, ...PeerMessage[]][] = [];
  for (const message of messages) {
    const run = runs.at(-1);
    const before = run?.at(-1);
    if (run !== undefined && before !== undefined && continues(before, message)) run.push(message);
    else runs.push([message]);
  }
  return gathered(runs, joinedRun);
}
