// Executes one scenario against an in-process object and returns the history and any failures.

import { inspect } from 'node:util';
import type { Operation as HistoryOperation } from 'linlab/porcupine';
import { operationsOf } from 'linlab/porcupine';
import { pairEvents } from 'linlab/porcupine/internal';
import type { Slow } from 'linlab/porcupine/race';
import type { PendingEvent, World } from 'linlab/porcupine/internal/race';
import { inVirtualTime, mayWait, detectRealIo } from 'linlab/porcupine/internal/race';
import { hashHex, mix, mixString, newHash } from '../../base/hash.ts';
import type { AnyModel, Operation, Operations } from '../../lab/run/operations.ts';
import type { CustomViolation } from '../../lab/run/custom-violation.ts';
import { REPETITION_ALLOWANCE, StormDetector } from '../../lab/run/storm.ts';
import { HostError } from '../../lab/run/system.ts';
import type { Scenario } from '../../lab/scenario/scenario.ts';
import type { RunFailure, RunOptions, RunOutcome } from '../../lab/run/outcome.ts';
import { formatOperationCall, mustRecover } from '../definition.ts';
import { SIMULATOR_VERSION } from '../shared/simulator-version.ts';
import { Clients } from './clients.ts';
import type { ClientEvent } from '../shared/clients.ts';
import { withDigests } from '../shared/clients.ts';
import type { AnyObject } from './definition.ts';
import { LatencySchedule } from './latency.ts';
import { BUSY_LIMIT_NOTE } from '../shared/busy-limits.ts';
import { Endless, runWithWatchdog } from './watchdog.ts';
import { ProgressCheck, StateObserver } from './observer.ts';
import { controlsFor, lastFailedCalls, RecoveryCheck } from './recovery.ts';
import { SETTLE_MS } from '../../lab/scenario/guarantee.ts';
import { Triggers } from '../shared/triggers.ts';
import { countPlannedOperations } from '../../lab/scenario/size.ts';
import { originOfStack } from '../shared/crash-origin.ts';

/** The default step limit of a run is a base amount plus an amount per operation. */
const BASE_STEPS = 1_000;
const STEPS_PER_OPERATION = 200;

/** The further steps for the recovery, most of which an object's own timers may use. */
const RECOVERY_STEPS = 50_000;

/** The share of a run's requests that must be repetitions for the run to be a storm. */
const REPEATED_SHARE_MIN = 0.8;

const NO_DEPENDENCY =
  'the object never called a slow() dependency; wrap its dependencies in slow(), or remove `faults`';
const SERIALIZED =
  'the whole object is wrapped in slow() with `real` and `inOrder`, so its calls never overlapped; wrap only its dependencies';

interface Execution {
  readonly world: World;
  readonly clients: Clients;
  readonly latency: LatencySchedule;
  readonly checks: StateObserver['checks'];
  /** A violated invariant or a failed liveness check, which ends the run. */
  readonly violation: RunFailure | null;
  readonly hasFinished: boolean;
  /** Present if a kind of operation has not succeeded again after the faults. */
  readonly stuck?: { readonly check: RecoveryCheck; readonly hasFinished: boolean };
  /**
   * The error with which the watchdog stopped an infinite loop, or null if there was no such loop.
   */
  readonly loopError: Endless | null;
}

const messageOf = (error: unknown): string =>
  error instanceof Error ? error.message : inspect(error);

interface Attempt extends RunOptions {
  readonly stepsMax: number;
  /** The kinds of operation that need not succeed again after the faults. */
  readonly exemptKinds: readonly string[];
}

