// Writes a campaign's output directory, which contains campaign.json, report.html, summary.md,
// junit.xml and the details of host errors. It also holds a scenario and a run record for each
// finding, and for the first few cases that the checker could not decide. Findings are written
// immediately, so they survive an interrupt or a crash of linlab.

import { existsSync, rmSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { pluralize } from '../../base/numbers.ts';
import type { CampaignResult } from '../../lab/campaign/campaign.ts';
import type { Coverage } from '../../lab/campaign/coverage.ts';
import { EMPTY_SUM, EMPTY_GUARANTEE_COUNTS } from '../../lab/campaign/batch.ts';
import { totalOf } from '../../lab/campaign/counts.ts';
import { summarizeCounts } from '../../lab/campaign/summary.ts';
import type { Finding, OtherFailure } from '../../lab/campaign/finding.ts';
import type { UnknownCase } from '../../lab/campaign/unknown.ts';
import { isLinearizabilityOnly } from '../../lab/scenario/guarantee.ts';
import { formatScenario } from '../../builtin/formats.ts';
import { shrunkSize } from '../../lab/scenario/size.ts';
import type { HostErrorOutput, CampaignOutput, FindingOutput } from '../../schemas/output.ts';
import type { CampaignCounters } from '../../schemas/counts.ts';
import { formatCounts, parseCounts } from '../../schemas/counts.ts';
import { parseCampaign } from '../../schemas/output.ts';
import { formatRun } from '../../schemas/run.ts';
import { CliError } from '../errors.ts';
import type { Workspace } from '../workspace.ts';
import { warn } from '../workspace.ts';
import type { HostErrorGroup } from './host-errors.ts';
import { groupHostErrors } from './host-errors.ts';
import { makeFolder, numberedName, readText, displayPath, writeText } from '../files.ts';
import { withCommit } from '../commit.ts';
import { detectFileKind } from '../load/load-file.ts';
import { nodeFolderOf, saveNodeFiles } from './node-files.ts';
import { otherFailureFiles, otherFailureOutputs, otherFailurePath } from './other-failures.ts';
import { keepPreviousFindings } from './previous.ts';
import { saveUnknown, unknownFiles, unknownOutputs } from './unknown-cases.ts';
import type { UnshrunkFiles } from './unshrunk.ts';
import { removeUnshrunk } from './unshrunk.ts';
import type { RunRecord } from '../../lab/run/record.ts';
import { EXAMPLE_FILE, runPathOf } from './run-path.ts';

export interface CampaignFolder extends UnshrunkFiles {
  /** The directory path as the user typed it. */
  readonly path: string;
  /** The `--system` argument as the user typed it. */
  readonly systemGiven: string;
  /** The git commits at which the campaign's cases ran. Empty outside a repository. */
  readonly commits: readonly string[];
  readonly findings: Finding[];
  /** Indexes of the findings whose files could not be written yet. */
  readonly unsaved: Set<number>;
  /** Cases that the checker could not decide. */
  readonly unknowns: UnknownCase[];
  /** Case numbers of the `unknowns` whose files could not be written yet. */
  readonly unsavedUnknowns: Set<number>;
  /** The measurements of the last run that had any. */
  measurements?: Readonly<Record<string, number>>;
  /** A run that passed, with a fault if an early case had one. */
  example?: RunRecord;
}

/** The file that describes the cases in which the host (the test environment) failed. */
const HOST_ERRORS_FILE = 'broken.json';

/** The checkpoint file of an unfinished campaign. */
export const PROGRESS_FILE = 'progress.json';

/**
 * The file with the campaign's raw statistics, which are needed to merge shards and render the
 * report.
 */
const COUNTS_FILE = 'counts.json';

/**
 * Reads a campaign's statistics. Returns null if the file is missing; older versions did not write
 * it.
 */
export async function readCampaignCounts(
  io: Workspace,
  folder: string,
): Promise<CampaignCounters | null> {
  const text = await readIfExists(io, folder, COUNTS_FILE);
  return text === null ? null : parseCounts(text, join(folder, COUNTS_FILE));
}

export const EMPTY_CAMPAIGN_COUNTS: CampaignCounters = EMPTY_SUM;

/** The settings needed to prepare a new campaign's output directory. */
export interface FolderOptions {
  readonly path: string;
  readonly system: string;
  readonly seed: number;
  /** The `--system` argument as the user typed it. */
  readonly systemGiven: string;
  /** The git commits at which the campaign's cases ran. Empty outside a repository. */
  readonly commits: readonly string[];
}

async function readIfExists(io: Workspace, folder: string, name: string): Promise<string | null> {
  const path = join(folder, name);
  return existsSync(resolve(io.cwd, path)) ? readText(io, path) : null;
}

/**
 * Reads the previous campaign in `folder`, if any. Throws CliError if a new campaign would
 * overwrite files that linlab did not create.
 */
async function readPreviousCampaign(io: Workspace, folder: string): Promise<CampaignOutput | null> {
  const rejectOverwrite = (name: string): never => {
    const path = join(folder, name);
    const text = `${path} was not created by linlab and would be overwritten. Move the file, or choose another directory with --out.`;
    throw new CliError('arguments', text, '--out');
  };
  const summary = await readIfExists(io, folder, 'campaign.json');
  if (summary === null) {
    const report = await readIfExists(io, folder, 'report.html');
    return report === null || report.includes('content="linlab"')
      ? null
      : rejectOverwrite('report.html');
  }
  if (detectFileKind(summary) !== 'campaign') return rejectOverwrite('campaign.json');
  try {
    return parseCampaign(summary, join(folder, 'campaign.json'));
  } catch {
    return null;
  }
}

/** Opens a campaign's output directory and keeps all existing files, as resuming requires. */
export function reopenFolder(
  io: Workspace,
  { path, systemGiven, commits }: Pick<FolderOptions, 'path' | 'systemGiven' | 'commits'>,
  findings: readonly Finding[],
  unknowns: readonly UnknownCase[],
): CampaignFolder {
  makeFolder(io, join(path, 'findings'));
  makeFolder(io, join(path, 'runs'));
  return {
    path,
    systemGiven,
    commits,
    findings: [...findings],
    unsaved: new Set(),
    unknowns: [...unknowns],
    unsavedUnknowns: new Set(),
  };
}

/**
 * Deletes the scenarios, run records and host error details of a previous campaign. Leaves all
 * other files alone.
 */
function removePreviousFiles(io: Workspace, path: string, previous: CampaignOutput): void {
  const files = previous.findings.flatMap(({ scenario }) => [
    join(path, 'findings', basename(scenario)),
    runPathOf(path, scenario),
    nodeFolderOf(join(path, 'findings', basename(scenario))),
  ]);
  for (const { case: index } of previous.unknowns ?? []) {
    const { scenario, run } = unknownFiles(path, index);
    files.push(scenario, run, nodeFolderOf(scenario));
  }
  for (const { scenario } of previous.others ?? []) files.push(otherFailurePath(path, scenario));
  for (const { scenario } of previous.broken ?? [])
    files.push(join(path, 'broken', basename(scenario)));
  for (const file of [...files, join(path, HOST_ERRORS_FILE), join(path, EXAMPLE_FILE)]) {
    rmSync(resolve(io.cwd, file), { force: true, recursive: true });
  }
}

/**
 * Prepares the output directory for a new campaign. Throws CliError if the directory is not
 * writable, so that the problem appears before any case runs.
 */
export async function openFolder(io: Workspace, options: FolderOptions): Promise<CampaignFolder> {
  const { path, system, seed } = options;
  const previous = await readPreviousCampaign(io, path);
  keepPreviousFindings(io, path, previous);
  if (previous !== null) {
    if (previous.system !== system || previous.seed !== seed) {
      const totals = `${pluralize(previous.cases, 'case')}, ${pluralize(previous.findings.length, 'finding')}`;
      const label = `${previous.system} with seed ${String(previous.seed)}`;
      warn(io, `replacing the campaign on ${label} in ${path} (${totals})`);
    }
    removePreviousFiles(io, path, previous);
  }
  const checkpointPath = resolve(io.cwd, join(path, PROGRESS_FILE));
  if (existsSync(checkpointPath)) {
    warn(
      io,
      `replacing the interrupted campaign in ${path} (to continue a campaign instead, use run --resume)`,
    );
    rmSync(checkpointPath);
  }
  return reopenFolder(io, options, [], []);
}

function scenarioPath({ path, findings }: CampaignFolder, index: number): string {
  const name = numberedName(findings[index]?.anomaly ?? '', index);
  return join(path, 'findings', `${name}.json`);
}

function saveFinding(io: Workspace, folder: CampaignFolder, index: number): void {
  const finding = folder.findings[index];
  if (finding === undefined) return;
  const path = scenarioPath(folder, index);
  writeText(io, path, formatScenario(finding.scenario));
  writeText(io, runPathOf(folder.path, path), formatRun(withCommit(io, finding.record)));
  folder.unsaved.delete(index);
  saveNodeFiles(io, path, finding.record);
}

/**
 * Adds a finding, writes its files and returns the display path of its scenario. If writing throws
 * CliError, the finding stays in memory and `closeFolder` retries.
 */
export function addFinding(io: Workspace, folder: CampaignFolder, finding: Finding): string {
  const index = folder.findings.length;
  folder.findings.push(finding);
  folder.unsaved.add(index);
  saveFinding(io, folder, index);
  return displayPath(io, resolve(io.cwd, scenarioPath(folder, index)));
}

/**
 * Adds a case that the checker could not decide, writes its files and returns the display path of
 * its scenario. If a write fails, `closeFolder` retries it.
 */
export function addUnknown(io: Workspace, folder: CampaignFolder, unknown: UnknownCase): string {
  folder.unknowns.push(unknown);
  folder.unsavedUnknowns.add(unknown.case);
  const path = saveUnknown(io, folder.path, unknown);
  folder.unsavedUnknowns.delete(unknown.case);
  return path;
}

function hostErrorPath(folder: string, { code }: HostErrorGroup, index: number): string {
  return join(folder, 'broken', `${numberedName(code, index)}.json`);
}

/** Converts host errors to their campaign.json entries. */
function hostErrorOutputs(
  io: Workspace,
  folder: string,
  groups: readonly HostErrorGroup[],
): HostErrorOutput[] {
  return groups.map((group, index) => {
    const { code, firstCase, cases, message } = group;
    const scenario = displayPath(io, resolve(io.cwd, hostErrorPath(folder, group, index)));
    return { code, firstCase, cases, message, scenario };
  });
}

/** Converts a campaign's findings to their JSON output form. */
export function findingOutputs(io: Workspace, folder: CampaignFolder): FindingOutput[] {
  return folder.findings.map((finding, index) => {
    return {
      signature: finding.signature,
      ...(finding.originalSignature && { originalSignature: finding.originalSignature }),
      anomaly: finding.anomaly,
      firstCase: finding.firstCase,
      scenario: displayPath(io, resolve(io.cwd, scenarioPath(folder, index))),
      shrunk: shrunkSize(finding.scenario),
      shrinkRuns: finding.shrinkRuns,
      shrinkMs: Math.round(finding.shrinkMs),
      shrunkToTheEnd: finding.shrunkToTheEnd,
      confirmed: finding.confirmed,
      ...(finding.rate === null ? {} : { rate: finding.rate }),
      ...(finding.parting === null ? {} : { parting: finding.parting }),
    };
  });
}

function sortByName(marks: Coverage['marks']): Coverage['marks'] {
  return Object.fromEntries(
    Object.entries(marks).sort(([left], [right]) => (left < right ? -1 : 1)),
  );
}

/**
 * Returns the verdict counts. Adds counts per guarantee if the campaign checked anything other than
 * linearizability.
 */
function verdictOutput({
  verdicts,
  guarantees,
  kept,
}: CampaignResult): Pick<CampaignOutput, 'verdicts' | 'guarantees'> {
  const { holds, ...others } = verdicts;
  if (isLinearizabilityOnly(guarantees)) return { verdicts: others };
  const counts = guarantees.map((guarantee) => ({
    guarantee,
    ...(kept[guarantee] ?? EMPTY_GUARANTEE_COUNTS),
  }));
  return { verdicts: { ...others, holds }, guarantees: counts };
}

/**
 * Adds the number of failing cases to each finding. Omits the numbers if they are incomplete, which
 * happens with shards from older versions.
 */
function withCaseCounts(
  findings: readonly FindingOutput[],
  { signatures, verdicts }: CampaignResult,
): FindingOutput[] {
  if (totalOf(signatures) !== verdicts.violation) return [...findings];
  return findings.map((finding) => {
    const { signature, anomaly, firstCase, ...rest } = finding;
    const cases = (signatures[signature] ?? 0) + (signatures[finding.originalSignature ?? ''] ?? 0);
    return { signature, anomaly, firstCase, cases, ...rest };
  });
}

/** Builds the object that `run --json` prints and campaign.json stores. */
export function campaignOutput(
  io: Workspace,
  folder: CampaignFolder,
  result: CampaignResult,
  allowInconclusive = false,
): CampaignOutput {
  const findings = withCaseCounts(findingOutputs(io, folder), result);
  const { system, host, seed, cases, operations, coverage, shard, ended } = result;
  const { evidence, inconclusive = [], vacuous = [] } = result;
  const others = otherFailureOutputs(io, folder.path, result.others);
  const broken = hostErrorOutputs(io, folder.path, groupHostErrors(result));
  const unknowns = unknownOutputs(io, folder.path, folder.unknowns);
  return {
    format: 'linlab/campaign@1',
    system,
    ...(folder.systemGiven === system ? {} : { systemGiven: folder.systemGiven }),
    host,
    seed,
    ...(folder.commits.length === 0 ? {} : { commits: [...folder.commits] }),
    cases,
    casesPerSecond: Math.round(result.casesPerSecond * 100) / 100,
    operations,
    virtualSeconds: result.virtualMs / 1000,
    ...(result.property === undefined ? {} : { property: result.property }),
    ...(folder.measurements === undefined ? {} : { measurements: folder.measurements }),
    ...verdictOutput(result),
    coverage: { ...coverage, marks: sortByName(coverage.marks) },
    ...summarizeCounts(result),
    ...(evidence === undefined ? {} : { evidence }),
    ...(vacuous.length === 0 ? {} : { inconclusive: [...inconclusive], vacuous: [...vacuous] }),
    ...(allowInconclusive ? { allowInconclusive } : {}),
    ...(shard.of === 1 ? {} : { shard }),
    ...(ended === null ? {} : { ended }),
    findings,
    ...(others.length === 0 ? {} : { others }),
    ...(broken.length === 0 ? {} : { broken }),
    ...(unknowns.length === 0 ? {} : { unknowns }),
    out: displayPath(io, resolve(io.cwd, folder.path)),
  };
}

/** The file that contains the command to rerun the campaign. */
export const RERUN_FILE = 'again.txt';

/** The outcome of writing a campaign's final output files. */
export interface CloseFolderResult {
  /** GitHub Actions annotations to show on the commit or pull request. */
  readonly annotations: readonly string[];
  /** Display path of the report, or null if the report could not be written. */
  readonly report: string | null;
  /** The first write error, or null if all writes succeeded. */
  readonly problem: CliError | null;
  /** Indexes of the findings whose scenario files could not be written. */
  readonly lost: readonly number[];
}

function hostErrorFiles(folder: string, groups: readonly HostErrorGroup[]): [string, string][] {
  if (groups.length === 0) return [];
  const entries = groups.map(({ scenario: _scenario, ...group }, index) => {
    return { ...group, scenario: `broken/${numberedName(group.code, index)}.json` };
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

/**
 * Writes the campaign's final output files, continuing after a failed write. Small files come
 * first, so that on a nearly full disk replayable scenarios take priority over reports, which can
 * be regenerated.
 */
export async function closeFolder(
  io: Workspace,
  folder: CampaignFolder,
  artifacts: CampaignArtifacts,
): Promise<CloseFolderResult> {
  const { campaign, counts, broken, others, rerunCommand } = artifacts;
  const { path, systemGiven, findings, unsaved } = folder;
  let problem: CliError | null = null;
  const tryWrite = (file: string, text: string): boolean => {
    try {
      writeText(io, file, text);
      return true;
    } catch (error) {
      if (!(error instanceof CliError)) throw error;
      problem ??= error;
      return false;
    }
  };
  const unsavedFindings = findings.flatMap((finding, index) => {
    return unsaved.has(index) ? [{ finding, index, file: scenarioPath(folder, index) }] : [];
  });
  for (const unknown of folder.unknowns) {
    if (!folder.unsavedUnknowns.has(unknown.case)) continue;
    const { scenario, run } = unknownFiles(path, unknown.case);
    tryWrite(scenario, formatScenario(unknown.scenario));
    tryWrite(run, formatRun(withCommit(io, unknown.record)));
  }
  const lost = unsavedFindings
    .filter(({ finding, file }) => !tryWrite(file, formatScenario(finding.scenario)))
    .map(({ index }) => index);
  tryWrite(join(path, 'campaign.json'), `${JSON.stringify(campaign, null, 2)}\n`);
  tryWrite(join(path, COUNTS_FILE), formatCounts(counts));
  tryWrite(join(path, RERUN_FILE), `${rerunCommand}\n`);
  const extraFiles = [...hostErrorFiles(path, broken), ...otherFailureFiles(path, others)];
  for (const [file, text] of extraFiles) tryWrite(file, text);
  for (const { finding, index, file } of unsavedFindings) {
    const written = tryWrite(runPathOf(path, file), formatRun(withCommit(io, finding.record)));
    if (written && !lost.includes(index)) unsaved.delete(index);
  }
  const example = campaign.verdicts.violation === 0 ? folder.example : undefined;
  if (example) tryWrite(join(path, EXAMPLE_FILE), formatRun(example));
  if (problem === null) removeUnshrunk(io, folder);
  // Import the report modules lazily so that they do not delay the first case.
  const { formatGitHubAnnotations, formatJUnit, formatCampaignMarkdown } =
    await import('../../report/report.ts');
  const { renderCampaignPage, buildReportData } = await import('./page.ts');
  const report = join(path, 'report.html');
  const records = findings.map(({ record }) => withCommit(io, record));
  const page = { campaign, counts, records, example, rerunCommand, systemGiven };
  const reportData = buildReportData(io, page);
  tryWrite(
    join(path, 'summary.md'),
    formatCampaignMarkdown(reportData.campaign, reportData.findings),
  );
  tryWrite(join(path, 'junit.xml'), formatJUnit(reportData.campaign, reportData.findings));
  const html = await renderCampaignPage(io, page);
  const reportPath = tryWrite(report, html) ? displayPath(io, resolve(io.cwd, report)) : null;
  const annotations = formatGitHubAnnotations(reportData.campaign, reportData.findings);
  return { report: reportPath, problem, lost, annotations };
}
