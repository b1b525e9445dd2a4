// Compares the faults that a scenario plans with those that a run had.

import type { Fault } from '../faults/fault.ts';
import { CRASH_KINDS, stopPointOf, withStopPoint } from '../faults/fault.ts';
import type { MessageAddress, Scenario } from '../scenario/scenario.ts';
import type { FaultPeriod, RunOutcome } from './outcome.ts';

/** Returns the indices of the faults that never started, missed their location, or had no effect. */
export function unappliedFaults({ faults }: Scenario, outcome: RunOutcome): number[] {
  const { faultPeriods, ineffectiveFaults = [] } = outcome;
  return faults.flatMap((planned, index) => {
    const period = faultPeriods.find(({ fault }) => fault === index);
    const isApplied =
      period !== undefined &&
      (period.point !== undefined || stopPointOf(planned)?.stack === undefined) &&
      !ineffectiveFaults.some(({ fault }) => fault === index);
    return isApplied ? [] : index;
  });
}

/**
 * Leaves out the faults that cannot have caused a failure. A crash counts even if its disk was empty, and
 * a custom action may have had an effect before it failed.
 */
export function periodsWithEffect(
  { faults }: Scenario,
  { faultPeriods, ineffectiveFaults = [] }: RunOutcome,
): FaultPeriod[] {
  const harmless = ineffectiveFaults
    .map(({ fault }) => fault)
    .filter((index) => ![...CRASH_KINDS, 'custom'].includes(faults[index]?.kind ?? ''));
  return faultPeriods.filter(({ fault }) => !harmless.includes(fault));
}

const keyOf = (kind: string, { from, to, message, about, occurrence }: MessageAddress): string =>
  JSON.stringify([kind, from, to, message, about, occurrence]);

/** Returns the indices of the overrides that affected no message, if the run recorded its deviations. */
export function unusedOverrides({ overrides }: Scenario, { deviations }: RunOutcome): number[] {
  if (!deviations) return [];
  const used = new Set(
    deviations.flatMap((each) => ('message' in each ? keyOf(each.kind, each) : [])),
  );
  return overrides.flatMap((override, index) => {
    if (!('message' in override) || (override.kind === 'delay' && override.ms === 0)) return [];
    return used.has(keyOf(override.kind, override)) || used.has(keyOf('drop', override))
      ? []
      : index;
  });
}

/** Returns the fault with the point at which it struck, in place of the point that it waited for. */
export const faultAsApplied = (fault: Fault, period: FaultPeriod | undefined): Fault =>
  period === undefined ? fault : withStopPoint(fault, period.point);
