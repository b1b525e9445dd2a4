// Formats messages, commands, disk records and effects as transcript lines.

import { unreachable } from '../../../src/base/assert.ts';
import type { KvOperation, KvResult } from '../../../src/kvpaxos/kv/operation.ts';
import { formatBallot } from '../../../src/kvpaxos/protocol/ballot.ts';
import type { Command } from '../../../src/kvpaxos/protocol/command.ts';
import type { Configuration } from '../../../src/kvpaxos/protocol/configuration.ts';
import type { ClientReply, PeerMessage } from '../../../src/kvpaxos/protocol/message.ts';
import type { RecoveredRecord } from '../../../src/kvpaxos/protocol/record.ts';
import type { SnapshotChunk } from '../../../src/kvpaxos/protocol/snapshot.ts';
import type { Effect } from '../../../src/kvpaxos/replica/io.ts';

export const showReplica = (id: number): string => `r${String(id)}`;

const slot = (index: number): string => `#${String(index)}`;
const below = (index: number): string => `below ${slot(index)}`;
const generationSuffix = (generation: number): string =>
  generation === 0 ? '' : `, generation ${String(generation)}`;

const MAX_VALUE_LENGTH = 16;

/** Abbreviates a long value to its first characters and its length. */
function showValue(value: string): string {
  return value.length > MAX_VALUE_LENGTH ? `${value.slice(0, 4)}…(${String(value.length)})` : value;
}

export function showOperation(operation: KvOperation): string {
  if (operation.kind === 'commit') return JSON.stringify(operation);
  const { kind, key } = operation;
  switch (operation.kind) {
    case 'get':
    case 'delete':
      return `${kind} ${key}`;
    case 'put':
    case 'append':
      return `${kind} ${key}=${showValue(operation.value)}`;
    case 'cas':
      return `${kind} ${key}=${operation.from ?? 'nothing'}→${operation.to}`;
  }
}

export function showConfiguration(configuration: Configuration): string {
  const { number, voters, phase1, phase2, format } = configuration;
  const names = voters.map(({ replica, life }) => {
    const name = showReplica(replica);
    return life === 0 ? name : `${name}/generation ${String(life)}`;
  });
  const quorums = `quorums ${String(phase1)}+${String(phase2)}`;
  const formatSuffix = format === 1 ? ', format 1' : '';
  return `configuration ${String(number)} of ${names.join(' ')}, ${quorums}${formatSuffix}`;
}

export function showCommand(command: Command | null): string {
  switch (command?.kind) {
    case undefined:
      return 'lost';
    case 'noop':
      return 'no-op';
    case 'register':
      return `session of c${String(command.client)}`;
    case 'configure':
      return showConfiguration(command.configuration);
    case 'request':
      return `${showOperation(command.operation)} (c${String(command.client)}/${String(command.request)})`;
  }
}

function showChunk({ entries, sessions }: SnapshotChunk): string {
  const parts = entries.map(([key, value]) => `${key}=${showValue(value)}`);
  for (const { session, last } of sessions) {
    parts.push(`session ${slot(session)} at ${String(last)}`);
  }
  return parts.length === 0 ? 'nothing' : parts.join(', ');
}

/**
 * Shows only the low bits of a read-index ID, which are unique within one incarnation of a replica.
 */
const showReadId = (id: number): string => `q${String(id % 0x10_0000)}`;

type Report = Extract<PeerMessage, { readonly kind: 'promise' }>['accepted'][number];

function showReports(reports: readonly Report[]): string {
  if (reports.length === 0) return 'nothing';
  const show = ({ slot: at, ballot, command }: Report): string =>
    `${slot(at)} in ${formatBallot(ballot)} ${showCommand(command)}`;
  return reports.map(show).join(', ');
}

type MessageOfKind<Kind extends PeerMessage['kind']> = PeerMessage & { readonly kind: Kind };

function showPrepare({ ballot, fromSlot, revokes }: MessageOfKind<'prepare'>): string {
  const revokesSuffix = revokes === null ? '' : `, revokes ${formatBallot(revokes)}`;
  return `prepare ${formatBallot(ballot)} from ${slot(fromSlot)}${revokesSuffix}`;
}

function showAccept({ ballot, entries, decidedUpTo }: MessageOfKind<'accept'>): string {
  const items = entries.map((entry) => `${slot(entry.slot)} ${showCommand(entry.command)}`);
  return `accept ${formatBallot(ballot)} ${items.join(', ')}; decided ${below(decidedUpTo)}`;
}

function showDecided({ fromSlot, commands, decidedUpTo }: MessageOfKind<'decided'>): string {
  const items = commands.map(
    (command, index) => `${slot(fromSlot + index)} ${showCommand(command)}`,
  );
  return `decided ${items.join(', ')}; all ${below(decidedUpTo)}`;
}

function showSnapshotPart({ header, index, chunk }: MessageOfKind<'snapshot'>): string {
  const part = `part ${String(index + 1)} of ${String(header.chunks)}`;
  return `snapshot ${below(header.slot)}, ${part}: ${showChunk(chunk)}`;
}

