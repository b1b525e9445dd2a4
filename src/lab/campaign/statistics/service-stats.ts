// Collects availability, latency and throughput statistics, grouped by operation kind, by active
// fault and by time.

import type { FaultKind } from '../../faults/fault.ts';
import type { FaultPeriod, RunOutcome } from '../../run/outcome.ts';
import type { Scenario } from '../../scenario/scenario.ts';
import type { Counts } from './counts.ts';
import { NO_COUNTS, incrementCount, mergeCounts } from './counts.ts';
import type { Histogram } from './histogram.ts';
import { bucketOf } from './histogram.ts';

/**
 * The outcomes and latencies of a group of operations. An operation without a response counts as
 * `info`.
 */
export interface OperationStats {
  readonly ok: number;
  readonly fail: number;
  readonly info: number;
  /**
   * Latencies of successful operations in milliseconds: virtual time in a simulation, real time on
   * the `live` host.
   */
  readonly latency: Histogram;
}

type StatsByName = Readonly<Record<string, OperationStats>>;
type RatesByName = Readonly<Record<string, Histogram>>;

export interface ServiceStats {
  /** Statistics by operation kind. */
  readonly operations: StatsByName;
  /**
   * Statistics by fault kind. An operation counts toward every kind that was active at its
   * invocation, or toward `quiet` if none was.
   */
  readonly during: StatsByName;
  /**
   * The time in milliseconds for which each fault kind was active. `quiet` is the fault-free time.
   */
  readonly activeMs: Counts;
  /**
   * Histograms of successful operations per second, with one sample per case. The key is the active
   * fault kind, or `quiet` for fault-free time. A case contributes to a key only if it spent at
   * least 500 ms in that condition. Rates are rounded like latencies, so the histograms merge
   * exactly.
   */
  readonly rates: RatesByName;
  /**
   * Statistics by invocation time. The key is the start of the time bucket in milliseconds, such as
   * `250`.
   */
  readonly byTime: StatsByName;
  /**
   * Total milliseconds by time bucket and fault kind. For the bucket that starts at 250 ms,
   * `250 all` is the time that cases were running, and `250 crash` is the time that a crash was
   * active.
   */
  readonly activeByTime: Counts;
}

export const EMPTY_SERVICE_STATS: ServiceStats = {
  operations: {},
  during: {},
  activeMs: NO_COUNTS,
  rates: {},
  byTime: {},
  activeByTime: NO_COUNTS,
};

/** The width and maximum number of time buckets. The last bucket covers the rest of the case. */
export const TIME_BUCKET_MS = 250;
export const TIME_BUCKETS_MAX = 80;

/** The key for total running time, with or without faults. */
export const TOTAL_TIME_KEY = 'all';

/** The key for time in which no fault is active. */
export const FAULT_FREE_KEY = 'quiet';

type MutableStatsByName = Record<string, Tally>;

/** Service statistics that can be updated in place. */
export interface MutableServiceStats {
  readonly operations: MutableStatsByName;
  readonly during: MutableStatsByName;
  readonly activeMs: Record<string, number>;
  readonly rates: Record<string, Record<string, number>>;
  readonly byTime: MutableStatsByName;
  readonly activeByTime: Record<string, number>;
}

export function newServiceStats(): MutableServiceStats {
  return { operations: {}, during: {}, activeMs: {}, rates: {}, byTime: {}, activeByTime: {} };
}

const newTally = (): Tally => ({ ok: 0, fail: 0, info: 0, latency: {} });

function mergeOperationStats(target: MutableStatsByName, source: StatsByName): void {
  for (const name in source) {
    const stats = source[name];
    if (stats === undefined) continue;
    const totals = (target[name] ??= newTally());
    totals.ok += stats.ok;
    totals.fail += stats.fail;
    totals.info += stats.info;
    mergeCounts(totals.latency, stats.latency);
  }
}

export function mergeServiceStats(target: MutableServiceStats, source: ServiceStats): void {
  mergeOperationStats(target.operations, source.operations);
  mergeOperationStats(target.during, source.during);
  mergeCounts(target.activeMs, source.activeMs);
  for (const name in source.rates)
    mergeCounts((target.rates[name] ??= {}), source.rates[name] ?? {});
  mergeOperationStats(target.byTime, source.byTime);
  mergeCounts(target.activeByTime, source.activeByTime);
}

interface Period {
  readonly kind: FaultKind;
  readonly fromMs: number;
  readonly toMs: number;
}

/**
 * Returns the periods in which a run's faults were active. A fault that never healed ends at
 * infinity.
 */
function periodsIn({ faults }: Scenario, periods: readonly FaultPeriod[]): Period[] {
  return periods.flatMap(({ fault, fromMs, toMs }) => {
    const kind = faults[fault]?.kind;
    return kind === undefined ? [] : [{ kind, fromMs, toMs: toMs ?? Infinity }];
  });
}

function kindsAt(periods: readonly Period[], atMs: number): string[] {
  const kinds: string[] = [];
  for (const { kind, fromMs, toMs } of periods)
    if (fromMs <= atMs && atMs < toMs && !kinds.includes(kind)) kinds.push(kind);
  return kinds.length === 0 ? [FAULT_FREE_KEY] : kinds;
}

