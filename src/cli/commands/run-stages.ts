// Runs the stages of the default campaign. Each is a campaign of its own in a subdirectory, and gets
// its limits from the whole campaign.

import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { Stage } from '../../builtin/default-campaign.ts';
import { DEFAULT_STAGES } from '../../builtin/default-campaign.ts';
import type { StopReason } from '../../lab/campaign/campaign.ts';
import { EMPTY_SUM } from '../../lab/campaign/execution/batch.ts';
import { summarizeCounts } from '../../lab/campaign/statistics/summary.ts';
import { campaignVerdict } from '../../lab/campaign/verdict.ts';
import { PORTFOLIO } from '../../lab/generate/strategies.ts';
import type { HostName, SystemUnderTest } from '../../lab/run/system.ts';
import { faultsOn } from '../../lab/run/system.ts';
import { isLinearizabilityOnly } from '../../lab/scenario/guarantee.ts';
import type { CampaignConfig, RunningCampaign, Stages } from '../../runner/campaign/campaign.ts';
import { performCampaign } from '../../runner/campaign/campaign.ts';
import { adoptFinding } from '../../runner/campaign/folder.ts';
import { PROGRESS_FILE, stagePathOf } from '../../runner/campaign/layout.ts';
import { loadResumable } from '../../runner/campaign/state.ts';
import { displayPath } from '../../runner/files.ts';
import { loadSystem } from '../../runner/load/load-system.ts';
import type { StageOutput } from '../../schemas/output.ts';
import type { Io } from '../io/io.ts';
import { printStderr } from '../io/io.ts';
import type { RunFlags } from './run-options.ts';
import { newCampaignOptions, resumedCampaignOptions } from './run-options.ts';

/** A stage runs this many cases even if the time is up. The second includes a power loss. */
const CASES_MIN = 2;

/** With less time than this, a stage runs `CASES_MIN` cases. */
const SECONDS_MIN = 5;

type Limits = Pick<RunFlags, 'cases' | 'time'>;

interface Budget extends Pick<RunningCampaign, 'seconds'> {
  readonly config: Pick<CampaignConfig, 'secondsMax' | 'shard'>;
  readonly result: Pick<RunningCampaign['result'], 'cases' | 'ended'>;
}

const shareOf = (stages: readonly Stage[]): number =>
  stages.reduce((sum, { share }) => sum + share, 0);

/** Divides the remaining time among this stage and the later ones, so that delays do not add up. */
export function limitsOf({ config, result, seconds }: Budget, stage: Stage): Limits {
  const { secondsMax, shard } = config;
  const remaining = DEFAULT_STAGES.slice(DEFAULT_STAGES.indexOf(stage));
  const time = (((secondsMax ?? Infinity) - seconds()) * stage.share) / shareOf(remaining);
  if (time < SECONDS_MIN) return { cases: CASES_MIN * shard.of };
  if (result.ended?.kind === 'time') return { time };
  const cases = Math.max(CASES_MIN, Math.ceil(result.cases / stage.oneCasePer)) * shard.of;
  return secondsMax === null ? { cases } : { cases, time };
}

/** Keeps the faults of `--faults` that the stage's system tolerates and this machine can inject. */
async function selectFaults(
  io: Io,
  system: SystemUnderTest,
  host: HostName,
  named: readonly string[],
): Promise<Pick<RunFlags, 'faults' | 'allowInconclusive'>> {
  const tolerated = faultsOn(system, host).filter((kind) => named.includes(kind));
  const impossible = (await system.impossible?.(tolerated, host)) ?? [];
  const faults: string[] = tolerated.filter(
    (kind) => !impossible.some(({ fault }) => fault === kind),
  );
  const omitted = named.filter((name) => name !== 'none' && !faults.includes(name));
  if (omitted.length > 0)
    printStderr(io, `skipped fault: ${system.name} on ${host} runs without ${omitted.join(', ')}`);
  // No number of cases could give this stage the evidence of a fault.
  return faults.length === 0 ? { faults: ['none'], allowInconclusive: true } : { faults };
}

/** Returns the flags that apply to a stage, except for its limits and faults. */
function flagsOf(config: CampaignConfig, stage: Stage, { workers }: RunFlags): RunFlags {
  const { seed, shard, replicas, guarantees, statesMax, findingsMax } = config;
  return {
    system: stage.system,
    host: stage.host,
    seed,
    shard,
    replicas,
    strategy: PORTFOLIO,
    allowInconclusive: config.allowInconclusive,
    shrink: config.shrink,
    ...(!isLinearizabilityOnly(guarantees) && { guarantee: guarantees }),
    ...(statesMax !== null && { checkBudget: statesMax }),
    ...(findingsMax !== null && { findings: findingsMax }),
    ...(workers !== undefined && { workers }),
  };
}

