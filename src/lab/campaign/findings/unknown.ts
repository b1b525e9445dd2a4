// Retains the first cases that the checker could not decide within its budget, so that users can
// recheck them with a larger budget.

import type { RunOutcome } from '../../run/outcome.ts';
import type { RunCheckResult } from '../../run/check-run.ts';
import type { RunRecord } from '../../run/record.ts';
import { withExpectation, recordOf } from '../../run/record.ts';
import type { HostName, RunningSystem, SystemUnderTest } from '../../run/system.ts';
import { isSlowRun, capabilitiesOf } from '../../run/system.ts';
import { isSuspected, isUnfinished } from '../../run/watch.ts';
import type { Scenario } from '../../scenario/scenario.ts';

/** The maximum number of undecided cases to retain. Further cases are only counted. */
export const UNKNOWNS_MAX = 10;

export interface UnknownCase {
  readonly case: number;
  /**
   * The generated scenario. On a deterministic host, it includes the expected result of a replay.
   */
  readonly scenario: Scenario;
  /** The case's run. On a deterministic host, it includes the trace. */
  readonly record: RunRecord;
}

/** Deduplicates undecided cases by index and returns the first `UNKNOWNS_MAX`. */
export function firstUnknowns(cases: readonly UnknownCase[]): UnknownCase[] {
  const byCase = new Map(cases.map((unknownCase) => [unknownCase.case, unknownCase]));
  const sorted = [...byCase.values()].sort((left, right) => left.case - right.case);
  return sorted.slice(0, UNKNOWNS_MAX);
}

interface UndecidedRun {
  readonly system: SystemUnderTest;
  /** The host on which the campaign ran. */
  readonly host: HostName;
  readonly scenario: Scenario;
  /** The check result from the campaign. */
  readonly judgement: RunCheckResult;
  /** The original run, or null if a custom backend did not keep it. */
  readonly judged: { readonly outcome: RunOutcome } | null;
  readonly sim: RunningSystem;
}

/**
 * Builds the record of an undecided case. A deterministic case is rerun to capture its trace. A
 * real-time or slow run is kept as recorded.
 */
export async function recordUnknownCase(undecided: UndecidedRun): Promise<UnknownCase> {
  const { system, host, scenario, judgement, judged, sim } = undecided;
  const isLive = host === 'live' && judged !== null;
  const isSlow =
    judged !== null && capabilitiesOf(system, host).isExpensive && isSlowRun(judged.outcome);
  const hasEndedEarly =
    judged !== null && (isUnfinished(judged.outcome) || isSuspected(judged.outcome));
  let outcome =
    isLive || isSlow || hasEndedEarly
      ? judged.outcome
      : await sim.execute(scenario, { trace: true });
  // The verdict belongs to the original run, which a nondeterministic system does not repeat.
  if (judged !== null && JSON.stringify(outcome.history) !== JSON.stringify(judged.outcome.history))
    outcome = { ...judged.outcome, traceHash: null };
  const record = withExpectation(
    recordOf(system, isLive ? host : 'sim', scenario, { outcome, judgement }),
  );
  return { case: scenario.provenance?.case ?? 0, scenario: record.scenario, record };
}
