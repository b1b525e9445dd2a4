// A saved failure that passes may not be fixed: an unrelated change can move the schedule away from the
// bug. This module searches nearby schedules before the failure is called fixed.

import { DEFAULT_LIMITS, newGenerator, scenarioOf } from '../generate/generate.ts';
import { sessionsIn } from '../run/guarantees.ts';
import type { Verdict } from '../run/judge.ts';
import { judge, mayBeSame } from '../run/judge.ts';
import type { RunOptions } from '../run/outcome.ts';
import type { RunRecord } from '../run/record.ts';
import { runRecord } from '../run/record.ts';
import type { HostName, RunningSystem, SystemUnderTest } from '../run/system.ts';
import { drawnFor, homeOf, HostError, versionOf } from '../run/system.ts';
import type { Guarantee } from '../scenario/guarantee.ts';
import { LINEARIZABLE } from '../scenario/guarantee.ts';
import type { Scenario } from '../scenario/scenario.ts';
import { OF_ANY_SYSTEM } from '../scenario/scenario.ts';
import { withoutVisitors } from '../shrink/order.ts';
import { spansOf } from '../shrink/times.ts';
import type { Baseline } from './variation.ts';
import { variationOf } from './variation.ts';

export interface VariationSearch {
  readonly system: SystemUnderTest;
  readonly scenario: Scenario;
  /** Default: the simulator, if the system has one. It also stands in for `zeromq`. */
  readonly host?: HostName | undefined;
  /** Default: those that the scenario expects, or linearizability. */
  readonly guarantees?: readonly Guarantee[] | undefined;
  /** The failure to look for; null accepts any. Default: the one that the scenario expects. */
  readonly signature?: string | null | undefined;
  /** The most variations to run. Default: 5,000. */
  readonly runsMax?: number | undefined;
  /** No further variation starts after this time. Default: 10 s, or 30 s on real processes. */
  readonly msMax?: number | undefined;
  /** The checker's budget for one run, in states. */
  readonly statesMax?: number | null | undefined;
  /** The most steps of one run. */
  readonly stepsMax?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}

export interface VariationResult {
  /** The number of variations that ran, including those without a verdict. */
  readonly variations: number;
  readonly passed: number;
  /** A failing run, with the wanted signature if any run had it. Its scenario is the variation. */
  readonly failure: RunRecord | null;
}

const RUNS_MAX = 5000;

/** How long the search still looks for the wanted signature once it has found another. */
const RUNS_AFTER_OTHER_FAILURE = 500;

export const defaultSearchMs = (host: HostName): number => (host === 'live' ? 30_000 : 10_000);

export const isPass = (verdict: Verdict): boolean =>
  verdict === 'linearizable' || verdict === 'holds';

/**
 * Whether a scenario was saved because it failed. A finding that fails only in some runs has no
 * `expected` field, and is recognized by the campaign that it came from. A failure says nothing
 * about weaker `guarantees` than those that it was judged by.
 */
export function isSavedFailure(
  { expected, provenance, format }: Scenario,
  host: HostName,
  guarantees: readonly Guarantee[] = LINEARIZABLE,
): boolean {
  if (expected !== undefined) {
    const violated = [...LINEARIZABLE, ...(expected.guarantees ?? [])];
    return expected.verdict === 'violation' && guarantees.some((one) => violated.includes(one));
  }
  return provenance !== undefined && (host === 'live' || (format as string) === OF_ANY_SYSTEM);
}

/** Runs and judges a variation. Returns null if the host failed. */
type Run = (scenario: Scenario, options: RunOptions) => Promise<RunRecord | null>;

function runnerFor(search: VariationSearch, host: HostName, running: RunningSystem): Run {
  const { system, statesMax = null, stepsMax } = search;
  const guarantees = search.guarantees ?? search.scenario.expected?.guarantees ?? LINEARIZABLE;
  const ranOn = { system: system.name, host, protocolVersion: versionOf(system) };
  const limits = stepsMax === undefined ? {} : { stepsMax };
  return async (scenario, options) => {
    try {
      const outcome = await running.execute(scenario, { ...options, ...limits });
      const judgement = judge(outcome, guarantees, sessionsIn(scenario), statesMax);
      return runRecord(ranOn, scenario, outcome, judgement);
    } catch (error) {
      if (error instanceof HostError) return null;
      throw error;
    }
  };
}

/** The number of generated cases that show which delays a campaign gives the system. */
const SAMPLE_CASES = 32;

/** The longest message delay of the system's campaigns, which respects limits such as `--latency`. */
async function campaignDelayMs(
  { system, scenario }: VariationSearch,
  host: HostName,
): Promise<number> {
  if (host === 'live') return 0;
  if (system.operations === undefined) return Infinity;
  const generator = newGenerator({
    ...DEFAULT_LIMITS,
    ...(await drawnFor(system, host, scenario.replicas, [])),
  });
  const cases = Array.from({ length: SAMPLE_CASES }, (_, index) => scenarioOf(generator, 1, index));
  return Math.max(...cases.map(({ noise }) => noise?.delayMsMax ?? 0));
}

async function baselineOf(
  search: VariationSearch,
  host: HostName,
  exact: RunRecord | null,
): Promise<Baseline> {
  const { operations } = search.system;
  return {
    spans: exact === null ? [] : spansOf(exact.scenario, withoutVisitors(exact)),
    delayMsMax: await campaignDelayMs(search, host),
    isRead: (operation) => operations?.isReadOnly(operation) ?? operation.kind === 'get',
  };
}

/** Yields the schedules to try until the budget is spent. The time limit allows at least one. */
function* candidates(
  search: VariationSearch,
  host: HostName,
  baseline: Baseline,
): Generator<Scenario> {
  const { scenario, signal, runsMax = RUNS_MAX, msMax = defaultSearchMs(host) } = search;
  const deadline = performance.now() + msMax;
  for (let attempt = 1; attempt <= runsMax && signal?.aborted !== true; attempt++) {
    // Real processes vary their own schedule, so the saved one deserves more runs.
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
    wanted === null || (host === 'live' ? mayBeSame(signature, wanted) : signature === wanted);
  let [variations, passed] = [0, 0];
  let failure: RunRecord | null = null;
  const { expected: _expected, ...scenario } = search.scenario;
  const options = { hash: false, trace: host === 'live' };
  const exact = await run(scenario, options);
  // A nondeterministic system may fail now, although the caller's replay passed.
  if (exact?.judgement.verdict === 'violation') return { variations: 1, passed, failure: exact };
  const baseline = await baselineOf(search, host, exact);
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

/** Starts the system and runs variations of a scenario until one fails or the budget is spent. */
export async function searchVariations(search: VariationSearch): Promise<VariationResult> {
  const { system } = search;
  const host = search.host === 'live' ? 'live' : homeOf(system);
  const running = await system.start(host);
  try {
    const run = runnerFor(search, host, running);
    const result = await findFailure(search, host, run);
    if (result.failure === null || host === 'live') return result;
    const traced = await run(result.failure.scenario, { trace: true });
    // A nondeterministic system may pass the second run. The first failure still counts.
    return traced?.judgement.verdict === 'violation' ? { ...result, failure: traced } : result;
  } finally {
    await running.stop();
  }
}
