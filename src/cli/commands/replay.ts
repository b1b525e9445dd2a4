// `linlab replay` runs a saved scenario again and checks the result.

import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join, resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { formatDuration, pluralize } from '../../base/numbers.ts';
import { withAttention } from '../../lab/run/watch.ts';
import { attend } from '../../runner/attend.ts';
import { attendanceOf } from '../output/progress.ts';
import type { ReplayRequest, ReplayResult } from '../../lab/replay/replay.ts';
import { replayScenario } from '../../lab/replay/replay.ts';
import { isSavedFailure } from '../../lab/replay/search.ts';
import { mayStrikeElsewhere } from '../../lab/replay/substitutes.ts';
import { describeRate } from '../../lab/run/rate.ts';
import type { RunRecord } from '../../lab/run/record.ts';
import type { HostName, SystemUnderTest } from '../../lab/run/system.ts';
import type { Scenario } from '../../lab/scenario/scenario.ts';
import type { Guarantee } from '../../lab/scenario/guarantee.ts';
import { renderRunReport, explainBrokenRule, formatBrokenRule } from '../../builtin/reports.ts';
import { CliError } from '../../runner/errors.ts';
import { formatLargerBudgetFlag, exhaustedBudgetOf } from '../../runner/replay-command.ts';
import type { ReplayOutput } from '../../schemas/output.ts';
import { makeInterruptible } from '../../runner/event-loop-yield.ts';
import { withCommit } from '../../runner/commit.ts';
import type { Context } from '../io/context.ts';
import { checkTestPath, emitTest } from '../scenario/emit-test.ts';
import { describeMismatches, scenarioToRun, whyHashNotCompared } from '../../lab/replay/execute.ts';
import type { ExitCode } from '../../runner/exit-codes.ts';
import { EXIT, exitCodeOfVerdict } from '../../runner/exit-codes.ts';
import { readText, displayPath, writeText } from '../../runner/files.ts';
import type { Budget } from '../arguments/flags.ts';
import { selectHost } from '../arguments/flags.ts';
import type { Io } from '../io/io.ts';
import { print, printJson, printStderr, warnNoEffect } from '../io/io.ts';
import { dumpLines, logLines } from '../output/log-lines.ts';
import { messageLines } from '../output/message-lines.ts';
import { detectFileKind, loadScenario, loadScenarioSystem } from '../../runner/load/load-file.ts';
import { describeNearby } from '../output/nearby.ts';
import { findingReport, MODULE_PLACEHOLDER } from '../../runner/report-parts.ts';
import { withExpected, withSchedule, expectationOf } from '../scenario/update-expected.ts';
import { printRun } from '../output/print-run.ts';
import { stopPointOf } from '../../lab/faults/fault.ts';
import { loadExplainedRun } from '../../runner/load/saved-cause.ts';
import { checkOutput, REPORT_PAGE } from '../../runner/own-output.ts';

export interface ReplayFlags {
  readonly system?: string;
  readonly host?: HostName;
  readonly guarantee?: readonly Guarantee[];
  readonly expected?: true;
  readonly exact?: true;
  readonly budget?: Budget;
  readonly update?: true;
  readonly emitTest?: string;
  readonly report?: string;
  readonly logs?: true;
  readonly times?: number;
  readonly checkBudget?: number;
  readonly stepBudget?: number;
  readonly json?: true;
}

/** A loaded scenario file, and where to run it. */
interface Replay {
  readonly io: Io;
  readonly file: string;
  readonly flags: ReplayFlags;
  readonly scenario: Scenario;
  readonly system: SystemUnderTest;
  readonly host: HostName;
  readonly signal: AbortSignal;
}

function replayOutput(
  record: RunRecord,
  { expected }: Scenario,
  { nearby, unapplied, record: { threadDumps } }: ReplayResult,
): ReplayOutput {
  const { verdict, anomaly, signature } = record.judgement;
  const matches = expected === undefined ? null : describeMismatches(expected, record).length === 0;
  const { traceHash, host } = record;
  const guarantees = record.judgement.guarantees?.map(
    ({ guarantee, verdict: guaranteeVerdict }) => {
      return { guarantee, verdict: guaranteeVerdict };
    },
  );
  const isHashSkipped = expected !== undefined && whyHashNotCompared(expected, record) !== null;
  return {
    format: 'linlab/replay@1',
    verdict,
    anomaly,
    ...(signature === null || signature === anomaly ? {} : { signature }),
    traceHash,
    host,
    matchesExpected: matches,
    ...(guarantees === undefined ? {} : { guarantees }),
    ...(isHashSkipped ? { hashCompared: false } : {}),
    ...(unapplied.length === 0 ? {} : { unapplied: [...unapplied] }),
    ...(nearby === null ? {} : { nearby }),
    ...(threadDumps && { threadDumps }),
  };
}

