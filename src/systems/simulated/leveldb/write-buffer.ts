// The memory that LevelDB counts against `writeBufferSize`, on a 64-bit machine. It determines when
// LevelDB starts a new log, and therefore which writes a failed append endangers.

import type { Change } from './log.ts';
import { varintOf } from './log.ts';

const POINTER_BYTES = 8;
/** Small allocations share a block. A larger one that does not fit gets a block of its own. */
const BLOCK = { bytes: 4096, sharedMax: 1024 } as const;
/** Each key is stored with its sequence number and type. */
const TAG_BYTES = 8;
/** Each entry has a node in a skip list. A Lehmer generator with a fixed seed selects its height. */
const HEIGHT = { max: 12, odds: 4 } as const;
const LEHMER = { seed: 0x5eadbeef, multiplier: 16_807, modulus: 2 ** 31 - 1 } as const;

const withLength = (bytes: number): number => varintOf(bytes).length + bytes;

export class WriteBuffer {
  bytes = 0;
  /** The unused bytes at the end of the current shared block. */
  #freeBytes = 0;
  #random: number = LEHMER.seed;

  constructor() {
    this.#allocateNode(HEIGHT.max);
  }

  /** `padding` is needed only if the allocation stays in the current block. */
  #allocate(bytes: number, padding = 0): void {
    if (padding + bytes <= this.#freeBytes) this.#freeBytes -= padding + bytes;
    else if (bytes > BLOCK.sharedMax) this.bytes += bytes + POINTER_BYTES;
    else {
      this.bytes += BLOCK.bytes + POINTER_BYTES;
      this.#freeBytes = BLOCK.bytes - bytes;
    }
  }

  /** A node is aligned, and has a pointer to its entry and one for each level. */
  #allocateNode(height: number): void {
    this.#allocate((1 + height) * POINTER_BYTES, this.#freeBytes % POINTER_BYTES);
  }

  #nextHeight(): number {
    for (let height = 1; height < HEIGHT.max; height++) {
      this.#random = (this.#random * LEHMER.multiplier) % LEHMER.modulus;
      if (this.#random % HEIGHT.odds !== 0) return height;
    }
    return HEIGHT.max;
  }

  /** An overwrite or a deletion frees nothing. */
  add(changes: readonly Change[]): void {
    for (const [key, value = ''] of changes) {
      this.#allocate(withLength(key.length + TAG_BYTES) + withLength(value.length));
      this.#allocateNode(this.#nextHeight());
    }
  }
}
