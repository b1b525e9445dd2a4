/** Executes plans against the object under test, and checks each run. */

import { defaultSeed } from './default-seed.ts';
import type { CheckedRun, FailedRun, FailureKind } from './oracle/check-run.ts';
import type { Assessment, Round } from './oracle/judge.ts';
import { Judge } from './oracle/judge.ts';
import { learnGeneratedWords } from './oracle/generated-words.ts';
import { Ignored } from './oracle/ignored.ts';
import { UndecidedError } from './oracle/renaming.ts';
import { findHang, isMismatch } from './oracle/check-run.ts';
import type { Clock, Conditions } from './engine/conditions.ts';
import { AcceptedDamage } from './outcome/acceptance.ts';
import type { AcceptedEntry } from './outcome/accepted.ts';
import { Closer } from './engine/closer.ts';
import { snapshot } from './engine/copy.ts';
import { MethodCoverage } from './search/method-coverage.ts';
import type { DataCheck } from './oracle/data-check.ts';
import { EvidenceTracker } from './outcome/evidence.ts';
import { Variety } from './outcome/variety.ts';
import type { Limit } from './engine/limits.ts';
import { Limits } from './engine/limits.ts';
import type { Observations } from './oracle/observations.ts';
import type { AnyRaceOptions } from './options.ts';
import type { Schedule } from './engine/pending-event.ts';
import type { Plan, PlannedCall } from './engine/plan.ts';
import { createReplaySchedule, hasMode, withMode } from './engine/plan.ts';
import { toComparable } from './engine/results.ts';
import type { ObjectFactory, Run, Subject } from './engine/run.ts';
import { execute } from './engine/run.ts';
import {
  createRandomSchedule,
  instanceByInstance,
  withDelayLimit,
  withIdleLimit,
} from './engine/schedules.ts';
import type { SequentialModel } from './oracle/sequential-model.ts';
import { NondeterminismError } from './oracle/sequential-model.ts';
import { parseServices } from './services/options.ts';
import { Services } from './services/services.ts';
import { SharedClients } from './services/shared-clients.ts';
import { requireMethods, validateReferences, validateSetupRun } from './validate.ts';
import { TimedOutError } from './engine/timed-out-error.ts';
import { Vocabulary } from './engine/vocabulary.ts';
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

export interface AttemptConditions extends Conditions {
  /** Recognizes an endless run that need not be repeated with higher step limits. */
  readonly isKnownHang?: (run: Run) => boolean;
}

/** Returns null unless `exhaustive` lists the calls. */
const exhaustiveMethodsOf = ({ exhaustive }: AnyRaceOptions): string[] | null =>
  typeof exhaustive === 'object' ? exhaustive.flat().map(([method]) => method) : null;

export class Runner {
  readonly seed: number;
  readonly methods: readonly string[];
  readonly setup: readonly PlannedCall[];
  readonly knownFacts = new Set<string>();
  readonly limits = new Limits();
  readonly coverage = new MethodCoverage();
  readonly services: Services | null;
  readonly sharedClients: SharedClients | null;
  /** Null with services, whose deployment closes its instances. */
  readonly closer: Closer | null;
  readonly evidence: EvidenceTracker;
  readonly variety: Variety;
  readonly sequentialModel: SequentialModel | null;
  readonly judge: Judge;
  readonly dataCheck: DataCheck | null;
  readonly observations: Observations;
  /** With services: the latest run, if one of its calls never returned. */
  lastHang: FailedRun | null = null;
  readonly accepted: AcceptedDamage;
  readonly now: Clock;
  /** The conditions of every execution, including the sequential ones. An attempt may add its own. */
  #conditions: Conditions = {};
  readonly #test: AnyRaceOptions;
  readonly #subject: Subject;
  readonly #lateMs: number | undefined;
  /** The number of facts about dependencies that were known when the model was last reset. */
  #modelFacts = 0;
  /** The conditions under which the models have cached their results. */
  #modelConditions: readonly unknown[] = [this.limits.steps];
  /** Whether the models record the writes of the startup, like the run that is being checked. */
  #modelsOverlapStartup = false;
  /** The limit on message delays. Unset while a saved failure is replayed exactly. */
  #delayLimitMs: number | undefined;
  /** Message delays are injected only after the code under test has read the clock. */
  #hasReadClock = false;

