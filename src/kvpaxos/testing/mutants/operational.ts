// Mutants that fail only under operational conditions: swapped data directories, short disk reads,
// large values and pipelining clients. Each mutant is modeled on a real kvpaxos bug.

import { splitIntoBatches } from '../../protocol/limits.ts';
import type { Mutant } from './mutant.ts';

/** The failure signatures that result when an acceptor loses durable state. */
const LOST_STATE_SIGNATURES = [
  'invariant:chosen-once',
  'invariant:promise-kept',
  'invariant:one-proposal-a-ballot',
];

export const OPERATIONAL_MUTANTS: readonly Mutant[] = [
  {
    name: 'short-read-is-whole',
    description:
      'a short disk read is treated as complete, so the unread bytes are mistaken for the end of the log',
    cites:
      'POSIX.1 (2017), read: returning fewer bytes than requested is not an error; found in kvpaxos',
    shows: LOST_STATE_SIGNATURES,
    rules: { bytesRead: (_count, requested) => requested },
  },
  {
    name: 'any-folder',
    description: 'a replica opens the data directory of another replica or cluster as its own',
    cites:
      'Michael et al., Recovering Shared Objects Without Stable Storage (2017); found in kvpaxos',
    shows: LOST_STATE_SIGNATURES,
    rules: { isOwnFolder: () => true },
  },
  {
    name: 'lock-trusts-pid',
    description:
      'a second process takes over a locked data directory because it cannot see the PID of the lock holder, which keeps writing to deleted files',
    cites:
      'Kerrisk, Namespaces in Operation (2013), part 3: each container has its own process IDs; found in kvpaxos',
    shows: LOST_STATE_SIGNATURES,
    rules: { isHolderGone: (_responds, isPidVisible) => !isPidVisible },
  },
  {
    name: 'promise-cut-short',
    description: 'a promise omits the accepted proposals that do not fit in one message',
    cites: 'Lamport, Paxos Made Simple (2001), 3: a promise covers all later slots at once',
    shows: ['invariant:chosen-once'],
    rules: { reports: (accepted, unitsMax) => splitIntoBatches(accepted, unitsMax)[0] ?? [] },
  },
  {
    name: 'early-in-vain',
    description:
      'the leader proposes an out-of-order request instead of buffering it, so the request is skipped, and the next request is out of order before the retry arrives',
    cites: 'Bronson et al., Metastable Failures in Distributed Systems (2021); found in kvpaxos',
    shows: ['liveness'],
    rules: { holdsEarly: () => false },
  },
];
