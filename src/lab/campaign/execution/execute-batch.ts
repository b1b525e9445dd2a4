// Executes a batch of cases, one after another.

import type { Generator, Plan } from '../../generate/generate.ts';
import { generateCase, scenarioFrom } from '../../generate/generate.ts';
import { missedPoint, observeFiles, observe } from '../../plan/observation.ts';
import { checkVerdict } from '../../run/check-run.ts';
import { describeCheckerError } from '../../run/checker-errors.ts';
import { isFatal } from '../../run/fatal-error.ts';
import { sessionMapping } from '../../run/guarantees.ts';
import type { RunArtifacts } from '../../run/outcome.ts';
import type { RunningSystem } from '../../run/system.ts';
import { HostError } from '../../run/system.ts';
import type { WatchOptions } from '../../run/watch.ts';
import { isSuspected, isUnfinished } from '../../run/watch.ts';
import type { Guarantee } from '../../scenario/guarantee.ts';
import type { Scenario } from '../../scenario/scenario.ts';
import type { BatchResult, CheckedRun, FailingCase, UndecidedCase } from './batch.ts';
import { mergeSum, newSum, recordCase, sumOfBrokenCase } from './batch.ts';
import { asExample, betterExample, needsTrace } from '../statistics/example.ts';
import { recordFeatures } from '../statistics/mix.ts';
import { UNKNOWNS_MAX } from '../findings/unknown.ts';
import { waitHintFor } from './wait-hint.ts';

/** Returns the error that leaves one case without a verdict. Throws any other, which ends the campaign. */
function asHostError(error: unknown): HostError {
  if (error instanceof HostError) return error;
  const message = describeCheckerError(error);
  if (message === null) throw error;
  return new HostError('checker', message, error);
}

/** A violation or a suspected stall in a case that is still running. */
export interface EarlyCase {
  readonly case: number;
  readonly scenario: Scenario;
  readonly judged: CheckedRun;
}

/** Connects the running cases to their campaign, which must also decide their suspected stalls. */
export interface BatchWatch {
  /** Ends the current case. The later ones do not start. */
  readonly signal: AbortSignal;
  readonly onWait: (index: number, phrase: string | null) => void;
  readonly onEarlyResult: (early: EarlyCase) => void;
}

export interface BatchSettings {
  readonly generator: Generator;
  readonly seed: number;
  readonly guarantees: readonly Guarantee[];
  /** The checker's state budget per case. Default: that of `checkRun`. */
  readonly statesMax?: number | null;
  /** Skips the remaining cases by returning true after a case. Default: none. */
  readonly shouldStop?: () => boolean;
  readonly watch?: BatchWatch | undefined;
}

function runOptionsOf(
  { generator, guarantees, watch }: BatchSettings,
  index: number,
  scenario: Scenario,
  assigned: Plan | undefined,
): WatchOptions {
  return {
    hash: false,
    purpose: { kind: watch ? 'screening' : 'search', guarantees },
    ...(needsTrace(generator, index, scenario) && { trace: true }),
    ...(assigned && { callSites: assigned.isProbe, keepsFiles: true }),
    ...(watch && {
      signal: watch.signal,
      onWait: (phrase) => watch.onWait(index, phrase),
      onEarlyResult: (judged) => watch.onEarlyResult({ case: index, scenario, judged }),
    }),
  };
}

/**
 * Executes and checks the cases with the given indices. A host error or an exception in the checker is
 * recorded as a broken case. Any other error rejects the promise. `plans` specifies how to generate each
 * case, or is null to generate it from its index alone.
 */
export async function executeBatch(
  running: RunningSystem,
  settings: BatchSettings,
  cases: readonly number[],
  plans: readonly Plan[] | null = null,
): Promise<BatchResult> {
  const { generator, seed, guarantees, statesMax = null, shouldStop, watch } = settings;
  let sum = newSum();
  const failing = new Map<string, FailingCase>();
  const undecided: UndecidedCase[] = [];
  let artifacts: RunArtifacts | undefined;
  let example: BatchResult['example'];
  let waitHint: string | undefined;
  let feedback: Pick<BatchResult, 'observation' | 'missedPoint'> = {};
  for (const [position, index] of cases.entries()) {
    if (watch?.signal.aborted) break;
    const assigned = plans?.[position];
    const generatedCase = generateCase(generator, seed, index, assigned);
    const scenario = scenarioFrom(generatedCase, { seed, case: index });
    try {
      const options = runOptionsOf(settings, index, scenario, assigned);
      const outcome = await running.execute(scenario, options);
      if (assigned)
        feedback = {
          missedPoint: missedPoint(scenario, outcome),
          observation: (assigned.isProbe ? observe : observeFiles)(scenario, outcome),
        };
      const judgement = checkVerdict(outcome, guarantees, sessionMapping(scenario), statesMax);
      const judged = { outcome, judgement };
      artifacts = outcome.artifacts ?? artifacts;
      const candidate = asExample(index, { ...judged, scenario });
      if (candidate !== null) example = betterExample(example, candidate);
      waitHint ??= waitHintFor(outcome);
      recordFeatures(sum.mix, generator.settings.features?.(scenario) ?? []);
      sum = recordCase(sum, generatedCase, scenario, index, judged);
      const { signature } = judged.judgement;
      if (signature !== null && !failing.has(signature)) {
        failing.set(signature, { case: index, signature, judged });
      }
      const isOpen = isSuspected(outcome) || isUnfinished(outcome);
      if (judgement.verdict === 'unknown' && (isOpen || undecided.length < UNKNOWNS_MAX)) {
        undecided.push({ case: index, judgement, judged });
      }
    } catch (error) {
      sum = mergeSum(sum, sumOfBrokenCase(scenario, index, asHostError(error)));
      if (sum.broken.some(isFatal)) break;
    }
    if (shouldStop?.()) break;
  }
  return {
    sum,
    failing: [...failing.values()],
    undecided,
    ...feedback,
    ...(artifacts && { artifacts }),
    ...(example && { example }),
    ...(waitHint && { waitHint }),
  };
}
