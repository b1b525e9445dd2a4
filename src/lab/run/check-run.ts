// Computes the verdict of a run. A violated invariant, an exception in a replica or a liveness
// failure is a violation regardless of the history. Otherwise the consistency checker decides.

import type { CheckResult, KvInput, KvOutput, History } from 'linlab/porcupine';
import type { Undecided } from 'linlab/porcupine/internal';
import { formatDecimal } from '../../base/numbers.ts';
import { checkOperations, explain, kvModel, operationsOf, verifyWitness } from 'linlab/porcupine';
import { classifyKv, minimalCore } from 'linlab/porcupine/internal';
import type { RunFailure, RunOutcome } from './outcome.ts';
import type { Guarantee } from '../scenario/guarantee.ts';
import {
  ALL_GUARANTEES,
  isLinearizabilityOnly,
  LINEARIZABLE,
  isEventual,
} from '../scenario/guarantee.ts';
import type { GuaranteeResult, SessionMapping } from './guarantees.ts';
import { checkGuarantees, GUARANTEE_STATES_MAX } from './guarantees.ts';
import { asChecker } from './checker-errors.ts';
import { describeModelError } from './model-error.ts';
import { unlessModelLoops } from './model-loop.ts';
import type { AnyModel } from './operations.ts';
import { NO_REPLICA } from './observations.ts';
import { isWriteLost, LOST_WRITE_NOTE } from './lost-write.ts';
import { MESSAGE_STORM } from './storm.ts';
import { AT_STEP_LIMIT } from './outcome.ts';
import { signatureOf } from './signature.ts';
import type { CustomViolation } from './custom-violation.ts';
import type { RecordedOperation } from './outcome.ts';
import { maskKnownSecrets, maskSecrets } from 'linlab/porcupine/internal/text';

/**
 * The verdict of a run. A pass is `linearizable`, or `holds` if other guarantees were requested.
 */
export type Verdict = 'linearizable' | 'holds' | 'violation' | 'unknown';

export const isPass = (verdict: Verdict): boolean =>
  verdict === 'linearizable' || verdict === 'holds';

/** The result of checking a run: the verdict and the evidence for it. */
export interface RunCheckResult {
  readonly verdict: Verdict;
  /**
   * The kind of violation: `invariant:ID`, `crash`, `liveness`, `guarantee:NAME` for a guarantee
   * weaker than linearizability, or the checker's name for a linearizability anomaly. Null if there
   * is no violation.
   */
  readonly anomaly: string | null;
  /**
   * Identifies the failure. Runs with the same signature are grouped into one finding, and
   * shrinking preserves the signature.
   */
  readonly signature: string | null;
  /**
   * A human-readable reason for the verdict. For `unknown`, it names the cause, such as an
   * exhausted budget.
   */
  readonly explanation: string;
  /** The indices in `operationsOf(history)` of the conflicting operations. */
  readonly core: readonly number[];
  /** A valid linearization of the operations, if the verdict is `linearizable`. */
  readonly witness: readonly number[] | null;
  /**
   * The result for each guarantee. Present if guarantees other than linearizability were requested.
   */
  readonly guarantees?: readonly GuaranteeResult[];
  /** Present if the checker exhausted its budget before reaching a verdict. */
  readonly gaveUp?: ExhaustedBudget;
}

/** The checker's budget and its progress when the budget ran out. */
export interface ExhaustedBudget {
  /** The maximum number of states that each check was allowed to explore. */
  readonly statesMax: number;
  /**
   * The number of keys in the history (`all`) and of undecided keys (`open`). Absent if guarantees
   * other than linearizability were requested.
   */
  readonly keys?: { readonly all: number; readonly open: number };
}

/**
 * The default limit on the states that the checker explores per history. Exceeding it gives the
 * verdict `unknown`. Limiting states instead of time keeps verdicts reproducible.
 */
export const STATES_MAX = 2_000_000;

type KvHistory = RunOutcome['history'];
type Violation = Extract<CheckResult, { readonly verdict: 'violation' }>;

