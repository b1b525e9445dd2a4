// Applies an action's result to the simulated environment: sends messages, starts disk writes, sets
// timers, records responses and checks invariants.

import { assert, unreachable } from '../../../base/assert.ts';
import type { Command } from '../../protocol/command.ts';
import { useFormat } from '../../storage/simulated.ts';
import { replicaId } from '../../protocol/ids.ts';
import { observeStep } from '../../replica/invariants.ts';
import type { Effect, Input } from '../../replica/io.ts';
import type { SentFrame } from '../type-extensions.ts';
import { FIRST_QUERY_ID, ownerOf } from '../library-ids.ts';
import { breakConnection, reportReplicaLinks } from './connections.ts';
import { abstractState } from './abstract-state.ts';
import { randomKey, randomUpTo } from './keyed-random.ts';
import { checkError, checkResponsiveness } from './responsiveness.ts';
import type { Client } from './client.ts';
import {
  clientWithSession,
  laneOf,
  renewSession,
  retireProcess,
  sessionEndpoint,
  timerKey,
} from './client.ts';
import { startWrite } from './disks.ts';
import type { ScheduledAction, ActionResult } from './action.ts';
import { recordConfiguration } from './data-loss.ts';
import type { Endpoint } from './network.ts';
import type { Node } from './node.ts';
import { toVirtualDuration } from './node.ts';
import { recordOperatorReply, recordStatus } from './operator.ts';
import { recordWriterOutcome } from './operator-progress.ts';
import { recordLivenessOutcome } from './liveness.ts';
import { foldDigest, foldEffect, foldSessionEffect } from './trace-hash.ts';
import type { World } from './world.ts';
import {
  markDisrupted,
  recordDeviation,
  recordFailure,
  fireTriggers,
  nodeAt,
  schedule,
  scheduleNextOperation,
  sendFrame,
  timingOverride,
} from './world.ts';
import type { ClientInput, ClientEffect, StoreOutcome } from '../client-step.ts';
import { CLIENT_FORMAT } from '../../protocol/configuration.ts';

/** Sends a message. If the network loses it, its connection breaks. */
const send: typeof sendFrame = (world, sender, incarnation, to, toNode, message, format) => {
  const frame = sendFrame(world, sender, incarnation, to, toNode, message, format);
  const isLost = frame.arrivals.length === 0 && frame.because !== 'down';
  if (isLost) breakConnection(world, sender.endpoint.number, to.number);
  return frame;
};

function clientEndpoint(world: World, session: number): Endpoint {
  const client = clientWithSession(world.clients, ownerOf(session));
  return client?.endpoint ?? sessionEndpoint(session);
}

/**
 * Returns the jitter for a replica's next election timeout. Without noise or overrides, replicas
 * time out in the order of their IDs.
 */
function electionJitter(world: World, node: Node, jitterMs: number): number {
  const timeoutIndex = node.timeouts++;
  const defaultJitter = Math.floor((jitterMs * node.id) / world.nodes.length);
  const override = timingOverride(world, 'e', node.id, timeoutIndex);
  let jitter = override?.kind === 'election-jitter' ? override.ms : defaultJitter;
  if (world.scenario.noise !== null && !world.network.isHealed) {
    const key = randomKey(world.scenario.seed, node.id, timeoutIndex);
    jitter = randomUpTo(key, 'election-jitter', jitterMs);
  }
  if (jitter !== defaultJitter) {
    recordDeviation(world, {
      kind: 'election-jitter',
      replica: node.id,
      timeout: timeoutIndex,
      ms: jitter,
    });
  }
  return jitter;
}

function setReplicaTimer(world: World, node: Node, effect: Effect & { kind: 'timer' }): void {
  const { timer, afterMs, jitterMs } = effect;
  const jitter = timer === 'election' ? electionJitter(world, node, jitterMs) : 0;
  const setting = ++node.timers[timer];
  const atMs = world.nowMs + toVirtualDuration(node, afterMs + jitter);
  schedule(world, atMs, { kind: 'replica-timer', replica: node.id, timer, setting });
}

/** Updates the simulator's view of a replica from an effect that reports a state change. */
function trackReplicaState(world: World, node: Node, effect: Effect): void {
  switch (effect.kind) {
    case 'lead':
      node.leaderBallot = effect.ballot;
      node.lastLeaderBallot = effect.ballot;
      world.terms++;
      world.lastTermMs = world.nowMs;
      world.shouldSampleState = true;
      fireTriggers(world, 'leads', node.id);
      return;
    case 'follow':
      node.leaderBallot = null;
      world.shouldSampleState = true;
      return;
    case 'live':
      if (node.life !== effect.life) node.generationChangedAtMs = world.nowMs;
      node.life = effect.life;
      world.shouldSampleState = true;
      return;
    case 'configure':
      node.configuration = effect.configuration;
      node.format = effect.configuration.format;
      useFormat(node.disk, node.format);
      world.shouldSampleState = true;
      return;
    case 'decide':
      trackConfiguration(world, effect.command);
      return;
    case 'mark':
      world.marks.set(effect.mark, (world.marks.get(effect.mark) ?? 0) + 1);
      fireTriggers(world, 'marks', node.id, effect.mark);
      return;
    case 'halt':
      world.halting.push(node);
      world.shouldSampleState = true;
      return;
    case 'install':
      world.shouldSampleState = true;
      return;
    case 'persist':
    case 'rewrite':
    case 'save-snapshot':
    case 'send':
    case 'reply':
    case 'timer':
    case 'self':
    case 'apply':
      return;
  }
}

