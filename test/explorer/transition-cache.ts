// Assigns IDs to node states and node events, and memoizes the transitions between states. A
// replica is stepped only once for each pair of state and event. A cluster state is therefore a
// short list of IDs, and most transitions cost one cache lookup.

import { assert } from '../../src/base/assert.ts';
import type { ReplicaId } from '../../src/kvpaxos/protocol/ids.ts';
import type { ClientReply } from '../../src/kvpaxos/protocol/message.ts';
import type { Effect } from '../../src/kvpaxos/replica/io.ts';
import type { ExplorerViolation, Observation } from './observations.ts';
import { checkClusterInvariants } from './observations.ts';
import type { StepResult, NodeState, Stimulus, NodeConfig } from './node.ts';
import { stepNode, serializeNode } from './node.ts';
import { canonicalText } from './plain-data.ts';

/** An event addressed to one node. Messages in flight are also represented as node events. */
export interface NodeEvent {
  readonly number: number;
  readonly to: ReplicaId;
  readonly stimulus: Stimulus;
}

/** The result of applying an event to a node state. */
export interface Transition {
  readonly node: number;
  /** The messages that the node sent. */
  readonly sent: readonly NodeEvent[];
  readonly replies: readonly ClientReply[];
  readonly violations: readonly ExplorerViolation[];
  readonly notes: readonly Effect[];
  /** True if the state is unchanged and the node produced no messages, replies or violations. */
  readonly isIdle: boolean;
}

interface CachedNode {
  readonly node: NodeState;
  /**
   * Identifies the set of effects that this node has recorded for the cluster-wide invariant
   * checks.
   */
  readonly observationsId: number;
  /** Memoized transitions from this state, by event ID. */
  readonly transitions: Map<number, Transition>;
}

/**
 * A trie that caches cluster-wide invariant violations. Level n is keyed by the ID of node n's set
 * of observations.
 */
interface ViolationTrie {
  readonly next: Map<number, ViolationTrie>;
  violations: readonly ExplorerViolation[] | null;
}

const newViolationTrie = (): ViolationTrie => ({ next: new Map(), violations: null });

export interface TransitionCache {
  readonly config: NodeConfig;
  readonly nodes: CachedNode[];
  readonly nodeIds: Map<string, number>;
  readonly events: NodeEvent[];
  readonly eventsByText: Map<string, NodeEvent>;
  /** Timer, crash and client events, keyed by replica and a short name. */
  readonly namedEvents: Map<string, NodeEvent>;
  /**
   * For each event ID, a bitmask of the replicas that the event can cause messages to be sent to.
   * Partial-order reduction fills it in lazily.
   */
  readonly reachMasks: (number | undefined)[];
  readonly observationIds: Map<string, number>;
  readonly violationTrie: ViolationTrie;
}

export function newTransitionCache(config: NodeConfig): TransitionCache {
  return {
    config,
    nodes: [],
    nodeIds: new Map(),
    events: [],
    eventsByText: new Map(),
    namedEvents: new Map(),
    reachMasks: [],
    observationIds: new Map(),
    violationTrie: newViolationTrie(),
  };
}

function internText(numbers: Map<string, number>, text: string): number {
  const existing = numbers.get(text);
  if (existing !== undefined) return existing;
  numbers.set(text, numbers.size);
  return numbers.size - 1;
}

/** Returns the ID of a node state, adding the state to the cache if it is new. */
export function internNode(cache: TransitionCache, node: NodeState): number {
  const number = internText(cache.nodeIds, serializeNode(cache.config, node));
  if (number === cache.nodes.length) {
    const observationsId = internText(
      cache.observationIds,
      [...node.observations.keys()].sort().join(),
    );
    cache.nodes.push({ node, observationsId, transitions: new Map() });
  }
  return number;
}

export function nodeAt(cache: TransitionCache, number: number): NodeState {
  return cachedNodeAt(cache, number).node;
}

function cachedNodeAt(cache: TransitionCache, number: number): CachedNode {
  const found = cache.nodes[number];
  assert(found !== undefined, 'unknown node state ID');
  return found;
}

export function internEvent(cache: TransitionCache, to: ReplicaId, stimulus: Stimulus): NodeEvent {
  const text = `${String(to)}${canonicalText(stimulus)}`;
  const cached = cache.eventsByText.get(text);
  if (cached !== undefined) return cached;
  const event = { number: cache.events.length, to, stimulus };
  cache.events.push(event);
  cache.reachMasks.push(undefined);
  cache.eventsByText.set(text, event);
  return event;
}

/** Like `internEvent`, but looks the event up by name to avoid serializing it again. */
export function internNamedEvent(
  cache: TransitionCache,
  to: ReplicaId,
  name: string,
  stimulus: () => Stimulus,
): NodeEvent {
  const key = `${String(to)} ${name}`;
  const cached = cache.namedEvents.get(key);
  if (cached !== undefined) return cached;
  const event = internEvent(cache, to, stimulus());
  cache.namedEvents.set(key, event);
  return event;
}

export function nodeEventAt(cache: TransitionCache, number: number): NodeEvent {
  const found = cache.events[number];
  assert(found !== undefined, 'unknown node event ID');
  return found;
}

/** Converts a step result to a transition by interning the new node state and the sent messages. */
export function internTransition(
  cache: TransitionCache,
  from: ReplicaId,
  result: StepResult,
  before?: number,
): Transition {
  const node = internNode(cache, result.node);
  const sent = result.sent.map(({ to, message }) =>
    internEvent(cache, to, { kind: 'message', from, message }),
  );
  const { replies, violations, notes } = result;
  const isSilent = sent.length + replies.length + violations.length === 0;
  return { node, sent, replies, violations, notes, isIdle: isSilent && node === before };
}

/** Returns the transition for an event in a node state, computing it on first use. */
export function getTransition(cache: TransitionCache, node: number, event: NodeEvent): Transition {
  const { transitions, node: before } = cachedNodeAt(cache, node);
  const cached = transitions.get(event.number);
  if (cached !== undefined) return cached;
  const result = stepNode(cache.config, before, event.stimulus);
  const transition = internTransition(cache, event.to, result, node);
  transitions.set(event.number, transition);
  return transition;
}

/** Returns the cluster-wide invariants that the combined observations of these nodes violate. */
export function violationsAt(
  cache: TransitionCache,
  nodes: readonly number[],
): readonly ExplorerViolation[] {
  let { violationTrie } = cache;
  for (const node of nodes) {
    const { observationsId } = cachedNodeAt(cache, node);
    let next = violationTrie.next.get(observationsId);
    if (next === undefined) violationTrie.next.set(observationsId, (next = newViolationTrie()));
    violationTrie = next;
  }
  return (violationTrie.violations ??= checkClusterInvariants(
    nodes.map((node): ReadonlyMap<string, Observation> => nodeAt(cache, node).observations),
  ));
}
