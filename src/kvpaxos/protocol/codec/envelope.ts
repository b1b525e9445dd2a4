// The envelope of every encoded value: a leading format byte and no trailing bytes. Format 1 uses
// fixed-width integers and later formats use variable-length integers. Format 4 appends fields to
// some messages.

import type { Reader, Writer } from '../../../base/bytes.ts';
import { DecodeError, expectEnd, newReader, readU8, writeU8 } from '../../../base/bytes.ts';
import type { Format } from '../configuration.ts';
import { NEWEST_FORMAT } from '../configuration.ts';

/** Starts a value. Integers use the encoding of `format` until `endValue` is called. */
export function beginValue(writer: Writer, format: Format): void {
  writeU8(writer, format);
  writer.isCompact = format > 1;
}

/**
 * Ends a value and restores fixed-width integers, which hosts use for their framing in every
 * format.
 */
export function endValue(writer: Writer): void {
  writer.isCompact = false;
}

export function readFormat(reader: Reader): Format {
  const at = reader.offset;
  const format = readU8(reader);
  if (format < 1 || format > NEWEST_FORMAT) {
    throw new DecodeError(`unknown format ${String(format)}`, at);
  }
  return format as Format;
}

/** Decodes a buffer that contains exactly one value. */
export function decodeValue<T>(bytes: Uint8Array, read: (reader: Reader, format: Format) => T): T {
  const reader = newReader(bytes);
  const format = readFormat(reader);
  reader.isCompact = format > 1;
  const value = read(reader, format);
  expectEnd(reader);
  return value;
}