/** Returns the total time before `endMs` that at least one period covers. */
function coveredMs(periods: readonly Period[], endMs: number): number {
  let covered = 0;
  let until = 0;
  for (const { fromMs, toMs } of [...periods].sort((left, right) => left.fromMs - right.fromMs)) {
    const from = Math.max(until, fromMs);
    const to = Math.min(endMs, toMs);
    if (to <= from) continue;
    covered += to - from;
    until = to;
  }
  return covered;
}

function recordActiveTime(
  active: Record<string, number>,
  periods: readonly Period[],
  endMs: number,
): void {
  const add = (name: string, ms: number): void => {
    active[name] = (active[name] ?? 0) + Math.round(ms);
  };
  add(FAULT_FREE_KEY, endMs - coveredMs(periods, endMs));
  for (const kind of new Set(periods.map((period) => period.kind))) {
    const periodsOfKind = periods.filter((period) => period.kind === kind);
    add(kind, coveredMs(periodsOfKind, endMs));
  }
}

/** Returns the start of the time bucket that contains `ms`. */
function timeBucketOf(ms: number): number {
  return Math.min(TIME_BUCKETS_MAX - 1, Math.floor(ms / TIME_BUCKET_MS)) * TIME_BUCKET_MS;
}

/** Clips periods to an interval and makes their times relative to its start. */
function clipPeriods(periods: readonly Period[], fromMs: number, toMs: number): Period[] {
  return periods
    .filter((period) => period.fromMs < toMs && period.toMs > fromMs)
    .map((period) => ({
      kind: period.kind,
      fromMs: Math.max(0, period.fromMs - fromMs),
      toMs: Math.min(toMs, period.toMs) - fromMs,
    }));
}

function recordActiveTimeByBucket(
  active: Record<string, number>,
  periods: readonly Period[],
  endMs: number,
): void {
  for (
    let fromMs = 0;
    fromMs < endMs && fromMs === timeBucketOf(fromMs);
    fromMs += TIME_BUCKET_MS
  ) {
    const isLast = fromMs === (TIME_BUCKETS_MAX - 1) * TIME_BUCKET_MS;
    const toMs = isLast ? endMs : Math.min(endMs, fromMs + TIME_BUCKET_MS);
    const bucketActiveMs: Record<string, number> = {};
    recordActiveTime(bucketActiveMs, clipPeriods(periods, fromMs, toMs), toMs - fromMs);
    bucketActiveMs[TOTAL_TIME_KEY] = Math.round(toMs - fromMs);
    for (const [kind, ms] of Object.entries(bucketActiveMs)) {
      const name = `${String(fromMs)} ${kind}`;
      active[name] = (active[name] ?? 0) + ms;
    }
  }
}

interface Tally {
  ok: number;
  fail: number;
  info: number;
  readonly latency: Record<string, number>;
}

function countOperation(
  tallies: MutableStatsByName,
  name: string,
  type: 'ok' | 'fail' | 'info',
  bucket: string | null,
): void {
  const tally = (tallies[name] ??= newTally());
  tally[type]++;
  if (bucket !== null) tally.latency[bucket] = (tally.latency[bucket] ?? 0) + 1;
}

/**
 * The shortest duration for which throughput is recorded. In less time, a single response would
 * dominate the rate.
 */
const RATE_WINDOW_MS_MIN = 500;

/** Records a case's successes per second under each fault condition that lasted long enough. */
function recordRates(
  rates: MutableServiceStats['rates'],
  okDuring: Counts,
  activeMs: Counts,
): void {
  for (const [name, ms] of Object.entries(activeMs)) {
    if (ms < RATE_WINDOW_MS_MIN) continue;
    incrementCount((rates[name] ??= {}), bucketOf(((okDuring[name] ?? 0) * 1000) / ms));
  }
}

/** Adds the operations and fault periods of one case to the statistics. */
export function recordServiceStats(
  service: MutableServiceStats,
  scenario: Scenario,
  outcome: RunOutcome,
): void {
  const { operations, during, activeMs, rates, byTime, activeByTime } = service;
  const okDuring: Record<string, number> = {};
  const periods = periodsIn(scenario, outcome.faultPeriods);
  const pendingCalls = new Map<number, { kind: string; atMs: number }>();
  const completeCall = (process: number, type: 'ok' | 'fail' | 'info', atMs: number): void => {
    const call = pendingCalls.get(process);
    if (call === undefined) return;
    pendingCalls.delete(process);
    const bucket = type === 'ok' ? bucketOf(atMs - call.atMs) : null;
    countOperation(operations, call.kind, type, bucket);
    countOperation(byTime, String(timeBucketOf(call.atMs)), type, bucket);
    for (const name of kindsAt(periods, call.atMs)) {
      countOperation(during, name, type, bucket);
      if (type === 'ok') incrementCount(okDuring, name);
    }
  };
  for (const event of outcome.history) {
    const { process, type, time } = event;
    if (type !== 'invoke') completeCall(process, type, time);
    else pendingCalls.set(process, { kind: event.input?.kind ?? 'unknown', atMs: time });
  }
  for (const process of [...pendingCalls.keys()]) completeCall(process, 'info', Infinity);
  const caseActiveMs: Record<string, number> = {};
  recordActiveTime(caseActiveMs, periods, outcome.virtualMs);
  mergeCounts(activeMs, caseActiveMs);
  recordRates(rates, okDuring, caseActiveMs);
  recordActiveTimeByBucket(activeByTime, periods, outcome.virtualMs);
}
