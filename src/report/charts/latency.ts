// Renders a run's latency scatter plot, with quantile lines and shaded fault intervals. Each
// operation is a link, drawn as a dot at its invocation time. Operations without a response get a
// separate row at the top.

import type { Markup } from '../markup.ts';
import { html, NOTHING } from '../markup.ts';
import { operationLatencyMs } from '../view/rows.ts';
import type { OperationView, RunView } from '../view/run-view.ts';
import { logPosition } from './bars.ts';

const HEIGHT = 190;
const NO_RESPONSE_Y = 14;
const TOP = 30;
const BOTTOM = 20;

/** Size of a grid cell, which holds at most one dot. */
const CELL_WIDTH_PERCENT = 0.6;
const CELL_HEIGHT_PX = 5;

interface Dot {
  readonly operation: OperationView;
  readonly latencyMs: number | null;
  readonly x: number;
  readonly y: number;
}

interface Latencies {
  /** Latencies in milliseconds, in ascending order. */
  readonly sorted: readonly number[];
  readonly y: (ms: number) => number;
  readonly x: (ms: number) => number;
}

const roundToTenths = (value: number): number => Math.round(value * 10) / 10;
const formatRoundedMs = (ms: number): string =>
  `${Number(ms.toPrecision(3)).toLocaleString('en')} ms`;

/** Returns the nearest-rank quantile for a fraction between 0 and 1. */
const quantile = (sorted: readonly number[], fraction: number): number =>
  sorted[Math.max(0, Math.ceil(fraction * sorted.length) - 1)] ?? 0;

const QUANTILES = [
  ['median', 0.5],
  ['p90', 0.9],
  ['p99', 0.99],
] as const;

/** With too few operations, a quantile would only repeat the slowest one. */
const quantilesFor = (sorted: readonly number[]): (typeof QUANTILES)[number][] =>
  QUANTILES.filter(([, fraction]) => Math.ceil(fraction * sorted.length) < sorted.length);

function latenciesOf({ operations, endMs }: RunView): Latencies {
  const sorted = operations
    .flatMap((operation) => operationLatencyMs(operation) ?? [])
    .sort((a, b) => a - b);
  const minMs = 10 ** Math.floor(Math.log10(Math.max(0.1, sorted[0] ?? 1)));
  const maxMs = Math.max(minMs * 10, sorted.at(-1) ?? 0);
  return {
    sorted,
    x: (ms) => roundToTenths(1 + (ms * 98) / Math.max(1, endMs)),
    y: (ms) =>
      roundToTenths(
        HEIGHT - BOTTOM - (logPosition(ms, minMs, maxMs) * (HEIGHT - TOP - BOTTOM)) / 100,
      ),
  };
}

/**
 * Picks one dot per grid cell: a conflicting operation if the cell has one, otherwise the slowest
 * operation.
 */
function dotsOf({ operations }: RunView, { x, y }: Latencies): Dot[] {
  const dots = new Map<string, Dot>();
  const weight = ({ operation, latencyMs }: Dot): number =>
    operation.inConflict ? Infinity : (latencyMs ?? 0);
  for (const operation of operations) {
    const latencyMs = operationLatencyMs(operation);
    const dot = {
      operation,
      latencyMs,
      x: x(operation.callMs),
      y: latencyMs === null ? NO_RESPONSE_Y : y(latencyMs),
    };
    const cell = `${String(Math.round(dot.x / CELL_WIDTH_PERCENT))} ${String(Math.round(dot.y / CELL_HEIGHT_PX))}`;
    const existing = dots.get(cell);
    if (existing === undefined || weight(dot) > weight(existing)) dots.set(cell, dot);
  }
  return [...dots.values()];
}

function dotMarkup({ operation, latencyMs, x, y }: Dot, link: (item: string) => string): Markup {
  const { id, lane, label, outcome, inConflict } = operation;
  const latencyText = latencyMs === null ? 'no response' : formatRoundedMs(latencyMs);
  return html`<a href="${link(`op=${String(id)}`)}" tabindex="-1"
    ><circle class="${inConflict ? 'conflict' : outcome}" cx="${x}%" cy="${y}" r="3.2">
      <title>${lane} ${label}: ${latencyText}</title>
    </circle></a
  >`;
}

/**
 * Renders a horizontal line per quantile. The labels are staggered horizontally so that they never
 * overlap.
 */
function quantileLines({ sorted, y }: Latencies): Markup[] {
  return quantilesFor(sorted).map(([name, fraction], index) => {
    const lineY = y(quantile(sorted, fraction));
    return html`<line class="quantile" x1="0" x2="100%" y1="${lineY}" y2="${lineY}" />
      <text class="right" x="${99 - (QUANTILES.length - 1 - index) * 12}%" y="${lineY - 3}"
        >${name}</text
      >`;
  });
}

/**
 * Renders the chart in a collapsed section. `link` returns the URL of an item. `runSuffix`
 * distinguishes the accessible labels of several runs on one page.
 */
export function latencyMarkup(
  view: RunView,
  link: (item: string) => string,
  runSuffix: string,
): Markup {
  const latencies = latenciesOf(view);
  const { sorted, x } = latencies;
  if (sorted.length === 0) return NOTHING;
  const quantileLabels = quantilesFor(sorted).map(
    ([name, fraction]) => `${name} ${formatRoundedMs(quantile(sorted, fraction))}`,
  );
  const summary = [...quantileLabels, `slowest ${formatRoundedMs(sorted.at(-1) ?? 0)}`].join(', ');
  const faults = view.faults.filter(({ begun }) => begun);
  const shades = faults.map(({ fromMs, toMs, label }) => {
    const from = x(fromMs);
    const to = x(Math.min(toMs, view.endMs));
    return html`<rect
      class="shade"
      x="${from}%"
      width="${roundToTenths(Math.max(0.2, to - from))}%"
      height="100%"
    >
      <title>${label}</title>
    </rect>`;
  });
  const noResponseCount = view.operations.length - sorted.length;
  const noResponseLabel =
    noResponseCount === 0
      ? NOTHING
      : html`<text x="4" y="${NO_RESPONSE_Y - 6}">no response: ${noResponseCount}</text>`;
  return html`<details class="table kept latency">
    <summary>Latency <span class="gist">${summary}</span></summary>
    <figure class="chart">
      <svg
        height="${HEIGHT}"
        role="group"
        aria-label="Latency of operations${runSuffix}: ${summary}"
      >
        ${shades} ${quantileLines(latencies)} ${noResponseLabel}
        ${dotsOf(view, latencies).map((dot) => dotMarkup(dot, link))}
        <text x="4" y="${HEIGHT - 5}">0 ms</text>
        <text class="right" x="99%" y="${HEIGHT - 5}">${formatRoundedMs(view.endMs)}</text>
      </svg>
      <figcaption>
        Each dot is an operation at its invocation time. Higher dots took longer. Click a dot to
        select the operation. You can also sort the operations table by latency.
      </figcaption>
    </figure>
  </details>`;
}
