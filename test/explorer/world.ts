// The state of the whole cluster as a few IDs, and the events that can occur in it. The network can
// reorder and delay messages arbitrarily. A message that is never delivered counts as lost.

import { assert } from '../../src/base/assert.ts';
import { firstConfiguration } from '../../src/kvpaxos/protocol/configuration.ts';
import type { ReplicaId } from '../../src/kvpaxos/protocol/ids.ts';
import { replicaId } from '../../src/kvpaxos/protocol/ids.ts';
import type { ClientReply } from '../../src/kvpaxos/protocol/message.ts';
import { initialRecords } from '../../src/kvpaxos/replica/bootstrap.ts';
import type { Effect } from '../../src/kvpaxos/replica/io.ts';
import type { TransitionCache, NodeEvent, Transition } from './transition-cache.ts';
import {
  violationsAt,
  internTransition,
  nodeEventAt,
  getTransition,
  newTransitionCache,
  nodeAt,
  internNamedEvent,
} from './transition-cache.ts';
import type { ExplorerViolation } from './observations.ts';
import type { History } from './history.ts';
import {
  recordReply,
  recordRequest,
  serializeHistory,
  isLinearizable,
  canDeliverRequest,
  buildClientMessage,
  newHistory,
  initialSnapshot,
  recordTimeout,
} from './history.ts';
import type { DiskLoss, Stimulus } from './node.ts';
import { corruptibleSlots, exactSettings, newNode } from './node.ts';
import type { Budget, Implementation, Configuration } from './types.ts';

export interface World {
  /** The node state IDs in the transition cache, indexed by replica. */
  readonly nodes: readonly number[];
  /**
   * The event IDs of the messages in flight, in ascending order. An ID can appear more than once.
   */
  readonly inFlight: readonly number[];
  /** The index of the client history in `ExplorerContext.histories`. */
  readonly history: number;
  /** The remaining fault budget. */
  readonly budget: Budget;
}

export type Event =
  /** Delivers a message. If `again` is true, a duplicate stays in flight. */
  | { readonly kind: 'deliver'; readonly frame: number; readonly again: boolean }
  | { readonly kind: 'election' | 'heartbeat' | 'sync'; readonly replica: ReplicaId }
  | { readonly kind: 'crash'; readonly replica: ReplicaId; readonly loss: DiskLoss }
  | { readonly kind: 'tick' }
  | { readonly kind: 'ask'; readonly request: number; readonly replica: ReplicaId }
  | { readonly kind: 'silence'; readonly request: number }
  /**
   * Drops a message. This event is used only during setup. During exploration, a lost message is
   * simply never delivered.
   */
  | { readonly kind: 'lose'; readonly frame: number };

export interface Outcome {
  readonly world: World;
  readonly violations: readonly ExplorerViolation[];
  /** The steps that the nodes took, in order, with their effects. */
  readonly steps: readonly { readonly to: ReplicaId; readonly notes: readonly Effect[] }[];
  /** True if the event had no effect on any node. */
  readonly isIdle: boolean;
}

interface CheckedHistory {
  readonly history: History;
  readonly violations: readonly ExplorerViolation[];
}

/** The inputs of an exploration and the tables that the IDs in a `World` refer to. */
export interface ExplorerContext {
  readonly configuration: Configuration;
  readonly implementation: Implementation;
  readonly cache: TransitionCache;
  readonly histories: CheckedHistory[];
  readonly historyIds: Map<string, number>;
}

function internHistory(context: ExplorerContext, history: History): number {
  const { histories, historyIds, configuration } = context;
  const text = serializeHistory(history);
  const existing = historyIds.get(text);
  if (existing !== undefined) return existing;
  const holds = isLinearizable(configuration.requests, history);
  const detail = 'the client history is not linearizable';
  histories.push({ history, violations: holds ? [] : [{ id: 'history', detail }] });
  historyIds.set(text, histories.length - 1);
  return histories.length - 1;
}

function checkedHistoryAt({ histories }: ExplorerContext, number: number): CheckedHistory {
  const entry = histories[number];
  assert(entry !== undefined, 'unknown history ID');
  return entry;
}

