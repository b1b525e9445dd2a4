// Small arbitraries that the generators of kvpaxos share.

import fc from 'fast-check';
import type { Arbitrary } from '../../../lab/generate/draw.ts';
import { chance, composite, fraction } from '../../../lab/generate/draw.ts';

/** Generates an integer from 0 up to, but not including, `bound`. A bound of 0 gives 0. */
export const below = (bound: number): Arbitrary<number> =>
  fraction.map((drawn) => Math.floor(drawn * bound));

/** Generates a share of its values from `selected`, and the others from `rest`. */
export const either = <A, B>(
  share: number,
  selected: Arbitrary<A>,
  rest: Arbitrary<B>,
): Arbitrary<A | B> => composite((draw) => (draw(chance(share)) ? draw(selected) : draw(rest)));

/** Generates a share of its values from `arbitrary`, and null otherwise. */
export const sometimes = <T>(share: number, arbitrary: Arbitrary<T>): Arbitrary<T | null> =>
  either(share, arbitrary, fc.constant(null));

/** Keeps each item with the same probability. `fc.subarray` makes each length equally likely instead. */
export const subsetOf = <T>(items: readonly T[], share: number): Arbitrary<T[]> =>
  composite((draw) => items.filter(() => draw(chance(share))));

export const listOf = <T>(item: Arbitrary<T>, lengths: Arbitrary<number>): Arbitrary<T[]> =>
  composite((draw) => Array.from({ length: draw(lengths) }, () => draw(item)));

/** `fc.record` leaves out the prototype of some objects, which makes them slow. */
export const recordOf = <T>(fields: { [K in keyof T]: Arbitrary<T[K]> }): Arbitrary<T> =>
  fc.record(fields, { noNullPrototype: true }) as Arbitrary<T>;
