// Harmless changes that resemble the deliberate bugs in promises, acceptances, quorums,
// reconfiguration and durability. They are used to check for false positives.

import type { Log } from '../../../paxos/log.ts';
import { compareBallots } from '../../../protocol/ballot.ts';
import type { Command } from '../../../protocol/command.ts';
import { sameCommand } from '../../../protocol/command.ts';
import type { Configuration } from '../../../protocol/configuration.ts';
import {
  isVoter,
  majority,
  validateConfiguration,
  voterOf,
} from '../../../protocol/configuration.ts';
import type { Slot } from '../../../protocol/ids.ts';
import { slotAt } from '../../../protocol/ids.ts';
import type { Accepted } from '../../../protocol/message.ts';
import type { CorrectVariant } from './correct-variant.ts';
import { sameSettings } from '../../../protocol/cluster-settings.ts';

function sortByBallotDescending(accepted: readonly Accepted[]): Accepted[] {
  return [...accepted].sort((left, right) => compareBallots(right.ballot, left.ballot));
}

/**
 * Returns the highest-ballot command, or null if it is a no-op. This is safe because an
 * unconstrained proposer also proposes a no-op. Falling back to a lower-ballot command would be
 * unsafe.
 */
function highestUnlessNoOp(accepted: readonly Accepted[]): Command | null {
  const [highest] = sortByBallotDescending(accepted);
  return highest === undefined || highest.command.kind === 'noop' ? null : highest.command;
}

/**
 * Returns the lowest slot that is decided but not yet applied, or null if an earlier slot is
 * undecided.
 */
function firstDecidedWithoutGap(log: Log): Slot | null {
  let lowest = Infinity;
  for (const slot of log.decided.keys()) {
    if (slot >= log.nextToApply && slot < lowest) lowest = slot;
  }
  return lowest === log.nextToApply ? slotAt(lowest) : null;
}

/**
 * Returns whether both configurations have the same voters in the same generations, and every phase
 * 1 quorum intersects every phase 2 quorum.
 */
function quorumsIntersect(current: Configuration, next: Configuration): boolean {
  const { voters } = current;
  const phase1 = Math.min(current.phase1, next.phase1);
  const phase2 = Math.min(current.phase2, next.phase2);
  return (
    phase1 + phase2 > voters.length &&
    voters.length === next.voters.length &&
    voters.every(({ replica, life }) => isVoter(next, replica, life))
  );
}

