/**
 * Decides whether one run is correct, and names its damage if it is not. Its checks are independent:
 * accepted damage in one of them leaves all the others in force.
 */

import { pairEvents } from '../../internal/index.ts';
import type { Call, Plan } from '../engine/plan.ts';
import type { Invocation, ObjectFactory, Run } from '../engine/run.ts';
import { textOfError } from '../engine/thrown.ts';
import type { Vocabulary } from '../engine/vocabulary.ts';
import type { AnyRaceOptions } from '../options.ts';
import type { Services } from '../services/services.ts';
import type { AmbiguousData } from './ambiguous-data.ts';
import { classifyData } from './ambiguous-data.ts';
import type { FailedRun, Failure, Oracle } from './check-run.ts';
import { checkCalls, methodAt } from './check-run.ts';
import type { DataFilter, Selector } from './comparer.ts';
import { Comparer } from './comparer.ts';
import type { Acceptance, Damage, Harm } from './damage.ts';
import { nameAssertion, nameData, nameError } from './damage.ts';
import type { Difference, Mismatch } from './difference.ts';
import { isFewer, rootOf, toDifference } from './difference.ts';
import type { DataScope } from './data-check.ts';
import { DataCheck, excusing } from './data-check.ts';
import type { Diagnosis } from './diagnosis.ts';
import { diagnose } from './diagnosis.ts';
import { Ignored } from './ignored.ts';
import { Observations } from './observations.ts';
import { UndecidedError } from './renaming.ts';
import { RetryTraces } from './retry-traces.ts';
import type { Repetition } from './sequential-model.ts';
import { SequentialModel } from './sequential-model.ts';
import { Tolerance } from './tolerance.ts';
import type { UncheckedValues } from './unchecked.ts';
import { listVariations } from './unchecked.ts';
import { CLOCK_TICK_MS } from './variation.ts';
import { ANY_WRONG_VALUE, WrongResults, withOptionalRejections } from './wrong-results.ts';

export interface Assessment extends Damage {
  /** How the stored data differs from that of the closest sequential order. */
  readonly differences?: readonly Difference[];
}

/** A difference that may or may not be a bug, for lack of evidence that only the test can supply. */
export type Ambiguity = AmbiguousData | 'unrestored-data' | 'repeated-requests';

interface Subjects {
  readonly methods: readonly string[];
  readonly object: ObjectFactory;
  readonly reference: ObjectFactory | undefined;
  readonly services: Services | null;
  readonly vocabulary: Vocabulary;
  execute(plan: Plan): Promise<Run>;
}

/** A time in whole seconds varies only after a tick of the clock. */
export type Round = number | 'after a tick';

/** A repeated sequence pauses at least this long, so that results which depend on time differ. */
const REPETITION_PAUSE_MS = 10;

type AnyOracle = Oracle<unknown, unknown>;

/** Allows every result, but no hang. */
const ANY_RESULT: AnyOracle['model'] = { name: 'any result', init: () => null, step: () => null };

const orIfUndecided = <T>(work: Promise<T>, fallback: T): Promise<T> =>
  work.catch((error: unknown) =>
    error instanceof UndecidedError ? fallback : Promise.reject(error),
  );

export class Judge {
  /** Null if the test has a `model`, or leaves all results to its `invariant`. */
  readonly sequentialModel: SequentialModel | null;
  /** Null without services, and with `compareData: false`. */
  readonly dataCheck: DataCheck | null;
  readonly observations: Observations;
  readonly #test: AnyRaceOptions;
  readonly #services: Services | null;
  readonly #oracle: AnyOracle;
  readonly #comparer: Comparer;
  readonly #traces: RetryTraces | null;
  readonly #ambiguities = new WeakMap<Run, Map<Ambiguity, Failure>>();
  /** The requests and amounts that are already in question. Later runs need not try all orders for them. */
  readonly #questioned = new Set<string>();

