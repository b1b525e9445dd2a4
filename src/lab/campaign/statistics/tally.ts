// Tracks a running campaign's accumulated results and elapsed time.

import type { MutableSum, CaseStatistics } from '../execution/batch.ts';
import { EMPTY_SUM, newSum, mergeSum } from '../execution/batch.ts';
import type { Discovery } from './discovery.ts';
import { estimateDiscovery } from './discovery.ts';
import type { Finding, OtherFailure } from '../findings/finding.ts';
import type { UnknownCase } from '../findings/unknown.ts';
import type { Observation } from '../../plan/observation.ts';
import type { Planner } from '../../plan/planner.ts';

/** A checkpoint from which a campaign can resume. It covers exactly the first `sum.cases` cases. */
export interface CampaignState {
  readonly sum: CaseStatistics;
  /** The time spent running cases, in milliseconds. */
  readonly runningMs: number;
  readonly findings: readonly Finding[];
  /** Additional failures that were not shrunk or confirmed. */
  readonly others: readonly OtherFailure[];
  /** The first cases for which the checker reached no verdict. */
  readonly unknowns: readonly UnknownCase[];
  /** For simulated servers: the observation of each probe of the plan, by case number. Default: none. */
  readonly observations?: Readonly<Record<string, Observation>> | undefined;
  /** For servers: the number of the plan's first case. Default: `0`. */
  readonly planStart?: number | undefined;
}

/** The mutable state of a running campaign. */
export interface Tally {
  sum: MutableSum;
  /** Null unless the campaign injects faults into servers. */
  readonly planner: Planner | null;
  readonly observations: Record<string, Observation>;
  readonly findings: Map<string, Finding>;
  /** Failures that were not shrunk or confirmed, by signature. */
  readonly others: Map<string, OtherFailure>;
  /** Undecided cases, by case index. */
  readonly unknowns: Map<number, UnknownCase>;
  /** The cases that the deadline or an interrupt has ended. They are also in `unknowns`. */
  readonly unfinished: number[];
  /** The state before the first unfinished case. Once it is set, later checkpoints repeat its cases. */
  finalState?: CampaignState;
  readonly startedAt: number;
  /** The time spent running cases before the campaign was resumed. */
  readonly earlierMs: number;
  /**
   * The time spent shrinking and confirming failures, which is excluded from the cases-per-second
   * rate.
   */
  examiningMs: number;
  /** The time added to the limit because the opening cases took long. */
  extraSeconds: number;
  /** The cases that ran beyond the default limit. */
  extraCases: number;
  lastCaseAt: number;
  /** The cached discovery statistics and the time at which they were computed. */
  discoveryCache: { readonly atMs: number; readonly seen: Discovery } | null;
}

export function newTally(before: CampaignState | null, planner: Planner | null = null): Tally {
  const now = performance.now();
  return {
    sum: mergeSum(newSum(), before?.sum ?? EMPTY_SUM),
    planner,
    observations: { ...before?.observations },
    findings: new Map(before?.findings.map((finding) => [finding.signature, finding])),
    others: new Map(before?.others.map((other) => [other.signature, other])),
    unknowns: new Map(before?.unknowns.map((unknown) => [unknown.case, unknown])),
    unfinished: [],
    startedAt: now,
    earlierMs: before?.runningMs ?? 0,
    examiningMs: 0,
    extraSeconds: 0,
    extraCases: 0,
    lastCaseAt: now,
    discoveryCache: null,
  };
}

function runningMs(tally: Tally): number {
  return tally.earlierMs + tally.lastCaseAt - tally.startedAt - tally.examiningMs;
}

export function ratePerSecond(tally: Tally): number {
  const ms = runningMs(tally);
  return ms > 0 ? (tally.sum.cases * 1000) / ms : 0;
}

export function checkpointOf(tally: Tally): CampaignState {
  const { sum } = tally;
  const findings = [...tally.findings.values()];
  const unknowns = [...tally.unknowns.values()];
  const others = [...tally.others.values()];
  if (tally.finalState) return { ...tally.finalState, findings, others };
  return {
    sum,
    runningMs: runningMs(tally),
    findings,
    others,
    unknowns,
    ...(tally.planner && {
      observations: { ...tally.observations },
      planStart: tally.planner.settings.start,
    }),
  };
}

/** Returns a checkpoint that further cases do not change. */
export function frozenCheckpointOf(tally: Tally): CampaignState {
  return { ...checkpointOf(tally), sum: structuredClone(tally.sum) };
}

/**
 * Discovery statistics are cached for this long, to avoid scanning thousands of states for every
 * progress report.
 */
const DISCOVERY_CACHE_MS = 500;

export function cachedDiscovery(tally: Tally): Discovery {
  const now = performance.now();
  const { discoveryCache, sum } = tally;
  if (discoveryCache !== null && now - discoveryCache.atMs < DISCOVERY_CACHE_MS)
    return discoveryCache.seen;
  const seen = estimateDiscovery(Object.values(sum.states), sum.cases);
  tally.discoveryCache = { atMs: now, seen };
  return seen;
}
