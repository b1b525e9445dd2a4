// Computes and combines zlib CRC-32 checksums. Combining lets a message that is sent to several
// replicas be checksummed only once.

import * as zlib from 'node:zlib';

/**
 * Computes the CRC-32 of `bytes`, continuing from `previous`, the checksum of the preceding data.
 */
export type Crc32 = (bytes: Uint8Array, previous?: number) => number;

/** The built-in CRC-32 function, or undefined before Node.js 20.15. */
export const crc32 = zlib.crc32 as Crc32 | undefined;

const POLYNOMIAL = 0xedb8_8320;
/** The polynomials 1 and x^8 over GF(2), with the lowest power in the highest bit. */
const ONE = 0x8000_0000;
const X_POW_8 = 0x0080_0000;

/** Multiplies two polynomials modulo the CRC-32 polynomial. */
function multiply(left: number, right: number): number {
  let sum = 0;
  let power = right;
  for (let bit = ONE; bit !== 0; bit >>>= 1) {
    if ((left & bit) !== 0) sum ^= power;
    power = (power >>> 1) ^ (power & 1 ? POLYNOMIAL : 0);
  }
  return sum >>> 0;
}

/**
 * Returns the CRC-32 of two concatenated blocks, given their checksums and the byte length of the
 * second block (zlib's `crc32_combine`).
 */
export function combineCrc32(first: number, second: number, length: number): number {
  let shift = ONE;
  let power = X_POW_8;
  for (let remaining = length; remaining > 0; remaining = Math.floor(remaining / 2)) {
    if (remaining % 2 === 1) shift = multiply(shift, power);
    power = multiply(power, power);
  }
  return (multiply(first, shift) ^ second) >>> 0;
}