function describeFailure(failure: RunFailure): string {
  const at = `at ${String(failure.atMs)} ms`;
  if ('replica' in failure && failure.replica === NO_REPLICA) return `${at} ${failure.detail}`;
  switch (failure.kind) {
    case 'invariant':
      return `${at} replica r${String(failure.replica)} ${failure.detail}`;
    case 'crash':
      return `${at} the code of replica r${String(failure.replica)} threw: ${failure.detail}`;
    case 'liveness':
      return `${at} ${failure.detail}`;
  }
}

function complaintOf(failure: RunFailure): CustomViolation {
  const common = { sentence: describeFailure(failure), core: [] };
  return failure.kind === 'invariant'
    ? { ...common, anomaly: `invariant:${failure.id}` }
    : { ...common, anomaly: failure.kind, origin: failure.origin };
}

const resultOf = (
  { anomaly, sentence, core, origin }: CustomViolation,
  { history }: CheckableOutcome,
): RunCheckResult => ({
  ...violation(anomaly, sentence, core),
  signature: signatureOf(
    anomaly,
    origin && { ...origin, error: maskKnownSecrets(origin.error) },
    history,
  ),
});

/**
 * Matches the failure signatures that stay the same when client timing changes: `crash`,
 * `liveness`, `duplicated`, `reordered`, `message-storm`, and prefixed names such as `invariant:ID`.
 */
const STABLE_SIGNATURE = new RegExp(
  `^(crash|liveness|duplicated|reordered|${MESSAGE_STORM}|.+:.+)$`,
);

/**
 * Returns whether two signatures from nondeterministic runs may have the same cause. One bug can
 * produce different history anomalies, depending on the timing of the clients' calls.
 */
export function mayBeSameFailure(signature: string | null, wanted: string): boolean {
  if (signature === null || signature === wanted) return signature === wanted;
  return !STABLE_SIGNATURE.test(signature) && !STABLE_SIGNATURE.test(wanted);
}

/** Returns the word for a verdict. `linearizable` means any pass, whatever property was checked. */
export const verdictLabel = (verdict: Verdict, property: string | undefined): string =>
  verdict === 'linearizable' && property !== undefined ? 'passed' : verdict;

function violation(anomaly: string, explanation: string, core: readonly number[]): RunCheckResult {
  return {
    verdict: 'violation',
    anomaly,
    signature: anomaly,
    explanation,
    core,
    witness: null,
  };
}

const STOP_REASONS: Readonly<Record<Undecided['cause'], string>> = {
  states: 'at its state limit',
  time: 'at its time limit',
  memory: 'at its memory limit',
  aborted: 'because it was aborted',
};

/**
 * Builds the `unknown` result, which reports why the checker stopped and how many keys are
 * undecided.
 */
function unknownResult(
  operations: readonly RecordedOperation[],
  { states, cause, partition, openPartitions: open }: Undecided,
  statesMax: number,
): RunCheckResult {
  const all = new Set(operations.map(({ input }) => input.key)).size;
  const rest = open === 1 ? `is undecided: ${JSON.stringify(partition)}` : 'are undecided';
  const keys = all === 1 ? '' : `; ${formatDecimal(open)} of ${formatDecimal(all)} keys ${rest}`;
  return {
    verdict: 'unknown',
    anomaly: null,
    signature: null,
    core: [],
    witness: null,
    explanation: `the checker stopped after ${formatDecimal(states)} states, ${STOP_REASONS[cause]}${keys}`,
    gaveUp: { statesMax, keys: { all, open } },
  };
}

const eventTimeFormatter =
  (history: KvHistory) =>
  (event: number): string =>
    `${String(history[event]?.time ?? event)} ms`;

/**
 * Explains a violation in a kvpaxos history. Saved findings contain these anomaly names, so they
 * must stay stable.
 */
function explainKvViolation(
  history: KvHistory,
  statesMax: number,
  result: Violation,
): RunCheckResult {
  const operations = operationsOf(history as History<KvInput, KvOutput>);
  const { core } = minimalCore(kvModel, operations, { maxStates: statesMax, result });
  const { anomaly, sentence } = classifyKv(operations, core, eventTimeFormatter(history));
  return violation(anomaly, sentence, core);
}

