// Seeded random choices for the parts of a case that its draft does not describe.

import { hashToUnitInterval, mixInt } from '../../base/hash.ts';

export interface Dice {
  /** Returns a number from 0 up to, but not including, 1. */
  readonly random: () => number;
  readonly chance: (share: number) => boolean;
  readonly oneOf: <T>(...choices: readonly T[]) => T;
}

/** Dice with the same seed and different `stream` numbers are independent. */
export function newDice(seed: number, stream: number): Dice {
  let draws = 0;
  const random = (): number => hashToUnitInterval(mixInt(seed, stream), draws++);
  return {
    random,
    chance: (share) => random() < share,
    oneOf: <T>(...choices: readonly T[]) => choices[Math.floor(random() * choices.length)] as T,
  };
}

export const randomSeed = ({ random }: Dice): number => Math.floor(random() * 2 ** 30);