async function run(
  subject: AnyObject,
  operations: Operations,
  scenario: Scenario,
  { stepsMax, exemptKinds, trace = false }: Attempt,
): Promise<Execution> {
  const { perform } = subject;
  const open = async (slow: Slow): Promise<unknown> => {
    try {
      return await runWithWatchdog(() => subject.open({ slow }));
    } catch (error) {
      const reason = error instanceof Endless ? `it ${error.message}` : messageOf(error);
      throw new HostError('open', `open() failed to create the object: ${reason}`, error);
    }
  };
  return inVirtualTime({ open, seed: scenario.seed }, async (object, world) => {
    const triggers = new Triggers();
    const clients = new Clients(world, (operation) => perform(object, operation), triggers);
    const { driver } = clients;
    const latency = new LatencySchedule(scenario, clients.callers, clients.startOf, triggers);
    const observer = new StateObserver(subject, object, triggers, trace);
    const progress = new ProgressCheck(scenario);
    void driver.run(scenario).then(() => {
      triggers.close();
      return progress.run(driver, operations, world, latency);
    });
    // If the object under test is itself wrapped in `slow(object, { real: true })`, let its
    // requests overlap. Otherwise it would execute one call at a time.
    world.wrappedObject = world.dependencies.find(
      (dependency) => dependency.isReal && dependency.proxy === object,
    );
    latency.overlapsRequests = world.wrappedObject !== undefined;
    const isCrashed = (): boolean => world.loose.length > 0;
    const isIdle = (): boolean => world.pending.every(({ dueMs }) => dueMs !== null);
    let violation: RunFailure | null = null;
    const isDone = (): boolean => {
      observer.observe(world);
      violation = observer.checks.failure ?? progress.failureAt(world.nowMs, driver);
      return violation !== null || isCrashed() || (driver.activeCount === 0 && isIdle());
    };
    let loopError: Endless | null = null;
    const runUntil = (isOver: () => boolean, steps: number): Promise<boolean> => {
      const lastStep = world.trace.length + steps;
      return runWithWatchdog((isStopped) =>
        world.run(latency, () => isStopped() || isOver(), lastStep),
      ).catch((error: unknown) => {
        if (!(error instanceof Endless)) throw error;
        loopError = error;
        return true;
      });
    };
    const hasFailed = (): boolean => (violation ?? loopError) !== null || isCrashed();
    const hasFinished = await runUntil(isDone, stepsMax);
    const execution = { world, clients, latency, checks: observer.checks, hasFinished };
    const isDisturbed = latency.outages.length + latency.deviations.length > 0;
    const failed =
      isDisturbed && hasFinished && driver.activeCount === 0 && !hasFailed()
        ? lastFailedCalls(driver.history).filter(({ kind }) => !exemptKinds.includes(kind))
        : [];
    if (failed.length === 0) return { ...execution, violation, loopError };
    const limitMs = scenario.progressWithinMs ?? subject.progressWithinMs ?? SETTLE_MS.sim;
    const check = new RecoveryCheck(driver, operations, limitMs);
    check.start(failed, latency.heal(world.nowMs));
    const hasEnded = await runUntil(() => isDone() || check.isOverdue, RECOVERY_STEPS);
    const isStuck = check.awaited !== null && !hasFailed();
    const stuck = isStuck && { stuck: { check, hasFinished: hasEnded } };
    return { ...execution, violation, loopError, ...stuck };
  });
}

const stepsFor = (scenario: Scenario): number =>
  BASE_STEPS +
  STEPS_PER_OPERATION *
    (countPlannedOperations(scenario) + Math.ceil((scenario.progressWithinMs ?? 0) / 100));

/** Returns whether new objects accept every call of the stuck kind in the control runs. */
async function acceptsWithoutFaults(
  subject: AnyObject,
  operations: Operations,
  controls: readonly Scenario[],
  { kind }: Operation,
): Promise<boolean> {
  for (const control of controls) {
    // The long pause of a control run must fit wherever the wait for the recovery did.
    const stepsMax = stepsFor(control) + 2 * RECOVERY_STEPS;
    const attempt = { stepsMax, exemptKinds: operations.kinds };
    const { driver } = (await run(subject, operations, control, attempt)).clients;
    const isRejected = pairEvents(driver.history).some(
      ({ input, outcome }) => input.kind === kind && outcome !== 'ok',
    );
    if (isRejected || driver.activeCount > 0) return false;
  }
  return true;
}

/** Repeats the run without waiting for a kind of operation, if the object may reject it on purpose. */
async function runWithControls(
  subject: AnyObject,
  operations: Operations,
  scenario: Scenario,
  attempt: Attempt,
): Promise<Execution> {
  const execution = await run(subject, operations, scenario, attempt);
  const awaited = execution.stuck?.check.awaited ?? null;
  if (awaited === null) return execution;
  const controls = controlsFor(scenario, execution.clients.driver.history, operations, awaited);
  if (await acceptsWithoutFaults(subject, operations, controls, awaited)) return execution;
  const exemptKinds = [...attempt.exemptKinds, awaited.kind];
  return runWithControls(subject, operations, scenario, { ...attempt, exemptKinds });
}

