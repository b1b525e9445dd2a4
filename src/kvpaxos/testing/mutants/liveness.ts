// Liveness mutants. They never return a wrong result, but a client can wait forever even after all
// faults have healed.

import type { Mutant } from './mutant.ts';

export const LIVENESS_MUTANTS: readonly Mutant[] = [
  {
    name: 'proposed-only-once',
    description: 'a lost proposal is never retransmitted',
    cites:
      'Fischer, Lynch and Paterson (1985): progress can rely only on retransmitted messages eventually arriving',
    shows: ['liveness'],
    rules: { isOverdue: () => false },
  },
  {
    name: 'leads-only-once',
    description: 'a replica that steps down as leader never starts another election',
    cites: 'Ongaro, Consensus (2014), 3.4: every server waits for a leader; found in kvpaxos',
    shows: ['liveness'],
    rules: { awaitsSuccessorMs: () => null },
  },
  {
    name: 'refused-without-news',
    description:
      'a voter rejects a candidate with an outdated configuration without sending it the new configuration',
    cites:
      'Ongaro, Consensus (2014), 4.2.3: servers that do not know that they were removed; found in kvpaxos',
    shows: ['liveness'],
    rules: { sendsMissedDecisions: () => false },
  },
  {
    name: 'gap-unnoticed',
    description:
      'a replica that receives decided commands beyond a gap in its log does not request the missing commands',
    cites:
      'Lamport, Paxos Made Simple (2001), 3: a learner that misses a command; found in kvpaxos',
    shows: ['liveness'],
    rules: { showsGap: () => false },
  },
  {
    name: 'void-configuration-awaited',
    description:
      'a new leader that inherits a configuration with an already used number waits forever for it to take effect',
    cites: 'Lamport, Malkhi and Zhou, Reconfiguring a State Machine (2010); found in kvpaxos',
    shows: ['liveness'],
    rules: { endsOpening: ({ kind }) => kind === 'configure' },
  },
  {
    name: 'waits-beyond-its-reign',
    description:
      'a leader keeps its pending requests after stepping down, so when it is reelected it ignores their retries and has less capacity for new requests',
    cites:
      'Ongaro, Consensus (2014), 6.2: a deposed leader notifies its clients; this bug was once mistaken for a correct variant',
    shows: ['liveness'],
    rules: { stopsWaiting: () => false },
  },
  {
    name: 'reads-wait-for-ever',
    description:
      'a follower never times out reads whose read-index request or response was lost, so its read queue fills up',
    cites: 'Ongaro, Consensus (2014), 6.4; found in kvpaxos',
    shows: ['liveness'],
    rules: { givesUpRead: () => false },
  },
  {
    name: 'asks-the-same',
    description: 'a client that gets no response or no leader hint retries on the same replica',
    cites: 'Ongaro, Consensus (2014), 6.2: another server, chosen at random; found in kvpaxos',
    shows: ['liveness'],
    sessionRules: { nextToAsk: (_turn, target) => target },
  },
];
