// Renders the body of the page that compares two campaigns.

import { pluralize } from '../../base/numbers.ts';
import { commitFacts } from './campaign.ts';
import type { CampaignSummary } from '../campaign/summary.ts';
import type { Comparison } from '../campaign/comparison.ts';
import type { Cell, DataTable } from '../tables/data-table.ts';
import { tableMarkup } from '../tables/data-table.ts';
import { displayLabel } from '../tables/display-labels.ts';
import type { Markup } from '../markup.ts';
import { html, NOTHING } from '../markup.ts';
import { factList } from './run.ts';
import { escapeInvisible } from '../view/format.ts';

export interface ComparedCampaign {
  /** The campaign's directory, as given on the command line. */
  readonly name: string;
  readonly campaign: CampaignSummary;
}

export interface ComparePage {
  readonly first: ComparedCampaign;
  readonly second: ComparedCampaign;
  readonly comparison: Comparison;
  readonly version: string;
}

function sideMarkup(title: string, { name, campaign }: ComparedCampaign): Markup {
  const { system, host, seed, cases } = campaign;
  return html`<section>
    <h2>${title}</h2>
    ${factList([
      ['Directory', escapeInvisible(name)],
      ['System', escapeInvisible(system)],
      ['Host', escapeInvisible(host)],
      ['Seed', String(seed)],
      ...commitFacts(campaign),
      ['Cases', cases.toLocaleString('en')],
    ])}
  </section>`;
}

/**
 * Builds the page title from the two system names, or from the directories if both campaigns tested
 * the same system.
 */
export function formatComparisonTitle({
  first,
  second,
}: Pick<ComparePage, 'first' | 'second'>): string {
  const isSameSystem = first.campaign.system === second.campaign.system;
  const names = [first, second].map(({ name, campaign }) =>
    isSameSystem ? name : campaign.system,
  );
  const system = isSameSystem ? `${first.campaign.system}: ` : '';
  return `${escapeInvisible(system)}${names.map(escapeInvisible).join(' and ')} compared`;
}

const formatFindings = (total: number): string => pluralize(total, 'finding');

/** Returns a sentence that states which campaign failed and how many findings are new. */
function headlineOf({ first, second, comparison }: ComparePage): string {
  const { onlyFirst, onlySecond, both } = comparison.findings;
  const isSameSystem = first.campaign.system === second.campaign.system;
  const [firstName = '', secondName = ''] = [first, second].map(({ name, campaign }) =>
    escapeInvisible(isSameSystem ? name : campaign.system),
  );
  const before = onlyFirst.length + both.length;
  const after = onlySecond.length + both.length;
  if (before + after === 0) return `Neither ${firstName} nor ${secondName} fails.`;
  if (before === 0) return `Only ${secondName} fails, with ${formatFindings(after)}.`;
  if (after === 0) return `Only ${firstName} fails, with ${formatFindings(before)}.`;
  if (onlyFirst.length + onlySecond.length === 0)
    return `Both fail with the same ${after === 1 ? 'finding' : formatFindings(after)}.`;
  const newCount = `${String(onlySecond.length)} new`;
  const newSummary = onlySecond.length === 0 ? 'none new' : newCount;
  return `${secondName} has ${formatFindings(after)} (${newSummary}); ${firstName} has ${formatFindings(before)}.`;
}

/**
 * Returns true if the campaigns differ in this row. The row's label is followed by pairs of cells,
 * with one cell per campaign.
 */
const isChanged = (row: readonly Cell[]): boolean =>
  [1, 3, 5].some((column) => column + 1 < row.length && row[column] !== row[column + 1]);

/** Renders only the rows in which the campaigns differ. */
function changedMarkup(table: DataTable): Markup {
  const rows = table.rows.filter(isChanged);
  const identicalCount = table.rows.length - rows.length;
  if (rows.length === 0) return NOTHING;
  return html`<h2>${displayLabel(table.title)}</h2>
    ${tableMarkup({ ...table, rows })}
    ${identicalCount === 0 ? NOTHING : html`<p class="note">${pluralize(identicalCount, 'identical row')} not shown.</p>`}`;
}

/** Returns a warning if the campaigns used different settings, and an empty string otherwise. */
export function formatSettingsWarning({ asked: differingSettings }: Comparison): string {
  if (differingSettings.length === 0) return '';
  return `The campaigns used different settings: ${differingSettings.join(', ')}. This may account for some of the differences below.`;
}

/**
 * Describes how the campaigns differ in findings, coverage points and abstract states, one line per
 * difference.
 */
export function describeCampaignDifferences({ findings, marks, states }: Comparison): string[] {
  const describeNames = (prefix: string, names: readonly string[], noun: string): string[] =>
    names.length === 0
      ? []
      : [`${prefix} ${pluralize(names.length, noun)}: ${names.map(escapeInvisible).join(', ')}`];
  const stateLines =
    states === null
      ? []
      : [
          `${pluralize(states.both, 'state')} seen by both, ${states.onlyFirst.toLocaleString('en')} by the first only, ${states.onlySecond.toLocaleString('en')} by the second only`,
        ];
  return [
    ...describeNames('only the second has', findings.onlySecond, 'finding'),
    ...describeNames('only the first has', findings.onlyFirst, 'finding'),
    ...describeNames('only the first reached', marks.onlyFirst, 'coverage point'),
    ...describeNames('only the second reached', marks.onlySecond, 'coverage point'),
    ...stateLines,
  ];
}

export function compareSection(page: ComparePage): Markup {
  const { first, second, comparison } = page;
  const { onlySecond, onlyFirst, both } = comparison.findings;
  const kind = onlySecond.length > 0 ? 'violation' : 'linearizable';
  const sign = onlySecond.length > 0 ? '✗' : '✓';
  const badge =
    onlySecond.length > 0
      ? `${pluralize(onlySecond.length, 'new finding')}`
      : onlyFirst.length + both.length > 0
        ? 'no new findings'
        : 'no findings in either';
  const settingsWarning = formatSettingsWarning(comparison);
  const differences = describeCampaignDifferences(comparison).map((line) => html`<li>${line}</li>`);
  return html`<header class="verdict ${kind}">
      <p class="badge ${kind}"><span aria-hidden="true">${sign}</span> ${badge}</p>
      <h1>${headlineOf(page)}</h1>
      ${settingsWarning === '' ? NOTHING : html`<p class="meaning asked">${settingsWarning}</p>`}
    </header>
    ${
      differences.length === 0
        ? NOTHING
        : html`<h2>Differences</h2>
            <ul>
              ${differences}
            </ul>`
    }
    ${comparison.tables.map(changedMarkup)}
    <div class="sides">${sideMarkup('First', first)}${sideMarkup('Second', second)}</div>`;
}