const UNEXPLAINED = 'No order of the operations is consistent with their results and timing.';

/** Returns whether `checkVerdict` left out an explanation that `checkRun` would give. */
export const isUnexplained = ({ explanation }: RunCheckResult): boolean =>
  explanation === UNEXPLAINED;

function linearizableResult(witness: RunCheckResult['witness']): RunCheckResult {
  const explanation = 'every operation took effect atomically between its call and its return';
  return {
    verdict: 'linearizable',
    anomaly: null,
    signature: null,
    explanation,
    core: [],
    witness,
  };
}

/**
 * Checks a history for linearizability. If a custom `model` is given, violations are explained in
 * terms of its operations.
 */
function checkRunHistory(
  { history, model, witness: proposedOrder }: CheckableOutcome,
  statesMax: number,
  explains: boolean,
): RunCheckResult {
  const operations = operationsOf(history);
  const effectiveModel: AnyModel = model ?? kvModel;
  let result: CheckResult;
  try {
    if (
      proposedOrder !== undefined &&
      verifyWitness(effectiveModel, operations, proposedOrder) === undefined
    )
      return linearizableResult(proposedOrder);
    result = checkOperations(effectiveModel, operations, { maxStates: statesMax });
  } catch (error) {
    if (model === undefined) throw error;
    const explanation = describeModelError(model, operations, error);
    const emptyFields = { anomaly: null, signature: null, core: [], witness: null };
    return { verdict: 'unknown', ...emptyFields, explanation };
  }
  switch (result.verdict) {
    case 'linearizable':
      return linearizableResult(result.witness);
    case 'unknown':
      return unknownResult(operations, result, statesMax);
    case 'violation': {
      if (model === undefined) return explainKvViolation(history, statesMax, result);
      const unexplained = violation('non-linearizable', UNEXPLAINED, []);
      if (!explains && model.classify === undefined) return unexplained;
      const limits = { maxStates: statesMax, result, formatTime: eventTimeFormatter(history) };
      try {
        const report = explain(model, operations, limits);
        if (report.verdict !== 'violation') return unexplained;
        // A core that is not minimal may be the whole history. The sentences then cite the close-up.
        const isCloseUp = !report.minimal && report.anomaly === unexplained.anomaly;
        const core = (isCloseUp ? report.closeUp : null) ?? report.core;
        return violation(report.anomaly, report.sentences.join(' '), core);
      } catch (error) {
        // An explanation passes the model states and unknown results that the check did not.
        const explanation = `${UNEXPLAINED} The model ${model.name} threw during the explanation: ${String(error)}`;
        return { ...unexplained, explanation };
      }
    }
  }
}

/**
 * Renames a permanent stale read on servers. The signature stays, because timing decides whether
 * a later write hides the loss, and both outcomes belong to one finding.
 */
function nameLostWrite(
  { history, hasLateReads, model = kvModel }: CheckableOutcome,
  result: RunCheckResult,
): RunCheckResult {
  if (!hasLateReads || result.anomaly !== 'stale-read' || !isWriteLost(model, history, result.core))
    return result;
  return {
    ...result,
    anomaly: 'lost-write',
    explanation: `${result.explanation} ${LOST_WRITE_NOTE}`,
  };
}

/** Returns the result of the weakest violated guarantee, if any. */
function findWeakestViolation(results: readonly GuaranteeResult[]): GuaranteeResult | undefined {
  return results
    .filter(({ verdict }) => verdict === 'violation')
    .sort((a, b) => ALL_GUARANTEES.indexOf(b.guarantee) - ALL_GUARANTEES.indexOf(a.guarantee))[0];
}

/**
 * Checks a history against a set of guarantees that includes at least one other than
 * linearizability.
 */
