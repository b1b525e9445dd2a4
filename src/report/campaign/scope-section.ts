// Renders the evidence, the gaps and the further stages of a campaign.

import { describeEvidence } from '../../lab/campaign/statistics/evidence.ts';
import { describeGaps } from '../../lab/campaign/inconclusive.ts';
import { describeExits, describeUncovered } from '../../lab/campaign/statistics/reach.ts';
import type { CampaignSummary, StageSummary } from './summary.ts';
import type { Markup } from '../markup.ts';
import { html, NOTHING, withCode } from '../markup.ts';
import { commandBox } from '../sections/run.ts';
import { asSentence } from '../verdict.ts';
import { escapeInvisible } from '../view/format.ts';
import { describeScope } from './scope.ts';
import { describePassedCases, describeStage, stageNotes } from './stages.ts';

const note = (text: string): Markup => html`<p class="note">${withCode(asSentence(text))}</p>`;

function renderEvidence(campaign: CampaignSummary): Markup {
  const { evidence, verdicts } = campaign;
  const items = describeGaps(campaign).map((gap) => html`<li>${escapeInvisible(gap)}</li>`);
  if (items.length === 0) {
    if (evidence === undefined || verdicts.violation > 0) return NOTHING;
    const exits = describeExits(evidence.reach).map(
      (exit) => html`<p class="note">${escapeInvisible(exit)}</p>`,
    );
    const uncovered = describeUncovered(evidence).map(
      (item) => html`<p class="note">Not covered: ${escapeInvisible(item)}.</p>`,
    );
    return html`<p class="note">Evidence: ${describeEvidence(evidence)}.</p>
      ${exits} ${uncovered}`;
  }
  return html`<p class="note">This campaign is inconclusive:</p>
    <ul>
      ${items}
    </ul>`;
}

const stageBlock = (title: string, body: Markup): Markup =>
  html`<div class="campaign-stage">
    <h3>${escapeInvisible(title)}</h3>
    ${body}
  </div>`;

const renderStage = (stage: StageSummary): Markup =>
  stageBlock(describeStage(stage), html`${stageNotes(stage).map(note)}${commandBox(stage.rerun)}`);

export function scopeSection(campaign: CampaignSummary): Markup {
  const { deployed = [] } = campaign;
  const scope = describeScope(campaign).map(([label, text]) => note(`${label}: ${text}`));
  const own = html`${renderEvidence(campaign)}${scope}`;
  if (deployed.length === 0) return own;
  return html`<h2>Stages</h2>
    ${stageBlock(describePassedCases(campaign), own)}${deployed.map(renderStage)}`;
}
