// The final liveness check: a healed cluster must serve every client promptly. The scenario's
// clients continue in their sessions at their original concurrency, and then a probe client reads
// from each follower. Every healed replica must also apply all that was chosen before. Clients
// repeat their operations until each completes promptly. Slow recovery therefore only lengthens the
// run, while a cluster that never recovers fails the check.

import { DEFAULT_SESSION_TIMING } from '../../client/timing.ts';
import { isStream } from '../../kv/stream-operations.ts';
import { hasSeenProbe, watchProbe } from '../full-stack.ts';
import { describeAttempts, isPrompt } from './responsiveness.ts';
import type { Client, Lane } from './client.ts';
import { newProbeClient, renewSession } from './client.ts';
import { isIntactVoter, newestConfiguration } from './data-loss.ts';
import { pagesMax } from './limits.ts';
import { BASE_DELAY_MS } from './network.ts';
import type { Node } from './node.ts';
import { leaderOf } from './leader.ts';
import type { LivenessCheck } from './liveness-state.ts';
import { initialLeaseMs, raisedLeaseMs } from './recovery.ts';
import { clusterSize } from '../../../lab/scenario/size.ts';
import type { World } from './world.ts';
import { recordFailure, schedule, scheduleNextOperation } from './world.ts';
import type { StoreOutcome } from '../client-step.ts';
import type { StorePlan, StoreStep } from '../store-scenario.ts';

const KEY = 'p';
/**
 * The delay between a client's operations, which keeps pipelined requests from arriving at the same
 * time.
 */
const PAUSE_MS = 3;

const PUT: StoreStep = {
  afterMs: PAUSE_MS,
  operation: { kind: 'put', key: KEY, value: 'p' },
};
const GET: StoreStep = { afterMs: PAUSE_MS, operation: { kind: 'get', key: KEY } };

/**
 * Read-only clients continue with reads only, so that they do not register a session that they
 * never needed.
 */
const READS: StorePlan = { operations: [GET] };
const WRITES: StorePlan = { operations: [PUT, GET] };
const DELETES: StorePlan = {
  operations: [{ ...PUT, operation: { kind: 'delete', key: KEY } }, GET],
};
const PIPELINED: StorePlan = { operations: [PUT, PUT] };

/** The plan of a probe client: one read that a follower serves locally. */
const FOLLOWER_READ: StorePlan = { operations: [{ ...GET, read: 'here' }] };

/** The length of a client's first watch. It is usually enough, and keeps the run short. */
const QUICK_WATCH_MS = 30;

/**
 * Returns the longest time that a watch may need. It may wait for a heartbeat, ask every replica for
 * changes and then for the state, time out at each one that is not healed, and read a page per key.
 */
function watchLimitMs({ limits, nodes, healedQuorum, scenario }: World): number {
  const timeouts = 2 * (1 + nodes.length - (healedQuorum?.size ?? nodes.length));
  const roundTripsMs = (2 * nodes.length + pagesMax(scenario) + 8) * 2 * BASE_DELAY_MS;
  return 2 * limits.heartbeatMs + timeouts * DEFAULT_SESSION_TIMING.retryMs + roundTripsMs;
}

function livenessPlanFor({ limits }: World, { plan: { operations }, lanes }: Client): StorePlan {
  const watch = watchProbe(operations, QUICK_WATCH_MS);
  if (watch.length > 0) return { operations: watch };
  if (operations.every(({ operation }) => operation.kind === 'get')) return READS;
  // A full store refuses a put, but it must still accept a delete.
  if (limits.quotaBytes !== undefined) return DELETES;
  return lanes.length > 1 ? PIPELINED : WRITES;
}

/** Returns the time within which each client must be served promptly. */
function limitMs({ scenario, recoveryMs }: World): number {
  return Math.max(scenario.progressWithinMs ?? 0, recoveryMs);
}

/**
 * Returns the longest lease for which the healed cluster may wait. An operator can take a lease back
 * by correcting every file, but only if all voters are reachable and have kept their data.
 */
