// The entry point for reports. Renders a run or a campaign as a single HTML file that works
// offline.

import type { CampaignSummary, ReportedFinding } from './campaign/summary.ts';
import { campaignSection } from './sections/campaign.ts';
import type { ComparePage } from './sections/compare.ts';
import { formatComparisonTitle, compareSection } from './sections/compare.ts';
import { renderDocument } from './document.ts';
import { html } from './markup.ts';
import type { RunReportOptions } from './sections/run.ts';
import { runSection } from './sections/run.ts';
import { escapeInvisible } from './view/format.ts';
import type { MutationPage } from './sections/mutation.ts';
import { mutationSection } from './sections/mutation.ts';
import type { ReportedRun } from './plugin.ts';
import { verdictLabel } from '../lab/run/check-run.ts';

export { describeStatus } from './sections/corpus.ts';
export type { ComparedCampaign } from './sections/compare.ts';
export { formatSettingsWarning, describeCampaignDifferences } from './sections/compare.ts';
export type { ComparableCampaign, Comparison } from './campaign/comparison.ts';
export { compareCampaigns } from './campaign/comparison.ts';
export { describeFailingCases, sortFindings } from './campaign/findings.ts';
export type { IndexedFinding } from './campaign/findings.ts';
export { campaignTables } from './campaign/tables.ts';
export type { DataTable } from './tables/data-table.ts';
export { displayLabel, qualifyColumns, withDisplayLabels } from './tables/display-labels.ts';
export { commitFacts, findingId } from './sections/campaign.ts';
export { describeAnomaly } from './verdict.ts';
export { describeStopReason } from './campaign/stop-reason.ts';
export { runTables } from './tables/run-tables.ts';
export { renderRunSvg } from './svg/run-svg.ts';
export { formatGitHubAnnotations } from './outputs/annotations.ts';
export { formatJUnit } from './outputs/junit.ts';
export { formatCampaignMarkdown } from './outputs/markdown.ts';
export { mutationTable } from './sections/mutation.ts';
export type { CampaignSummary, FindingReport, ReportedFinding } from './campaign/summary.ts';
export type { RunReportOptions } from './sections/run.ts';

/** Renders the report of one run as an HTML document. */
export async function renderRunReport(
  record: ReportedRun,
  extra: RunReportOptions,
): Promise<string> {
  const { markup } = runSection(record, extra, 0);
  const title = `${verdictLabel(record.judgement.verdict, record.property)}: ${escapeInvisible(record.system)}`;
  return renderDocument(title, html`<main>${markup}</main>`);
}

/** Renders the comparison of two campaigns as an HTML document. */
export async function renderComparison(page: ComparePage): Promise<string> {
  return renderDocument(formatComparisonTitle(page), html`<main>${compareSection(page)}</main>`);
}

/** Renders the results of the mutation benchmark (`linlab mutants`) as an HTML document. */
export async function renderMutationReport(page: MutationPage): Promise<string> {
  return renderDocument('mutation benchmark', html`<main>${mutationSection(page)}</main>`);
}

/** Renders the report of a campaign. `findings[i]` holds the run of `campaign.findings[i]`. */
export async function renderCampaignReport(
  campaign: CampaignSummary,
  findings: readonly (ReportedFinding | null)[],
  extra: Pick<RunReportOptions, 'command' | 'version'>,
  example?: ReportedFinding,
): Promise<string> {
  const title = `campaign: ${escapeInvisible(campaign.system)}`;
  return renderDocument(
    title,
    html`<main>${campaignSection(campaign, findings, extra, example)}</main>`,
  );
}
export { describeMeasurements } from './measurements.ts';
