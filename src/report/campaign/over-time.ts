// Shows throughput and latency by time since the start of a case, as a table and as two charts with
// fault bands.

import { quantilesOf } from '../../lab/campaign/statistics/histogram.ts';
import { FAULT_FREE_KEY, TOTAL_TIME_KEY } from '../../lab/campaign/statistics/service-stats.ts';
import type { CampaignSummary } from './summary.ts';
import type { TimeBucket } from '../charts/over-time.ts';
import { overTimeChart } from '../charts/over-time.ts';
import type { Cell, DataTable } from '../tables/data-table.ts';
import type { Markup } from '../markup.ts';
import { html, NOTHING } from '../markup.ts';

/**
 * Few cases run long enough to reach the last time buckets. The charts omit those buckets if cases
 * spent less than this fraction of the busiest bucket's time in them.
 */
const MIN_PLOTTED_SHARE = 0.02;

const roundToHundredths = (value: number): number => Math.round(value * 100) / 100;

/**
 * Returns the statistics of each time bucket in which any case was running, in chronological order.
 */
function timeBucketsOf({ counts }: CampaignSummary): TimeBucket[] {
  const { byTime = {}, activeByTime = {} } = counts?.service ?? {};
  const durationsByBucket = new Map<number, Map<string, number>>();
  for (const [name, ms] of Object.entries(activeByTime)) {
    const [from = '', kind = ''] = name.split(' ');
    const kinds = durationsByBucket.get(Number(from)) ?? new Map<string, number>();
    durationsByBucket.set(Number(from), kinds.set(kind, ms));
  }
  return [...durationsByBucket]
    .sort(([left], [right]) => left - right)
    .map(([fromMs, kinds]) => {
      const ms = kinds.get(TOTAL_TIME_KEY) ?? 0;
      const { ok = 0, fail = 0, info = 0, latency = {} } = byTime[String(fromMs)] ?? {};
      const shares = [...kinds].filter(
        ([kind]) => kind !== TOTAL_TIME_KEY && kind !== FAULT_FREE_KEY,
      );
      return {
        fromMs,
        ms,
        ok,
        fail,
        info,
        latency: quantilesOf(latency),
        okPerSecond: ms === 0 ? null : roundToHundredths((ok * 1000) / ms),
        quiet: ms === 0 ? 1 : (kinds.get(FAULT_FREE_KEY) ?? 0) / ms,
        faults: new Map(shares.map(([kind, faultMs]) => [kind, ms === 0 ? 0 : faultMs / ms])),
      };
    });
}

export function timeTable(campaign: CampaignSummary): DataTable {
  const rows = timeBucketsOf(campaign).map((bucket): Cell[] => {
    const { fromMs, ms, ok, fail, info, latency, okPerSecond, quiet } = bucket;
    const { p50, p90, p99, max } = latency;
    const total = ok + fail + info;
    const share = total === 0 ? null : roundToHundredths((ok * 100) / total);
    const faultPercent = roundToHundredths((1 - quiet) * 100);
    return [
      fromMs,
      ok,
      fail,
      info,
      share,
      p50,
      p90,
      p99,
      max,
      okPerSecond,
      ms / 1000,
      faultPercent,
    ];
  });
  return {
    id: 'over-time',
    title: 'Availability and latency over time',
    columns: [
      ...['From (ms)', 'ok', 'fail', 'info', 'ok (%)'],
      ...['p50 (ms)', 'p90 (ms)', 'p99 (ms)', 'max (ms)'],
      ...['ok a second', 'Seconds', 'Under a fault (%)'],
    ],
    rows,
  };
}

/**
 * Renders the throughput and latency charts. Renders nothing if there are fewer than two time
 * buckets.
 */
export function renderTimeCharts(campaign: CampaignSummary): Markup {
  const buckets = timeBucketsOf(campaign);
  const maxMs = Math.max(0, ...buckets.map(({ ms }) => ms));
  const end = buckets.findLastIndex(({ ms }) => ms >= maxMs * MIN_PLOTTED_SHARE) + 1;
  const plotted = buckets.slice(0, end);
  if (plotted.length < 2) return NOTHING;
  const note =
    end < buckets.length
      ? html`<p class="note">
          The charts end when fewer than 1 in 50 cases are still running. The table has the full
          data.
        </p>`
      : NOTHING;
  return html`${overTimeChart(plotted)}${note}`;
}
