// Hashes up to eight strings in parallel with four-lane SIMD instructions. Each hash step depends
// on the previous step, so hashing one string at a time leaves most of the CPU idle. JavaScript has
// no SIMD, so this module assembles a small WebAssembly program.
//
// Without it, the state machine needs two to three times the CPU time to store long ASCII values
// under new keys.

/**
 * These globals exist in Node and in browsers. They are declared here because platform-independent
 * modules compile without Node or DOM types.
 */
declare const WebAssembly: {
  readonly Module: new (bytes: Uint8Array) => object;
  readonly Instance: new (module: object) => { readonly exports: object };
};
declare const TextEncoder: new () => {
  encodeInto(text: string, bytes: Uint8Array): { readonly read: number };
};
const UTF_8 = new TextEncoder();

export const HASH_LANES = 8;

/**
 * The number of bytes of each string that are in WebAssembly memory at a time. The chunks are
 * stored after the hash states.
 */
const CHUNK_BYTES = 1 << 14;
const STATE_BYTES = 64;
const PAGES = 3;

type Code = readonly number[];

/** Encodes an unsigned 32-bit integer as LEB128. */
function encodeLeb128(value: number): Code {
  return value < 0x80 ? [value] : [(value & 0x7f) | 0x80, ...encodeLeb128(value >>> 7)];
}
const withLengthPrefix = (code: Code): Code => [...encodeLeb128(code.length), ...code];
const section = (id: number, ...code: number[]): Code => [id, ...withLengthPrefix(code)];

const get = (local: number): Code => [0x20, local];
const set = (local: number): Code => [0x21, local];
const tee = (local: number): Code => [0x22, local];
/**
 * Encodes an `i32.const` instruction. Its operand is five bytes of signed LEB128, with the sign in
 * the last byte.
 */
const constant = (value: number): Code => [
  0x41,
  ...[0, 7, 14, 21].map((shift) => ((value >> shift) & 0x7f) | 0x80),
  (value >> 28) & 0x7f,
];
const vector = (opcode: number, ...rest: number[]): Code => [
  0xfd,
  ...encodeLeb128(opcode),
  ...rest,
];
const LOAD = (offset: number): Code => vector(0x00, 0, ...encodeLeb128(offset));
const STORE = (offset: number): Code => vector(0x0b, 0, ...encodeLeb128(offset));
const LOAD_LANE = (offset: number, lane: number): Code =>
  vector(0x56, 0, ...encodeLeb128(offset), lane);
const SPLAT = vector(0x11);
const AND = vector(0x4e);
const XOR = vector(0x51);
const SHIFT_LEFT = vector(0xab);
const SHIFT_RIGHT = vector(0xad);
const ADD = vector(0xae);
const MULTIPLY = vector(0xb5);

/**
 * The indices of the WebAssembly locals. `END` is the number of code units to hash and `OFFSET` is
 * the current position. The others are vectors.
 */
const END = 0;
const OFFSET = 1;
const UNIT = 2;
const BYTE = 3;
const LOW_FACTOR = 4;
const HIGH_FACTOR = 5;
const ADDEND = 6;
/**
 * The locals for each group of four strings: the two halves of their hashes, and the next four code
 * units of each string.
 */
const GROUPS = [
  { lo: 7, hi: 8, units: 9 },
  { lo: 10, hi: 11, units: 12 },
] as const;
const VECTORS = 11;

/** Emits code that applies `mix` to one code unit from each of four strings. */
function emitMixStep({ lo, hi, units }: (typeof GROUPS)[number]): Code {
  return [
    ...[...get(units), ...get(BYTE), ...AND, ...set(UNIT)],
    ...[...get(units), ...constant(8), ...SHIFT_RIGHT, ...set(units)],
    ...[...get(lo), ...get(UNIT), ...XOR, ...get(LOW_FACTOR), ...MULTIPLY, ...tee(lo)],
    ...[...get(lo), ...constant(15), ...SHIFT_RIGHT, ...XOR, ...set(lo)],
    ...[...get(hi), ...get(UNIT), ...XOR, ...get(HIGH_FACTOR), ...MULTIPLY],
    ...[...get(lo), ...ADD, ...tee(hi)],
    ...[...get(hi), ...constant(13), ...SHIFT_RIGHT, ...XOR, ...tee(hi)],
    ...[...constant(2), ...SHIFT_LEFT, ...get(hi), ...ADD, ...get(ADDEND), ...ADD, ...set(hi)],
  ];
}

/** Emits code that loads the next four code units of each string in a group. */
function emitLoad(group: number): Code {
  const { units } = GROUPS[group] ?? GROUPS[0];
  return [0, 1, 2, 3].flatMap((lane) => {
    const from = STATE_BYTES + (group * 4 + lane) * CHUNK_BYTES;
    return [...get(OFFSET), ...get(units), ...LOAD_LANE(from, lane), ...set(units)];
  });
}