  constructor(test: AnyRaceOptions, now: Clock, accepted: readonly AcceptedEntry[] = []) {
    const { reference, invariant, reset } = test;
    const hasSpecification = (reference ?? test.model) !== undefined;
    const comparesResults = test.model === undefined;
    const serviceLateMs = test.lateMs ?? SERVICE_MAX_DELAY_MS;
    const settings = test.services === undefined ? null : parseServices(test.services);
    const services = settings && new Services(settings, hasSpecification, serviceLateMs, test);
    const listedMethods = exhaustiveMethodsOf(test);
    this.#test = test;
    this.now = now;
    this.accepted = new AcceptedDamage(accepted);
    this.setup = planFixedSetup(test.setup);
    this.#lateMs = services === null ? test.lateMs : serviceLateMs;
    this.services = services;
    this.seed = test.seed ?? defaultSeed();
    const declared = Object.keys({ ...test.calls, ...test.then });
    this.methods = [...new Set([...declared, ...(listedMethods ?? [])])];
    const ignored = new Ignored(test.ignore);
    this.variety = new Variety(ignored);
    this.evidence = new EvidenceTracker({
      methods: listedMethods === null ? this.methods : Object.keys(test.then ?? {}),
      acceptsErrors: hasSpecification || test.replay !== undefined || test.runs === 0,
      comparesResults,
      ignored,
      isExhaustive: Boolean(test.exhaustive),
      isConcurrent: test.clients !== 1 && listedMethods === null && test.replay === undefined,
      unusedServices: services?.unused ?? new Set(),
    });
    const required = [...this.methods, ...this.setup.map(({ call }) => call[0])];
    const makeOne = requireMethods('object', test.object, required);
    const closer = services === null && test.close ? new Closer(test.close) : null;
    this.closer = closer;
    const factory: ObjectFactory = {
      prepare:
        services === null
          ? (closer?.before(reset) ?? (reset && (async () => reset())))
          : (world, slow, conditions) =>
              services.beginRun(world, slow, () => reset?.(), {
                overlapsStartup: this.#modelsOverlapStartup,
                ...conditions,
                ...this.#conditions,
              }),
      make: (slow) => (services?.deployment ?? closer)?.start(makeOne, slow) ?? makeOne(slow),
      knownFacts: this.knownFacts,
      limits: this.limits,
    };
    this.#subject = {
      ...factory,
      vocabulary: new Vocabulary(settings?.filter((each) => each.kind === 'directory')),
      setup: this.setup,
      invariant,
      comparesData: services?.gate.data.isRecording === true,
      mayRefuse: test.mayRefuse ?? (() => false),
      capture: comparesResults ? toComparable : (result) => snapshot(result),
      onLateReturn: (method) => (this.evidence.lateMethod ??= method),
    };
    this.sharedClients = services && new SharedClients(services, this.#subject);
    const make = reference && requireMethods('reference', reference, required);
    this.judge = new Judge(test, {
      methods: this.methods,
      object: factory,
      reference: make && { ...factory, make },
      services,
      vocabulary: this.#subject.vocabulary,
      execute: (plan) => this.#execute(plan),
    });
    this.sequentialModel = this.judge.sequentialModel;
    this.dataCheck = this.judge.dataCheck;
    this.observations = this.judge.observations;
  }

