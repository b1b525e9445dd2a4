/** Executes plans against the object under test, and checks each run. */

import type { CheckedRun, FailedRun, FailureKind } from './oracle/check-run.ts';
import type { Assessment, Round } from './oracle/judge.ts';
import { Judge, decidesOnData } from './oracle/judge.ts';
import { UndecidedError } from './oracle/renaming.ts';
import { findHang } from './oracle/check-run.ts';
import { snapshot } from './engine/copy.ts';
import { MethodCoverage } from './search/coverage.ts';
import type { DataCheck } from './oracle/data-check.ts';
import { EvidenceTracker } from './outcome/evidence.ts';
import type { Limit } from './engine/limits.ts';
import { DEFAULT_STEP_LIMITS, Limits } from './engine/limits.ts';
import type { Observations } from './oracle/observations.ts';
import type { AnyRaceOptions } from './options.ts';
import type { Schedule } from './engine/pending-event.ts';
import type { Plan, PlannedCall } from './engine/plan.ts';
import { createReplaySchedule, hasMode } from './engine/plan.ts';
import { realNow } from './engine/real-calls.ts';
import { toComparable } from './engine/results.ts';
import type { ObjectFactory, Run, Subject } from './engine/run.ts';
import { execute } from './engine/run.ts';
import { createRandomSchedule, withDelayLimit, withIdleLimit } from './engine/schedules.ts';
import type { SequentialModel } from './oracle/sequential-model.ts';
import { NondeterminismError } from './oracle/sequential-model.ts';
import { parseServices } from './services/options.ts';
import { Services } from './services/services.ts';
import { requireMethods, validateReferences, validateSetupRun } from './validate.ts';
import { planFixedSetup } from './engine/workflow.ts';

const DEFAULT_MAX_DELAY_MS = 60_000;
/** If longer timers could overtake a response, every timeout and expiring lock would fail by default. */
const SERVICE_MAX_DELAY_MS = 100;
/** Real I/O has its own timing, so a failure gets several attempts to repeat. */
export const REAL_REPEATS = 5;
/** A failure with real concurrency gets at least `min` attempts, and up to `max` within `ms`. */
const CONCURRENT_REPEATS = { min: 30, max: 500, ms: 3_000 } as const;
/** Repetitions end when they have waited this long for timers in real time. */
const REPEATED_WAIT_MS = 3_000;

/**
 * A result that depends on chance may be equal in two executions. Before a difference is reported,
 * the sequential calls are sampled this many more times. A time limit would cause false alarms.
 */
export const SAMPLES = 30;

const isMismatch = (fault: CheckedRun['fault']): boolean =>
  fault?.kind === 'violation' || fault?.kind === 'data';

/** A call to a real dependency timed out. It may still hold locks, so no further run is meaningful. */
export class TimedOutError extends Error {
  readonly run: Run;

  constructor(run: Run, message: string) {
    super(message);
    this.run = run;
  }
}

export class Runner {
  readonly seed: number;
  readonly methods: readonly string[];
  readonly setup: readonly PlannedCall[];
  readonly knownFacts = new Set<string>();
  readonly limits = new Limits();
  readonly coverage = new MethodCoverage();
  readonly services: Services | null;
  readonly evidence: EvidenceTracker;
  readonly sequentialModel: SequentialModel | null;
  readonly judge: Judge;
  readonly dataCheck: DataCheck | null;
  readonly observations: Observations;
  /** With services: the latest run, if one of its calls never returned. */
  lastHang: FailedRun | null = null;
  /** Whether the data may be compared by default. A replay does so only if its plan says so. */
  mayCompareData = false;
  /** Returns a failure for a run that need not be checked, because it could only repeat a known one. */
  presume: (run: Run) => CheckedRun['fault'] = () => null;
  /** Whether all runs record their data, so that their failures can be ranked. */
  #recordsData = false;
  readonly #test: AnyRaceOptions;
  readonly #subject: Subject;
  readonly #lateMs: number | undefined;
  /** The number of facts about dependencies that were known when the model was last reset. */
  #modelFacts = 0;
  /** The conditions under which the models have cached their results. */
  #modelConditions: readonly unknown[] = [this.limits.steps];
  /** The limit on message delays. Unset while a saved failure is replayed exactly. */
  #delayLimitMs: number | undefined;
  /** Message delays are injected only after the code under test has read the clock. */
  #hasReadClock = false;

