// The mutation benchmark. It searches systems with known bugs using several seeds, and measures the
// number of cases to the first finding and the size of the shrunk scenario. Case and run counts are
// machine-independent, but timings are not.

import type { ExecutedCase } from '../campaign/search.ts';
import { searchCases } from '../campaign/search.ts';
import type { Generator, SearchLimits } from '../generate/generate.ts';
import { newGenerator } from '../generate/generate.ts';
import { generatorSettingsFor } from '../generate/settings.ts';
import { checkRun } from '../run/check-run.ts';
import type { RunningSystem, SystemUnderTest } from '../run/system.ts';
import { sizeOf } from '../shrink/parts.ts';
import { shrink } from '../shrink/shrink.ts';
import { loadShrinkOptions } from '../shrink/system-options.ts';
import { normalizedFormOf, countRemovableParts } from './shrink-quality.ts';

export interface TrialSettings {
  /** The cluster size. It is raised for a mutant whose bug needs more replicas. */
  readonly replicas: number;
  readonly limits: SearchLimits;
  /**
   * The maximum number of cases per trial (a search with one seed). A trial that reaches this limit
   * without a failure has missed the bug.
   */
  readonly casesMax: number;
  /** Aborts the current trial and discards its result. */
  readonly signal: AbortSignal;
}

export interface TrialFinding {
  readonly signature: string;
  /** The number of operations and faults in the shrunk scenario. */
  readonly parts: number;
  readonly overrides: number;
  readonly shrinkRuns: number;
  readonly shrinkMs: number;
  /**
   * The number of operations, faults and overrides in the shrunk scenario that could each be
   * removed without losing the failure.
   */
  readonly loose: number;
  /**
   * The kinds of operations, faults and overrides in the shrunk scenario, as returned by
   * `normalizedFormOf`.
   */
  readonly form: string;
  /** Whether the correct system passes the shrunk scenario. Null if the verdict is unknown. */
  readonly soundPasses: boolean | null;
}

export interface Trial {
  readonly seed: number;
  /** The number of cases up to and including the first failure, or `casesMax` if none failed. */
  readonly cases: number;
  /** The CPU time of the search, excluding shrinking. */
  readonly cpuMs: number;
  /** Null if the trial reached its case limit without a finding. */
  readonly found: TrialFinding | null;
}

function cpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}

interface FirstFailure extends Pick<ExecutedCase, 'scenario' | 'generatedCase' | 'index'> {
  readonly signature: string;
}

async function findFirstFailure(
  running: RunningSystem,
  generator: Generator,
  seed: number,
  { casesMax, signal }: TrialSettings,
): Promise<FirstFailure | null> {
  if (casesMax === 0 || signal.aborted) return null;
  for await (const { index, generatedCase, scenario, judgement } of searchCases(
    running,
    generator,
    seed,
  )) {
    const { signature } = judgement;
    if (signature !== null) return { scenario, generatedCase, signature, index };
    if (index + 1 >= casesMax || signal.aborted) return null;
  }
  return null;
}

