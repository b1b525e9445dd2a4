// A scenario that used to fail may pass although the bug remains, because an unrelated code change
// altered the timing. This module runs slightly different schedules (variations) to check that the
// bug is gone.

import { assertKnownOptions, optionNames } from 'linlab/porcupine/internal';
import { describeUnapplied } from '../narrative/unapplied.ts';
import { mayBeSameFailure, isPass } from '../run/check-run.ts';
import type { RunOptions, RunOutcome } from '../run/outcome.ts';
import type { RunRecord } from '../run/record.ts';
import type { HostName, RunningSystem, SystemUnderTest } from '../run/system.ts';
import { defaultHost, HostError, capabilitiesOf } from '../run/system.ts';
import type { Guarantee } from '../scenario/guarantee.ts';
import { LINEARIZABLE } from '../scenario/guarantee.ts';
import type { Scenario } from '../scenario/scenario.ts';
import { SYSTEM_SCENARIO_FORMAT } from '../scenario/scenario.ts';
import { withoutProbes } from '../shrink/order.ts';
import { spansOf } from '../shrink/times.ts';
import { withFaults } from '../run/recorded-events.ts';
import { guaranteesFor, buildCheckedRecord, scenarioToRun } from './execute.ts';
import type { Baseline } from './variation.ts';
import { variationOf } from './variation.ts';
import { isDisarmed } from './points.ts';
import { mayStrikeElsewhere, substitutesFor } from './substitutes.ts';
import { unappliedFaults } from '../run/unapplied.ts';
import { stopPointOf } from '../faults/fault.ts';
import { describeCrashPoint } from '../faults/server-faults.ts';
import { pluralize } from '../../base/numbers.ts';
import { isFatal } from '../run/fatal-error.ts';
import { isSameSignature } from '../run/signature.ts';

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
  /**
   * The maximum number of random variations. The substitutes for saved faults, such as the program's
   * current crash points, always run in addition. Default: `5000`.
   */
  readonly runsMax?: number | undefined;
  /**
   * The time in milliseconds after which no further random variation starts. Default: `10000`, or
   * `30000` on the `live` host.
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

/** A search for a command, which follows and limits all of its runs. */
export interface SearchRequest extends VariationSearch {
  /** The `performance.now()` time after which no run starts, not even a substitute. Default: none. */
  readonly endMs?: number | undefined;
  /** Called after each variation. */
  readonly onVariation?: () => void;
}

const SEARCH_OPTIONS = optionNames<VariationSearch>({
  system: true,
  scenario: true,
  host: true,
  guarantees: true,
  signature: true,
  runsMax: true,
  msMax: true,
  statesMax: true,
  stepsMax: true,
  signal: true,
});

