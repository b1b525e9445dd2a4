// A minimal in-process cluster with instant disks and in-order message delivery. Use it instead of
// the simulator for tests that need very large values, or that drop, alter or construct individual
// messages.

import { encodePart } from '../../../src/kvpaxos/runtime/frame-parts.ts';
import { firstConfiguration } from '../../../src/kvpaxos/protocol/configuration.ts';
import type { ReplicaId } from '../../../src/kvpaxos/protocol/ids.ts';
import { clientId, replicaId, slotAt } from '../../../src/kvpaxos/protocol/ids.ts';
import type {
  ClientMessage,
  ClientReply,
  PeerMessage,
} from '../../../src/kvpaxos/protocol/message.ts';
import type { Settings } from '../../../src/kvpaxos/protocol/settings.ts';
import { DEFAULT_SETTINGS } from '../../../src/kvpaxos/protocol/settings.ts';
import { CORRECT_RULES } from '../../../src/kvpaxos/paxos/rules.ts';
import { initialRecords, initialSnapshot } from '../../../src/kvpaxos/replica/bootstrap.ts';
import type { Invariants } from '../../../src/kvpaxos/replica/invariants.ts';
import {
  newInvariants,
  observeStep,
  observeStart,
} from '../../../src/kvpaxos/replica/invariants.ts';
import type { Effect, Input } from '../../../src/kvpaxos/replica/io.ts';
import type { CoveragePoint } from '../../../src/kvpaxos/replica/coverage-points.ts';
import type { Replica } from '../../../src/kvpaxos/replica/replica.ts';
import { evidenceOf } from '../../../src/kvpaxos/replica/evidence.ts';
import { newReplica } from '../../../src/kvpaxos/replica/replica.ts';
import { step } from '../../../src/kvpaxos/replica/step.ts';
import type { Format } from '../../../src/kvpaxos/protocol/configuration.ts';
import { liveRecords } from '../../../src/kvpaxos/paxos/acceptor.ts';
import type { ChosenRange } from '../../../src/kvpaxos/protocol/record.ts';
import { ChosenRangeTracker } from '../../../src/kvpaxos/runtime/decisions.ts';

export interface Envelope {
  readonly from: ReplicaId;
  readonly to: ReplicaId;
  readonly message: PeerMessage;
}

export interface SmallCluster {
  readonly replicas: Replica[];
  readonly invariants: Invariants;
  readonly inFlight: Envelope[];
  /**
   * Intercepts each message before delivery. Returns the message to deliver, or null to drop it.
   */
  route: (envelope: Envelope) => Envelope | null;
  readonly replies: ClientReply[];
  readonly coveragePoints: Set<CoveragePoint>;
  /** The largest encoded size so far of each message kind, in bytes. */
  readonly maxMessageBytes: Map<PeerMessage['kind'], number>;
  nowMs: number;
}

export const deliverAll = (envelope: Envelope): Envelope => envelope;

/** Returns a route that drops all messages to and from the given replicas. */
export const isolate =
  (...isolatedReplicas: readonly number[]) =>
  (envelope: Envelope): Envelope | null =>
    isolatedReplicas.includes(envelope.from) || isolatedReplicas.includes(envelope.to)
      ? null
      : envelope;

function recordMessageSize({ maxMessageBytes: longest }: SmallCluster, message: PeerMessage): void {
  const { length } = encodePart(message, 1);
  longest.set(message.kind, Math.max(longest.get(message.kind) ?? 0, length));
}

/** Performs an effect, and returns the inputs that it immediately causes for the same replica. */
function perform(cluster: SmallCluster, { id }: Replica, effect: Effect): Input[] {
  if (effect.kind === 'persist') return [{ kind: 'durable', upTo: effect.upTo }];
  if (effect.kind === 'save-snapshot') {
    return [{ kind: 'snapshot-durable', slot: effect.snapshot.header.slot }];
  }
  if (effect.kind === 'timer' && effect.timer === 'snapshot') {
    return [{ kind: 'timer', timer: 'snapshot' }];
  }
  if (effect.kind === 'send') {
    recordMessageSize(cluster, effect.message);
    cluster.inFlight.push({ from: id, to: effect.to, message: effect.message });
  }
  if (effect.kind === 'reply') cluster.replies.push(effect.message);
  if (effect.kind === 'mark') cluster.coveragePoints.add(effect.mark);
  return [];
}

/**
 * Steps a replica with an input and the resulting disk events. Throws if an invariant is violated.
 */
export function feed(cluster: SmallCluster, replicaIndex: number, input: Input): void {
  const replica = replicaOf(cluster, replicaIndex);
  const inputs = [input];
  for (let next = inputs.shift(); next !== undefined; next = inputs.shift()) {
    const effects = step(replica, next, cluster.nowMs);
    const violation = observeStep(cluster.invariants, replica.id, effects);
    if (violation !== null) throw new Error(`${violation.id}: ${violation.detail}`);
    for (const effect of effects) inputs.push(...perform(cluster, replica, effect));
  }
}

export function replicaOf(cluster: SmallCluster, replicaIndex: number): Replica {
  const replica = cluster.replicas[replicaIndex];
  if (replica === undefined) throw new Error(`Unknown replica ${String(replicaIndex)}`);
  return replica;
}

/** Delivers messages until none are in flight. */
export function settle(cluster: SmallCluster): void {
  for (let next = cluster.inFlight.shift(); next !== undefined; next = cluster.inFlight.shift()) {
    const envelope = cluster.route(next);
    if (envelope === null) continue;
    const { from, to, message } = envelope;
    feed(cluster, to, { kind: 'message', from, message });
  }
}

/**
 * Advances the clock by the timer's period, fires the timer and delivers all resulting messages.
 */
