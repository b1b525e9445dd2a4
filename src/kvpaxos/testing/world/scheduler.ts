// The simulator's scheduler. It processes queued events in order until an event produces an action
// for a replica or client.

import { unreachable } from '../../../base/assert.ts';
import { replicaId } from '../../protocol/ids.ts';
import { toReplicaInput, isReply, isClientMessage } from '../../replica/inputs.ts';
import type { Input } from '../../replica/io.ts';
import type { DiskEvent } from '../../storage/disk.ts';
import { copySyncedData, recover } from '../../storage/simulated.ts';
import type { LinkEvent } from '../type-extensions.ts';
import { ownerOf } from '../library-ids.ts';
import { breakConnection, isPartitioned, reportReplicaLinks } from './connections.ts';
import { abstractState } from './abstract-state.ts';
import { enforceStepBudget } from './enforce-budget.ts';
import { isOverloaded } from './responsiveness.ts';
import type { Client } from './client.ts';
import {
  CLIENT_ENDPOINT_BASE,
  clientWithSession,
  findFreeLane,
  nextOperation,
  recordExpiredWait,
  timerKey,
} from './client.ts';
import { failWrite, finishWrite, recordKinds, withRecordedSettings } from './disks.ts';
import type { Delivery, FrameId, WorldEvent } from './event.ts';
import { beginFault, endFault, halt } from './faults.ts';
import { assessDataLoss } from './data-loss.ts';
import { nextOperatorRequest } from './operator.ts';
import { continueOperatorCheck } from './operator-progress.ts';
import { releaseMessage } from './release.ts';
import { advancePhase } from './phases.ts';
import { onCatchUpDeadline, onLivenessDeadline } from './liveness.ts';
import type { ScheduledAction } from './action.ts';
import type { HeapEntry } from '../../../base/heap.ts';
import { pop } from '../../../base/heap.ts';
import type { Node } from './node.ts';
import { clockOf, isDown } from './node.ts';
import { foldAction } from './trace-hash.ts';
import type { World } from './world.ts';
import { markDisrupted, fireTriggers, nodeAt, schedule, scheduleNextOperation } from './world.ts';
import type { ClientInput } from '../client-step.ts';

/** The interval, in steps, at which a replica's state digest is added to the trace hash. */
const CHECKPOINT_STEPS = 512;

interface InputSource {
  readonly frame: FrameId | null;
  readonly payloadHash: number;
  readonly link?: LinkEvent;
}

const LOCAL_INPUT: InputSource = { frame: null, payloadHash: 0 };

function isClientMessageNext({ heap, nowMs }: World, { id, incarnation }: Node): boolean {
  const next = heap[0];
  if (next?.atMs !== nowMs || next.event.kind !== 'deliver') return false;
  const { from, to, toIncarnation } = next.event;
  return from >= CLIENT_ENDPOINT_BASE && to === id && toIncarnation === incarnation;
}

function replicaAction(
  world: World,
  node: Node,
  input: Input,
  source = LOCAL_INPUT,
): ScheduledAction {
  const step = world.steps++;
  return {
    kind: 'replica',
    step,
    replica: node.id,
    incarnation: node.incarnation,
    input,
    clockMs: clockOf(node, world.nowMs),
    software: node.software,
    changedSettings: node.changedSettings,
    frame: source.frame,
    payloadHash: source.payloadHash,
    checkpoint: world.trace !== null && step % CHECKPOINT_STEPS === 0,
    hasMore: isClientMessageNext(world, node),
    isFullStack: world.wire !== null,
    link: source.link ?? null,
  };
}

function clientAction(
  world: World,
  client: Client,
  input: ClientInput,
  source = LOCAL_INPUT,
): ScheduledAction {
  const step = world.steps++;
  const { index, session, firstTarget, deadlineMs } = client;
  return {
    kind: 'client',
    step,
    client: index,
    session,
    input,
    firstTarget,
    deadlineMs,
    nowMs: world.nowMs,
    initialReplicas: world.hasHellos ? world.scenario.replicas : world.nodes.length,
    usesLibrary: client.usesLibrary,
    link: source.link ?? null,
    frame: source.frame,
    payloadHash: source.payloadHash,
  };
}

