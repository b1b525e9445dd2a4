/**
 * Asks what a read of nil means in a register that Knossos would check, unless both meanings are
 * sure to agree. They do if each such read starts before any other operation on its register has
 * returned, because it can then take effect first.
 */

import type { Question, ReadOptions, Tally } from '../history-file.ts';

const QUESTION: Question = {
  subject: 'the meaning of a read of nil',
  remedy:
    'Use --nil absent if it means that there is no value, or --nil anything if it matches any value, as in Knossos.',
  affects: 'pass',
  reading: { nil: 'absent' },
};

/** Operations must be added in the order of their calls. */
export class NilReads {
  readonly #startsEmpty: boolean;
  readonly #hasOwnKeys: boolean;
  readonly #tally: Tally;
  readonly #firstReturns = new Map<string | null, number>();

  constructor({ initial = null, key }: ReadOptions, tally: Tally) {
    this.#startsEmpty = initial === null;
    this.#hasOwnKeys = key === undefined;
    this.#tally = tally;
  }

  addOther(key: string | null, returnTime: number): void {
    if (returnTime < this.#firstReturn(key))
      this.#firstReturns.set(this.#hasOwnKeys ? key : null, returnTime);
  }

  addRead(key: string | null, callTime: number): void {
    if (!this.#startsEmpty || this.#firstReturn(key) < callTime) this.#tally.ask(QUESTION);
  }

  /** The `key` option may merge the registers, which then count as one. */
  #firstReturn(key: string | null): number {
    return this.#firstReturns.get(this.#hasOwnKeys ? key : null) ?? Infinity;
  }
}
