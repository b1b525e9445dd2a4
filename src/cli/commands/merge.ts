// `linlab merge` combines the results of a campaign's shards into a single campaign.

import { join } from 'node:path';
import type { BrokenCase, CaseStatistics } from '../../lab/campaign/execution/batch.ts';
import { sumAll } from '../../lab/campaign/execution/batch.ts';
import type { CampaignResult, StopReason, Shard } from '../../lab/campaign/campaign.ts';
import type { Finding, OtherFailure } from '../../lab/campaign/findings/finding.ts';
import type { UnknownCase } from '../../lab/campaign/findings/unknown.ts';
import { firstUnknowns } from '../../lab/campaign/findings/unknown.ts';
import { campaignVerdict } from '../../lab/campaign/verdict.ts';
import type { Guarantee } from '../../lab/scenario/guarantee.ts';
import { LINEARIZABLE } from '../../lab/scenario/guarantee.ts';
import { parseScenario } from '../../builtin/formats.ts';
import { CliError } from '../../runner/errors.ts';
import type { CampaignOutput, StageOutput } from '../../schemas/output.ts';
import { parseCampaign } from '../../schemas/output.ts';
import { groupHostErrors } from '../../runner/campaign/host-errors.ts';
import {
  addFinding,
  addUnknown,
  readCampaignCounts,
  EMPTY_CAMPAIGN_COUNTS,
  campaignOutput,
  openFolder,
} from '../../runner/campaign/folder.ts';
import type { FinishedCampaign } from '../../runner/campaign/campaign.ts';
import type { CampaignFolder } from '../../runner/campaign/folder.ts';
import { casePathOf, RERUN_FILE, RESULT_FILE, stagePathOf } from '../../runner/campaign/layout.ts';
import { closeFolder } from '../../runner/campaign/close-folder.ts';
import { resultJsonOf } from '../../runner/campaign/result-json.ts';
import { loadFinding } from '../../runner/campaign/state.ts';
import type { Context } from '../io/context.ts';
import { mergeCorpusResults } from '../../runner/campaign/corpus.ts';
import { EXIT } from '../../runner/exit-codes.ts';
import { isSameFile, readText } from '../../runner/files.ts';
import type { Io } from '../io/io.ts';
import { printJson, printStderr } from '../io/io.ts';
import { findSystem } from '../../builtin/systems.ts';
import { printCampaign } from '../output/print-campaign.ts';
import { loadOtherFailure } from '../../runner/campaign/other-failures.ts';
import { loadUnknownCase } from '../../runner/campaign/unknown-cases.ts';
import { assessEvidence } from '../../lab/campaign/inconclusive.ts';
import { reportUnsavedFindings } from '../output/unsaved-findings.ts';
import { isReported, signaturesOf } from '../../lab/campaign/findings/finding.ts';

export interface MergeFlags {
  readonly out: string;
  readonly allowInconclusive?: true;
  readonly json?: true;
}

interface ShardResult {
  readonly folder: string;
  readonly campaign: CampaignOutput;
  readonly shard: Shard;
  readonly rerunCommand: string;
}

async function readShard(io: Io, folder: string): Promise<ShardResult> {
  const path = join(folder, RESULT_FILE);
  const campaign = parseCampaign(await readText(io, path), path);
  const { shard } = campaign;
  if (shard === undefined) {
    const text = `${path} is not a shard. Only the results of run --shard i/n can be merged`;
    throw new CliError('input', text, path);
  }
  return {
    folder,
    campaign,
    shard,
    rerunCommand: (await readText(io, join(folder, RERUN_FILE))).trim(),
  };
}

function checkedGuarantees({ guarantees }: CampaignOutput): readonly Guarantee[] {
  return guarantees?.map(({ guarantee }) => guarantee) ?? LINEARIZABLE;
}

/** Flags that affect cases and verdicts but are recorded only in the saved rerun command. */
const MATCHING_FLAGS = ['--strategy', '--replicas', '--faults', '--check-budget'] as const;

