// The building blocks of generated cases. fast-check makes every random choice, and linlab's own shrinker
// later reduces the finished scenario.

import fc from 'fast-check';
import { mixInt } from '../../base/hash.ts';

export type Arbitrary<T> = fc.Arbitrary<T>;

/** Returns the next value of an arbitrary. */
export type Draw = <T>(arbitrary: Arbitrary<T>) => T;

/** `fc.gen` does not advance the outer generator, so two of those in one case would repeat each other. */
class Composite<T> extends fc.Arbitrary<T> {
  readonly #build: (draw: Draw) => T;

  constructor(build: (draw: Draw) => T) {
    super();
    this.#build = build;
  }

  generate(random: fc.Random): fc.Value<T> {
    const value = this.#build((arbitrary) => arbitrary.generate(random, undefined).value);
    return new fc.Value(value, undefined);
  }

  canShrinkWithoutContext(_value: unknown): _value is T {
    return false;
  }

  shrink(): fc.Stream<fc.Value<T>> {
    return fc.Stream.nil();
  }
}

/** Returns an arbitrary in which each choice may depend on the earlier ones. It has no bias toward extremes. */
export const composite = <T>(build: (draw: Draw) => T): Arbitrary<T> => new Composite(build);

/** Returns the value that a seed selects. Different `stream` numbers give independent values. */
export function sample<T>(arbitrary: Arbitrary<T>, seed: number, stream = 0): T {
  // Without the first round, small seeds would only swap their streams.
  const mixed = mixInt(mixInt(seed, 0x5eed), stream);
  return fc.sample(arbitrary, { seed: mixed, numRuns: 1, unbiased: true })[0] as T;
}

const SEED_COUNT = 2 ** 30;

/** V8 stores fast-check's numbers as floats, which would put every value derived from them on the heap. */
export const seeds: Arbitrary<number> = fc.nat(SEED_COUNT - 1).map((seed) => seed | 0);

/** Generates a number from 0 up to, but not including, 1. */
export const fraction: Arbitrary<number> = seeds.map((seed) => seed / SEED_COUNT);

export const chance = (share: number): Arbitrary<boolean> => fraction.map((drawn) => drawn < share);

/** A repeated choice is more likely. */
export const oneOf = <const T>(...choices: readonly T[]): Arbitrary<T> =>
  fc.constantFrom(...choices);

/** Makes every order of magnitude between the limits equally likely. */
export const logUniform = (min: number, max: number): Arbitrary<number> =>
  fraction.map((drawn) => min * (max / min) ** drawn);

/** Chooses a value in proportion to its weight, which must be a whole number. At least one must be positive. */
export const weighted = <const T>(
  ...choices: readonly (readonly [weight: number, value: T])[]
): Arbitrary<T> =>
  fc.oneof(...choices.map(([weight, value]) => ({ weight, arbitrary: fc.constant(value) })));

/** Generates a subset that is not empty. Half of the subsets have one item. */
export const someOf = <T>(items: readonly T[]): Arbitrary<T[]> =>
  fc.oneof(
    fc.subarray([...items], { minLength: 1, maxLength: 1 }),
    fc.subarray([...items], { minLength: 1 }),
  );

export const shuffled = <T>(items: readonly T[]): Arbitrary<T[]> =>
  fc.shuffledSubarray([...items], { minLength: items.length });
