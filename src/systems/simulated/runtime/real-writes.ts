// Stops the changes to real files that no replacement has caught: those of a native library that the
// adapter has imported itself, and those of code that continues after its run has ended.

import type { Boundary } from '../../server/write-guard.ts';
import { writeGuard } from '../../server/write-guard.ts';
import { currentProcess, nameOf, refuseWith } from '../process.ts';
import { isLeftOver } from './ownership.ts';

const DURING_RUN: Boundary = {
  directories: [],
  onRefusal(action) {
    const caller = currentProcess();
    const cause = 'probably through a library that was not loaded with importClient()';
    refuseWith(`${nameOf(caller)} would ${action} outside the simulation, ${cause}`, caller);
  },
};

const AFTER_RUN: Boundary = { directories: [], onRefusal: () => undefined };

function findBoundary(): Boundary | undefined {
  if (currentProcess() !== null) return DURING_RUN;
  return isLeftOver() ? AFTER_RUN : undefined;
}

/** Must precede the replacements, so that only the calls that they pass on reach the guards. */
export const guardRealWrites = (): void => void writeGuard().enforceBoundary(findBoundary);
