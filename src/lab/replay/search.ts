// A scenario that used to fail may pass although the bug remains, because an unrelated code change
// altered the timing. This module runs slightly different schedules (variations) to check that the
// bug is gone.

import { DEFAULT_LIMITS, newGenerator, generateScenario } from '../generate/generate.ts';
import { generatorSettingsFor } from '../generate/settings.ts';
import type { Verdict } from '../run/check-run.ts';
import { mayBeSameFailure } from '../run/check-run.ts';
import type { RunOptions } from '../run/outcome.ts';
import type { RunRecord } from '../run/record.ts';
import type { HostName, RunningSystem, SystemUnderTest } from '../run/system.ts';
import { defaultHost, HostError, capabilitiesOf } from '../run/system.ts';
import type { Guarantee } from '../scenario/guarantee.ts';
import { LINEARIZABLE } from '../scenario/guarantee.ts';
import type { Scenario } from '../scenario/scenario.ts';
import { SYSTEM_SCENARIO_FORMAT } from '../scenario/scenario.ts';
import { withoutProbes } from '../shrink/order.ts';
import { spansOf } from '../shrink/times.ts';
import { guaranteesFor, buildCheckedRecord, withGuarantees } from './execute.ts';
import type { Baseline } from './variation.ts';
import { variationOf } from './variation.ts';

/** The options of `searchVariations`. */
export interface VariationSearch {
  /** The system to test. */
  readonly system: SystemUnderTest;
  /** The saved scenario whose schedule is varied. */
  readonly scenario: Scenario;
  /**
   * The host to run on. The simulator is used in place of `zeromq`. Default: `sim` if the system
   * supports it.
   */
  readonly host?: HostName | undefined;
  /**
   * The guarantees to check. Default: those in the scenario's `expected` field, or linearizability.
   */
  readonly guarantees?: readonly Guarantee[] | undefined;
  /**
   * The failure signature to look for, or null to accept any failure. Default: the signature in the
   * scenario's `expected` field.
   */
  readonly signature?: string | null | undefined;
  /** The maximum number of variations to run. Default: `5000`. */
  readonly runsMax?: number | undefined;
  /**
   * The time in milliseconds after which no further variation starts. Default: `10000`, or `30000`
   * on the `live` host.
   */
  readonly msMax?: number | undefined;
  /**
   * The maximum number of states that the checker may explore per run. Default: 2,000,000 for
   * linearizability alone, otherwise 500,000 per guarantee.
   */
  readonly statesMax?: number | null | undefined;
  /** The maximum number of steps per run. Default: chosen by the host. */
  readonly stepsMax?: number | undefined;
  /** Aborts the search after the current run. Default: none. */
  readonly signal?: AbortSignal | undefined;
}

/** The result of `searchVariations`. */
export interface VariationResult {
  /** The number of variations that ran, including those without a verdict. */
  readonly variations: number;
  readonly passed: number;
  /**
   * The run of a failing variation, or null if none failed. A run with the requested failure
   * signature is preferred.
   */
  readonly failure: RunRecord | null;
}

const RUNS_MAX = 5000;

/**
 * The number of further runs spent looking for the requested signature after a different failure is
 * found.
 */
const RUNS_AFTER_OTHER_FAILURE = 500;

export const defaultSearchMs = (host: HostName): number => (host === 'live' ? 30_000 : 10_000);

export const isPass = (verdict: Verdict): boolean =>
  verdict === 'linearizable' || verdict === 'holds';

/**
 * Returns whether a scenario was saved because it failed. A failure recorded in `expected` counts
 * only if `guarantees` includes linearizability or a guarantee that the scenario was checked
 * against. A flaky failure has no `expected` field, so it is recognized by its `provenance` field.
 */
export function isSavedFailure(
  { expected, provenance, format }: Scenario,
  host: HostName,
  guarantees: readonly Guarantee[] = LINEARIZABLE,
): boolean {
  if (expected !== undefined) {
    const violated = [...LINEARIZABLE, ...(expected.guarantees ?? [])];
    return (
      expected.verdict === 'violation' &&
      guarantees.some((guarantee) => violated.includes(guarantee))
    );
  }
  return (
    provenance !== undefined && (host === 'live' || (format as string) === SYSTEM_SCENARIO_FORMAT)
  );
}

/** Runs and checks a variation. Returns null if the host failed. */
type Run = (scenario: Scenario, options: RunOptions) => Promise<RunRecord | null>;

function runnerFor(search: VariationSearch, host: HostName, running: RunningSystem): Run {
  const { system, statesMax = null, stepsMax } = search;
  const { guarantees = guaranteesFor(search.scenario, system) } = search;
  const limits = stepsMax === undefined ? {} : { stepsMax };
  return async (variation, options) => {
    const scenario = withGuarantees(system, variation, guarantees);
    try {
      const outcome = await running.execute(scenario, { ...options, ...limits });
      return buildCheckedRecord(system, host, scenario, outcome, guarantees, statesMax);
    } catch (error) {
      if (error instanceof HostError) return null;
      throw error;
    }
  };
}