export function showMessage(message: PeerMessage): string {
  const { kind } = message;
  switch (message.kind) {
    case 'canvass':
    case 'transfer':
      return `${kind} ${formatBallot(message.ballot)}`;
    case 'support':
      return `${kind} ${formatBallot(message.ballot)}${generationSuffix(message.life)}`;
    case 'prepare':
      return showPrepare(message);
    case 'promise': {
      const accepted = showReports(message.accepted);
      return `${kind} ${formatBallot(message.ballot)}${generationSuffix(message.life)}, accepted ${accepted}`;
    }
    case 'nack':
      if (message.state !== undefined) return `digest before slot ${String(message.state.slot)}`;
      return `${kind} ${formatBallot(message.ballot)}, promised ${formatBallot(message.promised)}`;
    case 'accept':
      return showAccept(message);
    case 'accepted':
      return `${kind} ${formatBallot(message.ballot)} ${message.slots.map(slot).join(' ')}${generationSuffix(message.life)}`;
    case 'heartbeat':
    case 'heard':
      return `${kind} ${formatBallot(message.ballot)} round ${String(message.round)}, decided ${below(message.decidedUpTo)}`;
    case 'read-index':
      return `${kind} ${showReadId(message.id)}`;
    case 'read-at':
      return `${kind} ${showReadId(message.id)} ${slot(message.slot)}`;
    case 'catch-up':
      return `${kind} from ${slot(message.fromSlot)}`;
    case 'decided':
      return showDecided(message);
    case 'snapshot':
      return showSnapshotPart(message);
    case 'snapshot-next':
      return `${kind} ${below(message.slot)}, part ${String(message.index + 1)}`;
    case 'join':
      return `${kind} from ${slot(message.fromSlot)}${generationSuffix(message.life)}`;
  }
}

export function showResult(result: KvResult): string {
  return result === null ? 'nothing' : String(result);
}

function showReply(reply: ClientReply): string {
  const requestName = `c${String(reply.client)}/${String(reply.request)}`;
  switch (reply.kind) {
    case 'registered':
      return `${requestName} registered, session ${slot(reply.session)}`;
    case 'reply':
      return `${requestName} ${showResult(reply.result)}`;
    case 'redirect': {
      const leader = reply.leader === null ? 'unknown leader' : showReplica(reply.leader);
      return `${requestName} redirect to ${leader}`;
    }
    case 'busy':
    case 'expired':
    case 'changed':
      return `${requestName} ${reply.kind}`;
    case 'refused':
    case 'unchanged':
      return `${requestName} ${reply.kind}: ${reply.reason}`;
  }
}

export function showRecord(record: RecoveredRecord): string {
  switch (record.kind) {
    case 'identity': {
      const base = record.base === 0 ? '' : `, compacted ${below(record.base)}`;
      return `identity of ${showReplica(record.replica)}${generationSuffix(record.life)}${base}`;
    }
    case 'promise':
      return `promise ${formatBallot(record.ballot)}`;
    case 'acceptance':
      return `acceptance ${formatBallot(record.ballot)} ${slot(record.slot)} ${showCommand(record.command)}`;
    case 'lost-acceptance':
      return `acceptance ${formatBallot(record.ballot)} ${slot(record.slot)} lost`;
  }
}

export function showRecords(records: readonly RecoveredRecord[]): string {
  return records.length === 0 ? 'nothing' : records.map(showRecord).join(', ');
}

function showTimer(effect: Effect & { readonly kind: 'timer' }): string {
  const { timer, afterMs, jitterMs } = effect;
  const jitter = jitterMs === 0 ? '' : ` to ${String(afterMs + jitterMs)}`;
  return `${timer} timer after ${String(afterMs)}${jitter} ms`;
}

/** Formats an effect, or returns null if transcripts omit it. */
export function showEffect(effect: Effect): string | null {
  switch (effect.kind) {
    case 'persist':
      return `write ${showRecords(effect.records)}`;
    case 'rewrite':
      return `rewrite the log: ${showRecords(effect.records)}`;
    case 'save-snapshot':
      return `save the snapshot ${below(effect.snapshot.header.slot)}`;
    case 'send':
      return showMessage(effect.message);
    case 'reply':
      return `=> ${showReply(effect.message)}`;
    case 'timer':
      return showTimer(effect);
    case 'halt':
      return `halt: ${effect.reason}`;
    case 'self':
      return null;
    case 'live':
      return effect.life === 0 ? null : `votes in generation ${String(effect.life)}`;
    case 'lead':
      return `becomes leader with ballot ${formatBallot(effect.ballot)}`;
    case 'follow':
      return 'steps down';
    case 'decide':
      return `decided ${slot(effect.slot)} ${showCommand(effect.command)}`;
    case 'apply':
      return `executed ${slot(effect.slot)}`;
    case 'install':
      return effect.slot === 0 ? null : `installed the state ${below(effect.slot)}`;
    case 'configure':
      return effect.configuration.number === 0
        ? null
        : `adopts ${showConfiguration(effect.configuration)}`;
    case 'mark':
      return `(${effect.mark})`;
  }
  return unreachable(effect);
}
