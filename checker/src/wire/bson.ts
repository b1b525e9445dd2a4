/** Reads and writes BSON with MongoDB's own library, and shows its values as JSON. */

import { createRequire } from 'node:module';
import type * as Bson from 'bson';
import type { Fields } from './reader.ts';

export type Document = Readonly<Record<string, unknown>>;

let library: typeof Bson | undefined;

/** Only a test that lists a MongoDB server loads the library. */
const bson = (): typeof Bson => (library ??= createRequire(import.meta.url)('bson') as typeof Bson);

/**
 * A 64-bit integer keeps its type, so that it can be sent back unchanged. The documents of an array
 * whose name is in `rawArrays` remain Buffers.
 */
export function readDocument(fields: Fields, rawArrays: readonly string[] = []): Document {
  return bson().deserialize(fields.take(fields.peekInt32LE()), {
    fieldsAsRaw: Object.fromEntries(rawArrays.map((name) => [name, true])),
    promoteLongs: false,
    // MongoDB accepts patterns that JavaScript rejects, and strings that are not UTF-8.
    bsonRegExp: true,
    validation: { utf8: false },
  });
}

export const encodeDocument = (document: Document): Uint8Array => bson().serialize(document);

/** Returns the exact number or text for a value that JSON lacks, and undefined for any other value. */
export function toScalar(value: unknown): string | number | undefined {
  const { Binary, BSONRegExp, Decimal128, Long, ObjectId, Timestamp } = bson();
  if (value instanceof ObjectId) return value.toHexString();
  if (value instanceof Binary) return Buffer.from(value.buffer).toString('hex');
  if (value instanceof Timestamp) return Buffer.from(value.toBytesLE()).toString('hex');
  if (value instanceof Long)
    return Number.isSafeInteger(value.toNumber()) ? value.toNumber() : value.toString();
  if (value instanceof BSONRegExp) return `/${value.pattern}/${value.options}`;
  return value instanceof Decimal128 ? value.toString() : undefined;
}

export const toNumber = (value: unknown): number => Number(toScalar(value) ?? value);

export const stringify = (value: unknown): string =>
  JSON.stringify(value, function (this: Document, name: string, json: unknown): unknown {
    return toScalar(this[name]) ?? json;
  });
