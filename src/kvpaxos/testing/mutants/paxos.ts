// Mutants of the core protocol: promises, acceptances, quorums, reconfiguration and durability.

import type { Log } from '../../paxos/log.ts';
import { voterOf } from '../../protocol/configuration.ts';
import type { Slot } from '../../protocol/ids.ts';
import { replicaId, slotAt } from '../../protocol/ids.ts';
import type { Mutant } from './mutant.ts';

const NONEXISTENT_REPLICA = replicaId(99);

/**
 * Returns the lowest slot that is decided but not yet applied, ignoring undecided slots before it.
 */
function firstDecided(log: Log): Slot | null {
  let lowest: number | null = null;
  for (const slot of log.decided.keys()) {
    if (slot >= log.nextToApply && (lowest === null || slot < lowest)) lowest = slot;
  }
  return lowest === null ? null : slotAt(lowest);
}

export const PAXOS_MUTANTS: readonly Mutant[] = [
  {
    name: 'minority-quorum',
    description: 'a command counts as chosen once half of the voters, rounded down, accepted it',
    cites:
      'Lamport, Paxos Made Simple (2001), 2.1: a majority, since any two majorities share an acceptor',
    shows: ['invariant:chosen-once', 'liveness', 'stale-read'],
    rules: {
      isPhase2Quorum: (count, { voters }) => count >= Math.max(1, Math.floor(voters.length / 2)),
    },
  },
  {
    name: 'lone-candidate',
    description:
      'a candidate becomes leader with one promise fewer than a quorum (but at least one)',
    cites: 'Howard, Malkhi and Spiegelman, Flexible Paxos (2016), 3',
    shows: ['invariant:chosen-once'],
    rules: { isPhase1Quorum: (count, { phase1 }) => count >= Math.max(1, phase1 - 1) },
  },
  {
    name: 'ignore-accepted',
    description: 'a new leader proposes as if its promise quorum had accepted nothing',
    cites: 'Lamport, Paxos Made Simple (2001), 2.2, P2c',
    shows: ['invariant:chosen-once'],
    rules: { chooseCommand: () => null },
  },
  {
    name: 'first-accepted',
    description:
      'a new leader proposes the first reported command instead of the command with the highest ballot',
    cites: 'Lamport, Paxos Made Simple (2001), 2.2, P2c: the highest-numbered proposal',
    shows: ['invariant:chosen-once'],
    rules: { chooseCommand: (accepted) => accepted[0]?.command ?? null },
  },
  {
    name: 'promise-below-promise',
    description: 'an acceptor promises any ballot, even if it has already promised a higher ballot',
    cites: 'Lamport, Paxos Made Simple (2001), 2.2, phase 1b',
    shows: ['invariant:promise-kept'],
    rules: { mayPromise: () => true },
  },
  {
    name: 'two-promises-a-round',
    description:
      'an acceptor makes promises to both of two candidates with the same round number, regardless of ballot order',
    cites:
      'Lamport, Paxos Made Simple (2001), 2.5: different proposers choose their numbers from disjoint sets',
    shows: ['invariant:promise-kept'],
    rules: { mayPromise: (promised, { round }) => round >= promised.round },
  },
  {
    name: 'accept-below-promise',
    description: 'an acceptor accepts proposals below the ballot that it promised',
    cites: 'Lamport, Paxos Made Simple (2001), 2.2, P1a',
    shows: ['invariant:promise-kept'],
    rules: { mayAccept: () => true },
  },
  {
    name: 'volatile-promise',
    description: 'an acceptor sends a promise without writing it to disk',
    cites: 'raft-java #57; Lamport, Paxos Made Simple (2001), 2.5',
    shows: ['invariant:promise-kept', 'stale-read'],
    rules: { promiseRecords: () => [] },
  },
  {
    name: 'volatile-acceptance',
    description: 'an acceptor acknowledges a proposal without writing it to disk',
    cites: 'NATS 2.12.1, etcd #14370; Lamport, Paxos Made Simple (2001), 2.5',
    shows: ['invariant:chosen-once'],
    rules: { acceptanceRecords: () => [] },
  },
  {
    name: 'old-acceptance-counts',
    description:
      'a leader counts acceptances from its earlier terms toward a quorum in its current term',
    cites:
      'LogCabin #44; Ongaro and Ousterhout, In Search of an Understandable Consensus Algorithm (2014), figure 8',
    shows: ['invariant:chosen-once'],
    rules: { isOfReign: (termBallot, accepted) => termBallot.replica === accepted.replica },
  },
  {
    name: 'credits-another',
    description: 'a duplicated acceptance message is counted as an additional vote',
    cites: 'Lamport, Paxos Made Simple (2001), 2.1: a set of acceptors, not a number of messages',
    shows: ['invariant:chosen-once'],
    replicas: 5,
    rules: { voterFor: (from, acceptedBy) => (acceptedBy.has(from) ? NONEXISTENT_REPLICA : from) },
  },
  {
    name: 'truncates-beyond',
    description: 'accepting a proposal discards the proposals accepted in later slots',
    cites: 'Ongaro and Ousterhout (2014), 5.3: only conflicting entries are deleted',
    shows: ['invariant:chosen-once'],
    rules: { truncatesBeyond: (_last, ballot) => ballot },
  },
  {
    name: 'decided-by-number',
    description:
      'a follower that learns that a slot is decided uses the command it accepted there, regardless of the ballot',
    cites: 'Ongaro and Ousterhout (2014), 5.3: up to the last new entry',
    shows: ['invariant:chosen-once'],
    rules: { isDecidedAs: () => true },
  },
  {
    name: 'leads-though-overtaken',
    description:
      'a leader does not step down when it learns of a decided command that it did not propose',
    cites:
      'Ongaro and Ousterhout (2014), 5.1: a leader that finds out that it is stale steps down; found in kvpaxos',
    shows: ['invariant:chosen-once'],
    replicas: 5,
    rules: { isOvertaken: () => false },
  },
  {
    name: 'skip-gaps',
    description: 'a decided slot is applied while an earlier slot is still undecided',
    cites: 'Lamport, Paxos Made Simple (2001), 3',
    shows: ['invariant:applied-past-decided'],
    rules: { nextToApply: firstDecided },
  },
  {
    name: 'amnesiac-voter',
    description: 'a replica that lost its disk keeps voting as if it had never voted before',
    cites: 'Michael et al., Recovering Shared Objects Without Stable Storage (2017)',
    shows: ['invariant:chosen-once', 'invariant:promise-kept'],
    rules: { beginsNewLife: () => false },
  },
  {
    name: 'old-life-counts',
    description:
      'votes from a replica that lost its disk are counted before the replica is readmitted as a voter',
    cites: 'Michael et al., Recovering Shared Objects Without Stable Storage (2017)',
    shows: ['invariant:chosen-once'],
    rules: { counts: (configuration, from) => voterOf(configuration, from) !== undefined },
  },
  {
    name: 'damage-is-the-end',
    description:
      'an acceptor treats a corrupted acceptance record as if it had never accepted the proposal',
    cites: 'NATS; Alagappan et al., Protocol-Aware Recovery (2018), 3',
    shows: ['invariant:chosen-once'],
    rules: { reportsLost: () => false },
  },
  {
    name: 'lost-is-nothing',
    description:
      'a new leader assumes that the command in a corrupted acceptance record was not chosen',
    cites: 'Alagappan et al., Protocol-Aware Recovery (2018), 3',
    shows: ['invariant:chosen-once'],
    rules: { mayHaveChosen: () => false },
  },
  {
    name: 'promise-what-is-gone',
    description:
      'an acceptor makes a promise for slots whose acceptance records it has already compacted',
    cites:
      'etcd #17780, #18089, #19179; Chandra, Griesemer and Redstone, Paxos Made Live (2007), 5.1',
    shows: ['invariant:chosen-once'],
    rules: { isForgotten: () => false },
  },
  {
    name: 'reign-outlives-configuration',
    description:
      'a leader continues under a new configuration without running phase 1 on the new quorum',
    cites:
      "the erratum of Ongaro's thesis, redisraft #17, #28; Lamport, Malkhi and Zhou, Reconfiguring a State Machine (2010)",
    shows: ['invariant:chosen-once', 'stale-read', 'liveness'],
    rules: { endsReign: () => false },
  },
  {
    name: 'accept-beyond-gap',
    description:
      'an acceptor accepts a proposal although it is missing an earlier proposal of the same ballot',
    cites: 'Lamport, Malkhi and Zhou, Reconfiguring a State Machine (2010)',
    shows: ['invariant:chosen-once'],
    rules: { mayAcceptBeyondGap: () => true },
  },
  {
    name: 'rounds-start-anew',
    description:
      'a replica that catches up to a new configuration does not learn the highest ballot of the old configuration',
    cites: 'Lamport, Malkhi and Zhou, Reconfiguring a State Machine (2010)',
    shows: ['invariant:chosen-once'],
    rules: { roundAfter: (seen) => seen },
  },
  {
    name: 'removed-serves',
    description:
      'a replica that was removed, or is not yet a voter, still leads and serves clients',
    cites: 'Ongaro, Consensus (2014), 4.2.2',
    shows: ['stale-read'],
    rules: { mayServe: () => true },
  },
  {
    name: 'disjoint-quorums',
    description: 'the leader allows a configuration whose quorums are not guaranteed to intersect',
    cites: 'Howard, Malkhi and Spiegelman, Flexible Paxos (2016), 3',
    shows: ['invariant:one-configuration', 'invariant:chosen-once'],
    rules: { refusesConfiguration: () => null },
  },
];
