/**
 * Executes one run: creates the object under test, makes the clients' calls and records the
 * history.
 */

import { inspect, types } from 'node:util';
import type { HistoryEvent } from '../../index.ts';
import type { Change } from './changes.ts';
import type { Conditions } from './conditions.ts';
import { CrashError } from './instance.ts';
import type { Invariant } from './invariant.ts';
import { checkInvariant } from './invariant.ts';
import type { Limit, Limits } from './limits.ts';
import type { Call, Plan, PlannedCall } from './plan.ts';
import { FINAL_CLIENT, clientsOf, formatCall, hasMode, isSetup } from './plan.ts';
import { Provenance } from './provenance.ts';
import { textOfError, toThrown } from './thrown.ts';
import type { RealCall } from './real-calls.ts';
import type { Backlog } from './real-services.ts';
import { RecordedPlan } from './recorded-plan.ts';
import type { Reference } from './references.ts';
import { Results, referencesIn } from './references.ts';
import { instanceByInstance } from './schedules.ts';
import { describeServerError, toPlainResult } from '../libraries/service-results.ts';
import { drain, finishBackground, runCalls, runOption } from './settle.ts';
import type { KnownFacts, ObjectTools, Slow } from './slow.ts';
import { createSlow } from './slow.ts';
import type { ExecutedStep, Schedule, PendingEvent } from './pending-event.ts';
import { defaultSchedule } from './pending-event.ts';
import { isReference, isThenable, unwrap } from './values.ts';
import type { Vocabulary } from './vocabulary.ts';
import { World, currentWorld } from './world.ts';

/** A call and its invocation time, as recorded in the history. */
export interface Invocation {
  readonly plannedCall: PlannedCall;
  readonly atMs: number;
  /** The call with the values of its references, if it has any. */
  readonly resolved?: Call;
  /** Whether a later call refers to the result. */
  readonly isProducer?: boolean;
  readonly provenance: Provenance;
}

export type RunEvent = HistoryEvent<Invocation, unknown>;

/** Creates instances of the object under test, or of its reference implementation. */
export interface ObjectFactory {
  /** Restores the state that outlives an object. It is called before `make`. */
  readonly prepare?:
    | ((world: World, slow: Slow, conditions: Conditions) => Promise<unknown>)
    | undefined;
  make(slow: ObjectTools): unknown;
  readonly knownFacts: KnownFacts;
  readonly limits?: Limits;
}

export interface Subject extends ObjectFactory {
  /** The calls of the `setup` option. */
  readonly setup: readonly PlannedCall[];
  readonly invariant: Invariant | undefined;
  readonly comparesData: boolean;
  readonly vocabulary: Vocabulary;
  /**
   * Returns whether a result or error, such as "busy", is always allowed and means that the call
   * had no effect.
   */
  readonly mayRefuse: (outcome: unknown) => boolean;
  /** Converts a result into the output that the model receives. */
  readonly capture: (result: unknown, object: object) => unknown;
  /** Called when a method returns after its run has ended. */
  readonly onLateReturn: (method: string) => void;
}

type WorldFacts = Pick<
  World,
  | 'skippedMs'
  | 'hasLedServer'
  | 'hasLagged'
  | 'hasExpiredKey'
  | 'hasWritten'
  | 'hasStartup'
  | 'overlapsStartup'
  | 'requests'
>;

const factsOf = (world: World): WorldFacts => ({
  skippedMs: world.skippedMs,
  hasLedServer: world.hasLedServer,
  hasLagged: world.hasLagged,
  hasExpiredKey: world.hasExpiredKey,
  hasWritten: world.hasWritten,
  hasStartup: world.hasStartup,
  overlapsStartup: world.overlapsStartup,
  requests: world.requests,
});

