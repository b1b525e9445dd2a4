// Encodes and decodes the fields shared by messages, records and snapshots: IDs, ballots, results
// and lists. Timestamps and counters that grow with traffic (slots, sessions, requests, heartbeat
// rounds) have 53 bits so that they do not overflow. Other integers have 32 bits.

import { assert } from '../../../base/assert.ts';
import type { Reader, Writer } from '../../../base/bytes.ts';
import {
  DecodeError,
  readCount,
  readInt,
  readString,
  readU8,
  readU32,
  readWide,
  writeInt,
  writeString,
  writeU8,
  writeU32,
} from '../../../base/bytes.ts';
import { conflictValuesOf, valuesFrom } from '../../kv/commit.ts';
import type { KvResult, Values } from '../../kv/operation.ts';
import type { Ballot } from '../ballot.ts';
import type { ClientId, ReplicaId, SessionId, Slot } from '../ids.ts';
import { clientId, replicaId, sessionAt, slotAt } from '../ids.ts';

export const readReplica = (reader: Reader): ReplicaId => replicaId(readInt(reader));
export const readClient = (reader: Reader): ClientId => clientId(readInt(reader));
export const readSlot = (reader: Reader): Slot => slotAt(readWide(reader));
export const readSession = (reader: Reader): SessionId => sessionAt(readWide(reader));

/** Reads a byte and throws `DecodeError` unless it is below `limit`. */
export function readFlag(reader: Reader, limit: number, fieldName: string): number {
  const at = reader.offset;
  const value = readU8(reader);
  if (value >= limit) throw new DecodeError(`unknown ${fieldName} ${String(value)}`, at);
  return value;
}

/** Writes a presence byte, followed by the value unless it is null. */
export function writeNullable<T>(
  writer: Writer,
  value: T | null,
  write: (writer: Writer, value: T) => void,
): void {
  writeU8(writer, value === null ? 0 : 1);
  if (value !== null) write(writer, value);
}

export function readNullable<T>(reader: Reader, read: (reader: Reader) => T): T | null {
  return readFlag(reader, 2, 'presence') === 0 ? null : read(reader);
}

/** Writes the number of items, followed by the items. */
export function writeList<T>(
  writer: Writer,
  items: readonly T[],
  write: (writer: Writer, item: T) => void,
): void {
  writeInt(writer, items.length);
  for (const item of items) write(writer, item);
}

/** Reads a list of items that take at least `itemBytes` each in every format. */
export function readList<T>(reader: Reader, itemBytes: number, read: (reader: Reader) => T): T[] {
  const count = readCount(reader, itemBytes);
  const items: T[] = [];
  for (let index = 0; index < count; index++) items.push(read(reader));
  return items;
}

export function writeBallot(writer: Writer, ballot: Ballot): void {
  writeInt(writer, ballot.round);
  writeInt(writer, ballot.replica);
}

export function readBallot(reader: Reader): Ballot {
  return { round: readInt(reader), replica: readReplica(reader) };
}

/**
 * Writes a signed 32-bit digest as four bytes in every format. Digests are rarely small, so
 * variable-length encoding would not help.
 */
export function writeDigest(writer: Writer, digest: number): void {
  assert((digest | 0) === digest, 'a digest must be a signed 32-bit integer');
  writeU32(writer, digest);
}

export function readDigest(reader: Reader): number {
  return readU32(reader) | 0;
}

export function writeResult(writer: Writer, result: KvResult): void {
  assert(result === null || typeof result !== 'object', 'a session caches no values of a commit');
  if (typeof result === 'boolean') writeU8(writer, result ? 3 : 2);
  else writeNullable(writer, result, writeString);
}

function readResultBody(reader: Reader, flag: number): KvResult {
  if (flag >= 2) return flag === 3;
  return flag === 0 ? null : readString(reader);
}

export function readResult(reader: Reader): KvResult {
  return readResultBody(reader, readFlag(reader, VALUES_TAG, 'result'));
}

/**
 * The tag for the values that a failed commit returns. Tags 0 to 3 are for the results that
 * sessions cache.
 */
const VALUES_TAG = 4;

/**
 * Writes the result in a reply. Unlike a cached result, it can include the values from a failed
 * commit.
 */
export function writeReplyResult(writer: Writer, result: KvResult): void {
  const values = conflictValuesOf(result);
  if (values === null) {
    writeResult(writer, result);
    return;
  }
  writeU8(writer, VALUES_TAG);
  writeValues(writer, values);
}

export function readReplyResult(reader: Reader): KvResult {
  const flag = readFlag(reader, VALUES_TAG + 1, 'result');
  return flag === VALUES_TAG ? readValues(reader) : readResultBody(reader, flag);
}

export function writeValues(writer: Writer, values: Values): void {
  writeList(writer, Object.keys(values), (_, key) => {
    writeString(writer, key);
    writeNullable(writer, values[key] ?? null, writeString);
  });
}

/** No client sends more keys than this, because distinct keys would exceed its limit on a commit. */
const VALUES_MAX = 600_000;

export function readValues(reader: Reader): Values {
  if (readCount({ ...reader }, 2) > VALUES_MAX)
    throw new DecodeError('too many keys', reader.offset);
  return valuesFrom(
    readList(reader, 2, () => [readString(reader), readNullable(reader, readString)] as const),
  );
}
