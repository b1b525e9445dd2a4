/** Lets another simulator, such as linlab's simulated cluster, supply the time and the random numbers. */

import type { VirtualClock } from './clock/clock.ts';

/** Tells whose code is running. Both functions return undefined for code outside the simulation. */
export interface SimulatedTimeSource {
  /** Returns the clock of the calling code. */
  clock(): VirtualClock | undefined;
  /** Returns the calling code's generator of numbers in [0, 1). */
  random(): (() => number) | undefined;
}

/** The source in use, if any. */
export const external: { source: SimulatedTimeSource | null } = { source: null };
