// Encodes and decodes client requests and replies.

import type { Writer } from '../../../base/bytes.ts';
import {
  readString,
  readWide,
  writeInt,
  writeString,
  writeU8,
  writeWide,
} from '../../../base/bytes.ts';
import type { ClientId } from '../ids.ts';
import type { ClientMessage, ClientReply, ReadMode } from '../message.ts';
import type { BodyCodecs } from './body.ts';
import { readOperation, writeOperation } from './command.ts';
import { readChange, writeChange } from './configuration.ts';
import {
  readReplyResult,
  readClient,
  readFlag,
  readNullable,
  readReplica,
  readSession,
  writeReplyResult,
  writeNullable,
} from './fields.ts';

const READ_MODES = ['leader', 'here', 'stale'] as const;

/** The wire code of each read mode, which is its index in `READ_MODES`. */
const READ_MODE_CODE = { leader: 0, here: 1, stale: 2 } as const satisfies Record<ReadMode, number>;

/** The client and request IDs with which every request and reply starts. */
interface Address {
  readonly client: ClientId;
  readonly request: number;
}

function writeAddress(writer: Writer, address: Address): void {
  writeInt(writer, address.client);
  writeWide(writer, address.request);
}

const REQUEST_CODECS: BodyCodecs<ClientMessage> = {
  register: {
    code: 20,
    write: writeAddress,
    read: (reader) => ({ kind: 'register', client: readClient(reader), request: readWide(reader) }),
  },
  request: {
    code: 8,
    write(writer, message) {
      writeAddress(writer, message);
      writeWide(writer, message.session);
      writeWide(writer, message.sequence);
      writeWide(writer, message.acknowledged);
      writeOperation(writer, message.operation);
    },
    read: (reader) => ({
      kind: 'request',
      client: readClient(reader),
      request: readWide(reader),
      session: readSession(reader),
      sequence: readWide(reader),
      acknowledged: readWide(reader),
      operation: readOperation(reader),
    }),
  },
  read: {
    code: 21,
    write(writer, message) {
      writeAddress(writer, message);
      writeString(writer, message.key);
      writeU8(writer, READ_MODE_CODE[message.mode]);
    },
    read: (reader) => ({
      kind: 'read',
      client: readClient(reader),
      request: readWide(reader),
      key: readString(reader),
      mode: READ_MODES[readFlag(reader, READ_MODES.length, 'read mode')] ?? 'leader',
    }),
  },
  change: {
    code: 22,
    write(writer, message) {
      writeAddress(writer, message);
      writeChange(writer, message.change);
    },
    read: (reader) => ({
      kind: 'change',
      client: readClient(reader),
      request: readWide(reader),
      change: readChange(reader),
    }),
  },
};

const REPLY_CODECS: BodyCodecs<ClientReply> = {
  registered: {
    code: 23,
    write(writer, message) {
      writeAddress(writer, message);
      writeWide(writer, message.session);
    },
    read: (reader) => ({
      kind: 'registered',
      client: readClient(reader),
      request: readWide(reader),
      session: readSession(reader),
    }),
  },
  reply: {
    code: 9,
    write(writer, message) {
      writeAddress(writer, message);
      writeReplyResult(writer, message.result);
    },
    read: (reader) => ({
      kind: 'reply',
      client: readClient(reader),
      request: readWide(reader),
      result: readReplyResult(reader),
    }),
  },
  redirect: {
    code: 10,
    write(writer, message) {
      writeAddress(writer, message);
      writeNullable(writer, message.leader, writeInt);
    },
    read: (reader) => ({
      kind: 'redirect',
      client: readClient(reader),
      request: readWide(reader),
      leader: readNullable(reader, readReplica),
    }),
  },
  busy: {
    code: 24,
    write: writeAddress,
    read: (reader) => ({ kind: 'busy', client: readClient(reader), request: readWide(reader) }),
  },
  refused: {
    code: 25,
    write(writer, message) {
      writeAddress(writer, message);
      writeString(writer, message.reason);
    },
    read: (reader) => ({
      kind: 'refused',
      client: readClient(reader),
      request: readWide(reader),
      reason: readString(reader),
    }),
  },
  expired: {
    code: 26,
    write: writeAddress,
    read: (reader) => ({ kind: 'expired', client: readClient(reader), request: readWide(reader) }),
  },
  changed: {
    code: 27,
    write: writeAddress,
    read: (reader) => ({ kind: 'changed', client: readClient(reader), request: readWide(reader) }),
  },
  unchanged: {
    code: 28,
    write(writer, message) {
      writeAddress(writer, message);
      writeString(writer, message.reason);
    },
    read: (reader) => ({
      kind: 'unchanged',
      client: readClient(reader),
      request: readWide(reader),
      reason: readString(reader),
    }),
  },
};

export const CLIENT_CODECS: BodyCodecs<ClientMessage | ClientReply> = {
  ...REQUEST_CODECS,
  ...REPLY_CODECS,
};