function trackConfiguration(world: World, command: Command): void {
  if (command.kind === 'configure') recordConfiguration(world.memberships, command.configuration);
}

function onReplicaEffect(world: World, node: Node, effect: Effect): SentFrame | null {
  const { incarnation, format } = node;
  const { kind } = effect;
  if (kind === 'apply') return null;
  // A sole voter sends its proposals only to itself.
  if ((kind === 'send' || kind === 'self') && effect.message.kind === 'accept') {
    for (const { command } of effect.message.entries) trackConfiguration(world, command);
  }
  switch (kind) {
    case 'persist':
    case 'rewrite':
    case 'save-snapshot':
      if (effect.kind === 'save-snapshot') world.shouldSampleState = true;
      startWrite(world, node, effect);
      return null;
    case 'send': {
      const to = nodeAt(world, effect.to);
      fireTriggers(world, 'sends', node.id, effect.message.kind);
      return send(world, node, incarnation, to.endpoint, to, effect.message, format);
    }
    case 'reply': {
      recordOperatorReply(world, effect);
      fireTriggers(world, 'sends', node.id, effect.message.kind);
      const to = clientEndpoint(world, effect.message.client);
      return send(world, node, incarnation, to, null, effect.message, CLIENT_FORMAT);
    }
    case 'timer':
      setReplicaTimer(world, node, effect);
      return null;
    case 'self':
    case 'live':
    case 'lead':
    case 'follow':
    case 'decide':
    case 'install':
    case 'configure':
    case 'halt':
    case 'mark':
      trackReplicaState(world, node, effect);
      return null;
  }
}

/**
 * Returns the input to which a step's effects can be attributed. The server batches and queues
 * requests, so their effects may appear in another step.
 */
function observedInput({
  input,
  isFullStack,
}: ScheduledAction & { kind: 'replica' }): Input | undefined {
  return isFullStack && input.kind === 'client' && input.message.kind === 'request'
    ? undefined
    : input;
}

function applyReplicaEffects(
  world: World,
  action: ScheduledAction & { kind: 'replica' },
  effects: readonly Effect[],
): void {
  const node = nodeAt(world, action.replica);
  const sent: SentFrame[] = [];
  for (const effect of effects) {
    if (world.trace !== null) foldEffect(world.trace, effect);
    const frame = onReplicaEffect(world, node, effect);
    if (frame !== null && world.entries !== null) sent.push(frame);
  }
  const violation = observeStep(
    world.invariants,
    replicaId(node.id),
    effects,
    observedInput(action),
  );
  if (violation !== null) {
    recordFailure(world, { kind: 'invariant', ...violation, atMs: world.nowMs, step: action.step });
  }
  if (world.shouldSampleState) {
    world.states.add(abstractState(world));
    world.shouldSampleState = false;
  }
  world.entries?.push({
    kind: 'replica',
    step: action.step,
    atMs: world.nowMs,
    replica: action.replica,
    input: action.input,
    ...(action.link === null ? {} : { link: action.link }),
    frame: action.frame?.frame ?? null,
    effects,
    sent,
  });
}

function recordResponse(world: World, process: number, outcome: StoreOutcome): void {
  const time = world.nowMs;
  if (outcome.kind === 'ok') {
    world.history.push({ process, type: 'ok', time, output: outcome.output });
  } else {
    world.history.push({ process, type: outcome.kind, time, note: outcome.reason });
  }
  world.lastResponseMs = time;
  fireTriggers(world, 'answers', null);
}

function onComplete(
  world: World,
  client: Client,
  request: number,
  outcome: StoreOutcome,
  timedOut: boolean,
  isAborted: boolean,
): void {
  const lane = laneOf(client, request);
  assert(lane !== undefined, 'a client completed an operation that is not in flight');
  // The library keeps retrying an aborted request, which adds load that no lane accounts for.
  if (isAborted) markDisrupted(world, lane.invokedAtMs + client.deadlineMs);
  if (world.phase === 'running') {
    checkResponsiveness(world, lane, timedOut);
    if (client.usesLibrary) checkError(world, lane, outcome);
    recordResponse(world, lane.process, outcome);
    world.remainingOperations--;
  }
  lane.request = null;
  world.operationsInFlight--;
  if (!isAborted) {
    client.timers.delete(timerKey('retry', request));
    client.timers.delete(timerKey('deadline', request));
  }
  if (outcome.kind === 'info') retireProcess(client, lane);
  if (world.operatorCheck !== null) recordWriterOutcome(world.operatorCheck, outcome);
  else if (world.phase === 'serving') recordLivenessOutcome(world, client, lane, outcome);
  scheduleNextOperation(world, client);
}

