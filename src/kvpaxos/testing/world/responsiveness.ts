// Checks that a healthy cluster responds promptly. A cluster is healthy once a full recovery period
// has passed without an active fault, a disrupted message, a slow sync or overload. Elections and
// changes that the cluster initiates itself do not extend the recovery period.

import { DEFAULT_SESSION_TIMING } from '../../client/timing.ts';
import { isStream } from '../../kv/stream-operations.ts';
import { mayFailWhenHealthy, pagesMax } from './limits.ts';
import type { Client, Lane } from './client.ts';
import type { World } from './world.ts';
import { recordFailure } from './world.ts';
import type { StoreOutcome } from '../client-step.ts';

/** Returns whether the current load exceeds the cluster's configured limits. */
export function isOverloaded(
  { limits, operationsInFlight, clients }: World,
  { lanes }: Client,
): boolean {
  const { pendingMax, pipelineMax, sessionsMax, quotaBytes } = limits;
  // Near the quota, a write waits for other writes that may need the same room.
  if (quotaBytes !== undefined && operationsInFlight > 1) return true;
  return (
    operationsInFlight > pendingMax || lanes.length > pipelineMax || clients.length > sessionsMax
  );
}

/**
 * The maximum number of sends per operation in a healthy cluster: enough to search all replicas for
 * the leader twice.
 */
const sendsMax = ({ nodes }: World): number => 2 * (nodes.length + 1);

/**
 * Returns how many attempts of an operation may go unanswered in a healthy cluster. The limit is
 * zero, except for reads that bypass the log. Such a read may wait for the next heartbeat, during
 * which time the client may retry.
 */
function unansweredSendsMax(
  { limits: { reads, heartbeatMs } }: World,
  { operation }: Lane,
): number {
  if (operation.kind !== 'get' || reads === 'log') return 0;
  return 1 + Math.ceil(heartbeatMs / DEFAULT_SESSION_TIMING.retryMs);
}

/**
 * Returns whether an operation needed at most `allowedSends` attempts. After an unanswered attempt
 * the client must find the leader again, so each tolerated unanswered attempt raises the limit by
 * the cluster size plus one.
 */
export function isPrompt(world: World, lane: Lane, allowedSends: number): boolean {
  const unansweredSends = lane.sends - lane.responses;
  if (unansweredSends > unansweredSendsMax(world, lane)) return false;
  return lane.sends <= allowedSends + Math.max(0, unansweredSends) * (world.nodes.length + 1);
}

const formatTimes = (count: number): string => (count === 1 ? 'once' : `${String(count)} times`);

/** Describes an operation's latency and retries, worded to follow the operation's name. */
export function describeAttempts({ invokedAtMs, sends, responses }: Lane, nowMs: number): string {
  const sent = sends === 0 ? 'never sent' : `sent ${formatTimes(sends)}`;
  const unansweredNote =
    sends > responses ? ` (${formatTimes(sends - responses)} without a response)` : '';
  return `at ${String(invokedAtMs)} ms took ${String(nowMs - invokedAtMs)} ms and was ${sent}${unansweredNote}`;
}

/** Returns whether the cluster has been healthy since the lane's operation was invoked. */
function wasHealthy(world: World, { invokedAtMs }: Lane): boolean {
  if (world.scenario.progressWithinMs === null || world.activeFaults.size > 0) return false;
  return invokedAtMs >= world.disruptedUntilMs + world.recoveryMs;
}

/**
 * Records a liveness failure if the operation that just ended timed out or needed too many sends
 * while the cluster was healthy.
 */
export function checkResponsiveness(world: World, lane: Lane, timedOut: boolean): void {
  if (!timedOut && isPrompt(world, lane, sendsMax(world))) return;
  if (!wasHealthy(world, lane)) return;
  const description = `the ${lane.operation.kind} of c${String(lane.process)} ${describeAttempts(lane, world.nowMs)}`;
  const timeoutNote = timedOut ? ' before timing out' : '';
  const detail = `${description}${timeoutNote}, although the cluster had been fault-free since ${String(world.disruptedUntilMs)} ms`;
  const subject = { invokedMs: lane.invokedAtMs };
  recordFailure(world, { kind: 'liveness', atMs: world.nowMs, detail, subject });
}

/**
 * Records a liveness failure if a call to the client library ended with an error that neither a
 * fault nor a limit explains. Any error is linearizable, so the history check cannot find these.
 */
export function checkError(world: World, lane: Lane, outcome: StoreOutcome): void {
  if (outcome.kind === 'ok' || !wasHealthy(world, lane)) return;
  if (mayFailWhenHealthy(world.scenario, lane.operation, outcome.kind)) return;
  const call = `the ${lane.operation.kind} of c${String(lane.process)} at ${String(lane.invokedAtMs)} ms`;
  const detail = `${call} ended with the error "${outcome.reason}", although the cluster had been fault-free since ${String(world.disruptedUntilMs)} ms`;
  recordFailure(world, { kind: 'liveness', atMs: world.nowMs, detail });
}

/** Returns the time after which a call must have ended, whether it succeeds or not. */
function callLimitMs({ scenario }: World, { deadlineMs }: Client, { operation }: Lane): number {
  if (!isStream(operation)) return 2 * deadlineMs;
  if (operation.kind === 'watch-keys') return operation.forMs + deadlineMs;
  return pagesMax(scenario) * (deadlineMs + (operation.pauseMs ?? 0));
}

/** Fails the run if a call has outlived its timeout. The run would otherwise never end. */
export function checkHungCalls(world: World): void {
  for (const client of world.clients) {
    for (const lane of client.lanes) {
      const waitedMs = lane.request === null ? 0 : world.nowMs - lane.invokedAtMs;
      if (waitedMs <= client.deadlineMs || waitedMs <= callLimitMs(world, client, lane)) continue;
      const detail = `the ${lane.operation.kind} of c${String(lane.process)} at ${String(lane.invokedAtMs)} ms has neither completed nor timed out`;
      recordFailure(world, { kind: 'liveness', atMs: world.nowMs, detail });
      world.phase = 'closing';
    }
  }
}