function checkRunGuarantees(
  outcome: CheckableOutcome,
  requestedGuarantees: readonly Guarantee[],
  sessionOf: SessionMapping,
  statesMax: number | null,
  explains: boolean,
): RunCheckResult {
  const { history, model, eventual = [] } = outcome;
  let guarantees: readonly GuaranteeResult[];
  try {
    guarantees = checkGuarantees(
      history,
      requestedGuarantees,
      sessionOf,
      statesMax ?? GUARANTEE_STATES_MAX,
      eventual.map(({ anomaly: _, ...result }) => result),
      model,
    );
  } catch (error) {
    if (model === undefined) throw error;
    throw new Error(describeModelError(model, operationsOf(history), error), { cause: error });
  }
  const weakestViolation = findWeakestViolation(guarantees);
  if (weakestViolation?.guarantee === 'linearizable') {
    return { ...checkRunHistory(outcome, statesMax ?? STATES_MAX, explains), guarantees };
  }
  if (weakestViolation !== undefined) {
    const { guarantee, explanation, core } = weakestViolation;
    const anomaly = eventual.find((result) => result.guarantee === guarantee)?.anomaly;
    return { ...violation(anomaly ?? `guarantee:${guarantee}`, explanation, core), guarantees };
  }
  const undecidedResult = guarantees.find(({ verdict }) => verdict === 'unknown');
  const emptyFields = { anomaly: null, signature: null, core: [], witness: null, guarantees };
  if (undecidedResult !== undefined) {
    const explanation = `could not determine whether the ${undecidedResult.guarantee} guarantee holds: ${undecidedResult.explanation}`;
    if (isEventual(undecidedResult.guarantee))
      return { verdict: 'unknown', ...emptyFields, explanation: outcome.undecided ?? explanation };
    const gaveUp = { statesMax: statesMax ?? GUARANTEE_STATES_MAX };
    return { verdict: 'unknown', ...emptyFields, explanation, gaveUp };
  }
  return { verdict: 'holds', ...emptyFields, explanation: guarantees[0]?.explanation ?? '' };
}

const SEVERITY_ORDER: readonly RunFailure['kind'][] = ['crash', 'invariant', 'liveness'];

/** Returns whether the results of the run are still meaningful after a failure. */
const isOutlived = (failure: RunFailure): boolean =>
  failure.kind === 'liveness' || 'isRestarted' in failure || 'isExit' in failure;

function mostSevereFailure(failures: readonly RunFailure[]): RunFailure | undefined {
  return [...failures].sort(
    (left, right) =>
      Number(isOutlived(left)) - Number(isOutlived(right)) ||
      Number('isExit' in left) - Number('isExit' in right) ||
      SEVERITY_ORDER.indexOf(left.kind) - SEVERITY_ORDER.indexOf(right.kind),
  )[0];
}

/** The fields of a run's outcome that determine its verdict. */
export type CheckableOutcome = Pick<
  RunOutcome,
  'history' | 'failures' | 'isCutShort' | 'undecided' | 'model' | 'witness' | 'complaint'
> &
  Partial<
    Pick<RunOutcome, 'steps' | 'traceHash' | 'property' | 'nodeNames' | 'eventual' | 'hasLateReads'>
  >;

/**
 * Returns the reason why a run without a violation still cannot count as a pass, or null if it can.
 */
function undecidedReason({ isCutShort, undecided, steps = 0 }: CheckableOutcome): string | null {
  if (isCutShort !== true || undecided?.startsWith(AT_STEP_LIMIT)) return undecided ?? null;
  return `the run reached its limit of ${formatDecimal(steps)} steps; no violation was found up to that point`;
}

/** Downgrades a pass to `unknown`. An incomplete run can prove a violation, but not correctness. */
export function downgradeToUnknown(
  checkResult: RunCheckResult,
  explanation: string,
): RunCheckResult {
  if (checkResult.verdict === 'violation' || checkResult.verdict === 'unknown') return checkResult;
  return { ...checkResult, verdict: 'unknown', explanation, witness: null };
}

