/** Decides whether one run is correct, and how harmful it is if it is not. */

import { pairEvents } from '../../index.ts';
import type { Call, Plan } from '../engine/plan.ts';
import type { Invocation, ObjectFactory, Run, RunEvent } from '../engine/run.ts';
import type { AnyRaceOptions } from '../options.ts';
import type { Services } from '../services/services.ts';
import type { FailedRun, Failure, Oracle } from './check-run.ts';
import { checkRun } from './check-run.ts';
import type { Selector } from './comparer.ts';
import { Comparer } from './comparer.ts';
import type { Difference } from './difference.ts';
import { toDifference } from './difference.ts';
import type { DataScope } from './data-check.ts';
import { DataCheck } from './data-check.ts';
import type { Diagnosis } from './diagnosis.ts';
import { diagnose } from './diagnosis.ts';
import { Ignored } from './ignored.ts';
import { Observations, rejectionOf } from './observations.ts';
import { UndecidedError } from './renaming.ts';
import { RetryTraces, hasFailedCall, hasFault } from './retry-traces.ts';
import type { Repetition } from './sequential-model.ts';
import { SequentialModel } from './sequential-model.ts';
import { Tolerance } from './tolerance.ts';
import type { UncheckedValues } from './unchecked.ts';
import { listVariations } from './unchecked.ts';
import { CLOCK_TICK_MS } from './variation.ts';

export interface Assessment {
  /** With `rejection`, the run would be correct if its calls could be rejected for any reason. */
  readonly harm: 'invariant' | 'data' | 'hang' | 'uncaught' | 'result' | 'rejection';
  /** How the stored data differs from that of the closest sequential order. */
  readonly differences: readonly Difference[];
}

interface Subjects {
  readonly object: ObjectFactory;
  readonly reference: ObjectFactory | undefined;
  readonly services: Services | null;
  execute(plan: Plan): Promise<Run>;
}

/** A time in whole seconds varies only after a tick of the clock. */
export type Round = number | 'after a tick';

/** A repeated sequence pauses at least this long, so that results which depend on time differ. */
const REPETITION_PAUSE_MS = 10;

type AnyOracle = Oracle<unknown, unknown>;

/** The model of a test that checks only an invariant. */
const ANY_RESULT: AnyOracle['model'] = { name: 'any result', init: () => null, step: () => null };

/** Returns whether the test leaves it to `race` whether to compare the written data. */
export const decidesOnData = (test: AnyRaceOptions): boolean =>
  (test.compareData ?? test.then ?? test.invariant ?? test.reference ?? test.model) === undefined;

export class Judge {
  /** Null if the test has a `model`, or only an `invariant`. */
  readonly sequentialModel: SequentialModel | null;
  readonly dataCheck: DataCheck | null;
  readonly observations: Observations;
  readonly #test: AnyRaceOptions;
  readonly #services: Services | null;
  readonly #oracle: AnyOracle;
  readonly #comparer: Comparer;
  readonly #traces: RetryTraces | null;

