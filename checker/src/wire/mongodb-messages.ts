/** Encodes and decodes the messages of MongoDB's wire protocol. */

import type { Document } from './bson.ts';
import { encodeDocument, readDocument } from './bson.ts';
import type { Request } from './protocol.ts';
import { UnsupportedError } from './protocol.ts';
import { Fields } from './reader.ts';

export interface MongoRequest extends Request {
  readonly id: number;
  readonly command: Document;
}

export const HEADER_LENGTH = 16;
const OPCODE = { reply: 1, query: 2004, compressed: 2012, message: 2013 } as const;
const FLAG = { checksum: 1, moreToCome: 2 } as const;

export const hasHeader = (bytes: Buffer): boolean =>
  bytes.length >= HEADER_LENGTH && Object.values<number>(OPCODE).includes(bytes.readInt32LE(12));

/** Returns whether the sender of a message expects no response. */
export const hasMoreToCome = (bytes: Buffer): boolean =>
  bytes.readInt32LE(12) === OPCODE.message &&
  (bytes.readInt32LE(HEADER_LENGTH) & FLAG.moreToCome) !== 0;

/** The fields of a cursor that hold its documents. */
export const BATCHES = ['firstBatch', 'nextBatch'] as const;

/** The documents of an array whose name is in `rawArrays` remain Buffers. */
export function decodeMessage(bytes: Buffer, rawArrays?: readonly string[]): Document {
  const opcode = bytes.readInt32LE(12);
  if (opcode === OPCODE.compressed) throw new UnsupportedError('compression');
  const fields = new Fields(bytes.subarray(HEADER_LENGTH));
  const flags = fields.take(4).readInt32LE();
  // Only the first exchange of a connection uses the legacy opcodes.
  if (opcode !== OPCODE.message) {
    if (opcode === OPCODE.query) fields.string();
    fields.take(opcode === OPCODE.query ? 8 : 16);
    return readDocument(fields);
  }
  let body: Document = {};
  while (fields.remaining > (flags & FLAG.checksum ? 4 : 0)) {
    if (fields.take(1)[0] === 0) {
      body = { ...readDocument(fields, rawArrays), ...body };
      continue;
    }
    const sequence = new Fields(fields.take(fields.take(4).readInt32LE() - 4));
    const documents: Document[] = [];
    body = { ...body, [sequence.string()]: documents };
    while (sequence.remaining > 0) documents.push(readDocument(sequence));
  }
  return body;
}

function int32(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeInt32LE(value);
  return bytes;
}

export function encodeMessage(document: Document, responseTo = 0): Buffer {
  const body = Buffer.concat([int32(0), Buffer.of(0), encodeDocument(document)]);
  const header = [HEADER_LENGTH + body.length, 0, responseTo, OPCODE.message];
  return Buffer.concat([...header.map(int32), body]);
}

/** Returns the documents in the response to a query, or undefined for any other response. */
export function batchOf<T = Document>({ cursor }: Document): readonly T[] | undefined {
  const { firstBatch, nextBatch } = Object(cursor) as Record<string, T[] | undefined>;
  return firstBatch ?? nextBatch;
}
