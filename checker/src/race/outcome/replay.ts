/** Runs a replay string against code that may have changed since the failure. */

import { DEFAULT_STEP_LIMITS } from '../engine/limits.ts';
import type { Plan } from '../engine/plan.ts';
import { generateRenamedPlans, hasMode } from '../engine/plan.ts';
import { parsePlan } from '../engine/replay-string.ts';
import type { Runner } from '../runner.ts';
import type { CheckedRun } from '../oracle/check-run.ts';
import { validatePlanMethods, validateReferences } from '../validate.ts';
import { describeMissingSecrets } from '../../secrets/placeholders.ts';

const RENAMED_PLANS_MAX = 200;
/** A run that leaks one connection exhausts a pool of up to this size. */
const REUSES_MAX = 100;

/** Parses a replay string, and throws if the test can no longer make its calls. */
export function loadPlan({ methods, setup }: Runner, source: string, replay: string): Plan {
  const plan = parsePlan(replay);
  validatePlanMethods(source, plan, methods);
  validateReferences(source, [...setup, ...plan.calls, ...plan.last]);
  return plan;
}

/** Before version 0.4, the steps of `object` counted toward the limit of a replayed schedule. */
async function attemptWithOldLimit(
  runner: Runner,
  plan: Plan,
  setupSteps: number,
): Promise<CheckedRun> {
  const { steps } = runner.limits;
  const schedule = Math.max(0, DEFAULT_STEP_LIMITS.schedule - setupSteps);
  runner.limits.steps = { ...steps, schedule };
  const attempt = await runner.attempt(plan);
  if (attempt.fault === null) runner.limits.steps = steps;
  return attempt;
}

/**
 * Replays a saved plan. If it passes, tries substituting similar events for the steps that no
 * longer match an event, or for all steps if `variesAll` is true. Throws if it passes without a
 * secret that the failure had.
 */
export async function replayPlan(
  runner: Runner,
  plan: Plan,
  variesAll: boolean,
): Promise<CheckedRun> {
  const exact = await runner.attemptFully(plan);
  if (exact.fault !== null) return { ...exact, run: { ...exact.run, plan } };
  const hasWaitedLong = runner.watchWaiting();
  for (let left = hasMode(plan, 'reuse') ? REUSES_MAX : 0; left > 0 && !hasWaitedLong(); left--) {
    const attempt = await runner.attempt(plan);
    if (attempt.fault !== null) return attempt;
  }
  const { setupSteps, trace } = exact.run;
  if (setupSteps > 0 && trace.length > DEFAULT_STEP_LIMITS.schedule) {
    const attempt = await attemptWithOldLimit(runner, plan, setupSteps);
    if (attempt.fault !== null) return attempt;
  }
  const events = exact.run.plan.order;
  const steps = plan.order.filter(
    (step) => variesAll || !events.some(({ name }) => name === step.name),
  );
  const isReal = exact.run.hasRealOverlap || runner.services !== null;
  const repeated = isReal ? await runner.repeat(plan) : null;
  if (repeated !== null) return repeated;
  for (const other of [...generateRenamedPlans(plan, steps, events)].slice(0, RENAMED_PLANS_MAX)) {
    const attempt = await runner.attempt(other);
    if (attempt.fault !== null) return attempt;
  }
  const missing = describeMissingSecrets([...plan.calls, ...plan.last].map(({ call }) => call));
  if (missing !== null) throw new Error(`race: the replay has no verdict, because ${missing}.`);
  return exact;
}
