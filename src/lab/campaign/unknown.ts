// Retains the first cases that the checker could not decide within its budget, so that users can
// recheck them with a larger budget.

import type { RunOutcome } from '../run/outcome.ts';
import type { RunCheckResult } from '../run/check-run.ts';
import type { RunRecord } from '../run/record.ts';
import { runRecord } from '../run/record.ts';
import type { HostName, RunningSystem, SystemUnderTest } from '../run/system.ts';
import { hasExpensiveRuns, isSlowRun, versionOf } from '../run/system.ts';
import type { Guarantee } from '../scenario/guarantee.ts';
import { isLinearizabilityOnly } from '../scenario/guarantee.ts';
import type { Expectation, Scenario } from '../scenario/scenario.ts';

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
  /** The original run, or null if the case ran in another process. */
  readonly judged: { readonly outcome: RunOutcome } | null;
  readonly guarantees: readonly Guarantee[];
  readonly sim: RunningSystem;
}

/**
 * Builds the record of an undecided case. A deterministic case is rerun to capture its trace. A
 * real-time or slow run is kept as recorded.
 */
export async function recordUnknownCase(undecided: UndecidedRun): Promise<UnknownCase> {
  const { system, host, scenario, judgement, judged, guarantees, sim } = undecided;
  const isLive = host === 'live' && judged !== null;
  const isSlow = judged !== null && hasExpensiveRuns(system) && isSlowRun(judged.outcome);
  const outcome = isLive || isSlow ? judged.outcome : await sim.execute(scenario, { trace: true });
  const recordedHost: HostName = isLive ? host : 'sim';
  const protocolVersion = versionOf(system);
  const environment = { system: system.name, host: recordedHost, protocolVersion };
  const index = scenario.provenance?.case ?? 0;
  if (outcome.traceHash === null) {
    return { case: index, scenario, record: runRecord(environment, scenario, outcome, judgement) };
  }
  const expected: Expectation = {
    system: system.name,
    verdict: judgement.verdict,
    signature: judgement.signature,
    traceHash: outcome.traceHash,
    protocolVersion,
    ...(isLinearizabilityOnly(guarantees) ? {} : { guarantees }),
  };
  const savedScenario = { ...scenario, expected };
  return {
    case: index,
    scenario: savedScenario,
    record: runRecord(environment, savedScenario, outcome, judgement),
  };
}