export const historyAt = (context: ExplorerContext, { history }: World): History =>
  checkedHistoryAt(context, history).history;

export function newExplorerContext(
  configuration: Configuration,
  implementation: Implementation,
): ExplorerContext {
  const { voters, joiners, settings, tickMs, clocks, disks, mute } = configuration;
  const replicas = Array.from({ length: voters + joiners }, (_, index) => replicaId(index));
  const nodeConfig = {
    replicas,
    rules: implementation.rules,
    settings,
    tickMs,
    clocks,
    disks,
    mute,
  };
  const cache = newTransitionCache(nodeConfig);
  return { configuration, implementation, cache, histories: [], historyIds: new Map() };
}

/** Returns the initial state, in which every replica has just started. */
export function initialWorld(context: ExplorerContext): Outcome {
  const { configuration, cache } = context;
  const { voters, requests, budget, tickMs } = configuration;
  const { replicas } = cache.config;
  const membership = {
    ...firstConfiguration(replicas.slice(0, voters)),
    settings: exactSettings(cache.config),
  };
  const snapshot = initialSnapshot(membership, requests, Math.floor(tickMs));
  const transitions = replicas.map((id) => {
    const isVoter = id < voters;
    const result = newNode(
      cache.config,
      id,
      isVoter ? initialRecords(id) : [],
      isVoter ? snapshot : null,
    );
    return internTransition(cache, id, result);
  });
  const nodes = transitions.map(({ node }) => node);
  const inFlight = transitions.flatMap(({ sent }) => sent.map(({ number }) => number));
  const history = internHistory(context, newHistory(requests));
  const violations = [
    ...transitions.flatMap((transition) => transition.violations),
    ...violationsAt(cache, nodes),
  ];
  const world = { nodes, inFlight: inFlight.sort(ascending), history, budget };
  return { world, violations, steps: [], isIdle: false };
}

const ascending = (left: number, right: number): number => left - right;

/**
 * Inserts a message ID in ascending order. Each step adds few messages, so this is faster than
 * sorting.
 */
function insert(inFlight: number[], frame: number): void {
  let at = inFlight.length;
  for (; at > 0 && (inFlight[at - 1] ?? 0) > frame; at--) inFlight[at] = inFlight[at - 1] ?? 0;
  inFlight[at] = frame;
}

/** A mutable copy of a cluster state, used while an event is applied. */
interface Draft {
  readonly context: ExplorerContext;
  readonly nodes: number[];
  inFlight: number[];
  history: History;
  budget: Budget;
  readonly violations: ExplorerViolation[];
  readonly steps: { readonly to: ReplicaId; readonly notes: readonly Effect[] }[];
  isIdle: boolean;
}

const kindOf = ({ stimulus }: NodeEvent) =>
  stimulus.kind === 'message' ? stimulus.message.kind : null;

/** Pre-vote messages are delivered immediately, because a pre-vote decides nothing. */
function isDeliveredImmediately(frame: NodeEvent, cause: NodeEvent): boolean {
  const kind = kindOf(frame);
  if (kindOf(cause) === 'canvass') return kind === 'support' || kind === 'nack';
  return kind === 'canvass';
}

/** Returns whether a reply only directs the client to retry later or on another replica. */
const isRetryReply = ({ kind }: ClientReply): boolean =>
  kind === 'redirect' || kind === 'busy' || kind === 'unchanged';

function hasNoEffect(transition: Transition, node: number): boolean {
  const { sent, violations, replies } = transition;
  return (
    transition.node === node && sent.length + violations.length === 0 && replies.every(isRetryReply)
  );
}

function applyNodeEvent(draft: Draft, event: NodeEvent): void {
  const { context, nodes } = draft;
  const before = nodes[event.to];
  assert(before !== undefined, 'every replica must have a node state');
  const transition = getTransition(context.cache, before, event);
  if (!hasNoEffect(transition, before)) draft.isIdle = false;
  nodes[event.to] = transition.node;
  for (const violation of transition.violations) draft.violations.push(violation);
  draft.steps.push({ to: event.to, notes: transition.notes });
  for (const reply of transition.replies) {
    draft.history = recordReply(draft.history, reply, context.implementation.sessionRules);
  }
  for (const frame of transition.sent) {
    if (isDeliveredImmediately(frame, event)) applyNodeEvent(draft, frame);
    else insert(draft.inFlight, frame.number);
  }
}

