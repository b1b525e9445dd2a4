// A run on servers ends its faults soon after the last operation, unless the scenario has `backgroundMs`. That
// keeps campaigns fast, and saved traces depend on it. But a pass of such a run says nothing about the
// durations in its file.

import type { WatchedOutcome } from '../run/watch.ts';
import { stopPointOf } from '../faults/fault.ts';
import type { Scenario } from '../scenario/scenario.ts';
import { MS_MAX } from '../scenario/schema-parts.ts';

/** A run without `backgroundMs` waits this long for the statement of a crash point. */
const POINT_WAIT_MS = 5000;

/** Returns a scenario in which every fault has its full length, or null if they all had it in this run. */
export function withFullFaults(scenario: Scenario, outcome: WatchedOutcome): Scenario | null {
  if (outcome.hasShortenedFault !== true) return null;
  const { expected: _, ...rest } = scenario;
  return {
    ...rest,
    // The largest time stands for the end of the last operation.
    faults: scenario.faults.map((fault) =>
      fault.atMs < MS_MAX ? fault : { ...fault, atMs: Math.ceil(outcome.virtualMs) },
    ),
    backgroundMs: scenario.faults.some(stopPointOf) ? POINT_WAIT_MS : 0,
  };
}
