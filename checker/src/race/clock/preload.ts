/** The entry point for a process that runs entirely on one virtual clock. */

import { Replacements } from '../replaced.ts';
import type { VirtualClock } from './clock.ts';
import { replaceReadings } from './readings.ts';
import { replaceTimers } from './timers.ts';

/** Call this before the program loads. It cannot be undone. */
export function installClock(clock: VirtualClock): void {
  const replacements = new Replacements();
  replaceTimers(replacements, () => clock);
  replaceReadings(replacements, () => clock);
  replacements.publish();
}