function dropMessage(
  world: World,
  event: Delivery,
  reason: 'partition' | 'crash' | 'unreadable',
): null {
  markDisrupted(world, world.nowMs);
  world.entries?.push({ kind: 'lost', atMs: world.nowMs, frame: event.id.frame, because: reason });
  if (reason === 'partition') breakConnection(world, event.from, event.to);
  return null;
}

function deliverToReplica(
  world: World,
  item: HeapEntry<WorldEvent>,
  event: Delivery,
): ScheduledAction | null {
  const node = nodeAt(world, event.to);
  if (isDown(node) || node.incarnation !== event.toIncarnation)
    return dropMessage(world, event, 'crash');
  if (!event.wasHeld && isPartitioned(world, event.from, event.to))
    return dropMessage(world, event, 'partition');
  if (event.format > node.software && !isClientMessage(event.message))
    return dropMessage(world, event, 'unreadable');
  if (deferIfPaused(node, item)) return null;
  const source = { frame: event.id, payloadHash: event.payloadHash };
  const input = toReplicaInput(replicaId(event.from), event.message);
  return input === null ? null : replicaAction(world, node, input, source);
}

function deliverToClient(world: World, event: Delivery): ScheduledAction | null {
  const { message } = event;
  if (!isReply(message)) return null;
  // Replies to a session that has ended are discarded.
  const client = clientWithSession(world.clients, ownerOf(message.client));
  if (client === undefined) return null;
  const input: ClientInput = { kind: 'message', from: replicaId(event.from), message };
  return clientAction(world, client, input, { frame: event.id, payloadHash: event.payloadHash });
}

/** Defers an event until the replica resumes. Returns false if the replica is not paused. */
function deferIfPaused(node: Node, item: HeapEntry<WorldEvent>): boolean {
  if (node.pauses === 0) return false;
  node.deferredEvents.push(item);
  return true;
}

/** Delivers the first disk event to a replica and schedules the rest for the same virtual time. */
function deliverDiskEvents(
  world: World,
  item: HeapEntry<WorldEvent>,
  node: Node,
  events: readonly DiskEvent[],
): ScheduledAction | null {
  const { id: replica, incarnation } = node;
  const first = events[0];
  if (first === undefined) return null;
  if (node.pauses > 0) {
    for (const event of events) {
      node.deferredEvents.push({
        ...item,
        event: { kind: 'disk-says', replica, incarnation, event },
      });
    }
    return null;
  }
  for (let at = 1; at < events.length; at++)
    schedule(world, world.nowMs, {
      kind: 'disk-says',
      replica,
      incarnation,
      event: events[at] as DiskEvent,
    });
  return replicaAction(world, node, first);
}

function onSynced(
  world: World,
  item: HeapEntry<WorldEvent>,
  node: Node,
  ticket: number,
): ScheduledAction | null {
  if (!world.hasSyncTriggers)
    return deliverDiskEvents(world, item, node, finishWrite(world, node, ticket));
  const kinds = world.pendingTriggers.length === 0 ? [] : recordKinds(node, ticket);
  const events = finishWrite(world, node, ticket);
  const triggerResults = kinds.map((kind) => fireTriggers(world, 'syncs', node.id, kind));
  if (!triggerResults.includes(true)) return deliverDiskEvents(world, item, node, events);
  // Queue the disk events, so that a fault triggered by this sync starts before the replica learns
  // of the sync.
  const { id: replica, incarnation } = node;
  for (const event of events) {
    schedule(world, world.nowMs, { kind: 'disk-says', replica, incarnation, event });
  }
  return null;
}

