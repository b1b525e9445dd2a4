// Maintains a campaign's output directory while the campaign runs. It holds a scenario and a run
// record for each finding, and for the first few cases that the checker could not decide. Findings
// are written immediately, so they survive an interrupt or a crash of linlab.

import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { pluralize } from '../../base/numbers.ts';
import { withoutSecrets } from '../../lab/run/secrets.ts';
import type { CampaignResult } from '../../lab/campaign/campaign.ts';
import type { Coverage } from '../../lab/campaign/statistics/coverage.ts';
import { EMPTY_SUM, EMPTY_GUARANTEE_COUNTS } from '../../lab/campaign/execution/batch.ts';
import { totalOf } from '../../lab/campaign/statistics/counts.ts';
import { summarizeCounts } from '../../lab/campaign/statistics/summary.ts';
import type { Finding } from '../../lab/campaign/findings/finding.ts';
import type { UnknownCase } from '../../lab/campaign/findings/unknown.ts';
import { isLinearizabilityOnly } from '../../lab/scenario/guarantee.ts';
import { listUntested } from '../../builtin/default-campaign.ts';
import { formatScenario, parseRun } from '../../builtin/formats.ts';
import { shrunkSize } from '../../lab/scenario/size.ts';
import type {
  HostErrorOutput,
  CampaignOutput,
  FindingOutput,
  StageOutput,
} from '../../schemas/output.ts';
import type { CampaignCounters } from '../../schemas/counts.ts';
import { parseCounts } from '../../schemas/counts.ts';
import { formatRun } from '../../schemas/run.ts';
import { CliError } from '../errors.ts';
import type { Workspace } from '../workspace.ts';
import { warn } from '../workspace.ts';
import type { HostErrorGroup } from './host-errors.ts';
import { groupHostErrors } from './host-errors.ts';
import { makeFolder, numberedName, readText, displayPath, writeText } from '../files.ts';
import { withCommit } from '../commit.ts';
import { saveNodeFiles } from './node-files.ts';
import { otherFailureOutputs } from './other-failures.ts';
import { checkFolder, clearFolder, keepEditedSummary } from './clear-folder.ts';
import { campaignStatus, savedResult } from './status.ts';
import { saveUnknown, unknownOutputs } from './unknown-cases.ts';
import type { UnshrunkFiles } from './unshrunk.ts';
import type { RunRecord } from '../../lab/run/record.ts';
import { casePathOf, COUNTS_FILE, EXAMPLE_FILE, FIRST_FOLDERS, runPathOf } from './layout.ts';

export interface CampaignFolder extends UnshrunkFiles {
  /** The directory path as the user typed it. */
  readonly path: string;
  readonly system: string;
  /** The `--system` argument as the user typed it. */
  readonly systemGiven: string;
  /** The git commits at which the campaign's cases ran. Empty outside a repository. */
  readonly commits: readonly string[];
  /** For a stage: the directory of the whole campaign, which has all findings and the only report. */
  readonly parent?: CampaignFolder | undefined;
  /** For a campaign with further stages: their results so far. */
  deployed?: readonly StageOutput[] | undefined;
  readonly findings: Finding[];
  /** Indexes of the findings whose files could not be written yet. */
  readonly unsaved: Set<number>;
  /** Cases that the checker could not decide. */
  readonly unknowns: UnknownCase[];
  /** Case numbers of the `unknowns` whose files could not be written yet. */
  readonly unsavedUnknowns: Set<number>;
  /** The measurements of the last run that had any. */
  measurements?: Readonly<Record<string, number>>;
  /** The run that the report of a pass shows. */
  example?: RunRecord | undefined;
}

/** Reads a campaign's statistics. Returns null if the file is missing, as after a full disk. */
export async function readCampaignCounts(
  io: Workspace,
  folder: string,
): Promise<CampaignCounters | null> {
  const text = await readIfExists(io, folder, COUNTS_FILE);
  return text === null ? null : parseCounts(text, join(folder, COUNTS_FILE));
}

/** Reads the passing run that a campaign saved for its report, if there is one. */
export async function readExample(io: Workspace, folder: string): Promise<RunRecord | undefined> {
  const text = await readIfExists(io, folder, EXAMPLE_FILE);
  return text === null ? undefined : parseRun(text, join(folder, EXAMPLE_FILE));
}

export const EMPTY_CAMPAIGN_COUNTS: CampaignCounters = EMPTY_SUM;

/** The settings needed to prepare a new campaign's output directory. */
export interface FolderOptions extends Pick<
  CampaignFolder,
  'path' | 'system' | 'systemGiven' | 'commits' | 'parent'
> {
  readonly seed: number;
}

async function readIfExists(io: Workspace, folder: string, name: string): Promise<string | null> {
  const path = join(folder, name);
  return existsSync(resolve(io.cwd, path)) ? readText(io, path) : null;
}

/**
 * Opens a campaign's output directory and keeps all existing files, as resuming requires. Throws
 * CliError.
 */
export function reopenFolder(
  io: Workspace,
  { path, system, systemGiven, commits, parent }: FolderOptions,
  findings: readonly Finding[],
  unknowns: readonly UnknownCase[],
): CampaignFolder {
  checkFolder(io, path, system);
  keepEditedSummary(io, path);
  for (const name of FIRST_FOLDERS) makeFolder(io, join(path, name));
  return {
    path,
    system,
    systemGiven,
    commits,
    parent,
    findings: [...findings],
    unsaved: new Set(),
    unknowns: [...unknowns],
    unsavedUnknowns: new Set(),
  };
}

/**
 * Prepares the output directory for a new campaign. Throws CliError if the directory is in use, has
 * a user's file in the way or is not writable, so that the problem appears before any case runs.
 */