/** With `--logs`, the story is not limited to a screen. */
const LONG_STORY_LINES = 200;

function printReplay(
  { io, system, flags }: Replay,
  record: RunRecord,
  { expected }: Scenario,
): void {
  const mismatches = expected === undefined ? [] : describeMismatches(expected, record);
  const isExpected = expected !== undefined && mismatches.length === 0;
  const trace = [
    ...(record.traceHash === null ? [] : [`trace ${record.traceHash}`]),
    ...(isExpected ? ['matches the recorded result'] : []),
  ];
  const budget = exhaustedBudgetOf(record);
  for (const line of flags.logs ? messageLines(record) : []) print(io, line);
  printRun(io, record, {
    linesMax: flags.logs && LONG_STORY_LINES,
    notes: [
      ...formatBrokenRule(explainBrokenRule(system, record)),
      ...(budget === null
        ? []
        : [`a larger budget may produce a verdict: ${formatLargerBudgetFlag(budget)}`]),
      ...(trace.length === 0 ? [] : [trace.join(', ')]),
    ],
    warnings: [...mismatches, (expected && whyHashNotCompared(expected, record)) ?? []].flat(),
  });
}

/**
 * Saves the replay's result in the scenario file as the expected result. If a similar schedule
 * failed (`failure`), saves that schedule and its result instead. Returns the updated scenario.
 */
async function updateFile(
  { io, file }: Replay,
  exact: RunRecord,
  failure: RunRecord | null,
): Promise<Scenario> {
  const saved = await readText(io, file);
  const text = failure === null ? saved : withSchedule(saved, file, failure.scenario);
  // The `expected` block requires a trace hash. A nondeterministic run has none, so only its
  // schedule is saved.
  const isUnrepeatable = failure !== null && failure.traceHash === null;
  writeText(
    io,
    file,
    isUnrepeatable ? text : withExpected(text, file, expectationOf(failure ?? exact)),
  );
  return loadScenario(io, file);
}

async function isUpdatable({ io, file }: Replay): Promise<boolean> {
  return file !== '-' && detectFileKind(await readText(io, file)) !== 'run';
}

async function writeReport(
  io: Io,
  out: string,
  file: string,
  record: RunRecord,
  system: SystemUnderTest,
  { system: specifier = MODULE_PLACEHOLDER, checkBudget }: ReplayFlags,
): Promise<void> {
  const { extra } = findingReport(io, record, file, specifier, system, checkBudget);
  writeText(io, out, await renderRunReport(withCommit(io, record), extra));
  printStderr(io, `report: ${displayPath(io, resolve(io.cwd, out))}`);
}

function requireExpectation({ expected }: Scenario, file: string, flags: ReplayFlags): void {
  if (flags.expected !== true || expected !== undefined) return;
  const text = `--expected needs an expected result, but ${file} has none. Run linlab replay ${file} --update to save the current result`;
  throw new CliError('arguments', text, '--expected');
}

/** Rejects flags that cannot be applied, and warns about flags that have no effect. */
async function checkFlags(replay: Replay): Promise<void> {
  const { io, file, flags, scenario, host } = replay;
  if (flags.update === true && !(await isUpdatable(replay))) {
    throw new CliError('arguments', '--update needs a scenario file to write to', '--update');
  }
  checkOutput(io, flags.report, REPORT_PAGE, '--report');
  if (flags.emitTest !== undefined) checkTestPath(io, flags.emitTest, replay.scenario);
  if (flags.stepBudget !== undefined && host === 'live') {
    warnNoEffect(io, '--step-budget', 'real processes do not run in steps');
  }
  if (
    flags.budget !== undefined &&
    flags.emitTest === undefined &&
    !scenario.faults.some(mayStrikeElsewhere) &&
    !isSavedFailure(scenario, host, flags.guarantee)
  ) {
    warnNoEffect(
      io,
      '--budget',
      `${file} expects no violation of these guarantees, so no variations are searched`,
    );
  }
}

