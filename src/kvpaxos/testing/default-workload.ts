// Provides the default workload for user-defined systems that do not declare their operations.

import type { SystemUnderTest } from '../../lab/run/system.ts';
import { STORE_SCENARIO_LOADERS } from './system.ts';

/**
 * Treats a system that declares neither operations nor cases as a key-value store, and gives it the
 * kvpaxos case generator and shrinker.
 */
export function withDefaultWorkload(system: SystemUnderTest): SystemUnderTest {
  if (system.operations !== undefined || system.cases !== undefined) return system;
  return { ...system, ...STORE_SCENARIO_LOADERS, start: (host) => system.start(host) };
}