/** Searches for a failure with one seed and shrinks it. Returns null if the trial was aborted. */
export async function runTrial(
  system: SystemUnderTest,
  correctSystem: SystemUnderTest,
  seed: number,
  settings: TrialSettings,
): Promise<Trial | null> {
  const replicas = Math.max(settings.replicas, system.replicas ?? 0);
  const { limits } = settings;
  const generator = newGenerator({
    ...limits,
    ...(await generatorSettingsFor(system, 'sim', replicas)),
  });
  const shrinkOptions = await loadShrinkOptions(system);
  const running = await system.start('sim');
  const control = await correctSystem.start('sim');
  try {
    const startCpuMs = cpuMs();
    const failure = await findFirstFailure(running, generator, seed, settings);
    const searchCpuMs = cpuMs() - startCpuMs;
    if (settings.signal.aborted) return null;
    if (failure === null)
      return { seed, cases: settings.casesMax, cpuMs: searchCpuMs, found: null };
    const { scenario, generatedCase, signature, index } = failure;
    const startedAt = performance.now();
    const shrunk = await shrink({
      scenario,
      signature,
      execute: (candidate, options) => running.execute(candidate, options),
      generatedCase,
      ...shrinkOptions,
    });
    const shrinkMs = performance.now() - startedAt;
    const size = sizeOf(shrunk.scenario);
    const controlResult = checkRun(await control.execute(shrunk.scenario, { hash: false }));
    const loose = await countRemovableParts(shrunk.scenario, signature, (candidate, options) =>
      running.execute(candidate, options),
    );
    const found: TrialFinding = {
      signature,
      loose,
      form: normalizedFormOf(shrunk.scenario),
      parts: size.operations + size.faults,
      overrides: shrunk.scenario.overrides.length,
      shrinkRuns: shrunk.runs,
      shrinkMs,
      soundPasses:
        controlResult.verdict === 'unknown' ? null : controlResult.verdict !== 'violation',
    };
    return { seed, cases: index + 1, cpuMs: searchCpuMs, found };
  } finally {
    await running.stop();
    await control.stop();
  }
}

/** The median and range of a sample. A trial without a finding may contribute infinity. */
export interface Spread {
  readonly median: number;
  readonly min: number;
  readonly max: number;
}

/**
 * Returns the median and range, using the lower median for an even count. Throws if `values` is
 * empty.
 */
export function spreadOf(values: readonly number[]): Spread {
  const sorted = [...values].sort((left, right) => left - right);
  const [min] = sorted;
  const max = sorted.at(-1);
  const median = sorted[Math.floor((sorted.length - 1) / 2)];
  if (min === undefined || max === undefined || median === undefined) {
    throw new Error('cannot compute the median and range of an empty list');
  }
  return { median, min, max };
}

export type Grade = 'easy' | 'medium' | 'hard';

/**
 * A bug is graded `easy` or `medium` if the median number of cases needed to find it is at most the
 * corresponding limit.
 */
const EASY_CASES = 50;
const MEDIUM_CASES = 500;

/** The aggregated trial results of one system. */
export interface MutantSummary {
  readonly system: string;
  readonly grade: Grade;
  readonly trials: number;
  readonly censored: number;
  /**
   * The number of cases to the first finding. The median is null if most trials found nothing
   * within `casesMax`.
   */
  readonly cases: { readonly median: number | null; readonly min: number; readonly max: number };
  readonly cpuSeconds: Spread;
  /** How often each signature was found. */
  readonly signatures: Readonly<Record<string, number>>;
  /** Statistics of the shrunk scenarios, or null if no trial found a failure. */
  readonly shrunk: {
    readonly parts: Spread;
    readonly overrides: Spread;
    readonly runs: Spread;
    readonly ms: Spread;
    /**
     * The number of distinct shrunk scenarios, ignoring times, names and targets. It is 1 if all
     * trials shrank to the same counterexample.
     */
    readonly forms: number;
    /**
     * The number of shrunk scenarios from which no single operation, fault or override can be
     * removed without losing the failure.
     */
    readonly minimal: number;
  } | null;
  /** The number of false alarms: shrunk scenarios that also fail on the correct system. */
  readonly failOnSound: number;
  /**
   * The number of shrunk scenarios with an unknown verdict on the correct system. Absent if zero.
   */
  readonly unknownOnSound?: number;
}

function gradeOf(median: number | null): Grade {
  if (median === null || median > MEDIUM_CASES) return 'hard';
  return median <= EASY_CASES ? 'easy' : 'medium';
}

/** The cost and outcome of one search, with or without shrinking. */
type SearchCost = Pick<Trial, 'cases' | 'cpuMs'> & { readonly found: object | null };

/**
 * Summarizes the cost of the searches for one bug and grades its difficulty. `searches` must not be
 * empty.
 */
