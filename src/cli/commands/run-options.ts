// Turns the flags of `linlab run`, or a checkpoint, into the options of a campaign.

import { availableParallelism } from 'node:os';
import { resolve } from 'node:path';
import type { Shard } from '../../lab/campaign/campaign.ts';
import { resolveOptions } from '../../lab/campaign/options.ts';
import type { FaultKind } from '../../lab/faults/fault.ts';
import type { Strategy } from '../../lab/generate/strategies.ts';
import { saveStartLogsIn } from '../../lab/run/start-logs.ts';
import type { HostName, SystemUnderTest } from '../../lab/run/system.ts';
import { capabilitiesOf } from '../../lab/run/system.ts';
import type { Guarantee } from '../../lab/scenario/guarantee.ts';
import { LINEARIZABLE } from '../../lab/scenario/guarantee.ts';
import type { CampaignConfig } from '../../runner/campaign/campaign.ts';
import { newCampaignId } from '../../runner/campaign/campaign.ts';
import { CliError } from '../../runner/errors.ts';
import { fileNameFor } from '../../runner/files.ts';
import { loadResumable } from '../../runner/campaign/state.ts';
import { quoteArgument } from '../../runner/replay-command.ts';
import { commandLine } from '../arguments/front-end.ts';
import type { Corpus } from '../../runner/campaign/corpus.ts';
import { selectHost, strategyArgs } from '../arguments/flags.ts';
import type { StopConditions } from '../arguments/until.ts';
import { mergeStopConditions, NO_CONDITIONS } from '../arguments/until.ts';
import type { Io } from '../io/io.ts';
import { loadSystem } from '../../runner/load/load-system.ts';
import type { RedisAddress } from '../../runner/queue/address.ts';
import { parseRedisAddress } from '../../runner/queue/address.ts';

export interface RunFlags {
  readonly system: string;
  readonly host?: HostName;
  readonly cases?: number;
  readonly time?: number;
  readonly seed?: number;
  readonly replicas: number;
  /** True if the user set neither --system nor --host. */
  readonly isDefaultCampaign?: boolean;
  /** True if the user set --replicas. */
  readonly hasReplicas?: boolean;
  readonly allowInconclusive?: boolean | undefined;
  /** False if the user set --no-shrink. */
  readonly shrink?: boolean | undefined;
  readonly strategy: readonly Strategy[];
  readonly faults?: readonly string[];
  readonly workers?: number;
  readonly backend?: string;
  readonly shard?: Shard;
  readonly out?: string;
  readonly resume?: string;
  readonly guarantee?: readonly Guarantee[];
  readonly findings?: number;
  readonly until?: StopConditions;
  readonly corpus?: string;
  readonly exact?: true;
  readonly checkBudget?: number;
  readonly recordStatus?: true;
  readonly json?: true;
  readonly verbose?: true;
  /** Whether to print the node logs that the campaign saves. */
  readonly logStderr?: boolean | undefined;
}

/** The default duration of a campaign. */
const DEFAULT_SECONDS = 60;

/**
 * Below either threshold, a simulated campaign is too short to be worth the startup time of worker
 * processes.
 */
const CASES_FOR_WORKERS = 2000;
const SECONDS_FOR_WORKERS = 10;

const UNSHARDED: Shard = { index: 1, of: 1 };

/** Returns the command line that reruns the same cases. */
function formatRerunCommand(
  io: Io,
  flags: Pick<
    RunFlags,
    | 'system'
    | 'isDefaultCampaign'
    | 'replicas'
    | 'strategy'
    | 'faults'
    | 'shard'
    | 'guarantee'
    | 'checkBudget'
    | 'findings'
    | 'allowInconclusive'
    | 'shrink'
    | 'out'
  > & { readonly corpus: Corpus | null },
  redis: RedisAddress | null,
  { system, host }: Pick<CampaignConfig, 'system' | 'host'>,
  seed: number,
  cases: number | null,
): string {
  const args = flags.isDefaultCampaign
    ? []
    : ['--system', quoteArgument(flags.system), '--host', host];
  args.push('--seed', String(seed));
  const { index, of } = flags.shard ?? UNSHARDED;
  // The flag has no effect on a system that sets its own nodes, but `merge` compares it between shards.
  if (system.nodes === undefined || of > 1) args.push('--replicas', String(flags.replicas));
  args.push(...strategyArgs(flags.strategy));
  if (flags.faults !== undefined) args.push('--faults', flags.faults.join(','));
  if (flags.guarantee !== undefined) args.push('--guarantee', flags.guarantee.join(','));
  if (flags.checkBudget !== undefined) args.push('--check-budget', String(flags.checkBudget));
  if (flags.findings !== undefined) args.push('--findings', String(flags.findings));
  if (flags.allowInconclusive === true) args.push('--allow-inconclusive');
  if (flags.shrink === false) args.push('--no-shrink');
  if (of > 1) args.push('--shard', `${String(index)}/${String(of)}`);
  if (cases !== null) args.push('--cases', String(Math.max(1, cases) * of));
  if (flags.corpus !== null) args.push('--corpus', quoteArgument(flags.corpus.folder));
  if (flags.corpus?.recordsStatus === true) args.push('--record-status');
  if (flags.corpus?.isExact === true) args.push('--exact');
  if (flags.out !== undefined) args.push('--out', quoteArgument(flags.out));
  if (redis !== null) args.push('--backend', redis.redactedUrl);
  return `${io.command} run ${args.join(' ')}`;
}