type HungOperation = HistoryOperation<Operation, unknown>;

/** Finds the first operation that never returned although the model does not allow it to block. */
function findHungOperation(
  history: readonly ClientEvent[],
  model: AnyModel,
): HungOperation | undefined {
  const lastCompletions = new Map<number, number>();
  history.forEach(({ process, type }, index) => {
    if (type !== 'invoke') lastCompletions.set(process, index);
  });
  const operations = operationsOf<Operation, unknown>(history);
  const id = operations.findIndex(
    ({ process, call }, index) =>
      (lastCompletions.get(process) ?? -1) < call && !mayWait(model, operations, index),
  );
  return operations[id];
}

/**
 * Returns whether the clients have been inactive for longer than the liveness deadline since the last
 * fault. Background timers keep such a run going until its step limit.
 */
function isStalled(
  { world, clients, latency }: Execution,
  { progressWithinMs }: Scenario,
): boolean {
  const lastStep = world.trace.findLast(
    ({ turn }) => turn.kind !== 'timer' && clients.callers.has(turn.owner),
  );
  const times = [
    lastStep?.atMs ?? 0,
    clients.driver.history.at(-1)?.time ?? 0,
    ...latency.outages.map(({ toMs }) => toMs),
  ];
  return progressWithinMs !== null && world.nowMs - Math.max(...times) > progressWithinMs;
}

function failuresOf(execution: Execution, model: AnyModel, scenario: Scenario): RunFailure[] {
  const {
    world,
    clients: { driver },
    violation,
    hasFinished,
    loopError,
    stuck,
  } = execution;
  const { nowMs: atMs, trace, loose } = world;
  if (loopError !== null)
    return [
      { kind: 'liveness', atMs, detail: `the object ${loopError.message}${BUSY_LIMIT_NOTE}` },
    ];
  if (loose.length > 0) {
    const detail = `${messageOf(loose[0])} (uncaught)`;
    const origin = originOfStack(String(Object(loose[0]).stack ?? messageOf(loose[0])));
    return [{ kind: 'crash', replica: 0, atMs, step: trace.length, detail, origin }];
  }
  if (violation !== null) return [violation];
  if (stuck) return stuck.hasFinished ? [stuck.check.failure] : [];
  const hungOperation =
    (hasFinished || isStalled(execution, scenario)) && driver.activeCount > 0
      ? findHungOperation(driver.history, model)
      : undefined;
  if (hungOperation === undefined) return [];
  const client = `client process c${String(hungOperation.process)}`;
  const reason = hasFinished
    ? 'but no pending event can unblock it'
    : 'long after all faults have ended';
  const detail = `${client} is still waiting for ${formatOperationCall(hungOperation.input)} to return, ${reason}`;
  return [{ kind: 'liveness', atMs, detail }];
}

/**
 * Looks for a storm among the requests that each call has repeated. Distinct requests do not count,
 * because they can multiply legitimately, as in the traversal of a tree.
 */
function findStorm({ world, clients }: Execution): CustomViolation | null {
  const events = [...world.trace.map(({ turn }) => turn), ...world.pending];
  const requests = events.filter(({ kind }) => kind === 'question');
  const calls = clients.driver.history.filter(({ type }) => type === 'invoke');
  const storm = new StormDetector(REPETITION_ALLOWANCE);
  const seen = new Set<string>();
  let invoked = 0;
  let repeated = 0;
  for (const request of requests.sort((left, right) => left.sinceMs - right.sinceMs)) {
    const { sinceMs, owner, of: dependency } = request;
    while ((calls[invoked]?.time ?? Infinity) <= sinceMs) invoked++;
    const text = request.tell();
    const key = `${owner} ${text}`;
    if (seen.has(key)) {
      repeated++;
      storm.record(sinceMs, invoked, text, 'the object', dependency);
    }
    // Requests with abbreviated arguments may differ.
    if (!text.includes('…')) seen.add(key);
  }
  return repeated >= REPEATED_SHARE_MIN * requests.length ? storm.violation : null;
}

/** Returns an event's description in the fixed wording that saved trace hashes depend on. */
function hashedDescription(event: PendingEvent): string {
  const description = event.tell();
  return event.kind === 'timer' ? description.replace('timer fires', 'are over') : description;
}

