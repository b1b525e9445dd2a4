// Binary encoding of integers and length-prefixed strings for network messages and files. Integers
// are either fixed-width little-endian or variable-length LEB128, depending on the writer's
// `isCompact` setting.

import { AssertionError } from './assert.ts';

/**
 * The maximum values of 32-bit integers and of "wide" 53-bit integers, which hold counters that may
 * exceed 32 bits.
 */
const MAX_INT = 0xffff_ffff;
const MAX_WIDE = Number.MAX_SAFE_INTEGER;
const TWO_32 = 0x1_0000_0000;

/**
 * Thrown when the input does not match the binary format. `offset` is the byte position of the
 * error.
 */
export class DecodeError extends Error {
  override readonly name = 'DecodeError';
  readonly code = 'decode';
  readonly offset: number;
  constructor(message: string, offset: number) {
    super(`${message} at byte ${String(offset)}`);
    this.offset = offset;
  }
}

/**
 * These globals exist in Node and in browsers. They are declared here because platform-independent
 * modules compile without Node or DOM types.
 */
declare const TextEncoder: new () => {
  encodeInto(text: string, bytes: Uint8Array): { readonly read: number; readonly written: number };
};
declare const TextDecoder: new () => { decode(bytes: Uint8Array): string };

/**
 * `TextEncoder` and `TextDecoder` are many times faster than a loop over code units. For text
 * without surrogates, this module's string encoding is the same as UTF-8, so `TextEncoder` can
 * write that text. `TextDecoder` is used only for ASCII.
 */
const UTF_8 = new TextEncoder();
const ASCII = new TextDecoder();
const SURROGATE = /[\ud800-\udfff]/;

/**
 * Long strings are decoded in chunks of this many code units, because appending single units is
 * slow.
 */
const CHUNK_UNITS = 4096;
/** V8 spreads a plain array many times faster than a typed array. */
const CHUNK = Array.from({ length: CHUNK_UNITS }, () => 0);
/**
 * For strings of at least this length, trying the native ASCII encoder is faster than writing each
 * code unit.
 */
const NATIVE_ENCODE_MIN_UNITS = 48;
/**
 * Strings up to this length are decoded in a loop, which is faster than calling the native decoder.
 */
const SHORT_UNITS = 24;
/** Reusable code unit buffers for short strings, indexed by string length. */
const SHORT_STRINGS = Array.from({ length: SHORT_UNITS + 1 }, (_, length) =>
  Array.from({ length }, () => 0),
);

/** A growable output buffer. The first `length` bytes are valid. */
export interface Writer {
  bytes: Uint8Array;
  length: number;
  /** Whether `writeInt`, `writeWide` and string lengths use variable-length encoding. */
  isCompact: boolean;
}

/** Creates an empty writer that grows as needed. Set `length` to 0 to reuse it. */
export function newWriter(capacity = 256): Writer {
  return { bytes: new Uint8Array(capacity), length: 0, isCompact: false };
}

function reserve(writer: Writer, extra: number): void {
  const needed = writer.length + extra;
  if (needed <= writer.bytes.length) return;
  const larger = new Uint8Array(Math.max(needed, writer.bytes.length * 2));
  larger.set(writer.bytes.subarray(0, writer.length));
  writer.bytes = larger;
}

/** Appends one byte. */
export function writeU8(writer: Writer, value: number): void {
  reserve(writer, 1);
  writer.bytes[writer.length++] = value;
}

/** Appends an integer taken modulo 2^32, in four bytes. */
export function writeU32(writer: Writer, value: number): void {
  reserve(writer, 4);
  const { bytes, length } = writer;
  bytes[length] = value;
  bytes[length + 1] = value >>> 8;
  bytes[length + 2] = value >>> 16;
  bytes[length + 3] = value >>> 24;
  writer.length += 4;
}

/** Appends the bytes of another writer. For short data, a loop is faster than creating a view. */
export function writeBytes(writer: Writer, { bytes, length }: Writer): void {
  reserve(writer, length);
  const { bytes: target, length: start } = writer;
  for (let at = 0; at < length; at++) target[start + at] = bytes[at] as number;
  writer.length += length;
}

function throwInvalidInteger(value: number): never {
  throw new AssertionError(`${String(value)} cannot be written as an integer`);
}

function writeVarint(writer: Writer, value: number): void {
  if (value < 0x80) {
    writeU8(writer, value);
    return;
  }
  reserve(writer, 8);
  const { bytes } = writer;
  let position = writer.length;
  let rest = value;
  for (; rest > 0x7fff_ffff; rest = Math.floor(rest / 128)) bytes[position++] = rest | 0x80;
  for (; rest > 0x7f; rest >>>= 7) bytes[position++] = rest | 0x80;
  bytes[position++] = rest;
  writer.length = position;
}

/** Appends an unsigned 32-bit integer. */
export function writeInt(writer: Writer, value: number): void {
  if (value >>> 0 !== value) throwInvalidInteger(value);
  if (writer.isCompact) writeVarint(writer, value);
  else writeU32(writer, value);
}

