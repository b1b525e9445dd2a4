// Stops a run that would not end by itself.

import { checkStepBudget, TRACED_STEPS_MAX } from './budget.ts';
import type { World } from './world.ts';
import { recordFailure } from './world.ts';

/** Ends the run if it has become a message storm or exhausted its step budget. */
export function enforceStepBudget(world: World): void {
  const { steps, nowMs } = world;
  if (steps > TRACED_STEPS_MAX) world.entries = null;
  if (world.storm.violation !== null) world.phase = 'closing';
  const status = checkStepBudget(world.budget, steps, nowMs);
  if (status === 'goes-on' || world.phase === 'closing') return;
  world.phase = 'closing';
  if (status === 'spent') world.isTruncated = true;
  else {
    const detail = `the cluster is livelocked: it keeps taking steps without advancing virtual time (${String(steps)} steps)`;
    recordFailure(world, { kind: 'liveness', atMs: nowMs, detail });
  }
}
