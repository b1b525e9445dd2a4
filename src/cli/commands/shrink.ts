// `linlab shrink` shrinks a failing scenario, and saves and prints the result.

import { resolve } from 'node:path';
import { pluralize } from '../../base/numbers.ts';
import { describeErrors } from '../../lab/campaign/findings/error-log.ts';
import type { Finding, OtherFailure } from '../../lab/campaign/findings/finding-types.ts';
import { examineSavedFailure } from '../../lab/replay/examine.ts';
import { isSavedFailure } from '../../lab/replay/search.ts';
import { describeRate } from '../../lab/run/rate.ts';
import type { HostName, SystemUnderTest } from '../../lab/run/system.ts';
import { defaultHost } from '../../lab/run/system.ts';
import type { Scenario } from '../../lab/scenario/scenario.ts';
import type { Guarantee } from '../../lab/scenario/guarantee.ts';
import { shrunkSize } from '../../lab/scenario/size.ts';
import { RUNS_TO_ACCEPT_MIN } from '../../lab/shrink/sequential-test.ts';
import { withAttention } from '../../lab/run/watch.ts';
import { attend } from '../../runner/attend.ts';
import { attendanceOf } from '../output/progress.ts';
import { CliError } from '../../runner/errors.ts';
import { makeInterruptible } from '../../runner/event-loop-yield.ts';
import { quoteArgument } from '../../runner/replay-command.ts';
import type { ShrinkOutput } from '../../schemas/output.ts';
import type { Context } from '../io/context.ts';
import { guaranteesFor, scenarioToRun } from '../../lab/replay/execute.ts';
import { EXIT } from '../../runner/exit-codes.ts';
import {
  fileNameFor,
  firstFreePath,
  displayPath,
  isSameFile,
  writeText,
} from '../../runner/files.ts';
import type { Budget } from '../arguments/flags.ts';
import { selectHost } from '../arguments/flags.ts';
import type { Io } from '../io/io.ts';
import { printJson, printStderr } from '../io/io.ts';
import { loadScenario, loadScenarioSystem } from '../../runner/load/load-file.ts';
import { describeSize } from '../output/format.ts';
import { printFinding } from '../output/print-run.ts';
import {
  checkOutput,
  isReplaceable,
  scenarioWithChecksum,
  shrunkFrom,
} from '../../runner/own-output.ts';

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

const DEFAULT_REPEAT_RUNS = 10;
const DEFAULT_BUDGET: Budget = { runsMax: 200, msMax: Infinity };

type HostedFlags = ShrinkFlags & { readonly host: HostName };

/** Returns `NAME.<suffix>` in the same directory as `file`. */
function siblingStem(file: string, suffix: string): string {
  return `${file.replace(/(\.run)?\.(json|ya?ml)$/, '')}.${suffix}`;
}

/** Writes the shrunk scenario to `out`, and the other failures next to `file`. */
function saveResult(
  io: Io,
  file: string,
  original: Scenario,
  out: string,
  finding: Finding,
  others: readonly OtherFailure[],
): ShrinkOutput {
  const save = (path: string, scenario: Scenario): string => {
    writeText(io, path, scenarioWithChecksum(scenario, original));
    return displayPath(io, resolve(io.cwd, path));
  };
  const pathOf = ({ signature }: OtherFailure): string =>
    firstFreePath(siblingStem(file, fileNameFor(signature)), (path) =>
      isReplaceable(io, path, shrunkFrom(original)),
    );
  const { signature, anomaly, scenario, shrinkRuns, confirmed, rate, parting, shrunkToTheEnd } =
    finding;
  return {
    format: 'linlab/shrink@1',
    signature,
    anomaly,
    scenario: save(out, scenario),
    shrunk: shrunkSize(scenario),
    shrinkRuns,
    shrinkMs: Math.round(finding.shrinkMs),
    confirmed,
    ...(rate && { rate, rateBefore: finding.rateBefore ?? rate, shrunkToTheEnd }),
    ...(parting === null ? {} : { parting }),
    others: others.map((other) => ({
      signature: other.signature,
      scenario: save(pathOf(other), other.scenario),
    })),
  };
}

