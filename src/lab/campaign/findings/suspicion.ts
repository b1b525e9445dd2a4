// Decides the cases whose runs have ended with a suspected stall. Such a case is `unknown` until a run with
// the full wait has a verdict. That wait is expensive, so the first run to get it is the shrunk one.

import { checkVerdict } from '../../run/check-run.ts';
import { sessionMapping } from '../../run/guarantees.ts';
import type { RunOptions } from '../../run/outcome.ts';
import type { RunningSystem } from '../../run/system.ts';
import { HostError } from '../../run/system.ts';
import { asSearches, isSuspected, isUnfinished } from '../../run/watch.ts';
import type { Guarantee } from '../../scenario/guarantee.ts';
import type { Scenario } from '../../scenario/scenario.ts';
import type { BatchResult, CheckedRun, UndecidedCase } from '../execution/batch.ts';
import { reviseVerdict } from '../execution/batch.ts';
import type { Finding } from './finding-types.ts';

export interface SuspicionContext {
  readonly running: RunningSystem;
  readonly guarantees: readonly Guarantee[];
  readonly statesMax: number | null;
  readonly signal: AbortSignal;
  /** Returns whether the campaign needs no further finding with this signature. */
  readonly isKnown: (signature: string) => boolean;
  /** Shrinks a guess, and returns the finding if the result fails with the full wait. Null to skip that. */
  readonly examine: ((index: number, guess: CheckedRun) => Promise<Finding | null>) | null;
}

const NOT_CONFIRMED = 'linlab skipped the full wait, because the campaign already has a finding';

export class Suspicions {
  readonly #context: SuspicionContext;
  /** A system that has once been only slow will probably be slow again, so shrinking would be wasted. */
  #hasRefuted = false;

  constructor(context: SuspicionContext) {
    this.#context = context;
  }

  async #run(scenario: Scenario, options: RunOptions): Promise<CheckedRun | HostError> {
    const { running, guarantees, statesMax } = this.#context;
    try {
      const outcome = await asSearches(running, guarantees).execute(scenario, {
        ...options,
        callSites: false,
      });
      const judgement = checkVerdict(outcome, guarantees, sessionMapping(scenario), statesMax);
      return { outcome, judgement };
    } catch (error) {
      if (error instanceof HostError) return error;
      throw error;
    }
  }

  /** Returns the batch with the verdict of one of its suspected cases, if that can be had. */
  async decide(
    batch: BatchResult,
    suspect: UndecidedCase,
    scenario: Scenario,
  ): Promise<BatchResult> {
    const { signal, isKnown, examine } = this.#context;
    const cutOff = (): BatchResult =>
      withNote(batch, suspect, 'The campaign ended before the full wait did', true);
    if (signal.aborted) return cutOff();
    const guess = await this.#run(scenario, { purpose: { kind: 'guess' }, trace: true });
    if (!(guess instanceof HostError) && guess.judgement.anomaly === 'liveness') {
      if (isKnown(guess.judgement.signature as string))
        return withNote(batch, suspect, NOT_CONFIRMED);
      const finding = this.#hasRefuted ? null : await examine?.(suspect.case, guess);
      if (finding) return withVerdict(batch, suspect, finding.record.judgement, null);
    }
    if (signal.aborted) return cutOff();
    const full = await this.#run(scenario, { hash: false });
    if (full instanceof HostError)
      return withNote(batch, suspect, `The run with the full wait failed: ${full.message}`);
    if (isUnfinished(full.outcome) && full.judgement.signature === null) return cutOff();
    this.#hasRefuted ||= full.judgement.signature === null;
    return withVerdict(batch, suspect, full.judgement, full);
  }
}

export const isSuspect = ({ judged }: UndecidedCase): boolean =>
  judged !== null && isSuspected(judged.outcome);

function withNote(
  batch: BatchResult,
  suspect: UndecidedCase,
  note: string,
  isCutOff = false,
): BatchResult {
  const { judgement, outcome } = suspect.judged as CheckedRun;
  const undecided = `${judgement.explanation}. ${note}`;
  const judged = {
    // The saved case must not expect the trace of the short wait.
    outcome: { ...outcome, undecided, traceHash: null, ...(isCutOff && { isUnfinished: true }) },
    judgement: { ...judgement, explanation: undecided },
  };
  const noted = { case: suspect.case, judgement: judged.judgement, judged };
  return { ...batch, undecided: batch.undecided.map((each) => (each === suspect ? noted : each)) };
}

/** `run` is the case's own run with the full wait, or null if a finding stands for it. */
function withVerdict(
  batch: BatchResult,
  suspect: UndecidedCase,
  judgement: CheckedRun['judgement'],
  run: CheckedRun | null,
): BatchResult {
  const { case: index } = suspect;
  const { signature, verdict } = judgement;
  const sum = reviseVerdict(batch.sum, index, suspect.judgement, judgement);
  const others = batch.undecided.filter((each) => each !== suspect);
  return {
    ...batch,
    sum,
    failing:
      signature === null
        ? batch.failing
        : [...batch.failing, { case: index, signature, judged: run }],
    undecided:
      verdict === 'unknown' ? [...others, { case: index, judgement, judged: run }] : others,
  };
}