export interface Run extends Readonly<WorldFacts> {
  readonly isConcurrent: boolean;
  readonly plan: Plan;
  readonly provenance: Provenance;
  /** All runs of a test share it. */
  readonly vocabulary: Vocabulary;
  readonly trace: readonly ExecutedStep[];
  readonly history: readonly RunEvent[];
  /** For each history event, the length of the trace when the event was recorded. */
  readonly tracePositions: readonly number[];
  /** For each method with a skipped call, the reference that had no value. */
  readonly skipped: ReadonlyMap<string, Reference>;
  readonly uncaughtErrors: readonly unknown[];
  /** Why `invariant` does not hold, or null. */
  readonly invariantError: string | null;
  /** The line of code at which `invariant` threw, or an empty string. */
  readonly assertion: string;
  /** The data that the calls wrote, or null if it is not compared. */
  readonly changes: readonly Change[] | null;
  /** Only present if the plan has the mode `backlog`. */
  readonly backlog?: Backlog;
  /** The events that were still pending when the run ended. */
  readonly pendingEvents: readonly PendingEvent[];
  /** False if the run was stopped at the step limit. */
  readonly hasFinished: boolean;
  readonly limitsReached: ReadonlySet<Limit>;
  readonly setupSteps: number;
  readonly hasReadClock: boolean;
  readonly hasUsedRandomness: boolean;
  readonly hasSetTimer: boolean;
  readonly isReal: boolean;
  readonly hasRealOverlap: boolean;
  /** Whether every call had already finished when its method returned. */
  readonly isSynchronous: boolean;
  /**
   * Whether the whole object is wrapped as a `{ real: true }` dependency and its calls never
   * overlapped.
   */
  readonly isSerialized: boolean;
  readonly faults: ReadonlyMap<string, number>;
  readonly sharedRow: World['sharedRow'];
  /** A real call that timed out and left a client waiting. */
  readonly timedOut: RealCall | null;
}

export async function execute(
  subject: Subject,
  plan: Plan,
  schedule: Schedule,
  conditions: Conditions = {},
): Promise<Run> {
  for (;;) {
    const world = new World({ seed: conditions.seed });
    world.tracksJobs = hasMode(plan, 'backlog');
    const run = await executeOnce(subject, plan, schedule, world, {
      ...conditions,
      overlapsStartup: hasMode(plan, 'startup'),
    });
    if (world.learned && run.timedOut === null) continue;
    if (world.services === null || !world.tracksJobs) return run;
    return { ...run, backlog: await world.services.gate.readBacklog(world) };
  }
}

/** Background work matters if the final state is checked, or if the run records the workers' requests. */
const needsBackground = (subject: Subject, { calls, last }: Plan, { services }: World): boolean =>
  last.length > 0 ||
  subject.invariant !== undefined ||
  subject.comparesData ||
  (Boolean(services?.deployment) && calls.every(isSetup));

const racingCalls = ({ calls }: Plan): PlannedCall[] => calls.filter((call) => !isSetup(call));

async function executeOnce(
  subject: Subject,
  plan: Plan,
  schedule: Schedule,
  world: World,
  conditions: Conditions,
): Promise<Run> {
  const provenance = new Provenance();
  const object = await createObject(subject, world, conditions);
  world.wrappedObject = world.dependencies.find(({ proxy }) => proxy === object);
  const clients = new Clients(subject, world, object, plan, provenance);
  let hasFinished = await clients.runSetup();
  const isConcurrent = world.services !== null && hasMode(plan, 'concurrent');
  world.isConcurrent = isConcurrent;
  const isDone = (): boolean => hasFinished && clients.activeCount === 0;
  if (isDone()) hasFinished = await clients.run(racingCalls(plan), schedule);
  if (isDone() && needsBackground(subject, plan, world)) {
    await finishBackground(world, schedule);
    hasFinished = await clients.run(plan.last);
  } else if (isDone()) world.services?.heal();
  world.isConcurrent = false;
  // A request that is not awaited, such as a release, must reach a dependency that outlives the run.
  if (world.isReal && clients.activeCount === 0 && !(await drain(world)))
    world.limitsReached.add('background');
  clients.hasEnded = true;
  const { isReal, realCalls, faults } = world;
  // The invariant and the end of a run with services add steps that are not part of the report.
  const trace = [...world.trace];
  const { looked: hasReadClock, drew: hasUsedRandomness, waited: hasSetTimer } = world;
  const { history, tracePositions } = clients;
  const pendingEvents = [...world.pending];
  const changes = (isDone() && (await world.services?.readChanges())) || null;
  provenance.update(world);
  const invariant = isDone() ? subject.invariant : undefined;
  const broken = invariant && (await checkInvariant(invariant, world, object, history));
  return {
    plan: isConcurrent
      ? plan
      : new RecordedPlan(plan, trace.slice(world.setupSteps), pendingEvents),
    provenance,
    vocabulary: subject.vocabulary,
    trace,
    history,
    tracePositions,
    skipped: clients.skipped,
    uncaughtErrors: [...world.loose],
    invariantError: broken?.message ?? null,
    assertion: broken?.assertion ?? '',
    changes,
    isConcurrent,
    ...factsOf(world),
    pendingEvents,
    hasFinished,
    limitsReached: new Set(world.limitsReached),
    setupSteps: world.setupSteps,
    hasReadClock,
    hasUsedRandomness,
    hasSetTimer,
    isReal,
    hasRealOverlap: realCalls.hasOverlapped,
    isSynchronous: clients.isSynchronous,
    isSerialized: world.wrappedObject?.isReal === true && !realCalls.hasOverlapped,
    faults,
    sharedRow: world.sharedRow,
    timedOut: clients.activeCount > 0 ? realCalls.timedOut : null,
  };
}

