// Renders the statistics sections of a campaign report: generated cases, availability and latency,
// and coverage.

import { discoveryCurveOf } from '../../lab/campaign/statistics/discovery.ts';
import type { Discovery } from '../../lab/campaign/statistics/discovery.ts';
import type { CampaignSummary } from './summary.ts';
import { lengthBar, quantileBand, rangeBar, shareBar } from '../charts/bars.ts';
import { curveChart } from '../charts/curve.ts';
import type { Cell, DataTable, ChartColumn } from '../tables/data-table.ts';
import { tableMarkup } from '../tables/data-table.ts';
import type { Markup } from '../markup.ts';
import { html, NOTHING } from '../markup.ts';
import { formatDecimal, formatProbability, pluralize } from '../../base/numbers.ts';
import { renderTimeCharts } from './over-time.ts';
import { campaignTables } from './tables.ts';

const numberOrZero = (cell: Cell | undefined): number => (typeof cell === 'number' ? cell : 0);

function findTable(tables: readonly DataTable[], id: string): DataTable | null {
  return tables.find((table) => table.id === id) ?? null;
}

/** Renders a table of counts with a proportional bar in each row. */
function renderCountTable(table: DataTable | null): Markup {
  if (table === null) return NOTHING;
  const longest = Math.max(...table.rows.map((row) => numberOrZero(row[1])));
  const render = (row: readonly Cell[]): Markup => lengthBar(numberOrZero(row[1]), longest);
  return html`<div class="counted">
    ${tableMarkup(table, [{ heading: '', after: 1, render }])}
  </div>`;
}

/** Renders the footnote for the "New" column of the strategy table. */
function renderNewCoverageNote({ discovery }: CampaignSummary): Markup {
  if (Object.keys(discovery.paid).length === 0) return NOTHING;
  return html`<p class="note">
    New: the number of abstract states, coverage points, outcomes and failures that each strategy
    found first.
  </p>`;
}

/**
 * Renders the distribution of strategies, faults, operations and sizes among the generated cases.
 */
export function caseMixSection(campaign: CampaignSummary): Markup {
  const tables = campaignTables(campaign);
  const shown = ['faults', 'operations', 'strategies', 'replicas', 'features'];
  const sizes = ['clients', 'operations-a-case', 'faults-a-case'];
  return html`<h2>Generated cases</h2>
    <div class="columns">${shown.map((id) => renderCountTable(findTable(tables, id)))}</div>
    ${renderNewCoverageNote(campaign)}
    <details class="table">
      <summary>Case sizes</summary>
      <div class="columns">${sizes.map((id) => renderCountTable(findTable(tables, id)))}</div>
    </details>`;
}

/**
 * Returns a latency range in milliseconds that covers all tables, so that their charts share one
 * scale.
 */
function latencyScale(tables: readonly DataTable[]): readonly [min: number, max: number] {
  const all = tables.flatMap(({ rows }) => rows.flatMap((row) => row.slice(5, 9)));
  const latencies = all.filter((cell): cell is number => typeof cell === 'number' && cell > 0);
  return [Math.min(...latencies, 100), Math.max(...latencies, 10)];
}

function renderServiceTable(table: DataTable, min: number, max: number): Markup {
  const outcomes: ChartColumn = {
    heading: 'ok · fail · info',
    after: 4,
    render: ([, ok, fail, info]) =>
      shareBar([
        ['ok', numberOrZero(ok)],
        ['fail', numberOrZero(fail)],
        ['info', numberOrZero(info)],
      ]),
  };
  const latency: ChartColumn = {
    heading: `${formatDecimal(min)} to ${formatDecimal(max)} ms`,
    after: 9,
    render: (row) => {
      const quantiles = row.slice(5, 9).map((cell) => (typeof cell === 'number' ? cell : null));
      return quantileBand(quantiles, min, max);
    },
  };
  return tableMarkup(table, [outcomes, latency]);
}

/**
 * Renders throughput percentiles next to the mean, because throughput varies between cases,
 * especially during faults.
 */
function throughputMarkup(table: DataTable | null): Markup {
  if (table === null) return NOTHING;
  const max = Math.max(1, ...table.rows.map((row) => numberOrZero(row[4])));
  const render = (row: readonly Cell[]): Markup =>
    rangeBar(
      row.slice(2, 5).map((cell) => (typeof cell === 'number' ? cell : null)),
      max,
    );
  return html`<p class="note">
      Successful operations per second: the overall mean, followed by the 10th, 50th and 90th
      percentiles across the cases that spent at least half a second in that condition.
    </p>
    ${tableMarkup(table, [{ heading: `0 to ${formatDecimal(max)} per second`, after: 5, render }])}`;
}