/** The result of `searchVariations`. */
export interface VariationResult {
  /** The number of variations that ran, including those without a verdict. */
  readonly variations: number;
  /** The number of variations that passed. None counts if the search is `undecided`. */
  readonly passed: number;
  /** If present, the reason why the search does not show a fix although no variation failed. */
  readonly undecided?: string;
  /** If present, no variation failed, but the saved schedule lacked one of its faults. Show it to the user. */
  readonly warning?: string;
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

/** Real processes may fail in only some runs, so the likeliest substitutes share this many more. */
const LIVE_REPEATS = { runs: 9, substitutes: 3 } as const;

export const defaultSearchMs = (host: HostName): number => (host === 'live' ? 30_000 : 10_000);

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
  return provenance !== undefined && (host === 'live' || format === SYSTEM_SCENARIO_FORMAT);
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
  // The generator loads fast-check, which an exact replay does not need.
  const { DEFAULT_LIMITS, newGenerator, generateScenario } =
    await import('../generate/generate.ts');
  const { generatorSettingsFor } = await import('../generate/settings.ts');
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
  origins: readonly Scenario[],
): Generator<Scenario> {
  const { runsMax = RUNS_MAX, msMax = defaultSearchMs(host) } = search;
  const deadline = performance.now() + msMax;
  for (let attempt = 1; attempt <= runsMax; attempt++) {
    const scenario = origins[Math.floor((attempt - 1) / 3) % origins.length] as Scenario;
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

interface CheckedVariation {
  readonly outcome: RunOutcome;
  readonly record: RunRecord;
}

type Attempt = CheckedVariation | HostError;

/** Returns null if a substitute has a verdict. A crash that leaves a server unable to start has none. */
function whyUndecided(attempt: Attempt): string | null {
  if (attempt instanceof HostError) return `the host failed: ${attempt.message}`;
  const { verdict, explanation } = attempt.record.judgement;
  if (verdict !== 'unknown') return null;
  const point = attempt.outcome.faultPeriods.findLast((period) => period.point)?.point;
  const fault = point
    ? `the fault just after ${describeCrashPoint(point)}`
    : 'a substitute for a saved fault';
  return `a run with ${fault} has no verdict: ${explanation}`;
}

class Search {
  readonly #request: SearchRequest;
  readonly #host: HostName;
  #running: RunningSystem | null = null;
  #variations = 0;
  #passed = 0;
  #failure: RunRecord | null = null;
  #undecided: string | null = null;
  #unapplied: readonly string[] = [];
  #lastVariation = Infinity;

  constructor(request: SearchRequest) {
    this.#request = request;
    this.#host = request.host === 'live' ? 'live' : defaultHost(request.system);
  }

  async stop(): Promise<void> {
    await this.#running?.stop();
    this.#running = null;
  }

  async result(): Promise<VariationResult> {
    await this.#explore();
    if (this.#variations === 0 && this.#isOutOfTime)
      this.#undecided ??= 'the budget ended before any variation had run. Raise --budget';
    const variations = this.#variations;
    const passed = this.#passed;
    const failure = this.#failure;
    const undecided = this.#undecided;
    if (failure === null && undecided !== null)
      return { variations, passed: 0, failure, undecided };
    if (failure === null && this.#unapplied.length > 0) {
      const warning = `${this.#unapplied.join('; ')}. Only substitutes were tested, so run a campaign to confirm the fix`;
      return { variations, passed, failure, warning };
    }
    if (failure === null) return { variations, passed, failure };
    const faults = failure.scenario.faults.filter((fault) => !isDisarmed(fault));
    if (this.#host === 'live' && faults.length === failure.scenario.faults.length)
      return { variations, passed, failure };
    const traced = await this.#run(withFaults(failure.scenario, faults, failure), { trace: true });
    // A nondeterministic system may pass when it is rerun with tracing. In that case, report the
    // original failure without a trace.
    const hasRecurred =
      !(traced instanceof HostError) && traced.record.judgement.verdict === 'violation';
    return { variations, passed, failure: hasRecurred ? traced.record : failure };
  }

  get #isOutOfTime(): boolean {
    return performance.now() >= (this.#request.endMs ?? Infinity);
  }

  get #isOver(): boolean {
    const isAborted = this.#request.signal?.aborted === true;
    return this.#variations >= this.#lastVariation || isAborted || this.#isOutOfTime;
  }

  async #run(
    variation: Scenario,
    options: RunOptions = { hash: false, trace: this.#host === 'live' },
  ): Promise<Attempt> {
    const { system, scenario: saved, statesMax = null, stepsMax } = this.#request;
    const { guarantees = guaranteesFor(saved, system) } = this.#request;
    const scenario = scenarioToRun(system, variation, guarantees);
    this.#running ??= await system.start(this.#host);
    try {
      const outcome = await this.#running.execute(scenario, {
        ...options,
        deviations: saved.overrides.length > 0,
        ...(stepsMax !== undefined && { stepsMax }),
      });
      return {
        outcome,
        record: buildCheckedRecord(system, this.#host, scenario, outcome, guarantees, statesMax),
      };
    } catch (error) {
      if (error instanceof HostError) return error;
      throw error;
    }
  }

  /** Real processes keep their files between runs, which changes the calls that they make. */
  async #runAfresh(scenario: Scenario): Promise<Attempt> {
    if (this.#host !== 'live') return this.#run(scenario);
    await this.stop();
    const attempt = await this.#run(scenario);
    if (whyUndecided(attempt) === null) return attempt;
    // A busy machine can leave one run without a verdict.
    await this.stop();
    return this.#run(scenario);
  }

  #count(attempt: Attempt): void {
    this.#variations++;
    this.#request.onVariation?.();
    if (attempt instanceof HostError && isFatal(attempt)) {
      this.#undecided ??= attempt.message;
      this.#lastVariation = this.#variations;
    }
    if (attempt instanceof HostError) return;
    const { verdict, signature } = attempt.record.judgement;
    if (isPass(verdict) && hasEvidence(attempt.record)) this.#passed++;
    if (signature === null) return;
    const { signature: wanted = this.#request.scenario.expected?.signature ?? null } =
      this.#request;
    const isWanted =
      wanted === null ||
      isSameSignature(signature, wanted) ||
      (this.#host === 'live' && mayBeSameFailure(signature, wanted));
    if (isWanted || this.#failure === null) this.#failure = attempt.record;
    this.#lastVariation = Math.min(
      this.#lastVariation,
      this.#variations + (isWanted ? 0 : RUNS_AFTER_OTHER_FAILURE),
    );
  }

  /** Returns the substitutes with the saved workload in which every fault occurred, the likeliest first. */
  async #trySubstitutes(scenario: Scenario, replay: RunOutcome): Promise<Scenario[]> {
    const complete: Scenario[] = [];
    const trials = substitutesFor(scenario, replay, this.#request.system, this.#host);
    let next = trials.next();
    while (next.done !== true && !this.#isOver) {
      const attempt = await this.#runAfresh(next.value);
      this.#count(attempt);
      this.#undecided ??= whyUndecided(attempt);
      const outcome = attempt instanceof HostError ? null : attempt.outcome;
      if (
        outcome &&
        next.value.clients === scenario.clients &&
        unappliedFaults(next.value, outcome).length === 0
      )
        complete.push(next.value);
      next = trials.next(outcome);
    }
    if (next.done !== true)
      this.#undecided ??= this.#isOutOfTime
        ? `the budget ended after ${pluralize(this.#variations, 'variation')} without a failure, before all substitutes for the saved faults had run. Raise --budget, or omit it to run them all`
        : 'the search was interrupted';
    else if (next.value.length > 0)
      this.#undecided ??= `${next.value.join('; ')}. No substitute took effect either. If the fault no longer applies to this system, remove it from the file`;
    return complete;
  }

  async #explore(): Promise<void> {
    const { expected: _, ...scenario } = this.#request.scenario;
    if (this.#isOutOfTime) return;
    const first = await this.#runAfresh(scenario);
    const replay = first instanceof HostError ? null : first;
    // A nondeterministic system may fail now, although the caller's replay passed.
    if (replay?.record.judgement.verdict === 'violation') return this.#count(replay);
    if (replay !== null) this.#unapplied = describeUnapplied(scenario, replay.outcome);
    const hasPoints = scenario.faults.some(stopPointOf);
    if (scenario.faults.some(mayStrikeElsewhere)) this.#undecided = whyUndecided(first);
    const substitutes = replay === null ? [] : await this.#trySubstitutes(scenario, replay.outcome);
    const likeliest = this.#host === 'live' ? substitutes.slice(0, LIVE_REPEATS.substitutes) : [];
    for (let run = 0; likeliest.length > 0 && run < LIVE_REPEATS.runs && !this.#isOver; run++)
      this.#count(await this.#run(likeliest[run % likeliest.length] as Scenario));
    if (this.#isOver) return;
    const baseline = await baselineOf(this.#request, this.#host, replay?.record ?? null);
    const origins = hasPoints && substitutes.length > 0 ? substitutes : [scenario];
    for (const candidate of candidates(this.#request, this.#host, baseline, origins)) {
      if (this.#isOver) return;
      this.#count(await this.#run(candidate));
    }
  }
}

/**
 * Starts the system and runs variations of a scenario's schedule until one fails or the budget is
 * spent. Use it to verify that a fix removed a bug and did not just change its timing or move its
 * crash point. The search shows a fix only if `failure` is null and `passed` is positive.
 *
 * @example
 * ```ts
 * const { failure } = await searchVariations({ system, scenario, runsMax: 1000 });
 * if (failure !== null) console.log(failure.judgement.explanation);
 * ```
 */
export async function searchVariations(search: VariationSearch): Promise<VariationResult> {
  assertKnownOptions('searchVariations', search, SEARCH_OPTIONS);
  return runVariations(search);
}

/** Like `searchVariations`, for a caller whose request has further fields. */
export async function runVariations(search: SearchRequest): Promise<VariationResult> {
  const started = new Search(search);
  try {
    return await started.result();
  } finally {
    await started.stop();
  }
}
