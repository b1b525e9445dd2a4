// Extracts narrative events from a run's trace: client operations, faults and their targets, leader
// changes, applied overrides and notable decisions.

import type { TraceEntry } from '../../../lab/run/outcome.ts';
import type { SentFrame } from '../../testing/type-extensions.ts';
import type { RunRecord } from '../../../lab/run/record.ts';
import type { Terms } from './reads.ts';
import { describeReads } from './reads.ts';
import { operationsByRequest } from './operations-by-request.ts';
import { explainChosenTwice } from './chosen-twice.ts';
import { describeConfiguration, describeDisk } from './cluster-descriptions.ts';
import { describeNotableDecisions } from './decisions.ts';
import { describeFailure } from './failures.ts';
import type { FaultNarrator } from './faults.ts';
import { newFaultNarrator, narrateFault } from './faults.ts';
import { healedMsOf, withHealing } from './healing.ts';
import { HeldMessageNarrator } from './held.ts';
import type { ChosenTwice, PaxosTracker } from './paxos-tracker.ts';
import { describeStuckProposals, newPaxosTracker, trackStep } from './paxos-tracker.ts';
import type { RunEvent, RunOperation } from '../../../lab/narrative/events.ts';
import { processName, replicaName, requestName } from './names.ts';
import type { OverrideNarrator } from './overrides.ts';
import {
  newOverrideNarrator,
  narrateMessageOverrides,
  narrateSyncOverride,
  narrateTimeoutOverride,
  describeUnusedOverrides,
} from './overrides.ts';
import { describeSessionRemovals, describeSnapshotContents } from './sessions.ts';
import { narrateOperatorResponse } from './operator.ts';
import type { Commitments } from './commitments.ts';
import {
  newCommitments,
  describeBrokenPromise,
  recordCommitments,
  describeLostCommitments,
} from './commitments.ts';
import type { EffectOf, ReplicaEntry } from './traces.ts';
import { ballotName } from './traces.ts';

type ClientEntry = TraceEntry & { readonly kind: 'client' };

interface Narrator {
  readonly record: RunRecord;
  readonly events: RunEvent[];
  readonly faults: FaultNarrator;
  readonly held: HeldMessageNarrator;
  readonly overrides: OverrideNarrator;
  /** Descriptions of the notable decisions, keyed by their effect. */
  readonly decisions: ReadonlyMap<object, string>;
  /** All operations, keyed by request name. */
  readonly byRequest: ReadonlyMap<string, RunOperation>;
  /** The operations in flight, keyed by request name. */
  readonly inFlight: Map<string, RunOperation>;
  /** Replicas that have started. */
  readonly started: Set<number>;
  /** Replicas that have installed a snapshot since the healing. */
  readonly lateInstalls: Set<number>;
  /** The sessions whose clients have received confirmation of their registration. */
  readonly registered: Set<number>;
  /** The acceptor generation of each replica. */
  readonly generations: Map<number, number>;
  /** The numbers of the configurations that have already been described. */
  readonly configurations: Set<number>;
  readonly tracker: PaxosTracker;
  readonly commitments: Commitments;
  /** The removals of sessions that have already been described. */
  readonly sessionRemovals: Set<string>;
  readonly terms: Terms;
  /** The grounds for the latest response of an outdated leader to each request. */
  readonly explanations: Map<string, string>;
  /** The conflicting read that completed last, whose response the narrative explains. */
  readonly suspect: RunOperation | undefined;
}

function addEvent(narrator: Narrator, atMs: number, text: string | null, isFailure = false): void {
  if (text !== null) narrator.events.push({ kind: 'other', atMs, text, isFailure });
}

function addClue(narrator: Narrator, atMs: number, text: string): void {
  narrator.events.push({ kind: 'other', atMs, text, isFailure: false, isClue: true });
}

/** Adds detail lines that explain the preceding event. */
function addDetails(narrator: Narrator, atMs: number, texts: readonly string[]): void {
  for (const text of texts) {
    narrator.events.push({ kind: 'other', atMs, text, isFailure: true, isDetail: true });
  }
}