  constructor(
    test: AnyRaceOptions,
    { methods, object, reference, services, vocabulary, execute }: Subjects,
  ) {
    const { input = (call: Call) => call } = test;
    const createComparer = (): Comparer =>
      new Comparer(
        new Tolerance(services?.gate.rowIds.connectionIds),
        new Ignored(test.ignore),
        vocabulary,
      );
    const comparer = createComparer();
    const ignoresResults = !reference && methods.every((method) => comparer.ignored.has(method));
    const model = test.model ?? (test.invariant && ignoresResults ? ANY_RESULT : undefined);
    const isOwnModel = (model ?? reference) === undefined;
    // The object's own variations must not loosen the comparison with its specification.
    const ownComparer = isOwnModel ? comparer : createComparer();
    const own = new SequentialModel(object, ownComparer, false);
    const sequential = reference ? new SequentialModel(reference, comparer, true) : own;
    if (services) services.gate.data.isIgnored = (name) => comparer.ignored.has(name);
    this.#test = test;
    this.#services = services;
    this.#comparer = comparer;
    this.sequentialModel = model === undefined ? sequential : null;
    this.observations = new Observations(comparer);
    this.#oracle = {
      model: (model ?? sequential.model) as AnyOracle['model'],
      inputOf: (invocation, answeredMs) => {
        const { plannedCall, resolved = plannedCall.call, atMs } = invocation;
        return model === undefined ? invocation : input(resolved, { atMs, answeredMs });
      },
    };
    // A partitioned model has no state for the whole object.
    const whole = this.#oracle.model.partition
      ? { ...this.#oracle, model: ANY_RESULT }
      : this.#oracle;
    this.dataCheck = services?.gate.data.isRecording
      ? new DataCheck(own, ownComparer, isOwnModel ? null : whole)
      : null;
    this.#traces = this.dataCheck && new RetryTraces(this.dataCheck, execute);
  }

  listUnchecked(hasComparedData: boolean): UncheckedValues[] {
    const { tolerance } = this.#comparer;
    const ofData = this.dataCheck?.comparer.tolerance ?? tolerance;
    return listVariations(tolerance, ofData, this.observations, hasComparedData).filter(
      ({ names }) => names.length > 0,
    );
  }

  get models(): SequentialModel[] {
    return [this.sequentialModel ?? [], this.dataCheck?.model ?? []].flat();
  }