function onSessionEffect(
  world: World,
  client: Client,
  input: ClientInput,
  effect: ClientEffect,
): SentFrame | null {
  switch (effect.kind) {
    case 'send': {
      const to = nodeAt(world, effect.to);
      const lane = laneOf(client, effect.message.request);
      if (lane !== undefined) lane.sends++;
      return send(world, client, 0, to.endpoint, to, effect.message, CLIENT_FORMAT);
    }
    case 'timer': {
      const { timer, request } = effect;
      // The library takes a request ID of its own when it submits a commit again.
      if (request < FIRST_QUERY_ID) client.lastRequest = Math.max(client.lastRequest, request);
      const name = timerKey(timer, request);
      const setting = (client.timers.get(name) ?? 0) + 1;
      client.timers.set(name, setting);
      const atMs = world.nowMs + effect.afterMs;
      const { index, session } = client;
      schedule(world, atMs, {
        kind: 'client-timer',
        client: index,
        session,
        timer,
        request,
        setting,
      });
      return null;
    }
    case 'complete': {
      const { request, outcome } = effect;
      const expired = input.kind === 'timer' && input.timer === 'deadline' ? input.request : -1;
      const timedOut = expired === request;
      const isAborted = expired >= FIRST_QUERY_ID;
      const lane = laneOf(client, request);
      // A response to another request can end the session while this request is still waiting. The
      // cluster had no time to respond, so the liveness checks must not count this attempt as
      // unanswered.
      const isInterrupted = input.kind === 'message' && input.message.request !== request;
      if (isInterrupted && lane !== undefined && lane.responses < lane.sends) lane.responses++;
      onComplete(world, client, request, outcome, timedOut, isAborted);
      return null;
    }
    case 'over':
      renewSession(client, effect.target);
      return null;
  }
  return unreachable(effect);
}

function applyClientEffects(
  world: World,
  action: ScheduledAction & { kind: 'client' },
  effects: readonly ClientEffect[],
): void {
  const client = world.clients[action.client];
  assert(client !== undefined, 'the scheduled action refers to an unknown client');
  const sent: SentFrame[] = [];
  const { input } = action;
  if (input.kind === 'message') {
    const lane = laneOf(client, input.message.request);
    if (lane !== undefined) lane.responses++;
    if (input.message.kind === 'registered' && !client.usesLibrary)
      client.timers.delete(timerKey('retry', 0));
  }
  for (const effect of effects) {
    if (world.trace !== null) foldSessionEffect(world.trace, effect);
    const frame = onSessionEffect(world, client, input, effect);
    if (frame !== null && world.entries !== null) sent.push(frame);
  }
  world.entries?.push({
    kind: 'client',
    step: action.step,
    atMs: world.nowMs,
    session: action.session,
    input: action.input,
    ...(action.link === null ? {} : { link: action.link }),
    frame: action.frame?.frame ?? null,
    effects,
    sent,
  });
}

function recordException(world: World, action: ScheduledAction, detail: string): void {
  const { nowMs: atMs, steps: step } = world;
  recordFailure(
    world,
    action.kind === 'client'
      ? {
          kind: 'liveness',
          atMs,
          detail: `c${String(action.session)} threw an exception: ${detail}`,
        }
      : { kind: 'crash', replica: action.replica, atMs, step, detail },
  );
  world.phase = 'over';
}

/** Applies the result of the most recent action to the simulated environment. */
export function applyResult(world: World, action: ScheduledAction, result: ActionResult): void {
  if (result.kind === 'thrown') {
    recordException(world, action, result.detail);
    return;
  }
  if (action.kind === 'replica' && result.kind === 'replica') {
    applyReplicaEffects(world, action, result.effects);
    recordStatus(world, action.replica, result.statusFormat);
    nodeAt(world, action.replica).evidence = result.evidence;
    foldDigest(world.trace, result.digest);
  } else if (action.kind === 'client' && result.kind === 'client') {
    applyClientEffects(world, action, result.effects);
  } else if (result.kind === 'digest') {
    foldDigest(world.trace, result.digest);
  } else {
    assert(
      result.kind === 'killed',
      `unexpected ${result.kind} result for a ${action.kind} action`,
    );
    if (action.kind === 'kill') reportReplicaLinks(world, action.replica, false);
  }
}