/** Another search may not find such a failure again. Its file stays out of directories that hold tests. */
async function keepUnrepeatable({ io, file }: Replay, { scenario }: RunRecord): Promise<void> {
  const copy = join(mkdtempSync(join(tmpdir(), 'linlab-variation-')), basename(file));
  writeText(io, copy, withSchedule(await readText(io, file), file, scenario));
  print(io, `this failure may not recur, so its schedule is saved as ${displayPath(io, copy)}`);
}

async function printNearby(replay: Replay, result: ReplayResult): Promise<void> {
  const { nearby, unapplied, record } = result;
  const { io, flags, scenario, system, signal } = replay;
  if (nearby === null || signal.aborted) return;
  const { expected: _, ...schedule } = scenarioToRun(system, scenario, flags.guarantee);
  const details = {
    anomaly: record.judgement.anomaly,
    savedSignature: scenario.expected?.signature,
    lacksFault: unapplied.length > 0,
    isSavedSchedule: isDeepStrictEqual(record.scenario, schedule),
  };
  print(io, describeNearby(nearby, details));
  if (nearby.verdict !== 'violation' || flags.update === true || !(await isUpdatable(replay)))
    return;
  if (record.traceHash === null) return keepUnrepeatable(replay, record);
  const instead =
    flags.times !== undefined
      ? ' instead of --times'
      : flags.expected === true
        ? ' instead of --expected'
        : '';
  print(io, `to save the failing schedule, run this command again with --update${instead}`);
}

function describeTest(verdict: ReplayResult['verdict'], host: HostName): string {
  if (verdict === 'unknown') return 'was written, but the replay was inconclusive';
  if (verdict !== 'violation') return 'passes now, and fails if the scenario finds a violation';
  return host === 'live'
    ? 'fails whenever a run reproduces the bug'
    : 'fails until the bug is fixed';
}

function writeTest({ io, flags, scenario, host }: Replay, out: string, result: ReplayResult): void {
  const { record } = result;
  const { verdict, signature } = record.judgement;
  const needsFaults =
    verdict === 'violation' ||
    scenario.faults.some((fault) => stopPointOf(fault)?.stack) ||
    isSavedFailure(scenario, host, flags.guarantee);
  const search = { signature: signature ?? scenario.expected?.signature ?? null, ...flags.budget };
  if (!needsFaults && flags.budget !== undefined) {
    warnNoEffect(
      io,
      '--budget',
      'a test generated from a passing scenario does not search nearby schedules',
    );
  }
  const substitutesOnly = scenario.faults.some(stopPointOf) ? { runsMax: 0 } : null;
  emitTest(
    io,
    out,
    { ...record, host },
    {
      source: scenario,
      module: flags.system,
      statesMax: flags.checkBudget,
      stepsMax: flags.stepBudget,
      requiresFaults: needsFaults && flags.exact === true,
      search: needsFaults ? (flags.exact === true ? substitutesOnly : search) : null,
    },
  );
  printStderr(io, `${out} ${describeTest(result.verdict, host)}`);
}

/**
 * Returns the reason why `--update` must not change the file, or null if it may. Only a conclusive
 * replay may replace a saved failure.
 */
function updateObstacle(
  { scenario, host, signal }: Replay,
  { verdict, exact, nearby, unapplied }: ReplayResult,
): string | null {
  if (signal.aborted) return 'the replay was interrupted';
  if (
    (!isSavedFailure(scenario, host) && unapplied.length === 0) ||
    nearby?.verdict === 'violation'
  )
    return null;
  if (verdict === 'unknown') return 'the replay was inconclusive';
  return exact.traceHash === null
    ? 'there is no new schedule, and these runs have no trace hash'
    : null;
}

