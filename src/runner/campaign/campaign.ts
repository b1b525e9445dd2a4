// Runs a campaign with an output directory, checkpoints, a corpus and workers.

import { randomBytes } from 'node:crypto';
import { resolve } from 'node:path';
import type { Backend } from '../../lab/campaign/execution/backend.ts';
import type { CampaignRequest, CampaignResult, StopReason } from '../../lab/campaign/campaign.ts';
import { runCampaign } from '../../lab/campaign/campaign.ts';
import type { Example } from '../../lab/campaign/statistics/example.ts';
import { betterExample } from '../../lab/campaign/statistics/example.ts';
import type { ChosenFaults } from '../../lab/campaign/options.ts';
import type { SearchLimits } from '../../lab/generate/generate.ts';
import { DEFAULT_LIMITS } from '../../lab/generate/generate.ts';
import type { Strategy } from '../../lab/generate/strategies.ts';
import { saveStartLogsIn } from '../../lab/run/start-logs.ts';
import type { CampaignOutput } from '../../schemas/output.ts';
import { attend } from '../attend.ts';
import { CliError } from '../errors.ts';
import { makeInterruptible } from '../event-loop-yield.ts';
import { quoteArgument } from '../replay-command.ts';
import type { Workspace } from '../workspace.ts';
import { warnOfOmission } from '../workspace.ts';
import type { HostErrorGroup } from './host-errors.ts';
import { recordOf } from '../../lab/run/record.ts';
import { saveArtifacts } from './artifacts.ts';
import { groupHostErrors } from './host-errors.ts';
import { appendCurrentCommit } from '../commit.ts';
import type { CloseFolderResult } from './close-folder.ts';
import { closeFolder } from './close-folder.ts';
import type { CampaignFolder } from './folder.ts';
import {
  addFinding,
  addUnknown,
  campaignOutput,
  openFolder,
  readExample,
  reopenFolder,
} from './folder.ts';
import type { CampaignSettings, Checkpointer, ResumableCampaign } from './state.ts';
import { newCheckpointer } from './state.ts';
import type { Corpus, CorpusRun } from './corpus.ts';
import { isSearchPending, mergeCorpusResults, runCorpus } from './corpus.ts';
import type { LiveFile } from './live-file.ts';
import { newLiveFile } from './live-file.ts';
import type { RedisAddress } from '../queue/address.ts';
import { fingerprintOf } from '../queue/fingerprint.ts';
import { redisBackend } from '../queue/redis-backend.ts';
import { VERSION } from '../version.ts';
import { workerPool } from '../workers/worker-pool.ts';
import { addUnshrunk, keepRecovered } from './unshrunk.ts';
import type { ProgressView } from './views.ts';
import { viewsOf } from './views.ts';
import { summarizeFailure, withExampleTrace } from '../../builtin/reports.ts';

export interface CampaignConfig
  extends
    ChosenFaults,
    Pick<
      CampaignRequest,
      | 'system'
      | 'host'
      | 'seed'
      | 'casesMax'
      | 'secondsMax'
      | 'plateauCases'
      | 'plateauChance'
      | 'untilPlan'
      | 'awaitsFaults'
      | 'findingsMax'
      | 'replicas'
      | 'shard'
      | 'guarantees'
      | 'statesMax'
      | 'allowInconclusive'
      | 'shrink'
      | 'examineSeconds'
      | 'clustersMax'
      | 'signal'
    > {
  /** Identifies the campaign uniquely across machines. A resumed campaign keeps its ID. */
  readonly id: string;
  /** The strategies that generate cases. */
  readonly strategies: readonly Strategy[];
  /** The fault names passed to `--faults`. */
  readonly faultsNamed?: readonly string[];
  /** The `--system` argument as the user typed it. */
  readonly systemGiven: string;
  readonly out: string;
  /** Number of worker processes. With 1, cases run in the current process. */
  readonly workers: number;
  /** The Redis server that distributes cases to remote workers, or null to run cases locally. */
  readonly redis: RedisAddress | null;
  /** The saved state to resume from, or null for a new campaign. */
  readonly resumed: ResumableCampaign | null;
  /** Whether to print the node logs that the campaign saves. Default: `false`. */
  readonly printsLogs?: boolean;
  /** Saved scenarios to run before generating cases, or null for none. */
  readonly corpus: Corpus | null;
  /** Returns the command that reruns the campaign, given its cases. Null leaves the default limit. */
  readonly rerunCommand: (cases: number | null) => string;
  /** The campaigns that follow this one's own cases, and share its limits. Default: none. */
  readonly stages?: Stages | undefined;
  /** For such a stage: the directory of the whole campaign. */
  readonly parent?: CampaignFolder;
}

