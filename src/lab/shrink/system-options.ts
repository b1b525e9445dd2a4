// Derives shrink options from a system under test.

import type { SystemUnderTest } from '../run/system.ts';
import { faultsOn, capabilitiesOf } from '../run/system.ts';
import type { ShrinkRequest } from './shrink.ts';

type SystemShrinkOptions = Pick<
  ShrinkRequest,
  'faults' | 'operations' | 'shrinking' | 'runsMax' | 'hasExpensiveRuns' | 'recordsSteps'
>;

/**
 * Returns the shrink options for a system. A system that defines its own operations also defines
 * how to simplify them. For other systems, the shrinker tries predefined scenarios as replacements.
 */
export async function loadShrinkOptions(system: SystemUnderTest): Promise<SystemShrinkOptions> {
  const shrinking = await system.shrinking?.();
  const options = {
    ...(shrinking === undefined ? {} : { shrinking }),
    ...(system.shrinkRunsMax === undefined ? {} : { runsMax: system.shrinkRunsMax }),
    hasExpensiveRuns: capabilitiesOf(system, 'sim').isExpensive === true,
    recordsSteps: capabilitiesOf(system, 'sim').recordsSteps === true,
  };
  if (system.operations !== undefined) return { operations: system.operations, ...options };
  return { faults: faultsOn(system, 'sim'), ...options };
}
