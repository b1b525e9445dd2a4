// Encodes and decodes the messages between replicas.

import type { Reader, Writer } from '../../../base/bytes.ts';
import {
  DecodeError,
  readInt,
  readU8,
  readWide,
  writeInt,
  writeU8,
  writeWide,
} from '../../../base/bytes.ts';
import type { Format } from '../configuration.ts';
import { NEWEST_FORMAT, SETTINGS_FORMAT } from '../configuration.ts';
import type { PeerMessage, StateDigest } from '../message.ts';
import type { BodyCodecs } from './body.ts';
import {
  readCommand,
  readEntry,
  readReport,
  writeCommand,
  writeEntry,
  writeReport,
} from './command.ts';
import {
  readBallot,
  readDigest,
  readFlag,
  readList,
  readNullable,
  readSlot,
  writeBallot,
  writeDigest,
  writeList,
  writeNullable,
} from './fields.ts';
import { readChunk, readHeader, writeChunk, writeHeader } from './snapshot.ts';
import { readSettings, writeSettings } from './configuration.ts';

/**
 * Reads the newest format that a peer supports, capped at `NEWEST_FORMAT`. Newer software can also
 * read every older format.
 */
function readSupportedFormat(reader: Reader): Format {
  const at = reader.offset;
  const format = readU8(reader);
  if (format === 0) throw new DecodeError('unknown format 0', at);
  return format < NEWEST_FORMAT ? (format as Format) : NEWEST_FORMAT;
}

/** Writes an optional field that only format 4 and later formats carry. */
function writeOptional<T>(
  writer: Writer,
  format: Format,
  value: T | undefined,
  write: (writer: Writer, value: T) => void,
): void {
  if (format >= SETTINGS_FORMAT) writeNullable(writer, value ?? null, write);
}

/** Returns an object with the optional field `name`, or null if the message does not have it. */
function readOptional<Name extends string, T>(
  reader: Reader,
  format: Format,
  name: Name,
  read: (reader: Reader) => T,
): Record<Name, T> | null {
  const value = format >= SETTINGS_FORMAT ? readNullable(reader, read) : null;
  return value === null ? null : ({ [name]: value } as Record<Name, T>);
}

function writeState(writer: Writer, { slot, digest }: StateDigest): void {
  writeWide(writer, slot);
  writeDigest(writer, digest);
}

const readState = (reader: Reader): StateDigest => ({
  slot: readSlot(reader),
  digest: readDigest(reader),
});

type ElectionKind = 'canvass' | 'support' | 'prepare' | 'promise' | 'nack' | 'transfer';
type LogKind = 'accept' | 'accepted' | 'heartbeat' | 'heard' | 'catch-up' | 'decided';
type MessageOfKind<Kind> = Extract<PeerMessage, { readonly kind: Kind }>;

const ELECTION_CODECS: BodyCodecs<MessageOfKind<ElectionKind>> = {
  prepare: {
    code: 0,
    write(writer, message, format) {
      writeBallot(writer, message.ballot);
      writeInt(writer, message.configuration);
      writeWide(writer, message.fromSlot);
      writeNullable(writer, message.revokes, writeBallot);
      writeOptional(writer, format, message.leaseMs, writeWide);
    },
    read: (reader, format) => ({
      kind: 'prepare',
      ballot: readBallot(reader),
      configuration: readInt(reader),
      fromSlot: readSlot(reader),
      revokes: readNullable(reader, readBallot),
      ...readOptional(reader, format, 'leaseMs', readWide),
    }),
  },
  promise: {
    code: 1,
    write(writer, message) {
      writeBallot(writer, message.ballot);
      writeInt(writer, message.life);
      writeWide(writer, message.fromSlot);
      writeList(writer, message.accepted, writeReport);
    },
    read: (reader) => ({
      kind: 'promise',
      ballot: readBallot(reader),
      life: readInt(reader),
      fromSlot: readSlot(reader),
      accepted: readList(reader, 4, readReport),
    }),
  },
  nack: {
    code: 4,
    write(writer, message) {
      writeBallot(writer, message.ballot);
      writeBallot(writer, message.promised);
      if (message.state === undefined) return;
      writeState(writer, message.state);
      if (message.isDiverged === true) writeU8(writer, 0);
    },
    read(reader) {
      const nack = {
        kind: 'nack',
        ballot: readBallot(reader),
        promised: readBallot(reader),
      } as const;
      if (reader.offset === reader.bytes.length) return nack;
      const state = readState(reader);
      if (reader.offset === reader.bytes.length) return { ...nack, state };
      readFlag(reader, 1, 'mark of divergence');
      return { ...nack, state, isDiverged: true };
    },
  },
  canvass: {
    code: 11,
    write(writer, message) {
      writeBallot(writer, message.ballot);
      writeInt(writer, message.configuration);
    },
    read: (reader) => ({
      kind: 'canvass',
      ballot: readBallot(reader),
      configuration: readInt(reader),
    }),
  },
  support: {
    code: 12,
    write(writer, message) {
      writeBallot(writer, message.ballot);
      writeInt(writer, message.life);
    },
    read: (reader) => ({ kind: 'support', ballot: readBallot(reader), life: readInt(reader) }),
  },
  transfer: {
    code: 13,
    write(writer, message) {
      writeBallot(writer, message.ballot);
    },
    read: (reader) => ({ kind: 'transfer', ballot: readBallot(reader) }),
  },
};

