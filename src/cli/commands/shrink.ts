// `linlab shrink` shrinks a failing scenario while preserving its failure signature. By default it
// runs in the simulator and confirms the result over ZeroMQ if the system supports that host. For a
// nondeterministic system, each candidate runs several times.

import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { isSavedFailure } from '../../lab/replay/search.ts';
import { sessionMapping } from '../../lab/run/guarantees.ts';
import { checkRun } from '../../lab/run/check-run.ts';
import type { HostName, RunningSystem, SystemUnderTest } from '../../lab/run/system.ts';
import { defaultHost, HostError } from '../../lab/run/system.ts';
import { checkDeterminism } from '../../lab/run/determinism.ts';
import { formatScenario, parseScenario } from '../../builtin/formats.ts';
import type { Scenario } from '../../lab/scenario/scenario.ts';
import type { Guarantee } from '../../lab/scenario/guarantee.ts';
import { loadShrinkOptions } from '../../lab/shrink/system-options.ts';
import type { Execute, TargetFailure } from '../../lab/shrink/state.ts';
import { partsOf } from '../../lab/shrink/parts.ts';
import type { ShrinkResult } from '../../lab/shrink/shrink.ts';
import { shrink } from '../../lab/shrink/shrink.ts';
import { RUNS_TO_ACCEPT_MIN } from '../../lab/shrink/sequential-test.ts';
import type { ShrinkOutput } from '../../schemas/output.ts';
import { narrateRun } from '../../builtin/reports.ts';
import { withEventLoopYields } from '../scenario/event-loop-yield.ts';
import type { Context } from '../io/context.ts';
import { CliError } from '../io/errors.ts';
import {
  executeOnce,
  expectationOf,
  guaranteesFor,
  buildCheckedRecord,
  withSystem,
} from '../scenario/execute.ts';
import { EXIT } from '../io/exit-codes.ts';
import { fileNameFor, readText, displayPath, writeText } from '../io/files.ts';
import type { Budget } from '../arguments/flags.ts';
import { selectHost } from '../arguments/flags.ts';
import type { Io } from '../io/io.ts';
import { print, printJson, printStderr } from '../io/io.ts';
import { loadScenario, loadScenarioSystem } from '../load/load-file.ts';
import {
  printRepeatedShrink,
  shrinkByRepeatedRuns,
  DEFAULT_REPEAT_RUNS,
} from '../scenario/shrink-flaky.ts';
import { pluralize, describeSize, shrunkSize } from '../output/format.ts';

export interface ShrinkFlags {
  readonly system?: string;
  readonly guarantee?: readonly Guarantee[];
  readonly out?: string;
  /** Default: `sim` if the system supports it, otherwise the system's first host. */
  readonly host?: HostName;
  readonly times?: number;
  readonly budget?: Budget;
  readonly json?: true;
}

type HostedFlags = ShrinkFlags & { readonly host: HostName };

/** Runs the scenario and returns a copy whose `expected` field holds the result. */
async function withExpectation(
  system: SystemUnderTest,
  sim: RunningSystem,
  scenario: Scenario,
  guarantees: readonly Guarantee[],
): Promise<Scenario> {
  const record = buildCheckedRecord(
    system,
    'sim',
    scenario,
    await sim.execute(scenario),
    guarantees,
  );
  return { ...scenario, expected: expectationOf(record) };
}

async function confirmOverZeromq(
  system: SystemUnderTest,
  scenario: Scenario,
): Promise<boolean | null> {
  if (!system.hosts.includes('zeromq')) return null;
  try {
    const { traceHash } = await executeOnce(system, 'zeromq', scenario);
    return traceHash === scenario.expected?.traceHash;
  } catch (error) {
    if (error instanceof HostError) return error.code === 'divergence' ? false : null;
    throw error;
  }
}

/** Returns the path `NAME.<suffix>.json` in the same directory as `file`. */
function siblingPath(file: string, suffix: string): string {
  return `${file.replace(/(\.run)?\.(json|ya?ml)$/, '')}.${suffix}.json`;
}

/**
 * Saves the scenarios that failed with other signatures during shrinking. Returns their signatures
 * and paths.
 */
async function saveOtherFailures(
  io: Io,
  file: string,
  failures: ShrinkResult['slipped'],
  addExpectation: (scenario: Scenario) => Promise<Scenario>,
): Promise<ShrinkOutput['others']> {
  const others: { signature: string; scenario: string }[] = [];
  for (const [signature, scenario] of failures) {
    const path = siblingPath(file, fileNameFor(signature));
    writeText(io, path, formatScenario(await addExpectation(scenario)));
    others.push({ signature, scenario: displayPath(io, resolve(io.cwd, path)) });
  }
  return others;
}