export function bindingLeaseMs(world: World): number {
  const { nodes, healedQuorum, limits, memberships } = world;
  const isComplete = memberships.every((each) => nodes.every((node) => isIntactVoter(node, each)));
  if (healedQuorum !== null || !isComplete) return limits.leaseMs;
  return Math.max(
    ...nodes.map(
      ({ changedSettings }) => changedSettings?.leaseMs ?? initialLeaseMs(world.scenario),
    ),
  );
}

/** Starts the check of the clients, in a cluster that was healed at `healedMs`. */
export function startLivenessCheck(world: World, healedMs: number): void {
  const { scenario } = world;
  const withinMs =
    (scenario.progressWithinMs ?? 0) + raisedLeaseMs(scenario, bindingLeaseMs(world));
  const clients = world.clients.slice(0, scenario.clients.length);
  const { pendingMax, pipelineMax, sessionsMax } = world.limits;
  let lanes = 1;
  for (const client of clients) {
    client.plan = livenessPlanFor(world, client);
    client.next = 0;
    client.lanesUsed = Math.min(client.lanes.length, pendingMax, pipelineMax);
    lanes = Math.max(lanes, client.lanesUsed);
  }
  world.liveness = {
    healedMs,
    capacity: Math.min(sessionsMax, Math.floor(pendingMax / lanes)),
    waiting: clients.reverse(),
    active: new Map(),
    isProbingReplicas: false,
    hasAnySuccess: false,
    catchUpSlot: world.invariants.chosen.length,
    isServed: false,
  };
  schedule(world, world.nowMs + withinMs, {
    kind: 'served-by-now',
    client: null,
  });
  startWaitingClients(world, world.liveness);
}

/**
 * Starts waiting clients up to the capacity limit. The probes start once all clients have been
 * served.
 */
function startWaitingClients(world: World, liveness: LivenessCheck): void {
  const { waiting, active, capacity } = liveness;
  while (active.size < capacity) {
    const client = waiting.pop();
    if (client === undefined) break;
    active.set(client, new Set(client.plan.operations.keys()));
    schedule(world, world.nowMs + limitMs(world), { kind: 'served-by-now', client: client.index });
    scheduleNextOperation(world, client);
  }
  if (active.size > 0) return;
  if (!liveness.isProbingReplicas) return probeFollowers(world, liveness);
  liveness.isServed = true;
  schedule(world, world.nowMs + limitMs(world), { kind: 'caught-up-by-now' });
}

/** Returns a healed replica that has not applied all slots that were chosen before the healing. */
function findLaggingReplica(
  { nodes, invariants, healedQuorum }: World,
  { catchUpSlot }: LivenessCheck,
): number | undefined {
  const isLagging = ({ id }: Node): boolean =>
    healedQuorum?.has(id) !== false && (invariants.watched[id]?.nextToApply ?? 0) < catchUpSlot;
  // A spare that was never upgraded cannot read the log.
  const format = newestConfiguration(nodes)?.format ?? 1;
  return nodes.find((node) => node.software >= format && isLagging(node))?.id;
}

/** Ends the run once all clients have been served and all healed replicas have caught up. */
export function endIfCaughtUp(world: World): void {
  const { liveness } = world;
  if (liveness?.isServed === true && findLaggingReplica(world, liveness) === undefined)
    world.phase = 'closing';
}

export function onCatchUpDeadline(world: World): void {
  const { liveness, nowMs } = world;
  if (liveness === null || world.phase !== 'serving') return;
  const sinceHealing = `${String(nowMs - liveness.healedMs)} ms after ${describeHealing(world)}`;
  const detail = `r${String(findLaggingReplica(world, liveness))} has still not applied slot ${String(liveness.catchUpSlot - 1)} ${sinceHealing}`;
  recordFailure(world, { kind: 'liveness', atMs: nowMs, detail });
  world.phase = 'closing';
}

/**
 * Adds a probe client for each healed follower. The leader needs no probe because it has already
 * served the other clients.
 */