function narrateSentMessages(narrator: Narrator, entry: ReplicaEntry | ClientEntry): void {
  const from = entry.kind === 'replica' ? replicaName(entry.replica) : processName(entry.session);
  const messages = entry.effects.flatMap((effect) => ('message' in effect ? [effect] : []));
  const sent = messages.filter(({ kind }) => kind !== 'self');
  entry.sent.forEach((frame: SentFrame, index) => {
    const message = sent[index]?.message;
    if (message === undefined) return;
    for (const text of narrateMessageOverrides(narrator.overrides, from, frame, message)) {
      addEvent(narrator, entry.atMs, text);
    }
    narrator.held.recordSend({ frame, kind: message.kind, from, sentMs: entry.atMs });
    if (frame.because === 'fault') narrator.faults.linkFaultHits++;
  });
}

function narrateStart(narrator: Narrator, entry: ReplicaEntry): void {
  const { atMs, replica, input } = entry;
  if (input.kind !== 'start') return;
  narrator.faults.leaders.delete(replica);
  const isRestart = narrator.started.has(replica);
  narrator.started.add(replica);
  if (!isRestart) return;
  const reads = narrator.record.scenario.cluster?.settings?.reads;
  const lostCommitments = describeLostCommitments(
    narrator.commitments,
    replica,
    input.disk.records,
    reads,
  );

  const disk =
    describeDisk(input.disk) +
    (lostCommitments === null ? '' : `, which has no record of ${lostCommitments}`);
  const restartText = `${replicaName(replica)} restarts ${disk}`;
  if (lostCommitments === null) addEvent(narrator, atMs, restartText);
  else addClue(narrator, atMs, restartText);
}

function narrateGeneration(
  narrator: Narrator,
  atMs: number,
  replica: number,
  generation: number,
): void {
  const before = narrator.generations.get(replica);
  narrator.generations.set(replica, generation);
  if (before === undefined || before === generation) return;
  const name = replicaName(replica);
  addEvent(
    narrator,
    atMs,
    `${name} can no longer guarantee its earlier votes and starts acceptor generation ${String(generation)}`,
  );
}

function narrateConfiguration(
  narrator: Narrator,
  entry: ReplicaEntry,
  { configuration }: EffectOf<'configure'>,
): void {
  const { number } = configuration;
  if (number === 0 || narrator.configurations.has(number)) return;
  narrator.configurations.add(number);
  const description = describeConfiguration(configuration);
  addEvent(narrator, entry.atMs, `configuration ${String(number)}: ${description}`);
}

function narrateWrite(narrator: Narrator, atMs: number, replica: number): void {
  const { overrides, faults } = narrator;
  // A failed write is never synced, so it does not count as a disk sync.
  if ((faults.fullDisks.get(replica) ?? 0) === 0)
    addEvent(narrator, atMs, narrateSyncOverride(overrides, replica));
}

/** During the writes that accompany an operator's actions, a non-voter may install many snapshots. */
function isRepeatedInstall(
  { record, lateInstalls }: Narrator,
  { atMs, replica }: ReplicaEntry,
): boolean {
  if (record.scenario.operatorProgress === undefined || atMs <= healedMsOf(record)) return false;
  const isRepeated = lateInstalls.has(replica);
  lateInstalls.add(replica);
  return isRepeated;
}

