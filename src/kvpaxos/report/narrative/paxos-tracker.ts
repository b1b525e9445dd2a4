// Tracks proposals, promises, acceptances and decisions while a trace is read. This state is used
// to explain why two commands were chosen for one slot.

import type { Configuration } from '../../protocol/configuration.ts';
import type { Ballot, Command, EffectOf, MessageOf, Report, ReplicaEntry } from './traces.ts';
import { replicaName } from './names.ts';
import { ballotName, isBelow, sameCommand } from './traces.ts';

/** Identifies an acceptor by its replica ID and generation (`life`). */
export interface Acceptor {
  readonly replica: number;
  readonly life: number;
}

export interface Proposal {
  readonly slot: number;
  readonly ballot: Ballot;
  readonly command: Command;
  /** The time at which the proposal was last sent. */
  sentAtMs: number;
  /** The distinct acceptors that accepted the proposal, in order of acceptance. */
  readonly acceptors: Acceptor[];
  /** Every acceptance that was sent, including repeats caused by retransmitted proposals. */
  readonly acceptances: Acceptance[];
}

/** An acceptor and the number of the replica step in which it sent an acceptance. */
interface Acceptance extends Acceptor {
  readonly step: number;
}

/** A promise and the number of the replica step in which it was sent. */
export interface SentPromise extends Acceptance {
  readonly ballot: Ballot;
  readonly fromSlot: number;
  readonly accepted: readonly Report[];
  /** The acceptor had compacted all slots below this slot when it made the promise. */
  readonly compactedBelow: number;
}

/** A command that counts as chosen because a quorum accepted it or a replica decided it. */
export interface Choice {
  readonly command: Command;
  /** The proposal that carried the command, or null if the trace shows none. */
  readonly proposal: Proposal | null;
  /**
   * The replica that decided the command, or null if a quorum of acceptances established the
   * choice.
   */
  readonly decidedBy: number | null;
  /** The acceptance that triggered the decision, if any. */
  readonly trigger: ReceivedAcceptance | null;
}

/** An acceptance as received by the deciding replica. It may duplicate an earlier delivery. */
export interface ReceivedAcceptance {
  readonly from: number;
  readonly ballot: Ballot;
  readonly isDuplicate: boolean;
}

/** Two different commands chosen for the same slot. */
export interface ChosenTwice {
  readonly slot: number;
  readonly first: Choice;
  readonly second: Choice;
}

export interface PaxosTracker {
  /** All proposals, keyed by slot. */
  readonly proposals: Map<number, Proposal[]>;
  readonly chosen: Map<number, Choice>;
  /** Each replica's decision, keyed by slot. */
  readonly decisions: Map<number, { readonly replica: number; readonly command: Command }[]>;
  /** The promises that were sent, keyed by ballot. */
  readonly promises: Map<string, SentPromise[]>;
  /** The promises that each candidate received before it became leader, keyed by ballot. */
  readonly receivedPromises: Map<string, SentPromise[]>;
  readonly configurationsByBallot: Map<string, Configuration>;
  /** The slot below which each replica has compacted its log. */
  readonly compactedBelow: Map<number, number>;
  readonly leaders: Map<number, Ballot>;
  /** The number of times each acceptance was delivered. */
  readonly deliveryCounts: Map<string, number>;
  /** The highest ballot with which any replica has become leader. */
  highestBallot: Ballot | null;
  /** The number of replica steps processed so far. */
  step: number;
}

export function newPaxosTracker(): PaxosTracker {
  return {
    proposals: new Map(),
    chosen: new Map(),
    decisions: new Map(),
    promises: new Map(),
    receivedPromises: new Map(),
    configurationsByBallot: new Map(),
    compactedBelow: new Map(),
    leaders: new Map(),
    deliveryCounts: new Map(),
    highestBallot: null,
    step: 0,
  };
}

const sameBallot = (left: Ballot, right: Ballot): boolean => ballotName(left) === ballotName(right);

function recordProposals(
  { proposals }: PaxosTracker,
  { ballot, entries }: MessageOf<'accept'>,
  sentAtMs: number,
): void {
  for (const { slot, command } of entries) {
    const existing = proposals.get(slot) ?? [];
    if (existing.length === 0) proposals.set(slot, existing);
    const matching = existing.find((proposal) => sameBallot(proposal.ballot, ballot));
    if (matching === undefined)
      existing.push({ slot, ballot, command, sentAtMs, acceptors: [], acceptances: [] });
    else matching.sentAtMs = sentAtMs;
  }
}