/**
 * Checks a run for invariant violations, crashes, liveness failures and consistency violations. The
 * same outcome always gives the same result.
 *
 * @param guarantees The guarantees to check. Default: the run's convergence and delivery
 * guarantees, or `['linearizable']`.
 * @param sessionOf Maps processes to clients, usually `sessionMapping(scenario)`. Default: one session
 * per process.
 * @param statesMax The state budget of each check. Default: 2,000,000 for linearizability alone,
 * otherwise 500,000 per guarantee.
 *
 * @example
 * ```ts
 * const running = await system.start('sim');
 * const { verdict, explanation } = checkRun(await running.execute(scenario));
 * await running.stop();
 * ```
 */
export function checkRun(
  outcome: CheckableOutcome,
  guarantees: readonly Guarantee[] = defaultGuarantees(outcome),
  sessionOf: SessionMapping = (process) => process,
  statesMax: number | null = null,
): RunCheckResult {
  const result = checkOutcome(outcome, guarantees, sessionOf, statesMax, true);
  // A generated test prints the explanation.
  return isPass(result.verdict)
    ? result
    : { ...result, explanation: maskSecrets(result.explanation) };
}

/**
 * Returns the same verdict and signature as `checkRun`. If the model names no anomalies, the signature
 * does not depend on the conflicting operations, so this function skips the search for them.
 */
export function checkVerdict(
  outcome: CheckableOutcome,
  guarantees: readonly Guarantee[] = defaultGuarantees(outcome),
  sessionOf: SessionMapping = (process) => process,
  statesMax: number | null = null,
): RunCheckResult {
  const check = (given: CheckableOutcome): RunCheckResult =>
    checkOutcome(given, guarantees, sessionOf, statesMax, false);
  const { model } = outcome;
  const result = asChecker(() =>
    model ? unlessModelLoops(model, (each) => check({ ...outcome, model: each })) : check(outcome),
  );
  if (typeof result !== 'string') return result;
  // A crash or a stall needs no model.
  const { model: _model, witness: _witness, ...rest } = outcome;
  return check({ ...rest, history: [], undecided: result });
}

const defaultGuarantees = ({ eventual }: CheckableOutcome): readonly Guarantee[] =>
  eventual?.map(({ guarantee }) => guarantee) ?? LINEARIZABLE;

function checkOutcome(
  outcome: CheckableOutcome,
  guarantees: readonly Guarantee[],
  sessionOf: SessionMapping,
  statesMax: number | null,
  explains: boolean,
): RunCheckResult {
  const failure = mostSevereFailure(outcome.failures);
  if (failure !== undefined && !isOutlived(failure)) return resultOf(complaintOf(failure), outcome);
  const reported = outcome.complaint && resultOf(outcome.complaint, outcome);
  if (reported !== undefined && reported.anomaly !== MESSAGE_STORM) return reported;
  // A storm, a stall or a restarted server must not hide a wrong result.
  const stall = reported ?? (failure && resultOf(complaintOf(failure), outcome));
  const checkResult = isLinearizabilityOnly(guarantees)
    ? nameLostWrite(outcome, checkRunHistory(outcome, statesMax ?? STATES_MAX, explains))
    : checkRunGuarantees(outcome, guarantees, sessionOf, statesMax, explains);
  if (stall === undefined) {
    const reason = undecidedReason(outcome);
    if (reason !== null) return downgradeToUnknown(checkResult, reason);
    if (outcome.property === undefined || checkResult.verdict !== 'linearizable')
      return checkResult;
    return {
      ...checkResult,
      explanation: `the run was checked for ${outcome.property}, and no violation was found`,
      witness: null,
    };
  }
  if (checkResult.verdict === 'violation') return checkResult;
  const { gaveUp: _, ...otherFields } = checkResult;
  return { ...otherFields, ...stall };
}

/**
 * Returns whether `checkRun` would find the run linearizable. It skips explaining violations, which
 * can take a thousand times longer than the check.
 */
export function isLinearizable(outcome: CheckableOutcome & { readonly model: AnyModel }): boolean {
  try {
    const { verdict } = checkOperations(outcome.model, operationsOf(outcome.history), {
      maxStates: STATES_MAX,
    });
    return (
      verdict === 'linearizable' && checkRun({ ...outcome, history: [] }).verdict === 'linearizable'
    );
  } catch {
    // The model cannot interpret these results.
    return false;
  }
}