/** Returns how many of a campaign's cases belong to the shard. */
export function casesOfShard(cases: number, { index, of }: Shard): number {
  return Math.max(0, Math.ceil((cases - (index - 1)) / of));
}

/**
 * Returns the number of worker processes. The default is one per CPU for a long simulated campaign,
 * and 1 otherwise.
 */
function chooseWorkerCount(
  flags: Pick<RunFlags, 'workers'>,
  system: SystemUnderTest,
  host: HostName,
  { casesMax, secondsMax }: Pick<CampaignConfig, 'casesMax' | 'secondsMax'>,
): number {
  if (flags.workers !== undefined) {
    if (capabilitiesOf(system, host).allowsWorkers || flags.workers === 1) return flags.workers;
    const text = `--workers must be 1 for this system on the ${host} host, which starts its own processes, but received ${String(flags.workers)}`;
    throw new CliError('arguments', text, '--workers');
  }
  const isShort =
    (casesMax ?? Infinity) < CASES_FOR_WORKERS || (secondsMax ?? Infinity) < SECONDS_FOR_WORKERS;
  return host !== 'sim' || isShort ? 1 : availableParallelism();
}

/**
 * Returns the address from `--backend`, or null without that flag. Throws CliError if the URL is
 * invalid or the host is not `sim`.
 */
function parseBackend({ backend }: Pick<RunFlags, 'backend'>, host: HostName): RedisAddress | null {
  if (backend === undefined) return null;
  if (host === 'sim') return parseRedisAddress(backend);
  const text = `--backend distributes only simulated cases, but the host is ${host}. Use --host sim`;
  throw new CliError('arguments', text, '--backend');
}

/** Resolves the flags that depend on the capabilities of the system. */
async function resolveFlags(
  io: Io,
  system: SystemUnderTest,
  host: HostName,
  flags: Pick<
    RunFlags,
    'seed' | 'replicas' | 'hasReplicas' | 'strategy' | 'faults' | 'guarantee' | 'until'
  >,
): Promise<
  Pick<CampaignConfig, 'seed' | 'replicas' | 'strategies' | 'faults' | 'leftOut' | 'guarantees'>
> {
  const named = (flags.faults?.join() === 'none' ? [] : flags.faults) as FaultKind[] | undefined;
  const { seed, replicas, limits, leftOut, guarantees } = await resolveOptions(
    {
      system,
      host,
      seed: flags.seed,
      untilPlan: flags.until?.untilPlan,
      guarantees: flags.guarantee,
      replicas: flags.hasReplicas === true ? flags.replicas : (system.nodes ?? flags.replicas),
      limits: { strategies: flags.strategy, ...(named && { faults: named }) },
    },
    commandLine(io),
  );
  const { strategies = flags.strategy, faults } = limits;
  return {
    seed,
    replicas,
    strategies,
    guarantees,
    ...(faults && { faults }),
    ...(leftOut && { leftOut }),
  };
}

function corpusOptions({ corpus, recordStatus, exact }: RunFlags): Corpus | null {
  if (corpus !== undefined) {
    return { folder: corpus, recordsStatus: recordStatus === true, isExact: exact };
  }
  if (recordStatus !== true && exact !== true) return null;
  const flag = recordStatus === true ? '--record-status' : '--exact';
  const text = `${flag} applies only to the scenarios of a corpus. Add --corpus DIR`;
  throw new CliError('arguments', text, flag);
}

/** Combines the stop conditions from `--cases`, `--time`, `--findings` and `--until`. */
function stopConditions({ cases, time, findings, until, shard }: RunFlags): StopConditions {
  const flagLimits = { cases: cases ?? null, seconds: time ?? null, findings: findings ?? null };
  const conditions = mergeStopConditions(
    { ...NO_CONDITIONS, ...flagLimits },
    until ?? NO_CONDITIONS,
  );
  const { plateauCases, plateauChance } = conditions;
  const hasNoPlateau = plateauCases === null && plateauChance === null;
  if (hasNoPlateau || (shard ?? UNSHARDED).of === 1) return conditions;
  const text =
    '--until cannot detect a plateau with --shard, because a shard sees only part of the campaign. Use --cases instead';
  throw new CliError('arguments', text, '--until');
}

