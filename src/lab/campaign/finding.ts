// Turns a failing case into findings. The case is shrunk in the simulator while preserving its
// failure signature, and the result is confirmed over ZeroMQ before it is reported. Different
// failures that the shrinker encounters become separate findings, up to the limit.

import { sessionMapping } from '../run/guarantees.ts';
import { checkRun, mayBeSameFailure } from '../run/check-run.ts';
import type { Rate } from '../run/rate.ts';
import { recordOf, withExpectation } from '../run/record.ts';
import type { HostName, SystemUnderTest } from '../run/system.ts';
import { HostError, isSlowRun, capabilitiesOf } from '../run/system.ts';
import type { Guarantee } from '../scenario/guarantee.ts';
import type { Scenario } from '../scenario/scenario.ts';
import type { NondeterministicResult } from '../run/determinism.ts';
import { checkDeterminism } from '../run/determinism.ts';
import type { GeneratedCase } from '../generate/generate.ts';
import type { ShrinkResult } from '../shrink/shrink.ts';
import { shrink } from '../shrink/shrink.ts';
import { loadShrinkOptions } from '../shrink/system-options.ts';
import type { CheckedRun } from './batch.ts';
import { confirmLive } from './confirm-live.ts';
import type { FlakyFailure, Repeats } from './flaky-finding.ts';
import { buildFlakyFinding, unshrunkFinding, measureFailureRate } from './flaky-finding.ts';
import type { StartedHosts } from './hosts.ts';
import { findOutsideServer } from './outside-servers.ts';
import { shrinkSlowFailure } from './slow-finding.ts';
import type { Finding, OtherFailure } from './finding-types.ts';
import { canExplain, withCause } from '../cause/explain.ts';

export type { Finding, OtherFailure } from './finding-types.ts';

export interface Examination extends Omit<StartedHosts, 'stop'> {
  readonly system: SystemUnderTest;
  /** The host on which the case failed. */
  readonly host: HostName;
  readonly firstCase: number;
  readonly scenario: Scenario;
  readonly signature: string;
  readonly guarantees: readonly Guarantee[];
  /** The maximum number of states that the checker may explore per run, or null for the default. */
  readonly statesMax: number | null;
  /** Null for a saved scenario. */
  readonly drawn: GeneratedCase | null;
  /** The failing run, or null if a custom backend did not keep it. */
  readonly judged: CheckedRun | null;
  /** The maximum number of new findings to produce. */
  readonly findingsMax: number;
  readonly signal: AbortSignal;
  /** The time limit if runs are expensive, or null for the default. */
  readonly secondsMax: number | null;
  /** Whether `signal` also stops the shrinking of fast runs, whose result then varies. */
  readonly isInterruptible?: boolean;
  /** Replaces the default budget for a flaky failure. `isForced` treats any failure as flaky. */
  readonly repeats?: Repeats & { readonly isForced: boolean };
  /** If false, the finding holds the scenario as it was generated. */
  readonly shrink: boolean;
  /** The signatures that have already been examined. */
  readonly known: ReadonlyMap<string, unknown>;
  /** The host errors of the campaign's cases so far. */
  readonly hostErrors?: readonly { readonly message: string }[];
  readonly onPhase: (phase: 'shrinking' | 'repeating' | 'confirming') => void;
}

/** `deadlineMs` is the `performance.now()` time at which shrinking must end. */
type TimedExamination = Examination & { readonly deadlineMs: number };

const EXPENSIVE_SHRINK_SECONDS = 60;

async function confirmTraceHash(
  confirm: StartedHosts['confirm'],
  scenario: Scenario,
  traceHash: string | null,
): Promise<boolean | null> {
  try {
    return (await confirm(scenario)).traceHash === traceHash;
  } catch (error) {
    if (error instanceof HostError) return error.code === 'divergence' ? false : null;
    throw error;
  }
}

function buildFinding(
  { system, firstCase, scenario: { provenance } }: Examination,
  original: Scenario,
  run: CheckedRun,
  { scenario, runs, finished }: Pick<ShrinkResult, 'scenario' | 'runs' | 'finished'>,
  shrinkMs: number,
  rate: Rate | null = null,
): Finding {
  const record = recordOf(system, 'sim', { ...scenario, ...(provenance && { provenance }) }, run);
  return {
    ...unshrunkFinding(rate === null ? withExpectation(record) : record, firstCase, rate),
    original,
    shrinkRuns: runs,
    shrinkMs,
    shrunkToTheEnd: finished,
  };
}

export interface ExaminationResult {
  readonly findings: readonly Finding[];
  /** Failures that exceeded the limit on findings or could not be reproduced. */
  readonly others: readonly OtherFailure[];
}

