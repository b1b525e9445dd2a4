/**
 * Entry point of `porcupine-ts/race`, which finds, shrinks and replays race conditions in
 * asynchronous objects. It works with any test runner.
 */

export { race } from './race.ts';
export { resultOf } from './engine/references.ts';
export { InconclusiveError, RaceError } from './report/errors.ts';
export type { Arbitrary } from './arbitrary.ts';
export type { Slow, SlowOptions } from './engine/slow.ts';
export type {
  CallOf,
  Calls,
  ServiceOptions,
  ReferenceImplementation,
  RaceFinding,
  RaceOptions,
  RaceResult,
} from './types.ts';