/** Throws CliError if the two shards ran with different values for any of `MATCHING_FLAGS`. */
function checkSameFlags(part: ShardResult, first: ShardResult): void {
  for (const flag of MATCHING_FLAGS) {
    const [value, firstValue] = [part, first].map(({ rerunCommand }) => {
      return new RegExp(` ${flag} (\\S+)`).exec(rerunCommand)?.[1] ?? 'none';
    });
    if (value === firstValue) continue;
    const text = `${part.folder} and ${first.folder} belong to different campaigns: ${flag} ${String(value)} versus ${String(firstValue)}`;
    throw new CliError('input', text, part.folder);
  }
}

/** Throws CliError unless all shards belong to the same campaign and no shard appears twice. */
function checkShards(parts: readonly ShardResult[]): void {
  const [first, ...others] = parts;
  const seen = new Map<number, string>();
  for (const part of parts) {
    const { folder, campaign, shard } = part;
    const duplicate = seen.get(shard.index);
    if (duplicate !== undefined) {
      const text = `${folder} and ${duplicate} are both shard ${String(shard.index)}. Omit one of them`;
      throw new CliError('input', text, folder);
    }
    seen.set(shard.index, folder);
    if (first !== undefined) checkSameFlags(part, first);
    if (
      checkedGuarantees(campaign).join() !==
      checkedGuarantees((first ?? { campaign }).campaign).join()
    ) {
      const text = `${folder} and ${first?.folder ?? ''} belong to different campaigns: they checked different guarantees`;
      throw new CliError('input', text, folder);
    }
    for (const field of ['system', 'host', 'seed'] as const) {
      if (campaign[field] === first?.campaign[field]) continue;
      const values = `${String(campaign[field])} versus ${String(first?.campaign[field])}`;
      const text = `${folder} and ${first?.folder ?? ''} belong to different campaigns: ${field} ${values}`;
      throw new CliError('input', text, folder);
    }
  }
  const mismatch = others.find(({ shard }) => shard.of !== first?.shard.of);
  if (mismatch !== undefined) {
    const text = `${mismatch.folder} belongs to a campaign with ${String(mismatch.shard.of)} shards, but the first directory belongs to a campaign with ${String(first?.shard.of)}`;
    throw new CliError('input', text, mismatch.folder);
  }
}

async function loadBrokenCases(io: Io, { folder, campaign }: ShardResult): Promise<BrokenCase[]> {
  const broken: BrokenCase[] = [];
  for (const kind of campaign.broken ?? []) {
    const path = casePathOf(folder, 'broken', kind.scenario);
    const scenario = parseScenario(await readText(io, path), path);
    const { code, message, firstCase } = kind;
    const brokenCase = { case: firstCase, code, message, detail: null, scenario };
    for (let i = 0; i < kind.cases; i++) broken.push(brokenCase);
  }
  return broken;
}

async function loadTotals(io: Io, part: ShardResult): Promise<CaseStatistics> {
  const counts = (await readCampaignCounts(io, part.folder)) ?? EMPTY_CAMPAIGN_COUNTS;
  const { cases, operations, virtualSeconds, verdicts, coverage } = part.campaign;
  const { guarantees = [] } = part.campaign;
  const guaranteeCounts = guarantees.map(
    ({ guarantee, ...counts }) => [guarantee, counts] as const,
  );
  return {
    ...counts,
    cases,
    operations,
    kept: Object.fromEntries(guaranteeCounts),
    verdicts: { ...verdicts, holds: verdicts.holds ?? 0 },
    virtualMs: virtualSeconds * 1000,
    coverage,
    evidence: part.campaign.evidence,
    broken: await loadBrokenCases(io, part),
  };
}