/** Builds the options of a new campaign from the command-line flags. */
export async function newCampaignOptions(
  io: Io,
  system: SystemUnderTest,
  flags: RunFlags,
): Promise<CampaignConfig> {
  const host = selectHost(system, flags.host);
  // Choosing the faults may start the servers, before the seed is known.
  saveStartLogsIn(system, resolve(io.cwd, flags.out ?? `reports/${fileNameFor(system.name)}`));
  const resolved = await resolveFlags(io, system, host, flags);
  const { seed, replicas } = resolved;
  const shard = flags.shard ?? UNSHARDED;
  const shardSuffix = shard.of === 1 ? '' : `-${String(shard.index)}of${String(shard.of)}`;
  const { cases, findings: findingsMax, seconds, ...plateaus } = stopConditions(flags);
  const { plateauCases, plateauChance } = plateaus;
  const stopLimits = [cases, seconds, plateauCases, plateauChance];
  const redis = parseBackend(flags, host);
  const corpus = corpusOptions(flags);
  const hasLimit = plateaus.untilPlan ?? stopLimits.some((limit) => limit !== null);
  const limits = {
    casesMax: cases === null ? null : casesOfShard(cases, shard),
    secondsMax: hasLimit ? seconds : DEFAULT_SECONDS,
    awaitsFaults: !hasLimit,
    ...plateaus,
    findingsMax,
  };
  return {
    system,
    host,
    shard,
    ...limits,
    ...resolved,
    out: flags.out ?? `reports/${fileNameFor(system.name)}-${String(seed)}${shardSuffix}`,
    printsLogs: flags.logStderr === true,
    rerunCommand: (cases) =>
      formatRerunCommand(io, { ...flags, replicas, corpus }, redis, { system, host }, seed, cases),
    allowInconclusive: flags.allowInconclusive,
    shrink: flags.shrink,
    id: newCampaignId(),
    statesMax: flags.checkBudget ?? null,
    workers: chooseWorkerCount(flags, system, host, limits),
    clustersMax: flags.workers,
    redis,
    systemGiven: flags.system,
    ...(flags.faults === undefined ? {} : { faultsNamed: flags.faults }),
    resumed: null,
    signal: io.listenForInterrupt(),
    corpus,
  };
}

/** Builds the options of a resumed campaign from the settings saved in its directory. */
export async function resumedCampaignOptions(
  io: Io,
  folder: string,
  flags: RunFlags,
): Promise<CampaignConfig> {
  const resumed = await loadResumable(io, folder);
  const { systemGiven, system: name, host, seed, shard, replicas, ...others } = resumed.settings;
  const { id, guarantees, strategies, faultsNamed, ...limits } = others;
  const system = await loadSystem(io, systemGiven);
  saveStartLogsIn(system, resolve(io.cwd, folder));
  if (system.name !== name) {
    const text = `cannot resume: the campaign in ${folder} tested ${name}, but ${systemGiven} now exports ${system.name}`;
    throw new CliError('system', text, '--resume');
  }
  const allowInconclusive = flags.allowInconclusive ?? limits.allowInconclusive;
  const { statesMax, shrink } = limits;
  const isDefaultCampaign = resumed.deployed !== undefined;
  const systemFlags = {
    system: systemGiven,
    isDefaultCampaign,
    shard,
    replicas,
    allowInconclusive,
    shrink,
  };
  const redis = parseBackend(flags, host);
  const budget = statesMax === null ? {} : { checkBudget: statesMax };
  const corpus = corpusOptions(flags);
  const corpusFlags = { corpus: corpus ?? resumed.settings.corpus };
  const faults = faultsNamed === undefined ? {} : { faults: faultsNamed };
  const isDefault = guarantees.join() === (system.guarantees ?? LINEARIZABLE).join();
  const searchFlags = {
    ...faults,
    strategy: strategies,
    ...(isDefault ? {} : { guarantee: guarantees }),
  };
  const rerunFlags = { ...systemFlags, ...budget, ...corpusFlags, ...searchFlags };
  const savedSettings = { system, host, shard };
  return {
    id,
    ...savedSettings,
    ...limits,
    ...(await resolveFlags(io, system, host, { ...searchFlags, seed, replicas })),
    systemGiven,
    resumed,
    ...(faultsNamed === undefined ? {} : { faultsNamed }),
    allowInconclusive,
    out: folder,
    rerunCommand: (cases) => formatRerunCommand(io, rerunFlags, redis, savedSettings, seed, cases),
    workers: chooseWorkerCount(flags, system, host, limits),
    clustersMax: flags.workers,
    redis,
    signal: io.listenForInterrupt(),
    findingsMax: flags.findings ?? limits.findingsMax,
    corpus,
  };
}