interface PendingFailure {
  readonly signature: string;
  readonly scenario: Scenario;
  /**
   * The generated case that failed, or null if this failure was discovered while shrinking another
   * one.
   */
  readonly drawn: GeneratedCase | null;
  readonly judged: CheckedRun | null;
}

/** Decides whether shrinking may change a failure's signature to the given one. */
type SignaturePredicate = (signature: string) => boolean;

/** Without a time limit, a campaign finishes shrinking after an interrupt, so that its result does not vary. */
const isOutOfTime = ({
  deadlineMs,
  signal,
  isInterruptible = deadlineMs < Infinity,
}: TimedExamination): boolean =>
  (isInterruptible && signal.aborted) || performance.now() > deadlineMs;

async function shrinkDeterministic(
  examination: TimedExamination,
  { scenario, signature, drawn }: PendingFailure,
  acceptsSignature: SignaturePredicate,
): Promise<ShrinkResult> {
  const { system, sim, guarantees, statesMax } = examination;
  return shrink({
    shouldStop: () => isOutOfTime(examination),
    scenario,
    signature,
    guarantees,
    statesMax,
    willDo: acceptsSignature,
    execute: (candidate, options) => sim.execute(candidate, options),
    ...(await loadShrinkOptions(system)),
    ...(drawn === null ? {} : { drawn }),
  });
}

/** Returns the finding for a failure with slow runs, or null if its runs are fast. */
async function examineSlow(
  examination: TimedExamination,
  { signature, scenario, judged: known }: PendingFailure,
): Promise<Finding | null> {
  const { system, sim, guarantees, statesMax } = examination;
  if (!capabilitiesOf(system, 'sim').isExpensive) return null;
  const outcome = known?.outcome ?? (await sim.execute(scenario).catch(() => null));
  if (outcome === null || !isSlowRun(outcome)) return null;
  const judgement =
    known?.judgement ?? checkRun(outcome, guarantees, sessionMapping(scenario), statesMax);
  if (!mayBeSameFailure(judgement.signature, signature)) return null;
  const startedAt = performance.now();
  const shouldStop = (): boolean => isOutOfTime(examination);
  const judged = { outcome, judgement };
  const shrunk = await shrinkSlowFailure({
    ...examination,
    signature,
    scenario,
    judged,
    shouldStop,
  });
  const shrinkMs = performance.now() - startedAt;
  return buildFinding(examination, scenario, shrunk.run, shrunk, shrinkMs, shrunk.rate);
}

/** Shrinks one failure. If the scenario is nondeterministic, each candidate runs several times. */
async function examineOne(
  examination: TimedExamination,
  failure: PendingFailure,
  acceptsSignature: SignaturePredicate,
): Promise<{ readonly finding: Finding | null; readonly slipped: ShrinkResult['slipped'] }> {
  const { sim, guarantees, statesMax } = examination;
  const { signature, scenario } = failure;
  const slowFinding = await examineSlow(examination, failure);
  if (slowFinding !== null) return { finding: slowFinding, slipped: new Map() };
  const examineFlaky = (
    { parting, areRunsIdentical }: NondeterministicResult,
    scenarios: FlakyFailure['scenarios'],
  ): Promise<Finding | null> => {
    // If the failure never occurs in the simulator, rerun it on the host where it was found.
    const target = areRunsIdentical ? {} : { host: 'sim' as const, running: sim };
    return buildFlakyFinding({ ...examination, ...failure, ...target, scenarios, parting });
  };
  const recheck = (candidate: Scenario, accepts?: SignaturePredicate) =>
    checkDeterminism(sim, candidate, guarantees, signature, accepts, statesMax);
  const before = await recheck(scenario);
  if (!before.isDeterministic) {
    return { finding: await examineFlaky(before, [scenario]), slipped: new Map() };
  }
  if (!examination.shrink) {
    const unshrunk = { scenario, runs: 0, finished: false };
    const finding = buildFinding(examination, scenario, before, unshrunk, 0);
    return { finding, slipped: new Map() };
  }
  const startedAt = performance.now();
  const shrunk = await shrinkDeterministic(examination, failure, acceptsSignature);
  const shrinkMs = performance.now() - startedAt;
  const { slipped } = shrunk;
  // Check for determinism again, because nondeterminism may appear only in the shrunk scenario.
  const after = await recheck(shrunk.scenario, acceptsSignature);
  const finding = after.isDeterministic
    ? buildFinding(examination, scenario, after, shrunk, shrinkMs)
    : await examineFlaky(after, [shrunk.scenario, scenario]);
  return { finding, slipped };
}

async function withExplanation(
  { system, sim, shrink: isShrunk, signal }: Examination,
  finding: Finding,
): Promise<Finding> {
  if (!isShrunk || !canExplain(system, finding.record)) return finding;
  return { ...finding, record: await withCause(sim, finding.record, signal) };
}