function onDisk(
  world: World,
  item: HeapEntry<WorldEvent>,
  event: WorldEvent & { kind: 'synced' | 'disk-fails' | 'disk-says' },
): ScheduledAction | null {
  const node = nodeAt(world, event.replica);
  if (isDown(node) || node.incarnation !== event.incarnation) return null;
  switch (event.kind) {
    case 'synced':
      // The disk completes writes even while its replica is paused.
      return node.disk.hasFailed ? null : onSynced(world, item, node, event.ticket);
    case 'disk-fails': {
      const failure = failWrite(node);
      return failure === null ? null : deliverDiskEvents(world, item, node, [failure]);
    }
    case 'disk-says':
      return deliverDiskEvents(world, item, node, [event.event]);
  }
}

function onReplicaTimer(
  world: World,
  item: HeapEntry<WorldEvent>,
  event: WorldEvent & { kind: 'replica-timer' },
): ScheduledAction | null {
  const node = nodeAt(world, event.replica);
  if (node.timers[event.timer] !== event.setting || deferIfPaused(node, item)) return null;
  return replicaAction(world, node, { kind: 'timer', timer: event.timer });
}

function onStart(
  world: World,
  item: HeapEntry<WorldEvent>,
  event: WorldEvent & { kind: 'start' },
): ScheduledAction | null {
  const node = nodeAt(world, event.replica);
  if (isDown(node) || node.incarnation !== event.incarnation || deferIfPaused(node, item))
    return null;
  node.started = true;
  node.startedAtMs = world.nowMs;
  reportReplicaLinks(world, node.id, true);
  markDisrupted(world, world.nowMs);
  const { contents } = recover(node.disk, world.rules);
  node.diskAtStart = copySyncedData(node.disk);
  if (node.dataLoss.kind !== 'life') node.dataLoss = assessDataLoss(node, contents);
  const freshLife = node.incarnation + 1;
  return replicaAction(world, node, {
    kind: 'start',
    disk: withRecordedSettings(
      world,
      node.evidence === undefined ? contents : { ...contents, ...node.evidence },
    ),
    freshLife,
  });
}

function onClientTimer(
  world: World,
  event: WorldEvent & { kind: 'client-timer' },
): ScheduledAction | null {
  const client = world.clients[event.client];
  const { timer, request, setting } = event;
  if (client === undefined || client.session !== event.session) return null;
  if (client.timers.get(timerKey(timer, request)) !== setting) return null;
  return clientAction(world, client, { kind: 'timer', timer, request });
}

function onLink(
  world: World,
  item: HeapEntry<WorldEvent>,
  { to, link }: WorldEvent & { kind: 'link' },
): ScheduledAction | null {
  const source = { frame: null, payloadHash: 0, link };
  if (to < CLIENT_ENDPOINT_BASE) {
    const node = nodeAt(world, to);
    if (!node.started || deferIfPaused(node, item)) return null;
    return replicaAction(world, node, { kind: 'timer', timer: 'election' }, source);
  }
  const client = world.clients.find(({ endpoint }) => endpoint.number === to);
  const isOutdated = link.isUp && link.hello === undefined && isDown(nodeAt(world, link.peer));
  if (client?.usesLibrary !== true || isOutdated) return null;
  return clientAction(world, client, { kind: 'timer', timer: 'retry', request: 0 }, source);
}

