/**
 * Entry point of `porcupine-ts/race`, which finds, shrinks and replays race conditions in
 * asynchronous objects. It works with any test runner.
 */

export { race } from './race.ts';
export { resultOf } from './references.ts';
export { RaceError } from './failure.ts';
export { InconclusiveError } from './evidence.ts';
export type { Arbitrary } from './arbitrary.ts';
export type { Slow, SlowOptions } from './slow.ts';
export type {
  CallOf,
  Calls,
  CompletedCall,
  Coverage,
  ServiceOptions,
  ReferenceImplementation,
  /** @deprecated Use `ReferenceImplementation`. */
  ReferenceImplementation as Like,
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
export type { Thrown } from './run.ts';

export { withSimulatedTime } from './install.ts';
export type { SimulatedTimeSource } from './external.ts';
export type { VirtualClock } from './clock/clock.ts';
export { inVirtualTime } from './virtual.ts';
export type {
  VirtualTimeOptions,
  /** @deprecated Use `VirtualTimeOptions`. */
  VirtualTimeOptions as Opening,
} from './virtual.ts';
export { mayWait } from './check-run.ts';
export {
  detectRealIo,
  /** @deprecated Use `detectRealIo`. */
  detectRealIo as realWorkOf,
} from './real-io.ts';
export type {
  RealIo,
  /** @deprecated Use `RealIo`. */
  RealIo as RealWork,
} from './real-io.ts';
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
} from './pending-event.ts';
export type { World } from './world.ts';