  /** Throws if `setup` or `invariant` fails without any client, because it would then fail in every run. */
  async checkInitialState(): Promise<void> {
    if (this.#test.invariant === undefined && this.setup.length === 0) return;
    validateReferences('`setup`', this.setup);
    const run = await this.executeSequence({ calls: [], last: [], order: [] });
    validateSetupRun(run);
    const { invariantError } = run;
    if (invariantError === null) return;
    // The search reports a race between the startups of two instances.
    if (run.hasStartup && (this.#test.instances ?? 1) > 1) {
      const serial = await this.#execute(withMode(run.plan, 'startup'), instanceByInstance);
      if (serial.invariantError === null) return;
    }
    if (this.services?.clock.hasSkipped === true && !this.isRealTime) {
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

  get isRealTime(): boolean {
    return this.#conditions.isRealTime === true;
  }

  /** Whether all skipped time has to pass in reality. */
  get #waitsForTime(): boolean {
    return this.isRealTime || this.services?.clock.isShared === true;
  }

  /** Makes all later runs, including the sequential ones, wait for their timers. */
  useRealTime(): void {
    this.#conditions = { isRealTime: true };
  }

  /** Like `useRealTime`, but only for the runs of `work`. */
  inRealTime<T>(work: () => Promise<T>): Promise<T> {
    const before = this.#conditions;
    this.useRealTime();
    return work().finally(() => (this.#conditions = before));
  }

  #prepareModels({ overlapsStartup }: Run): void {
    const { limits, services } = this;
    this.#modelsOverlapStartup = overlapsStartup;
    const conditions = [
      limits.steps,
      services?.gate.data.revision,
      services?.gate.rowIds.columnCount,
      services ? this.#waitsForTime : undefined,
      services ? overlapsStartup : undefined,
    ];
    if (conditions.every((value, index) => value === this.#modelConditions[index])) return;
    this.#modelConditions = conditions;
    for (const model of this.judge.models) model.clearCache('outdated');
  }

  /** Runs a plan with real I/O until it has a failure of the given kind, or of any kind. */
  async repeat(plan: Plan, kind?: FailureKind, conditions?: Conditions): Promise<FailedRun | null> {
    const { min, max, ms } = hasMode(plan, 'concurrent')
      ? CONCURRENT_REPEATS
      : { min: REAL_REPEATS, max: REAL_REPEATS, ms: 0 };
    const startMs = this.now();
    const hasWaitedLong = this.watchWaiting();
    for (let count = 0; count < (this.now() - startMs < ms ? max : min); count++) {
      const { run, fault } = await this.attemptOnce(plan, undefined, conditions);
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
    if (this.services === null) this.variety.addRun(run);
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
    return withIdleLimit(schedule, () => (this.#waitsForTime ? (this.#lateMs ?? 0) : Infinity));
  }

  /**
   * Like `attempt`, but repeats a run that passes at a step limit which can be raised. A discovery about
   * a dependency restarts a run in the middle of its schedule, so that run is repeated too.
   */
  async attemptFully(
    plan: Plan,
    createSchedule?: () => Schedule,
    conditions?: AttemptConditions,
  ): Promise<CheckedRun> {
    for (;;) {
      const facts = this.knownFacts.size;
      const attempt = await this.attempt(plan, createSchedule?.(), conditions);
      if (attempt.fault !== null) return attempt;
      if (!this.limits.adapt(attempt.run.limitsReached, true) && facts === this.knownFacts.size)
        return attempt;
    }
  }

  /** Executes and checks a plan. A failure at a step limit must also occur with a higher limit. */
  async attempt(
    plan: Plan,
    schedule?: Schedule,
    conditions?: AttemptConditions,
  ): Promise<CheckedRun> {
    const attempt = await this.attemptOnce(plan, schedule, conditions);
    if (attempt.fault === null) return attempt;
    if (attempt.fault.kind === 'endless' && conditions?.isKnownHang?.(attempt.run)) return attempt;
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

  /** Like `attempt`, but a failure at a step limit is provisional. */
  async attemptOnce(plan: Plan, schedule?: Schedule, conditions?: Conditions): Promise<CheckedRun> {
    const { run, fault } = await this.#executeAndCheck(plan, schedule, conditions);
    if (fault === null && this.judge.ambiguitiesOf(run).size === 0) return { run, fault };
    const hasWaitedLong = this.watchWaiting();
    // A better name is not worth the failure, which an error in a repetition would replace.
    const repeat = (seed: number): Promise<Run | null> =>
      this.#execute(run.plan, undefined, { ...conditions, seed }).catch(() => null);
    const hasLearned = await learnGeneratedWords(run, async (seed) =>
      hasWaitedLong() ? null : repeat(seed),
    );
    // The damage may be accepted under its new name.
    return { run, fault: hasLearned && fault !== null ? await this.check(run) : fault };
  }

  async #executeAndCheck(
    plan: Plan,
    schedule?: Schedule,
    conditions?: Conditions,
  ): Promise<CheckedRun> {
    const idColumns = this.services?.gate.rowIds.columnCount;
    const run = await this.#execute(plan, schedule, conditions);
    const fault = await this.#check(run);
    // The origins of the IDs in a newly discovered column are known only from the next run on.
    if (isMismatch(fault) && idColumns !== this.services?.gate.rowIds.columnCount)
      return this.#executeAndCheck(run.plan, undefined, conditions);
    if (isMismatch(fault) && this.services !== null)
      return { run, fault: await this.recheck(run, 0) };
    const facts = this.knownFacts.size;
    if (fault === null || run.isReal || facts === this.#modelFacts) return { run, fault };
    // The model may have cached results from before a discovery about a dependency.
    this.#modelFacts = facts;
    this.sequentialModel?.clearCache('outdated');
    return { run, fault: await this.check(run) };
  }

  /**
   * Checks a run with services again, after repeating the sequential calls whose results contradict
   * it. The results may differ only in values that are not yet known to be generated. Each `round`
   * repeats the calls once more.
   */
  recheck(run: Run, round: Round): Promise<CheckedRun['fault']> {
    return this.#withRepetitions(run, round, () => this.#check(run));
  }

  #withRepetitions<T>({ history }: Run, round: Round, work: () => Promise<T>): Promise<T> {
    const skippedMs = this.#waitsForTime ? 0 : (history.at(-1)?.time ?? 0);
    return this.judge.withRepetitions(round, skippedMs, work);
  }

  assess(failure: FailedRun): Promise<Assessment> {
    const acceptance = this.accepted.in(failure.run);
    const assess = (): Promise<Assessment> => this.judge.assess(failure, acceptance);
    if (this.services === null) return assess();
    this.#prepareModels(failure.run);
    return this.#withRepetitions(failure.run, 0, assess);
  }

  /** With services, a difference counts only after its sequential calls have been repeated. */
  async check(run: Run): Promise<CheckedRun['fault']> {
    const fault = await this.#check(run);
    return isMismatch(fault) && this.services !== null ? this.recheck(run, 0) : fault;
  }

  async #check(run: Run): Promise<CheckedRun['fault']> {
    this.#prepareModels(run);
    try {
      return await this.judge.check(run, this.accepted.in(run));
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

  async #execute(
    plan: Plan,
    schedule = createReplaySchedule(plan.order),
    conditions?: Conditions,
  ): Promise<Run> {
    const limitMs = this.#delayLimitMs;
    const limited =
      limitMs === undefined ? schedule : withDelayLimit(schedule, Math.floor(limitMs));
    const run = await execute(this.#subject, plan, limited, conditions);
    const fault = this.services === null ? null : findHang(run);
    this.lastHang = fault && { run, fault };
    await this.sharedClients?.check(run);
    if (run.timedOut === null || this.#test.allowInconclusive === true) return run;
    throw new TimedOutError(run, run.timedOut);
  }
}
