// The result of a batch of cases, and its statistics. A batch is a backend's unit of work. Its
// result is serializable, except for the `judged` fields.

import type { RunArtifacts, RunOutcome } from '../../run/outcome.ts';
import type { GeneratedCase, Plan } from '../../generate/generate.ts';
import type { RunCheckResult, Verdict } from '../../run/check-run.ts';
import type { HostError } from '../../run/system.ts';
import type { Guarantee } from '../../scenario/guarantee.ts';
import { ALL_GUARANTEES } from '../../scenario/guarantee.ts';
import type { Scenario } from '../../scenario/scenario.ts';
import type { Counts } from '../statistics/counts.ts';
import { NO_COUNTS, mergeCounts } from '../statistics/counts.ts';
import type { Coverage } from '../statistics/coverage.ts';
import { addCoverage, coverageOf, NO_COVERAGE, coverageKeysOf } from '../statistics/coverage.ts';
import type { StateSeen, StatesSeen } from '../statistics/discovery.ts';
import { recordStates, mergeStates } from '../statistics/discovery.ts';
import type { Evidence } from '../statistics/evidence.ts';
import { addEvidence, evidenceOf } from '../statistics/evidence.ts';
import type { CaseMix, MutableCaseMix } from '../statistics/mix.ts';
import { newMix, NO_MIX, recordMix, mergeMix } from '../statistics/mix.ts';
import type { StrategyByCase } from '../statistics/coverage-attribution.ts';
import { pruneAttributions } from '../statistics/coverage-attribution.ts';
import type { FirstSeen } from '../statistics/plateau.ts';
import { mergeFirstSeen } from '../statistics/plateau.ts';
import type { MutableServiceStats, ServiceStats } from '../statistics/service-stats.ts';
import {
  newServiceStats,
  EMPTY_SERVICE_STATS,
  recordServiceStats,
  mergeServiceStats,
} from '../statistics/service-stats.ts';
import type { Observation } from '../../plan/observation.ts';

/** A case that did not complete because the host or the checker failed, as opposed to the system under test. */
export interface BrokenCase {
  readonly case: number;
  readonly code: string;
  readonly message: string;
  /**
   * If a step gave different results over ZeroMQ and in the simulator, holds both results.
   * Otherwise null.
   */
  readonly detail: unknown;
  /** Present if a simulated program contacted a server outside its cluster. */
  readonly isOutside?: true;
  readonly scenario: Scenario;
}

/** The outcome of a run together with its check result. */
export interface CheckedRun {
  readonly outcome: RunOutcome;
  readonly judgement: RunCheckResult;
}

export interface FailingCase {
  readonly case: number;
  readonly signature: string;
  /** The case's run, or null if it was a suspected stall for which a finding stands. */
  readonly judged: CheckedRun | null;
}

/** A case for which the checker reached no verdict. */
export interface UndecidedCase {
  readonly case: number;
  readonly judgement: RunCheckResult;
  /** The case's run, or null if it was a suspected stall for which a finding stands. */
  readonly judged: CheckedRun | null;
}

/** The number of cases with each verdict for one consistency guarantee. */
export type GuaranteeCounts = Readonly<Record<'holds' | 'violation' | 'unknown', number>>;

/**
 * Aggregated statistics for a set of cases. Use `sumAll` to combine the statistics of several sets.
 */
export interface CaseStatistics {
  readonly cases: number;
  readonly operations: number;
  readonly virtualMs: number;
  readonly verdicts: Readonly<Record<Verdict, number>>;
  /** Verdict counts by guarantee. Empty if only linearizability was checked. */
  readonly kept: Readonly<Partial<Record<Guarantee, GuaranteeCounts>>>;
  readonly coverage: Coverage;
  /**
   * Counts that show how much the cases exercised the system. `evidence.cases` says how many cases
   * they cover. Absent if they cover none.
   */
  readonly evidence?: Evidence | undefined;
  readonly broken: readonly BrokenCase[];
  /** The number of failing cases by failure signature. */
  readonly signatures: Counts;
  readonly firstSeen: FirstSeen;
  /**
   * The abstract cluster states (summaries of replica roles, lag and active faults) that the cases
   * reached.
   */
  readonly states: StatesSeen;
  readonly mix: CaseMix;
  readonly service: ServiceStats;
  /**
   * The strategy of each case that reached new coverage, by case index. Empty in a batch result,
   * because only the campaign knows which coverage is new.
   */
  readonly tellers: StrategyByCase;
}