/** Appends an unsigned 53-bit integer. */
export function writeWide(writer: Writer, value: number): void {
  const isSmall = value >>> 0 === value;
  if (!isSmall && !(value >= 0 && Number.isSafeInteger(value))) throwInvalidInteger(value);
  if (writer.isCompact) writeVarint(writer, value);
  else {
    writeU32(writer, value);
    writeU32(writer, isSmall ? 0 : Math.floor(value / TWO_32));
  }
}

/**
 * Appends a string as its length in UTF-16 code units, followed by one to three bytes per unit.
 * Surrogates are encoded individually, so every JavaScript string round-trips, even if it is not
 * valid Unicode.
 */
export function writeString(writer: Writer, text: string): void {
  writeInt(writer, text.length);
  if (text.length >= NATIVE_ENCODE_MIN_UNITS && writeAscii(writer, text)) return;
  reserve(writer, text.length * 3);
  const { bytes } = writer;
  let position = writer.length;
  if (text.length >= CHUNK_UNITS && !SURROGATE.test(text)) {
    writer.length += UTF_8.encodeInto(text, bytes.subarray(position)).written;
    return;
  }
  for (let index = 0; index < text.length; index++) {
    const unit = text.charCodeAt(index);
    if (unit < 0x80) bytes[position++] = unit;
    else if (unit < 0x800) {
      bytes[position++] = 0xc0 | (unit >> 6);
      bytes[position++] = 0x80 | (unit & 0x3f);
    } else {
      bytes[position++] = 0xe0 | (unit >> 12);
      bytes[position++] = 0x80 | ((unit >> 6) & 0x3f);
      bytes[position++] = 0x80 | (unit & 0x3f);
    }
  }
  writer.length = position;
}

/**
 * Appends `text` if it is entirely ASCII, and returns whether it did. Reserves only one byte per
 * code unit.
 */
function writeAscii(writer: Writer, text: string): boolean {
  reserve(writer, text.length);
  const { bytes, length } = writer;
  const { read } = UTF_8.encodeInto(text, bytes.subarray(length, length + text.length));
  if (read < text.length) return false;
  writer.length += text.length;
  return true;
}

/** Returns a copy of the bytes written so far. */
export function copyWrittenBytes(writer: Writer): Uint8Array {
  return writer.bytes.slice(0, writer.length);
}

/** An input buffer and the current read position. */
export interface Reader {
  readonly bytes: Uint8Array;
  offset: number;
  /** Whether integers use variable-length encoding. Must match the writer's setting. */
  isCompact: boolean;
}

/** Creates a reader positioned at the start of `bytes`. */
export function newReader(bytes: Uint8Array): Reader {
  return { bytes, offset: 0, isCompact: false };
}

/** Reads one byte. Throws `DecodeError` at the end of the input. */
export function readU8(reader: Reader): number {
  const value = reader.bytes[reader.offset];
  if (value === undefined) throw new DecodeError('unexpected end of data', reader.offset);
  reader.offset++;
  return value;
}

/**
 * Reads a fixed-width unsigned 32-bit integer. Throws `DecodeError` if fewer than four bytes
 * remain.
 */
export function readU32(reader: Reader): number {
  const { bytes, offset } = reader;
  if (offset + 4 > bytes.length) throw new DecodeError('unexpected end of data', offset);
  reader.offset += 4;
  return (
    ((bytes[offset] ?? 0) |
      ((bytes[offset + 1] ?? 0) << 8) |
      ((bytes[offset + 2] ?? 0) << 16) |
      ((bytes[offset + 3] ?? 0) << 24)) >>>
    0
  );
}

function readVarint(reader: Reader, max: number): number {
  const position = reader.offset;
  let value = 0;
  let scale = 1;
  let byte = readU8(reader);
  for (; byte > 0x7f && scale < MAX_WIDE; byte = readU8(reader)) {
    value += (byte & 0x7f) * scale;
    scale *= 128;
  }
  value += byte * scale;
  if (value > max) throw new DecodeError('integer out of range', position);
  if (byte === 0 && scale > 1) throw new DecodeError('overlong integer encoding', position);
  return value;
}

/**
 * Reads an unsigned 32-bit integer written by `writeInt`. Throws `DecodeError` if the encoding is
 * invalid.
 */
export function readInt(reader: Reader): number {
  return reader.isCompact ? readVarint(reader, MAX_INT) : readU32(reader);
}

/**
 * Combines two 32-bit halves into one number. Skips the multiplication if `high` is 0, which is the
 * common case. V8 would store the product as a heap-allocated float, and storing that float in a
 * field slows down all objects of the same shape.
 */
export function joinWide(low: number, high: number): number {
  return high === 0 ? low : high * TWO_32 + low;
}

/**
 * Reads an unsigned 53-bit integer written by `writeWide`. Throws `DecodeError` if the encoding is
 * invalid.
 */
