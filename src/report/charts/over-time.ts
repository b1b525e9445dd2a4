// Renders throughput and latency against elapsed time within a case, with one band per fault kind.
// A band is darker where the fault was active for a larger fraction of the time.

import type { Quantiles } from '../../lab/campaign/statistics/histogram.ts';
import { TIME_BUCKET_MS } from '../../lab/campaign/statistics/service-stats.ts';
import type { Markup } from '../markup.ts';
import { html } from '../markup.ts';
import { formatDecimal } from '../../base/numbers.ts';
import { escapeInvisible } from '../view/format.ts';
import { tickInterval } from './curve.ts';
import { wideChart } from './wide.ts';

/** Statistics for one time interval, aggregated over all cases. */
export interface TimeBucket {
  readonly fromMs: number;
  /** Total time that all cases spent in this interval. */
  readonly ms: number;
  readonly ok: number;
  readonly fail: number;
  readonly info: number;
  readonly latency: Quantiles;
  readonly okPerSecond: number | null;
  /** Fraction of `ms` during which no fault was active. */
  readonly quiet: number;
  /** Fraction of `ms` during which each kind of fault was active. */
  readonly faults: ReadonlyMap<string, number>;
}

const WIDTH = 860;
const LEFT = 92;
const RIGHT = 56;
const PANEL_HEIGHT = 120;
const GAP = 26;
const TOP = 22;
const ROW_HEIGHT = 15;
const ROWS_MAX = 16;

type XScale = (ms: number) => number;
type YScale = (value: number) => number;

/** Returns up to `ROWS_MAX` fault kinds, ordered by total active time, longest first. */
function topFaultKinds(buckets: readonly TimeBucket[]): string[] {
  const sums = new Map<string, number>();
  for (const { faults, ms } of buckets) {
    for (const [kind, share] of faults) sums.set(kind, (sums.get(kind) ?? 0) + share * ms);
  }
  const ranked = [...sums].sort(([, left], [, right]) => right - left);
  return ranked.slice(0, ROWS_MAX).map(([kind]) => kind);
}

function pathOf(
  buckets: readonly TimeBucket[],
  x: XScale,
  y: YScale,
  getValue: (bucket: TimeBucket) => number | null,
): string {
  let path = '';
  for (const bucket of buckets) {
    const value = getValue(bucket);
    if (value === null) continue;
    const pointY = y(value).toFixed(1);
    path += `${path === '' ? 'M' : 'L'}${x(bucket.fromMs).toFixed(1)} ${pointY}`;
    path += `H${x(bucket.fromMs + TIME_BUCKET_MS).toFixed(1)}`;
  }
  return path;
}

function grid(values: readonly number[], y: YScale): Markup[] {
  return values.map(
    (value) =>
      html`<line
          class="grid"
          x1="${LEFT}"
          x2="${WIDTH - RIGHT}"
          y1="${y(value)}"
          y2="${y(value)}"
        />
        <text class="right" x="${LEFT - 6}" y="${y(value) + 4}">${formatDecimal(value)}</text>`,
  );
}

/** Shades a panel's background where any fault was active. */
function faultShading(buckets: readonly TimeBucket[], x: XScale, top: number): Markup[] {
  return buckets.map(
    ({ fromMs, quiet }) =>
      html`<rect
        class="shade"
        x="${x(fromMs)}"
        y="${top}"
        width="${x(TIME_BUCKET_MS) - x(0)}"
        height="${PANEL_HEIGHT}"
        fill-opacity="${((1 - quiet) * 0.3).toFixed(3)}"
      />`,
  );
}

function faultBands(buckets: readonly TimeBucket[], x: XScale, top: number): Markup[] {
  return topFaultKinds(buckets).map((kind, index) => {
    const y = top + index * ROW_HEIGHT;
    const cells = buckets.map(
      ({ fromMs, faults }) =>
        html`<rect
          class="shade"
          x="${x(fromMs)}"
          y="${y}"
          width="${x(TIME_BUCKET_MS) - x(0)}"
          height="${ROW_HEIGHT - 4}"
          fill-opacity="${Math.sqrt(faults.get(kind) ?? 0).toFixed(3)}"
        />`,
    );
    return html`<text class="right" x="${LEFT - 6}" y="${y + ROW_HEIGHT - 5}"
        >${escapeInvisible(kind)}</text
      >
      ${cells}`;
  });
}

/** Minimum vertical distance between two labels. */
const LINE_HEIGHT = 13;

/** Labels the ends of the median and p99 curves, stacking the labels if they would overlap. */
function latencyLabels(buckets: readonly TimeBucket[], x: XScale, y: YScale): Markup {
  const last = buckets.findLast(({ latency: { p50, p99 } }) => p50 !== null && p99 !== null);
  if (last === undefined) return html``;
  const labelX = x(last.fromMs + TIME_BUCKET_MS) + 5;
  const p99Y = y(last.latency.p99 ?? 0) + 4;
  const medianY = Math.max(y(last.latency.p50 ?? 0) + 4, p99Y + LINE_HEIGHT);
  return html`<text x="${labelX}" y="${medianY}">median</text>
    <text x="${labelX}" y="${p99Y}">p99</text>`;
}