/** The statistics of a batch, together with the cases that need further examination. */
export interface BatchResult {
  readonly sum: CaseStatistics;
  /** The first failing case for each signature. */
  readonly failing: readonly FailingCase[];
  /** The first undecided cases, up to the number that a campaign retains. */
  readonly undecided: readonly UndecidedCase[];
  /** A short case with a pass, from among the first of a campaign. Default: none. */
  readonly example?: CheckedRun & { readonly scenario: Scenario };
  /** The artifacts of the last case that had any. */
  readonly artifacts?: RunArtifacts;
  /** For servers: the observation of the batch's case. Only that of a probe has steps. */
  readonly observation?: Observation | undefined;
  /** Whether a planned case did not reach the point of its first fault. Default: `false`. */
  readonly missedPoint?: boolean | undefined;
  /** Advice if the final wait dominated a case. Default: none. */
  readonly waitHint?: string | undefined;
  /** The plans that the backend used in place of the requested ones. Default: none. */
  readonly plans?: readonly Plan[];
}

export const EMPTY_SUM: CaseStatistics = {
  cases: 0,
  operations: 0,
  virtualMs: 0,
  verdicts: { linearizable: 0, holds: 0, violation: 0, unknown: 0 },
  kept: {},
  coverage: NO_COVERAGE,
  broken: [],
  signatures: NO_COUNTS,
  firstSeen: {},
  states: {},
  mix: NO_MIX,
  service: EMPTY_SERVICE_STATS,
  tellers: {},
};

export const EMPTY_GUARANTEE_COUNTS: GuaranteeCounts = { holds: 0, violation: 0, unknown: 0 };

function addGuaranteeCounts(
  left: CaseStatistics['kept'],
  right: CaseStatistics['kept'],
): CaseStatistics['kept'] {
  const checkedGuarantees = ALL_GUARANTEES.filter(
    (name) => (left[name] ?? right[name]) !== undefined,
  );
  return Object.fromEntries(
    checkedGuarantees.map((name) => {
      const { [name]: leftCounts = EMPTY_GUARANTEE_COUNTS } = left;
      const { [name]: rightCounts = EMPTY_GUARANTEE_COUNTS } = right;
      const holds = leftCounts.holds + rightCounts.holds;
      const violation = leftCounts.violation + rightCounts.violation;
      return [name, { holds, violation, unknown: leftCounts.unknown + rightCounts.unknown }];
    }),
  );
}

/**
 * Case statistics that own their large collections, such as `states`, and can therefore update them
 * in place.
 */
export interface MutableSum extends CaseStatistics {
  readonly signatures: Record<string, number>;
  readonly states: Record<string, StateSeen>;
  readonly mix: MutableCaseMix;
  readonly service: MutableServiceStats;
  readonly tellers: Record<string, string>;
}

export function newSum(): MutableSum {
  const collections = { signatures: {}, states: {}, tellers: {} };
  return { ...EMPTY_SUM, ...collections, mix: newMix(), service: newServiceStats() };
}

/**
 * Returns `sum` plus `addition`. Do not use `sum` afterward: the result reuses and mutates its
 * large collections.
 */
export function mergeSum(sum: MutableSum, addition: CaseStatistics): MutableSum {
  const { signatures, states, mix, service, tellers } = sum;
  Object.assign(tellers, addition.tellers);
  mergeCounts(signatures, addition.signatures);
  mergeStates(states, addition.states);
  mergeMix(mix, addition.mix);
  mergeServiceStats(service, addition.service);
  const { linearizable, holds, violation, unknown } = addition.verdicts;
  return {
    cases: sum.cases + addition.cases,
    operations: sum.operations + addition.operations,
    virtualMs: sum.virtualMs + addition.virtualMs,
    verdicts: {
      linearizable: sum.verdicts.linearizable + linearizable,
      holds: sum.verdicts.holds + holds,
      violation: sum.verdicts.violation + violation,
      unknown: sum.verdicts.unknown + unknown,
    },
    kept: addGuaranteeCounts(sum.kept, addition.kept),
    coverage: addCoverage(sum.coverage, addition.coverage),
    evidence: addEvidence(sum.evidence, addition.evidence),
    broken: addition.broken.length === 0 ? sum.broken : [...sum.broken, ...addition.broken],
    firstSeen: mergeFirstSeen(sum.firstSeen, addition.firstSeen),
    signatures,
    states,
    mix,
    service,
    tellers,
  };
}

