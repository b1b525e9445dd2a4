// Partial-order reduction. Events at different replicas commute, so one order of them is enough.
// Two reductions apply once the fault budget is spent and only message deliveries remain:
//
// - A stale response, which can never change its receiver, is treated as lost.
// - A replica is independent if no new message can be sent to it unless it acts first. Its
//   deliveries do not depend on events elsewhere, so they form a persistent set and can be explored
//   first. See Godefroid, Partial-Order Methods for the Verification of Concurrent Systems (1996),
//   chapter 4.
//
// Client events depend on each other, so persistent sets are not used while a request can still
// arrive. The reduction preserves every terminal state. It requires an acyclic state space, which
// the tests verify.

import { assert } from '../../src/base/assert.ts';
import type { PossibleResponse } from '../../src/kvpaxos/protocol/message-descriptors.ts';
import { MESSAGES } from '../../src/kvpaxos/protocol/message-descriptors.ts';
import type { ReplicaId } from '../../src/kvpaxos/protocol/ids.ts';
import type { PeerMessage } from '../../src/kvpaxos/protocol/message.ts';
import type { NodeEvent } from './transition-cache.ts';
import { nodeEventAt, getTransition, nodeAt } from './transition-cache.ts';
import type { Event, ExplorerContext, World } from './world.ts';
import { deliverableRequests } from './world.ts';

type Kind = PeerMessage['kind'];

const READ_TRIGGERS: ReadonlySet<Kind> = new Set(['accepted', 'heard', 'read-index']);

function isDropped(context: ExplorerContext, kind: Kind): boolean {
  return context.configuration.mute.includes(kind);
}

/**
 * Returns the messages that a message of this kind can trigger. The kinds in `READ_TRIGGERS`
 * trigger nothing if the configuration has no reads.
 */
function responsesTo(context: ExplorerContext, kind: Kind): readonly PossibleResponse[] {
  const hasReads = context.configuration.requests.some(({ action }) => action.kind === 'get');
  if (READ_TRIGGERS.has(kind) && !hasReads) return [];
  return (MESSAGES[kind].responses ?? []).filter(([response]) => !isDropped(context, response));
}

interface Hop {
  readonly kind: Kind;
  readonly from: ReplicaId;
  readonly to: ReplicaId;
}

function hopOf({ to, stimulus }: NodeEvent): Hop {
  assert(stimulus.kind === 'message', 'an in-flight event must be a message');
  return { kind: stimulus.message.kind, from: stimulus.from, to };
}

function nextHops(context: ExplorerContext, { kind, from, to }: Hop): Hop[] {
  const { replicas } = context.cache.config;
  return responsesTo(context, kind).flatMap(([response, reach]) =>
    (reach === 'sender' ? [from] : replicas.filter((id) => id !== to)).map((next) => ({
      kind: response,
      from: to,
      to: next,
    })),
  );
}

/**
 * Returns a bitmask of the replicas that can receive a message as a direct or indirect result of
 * this message.
 */
function computeReachMask(context: ExplorerContext, frame: NodeEvent): number {
  const stack = [hopOf(frame)];
  const seen = new Set<string>();
  let reach = 0;
  for (let hop = stack.pop(); hop !== undefined; hop = stack.pop()) {
    const name = `${hop.kind} ${String(hop.from)} ${String(hop.to)}`;
    if (seen.has(name)) continue;
    seen.add(name);
    for (const next of nextHops(context, hop)) {
      reach |= 1 << next.to;
      stack.push(next);
    }
  }
  return reach;
}

/**
 * Returns true if no message in flight to another replica can cause a message to be sent to
 * `replica`.
 */
function isIndependent(
  context: ExplorerContext,
  frames: readonly NodeEvent[],
  replica: ReplicaId,
): boolean {
  return frames.every((frame) => {
    const reach = (context.cache.reachMasks[frame.number] ??= computeReachMask(context, frame));
    return frame.to === replica || (reach & (1 << replica)) === 0;
  });
}

function hasElections({ budget }: World): boolean {
  return budget.elections.some((count) => count > 0);
}