function onInvoke(world: World, event: WorldEvent & { kind: 'invoke' }): ScheduledAction | null {
  const client = world.clients[event.client];
  if (client === undefined || client.invocations !== event.setting) return null;
  client.isScheduled = false;
  const lane = findFreeLane(client);
  const planned = nextOperation(client);
  // If the client is at its concurrency limit, the operation is rescheduled when another operation
  // completes.
  if (planned === undefined || lane === undefined) return null;
  const { operation } = planned;
  recordExpiredWait(client, world.nowMs);
  lane.operationIndex = client.next++;
  lane.request = ++client.lastRequest;
  lane.isUsed = true;
  lane.operation = operation;
  lane.invokedAtMs = world.nowMs;
  lane.sends = 0;
  lane.responses = 0;
  world.operationsInFlight++;
  world.operationsInvoked++;
  if (isOverloaded(world, client)) markDisrupted(world, world.nowMs);
  if (world.phase === 'running') {
    const { process } = lane;
    world.history.push({ process, type: 'invoke', time: world.nowMs, input: operation });
  }
  if (findFreeLane(client) !== undefined) scheduleNextOperation(world, client);
  // The rest pattern below is slow, and few operations need it.
  if (planned.abortAfterMs === undefined && planned.abortBy === undefined)
    return clientAction(world, client, {
      kind: 'invoke',
      request: lane.request,
      operation,
      read: planned.read ?? 'leader',
    });
  const { after: _trigger, afterMs: _pause, read = 'leader', ...call } = planned;
  return clientAction(world, client, { kind: 'invoke', request: lane.request, ...call, read });
}

function onEvent(world: World, item: HeapEntry<WorldEvent>): ScheduledAction | null {
  const { event } = item;
  switch (event.kind) {
    case 'deliver':
      if (event.to >= CLIENT_ENDPOINT_BASE) return deliverToClient(world, event);
      return deliverToReplica(world, item, event);
    case 'replica-timer':
      return onReplicaTimer(world, item, event);
    case 'synced':
    case 'disk-fails':
    case 'disk-says':
      return onDisk(world, item, event);
    case 'release':
      releaseMessage(world, event.held);
      return null;
    case 'operate':
    case 'finish-actions': {
      const request =
        event.kind === 'operate'
          ? nextOperatorRequest(world, event.fault)
          : continueOperatorCheck(world);
      return request === null ? null : replicaAction(world, request.node, request.input);
    }
    case 'start':
      return onStart(world, item, event);
    case 'client-timer':
      return onClientTimer(world, event);
    case 'invoke':
      return onInvoke(world, event);
    case 'link':
      return onLink(world, item, event);
    case 'caught-up-by-now':
      onCatchUpDeadline(world);
      return null;
    case 'served-by-now':
      onLivenessDeadline(world, event.client);
      return null;
    case 'fault-begin':
    case 'fault-end': {
      const fault = world.scenario.faults[event.fault];
      if (fault === undefined || world.phase !== 'running') return null;
      const action = event.kind === 'fault-begin' ? beginFault(world, event.fault, fault) : null;
      if (event.kind === 'fault-end') endFault(world, event.fault, fault);
      world.states.add(abstractState(world));
      return action;
    }
  }
  return unreachable(event);
}

/**
 * Requests the final digest of the next running replica. Final digests are used only for the trace
 * hash.
 */
function nextDigest(world: World): ScheduledAction | null {
  for (
    ;
    world.trace !== null && world.nextDigestReplica < world.nodes.length;
    world.nextDigestReplica++
  ) {
    const node = nodeAt(world, world.nextDigestReplica);
    if (!node.started || node.pauses > 0) continue;
    world.nextDigestReplica++;
    return { kind: 'digest', replica: node.id, incarnation: node.incarnation };
  }
  world.phase = 'over';
  return null;
}

function nextEventAction(world: World): ScheduledAction | null {
  if (world.halting.length > 0) return halt(world, world.halting.shift() as Node);
  for (;;) {
    const item = pop(world.heap);
    if (item === undefined) return null;
    world.nowMs = item.atMs;
    const action = onEvent(world, item);
    if (action !== null || world.phase === 'closing') return action;
  }
}

/** Returns the next action for the host to perform, or null when the run is over. */
export function nextAction(world: World): ScheduledAction | null {
  if (world.phase === 'over') return null;
  advancePhase(world);
  enforceStepBudget(world);
  const action = (world.phase === 'closing' ? null : nextEventAction(world)) ?? nextDigest(world);
  if (action !== null && world.trace !== null) foldAction(world.trace, world.nowMs, action);
  return action;
}
