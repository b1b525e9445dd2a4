// Decodes the frames and the log writes of kvpaxos for the story of a finding.

import { formatBallot } from '../../kvpaxos/protocol/ballot.ts';
import { decodeMessage } from '../../kvpaxos/protocol/codec/message.ts';
import type { Command } from '../../kvpaxos/protocol/command.ts';
import { formatMessageSubject } from '../../kvpaxos/protocol/message-descriptors.ts';
import type { Message } from '../../kvpaxos/protocol/message.ts';
import type { RecoveredRecord } from '../../kvpaxos/protocol/record.ts';
import { decodeFrame } from '../../kvpaxos/runtime/frame.ts';
import { peekRecords } from '../../kvpaxos/storage/scan-writes.ts';

function formatCommand(command: Command): string {
  if (command.kind !== 'request') return command.kind;
  const { kind, ...args } = command.operation;
  return [kind, ...Object.values(args).map((value) => JSON.stringify(value))].join(' ');
}

function commandsOf(message: Message): readonly Command[] {
  if (message.kind === 'accept') return message.entries.map(({ command }) => command);
  if (message.kind === 'promise') return message.accepted.flatMap(({ command }) => command ?? []);
  return message.kind === 'decided' ? message.commands : [];
}

function formatMessage(message: Message): string {
  const commands = commandsOf(message).map(formatCommand).join(', ');
  return `${message.kind} ${formatMessageSubject(message)}${commands && ` [${commands}]`}`;
}

/** Throws `DecodeError` for other data, such as the routing part of a ZeroMQ message. */
export function describeMessage(data: Uint8Array): string {
  const { header, parts } = decodeFrame(data);
  if (header.kind === 'ask' || header.kind === 'answer')
    return `${header.kind} ${Buffer.concat(parts).toString()}`;
  return parts.map((part) => formatMessage(decodeMessage(part))).join('; ') || 'hello';
}

function formatRecord(record: RecoveredRecord): string {
  if (record.kind === 'identity') return 'identity';
  const name = `${record.kind} ${formatBallot(record.ballot)}`;
  if (record.kind === 'promise') return name;
  const command = record.kind === 'acceptance' ? ` [${formatCommand(record.command)}]` : '';
  return `${name} #${String(record.slot)}${command}`;
}

/** Returns an empty string for anything but a write to the log. */
export const describeRecord = (data: Uint8Array): string =>
  peekRecords(data).map(formatRecord).join('; ');
