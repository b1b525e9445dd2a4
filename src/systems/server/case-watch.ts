// Looks at a run in progress about once a second. It announces a violation or a suspected stall, and
// decides whether the run may end without its remaining waits.

import type { RunCheckResult } from '../../lab/run/check-run.ts';
import { checkVerdict } from '../../lab/run/check-run.ts';
import { sessionMapping } from '../../lab/run/guarantees.ts';
import { SKIPPED_WAITS } from '../../lab/run/watch.ts';
import type { Guarantee } from '../../lab/scenario/guarantee.ts';
import { isEventual } from '../../lab/scenario/guarantee.ts';
import type { ServerOutcome } from './dead-nodes.ts';
import { describeUnfinishedRun } from './describe-run.ts';
import type { Run } from './run-state.ts';
import type { Stall } from './stalls.ts';
import { CHEAP_WAIT_STEPS } from './stalls.ts';
import { Interruption } from './waiter.ts';

/** A check during a run must not disturb it. The verdict after the run has the whole budget. */
const STATES_MAX = 20_000;

/** The pause between two checks of the history is at least this long, and this share of the run so far. */
const CHECK_PAUSE = { minMs: 2000, share: { live: 0.1, sim: 1 } } as const;

/** Ends a run early, with these additions to its outcome so far. */
export class EarlyEnd extends Interruption {
  readonly outcome: Partial<ServerOutcome>;

  constructor(reason: string, outcome: Partial<ServerOutcome>) {
    super(reason);
    this.outcome = outcome;
  }
}

export const suspect = (detail: string): string => `a stall is suspected: ${detail}`;

/** Announces a run's first suspicion. A run with a short wait is itself only a guess, and announces none. */
export function announceStall(run: Run, suspicion: string): void {
  const { options, behavior } = run;
  if (run.hasAnnouncedStall || behavior.patience === 'short' || !options.onEarlyResult) return;
  run.hasAnnouncedStall = true;
  const judgement = {
    verdict: 'unknown',
    anomaly: null,
    signature: null,
    explanation: suspicion,
    core: [],
    witness: null,
  } as const;
  options.onEarlyResult({ outcome: describeUnfinishedRun(run, suspicion), judgement });
}

export class CaseWatch {
  /** Describes the stall that the latest inspection suspected, or is null. */
  suspicion: string | null = null;
  readonly #run: Run;
  #hasViolation = false;
  #nextCheckMs: number = CHECK_PAUSE.minMs;
  #checkedEvents = 0;
  /** The current stall, and the simulator's step count when it was noticed. */
  #stall: { readonly sinceMs: number; readonly steps: number } | null = null;

  constructor(run: Run) {
    this.#run = run;
  }

  /** Returns the reason to end the run now, or null. */
  inspect(): EarlyEnd | null {
    const { cluster, startedMs, loadEndedMs, stalls, faults } = this.#run;
    const atMs = cluster.waiter.nowMs() - startedMs;
    const isOverdue = loadEndedMs !== null && atMs - loadEndedMs >= cluster.waits.afterViolation;
    this.#hasViolation ||= this.#findViolation(atMs, isOverdue);
    if (this.#hasViolation)
      return isOverdue && this.#run.lateReads !== 'pending'
        ? new EarlyEnd(SKIPPED_WAITS, {
            hasSkippedWaits: true,
          })
        : null;
    const stall = stalls.find(Math.round(atMs), faults.effects.supervisors, faults.isDisturbing);
    this.suspicion = stall && suspect(stall.failure.detail);
    return stall && this.#onStall(stall, this.suspicion as string);
  }

  #findViolation(atMs: number, isOverdue: boolean): boolean {
    const { cluster, options, behavior, driver, faults, observer } = this.#run;
    const guarantees = behavior.endsAtViolationOf?.filter((name) => !isEventual(name));
    if (guarantees === undefined) return false;
    const hasFailure =
      cluster.exits.hasCrash ||
      faults.effects.supervisors.some(({ crash }) => crash !== null) ||
      observer.checks.failure !== null;
    // A simulated run is usually over sooner than a check could report anything.
    const isDue = atMs >= this.#nextCheckMs && (isOverdue || !cluster.isSimulated);
    const hasNews = guarantees.length > 0 && driver.history.length > this.#checkedEvents;
    if (!hasFailure && !(isDue && hasNews)) return false;
    const share = CHECK_PAUSE.share[cluster.isSimulated ? 'sim' : 'live'];
    this.#nextCheckMs = atMs + Math.max(CHECK_PAUSE.minMs, share * atMs);
    this.#checkedEvents = driver.history.length;
    const judgement = hasFailure ? null : this.#check({ history: driver.history }, guarantees);
    if (!hasFailure && judgement === null) return false;
    const outcome = describeUnfinishedRun(this.#run, 'the run has not ended yet');
    const found = judgement ?? this.#check(outcome, guarantees);
    // After the run, the simulator describes an exit by its exception.
    const mayChange = cluster.isSimulated && outcome.failures.some((each) => 'isExit' in each);
    if (found !== null && !mayChange) options.onEarlyResult?.({ outcome, judgement: found });
    return found !== null;
  }

  /** Returns the violation in a run so far, or null. The verdict after the run reports a model's errors. */
  #check(soFar: { history: unknown }, guarantees: readonly Guarantee[]): RunCheckResult | null {
    const { definition, scenario } = this.#run;
    const outcome = { failures: [], traceHash: null, ...soFar, model: definition.model };
    try {
      const judgement = checkVerdict(
        outcome as unknown as ServerOutcome,
        guarantees,
        sessionMapping(scenario),
        STATES_MAX,
      );
      return judgement.verdict === 'violation' ? judgement : null;
    } catch {
      return null;
    }
  }

  #onStall(
    { sinceMs, sinceSteps, failure, isRejection }: Stall,
    suspicion: string,
  ): EarlyEnd | null {
    const { scenario, cluster, options, behavior, answers } = this.#run;
    if (behavior.patience === 'short') {
      const kind = answers.awaited;
      const hasControls = scenario.progressWithinMs === null;
      const guess =
        hasControls && (isRejection || kind === 'write')
          ? { unanswered: { failure, kind, hasTimedOut: false } }
          : { failures: [failure] };
      return new EarlyEnd(suspicion, { ...guess, mayCatchUp: true, mayBeDamaged: true });
    }
    if (this.#stall?.sinceMs !== sinceMs)
      this.#stall = { sinceMs, steps: sinceSteps ?? cluster.steps };
    if (cluster.isSimulated && cluster.steps - this.#stall.steps < CHEAP_WAIT_STEPS) return null;
    announceStall(this.#run, suspicion);
    const mayEnd = behavior.endsAtSuspicion && options.isRepeatable;
    return mayEnd ? new EarlyEnd(suspicion, { isSuspected: true }) : null;
  }
}
