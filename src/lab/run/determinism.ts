// Repeats a scenario to measure its failure rate, and to check that its runs are identical. If they
// differ although time and randomness are simulated, the system depends on a real clock, unseeded
// randomness or state from an earlier run.

import type { Scenario } from '../scenario/scenario.ts';
import type { RunCheckResult } from './check-run.ts';
import type { RunOutcome, TraceEntry } from './outcome.ts';
import type { Rate } from './rate.ts';
import { failureRate } from './rate.ts';
import type { RunningSystem } from './system.ts';
import { HostError } from './system.ts';
import { isUnfinished } from './watch.ts';

export interface Repetition {
  /** The first run that reproduced the failure. It has a trace. */
  readonly failed: { readonly outcome: RunOutcome; readonly judgement: RunCheckResult } | null;
  readonly rate: Rate;
  /** Describes the first divergence between the runs, without a final period. */
  readonly parting: string | null;
}

export interface RepeatRequest {
  readonly running: RunningSystem;
  readonly scenario: Scenario;
  /** Returns the verdict on a run if it reproduces the failure, and otherwise null. */
  readonly judge: (outcome: RunOutcome) => RunCheckResult | null;
  /** An earlier run, which all others must equal. Default: the first run. */
  readonly reference?: RunOutcome | undefined;
  /** Decides before each run whether to stop. `attempts` includes the runs in which the host failed. */
  readonly isDone: (soFar: Repetition, attempts: number) => boolean;
  /** Receives any exception other than a host error, and that run does not count. */
  readonly onError: (error: unknown) => void;
}

const formatPosition = (entry: TraceEntry): string => {
  const step = 'step' in entry ? `step ${String(entry.step)}, ` : '';
  return `${step}${String(Math.round(entry.atMs))} ms`;
};

function actorOf(entry: TraceEntry): string | null {
  if (entry.kind === 'replica') return `r${String(entry.replica)}`;
  return entry.kind === 'client' ? `the client of session ${String(entry.session)}` : null;
}

const inputOf = (entry: TraceEntry | undefined): string | null =>
  entry !== undefined && 'input' in entry ? JSON.stringify(entry.input) : null;

/** Describes the first divergence between two runs of one scenario. */
function describeDivergence(first: RunOutcome, second: RunOutcome): string {
  const left = first.trace ?? [];
  const right = second.trace ?? [];
  const divergenceIndex = left.findIndex(
    (entry, index) => JSON.stringify(entry) !== JSON.stringify(right[index]),
  );
  const entry = left[divergenceIndex];
  if (entry === undefined) return 'two runs of the scenario end in different states';
  const actor = actorOf(entry);
  // Name the replica or client as the cause only if it received the same input in both runs.
  // Otherwise the difference originated elsewhere.
  return actor !== null && inputOf(entry) === inputOf(right[divergenceIndex])
    ? `${actor} handles the same input differently in two runs of the scenario (${formatPosition(entry)})`
    : `two runs of the scenario diverge at ${formatPosition(entry)}`;
}

export async function repeatScenario(request: RepeatRequest): Promise<Repetition> {
  const { running, scenario, judge, isDone, onError } = request;
  let { reference } = request;
  let soFar: Repetition = { failed: null, rate: failureRate(0, 0), parting: null };
  for (let attempts = 0; !isDone(soFar, attempts); attempts++) {
    const { failed, rate, parting } = soFar;
    try {
      const outcome = await running.execute(scenario, { trace: true, callSites: failed === null });
      if (isUnfinished(outcome)) break;
      const isSame = Boolean(outcome.traceHash) && outcome.traceHash === reference?.traceHash;
      const judgement = isSame && parting === null && failed ? failed.judgement : judge(outcome);
      soFar = {
        failed: failed ?? (judgement && { outcome, judgement }),
        rate: failureRate(rate.reproduced + Number(judgement !== null), rate.runs + 1),
        parting: parting ?? (isSame || !reference ? null : describeDivergence(reference, outcome)),
      };
      reference ??= outcome;
    } catch (error) {
      if (error instanceof HostError) {
        const problem = `the host failed while rerunning the scenario: ${error.message}`;
        soFar = { failed, rate, parting: parting ?? problem };
      } else onError(error);
    }
  }
  return soFar;
}