/** Applies `--update` and prints the result. */
async function finishReplay(replay: Replay, result: ReplayResult): Promise<ReplayOutput> {
  const { io, file, flags, scenario } = replay;
  const { exact, record: displayedRun, rate, signatures, broken } = result;
  const failure = displayedRun === exact ? null : displayedRun;
  const obstacle = updateObstacle(replay, result);
  const updated =
    flags.update === true && obstacle === null ? await updateFile(replay, exact, failure) : null;
  const output =
    updated === null
      ? replayOutput(exact, scenario, result)
      : replayOutput(
          displayedRun,
          updated,
          failure === null ? result : { ...result, unapplied: [] },
        );
  if (flags.logs === true)
    for (const line of [...logLines(displayedRun, result.output), ...dumpLines(displayedRun)])
      (flags.json === true ? printStderr : print)(io, line);
  if (flags.json === true) printJson(io, flags.times === undefined ? output : { ...output, rate });
  else {
    printReplay(replay, displayedRun, updated ?? displayedRun.scenario);
    if (flags.times !== undefined) {
      // An interrupt may have ended the only run.
      if (rate.runs > 0) print(io, `reproduced in ${describeRate(rate)}`);
      const { signature: shown, anomaly } = displayedRun.judgement;
      for (const [signature, runs] of signatures)
        print(
          io,
          `  ${signature === shown ? (anomaly ?? shown) : signature}: ${pluralize(runs, 'run')}`,
        );
    }
    await printNearby(replay, result);
  }
  if (broken > 0) printStderr(io, `${pluralize(broken, 'run')} without a verdict: the host failed`);
  if (flags.update === true) {
    printStderr(
      io,
      obstacle === null
        ? `${file} now expects this result`
        : `${file} was not updated: ${obstacle}`,
    );
  }
  return output;
}

function exitCodeOfExpectation({ verdict, matchesExpected }: ReplayOutput): ExitCode {
  if (matchesExpected === true) return EXIT.linearizable;
  // An `unknown` verdict, for example after a step limit was reached, does not contradict the
  // expected result.
  return verdict === 'unknown' ? EXIT.unknown : EXIT.violation;
}

function runReplay(
  { io, flags, scenario, system, host, signal }: Replay,
  explained: RunRecord | undefined,
): Promise<ReplayResult> {
  const { msMax = Infinity } = flags.budget ?? {};
  let variations = 0;
  const say = (line: string): void => {
    if (flags.json !== true) printStderr(io, line);
  };
  const request: ReplayRequest = {
    system: makeInterruptible(system),
    scenario,
    host,
    guarantees: flags.guarantee,
    statesMax: flags.checkBudget,
    stepsMax: flags.stepBudget,
    times: flags.times,
    isExact: flags.exact,
    needsCause: flags.report !== undefined || flags.json !== true,
    explained,
    ...flags.budget,
    endMs: performance.now() + msMax,
    signal,
    onCause: (anomaly) => say(`the run fails with ${anomaly}; looking for the cause`),
    onSearch: (unapplied) =>
      say(
        `${unapplied.join('; ') || 'the saved schedule passes'}; searching nearby schedules (--exact skips this)`,
      ),
    onVariation: () => void variations++,
  };
  const describeProgress = (): string[] => [
    ...(variations === 0 ? [] : [`${pluralize(variations, 'variation')} tried`]),
    ...(msMax === Infinity ? [] : [`no variation starts after ${formatDuration(msMax)}`]),
  ];
  return attend(
    { ...attendanceOf(io, 'replaying', flags, signal), describeProgress },
    (attention) => replayScenario({ ...request, system: withAttention(request.system, attention) }),
  );
}

export async function replayCommand(
  { io, setExitCode }: Context,
  file: string,
  flags: ReplayFlags,
): Promise<void> {
  const scenario = await loadScenario(io, file);
  requireExpectation(scenario, file, flags);
  const system = await loadScenarioSystem(io, file, scenario, flags.system);
  const signal = io.listenForInterrupt();
  const replay = {
    io,
    file,
    flags,
    scenario,
    system,
    host: selectHost(system, flags.host),
    signal,
  };
  await checkFlags(replay);
  const result = await runReplay(replay, await loadExplainedRun(io, file));
  if (flags.report !== undefined)
    await writeReport(io, flags.report, file, result.record, system, flags);
  const output = await finishReplay(replay, result);
  if (flags.emitTest !== undefined) writeTest(replay, flags.emitTest, result);
  const code =
    flags.expected === true ? exitCodeOfExpectation(output) : exitCodeOfVerdict(result.verdict);
  setExitCode(signal.aborted ? EXIT.interrupted : code);
}
