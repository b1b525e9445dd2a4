// Renders the plan of a campaign as a table, with one row for each point or dependency.

import type { PlanRow } from '../../lab/plan/coverage.ts';
import { describePlanShare } from '../../lab/plan/coverage.ts';
import type { CampaignSummary } from './summary.ts';
import { tableMarkup } from '../tables/data-table.ts';
import type { Markup } from '../markup.ts';
import { html, NOTHING } from '../markup.ts';

function listFaults(rows: readonly PlanRow[], countOf: (row: PlanRow) => number): string {
  const names = rows
    .filter((row) => countOf(row) > 0)
    .map((row) => (countOf(row) > 1 ? `${row.fault} ×${String(countOf(row))}` : row.fault));
  return names.join(', ') || '–';
}

export function planSection({ evidence }: CampaignSummary): Markup {
  const plan = evidence?.plan;
  if (plan === undefined) return NOTHING;
  const rows = [...new Set(plan.rows.map(({ place }) => place))].map((place) => {
    const own = plan.rows.filter((row) => row.place === place);
    return [
      place,
      listFaults(own, ({ run, missed }) => run - missed),
      listFaults(own, ({ planned, run }) => planned - run),
      listFaults(own, ({ missed }) => missed),
    ];
  });
  const columns = ['Place', 'Tried', 'Not run', 'Point not reached'];
  return html`<h2>Plan</h2>
    <p class="note">In this campaign, ${describePlanShare(plan)}.</p>
    ${tableMarkup({ id: 'plan', title: 'Plan', columns, rows })}`;
}
