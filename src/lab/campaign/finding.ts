// Turns a failing case into findings. The case is shrunk in the simulator while preserving its
// failure signature, and the result is confirmed over ZeroMQ before it is reported. Different
// failures that the shrinker encounters become separate findings, up to the limit.

import { assert } from '../../base/assert.ts';
import { sessionMapping } from '../run/guarantees.ts';
import { checkRun, mayBeSameFailure } from '../run/check-run.ts';
import type { RunOutcome } from '../run/outcome.ts';
import { runRecord } from '../run/record.ts';
import type { HostName, RunningSystem, SystemUnderTest } from '../run/system.ts';
import { hasExpensiveRuns, HostError, isSlowRun, versionOf } from '../run/system.ts';
import type { Guarantee } from '../scenario/guarantee.ts';
import { isLinearizabilityOnly } from '../scenario/guarantee.ts';
import type { Expectation, Scenario } from '../scenario/scenario.ts';
import type { NondeterministicResult } from '../run/determinism.ts';
import { checkDeterminism } from '../run/determinism.ts';
import type { GeneratedCase } from '../generate/generate.ts';
import type { ShrinkResult } from '../shrink/shrink.ts';
import { shrink } from '../shrink/shrink.ts';
import { loadShrinkOptions } from '../shrink/system-options.ts';
import type { CheckedRun } from './batch.ts';
import { confirmLive } from './confirm-live.ts';
import type { FlakyFailure } from './flaky-finding.ts';
import { buildFlakyFinding, buildLiveFinding } from './flaky-finding.ts';
import { shrinkSlowFailure } from './slow-finding.ts';
import type { Finding, OtherFailure } from './finding-types.ts';

export type { Finding, OtherFailure } from './finding-types.ts';

export type Confirm = (scenario: Scenario) => Promise<RunOutcome>;

export interface Examination {
  readonly system: SystemUnderTest;
  readonly sim: RunningSystem;
  /** The host on which the case failed. */
  readonly host: HostName;
  readonly running: RunningSystem;
  readonly confirm: Confirm;
  readonly firstCase: number;
  readonly seed: number;
  readonly scenario: Scenario;
  readonly signature: string;
  readonly guarantees: readonly Guarantee[];
  /** The maximum number of states that the checker may explore per run, or null for the default. */
  readonly statesMax: number | null;
  readonly drawn: GeneratedCase;
  /** The failing run, or null if the case ran in another process. */
  readonly judged: CheckedRun | null;
  /** The maximum number of new findings to produce. */
  readonly findingsMax: number;
  readonly signal: AbortSignal;
  /** The `performance.now()` time at which shrinking must end. Default: none. */
  readonly deadlineMs?: number;
  /** If false, the finding holds the scenario as it was generated. */
  readonly shrink: boolean;
  /** The signatures that have already been examined. */
  readonly known: ReadonlyMap<string, unknown>;
  readonly onPhase: (phase: 'shrinking' | 'repeating' | 'confirming') => void;
}

async function confirmTraceHash(
  confirm: Confirm,
  scenario: Scenario,
  traceHash: string,
): Promise<boolean | null> {
  try {
    return (await confirm(scenario)).traceHash === traceHash;
  } catch (error) {
    if (error instanceof HostError) return error.code === 'divergence' ? false : null;
    throw error;
  }
}

