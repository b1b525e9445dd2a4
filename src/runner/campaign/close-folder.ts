// Writes the final files of a campaign: its result, the details of host errors, and its reports. A
// file that cannot be written or rendered does not affect the others.

import { join, resolve } from 'node:path';
import { formatScenario } from '../../builtin/formats.ts';
import type { OtherFailure } from '../../lab/campaign/findings/finding.ts';
import { campaignVerdict } from '../../lab/campaign/verdict.ts';
import type { CampaignCounters } from '../../schemas/counts.ts';
import { formatCounts } from '../../schemas/counts.ts';
import type { CampaignOutput } from '../../schemas/output.ts';
import { formatRun } from '../../schemas/run.ts';
import { withCommit } from '../commit.ts';
import { CliError } from '../errors.ts';
import { displayPath, writeText } from '../files.ts';
import { markdownWithChecksum } from '../own-output.ts';
import type { Workspace } from '../workspace.ts';
import { warnOfOmission } from '../workspace.ts';
import type { CampaignFolder } from './folder.ts';
import { hostErrorPath, scenarioPath } from './folder.ts';
import type { HostErrorGroup } from './host-errors.ts';
import { otherFailureFiles } from './other-failures.ts';
import {
  caseFileOf,
  COUNTS_FILE,
  EXAMPLE_FILE,
  HOST_ERRORS_FILE,
  JUNIT_FILE,
  REPORT_FILE,
  RERUN_FILE,
  RESULT_FILE,
  runPathOf,
  SUMMARY_FILE,
} from './layout.ts';
import { resultJsonOf } from './result-json.ts';
import { unknownFiles } from './unknown-cases.ts';
import { removeUnshrunk } from './unshrunk.ts';

/** The outcome of writing a campaign's final output files. */
export interface CloseFolderResult {
  /** GitHub Actions annotations to show on the commit or pull request. */
  readonly annotations: readonly string[];
  /** Display path of the report, or null if it could not be written. A stage has none. */
  readonly report: string | null;
  /** The first write error, or null if all writes succeeded. */
  readonly problem: CliError | null;
  /** Indexes of the findings whose scenario files could not be written. */
  readonly lost: readonly number[];
}

function hostErrorFiles(folder: string, groups: readonly HostErrorGroup[]): [string, string][] {
  if (groups.length === 0) return [];
  const entries = groups.map((group, index) => {
    return { ...group, scenario: caseFileOf('broken', hostErrorPath(folder, group, index)) };
  });
  return [
    [join(folder, HOST_ERRORS_FILE), `${JSON.stringify(entries, null, 2)}\n`],
    ...groups.map((group, index): [string, string] => {
      return [hostErrorPath(folder, group, index), formatScenario(group.scenario)];
    }),
  ];
}

export interface CampaignArtifacts {
  readonly campaign: CampaignOutput;
  readonly counts: CampaignCounters;
  readonly broken: readonly HostErrorGroup[];
  readonly others: readonly OtherFailure[];
  readonly rerunCommand: string;
}

/** Writes files, and continues after a failure. */
class FileWriter {
  /** The first write error, or null if all writes succeeded. */
  problem: CliError | null = null;
  readonly #io: Workspace;

  constructor(io: Workspace) {
    this.#io = io;
  }

