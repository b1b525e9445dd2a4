// Determines when a run had visibly gone wrong. Nothing after that time can have caused the violation.

import { operationsOf } from 'linlab/porcupine';
import { isEventual } from '../scenario/guarantee.ts';
import type { RunCheckResult } from './check-run.ts';
import { RULE_PREFIX } from './custom-violation.ts';
import type { RunFailure, RunOutcome } from './outcome.ts';

interface JudgedRun extends Pick<RunOutcome, 'history' | 'failures'> {
  readonly judgement: RunCheckResult;
}

/** Returns the failure that the verdict reports, unless the history has decided it. */
export const reportedFailureOf = ({ failures, judgement }: JudgedRun): RunFailure | undefined =>
  failures.find(({ detail }) => judgement.explanation.includes(detail));

/** Rules, convergence and delivery are judged by the final state, whichever operations they name. */
const isJudgedAtEnd = ({ anomaly, explanation, guarantees = [] }: RunCheckResult): boolean =>
  anomaly?.startsWith(RULE_PREFIX) === true ||
  guarantees.some((each) => isEventual(each.guarantee) && each.explanation === explanation);

/** Returns the time at which the violation became visible, or infinity if only the end of the run shows one. */
export function violatedMsOf(run: JudgedRun): number {
  const { history, judgement } = run;
  if (judgement.verdict !== 'violation' || isJudgedAtEnd(judgement)) return Infinity;
  if (judgement.core.length === 0) return reportedFailureOf(run)?.atMs ?? Infinity;
  const operations = operationsOf(history);
  const lastEvent = judgement.core.reduce((latest, index) => {
    const { call = 0, return: end } = operations[index] ?? {};
    return Math.max(latest, end ?? call);
  }, 0);
  return history[lastEvent]?.time ?? Infinity;
}
