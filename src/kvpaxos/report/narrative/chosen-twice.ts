// Explains a `chosen-once` violation, in which two commands were chosen for one slot. Lists each
// command's ballot and acceptors, and the acceptances reported in the promises for the second
// ballot.

import { CLOCK_CLIENT } from '../../protocol/ids.ts';
import type { RunOperation } from '../../../lab/narrative/events.ts';
import { joinWithAnd, processName, replicaName, requestName } from './names.ts';
import type {
  Acceptor,
  ChosenTwice,
  Choice,
  ReceivedAcceptance,
  SentPromise,
  PaxosTracker,
  Proposal,
} from './paxos-tracker.ts';
import { lastAcceptanceStep, votesIn } from './paxos-tracker.ts';
import type { Command, ReplicaEntry } from './traces.ts';
import { ballotName, sameCommand } from './traces.ts';
import { describeOperation } from './descriptions.ts';

type Input = ReplicaEntry['input'];
type OperationsByRequest = ReadonlyMap<string, RunOperation>;

/** Describes a command. `operations` is used to find the client process that made the request. */
export function describeLogCommand(command: Command, operations: OperationsByRequest): string {
  switch (command.kind) {
    case 'noop':
      return 'no-op';
    case 'configure':
      return `configuration ${String(command.configuration.number)}`;
    case 'register':
      return `a session for ${processName(command.client)}`;
    case 'request': {
      if (command.client === CLOCK_CLIENT)
        return `the time ${String(command.timeMs)} ms, so that keys expire`;
      const operation = operations.get(requestName(command.client, command.request));
      const client = processName(operation?.process ?? command.client);
      return `${describeOperation(command.operation)} from ${client}`;
    }
  }
}

/**
 * Describes `command`, adding its proposer's timestamp if `other` would otherwise have the same
 * description.
 */
function describeDistinctly(
  command: Command,
  other: Command,
  operations: OperationsByRequest,
): string {
  const description = describeLogCommand(command, operations);
  if (description !== describeLogCommand(other, operations) || !('timeMs' in command))
    return description;
  return `${description} (at ${String(command.timeMs)} ms)`;
}

/**
 * Lists acceptors, such as `r0 and r1`. Annotates any acceptor whose ID or generation is not a
 * voter in the ballot's configuration.
 */
function describeAcceptors(
  tracker: PaxosTracker,
  ballot: string,
  acceptors: readonly Acceptor[],
): string {
  const configuration = tracker.configurationsByBallot.get(ballot);
  const names = acceptors.map((acceptor) => {
    const name = replicaName(acceptor.replica);
    if (configuration === undefined || votesIn(configuration, acceptor)) return name;
    const voter = configuration.voters.find(({ replica }) => replica === acceptor.replica);
    if (voter === undefined) return `${name} (not a voter)`;
    return `${name} (generation ${String(acceptor.life)}, but the voter is generation ${String(voter.life)})`;
  });
  return acceptors.length === 1 ? `${joinWithAnd(names)} alone` : joinWithAnd(names);
}

/**
 * Describes the acceptance that triggered a decision if it should not have counted, because it was
 * a duplicate or for another ballot.
 */
function describeInvalidAcceptance(
  { from, ballot, isDuplicate }: ReceivedAcceptance,
  { ballot: proposalBallot }: Proposal,
): string {
  const name = replicaName(from);
  if (ballotName(ballot) !== ballotName(proposalBallot)) {
    return ` after counting ${name}’s acceptance from ballot ${ballotName(ballot)}`;
  }
  return isDuplicate ? ` after double-counting ${name}` : '';
}

