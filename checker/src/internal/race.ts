/**
 * Internals of virtual time and scheduling. They are not a public API. Importing this module wraps
 * the functions that read the clock.
 */

export { withSimulatedTime } from '../race/engine/install.ts';
export type { VirtualClock } from '../race/engine/clock/clock.ts';
export { inVirtualTime } from '../race/engine/virtual.ts';
export { mayWait } from '../race/oracle/check-run.ts';
export { detectRealIo } from '../race/engine/real-io.ts';
export { resultOf } from '../race/engine/references.ts';
export type {
  Choice,
  InterleavedEvent,
  RequestFault,
  Schedule,
  PendingEvent,
} from '../race/engine/pending-event.ts';
export type { World } from '../race/engine/world.ts';
