// The cluster that a transcript (a test script with its expected output) controls: replicas,
// simulated disks, in-flight messages and a clock. It advances only on script commands, and every
// step appends its description to `output`.

import { assert } from '../../../src/base/assert.ts';
import type { Configuration } from '../../../src/kvpaxos/protocol/configuration.ts';
import type { ClientMessage, PeerMessage } from '../../../src/kvpaxos/protocol/message.ts';
import type { Settings } from '../../../src/kvpaxos/protocol/settings.ts';
import { replicaId } from '../../../src/kvpaxos/protocol/ids.ts';
import type { Invariants } from '../../../src/kvpaxos/replica/invariants.ts';
import {
  newInvariants,
  observeStep,
  observeStart,
} from '../../../src/kvpaxos/replica/invariants.ts';
import type { Effect, Input, TimerName } from '../../../src/kvpaxos/replica/io.ts';
import type { Format } from '../../../src/kvpaxos/protocol/configuration.ts';
import type { CoveragePoint } from '../../../src/kvpaxos/replica/coverage-points.ts';
import type { Replica } from '../../../src/kvpaxos/replica/replica.ts';
import { newReplica } from '../../../src/kvpaxos/replica/replica.ts';
import { step } from '../../../src/kvpaxos/replica/step.ts';
import { CORRECT_RULES } from '../../../src/kvpaxos/paxos/rules.ts';
import type { DiskEvent } from '../../../src/kvpaxos/storage/disk.ts';
import { describeRecoveryFinding } from '../../../src/kvpaxos/storage/finding.ts';
import type { CrashOutcome, SimulatedDisk } from '../../../src/kvpaxos/storage/simulated.ts';
import {
  complete,
  crash,
  fail,
  recover,
  submitWrite,
  unsyncedWrites,
} from '../../../src/kvpaxos/storage/simulated.ts';
import { showEffect, showMessage, showRecords, showReplica } from './format.ts';

export interface Actor {
  readonly id: number;
  /** Null while the replica is down. */
  replica: Replica | null;
  incarnation: number;
  disk: SimulatedDisk;
  /** If true, writes are synced immediately and omitted from the transcript. */
  hasInstantDisk: boolean;
  diskFails: boolean;
  software: Format;
  /** The earliest time at which each pending timer can fire. */
  readonly timers: Map<TimerName, number>;
}

export interface Envelope {
  readonly from: number;
  readonly to: number;
  readonly message: PeerMessage;
}

export interface ClientState {
  session: number | null;
  requests: number;
  sequence: number;
  acknowledged: number;
  readonly sentRequests: Map<number, ClientMessage>;
  readonly completedSequences: Set<number>;
}

export interface ScriptedCluster {
  nowMs: number;
  readonly settings: Settings;
  readonly initialConfiguration: Configuration;
  readonly actors: readonly Actor[];
  inFlight: Envelope[];
  /** Links that drop all messages, in the form `from>to`. */
  readonly blockedLinks: Set<string>;
  readonly clients: Map<number, ClientState>;
  readonly invariants: Invariants;
  readonly coveragePoints: Set<CoveragePoint>;
  showsTimers: boolean;
  /** The output lines of the current command. */
  output: string[];
}

export function newScriptedCluster(
  settings: Settings,
  initialConfiguration: Configuration,
  actors: readonly Actor[],
  showsTimers: boolean,
): ScriptedCluster {
  return {
    nowMs: 0,
    settings,
    initialConfiguration,
    actors,
    inFlight: [],
    blockedLinks: new Set(),
    clients: new Map(),
    invariants: newInvariants(actors.length),
    coveragePoints: new Set(),
    showsTimers,
    output: [],
  };
}

export const linkName = (from: number, to: number): string => `${String(from)}>${String(to)}`;

export function printLine(cluster: ScriptedCluster, line: string): void {
  cluster.output.push(`  ${line}`);
}

/** Formats effects as lines. A message that is sent to several replicas takes a single line. */
function formatEffects(
  effects: readonly Effect[],
  isHidden: (effect: Effect) => boolean,
): string[] {
  const lines: { to: string[]; text: string }[] = [];
  for (const effect of effects) {
    const text = isHidden(effect) ? null : showEffect(effect);
    if (text === null) continue;
    const last = lines.at(-1);
    if (effect.kind !== 'send') lines.push({ to: [], text });
    else if (last !== undefined && last.to.length > 0 && last.text === text) {
      last.to.push(showReplica(effect.to));
    } else lines.push({ to: [showReplica(effect.to)], text });
  }
  return lines.map(({ to, text }) => (to.length === 0 ? text : `-> ${to.join(' ')}: ${text}`));
}

function recordReply(cluster: ScriptedCluster, effect: Effect & { readonly kind: 'reply' }): void {
  const { message } = effect;
  const client = cluster.clients.get(message.client);
  if (client === undefined) return;
  if (message.kind === 'registered') client.session = message.session;
  const request = client.sentRequests.get(message.request);
  if (message.kind !== 'reply' || request?.kind !== 'request') return;
  client.completedSequences.add(request.sequence);
  while (client.completedSequences.delete(client.acknowledged + 1)) client.acknowledged++;
}

