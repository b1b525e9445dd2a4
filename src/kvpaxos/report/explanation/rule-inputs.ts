// Describes the arguments of a rule call, for rules whose result is hard to interpret without them.

import type { Rules } from '../../paxos/rules.ts';
import type { Ballot } from '../../protocol/ballot.ts';
import { formatBallot } from '../../protocol/ballot.ts';
import type { Configuration } from '../../protocol/configuration.ts';
import { voterOf } from '../../protocol/configuration.ts';
import type { AcceptanceReport } from '../../protocol/message.ts';
import { showCommand } from '../../replica/invariants.ts';

type InputFormatters = {
  readonly [Name in keyof Rules]?: (...args: Parameters<Required<Rules>[Name]>) => string;
};

const describeBallots = (before: Ballot, ballot: Ballot): string =>
  `requested ballot ${formatBallot(ballot)}, already promised ${formatBallot(before)}`;
const describeVoteCount = (count: number, { voters }: Configuration): string =>
  `${String(count)} of ${String(voters.length)}`;
const formatValue = (text: string | null): string =>
  text === null ? 'absent' : JSON.stringify(text);

function describeReport({ slot, ballot, command }: AcceptanceReport): string {
  const commandText = command === null ? 'a lost command' : showCommand(command);
  return `${commandText} at slot ${String(slot)} in ${formatBallot(ballot)}`;
}

const RULE_INPUTS: InputFormatters = {
  bytesRead: (count, requested) =>
    `${String(requested)} bytes requested, ${String(count)} returned`,
  isOwnFolder: (found, own) =>
    `the directory belongs to r${String(found.replica)}${found.cluster === own.cluster ? '' : ' of another cluster'}`,
  isHolderGone: (isResponding, isSeen) =>
    `the lock holder ${isResponding ? 'responds' : 'does not respond'}, and ${isSeen ? 'a' : 'no'} process with its PID is visible`,
  mayPromise: describeBallots,
  mayAccept: describeBallots,
  truncatesBeyond: ({ slot }) => `the last slot being accepted is ${String(slot)}`,
  isForgotten: (fromSlot, base) =>
    `requested from slot ${String(fromSlot)}, log compacted below slot ${String(base)}`,
  roundAfter: (seen, peerRound) =>
    `round ${String(seen)} seen locally, round ${String(peerRound)} reported by a peer`,
  counts: (configuration, from, generation) => {
    const voterGeneration = voterOf(configuration, from)?.life;
    const voter =
      voterGeneration === undefined
        ? 'is not a voter'
        : `is a voter in generation ${String(voterGeneration)}`;
    return `sent in generation ${String(generation)} by r${String(from)}, which ${voter}`;
  },
  isOfReign: (leaderBallot, accepted) =>
    `the leader has ballot ${formatBallot(leaderBallot)}, the acceptance is for ${formatBallot(accepted)}`,
  voterFor: (from, acceptedBy) =>
    `sent by r${String(from)}, already counted: ${[...acceptedBy].map((id) => `r${String(id)}`).join(', ')}`,
  isPhase1Quorum: describeVoteCount,
  isPhase2Quorum: describeVoteCount,
  isReadQuorum: describeVoteCount,
  mayHaveChosen: (count) => `${String(count)} with unknown state`,
  chooseCommand: (accepted) => accepted.map(describeReport).join(', '),
  sendsMissedDecisions: (theirs, ours) =>
    `the candidate has configuration ${String(theirs)}, the voter has ${String(ours)}`,
  showsGap: (fromSlot, firstUndecided) =>
    `the message starts at slot ${String(fromSlot)}, and slot ${String(firstUndecided)} is undecided`,
  isDecidedAs: (accepted, leader) =>
    `accepted in ballot ${formatBallot(accepted)}, the leader has ballot ${formatBallot(leader)}`,
  mayInstall: (slot, next) =>
    `the snapshot covers slots below ${String(slot)}, the next slot to execute is ${String(next)}`,
  mayReadAfter: (noopSlot, next) =>
    `no-op slot: ${noopSlot === null ? 'none' : String(noopSlot)}, next slot to execute: ${String(next)}`,
  readsFrom: (slot) => `the leader returned read index ${String(slot)}`,
  givesUpRead: (waitedMs) => `the read has waited ${String(waitedMs)} ms`,
  confirmingRound: (round) => `the latest round is ${String(round)}`,
  casHolds: (current, from) => `expected ${formatValue(from)}, found ${formatValue(current)}`,
  isDuplicate: (last, sequence) =>
    `sequence number ${String(sequence)}, session executed up to ${String(last)}`,
  isNext: (last, sequence) =>
    `sequence number ${String(sequence)}, session executed up to ${String(last)}`,
  holdsEarly: (last, sequence) =>
    `sequence number ${String(sequence)}, session proposed up to ${String(last)}`,
  isExpired: (activeMs, logMs, ttlMs, localMs) =>
    `last active at ${String(activeMs)} ms, TTL ${String(ttlMs)} ms, log time ${String(logMs)} ms, local clock ${String(localMs)} ms`,
};

/**
 * Describes the arguments passed to a rule. Returns null if there is no description, for example
 * because the rule takes no arguments.
 */
export function describeRuleInputs(rule: string, args: readonly unknown[]): string | null {
  const formatter = (RULE_INPUTS as Readonly<Record<string, (...args: never[]) => string>>)[rule];
  if (formatter === undefined) return null;
  const text = formatter(...(args as never[]));
  return text === '' ? null : text;
}