function narrateEffect(
  narrator: Narrator,
  entry: ReplicaEntry,
  effect: ReplicaEntry['effects'][number],
): void {
  const { atMs, replica } = entry;
  const name = replicaName(replica);
  const { leaders } = narrator.faults;
  switch (effect.kind) {
    case 'lead':
      leaders.set(replica, effect.ballot.round);
      return addEvent(
        narrator,
        atMs,
        `${name} becomes leader with ballot ${ballotName(effect.ballot)}`,
      );
    case 'follow':
      return leaders.delete(replica)
        ? addEvent(narrator, atMs, `${name} no longer leads`)
        : undefined;
    case 'decide':
      return addEvent(narrator, atMs, narrator.decisions.get(effect) ?? null);
    case 'persist':
    case 'rewrite':
    case 'save-snapshot':
      return narrateWrite(narrator, atMs, replica);
    case 'timer':
      if (effect.timer === 'election')
        addEvent(narrator, atMs, narrateTimeoutOverride(narrator.overrides, replica));
      return;
    case 'live':
      return narrateGeneration(narrator, atMs, replica, effect.life);
    case 'configure':
      return narrateConfiguration(narrator, entry, effect);
    case 'install': {
      if (entry.input.kind === 'start' || isRepeatedInstall(narrator, entry)) return;
      const description =
        effect.slot === 0
          ? 'the state before the first slot'
          : `a snapshot of the slots below ${String(effect.slot)}, with ${describeSnapshotContents(entry) ?? 'nothing'}`;
      return addEvent(narrator, atMs, `${name} installs ${description}`);
    }
    case 'halt':
      return addEvent(narrator, atMs, `${name} halts: ${effect.reason}`);
    case 'send':
    case 'reply':
    case 'self':
    case 'apply':
    case 'mark':
  }
}

function narrateReplica(narrator: Narrator, entry: ReplicaEntry): void {
  narrateStart(narrator, entry);
  addEvent(narrator, entry.atMs, narrateOperatorResponse(narrator.faults, entry));
  for (const effect of entry.effects) narrateEffect(narrator, entry, effect);
  narrateSentMessages(narrator, entry);
}

/**
 * Returns the operation that a client timer belongs to. Session registration (request 0) is not an
 * operation, so its timer is attributed to the session's first pending operation.
 */
function operationForTimer(
  narrator: Narrator,
  session: number,
  request: number,
): RunOperation | undefined {
  if (request > 0) return narrator.inFlight.get(requestName(session, request));
  const sessionPrefix = requestName(session, 0).slice(0, -1);
  for (const [name, operation] of narrator.inFlight)
    if (name.startsWith(sessionPrefix)) return operation;
  return undefined;
}

function narrateClientInput(narrator: Narrator, entry: ClientEntry): void {
  const { atMs, session, input, effects } = entry;
  const sent = effects.find(({ kind }) => kind === 'send');
  const to = sent?.kind === 'send' ? sent.to : null;
  if (input.kind === 'invoke') {
    const name = requestName(session, input.request);
    const operation = narrator.byRequest.get(name);
    // Liveness probes, which are sent after all faults have healed, are not part of the history.
    if (operation === undefined) return;
    narrator.inFlight.set(name, operation);
    const isFollowerRead = operation.input.kind === 'get' && input.read === 'here';
    narrator.events.push({ kind: 'ask', atMs, operation, to, isFollowerRead });
  } else if (input.kind === 'timer' && to !== null) {
    const operation = operationForTimer(narrator, session, input.request);
    if (operation !== undefined) narrator.events.push({ kind: 'again', atMs, operation, to });
  }
}

function narrateClient(narrator: Narrator, entry: ClientEntry): void {
  const { atMs, session, input, effects } = entry;
  narrateClientInput(narrator, entry);
  narrateSentMessages(narrator, entry);
  const by = input.kind === 'message' ? input.from : null;
  if (input.kind === 'message' && input.message.kind === 'registered') {
    narrator.registered.add(session);
  }
  for (const effect of effects) {
    if (effect.kind !== 'complete') continue;
    const name = requestName(session, effect.request);
    const operation = narrator.inFlight.get(name);
    if (operation === undefined) continue;
    const sessionFlag = narrator.registered.has(session) ? {} : { hasNoSession: true as const };
    narrator.events.push({ kind: 'end', atMs, operation, by, ...sessionFlag });
    const explanation = narrator.explanations.get(name);
    if (explanation !== undefined && operation === narrator.suspect)
      addDetails(narrator, atMs, [explanation]);
    narrator.inFlight.delete(name);
  }
}