  /** Returns whether the file was written. */
  async write(file: string, render: () => string | Promise<string>): Promise<boolean> {
    try {
      writeText(this.#io, file, await render());
      return true;
    } catch (error) {
      if (error instanceof CliError) this.problem ??= error;
      else warnOfOmission(this.#io, file, error);
      return false;
    }
  }
}

/** Returns the indexes of the findings whose scenario files could not be written. */
async function saveResults(
  io: Workspace,
  files: FileWriter,
  folder: CampaignFolder,
  { campaign, counts, broken, others, rerunCommand }: CampaignArtifacts,
): Promise<number[]> {
  const { path, findings, unsaved, example } = folder;
  const unsavedFindings = findings.flatMap((finding, index) => {
    return unsaved.has(index) ? [{ finding, index, file: scenarioPath(folder, index) }] : [];
  });
  for (const unknown of folder.unknowns) {
    if (!folder.unsavedUnknowns.has(unknown.case)) continue;
    const { scenario, run } = unknownFiles(path, unknown.case);
    await files.write(scenario, () => formatScenario(unknown.scenario));
    await files.write(run, () => formatRun(withCommit(io, unknown.record)));
  }
  const lost: number[] = [];
  for (const { finding, index, file } of unsavedFindings) {
    if (!(await files.write(file, () => formatScenario(finding.scenario)))) lost.push(index);
  }
  await files.write(
    join(path, RESULT_FILE),
    () => `${JSON.stringify(resultJsonOf(campaign), null, 2)}\n`,
  );
  await files.write(join(path, COUNTS_FILE), () => formatCounts(counts));
  await files.write(join(path, RERUN_FILE), () => `${rerunCommand}\n`);
  const extraFiles = [...hostErrorFiles(path, broken), ...otherFailureFiles(path, others)];
  for (const [file, text] of extraFiles) await files.write(file, () => text);
  for (const { finding, index, file } of unsavedFindings) {
    const render = (): string => formatRun(withCommit(io, finding.record));
    const isWritten = await files.write(runPathOf(path, file), render);
    if (isWritten && !lost.includes(index)) unsaved.delete(index);
  }
  if (example && campaignVerdict(campaign) !== 'violation')
    await files.write(join(path, EXAMPLE_FILE), () => formatRun(example));
  // An interrupt may have kept a case that was announced as a failure from being counted.
  const mayBeOnlyCopy = campaign.ended?.kind === 'interrupt' && campaign.findings.length === 0;
  if (files.problem === null && lost.length === 0 && !mayBeOnlyCopy) removeUnshrunk(io, folder);
  return lost;
}

async function writeReports(
  io: Workspace,
  files: FileWriter,
  { path, systemGiven, findings, example }: CampaignFolder,
  { campaign, counts, rerunCommand }: CampaignArtifacts,
): Promise<Pick<CloseFolderResult, 'report' | 'annotations'>> {
  // Import the report modules lazily so that they do not delay the first case.
  const { formatGitHubAnnotations, formatJUnit, formatCampaignMarkdown } =
    await import('../../report/report.ts');
  const { buildReportData, renderCampaignPage, renderReport } = await import('./page.ts');
  const records = findings.map(({ record }) => withCommit(io, record));
  const page = { campaign, counts, records, example, rerunCommand, systemGiven };
  const data = buildReportData(io, page);
  await files.write(join(path, SUMMARY_FILE), async () =>
    markdownWithChecksum(await renderReport(io, SUMMARY_FILE, data, formatCampaignMarkdown)),
  );
  await files.write(join(path, JUNIT_FILE), () => renderReport(io, JUNIT_FILE, data, formatJUnit));
  const report = join(path, REPORT_FILE);
  const isWritten = await files.write(report, () => renderCampaignPage(io, page, data));
  const what = 'the annotations';
  const annotations = await renderReport(io, what, data, formatGitHubAnnotations).catch(
    (error: unknown) => {
      warnOfOmission(io, what, error);
      return [];
    },
  );
  return { report: isWritten ? displayPath(io, resolve(io.cwd, report)) : null, annotations };
}

/**
 * Writes the campaign's final output files. Small files come first, so that on a nearly full disk
 * replayable scenarios take priority over reports, which can be regenerated.
 */
export async function closeFolder(
  io: Workspace,
  folder: CampaignFolder,
  artifacts: CampaignArtifacts,
): Promise<CloseFolderResult> {
  const files = new FileWriter(io);
  const lost = await saveResults(io, files, folder, artifacts);
  const reports = folder.parent
    ? { report: null, annotations: [] }
    : await writeReports(io, files, folder, artifacts);
  return { ...reports, problem: files.problem, lost };
}
