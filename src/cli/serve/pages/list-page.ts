// Renders the campaign list and its filter form.

import { pluralize } from '../../../base/numbers.ts';
import type { Markup } from '../../../report/markup.ts';
import { html, NOTHING } from '../../../report/markup.ts';
import { escapeInvisible } from '../../../report/view/format.ts';
import type { Campaign } from '../campaigns.ts';
import type { Page } from './layout.ts';
import { badge, campaignUrl, formatTimeLeft, progressBar, renderTime } from './components.ts';
import type { Summary } from './summary.ts';
import { KIND_NAMES, KINDS, summaryOf } from './summary.ts';

/** The list's filter criteria. An empty string matches every campaign. */
export interface Filter {
  /**
   * Space-separated search terms. Each term must appear in the campaign's name, system or findings.
   */
  readonly text: string;
  readonly verdict: string;
  readonly system: string;
}

type Row = readonly [Campaign, Summary];

function matches([campaign, summary]: Row, { text, verdict, system }: Filter): boolean {
  const { about, findings, kind, tone } = summary;
  const findingNames = findings.map(({ signature, anomaly }) => `${signature} ${anomaly}`);
  const searchText = [campaign.name, about, ...findingNames].join(' ').toLowerCase();
  const terms = text.toLowerCase().split(/\s+/);
  return (
    terms.every((term) => searchText.includes(term)) &&
    (verdict === '' || kind === verdict || tone === verdict) &&
    (system === '' || summary.system === system)
  );
}

/** Renders the checkbox that selects a campaign for comparison. */
function compareCheckbox({ name, status }: Campaign): Markup {
  if (status.kind !== 'ended') return NOTHING;
  return html`<input
    type="checkbox"
    form="compare"
    name="name"
    value="${name}"
    id="pick-${name}"
    aria-label="Compare ${escapeInvisible(name)}"
  />`;
}

/** The form that submits the selected campaigns for comparison. */
const COMPARE_FORM = html`<form class="actions" id="compare" method="get" action="/compare">
  <button type="submit">Compare two</button>
  <span class="note">selected campaigns</span>
</form>`;

function rowOf([campaign, summary]: Row, canCompare: boolean): Markup {
  const { name, status, at } = campaign;
  const isRunning = status.kind === 'running';
  return html`<li class="campaign" id="campaign-${name}">
    <div class="state">${canCompare ? compareCheckbox(campaign) : NOTHING}${badge(summary)}</div>
    <div class="name">
      <h2><a id="open-${name}" href="${campaignUrl(name)}">${escapeInvisible(name)}</a></h2>
      <p class="what">${summary.about}</p>
    </div>
    <p class="numbers">${summary.cases}</p>
    <p class="when">${isRunning ? formatTimeLeft(status.live) : renderTime(at)}</p>
    ${isRunning ? progressBar(status.live) : NOTHING}
  </li>`;
}

function options(values: readonly (readonly [string, string])[], selected: string): Markup[] {
  return values.map(
    ([value, name]) =>
      html`<option value="${value}" ${value === selected ? { html: 'selected' } : NOTHING}>
        ${name}
      </option>`,
  );
}

function filterForm(rows: readonly Row[], filter: Filter): Markup {
  const systems = [...new Set(rows.map(([, { system }]) => system))]
    .filter((system) => system !== '')
    .sort((left, right) => (left < right ? -1 : 1));
  const verdicts = KINDS.map((kind) => [kind, KIND_NAMES[kind]] as const);
  const systemOptions = systems.map((system) => [system, escapeInvisible(system)] as const);
  return html`<form
    class="filter-campaigns"
    id="filter"
    method="get"
    action="/"
    role="search"
    data-stays
  >
    <label class="wide"
      >Filter <input type="search" name="text" value="${filter.text}" autocomplete="off"
    /></label>
    <label
      >Verdict
      <select name="verdict">
        ${options([['', 'all'], ...verdicts], filter.verdict)}
      </select></label
    >
    <label
      >System
      <select name="system">
        ${options([['', 'all'], ...systemOptions], filter.system)}
      </select></label
    >
    <button type="submit">Filter</button>
  </form>`;
}

/**
 * Renders the live-updated content of the list page. Each top-level element needs an ID for DOM
 * patching.
 */
export function listBody(campaigns: readonly Campaign[], folder: string, filter: Filter): Markup {
  const rows = campaigns.map((campaign) => [campaign, summaryOf(campaign)] as const);
  const visibleRows = rows.filter((row) => matches(row, filter));
  const canCompare = visibleRows.filter(([{ status }]) => status.kind === 'ended').length > 1;
  const running = rows.filter(([, { kind }]) => kind === 'running').length;
  const prefix = visibleRows.length === rows.length ? '' : `${String(visibleRows.length)} of `;
  const count = `${prefix}${pluralize(rows.length, 'campaign')}${running === 0 ? '' : `, ${String(running)} running`}`;
  const emptyNotice =
    rows.length === 0
      ? html`<p class="none" id="none">
          This directory has no campaigns yet. Start one with <code>linlab run</code>.
        </p>`
      : html`<p class="none" id="none">No campaigns match the filter.</p>`;
  return html`<h1 id="title">Campaigns</h1>
    <p class="note" id="count" role="status">${count} in <code>${escapeInvisible(folder)}</code></p>
    ${rows.length === 0 ? NOTHING : filterForm(rows, filter)}
    <ul class="campaigns" id="campaigns" data-keyed>
      ${visibleRows.map((row) => rowOf(row, canCompare))}
    </ul>
    ${canCompare ? COMPARE_FORM : NOTHING} ${visibleRows.length === 0 ? emptyNotice : NOTHING}`;
}

export function listPage(campaigns: readonly Campaign[], folder: string, filter: Filter): Page {
  const body = listBody(campaigns, folder, filter);
  return { title: 'Campaigns', breadcrumbs: [], body, live: '/events' };
}