/** Returns whether this generation of the replica is a voter in the configuration. */
export function votesIn({ voters }: Configuration, { replica, life }: Acceptor): boolean {
  return voters.some((voter) => voter.replica === replica && voter.life === life);
}

function isChosen(
  { configurationsByBallot }: PaxosTracker,
  { ballot, acceptors }: Proposal,
): boolean {
  const configuration = configurationsByBallot.get(ballotName(ballot));
  if (configuration === undefined) return false;
  const validAcceptors = acceptors.filter((acceptor) => votesIn(configuration, acceptor));
  return validAcceptors.length >= configuration.phase2;
}

function recordChoice(tracker: PaxosTracker, slot: number, second: Choice): ChosenTwice | null {
  const first = tracker.chosen.get(slot);
  if (first === undefined) tracker.chosen.set(slot, second);
  if (first === undefined || sameCommand(first.command, second.command)) return null;
  return { slot, first, second };
}

function recordAcceptance(
  tracker: PaxosTracker,
  replica: number,
  { ballot, life, slots }: MessageOf<'accepted'>,
): ChosenTwice | null {
  let first: ChosenTwice | null = null;
  for (const slot of slots) {
    const proposal = tracker.proposals
      .get(slot)
      ?.find((candidate) => sameBallot(candidate.ballot, ballot));
    if (proposal === undefined) continue;
    const isKnown = proposal.acceptors.some((acceptor) => {
      return acceptor.replica === replica && acceptor.life === life;
    });
    if (!isKnown) proposal.acceptors.push({ replica, life });
    proposal.acceptances.push({ replica, life, step: tracker.step });
    if (!isChosen(tracker, proposal)) continue;
    const { command } = proposal;
    const conflict = recordChoice(tracker, slot, {
      command,
      proposal,
      decidedBy: null,
      trigger: null,
    });
    first ??= conflict;
  }
  return first;
}

/**
 * Finds the proposal behind a decision. Prefers the replica's own proposal if it is the leader,
 * then the proposal with the most acceptors.
 */
function proposalOf(
  { proposals, leaders }: PaxosTracker,
  replica: number,
  { slot, command }: EffectOf<'decide'>,
): Proposal | null {
  const all = proposals.get(slot) ?? [];
  const matching = all.filter((proposal) => sameCommand(proposal.command, command));
  const ballot = leaders.get(replica);
  const own = matching.find(
    (proposal) => ballot !== undefined && sameBallot(proposal.ballot, ballot),
  );
  const [mostAccepted] = [...matching].sort(
    (left, right) => right.acceptors.length - left.acceptors.length,
  );
  return own ?? mostAccepted ?? null;
}

/** Identifies a delivery by receiver, sender and content, so that duplicates have the same key. */
function deliveryKey({ replica, input }: ReplicaEntry): string {
  return input.kind === 'message' ? JSON.stringify([replica, input.from, input.message]) : '';
}

function receivedAcceptanceOf(
  { deliveryCounts }: PaxosTracker,
  entry: ReplicaEntry,
): ReceivedAcceptance | null {
  const { input } = entry;
  if (input.kind !== 'message' || input.message.kind !== 'accepted') return null;
  const isDuplicate = (deliveryCounts.get(deliveryKey(entry)) ?? 0) > 1;
  return { from: input.from, ballot: input.message.ballot, isDuplicate };
}

function recordDecidedChoice(
  tracker: PaxosTracker,
  entry: ReplicaEntry,
  effect: EffectOf<'decide'>,
): ChosenTwice | null {
  const { replica } = entry;
  const { slot, command } = effect;
  const proposal = proposalOf(tracker, replica, effect);
  const trigger = receivedAcceptanceOf(tracker, entry);
  return recordChoice(tracker, slot, { command, proposal, decidedBy: replica, trigger });
}

function recordDecision(
  { decisions }: PaxosTracker,
  replica: number,
  effect: EffectOf<'decide'>,
): void {
  const { slot, command } = effect;
  const existing = decisions.get(slot);
  if (existing === undefined) decisions.set(slot, [{ replica, command }]);
  else existing.push({ replica, command });
}

function addTo<Value>(all: Map<string, Value[]>, name: string, value: Value): void {
  const existing = all.get(name);
  if (existing === undefined) all.set(name, [value]);
  else existing.push(value);
}

function recordPromise(
  tracker: PaxosTracker,
  replica: number,
  promise: MessageOf<'promise'>,
): void {
  const { ballot, life, fromSlot, accepted } = promise;
  const compactedBelow = tracker.compactedBelow.get(replica) ?? 0;
  const { step } = tracker;
  const sentPromise = { replica, life, ballot, fromSlot, accepted, compactedBelow, step };
  addTo(tracker.promises, ballotName(ballot), sentPromise);
}

