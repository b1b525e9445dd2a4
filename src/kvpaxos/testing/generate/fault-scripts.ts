// Scripts for compound faults: sequences that a tester would arrange by hand, like Jepsen's nemeses
// and the counterexamples in papers. Times and targets are randomized.

import type { Fault, Link, Target } from '../../../lab/faults/fault.ts';
import { majority } from '../../protocol/configuration.ts';
import type { FaultDraft } from '../../../lab/generate/draft.ts';
import type { FaultLimits } from '../../../lab/faults/descriptor.ts';
import { everyLink } from './faults.ts';

/** Builds a scripted sequence of faults from random values (`draft`) and a start time. */
export type FaultScript = (draft: FaultDraft, context: FaultLimits, atMs: number) => Fault[];

/**
 * Returns a fault duration longer than an election, so that a new leader takes over before the
 * fault heals.
 */
const failoverDurationMs = ({ length }: FaultDraft): number => 300 + length * 16;

export function isolate(target: Target, atMs: number, forMs: number): Fault {
  return { kind: 'partition', shape: { kind: 'isolate', target }, atMs, forMs };
}

/** Isolates the leader long enough for the other replicas to elect a new one. */
export const isolateLeader: FaultScript = (draft, _context, atMs) => [
  isolate('leader', atMs, failoverDurationMs(draft)),
];

/** Starts a leadership transfer and isolates the leader before it learns the result. */
export const transferAndIsolate: FaultScript = (draft, { replicas }, atMs) => [
  { kind: 'transfer', to: draft.target % replicas, atMs, forMs: 100 },
  isolate('leader', atMs + 5 + (draft.level % 12), failoverDurationMs(draft)),
];

/**
 * Removes a replica from the configuration, while a partition keeps it from learning of the change.
 */
export const removeAndIsolate: FaultScript = (draft, { replicas }, atMs) => {
  const replica = draft.target % replicas;
  const forMs = 300 + failoverDurationMs(draft);
  return [
    { kind: 'reconfigure', change: { kind: 'remove', replica }, atMs, forMs },
    isolate(draft.shape % 2 === 0 ? replica : 'leader', atMs + (draft.level % 20) * 10, forMs),
  ];
};

/** Picks a replica, biased toward replica 0, which is usually the first leader. */
const likelyLeader = ({ target }: FaultDraft, replicas: number): number =>
  target % 2 === 0 ? 0 : target % replicas;

/** Isolates the likely leader and restarts all other replicas. */
export const restartOthers: FaultScript = (draft, { replicas }, atMs) => {
  const leader = likelyLeader(draft, replicas);
  const others = Array.from({ length: replicas }, (_, id) => id).filter((id) => id !== leader);
  return [
    isolate(leader, atMs, failoverDurationMs(draft)),
    ...others.map((target): Fault => {
      return { kind: 'crash', target, atMs, forMs: 10 + ((draft.level * (target + 1)) % 50) };
    }),
  ];
};

/** Isolates the leader, and then isolates its successor shortly after the election. */
export const isolateTwoLeaders: FaultScript = (draft, _context, atMs) => {
  const after = { event: 'leads', nth: 2 } as const;
  const next = isolate('leader', draft.level % 40, failoverDurationMs(draft));
  return [isolate('leader', atMs, failoverDurationMs(draft)), { ...next, after }];
};

/** The replica that `ELECT_FIRST_LEADER` makes the leader by time `FIRST_ELECTED_MS`. */
export const FIRST_LEADER = 0;
export const FIRST_ELECTED_MS = 200;
export const ELECT_FIRST_LEADER: Fault = {
  kind: 'transfer',
  to: FIRST_LEADER,
  atMs: 100,
  forMs: 100,
};

/**
 * Transfers leadership and isolates the old leader shortly after the first election, before the
 * followers expect the next heartbeat.
 */
export const transferEarlyAndIsolate: FaultScript = (draft, { replicas }, generatedMs) => {
  const atMs = FIRST_ELECTED_MS + (generatedMs % 300);
  const to = (1 + (draft.target % Math.max(1, replicas - 1))) % replicas;
  return [
    ELECT_FIRST_LEADER,
    { kind: 'transfer', to, atMs, forMs: 100 },
    isolate(FIRST_LEADER, atMs + 5 + (draft.level % 12), failoverDurationMs(draft)),
  ];
};

/** Isolates the leader for longer than any lease lasts. */
export const isolateBeyondLease: FaultScript = (draft, _context, generatedMs) => [
  ELECT_FIRST_LEADER,
  isolate(FIRST_LEADER, FIRST_ELECTED_MS + (generatedMs % 300), 1600 + draft.length * 10),
];

