// Encodes and decodes operations, commands and log entries.

import { unreachable } from '../../../base/assert.ts';
import type { Reader, Writer } from '../../../base/bytes.ts';
import {
  DecodeError,
  readString,
  readU8,
  readWide,
  writeInt,
  writeString,
  writeU8,
  writeWide,
} from '../../../base/bytes.ts';
import type { KvOperation } from '../../kv/operation.ts';
import { fieldsOf, buildOperation, argumentOf } from '../../kv/operation-arguments.ts';
import { operationDescriptor, KINDS_BY_CODE } from '../../kv/operations.ts';
import type { Command, RequestCommand } from '../command.ts';
import { NO_OP } from '../command.ts';
import type { Accepted, Entry, AcceptanceReport } from '../message.ts';
import { readConfiguration, writeConfiguration } from './configuration.ts';
import {
  readBallot,
  readClient,
  readFlag,
  readNullable,
  readSession,
  readSlot,
  readValues,
  writeBallot,
  writeNullable,
  writeValues,
} from './fields.ts';

const COMMAND_KINDS = ['noop', 'request', 'register', 'configure'] as const;

/** The wire code of each command kind, which is its index in `COMMAND_KINDS`. */
const COMMAND_CODE = {
  noop: 0,
  request: 1,
  register: 2,
  configure: 3,
} as const satisfies Record<Command['kind'], number>;

/** The code for a commit. Lower codes are reserved for current and future single-key operations. */
const COMMIT_CODE = 0x80;
/** The code for a commit with a TTL. */
const TTL_COMMIT_CODE = 0x81;

export function writeOperation(writer: Writer, operation: KvOperation): void {
  if (operation.kind === 'commit') {
    writeU8(writer, operation.ttlMs === undefined ? COMMIT_CODE : TTL_COMMIT_CODE);
    writeValues(writer, operation.if);
    writeValues(writer, operation.set);
    if (operation.ttlMs !== undefined) writeWide(writer, operation.ttlMs);
    return;
  }
  writeU8(writer, operationDescriptor(operation).code);
  writeString(writer, operation.key);
  for (const [name, { role }] of fieldsOf(operation.kind)) {
    const text = argumentOf(operation, name);
    if (role === 'expected') writeNullable(writer, text, writeString);
    else writeString(writer, text ?? '');
  }
}

export function readOperation(reader: Reader): KvOperation {
  const at = reader.offset;
  const code = readU8(reader);
  if (code === COMMIT_CODE || code === TTL_COMMIT_CODE) {
    const commit = { kind: 'commit', if: readValues(reader), set: readValues(reader) } as const;
    return code === COMMIT_CODE ? commit : Object.assign(commit, { ttlMs: readWide(reader) });
  }
  const kind = KINDS_BY_CODE[code];
  if (kind === undefined) throw new DecodeError(`unknown operation ${String(code)}`, at);
  const key = readString(reader);
  // Build puts with an object literal, because the log retains tens of thousands of them. V8 can
  // allocate literals directly in its old generation, which saves garbage collection work.
  if (kind === 'put') return { kind, key, value: readString(reader) };
  return buildOperation(kind, key, ({ role }) =>
    role === 'expected' ? readNullable(reader, readString) : readString(reader),
  );
}

function writeRequest(writer: Writer, command: RequestCommand): void {
  writeInt(writer, command.client);
  writeWide(writer, command.request);
  writeNullable(writer, command.session, writeWide);
  writeWide(writer, command.sequence);
  writeWide(writer, command.acknowledged);
  writeOperation(writer, command.operation);
  writeWide(writer, command.timeMs);
}

export function writeCommand(writer: Writer, command: Command): void {
  writeU8(writer, COMMAND_CODE[command.kind]);
  switch (command.kind) {
    case 'noop':
      return;
    case 'request':
      writeRequest(writer, command);
      return;
    case 'register':
      writeInt(writer, command.client);
      writeWide(writer, command.timeMs);
      return;
    case 'configure':
      writeConfiguration(writer, command.configuration);
      return;
  }
  unreachable(command);
}

export function readCommand(reader: Reader): Command {
  const kind = COMMAND_KINDS[readFlag(reader, COMMAND_KINDS.length, 'command')] ?? 'noop';
  switch (kind) {
    case 'noop':
      return NO_OP;
    case 'request':
      return {
        kind,
        client: readClient(reader),
        request: readWide(reader),
        session: readNullable(reader, readSession),
        sequence: readWide(reader),
        acknowledged: readWide(reader),
        operation: readOperation(reader),
        timeMs: readWide(reader),
      };
    case 'register':
      return { kind, client: readClient(reader), timeMs: readWide(reader) };
    case 'configure':
      return { kind, configuration: readConfiguration(reader) };
  }
  return unreachable(kind);
}

export function writeEntry(writer: Writer, entry: Entry): void {
  writeWide(writer, entry.slot);
  writeCommand(writer, entry.command);
}

export function readEntry(reader: Reader): Entry {
  return { slot: readSlot(reader), command: readCommand(reader) };
}

export function writeAccepted(writer: Writer, accepted: Accepted): void {
  writeWide(writer, accepted.slot);
  writeBallot(writer, accepted.ballot);
  writeCommand(writer, accepted.command);
}

export function readAccepted(reader: Reader): Accepted {
  return { slot: readSlot(reader), ballot: readBallot(reader), command: readCommand(reader) };
}

export function writeReport(writer: Writer, report: AcceptanceReport): void {
  writeWide(writer, report.slot);
  writeBallot(writer, report.ballot);
  writeNullable(writer, report.command, writeCommand);
}

export function readReport(reader: Reader): AcceptanceReport {
  return {
    slot: readSlot(reader),
    ballot: readBallot(reader),
    command: readNullable(reader, readCommand),
  };
}
