// `linlab mutants` runs the mutation benchmark. For each mutant (a system with a deliberate bug),
// it measures how many cases it takes to find the bug and how far the failure shrinks. With
// `--correct-variants`, it counts false alarms on modified but correct systems instead.

import { formatDecimal, formatEstimate, pluralize } from '../../base/numbers.ts';
import { resolveOptions } from '../../lab/campaign/options.ts';
import type { SystemUnderTest } from '../../lab/run/system.ts';
import { DEFAULT_LIMITS } from '../../lab/generate/generate.ts';
import type { Strategy } from '../../lab/generate/strategies.ts';
import type { Spread, Trial, MutantSummary } from '../../lab/benchmark/mutation-benchmark.ts';
import { runTrial, summarizeTrials } from '../../lab/benchmark/mutation-benchmark.ts';
import { renderMutationReport } from '../../report/report.ts';
import { CliError } from '../../runner/errors.ts';
import { quoteArgument } from '../../runner/replay-command.ts';
import type { MutationBenchmarkOutput } from '../../schemas/mutation-benchmark.ts';
import { parseMutationBenchmark } from '../../schemas/mutation-benchmark.ts';
import { CORRECT_STORE, SYSTEMS } from '../../kvpaxos/testing/registry.ts';
import { makeInterruptible } from '../../runner/event-loop-yield.ts';
import { commandLine } from '../arguments/front-end.ts';
import type { Context } from '../io/context.ts';
import { EXIT } from '../../runner/exit-codes.ts';
import { readText, writeText } from '../../runner/files.ts';
import { strategyArgs } from '../arguments/flags.ts';
import type { Io } from '../io/io.ts';
import { colorsFor, print, printJson, printStderr, warnNoEffect } from '../io/io.ts';
import { loadSystem, unknownSystemError } from '../../runner/load/load-system.ts';
import { VERSION } from '../../runner/version.ts';
import { findRegressions } from './mutation-baseline.ts';
import { measureFalseAlarms, findCorrectVariants } from './correct-variants.ts';
import { checkOutput, jsonOfFormat, REPORT_PAGE } from '../../runner/own-output.ts';

export interface MutantsFlags {
  readonly correctVariants?: true;
  readonly mutants?: readonly string[];
  readonly trials: number;
  readonly cases: number;
  readonly seed: number;
  readonly replicas: number;
  readonly strategy: readonly Strategy[];
  readonly baseline?: string;
  readonly out?: string;
  readonly html?: string;
  readonly json?: true;
}

/**
 * Loads mutants by name (the `kvpaxos:` prefix is optional) or by module path. Defaults to all
 * built-in mutants.
 */
async function loadMutants(
  io: Io,
  names: readonly string[] | undefined,
): Promise<SystemUnderTest[]> {
  if (names === undefined) return SYSTEMS.filter(({ expected }) => expected === 'violation');
  return Promise.all(
    names.map((name) => {
      const builtIn = SYSTEMS.find(
        (system) => system.name === name || system.name === `kvpaxos:${name}`,
      );
      if (builtIn !== undefined) return builtIn;
      if (!name.includes('.')) throw unknownSystemError(name);
      return loadSystem(io, name);
    }),
  );
}

/**
 * Throws CliError if any system is expected to be correct, because such a system has no bug to
 * find.
 */
function requireMutants(systems: readonly SystemUnderTest[]): void {
  const correctSystem = systems.find(({ expected }) => expected === 'linearizable');
  if (correctSystem === undefined) return;
  const text = `${correctSystem.name} is not a mutant, so there is no bug to find. Use --correct-variants to count false alarms on correct variants`;
  throw new CliError('arguments', text, '--mutants');
}

const formatSpread = ({ median, min, max }: Spread): string =>
  min === max
    ? formatDecimal(median)
    : `${formatDecimal(median)} (${formatDecimal(min)}-${formatDecimal(max)})`;

function formatCases({ cases, censored, trials }: MutantSummary, casesMax: number): string {
  const { median, min, max } = cases;
  if (median === null) {
    return censored === trials
      ? `> ${formatDecimal(casesMax)}`
      : `> ${formatDecimal(casesMax)} (from ${formatDecimal(min)})`;
  }
  return formatSpread({ median, min, max });
}