/** The number of generated cases sampled to find the longest message delay that a campaign uses. */
const SAMPLE_CASES = 32;

/**
 * Returns the longest message delay in a sample of the system's generated cases. The result
 * therefore respects limits such as `--latency`.
 */
async function campaignDelayMs(
  { system, scenario }: VariationSearch,
  host: HostName,
): Promise<number> {
  if (host === 'live') return 0;
  if (capabilitiesOf(system, host).allowsAnyDelay) return Infinity;
  const generator = newGenerator({
    ...DEFAULT_LIMITS,
    ...(await generatorSettingsFor(system, host, scenario.replicas, [])),
  });
  const cases = Array.from({ length: SAMPLE_CASES }, (_, index) =>
    generateScenario(generator, 1, index),
  );
  return Math.max(...cases.map(({ noise }) => noise?.delayMsMax ?? 0));
}

async function baselineOf(
  search: VariationSearch,
  host: HostName,
  replay: RunRecord | null,
): Promise<Baseline> {
  const { operations } = search.system;
  return {
    spans: replay === null ? [] : spansOf(replay.scenario, withoutProbes(replay)),
    delayMsMax: await campaignDelayMs(search, host),
    isRead: (operation) => operations?.isReadOnly(operation) ?? operation.kind === 'get',
  };
}

/**
 * Yields the scenarios to try until the run limit or the time limit is reached. The time limit is
 * first checked after one scenario has run.
 */
function* candidates(
  search: VariationSearch,
  host: HostName,
  baseline: Baseline,
): Generator<Scenario> {
  const { scenario, signal, runsMax = RUNS_MAX, msMax = defaultSearchMs(host) } = search;
  const deadline = performance.now() + msMax;
  for (let attempt = 1; attempt <= runsMax && signal?.aborted !== true; attempt++) {
    // The timing of real processes differs between runs anyway, so every third attempt repeats the
    // saved scenario unchanged.
    yield host === 'live' && attempt % 3 === 0
      ? scenario
      : variationOf(scenario, attempt, baseline);
    if (performance.now() >= deadline) return;
  }
}

/** A history in which no call completed is always linearizable, so it proves nothing. */
function hasEvidence({ history }: RunRecord): boolean {
  return history.length === 0 || history.some(({ type }) => type === 'ok' || type === 'fail');
}

async function findFailure(
  search: VariationSearch,
  host: HostName,
  run: Run,
): Promise<VariationResult> {
  const { signature: wanted = search.scenario.expected?.signature ?? null } = search;
  const isWanted = (signature: string): boolean =>
    wanted === null ||
    (host === 'live' ? mayBeSameFailure(signature, wanted) : signature === wanted);
  let [variations, passed] = [0, 0];
  let failure: RunRecord | null = null;
  const { expected: _expected, ...scenario } = search.scenario;
  const options = { hash: false, trace: host === 'live' };
  const replay = await run(scenario, options);
  // A nondeterministic system may fail now, although the caller's replay passed.
  if (replay?.judgement.verdict === 'violation') return { variations: 1, passed, failure: replay };
  const baseline = await baselineOf(search, host, replay);
  let lastVariation = Infinity;
  for (const candidate of candidates({ ...search, scenario }, host, baseline)) {
    if (variations >= lastVariation) break;
    variations++;
    const record = await run(candidate, options);
    if (record === null) continue;
    const { verdict, signature } = record.judgement;
    if (isPass(verdict) && hasEvidence(record)) passed++;
    if (signature === null) continue;
    if (isWanted(signature)) return { variations, passed, failure: record };
    failure ??= record;
    lastVariation = Math.min(lastVariation, variations + RUNS_AFTER_OTHER_FAILURE);
  }
  return { variations, passed, failure };
}

/**
 * Starts the system and runs variations of a scenario's schedule until one fails or the budget is
 * spent. Use it to verify that a fix removed a bug and did not just change its timing.
 *
 * @example
 * ```ts
 * const { failure } = await searchVariations({ system, scenario, runsMax: 1000 });
 * if (failure !== null) console.log(failure.judgement.explanation);
 * ```
 */
export async function searchVariations(search: VariationSearch): Promise<VariationResult> {
  const { system } = search;
  const host = search.host === 'live' ? 'live' : defaultHost(system);
  const running = await system.start(host);
  try {
    const run = runnerFor(search, host, running);
    const result = await findFailure(search, host, run);
    if (result.failure === null || host === 'live') return result;
    const traced = await run(result.failure.scenario, { trace: true });
    // A nondeterministic system may pass when it is rerun with tracing. In that case, report the
    // original failure without a trace.
    return traced?.judgement.verdict === 'violation' ? { ...result, failure: traced } : result;
  } finally {
    await running.stop();
  }
}