class Interrupted extends Error {}

/**
 * Shrinks the scenario. If interrupted, returns the smallest scenario so far that failed with the
 * same signature, or null if there is none.
 */
async function shrinkUntilAborted(
  signal: AbortSignal,
  sim: RunningSystem,
  systemOptions: Awaited<ReturnType<typeof loadShrinkOptions>>,
  original: Scenario,
  { signature, guarantees }: TargetFailure,
): Promise<ShrinkResult | null> {
  let smallest: Scenario | null = null;
  let runs = 0;
  const execute: Execute = async (scenario, options) => {
    const outcome = await sim.execute(scenario, options);
    // `sim.execute` first yields to the event loop, so an interrupt may have arrived during the
    // call.
    if (signal.aborted) throw new Interrupted();
    runs++;
    const { signature: actualSignature } = checkRun(outcome, guarantees, sessionMapping(scenario));
    const isSmaller = smallest === null || partsOf(scenario).length <= partsOf(smallest).length;
    if (actualSignature === signature && isSmaller) smallest = scenario;
    return outcome;
  };
  try {
    return await shrink({ scenario: original, signature, guarantees, execute, ...systemOptions });
  } catch (error) {
    if (!(error instanceof Interrupted)) throw error;
  }
  if (smallest === null) return null;
  const { provenance } = original;
  const provenanceField = provenance === undefined ? {} : { provenance };
  const scenario = { ...(smallest as Scenario), ...provenanceField };
  return { scenario, runs, slipped: new Map(), finished: false };
}

function earlyInterruptError(file: string): CliError {
  const text = `interrupted before anything smaller than ${file} was found; nothing was written`;
  return new CliError('interrupted', text, null, EXIT.interrupted);
}

/** Throws CliError if `out` exists and is not a scenario file. */
async function checkOutputPath(io: Io, out: string): Promise<void> {
  if (!existsSync(resolve(io.cwd, out))) return;
  try {
    parseScenario(await readText(io, out), out);
  } catch {
    const text = `${out} already exists and is not a scenario. Remove it, or choose a different path for --out`;
    throw new CliError('arguments', text, '--out');
  }
}

const describeRunLimit = (runs: number, out: string): string =>
  `shrinking reached its limit of ${pluralize(runs, 'run')}, so the scenario may not be minimal. To continue, run linlab shrink ${out}`;

interface DeterministicOptions {
  readonly guarantees: readonly Guarantee[];
  readonly out: string;
  readonly signal: AbortSignal;
}

/**
 * The first difference between two runs of the same scenario. If runs diverge, one run per
 * candidate is not enough for shrinking.
 */
interface Divergence {
  readonly parting: string;
}

/**
 * Shrinks with one run per candidate. Returns null if the scenario does not fail, or the first
 * divergence if the system is nondeterministic.
 */
async function shrinkDeterministically(
  io: Io,
  file: string,
  system: SystemUnderTest,
  original: Scenario,
  { guarantees, out, signal }: DeterministicOptions,
): Promise<ShrinkOutput | Divergence | null> {
  return withSystem(system, 'sim', async (sim) => {
    const before = await checkDeterminism(sim, original, guarantees);
    if (!before.isDeterministic) return before;
    const { signature, anomaly } = before.judgement;
    if (signature === null) return null;
    const startedAt = performance.now();
    const target = { signature, guarantees };
    const systemOptions = await loadShrinkOptions(system);
    const shrunk = await shrinkUntilAborted(
      signal,
      withEventLoopYields(sim),
      systemOptions,
      original,
      target,
    );
    if (shrunk === null) throw earlyInterruptError(file);
    const { scenario, runs, slipped, finished } = shrunk;
    if (!finished && !signal.aborted) printStderr(io, describeRunLimit(runs, out));
    const shrinkMs = Math.round(performance.now() - startedAt);
    const after = await checkDeterminism(sim, scenario, guarantees, signature);
    if (!after.isDeterministic) return after;
    const addExpectation = (candidate: Scenario): Promise<Scenario> =>
      withExpectation(system, sim, candidate, guarantees);
    const shrunkScenario = await addExpectation(scenario);
    writeText(io, out, formatScenario(shrunkScenario));
    return {
      format: 'linlab/shrink@1',
      signature,
      anomaly: anomaly ?? signature,
      scenario: displayPath(io, resolve(io.cwd, out)),
      shrunk: shrunkSize(shrunkScenario),
      shrinkRuns: runs,
      shrinkMs,
      confirmed: {
        zeromq: signal.aborted ? null : await confirmOverZeromq(system, shrunkScenario),
      },
      others: await saveOtherFailures(io, file, slipped, addExpectation),
    };
  });
}

