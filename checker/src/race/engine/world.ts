/**
 * The simulated environment of one run. It holds the pending events and executes them one at a
 * time, draining the microtask queue between steps.
 */

import { AsyncLocalStorage, AsyncResource } from 'node:async_hooks';
import {
  SERVICE_BATCH_SIZE,
  runOutsideMicrotasks,
  sleepRealTime,
  drainMicrotasks,
} from './event-loop.ts';
import { IdOrigins } from './id-origins.ts';
import type { Instance } from './instance.ts';
import { currentInstance } from './instance.ts';
import type { Limit, StepLimits } from './limits.ts';
import { DEFAULT_STEP_LIMITS } from './limits.ts';
import type { RealCall } from './real-calls.ts';
import { RealCalls } from './real-calls.ts';
import type { CallRequests, RealServices } from './real-services.ts';
import type {
  Access,
  Choice,
  InterleavedEvent,
  RequestFault,
  Schedule,
  PendingEvent,
  TurnKind,
} from './pending-event.ts';
import { ExecutedStep, chooseEarliest, defaultSchedule, first } from './pending-event.ts';
import { randomAt } from './rng.ts';
import { isThenable, thenableKind } from './values.ts';

/** The maximum number of consecutive waits for real I/O before a pending event gets to run. */
const REAL_ROUNDS_MAX = 1_000;

/**
 * After this many clock reads in one step, each further read advances time, so that busy waits end.
 */
const MAX_CLOCK_READS = 1_000;

/**
 * The owner ID of the code that creates the object. This code may do real I/O, such as reading
 * configuration files.
 */
export const SETUP_OWNER = 'object';

interface Scope {
  readonly world: World;
  readonly owner: string;
}

const scopeStorage = new AsyncLocalStorage<Scope | undefined>();

/** Returns the `World` of the calling code, or undefined outside a simulation. */
export const currentWorld = (): World | undefined => scopeStorage.getStore()?.world;

/** Calls `run` in real time, as code that belongs to no run. */
export const outsideSimulation = <T>(run: () => T): T => scopeStorage.run(undefined, run);

/** Describes an event to schedule. `World.add` assigns its name, owner and creation time. */
export interface EventSpec {
  readonly kind: TurnKind;
  readonly label: string;
  readonly of?: string;
  readonly dueMs?: number;
  readonly mishaps?: PendingEvent['mishaps'];
  readonly access?: (() => Access) | undefined;
  tell(): string;
  fire: PendingEvent['fire'];
}

/** A scheduled event. This is a class for performance, because each run creates dozens of them. */
class QueuedEvent implements PendingEvent {
  readonly kind: TurnKind;
  readonly label: string;
  readonly owner: string;
  readonly of: string;
  readonly sinceMs: number;
  readonly since: number;
  readonly dueMs: number | null;
  readonly mishaps: PendingEvent['mishaps'];
  readonly instance = currentInstance();
  readonly #scope: Scope;
  readonly #spec: EventSpec;
  #access: Access | undefined;
  /** Carries the application's AsyncLocalStorage values to the event. */
  readonly #context = new AsyncResource('AsyncContext');

  constructor(spec: EventSpec, scope: Scope) {
    const { world } = scope;
    this.kind = spec.kind;
    this.label = spec.label;
    this.owner = scope.owner;
    this.of = spec.of ?? '';
    this.sinceMs = world.nowMs;
    this.since = world.trace.length;
    this.dueMs = spec.dueMs ?? null;
    this.mishaps = spec.mishaps ?? NO_FAULTS;
    this.#scope = scope;
    this.#spec = spec;
  }

  /** The event's name without the occurrence suffix. */
  get baseName(): string {
    return this.owner === '' || this.kind === 'call' ? this.label : `${this.owner}:${this.label}`;
  }