/**
 * Records that a candidate received a promise, possibly its own. Promises that arrive after it
 * became leader are ignored.
 */
function recordReceivedPromise(
  tracker: PaxosTracker,
  from: number,
  { ballot, life }: MessageOf<'promise'>,
): void {
  const name = ballotName(ballot);
  const isFrom = (sentPromise: SentPromise): boolean =>
    sentPromise.replica === from && sentPromise.life === life;
  const sentPromise = tracker.promises.get(name)?.find(isFrom);
  if (sentPromise === undefined || tracker.configurationsByBallot.has(name)) return;
  if (tracker.receivedPromises.get(name)?.some(isFrom) !== true)
    addTo(tracker.receivedPromises, name, sentPromise);
}

function recordEffect(
  tracker: PaxosTracker,
  entry: ReplicaEntry,
  effect: ReplicaEntry['effects'][number],
): ChosenTwice | null {
  const { replica } = entry;
  switch (effect.kind) {
    case 'send':
    case 'self': {
      const { message } = effect;
      if (message.kind === 'accept') recordProposals(tracker, message, entry.atMs);
      if (message.kind === 'promise') recordPromise(tracker, replica, message);
      if (message.kind === 'promise' && effect.kind === 'self')
        recordReceivedPromise(tracker, replica, message);
      return message.kind === 'accepted' ? recordAcceptance(tracker, replica, message) : null;
    }
    case 'lead':
      tracker.configurationsByBallot.set(ballotName(effect.ballot), effect.configuration);
      tracker.leaders.set(replica, effect.ballot);
      if (tracker.highestBallot === null || isBelow(tracker.highestBallot, effect.ballot)) {
        tracker.highestBallot = effect.ballot;
      }
      return null;
    case 'follow':
      tracker.leaders.delete(replica);
      return null;
    case 'rewrite':
      for (const record of effect.records) {
        if (record.kind === 'identity') tracker.compactedBelow.set(replica, record.base);
      }
      return null;
    case 'decide':
      recordDecision(tracker, replica, effect);
      return recordDecidedChoice(tracker, entry, effect);
    case 'persist':
    case 'save-snapshot':
    case 'reply':
    case 'timer':
    case 'halt':
    case 'live':
    case 'apply':
    case 'install':
    case 'configure':
    case 'mark':
      return null;
  }
}

/**
 * Records a replica step. Returns the first conflict in which the step chooses a second command for
 * a slot, or null.
 */
export function trackStep(tracker: PaxosTracker, entry: ReplicaEntry): ChosenTwice | null {
  tracker.step++;
  if (entry.input.kind === 'start') tracker.leaders.delete(entry.replica);
  const { input } = entry;
  if (input.kind === 'message' && input.message.kind === 'promise') {
    recordReceivedPromise(tracker, input.from, input.message);
  }
  if (input.kind === 'message' && input.message.kind === 'accepted') {
    const name = deliveryKey(entry);
    tracker.deliveryCounts.set(name, (tracker.deliveryCounts.get(name) ?? 0) + 1);
  }
  let first: ChosenTwice | null = null;
  for (const effect of entry.effects) {
    const conflict = recordEffect(tracker, entry, effect);
    first ??= conflict;
  }
  return first;
}

/**
 * Describes, for each leader at the end of the run, its first proposal for a slot with no chosen
 * command.
 */
export function describeStuckProposals({ leaders, proposals, chosen }: PaxosTracker): string[] {
  return [...leaders].flatMap(([replica, ballot]) => {
    const own = [...proposals.values()].flat().filter((proposal) => {
      return sameBallot(proposal.ballot, ballot) && !chosen.has(proposal.slot);
    });
    const [first] = own.sort((left, right) => left.slot - right.slot);
    if (first === undefined) return [];
    const last = `at ${String(first.sentAtMs)} ms`;
    return [
      `${replicaName(replica)} is still the leader at the end; it last sent its proposal for slot ${String(first.slot)} ${last}`,
    ];
  });
}

/**
 * Returns the number of the last step in which the sender of a promise accepted `slot` before
 * making that promise, or null if there is no such step.
 */
export function lastAcceptanceStep(
  { proposals }: PaxosTracker,
  { replica, life, step }: SentPromise,
  slot: number,
): number | null {
  const all = (proposals.get(slot) ?? []).flatMap(({ acceptances }) => acceptances);
  const own = all.filter(
    (acceptance) => acceptance.replica === replica && acceptance.life === life,
  );
  const steps = own.map((item) => item.step).filter((item) => item < step);
  return steps.length === 0 ? null : Math.max(...steps);
}
