// A node in the explorer: one replica with its disk, clock and recorded observations. This module
// acts as the replica's host. Node states are immutable, so applying an event returns a new state.

import { assert } from '../../src/base/assert.ts';
import { NO_BALLOT } from '../../src/kvpaxos/protocol/ballot.ts';
import type { ReplicaId, Slot } from '../../src/kvpaxos/protocol/ids.ts';
import { slotAt } from '../../src/kvpaxos/protocol/ids.ts';
import type {
  ClientMessage,
  ClientReply,
  PeerMessage,
} from '../../src/kvpaxos/protocol/message.ts';
import type { RecoveredRecord } from '../../src/kvpaxos/protocol/record.ts';
import type { ClusterSettings } from '../../src/kvpaxos/protocol/cluster-settings.ts';
import { clusterSettingsOf } from '../../src/kvpaxos/protocol/cluster-settings.ts';
import type { Settings } from '../../src/kvpaxos/protocol/settings.ts';
import type { Snapshot } from '../../src/kvpaxos/protocol/snapshot.ts';
import type { Invariants } from '../../src/kvpaxos/replica/invariants.ts';
import { newInvariants, observeStep, observeStart } from '../../src/kvpaxos/replica/invariants.ts';
import type { Effect, Input } from '../../src/kvpaxos/replica/io.ts';
import type { Replica } from '../../src/kvpaxos/replica/replica.ts';
import { newReplica } from '../../src/kvpaxos/replica/replica.ts';
import { step } from '../../src/kvpaxos/replica/step.ts';
import type { Rules } from '../../src/kvpaxos/paxos/rules.ts';
import type { ExplorerViolation, Observation } from './observations.ts';
import { observationsOf } from './observations.ts';
import { canonicalDisk, serializeReplica } from './canonical-state.ts';
import { deepCopy, canonicalText } from './plain-data.ts';

/** The node settings that stay constant during an exploration. */
export interface NodeConfig {
  /** Every replica, voting or not. */
  readonly replicas: readonly ReplicaId[];
  readonly rules: Rules;
  readonly settings: Settings;
  readonly tickMs: number;
  readonly clocks: 'free' | 'together';
  readonly disks: 'at once' | 'later';
  readonly mute: readonly PeerMessage['kind'][];
}

type Write = Effect & { readonly kind: 'persist' | 'rewrite' };

export interface NodeState {
  readonly replica: Replica;
  readonly nowMs: number;
  /** The records synced to disk. `queue` holds the writes that are not synced yet. */
  readonly records: readonly RecoveredRecord[];
  readonly queue: readonly Write[];
  readonly snapshot: Snapshot | null;
  /** The number of times that the replica has started. */
  readonly starts: number;
  /** The monitor's state for single-replica invariants, which depend on the order of steps. */
  readonly watched: Invariants['watched'][number];
  /**
   * The effects of this replica that cluster-wide invariants depend on, such as proposals and
   * acceptances, keyed by their serialized form.
   */
  readonly observations: ReadonlyMap<string, Observation>;
}

/** The data that a crash destroys in addition to unsynced writes. */
export type DiskLoss = 'nothing' | 'everything' | { readonly slot: Slot };

export type Stimulus =
  | { readonly kind: 'message'; readonly from: ReplicaId; readonly message: PeerMessage }
  | { readonly kind: 'client'; readonly message: ClientMessage }
  | { readonly kind: 'election' | 'heartbeat' | 'tick' | 'sync' }
  | { readonly kind: 'crash'; readonly loss: DiskLoss };

export interface StepResult {
  readonly node: NodeState;
  readonly sent: readonly { readonly to: ReplicaId; readonly message: PeerMessage }[];
  readonly replies: readonly ClientReply[];
  readonly violations: readonly ExplorerViolation[];
  /** The effects to show when a path is printed. */
  readonly notes: readonly Effect[];
}

/** A mutable copy of a node state, used while an event is applied. */
type Draft = { -readonly [Key in keyof NodeState]: NodeState[Key] } & {
  readonly config: NodeConfig;
  readonly observer: Invariants;
  readonly inputs: Input[];
  readonly sent: { readonly to: ReplicaId; readonly message: PeerMessage }[];
  readonly replies: ClientReply[];
  readonly violations: ExplorerViolation[];
  readonly notes: Effect[];
};

function copyReplica(replica: Replica): Replica {
  const { rules, settings, snapshot } = replica;
  // The rules, settings and snapshot are immutable, so the copy shares them.
  const copy = deepCopy({ ...replica, rules: null, settings: null, snapshot: null });
  return Object.assign(copy as object, { rules, settings, snapshot }) as Replica;
}