async function buildFinding(
  examination: Examination,
  original: Scenario,
  { outcome, judgement }: CheckedRun,
  shrunk: Pick<ShrinkResult, 'scenario' | 'runs' | 'finished'>,
  shrinkMs: number,
): Promise<Finding> {
  const { system, seed, firstCase, guarantees } = examination;
  const { traceHash } = outcome;
  const protocolVersion = versionOf(system);
  assert(traceHash !== null, 'a simulated run must have a trace hash');
  const expected: Expectation = {
    system: system.name,
    verdict: judgement.verdict,
    signature: judgement.signature,
    traceHash,
    protocolVersion,
    ...(isLinearizabilityOnly(guarantees) ? {} : { guarantees }),
  };
  const provenance = { seed, case: firstCase };
  const scenario: Scenario = { ...shrunk.scenario, expected, provenance };
  const environment = { system: system.name, host: 'sim', protocolVersion } as const;
  const canConfirm = system.hosts.includes('zeromq');
  if (canConfirm) examination.onPhase('confirming');
  const zeromq = canConfirm
    ? await confirmTraceHash(examination.confirm, scenario, traceHash)
    : null;
  const signature = judgement.signature ?? judgement.verdict;
  return {
    signature,
    anomaly: judgement.anomaly ?? signature,
    firstCase,
    original,
    scenario,
    shrinkRuns: shrunk.runs,
    shrinkMs,
    shrunkToTheEnd: shrunk.finished,
    confirmed: { zeromq },
    rate: null,
    parting: null,
    record: runRecord(environment, scenario, outcome, judgement),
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
}

/** Decides whether shrinking may change a failure's signature to the given one. */
type SignaturePredicate = (signature: string) => boolean;

/** Only a time limit allows an interrupt to cut shrinking short, which makes its result vary. */
const isOutOfTime = ({ deadlineMs = Infinity, signal }: Examination): boolean =>
  deadlineMs < Infinity && (signal.aborted || performance.now() > deadlineMs);

async function shrinkDeterministic(
  examination: Examination,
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
  examination: Examination,
  { signature, scenario, drawn }: PendingFailure,
): Promise<Finding | null> {
  const { system, sim, guarantees, statesMax, firstCase } = examination;
  if (!hasExpensiveRuns(system)) return null;
  const known = drawn === null ? null : examination.judged;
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
  if (shrunk.rate === null)
    return buildFinding(examination, scenario, shrunk.run, shrunk, shrinkMs);
  return {
    ...buildLiveFinding(system, shrunk.scenario, shrunk.run, shrunk.rate, 'sim'),
    ...{ firstCase, original: scenario, shrinkMs },
    ...{ shrinkRuns: shrunk.runs, shrunkToTheEnd: shrunk.finished },
  };
}

/** Shrinks one failure. If the scenario is nondeterministic, each candidate runs several times. */
async function examineOne(
  examination: Examination,
  failure: PendingFailure,
  acceptsSignature: SignaturePredicate,
): Promise<{ readonly finding: Finding | null; readonly slipped: ShrinkResult['slipped'] }> {
  const { sim, guarantees, statesMax, firstCase } = examination;
  const { signature, scenario } = failure;
  const slowFinding = await examineSlow(examination, failure);
  if (slowFinding !== null) return { finding: slowFinding, slipped: new Map() };
  const examineFlaky = (
    { parting, areRunsIdentical }: NondeterministicResult,
    scenarios: FlakyFailure['scenarios'],
  ): Promise<Finding | null> => {
    const judged = failure.drawn === null ? null : examination.judged;
    const { system, signal, host, running } = examination;
    // If the failure never occurs in the simulator, rerun it on the host where it was found.
    const rerunTarget = areRunsIdentical
      ? { host, running }
      : { host: 'sim' as const, running: sim };
    return buildFlakyFinding({
      signature,
      guarantees,
      statesMax,
      firstCase,
      ...rerunTarget,
      system,
      scenarios,
      parting,
      judged,
      signal,
      shrink: examination.shrink,
      deadlineMs: examination.deadlineMs ?? Infinity,
    });
  };
  const recheck = (candidate: Scenario, accepts?: SignaturePredicate) =>
    checkDeterminism(sim, candidate, guarantees, signature, accepts, statesMax);
  const before = await recheck(scenario);
  if (!before.isDeterministic) {
    return { finding: await examineFlaky(before, [scenario]), slipped: new Map() };
  }
  if (!examination.shrink) {
    const unshrunk = { scenario, runs: 0, finished: false };
    const finding = await buildFinding(examination, scenario, before, unshrunk, 0);
    return { finding, slipped: new Map() };
  }
  const startedAt = performance.now();
  const shrunk = await shrinkDeterministic(examination, failure, acceptsSignature);
  const shrinkMs = performance.now() - startedAt;
  const { slipped } = shrunk;
  // Check for determinism again, because nondeterminism may appear only in the shrunk scenario.
  const after = await recheck(shrunk.scenario, acceptsSignature);
  const finding = after.isDeterministic
    ? await buildFinding(examination, scenario, after, shrunk, shrinkMs)
    : await examineFlaky(after, [shrunk.scenario, scenario]);
  return { finding, slipped };
}

async function withLiveConfirmation(examination: Examination, finding: Finding): Promise<Finding> {
  const { system, signal } = examination;
  if (system.isServer !== true) return finding;
  examination.onPhase('repeating');
  const live = await confirmLive(system, finding, examination, signal);
  return { ...finding, confirmed: { ...finding.confirmed, ...live } };
}

/**
 * Shrinks and confirms a failing case and any other failures found while shrinking it, up to
 * `findingsMax`.
 */
export async function examineFailure(examination: Examination): Promise<ExaminationResult> {
  const { signature, scenario, drawn, known, findingsMax, firstCase } = examination;
  const findings = new Map<string, Finding>();
  const others = new Map<string, OtherFailure>();
  const queue: PendingFailure[] = [{ signature, scenario, drawn }];
  const provenance = { seed: examination.seed, case: firstCase };
  const isFound = (candidate: string): boolean => findings.has(candidate) || known.has(candidate);
  for (let next = queue.shift(); next !== undefined; next = queue.shift()) {
    const { signature: targetSignature, scenario: failingScenario } = next;
    if (isFound(targetSignature) || others.has(targetSignature)) continue;
    const other = {
      signature: targetSignature,
      case: firstCase,
      scenario: { ...failingScenario, provenance },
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
      hasExpensiveRuns(examination.system) &&
      mayBeSameFailure(signature, targetSignature) &&
      !isFound(signature);
    const { finding, slipped } = await examineOne(examination, next, acceptsSignature);
    if (finding === null) others.set(targetSignature, other);
    else findings.set(finding.signature, await withLiveConfirmation(examination, finding));
    if (finding !== null && finding.signature !== targetSignature) queue.push(next);
    for (const [signature, scenario] of slipped) queue.push({ signature, scenario, drawn: null });
  }
  return { findings: [...findings.values()], others: [...others.values()] };
}