const LOG_CODECS: BodyCodecs<MessageOfKind<LogKind>> = {
  accept: {
    code: 2,
    write(writer, message) {
      writeBallot(writer, message.ballot);
      writeWide(writer, message.decidedUpTo);
      writeList(writer, message.entries, writeEntry);
    },
    read(reader) {
      const ballot = readBallot(reader);
      const decidedUpTo = readSlot(reader);
      return { kind: 'accept', ballot, entries: readList(reader, 2, readEntry), decidedUpTo };
    },
  },
  accepted: {
    code: 3,
    write(writer, message) {
      writeBallot(writer, message.ballot);
      writeInt(writer, message.life);
      writeList(writer, message.slots, writeWide);
    },
    read: (reader) => ({
      kind: 'accepted',
      ballot: readBallot(reader),
      life: readInt(reader),
      slots: readList(reader, 1, readSlot),
    }),
  },
  heartbeat: {
    code: 5,
    write(writer, message, format) {
      writeBallot(writer, message.ballot);
      writeWide(writer, message.round);
      writeWide(writer, message.decidedUpTo);
      writeOptional(writer, format, message.leaseMs, writeWide);
      writeOptional(writer, format, message.state, writeState);
    },
    read(reader, format) {
      const ballot = readBallot(reader);
      const round = readWide(reader);
      const decidedUpTo = readSlot(reader);
      const leaseMs = format >= SETTINGS_FORMAT ? readNullable(reader, readWide) : null;
      const state = format >= SETTINGS_FORMAT ? readNullable(reader, readState) : null;
      const message =
        leaseMs === null
          ? ({ kind: 'heartbeat', ballot, round, decidedUpTo } as const)
          : ({ kind: 'heartbeat', ballot, round, decidedUpTo, leaseMs } as const);
      return state === null ? message : Object.assign(message, { state });
    },
  },
  heard: {
    code: 14,
    write(writer, message, format) {
      writeBallot(writer, message.ballot);
      writeInt(writer, message.life);
      writeWide(writer, message.round);
      writeWide(writer, message.decidedUpTo);
      writeU8(writer, message.software);
      writeOptional(writer, format, message.requested, writeSettings);
    },
    read: (reader, format) => ({
      kind: 'heard',
      ballot: readBallot(reader),
      life: readInt(reader),
      round: readWide(reader),
      decidedUpTo: readSlot(reader),
      software: readSupportedFormat(reader),
      ...readOptional(reader, format, 'requested', readSettings),
    }),
  },
  'catch-up': {
    code: 6,
    write(writer, message) {
      writeWide(writer, message.fromSlot);
    },
    read: (reader) => ({ kind: 'catch-up', fromSlot: readSlot(reader) }),
  },
  decided: {
    code: 7,
    write(writer, message) {
      writeWide(writer, message.fromSlot);
      writeWide(writer, message.decidedUpTo);
      writeInt(writer, message.round);
      writeList(writer, message.commands, writeCommand);
    },
    read(reader) {
      const fromSlot = readSlot(reader);
      const decidedUpTo = readSlot(reader);
      const round = readInt(reader);
      const commands = readList(reader, 1, readCommand);
      return { kind: 'decided', fromSlot, commands, decidedUpTo, round };
    },
  },
};

const FOLLOWER_CODECS: BodyCodecs<Exclude<PeerMessage, { kind: ElectionKind | LogKind }>> = {
  snapshot: {
    code: 15,
    write(writer, message) {
      writeHeader(writer, message.header);
      writeInt(writer, message.index);
      writeChunk(writer, message.chunk);
    },
    read: (reader) => ({
      kind: 'snapshot',
      header: readHeader(reader),
      index: readInt(reader),
      chunk: readChunk(reader),
    }),
  },
  'snapshot-next': {
    code: 16,
    write(writer, message) {
      writeWide(writer, message.slot);
      writeDigest(writer, message.digest);
      writeInt(writer, message.index);
    },
    read: (reader) => ({
      kind: 'snapshot-next',
      slot: readSlot(reader),
      digest: readDigest(reader),
      index: readInt(reader),
    }),
  },
  join: {
    code: 17,
    write(writer, message) {
      writeInt(writer, message.life);
      writeWide(writer, message.fromSlot);
      writeU8(writer, message.software);
    },
    read: (reader) => ({
      kind: 'join',
      life: readInt(reader),
      fromSlot: readSlot(reader),
      software: readSupportedFormat(reader),
    }),
  },
  'read-index': {
    code: 18,
    write(writer, message) {
      writeWide(writer, message.id);
    },
    read: (reader) => ({ kind: 'read-index', id: readWide(reader) }),
  },
  'read-at': {
    code: 19,
    write(writer, message) {
      writeWide(writer, message.id);
      writeWide(writer, message.slot);
    },
    read: (reader) => ({ kind: 'read-at', id: readWide(reader), slot: readSlot(reader) }),
  },
};

export const PEER_CODECS: BodyCodecs<PeerMessage> = {
  ...ELECTION_CODECS,
  ...LOG_CODECS,
  ...FOLLOWER_CODECS,
};