/**
 * Returns the new voters and the removed voters when spares replace every voter except the first
 * leader.
 */
function planReplacement(
  replicas: number,
  voters: number,
): { newVoters: number[]; removedVoters: number[] } {
  const ids = Array.from({ length: replicas }, (_, id) => id);
  return { newVoters: [FIRST_LEADER, ...ids.slice(voters)], removedVoters: ids.slice(1, voters) };
}

/** Isolates the leader, replaces all other voters, and then crashes the next leader. */
export const replaceVotersWithoutLeader: FaultScript = (
  draft,
  { replicas, voters },
  generatedMs,
) => {
  const atMs = FIRST_ELECTED_MS + (generatedMs % 400);
  const { newVoters } = planReplacement(replicas, voters);
  const change = { kind: 'set', voters: newVoters } as const;
  const forMs = 500 + draft.length * 6;
  return [
    ELECT_FIRST_LEADER,
    isolate(FIRST_LEADER, atMs, forMs),
    { kind: 'reconfigure', change, atMs: atMs + 200 + draft.level * 2, forMs: 600 },
    { kind: 'crash', target: 'leader', atMs: atMs + forMs + draft.shape, forMs: 300 },
  ];
};

/**
 * Replaces every voter except the leader while the old and new voters are partitioned from each
 * other. The old voters elect their own leader. Some of that leader's first proposals are dropped,
 * and then that leader crashes.
 */
export const replaceVotersAcrossPartition: FaultScript = (
  draft,
  { replicas, voters },
  generatedMs,
) => {
  const atMs = FIRST_ELECTED_MS + (generatedMs % 400);
  const { newVoters, removedVoters } = planReplacement(replicas, voters);
  const shape = { kind: 'groups', groups: [newVoters, removedVoters] } as const;
  const links = everyLink(replicas).filter(
    ({ from, to }) => removedVoters.includes(from) && removedVoters.includes(to),
  );
  // The old voters' election is the second of the run, or the third if another replica led before
  // replica 0. Choose at random which election the faults below wait for.
  const isSecond = draft.nth % 2 === 0;
  const promiseTrigger = { event: 'sends', message: 'promise', nth: isSecond ? 3 : 5 } as const;
  const electionTrigger = { event: 'leads', nth: isSecond ? 2 : 3 } as const;
  const drop = { kind: 'drop', perMille: 1000, message: 'accept', links } as const;
  return [
    ELECT_FIRST_LEADER,
    { kind: 'partition', shape, atMs, forMs: 350 + draft.length * 2 },
    {
      kind: 'reconfigure',
      change: { kind: 'set', voters: newVoters },
      atMs: atMs + (draft.level % 60),
      forMs: 600,
    },
    { ...drop, after: promiseTrigger, atMs: 0, forMs: 6 + (draft.shape % 20) },
    { kind: 'crash', target: 'leader', after: electionTrigger, atMs: 30 + draft.shape, forMs: 600 },
  ];
};

/**
 * Partitions the leader into a minority and duplicates `accepted` messages, which exposes
 * double-counted votes.
 */
export const duplicateMinorityVotes: FaultScript = (draft, { replicas }, atMs) => {
  const leader = likelyLeader(draft, replicas);
  const ids = Array.from({ length: replicas }, (_, id) => (leader + id) % replicas);
  const minoritySize = Math.floor(replicas / 2);
  const groups = [ids.slice(0, minoritySize), ids.slice(minoritySize)];
  const forMs = failoverDurationMs(draft);
  return [
    { kind: 'partition', shape: { kind: 'groups', groups }, atMs, forMs },
    { kind: 'duplicate', message: 'accepted', perMille: 1000, maxMs: 10, atMs, forMs },
  ];
};

/**
 * Makes a follower receive a proposal that its leader has forgotten. The proposal is delayed on the
 * link to that follower and dropped on all other links. The leader crashes just after sending the
 * proposal and is reelected. The leader's new messages are then dropped while the old proposal
 * arrives.
 */
