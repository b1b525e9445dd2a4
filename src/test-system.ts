// Runs a campaign inside a test, and reports a failure as an error that any test runner can show.

import { resolve } from 'node:path';
import { inspect } from 'node:util';
import { formatDuration, pluralize } from './base/numbers.ts';
import { formatScenario } from './builtin/scenario-format.ts';
import { screenOf } from './builtin/reports.ts';
import { KNOWN_FAULTS } from './builtin/systems.ts';
import { guardExits } from './lab/run/exit-guard.ts';
import { saveStartLogsIn } from './lab/run/start-logs.ts';
import { withHandover } from './lab/run/handover.ts';
import { resolveOptions } from './lab/campaign/options.ts';
import { campaignVerdict, describePartialPass } from './lab/campaign/verdict.ts';
import { replayScenario } from './lab/replay/replay.ts';
import type { UnshrunkFiles } from './runner/campaign/unshrunk.ts';
import { attend, SILENCE_MS_MAX } from './runner/attend.ts';
import { withAttention } from './lab/run/watch.ts';
import { addUnshrunk, removeUnshrunk } from './runner/campaign/unshrunk.ts';
import { groupHostErrors } from './runner/campaign/host-errors.ts';
import { fileNameFor } from './runner/files.ts';
import type { CampaignResult, Progress } from './lab/campaign/campaign.ts';
import { describeOmissions } from './lab/campaign/findings/error-log.ts';
import {
  checkIsSystem,
  emitWarning,
  FAULT_LIST,
  InconclusiveError,
  libraryFrontEnd,
  withUndecidedCases,
} from './lab/campaign/library.ts';
import type { FaultKind } from './lab/faults/fault.ts';
import type { Strategy } from './lab/generate/strategies.ts';
import { describeRate } from './lab/run/rate.ts';
import type { RunRecord } from './lab/run/record.ts';
import type { HostName, SystemUnderTest } from './lab/run/system.ts';
import { defaultHost, hasPlan } from './lab/run/system.ts';
import type { OptionRules, Rule } from './lab/run/check-options.ts';
import {
  BOOLEAN,
  checkOptions,
  listFrom,
  NON_NEGATIVE_INTEGER,
  oneOf,
  POSITIVE_INTEGER,
  POSITIVE_NUMBER,
} from './lab/run/check-options.ts';
import type { Guarantee } from './lab/scenario/guarantee.ts';
import { ALL_GUARANTEES } from './lab/scenario/guarantee.ts';
import { STRATEGIES } from './lab/generate/strategies.ts';
import { MODULE_PLACEHOLDER } from './report/module-placeholder.ts';
import { checkScenarioNames, loadScenario } from './runner/load/load-file.ts';
import type { Workspace } from './runner/workspace.ts';
import { terminalWidth } from './runner/workspace.ts';
import { loadExplainedRun } from './runner/load/saved-cause.ts';
import { maskError, maskSecrets } from 'linlab/porcupine/internal/text';

/** The options of `testSystem`. */
export interface TestOptions {
  /** The number of cases. Default: `200` in the simulator and `20` on real processes, unless `seconds` or `until` is set. The default is exceeded until every enabled fault has been applied. */
  readonly cases?: number | undefined;
  /** The name that `race` has for `cases`. Default: none. */
  readonly runs?: number | undefined;
  /** The time after which no further case starts. It also sets the deadline, which ends everything. Default: no limit. */
  readonly seconds?: number | undefined;
  /** For simulated servers: stops when every planned case has run, or at another limit. Default: none. */
  readonly until?: 'plan' | undefined;
  /** The same seed generates the same cases. Default: a random seed, which every failure states. */
  readonly seed?: number | undefined;
  /** Default: `sim` if the system supports it, otherwise the system's first host. */
  readonly host?: HostName | undefined;
  /** The fault kinds to inject. Default: the system's `faults`. */
  readonly faults?: readonly FaultKind[] | undefined;
  /** The search strategies. Default: those of the default mix that the system supports. */
  readonly strategies?: readonly Strategy[] | undefined;
  /** The guarantees to check. Default: those of the system's definition, or `['linearizable']`. */
  readonly guarantees?: readonly Guarantee[] | undefined;
  /** Whether to shrink a failure. Default: `true`. */
  readonly shrink?: boolean | undefined;
  /** Accepts a campaign with too little evidence, but never a case without a verdict. Default: `false`. */
  readonly allowInconclusive?: boolean | undefined;
  /** The directory for the files of a failure or of a case without a verdict. A pass writes nothing. Default: `reports/NAME-SEED`. */
  readonly out?: string | undefined;
  /**
   * Runs this scenario file instead of generated cases. If its failure does not recur, linlab tries the
   * program's current crash points and a fixed number of nearby schedules. `cases` and `seconds` set
   * another limit for those schedules. Default: none.
   */
  readonly replay?: string | undefined;
  /** On real processes, the maximum number of clusters that run cases at once. Fewer run if the CPU is busy or if they share state. Default: `8`. */
  readonly clustersMax?: number | undefined;
  /** Stops the campaign within a few seconds. The promise then rejects. Default: none. */
  readonly signal?: AbortSignal | undefined;
}