const HEADINGS = [
  'mutant',
  'grade',
  'found',
  'cases',
  'CPU s',
  'size',
  'runs',
  'ms',
  'forms',
  'minimal',
  'found as',
];

function formatCells(row: MutantSummary, casesMax: number): string[] {
  const { system, grade, trials, censored, cpuSeconds, shrunk, signatures } = row;
  const names = Object.entries(signatures).sort(([, left], [, right]) => right - left);
  return [
    system.replace(/^kvpaxos:/, ''),
    grade,
    `${String(trials - censored)}/${String(trials)}`,
    formatCases(row, casesMax),
    formatSpread(cpuSeconds),
    shrunk === null ? '' : formatSpread(shrunk.parts),
    shrunk === null ? '' : formatSpread(shrunk.runs),
    shrunk === null ? '' : formatSpread(shrunk.ms),
    shrunk === null ? '' : String(shrunk.forms),
    shrunk === null ? '' : `${String(shrunk.minimal)}/${String(trials - censored)}`,
    names.map(([signature]) => signature).join(', '),
  ];
}

function printTable(io: Io, { rows, casesMax, regressions }: MutationBenchmarkOutput): void {
  const colors = colorsFor(io, io.stdout);
  const lines = [HEADINGS, ...rows.map((row) => formatCells(row, casesMax))];
  const widths = HEADINGS.map((_, column) =>
    Math.max(...lines.map((line) => line[column]?.length ?? 0)),
  );
  lines.forEach((line, index) => {
    const padded = line.map((cell, column) => cell.padEnd(widths[column] ?? 0));
    const text = padded.join('  ').trimEnd();
    print(io, index === 0 ? colors.bold(text) : text);
  });
  const missed = rows.filter(({ cases }) => cases.median === null).length;
  const alarms = rows.reduce((sum, { failOnSound }) => sum + failOnSound, 0);
  const grades = ['easy', 'medium', 'hard'].map(
    (grade) => `${String(rows.filter((row) => row.grade === grade).length)} ${grade}`,
  );
  print(
    io,
    `\n${pluralize(rows.length, 'mutant')}: ${grades.join(', ')}; ${pluralize(missed, 'mutant')} missed in most trials; ${pluralize(alarms, 'false alarm')}`,
  );
  for (const regression of regressions) print(io, colors.red(`regression: ${regression}`));
}

async function runTrials(
  system: SystemUnderTest,
  flags: MutantsFlags,
  signal: AbortSignal,
): Promise<Trial[]> {
  const { replicas, cases: casesMax, seed, strategy: strategies } = flags;
  const limits = { ...DEFAULT_LIMITS, strategies };
  const settings = { replicas, limits, casesMax, signal };
  const trials: Trial[] = [];
  const yieldingSystem = makeInterruptible(system);
  for (let index = 0; index < flags.trials && !signal.aborted; index++) {
    const trial = await runTrial(yieldingSystem, CORRECT_STORE, seed + index, settings);
    if (trial !== null) trials.push(trial);
  }
  return trials;
}

function printProgress(
  io: Io,
  row: MutantSummary,
  casesMax: number,
  position: number,
  total: number,
  remainingMs: number,
): void {
  const estimate = position === total ? '' : `; about ${formatEstimate(remainingMs / 1000)} left`;
  const [name, grade, found, cases] = formatCells(row, casesMax);
  printStderr(
    io,
    `${String(position)} of ${String(total)}: ${String(name)}, ${String(grade)}, found ${String(found)}, ${String(cases)} cases${estimate}`,
  );
}

/** Returns the command line that repeats this benchmark. */
function formatRerunCommand(io: Io, flags: MutantsFlags): string {
  const { mutants, trials, cases, seed, replicas, strategy, baseline } = flags;
  const args = [
    ...(mutants === undefined ? [] : ['--mutants', quoteArgument(mutants.join(','))]),
    ...['--trials', String(trials), '--cases', String(cases), '--seed', String(seed)],
    ...['--replicas', String(replicas), ...strategyArgs(strategy)],
    ...(baseline === undefined ? [] : ['--baseline', quoteArgument(baseline)]),
  ];
  return `${io.command} mutants ${args.join(' ')}`;
}