async function withConfirmation(examination: Examination, finding: Finding): Promise<Finding> {
  const { system, signal, confirm, onPhase, isInterruptible } = examination;
  const { confirmsOn } = capabilitiesOf(system, 'sim');
  if (
    confirmsOn === undefined ||
    !system.hosts.includes(confirmsOn) ||
    (isInterruptible && signal.aborted)
  )
    return finding;
  if (confirmsOn === 'live') {
    const liveError = capabilitiesOf(system, 'sim').hasServerFaults
      ? await findOutsideServer(examination.sim, finding, examination.hostErrors)
      : undefined;
    if (liveError !== undefined)
      return { ...finding, confirmed: { zeromq: null, live: null, liveError } };
    onPhase('repeating');
    return {
      ...finding,
      confirmed: { zeromq: null, ...(await confirmLive(system, finding, examination, signal)) },
    };
  }
  if (finding.rate !== null) return finding;
  onPhase('confirming');
  return {
    ...finding,
    confirmed: {
      zeromq: await confirmTraceHash(confirm, finding.scenario, finding.record.traceHash),
    },
  };
}

/** Examines a failure by repeating it on the host where it occurred. */
async function examineByRepeating(examination: Examination): Promise<Finding | null> {
  const { system, host, running, scenario, judged, firstCase, signal, repeats, guarantees } =
    examination;
  const canShrink = capabilitiesOf(system, host).followsOrder === true || repeats !== undefined;
  examination.onPhase(canShrink && examination.shrink ? 'shrinking' : 'repeating');
  if (!canShrink && judged !== null) {
    const rate = await measureFailureRate(running, scenario, examination, signal);
    return unshrunkFinding(recordOf(system, host, scenario, judged), firstCase, rate);
  }
  const finding = await buildFlakyFinding({ ...examination, scenarios: [scenario], parting: null });
  if (finding === null || host === 'live') return finding;
  const check = await checkDeterminism(running, finding.scenario, guarantees, finding.signature);
  const record = check.isDeterministic ? withExpectation(finding.record) : finding.record;
  return { ...finding, record, scenario: record.scenario };
}

/**
 * Shrinks and confirms a failing case and any other failures found while shrinking it, up to
 * `findingsMax`.
 */
export async function examineFailure(request: Examination): Promise<ExaminationResult> {
  const { system, host, signature, scenario, drawn, judged, known, findingsMax, firstCase } =
    request;
  if (host === 'live' || request.repeats?.isForced) {
    const finding = await examineByRepeating(request);
    if (finding !== null) return { findings: [finding], others: [] };
    return { findings: [], others: [{ signature, case: firstCase, scenario }] };
  }
  const { isExpensive = false } = capabilitiesOf(system, 'sim');
  const seconds = isExpensive ? (request.secondsMax ?? EXPENSIVE_SHRINK_SECONDS) : Infinity;
  const examination = { ...request, deadlineMs: performance.now() + 1000 * seconds };
  const findings = new Map<string, Finding>();
  const others = new Map<string, OtherFailure>();
  const queue: PendingFailure[] = [{ signature, scenario, drawn, judged }];
  const { provenance } = scenario;
  const isFound = (candidate: string): boolean => findings.has(candidate) || known.has(candidate);
  for (let next = queue.shift(); next !== undefined; next = queue.shift()) {
    const { signature: targetSignature, scenario: failingScenario } = next;
    if (isFound(targetSignature) || others.has(targetSignature)) continue;
    const other = {
      signature: targetSignature,
      case: firstCase,
      scenario: { ...failingScenario, ...(provenance && { provenance }) },
    };
    if (findings.size >= findingsMax) {
      others.set(targetSignature, other);
      continue;
    }
    examination.onPhase(examination.shrink ? 'shrinking' : 'repeating');
    // Shrinking takes about five times as many runs if it must preserve the exact failure
    // signature. If runs are slow, also accept an unreported signature that may have the same
    // cause.
    const acceptsSignature: SignaturePredicate = (signature) =>
      isExpensive && mayBeSameFailure(signature, targetSignature) && !isFound(signature);
    const { finding, slipped } = await examineOne(examination, next, acceptsSignature);
    if (finding === null) others.set(targetSignature, other);
    else
      findings.set(
        finding.signature,
        await withConfirmation(examination, await withExplanation(examination, finding)),
      );
    if (finding !== null && finding.signature !== targetSignature) queue.push(next);
    for (const [signature, scenario] of slipped)
      queue.push({ signature, scenario, drawn: null, judged: null });
  }
  return { findings: [...findings.values()], others: [...others.values()] };
}
