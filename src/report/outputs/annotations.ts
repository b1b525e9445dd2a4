// Formats findings as GitHub Actions workflow commands, which GitHub displays as annotations.

import {
  corpusResultsWith,
  campaignVerdict,
  describePartialPass,
} from '../../lab/campaign/verdict.ts';
import { totalsOf } from '../../lab/campaign/whole-campaign.ts';
import type { CampaignSummary, ReportedFinding } from '../campaign/summary.ts';
import { escapeInvisible } from '../view/format.ts';
import {
  describeUnknownCases,
  explainFinding,
  formatCampaignHeadline,
  pairFindingsWithReports,
} from './campaign-text.ts';
import { describeGaps } from '../../lab/campaign/inconclusive.ts';
import { formatScreen } from './screen.ts';

/** Escapes the characters that have a special meaning in a workflow command. */
function escapeMessage(text: string): string {
  return text.replaceAll('%', '%25').replaceAll('\r', '%0D').replaceAll('\n', '%0A');
}

function escapeProperty(text: string): string {
  return escapeMessage(text).replaceAll(':', '%3A').replaceAll(',', '%2C');
}

/**
 * Returns an error for each finding, each failed corpus scenario and each reason why the campaign is
 * undecided. Missing evidence that the user has accepted is a warning.
 */
export function formatGitHubAnnotations(
  campaign: CampaignSummary,
  reports: readonly (ReportedFinding | null)[],
): string[] {
  const errors = pairFindingsWithReports(campaign, reports).map((entry) => {
    const { system = campaign.system, anomaly } = entry.finding;
    const title = escapeProperty(escapeInvisible(`${system}: ${anomaly}`));
    const { report } = entry;
    const lines =
      report === null
        ? [explainFinding(entry)]
        : formatScreen(report.record, {
            commands: [['replay', report.extra.command]],
          });
    return `::error title=${title}::${escapeMessage(lines.map(escapeInvisible).join('\n'))}`;
  });
  const verdict = campaignVerdict(campaign);
  const totals = { ...campaign, ...totalsOf(campaign) };
  const stages = verdict === 'unknown' ? [campaign, ...(campaign.deployed ?? [])] : [];
  const gaps = [
    ...describeGaps(totals).map((reason) => `inconclusive: ${reason}`),
    ...stages.flatMap((stage) => describeUnknownCases(stage) ?? []),
  ].map((text) => {
    const title = escapeProperty(formatCampaignHeadline(campaign));
    return `::${verdict === 'unknown' ? 'error' : 'warning'} title=${title}::${escapeMessage(escapeInvisible(text))}`;
  });
  const corpusErrors = corpusResultsWith('violation', campaign).map(({ scenario, signature }) => {
    const title = escapeProperty(escapeInvisible(`${campaign.system}: ${signature ?? ''}`));
    return `::error title=${title}::${escapeMessage(escapeInvisible(`${scenario} fails again`))}`;
  });
  const lines = [...corpusErrors, ...errors, ...gaps];
  const level = verdict === 'linearizable' ? describePartialPass(campaign) && 'notice' : 'error';
  if (level === null || lines.some((line) => line.startsWith(`::${level}`))) return lines;
  return [`::${level}::${escapeMessage(formatCampaignHeadline(campaign))}`, ...lines];
}