export function summarizeSearches(
  searches: readonly SearchCost[],
): Pick<MutantSummary, 'grade' | 'trials' | 'censored' | 'cases' | 'cpuSeconds'> {
  const { median } = spreadOf(
    searches.map((search) => (search.found === null ? Infinity : search.cases)),
  );
  const finiteMedian = median === Infinity ? null : median;
  const { min, max } = spreadOf(searches.map((search) => search.cases));
  return {
    grade: gradeOf(finiteMedian),
    trials: searches.length,
    censored: searches.filter(({ found }) => found === null).length,
    cases: { median: finiteMedian, min, max },
    cpuSeconds: spreadOf(searches.map((search) => Math.round(search.cpuMs / 10) / 100)),
  };
}

/** Aggregates the trials of one system. `trials` must not be empty. */
export function summarizeTrials(system: string, trials: readonly Trial[]): MutantSummary {
  const findings = trials.flatMap((trial) => (trial.found === null ? [] : [trial.found]));
  const signatures: Record<string, number> = {};
  for (const { signature } of findings) signatures[signature] = (signatures[signature] ?? 0) + 1;
  const unknown = findings.filter(({ soundPasses }) => soundPasses === null).length;
  const spreadBy = (metric: (finding: TrialFinding) => number): Spread =>
    spreadOf(findings.map(metric));
  return {
    system,
    ...summarizeSearches(trials),
    signatures,
    shrunk:
      findings.length === 0
        ? null
        : {
            parts: spreadBy(({ parts }) => parts),
            overrides: spreadBy(({ overrides }) => overrides),
            runs: spreadBy(({ shrinkRuns }) => shrinkRuns),
            ms: spreadBy(({ shrinkMs }) => Math.round(shrinkMs)),
            forms: new Set(findings.map(({ form }) => form)).size,
            minimal: findings.filter(({ loose }) => loose === 0).length,
          },
    failOnSound: findings.filter(({ soundPasses }) => soundPasses === false).length,
    ...(unknown === 0 ? {} : { unknownOnSound: unknown }),
  };
}

/**
 * A result is a regression if finding the bug takes more than this many times as many cases as in
 * the baseline. With only a few trials, smaller changes may be noise.
 */
const REGRESSION_FACTOR = 3;

/**
 * Ten failures of one bug should shrink to at most this many distinct scenarios, ignoring times,
 * names and targets.
 */
const FORMS_MAX = 3;

/**
 * Returns the number of shrunk scenarios. A baseline's `trials` may be higher, because it can
 * include searches without shrinking.
 */
const shrunkCount = ({ signatures }: MutantSummary): number =>
  Object.values(signatures).reduce((sum, count) => sum + count, 0);

/** Describes how a result regressed from the baseline, or returns null if it did not. */
export function describeRegression(current: MutantSummary, baseline: MutantSummary): string | null {
  // If most trials missed the bug, the median number of cases is unknown, so use the longest trial
  // as a lower bound. A low case limit therefore cannot cause a false regression.
  const isMissed = current.cases.median === null;
  const cases = current.cases.median ?? current.cases.max;
  const baselineCases = baseline.cases.median ?? Infinity;
  if (cases > Math.max(EASY_CASES, REGRESSION_FACTOR * baselineCases)) {
    const description = `${isMissed ? 'more than ' : ''}${String(cases)} cases to the first finding`;
    return `${current.system}: ${description} (baseline: ${String(baselineCases)})`;
  }
  const parts = current.shrunk?.parts.median ?? 0;
  const baselineParts = baseline.shrunk?.parts.median ?? Infinity;
  if (parts > baselineParts + 2) {
    return `${current.system}: shrunk to ${String(parts)} operations and faults (baseline: ${String(baselineParts)})`;
  }
  const forms = current.shrunk?.forms ?? 0;
  const baselineForms = baseline.shrunk?.forms ?? Infinity;
  if (shrunkCount(current) <= shrunkCount(baseline) && forms > Math.max(FORMS_MAX, baselineForms)) {
    return `${current.system}: shrunk to ${String(forms)} different forms (baseline: ${String(baselineForms)})`;
  }
  return null;
}