export interface Stages {
  /** The names of the systems that the stages test. */
  readonly systems: readonly string[];
  /** The share of the time limit that is left to the stages. */
  readonly share: number;
  /**
   * Runs the stages and stores their results in `folder.deployed`. Returns the reason if they ended
   * the campaign before its limits on time and cases.
   */
  readonly run: (campaign: RunningCampaign) => Promise<StopReason | null>;
}

/** A campaign that has finished its own cases, and whose directory is still open. */
export interface RunningCampaign {
  readonly config: CampaignConfig;
  readonly result: CampaignResult;
  readonly folder: CampaignFolder;
  /** The campaign's own view, for the progress of a stage. */
  readonly view: ProgressView;
  /** Returns the time that the whole campaign has used. */
  readonly seconds: () => number;
  readonly saveCheckpoint: () => void;
}

export function newCampaignId(): string {
  return randomBytes(8).toString('hex');
}

export interface FinishedCampaign {
  /** All coverage points that the system declares. */
  readonly marks: readonly string[];
  readonly result: CampaignResult;
  readonly output: CampaignOutput;
  readonly folder: CampaignFolder;
  readonly broken: readonly HostErrorGroup[];
  readonly closeResult: CloseFolderResult;
  readonly rerunCommand: string;
}

/**
 * Returns a message with the path that `save` returns. An error goes into the message and does not
 * stop the campaign.
 */
function describeSaved(summary: string, save: () => string): string {
  try {
    return `${summary}: ${save()}`;
  } catch (error) {
    const reason = error instanceof CliError ? error.message : String(error);
    return `${summary}; ${reason}; will retry when the campaign ends`;
  }
}

/** Returns the settings for generating the campaign's cases. */
function limitsOf({ strategies, faults }: CampaignConfig): SearchLimits {
  return { ...DEFAULT_LIMITS, strategies, ...(faults === undefined ? {} : { faults }) };
}

/**
 * Creates the Redis backend or the local worker pool. Returns null if cases run in the current
 * process. Throws CliError.
 */
async function createBackend(
  io: Workspace,
  config: CampaignConfig,
  log: (text: string) => void,
): Promise<Backend | null> {
  const { id, system, redis, workers, systemGiven, seed, replicas, guarantees, statesMax } = config;
  const limits = limitsOf(config);
  const task = { system: systemGiven, seed, replicas, limits, guarantees, statesMax };
  if (redis !== null) {
    const fingerprint = await fingerprintOf(system, task);
    return redisBackend(redis, { ...task, campaign: id, version: VERSION, fingerprint }, log);
  }
  if (workers === 1) return null;
  return workerPool(
    workers,
    { ...task, host: config.host, cwd: io.cwd, out: resolve(io.cwd, config.out) },
    config.secondsMax !== null,
  );
}

async function prepareFolder(io: Workspace, config: CampaignConfig): Promise<CampaignFolder> {
  const { out: path, system, seed, systemGiven, resumed, parent } = config;
  const commits = appendCurrentCommit(io, resumed?.commits ?? []);
  const options = { path, system: system.name, seed, systemGiven, commits, parent };
  if (resumed !== null) {
    const { findings, unknowns } = resumed.before;
    const example = await readExample(io, path);
    return { ...reopenFolder(io, options, findings, unknowns), example };
  }
  return openFolder(io, options);
}

/** Returns a hint with the command that resumes an interrupted campaign. */
export function formatResumeHint(
  io: Workspace,
  { out, redis }: Pick<CampaignConfig, 'out' | 'redis'>,
): string {
  const backend = redis === null ? '' : ` --backend ${redis.redactedUrl}`;
  return `resume with: ${io.command} run --resume ${quoteArgument(out)}${backend}`;
}

/**
 * Runs the corpus of saved scenarios. A resumed campaign also keeps the corpus results from before
 * it was interrupted. Returns null if the campaign has no corpus.
 */
