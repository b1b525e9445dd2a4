// Summarizes a campaign's raw statistics for output: histograms become quantiles, and coverage sets
// become estimates.

import type { CaseStatistics } from '../execution/batch.ts';
import type { Counts } from './counts.ts';
import { totalOf } from './counts.ts';
import type { Discovery } from './discovery.ts';
import { estimateDiscovery, coveragePointsSeen } from './discovery.ts';
import type { Histogram, Quantiles } from './histogram.ts';
import { quantile, quantilesOf } from './histogram.ts';
import type { CaseMix } from './mix.ts';
import { newCoverageByStrategy } from './coverage-attribution.ts';
import type { OperationStats, ServiceStats } from './service-stats.ts';

/** The outcome counts and latency quantiles of a group of operations. */
export interface OperationSummary extends Pick<OperationStats, 'ok' | 'fail' | 'info'> {
  readonly latencyMs: Quantiles;
}

/** A summary of the operations invoked under one condition: an active fault kind, or no fault. */
export interface FaultConditionSummary extends OperationSummary {
  /** The total time for which this fault kind (or no fault) was active, in seconds. */
  readonly seconds: number;
  /**
   * Successful operations per second while this fault kind (or no fault) was active. Null if
   * `seconds` is zero.
   */
  readonly okPerSecond: number | null;
  /**
   * Throughput quantiles over the cases in which this fault kind (or no fault) was active for at
   * least 500 ms.
   */
  readonly okPerSecondByCase: CaseRates;
}

/**
 * Quantiles of per-case throughput in successes per second. They are null if there are no cases.
 */
export interface CaseRates {
  readonly cases: number;
  readonly p10: number | null;
  readonly p50: number | null;
  readonly p90: number | null;
}

const caseRates = (rates: Histogram): CaseRates => ({
  cases: totalOf(rates),
  p10: quantile(rates, 0.1),
  p50: quantile(rates, 0.5),
  p90: quantile(rates, 0.9),
});

export interface CampaignCounts {
  readonly mix: CaseMix;
  readonly service: {
    readonly operations: Readonly<Record<string, OperationSummary>>;
    readonly during: Readonly<Record<string, FaultConditionSummary>>;
  };
  readonly discovery: {
    readonly marks: Discovery;
    /** Null if the host cannot observe abstract states. */
    readonly states: Discovery | null;
    /**
     * The number of coverage points, outcomes, failures and states that each strategy reached
     * first.
     */
    readonly paid: Counts;
  };
}

type RawStatistics = Pick<
  CaseStatistics,
  'mix' | 'service' | 'states' | 'firstSeen' | 'coverage' | 'cases' | 'tellers'
>;

function summarizeOperations({ ok, fail, info, latency }: OperationStats): OperationSummary {
  return { ok, fail, info, latencyMs: quantilesOf(latency) };
}

function mapValuesSorted<From, To>(
  values: Readonly<Record<string, From>>,
  transform: (value: From, name: string) => To,
): Record<string, To> {
  return Object.fromEntries(
    Object.entries(values)
      .sort(([left], [right]) => (left < right ? -1 : 1))
      .map(([name, value]) => [name, transform(value, name)]),
  );
}

const roundToHundredths = (value: number): number => Math.round(value * 100) / 100;

function summarizeFaultConditions({
  during,
  activeMs,
  rates,
}: ServiceStats): Record<string, FaultConditionSummary> {
  return mapValuesSorted(during, (stats, name) => {
    const ms = activeMs[name] ?? 0;
    const okPerSecond = ms === 0 ? null : roundToHundredths((stats.ok * 1000) / ms);
    const okPerSecondByCase = caseRates(rates[name] ?? {});
    return { ...summarizeOperations(stats), seconds: ms / 1000, okPerSecond, okPerSecondByCase };
  });
}

export function summarizeCounts(sum: RawStatistics): CampaignCounts {
  const { mix, service, states, firstSeen, coverage, cases } = sum;
  const marks = [...coveragePointsSeen(firstSeen, coverage.marks).values()];
  const seen = Object.values(states);
  return {
    mix,
    service: {
      operations: mapValuesSorted(service.operations, summarizeOperations),
      during: summarizeFaultConditions(service),
    },
    discovery: {
      marks: estimateDiscovery(marks, cases),
      states: seen.length === 0 ? null : estimateDiscovery(seen, cases),
      paid: newCoverageByStrategy(sum),
    },
  };
}