export const reelectAfterLostProposal: FaultScript = (draft, { replicas }, atMs) => {
  const leader = likelyLeader(draft, replicas);
  const links = everyLink(replicas).filter(({ from }) => from === leader);
  const [slowLink] = links.splice(draft.shape % Math.max(1, links.length), 1);
  if (slowLink === undefined) return [];
  const delay = {
    kind: 'delay',
    perMille: 1000,
    steady: true,
    maxMs: 350 + draft.level * 4,
  } as const;
  const drop = { kind: 'drop', perMille: 1000 } as const;
  const proposalTrigger = { event: 'sends', message: 'accept', replica: leader } as const;
  // Each proposal sends one `accept` message per follower. Crash the leader at the first `accept`
  // of its second, third or fourth proposal.
  const nth = 1 + (replicas - 1) * (1 + (draft.nth % 3));
  const reelectionTrigger = { event: 'leads', nth: 2 } as const;
  return [
    { ...delay, links: [slowLink], atMs: 0, forMs: 2000 },
    { ...drop, links, message: 'accept', atMs: 0, forMs: 2000 },
    {
      kind: 'crash',
      target: leader,
      after: { ...proposalTrigger, nth },
      atMs: 0,
      forMs: 5 + (atMs % 20),
    },
    {
      ...drop,
      links: [slowLink, ...links],
      after: reelectionTrigger,
      atMs: 0,
      forMs: failoverDurationMs(draft),
    },
  ];
};

/** Crashes up to three successive leaders, each shortly after its election. */
export const crashSuccessiveLeaders: FaultScript = (draft, _context, atMs) => {
  return [1, 2, 3].slice(0, 1 + (draft.shape % 3)).map((nth): Fault => {
    const after = { event: 'leads', nth } as const;
    return {
      kind: 'crash',
      target: 'leader',
      after,
      atMs: atMs % 60,
      forMs: 20 + draft.length * 4,
    };
  });
};

/**
 * Drops responses to clients and crashes the leader, so that clients retry across a leader change.
 */
export const dropRepliesAndCrash: FaultScript = (draft, _context, atMs) => [
  { kind: 'drop', message: 'reply', perMille: 1000, atMs, forMs: 50 + draft.level },
  {
    kind: 'crash',
    target: 'leader',
    atMs: atMs + (draft.level >> 1),
    forMs: 20 + draft.length * 4,
  },
];

/** Links in both directions between two groups. */
const linksBetween = (
  group: readonly number[],
  others: readonly number[],
  replicas: number,
): Link[] =>
  everyLink(replicas).filter(({ from, to }) => {
    return (
      (group.includes(from) && others.includes(to)) || (others.includes(from) && group.includes(to))
    );
  });

/**
 * Makes a stale leader receive its successor's decisions. Replica 1 becomes leader and is
 * partitioned with one follower, while the other replicas elect a new leader. Only the link from
 * replica 0 to replica 1 stays open. That link carries the new decisions, in response to a delayed
 * catch-up request.
 */
export const catchUpStaleLeader: FaultScript = (draft, { replicas, voters }, generatedMs) => {
  const atMs = FIRST_ELECTED_MS + (generatedMs % 200);
  const partitionMs = atMs + 200 + (draft.level % 50);
  const next = 1;
  const follower = 2;
  const rest = Array.from({ length: voters }, (_, id) => id).filter(
    (id) => id !== next && id !== follower,
  );
  const toNext = { from: FIRST_LEADER, to: next };
  const links = linksBetween([next, follower], rest, replicas).filter(
    ({ from, to }) => from !== FIRST_LEADER || to !== next,
  );
  const delay = { kind: 'delay', message: 'catch-up', perMille: 1000, steady: true } as const;
  const requestToPartitionMs = partitionMs - atMs - 50;
  return [
    ELECT_FIRST_LEADER,
    { kind: 'drop', message: 'accept', perMille: 1000, links: [toNext], atMs, forMs: 60 },
    {
      ...delay,
      links: [{ from: next, to: FIRST_LEADER }],
      maxMs: requestToPartitionMs + 600 + draft.length * 6,
      atMs,
      forMs: 200,
    },
    { kind: 'transfer', to: next, atMs: atMs + 100, forMs: 90 },
    { kind: 'drop', perMille: 1000, links, atMs: partitionMs, forMs: 1400 },
  ];
};

/**
 * Splits the followers into two groups. The `grantors` are enough to keep the leader's lease valid.
 * The `others` can elect a new leader if any one grantor votes with them.
 */
function splitLeaseGrantors(voters: number): { grantors: number[]; others: number[] } {
  const ids = Array.from({ length: voters }, (_, id) => id);
  return { grantors: ids.slice(majority(voters)), others: ids.slice(1, majority(voters)) };
}

/** Slightly longer than the 450 ms lease that the lease scripts use. */
const LEASE_EXPIRED_MS = 480;

/**
 * Tests that replicas honor a lease after a restart. The leader's lease is granted only by replicas
 * that missed its election and all its proposals. Those replicas then restart, and the leader is
 * isolated.
 */