async function warnAboutIgnoredFlags(
  io: Io,
  systems: readonly SystemUnderTest[],
  flags: MutantsFlags,
  hasReplicas: boolean,
): Promise<void> {
  for (const system of systems) {
    const replicas = hasReplicas ? flags.replicas : undefined;
    await resolveOptions(
      { system, replicas, limits: { strategies: flags.strategy } },
      commandLine(io),
    );
    if (replicas !== undefined && replicas < (system.replicas ?? 0)) {
      warnNoEffect(io, '--replicas', `${system.name} needs ${String(system.replicas)} replicas`);
    }
  }
}

/** Runs the trials for each mutant. After an interrupt, returns the results collected so far. */
async function measureMutants(
  io: Io,
  systems: readonly SystemUnderTest[],
  flags: MutantsFlags,
  signal: AbortSignal,
): Promise<MutantSummary[]> {
  const startedAt = performance.now();
  const rows: MutantSummary[] = [];
  for (const system of systems) {
    const trials = await runTrials(system, flags, signal);
    if (trials.length === 0) break;
    const row = summarizeTrials(system.name, trials);
    rows.push(row);
    const msPerRow = (performance.now() - startedAt) / rows.length;
    if (flags.json !== true) {
      printProgress(
        io,
        row,
        flags.cases,
        rows.length,
        systems.length,
        msPerRow * (systems.length - rows.length),
      );
    }
  }
  return rows;
}

/** `hasReplicas` is true if the user set --replicas. */
export async function mutantsCommand(
  context: Context,
  flags: MutantsFlags,
  hasReplicas: boolean,
): Promise<void> {
  const { io, setExitCode } = context;
  const systems = await loadMutants(io, flags.mutants);
  if (flags.correctVariants === true && flags.html !== undefined) {
    warnNoEffect(
      io,
      '--html',
      '--correct-variants has no HTML report; use --out to save the results',
    );
  }
  if (flags.correctVariants === true)
    return measureFalseAlarms(context, findCorrectVariants(systems), flags);
  requireMutants(systems);
  checkOutput(io, flags.out, jsonOfFormat('linlab/zoo@1'), '--out');
  checkOutput(io, flags.html, REPORT_PAGE, '--html');
  await warnAboutIgnoredFlags(io, systems, flags, hasReplicas);
  const baseline =
    flags.baseline === undefined
      ? null
      : parseMutationBenchmark(await readText(io, flags.baseline), flags.baseline);
  const signal = io.listenForInterrupt();
  const rows = await measureMutants(io, systems, flags, signal);
  const regressionsBySystem =
    baseline === null ? new Map<string, string>() : findRegressions(rows, baseline.rows);
  const regressions = [...regressionsBySystem.values()];
  const { seed, cases: casesMax, replicas } = flags;
  const output: MutationBenchmarkOutput = {
    format: 'linlab/zoo@1',
    seed,
    casesMax,
    replicas,
    rows,
    regressions,
  };
  if (flags.out !== undefined) writeText(io, flags.out, `${JSON.stringify(output, null, 2)}\n`);
  if (flags.html !== undefined) {
    const namedBaseline = baseline === null ? null : { zoo: baseline, name: flags.baseline ?? '' };
    const command = formatRerunCommand(io, flags);
    const page = {
      zoo: output,
      before: namedBaseline,
      worse: new Set(regressionsBySystem.keys()),
      command,
    };
    writeText(io, flags.html, await renderMutationReport({ ...page, version: VERSION }));
  }
  if (flags.json === true) printJson(io, output);
  else printTable(io, output);
  if (flags.html !== undefined && flags.json !== true) print(io, `report: ${flags.html}`);
  if (signal.aborted) return setExitCode(EXIT.interrupted);
  const hasFailed = regressions.length > 0 || rows.some(({ failOnSound }) => failOnSound > 0);
  if (hasFailed) return setExitCode(EXIT.violation);
  const isInconclusive = ({ cases, unknownOnSound = 0 }: MutantSummary): boolean =>
    cases.median === null || unknownOnSound > 0;
  setExitCode(rows.some(isInconclusive) ? EXIT.unknown : EXIT.linearizable);
}