function spendElection({ elections, ...rest }: Budget, replica: ReplicaId): Budget {
  return { ...rest, elections: elections.map((count, id) => (id === replica ? count - 1 : count)) };
}

function spendCrash(budget: Budget, loss: DiskLoss): Budget {
  if (loss === 'nothing') return { ...budget, crashes: budget.crashes - 1 };
  if (loss === 'everything') return { ...budget, wipes: budget.wipes - 1 };
  return { ...budget, corruptions: budget.corruptions - 1 };
}

function deliver(draft: Draft, frame: number, again: boolean): void {
  const { cache } = draft.context;
  if (again) draft.budget = { ...draft.budget, duplicates: draft.budget.duplicates - 1 };
  else draft.inFlight.splice(draft.inFlight.indexOf(frame), 1);
  applyNodeEvent(draft, nodeEventAt(cache, frame));
}

function deliverRequest(draft: Draft, request: number, replica: ReplicaId): void {
  const { configuration, cache } = draft.context;
  draft.history = recordRequest(draft.history, request);
  const stimulus = (): Stimulus => ({
    kind: 'client',
    message: buildClientMessage(configuration.requests, request),
  });
  applyNodeEvent(draft, internNamedEvent(cache, replica, `wish ${String(request)}`, stimulus));
}

function fireLocalEvent(
  draft: Draft,
  to: ReplicaId,
  kind: 'election' | 'heartbeat' | 'sync' | 'tick',
) {
  applyNodeEvent(
    draft,
    internNamedEvent(draft.context.cache, to, kind, () => ({ kind })),
  );
}

function crash(draft: Draft, to: ReplicaId, loss: DiskLoss): void {
  draft.budget = spendCrash(draft.budget, loss);
  const name = typeof loss === 'string' ? loss : String(loss.slot);
  applyNodeEvent(
    draft,
    internNamedEvent(draft.context.cache, to, `lose ${name}`, () => ({ kind: 'crash', loss })),
  );
}

function dispatchEvent(draft: Draft, event: Event): void {
  const { context, budget } = draft;
  const { cache, implementation } = context;
  switch (event.kind) {
    case 'deliver':
      deliver(draft, event.frame, event.again);
      return;
    case 'lose':
      draft.inFlight.splice(draft.inFlight.indexOf(event.frame), 1);
      return;
    case 'election':
      draft.budget = spendElection(budget, event.replica);
      fireLocalEvent(draft, event.replica, event.kind);
      return;
    case 'heartbeat':
      draft.budget = { ...budget, heartbeats: budget.heartbeats - 1 };
      fireLocalEvent(draft, event.replica, event.kind);
      return;
    case 'sync':
      fireLocalEvent(draft, event.replica, event.kind);
      return;
    case 'crash':
      crash(draft, event.replica, event.loss);
      return;
    case 'tick':
      draft.budget = { ...budget, ticks: budget.ticks - 1 };
      for (const to of cache.config.replicas) fireLocalEvent(draft, to, event.kind);
      return;
    case 'ask':
      deliverRequest(draft, event.request, event.replica);
      return;
    case 'silence':
      draft.budget = { ...budget, timeouts: budget.timeouts - 1 };
      draft.history = recordTimeout(
        context.configuration.requests,
        draft.history,
        event.request,
        implementation.sessionRules,
      );
  }
}