export const restartLeaseGrantors: FaultScript = (draft, { replicas, voters }, generatedMs) => {
  const atMs = 130 + (generatedMs % 100);
  const { grantors, others } = splitLeaseGrantors(voters);
  const restartMs = atMs + LEASE_EXPIRED_MS + draft.level * 2;
  const first = [FIRST_LEADER, ...others];
  const fromFirst = everyLink(replicas).filter(({ from }) => from === FIRST_LEADER);
  return [
    ELECT_FIRST_LEADER,
    { kind: 'partition', shape: { kind: 'groups', groups: [first] }, atMs: 0, forMs: atMs + 20 },
    {
      kind: 'drop',
      perMille: 1000,
      links: linksBetween([FIRST_LEADER], others, replicas),
      atMs,
      forMs: 1500,
    },
    { kind: 'drop', message: 'accept', perMille: 1000, links: fromFirst, atMs, forMs: 1500 },
    ...grantors.map((target): Fault => {
      return { kind: 'crash', target, atMs: restartMs, forMs: 5 + (draft.shape % 20) };
    }),
    isolate(FIRST_LEADER, restartMs + 1, failoverDurationMs(draft)),
  ];
};

/**
 * Tests that an outdated leadership transfer does not revoke a newer lease. The transfer message is
 * delayed until its sender has started a new term and holds a lease granted by the recipient. The
 * sender is isolated just after the message arrives.
 */
export const delayTransfer: FaultScript = (draft, { replicas, voters }, generatedMs) => {
  const atMs = FIRST_ELECTED_MS + 40 + (generatedMs % 50);
  const delayMs = 830 + draft.length * 2;
  const { grantors, others } = splitLeaseGrantors(voters);
  const size = majority(voters);
  const quorums = (phase2: number): Fault & { kind: 'reconfigure' } => ({
    kind: 'reconfigure',
    change: { kind: 'quorums', phase1: size, phase2 },
    atMs: FIRST_ELECTED_MS - 50,
    forMs: 90,
  });
  const delay = { kind: 'delay', message: 'transfer', perMille: 1000, steady: true } as const;
  return [
    ELECT_FIRST_LEADER,
    quorums(voters),
    { kind: 'transfer', to: grantors[0] ?? FIRST_LEADER, atMs, forMs: 90 },
    { ...delay, maxMs: delayMs, atMs, forMs: 100 },
    { ...quorums(size), atMs: atMs + 310, forMs: 200 },
    {
      kind: 'drop',
      perMille: 1000,
      links: linksBetween([FIRST_LEADER], others, replicas),
      atMs: atMs + delayMs - LEASE_EXPIRED_MS,
      forMs: LEASE_EXPIRED_MS + failoverDurationMs(draft),
    },
    isolate(FIRST_LEADER, atMs + delayMs + 5 + (draft.level % 10), failoverDurationMs(draft)),
  ];
};

/** Cuts the power to all replicas at once, usually just after a client receives a response. */
export const cutPower: FaultScript = (draft, { replicas }, generatedMs) => {
  const after = { event: 'answers', nth: 1 + (draft.level % 20) } as const;
  const timing = draft.shape % 4 === 0 ? { atMs: generatedMs } : { after, atMs: draft.nth % 4 };
  const kind = draft.shape % 2 === 0 ? 'crash' : 'tear';
  return Array.from({ length: replicas }, (_, target): Fault => {
    return { kind, target, ...timing, forMs: 10 + ((draft.length * (target + 1)) % 50) };
  });
};

/**
 * Partitions the first leader from the other replicas while delayed responses to its old heartbeats
 * still arrive.
 */
export const delayHeartbeatResponses: FaultScript = (draft, { replicas }, generatedMs) => {
  const atMs = FIRST_ELECTED_MS + 100 + (generatedMs % 300);
  const maxMs = 600 + draft.level * 8;
  const others = Array.from({ length: replicas - 1 }, (_, id) => id + 1);
  const only = { target: FIRST_LEADER, direction: 'in' } as const;
  const delay = { kind: 'delay', message: 'heard', only, perMille: 1000, steady: true } as const;
  const links = linksBetween([FIRST_LEADER], others, replicas);
  return [
    ELECT_FIRST_LEADER,
    { ...delay, maxMs, atMs: FIRST_ELECTED_MS, forMs: atMs - FIRST_ELECTED_MS },
    { kind: 'drop', perMille: 1000, links, atMs, forMs: 2000 + draft.length * 10 },
  ];
};