function hashOf({ world, clients }: Execution): string {
  const hash = newHash();
  for (const { name, turn, mishap, atMs } of world.trace) {
    mix(hash, atMs);
    mixString(hash, `${name} ${mishap ?? ''} ${hashedDescription(turn)}`);
  }
  for (const event of withDigests(clients.driver.history)) mixString(hash, JSON.stringify(event));
  return hashHex(hash);
}

/** Executes a scenario. Rejects with a HostError if the object cannot run in virtual time. */
export async function execute(
  subject: AnyObject,
  { model, operations }: { readonly model: AnyModel; readonly operations: Operations },
  scenario: Scenario,
  options: RunOptions = {},
): Promise<RunOutcome> {
  const { stepsMax = stepsFor(scenario) } = options;
  const exemptKinds = mustRecover(subject, scenario) ? [] : operations.kinds;
  const runOnce = (): Promise<Execution> =>
    runWithControls(subject, operations, scenario, { ...options, stepsMax, exemptKinds });
  const execution = await runOnce();
  const { world, clients, latency, hasFinished, stuck } = execution;
  const failures = failuresOf(execution, model, scenario);
  const isDeadlocked =
    execution.loopError === null &&
    execution.violation === null &&
    failures.some(({ kind }) => kind === 'liveness');
  if (isDeadlocked) await assertNoRealIo(runOnce);
  const {
    driver: { history },
    expiredWaits,
    error,
  } = clients;
  const faultPeriods = latency.outages
    .filter(({ fromMs }) => fromMs <= world.nowMs)
    .sort((left, right) => left.fault - right.fault)
    .map(({ fault, fromMs, toMs }) => ({ fault, fromMs, toMs: toMs > world.nowMs ? null : toMs }));
  const isSerialized = world.wrappedObject?.inOrder === true && scenario.clients.length > 1;
  const usesDependency = world.trace.some(({ turn }) => turn.of !== '');
  const ineffectiveFaults = faultPeriods.map(({ fault }) => ({ fault, reason: NO_DEPENDENCY }));
  // Injected faults can fail every call of one case. The campaign checks that some calls succeed.
  const isDisturbed =
    (usesDependency && faultPeriods.length > 0) ||
    latency.deviations.some(({ kind }) => kind === 'drop');
  const hasOnlyErrors =
    error !== null && !isDisturbed && !history.some(({ type }) => type === 'ok');
  const storm = hasFinished ? null : findStorm(execution);
  return {
    history: history,
    model,
    failures,
    ...(storm && { complaint: storm }),
    ...(hasFinished ? {} : { isCutShort: true }),
    ...(stuck?.hasFinished === false && { undecided: stuck.check.undecided }),
    ...(isSerialized ? { undecided: SERIALIZED } : {}),
    ...(usesDependency || faultPeriods.length === 0 ? {} : { ineffectiveFaults }),
    ...(hasOnlyErrors
      ? {
          undecided: `no operation succeeded; the first error was: ${messageOf(error)}. If the object rejects a call on purpose, return a result such as \`false\` in place of the error`,
        }
      : {}),
    ...execution.checks.outcome(),
    traceHash: options.hash === false ? null : hashOf(execution),
    simulatorVersion: SIMULATOR_VERSION,
    steps: world.trace.length,
    virtualMs: history.findLast(({ type }) => type !== 'invoke')?.time ?? 0,
    reigns: null,
    faultsBegun: faultPeriods.length,
    faultPeriods,
    ...(expiredWaits.length > 0 && { expiredWaits }),
    trace: null,
    deviations: options.deviations === true ? latency.deviations : null,
  };
}

/**
 * Reruns the scenario and throws a HostError if the object does I/O that is not wrapped in
 * `slow()`. In virtual time, waiting for a file or socket looks like a deadlock.
 */
async function assertNoRealIo(runOnce: () => Promise<unknown>): Promise<void> {
  const [work] = await detectRealIo(runOnce);
  if (work === undefined) return;
  const { type, place } = work;
  throw new HostError(
    'real-work',
    `the object does real I/O (${type}, at ${place}), which the scheduler cannot control; pass the dependency that does the I/O, not the whole object, through slow(target, { real: true }), or use a fake wrapped in slow(target)`,
  );
}
