// A seed selects writes and messages by their position, so after an edit it selects different ones.

import type { Fault } from './fault.ts';
import { cutsPower } from './fault.ts';
import type { Scenario } from '../scenario/scenario.ts';

/** With this `seed`, a server loses every unsynced write, whatever files it has. */
export const TOTAL_LOSS_SEED = 1;

/** The other seeds lose only some writes, which exposes bugs in their order. */
export const SUBSTITUTE_SEEDS = [TOTAL_LOSS_SEED, 0, 2, 3, 5];

export const dependsOnSeed = (fault: Fault): boolean =>
  cutsPower(fault.kind) || 'perMille' in fault;

/** Replaces every seed. With `hasServerFaults`, a power loss without a seed of its own gets one. */
export function withSeed(scenario: Scenario, seed: number, hasServerFaults = false): Scenario {
  const faults = scenario.faults.map((fault) =>
    'seed' in fault || (hasServerFaults && cutsPower(fault.kind)) ? { ...fault, seed } : fault,
  );
  return { ...scenario, seed, faults };
}
