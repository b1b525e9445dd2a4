// `linlab demo` has three parts. First, the protocol of kvpaxos passes over real sockets. Second, the
// deployed store passes two fixed scenarios. Then linlab finds a mutant's bug in the simulator, shrinks
// the failure, confirms it over ZeroMQ and explains it. Every part is bounded by cases, so the result
// does not depend on the machine's speed.

import { pluralize, formatDecimal } from '../../base/numbers.ts';
import { campaignVerdict } from '../../lab/campaign/verdict.ts';
import { PORTFOLIO } from '../../lab/generate/strategies.ts';
import type { HostName } from '../../lab/run/system.ts';
import { LINEARIZABLE } from '../../lab/scenario/guarantee.ts';
import type { KvpaxosSystem } from '../../kvpaxos/testing/system.ts';
import { CORRECT_STORE, SYSTEMS } from '../../kvpaxos/testing/registry.ts';
import type { CampaignOutput } from '../../schemas/output.ts';
import { describeHostErrors } from '../../runner/campaign/host-errors.ts';
import type { CampaignConfig, FinishedCampaign } from '../../runner/campaign/campaign.ts';
import { newCampaignId, performCampaign } from '../../runner/campaign/campaign.ts';
import type { Context } from '../io/context.ts';
import type { ExitCode } from '../../runner/exit-codes.ts';
import { EXIT } from '../../runner/exit-codes.ts';
import type { Io } from '../io/io.ts';
import { colorsFor, print, printJson, printStderr } from '../io/io.ts';
import { formatReplayCommand } from '../../runner/replay-command.ts';
import { colorVerdict, verdictCounts } from '../output/format.ts';
import { printFinding } from '../output/print-run.ts';
import { describeGaps } from '../../lab/campaign/inconclusive.ts';
import { newProgressView } from '../output/progress.ts';
import { reportUnsavedFindings } from '../output/unsaved-findings.ts';
import type { DeployedResult } from './deployed.ts';
import { testDeployed } from './deployed.ts';
import { STAGES_FOLDER } from '../../runner/campaign/layout.ts';

export interface DemoFlags {
  readonly seed: number;
  readonly time?: number;
  readonly host: HostName;
  readonly out: string;
  readonly json?: true;
}

/**
 * This mutant lets a partitioned leader serve stale reads, which is easy to understand without
 * knowing Paxos.
 */
const MUTANT_NAME = 'kvpaxos:local-reads';

/** The search ends at its first finding, which usually takes a few dozen cases. */
const MUTANT_CASES_MAX = 5000;

/** Unmodified kvpaxos runs the next number of cases for as long as its pass lacks evidence. */
const UNMODIFIED_CASES = [8, 32, 128];

const REPLICAS = 3;

type PhaseOptions = Pick<
  CampaignConfig,
  'system' | 'host' | 'out' | 'casesMax' | 'secondsMax' | 'findingsMax'
>;

async function runPhase(
  io: Io,
  signal: AbortSignal,
  flags: DemoFlags,
  phase: PhaseOptions,
): Promise<FinishedCampaign> {
  const { seed } = flags;
  const { host } = phase;
  const name = phase.system.name;
  const rerunCommand = (cases: number | null): string =>
    `${io.command} run --system ${name} --host ${host} --seed ${String(seed)} --cases ${String(Math.max(1, cases ?? 0))}`;
  const singleWorker = { id: newCampaignId(), workers: 1, redis: null };
  const execution = { shard: { index: 1, of: 1 }, ...singleWorker, resumed: null, corpus: null };
  const defaults = {
    ...execution,
    plateauCases: null,
    plateauChance: null,
    replicas: REPLICAS,
    strategies: PORTFOLIO,
    guarantees: LINEARIZABLE,
    statesMax: null,
    systemGiven: name,
  };
  const options = { ...phase, ...defaults, seed, signal, rerunCommand };
  return performCampaign(
    io,
    options,
    await newProgressView(io, flags.json === true, signal, options),
  );
}

/**
 * Returns whether every case was linearizable and the campaign exercised the system enough for that
 * result to be meaningful.
 */
function hasPassed({ output }: Pick<FinishedCampaign, 'output'>): boolean {
  return campaignVerdict(output) === 'linearizable';
}

/**
 * Returns whether the campaign found a failure whose shrunk scenario also reproduced over real
 * sockets.
 */
export function isCaught({ folder }: Pick<FinishedCampaign, 'folder'>): boolean {
  return folder.findings.some(({ confirmed }) => confirmed.zeromq === true);
}

function printPhase(io: Io, passed: boolean, { result, folder, broken }: FinishedCampaign): void {
  const { system, cases, casesPerSecond } = result;
  const findingCount = pluralize(folder.findings.length, 'finding');
  const summary = `${pluralize(cases, 'case')} (${formatDecimal(casesPerSecond)}/s): ${verdictCounts(result)}, ${findingCount}`;
  const verdict = passed ? 'linearizable' : 'violation';
  print(io, colorVerdict(colorsFor(io, io.stdout), verdict, `${system}: ${summary}`));
  for (const gap of describeGaps(result)) print(io, `  inconclusive: ${gap}`);
  for (const line of describeHostErrors(broken)) print(io, `  ${line}`);
}

function printFirstFinding(io: Io, { folder, output, closeResult }: FinishedCampaign): void {
  const [finding] = folder.findings;
  const path = output.findings[0]?.scenario;
  if (finding === undefined || path === undefined) return;
  print(io, '');
  printFinding(io, finding, {
    commands: [
      ['replay', formatReplayCommand(io, path, finding.record, folder.systemGiven)],
      ['report', closeResult.report ?? 'could not be written'],
    ],
  });
}