async function runOrResumeCorpus(
  io: Workspace,
  config: CampaignConfig,
  { log: print }: ProgressView,
): Promise<CorpusRun | null> {
  const before = config.resumed?.settings.corpus ?? null;
  const earlier = before?.results ?? [];
  const corpus = config.corpus ?? (earlier.some(isSearchPending) ? before : null);
  if (corpus === null) return before;
  const results = await attend(
    { activity: 'replaying the corpus', print, interrupt: config.signal },
    (attention) => runCorpus(io, corpus, { ...config, attention }, config.stages?.systems),
  );
  const finished = earlier.filter((result) => !isSearchPending(result));
  return { ...corpus, results: mergeCorpusResults([...finished, ...results]) };
}

interface CampaignExecution {
  readonly result: CampaignResult;
  readonly folder: CampaignFolder;
  readonly checkpointer: Checkpointer;
  readonly live: LiveFile;
}

function openLiveFile(io: Workspace, folder: CampaignFolder, config: CampaignConfig): LiveFile {
  const { id, system, host, seed, shard } = config;
  const shardField = shard.of === 1 ? {} : { shard };
  const marksMax = system.marks?.length ?? 0;
  return newLiveFile(io, folder, { id, system: system.name, host, seed, marksMax, ...shardField });
}

/** Returns the callbacks that announce and save the results of single cases. */
function runHandlers(
  io: Workspace,
  { system, host, printsLogs = false }: CampaignConfig,
  folder: CampaignFolder,
  view: ProgressView,
  live: LiveFile,
): Pick<
  CampaignRequest,
  | 'onSuspicion'
  | 'onCleared'
  | 'onFailure'
  | 'onArtifacts'
  | 'onExample'
  | 'onFinding'
  | 'onUnknown'
> {
  const hasEarlierExample = folder.example !== undefined;
  let example: Example | undefined;
  return {
    onFailure(index, explanation, run, scenario) {
      const saved = scenario && addUnshrunk(io, folder, scenario);
      const [summary = ''] = summarizeFailure(explanation, run).split('\n');
      view.log(`case ${index.toLocaleString('en')} failed: ${summary}`);
      if (saved !== undefined) view.log(`  ${saved}`);
    },
    onSuspicion(index, explanation, scenario) {
      view.log(`case ${index.toLocaleString('en')}: ${explanation}`);
      view.log(`  ${addUnshrunk(io, folder, scenario)}`);
    },
    onCleared(index, scenario) {
      const saved = keepRecovered(io, folder, index, scenario);
      view.log(`case ${index.toLocaleString('en')} seemed to stall, but has recovered; ${saved}`);
    },
    onArtifacts(artifacts) {
      folder.measurements = artifacts.measurements;
      saveArtifacts(io, folder.path, artifacts, printsLogs).forEach(view.log);
    },
    onExample(run) {
      if (hasEarlierExample) return;
      example = betterExample(example, run);
      if (example === run) folder.example = recordOf(system, host, run.scenario, run);
    },
    onFinding(finding) {
      const summary = `found ${finding.anomaly} in case ${finding.firstCase.toLocaleString('en')}`;
      view.log(describeSaved(summary, () => addFinding(io, folder, finding)));
      live.flush();
    },
    onUnknown(unknown) {
      const summary = `unknown verdict in case ${unknown.case.toLocaleString('en')}`;
      view.log(describeSaved(summary, () => addUnknown(io, folder, unknown)));
      live.flush();
    },
  };
}

function settingsOf(config: CampaignConfig, corpus: CorpusRun | null): CampaignSettings {
  const { id, system, systemGiven, host, seed, replicas, shard, guarantees, faultsNamed } = config;
  const { casesMax, secondsMax, plateauCases, plateauChance, untilPlan, findingsMax } = config;
  const { statesMax, allowInconclusive, shrink, awaitsFaults } = config;
  return {
    id,
    system: system.name,
    systemGiven,
    host,
    seed,
    casesMax,
    secondsMax,
    plateauCases,
    plateauChance,
    findingsMax,
    untilPlan,
    awaitsFaults,
    replicas,
    shard,
    guarantees,
    statesMax,
    allowInconclusive,
    shrink,
    ...(faultsNamed && { faultsNamed: [...faultsNamed] }),
    strategies: [...config.strategies],
    corpus,
  };
}