  get access(): Access | undefined {
    return (this.#access ??= this.#spec.access?.());
  }

  get nth(): number {
    return this.#scope.world.nthOf(this);
  }

  get name(): string {
    return this.nth === 1 ? this.baseName : `${this.baseName}*${this.nth}`;
  }

  tell(): string {
    return this.#spec.tell();
  }

  fire(mishap: RequestFault | null): void {
    if (this.instance?.isFenced === true)
      this.instance.fireFenced(this.kind, (fault) => this.#fire(fault));
    else this.#fire(mishap);
  }

  #fire(mishap: RequestFault | null): void {
    this.#context.runInAsyncScope(() => scopeStorage.run(this.#scope, this.#spec.fire, mishap));
  }
}

/** Returns the instance of the application whose code caused an event. */
export const instanceOf = (event: PendingEvent): Instance | undefined =>
  event instanceof QueuedEvent ? event.instance : undefined;

const NO_FAULTS: PendingEvent['mishaps'] = [];

interface SlowDependency {
  readonly name: string;
  readonly proxy: object;
  readonly isReal: boolean;
  readonly inOrder: boolean;
}

/** All runs draw the same random values, which keeps replays exact. */
export const DEFAULT_SEED = 1;

/**
 * The simulated environment of one run: its virtual clock, seeded randomness, pending events and
 * trace.
 */
export class World {
  nowMs = 0;
  readonly trace: ExecutedStep[] = [];
  /** Whether the code under test has read the clock. */
  looked = false;
  /** The virtual time of the latest reading. */
  lookedAtMs = 0;
  /** A `running` clock advances with each reading, and a `stopped` one only with timers. */
  clockMode: 'normal' | 'running' | 'stopped' = 'normal';
  /** Whether the code under test has used a random value. */
  drew = false;
  /** Whether the code under test has set a timer. */
  waited = false;
  /**
   * Whether the run discovered a new fact about a dependency, such as that a method is
   * asynchronous. Such a run must be repeated.
   */
  learned = false;
  /** Whether the run did real I/O, whose effects persist into later runs. */
  isReal = false;
  /** Uncaught errors and unhandled rejections, which would terminate the process in production. */
  readonly loose: unknown[] = [];
  /**
   * Whether calls to dependencies bypass the scheduler. Used when an object runs sequentially as a
   * model.
   */
  readonly direct: boolean;
  readonly seed: number;
  readonly realCalls = new RealCalls(() => this.trace.length);
  readonly dependencies: SlowDependency[] = [];
  /** The dependency that is itself the object under test, if there is one. */
  wrappedObject: SlowDependency | undefined;
  /** The number of faults applied to each dependency that may fail. */
  readonly faults = new Map<string, number>();
  /** A method that saved a mutable instance which several calls had loaded without a copy. */
  sharedRow: string | null = null;
  services: RealServices<World> | null = null;
  /** Whether events fire as soon as they are ready, so that real requests overlap in their servers. */
  isConcurrent = false;
  /** Whether `object` has returned while messages of its own were pending. */
  hasStartup = false;
  /** Whether the run schedules those messages even if they come from workers, and records their writes. */
  overlapsStartup = false;
  /** Whether the latest calls have not all returned. */
  hasUnfinishedCalls = false;
  /** Whether `close` is running, which may make those calls return. */
  isClosing = false;
  /** Whether a run with services waits for its timers instead of skipping time. */
  isRealTime = false;
  /** With services: the time that the calls skipped, which a replay in real time would take. */
  skippedMs = 0;
  /** Whether a server received a request while its clock was behind the application's. */
  hasLedServer = false;
  /** Whether the run was so slow that a key may have expired before its virtual time was up. */
  hasLagged = false;
  /** Whether a call has sent a request that can change data. */
  hasWritten = false;
  /** Whether a Redis key has expired in virtual time. */
  hasExpiredKey = false;
  /** Whether the run records the states through which workers move their jobs. */
  tracksJobs = false;
  /** With services: the requests of each call, by its ID. */
  readonly requests = new Map<string, CallRequests>();
  #ids: IdOrigins | undefined;
  /** The number of unfinished calls. It is counted only in a run with services. */
  activeCalls = 0;
  stepLimits: StepLimits = DEFAULT_STEP_LIMITS;
  /** The number of steps that created the object. They do not count toward the step limits. */
  setupSteps = 0;
  readonly limitsReached = new Set<Limit>();
  #pending: PendingEvent[] = [];
  #randomCount = 0;
  #clockReads = 0;
  #owner = '';
  /**
   * All events in the order they were added. The two maps below assign their occurrence numbers
   * lazily.
   */
  readonly #allEvents: QueuedEvent[] = [];
  readonly #occurrences = new Map<PendingEvent, number>();
  readonly #countsByName = new Map<string, number>();

  constructor(options: { readonly direct?: boolean; readonly seed?: number | undefined } = {}) {
    this.direct = options.direct ?? false;
    this.seed = options.seed ?? DEFAULT_SEED;
  }

  /**
   * Calls `run` in this environment, attributing it and all asynchronous work that it starts to the
   * call `owner`.
   */
  inside<T>(owner: string, run: () => T): T {
    return scopeStorage.run({ world: this, owner }, run);
  }