function probeFollowers(world: World, liveness: LivenessCheck): void {
  liveness.isProbingReplicas = true;
  const leader = leaderOf(world);
  for (const node of world.nodes) {
    if (node === leader || world.healedQuorum?.has(node.id) === false) continue;
    const probe = newProbeClient(FOLLOWER_READ, world.clients.length, node.id, world.nodes.length);
    world.clients.push(probe);
    liveness.waiting.push(probe);
  }
  startWaitingClients(world, liveness);
}

/**
 * Returns whether an operation succeeded without unnecessary retries. A scenario client knows the
 * leader and gets one attempt. A client added to test follower reads may be redirected through
 * every replica.
 */
function isServedPromptly(
  world: World,
  client: Client,
  lane: Lane,
  outcome: StoreOutcome,
): boolean {
  if (outcome.kind !== 'ok') return false;
  if (lane.operation.kind === 'watch-keys') return hasSeenProbe(lane.operation, outcome.output);
  return isPrompt(world, lane, client.plan === FOLLOWER_READ ? clusterSize(world.scenario) + 1 : 1);
}

/** Records the outcome of an operation in the final liveness check. */
export function recordLivenessOutcome(
  world: World,
  client: Client,
  lane: Lane,
  outcome: StoreOutcome,
): void {
  const { liveness } = world;
  const remaining = liveness?.active.get(client);
  if (liveness === null || remaining === undefined) return;
  if (outcome.kind === 'ok') liveness.hasAnySuccess = true;
  if (isServedPromptly(world, client, lane, outcome)) remaining.delete(lane.operationIndex);
  else if (isStream(lane.operation))
    client.plan = { operations: watchProbe(client.plan.operations, watchLimitMs(world)) };
  // Reset the probe's session so that it contacts its assigned replica again, even after a
  // redirect.
  if (client.plan === FOLLOWER_READ) renewSession(client, client.firstTarget);
  if (client.next === client.plan.operations.length) client.next = 0;
  if (remaining.size > 0) return;
  liveness.active.delete(client);
  client.next = client.plan.operations.length;
  startWaitingClients(world, liveness);
}

function describeHealing({ healedQuorum }: World): string {
  if (healedQuorum === null) return 'all faults had ended';
  const names = [...healedQuorum].map((id) => `r${String(id)}`).join(', ');
  return `a quorum (${names}) had healed`;
}

const nameOf = ({ plan: clientPlan, name, firstTarget }: Client): string =>
  clientPlan === FOLLOWER_READ ? `a client of r${String(firstTarget)}` : `c${String(name)}`;

/**
 * Fails the run if client `index` has not been served by its deadline. If `index` is null, fails
 * the run if no operation has succeeded at all.
 */
export function onLivenessDeadline(world: World, index: number | null): void {
  const { liveness } = world;
  if (liveness === null || world.phase !== 'serving') return;
  const sinceHealing = `${String(world.nowMs - liveness.healedMs)} ms after ${describeHealing(world)}`;
  let detail: string;
  let about = {};
  if (index === null) {
    if (liveness.hasAnySuccess) return;
    detail = `no operation succeeded within ${sinceHealing}`;
  } else {
    const client = world.clients[index];
    if (client === undefined || !liveness.active.has(client)) return;
    const lane = client.lanes.find(({ request }) => request !== null) ?? client.lanes[0];
    if (lane === undefined) return;
    const hasStuckWatch = [...(liveness.active.get(client) ?? [])].every((at) => {
      const planned = client.plan.operations[at];
      return planned !== undefined && isStream(planned.operation);
    });
    const operation = hasStuckWatch
      ? 'its watch does not report its own delete'
      : `its ${lane.operation.kind} ${describeAttempts(lane, world.nowMs)}`;
    detail = `${nameOf(client)} is still not served promptly ${sinceHealing}: ${operation}`;
    if (!hasStuckWatch) about = { subject: { invokedMs: lane.invokedAtMs } };
  }
  recordFailure(world, { kind: 'liveness', atMs: world.nowMs, detail, ...about });
  world.phase = 'closing';
}
