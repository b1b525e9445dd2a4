// Paxos phase 2a: the leader sends its proposals to the acceptors.

import { assert } from '../../base/assert.ts';
import type { Leader } from '../paxos/proposer.ts';
import { addProposal } from '../paxos/proposer.ts';
import { splitIntoBatches } from '../protocol/limits.ts';
import type { Entry, PeerMessage } from '../protocol/message.ts';
import type { Step } from './outbox.ts';
import { send } from './outbox.ts';

/**
 * Proposes `entries` to every acceptor, including the local acceptor. Large sets, such as a new
 * leader's recovery proposals, are split into several messages, which acceptors accept in order.
 */
export function propose(step: Step, entries: readonly Entry[]): void {
  const { replica } = step;
  const { role } = replica;
  assert(role.kind === 'leader', 'only a leader may propose commands');
  for (const entry of entries) addProposal(role, entry);
  if (step.gathered === undefined) sendProposals(step, role, entries);
  else step.gathered.push(...entries);
}

export function sendProposals(step: Step, leader: Leader, entries: readonly Entry[]): void {
  const { replica } = step;
  const { ballot, configuration } = leader;
  const decidedUpTo = replica.log.firstUndecided;
  for (const batch of splitIntoBatches(entries, replica.settings.batchUnits)) {
    const accept: PeerMessage = { kind: 'accept', ballot, entries: batch, decidedUpTo };
    for (const { replica: voter } of configuration.voters) send(step, voter, accept);
  }
}
