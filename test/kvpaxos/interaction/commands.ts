// Implements the transcript commands, which README.md in this directory documents.

import { assert } from '../../../src/base/assert.ts';
import { formatBallot } from '../../../src/kvpaxos/protocol/ballot.ts';
import type { Format } from '../../../src/kvpaxos/protocol/configuration.ts';
import { firstConfiguration, NEWEST_FORMAT } from '../../../src/kvpaxos/protocol/configuration.ts';
import { replicaId } from '../../../src/kvpaxos/protocol/ids.ts';
import type { Settings } from '../../../src/kvpaxos/protocol/settings.ts';
import { DEFAULT_SETTINGS } from '../../../src/kvpaxos/protocol/settings.ts';
import { initialRecords, initialSnapshot } from '../../../src/kvpaxos/replica/bootstrap.ts';
import type { TimerName } from '../../../src/kvpaxos/replica/io.ts';
import { listDiskFiles, readSimulated } from '../../../src/kvpaxos/storage/simulated-image.ts';
import { blankDisk, formattedDisk, damageSector } from '../../../src/kvpaxos/storage/simulated.ts';
import type { Damage } from '../../../src/kvpaxos/storage/simulated-contents.ts';
import { sendRequest } from './requests.ts';
import type { Tokens } from './parse.ts';
import { actorOf, parseNumber } from './parse.ts';
import type { Actor, Envelope, ScriptedCluster } from './cluster.ts';
import {
  crashReplica,
  deliver,
  feed,
  linkName,
  newScriptedCluster,
  printLine,
  start,
  sync,
} from './cluster.ts';
import { showCommand, showConfiguration, showMessage, showReplica } from './format.ts';

/** These settings keep transcripts short enough to read. */
const TRANSCRIPT_SETTINGS: Settings = {
  ...DEFAULT_SETTINGS,
  snapshotEverySlots: 1000,
  keepSlots: 500,
  chunkEntries: 2,
};

function actorsOf(cluster: ScriptedCluster, tokens: Tokens): readonly Actor[] {
  return tokens.length === 0 ? cluster.actors : tokens.map((token) => actorOf(cluster, token));
}

function newActor(id: number, disk: Actor['disk'], software: Format): Actor {
  return {
    id,
    replica: null,
    incarnation: 0,
    disk,
    hasInstantDisk: true,
    diskFails: false,
    software,
    timers: new Map(),
  };
}

function settingsFrom(options: ReadonlyMap<string, string>): Settings {
  const overrides: [string, string | number][] = [];
  for (const [name, value] of options) {
    if (!(name in TRANSCRIPT_SETTINGS)) continue;
    overrides.push([name, /^\d+$/.test(value) ? Number(value) : value]);
  }
  return { ...TRANSCRIPT_SETTINGS, ...Object.fromEntries(overrides) };
}

/** `cluster N [spares=N] [quorums=A/B] [format=1] [timers=shown] [SETTING=VALUE ...]` */
export function startCluster([count, ...rest]: Tokens): ScriptedCluster {
  const options = new Map(rest.map((token) => token.split('=') as [string, string]));
  const voters = parseNumber(count, 'a number of replicas');
  const [phase1, phase2] = (options.get('quorums') ?? '').split('/');
  const quorums =
    phase2 === undefined ? undefined : { phase1: Number(phase1), phase2: Number(phase2) };
  const software: Format = options.get('format') === '1' ? 1 : NEWEST_FORMAT;
  const ids = Array.from({ length: voters }, (_, id) => replicaId(id));
  const settings = settingsFrom(options);
  const first = firstConfiguration(ids, quorums, software, settings);
  const spares = Number(options.get('spares') ?? 0);
  const actors = Array.from({ length: voters + spares }, (_, id) => {
    const contents = { records: initialRecords(replicaId(id)), snapshot: initialSnapshot(first) };
    return newActor(id, id < voters ? formattedDisk(contents, software) : blankDisk(), software);
  });
  const cluster = newScriptedCluster(settings, first, actors, options.get('timers') === 'shown');
  for (const actor of actors.slice(0, voters)) start(cluster, actor);
  cluster.output = [];
  printLine(cluster, `${showConfiguration(first)} starts`);
  return cluster;
}

