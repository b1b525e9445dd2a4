/**
 * Hashes plain data. Values that are equal under `sameData` have equal hashes. For long strings,
 * only a sample of the characters is hashed.
 */

const STRING_SAMPLES = 16;
const MAX_DEPTH = 4;
const floatView = new Float64Array(1);
const intView = new Int32Array(floatView.buffer);

/** Returns a 32-bit hash of `data`. */
export function hashData(data: unknown): number {
  return hashToDepth(data, MAX_DEPTH);
}

function hashToDepth(data: unknown, depth: number): number {
  if (typeof data === 'number') return hashNumber(data);
  if (typeof data === 'string') return hashText(data);
  if (data === null) return 0x3c6ef372;
  if (typeof data === 'boolean') return data ? 0x1b873593 : 0x2545f491;
  if (typeof data !== 'object') return 0x165667b1;
  let hash = 0x27d4eb2f;
  if (depth === 0) return hash;
  if (Array.isArray(data)) {
    for (const element of data) hash = mix(hash, hashToDepth(element, depth - 1));
    return hash;
  }
  // Sum the hashes of the entries so that key order does not matter.
  for (const [key, value] of Object.entries(data)) {
    hash = (hash + mix(hashText(key), hashToDepth(value, depth - 1))) | 0;
  }
  return hash;
}

export function mix(hash: number, value: number): number {
  const mixed = Math.imul(hash ^ value, 0x9e3779b1);
  return mixed ^ (mixed >>> 15);
}

function hashNumber(value: number): number {
  floatView[0] = value;
  return mix(intView[0] ?? 0, intView[1] ?? 0);
}

function hashText(text: string): number {
  const { length } = text;
  const step = Math.max(1, Math.floor(length / STRING_SAMPLES));
  let hash = length;
  for (let i = length - 1; i >= 0; i -= step) hash = mix(hash, text.charCodeAt(i));
  return hash;
}