export async function openFolder(io: Workspace, options: FolderOptions): Promise<CampaignFolder> {
  const { path, system, seed } = options;
  const absolute = resolve(io.cwd, path);
  if (campaignStatus(absolute).kind === 'running') {
    const text = `another campaign is still writing to ${path}. Wait for it, or choose another directory with --out.`;
    throw new CliError('arguments', text, '--out');
  }
  checkFolder(io, path, system);
  const previous = savedResult(absolute);
  if (previous !== null && (previous.system !== system || previous.seed !== seed)) {
    const totals = `${pluralize(previous.cases, 'case')}, ${pluralize(previous.findings.length, 'finding')}`;
    const label = `${previous.system} with seed ${String(previous.seed)}`;
    warn(io, `replacing the campaign on ${label} in ${path} (${totals})`);
  }
  clearFolder(io, path);
  return reopenFolder(io, options, [], []);
}

export function scenarioPath({ path, findings }: CampaignFolder, index: number): string {
  const name = numberedName(findings[index]?.anomaly ?? '', index);
  return casePathOf(path, 'findings', `${name}.json`);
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
 * Adds a finding, writes its files and returns the display path of its scenario. If writing throws,
 * the finding stays in memory and `closeFolder` retries.
 */
export function addFinding(io: Workspace, folder: CampaignFolder, finding: Finding): string {
  const index = folder.findings.length;
  folder.findings.push(finding);
  folder.unsaved.add(index);
  const adopted = folder.parent && adoptFinding(io, folder.parent, finding);
  saveFinding(io, folder, index);
  return adopted ?? displayPath(io, resolve(io.cwd, scenarioPath(folder, index)));
}

/** Adds a stage's finding to the whole campaign, which may already have it after a resume or a merge. */
export function adoptFinding(io: Workspace, folder: CampaignFolder, finding: Finding): string {
  const index = folder.findings.findIndex(
    ({ signature, record }) =>
      signature === finding.signature && record.system === finding.record.system,
  );
  if (index === -1) return addFinding(io, folder, finding);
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

export function hostErrorPath(folder: string, { code }: HostErrorGroup, index: number): string {
  return casePathOf(folder, 'broken', `${numberedName(code, index)}.json`);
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
    const { system, host, threadDumps } = finding.record;
    return {
      signature: finding.signature,
      ...(finding.originalSignature && { originalSignature: finding.originalSignature }),
      anomaly: finding.anomaly,
      ...(folder.deployed && system !== folder.system && { system, host }),
      firstCase: finding.firstCase,
      scenario: displayPath(io, resolve(io.cwd, scenarioPath(folder, index))),
      shrunk: shrunkSize(finding.scenario),
      shrinkRuns: finding.shrinkRuns,
      shrinkMs: Math.round(finding.shrinkMs),
      shrunkToTheEnd: finding.shrunkToTheEnd,
      confirmed: finding.confirmed,
      ...(finding.rate === null ? {} : { rate: finding.rate }),
      ...(finding.parting === null ? {} : { parting: finding.parting }),
      ...(threadDumps && { threadDumps }),
      ...(finding.errors && { errors: [...finding.errors] }),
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
 * happens if a shard has lost its `counts.json`.
 */
function withCaseCounts(
  findings: readonly FindingOutput[],
  { signatures, verdicts }: CampaignResult,
  stages: readonly StageOutput[] = [],
): FindingOutput[] {
  if (totalOf(signatures) !== verdicts.violation) return [...findings];
  return findings.map((finding) => {
    const { signature, anomaly, firstCase, ...rest } = finding;
    const inStage = stages
      .find(({ host }) => host === finding.host)
      ?.findings.find((other) => other.signature === signature);
    const cases =
      finding.system === undefined
        ? (signatures[signature] ?? 0) + (signatures[finding.originalSignature ?? ''] ?? 0)
        : inStage?.cases;
    return { signature, anomaly, firstCase, ...(cases !== undefined && { cases }), ...rest };
  });
}

/** Builds the object that `run --json` prints and campaign.json stores. */
export function campaignOutput(
  io: Workspace,
  folder: CampaignFolder,
  result: CampaignResult,
  allowInconclusive = false,
): CampaignOutput {
  const { deployed } = folder;
  const findings = withCaseCounts(findingOutputs(io, folder), result, deployed);
  const { system, host, seed, cases, operations, coverage, shard, ended } = result;
  const { evidence, inconclusive } = result;
  const others = otherFailureOutputs(io, folder.path, result.others);
  const broken = hostErrorOutputs(io, folder.path, groupHostErrors(result));
  const unknowns = unknownOutputs(io, folder.path, folder.unknowns);
  const hasStopped = deployed?.some(({ error }) => error !== undefined) === true;
  const hasFailed = findings.length + result.verdicts.violation > 0;
  const mayPass = folder.parent === undefined && !hasFailed && !hasStopped;
  const untested = mayPass ? listUntested([result, ...(deployed ?? [])]) : [];
  return withoutSecrets<CampaignOutput>({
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
    ...(inconclusive.length === 0 ? {} : { inconclusive: [...inconclusive] }),
    ...(allowInconclusive ? { allowInconclusive } : {}),
    ...(shard.of === 1 ? {} : { shard }),
    ...(ended === null ? {} : { ended }),
    findings,
    ...(others.length === 0 ? {} : { others }),
    ...(broken.length === 0 ? {} : { broken }),
    ...(unknowns.length === 0 ? {} : { unknowns }),
    ...(deployed && { deployed: [...deployed] }),
    ...(untested.length === 0 ? {} : { untested }),
    out: displayPath(io, resolve(io.cwd, folder.path)),
  });
}