let newestWorld: World | undefined;

/** Creating an object may reset a store that all objects share, so only the newest one is usable. */
export const hasNewestObject = (world: World): boolean => world === newestWorld;

/**
 * Creates the object under test, running the scheduler until its possibly asynchronous factory
 * finishes.
 */
export async function createObject(
  { prepare, make, knownFacts, limits }: ObjectFactory,
  world: World,
  conditions: Conditions = {},
): Promise<object> {
  newestWorld = world;
  if (limits !== undefined) world.stepLimits = limits.steps;
  const slow = createSlow(world, knownFacts);
  if (prepare !== undefined) await prepare(world, slow, conditions);
  const outcome = await runOption(world, 'object', () =>
    make(Object.assign(slow, { slow, instance: 0 })),
  );
  if (outcome.status === 'rejected') throw outcome.reason;
  world.hasStartup = world.pending.some(({ dueMs }) => dueMs === null);
  // Most runs leave the startup of workers out, because it would shift the events of every job.
  if (world.services?.deployment && !world.overlapsStartup) await drain(world);
  world.setupSteps = world.trace.length;
  if (world.services !== null) await world.services.beginCalls(knownFacts);
  // Sequential calls expect a startup that has had no race of its own.
  if (world.overlapsStartup && world.direct) {
    await drain(world, undefined, instanceByInstance);
    world.setupSteps = world.trace.length;
  }
  const object = outcome.value;
  if (typeof object === 'object' && object !== null) return object;
  throw new TypeError(`race: \`object\` must return an object, not ${String(object)}`);
}

/** Invokes the method of a planned call. A synchronous exception becomes a rejection. */
export async function invokeMethod(
  object: object,
  plannedCall: PlannedCall,
  results: Results,
  onReturn?: (result: unknown) => void,
): Promise<unknown> {
  const [method, ...args] = plannedCall.call;
  const fn: unknown = Reflect.get(object, method);
  if (typeof fn !== 'function') throw new TypeError(`race: the object has no method ${method}`);
  const result: unknown = Reflect.apply(fn, object, args.map(results.resolve));
  onReturn?.(result);
  const world = currentWorld();
  if (!world?.services) return result;
  const textOf = (list: unknown[]): string =>
    list.some(isReference) ? inspect(list) : list.map(String).join();
  world.requests.set(plannedCall.id, { method, argsText: textOf(args), counts: new Map() });
  for (const [digits] of textOf(results.resolve(args)).matchAll(/\d+/g))
    world.ids.passedIn.add(digits);
  world.activeCalls++;
  try {
    const plain = await toPlainResult(await result);
    world.ids.addDeclared(plain, plannedCall.id);
    return plain;
  } finally {
    world.activeCalls--;
  }
}

/** The concurrent clients of a run. Each client makes its calls sequentially. */
class Clients {
  readonly history: RunEvent[] = [];
  readonly tracePositions: number[] = [];
  readonly skipped = new Map<string, Reference>();
  activeCount = 0;
  isSynchronous = true;
  hasEnded = false;
  #nextProcessId = 0;
  #clients: readonly string[] = [];
  readonly #subject: Subject;
  readonly #world: World;
  readonly #object: object;
  readonly #provenance: Provenance;
  readonly #setup: readonly PlannedCall[];
  readonly #results = new Results();
  readonly #references: readonly Reference[];

