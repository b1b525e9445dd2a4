/** Decodes the values in MySQL's rows and statement parameters. */

import type { Cell } from './protocol.ts';
import type { Fields } from './reader.ts';

const NULL_LENGTH = -1;
/** The size of each integer type, in bytes. */
const INTEGER_SIZES: Readonly<Record<number, number>> = { 1: 1, 2: 2, 3: 4, 8: 8, 9: 4, 13: 2 };
const TYPE = { float: 4, double: 5, null: 6, time: 11 } as const;
const DATE_TYPES = [7, 10, 12];

/** Reads a length-encoded integer. */
export function readLength(fields: Fields): number {
  const [first = 0] = fields.take(1);
  if (first <= 0xfb) return first === 0xfb ? NULL_LENGTH : first;
  if (first === 0xfe) return Number(fields.take(8).readBigUInt64LE());
  const size = first === 0xfc ? 2 : 3;
  return fields.take(size).readUIntLE(0, size);
}

export function readText(fields: Fields): Cell {
  const length = readLength(fields);
  return length === NULL_LENGTH ? null : fields.take(length).toString();
}

function readBinaryValue(fields: Fields, type: number): Cell {
  const size = INTEGER_SIZES[type];
  if (size === 8) return String(fields.take(8).readBigInt64LE());
  if (size !== undefined) return String(fields.take(size).readIntLE(0, size));
  if (type === TYPE.float) return String(fields.take(4).readFloatLE());
  if (type === TYPE.double) return String(fields.take(8).readDoubleLE());
  if (type !== TYPE.time && !DATE_TYPES.includes(type)) return readText(fields);
  // Trailing zero fields are omitted.
  const bytes = Buffer.concat([fields.take(readLength(fields))], 12);
  const join = (start: number, end: number, separator: string): string =>
    [...bytes.subarray(start, end)].map((part) => String(part).padStart(2, '0')).join(separator);
  if (type === TYPE.time) return join(5, 8, ':');
  return `${bytes.readUInt16LE()}-${join(2, 4, '-')} ${join(4, 7, ':')}`;
}

/** `nulls` has one bit for each value, starting at bit `offset`. */
export const readBinaryValues = (
  fields: Fields,
  types: readonly number[],
  nulls: Buffer,
  offset: number,
): Cell[] =>
  types.map((type, index) => {
    const bit = index + offset;
    const isNull = type === TYPE.null || ((nulls[bit >> 3] ?? 0) & (1 << (bit & 7))) !== 0;
    return isNull || fields.remaining <= 0 ? null : readBinaryValue(fields, type);
  });