/** Loads the earliest finding for each failure signature, in case order. Stages add their own. */
async function mergeFindings(io: Io, parts: readonly ShardResult[]): Promise<Finding[]> {
  const sorted = parts
    .flatMap(({ folder, campaign }) => campaign.findings.map((summary) => ({ folder, summary })))
    .filter(({ summary }) => summary.system === undefined)
    .sort((left, right) => left.summary.firstCase - right.summary.firstCase);
  const distinct: typeof sorted = [];
  for (const entry of sorted) {
    const earlier = distinct.map(({ summary }) => summary);
    if (!isReported(earlier, entry.summary.signature)) distinct.push(entry);
  }
  return Promise.all(distinct.map(({ folder, summary }) => loadFinding(io, folder, summary)));
}

/**
 * Loads the failures that the shards encountered but did not shrink, one per signature. Skips
 * signatures that already have a finding.
 */
async function mergeOtherFailures(
  io: Io,
  parts: readonly ShardResult[],
  findings: readonly Finding[],
): Promise<OtherFailure[]> {
  const known = new Set(findings.flatMap(signaturesOf));
  const others: OtherFailure[] = [];
  for (const { folder, campaign } of parts) {
    for (const summary of campaign.others ?? []) {
      if (known.has(summary.signature)) continue;
      known.add(summary.signature);
      others.push(await loadOtherFailure(io, folder, summary));
    }
  }
  return others;
}

/** Loads the earliest cases with an unknown verdict across all shards. */
async function mergeUnknowns(io: Io, parts: readonly ShardResult[]): Promise<UnknownCase[]> {
  const all = parts.flatMap(({ folder, campaign }) =>
    (campaign.unknowns ?? []).map((summary) => loadUnknownCase(io, folder, summary)),
  );
  return firstUnknowns(await Promise.all(all));
}

function missingShards(parts: readonly ShardResult[]): number[] {
  const present = new Set(parts.map(({ shard }) => shard.index));
  const shardCount = parts[0]?.shard.of ?? 0;
  return Array.from({ length: shardCount }, (_, i) => i + 1).filter((index) => !present.has(index));
}

/** Merges the shards' corpus results. Returns an empty object if no shard ran a corpus. */
function mergeShardCorpora(parts: readonly ShardResult[]): Pick<CampaignOutput, 'corpus'> {
  const results = mergeCorpusResults(parts.flatMap(({ campaign }) => campaign.corpus ?? []));
  return results.length === 0 ? {} : { corpus: results };
}

/**
 * Returns the stop reason that all shards share, or null if the reasons differ or were not
 * recorded.
 */
function commonStopReason(parts: readonly ShardResult[]): StopReason | null {
  const [first, ...others] = parts.map(({ campaign }) => campaign.ended);
  return first !== undefined && others.every((reason) => reason?.kind === first.kind)
    ? first
    : null;
}

/** Returns the command line that reruns the whole campaign without sharding. */
function unshardedCommand(part: ShardResult, cases: number): string {
  return part.rerunCommand
    .replace(/ --shard \S+/, '')
    .replace(/ --out \S+/, '')
    .replace(/ --cases \d+/, ` --cases ${String(cases)}`);
}

/** Merges each further stage like a campaign. A stage that stopped in any shard keeps that error. */
async function mergeStages(
  io: Io,
  parts: readonly ShardResult[],
  parent: CampaignFolder,
  flags: MergeFlags,
): Promise<StageOutput[]> {
  const entries = parts.flatMap(({ folder, campaign }) =>
    (campaign.deployed ?? []).map((stage) => ({ stage, path: stagePathOf(folder, stage.host) })),
  );
  const stages: StageOutput[] = [];
  for (const host of new Set(entries.map(({ stage }) => stage.host))) {
    const own = entries.filter(({ stage }) => stage.host === host);
    const stopped = own.find(({ stage }) => stage.error !== undefined)?.stage;
    const finished = own.filter(({ stage }) => stage.shard !== undefined);
    const [first, ...rest] = await Promise.all(finished.map(({ path }) => readShard(io, path)));
    if (first === undefined) {
      if (stopped) stages.push(stopped);
      continue;
    }
    const out = stagePathOf(parent.path, host);
    const merged = await mergeShards(io, [first, ...rest], { ...flags, out }, parent);
    const error = stopped?.error ?? merged.closeResult.problem?.message;
    stages.push({ ...merged.output, rerun: merged.rerunCommand, ...(error && { error }) });
  }
  return stages;
}