/** Runs the campaign's cases and stages. On an error, writes a checkpoint before rethrowing. */
async function runCases(
  io: Workspace,
  config: CampaignConfig,
  corpus: CorpusRun | null,
  backend: Backend | null,
  view: ProgressView,
): Promise<CampaignExecution> {
  const { system, secondsMax, resumed, stages, signal } = config;
  const spentMs = resumed?.spentMs ?? 0;
  const startedAt = performance.now() - spentMs;
  const seconds = (): number => (performance.now() - startedAt) / 1000;
  const folder = await prepareFolder(io, config);
  folder.deployed = stages && (resumed?.deployed ?? []);
  const settings = settingsOf(config, corpus);
  const checkpointer = newCheckpointer(io, folder, settings, spentMs);
  const live = openLiveFile(io, folder, config);
  const views = viewsOf(config, view, live, seconds);
  const ownShare = 1 - (stages?.share ?? 0);
  try {
    const result = await runCampaign({
      ...settings,
      system: makeInterruptible(system),
      secondsMax: secondsMax === null ? null : secondsMax * ownShare - spentMs / 1000,
      examineSeconds: config.examineSeconds,
      clustersMax: config.clustersMax,
      limits: limitsOf(config),
      leftOut: config.leftOut,
      backend,
      before: resumed?.before ?? null,
      signal,
      onProgress: views.own.update,
      onState: checkpointer.update,
      ...runHandlers(io, config, folder, view, live),
    });
    const saveCheckpoint = checkpointer.flush;
    const running = { config, result, folder, view: views.ofStage, seconds, saveCheckpoint };
    const ended = await stages?.run(running);
    const ending = ended && { ended, interrupted: ended.kind === 'interrupt' };
    return { result: { ...result, ...ending }, folder, checkpointer, live };
  } catch (error) {
    live.close(error instanceof Error ? error.message : String(error));
    if (checkpointer.close(true))
      view.log(`the results so far are saved; ${formatResumeHint(io, config)}`);
    throw error;
  }
}

function traceExample(io: Workspace, folder: CampaignFolder, { system }: CampaignConfig): void {
  try {
    folder.example &&= withExampleTrace(folder.example, system);
  } catch (error) {
    warnOfOmission(io, 'the messages of the passing case', error);
  }
}

/** Runs a campaign and writes all results to its output directory. */
export async function performCampaign(
  io: Workspace,
  config: CampaignConfig,
  view: ProgressView,
): Promise<FinishedCampaign> {
  const { system } = config;
  saveStartLogsIn(system, resolve(io.cwd, config.out));
  const startedAt = performance.now() - (config.resumed?.spentMs ?? 0);
  const corpus = await runOrResumeCorpus(io, config, view);
  const backend = await createBackend(io, config, view.log);
  let execution: CampaignExecution;
  try {
    execution = await runCases(io, config, corpus, backend, view);
  } finally {
    await backend?.stop();
    view.end();
  }
  const { result, folder, checkpointer, live } = execution;
  if (result.verdicts.violation === 0) traceExample(io, folder, config);
  const broken = groupHostErrors(result);
  const marks = system.marks ?? [];
  const summary = campaignOutput(io, folder, result, config.allowInconclusive);
  const { faults, leftOut } = config;
  const output = {
    ...summary,
    realSeconds: Math.round(performance.now() - startedAt) / 1000,
    ...(faults === undefined ? {} : { faults: [...faults] }),
    ...(leftOut === undefined
      ? {}
      : { leftOut: leftOut.map(({ fault, why }) => ({ fault, why })) }),
    ...(corpus === null ? {} : { corpus: corpus.results }),
  };
  const { others, cases, extraCases } = result;
  // `--cases` would run other cases in place of the extra ones.
  const rerunCommand = config.rerunCommand(extraCases === undefined ? cases : null);
  const artifacts = {
    campaign: output,
    counts: result,
    broken,
    others,
    rerunCommand,
  };
  const closeResult = await closeFolder(io, folder, artifacts);
  checkpointer.close(result.interrupted);
  live.close(closeResult.problem?.message ?? null);
  return { marks, result, output, folder, broken, closeResult, rerunCommand };
}
