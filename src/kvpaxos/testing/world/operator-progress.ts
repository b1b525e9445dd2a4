// Checks that an operator's actions complete in a healed cluster while a client keeps writing. The
// operator takes one action at a time, and skips those that a correct cluster may defer forever.

import { clusterSettingsOf, differingSettings } from '../../protocol/cluster-settings.ts';
import type { Configuration } from '../../protocol/configuration.ts';
import { DEFAULT_SETTINGS } from '../../protocol/settings.ts';
import { LOAD_OPERATION, sustainableWriters, WARM_UP_WRITES } from '../operator-load.ts';
import { newWriterClient } from './client.ts';
import { newestConfiguration } from './data-loss.ts';
import { leaderOf } from './leader.ts';
import { bindingLeaseMs, startLivenessCheck } from './liveness.ts';
import type { OperatorCheck } from './liveness-state.ts';
import type { OperatorFault } from '../operator-requests.ts';
import { describeRequest, isOperatorFault, RETRY_INTERVAL_MS } from '../operator-requests.ts';
import type { OperatorRequest } from './operator.ts';
import { isSafeChange, requestFor, votersAfter } from './operator.ts';
import { recoveryMs } from './recovery.ts';
import type { World } from './world.ts';
import { nodeAt, recordFailure, schedule, scheduleNextOperation } from './world.ts';
import type { StoreOutcome } from '../client-step.ts';

export function startOperatorCheck(world: World, writers: number): void {
  const { scenario, clients, limits, nowMs, finishedOperatorFaults } = world;
  const lanes = sustainableWriters(writers, limits);
  const operations = Array.from({ length: lanes }, () => ({
    afterMs: 0,
    operation: LOAD_OPERATION,
  }));
  const writer = newWriterClient({ operations }, clients.length, lanes);
  const requests = scenario.faults.flatMap((fault, index) =>
    isOperatorFault(fault) && !finishedOperatorFaults.has(index) ? index : [],
  );
  const warmUpWrites = requests.length === 0 ? 0 : lanes * WARM_UP_WRITES;
  const limitMs = Math.max(
    scenario.progressWithinMs ?? 0,
    recoveryMs(scenario, bindingLeaseMs(world)),
  );
  world.operatorCheck = {
    healedMs: nowMs,
    limitMs,
    sinceMs: nowMs,
    writer,
    warmUpWrites,
    requests,
  };
  clients.push(writer);
  schedule(world, nowMs, { kind: 'finish-actions' });
  scheduleNextOperation(world, writer);
}

export function recordWriterOutcome(check: OperatorCheck, { kind }: StoreOutcome): void {
  if (kind === 'ok') check.warmUpWrites--;
  check.writer.next = 0;
}

/** Describes a change that the cluster must make by itself after the operator's restarts, if any. */
function findPendingChange(
  world: World,
  { voters, format, settings }: Configuration,
): string | null {
  const emptied = voters.find(({ replica, life }) => nodeAt(world, replica).life > life);
  if (emptied !== undefined) return `r${String(emptied.replica)} has not regained its vote`;
  const nodes = voters.map(({ replica }) => nodeAt(world, replica));
  if (nodes.every(({ software }) => software > format))
    return `the upgraded voters still use format ${String(format)}`;
  const files = nodes.map(({ changedSettings }) =>
    clusterSettingsOf({
      ...DEFAULT_SETTINGS,
      ...world.scenario.cluster?.settings,
      ...changedSettings,
    }),
  );
  const [first] = files;
  if (settings === undefined || first === undefined) return null;
  const name = differingSettings(settings, first).find((each) =>
    files.every((file) => file[each] === first[each]),
  );
  return name === undefined
    ? null
    : `${name}: ${String(first[name])} of every voter's file is not in effect`;
}

/** Returns whether a request is unfinished, and a correct cluster must finish it. */
function isOutstanding(world: World, { voters, format }: Configuration, index: number): boolean {
  const fault = world.scenario.faults[index] as OperatorFault;
  const ids: number[] = voters.map(({ replica }) => replica);
  if (fault.kind === 'transfer') {
    // The leader's reply only says that the transfer has begun.
    const { id, leaderBallot } = leaderOf(world);
    return ids.includes(fault.to) && (id !== fault.to || leaderBallot === null);
  }
  return (
    !world.finishedOperatorFaults.has(index) &&
    isSafeChange(world, fault) &&
    votersAfter(ids, fault.change).every((id) => nodeAt(world, id).software >= format)
  );
}

/** Returns the index of the next request, a description of what to wait for, or null at the end. */
function nextStep(world: World, check: OperatorCheck): number | string | null {
  const configuration = newestConfiguration(world.nodes);
  if (configuration === null) return 'no replica has a configuration';
  if (check.warmUpWrites > 0) return 'writes do not succeed';
  const pending = findPendingChange(world, configuration);
  if (pending !== null) return pending;
  const { requests } = check;
  while (requests[0] !== undefined && !isOutstanding(world, configuration, requests[0])) {
    requests.shift();
    check.sinceMs = world.nowMs;
  }
  return requests[0] ?? null;
}

function recordStall(
  world: World,
  { healedMs, writer }: OperatorCheck,
  step: number | string,
): void {
  const { nowMs, scenario } = world;
  const problem =
    typeof step === 'string'
      ? step
      : `${describeRequest(scenario.faults[step] as OperatorFault)} has not completed`;
  const load = writer.lanesUsed === 0 ? '' : ', while a client keeps writing';
  const detail = `${problem} ${String(nowMs - healedMs)} ms after all faults had ended${load}`;
  recordFailure(world, { kind: 'liveness', atMs: nowMs, detail });
  world.phase = 'closing';
}

/** Returns the request to send now, if any. After the last action, the check of the clients starts. */
export function continueOperatorCheck(world: World): OperatorRequest | null {
  const { operatorCheck: check, nowMs, scenario } = world;
  if (check === null) return null;
  const step = nextStep(world, check);
  if (step === null) {
    check.writer.lanesUsed = 0;
    world.operatorCheck = null;
    startLivenessCheck(world, check.healedMs);
  } else if (nowMs - check.sinceMs >= check.limitMs) recordStall(world, check, step);
  else {
    schedule(world, nowMs + RETRY_INTERVAL_MS, { kind: 'finish-actions' });
    if (typeof step === 'number')
      return requestFor(world, scenario.faults[step] as OperatorFault, step);
  }
  return null;
}
