// Runs one scenario on worker processes in lockstep with the simulator. The simulator's `World`
// schedules the actions, which both a worker and the simulator perform. The run has an outcome only
// if they agree on every result.

import { unreachable } from '../../../../base/assert.ts';
import type { Scenario } from '../../../../lab/scenario/scenario.ts';
import { HostError } from '../../../../lab/run/system.ts';
import { ownerOf } from '../library-ids.ts';
import type { ProtocolRules } from '../protocol-rules.ts';
import type { RunOptions, RunOutcome } from '../../../../lab/run/outcome.ts';
import type { ActorPlan, Actors } from '../sim/simulate.ts';
import { actorPlan, newActors, performAction } from '../sim/simulate.ts';
import type { ScheduledAction, ActionResult } from '../world/action.ts';
import { nextAction } from '../world/scheduler.ts';
import { applyResult } from '../world/apply-result.ts';
import type { World } from '../world/world.ts';
import { newWorld, outcomeOf } from '../world/world.ts';
import type { LinkRange, Tamper, WireAction } from './control.ts';
import { actorOf, assertSameResult } from './divergence.ts';
import type { WorkerResponse, ProcessPool } from './pool.ts';
import type { Worker } from './worker.ts';

/**
 * A new process costs more than a whole run, so a search kills processes in only one of this many
 * runs. In the others, a crashed replica restarts from its disk within the same process.
 */
const THOROUGH_EVERY_RUNS = 32;

interface LockstepRun {
  readonly pool: ProcessPool;
  /** The run number, which must increase with each run in the pool. */
  readonly run: number;
  readonly code: ProtocolRules;
  readonly frameWaitMs: number;
  /**
   * Maximum number of actions in flight, at least 1. With a larger window, a worker may receive an
   * action before earlier actions are acknowledged. No step can run too early, because each step
   * waits for its input frame. The result is unaffected, because acknowledgments are compared in
   * step order.
   */
  readonly window: number;
  readonly tamper: Tamper | null;
}

/**
 * Message counts for one link. `next` is the total number sent, and `base` is the number sent
 * before the receiver's process was last replaced.
 */
interface LinkCount {
  base: number;
  next: number;
}

interface Execution extends LockstepRun {
  /** The simulator's environment, which is ahead of the workers by the actions in `inFlight`. */
  readonly simulated: World;
  /** Whether a crash kills the replica's process, and its state is compared after every step. */
  readonly isThorough: boolean;
  readonly actors: Actors;
  readonly plan: ActorPlan;
  readonly inFlight: InFlightAction[];
  readonly hosts: Worker[];
  readonly clients: Worker;
  /** Frame counts, keyed by sender and then by receiver. */
  readonly sent: Map<string, Map<string, LinkCount>>;
}

type ActorAction = Exclude<ScheduledAction, { readonly kind: 'kill' }>;

/** An unacknowledged action and the simulator's result for it. */
interface InFlightAction {
  readonly action: ActorAction;
  /** The step number, which is set even if the action itself has none. */
  readonly step: number;
  readonly expected: ActionResult;
  readonly response: Promise<WorkerResponse>;
}

function beginRun(execution: Execution, worker: Worker): void {
  const { run, frameWaitMs, tamper, hosts, clients, pool, plan, simulated } = execution;
  pool.notify(worker, {
    kind: 'begin',
    run,
    replicas: plan.replicas,
    settings: plan.settings,
    clientFormat: simulated.clientFormat,
    hosts: hosts.map(({ id }) => id),
    clients: clients.id,
    frameWaitMs,
    tamper,
  });
}

function hostOf(execution: Execution, endpoint: string): Worker {
  const host = endpoint.startsWith('r') ? execution.hosts[Number(endpoint.slice(1))] : undefined;
  return host ?? execution.clients;
}

function countFrame(execution: Execution, from: string, to: string): void {
  let links = execution.sent.get(from);
  if (links === undefined) {
    links = new Map();
    execution.sent.set(from, links);
  }
  const link = links.get(to);
  if (link === undefined) links.set(to, { base: 0, next: 1 });
  else link.next++;
}

/** Counts the frames that an action sent on each link. */
function countSent(execution: Execution, action: ActorAction, result: ActionResult): void {
  if (!('effects' in result)) return;
  const from = actorOf(action);
  for (const effect of result.effects) {
    if (effect.kind === 'send') countFrame(execution, from, `r${String(effect.to)}`);
    else if (effect.kind === 'reply')
      countFrame(execution, from, `c${String(ownerOf(effect.message.client))}`);
  }
}

/**
 * Waits until all frames from a replica have reached their receivers, so that killing its process
 * loses none.
 */
async function awaitFrames(execution: Execution, from: string, incarnation: number): Promise<void> {
  const { pool, run } = execution;
  const ranges = new Map<Worker, LinkRange[]>();
  for (const [to, { base, next }] of execution.sent.get(from) ?? []) {
    if (base === next) continue;
    const host = hostOf(execution, to);
    const existing = ranges.get(host);
    if (existing === undefined) ranges.set(host, [{ to, base, next }]);
    else existing.push({ to, base, next });
  }
  const responses = [...ranges].map(([host, links]) =>
    pool.request(host, (serial) => ({
      kind: 'await-frames',
      run,
      serial,
      from,
      fromIncarnation: incarnation,
      links,
    })),
  );
  await Promise.all(responses);
}

/**
 * Kills a replica's operating system process and assigns a spare worker for the replica's next
 * start.
 */