export function readWide(reader: Reader): number {
  if (reader.isCompact) return readVarint(reader, MAX_WIDE);
  const position = reader.offset;
  const value = joinWide(readU32(reader), readU32(reader));
  if (value > MAX_WIDE) throw new DecodeError('integer out of range', position);
  return value;
}

/**
 * Reads an item count and checks that the remaining input has at least `itemBytes` bytes per item,
 * so that a corrupt count cannot exhaust memory.
 */
export function readCount(reader: Reader, itemBytes: number): number {
  const position = reader.offset;
  const count = readInt(reader);
  if (count * itemBytes > reader.bytes.length - reader.offset) {
    throw new DecodeError(`count ${String(count)} exceeds the bytes left`, position);
  }
  return count;
}

function readContinuationByte(reader: Reader): number {
  const position = reader.offset;
  const byte = readU8(reader);
  if ((byte & 0xc0) !== 0x80) throw new DecodeError('bad continuation byte in a string', position);
  return byte & 0x3f;
}

function readUnit(reader: Reader): number {
  const position = reader.offset;
  const first = readU8(reader);
  if (first < 0x80) return first;
  const isTwoBytes = (first & 0xe0) === 0xc0;
  if (!isTwoBytes && (first & 0xf0) !== 0xe0)
    throw new DecodeError('bad byte in a string', position);
  const unit = isTwoBytes
    ? ((first & 0x1f) << 6) | readContinuationByte(reader)
    : ((first & 0x0f) << 12) | (readContinuationByte(reader) << 6) | readContinuationByte(reader);
  if (unit < (isTwoBytes ? 0x80 : 0x800))
    throw new DecodeError('overlong byte in a string', position);
  return unit;
}

/** Decodes the valid units inline, and leaves it to `readUnit` to report an error. */
function readUnits(reader: Reader, target: number[]): void {
  const { bytes } = reader;
  let at = reader.offset;
  for (let index = 0; index < target.length; index++) {
    const first = bytes[at] ?? 0xff;
    if (first < 0x80) {
      target[index] = first;
      at++;
      continue;
    }
    const second = (bytes[at + 1] ?? 0) ^ 0x80;
    if (first >= 0xc2 && first < 0xe0 && second < 0x40) {
      target[index] = ((first & 0x1f) << 6) | second;
      at += 2;
      continue;
    }
    const third = (bytes[at + 2] ?? 0) ^ 0x80;
    const unit = ((first & 0x0f) << 12) | (second << 6) | third;
    const isValid = first >> 4 === 0xe && (second | third) < 0x40 && unit >= 0x800;
    target[index] = isValid ? unit : readUnit({ ...reader, offset: at });
    at += 3;
  }
  reader.offset = at;
}

/** Reads a string that `writeString` wrote. */
export function readString(reader: Reader): string {
  const units = readCount(reader, 1);
  const buffer = SHORT_STRINGS[units];
  if (buffer !== undefined) {
    for (let index = 0; index < units; index++) buffer[index] = readUnit(reader);
    return String.fromCharCode(...buffer);
  }
  let text = '';
  const asciiText = readAscii(reader, units);
  if (asciiText !== null) return asciiText;
  for (let remaining = units; remaining > 0;) {
    const asciiLength = countAsciiBytes(reader, remaining);
    if (asciiLength >= CHUNK_UNITS) {
      text += ASCII.decode(reader.bytes.subarray(reader.offset, reader.offset + asciiLength));
      reader.offset += asciiLength;
      remaining -= asciiLength;
      continue;
    }
    const chunk = remaining < CHUNK_UNITS ? CHUNK.slice(0, remaining) : CHUNK;
    readUnits(reader, chunk);
    text += String.fromCharCode(...chunk);
    remaining -= chunk.length;
  }
  return text;
}

/**
 * Reads a string if it is entirely ASCII, and returns null otherwise. Non-ASCII input is detected
 * because it decodes either to fewer code units than bytes or to replacement characters.
 */
function readAscii(reader: Reader, units: number): string | null {
  if (countAsciiBytes(reader, SHORT_UNITS) < SHORT_UNITS) return null;
  const end = reader.offset + units;
  const text = ASCII.decode(reader.bytes.subarray(reader.offset, end));
  if (text.length < units || text.includes('\ufffd')) return null;
  reader.offset = end;
  return text;
}

/** Counts the consecutive ASCII bytes at the read position, up to `units`. */
function countAsciiBytes({ bytes, offset }: Reader, units: number): number {
  const end = Math.min(offset + units, bytes.length);
  let position = offset;
  while (position < end && (bytes[position] ?? 0) < 0x80) position++;
  return position - offset;
}

/** Throws `DecodeError` if unread bytes remain. */
export function expectEnd(reader: Reader): void {
  if (reader.offset !== reader.bytes.length) {
    throw new DecodeError('unexpected trailing data', reader.offset);
  }
}
