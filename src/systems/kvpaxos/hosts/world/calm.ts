// When nothing is wrong, and what a client may expect then. A cluster is calm once no fault is under
// way, every message arrives and every sync ends as on the quiet network, no more is asked at once than
// it is told to take, and all of that has been so for as long as it may need to recover. Elections and
// changes that it makes by itself are no excuse: they belong to that time.

import { DEFAULT_SESSION_TIMING } from '../../client/timing.ts';
import type { Client, Lane } from './client.ts';
import type { World } from './world.ts';
import { fail } from './world.ts';

/** Whether more is asked at once than the cluster is told to take. */
export function isCrowded({ limits, underWay, clients }: World, { lanes }: Client): boolean {
  const { pendingMax, pipelineMax, sessionsMax } = limits;
  return underWay > pendingMax || lanes.length > pipelineMax || clients.length > sessionsMax;
}

/** As often may an operation be sent in a calm cluster: to everybody to find out who leads, and again. */
const sendsMax = ({ nodes }: World): number => 2 * (nodes.length + 1);

/**
 * How often it may be sent in vain: never, but that a read which is not in the log may have to wait for
 * the next heartbeat. A leader may let that confirm it, and a follower may hear only then of what it
 * has to execute first.
 */
function vainMax({ limits: { reads, heartbeatMs } }: World, { asks }: Lane): number {
  if (asks !== 'get' || reads === 'log') return 0;
  return 1 + Math.ceil(heartbeatMs / DEFAULT_SESSION_TIMING.retryMs);
}

/**
 * Whether an operation was answered as soon as a sound cluster must, having been sent no more than so
 * often; each time in vain its client may ask everybody again who leads.
 */
export function isPrompt(world: World, lane: Lane, sendsAtMost: number): boolean {
  const vain = lane.sends - lane.answers;
  if (vain > vainMax(world, lane)) return false;
  return lane.sends <= sendsAtMost + Math.max(0, vain) * (world.nodes.length + 1);
}

const counted = (count: number): string => (count === 1 ? 'once' : `${String(count)} times`);

/** What became of an operation, in words that go on after its name. */
export function fateWords({ sinceMs, sends, answers }: Lane, nowMs: number): string {
  const sent = sends === 0 ? 'never sent' : `sent ${counted(sends)}`;
  const silence = sends > answers ? `, ${counted(sends - answers)} in vain` : '';
  return `at ${String(sinceMs)} ms took ${String(nowMs - sinceMs)} ms and was ${sent}${silence}`;
}

/** Judges an operation of the run that ends now: in a calm cluster nobody waits in vain, or for long. */
export function judgeCalm(world: World, lane: Lane, timedOut: boolean): void {
  if (!timedOut && isPrompt(world, lane, sendsMax(world))) return;
  if (world.scenario.progressWithinMs === null || world.openFaults.size > 0) return;
  if (lane.sinceMs < world.disturbedMs + world.recoveryMs) return;
  const words = `the ${lane.asks} of c${String(lane.process)} ${fateWords(lane, world.nowMs)}`;
  const end = timedOut ? ', without a result' : '';
  const detail = `${words}${end}, although nothing had been wrong since ${String(world.disturbedMs)} ms`;
  fail(world, { kind: 'liveness', atMs: world.nowMs, detail });
}
