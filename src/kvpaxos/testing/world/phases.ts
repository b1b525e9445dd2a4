// Moves a run from its workload to the liveness checks, and from those to its end.

import { endFaults } from './heal.ts';
import { endIfCaughtUp, startLivenessCheck } from './liveness.ts';
import { startOperatorCheck } from './operator-progress.ts';
import { checkHungCalls } from './responsiveness.ts';
import type { World } from './world.ts';

const HUNG_CHECK_STEPS = 4096;

/** Advances to the next phase once all workload operations have completed. */
export function advancePhase(world: World): void {
  if (world.phase === 'running' && world.steps % HUNG_CHECK_STEPS === 0) checkHungCalls(world);
  if (world.phase === 'serving') endIfCaughtUp(world);
  if (world.phase !== 'running' || world.remainingOperations > 0) return;
  const { progressWithinMs, operatorProgress } = world.scenario;
  world.phase = progressWithinMs === null ? 'closing' : 'serving';
  if (progressWithinMs === null) return;
  endFaults(world);
  if (operatorProgress === undefined) startLivenessCheck(world, world.nowMs);
  else startOperatorCheck(world, operatorProgress.writers);
}