/** The error with which `testSystem` rejects when it finds a violation. */
export class ViolationError extends Error {
  override readonly name = 'ViolationError';
  /** The absolute path of the scenario file that replays the failure, or null if it could not be written. */
  readonly scenarioPath: string | null;
  /** The absolute path of the HTML report, or null if none was written. */
  readonly reportPath: string | null;
  readonly #run: RunRecord | null;

  constructor(
    message: string,
    run: RunRecord | null,
    scenarioPath: string | null,
    reportPath: string | null,
  ) {
    super(message);
    this.#run = run;
    this.scenarioPath = scenarioPath;
    this.reportPath = reportPath;
  }

  /** The shrunk scenario with its history and verdict. It is a getter so that test runners do not print it. */
  get run(): RunRecord | null {
    return this.#run;
  }
}

const PATH: Rule = ['a path', (value) => typeof value === 'string'];

const optionRules = ({ hosts }: SystemUnderTest): OptionRules<TestOptions> => ({
  cases: POSITIVE_INTEGER,
  runs: POSITIVE_INTEGER,
  seconds: POSITIVE_NUMBER,
  until: ["'plan'", (value) => value === 'plan'],
  seed: NON_NEGATIVE_INTEGER,
  host: oneOf(hosts),
  faults: FAULT_LIST,
  strategies: listFrom(STRATEGIES),
  guarantees: listFrom(ALL_GUARANTEES),
  shrink: BOOLEAN,
  clustersMax: POSITIVE_INTEGER,
  allowInconclusive: BOOLEAN,
  out: PATH,
  replay: PATH,
  signal: true,
});

/** A failure on real processes may not recur in every run. */
const REAL_TIME_REPLAYS = 10;

function validate(system: SystemUnderTest, options: TestOptions): void {
  checkIsSystem('testSystem', system);
  checkOptions('testSystem', options, optionRules(system));
  const { host = defaultHost(system) } = options;
  // Jest and Sinon mark the functions that they replace. Virtual time tolerates fake timers, but
  // needs the real `nextTick`.
  if ('clock' in process.nextTick || (host !== 'sim' && 'clock' in setTimeout))
    throw new TypeError(
      'testSystem: fake timers are installed. Call useRealTimers() before this test',
    );
}

const workspace = (): Workspace => ({
  stderr: process.stderr,
  env: {},
  cwd: process.cwd(),
  command: 'npx linlab',
  readStdin: () => Promise.resolve(new Uint8Array()),
});

const printLine = ({ name }: SystemUnderTest, line: string): void =>
  void process.stderr.write(`testSystem: ${name}: ${maskSecrets(line)}\n`);

/** A campaign can take minutes, and test runners show nothing until a test ends. */
function progressPrinter(system: SystemUnderTest, isSlow: boolean): (progress: Progress) => void {
  let printedAt = performance.now();
  let previous: Progress | null = null;
  return (progress) => {
    const { phase, cases, seconds, hint, waiting } = progress;
    if (hint !== undefined) printLine(system, hint);
    // The test may time out before shrinking ends.
    const startsShrinking = isSlow && phase === 'shrinking' && previous?.phase !== phase;
    const startsWaiting = waiting !== undefined && previous?.waiting === undefined;
    previous = progress;
    const isDue = performance.now() - printedAt >= SILENCE_MS_MAX;
    if (!isDue && !startsShrinking && !startsWaiting) return;
    printedAt = performance.now();
    const elapsed = `${pluralize(cases, 'case')} in ${formatDuration(1000 * Math.round(seconds))}`;
    printLine(system, `${phase}, ${elapsed}${waiting === undefined ? '' : `; ${waiting}`}`);
  };
}