/** Describes how a command was chosen, such as `no-op in ballot 2.2: accepted by r0 and r2`. */
function describeChoice(
  tracker: PaxosTracker,
  { command, proposal, decidedBy, trigger }: Choice,
  other: Choice,
  operations: OperationsByRequest,
): string {
  const commandText = describeDistinctly(command, other.command, operations);
  const triggerText =
    trigger === null || proposal === null ? '' : describeInvalidAcceptance(trigger, proposal);
  const decisionText =
    decidedBy === null ? '' : `${replicaName(decidedBy)} decides it${triggerText}`;
  if (proposal === null) return `${commandText}: ${decisionText}`;
  const ballot = ballotName(proposal.ballot);
  const configuration = tracker.configurationsByBallot.get(ballot);
  const voters = configuration?.voters.length;
  const accepted = `accepted by ${describeAcceptors(tracker, ballot, proposal.acceptors)}`;
  const showsVoterCount = decisionText !== '' && voters !== undefined;
  const voterCountText = showsVoterCount ? ` (of ${String(voters)} voters)` : '';
  const quorumSize = configuration?.phase2 ?? 0;
  const isBelowQuorum =
    showsVoterCount && triggerText === '' && proposal.acceptors.length < quorumSize;
  const quorumText = isBelowQuorum ? `, although the quorum is ${String(quorumSize)}` : '';
  return `${commandText} in ballot ${ballot}: ${accepted}${voterCountText}${decisionText === '' ? '' : `; ${decisionText}`}${quorumText}`;
}

/** Describes the acceptance, if any, that a promise reported for the slot. */
function describeReport(
  slot: number,
  { fromSlot, accepted }: SentPromise,
  operations: OperationsByRequest,
): string {
  if (fromSlot > slot) return `nothing below slot ${String(fromSlot)}`;
  const report = accepted.find((candidate) => candidate.slot === slot);
  if (report === undefined) return 'nothing';
  const { command, ballot } = report;
  const commandText =
    command === null ? 'a command lost from disk' : describeLogCommand(command, operations);
  return `${commandText} in ${ballotName(ballot)}`;
}

/**
 * Suggests why a promise omitted `slot`: accepting a lower slot afterward may have truncated the
 * acceptor's log. `since` is the step at which `slot` was accepted. Returns an empty string if no
 * lower slot was accepted between that step and the promise.
 */
function describeLowerAcceptance(
  tracker: PaxosTracker,
  slot: number,
  promise: SentPromise,
  since: number,
): string {
  for (let below = slot - 1; below >= 0; below--) {
    if ((lastAcceptanceStep(tracker, promise, below) ?? -1) <= since) continue;
    return `; afterwards it accepted the earlier slot ${String(below)}`;
  }
  return '';
}

/** Returns a clause that points out an acceptance missing from a promise, or an empty string. */
function describeOmission(tracker: PaxosTracker, slot: number, promise: SentPromise): string {
  const { fromSlot, accepted, compactedBelow } = promise;
  const isAccountedFor = fromSlot > slot || accepted.some((candidate) => candidate.slot === slot);
  const acceptedStep = isAccountedFor ? null : lastAcceptanceStep(tracker, promise, slot);
  if (acceptedStep === null) return '';
  if (compactedBelow > slot)
    return `, having compacted the log below slot ${String(compactedBelow)}`;
  return ` although it had accepted that slot${describeLowerAcceptance(tracker, slot, promise, acceptedStep)}`;
}

/**
 * Returns whether the promises form a phase 1 quorum. A promise counts only if both its replica ID
 * and its acceptor generation match a voter in the configuration.
 */
function hasPromiseQuorum(
  tracker: PaxosTracker,
  ballot: string,
  promises: readonly SentPromise[],
): boolean {
  const configuration = tracker.configurationsByBallot.get(ballot);
  if (configuration === undefined) return true;
  const validPromises = promises.filter((promise) => votesIn(configuration, promise));
  return validPromises.length >= configuration.phase1;
}

/**
 * For a slot in which two commands were chosen, lists the acceptors that promised the second
 * command's ballot and what each reported for that slot.
 */
