// Converts a campaign and its findings to report data and renders the HTML report.

import { join } from 'node:path';
import { campaignVerdict } from '../../lab/campaign/verdict.ts';
import type { RunRecord } from '../../lab/run/record.ts';
import type { CampaignSummary, ReportedFinding } from '../../report/report.ts';
import { renderCampaignReport } from '../../report/report.ts';
import { EXAMPLE_FILE, REPORT_FILE } from './layout.ts';
import type { CampaignCounters } from '../../schemas/counts.ts';
import type { FindingOutput, CampaignOutput } from '../../schemas/output.ts';
import { formatReplayCommand } from '../replay-command.ts';
import { withPlugin } from '../../builtin/reports.ts';
import { findingReport, replayCommandForRun } from '../report-parts.ts';
import type { Workspace } from '../workspace.ts';
import { warnOfOmission } from '../workspace.ts';
import { listNodeFiles } from './node-files.ts';
import { formatRetryCommand } from './unknown-cases.ts';
import { VERSION } from '../version.ts';
import { findSystem } from '../../builtin/systems.ts';
import { withoutSecrets } from '../../lab/run/secrets.ts';

export interface CampaignPage {
  readonly campaign: CampaignOutput;
  /** The campaign's raw statistics. Null if their file is missing. */
  readonly counts: CampaignCounters | null;
  /**
   * One run record per finding, in the same order. An entry is null if the record's file is
   * missing.
   */
  readonly records: readonly (RunRecord | null)[];
  /** A run that passed. Default: none. */
  readonly example?: RunRecord | undefined;
  /** The command that reruns the campaign. */
  readonly rerunCommand: string;
  /** The `--system` argument as the user typed it. */
  readonly systemGiven: string;
}

/**
 * Converts the result of replaying a finding over ZeroMQ to report data. Null means that the replay
 * gave no result, so the entry is omitted.
 */
function toConfirmations({
  zeromq,
  live,
}: FindingOutput['confirmed']): Record<string, boolean | null> {
  return { ...(zeromq === null ? {} : { zeromq }), ...(live === undefined ? {} : { live }) };
}

export interface CampaignReportData {
  readonly campaign: CampaignSummary;
  readonly findings: readonly (ReportedFinding | null)[];
  /** A run that passed. Absent if the campaign failed. */
  readonly example?: ReportedFinding | undefined;
}

function exampleOf(
  io: Workspace,
  { campaign, example, systemGiven }: CampaignPage,
): ReportedFinding | undefined {
  // A resumed campaign may have failed after an earlier part saved its passing run.
  if (example === undefined || campaignVerdict(campaign) === 'violation') return undefined;
  const path = join(campaign.out, EXAMPLE_FILE);
  const command = replayCommandForRun(io, path, example, systemGiven, undefined);
  return { record: withPlugin(example), extra: { command, version: VERSION } };
}

/** Builds the campaign data that all report formats share. */
export function buildReportData(io: Workspace, page: CampaignPage): CampaignReportData {
  const { campaign, counts, records, systemGiven } = page;
  const findings = records.map((record, index) => {
    const scenario = campaign.findings[index]?.scenario ?? '';
    if (record === null) return null;
    const found = findingReport(io, record, scenario, systemGiven);
    const report = { ...found, extra: { ...found.extra, nodeFiles: listNodeFiles(io, scenario) } };
    if (campaign.findings[index]?.rate === undefined) return report;
    const { system, host } = record;
    const command = formatReplayCommand(io, scenario, { system, host, isFlaky: true }, systemGiven);
    return { ...report, extra: { ...report.extra, command } };
  });
  const confirmed = campaign.findings.map((finding) => {
    return { ...finding, confirmed: toConfirmations(finding.confirmed) };
  });
  const countsField = counts === null ? {} : { counts: withoutSecrets(counts) };
  const unknowns = (campaign.unknowns ?? []).map((unknown) => ({
    ...unknown,
    command: formatRetryCommand(io, unknown, campaign, systemGiven),
    nodeFiles: listNodeFiles(io, unknown.scenario),
  }));
  const marks = findSystem(campaign.system)?.marks;
  return {
    campaign: { ...campaign, ...countsField, marks, unknowns, findings: confirmed },
    findings,
    example: exampleOf(io, page),
  };
}

type Runs = readonly (ReportedFinding | null)[];

/**
 * Renders one format of the report, which warnings call `name`. A run that makes `render` throw is
 * left out, and its finding stays. Rejects if the format fails even without any run.
 */
export async function renderReport<Output>(
  io: Workspace,
  name: string,
  { campaign, findings, example }: CampaignReportData,
  render: (
    campaign: CampaignSummary,
    findings: Runs,
    example?: ReportedFinding,
  ) => Output | Promise<Output>,
): Promise<Output> {
  const renderWith = async (runs: Runs): Promise<Output> =>
    render(campaign, runs.slice(0, -1), runs.at(-1) ?? undefined);
  const runs = [...findings, example ?? null];
  try {
    return await renderWith(runs);
  } catch {
    const kept: (ReportedFinding | null)[] = runs.map(() => null);
    let output = await renderWith(kept);
    for (const [index, run] of runs.entries()) {
      if (run === null) continue;
      kept[index] = run;
      try {
        output = await renderWith(kept);
      } catch (error) {
        kept[index] = null;
        const subject = campaign.findings[index]?.scenario ?? 'the passing case';
        warnOfOmission(io, `the run of ${subject} from ${name}`, error);
      }
    }
    return output;
  }
}

export function renderCampaignPage(
  io: Workspace,
  page: CampaignPage,
  data: CampaignReportData = buildReportData(io, page),
): Promise<string> {
  const extra = { command: page.rerunCommand, version: VERSION };
  return renderReport(io, REPORT_FILE, data, (campaign, findings, example) =>
    renderCampaignReport(campaign, findings, extra, example),
  );
}