function earlyInterruptError(file: string): CliError {
  const text = `interrupted before anything smaller than ${file} was found; nothing was written`;
  return new CliError('interrupted', text, null, EXIT.interrupted);
}

/** Throws CliError if `out` is the input, or holds anything but an unedited result of shrinking it. */
function checkOutputPath(io: Io, file: string, original: Scenario, out: string): void {
  if (file !== '-' && isSameFile(io, file, out)) {
    const text = `the shrunk scenario would overwrite its input, ${file}. Choose another path with --out`;
    throw new CliError('arguments', text, '--out');
  }
  checkOutput(io, out, shrunkFrom(original), '--out');
}

const describeRunLimit = (runs: number, out: string): string =>
  `shrinking reached its limit of ${pluralize(runs, 'run')}, so the scenario may not be minimal. To continue, run linlab shrink ${out}`;

function printShrunk(io: Io, finding: Finding, output: ShrinkOutput, flags: HostedFlags): void {
  const { record, rate, rateBefore } = finding;
  const guarantees = record.judgement.guarantees?.map(({ guarantee }) => guarantee).join(',');
  const repeats =
    rate &&
    ` --host ${flags.host} --times ${String(Math.max(1, rate.runs))}${guarantees === undefined ? '' : ` --guarantee ${guarantees}`}`;
  const replay = `${io.command} replay ${quoteArgument(output.scenario)} --system ${quoteArgument(flags.system ?? record.system)}`;
  printFinding(io, finding, {
    notes: rate && rateBefore ? [`Before shrinking: ${describeRate(rateBefore)}.`] : [],
    commands: [
      ['replay', replay + (repeats ?? '')],
      ...output.others.map(
        ({ signature, scenario }) =>
          ['also found while shrinking', `${signature}: ${scenario}`] as const,
      ),
    ],
  });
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
  const { times, budget, out = `${siblingStem(file, 'shrunk')}.json` } = flags;
  checkOutputPath(io, file, original, out);
  if (flags.json !== true) printStderr(io, `shrinking ${describeSize(original)}`);
  const signal = io.listenForInterrupt();
  const { findings, others } = await attend(
    attendanceOf(io, 'shrinking', flags, signal),
    (attention) =>
      examineSavedFailure({
        system: withAttention(makeInterruptible(system), attention),
        host,
        scenario: scenarioToRun(system, original, flags.guarantee),
        signal,
        guarantees: flags.guarantee ?? guaranteesFor(original, system),
        budget,
        repeats: {
          ...(budget ?? DEFAULT_BUDGET),
          times: times ?? DEFAULT_REPEAT_RUNS,
          isForced: host !== 'sim' || times !== undefined,
        },
      }),
  );
  const [finding] = findings;
  if (finding === undefined)
    throw signal.aborted
      ? earlyInterruptError(file)
      : nothingToShrinkError(file, original, system, flags);
  const output = saveResult(io, file, original, out, finding, others);
  if (finding.parting !== null && flags.json === true)
    printStderr(io, `${system.name} is not deterministic: ${finding.parting}`);
  if (finding.rate === null && !finding.shrunkToTheEnd && finding.shrinkRuns > 0 && !signal.aborted)
    printStderr(io, describeRunLimit(finding.shrinkRuns, out));
  if (flags.json === true) for (const line of describeErrors(finding)) printStderr(io, line);
  if (flags.json === true) printJson(io, output);
  else printShrunk(io, finding, output, flags);
  if (signal.aborted) printStderr(io, 'interrupted: the scenario may not be minimal');
  setExitCode(signal.aborted ? EXIT.interrupted : EXIT.violation);
}