function promiseLines(
  tracker: PaxosTracker,
  { slot, second }: ChosenTwice,
  operations: OperationsByRequest,
): string[] {
  if (second.proposal === null) return [];
  const ballot = ballotName(second.proposal.ballot);
  const receivedPromises = tracker.receivedPromises.get(ballot) ?? [];
  const promises = new Map<string, SentPromise[]>();
  for (const promise of receivedPromises) {
    const description =
      describeReport(slot, promise, operations) + describeOmission(tracker, slot, promise);
    promises.set(description, [...(promises.get(description) ?? []), promise]);
  }
  const reports = [...promises].map(([description, acceptors]) => {
    const names = describeAcceptors(tracker, ballot, acceptors).replace(/ alone$/, '');
    return `${names} reported ${acceptors.length === 1 ? description : description.replace(' it had ', ' they had ')}`;
  });
  // A valid quorum with no acceptances to report does not help explain the violation.
  const areAllEmpty = promises.size === 1 && promises.has('nothing');
  const hasQuorum = hasPromiseQuorum(tracker, ballot, receivedPromises);
  if (reports.length === 0 || (areAllEmpty && hasQuorum)) return [];
  const alone =
    receivedPromises.length === 1 && !hasQuorum ? ', and no other replica promised' : '';
  return [`promises for ballot ${ballot}: ${reports.join('; ')}${alone}`];
}

/** Names the configurations of the two ballots if they differ. */
function configurationLines(tracker: PaxosTracker, { first, second }: ChosenTwice): string[] {
  const [left, right] = [first, second].map(({ proposal }) => {
    return proposal === null
      ? undefined
      : tracker.configurationsByBallot.get(ballotName(proposal.ballot));
  });
  if (left === undefined || right === undefined || left.number === right.number) return [];
  const [older, newer] = [first, second].map(({ proposal }) => {
    return proposal === null ? '' : ballotName(proposal.ballot);
  });
  return [
    `ballot ${older ?? ''} belongs to configuration ${String(left.number)}, ballot ${newer ?? ''} to configuration ${String(right.number)}`,
  ];
}

/**
 * Explains a command that a replica decided without a quorum because of a leader's commit
 * notification.
 */
function commitNotificationLines(
  tracker: PaxosTracker,
  { slot, first, second }: ChosenTwice,
  input: Input,
): string[] {
  const { decidedBy, proposal } = second;
  if (decidedBy === null || input.kind !== 'message') return [];
  const { from, message } = input;
  if (message.kind !== 'accept' && message.kind !== 'heartbeat') return [];
  const ballot = ballotName(message.ballot);
  const leader = `${replicaName(from)}, with ballot ${ballot},`;
  const lines = [
    `${leader} announces that the slots below ${String(message.decidedUpTo)} are decided`,
  ];
  const isOtherBallot = proposal !== null && ballotName(proposal.ballot) !== ballot;
  if (isOtherBallot)
    lines.push(
      `${replicaName(decidedBy)} treats a command that it accepted in another ballot as decided`,
    );
  const leaderKnewFirst = tracker.decisions.get(slot)?.some(({ replica, command }) => {
    return replica === from && sameCommand(command, first.command);
  });
  if (!isOtherBallot && leaderKnewFirst === true) {
    lines.push(
      `${replicaName(from)} already knew that the first command was decided for slot ${String(slot)}`,
    );
  }
  return lines;
}

/** Returns lines that explain how two commands were chosen for one slot. */
export function explainChosenTwice(
  tracker: PaxosTracker,
  conflict: ChosenTwice,
  operations: OperationsByRequest,
  { input }: ReplicaEntry,
): string[] {
  const { first, second } = conflict;
  return [
    `first ${describeChoice(tracker, first, second, operations)}`,
    `then ${describeChoice(tracker, second, first, operations)}`,
    ...commitNotificationLines(tracker, conflict, input),
    ...promiseLines(tracker, conflict, operations),
    ...configurationLines(tracker, conflict),
  ];
}

/**
 * Summarizes the violation in one sentence, naming commands and clients as `explainChosenTwice`
 * does.
 */
export function summarizeChosenTwice(
  { slot, first, second }: ChosenTwice,
  operations: OperationsByRequest,
): string {
  const before = first.command;
  const now = second.command;
  const assignment = `slot ${String(slot)} is assigned ${describeDistinctly(now, before, operations)}`;
  return `${assignment}, although ${describeDistinctly(before, now, operations)} was already chosen for it`;
}