/**
 * Returns whether only message deliveries remain: all permitted faults and timeouts have occurred,
 * and no more client requests can arrive.
 */
function hasOnlyDeliveriesLeft(context: ExplorerContext, world: World): boolean {
  if (hasElections(world)) return false;
  if (
    Object.values(world.budget).some((remaining) => typeof remaining === 'number' && remaining > 0)
  )
    return false;
  return deliverableRequests(context, world).length === 0;
}

/**
 * Returns whether the cluster can be reconfigured. If so, acceptances and decisions can also
 * trigger elections.
 */
function canReconfigure({ configuration }: ExplorerContext): boolean {
  const { joiners, requests, budget } = configuration;
  return joiners > 0 || budget.wipes > 0 || requests.some(({ action }) => action.kind === 'change');
}

/** Returns the subset of the enabled events that must be explored. */
export function persistentSet(
  context: ExplorerContext,
  world: World,
  events: readonly Event[],
): Event[] {
  const all = [...events];
  if (canReconfigure(context) || !hasOnlyDeliveriesLeft(context, world)) return all;
  const { cache } = context;
  if (world.nodes.some((node) => nodeAt(cache, node).queue.length > 0)) return all;
  const frames = world.inFlight.map((frame) => nodeEventAt(cache, frame));
  for (const replica of cache.config.replicas) {
    if (!frames.some(({ to }) => to === replica) || !isIndependent(context, frames, replica))
      continue;
    return all.filter(
      (event) => event.kind === 'deliver' && nodeEventAt(cache, event.frame).to === replica,
    );
  }
  return all;
}

/**
 * Returns whether a response is for an abandoned ballot or repeats known information. Such a
 * response stays irrelevant, because ballots are never reused and counted votes stay counted. This
 * holds only while no replica crashes and no clock advances, which would make the time of last
 * contact matter.
 */
function isStaleResponse(context: ExplorerContext, node: number, frame: NodeEvent): boolean {
  return RESPONSE_KINDS.has(hopOf(frame).kind) && getTransition(context.cache, node, frame).isIdle;
}

const RESPONSE_KINDS: ReadonlySet<Kind> = new Set(['promise', 'nack', 'accepted', 'heard']);

/** Returns the cluster state without the stale responses in flight. */
export function dropStaleResponses(context: ExplorerContext, world: World): World {
  const { crashes, wipes, corruptions, heartbeats, ticks } = world.budget;
  if (canReconfigure(context) || hasElections(world)) return world;
  if (crashes + wipes + corruptions + heartbeats + ticks > 0) return world;
  const inFlight = world.inFlight.filter((number) => {
    const frame = nodeEventAt(context.cache, number);
    return !isStaleResponse(context, world.nodes[frame.to] ?? 0, frame);
  });
  return inFlight.length === world.inFlight.length ? world : { ...world, inFlight };
}

/**
 * The pre-vote request (`canvass`) and grant (`support`). The explorer delivers them immediately,
 * so they are never in flight.
 */
const PRE_VOTE_KINDS: ReadonlySet<Kind> = new Set(['canvass', 'support']);

function assertAllowed(
  context: ExplorerContext,
  frame: NodeEvent,
  sent: readonly NodeEvent[],
): void {
  if (frame.stimulus.kind !== 'message' || PRE_VOTE_KINDS.has(frame.stimulus.message.kind)) return;
  const hop = hopOf(frame);
  const allowed = nextHops(context, hop);
  for (const { kind, to } of sent.map(hopOf)) {
    const isAllowed = allowed.some((candidate) => candidate.kind === kind && candidate.to === to);
    assert(
      isAllowed,
      `${hop.kind} triggered ${kind}, which the MESSAGES table does not list as a response`,
    );
  }
}

/**
 * Asserts that the `MESSAGES` table lists every response that the replicas actually sent. The
 * reduction is sound only if it does.
 */
export function assertResponseTable(context: ExplorerContext): void {
  if (canReconfigure(context)) return;
  for (const { transitions } of context.cache.nodes) {
    for (const [number, { sent }] of transitions) {
      assertAllowed(context, nodeEventAt(context.cache, number), sent);
    }
  }
}