  constructor(
    subject: Subject,
    world: World,
    object: object,
    { calls, last }: Plan,
    provenance: Provenance,
  ) {
    this.#provenance = provenance;
    this.#setup = [...subject.setup, ...calls.filter(isSetup)];
    this.#references = [...subject.setup, ...calls, ...last].flatMap(({ call }) =>
      referencesIn(call),
    );
    this.#subject = subject;
    this.#world = world;
    this.#object = object;
  }

  /** Makes the setup calls, each with its own step limit. Returns false at that limit. */
  async runSetup(): Promise<boolean> {
    const world = this.#world;
    const { hasWritten } = world;
    for (const call of this.#setup) {
      const hasFinished = await this.run([call]);
      if (this.activeCount > 0) return hasFinished;
      if (world.pending.length > 0) await drain(world);
      world.setupSteps = world.trace.length;
      world.hasWritten = hasWritten;
    }
    return true;
  }

  /** Returns false at the step limit. */
  run(calls: readonly PlannedCall[], schedule = defaultSchedule): Promise<boolean> {
    this.#clients = clientsOf(calls);
    for (const client of this.#clients) {
      this.activeCount++;
      this.#scheduleNext(
        calls.filter((call) => call.client === client),
        this.#nextProcessId++,
      );
    }
    return runCalls(this.#world, schedule, () => this.activeCount === 0);
  }

  #scheduleNext([plannedCall, ...rest]: readonly PlannedCall[], process: number): void {
    if (plannedCall === undefined) {
      this.activeCount--;
      return;
    }
    const missing = this.#results.findMissing(plannedCall.call);
    if (missing !== undefined) {
      this.skipped.set(plannedCall.call[0], missing);
      return this.#scheduleNext(rest, process);
    }
    const world = this.#world;
    world.inside(plannedCall.id, () =>
      world.add({
        kind: 'call',
        label: plannedCall.id,
        tell: () => formatCall(this.#results.resolve(plannedCall.call)),
        fire: () =>
          void this.#call(plannedCall, process).then((nextProcess) =>
            this.#scheduleNext(rest, nextProcess),
          ),
      }),
    );
  }

  /**
   * Makes a call and returns the process ID for the client's next call. After an unknown outcome
   * the client needs a new ID, because the call may still take effect.
   */
  async #call(plannedCall: PlannedCall, process: number): Promise<number> {
    const startStep = this.#world.trace.length - 1;
    const atMs = this.#world.nowMs;
    const workflow = this.#references.length > 0 && {
      resolved: this.#results.resolve(plannedCall.call),
      isProducer: this.#references.some(({ call }) => call === plannedCall.id),
    };
    this.#record({
      process,
      type: 'invoke',
      time: atMs,
      input: { plannedCall, atMs, provenance: this.#provenance, ...workflow },
    });
    // Final calls run without contention, so `mayRefuse` does not apply to them.
    const isRefusal = (outcome: unknown): boolean =>
      plannedCall.client !== FINAL_CLIENT &&
      !(outcome instanceof CrashError) &&
      this.#subject.mayRefuse(outcome);
    const { services, trace } = this.#world;
    let outcome: unknown;
    let output: unknown;
    let note: string | undefined;
    try {
      const invoke = (object: object): Promise<unknown> =>
        invokeMethod(object, plannedCall, this.#results, this.#noteSuspension);
      const client = this.#clients.indexOf(plannedCall.client);
      const result = await (services?.deployment?.call(client, invoke) ?? invoke(this.#object));
      this.#results.set(plannedCall.id, result);
      outcome = unwrap(result);
      output = this.#subject.capture(result, this.#object);
      if (services !== null) note = describeServerError(output);
      else if (this.hasEnded && !this.#world.isClosing)
        this.#subject.onLateReturn(plannedCall.call[0]);
    } catch (error) {
      outcome = error;
      output = toThrown(error);
      note = textOfError(error);
    }
    // A lost connection can also make later calls fail.
    const hadFault = (): boolean =>
      trace.slice(services === null ? startStep : 0).some(({ mishap }) => mishap !== null);
    const type = isRefusal(outcome) ? 'fail' : note !== undefined && hadFault() ? 'info' : 'ok';
    if (type !== 'ok') this.#results.delete(plannedCall.id);
    this.#record({
      process,
      type,
      time: this.#world.nowMs,
      output,
      ...(note !== undefined && { note }),
    });
    return type === 'info' ? this.#nextProcessId++ : process;
  }

  /** An async method that never awaits counts as synchronous: its promise is already settled. */
  readonly #noteSuspension = (result: unknown): void => {
    if (!this.isSynchronous || !isThenable(result)) return;
    let isSettled = false;
    const markSettled = (): boolean => (isSettled = true);
    if (types.isPromise(result)) result.then(markSettled, markSettled);
    void Promise.resolve().then(() => (this.isSynchronous &&= isSettled));
  };

  #record(event: RunEvent): void {
    if (this.hasEnded) return;
    this.history.push(event);
    this.tracePositions.push(this.#world.trace.length);
  }
}
