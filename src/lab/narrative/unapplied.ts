// Explains why a run lacked a fault that its scenario plans.

import { namingOf, REPLICAS } from '../faults/describe.ts';
import type { Fault } from '../faults/fault.ts';
import { stopPointOf, isLateTurn } from '../faults/fault.ts';
import { describeCrashPoint } from '../faults/server-faults.ts';
import type { RunOutcome } from '../run/outcome.ts';
import { unappliedFaults, unusedOverrides } from '../run/unapplied.ts';
import type { Override, Scenario } from '../scenario/scenario.ts';
import { describeTrigger, showAddress } from './descriptions.ts';

export function describeUnstartedFault(fault: Fault, naming = REPLICAS): string {
  const { kind, after, atMs } = fault;
  const point = stopPointOf(fault);
  if (isLateTurn(fault))
    return `the ${kind} fault did not occur, because the final checks ended before its turn`;
  const occurrence = (point?.nth ?? 1) > 1 ? `occurrence ${String(point?.nth)} of ` : '';
  // A host starts to watch for a point from a timer, which takes at least 1 ms.
  const delayMs = point === undefined ? atMs : Math.max(1, atMs);
  const waits = [
    ...(after === undefined ? [] : [`until ${describeTrigger(after, naming)}`]),
    ...(delayMs === 0 || point?.firstStart ? [] : [`for ${String(delayMs)} ms`]),
    ...(point === undefined ? [] : [`for ${occurrence}${describeCrashPoint(point)}`]),
  ];
  return after === undefined && point === undefined
    ? `the ${kind} fault planned for ${String(atMs)} ms did not occur`
    : `the ${kind} fault did not occur: it waits ${waits.join(', then ')}`;
}

export function describeUnusedOverride(override: Override, naming = REPLICAS): string {
  const message = 'message' in override ? ` of ${showAddress(override, naming)}` : '';
  return `the ${override.kind}${message} did not occur`;
}

export function describeUnappliedFault(
  { faults }: Scenario,
  { faultPeriods, ineffectiveFaults = [], nodeNames }: RunOutcome,
  index: number,
): string {
  const planned = faults[index] as Fault;
  const { reason } = ineffectiveFaults.find(({ fault }) => fault === index) ?? {};
  if (reason !== undefined) return `the ${planned.kind} fault had no effect: ${reason}`;
  return faultPeriods.some(({ fault }) => fault === index)
    ? `the ${planned.kind} fault missed its point, because linlab cannot observe the node's system calls`
    : describeUnstartedFault(planned, namingOf(nodeNames));
}

/**
 * Returns one line for each fault of a scenario that did not occur in a run, or had no effect. Overrides
 * of messages count too, if the run had the option `deviations`. A run that lacks a saved fault does
 * not show that the saved failure is fixed.
 *
 * @example
 * ```ts
 * const running = await system.start('sim');
 * const outcome = await running.execute(scenario, { deviations: true });
 * await running.stop();
 * console.log(describeUnapplied(scenario, outcome));
 * ```
 */
export function describeUnapplied(scenario: Scenario, outcome: RunOutcome): string[] {
  return [
    ...unappliedFaults(scenario, outcome).map((index) =>
      describeUnappliedFault(scenario, outcome, index),
    ),
    ...unusedOverrides(scenario, outcome).map((index) =>
      describeUnusedOverride(scenario.overrides[index] as Override, namingOf(outcome.nodeNames)),
    ),
  ];
}
