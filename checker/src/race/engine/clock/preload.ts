/** The entry point for a process that runs entirely on one virtual clock. */

import { Replacements } from '../replacements.ts';
import type { VirtualClock } from './clock.ts';
import { replaceReadings } from './readings.ts';
import { replaceTimers } from './timers.ts';

/**
 * Permanently switches the process to a virtual clock. Call this before the program under test
 * loads.
 */
export function installClock(clock: VirtualClock): void {
  const replacements = new Replacements();
  replaceTimers(replacements, () => clock);
  replaceReadings(replacements, () => clock);
  replacements.publish();
}