  constructor(test: AnyRaceOptions, { object, reference, services, execute }: Subjects) {
    const { input = (call: Call) => call } = test;
    const tolerance = new Tolerance(services?.gate.rowIds.connectionIds);
    const comparer = new Comparer(tolerance, new Ignored(test.ignore));
    const own = new SequentialModel(object, comparer, false);
    const model = test.model ?? (test.invariant && !reference ? ANY_RESULT : undefined);
    const sequential = reference ? new SequentialModel(reference, comparer, true) : own;
    this.#test = test;
    this.#services = services;
    this.#comparer = comparer;
    this.sequentialModel = model === undefined ? sequential : null;
    this.dataCheck = services && new DataCheck(own, comparer);
    this.#traces = this.dataCheck && new RetryTraces(this.dataCheck, execute);
    this.observations = new Observations(comparer);
    this.#oracle = {
      model: (model ?? sequential.model) as AnyOracle['model'],
      inputOf: (invocation, answeredMs) => {
        const { plannedCall, resolved = plannedCall.call, atMs } = invocation;
        return model === undefined ? invocation : input(resolved, { atMs, answeredMs });
      },
    };
  }

  get unchecked(): UncheckedValues[] {
    const hasCompared = this.dataCheck?.hasCompared === true;
    const all: UncheckedValues[] = [
      ...listVariations(this.#comparer.tolerance, this.observations, hasCompared),
      { code: 'retry-traces', names: [...(this.#traces?.ofConflicts ?? [])] },
      { code: 'fault-traces', names: [...(this.#traces?.ofFaults ?? [])] },
    ];
    return all.filter(({ names }) => names.length > 0);
  }

  get models(): SequentialModel[] {
    return [this.sequentialModel ?? [], this.dataCheck?.model ?? []].flat();
  }

  async check(run: Run, comparesData: boolean): Promise<Failure | null> {
    const { dataCheck, sequentialModel } = this;
    const fault = await checkRun(this.#oracle, run);
    if (fault !== null || !comparesData || !this.#hasUsableData(run)) return fault;
    const isTentative = this.#test.compareData !== true;
    const isHidden =
      isTentative && this.#services?.gate.dataUse.selectHidden(run, this.observations.varied);
    const select: Selector = (change) =>
      this.#isReadable(change) && (!isHidden || isHidden(change));
    const withResults = dataCheck?.model === sequentialModel;
    const differences = await this.#compareData(run, { withResults, select });
    dataCheck?.noteCompared(run, select);
    return differences.length === 0 ? null : { kind: 'data', differences, isTentative };
  }

  /** Calls `check`. Meanwhile, each sequence that contradicts the run is repeated, to find varying parts. */
  async withRepetitions<T>(run: Run, round: Round, check: () => Promise<T>): Promise<T> {
    const skippedMs = this.#services?.clock.isWaitedFor ? 0 : (run.history.at(-1)?.time ?? 0);
    const awaitsTick = round === 'after a tick';
    const repetition: Repetition = {
      // Round 1 is never reused. If it agrees with an execution before the run, no clock has ticked.
      round: round === 1 || awaitsTick ? Symbol('new round') : round,
      pauseMs: Math.max(REPETITION_PAUSE_MS, skippedMs),
      isQuick: round === 0,
      probes: round === 2,
      delaysMs: awaitsTick ? [CLOCK_TICK_MS, CLOCK_TICK_MS] : [],
    };
    for (const model of this.models) model.repetition = repetition;
    try {
      return await check();
    } finally {
      for (const model of this.models) model.repetition = null;
    }
  }

  diagnose(run: Run, withExpected = true): Promise<Diagnosis> {
    return diagnose(this.#oracle, withExpected ? this.sequentialModel : null, run);
  }

  /** Looks at the data of a run with wrong results, even if the data does not decide the verdict. */
  async assess({ run, fault }: FailedRun): Promise<Assessment> {
    const { kind, differences = [] } = fault;
    if (kind !== 'violation')
      return { harm: kind === 'stuck' || kind === 'endless' ? 'hang' : kind, differences };
    if (run.invariantError !== null) return { harm: 'invariant', differences };
    const lenient = { ...run, history: withOptionalRejections(run.history) };
    try {
      const scope = { withResults: false, select: this.#isReadable };
      const damage = this.#hasUsableData(run)
        ? await this.#compareData(this.#withoutReaders(lenient), scope)
        : [];
      if (damage.length > 0) return { harm: 'data', differences: damage };
      if ((await checkRun(this.#oracle, lenient)) === null)
        return { harm: 'rejection', differences };
    } catch (error) {
      if (!(error instanceof UndecidedError)) throw error;
    }
    return { harm: 'result', differences };
  }

  /** Calls that only query the services multiply the orders to try, but leave the data as it is. */
  #withoutReaders(run: Run): Run {
    const isReader = ({ plannedCall: { id, call }, isProducer }: Invocation): boolean =>
      !isProducer &&
      Boolean(run.requests.get(id)?.counts.size) &&
      !this.#services?.hasEmbedded &&
      !this.#services?.gate.dataUse.writes(call[0]);
    const omitted = pairEvents(run.history).flatMap(({ input, invokeIndex, completeIndex }) =>
      isReader(input) ? [invokeIndex, completeIndex] : [],
    );
    return { ...run, history: run.history.filter((_, index) => !omitted.includes(index)) };
  }

  /** By default, a call that has reported its failure may leave partial writes. */
  #hasUsableData(run: Run): boolean {
    return run.changes !== null && (this.#test.compareData === true || !hasFailedCall(run));
  }

  readonly #isReadable: Selector = ({ service, name }) =>
    ![service, name].some((each) => this.#services?.gate.data.unreadable.has(each));

  async #compareData(run: Run, scope: DataScope): Promise<Difference[]> {
    let mismatches = (await this.dataCheck?.findClosest(run, scope)) ?? [];
    const traces = this.#test.compareData === true ? null : this.#traces;
    // A generated value that has not been learned yet must not be taken for a trace.
    if (mismatches.length > 0 && traces !== null && this.dataCheck?.model.repetition) {
      if (hasFault(run)) mismatches = await traces.checkFault(run, scope);
      else if (this.#services?.gate.dataUse.hasRetried(run))
        mismatches = await traces.checkRetry(run, scope);
    }
    return mismatches.map(toDifference);
  }
}

/** Gives each rejected call an unknown outcome. Its client then continues as a new process. */
function withOptionalRejections(history: readonly RunEvent[]): RunEvent[] {
  const successors = new Map<RunEvent['process'], number>();
  return history.map((event, index) => {
    const process = successors.get(event.process) ?? event.process;
    const isRejected = event.note !== undefined || rejectionOf(event.output) !== null;
    if (event.type !== 'ok' || !isRejected) return { ...event, process };
    successors.set(event.process, history.length + 1 + index);
    return { ...event, process, type: 'info' };
  });
}