/** Advances the clock to the earliest time at which a timer can fire, then fires it. */
function fireTimer(cluster: ScriptedCluster, actor: Actor, timer: TimerName, title: string): void {
  const dueMs = actor.timers.get(timer);
  assert(dueMs !== undefined, `${showReplica(actor.id)} has not set its ${timer} timer`);
  actor.timers.delete(timer);
  cluster.nowMs = Math.max(cluster.nowMs, dueMs);
  feed(cluster, actor, `${title} at ${String(cluster.nowMs)} ms`, { kind: 'timer', timer });
}

const MAX_DELIVERIES = 10_000;

function deliverAll(cluster: ScriptedCluster): void {
  for (let count = 0; count < MAX_DELIVERIES; count++) {
    const envelope = cluster.inFlight.shift();
    if (envelope === undefined) return;
    deliver(cluster, envelope);
  }
  assert(
    false,
    `The replicas are still sending messages after ${String(MAX_DELIVERIES)} deliveries`,
  );
}

/**
 * Removes and returns the in-flight messages that match `FROM TO [KIND]`. `*` matches any replica.
 */
function takeMessages(cluster: ScriptedCluster, [from, to, kind]: Tokens): Envelope[] {
  const isMatch = (envelope: Envelope): boolean =>
    (from === '*' || showReplica(envelope.from) === from) &&
    (to === '*' || showReplica(envelope.to) === to) &&
    (kind === undefined || envelope.message.kind === kind);
  const matches = cluster.inFlight.filter(isMatch);
  cluster.inFlight = cluster.inFlight.filter((envelope) => !isMatch(envelope));
  assert(matches.length > 0, 'no such message is in flight');
  return matches;
}

function show(cluster: ScriptedCluster, actor: Actor): void {
  const name = showReplica(actor.id);
  const { replica } = actor;
  if (replica === null) {
    printLine(cluster, `${name} is down`);
    return;
  }
  const { role, acceptor, log, store, configuration } = replica;
  const roleText =
    role.kind === 'follower' ? 'follower' : `${role.kind} of ${formatBallot(role.ballot)}`;
  const values = [...store.values].map(([key, value]) => `${key}=${value}`).join(' ');
  const number = configuration === null ? 'none' : String(configuration.number);
  const facts = [
    roleText,
    `promised ${formatBallot(acceptor.promised)}`,
    `decided below #${String(log.firstUndecided)}`,
    `executed below #${String(log.nextToApply)}`,
    `configuration ${number}`,
  ];
  printLine(cluster, `${name}: ${facts.join(', ')}; ${values === '' ? 'empty' : values}`);
}

/** Prints a replica's compaction point and its accepted entries, and notes which are decided. */
function showLog(cluster: ScriptedCluster, { id, replica }: Actor): void {
  assert(replica !== null, `${showReplica(id)} is down`);
  const { acceptor, log } = replica;
  const accepted = [...acceptor.accepted.values()].sort((left, right) => left.slot - right.slot);
  printLine(cluster, `${showReplica(id)} log starts at #${String(log.base)}`);
  for (const { slot, ballot, command } of accepted) {
    const text = `#${String(slot)} in ${formatBallot(ballot)} ${showCommand(command)}`;
    printLine(cluster, `  accepted ${text}${log.decided.has(slot) ? ', decided' : ''}`);
  }
}

/** Finds a sector whose corruption destroys only the command at `slot`. */
function damageSlot(actor: Actor, slot: number): Damage {
  const { stored } = actor.disk;
  for (const { area, id, sectors } of listDiskFiles(stored)) {
    for (let sector = 0; sector < sectors; sector++) {
      const damage: Damage = { area, id, sector, corruption: { kind: 'zero' } };
      const lost = readSimulated(stored, [damage]).records.filter(
        (record) => record.kind === 'lost-acceptance',
      );
      if (lost.length === 1 && lost[0]?.slot === slot) return damage;
    }
  }
  throw new Error(`No sector holds only the command at slot ${String(slot)}`);
}

function partition(cluster: ScriptedCluster, [name, peerName]: Tokens): void {
  const from = actorOf(cluster, name).id;
  for (const { id } of cluster.actors) {
    if (id === from || (peerName !== undefined && showReplica(id) !== peerName)) continue;
    for (const link of [linkName(from, id), linkName(id, from)]) cluster.blockedLinks.add(link);
  }
  cluster.inFlight = cluster.inFlight.filter(
    (envelope) => !cluster.blockedLinks.has(linkName(envelope.from, envelope.to)),
  );
}

/** Elects a replica without faults, and prints only its resulting state. */
function elect(cluster: ScriptedCluster, [token]: Tokens): void {
  const actor = actorOf(cluster, token);
  fireTimer(cluster, actor, 'election', 'times out');
  deliverAll(cluster);
  fireTimer(cluster, actor, 'heartbeat', 'sends heartbeats');
  deliverAll(cluster);
  cluster.output = [];
  show(cluster, actor);
}