/** Combines the statistics of several sets of cases. The result does not depend on their order. */
export function sumAll(sums: readonly CaseStatistics[]): CaseStatistics {
  const sum = sums.reduce(mergeSum, newSum());
  return { ...sum, tellers: pruneAttributions(sum) };
}

function guaranteeCountsOf({ guarantees = [] }: RunCheckResult, count = 1): CaseStatistics['kept'] {
  return Object.fromEntries(
    guarantees.map(({ guarantee, verdict }) => [
      guarantee,
      { ...EMPTY_GUARANTEE_COUNTS, [verdict]: count },
    ]),
  );
}

/**
 * Returns the statistics of one case, except for large collections such as `states`, which
 * `recordCase` updates in place.
 */
function sumOfCase(index: number, { outcome, judgement }: CheckedRun): CaseStatistics {
  const coverage = coverageOf(outcome);
  const { signature } = judgement;
  const coverageKeys = [
    ...coverageKeysOf(coverage),
    ...(signature === null ? [] : [`fails:${signature}`]),
  ];
  return {
    ...EMPTY_SUM,
    cases: 1,
    operations: outcome.history.filter(({ type }) => type === 'invoke').length,
    // The outcome's own time ends with the clients, before the final waits and reads.
    virtualMs: Math.max(
      outcome.virtualMs + (outcome.waitedMs ?? 0),
      outcome.history.at(-1)?.time ?? 0,
    ),
    verdicts: { ...EMPTY_SUM.verdicts, [judgement.verdict]: 1 },
    kept: guaranteeCountsOf(judgement),
    coverage,
    signatures: signature === null ? NO_COUNTS : { [signature]: 1 },
    firstSeen: Object.fromEntries(coverageKeys.map((name) => [name, index])),
  };
}

/** Replaces the verdict of a case in the statistics of its batch. */
export function reviseVerdict(
  sum: CaseStatistics,
  index: number,
  before: RunCheckResult,
  after: RunCheckResult,
): CaseStatistics {
  const verdicts = { ...sum.verdicts };
  verdicts[before.verdict]--;
  verdicts[after.verdict]++;
  const kept = addGuaranteeCounts(
    addGuaranteeCounts(sum.kept, guaranteeCountsOf(before, -1)),
    guaranteeCountsOf(after),
  );
  const { signature } = after;
  if (signature === null) return { ...sum, verdicts, kept };
  const signatures = { ...sum.signatures, [signature]: (sum.signatures[signature] ?? 0) + 1 };
  const firstSeen = mergeFirstSeen(sum.firstSeen, { [`fails:${signature}`]: index });
  return { ...sum, verdicts, kept, signatures, firstSeen };
}

export function recordCase(
  sum: MutableSum,
  generatedCase: GeneratedCase,
  scenario: Scenario,
  index: number,
  checkedRun: CheckedRun,
): MutableSum {
  const { outcome } = checkedRun;
  recordStates(sum.states, outcome.states, index);
  recordMix(sum.mix, scenario, generatedCase.strategy, outcome);
  recordServiceStats(sum.service, scenario, outcome);
  return mergeSum(sum, {
    ...sumOfCase(index, checkedRun),
    evidence: evidenceOf(scenario, outcome),
  });
}

export function sumOfBrokenCase(
  scenario: Scenario,
  index: number,
  error: HostError,
): CaseStatistics {
  const { code, message, isOutside } = error;
  const detail = 'divergence' in error ? error.divergence : null;
  return {
    ...EMPTY_SUM,
    cases: 1,
    verdicts: { ...EMPTY_SUM.verdicts, unknown: 1 },
    broken: [{ case: index, code, message, detail, scenario, ...(isOutside && { isOutside }) }],
  };
}