/** Writes the same files as `linlab run`, and returns the paths of the first scenario and the report. */
async function saveFailure(
  result: CampaignResult,
  options: TestOptions,
  { path, unshrunk = [] }: UnshrunkFiles,
): Promise<{ scenario: string | null; report: string | null }> {
  const { closeFolder } = await import('./runner/campaign/close-folder.ts');
  const { addFinding, addUnknown, campaignOutput, openFolder } =
    await import('./runner/campaign/folder.ts');
  const { system, seed, others } = result;
  // An explicit limit would not repeat the cases beyond the default one.
  const cases = result.extraCases === undefined ? result.cases : undefined;
  const io = workspace();
  const folder = await openFolder(io, {
    path,
    system,
    seed,
    systemGiven: MODULE_PLACEHOLDER,
    commits: [],
  });
  folder.unshrunk = unshrunk;
  for (const finding of result.findings) addFinding(io, folder, finding);
  for (const unknown of result.unknowns) addUnknown(io, folder, unknown);
  const campaign = campaignOutput(io, folder, result);
  const { faults, strategies, guarantees, host } = options;
  const rerunCommand = `await testSystem(system, ${inspect(JSON.parse(JSON.stringify({ seed, cases, host, faults, strategies, guarantees })), { breakLength: Infinity })})`;
  const { report } = await closeFolder(io, folder, {
    campaign,
    counts: result,
    broken: groupHostErrors(result),
    others,
    rerunCommand,
  });
  const { findings, others: [other] = [], broken: [broken] = [], unknowns = [] } = campaign;
  const scenario = (findings[0] ?? other ?? broken ?? unknowns.at(-1))?.scenario;
  return {
    scenario: scenario === undefined ? null : resolve(scenario),
    report: report && resolve(report),
  };
}

const describeRun = (record: RunRecord): string[] =>
  screenOf(record, { width: terminalWidth(process.stdout, process.env) });

async function violationError(
  result: CampaignResult,
  options: TestOptions,
  destination: UnshrunkFiles,
): Promise<ViolationError> {
  const [finding] = result.findings;
  const first = finding ?? {
    ...result.others[0],
    anomaly: result.others[0]?.signature,
    firstCase: result.others[0]?.case,
    rate: null,
  };
  const problems: string[] = [];
  const { scenario, report } = await saveFailure(result, options, destination).catch(
    (error: unknown) => {
      // A read-only directory must not hide the violation.
      problems.push(
        `The files could not be written (${String(error)}). Choose another directory with \`out\`.`,
        ...(first.scenario === undefined ? [] : [formatScenario(first.scenario)]),
      );
      return { scenario: null, report: null };
    },
  );
  const lines = [
    `${result.system} failed in case ${String(first.firstCase)} of seed ${String(result.seed)}: ${String(first.anomaly)}`,
    '',
    ...(finding === undefined ? [] : [...describeRun(finding.record), '']),
    ...(first.rate?.runs ? [`Reproduced in ${describeRate(first.rate)}.`] : []),
    ...(finding === undefined ? [] : describeOmissions(finding).map(maskSecrets)),
    ...problems,
    ...(scenario === null
      ? []
      : [`Replay: await testSystem(system, { replay: ${JSON.stringify(scenario)} })`]),
    ...(report === null ? [] : [`Report: ${report}`]),
  ];
  return new ViolationError(lines.join('\n'), finding?.record ?? null, scenario, report);
}

/** A case without a verdict may be a stall that the deadline has ended, so its files are kept too. */
async function saveUnknowns(
  result: CampaignResult,
  options: TestOptions,
  destination: UnshrunkFiles,
  print: (line: string) => void,
): Promise<void> {
  try {
    const { scenario, report } = await saveFailure(result, options, destination);
    print(`a case without a verdict is saved in ${String(scenario)}; report: ${String(report)}`);
  } catch (error) {
    print(`the cases without a verdict could not be saved: ${String(error)}`);
  }
}

async function replay(system: SystemUnderTest, file: string, options: TestOptions): Promise<void> {
  const { host = defaultHost(system), guarantees, signal, cases, seconds } = options;
  const io = workspace();
  const scenario = await loadScenario(io, file);
  checkScenarioNames(io, scenario, system);
  const print = (line: string): void => printLine(system, line);
  const attendance = { activity: 'replaying', print, interrupt: signal };
  const { verdict, record, nearby, broken } = await attend(attendance, async (attention) =>
    replayScenario({
      system: withAttention(system, attention),
      host,
      scenario,
      guarantees,
      signal,
      times: host === 'live' ? REAL_TIME_REPLAYS : 1,
      needsCause: true,
      explained: await loadExplainedRun(io, file),
      runsMax: cases,
      msMax: 1000 * (seconds ?? Infinity),
      isBrief: cases === undefined && seconds === undefined,
    }),
  );
  const { anomaly, explanation } = record.judgement;
  if (verdict === 'violation') {
    const lines = [
      `${system.name} failed in ${nearby === null ? 'the replay of' : 'a schedule near'} ${file}: ${String(anomaly)}`,
      '',
      ...describeRun(record),
    ];
    throw new ViolationError(lines.join('\n'), record, resolve(file), null);
  }
  signal?.throwIfAborted();
  if (nearby?.warning !== undefined) emitWarning(`testSystem: ${file}: ${nearby.warning}`);
  if (verdict === 'unknown')
    throw new Error(
      `The replay of ${file} has no verdict: ${broken > 0 ? 'the host failed' : nearby === null ? explanation : (nearby.undecided ?? (nearby.passed > 0 ? 'some nearby schedules did not settle; set `settleMs`' : 'no nearby schedule completed a call and reached a verdict'))}`,
    );
}