function emitFunctionBody(): Code {
  const constants = [
    [BYTE, 0xff],
    [LOW_FACTOR, 0xcc9e2d51],
    [HIGH_FACTOR, 0x1b873593],
    [ADDEND, 0x38495ab5],
  ] as const;
  const steps = GROUPS.flatMap(emitMixStep);
  const loop = [
    ...GROUPS.flatMap((_, group) => emitLoad(group)),
    ...[...steps, ...steps, ...steps, ...steps],
    // Repeat the loop while `(OFFSET += 4) < END`.
    ...[...get(OFFSET), ...constant(4), 0x6a, ...tee(OFFSET), ...get(END), 0x49, 0x0d, 0],
  ];
  return [
    ...[2, 1, 0x7f, VECTORS, 0x7b],
    ...constants.flatMap(([local, value]) => [...constant(value), ...SPLAT, ...set(local)]),
    ...GROUPS.flatMap(({ lo, hi }, group) => [
      ...[...constant(0), ...LOAD(group * 32), ...set(lo)],
      ...[...constant(0), ...LOAD(group * 32 + 16), ...set(hi)],
    ]),
    ...[0x03, 0x40, ...loop, 0x0b],
    ...GROUPS.flatMap(({ lo, hi }, group) => [
      ...[...constant(0), ...get(lo), ...STORE(group * 32)],
      ...[...constant(0), ...get(hi), ...STORE(group * 32 + 16)],
    ]),
    0x0b,
  ];
}

/**
 * Builds a WebAssembly module that exports its memory as `m` and the hash function, which takes a
 * length, as `f`.
 */
const moduleBytes = (): Uint8Array =>
  Uint8Array.from([
    ...[0x00, 0x61, 0x73, 0x6d, 1, 0, 0, 0],
    ...section(1, 1, 0x60, 1, 0x7f, 0),
    ...section(3, 1, 0),
    ...section(5, 1, 0, PAGES),
    ...section(7, 2, 1, 0x6d, 2, 0, 1, 0x66, 0, 0),
    ...section(10, 1, ...withLengthPrefix(emitFunctionBody())),
  ]);

interface SimdHasher {
  readonly memory: Uint8Array;
  readonly state: Int32Array;
  readonly run: (units: number) => void;
}

let hasher: SimdHasher | null | undefined;

/**
 * Instantiates the WebAssembly module. Returns null if the CPU lacks SIMD support or the process
 * cannot reserve the memory.
 */
function createHasher(): SimdHasher | null {
  try {
    const { exports } = new WebAssembly.Instance(new WebAssembly.Module(moduleBytes()));
    const { m, f } = exports as { m: { readonly buffer: ArrayBuffer }; f: SimdHasher['run'] };
    return { memory: new Uint8Array(m.buffer), state: new Int32Array(m.buffer), run: f };
  } catch {
    return null;
  }
}

/**
 * Copies the range [`from`, `to`) of each string into WebAssembly memory. Returns false if any
 * range is not ASCII.
 */
function loadAsciiChunks(
  { memory }: SimdHasher,
  texts: readonly string[],
  from: number,
  to: number,
): boolean {
  return texts.every((text, lane) => {
    const offset = STATE_BYTES + lane * CHUNK_BYTES;
    const bytes = memory.subarray(offset, offset + to - from);
    return UTF_8.encodeInto(text.slice(from, to), bytes).read === to - from;
  });
}

/**
 * Mixes up to eight strings into their corresponding hashes. Stops near the end of the shortest
 * string, or at the first chunk that is not ASCII. Returns the number of code units consumed from
 * each string.
 */
export function mixInParallel(
  hashes: readonly { lo: number; hi: number }[],
  texts: readonly string[],
): number {
  hasher ??= createHasher();
  if (hasher === null) return 0;
  const { state, run } = hasher;
  const stateIndexOf = (lane: number): number => (lane >> 2) * 8 + (lane & 3);
  for (const [lane, { lo, hi }] of hashes.entries()) {
    state[stateIndexOf(lane)] = lo;
    state[stateIndexOf(lane) + 4] = hi;
  }
  const shortest = Math.min(...texts.map(({ length }) => length));
  const end = shortest - (shortest % 4);
  let offset = 0;
  while (offset < end) {
    const next = Math.min(offset + CHUNK_BYTES, end);
    if (!loadAsciiChunks(hasher, texts, offset, next)) break;
    run(next - offset);
    offset = next;
  }
  for (const [lane, hash] of hashes.entries()) {
    hash.lo = state[stateIndexOf(lane)] ?? 0;
    hash.hi = state[stateIndexOf(lane) + 4] ?? 0;
  }
  return offset;
}
