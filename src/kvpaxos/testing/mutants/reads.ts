// Read mutants, in which a leader or follower serves reads from state that may be stale.

import { slotAt } from '../../protocol/ids.ts';
import type { Mutant } from './mutant.ts';

export const READ_MUTANTS: readonly Mutant[] = [
  {
    name: 'local-reads',
    description:
      'a leader serves reads from its local state without confirming that it is still the leader',
    cites: 'etcd 0.4 #741; Ongaro, Consensus (2014), 6.4',
    shows: ['stale-read'],
    rules: { mayAnswerLocally: () => true },
  },
  {
    name: 'read-without-quorum',
    description: 'a heartbeat round confirms a read even if no voter responded',
    cites: 'etcd 0.4 #741; Ongaro, Consensus (2014), 6.4',
    shows: ['stale-read'],
    rules: { isReadQuorum: () => true },
  },
  {
    name: 'read-by-old-round',
    description: 'a read is confirmed by a heartbeat round that started before the read arrived',
    cites: 'etcd #20418; Ongaro, Consensus (2014), 6.4',
    shows: ['stale-read'],
    rules: { confirmingRound: (round) => round },
  },
  {
    name: 'read-before-noop',
    description: 'a new leader serves reads before it has applied the initial no-op of its term',
    cites: 'etcd #3879, redisraft #18, #30; Ongaro, Consensus (2014), 6.4',
    shows: ['stale-read'],
    rules: { mayReadAfter: () => true },
  },
  {
    name: 'read-here-at-once',
    description: 'a follower serves a read before it has applied the log up to the read index',
    cites: 'Ongaro, Consensus (2014), 6.4',
    shows: ['stale-read'],
    rules: { readsFrom: () => slotAt(0) },
  },
  {
    name: 'lease-not-honoured',
    description:
      'an acceptor makes a promise to a candidate while another replica still holds its lease',
    cites: 'Gray and Cheriton, Leases (1989)',
    shows: ['stale-read'],
    rules: { isBoundByLease: () => false },
  },
  {
    name: 'lease-forgotten',
    description:
      'a restarted acceptor makes promises immediately, although a lease that it granted may still be valid',
    cites: 'Gray and Cheriton, Leases (1989): after a restart, wait out every lease',
    shows: ['stale-read'],
    rules: { graceAfterRestartMs: () => 0 },
  },
  {
    name: 'lease-outlives-transfer',
    description: 'a leader relies on its lease after transferring leadership',
    cites: 'Ongaro, Consensus (2014), 6.4.1: a leadership transfer ends the lease',
    shows: ['stale-read'],
    rules: { transferEndsLease: () => false },
  },
  {
    name: 'lease-unpromised',
    description:
      'a voter grants a lease with no promise on disk, so it does not wait for the lease to expire after a restart',
    cites:
      'Gray and Cheriton, Leases (1989): after a restart, wait out every lease; found in kvpaxos',
    shows: ['stale-read'],
    rules: { promisesWithLease: () => false },
  },
  {
    name: 'lease-ballot-in-memory',
    description:
      'a voter learns a ballot from proposals that it skips, and grants a lease without writing that ballot to disk',
    cites:
      'Gray and Cheriton, Leases (1989): after a restart, wait out every lease; found in kvpaxos',
    shows: ['stale-read'],
    rules: { persistsRaisedBallot: () => false },
  },
  {
    name: 'late-transfer',
    description: 'a delayed leadership transfer message revokes the lease of a later term',
    cites:
      'Ongaro, Consensus (2014), 6.4.1: a leadership transfer ends the lease; found in kvpaxos',
    shows: ['stale-read'],
    rules: { bindsSuccessor: () => false },
  },
  {
    name: 'lease-outlives-clock',
    description: 'a leader relies on its lease without allowing for clock drift',
    cites: 'Gray and Cheriton, Leases (1989)',
    shows: ['stale-read'],
    rules: { leaseLastsMs: (leaseMs) => leaseMs },
  },
];
