// Converts a campaign and its findings to report data and renders the HTML report.

import { join } from 'node:path';
import type { RunRecord } from '../../lab/run/record.ts';
import type { CampaignSummary, ReportedFinding } from '../../report/report.ts';
import { renderCampaignReport } from '../../report/report.ts';
import { EXAMPLE_FILE } from './run-path.ts';
import type { CampaignCounters } from '../../schemas/counts.ts';
import type { FindingOutput, CampaignOutput } from '../../schemas/output.ts';
import { formatReplayCommand } from '../replay-command.ts';
import { withPlugin } from '../../builtin/reports.ts';
import { findingReport, replayCommandForRun } from '../report-parts.ts';
import type { Workspace } from '../workspace.ts';
import { listNodeFiles } from './node-files.ts';
import { formatRetryCommand } from './unknown-cases.ts';
import { VERSION } from '../version.ts';
import { findSystem } from '../../builtin/systems.ts';

export interface CampaignPage {
  readonly campaign: CampaignOutput;
  /** The campaign's raw statistics. Null if an older version ran the campaign. */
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
  const countsField = counts === null ? {} : { counts };
  const unknowns = (campaign.unknowns ?? []).map((unknown) => ({
    ...unknown,
    command: formatRetryCommand(io, unknown, campaign, systemGiven),
    nodeFiles: listNodeFiles(io, unknown.scenario),
  }));
  const marks = findSystem(campaign.system)?.marks;
  return {
    campaign: { ...campaign, ...countsField, marks, unknowns, findings: confirmed },
    findings,
  };
}

export async function renderCampaignPage(io: Workspace, page: CampaignPage): Promise<string> {
  const { campaign, findings } = buildReportData(io, page);
  const path = join(page.campaign.out, EXAMPLE_FILE);
  // A resumed campaign may have failed after an earlier part saved its passing run.
  const passed = page.campaign.verdicts.violation === 0 ? page.example : undefined;
  const example = passed && {
    record: withPlugin(passed),
    extra: {
      command: replayCommandForRun(io, path, passed, page.systemGiven, undefined),
      version: VERSION,
    },
  };
  return renderCampaignReport(
    campaign,
    findings,
    { command: page.rerunCommand, version: VERSION },
    example,
  );
}
