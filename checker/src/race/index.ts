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
  CompletedCall,
  Coverage,
  ServiceOptions,
  ReferenceImplementation,
  /** @deprecated Use `ReferenceImplementation`. */
  ReferenceImplementation as Like,
  RaceFinding,
  RaceOptions,
  /** @deprecated Use `RaceOptions`. */
  RaceOptions as Race,
  RaceResult,
  /** @deprecated Use `RaceResult`. */
  RaceResult as Raced,
  CallTiming,
  /** @deprecated Use `CallTiming`. */
  CallTiming as When,
} from './types.ts';
export type { Thrown } from './engine/thrown.ts';

export { withSimulatedTime } from './engine/install.ts';
export type { SimulatedTimeSource } from './engine/external.ts';
export type { VirtualClock } from './engine/clock/clock.ts';
export { inVirtualTime } from './engine/virtual.ts';
export type {
  VirtualTimeOptions,
  /** @deprecated Use `VirtualTimeOptions`. */
  VirtualTimeOptions as Opening,
} from './engine/virtual.ts';
export { mayWait } from './oracle/check-run.ts';
export {
  detectRealIo,
  /** @deprecated Use `detectRealIo`. */
  detectRealIo as realWorkOf,
} from './engine/real-io.ts';
export type {
  RealIo,
  /** @deprecated Use `RealIo`. */
  RealIo as RealWork,
} from './engine/real-io.ts';
export type {
  Choice,
  InterleavedEvent,
  /** @deprecated Use `InterleavedEvent`. */
  InterleavedEvent as Joined,
  RequestFault,
  /** @deprecated Use `RequestFault`. */
  RequestFault as Mishap,
  Schedule,
  PendingEvent,
  /** @deprecated Use `PendingEvent`. */
  PendingEvent as Turn,
} from './engine/pending-event.ts';
export type { World } from './engine/world.ts';