async function kill(
  execution: Execution,
  action: ScheduledAction & { kind: 'kill' },
): Promise<void> {
  const { pool, run, hosts, clients, sent } = execution;
  const { replica } = action;
  const name = actorOf(action);
  const victim = hosts[replica];
  if (victim === undefined) throw new HostError('process-died', `${name} has no process`);
  await awaitFrames(execution, name, action.incarnation);
  pool.kill(victim);
  const replacement = await pool.acquireReplacement();
  hosts[replica] = replacement;
  sent.delete(name);
  for (const links of sent.values()) {
    const link = links.get(name);
    if (link !== undefined) link.base = link.next;
  }
  beginRun(execution, replacement);
  for (const worker of [...hosts, clients]) {
    if (worker !== replacement)
      pool.notify(worker, { kind: 'route', run, replica, host: replacement.id });
  }
}

function toWireAction(action: ActorAction): WireAction {
  switch (action.kind) {
    case 'digest':
      return action;
    case 'client': {
      const { payloadHash: _, input, ...rest } = action;
      return { ...rest, input: action.frame === null ? input : null };
    }
    case 'replica': {
      const { payloadHash: _, input, ...rest } = action;
      return { ...rest, input: action.frame === null ? input : null };
    }
  }
  return unreachable(action);
}

/**
 * Requests a state digest for every replica step, so that state is compared even when the trace
 * hash needs no digest.
 */
function withCheckpoint(action: ActorAction): ActorAction {
  return action.kind === 'replica' && !action.checkpoint ? { ...action, checkpoint: true } : action;
}

function checkFrame(pool: ProcessPool, action: ActorAction, { report }: WorkerResponse): void {
  if (report.kind !== 'ack' || report.outcome !== 'missing') return;
  if (report.undecodable > 0) return;
  throw pool.abortOnTimeout(`a frame for ${actorOf(action)} never arrived`);
}

/** Removes the digest from a result unless the original action requested it. */
function withoutExtraDigest(action: ActorAction, result: ActionResult): ActionResult {
  const keepsDigest = action.kind !== 'replica' || action.checkpoint || result.kind !== 'replica';
  return keepsDigest ? result : { ...result, digest: null };
}

/**
 * Sends an action to its worker and performs it in the simulator without waiting for the response.
 */
function dispatch(execution: Execution, action: ActorAction): void {
  const { pool, run, simulated, actors, plan, inFlight } = execution;
  const checkpointAction = execution.isThorough ? withCheckpoint(action) : action;
  const host = hostOf(execution, actorOf(action));
  const wire = toWireAction(checkpointAction);
  const response = pool.request(host, (serial) => ({ kind: 'grant', run, serial, grant: wire }));
  // Avoid an unhandled rejection: if an earlier action fails, this promise is never awaited.
  response.catch(() => undefined);
  const expected = performAction(actors, plan, checkpointAction);
  inFlight.push({ action, step: simulated.steps - 1, expected, response });
  applyResult(simulated, action, withoutExtraDigest(action, expected));
}

/**
 * Waits for the oldest action's acknowledgment and compares it with the simulator's result.
 */
async function confirm(execution: Execution, oldest: InFlightAction): Promise<void> {
  const { action, step, expected } = oldest;
  const response = await oldest.response;
  const { report, effects } = response;
  checkFrame(execution.pool, action, response);
  if (report.kind !== 'ack')
    throw new HostError(
      'socket',
      `expected an ack report from the worker, but received ${report.kind}`,
    );
  assertSameResult(action, step, expected, report, effects);
  if (execution.isThorough) countSent(execution, action, expected);
}

async function confirmAllBut(execution: Execution, count: number): Promise<void> {
  const { inFlight } = execution;
  while (inFlight.length > count) {
    const oldest = inFlight.shift();
    if (oldest !== undefined) await confirm(execution, oldest);
  }
}

async function performKill(
  execution: Execution,
  action: ScheduledAction & { kind: 'kill' },
): Promise<void> {
  const { simulated, actors, plan, isThorough } = execution;
  if (isThorough) {
    await confirmAllBut(execution, 0);
    await kill(execution, action);
  }
  applyResult(simulated, action, performAction(actors, plan, action));
}

async function performAll(execution: Execution): Promise<void> {
  const { simulated, window } = execution;
  for (let action = nextAction(simulated); action !== null; action = nextAction(simulated)) {
    if (action.kind === 'kill') {
      await performKill(execution, action);
    } else {
      dispatch(execution, action);
      // Drain half the window at once, so that the next actions are sent as a batch.
      if (execution.inFlight.length >= window) await confirmAllBut(execution, window >> 1);
    }
  }
  await confirmAllBut(execution, 0);
}

/**
 * Runs a scenario on a pool's workers. Rejects with a `HostError` if the infrastructure fails, or
 * with a `DivergenceError` at the first step where a worker and the simulator differ.
 */
export async function executeLockstep(
  lockstep: LockstepRun,
  scenario: Scenario,
  options: RunOptions = {},
): Promise<RunOutcome> {
  const plan = actorPlan(scenario, lockstep.code);
  const workers = await lockstep.pool.acquire(plan.replicas + 1);
  const hosts = workers.slice(0, plan.replicas);
  const clients = workers[plan.replicas];
  if (clients === undefined)
    throw new HostError('process-died', 'no worker process is available for the clients');
  const execution: Execution = {
    ...lockstep,
    simulated: newWorld(scenario, { ...options, hash: true }, lockstep.code),
    // Replays and confirmations request the trace hash, and searches do not.
    isThorough: options.hash !== false || lockstep.run % THOROUGH_EVERY_RUNS === 1,
    actors: newActors(),
    plan,
    inFlight: [],
    hosts,
    clients,
    sent: new Map(),
  };
  for (const worker of workers) beginRun(execution, worker);
  await performAll(execution).finally(() => lockstep.pool.clearPendingRequests());
  return outcomeOf(execution.simulated);
}