  /** Returns the first failure whose damage is not accepted. */
  async check(run: Run, acceptance: Acceptance): Promise<Failure | null> {
    const isNew = (harm: Harm, name: string): boolean =>
      acceptance.subtract({ harm, damage: [name] }).length > 0;
    this.#ambiguities.delete(run);
    for (const error of run.uncaughtErrors)
      if (isNew('uncaught', nameError(textOfError(error), run))) return { kind: 'uncaught', error };
    if (run.invariantError !== null && isNew('invariant', nameAssertion(run)))
      return { kind: 'invariant', error: run.invariantError };
    const mayHang = (method: string): boolean => !isNew('hang', method);
    const { invariant, reference, model } = this.#test;
    // The invariant needs a finished run, so only a specification can then allow a call to wait.
    const mustFinish = invariant !== undefined && (reference ?? model) === undefined;
    const hang =
      mustFinish && (await checkCalls({ ...this.#oracle, model: ANY_RESULT }, run, mayHang));
    const fault = hang || (await checkCalls(this.#oracle, run, mayHang));
    if (fault !== null) {
      if (fault.kind !== 'violation' || acceptance.isEmpty) return fault;
      if ((await this.#findWrongResults(run, acceptance)) !== null) return fault;
    }
    return this.#checkData(run, acceptance, fault === null);
  }

  noteQuestion(code: Ambiguity, { damage }: Damage): void {
    // Other damage may still fail a later run.
    if (code === 'unrestored-data' || code === 'repeated-requests')
      for (const name of damage) this.#questioned.add(name);
  }

  /** Returns the differences that the latest check of a run could not judge. */
  ambiguitiesOf(run: Run): ReadonlyMap<Ambiguity, Failure> {
    return this.#ambiguities.get(run) ?? new Map();
  }

  #noteAmbiguity(run: Run, code: Ambiguity, fault: Failure): void {
    this.#ambiguities.set(run, new Map(this.ambiguitiesOf(run)).set(code, fault));
  }

  /** Calls `check`. Meanwhile, each sequence that contradicts the run is repeated, to find varying parts. */
  async withRepetitions<T>(round: Round, skippedMs: number, check: () => Promise<T>): Promise<T> {
    const awaitsTick = round === 'after a tick';
    const repetition: Repetition = {
      // Round 1 is never reused. If it agrees with an execution before the run, no clock has ticked.
      round: round === 1 || awaitsTick ? Symbol('new round') : round,
      pauseMs: Math.max(REPETITION_PAUSE_MS, skippedMs),
      isQuick: round === 0,
      probes: round === 2,
      reusesSamples: !awaitsTick && round > 2,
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

  /** Returns the worst damage of a failure that is not accepted. */
  async assess({ run, fault }: FailedRun, acceptance: Acceptance): Promise<Assessment> {
    const { kind, differences = [] } = fault;
    if (kind === 'uncaught')
      return { harm: kind, damage: [nameError(textOfError(fault.error), run)] };
    if (kind === 'stuck' || kind === 'endless')
      return { harm: 'hang', damage: [methodAt(run.history, fault.eventIndex)] };
    if (kind === 'data') {
      const names = differences.map((each) => nameData(each, run));
      return { harm: kind, damage: [...new Set(names)], differences };
    }
    if (run.invariantError !== null && !acceptance.has('invariant', nameAssertion(run)))
      return { harm: 'invariant', damage: [nameAssertion(run)] };
    const wrongData = await orIfUndecided(this.#checkData(run, acceptance, false), null);
    if (wrongData !== null) return this.assess({ run, fault: wrongData }, acceptance);
    const wrongResults = await orIfUndecided(this.#findWrongResults(run, acceptance), null);
    return wrongResults ?? ANY_WRONG_VALUE;
  }

  #findWrongResults(run: Run, acceptance: Acceptance): Promise<Damage | null> {
    return new WrongResults(run, this.#oracle, this.sequentialModel, acceptance).findWorst();
  }

  /** `withResults` tells whether the results of the run are correct. */
  async #checkData(
    run: Run,
    acceptance: Acceptance,
    withResults: boolean,
  ): Promise<Failure | null> {
    const { dataCheck } = this;
    if (!dataCheck || !this.#traces || !this.#services || run.changes === null) return null;
    const { data, dataUse } = this.#services.gate;
    for (const { name, service } of run.changes.filter(({ requests }) => requests === 'unknown')) {
      const varies = dataCheck.comparer.tolerance.varies('count', rootOf('data', name));
      if (varies || !withResults) data.requests.uncounted.set(name, service);
    }
    const history = withResults
      ? undefined
      : this.#withoutReaders(run, withOptionalRejections(run));
    let scope: DataScope = { withResults, history, select: data.isReadable };
    const nameOf = (each: Mismatch): string => nameData(toDifference(each), run);
    let mismatches = await dataCheck.findDamage(run, scope);
    dataCheck.noteCompared(run);
    if (mismatches.length > 0 && !acceptance.isEmpty) {
      scope = excusing(scope, (each) => acceptance.has('data', nameOf(each)));
      const closest = await dataCheck.findClosest(run, scope);
      acceptance.subtract({ harm: 'data', damage: closest.map(nameOf) });
      mismatches = closest.filter((each) => !scope.isExcused?.(each));
    }
    if (mismatches.length > 0) {
      const fault: Failure = { kind: 'data', differences: mismatches.map(toDifference) };
      // Without repetitions, the difference may be a generated value, and the caller checks again.
      if (this.#test.compareData === true || dataCheck.model.repetition === null) return fault;
      const { varied } = this.observations;
      const context = { test: this.#test, traces: this.#traces, dataCheck, dataUse, varied };
      const rest = await classifyData(run, scope, context);
      if (typeof rest !== 'string')
        return { kind: 'data', differences: rest.map(toDifference), isTentative: withResults };
      this.#noteAmbiguity(run, rest, fault);
    }
    return withResults ? this.#checkUnseen(run, dataCheck, data.isReadable) : null;
  }

  /** Looks for the differences that the comparison of the data cannot see. They are always ambiguous. */
  async #checkUnseen(
    run: Run,
    dataCheck: DataCheck,
    isReadable: Selector,
  ): Promise<Failure | null> {
    const { comparer, model } = dataCheck;
    const isUnknown: Selector = ({ requests, service }) =>
      requests === 'unknown' && !comparer.ignored.has(service);
    const isKnown = (each: Mismatch): boolean =>
      this.#questioned.has(nameData(toDifference(each), run));
    const scopes = new Map<Ambiguity, DataFilter>();
    if (comparer.amounts.hasUnrestored)
      scopes.set('unrestored-data', { select: isReadable, byAmounts: true });
    if (run.changes?.some(isUnknown))
      scopes.set('repeated-requests', { select: isUnknown, isExcused: isFewer });
    for (const [code, filter] of scopes) {
      const scope = excusing({ ...filter, withResults: true }, isKnown);
      const mismatches = await orIfUndecided(dataCheck.findDamage(run, scope), []);
      if (mismatches.length === 0) continue;
      const fault: Failure = { kind: 'data', differences: mismatches.map(toDifference) };
      if (model.repetition === null) return fault;
      this.#noteAmbiguity(run, code, fault);
    }
    return null;
  }

  /** Calls that only query the services multiply the orders to try, but leave the data as it is. */
  #withoutReaders(run: Run, history: Run['history']): Run['history'] {
    const isReader = ({ plannedCall: { id, call }, isProducer }: Invocation): boolean =>
      !isProducer &&
      Boolean(run.requests.get(id)?.counts.size) &&
      !this.#services?.hasEmbedded &&
      !this.#services?.gate.dataUse.writes(call[0]);
    const omitted = pairEvents(history).flatMap(({ input, invokeIndex, completeIndex }) =>
      isReader(input) ? [invokeIndex, completeIndex] : [],
    );
    return history.filter((_, index) => !omitted.includes(index));
  }
}