/** Applies an event and returns the new cluster state with any violations. */
export function applyEvent(context: ExplorerContext, world: World, event: Event): Outcome {
  const { cache } = context;
  const draft: Draft = {
    context,
    nodes: world.nodes.slice(),
    inFlight: world.inFlight.slice(),
    history: historyAt(context, world),
    budget: world.budget,
    violations: [],
    steps: [],
    isIdle: true,
  };
  const before = draft.history;
  dispatchEvent(draft, event);
  const { nodes, inFlight, budget, violations, steps, isIdle } = draft;
  const history = draft.history === before ? world.history : internHistory(context, draft.history);
  if (history !== world.history) violations.push(...checkedHistoryAt(context, history).violations);
  if (!isIdle) for (const violation of violationsAt(cache, nodes)) violations.push(violation);
  return { world: { nodes, inFlight, history, budget }, violations, steps, isIdle };
}

function deliveryEvents({ inFlight, budget }: World): Event[] {
  const events: Event[] = [];
  for (const frame of new Set(inFlight)) {
    events.push({ kind: 'deliver', frame, again: false });
    if (budget.duplicates > 0) events.push({ kind: 'deliver', frame, again: true });
  }
  return events;
}

function crashEvents(
  context: ExplorerContext,
  { nodes, budget }: World,
  replica: ReplicaId,
): Event[] {
  const events: Event[] = [];
  if (budget.crashes > 0) events.push({ kind: 'crash', replica, loss: 'nothing' });
  if (budget.wipes > 0) events.push({ kind: 'crash', replica, loss: 'everything' });
  if (budget.corruptions === 0) return events;
  const node = nodeAt(context.cache, nodes[replica] ?? 0);
  for (const slot of corruptibleSlots(node))
    events.push({ kind: 'crash', replica, loss: { slot } });
  return events;
}

function replicaEvents(context: ExplorerContext, world: World, replica: ReplicaId): Event[] {
  const { nodes, budget } = world;
  const node = nodeAt(context.cache, nodes[replica] ?? 0);
  const isLeader = node.replica.role.kind === 'leader';
  const events: Event[] = [];
  if ((budget.elections[replica] ?? 0) > 0 && !isLeader) events.push({ kind: 'election', replica });
  if (budget.heartbeats > 0 && isLeader) events.push({ kind: 'heartbeat', replica });
  if (node.queue.length > 0) events.push({ kind: 'sync', replica });
  return [...events, ...crashEvents(context, world, replica)];
}

/** Returns the indexes of the client requests that can be delivered in this state. */
export function deliverableRequests(context: ExplorerContext, world: World): number[] {
  const { requests } = context.configuration;
  const history = historyAt(context, world);
  return [...requests.keys()].filter((index) => canDeliverRequest(requests, history, index));
}

function clientEvents(context: ExplorerContext, world: World): Event[] {
  const events: Event[] = [];
  const { requests } = context.configuration;
  for (const request of deliverableRequests(context, world)) {
    for (const replica of requests[request]?.at ?? context.cache.config.replicas) {
      events.push({ kind: 'ask', request, replica });
    }
  }
  if (world.budget.timeouts === 0) return events;
  historyAt(context, world).forEach(({ state }, request) => {
    if (state === 'open') events.push({ kind: 'silence', request });
  });
  return events;
}

/** Returns all events that can occur next. Some of them may have no effect. */
export function enabledEvents(context: ExplorerContext, world: World): Event[] {
  const { replicas } = context.cache.config;
  const events = [...deliveryEvents(world), ...clientEvents(context, world)];
  for (const replica of replicas) events.push(...replicaEvents(context, world, replica));
  if (world.budget.ticks > 0) events.push({ kind: 'tick' });
  return events;
}

/**
 * Returns an exact key for a cluster state. States with the same key have the same possible
 * executions.
 */
export function worldKey({ nodes, inFlight, history, budget }: World): number[] {
  const {
    elections,
    heartbeats,
    crashes: crashCount,
    wipes,
    corruptions,
    duplicates,
    ticks,
    timeouts,
  } = budget;
  const key = [history, heartbeats, crashCount, wipes, corruptions, duplicates, ticks, timeouts];
  // The three lists can be concatenated without separators, because only `inFlight` varies in
  // length during an exploration.
  for (const count of elections) key.push(count);
  for (const id of nodes) key.push(id);
  for (const id of inFlight) key.push(id);
  return key;
}