  constructor(test: AnyRaceOptions) {
    const { reference, invariant, reset } = test;
    const hasSpecification = (reference ?? test.model) !== undefined;
    const comparesResults =
      test.model === undefined && (invariant === undefined || hasSpecification);
    const services =
      test.services === undefined
        ? null
        : new Services(
            parseServices(test.services),
            hasSpecification,
            test.lateMs ?? SERVICE_MAX_DELAY_MS,
            test,
          );
    const listedMethods =
      typeof test.exhaustive === 'object' ? test.exhaustive.flat().map(([method]) => method) : null;
    this.#test = test;
    this.setup = planFixedSetup(test.setup);
    this.#lateMs = test.lateMs ?? (services === null ? undefined : SERVICE_MAX_DELAY_MS);
    this.services = services;
    this.seed = test.seed ?? Math.floor(Math.random() * 1e6);
    this.methods = [
      ...new Set([...Object.keys({ ...test.calls, ...test.then }), ...(listedMethods ?? [])]),
    ];
    this.evidence = new EvidenceTracker({
      methods: listedMethods === null ? this.methods : Object.keys(test.then ?? {}),
      acceptsErrors: hasSpecification || test.replay !== undefined || test.runs === 0,
      comparesResults,
      isExhaustive: Boolean(test.exhaustive),
      isConcurrent: test.clients !== 1 && listedMethods === null && test.replay === undefined,
      unusedServices: services?.unused ?? new Set(),
    });
    const required = [...this.methods, ...this.setup.map(({ call }) => call[0])];
    const makeOne = requireMethods('object', test.object, required);
    const factory: ObjectFactory = {
      prepare:
        services === null
          ? reset && (async () => reset())
          : (world, slow) => services.beginRun(world, slow, () => reset?.()),
      make: (slow) => services?.deployment?.start(makeOne, slow) ?? makeOne(slow),
      knownFacts: this.knownFacts,
      limits: this.limits,
    };
    this.#subject = {
      ...factory,
      setup: this.setup,
      invariant,
      comparesData: () => services?.gate.data.isEnabled === true,
      mayRefuse: test.mayRefuse ?? (() => false),
      capture: comparesResults ? toComparable : (result) => snapshot(result),
      onLateReturn: (method) => (this.evidence.lateMethod ??= method),
    };
    const make = reference && requireMethods('reference', reference, required);
    this.judge = new Judge(test, {
      object: factory,
      reference: make && { ...factory, make },
      services,
      execute: (plan) => this.#execute(plan),
    });
    this.sequentialModel = this.judge.sequentialModel;
    this.dataCheck = this.judge.dataCheck;
    this.observations = this.judge.observations;
  }

  /** Whether later runs compare their data. Without `compareData`, only hidden data is compared. */
  get comparesData(): boolean {
    if (!decidesOnData(this.#test) || this.services === null)
      return this.#test.compareData === true;
    return this.mayCompareData && (!this.observations.hasVaried || this.silentWriters.length > 0);
  }

  /** Throws if `setup` or `invariant` fails without any client, because it would then fail in every run. */
  async checkInitialState(): Promise<void> {
    if (this.#test.invariant === undefined && this.setup.length === 0) return;
    validateReferences('`setup`', this.setup);
    const run = await this.executeSequence({ calls: [], last: [], order: [] });
    validateSetupRun(run);
    const { invariantError } = run;
    if (invariantError === null) return;
    if (this.services?.clock.hasSkipped === true && !this.services.clock.isRealTime) {
      this.useRealTime();
      return this.checkInitialState();
    }
    throw new TypeError(
      `race: \`invariant\` fails before any call is made: ${invariantError}. Check the invariant and \`reset\`.`,
    );
  }

  /** Executes a plan that has only setup calls, without checking it. */
  async executeSequence(plan: Plan): Promise<Run> {
    const run = await this.#execute(plan);
    const { limits } = this;
    const { steps } = limits;
    if (run.hasFinished || limits.raisable(['calls']).length === 0) return run;
    limits.raise(['calls']);
    const longer = await this.#execute(plan);
    if (!longer.hasFinished) limits.steps = steps;
    return longer;
  }

  /** Applies `lateMs` to all later runs. */
  limitDelays(): void {
    this.#delayLimitMs = this.#lateMs;
  }

  /** The methods that may write data, and whose results have never varied. */
  get silentWriters(): string[] {
    return this.observations.constantMethods.filter((method) => this.mayWrite(method));
  }

  mayWrite(method: string): boolean {
    const { services } = this;
    return services !== null && (services.hasEmbedded || services.gate.dataUse.writes(method));
  }

  #needsData({ calls }: Plan): boolean {
    if (!this.comparesData || this.#test.compareData === true) return this.comparesData;
    const hidden = this.services?.gate.dataUse.findHidden(calls, this.observations.varied);
    return hidden === 'all' || Boolean(hidden?.size);
  }

  /** Makes all later runs, including the sequential ones, wait for their timers. */
  useRealTime(): void {
    if (this.services !== null) this.services.clock.isRealTime = true;
  }

  #prepareModels(run: Run): void {
    const { limits, services } = this;
    // The sequential executions must record their data if the run did.
    if (services !== null) services.gate.data.isEnabled = run.changes !== null;
    const conditions = [
      limits.steps,
      services?.gate.data.revision,
      services?.gate.rowIds.columnCount,
      services?.clock.isWaitedFor,
    ];
    if (conditions.every((value, index) => value === this.#modelConditions[index])) return;
    this.#modelConditions = conditions;
    for (const model of this.judge.models) model.clearCache('outdated');
  }

  /** Runs a plan with real I/O until it has a failure of the given kind, or of any kind. */
  async repeat(plan: Plan, kind?: FailureKind): Promise<FailedRun | null> {
    const { min, max, ms } = hasMode(plan, 'concurrent')
      ? CONCURRENT_REPEATS
      : { min: REAL_REPEATS, max: REAL_REPEATS, ms: 0 };
    const [startMs, hasWaitedLong] = [realNow(), this.watchWaiting()];
    for (let count = 0; count < (realNow() - startMs < ms ? max : min); count++) {
      const { run, fault } = await this.attemptOnce(plan);
      if (fault !== null && fault.kind === (kind ?? fault.kind)) return { run, fault };
      if (hasWaitedLong()) break;
    }
    return null;
  }

  /** Returns a function that tells whether runs have since waited for the clock for more than `ms`. */
  watchWaiting(ms = REPEATED_WAIT_MS): () => boolean {
    const waitedMs = (): number => this.services?.clock.waitedMs ?? 0;
    const startMs = waitedMs();
    return () => waitedMs() - startMs > ms;
  }

  /** Returns whether a sequential run is correct. An object that is its own model needs no comparison. */
  async acceptSequence(run: Run): Promise<boolean> {
    if (run.uncaughtErrors.length > 0 || run.invariantError !== null) return false;
    const needsCheck = (this.#test.reference ?? this.#test.model ?? findHang(run)) !== null;
    if (needsCheck && (await this.check(run)) !== null) return false;
    this.#observe(run);
    return true;
  }

  addPassedRun(run: Run): void {
    this.evidence.addRun(run);
    this.mayCompareData = true;
    this.#observe(run);
  }

  #observe(run: Run): void {
    this.#hasReadClock ||= run.hasReadClock;
    this.coverage.addRun(run);
    if (this.services !== null) this.observations.addRun(run);
  }

  randomSchedule(seed: number, overlapsRequests = false): Schedule {
    // A delay would move the application's clock ahead of its database's, so services need `lateMs`.
    const lateMs = this.#test.lateMs ?? (this.services === null ? Infinity : 0);
    const longestMs = Number.isFinite(lateMs) ? Math.floor(lateMs) : DEFAULT_MAX_DELAY_MS;
    return this.limitIdling(
      createRandomSchedule(seed, this.#hasReadClock ? longestMs : 0, overlapsRequests),
    );
  }

  /** Where time is waited for, a call does not start after a long timer, such as an unused timeout. */
  limitIdling(schedule: Schedule): Schedule {
    if (this.services === null) return schedule;
    const { clock } = this.services;
    return withIdleLimit(schedule, () => (clock.isWaitedFor ? (this.#lateMs ?? 0) : Infinity));
  }

  /**
   * Like `attempt`, but repeats a run that passes at a step limit which can be raised. A discovery about
   * a dependency restarts a run in the middle of its schedule, so that run is repeated too.
   */
  async attemptFully(plan: Plan, createSchedule?: () => Schedule): Promise<CheckedRun> {
    for (;;) {
      const facts = this.knownFacts.size;
      const attempt = await this.attempt(plan, createSchedule?.());
      if (attempt.fault !== null) return attempt;
      if (!this.limits.adapt(attempt.run.limitsReached, true) && facts === this.knownFacts.size)
        return attempt;
    }
  }

  /** Executes and checks a plan. A failure at a step limit must also occur with a higher limit. */
  async attempt(plan: Plan, schedule?: Schedule): Promise<CheckedRun> {
    const attempt = await this.attemptOnce(plan, schedule);
    if (attempt.fault === null || this.presume(attempt.run) !== null) return attempt;
    const { limits } = this;
    const { steps } = limits;
    const reachedBy = ({ run }: CheckedRun): Limit[] => [
      ...run.limitsReached,
      ...(this.sequentialModel?.limitsReached ?? []),
    ];
    // First come, first served is a valid schedule, so that limit cannot cause a false alarm.
    const suspects = limits.raisable(reachedBy(attempt)).filter((limit) => limit !== 'schedule');
    if (suspects.length === 0) return attempt;
    const isPremature = this.isPremature(attempt);
    limits.raise(suspects);
    const longer = await this.attempt(attempt.run.plan);
    const exceeded = suspects.filter((limit) => reachedBy(longer).includes(limit));
    for (const limit of exceeded) limits.reached.add(limit);
    if (
      isPremature ||
      longer.fault?.kind !== attempt.fault.kind ||
      exceeded.length < suspects.length
    )
      return longer;
    limits.steps = steps;
    return attempt;
  }

  /** Returns whether a failure might disappear once the workers have finished their jobs. */
  isPremature({ run, fault }: CheckedRun): boolean {
    if (fault === null || fault.kind === 'uncaught') return false;
    if (fault.kind === 'violation' && run.plan.last.length === 0) return false;
    const isCompared = fault.kind === 'data' || fault.kind === 'violation';
    const model = fault.kind === 'data' ? this.dataCheck?.model : this.sequentialModel;
    return (
      run.limitsReached.has('jobs') || (isCompared && model?.limitsReached.has('jobs') === true)
    );
  }

  /** Before version 0.4, the steps of `object` counted toward the limit of a replayed schedule. */
  async attemptWithOldLimit(plan: Plan, setupSteps: number): Promise<CheckedRun> {
    const { steps } = this.limits;
    const schedule = Math.max(0, DEFAULT_STEP_LIMITS.schedule - setupSteps);
    this.limits.steps = { ...steps, schedule };
    const attempt = await this.attempt(plan);
    if (attempt.fault === null) this.limits.steps = steps;
    return attempt;
  }

  /** Like `attempt`, but a failure at a step limit is provisional. */
  async attemptOnce(plan: Plan, schedule?: Schedule): Promise<CheckedRun> {
    const idColumns = this.services?.gate.rowIds.columnCount;
    const run = await this.#execute(plan, schedule);
    const presumed = this.presume(run);
    if (presumed !== null) return { run, fault: presumed };
    const fault = await this.#check(run);
    // The origins of the IDs in a newly discovered column are known only from the next run on.
    if (isMismatch(fault) && idColumns !== this.services?.gate.rowIds.columnCount)
      return this.attemptOnce(run.plan);
    const model = this.sequentialModel;
    if (isMismatch(fault) && this.services !== null)
      return { run, fault: await this.recheck(run, 0) };
    const facts = this.knownFacts.size;
    if (fault === null || run.isReal || facts === this.#modelFacts) return { run, fault };
    // The model may have cached results from before a discovery about a dependency.
    this.#modelFacts = facts;
    model?.clearCache('outdated');
    return { run, fault: await this.check(run) };
  }

  /**
   * Checks a run with services again, after repeating the sequential calls whose results contradict
   * it. The results may differ only in values that are not yet known to be generated. Each `round`
   * repeats the calls once more.
   */
  recheck(run: Run, round: Round): Promise<CheckedRun['fault']> {
    return this.judge.withRepetitions(run, round, () => this.#check(run));
  }

  /** Returns whether a failure that does not recur came from a value that varies only rarely. */
  async isExplained({ run, fault }: FailedRun): Promise<boolean> {
    if (!isMismatch(fault) || this.services === null) return false;
    const hasWaitedLong = this.watchWaiting();
    for (let round = 0; round <= SAMPLES && !hasWaitedLong(); round++)
      if ((await this.recheck(run, round)) === null) return true;
    return (await this.recheck(run, 'after a tick')) === null;
  }

  async harmOf(failure: FailedRun): Promise<Assessment> {
    const { run, fault } = failure;
    if (this.services === null || fault.kind !== 'violation') return this.judge.assess(failure);
    this.#recordsData = true;
    const recorded = (run.changes === null && (await this.repeat(run.plan, fault.kind))) || failure;
    this.#prepareModels(recorded.run);
    return this.judge.withRepetitions(run, 0, () => this.judge.assess(recorded));
  }

  /** With services, a difference counts only after its sequential calls have been repeated. */
  async check(run: Run): Promise<CheckedRun['fault']> {
    const fault = await this.#check(run);
    return isMismatch(fault) && this.services !== null ? this.recheck(run, 0) : fault;
  }

  async #check(run: Run): Promise<CheckedRun['fault']> {
    this.#prepareModels(run);
    try {
      return await this.judge.check(run, this.#needsData(run.plan));
    } catch (error) {
      if (error instanceof UndecidedError) {
        this.evidence.markUndecided(run);
        this.limits.reached.add('orders');
        return null;
      }
      if (!(error instanceof NondeterminismError)) throw error;
      throw new TypeError(
        `race: the object cannot be its own model, because it is not deterministic: even without concurrency, ${error.message}. Specify the expected behavior with \`model\`, or with \`reference\` (a reference implementation whose clock shows each call's invocation time), or list the field in \`ignore\`.`,
        { cause: error },
      );
    }
  }

  async #execute(plan: Plan, schedule = createReplaySchedule(plan.order)): Promise<Run> {
    const limitMs = this.#delayLimitMs;
    const limited =
      limitMs === undefined ? schedule : withDelayLimit(schedule, Math.floor(limitMs));
    if (this.services !== null)
      this.services.gate.data.isEnabled = this.#recordsData || this.#needsData(plan);
    const run = await execute(this.#subject, plan, limited);
    const fault = this.services === null ? null : findHang(run);
    this.lastHang = fault && { run, fault };
    if (run.timedOut === null || this.#test.allowInconclusive === true) return run;
    const { path, timeoutMs } = run.timedOut;
    throw new TimedOutError(
      run,
      `${path} timed out: it did not finish within ${timeoutMs} ms, and no other call could continue.`,
    );
  }
}