function mutantSystem(): KvpaxosSystem {
  return SYSTEMS.find(({ name }) => name === MUTANT_NAME) ?? CORRECT_STORE;
}

/** The output of `demo --json`. */
export interface DemoOutput {
  readonly format: 'linlab/demo@1';
  readonly sound: CampaignOutput;
  /** The runs of the deployed store, up to the first that did not pass. */
  readonly deployed: readonly DeployedResult[];
  /**
   * The campaign against the mutant, or null if the demo was interrupted before that campaign
   * started.
   */
  readonly planted: CampaignOutput | null;
  /** True if unmodified kvpaxos and the deployed store passed, and the mutant was caught. */
  readonly ok: boolean;
}

interface DemoResults {
  readonly unmodified: FinishedCampaign;
  readonly deployed: readonly DeployedResult[];
  readonly mutated: FinishedCampaign | null;
  readonly interrupted: boolean;
}

async function testUnmodified(
  io: Io,
  signal: AbortSignal,
  flags: DemoFlags,
): Promise<FinishedCampaign> {
  const { host, time = null } = flags;
  const phase = { system: CORRECT_STORE, host, out: `${flags.out}/sound`, findingsMax: null };
  const budgets = time === null ? [...UNMODIFIED_CASES] : [null, ...UNMODIFIED_CASES];
  for (;;) {
    const casesMax = budgets.shift() ?? null;
    const secondsMax = casesMax === null ? time : null;
    const length = casesMax === null ? `${String(time)} s of` : String(casesMax);
    if (flags.json !== true)
      printStderr(io, `1 of 3: unmodified kvpaxos on ${host}, ${length} generated cases`);
    const campaign = await runPhase(io, signal, flags, { ...phase, casesMax, secondsMax });
    const { cases, verdicts } = campaign.result;
    const isTooShort = verdicts.linearizable === cases && !hasPassed(campaign);
    if (!isTooShort || budgets.length === 0 || signal.aborted) return campaign;
  }
}

async function runPhases(io: Io, flags: DemoFlags): Promise<DemoResults> {
  const signal = io.listenForInterrupt();
  const printsText = flags.json !== true;
  const mutant = mutantSystem();
  const unmodified = await testUnmodified(io, signal, flags);
  if (printsText) printPhase(io, hasPassed(unmodified), unmodified);
  if (signal.aborted) return { unmodified, deployed: [], mutated: null, interrupted: true };
  if (printsText) printStderr(io, '\n2 of 3: the server and client that users deploy');
  const deployed = await testDeployed(io, signal, `${flags.out}/${STAGES_FOLDER}`, printsText);
  if (signal.aborted) return { unmodified, deployed, mutated: null, interrupted: true };
  if (printsText)
    printStderr(
      io,
      `\n3 of 3: simulated cases on a mutant with one broken rule: ${mutant.description}`,
    );
  const mutated = await runPhase(io, signal, flags, {
    system: mutant,
    out: flags.out,
    host: 'sim',
    casesMax: MUTANT_CASES_MAX,
    secondsMax: null,
    findingsMax: 1,
  });
  const caught = isCaught(mutated);
  if (printsText) print(io, caught ? `✓ ${mutant.name}: caught` : `✗ ${mutant.name}: NOT caught`);
  if (printsText) printFirstFinding(io, mutated);
  return { unmodified, deployed, mutated, interrupted: signal.aborted };
}

/** Describes the first part that did not have its expected result, or returns null. */
function findProblem({ unmodified, deployed, mutated }: DemoResults): string | null {
  if (!hasPassed(unmodified)) return 'unmodified kvpaxos did not pass';
  if (deployed.some(({ verdict }) => verdict !== 'linearizable'))
    return 'the deployed store did not pass; see part 2 of 3';
  return mutated !== null && isCaught(mutated) ? null : 'the mutant was not caught';
}

function printConclusion(io: Io, results: DemoResults): void {
  const colors = colorsFor(io, io.stdout);
  if (results.interrupted) {
    const part =
      results.mutated === null ? '; part 3 of 3, the mutant, did not run' : ' in part 3 of 3';
    return print(io, colorVerdict(colors, 'unknown', `interrupted${part}`));
  }
  const problem = findProblem(results);
  if (problem !== null) return print(io, colorVerdict(colors, 'violation', problem));
  print(
    io,
    colorVerdict(colors, 'linearizable', 'unmodified kvpaxos passed, and the mutant was caught'),
  );
}

export async function demoCommand({ io }: Context, flags: DemoFlags): Promise<ExitCode> {
  const results = await runPhases(io, flags);
  const { unmodified, deployed, mutated, interrupted } = results;
  const ok = findProblem(results) === null;
  if (flags.json === true) {
    const planted = mutated?.output ?? null;
    const output: DemoOutput = {
      format: 'linlab/demo@1',
      sound: unmodified.output,
      deployed,
      planted,
      ok,
    };
    printJson(io, output);
  } else printConclusion(io, results);
  const phases = mutated === null ? [unmodified] : [unmodified, mutated];
  for (const phase of phases) reportUnsavedFindings(io, phase, flags.json === true);
  if (phases.some(({ closeResult }) => closeResult.problem !== null)) return EXIT.internal;
  if (interrupted) return EXIT.interrupted;
  if (ok) return EXIT.linearizable;
  const verdicts = [campaignVerdict(unmodified.output), ...deployed.map(({ verdict }) => verdict)];
  return verdicts.includes('violation') ? EXIT.violation : EXIT.unknown;
}
