// Well-known classes of bugs in replicated stores. Each lists the mutants that represent it, or
// explains why kvpaxos cannot have it.

export interface BugClass {
  readonly description: string;
  /** Mutant names, with the most representative first. */
  readonly mutants: readonly string[];
  /** The reason why kvpaxos cannot have this bug, or null if the class has mutants. */
  readonly whyImpossible: string | null;
}

const withMutants = (description: string, ...mutants: readonly string[]): BugClass => ({
  description,
  mutants,
  whyImpossible: null,
});
const impossible = (description: string, whyImpossible: string): BugClass => ({
  description,
  mutants: [],
  whyImpossible,
});

export const BUG_CLASSES: readonly BugClass[] = [
  // Reads.
  withMutants(
    'a leader serves reads without confirming its leadership',
    'local-reads',
    'read-without-quorum',
  ),
  withMutants(
    'a leader relies on a lease that the followers no longer honor',
    'lease-outlives-clock',
    'lease-not-honoured',
    'lease-forgotten',
    'lease-unpromised',
    'lease-ballot-in-memory',
    'lease-outlives-transfer',
    'late-transfer',
  ),
  withMutants(
    'a read is confirmed by a heartbeat sent before the read arrived',
    'read-by-old-round',
  ),
  withMutants('a follower serves reads from stale state', 'read-here-at-once'),
  withMutants(
    'a replica serves reads before it has learned all acknowledged writes',
    'read-before-noop',
  ),

  withMutants(
    'a request whose response was lost stays queued forever',
    'reads-wait-for-ever',
    'waits-beyond-its-reign',
  ),

  // Promises, acceptances, quorums.
  withMutants('an acceptor loses its promise in a crash', 'volatile-promise'),
  withMutants('an acceptor loses an acknowledged acceptance in a crash', 'volatile-acceptance'),
  withMutants('the state in a snapshot does not match its log position', 'snapshot-ahead-of-slot'),
  withMutants(
    'acceptances from different terms count toward one quorum',
    'old-acceptance-counts',
    'leads-though-overtaken',
  ),
  withMutants('a new leader ignores previously accepted commands', 'ignore-accepted'),
  withMutants('a new leader recovers the wrong accepted command', 'first-accepted'),
  withMutants(
    'an acceptor promises two candidates in one round, or compares ballots incorrectly',
    'two-promises-a-round',
    'promise-below-promise',
    'accept-below-promise',
  ),
  withMutants('a vote is counted twice or credited to the wrong replica', 'credits-another'),
  withMutants('a delayed or duplicated message truncates newer acceptances', 'truncates-beyond'),
  withMutants(
    'a follower commits log entries without checking that they match the leader’s',
    'decided-by-number',
  ),
  withMutants(
    'two quorums do not intersect',
    'minority-quorum',
    'lone-candidate',
    'disjoint-quorums',
  ),

  // Client responses and retries.
  withMutants('a client receives a response before its request is chosen', 'answer-when-proposed'),
  withMutants(
    'an indeterminate operation is reported as failed',
    'silence-is-failed',
    'expired-is-failed',
  ),
  withMutants('a response is matched by slot and goes to the wrong client', 'answer-by-slot'),
  withMutants('a retried request is executed twice', 'no-dedup'),
  withMutants(
    'deduplication state is lost on failover',
    'dedup-lost-at-failover',
    'execute-without-session',
  ),
  withMutants('a snapshot forgets which requests were executed', 'snapshot-without-sessions'),
  withMutants('a retried request receives the result of another request', 'another-result'),
  withMutants('sessions expire according to each replica’s local clock', 'expiry-by-local-clock'),
  withMutants('executing the same log gives different states', 'eviction-by-chance'),
  withMutants('a condition is evaluated before earlier commands are applied', 'cas-when-proposed'),
  withMutants('a multi-key commit is not atomic', 'commit-in-parts'),
  withMutants('a multi-key commit checks only some of its conditions', 'commit-compares-one'),

  // Snapshots and configurations.
  withMutants('the log and the snapshot overlap or have a gap between them', 'snapshot-off-by-one'),
  withMutants('an old snapshot replaces a newer state', 'stale-snapshot'),
  withMutants(
    'a snapshot holds a configuration that was never decided',
    'snapshot-of-proposed-configuration',
  ),
  withMutants(
    'a leader stays in office after a membership change without a new election',
    'reign-outlives-configuration',
    'accept-beyond-gap',
    'rounds-start-anew',
  ),
  withMutants('a removed replica continues to vote or serve requests', 'removed-serves'),

  // Disks.
  withMutants(
    'a voter continues to vote after losing its disk',
    'amnesiac-voter',
    'old-life-counts',
  ),
  withMutants(
    'corruption is mistaken for the end of the log',
    'damage-is-the-end',
    'lost-is-nothing',
  ),
  withMutants('a short read is treated as complete', 'short-read-is-whole'),
  withMutants('a replica starts from another replica’s data directory', 'any-folder'),
  withMutants('two processes use the same data directory', 'lock-trusts-pid'),
  withMutants('a gap in the log is skipped', 'skip-gaps', 'ignore-accepted'),
  withMutants(
    'compaction discards entries that another replica still needs',
    'promise-what-is-gone',
  ),

  // Locks.
  impossible(
    'a waiting client acquires a lock after its lease has expired',
    'The protocol has no locks. Leases protect only reads, and a read that arrives during a lease may safely complete later, as the correct variant `lease-on-arrival` shows.',
  ),

  // Load.
  withMutants('data that does not fit in one message is dropped', 'promise-cut-short'),
  withMutants('a brief disruption becomes permanent under steady load', 'early-in-vain'),

  // Liveness.
  withMutants(
    'a request never completes although all faults have healed',
    'asks-the-same',
    'leads-only-once',
    'refused-without-news',
    'gap-unnoticed',
    'void-configuration-awaited',
    'proposed-only-once',
  ),
];
