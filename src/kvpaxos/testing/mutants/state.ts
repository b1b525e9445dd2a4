// Mutants of the replicated state machine: sessions, snapshots and client responses.

import type { Configuration } from '../../protocol/configuration.ts';
import type { Slot } from '../../protocol/ids.ts';
import { nextSlot, slotAt } from '../../protocol/ids.ts';
import type { AcceptanceReport } from '../../protocol/message.ts';
import type { Mutant } from './mutant.ts';

function newestConfiguration(
  applied: Configuration,
  accepted: ReadonlyMap<Slot, AcceptanceReport>,
): Configuration {
  let newest = applied;
  for (const { command } of accepted.values()) {
    if (command?.kind !== 'configure') continue;
    if (command.configuration.number > newest.number) newest = command.configuration;
  }
  return newest;
}

export const STATE_MUTANTS: readonly Mutant[] = [
  {
    name: 'no-dedup',
    description: 'a retried request is executed again',
    cites: 'Ongaro, Consensus (2014), 6.3',
    shows: ['duplicated-append', 'non-linearizable', 'stale-read'],
    rules: { isDuplicate: () => false, isNext: () => true },
  },
  {
    name: 'dedup-lost-at-failover',
    description:
      'duplicates are detected only when a request arrives, so a new leader that has not applied the original yet executes the retry too',
    cites:
      'Ongaro, Consensus (2014), 6.3: a leader that crashes after committing, before it responds',
    shows: ['duplicated-append', 'non-linearizable', 'stale-read'],
    rules: { skipsExecuted: () => false },
  },
  {
    name: 'snapshot-without-sessions',
    description:
      'a snapshot omits the sessions, which record the requests that were already executed',
    cites: 'Ongaro, Consensus (2014), 6.3',
    shows: ['invariant:same-state'],
    rules: { snapshotSessions: () => [] },
  },
  {
    name: 'snapshot-ahead-of-slot',
    description:
      'a snapshot includes the effect of one more command than its slot number indicates',
    cites: 'etcd #13766, #14685: applied index and data written separately',
    shows: ['invariant:same-state'],
    rules: { snapshotSlot: (next) => slotAt(Math.max(0, next - 1)) },
  },
  {
    name: 'snapshot-of-proposed-configuration',
    description: 'a snapshot stores the latest accepted configuration, even if it is not decided',
    cites: 'canonical/raft PR 354; Ongaro, Consensus (2014), 5.1',
    shows: ['invariant:same-state'],
    rules: { snapshotConfiguration: newestConfiguration },
  },
  {
    name: 'snapshot-off-by-one',
    description: 'a replica skips one slot after restoring a snapshot',
    cites: 'redisraft #43, canonical/raft #199',
    shows: ['invariant:applied-past-decided'],
    rules: { resumesAt: nextSlot },
  },
  {
    name: 'stale-snapshot',
    description: 'a delayed snapshot overwrites newer state',
    cites: 'compare etcd #18055; Ongaro, Consensus (2014), 5',
    shows: ['invariant:state-kept'],
    rules: { mayInstall: () => true },
  },
  {
    name: 'answer-when-proposed',
    description: 'the leader acknowledges a put or delete when proposing it, before it is chosen',
    cites: 'Lamport, Paxos Made Simple (2001), 3; Kafka with acks=1',
    shows: ['stale-read'],
    rules: {
      answersEarly: ({ kind }) =>
        kind === 'put' || kind === 'delete' ? { result: null, isProposed: true } : null,
    },
  },
  {
    name: 'cas-when-proposed',
    description:
      'a compare-and-set is evaluated when the leader proposes it instead of when it is applied',
    cites:
      'Schneider, Implementing Fault-Tolerant Services Using the State Machine Approach (1990)',
    shows: ['two-successful-cas', 'stale-read', 'non-linearizable'],
    rules: {
      answersEarly: (operation, current) =>
        operation.kind === 'cas' && operation.from !== current
          ? { result: false, isProposed: false }
          : null,
      casHolds: () => true,
    },
  },
  {
    name: 'commit-compares-one',
    description: 'a multi-key commit checks only its first condition',
    cites: 'compare etcd 3.0 (2016), Txn: it succeeds if all comparisons hold',
    shows: ['non-linearizable'],
    rules: {
      commits: ({ if: expected, set }, currentValues) => {
        const [first] = Object.entries(expected);
        const isDone = first === undefined || currentValues[first[0]] === first[1];
        return { isDone, writes: isDone ? set : {} };
      },
    },
  },
  {
    name: 'commit-in-parts',
    description:
      'a multi-key commit writes the keys whose conditions hold even if another condition fails',
    cites: 'Gray, The Transaction Concept (1981): a transaction is all or nothing',
    shows: ['non-linearizable'],
    rules: {
      commits: (commit, currentValues) => {
        const { if: expected, set } = commit;
        const matches = (key: string): boolean => expected[key] === currentValues[key];
        const isDone = Object.keys(expected).every(matches);
        const partialWrites = Object.entries(set).filter(
          ([key]) => key in expected && matches(key),
        );
        return { isDone, writes: isDone ? set : Object.fromEntries(partialWrites) };
      },
    },
  },
  {
    name: 'answer-by-slot',
    description:
      'a client receives the result of any command applied at the slot where its request was proposed',
    cites: 'Ongaro, Consensus (2014), 8.1: another leader may have reused the slot',
    shows: ['stale-read', 'non-linearizable', 'two-successful-cas', 'value-never-written'],
    rules: {
      answered: (waiting, slot) => [...waiting.values()].find((waiter) => waiter.slot === slot),
      stopsWaiting: () => false,
    },
  },
  {
    name: 'another-result',
    description:
      'a retried request receives the latest result of its session instead of its own result',
    cites: 'Ongaro, Consensus (2014), 6.3: a retry receives the original response',
    shows: ['non-linearizable', 'stale-read', 'value-never-written', 'two-successful-cas'],
    rules: { resultAgain: ({ results }) => results.at(-1)?.[1] },
  },
  {
    name: 'eviction-by-chance',
    description: 'replicas evict different sessions when the session table is full',
    cites: 'Schneider (1990): state machines are deterministic; map iteration order may not be',
    shows: ['invariant:same-state'],
    rules: {
      sessionToEvict: ({ sessions }, self) =>
        [...sessions.keys()][self % Math.max(1, sessions.size)] ?? null,
    },
  },
  {
    name: 'expiry-by-local-clock',
    description: 'each replica expires sessions by its local clock',
    cites: 'Ongaro, Consensus (2014), 6.3',
    shows: ['invariant:same-state'],
    rules: { isExpired: (activeMs, _logMs, ttlMs, localMs) => activeMs + ttlMs < localMs },
  },
  {
    name: 'execute-without-session',
    description: 'a request is executed although its session has expired',
    cites: 'Ongaro, Consensus (2014), 6.3',
    shows: ['duplicated-append', 'stale-read', 'two-successful-cas', 'non-linearizable'],
    rules: { executesUnknown: () => true },
  },
  {
    name: 'expired-is-failed',
    description: 'a client treats "session expired" as proof that its request was never executed',
    cites: 'Ongaro, Consensus (2014), 6.3',
    shows: ['value-never-written', 'non-linearizable'],
    sessionRules: { whenExpired: (reason) => ({ kind: 'fail', reason }) },
  },
  {
    name: 'silence-is-failed',
    description: 'a client treats a timeout as proof that its request was never executed',
    cites:
      'Herlihy and Wing, Linearizability (1990), 2.2: a pending invocation may have taken effect',
    shows: ['value-never-written', 'stale-read', 'non-linearizable'],
    sessionRules: { whenSilent: (reason) => ({ kind: 'fail', reason }) },
  },
];