export function fireTimer(
  cluster: SmallCluster,
  replicaIndex: number,
  timer: 'election' | 'heartbeat',
): void {
  const { settings } = replicaOf(cluster, replicaIndex);
  cluster.nowMs += timer === 'election' ? settings.electionMs : settings.heartbeatMs;
  feed(cluster, replicaIndex, { kind: 'timer', timer });
  settle(cluster);
}

/** Sends a client message to a replica and delivers all resulting messages. */
export function sendRequest(
  cluster: SmallCluster,
  replicaIndex: number,
  message: ClientMessage,
): void {
  feed(cluster, replicaIndex, { kind: 'client', message });
  settle(cluster);
}

/** Starts or restarts a replica with an empty disk, as a new acceptor generation. */
export function startEmpty(cluster: SmallCluster, replicaIndex: number, freshLife: number): void {
  const { id, peers, rules, settings, requestedSettings } = replicaOf(cluster, replicaIndex);
  cluster.replicas[replicaIndex] = newReplica(id, peers, rules, {
    ...settings,
    ...requestedSettings,
  });
  observeStart(cluster.invariants, id);
  const disk = { records: [], snapshot: null, compactedTo: slotAt(0), isDoubtful: false };
  feed(cluster, replicaIndex, { kind: 'start', disk, freshLife });
}

/** Returns the range of chosen slots that a host would save once all writes are durable. */
export function durableChosenRange(
  cluster: SmallCluster,
  replicaIndex: number,
): ChosenRange | null {
  const tracker = new ChosenRangeTracker(replicaOf(cluster, replicaIndex));
  tracker.advance();
  return tracker.advance();
}

/** Restarts a replica from its disk, optionally with other settings or without a checkpoint. */
export function restart(
  cluster: SmallCluster,
  replicaIndex: number,
  changed: Partial<Settings> = {},
  chosen = durableChosenRange(cluster, replicaIndex),
): void {
  const { id, peers, rules, settings, requestedSettings, acceptor, snapshot, life } = replicaOf(
    cluster,
    replicaIndex,
  );
  const identity = { kind: 'identity', replica: id, life, base: acceptor.base } as const;
  const disk = {
    records: [identity, ...liveRecords(acceptor)],
    snapshot,
    compactedTo: slotAt(0),
    isDoubtful: false,
    ...evidenceOf(replicaOf(cluster, replicaIndex)),
    ...(chosen === null ? {} : { chosen }),
  };
  cluster.replicas[replicaIndex] = newReplica(id, peers, rules, {
    ...settings,
    ...requestedSettings,
    ...changed,
  });
  observeStart(cluster.invariants, id);
  feed(cluster, replicaIndex, { kind: 'start', disk, freshLife: 5 });
}

interface ClusterOptions {
  /** The number of non-voting members. Their IDs follow those of the voters. */
  readonly spares?: number;
  readonly settings?: Partial<Settings>;
  /** The newest format that the replicas support. */
  readonly format?: Format;
  readonly namesAfter?: number;
}

const replicaIds = (count: number): ReplicaId[] =>
  Array.from({ length: count }, (_, id) => replicaId(id));

function startVoter(
  cluster: SmallCluster,
  id: ReplicaId,
  voters: number,
  options: ClusterOptions,
): void {
  const settings = { ...DEFAULT_SETTINGS, ...options.settings };
  const snapshot = initialSnapshot(
    firstConfiguration(replicaIds(voters), undefined, options.format, settings),
  );
  const records = initialRecords(id);
  const disk = { records, snapshot, compactedTo: slotAt(0), isDoubtful: false };
  const { namesAfter } = options;
  const fields = namesAfter === undefined ? {} : { namesAfter };
  feed(cluster, id, { kind: 'start', disk, freshLife: 1, ...fields });
}

/** Starts a cluster that has no leader yet. */
export function smallCluster(voters: number, options: ClusterOptions = {}): SmallCluster {
  const allReplicas = replicaIds(voters + (options.spares ?? 0));
  const settings = { ...DEFAULT_SETTINGS, ...options.settings };
  const cluster: SmallCluster = {
    replicas: allReplicas.map((id) =>
      newReplica(id, allReplicas, CORRECT_RULES, settings, options.format),
    ),
    invariants: newInvariants(allReplicas.length),
    inFlight: [],
    route: deliverAll,
    replies: [],
    coveragePoints: new Set(),
    maxMessageBytes: new Map(),
    nowMs: 0,
  };
  for (const id of allReplicas) {
    if (id < voters) startVoter(cluster, id, voters, options);
    else startEmpty(cluster, id, 1);
  }
  return cluster;
}

/** A client that sends sequential writes to one replica. */
export interface Writer {
  readonly write: (operation: Extract<ClientMessage, { kind: 'request' }>['operation']) => void;
}

/**
 * Registers a client with the leader. If `acknowledges` is false, the client never acknowledges
 * results.
 */
export function newWriter(
  cluster: SmallCluster,
  replicaIndex: number,
  acknowledges: boolean,
  clientNumber = 1,
): Writer {
  const client = clientId(clientNumber);
  sendRequest(cluster, replicaIndex, { kind: 'register', client, request: 0 });
  const registered = cluster.replies.findLast((reply) => reply.kind === 'registered');
  if (registered?.kind !== 'registered')
    throw new Error('The client registration received no response');
  const { session } = registered;
  let sequence = 0;
  return {
    write: (operation) => {
      const acknowledged = acknowledges ? sequence : 0;
      const request = ++sequence;
      const fields = { client, session, request, sequence, acknowledged } as const;
      sendRequest(cluster, replicaIndex, { kind: 'request', ...fields, operation });
    },
  };
}