async function printShrunk(io: Io, system: SystemUnderTest, output: ShrinkOutput): Promise<void> {
  const shrunkScenario = await loadScenario(io, output.scenario);
  for (const line of narrateRun(await executeOnce(system, 'sim', shrunkScenario))) print(io, line);
  const { zeromq } = output.confirmed;
  const confirmation = zeromq === true ? '; confirmed over ZeroMQ' : '; not confirmed over ZeroMQ';
  const suffix = system.hosts.includes('zeromq') ? confirmation : '';
  print(
    io,
    `\n${describeSize(shrunkScenario)}, after ${pluralize(output.shrinkRuns, 'run')}${suffix}`,
  );
  print(io, output.scenario);
  for (const { signature, scenario } of output.others) {
    print(io, `also found while shrinking: ${signature}: ${scenario}`);
  }
}

function nothingToShrinkError(
  file: string,
  original: Scenario,
  system: SystemUnderTest,
  flags: HostedFlags,
): CliError {
  const { host, times = host === 'sim' ? 1 : DEFAULT_REPEAT_RUNS } = flags;
  const runs = times === 1 ? '' : ` within ${pluralize(times, 'run')}`;
  const within = flags.budget === undefined ? runs : ' in the runs that --budget and --times allow';
  const hint = isSavedFailure(original, host)
    ? '; linlab replay searches nearby schedules for the saved failure'
    : '';
  const text = `${file} does not fail on ${system.name}${within}: there is nothing to shrink${hint}`;
  return new CliError('input', text, file);
}

/** Throws CliError if `--times` allows too few runs for the shrinker to accept any candidate. */
function checkTimesFlag({ times }: ShrinkFlags): void {
  if (times === undefined || times >= RUNS_TO_ACCEPT_MIN) return;
  const text = `--times must be at least ${String(RUNS_TO_ACCEPT_MIN)} for shrinking, but received ${String(times)}`;
  throw new CliError('arguments', text, '--times');
}

/**
 * Shrinks with one run per candidate if the system is deterministic in the simulator. Otherwise, or
 * with `--times` or `--budget`, runs each candidate several times.
 */
async function shrinkScenario(
  io: Io,
  file: string,
  system: SystemUnderTest,
  original: Scenario,
  flags: HostedFlags,
  signal: AbortSignal,
): Promise<ShrinkOutput | null> {
  const { host, times, budget } = flags;
  const out = flags.out ?? siblingPath(file, 'shrunk');
  const guarantees = flags.guarantee ?? guaranteesFor(original);
  const shrinkRepeating = (parting: string | null): Promise<ShrinkOutput | null> =>
    shrinkByRepeatedRuns(io, {
      system,
      host,
      original,
      guarantees,
      times,
      budget,
      parting,
      out,
      signal,
    });
  if (host !== 'sim' || times !== undefined || budget !== undefined) return shrinkRepeating(null);
  const exact = await shrinkDeterministically(io, file, system, original, {
    guarantees,
    out,
    signal,
  });
  if (exact === null || 'signature' in exact) return exact;
  printStderr(io, `${system.name} is not deterministic: ${exact.parting}`);
  return shrinkRepeating(exact.parting);
}

export async function shrinkCommand(
  { io, setExitCode }: Context,
  file: string,
  rawFlags: ShrinkFlags,
): Promise<void> {
  checkTimesFlag(rawFlags);
  const original = await loadScenario(io, file);
  if (file === '-' && rawFlags.out === undefined) {
    throw new CliError(
      'arguments',
      '--out is required when the scenario is read from standard input',
      '--out',
    );
  }
  const system = await loadScenarioSystem(io, file, original, rawFlags.system);
  const host =
    rawFlags.host === undefined ? defaultHost(system) : selectHost(system, rawFlags.host);
  const flags = { ...rawFlags, host };
  if (flags.json !== true) printStderr(io, `shrinking ${describeSize(original)}`);
  if (flags.out !== undefined) await checkOutputPath(io, flags.out);
  const signal = io.listenForInterrupt();
  const output = await shrinkScenario(io, file, system, original, flags, signal);
  if (output === null && signal.aborted) throw earlyInterruptError(file);
  if (output === null) throw nothingToShrinkError(file, original, system, flags);
  if (flags.json === true) printJson(io, output);
  else if (output.rate !== undefined) {
    const guarantees = flags.guarantee ?? guaranteesFor(original);
    await printRepeatedShrink(io, flags.system ?? system.name, host, guarantees, output);
  } else await printShrunk(io, system, output);
  if (signal.aborted) printStderr(io, 'interrupted: the scenario may not be minimal');
  setExitCode(signal.aborted ? EXIT.interrupted : EXIT.violation);
}
