// Collects the evidence for the cause of a failure, by running its scenario again with small changes.

import { CRASH_KINDS, isLateTurn } from '../faults/fault.ts';
import type { Cause, FaultWindow } from '../run/cause.ts';
import { nameFault, placesAround, placesOf, splitPlace } from '../run/cause.ts';
import { checkRun, checkVerdict, isPass } from '../run/check-run.ts';
import { sessionMapping } from '../run/guarantees.ts';
import type { FaultPeriod, RunOptions, RunOutcome } from '../run/outcome.ts';
import type { RunRecord } from '../run/record.ts';
import type { Recording, Transfer } from '../run/recording.ts';
import type { RunningSystem, SystemUnderTest } from '../run/system.ts';
import { capabilitiesOf, HostError } from '../run/system.ts';
import type { Guarantee } from '../scenario/guarantee.ts';
import { LINEARIZABLE } from '../scenario/guarantee.ts';
import { reportedFailureOf, violatedMsOf } from '../run/violation-time.ts';
import { SKIPPED_WAITS } from '../run/watch.ts';
import type { Scenario } from '../scenario/scenario.ts';
import type { FailedRun } from '../shrink/state.ts';
import {
  calmerVariants,
  compareRuns,
  nearbyScenarios,
  PASSES_MIN,
  withoutFault,
} from './compare.ts';
import { timeLeaderChanges } from './leaders.ts';
import { foldRepeats, limitRows, toRows } from './rows.ts';
import type { RecordedRun } from './trail.ts';
import { isSmall, Trail, valuesOf } from './trail.ts';
import { findUnsynced } from './unsynced.ts';
import type { WindowSearch } from './window.ts';
import { findWindow } from './window.ts';
import type { Fault } from '../faults/fault.ts';

/** No further run starts after this many runs or simulated steps. Unlike time, they are the same on every machine. */
const BUDGET = { runs: 20, steps: 300_000 } as const;
/** The further runs that may look for more passes. */
const NEARBY_RUNS = 6;
const SOURCE_LINE_MAX = 240;

/** A role that cannot crash stands in for an outside service, so the mistake is not in its code. */
const standInsOf = (
  { nodeFaults = [] }: SystemUnderTest,
  { nodeNames = [] }: RunRecord,
): string[] =>
  nodeNames.filter((_, node) => nodeFaults[node]?.every((kind) => !CRASH_KINDS.includes(kind)));

function withoutPlacesOf(nodes: readonly string[], recording: Recording): Recording {
  const hide = <T extends Transfer>(transfer: T): T =>
    nodes.includes(transfer.node) ? { ...transfer, places: [] } : transfer;
  const steps = recording.steps.map((step) => ({
    ...hide(step),
    ...(step.reply && { reply: hide(step.reply) }),
  }));
  return { ...recording, steps };
}

/** The experiments on a stall with more steps than this get the short wait. */
const STALL_STEPS_MAX = 40_000;

const isLongStall = ({ judgement, steps }: RunRecord): boolean =>
  judgement.anomaly === 'liveness' && steps > STALL_STEPS_MAX;

/** Lets an experiment end as early as the failed run did. */
function endingLike(record: RunRecord, guarantees: readonly Guarantee[]): RunOptions {
  const isBrief = record.undecided === SKIPPED_WAITS;
  if (isLongStall(record)) return { purpose: { kind: 'guess', ...(isBrief && { guarantees }) } };
  return isBrief ? { purpose: { kind: 'search', guarantees } } : {};
}

/** Runs variants of a failure within the budget. A run is null if it is over budget or the host fails. */
class Experiments {
  readonly failures: RecordedRun[] = [];
  readonly passes: RecordedRun[] = [];
  readonly left: Record<keyof typeof BUDGET, number> = { ...BUDGET };
  readonly #subject: Subject;
  readonly #startedAt = performance.now();

  constructor(subject: Subject) {
    this.#subject = subject;
  }

