import type { Arbitrary as FastCheckArbitrary, Value } from 'fast-check';

// Only `any` is assignable to and from the types of both versions.
// oxlint-disable-next-line typescript/no-explicit-any
type VersionSpecific = any;

/**
 * An arbitrary of fast-check 4 or 5. The two versions declare incompatible classes, and a project may
 * use another version than this package resolves.
 */
export interface Arbitrary<T> {
  generate(random: VersionSpecific, biasFactor: number | undefined): Value<T>;
  canShrinkWithoutContext(value: unknown): value is T;
  shrink(value: T, context: unknown): VersionSpecific;
  filter<U extends T>(refinement: (value: T) => value is U): Arbitrary<U>;
  filter(predicate: (value: T) => boolean): Arbitrary<T>;
  map<U>(mapper: (value: T) => U, unmapper?: (mapped: unknown) => T): Arbitrary<U>;
  chain<U>(chainer: (value: T) => Arbitrary<U>): Arbitrary<U>;
}

/** The arbitrary that `resultOf` returns. The options of `race` check `source` against the object's type. */
export type ResultArbitrary<M, P> = FastCheckArbitrary<VersionSpecific> & {
  readonly source?: readonly [method: M, path: P];
};