async function mergeShards(
  io: Io,
  parts: readonly [ShardResult, ...ShardResult[]],
  flags: MergeFlags,
  parent?: CampaignFolder,
): Promise<FinishedCampaign> {
  const [first] = parts;
  const sums = await Promise.all(parts.map((part) => loadTotals(io, part)));
  const sum = sumAll(sums);
  const findings = await mergeFindings(io, parts);
  const unknowns = await mergeUnknowns(io, parts);
  const others = await mergeOtherFailures(io, parts, findings);
  const { system, host, seed } = first.campaign;
  const marks = findSystem(system)?.marks ?? [];
  const result: CampaignResult = {
    ...sum,
    ...assessEvidence(sum, marks),
    system,
    host,
    seed,
    findings,
    others,
    unknowns,
    property: first.campaign.property,
    interrupted: false,
    ended: commonStopReason(parts),
    guarantees: checkedGuarantees(first.campaign),
    shard: { index: 1, of: 1 },
    casesPerSecond: parts.reduce((total, { campaign }) => total + campaign.casesPerSecond, 0),
  };
  const folder = await openFolder(io, {
    path: flags.out,
    system,
    seed,
    systemGiven: first.campaign.systemGiven ?? system,
    commits: [...new Set(parts.flatMap(({ campaign }) => campaign.commits ?? []))],
    parent,
  });
  for (const finding of findings) addFinding(io, folder, finding);
  if (parts.some(({ campaign }) => campaign.deployed !== undefined))
    folder.deployed = await mergeStages(io, parts, folder, flags);
  for (const unknown of unknowns) addUnknown(io, folder, unknown);
  const allowInconclusive =
    flags.allowInconclusive ?? parts.every(({ campaign }) => campaign.allowInconclusive === true);
  const missing = missingShards(parts);
  const output = {
    ...campaignOutput(io, folder, result, allowInconclusive),
    ...mergeShardCorpora(parts),
    ...(missing.length > 0 && { missingShards: missing }),
  };
  const rerunCommand = unshardedCommand(first, result.cases);
  const broken = groupHostErrors(result);
  const closeResult = await closeFolder(io, folder, {
    campaign: output,
    counts: result,
    broken,
    others,
    rerunCommand,
  });
  return { marks, result, output, folder, broken, closeResult, rerunCommand };
}

export async function mergeCommand(
  { io, setExitCode }: Context,
  folders: readonly string[],
  flags: MergeFlags,
): Promise<void> {
  const parts = await Promise.all(folders.map((folder) => readShard(io, folder)));
  checkShards(parts);
  if (folders.some((folder) => isSameFile(io, folder, flags.out))) {
    const text = `the merged campaign would replace the shard in ${flags.out}. Choose another directory with --out`;
    throw new CliError('arguments', text, '--out');
  }
  const [first, ...rest] = parts;
  if (first === undefined) return;
  const finished = await mergeShards(io, [first, ...rest], flags);
  const { output, closeResult } = finished;
  const { missingShards: missing = [] } = output;
  if (flags.json === true) printJson(io, resultJsonOf(output));
  else printCampaign(io, finished);
  reportUnsavedFindings(io, finished, flags.json === true);
  if (missing.length > 0) {
    printStderr(io, `missing: shard ${missing.join(', ')} of ${String(first.shard.of)}`);
  }
  if (closeResult.problem !== null) return setExitCode(EXIT.internal);
  setExitCode(EXIT[campaignVerdict(output)]);
}