function draftOf(config: NodeConfig, node: NodeState): Draft {
  const observer = newInvariants(config.replicas.length);
  const watched = deepCopy(node.watched);
  observer.watched[node.replica.id] = watched;
  const replica = copyReplica(node.replica);
  const emptyFields = { inputs: [], sent: [], replies: [], violations: [], notes: [] };
  return { config, observer, ...node, replica, watched, ...emptyFields };
}

function handleEffect(draft: Draft, effect: Effect): void {
  switch (effect.kind) {
    case 'persist':
    case 'rewrite':
      draft.queue = [...draft.queue, effect];
      return;
    case 'save-snapshot':
      draft.snapshot = effect.snapshot;
      draft.inputs.push({ kind: 'snapshot-durable', slot: effect.snapshot.header.slot });
      return;
    case 'send':
      if (!draft.config.mute.includes(effect.message.kind))
        draft.sent.push({ ...effect, message: withoutDigest(effect.message) });
      return;
    case 'reply':
      draft.replies.push(effect.message);
      draft.notes.push(effect);
      return;
    case 'timer':
      // Fire the snapshot timer immediately, so that the whole snapshot is taken in one step from
      // an unchanging store.
      if (effect.timer === 'snapshot') draft.inputs.push({ kind: 'timer', timer: 'snapshot' });
      return;
    case 'lead':
    case 'decide':
    case 'install':
    case 'configure':
      draft.notes.push(effect);
      return;
    case 'self':
    case 'live':
    case 'follow':
    case 'apply':
    case 'halt':
    case 'mark':
  }
}

function recordObservations(draft: Draft, effects: readonly Effect[]): void {
  const observations = effects
    .flatMap(observationsOf)
    .filter((observation) => !draft.observations.has(canonicalText(observation)));
  if (observations.length === 0) return;
  draft.observations = new Map([
    ...draft.observations,
    ...observations.map((observation) => [canonicalText(observation), observation] as const),
  ]);
}

/** Syncs the oldest queued write to the disk. */
function sync(draft: Draft): void {
  const [write, ...later] = draft.queue;
  if (write === undefined) return;
  draft.queue = later;
  if (write.kind === 'rewrite') {
    draft.records = write.records;
    return;
  }
  draft.records = [...draft.records, ...write.records];
  draft.inputs.push({ kind: 'durable', upTo: write.upTo });
}

/** A state digest affects no decision, so messages that differ only in it are equivalent. */
function withoutDigest(message: PeerMessage): PeerMessage {
  if (message.kind !== 'heartbeat') return message;
  const { state: _, ...rest } = message;
  return rest;
}

function drain(draft: Draft): void {
  for (let next = draft.inputs.shift(); next !== undefined; next = draft.inputs.shift()) {
    // Digests are not explored, so every snapshot counts as confirmed.
    draft.replica.agreedUpTo = slotAt(Number.MAX_SAFE_INTEGER);
    const effects = step(draft.replica, next, draft.nowMs);
    const violation = observeStep(draft.observer, draft.replica.id, effects);
    if (violation !== null)
      draft.violations.push({ id: violation.id, detail: describeViolation(violation) });
    recordObservations(draft, effects);
    for (const effect of effects) handleEffect(draft, effect);
    while (draft.config.disks === 'at once' && draft.queue.length > 0) sync(draft);
  }
  assert(draft.replica.pendingSnapshot === null, 'a snapshot must finish within one step');
}

function perform(draft: Draft, input: Input): void {
  draft.inputs.push(input);
  drain(draft);
}

const describeViolation = ({
  replica,
  detail,
}: {
  readonly replica: ReplicaId;
  readonly detail: string;
}) => `r${String(replica)} ${detail}`;

/** Keeps a lease of a few ticks, which `clusterSettingsOf` rounds up to a millisecond. */
export const exactSettings = ({ settings }: NodeConfig): ClusterSettings => ({
  ...clusterSettingsOf(settings),
  leaseMs: settings.leaseMs,
});

function start(draft: Draft, isDoubtful: boolean): void {
  const { config, records, snapshot } = draft;
  const { id } = draft.replica;
  draft.replica = newReplica(id, config.replicas, config.rules, config.settings);
  Object.assign(draft.replica, { requestedSettings: exactSettings(config) });
  draft.starts++;
  observeStart(draft.observer, id);
  const bases = records.map((record) => (record.kind === 'identity' ? record.base : 0));
  const compactedTo = slotAt(bases.at(-1) ?? 0);
  const disk = { records, snapshot, compactedTo, isDoubtful };
  perform(draft, { kind: 'start', disk, freshLife: draft.starts });
}

