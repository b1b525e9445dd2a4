/** The entry point for a process that runs entirely on one virtual clock and one seeded generator. */

import { Replacements } from '../replacements.ts';
import type { Generator } from '../seeded-random.ts';
import { replaceRandomness } from '../seeded-random.ts';
import type { VirtualClock } from './clock.ts';
import { replaceReadings } from './readings.ts';
import { replaceTimers } from './timers.ts';

/**
 * Permanently switches the process to a virtual clock and to seeded random numbers. Call this before
 * the program under test loads.
 */
export function installSimulation(clock: VirtualClock, generator: Generator): void {
  const replacements = new Replacements();
  replaceTimers(replacements, () => clock);
  replaceReadings(replacements, () => clock);
  replaceRandomness(replacements, {
    forMath: () => generator,
    forCrypto: () => generator,
    hasThreadPool: () => false,
  });
  replacements.publish();
}