  get ids(): IdOrigins {
    return (this.#ids ??= new IdOrigins());
  }

  /** The ID of the call whose code is running. */
  get owner(): string {
    return scopeStorage.getStore()?.owner ?? '';
  }

  /** The ID of the call that caused the latest step. */
  get stepOwner(): string {
    return this.#owner;
  }

  get pending(): readonly PendingEvent[] {
    return this.#pending;
  }

  /** Schedules an event on behalf of the call whose code is running. */
  add(spec: EventSpec): PendingEvent {
    const currentScope = scopeStorage.getStore();
    const scope =
      currentScope?.world === this
        ? currentScope
        : { world: this, owner: currentScope?.owner ?? '' };
    const turn = new QueuedEvent(spec, scope);
    if (spec.kind === 'question') this.services?.tracer?.note(turn);
    this.#allEvents.push(turn);
    this.#pending.push(turn);
    if (this.isReal) this.realCalls.interrupt();
    return turn;
  }

  /**
   * Returns the event's 1-based position among the events with the same owner and label, in the
   * order they were added.
   */
  nthOf(turn: PendingEvent): number {
    for (;;) {
      const known = this.#occurrences.get(turn);
      if (known !== undefined) return known;
      const next = this.#allEvents[this.#occurrences.size];
      if (next === undefined)
        throw new Error('porcupine-ts: the event was not added to this World');
      const nth = (this.#countsByName.get(next.baseName) ?? 0) + 1;
      this.#countsByName.set(next.baseName, nth);
      this.#occurrences.set(next, nth);
    }
  }

  /** Cancels an event. Returns whether it was still pending. */
  remove(turn: PendingEvent): boolean {
    const index = this.#pending.indexOf(turn);
    if (index >= 0) this.#pending.splice(index, 1);
    return index >= 0;
  }

  /**
   * Calls `run` outside the simulation, in real time. The scheduler waits for the promise that
   * `run` returns.
   */
  outside(run: () => unknown, call: RealCall = this.realCalls.create('', this.owner)): unknown {
    this.isReal = true;
    const result = outsideSimulation(run);
    if (isThenable(result) && thenableKind(result) !== 'lazy') this.realCalls.track(call, result);
    return result;
  }

  /** Resolves after `ms` milliseconds of virtual time. */
  pause(ms: number): Promise<void> {
    return new Promise((resolve) => {
      const dueMs = this.nowMs + ms;
      this.add({
        kind: 'timer',
        label: 'pause',
        dueMs,
        tell: () => `${ms} ms`,
        fire: () => resolve(),
      });
    });
  }

  /**
   * Reads the clock on behalf of the code under test. Returns the milliseconds since the run began.
   */
  look(): number {
    this.looked = true;
    if (++this.#clockReads > MAX_CLOCK_READS || this.clockMode === 'running') this.nowMs++;
    return (this.lookedAtMs = this.nowMs);
  }

  /** Returns the next random number in [0, 1). The sequence depends only on the seed. */
  draw(): number {
    this.drew = true;
    return randomAt(this.seed, this.#randomCount++);
  }

  /**
   * Executes events until `isOver` returns true or no event is pending. Returns false if the trace
   * reaches `stepsMax` steps first.
   */
  async run(schedule: Schedule, isOver: () => boolean, stepsMax: number): Promise<boolean> {
    const isDefault = schedule === defaultSchedule;
    const fairFromStep =
      this.setupSteps + (isDefault ? DEFAULT_STEP_LIMITS : this.stepLimits).schedule;
    for (;;) {
      await drainMicrotasks(this.services === null ? undefined : SERVICE_BATCH_SIZE);
      // Services wait for their own I/O.
      if (this.isReal && (this.services === null || this.dependencies.length > 0))
        await this.#waitForRealIo(isOver);
      if (this.services !== null)
        await this.services.settle(this, () => isOver !== untilIdle && !isOver());
      if (isOver === untilIdle && this.services?.deployment?.workers?.areIdle() === true) {
        this.limitsReached.add('idle');
        return true;
      }
      const ready = isOver() ? [] : this.ready();
      if (ready.length === 0) return true;
      if (this.trace.length >= stepsMax) return false;
      if (this.isConcurrent) {
        await this.#executeTogether(ready);
        continue;
      }
      const forcesFairness = schedule.isFair !== true && this.trace.length >= fairFromStep;
      if (forcesFairness && !isDefault && ready.length > 1) this.limitsReached.add('schedule');
      const choice = forcesFairness ? chooseEarliest(ready) : schedule.next(ready, this.nowMs);
      if (choice.turn.kind === 'timer')
        await runOutsideMicrotasks(() => this.#executeStep(choice, null));
      else this.#executeStep(choice, null);
      // Drivers batch the requests of one tick, which would then belong to several calls.
      const isAlone = forcesFairness || this.services !== null;
      for (let joined = isAlone ? null : this.#chooseOverlappingEvent(schedule); joined !== null;) {
        // Real I/O advances in turns of the event loop, not in microtasks.
        const isIo = this.isReal && joined.turn.kind === 'question';
        for (let tick = 0; tick < joined.ticks; tick++) await (isIo ? sleepRealTime(0) : null);
        this.#executeStep({ turn: joined.turn }, joined.ticks);
        joined = this.#chooseOverlappingEvent(schedule);
      }
    }
  }

  /**
   * Returns the runnable events in the default order. Only the earliest timer is included, because
   * time must not skip a timer.
   */
  ready(): readonly PendingEvent[] {
    const owner = this.#owner;
    const ready: PendingEvent[] = [];
    let next: PendingEvent | undefined;
    for (const turn of this.#pending) {
      if (turn.dueMs === null) {
        if (turn.owner === owner) ready.push(turn);
      } else if (next === undefined || turn.dueMs < (next.dueMs ?? 0)) next = turn;
    }
    for (const turn of this.#pending) {
      if (turn.dueMs === null && turn.owner !== owner) ready.push(turn);
    }
    if (next !== undefined) ready.push(next);
    return ready;
  }

  /**
   * Lets the schedule choose an event to run before the previous event's microtasks have drained.
   */
  #chooseOverlappingEvent(schedule: Schedule): InterleavedEvent | null {
    const { turn: previous } = last(this.trace);
    return schedule.joins(this.#overlapCandidates(previous, schedule), previous);
  }

  /**
   * Returns the events that may overlap with `previous`. A call may start at any time, and one
   * packet may carry several responses. Requests may overlap in a dependency whose internal steps
   * the scheduler cannot see.
   */
  #overlapCandidates(
    previous: PendingEvent,
    { overlapsRequests = false }: Schedule,
  ): readonly PendingEvent[] {
    const mayOverlap = (dependency: SlowDependency): boolean =>
      dependency.name === previous.of &&
      !dependency.inOrder &&
      (dependency.isReal || dependency === this.wrappedObject);
    const isBatched =
      previous.kind === 'answer' ||
      (previous.kind === 'question' && overlapsRequests && this.dependencies.some(mayOverlap));
    return this.#pending.filter(
      ({ kind, of }) =>
        kind === 'call' || (isBatched && kind === previous.kind && of === previous.of),
    );
  }

  /** Starts all calls and delivers all messages at once. If there are none, fires the next timer. */
  async #executeTogether(ready: readonly PendingEvent[]): Promise<void> {
    if (first(ready).dueMs !== null)
      return runOutsideMicrotasks(() => this.#executeStep({ turn: first(ready) }, null));
    for (const [index, turn] of ready.entries())
      if (turn.dueMs === null && this.#pending.includes(turn))
        this.#executeStep({ turn }, index === 0 ? null : 0);
  }

  #executeStep({ turn, lateMs = 0, mishap = null }: Choice, ticks: number | null): void {
    this.remove(turn);
    this.#clockReads = 0;
    const previousMs = this.nowMs;
    this.nowMs = Math.max(
      previousMs,
      turn.dueMs ?? Math.min(previousMs + lateMs, this.firstTimerMs),
    );
    this.#owner = turn.owner;
    const delayMs = turn.dueMs === null ? this.nowMs - previousMs : 0;
    this.trace.push(new ExecutedStep(turn, ticks, delayMs, mishap, this.nowMs));
    try {
      turn.fire(mishap);
    } catch (error) {
      this.loose.push(error);
    }
  }

  get firstTimerMs(): number {
    return this.#pending.reduce(
      (earliestMs, { dueMs }) => Math.min(earliestMs, dueMs ?? Infinity),
      Infinity,
    );
  }

  /** Waits for real I/O in progress, and for any further I/O that it triggers. */
  async #waitForRealIo(isOver: () => boolean): Promise<void> {
    const { realCalls } = this;
    const canContinue = (): boolean =>
      isOver() || this.#pending.some(({ dueMs }) => dueMs === null);
    for (
      let round = 0;
      round < REAL_ROUNDS_MAX || (isOver !== untilIdle && !isOver() && this.#pending.length === 0);
      round++
    ) {
      if (!(await realCalls.waitForRunning())) {
        if (canContinue()) return;
        const timerMs = this.firstTimerMs - this.nowMs;
        if (!(await realCalls.waitWhileIdle(timerMs, isOver !== untilIdle))) return;
      }
      await drainMicrotasks();
    }
    this.limitsReached.add('real-work');
  }
}

/** The end condition for background work, for which no call is waiting. */
export const untilIdle = (): boolean => false;

const last = <T>(items: readonly T[]): T => items.at(-1) ?? first(items);
