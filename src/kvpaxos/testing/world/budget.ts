// Limits the number of steps in a run. The budget grows with virtual time and with the number of
// operations, which together account for most cluster activity, including idle heartbeats. A run
// that exceeds the budget is truncated. A run that keeps stepping without advancing time is a
// livelock.

import type { Scenario } from '../../../lab/scenario/scenario.ts';
import { clusterSize } from '../../../lab/scenario/size.ts';

/** The base step budget of every run. */
const STEPS_MIN = 500_000;

/**
 * The trace is discarded beyond this many steps. Longer traces are too large to read, and 1.5
 * million steps take about 1 GB.
 */
export const TRACED_STEPS_MAX = 500_000;

/**
 * Step budget per replica and millisecond: ten times the steps needed with a 1 ms heartbeat
 * interval.
 */
const STEPS_PER_MS = 20;

/**
 * Step budget per replica and operation: ten times the steps of an operation that is retried until
 * its deadline.
 */
const STEPS_PER_OPERATION = 200;

/**
 * A run that exceeds its budget by this many steps without advancing virtual time is considered
 * livelocked.
 */
const LIVELOCK_STEPS = 500_000;

export interface StepBudget {
  /** The caller's step limit, or null to use the computed budget. */
  readonly explicitLimit: number | null;
  /** The computed budget at time zero. It grows by `perMs` steps per virtual millisecond. */
  readonly initial: number;
  readonly perMs: number;
  /** The time and step count at which the computed budget was first exceeded, or null. */
  overrun: { readonly atMs: number; readonly steps: number } | null;
}

export function newBudget(scenario: Scenario, explicitLimit: number | null): StepBudget {
  const replicas = clusterSize(scenario);
  const operations = scenario.clients.reduce((sum, client) => sum + client.operations.length, 0);
  const initial = STEPS_MIN + operations * replicas * STEPS_PER_OPERATION;
  return { explicitLimit, initial, perMs: replicas * STEPS_PER_MS, overrun: null };
}

/**
 * `goes-on`: the run may continue. `spent`: the run must be truncated. `stands-still`: the run is
 * livelocked.
 */
export type BudgetStatus = 'goes-on' | 'spent' | 'stands-still';

export function checkStepBudget(budget: StepBudget, steps: number, nowMs: number): BudgetStatus {
  const { explicitLimit, initial, perMs, overrun } = budget;
  if (explicitLimit !== null) return steps < explicitLimit ? 'goes-on' : 'spent';
  if (steps < initial || steps < initial + perMs * nowMs) return 'goes-on';
  if (overrun === null) budget.overrun = { atMs: nowMs, steps };
  else if (overrun.atMs < nowMs) return 'spent';
  else if (steps - overrun.steps >= LIVELOCK_STEPS) return 'stands-still';
  return 'goes-on';
}