/** A stage has the ID of its campaign, which tells its checkpoint from that of an earlier one. */
async function canResume(io: Io, { id, resumed }: CampaignConfig, out: string): Promise<boolean> {
  if (resumed === null || !existsSync(resolve(io.cwd, join(out, PROGRESS_FILE)))) return false;
  return (await loadResumable(io, out)).settings.id === id;
}

async function configure(
  io: Io,
  campaign: RunningCampaign,
  stage: Stage,
  flags: RunFlags,
): Promise<CampaignConfig> {
  const { config, folder: parent } = campaign;
  const out = stagePathOf(parent.path, stage.host);
  if (await canResume(io, config, out))
    return { ...(await resumedCampaignOptions(io, out, flags)), parent };
  const system = await loadSystem(io, stage.system);
  const faults =
    config.faultsNamed && (await selectFaults(io, system, stage.host, config.faultsNamed));
  const limits = limitsOf(campaign, stage);
  const options = await newCampaignOptions(io, system, { ...flags, ...limits, ...faults });
  // Probing the machine for possible faults has used some of the time.
  const { time = SECONDS_MIN } = limitsOf(campaign, stage);
  const { id, awaitsFaults } = config;
  return { ...options, secondsMax: options.secondsMax && time, awaitsFaults, id, out, parent };
}

/** Describes a stage that `error` stopped. The whole campaign already has its findings. */
function stoppedStage(
  io: Io,
  { config: { seed }, folder }: RunningCampaign,
  { system, host }: Stage,
  error: unknown,
): StageOutput {
  return {
    format: 'linlab/campaign@1',
    system,
    host,
    seed,
    cases: 0,
    casesPerSecond: 0,
    operations: 0,
    virtualSeconds: 0,
    verdicts: { linearizable: 0, violation: 0, unknown: 0 },
    coverage: EMPTY_SUM.coverage,
    ...summarizeCounts(EMPTY_SUM),
    findings: [],
    out: displayPath(io, resolve(io.cwd, stagePathOf(folder.path, host))),
    rerun: `${io.command} run --system ${system} --host ${host} --seed ${String(seed)}`,
    error: error instanceof Error ? error.message : String(error),
  };
}

async function runStage(
  io: Io,
  campaign: RunningCampaign,
  stage: Stage,
  flags: RunFlags,
): Promise<StageOutput> {
  const { config, folder, view } = campaign;
  if (!flags.json) view.log(`${stage.system} on ${stage.host}, seed ${String(config.seed)}`);
  try {
    const stageIo = { ...io, listenForInterrupt: (): AbortSignal => config.signal };
    const options = await configure(stageIo, campaign, stage, flagsOf(config, stage, flags));
    for (const finding of options.resumed?.before.findings ?? []) adoptFinding(io, folder, finding);
    const examineSeconds = config.secondsMax;
    const finished = await performCampaign(io, { ...options, examineSeconds }, view);
    const { output, closeResult, rerunCommand: rerun } = finished;
    return { ...output, rerun, ...(closeResult.problem && { error: closeResult.problem.message }) };
  } catch (error) {
    return stoppedStage(io, campaign, stage, error);
  }
}

/** Later stages would spend their time on the same bug, with larger findings. */
const endsCampaign = (stage: StageOutput): boolean =>
  stage.error !== undefined || campaignVerdict(stage) === 'violation';

async function runStages(
  io: Io,
  campaign: RunningCampaign,
  flags: RunFlags,
): Promise<StopReason | null> {
  const { config, result, folder } = campaign;
  if (result.verdicts.violation > 0) return null;
  const finished = (folder.deployed ?? []).filter(
    ({ ended }) => ended !== undefined && ended.kind !== 'interrupt',
  );
  for (const stage of DEFAULT_STAGES.slice(finished.length)) {
    if (config.signal.aborted) return { kind: 'interrupt' };
    campaign.saveCheckpoint();
    const output = await runStage(io, campaign, stage, flags);
    // Ctrl-C also reaches servers that are starting, which then seem to fail.
    if (config.signal.aborted && output.error !== undefined) return { kind: 'interrupt' };
    finished.push(output);
    folder.deployed = [...finished];
    const { ended } = output;
    if (ended?.kind === 'interrupt' || ended?.kind === 'findings') return ended;
    // Such a stage may have run until its deadline, and the campaign cannot pass anyway.
    const isLate =
      output.verdicts.unknown > 0 && campaign.seconds() > (config.secondsMax ?? Infinity);
    if (isLate || endsCampaign(output)) break;
  }
  return null;
}

export const defaultStages = (io: Io, flags: RunFlags): Stages => ({
  systems: DEFAULT_STAGES.map(({ system }) => system),
  share: shareOf(DEFAULT_STAGES),
  run: (campaign) => runStages(io, campaign, flags),
});
