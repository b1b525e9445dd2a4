// Text that the Markdown, JUnit and GitHub annotation outputs of a campaign share.

import { pluralize } from '../../base/numbers.ts';
import { summarizeVerdict } from '../../lab/narrative/summary.ts';
import type {
  CampaignFinding,
  CampaignSummary,
  CampaignTotals,
  ReportedFinding,
} from '../campaign/summary.ts';
import { sortFindings } from '../campaign/findings.ts';
import { describeStoppedStage, headlineEnding, subjectOf } from '../campaign/stages.ts';
import { describeCorpusResults } from '../sections/campaign.ts';
import { formatSummarySentence } from '../verdict.ts';
import { escapeInvisible } from '../view/format.ts';

/** A finding paired with its saved run. */
export interface FindingWithReport {
  readonly finding: CampaignFinding;
  /** The finding's index in the campaign, which determines its file names. */
  readonly index: number;
  /** The run that demonstrates the finding, or null if it was not saved. */
  readonly report: ReportedFinding | null;
}

export function formatCampaignHeadline(campaign: CampaignTotals): string {
  const stopped = describeStoppedStage(campaign);
  if (stopped !== null) return escapeInvisible(stopped);
  const { seed, findings } = campaign;
  const { system, host, cases, verdicts } = subjectOf(campaign);
  const findingCount =
    findings.length > 0
      ? pluralize(findings.length, 'finding')
      : verdicts.violation > 0
        ? pluralize(verdicts.violation, 'violation')
        : 'no findings';
  const unknown =
    verdicts.unknown === 0 ? '' : `, ${verdicts.unknown.toLocaleString('en')} unknown`;
  const corpus = campaign.corpus === undefined ? '' : `; ${describeCorpusResults(campaign)}`;
  const subject = `${escapeInvisible(system)}${host === null ? '' : ` over ${host}`}, seed ${String(seed)}`;
  return `${subject}: ${findingCount} in ${pluralize(cases, 'case')}${unknown}${corpus}${headlineEnding(campaign)}`;
}

/** Explains the cases that have no verdict, or returns null if there are none. */
export function describeUnknownCases({
  verdicts,
  unknowns,
  broken,
}: CampaignTotals): string | null {
  if (verdicts.unknown === 0) return null;
  const cause = unknowns?.[0]?.why ?? broken?.[0]?.message?.split('\n')[0];
  return `no verdict for ${pluralize(verdicts.unknown, 'case')}${cause === undefined ? '' : `: ${cause}`}`;
}

export function explainFinding({ finding, report }: FindingWithReport): string {
  return report === null
    ? escapeInvisible(finding.anomaly)
    : formatSummarySentence(summarizeVerdict(report.record));
}

export function pairFindingsWithReports(
  campaign: CampaignSummary,
  reports: readonly (ReportedFinding | null)[],
): FindingWithReport[] {
  return sortFindings(campaign.findings).map(({ finding, index }) => {
    return { finding, index, report: reports[index] ?? null };
  });
}