/**
 * Tests a system with generated operations and faults, in any test runner. Rejects with a
 * `ViolationError` that describes the shrunk failure and names its replay file and report. Rejects
 * with an `InconclusiveError` if the campaign exercised the system too little to count as a pass.
 *
 * @example
 * ```ts
 * test('the cache is linearizable', async () => {
 *   await testSystem(system, { cases: 500 });
 * });
 * ```
 */
export async function testSystem(
  system: SystemUnderTest,
  options: TestOptions = {},
): Promise<void> {
  validate(system, options);
  options = { ...options, cases: options.cases ?? options.runs };
  // The code under test also runs outside its runs, for example in a timer.
  const exits = new AbortController();
  const release = guardExits((error) => exits.abort(error));
  try {
    if (options.replay !== undefined) await replay(system, options.replay, options);
    else await withHandover(() => runTest(system, options));
    exits.signal.throwIfAborted();
  } catch (error) {
    // A violation is already masked, and may quote a scenario that must stay as it is.
    throw error instanceof ViolationError ? error : maskError(error);
  } finally {
    release();
  }
}

async function runTest(system: SystemUnderTest, options: TestOptions): Promise<void> {
  const { cases, seconds, seed, host, faults, strategies, guarantees, shrink, signal } = options;
  const print = (line: string): void => printLine(system, line);
  const stem = `reports/${fileNameFor(system.name)}`;
  // Choosing the faults may start the servers, before the seed is known.
  saveStartLogsIn(system, resolve(options.out ?? stem));
  const request = await attend({ activity: 'starting', print }, () =>
    resolveOptions(
      {
        system,
        host,
        seed,
        casesMax: cases,
        secondsMax: seconds,
        untilPlan: options.until === 'plan',
        findingsMax: 1,
        clustersMax: options.clustersMax,
        limits: {
          ...(faults && { faults: faults.filter((kind: string) => kind !== 'none') }),
          ...(strategies && { strategies }),
        },
        guarantees,
        shrink,
        signal,
      },
      libraryFrontEnd('testSystem', KNOWN_FAULTS),
    ),
  );
  const isSlow = hasPlan(request.system, request.host, request.limits.faults);
  const destination: UnshrunkFiles = {
    path: options.out ?? `${stem}-${String(request.seed)}`,
  };
  saveStartLogsIn(system, resolve(destination.path));
  const { runCampaign } = await import('./lab/campaign/campaign.ts');
  const result = await runCampaign({
    ...request,
    onProgress: progressPrinter(system, isSlow),
    // The test runner may end the process before shrinking does.
    onFailure(index, _explanation, _run, scenario) {
      const saved = scenario ? `; ${addUnshrunk(workspace(), destination, scenario)}` : '';
      print(`case ${String(index)} failed${saved}`);
    },
    onSuspicion(index, explanation, scenario) {
      const saved = addUnshrunk(workspace(), destination, scenario);
      print(`case ${String(index)}: ${explanation}; ${saved}`);
    },
    onCleared: (index) => print(`case ${String(index)} seemed to stall, but has recovered`),
  });
  const verdict = campaignVerdict({ ...result, allowInconclusive: options.allowInconclusive });
  if (verdict === 'violation') throw await violationError(result, options, destination);
  if (result.unknowns.length + result.broken.length > 0)
    await saveUnknowns(result, options, destination, print);
  else removeUnshrunk(workspace(), destination);
  signal?.throwIfAborted();
  if (verdict === 'unknown') throw new InconclusiveError(withUndecidedCases(result));
  const partial = describePartialPass({ ...result, allowInconclusive: options.allowInconclusive });
  if (partial !== null)
    emitWarning(
      `testSystem: ${system.name}: ${partial}. ${result.evidence?.plan ? "Use `until: 'plan'` in place of other limits" : 'Run more cases'}`,
    );
  for (const gap of result.evidence?.plan?.gaps.slice(0, 3) ?? []) print(`not tested: ${gap}`);
}
