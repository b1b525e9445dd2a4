// Explains which protocol rule a mutant breaks and where a run shows the bug.

import type { RunFailure, RunOutcome } from '../../../lab/run/outcome.ts';
import { linearizabilityStatesMax } from '../../../report/analysis-limits.ts';
import type { BrokenRule } from '../../../report/view/broken-rule.ts';
import type { ProtocolRules } from '../../testing/protocol-rules.ts';
import { simulate } from '../../testing/sim/simulate.ts';
import { checkRun } from '../../../lab/run/check-run.ts';
import type { RunRecord } from '../../../lab/run/record.ts';
import type { SystemUnderTest } from '../../../lab/run/system.ts';
import type { FixedFailures, TargetFailure } from './breach.ts';
import { formatBreach, describeMutantBug, findBreach } from './breach.ts';
import { isKvpaxosSystem } from '../../testing/system.ts';

/**
 * Runs with more steps than this are not replayed for step-by-step inspection, which takes about
 * 0.5 ms per step and produces a lot of output.
 */
export const WATCHED_STEPS_MAX = 20_000;

type Run = Pick<RunRecord, 'host' | 'steps' | 'scenario' | 'failures' | 'judgement'>;
type InvariantFailure = RunFailure & { readonly kind: 'invariant' };

const isInvariantFailure = (failure: RunFailure): failure is InvariantFailure =>
  failure.kind === 'invariant';

/**
 * Returns whether two failures are the same invariant violation. `chosen-once` violations match by
 * slot, regardless of replica and commands. Other violations must have the same replica and detail.
 */
function isSameViolation(
  failure: RunFailure,
  { id, replica, detail, subject }: InvariantFailure,
): boolean {
  if (failure.kind !== 'invariant' || failure.id !== id) return false;
  if (id === 'chosen-once') return failure.subject?.slot === subject?.slot;
  return failure.replica === replica && failure.detail === detail;
}

/** Returns the failure to explain, or null if the run has no violation. */
function targetFailureOf(run: Run, rules: ProtocolRules): TargetFailure | null {
  const { steps, scenario, failures, judgement } = run;
  if (judgement.verdict !== 'violation') return null;
  // Violations are compared by their text, and the record may have another version's wording.
  const violation = failures.some(isInvariantFailure)
    ? simulate(scenario, rules).failures.find(isInvariantFailure)
    : undefined;
  const fixedIn = (outcome: RunOutcome): FixedFailures => {
    const statesMax = linearizabilityStatesMax(outcome.history.length);
    const { verdict } = checkRun(outcome, undefined, undefined, statesMax);
    if (verdict !== 'violation') return verdict === 'unknown' ? 'unknown' : 'all';
    const isStillPresent =
      violation === undefined ||
      outcome.failures.some((failure) => isSameViolation(failure, violation));
    return isStillPresent ? 'nothing' : 'this';
  };
  const isStuck = judgement.anomaly === 'liveness';
  return { untilStep: violation?.step ?? null, isStuck, steps, fixedIn };
}

/**
 * Explains the incorrect rule in a mutant, or in a user's kvpaxos variant that failed. Returns null
 * for other systems. Locating the step requires a replay, so `breach` is null for real-time runs
 * and very long runs.
 */
export function explainBrokenRule(system: SystemUnderTest, run: Run): BrokenRule | null {
  const isMutant = system.expected === 'violation';
  if (!isKvpaxosSystem(system) || (!isMutant && run.judgement.verdict !== 'violation')) return null;
  const isWatched = run.host !== 'live' && run.steps <= WATCHED_STEPS_MAX;
  return {
    what: isMutant ? describeMutantBug(system) : null,
    breach: isWatched
      ? findBreach(system.code, run.scenario, targetFailureOf(run, system.code))
      : null,
  };
}

/**
 * Returns up to two paragraphs: the mutant's bug, and the step at which the bug affected the run.
 */
export function formatBrokenRule(broken: BrokenRule | null): string[] {
  if (broken === null) return [];
  const { what, breach } = broken;
  return [...(what === null ? [] : [what]), ...(breach === null ? [] : [formatBreach(breach)])];
}