function narrateFailures(
  narrator: Narrator,
  entry: ReplicaEntry,
  conflict: ChosenTwice | null,
  brokenPromise: string | null,
): void {
  for (const failure of narrator.record.failures) {
    if (failure.kind !== 'invariant' || failure.step !== entry.step) continue;
    addEvent(narrator, entry.atMs, describeFailure(failure, conflict, brokenPromise), true);
    if (failure.id !== 'chosen-once' || conflict === null) continue;
    const { tracker, byRequest } = narrator;
    addDetails(narrator, entry.atMs, explainChosenTwice(tracker, conflict, byRequest, entry));
  }
}

/** Narrates a replica step: first its effects, then any invariants it violated. */
function narrateReplicaStep(narrator: Narrator, entry: ReplicaEntry): void {
  const { tracker, commitments, terms, sessionRemovals, explanations } = narrator;
  const conflict = trackStep(tracker, entry);
  const brokenPromise = describeBrokenPromise(commitments, entry);
  for (const [name, text] of describeReads(terms, entry, tracker.highestBallot))
    explanations.set(name, text);
  narrateReplica(narrator, entry);
  for (const text of describeSessionRemovals(sessionRemovals, entry))
    addEvent(narrator, entry.atMs, text);
  recordCommitments(commitments, entry);
  narrateFailures(narrator, entry, conflict, brokenPromise);
}

function narrateEntry(narrator: Narrator, entry: TraceEntry): void {
  if ('input' in entry)
    addEvent(narrator, entry.atMs, narrator.held.narrateDelivery(entry.frame, entry.atMs));
  switch (entry.kind) {
    case 'replica':
      return narrateReplicaStep(narrator, entry);
    case 'client':
      return narrateClient(narrator, entry);
    case 'fault': {
      const { atMs, phase } = entry;
      const text = narrateFault(narrator.faults, entry);
      if (text === null || phase === 'end') return addEvent(narrator, atMs, text);
      narrator.events.push({ kind: 'other', atMs, text, isFailure: false, isFault: true });
      return;
    }
    case 'lost':
      if (entry.because === 'partition') narrator.faults.partitionLosses++;
  }
}

function lastReadOf(core: readonly RunOperation[]): RunOperation | undefined {
  const reads = core.filter(({ input }) => input.kind === 'get');
  const end = ({ completeIndex }: RunOperation): number => completeIndex ?? -1;
  return reads.sort((left, right) => end(right) - end(left))[0];
}

/**
 * Returns the events of a traced run in chronological order. `core` contains the conflicting
 * operations.
 */
export function eventsFromTrace(
  record: RunRecord,
  trace: readonly TraceEntry[],
  operations: readonly RunOperation[],
  core: readonly RunOperation[],
): RunEvent[] {
  const byRequest = operationsByRequest(trace, operations);
  const narrator: Narrator = {
    record,
    events: [],
    faults: newFaultNarrator(record.scenario),
    held: new HeldMessageNarrator(),
    overrides: newOverrideNarrator(record.scenario.overrides),
    decisions: describeNotableDecisions(trace, byRequest),
    byRequest,
    inFlight: new Map(),
    started: new Set(),
    lateInstalls: new Set(),
    registered: new Set(),
    generations: new Map(),
    configurations: new Set(),
    tracker: newPaxosTracker(),
    commitments: newCommitments(),
    sessionRemovals: new Set(),
    terms: new Map(),
    explanations: new Map(),
    suspect: lastReadOf(core),
  };
  for (const entry of trace) narrateEntry(narrator, entry);
  for (const failure of record.failures) {
    if (failure.kind === 'invariant') continue;
    if (failure.kind === 'liveness') {
      // Split the failure message at the first colon or ", although", so that a long message takes
      // two lines.
      const [description = '', ...rest] = failure.detail.split(/(?::|,(?= although)) (.*)/s, 2);
      const explanations = describeStuckProposals(narrator.tracker);
      addEvent(narrator, failure.atMs, description, true);
      addDetails(narrator, failure.atMs, [...rest, ...explanations]);
    } else addEvent(narrator, failure.atMs, describeFailure(failure, null, null), true);
  }
  const endMs = trace.at(-1)?.atMs ?? 0;
  for (const text of describeUnusedOverrides(narrator.overrides)) addEvent(narrator, endMs, text);
  return withHealing(record, narrator.events);
}