/** Returns the records with the last acceptance for `slot` marked as lost to corruption. */
function corruptAcceptance(records: readonly RecoveredRecord[], slot: Slot): RecoveredRecord[] {
  const lastIndex = records.findLastIndex(
    (record) => record.kind === 'acceptance' && record.slot === slot,
  );
  return records.map((record, index) =>
    index === lastIndex && record.kind === 'acceptance'
      ? { kind: 'lost-acceptance', slot, ballot: record.ballot }
      : record,
  );
}

function crash(draft: Draft, loss: DiskLoss): void {
  draft.queue = [];
  if (loss === 'everything') Object.assign(draft, { records: [], snapshot: null });
  else if (loss !== 'nothing') draft.records = corruptAcceptance(draft.records, loss.slot);
  start(draft, loss === 'everything');
}

/** With independent clocks, advances this node's clock far enough for an election to start. */
function advanceClock(draft: Draft): void {
  if (draft.config.clocks === 'free') draft.nowMs += draft.config.tickMs;
}

function applyStimulus(draft: Draft, stimulus: Stimulus): void {
  switch (stimulus.kind) {
    case 'message':
      if (stimulus.message.kind === 'canvass') advanceClock(draft);
      perform(draft, stimulus);
      return;
    case 'client':
      perform(draft, stimulus);
      return;
    case 'election':
      advanceClock(draft);
      perform(draft, { kind: 'timer', timer: 'election' });
      return;
    case 'heartbeat':
      perform(draft, { kind: 'timer', timer: 'heartbeat' });
      return;
    case 'tick':
      draft.nowMs += draft.config.tickMs;
      return;
    case 'sync':
      sync(draft);
      drain(draft);
      return;
    case 'crash':
      crash(draft, stimulus.loss);
  }
}

function toStepResult(draft: Draft): StepResult {
  const { replica, nowMs, records, queue, snapshot, starts, watched, observations } = draft;
  const node = { replica, nowMs, records, queue, snapshot, starts, watched, observations };
  const { sent, replies, violations, notes } = draft;
  return { node, sent, replies, violations, notes };
}

/**
 * Applies one input, such as a message or a crash, to a node. An exception in replica code is
 * reported as a violation.
 */
export function stepNode(config: NodeConfig, node: NodeState, stimulus: Stimulus): StepResult {
  const draft = draftOf(config, node);
  try {
    applyStimulus(draft, stimulus);
  } catch (error) {
    const detail = error instanceof Error ? error.message : String(error);
    draft.violations.push({ id: 'crash', detail: `r${String(node.replica.id)} threw: ${detail}` });
  }
  return toStepResult(draft);
}

/** Creates a node and starts its replica for the first time from the given disk contents. */
export function newNode(
  config: NodeConfig,
  id: ReplicaId,
  records: readonly RecoveredRecord[],
  snapshot: Snapshot | null,
): StepResult {
  const replica = newReplica(id, config.replicas, config.rules, config.settings);
  const watched = { life: 0, promised: NO_BALLOT, decided: [], firstUndecided: 0, nextToApply: 0 };
  const emptyFields = { nowMs: 0, queue: [], starts: 0, observations: new Map() };
  const draft = draftOf(config, { replica, records, snapshot, watched, ...emptyFields });
  start(draft, false);
  return toStepResult(draft);
}

/** Returns the slots whose acceptance records a crash can corrupt. */
export function corruptibleSlots({ records }: NodeState): Slot[] {
  const slots = records.flatMap((record) => (record.kind === 'acceptance' ? [record.slot] : []));
  return [...new Set(slots)].sort((left, right) => left - right);
}

/**
 * Serializes a node state. Nodes with the same text behave identically and have the same
 * observations.
 */
export function serializeNode(config: NodeConfig, node: NodeState): string {
  const { replica, nowMs, records, queue, snapshot, starts, watched, observations } = node;
  const clock = { nowMs, tickMs: config.tickMs };
  const { life, promised, firstUndecided, nextToApply, decided } = watched;
  const decidedAfterGap = decided.flatMap((isDecided, slot) =>
    isDecided && slot >= firstUndecided ? [slot] : [],
  );
  return [
    replica.id,
    // Commands carry the time in whole milliseconds, so only the integer part of the clock matters.
    Math.floor(nowMs),
    serializeReplica(replica, clock),
    canonicalText(canonicalDisk(records, snapshot)),
    canonicalText(queue.map(({ records: written }) => written)),
    starts,
    canonicalText([life, promised, firstUndecided, nextToApply, decidedAfterGap]),
    [...observations.keys()].sort().join(),
  ].join('\n');
}