function timeDetails(all: readonly DataTable[], min: number, max: number): Markup {
  const table = findTable(all, 'over-time');
  if (table === null) return NOTHING;
  return html`<details class="table over-time">
    <summary>${table.title}</summary>
    ${renderServiceTable(table, min, max)}
  </details>`;
}

/** Renders availability and latency by operation type and by active fault. */
export function serviceSection(campaign: CampaignSummary): Markup {
  const all = campaignTables(campaign);
  const tables = ['availability', 'latency'].flatMap((id) => findTable(all, id) ?? []);
  if (tables.length === 0) return NOTHING;
  const [min, max] = latencyScale(tables);
  const clock = campaign.host === 'live' ? 'real' : 'virtual';
  const explanation = html`<p class="note">
    An operation counts toward every fault type that was active when it was invoked. Latencies cover
    successful operations, in ${clock} milliseconds, and are accurate to 5 %. Each band shows the
    median, p90, p99 and maximum on a logarithmic scale.
  </p>`;
  return html`<h2>Availability and latency</h2>
    ${explanation}${tables.map((table) => renderServiceTable(table, min, max))}${throughputMarkup(findTable(all, 'throughput'))}${renderTimeCharts(campaign)}${timeDetails(all, min, max)}`;
}

function describeDiscovery(
  noun: string,
  { seen, once, lastNew, chance, likely }: Discovery,
): string {
  const last =
    lastNew === null
      ? ''
      : ` The last new ${noun} appeared in case ${lastNew.toLocaleString('en')}.`;
  const estimate =
    likely > seen ? `; the estimated total is at least ${likely.toLocaleString('en')}` : '';
  const next =
    chance === null
      ? ''
      : ` The probability that the next case reaches a new ${noun} is ${formatProbability(chance)}.`;
  const rare = once === 0 ? '' : `, ${once.toLocaleString('en')} in one case only`;
  return `${pluralize(seen, noun)} seen${rare}${estimate}.${last}${next}`;
}

/**
 * Renders charts of the states and coverage points discovered as the campaign progressed. Renders
 * nothing if the data is missing.
 */
export function discoverySection(campaign: CampaignSummary): Markup {
  const { discovery, counts, coverage, cases } = campaign;
  if (counts === undefined) return NOTHING;
  const marks = Object.keys(coverage.marks).flatMap(
    (mark) => counts.firstSeen[`mark:${mark}`] ?? [],
  );
  const states = Object.values(counts.states).map(([first]) => first);
  const charts = [
    { title: 'Cluster states', noun: 'state', firstCases: states, stats: discovery.states },
    { title: 'Coverage points', noun: 'mark', firstCases: marks, stats: discovery.marks },
  ].flatMap(({ title, noun, firstCases, stats }) => {
    if (stats === null || firstCases.length === 0) return [];
    const caption = describeDiscovery(noun === 'mark' ? 'coverage point' : noun, stats);
    const steps = discoveryCurveOf(firstCases);
    const until = Math.max(cases, stats.lastNew ?? 0);
    return [curveChart({ title, steps, cases: until, caption }, `seen-${noun}s`)];
  });
  if (charts.length === 0) return NOTHING;
  return html`<div class="charts">${charts}</div>
    <p class="note">
      A state summarizes the cluster: which replicas lead, lag, vote, are down or suspect disk
      damage, and which fault classes are active. The probability is the fraction of cases that
      reached something no other case did (leave-one-out Good–Turing estimate; Good 1953, Böhme
      2018).
    </p>`;
}

/**
 * A coverage point reached by fewer cases than this is highlighted, because another campaign could
 * miss it.
 */
const RARE_CASES = 5;

/** Renders the coverage points that were missed, and then the others, rarest first. */
export function coveragePointsSection(campaign: CampaignSummary): Markup {
  const table = findTable(campaignTables(campaign), 'marks');
  if (table === null) return NOTHING;
  const rare = table.rows.filter(([, cases]) => numberOrZero(cases) < RARE_CASES);
  const rareNote =
    rare.length === 0
      ? NOTHING
      : html`<p class="note rare">
          Reached by fewer than ${RARE_CASES} cases:
          ${rare.map(([mark]) => String(mark)).join(', ')}.
        </p>`;
  const missed = (campaign.marks ?? []).filter((mark) =>
    table.rows.every(([name]) => name !== mark),
  );
  const missedNote =
    missed.length === 0
      ? NOTHING
      : html`<p class="note rare">Not reached: ${missed.join(', ')}.</p>`;
  return html`${missedNote}${rareNote}
    <details class="table marks">
      <summary>${pluralize(table.rows.length, 'coverage point')} reached</summary>
      ${renderCountTable(table)}
    </details>`;
}