  readonly run = async (
    scenario: Scenario,
    options: RunOptions = { callSites: false },
  ): Promise<FailedRun | null> => {
    const { running, record, signal, msMax = Infinity } = this.#subject;
    if (performance.now() - this.#startedAt > msMax) return null;
    if (this.left.runs-- <= 0 || this.left.steps <= 0 || signal?.aborted) return null;
    const guarantees =
      record.judgement.guarantees?.map(({ guarantee }) => guarantee) ?? LINEARIZABLE;
    try {
      const outcome = await running.execute(scenario, {
        ...options,
        ...endingLike(record, guarantees),
        stepsMax: BUDGET.steps,
      });
      this.left.steps -= outcome.steps;
      // Only the first failure supplies the values to follow.
      const check = this.failures.length === 0 ? checkRun : checkVerdict;
      return { outcome, judgement: check(outcome, guarantees, sessionMapping(scenario)) };
    } catch (error) {
      if (error instanceof HostError) return null;
      throw error;
    }
  };

  readonly record = async (scenario: Scenario): Promise<RecordedRun | null> => {
    const { system, record } = this.#subject;
    const plain = await this.run(scenario, { recording: true });
    if (plain?.outcome.recording === undefined) return null;
    const recording = withoutPlacesOf(standInsOf(system, record), plain.outcome.recording);
    const run = { ...plain, recording };
    if (isPass(run.judgement.verdict)) this.passes.push(run);
    else if (run.judgement.signature === record.judgement.signature) this.failures.push(run);
    return run;
  };
}

interface Subject {
  readonly system: SystemUnderTest;
  readonly running: RunningSystem;
  readonly record: RunRecord;
  readonly signal?: AbortSignal | undefined;
  /** No further run starts after this many milliseconds. Default: no limit. */
  readonly msMax?: number;
}

interface Pass {
  readonly change: string;
  readonly scenario: Scenario;
  readonly run: RecordedRun;
  /** The index of the one fault that the run lacks. */
  readonly fault?: number;
}

async function findPasses(
  experiments: Experiments,
  scenario: Scenario,
  { outcome }: RecordedRun,
): Promise<Pass[]> {
  const passes: Pass[] = [];
  const faults = outcome.faultPeriods.map((period) => ({
    change: `without the ${nameFault(scenario, outcome, period.fault)}`,
    scenario: withoutFault(scenario, period, outcome),
    fault: period.fault,
  }));
  for (const variant of [...faults, ...calmerVariants(scenario, outcome)]) {
    if (!('fault' in variant) && passes.length > 0) break;
    const run = await experiments.record(variant.scenario);
    if (run !== null && isPass(run.judgement.verdict)) passes.push({ ...variant, run });
  }
  return passes;
}

/**
 * Adds passes until there are enough to tell the failure's own code from the usual handling of its
 * faults. Those that keep all faults are the best witnesses, so two of them are wanted.
 */
async function findNearbyPasses(
  experiments: Experiments,
  scenario: Scenario,
  passes: readonly Pass[],
): Promise<void> {
  const wanted = Math.max(PASSES_MIN, passes.length + 2);
  const reseeded = [1, 2].flatMap((offset) =>
    passes.slice(0, 1).map((pass) => ({ ...pass.scenario, seed: scenario.seed + offset })),
  );
  experiments.left.runs = NEARBY_RUNS;
  for (const variant of [...nearbyScenarios(scenario), ...reseeded])
    if (passes.length > 0 && experiments.passes.length < wanted) await experiments.record(variant);
}

async function findWindows(
  search: WindowSearch,
  periods: readonly FaultPeriod[],
  passes: readonly Pass[],
): Promise<FaultWindow[]> {
  const windows: FaultWindow[] = [];
  for (const period of periods) {
    const pass = passes.find(({ fault }) => fault === period.fault);
    if (pass === undefined || period.point?.firstStart) continue;
    if (isLateTurn(search.scenario.faults[period.fault] as Fault)) continue;
    const window = await findWindow(search, period, pass.run);
    if (window !== null) windows.push(window);
  }
  return windows;
}

function findThrow({ outcome, judgement, recording }: RecordedRun): string | undefined {
  const failure = reportedFailureOf({ ...outcome, judgement });
  return failure && 'origin' in failure ? recording.throws?.get(failure.origin.error) : undefined;
}

function excerptsOf(places: readonly string[], runs: readonly RecordedRun[]): Cause['source'] {
  const sources = new Map(runs.flatMap(({ recording }) => [...recording.sources]));
  const entries = places.flatMap(placesAround).flatMap((place) => {
    const [file, line] = splitPlace(place);
    const text = sources.get(file)?.[line - 1];
    return text === undefined ? [] : [[place, text.slice(0, SOURCE_LINE_MAX)] as const];
  });
  return Object.fromEntries(entries);
}

/** The trace hash is too strict, because a program may send a stack trace, which probes change. */
const timingOf = ({ history }: Pick<RunRecord, 'history'>): string =>
  history.map(({ type, process, time }) => [type, process, time]).join();

const isSameRun = (outcome: RunOutcome, record: RunRecord): boolean =>
  isLongStall(record)
    ? timingOf(record).startsWith(timingOf(outcome))
    : timingOf(outcome) === timingOf(record);

/** Returns whether `withCause` can add anything to a record. A run that does not end is too slow to repeat. */
export const canExplain = (
  system: SystemUnderTest,
  { host, judgement, failures, scenario, steps }: RunRecord,
): boolean =>
  capabilitiesOf(system, host).recordsSteps === true &&
  judgement.verdict === 'violation' &&
  judgement.anomaly !== 'message-storm' &&
  !failures.some((failure) => failure.kind === 'crash' && failure.isEndless) &&
  steps < BUDGET.steps &&
  isSmall(scenario);

/** Adds `cause` to the record of a failure, unless a recorded run takes a different course. */
export async function withCause(subject: Subject): Promise<RunRecord> {
  const { system, record } = subject;
  const { expected: _, ...scenario } = record.scenario;
  const experiments = new Experiments(subject);
  const failing = await experiments.record(scenario);
  if (
    failing?.judgement.signature !== record.judgement.signature ||
    !isSameRun(failing.outcome, record)
  )
    return record;
  // These few runs have a budget of their own.
  const leaders = await timeLeaderChanges(scenario, failing, new Experiments(subject).run);
  const passes = await findPasses(experiments, scenario, failing);
  const runs = [failing, ...passes.map(({ run }) => run)];
  const trail = new Trail(valuesOf(failing), runs);
  // Further recordings are slow, so they are made only if there is a line to verify.
  const hasOwnLines = [...failing.recording.statements.keys()].some((key) =>
    passes.every((pass) => !pass.run.recording.statements.has(key)),
  );
  const runMoved = hasOwnLines ? experiments.record : experiments.run;
  const violatedMs = violatedMsOf({ ...failing.outcome, judgement: failing.judgement });
  const periods = failing.outcome.faultPeriods.filter(({ fromMs }) => fromMs <= violatedMs);
  const search = { trail, scenario, failing, run: runMoved };
  const unsynced = await findUnsynced({ ...search, run: new Experiments(subject).run }, periods);
  const thrownAt = findThrow(failing);
  const windows = await findWindows(search, periods, passes);
  const movedPasses = experiments.passes.splice(passes.length);
  if (hasOwnLines) await findNearbyPasses(experiments, scenario, passes);
  const compared = {
    failing,
    failures: experiments.failures,
    passes: experiments.passes,
    movedPasses,
    standIns: standInsOf(system, record),
  };
  const [comparison] = passes.flatMap(
    ({ run, change }) => compareRuns(trail, { ...compared, passing: run, change }) ?? [],
  );
  const rows = foldRepeats(
    toRows(
      trail,
      trail.stepsOf(failing).filter(({ atMs }) => atMs <= violatedMs),
    ),
  );
  const steps = limitRows(
    rows,
    windows.flatMap(({ after, before }) => [after ?? [], before ?? []].flat()),
    failing.outcome.faultPeriods.some(
      ({ losses, point }) => losses?.length || (point?.call ?? 'send') !== 'send',
    ),
  );
  if (steps.length + windows.length === 0 && (comparison ?? thrownAt) === undefined) return record;
  const evidence = {
    values: trail.values,
    steps,
    omitted: rows.length - steps.length,
    windows,
    ...(thrownAt !== undefined && { thrownAt }),
    ...(unsynced && { unsynced }),
    ...(comparison && { comparison }),
    ...(leaders.length > 1 && { leaders }),
  };
  const digests = Object.fromEntries(
    [...experiments.failures, ...experiments.passes, ...movedPasses].flatMap(({ recording }) => [
      ...(recording.digests ?? []),
    ]),
  );
  const source = excerptsOf(placesOf(evidence), runs);
  return { ...record, cause: { ...evidence, source, digests } };
}