function isLost(cluster: ScriptedCluster, from: number, to: number): boolean {
  return cluster.actors[to]?.replica === null || cluster.blockedLinks.has(linkName(from, to));
}

/** Performs an effect, and returns true if it halts the replica. */
function perform(cluster: ScriptedCluster, actor: Actor, effect: Effect): boolean {
  switch (effect.kind) {
    case 'persist':
    case 'rewrite':
    case 'save-snapshot':
      submitWrite(actor.disk, effect);
      return false;
    case 'send':
      if (!isLost(cluster, actor.id, effect.to)) {
        cluster.inFlight.push({ from: actor.id, to: effect.to, message: effect.message });
      }
      return false;
    case 'reply':
      recordReply(cluster, effect);
      return false;
    case 'timer':
      actor.timers.set(effect.timer, cluster.nowMs + effect.afterMs);
      return false;
    case 'mark':
      cluster.coveragePoints.add(effect.mark);
      return false;
    case 'halt':
      return true;
    case 'self':
    case 'live':
    case 'lead':
    case 'follow':
    case 'decide':
    case 'apply':
    case 'install':
    case 'configure':
      return false;
  }
}

/**
 * Steps a replica with one input, performs the effects, checks the invariants and returns the
 * effects.
 */
function stepReplica(cluster: ScriptedCluster, actor: Actor, input: Input): Effect[] {
  if (actor.replica === null) return [];
  const effects = step(actor.replica, input, cluster.nowMs);
  let halts = false;
  for (const effect of effects) halts = perform(cluster, actor, effect) || halts;
  const violation = observeStep(cluster.invariants, replicaId(actor.id), effects);
  assert(violation === null, `${violation?.id ?? ''}: ${violation?.detail ?? ''}`);
  if (halts) crashReplica(cluster, actor, () => ({ kind: 'lost' }));
  return effects;
}

/** Returns the disk events that occur without a `sync` command. */
function immediateDiskEvents({ disk, hasInstantDisk, diskFails }: Actor): readonly DiskEvent[] {
  const [next] = unsyncedWrites(disk);
  if (next === undefined) return [];
  if (diskFails) return fail(disk, 'no space is left on the device');
  return hasInstantDisk ? complete(disk, next.ticket) : [];
}

/** Steps a replica with an input and any immediate disk events, then prints the effects. */
export function feed(cluster: ScriptedCluster, actor: Actor, title: string, input: Input): void {
  const isInstant = actor.hasInstantDisk;
  const effects = stepReplica(cluster, actor, input);
  let reports: readonly DiskEvent[];
  do {
    reports = actor.replica === null ? [] : immediateDiskEvents(actor);
    for (const report of reports) effects.push(...stepReplica(cluster, actor, report));
  } while (reports.length > 0);
  const isHidden = (effect: Effect): boolean =>
    (effect.kind === 'timer' && !(cluster.showsTimers && effect.timer === 'election')) ||
    (effect.kind === 'persist' && isInstant);
  printLine(cluster, `${showReplica(actor.id)} ${title}`);
  for (const line of formatEffects(effects, isHidden)) printLine(cluster, `  ${line}`);
}

/** Syncs the pending writes of a replica's disk, oldest first. */
export function sync(cluster: ScriptedCluster, actor: Actor): void {
  for (const { ticket } of unsyncedWrites(actor.disk)) {
    for (const report of complete(actor.disk, ticket)) feed(cluster, actor, 'disk synced', report);
  }
}

/**
 * Crashes a replica. Messages addressed to it are dropped, but messages that it sent stay in
 * flight.
 */
export function crashReplica(
  cluster: ScriptedCluster,
  actor: Actor,
  crashOutcome: () => CrashOutcome,
): void {
  crash(actor.disk, crashOutcome);
  actor.replica = null;
  actor.timers.clear();
  cluster.inFlight = cluster.inFlight.filter(({ to }) => to !== actor.id);
}

/** Starts a replica from the contents of its disk. */
export function start(cluster: ScriptedCluster, actor: Actor): void {
  const { contents, findings } = recover(actor.disk);
  for (const finding of findings) printLine(cluster, `disk: ${describeRecoveryFinding(finding)}`);
  const peers = cluster.actors.map(({ id }) => replicaId(id));
  const { settings } = cluster;
  actor.replica = newReplica(replicaId(actor.id), peers, CORRECT_RULES, settings, actor.software);
  actor.incarnation++;
  observeStart(cluster.invariants, replicaId(actor.id));
  const title = `starts with ${showRecords(contents.records)}`;
  feed(cluster, actor, title, { kind: 'start', disk: contents, freshLife: actor.incarnation });
}

export function deliver(cluster: ScriptedCluster, envelope: Envelope): void {
  const actor = cluster.actors[envelope.to];
  assert(actor !== undefined, 'The message is addressed to an unknown replica');
  const { from, message } = envelope;
  const title = `receives from ${showReplica(from)}: ${showMessage(message)}`;
  feed(cluster, actor, title, { kind: 'message', from: replicaId(from), message });
}