export const PAXOS_VARIANTS: readonly CorrectVariant[] = [
  {
    name: 'acceptance-by-round',
    twinOf: 'old-acceptance-counts',
    description:
      'a leader compares only the round number of an acceptance: it receives acceptances only for its own ballots',
    rules: { isOfReign: (termBallot, accepted) => termBallot.round === accepted.round },
  },
  {
    name: 'decided-since',
    twinOf: 'decided-by-number',
    description:
      'a follower also treats a command as decided if it was accepted in a higher ballot than that of the announcing leader: higher ballots propose the chosen command',
    rules: { isDecidedAs: (accepted, leader) => compareBallots(accepted, leader) >= 0 },
  },
  {
    name: 'steps-down-when-told',
    twinOf: 'leads-though-overtaken',
    description:
      'a leader also steps down when it receives a duplicate decision for its last slot: stepping down is always safe',
    rules: {
      isOvertaken: (slot, decided, nextSlot, proposed) =>
        proposed === undefined ? slot >= nextSlot - 1 : !sameCommand(proposed, decided),
    },
  },
  {
    name: 'rounds-left-out',
    twinOf: 'rounds-start-anew',
    description:
      'a replica skips a round number when it catches up: ballots must increase but need not be consecutive',
    rules: { roundAfter: (seen, reported) => Math.max(seen, reported + 1) },
  },
  {
    name: 'credits-who-counts',
    twinOf: 'credits-another',
    description:
      'a duplicated acceptance is credited to the first voter that accepted: that voter is still counted only once',
    rules: {
      voterFor: (from, acceptedBy) => {
        const [first = from] = acceptedBy;
        return acceptedBy.has(from) ? first : from;
      },
    },
  },
  {
    name: 'proposed-again-later',
    twinOf: 'proposed-only-once',
    description: 'a lost proposal is retransmitted three heartbeats later than usual',
    rules: { isOverdue: (age) => age > 3 },
  },
  {
    name: 'least-choosing-quorum',
    twinOf: 'minority-quorum',
    description:
      'a command is chosen once half of an even number of voters accept it: every phase 1 majority includes one of those voters',
    rules: {
      isPhase2Quorum: (count, { voters, phase1 }) => count > voters.length - phase1,
      mayHaveChosen: (count, { voters, phase1 }) => count > voters.length - phase1,
    },
  },
  {
    name: 'least-promising-quorum',
    twinOf: 'lone-candidate',
    description:
      'a candidate becomes leader with promises from half of an even number of voters: every write or read majority includes one of those voters',
    rules: {
      isPhase1Quorum: (count, { voters, phase2 }) => count > voters.length - phase2,
      isReadQuorum: (count, { phase2 }) => count >= phase2,
    },
  },
  {
    name: 'ignore-accepted-noop',
    twinOf: 'ignore-accepted',
    description:
      'a new leader treats a slot as empty if its highest-ballot command is a no-op: it fills empty slots with no-ops anyway',
    rules: { chooseCommand: highestUnlessNoOp },
  },
  {
    name: 'first-of-sorted',
    twinOf: 'first-accepted',
    description:
      'a new leader proposes the first reported command: the reports are sorted by ballot, highest first',
    rules: { chooseCommand: (accepted) => sortByBallotDescending(accepted)[0]?.command ?? null },
  },
  {
    name: 'one-promise-a-round',
    twinOf: 'promise-below-promise',
    description:
      'an acceptor compares only the round numbers of ballots: it requires a strictly higher round, which implies a higher ballot',
    rules: { mayPromise: (promised, ballot) => ballot.round > promised.round },
  },
  {
    name: 'second-promise-a-round',
    twinOf: 'two-promises-a-round',
    description:
      'an acceptor makes a promise to a second candidate in the same round if its replica ID is higher: this is the normal ballot order',
    rules: {
      mayPromise: (promised, { round, replica }) =>
        round === promised.round ? replica > promised.replica : round > promised.round,
    },
  },
  {
    name: 'accept-in-the-same-round',
    twinOf: 'accept-below-promise',
    description:
      'an acceptor compares replica IDs only for proposals in the promised round: this is the normal ballot order',
    rules: {
      mayAccept: (promised, { round, replica }) =>
        round === promised.round ? replica >= promised.replica : round > promised.round,
    },
  },
  {
    name: 'promise-written-twice',
    twinOf: 'volatile-promise',
    description:
      'a promise is written to disk twice before it is sent: the second record is redundant',
    rules: {
      promiseRecords: (ballot) => [
        { kind: 'promise', ballot },
        { kind: 'promise', ballot },
      ],
    },
  },
  {
    name: 'acceptance-with-promise',
    twinOf: 'volatile-acceptance',
    description:
      'every acceptance record is preceded by a promise record: accepting a ballot implies promising it',
    rules: {
      acceptanceRecords: (accepted) =>
        accepted.flatMap(({ slot, ballot, command }) => [
          { kind: 'promise', ballot } as const,
          { kind: 'acceptance', slot, ballot, command } as const,
        ]),
    },
  },
  {
    name: 'look-beyond-gaps',
    twinOf: 'skip-gaps',
    description:
      'a replica searches past gaps for the next decided slot: it applies the slot only if no gap precedes it',
    rules: { nextToApply: firstDecidedWithoutGap },
  },
  {
    name: 'lost-unless-blocked',
    twinOf: 'lost-is-nothing',
    description:
      'the command in a corrupted acceptance record counts as not chosen once enough voters report not having accepted it: the remaining voters cannot form a quorum',
    rules: {
      mayHaveChosen: (count, { voters, phase2 }) => {
        const nonAcceptors = voters.length - count;
        const maxNonAcceptors = voters.length - phase2;
        return nonAcceptors <= maxNonAcceptors;
      },
    },
  },
  {
    name: 'majorities-only',
    twinOf: 'disjoint-quorums',
    description:
      'quorums smaller than a majority are rejected even if they intersect: rejecting more configurations is safe',
    rules: {
      refusesConfiguration: (next) => {
        const minimum = majority(next.voters.length);
        const isSmall = next.phase1 < minimum || next.phase2 < minimum;
        return validateConfiguration(next) ?? (isSmall ? 'a quorum must be more than half' : null);
      },
    },
  },
  {
    name: 'truncates-behind-conflict',
    twinOf: 'truncates-beyond',
    description:
      'overwriting an accepted command discards later slots accepted in its ballot or below: the overwritten command was not chosen, and nothing is chosen beyond a gap',
    rules: {
      truncatesBeyond: ({ command }, _ballot, before) => {
        if (before === undefined || before.command === null) return null;
        return sameCommand(before.command, command) ? null : before.ballot;
      },
    },
  },
  {
    name: 'new-life-without-state',
    twinOf: 'amnesiac-voter',
    description:
      'a replica whose latest snapshot is corrupted rejoins as a new acceptor although its promises are intact: a new acceptor has no promises to keep',
    rules: {
      beginsNewLife: (isDoubtful, hasIdentity, hasState) => isDoubtful || !hasIdentity || !hasState,
    },
  },
  {
    name: 'old-life-supports',
    twinOf: 'old-life-counts',
    description:
      'pre-votes are counted from any generation of an acceptor: pre-votes do not affect safety, and promises count only from the voting generation',
    rules: {
      counts: (configuration, from, life, isBinding) =>
        isBinding ? isVoter(configuration, from, life) : voterOf(configuration, from) !== undefined,
    },
  },
  {
    name: 'reports-all-lost',
    twinOf: 'damage-is-the-end',
    description:
      'an acceptor reports all its corrupted acceptance records, even below the requested slots: the candidate already knows the decisions for those slots',
    rules: { reportsLost: () => true },
  },
  {
    name: 'promise-what-is-open',
    twinOf: 'promise-what-is-gone',
    description:
      'an acceptor rejects a prepare that covers any decided slot, compacted or not: it sends the decided commands, and the candidate retries from a later slot',
    rules: { isForgotten: (fromSlot, base, openFrom) => fromSlot < Math.max(base, openFrom) },
  },
  {
    name: 'reign-outlives-same-quorums',
    twinOf: 'reign-outlives-configuration',
    description:
      'a leader continues under a new configuration with the same voters if the old and new quorums intersect: another phase 1 would reveal no other chosen command',
    rules: {
      endsReign: (current, next, isApplied) =>
        !(
          isApplied &&
          quorumsIntersect(current, next) &&
          sameSettings(current.settings, next.settings)
        ),
    },
  },
  {
    name: 'accept-beyond-decided',
    twinOf: 'accept-beyond-gap',
    description:
      'an acceptor accepts a proposal beyond a gap if it knows that the missing slot is decided: any later leader finds that slot chosen',
    rules: { mayAcceptBeyondGap: (gap, openFrom) => gap < openFrom },
  },
  {
    name: 'removed-asks-leader',
    twinOf: 'removed-serves',
    description:
      'a non-voting replica serves reads after it gets a read index from the leader: the leader confirms the index with a quorum',
    rules: {
      mayServe: (configuration, self, life, usesReadIndex) =>
        usesReadIndex || isVoter(configuration, self, life),
    },
  },
];