function onDiskCommand(cluster: ScriptedCluster, verb: string, tokens: Tokens): boolean {
  const [name, argument] = tokens;
  switch (verb) {
    case 'disk':
      for (const actor of actorsOf(cluster, tokens.slice(1))) {
        actor.hasInstantDisk = name === 'instant';
        actor.diskFails = name === 'full';
      }
      return true;
    case 'sync':
      for (const actor of actorsOf(cluster, tokens)) sync(cluster, actor);
      return true;
    case 'crash': {
      const sectors = argument === undefined ? 0 : parseNumber(argument, 'a number of sectors');
      crashReplica(cluster, actorOf(cluster, name), () =>
        sectors === 0 ? { kind: 'lost' } : { kind: 'torn', sectors },
      );
      return true;
    }
    case 'damage': {
      const actor = actorOf(cluster, name);
      damageSector(actor.disk, damageSlot(actor, parseNumber(argument, 'a slot')));
      return true;
    }
    case 'wipe':
      actorOf(cluster, name).disk = blankDisk();
      return true;
    case 'upgrade':
      actorOf(cluster, name).software = 2;
      return true;
    case 'restart':
    case 'start':
      start(cluster, actorOf(cluster, name));
      return true;
    default:
      return false;
  }
}

function onNetworkCommand(cluster: ScriptedCluster, verb: string, tokens: Tokens): boolean {
  switch (verb) {
    case 'deliver':
      if (tokens.length === 0) deliverAll(cluster);
      else for (const envelope of takeMessages(cluster, tokens)) deliver(cluster, envelope);
      return true;
    case 'drop':
      takeMessages(cluster, tokens);
      return true;
    case 'duplicate': {
      // The duplicates are delivered after all other messages.
      const envelopes = takeMessages(cluster, tokens);
      cluster.inFlight = [...envelopes, ...cluster.inFlight, ...envelopes];
      return true;
    }
    case 'partition':
      partition(cluster, tokens);
      return true;
    case 'heal':
      cluster.blockedLinks.clear();
      return true;
    case 'in-flight':
      for (const { from, to, message } of cluster.inFlight) {
        printLine(cluster, `${showReplica(from)} -> ${showReplica(to)}: ${showMessage(message)}`);
      }
      return true;
    default:
      return false;
  }
}

function onGeneralCommand(cluster: ScriptedCluster, verb: string, tokens: Tokens): boolean {
  const [name] = tokens;
  switch (verb) {
    case 'wait':
      cluster.nowMs += parseNumber(name, 'milliseconds');
      printLine(cluster, `the time is ${String(cluster.nowMs)} ms`);
      return true;
    case 'timeout':
      fireTimer(cluster, actorOf(cluster, name), 'election', 'times out');
      return true;
    case 'heartbeat':
      fireTimer(cluster, actorOf(cluster, name), 'heartbeat', 'sends heartbeats');
      return true;
    case 'slice':
      fireTimer(cluster, actorOf(cluster, name), 'snapshot', 'copies a snapshot slice');
      return true;
    case 'elect':
      elect(cluster, tokens);
      return true;
    case 'request':
      sendRequest(cluster, tokens);
      return true;
    case 'show':
      for (const actor of actorsOf(cluster, tokens)) show(cluster, actor);
      return true;
    case 'log':
      for (const actor of actorsOf(cluster, tokens)) showLog(cluster, actor);
      return true;
    default:
      return false;
  }
}

/**
 * Runs one command and leaves its output in `cluster.output`. `quietly` and `repeat` discard the
 * output.
 */
export function performCommand(cluster: ScriptedCluster, tokens: Tokens): void {
  const [verb = '', ...rest] = tokens;
  cluster.output = [];
  if (verb === 'quietly') {
    performCommand(cluster, rest);
    cluster.output = [];
    return;
  }
  if (verb === 'repeat') {
    const [times, ...command] = rest;
    for (let left = parseNumber(times, 'a number'); left > 0; left--)
      performCommand(cluster, command);
    cluster.output = [];
    return;
  }
  const isKnown =
    onGeneralCommand(cluster, verb, rest) ||
    onNetworkCommand(cluster, verb, rest) ||
    onDiskCommand(cluster, verb, rest);
  assert(isKnown, `Unknown command "${verb}"`);
}
