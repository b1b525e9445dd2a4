/**
 * Fixed-size bit sets. The session guarantee check uses them to compute unions of write sets
 * quickly.
 */

export type Bits = Uint32Array;

export function newBits(size: number): Bits {
  return new Uint32Array((size + 31) >>> 5);
}

export function hasBit(bits: Bits, index: number): boolean {
  return (((bits[index >>> 5] ?? 0) >>> (index & 31)) & 1) === 1;
}

export function addBit(bits: Bits, index: number): void {
  bits[index >>> 5] = (bits[index >>> 5] ?? 0) | (1 << (index & 31));
}

/** Adds all members of `other` to `bits`. Returns true if `bits` changed. */
export function unionInto(bits: Bits, other: Bits): boolean {
  let hasChanged = false;
  for (let word = 0; word < bits.length; word++) {
    const before = bits[word] ?? 0;
    const merged = (before | (other[word] ?? 0)) >>> 0;
    if (merged === before) continue;
    bits[word] = merged;
    hasChanged = true;
  }
  return hasChanged;
}

export function removeBit(bits: Bits, index: number): void {
  bits[index >>> 5] = (bits[index >>> 5] ?? 0) & ~(1 << (index & 31));
}

/** Returns a copy of `bits` with only the members in the range [from, to). */
export function copyRange(bits: Bits, from: number, to: number): Bits {
  const copy = bits
    .slice()
    .fill(0, 0, from >>> 5)
    .fill(0, (to + 31) >>> 5);
  for (let index = from & ~31; index < from; index++) removeBit(copy, index);
  for (let index = to; (index & 31) !== 0; index++) removeBit(copy, index);
  return copy;
}

/** Returns the largest member of `bits` that `other` lacks, or -1 if there is none. */
export function lastMissing(bits: Bits, other: Bits): number {
  for (let word = bits.length - 1; word >= 0; word--) {
    const missing = (bits[word] ?? 0) & ~(other[word] ?? 0);
    if (missing !== 0) return 32 * word + 31 - Math.clz32(missing);
  }
  return -1;
}

/** Returns the smallest member that satisfies `matches`, or -1 if there is none. */
export function findMember(bits: Bits, matches: (member: number) => boolean = () => true): number {
  for (let word = 0; word < bits.length; word++) {
    for (let rest = bits[word] ?? 0; rest !== 0; rest &= rest - 1) {
      const member = 32 * word + 31 - Math.clz32(rest & -rest);
      if (matches(member)) return member;
    }
  }
  return -1;
}
