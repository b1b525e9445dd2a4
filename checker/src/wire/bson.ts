/** Decodes BSON into JSON-like values, and encodes the few types that our own commands need. */

import { Fields } from './reader.ts';

export type Document = Readonly<Record<string, unknown>>;

/** A value that JSON lacks. It keeps its encoding, so that it can be sent back unchanged. */
export class Opaque {
  readonly type: number;
  readonly bytes: Buffer;
  readonly #json: string | number;

  constructor(type: number, bytes: Buffer, json: string | number = bytes.toString('hex')) {
    this.type = type;
    this.bytes = bytes;
    this.#json = json;
  }

  toJSON(): string | number {
    return this.#json;
  }
}

const TYPE = {
  double: 1,
  string: 2,
  document: 3,
  array: 4,
  binary: 5,
  boolean: 8,
  date: 9,
  regex: 11,
  pointer: 12,
  code: 13,
  symbol: 14,
  scopedCode: 15,
  int32: 16,
  int64: 18,
  decimal: 19,
} as const;

/** The sizes of undefined, ObjectId, null, timestamp, MaxKey and MinKey. */
const OTHER_SIZES: Readonly<Record<number, number>> = { 6: 0, 7: 12, 10: 0, 17: 8, 127: 0, 255: 0 };

const DECIMAL_BIAS = 6176n;

export function int32(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeInt32LE(value);
  return bytes;
}

/** Reads a length, and then that many bytes plus `extra`. */
export const takeSized = (fields: Fields, extra: number): Buffer =>
  fields.take(fields.take(4).readInt32LE() + extra);

function formatDecimal(bytes: Buffer): string {
  const bits = (bytes.readBigUInt64LE(8) << 64n) | bytes.readBigUInt64LE();
  const exponent = BigInt.asUintN(14, bits >> 113n) - DECIMAL_BIAS;
  return `${bits >> 127n ? '-' : ''}${BigInt.asUintN(113, bits)}e${exponent}`;
}

function readValue(type: number, fields: Fields): unknown {
  switch (type) {
    case TYPE.double:
      return fields.take(8).readDoubleLE();
    case TYPE.string:
    case TYPE.code:
    case TYPE.symbol:
      return takeSized(fields, 0).subarray(0, -1).toString();
    case TYPE.document:
      return readDocument(fields);
    case TYPE.array:
      return Object.values(readDocument(fields));
    case TYPE.binary: {
      const bytes = takeSized(fields, 1);
      return new Opaque(
        type,
        Buffer.concat([int32(bytes.length - 1), bytes]),
        bytes.toString('hex', 1),
      );
    }
    case TYPE.boolean:
      return fields.take(1)[0] === 1;
    case TYPE.date:
      return new Date(Number(fields.take(8).readBigInt64LE()));
    case TYPE.regex:
      return `/${fields.string()}/${fields.string()}`;
    case TYPE.pointer:
    case TYPE.scopedCode:
      return takeSized(fields, type === TYPE.pointer ? 12 : -4).toString('hex');
    case TYPE.int32:
      return fields.take(4).readInt32LE();
    case TYPE.int64: {
      const bytes = fields.take(8);
      const value = bytes.readBigInt64LE();
      return new Opaque(
        type,
        bytes,
        Number.isSafeInteger(Number(value)) ? Number(value) : `${value}`,
      );
    }
    case TYPE.decimal:
      return formatDecimal(fields.take(16));
    default: {
      const size = OTHER_SIZES[type];
      if (size === undefined) throw new RangeError(`a document has the unknown BSON type ${type}`);
      return size === 0 ? null : new Opaque(type, fields.take(size));
    }
  }
}

/** A nested document or array whose name is in `rawNames` is returned as a Buffer. */
export function readDocument(outer: Fields, rawNames?: readonly string[]): Document {
  const fields = new Fields(takeSized(outer, -4));
  const entries: [string, unknown][] = [];
  while (fields.remaining > 1) {
    const type = fields.take(1).readUInt8();
    const name = fields.string();
    const isRaw = (type === TYPE.document || type === TYPE.array) && rawNames?.includes(name);
    entries.push([name, isRaw ? fields.take(fields.peekInt32LE()) : readValue(type, fields)]);
  }
  return Object.fromEntries(entries);
}

/** Takes an encoded array of documents, and returns the bytes of each as a Latin-1 string. */
export function splitDocuments(array: Buffer): string[] {
  const documents: string[] = [];
  for (let end = 4; end < array.length - 1;) {
    const start = array.indexOf(0, end) + 1;
    end = start + array.readUInt32LE(start);
    documents.push(array.toString('latin1', start, end));
  }
  return documents;
}

export const toNumber = (value: unknown): number =>
  Number(value instanceof Opaque ? value.toJSON() : value);

function encodeValue(value: unknown): readonly [type: number, ...parts: Buffer[]] {
  if (value instanceof Opaque) return [value.type, value.bytes];
  if (Buffer.isBuffer(value)) return [TYPE.binary, int32(value.length), Buffer.of(0), value];
  if (typeof value === 'number') return [TYPE.int32, int32(value)];
  if (typeof value === 'boolean') return [TYPE.boolean, Buffer.of(Number(value))];
  if (typeof value === 'string')
    return [TYPE.string, int32(Buffer.byteLength(value) + 1), Buffer.from(`${value}\0`)];
  return [Array.isArray(value) ? TYPE.array : TYPE.document, encodeDocument(value as Document)];
}

/** Numbers must be 32-bit integers. */
export function encodeDocument(document: Document): Buffer {
  const body = Buffer.concat(
    Object.entries(document).flatMap(([name, value]) => {
      const [type, ...parts] = encodeValue(value);
      return [Buffer.of(type), Buffer.from(`${name}\0`), ...parts];
    }),
  );
  return Buffer.concat([int32(body.length + 5), body, Buffer.of(0)]);
}
