// Collects the evidence for the cause of a failure, by running its scenario again with small changes.

import { isPass } from '../replay/search.ts';
import type { Cause, FaultWindow } from '../run/cause.ts';
import { placesAround, placesOf, splitPlace } from '../run/cause.ts';
import { checkRun } from '../run/check-run.ts';
import { sessionMapping } from '../run/guarantees.ts';
import type { RunOptions } from '../run/outcome.ts';
import type { RunRecord } from '../run/record.ts';
import type { RunningSystem, SystemUnderTest } from '../run/system.ts';
import { capabilitiesOf, HostError } from '../run/system.ts';
import { LINEARIZABLE } from '../scenario/guarantee.ts';
import type { Scenario } from '../scenario/scenario.ts';
import type { FailedRun } from '../shrink/state.ts';
import { calmerVariants, compareRuns, withoutFault } from './compare.ts';
import { foldRepeats, limitRows, toRows } from './rows.ts';
import type { RecordedRun } from './trail.ts';
import { isSmall, Trail, valuesOf } from './trail.ts';
import { findWindow } from './window.ts';

/** No further run starts after this many runs or simulated steps. Unlike time, they are the same on every machine. */
const BUDGET = { runs: 20, steps: 300_000 } as const;
const SOURCE_LINE_MAX = 240;

/** Runs variants of a failure within the budget. A run is null if it is over budget or the host fails. */
class Experiments {
  readonly #running: RunningSystem;
  readonly #record: RunRecord;
  readonly #signal: AbortSignal | undefined;
  readonly #left: Record<keyof typeof BUDGET, number> = { ...BUDGET };

  constructor(running: RunningSystem, record: RunRecord, signal: AbortSignal | undefined) {
    [this.#running, this.#record, this.#signal] = [running, record, signal];
  }

  readonly run = async (
    scenario: Scenario,
    options: RunOptions = { callSites: false },
  ): Promise<FailedRun | null> => {
    if (this.#left.runs-- <= 0 || this.#left.steps <= 0 || this.#signal?.aborted) return null;
    const guarantees =
      this.#record.judgement.guarantees?.map(({ guarantee }) => guarantee) ?? LINEARIZABLE;
    try {
      const outcome = await this.#running.execute(scenario, { ...options, stepsMax: BUDGET.steps });
      this.#left.steps -= outcome.steps;
      return { outcome, judgement: checkRun(outcome, guarantees, sessionMapping(scenario)) };
    } catch (error) {
      if (error instanceof HostError) return null;
      throw error;
    }
  };

  async record(scenario: Scenario): Promise<RecordedRun | null> {
    const run = await this.run(scenario, { recording: true });
    return run?.outcome.recording ? { ...run, recording: run.outcome.recording } : null;
  }
}

interface Pass {
  readonly change: string;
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
    ...withoutFault(scenario, period),
    fault: period.fault,
  }));
  for (const variant of [...faults, ...calmerVariants(scenario, outcome)]) {
    if (!('fault' in variant) && passes.length > 0) break;
    const run = await experiments.record(variant.scenario);
    if (run !== null && isPass(run.judgement.verdict)) passes.push({ ...variant, run });
  }
  return passes;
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

/** Returns whether `withCause` can add anything to a record. A run that does not end is too slow to repeat. */
export const canExplain = (
  system: SystemUnderTest,
  { host, judgement, scenario, steps }: RunRecord,
): boolean =>
  capabilitiesOf(system, host).recordsSteps === true &&
  judgement.verdict === 'violation' &&
  judgement.anomaly !== 'message-storm' &&
  !judgement.explanation.includes('loops forever') &&
  steps < BUDGET.steps &&
  isSmall(scenario);

/** Adds `cause` to the record of a failure, unless a recorded run takes a different course. */
export async function withCause(
  running: RunningSystem,
  record: RunRecord,
  signal?: AbortSignal,
): Promise<RunRecord> {
  const { expected: _, ...scenario } = record.scenario;
  const experiments = new Experiments(running, record, signal);
  const failing = await experiments.record(scenario);
  if (
    failing?.judgement.signature !== record.judgement.signature ||
    timingOf(failing.outcome) !== timingOf(record)
  )
    return record;
  const passes = await findPasses(experiments, scenario, failing);
  const runs = [failing, ...passes.map(({ run }) => run)];
  const trail = new Trail(valuesOf(failing), runs);
  const windows: FaultWindow[] = [];
  for (const period of failing.outcome.faultPeriods) {
    const pass = passes.find(({ fault }) => fault === period.fault);
    if (pass === undefined || period.point?.firstStart) continue;
    const window = await findWindow(
      { trail, scenario, failing, run: experiments.run },
      period,
      pass.run,
    );
    if (window !== null) windows.push(window);
  }
  const [comparison] = passes.flatMap(
    ({ run, change }) => compareRuns(trail, failing, run, change) ?? [],
  );
  const rows = foldRepeats(toRows(trail, trail.stepsOf(failing)));
  const steps = limitRows(rows);
  if (steps.length + windows.length === 0 && comparison === undefined) return record;
  const evidence = {
    values: trail.values,
    steps,
    omitted: rows.length - steps.length,
    windows,
    ...(comparison && { comparison }),
  };
  return { ...record, cause: { ...evidence, source: excerptsOf(placesOf(evidence), runs) } };
}
