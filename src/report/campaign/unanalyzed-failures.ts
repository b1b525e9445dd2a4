// Lists the failures that a campaign detected but did not shrink or analyze.

import type { CampaignSummary } from './summary.ts';
import type { Markup } from '../markup.ts';
import { html, NOTHING } from '../markup.ts';
import { escapeInvisible } from '../view/format.ts';

export function unanalyzedFailuresSection({ others = [] }: CampaignSummary): Markup {
  if (others.length === 0) return NOTHING;
  const items = others.map(
    ({ signature, case: index, scenario }) =>
      html`<li>
        ${escapeInvisible(signature)}, in case ${index.toLocaleString('en')}:
        ${escapeInvisible(scenario)}
      </li>`,
  );
  return html`<h2>Other failures (not analyzed)</h2>
    <ul>
      ${items}
    </ul>`;
}