/** Returns consecutive powers of ten that span the given latencies. */
function decades(values: readonly number[]): number[] {
  const minExponent = Math.floor(Math.log10(Math.max(0.1, Math.min(...values))));
  const maxExponent = Math.ceil(Math.log10(Math.max(1, ...values)));
  return Array.from(
    { length: Math.max(2, maxExponent - minExponent + 1) },
    (_, index) => 10 ** (minExponent + index),
  );
}

function captionOf(buckets: readonly TimeBucket[]): string {
  const busiest = [...buckets].sort((a, b) => (b.okPerSecond ?? 0) - (a.okPerSecond ?? 0))[0];
  const slowest = [...buckets].sort((a, b) => (b.latency.p99 ?? 0) - (a.latency.p99 ?? 0))[0];
  const worst = [...buckets].sort((a, b) => a.quiet - b.quiet)[0];
  const formatStart = (bucket: TimeBucket | undefined): string =>
    `${formatDecimal(bucket?.fromMs ?? 0)} ms`;
  const peaks = `Throughput peaks at ${formatStart(busiest)} (${formatDecimal(busiest?.okPerSecond ?? 0)} successful operations per second). The p99 latency peaks for operations invoked at ${formatStart(slowest)} (${formatDecimal(slowest?.latency.p99 ?? 0)} ms).`;
  if (worst === undefined || worst.quiet >= 1) return peaks;
  return `${peaks} Faults are most often active at ${formatStart(worst)} (${formatDecimal((1 - worst.quiet) * 100)} % of the time). A darker band means that the fault was active for more of the time.`;
}

export function overTimeChart(buckets: readonly TimeBucket[]): Markup {
  const endMs = (buckets.at(-1)?.fromMs ?? 0) + TIME_BUCKET_MS;
  const x: XScale = (ms) => LEFT + (ms * (WIDTH - LEFT - RIGHT)) / endMs;
  const latencyTop = TOP + PANEL_HEIGHT + GAP;
  const rates = buckets.map(({ okPerSecond }) => okPerSecond ?? 0);
  const maxRate = Math.max(1, ...rates) * 1.06;
  const throughputY: YScale = (value) => TOP + PANEL_HEIGHT - (value * PANEL_HEIGHT) / maxRate;
  const latencies = buckets.flatMap(({ latency: { p50, p99 } }) => [p50, p99]);
  const latencyTicks = decades(latencies.filter((ms): ms is number => ms !== null && ms > 0));
  const minMs = latencyTicks[0] ?? 1;
  const maxMs = latencyTicks.at(-1) ?? 10;
  const latencyY: YScale = (ms) =>
    latencyTop +
    PANEL_HEIGHT -
    (Math.log(Math.max(minMs, ms) / minMs) * PANEL_HEIGHT) / Math.log(maxMs / minMs);
  const bandsTop = latencyTop + PANEL_HEIGHT + 10;
  const height = bandsTop + topFaultKinds(buckets).length * ROW_HEIGHT + 24;
  const step = tickInterval(maxRate, 3);
  const steps = Array.from({ length: Math.floor(maxRate / step) + 1 }, (_, index) => index * step);
  const tickMs = tickInterval(endMs, 8);
  const times = Array.from(
    { length: Math.floor(endMs / tickMs) + 1 },
    (_, index) => index * tickMs,
  );
  const caption = captionOf(buckets);
  const drawing = html`<svg
    viewBox="0 0 ${WIDTH} ${height}"
    role="img"
    aria-labelledby="time-title time-text"
  >
    <title id="time-title">Throughput and latency by time in a case, with faults</title>
    <desc id="time-text">${caption}</desc>
    ${faultShading(buckets, x, TOP)}${faultShading(buckets, x, latencyTop)}
    ${grid(steps, throughputY)} ${grid(latencyTicks, latencyY)}
    <text x="${LEFT}" y="${TOP - 8}">ok per second</text>
    <text x="${LEFT}" y="${latencyTop - 8}">latency (ms), by invocation time</text>
    <path class="curve" d="${pathOf(buckets, x, throughputY, ({ okPerSecond }) => okPerSecond)}" />
    <path class="curve" d="${pathOf(buckets, x, latencyY, ({ latency }) => latency.p50)}" />
    <path class="curve far" d="${pathOf(buckets, x, latencyY, ({ latency }) => latency.p99)}" />
    ${latencyLabels(buckets, x, latencyY)} ${faultBands(buckets, x, bandsTop)}
    ${times.map(
      (ms) =>
        html`<text class="middle" x="${x(ms)}" y="${height - 8}">${formatDecimal(ms)} ms</text>`,
    )}
  </svg>`;
  return html`<figure class="chart over-time" id="service-over-time">
    ${wideChart('Chart of throughput and latency', drawing)}
    <figcaption><strong>Throughput and latency</strong> ${caption}</figcaption>
  </figure>`;
}
