/**
 * Specialized linearizability search for stacks whose values are not unique.
 *
 * While a value is on the stack, no operation can observe the values below it. The period from its
 * push to its pop, called a scope, is therefore explored once for all possible contents below. A
 * scope is identified by the value and the state right after the push. A search node is a scope
 * together with a state in which the value is on top. When a pop exits a scope, every node that
 * entered the scope resumes from there. A state records which completed operations are linearized,
 * and how many pending operations were used within the scope. With few clients, there are few
 * states at any time.
 *
 * A pending push is linearized only immediately before a completed pop of its value, when a
 * different value is on top. A pending pop is linearized immediately before the next pop of the
 * contents that it uncovers. Among nodes with the same scope and completed operations, a node that
 * has used no more pending operations than another dominates it, because it permits all the same
 * continuations.
 *
 * Equivalent operations are interchangeable, so they are linearized in return order. A pop that
 * found the stack empty changes nothing, so it is linearized as soon as the stack is empty.
 *
 * With pending operations, nodes are expanded in order of their number of completed operations, so
 * that dominating nodes come first. An interleaved optimistic search looks for an order in which
 * each pending operation takes effect soon after its call or never.
 *
 * Sources: the grammar of Lee & Mathur, "Fixed parameter tractable linearizability monitoring"
 * (2026), the section on stacks, parsed left to right as in Reps, Horwitz & Sagiv, "Precise
 * interprocedural dataflow analysis via graph reachability" (1995). The handling of pending
 * operations is original to this project.
 */

import { at, ensureCapacity } from '../base/ints.ts';
import type { Exploration } from '../monitors/monitor.ts';
import { isInMask, advanceFrontier } from './frontier.ts';
import { prependEntry, forEachEntry } from './lists.ts';
import { withOptimisticSearch } from './optimistic-search.ts';
import {
  PREVIOUS,
  SCOPE_START,
  estimateSearchBytes,
  INNER,
  MUST_POP,
  newStackSearch,
  NONE,
  EMPTY_STACK,
  internPair,
  internTriple,
  PENDING,
  POP,
  POP_GROUP,
  PUSH,
  STEP_SIZE,
  USAGE,
  ANY_VALUE,
} from './stack-state.ts';
import type { StackPart, StackSearch, BoundedStackPart } from './stack-state.ts';
import { usageDominates, combineUsages, TOO_MANY, UNUSED, addUsage } from './stack-usage.ts';
import { internTuple } from './tuples.ts';

/** The outermost scope, which represents the empty stack. */
const OUTERMOST = 0;

export function exploreStack(part: StackPart): Exploration | undefined {
  const exact = searchStack(part);
  const hasPending = part.returns.length < part.calls.length;
  return exact !== undefined && hasPending ? withOptimisticSearch(part, searchStack, exact) : exact;
}

/** Creates the stack search without the interleaved optimistic search. */
export function searchStack(part: StackPart | BoundedStackPart): Exploration | undefined {
  const search = newStackSearch(part);
  if (search === undefined) return undefined;
  const first = internTuple(search.states, search.state, 0);
  internPair(search, search.scopes, first, EMPTY_STACK);
  addNode(search, OUTERMOST, first, NONE, NONE, SCOPE_START, NONE);
  return {
    entered: () => search.nodes.count,
    run: (maxStates) => run(search, maxStates),
    furthest: () => countPassedReturns(search),
    order: () => orderOf(search),
    bytes: (extraStates) => estimateSearchBytes(search, extraStates),
  };
}

function run(search: StackSearch, maxStates: number): 'linearizable' | 'violation' | 'paused' {
  while (search.goalNode === NONE) {
    if (search.nodes.count >= maxStates) return 'paused';
    if (search.waitingCount === 0) return 'violation';
    const node = takeNextNode(search);
    if (search.usages.groups.length === 0 || !isDominated(search, node)) expand(search, node);
  }
  return 'linearizable';
}

/** Removes and returns the next node from the work lists. */
function takeNextNode(search: StackSearch): number {
  // Without pending operations, it is best to expand the node that has made the most progress.
  const direction = search.usages.groups.length > 0 ? 1 : -1;
  while (at(search.firstWaiting, search.level) === 0) search.level += direction;
  const node = at(search.firstWaiting, search.level) - 1;
  search.firstWaiting[search.level] = at(search.nextWaiting, node);
  search.waitingCount--;
  return node;
}

/**
 * Returns the search's best progress: how many consecutive operations, in return order, it has
 * linearized. Pending operations that were given an artificial return time do not count.
 */
function countPassedReturns({ frontier, furthest, isOptional }: StackSearch): number {
  return (
    furthest - isOptional.subarray(0, Math.min(furthest, frontier.count)).filter(Boolean).length
  );
}

/**
 * Queues the node (scope, state) for expansion, unless it already exists or another node dominates
 * it.
 */
function addNode(
  search: StackSearch,
  scope: number,
  state: number,
  before: number,
  push: number,
  inner: number,
  pop: number,
): void {
  const { nodes, states, frontier, usages } = search;
  const previousCount = nodes.count;
  const node = internPair(search, nodes, scope, state);
  if (node < previousCount) return;
  search.nextWaiting = ensureCapacity(search.nextWaiting, node + 1);
  search.steps = ensureCapacity(search.steps, STEP_SIZE * (node + 1));
  if (usages.groups.length > 0) {
    addToBucket(search, node);
    if (isDominated(search, node)) return;
  }
  const offset = state * states.width;
  const level = at(states.data, offset) + countBits(at(states.data, offset + 1));
  search.furthest = Math.max(search.furthest, at(states.data, offset));
  const { steps } = search;
  steps[STEP_SIZE * node + PREVIOUS] = before;
  steps[STEP_SIZE * node + PUSH] = push;
  steps[STEP_SIZE * node + INNER] = inner;
  steps[STEP_SIZE * node + POP] = pop;
  search.nextWaiting[node] = at(search.firstWaiting, level);
  search.firstWaiting[level] = node + 1;
  search.waitingCount++;
  const pickLevel = usages.groups.length === 0 ? Math.max : Math.min;
  search.level = pickLevel(search.level, level);
  const isUsageVerified = scope === OUTERMOST || usages.groups.length === 0;
  if (level === frontier.count && isUsageVerified) search.goalNode = node;
}

/**
 * Adds a search node to the list of nodes that differ from it only in the pending operations used.
 */
function addToBucket(search: StackSearch, node: number): void {
  const { buckets, states, nodes } = search;
  const offset = at(nodes.data, 2 * node + 1) * states.width;
  const first = at(states.data, offset);
  const mask = at(states.data, offset + 1);
  const bucket = internTriple(search, buckets, at(nodes.data, 2 * node), first, mask);
  search.firstInBucket = ensureCapacity(search.firstInBucket, buckets.count);
  search.nextInBucket = ensureCapacity(search.nextInBucket, node + 1);
  search.bucketOf = ensureCapacity(search.bucketOf, node + 1);
  search.nextInBucket[node] = at(search.firstInBucket, bucket);
  search.firstInBucket[bucket] = node + 1;
  search.bucketOf[node] = bucket;
}

/**
 * Returns whether this search node is redundant, because an otherwise identical node has used no
 * more pending operations.
 */
function isDominated(search: StackSearch, node: number): boolean {
  const { states, nodes, usages, nextInBucket } = search;
  const { data, width } = states;
  const offset = at(nodes.data, 2 * node + 1) * width;
  let next = at(search.firstInBucket, at(search.bucketOf, node));
  for (; next > 0; next = at(nextInBucket, next - 1)) {
    const other = at(nodes.data, 2 * next - 1) * width;
    if (next - 1 === node || at(data, other + MUST_POP) > at(data, offset + MUST_POP)) continue;
    if (usageDominates(usages, at(data, other + USAGE), at(data, offset + USAGE))) return true;
  }
  return false;
}

function countBits(integer: number): number {
  let count = 0;
  for (let rest = integer; rest !== 0; rest &= rest - 1) count++;
  return count;
}

/**
 * Applies a push at `node`, which begins a scope (the lifetime of the value on the stack). If that
 * scope was explored before, the search continues from the pops already known to end it.
 */
function enterScope(
  search: StackSearch,
  node: number,
  push: number,
  state: number,
  value: number,
): void {
  const { scopes, scopeEntries, scopeExits, nodes, states } = search;
  const outer = at(nodes.data, 2 * node);
  const usage = at(states.data, state * states.width + USAGE);
  const start = usage === UNUSED ? state : stateWithUsage(search, state, UNUSED);
  const previousCount = scopes.count;
  const scope = internPair(search, scopes, start, value);
  const { count } = search.entryKeys;
  if (internTriple(search, search.entryKeys, scope, outer, usage) < count) return;
  prependEntry(scopeEntries, scope, node, push, 0);
  if (scope === previousCount) {
    addNode(search, scope, start, node, push, SCOPE_START, NONE);
    return;
  }
  forEachEntry(scopeExits, scope, (after, inner, pop) => {
    resumeOuterScope(search, node, push, after, inner, pop);
  });
}

/**
 * Records a pop of the top value at `node`, and continues the search from every node that pushed
 * that value.
 */
function exitScope(search: StackSearch, node: number, pop: number, state: number): void {
  const { scopeEntries, scopeExits, exitKeys, nodes } = search;
  const scope = at(nodes.data, 2 * node);
  const { count } = exitKeys;
  if (internPair(search, exitKeys, scope, state) < count) return;
  prependEntry(scopeExits, scope, state, node, pop);
  forEachEntry(scopeEntries, scope, (before, push) => {
    resumeOuterScope(search, before, push, state, node, pop);
  });
}

/**
 * Continues the search with the previous top value after another value was pushed at node `before`
 * and then popped, leading to state `after`.
 */
function resumeOuterScope(
  search: StackSearch,
  before: number,
  push: number,
  after: number,
  inner: number,
  pop: number,
): void {
  const { nodes, states, usages } = search;
  const scope = at(nodes.data, 2 * before);
  if (usages.groups.length === 0) {
    addNode(search, scope, after, before, push, inner, pop);
    return;
  }
  const outerUsage = at(states.data, at(nodes.data, 2 * before + 1) * states.width + USAGE);
  const innerUsage = at(states.data, after * states.width + USAGE);
  const usage =
    innerUsage === UNUSED
      ? outerUsage
      : combineUsages(usages, outerUsage, innerUsage, scopeStartRank(search, scope));
  if (usage === TOO_MANY) return;
  const state = usage === innerUsage ? after : stateWithUsage(search, after, usage);
  addNode(search, scope, state, before, push, inner, pop);
}

/** Returns the event index of the first return after the push that began `scope`. */
function scopeStartRank({ frontier, states, scopes }: StackSearch, scope: number): number {
  return at(frontier.returns, at(states.data, at(scopes.data, 2 * scope) * states.width));
}

/** Adds all successors of a node. The successor added last is expanded first. */
function expand(search: StackSearch, node: number): void {
  const { frontier, isPush, isOptional, values, states, scopes, nodes, usages } = search;
  const scope = at(nodes.data, 2 * node);
  const offset = at(nodes.data, 2 * node + 1) * states.width;
  const top = at(scopes.data, 2 * scope + 1);
  const first = at(states.data, offset);
  if (first === frontier.count) {
    // All completed operations are linearized. Pending operations are counted separately for each
    // stack level, so unwind the stack to verify that their total is feasible.
    exitScope(search, node, NONE, at(nodes.data, 2 * node + 1));
    return;
  }
  const next = candidatePositions(search, first, at(states.data, offset + 1));
  const emptyPop =
    top === EMPTY_STACK ? next.find((position) => at(values, position) === EMPTY_STACK) : undefined;
  if (emptyPop !== undefined) {
    addNode(
      search,
      scope,
      stateAfter(search, offset, emptyPop),
      node,
      NONE,
      NONE,
      at(frontier.ids, emptyPop),
    );
    return;
  }
  const mustPop = at(states.data, offset + MUST_POP) === 1;
  const usage = at(states.data, offset + USAGE);
  if (top !== EMPTY_STACK && usages.groups.length > 0) {
    const until = at(frontier.returns, first);
    const nextUsage = addUsage(usages, usage, POP_GROUP, scopeStartRank(search, scope), until);
    if (nextUsage !== TOO_MANY) {
      copyState(search, offset);
      search.state[MUST_POP] = 1;
      search.state[USAGE] = nextUsage;
      exitScope(search, node, PENDING - POP_GROUP, internTuple(states, search.state, 0));
    }
  }
  if (!mustPop) for (const position of next) popPendingPush(search, node, offset, position, top);
  for (const position of next) {
    const value = at(values, position);
    const isPushed = isPush[position] === 1;
    if (isPushed ? mustPop : value !== top && (value !== ANY_VALUE || top === EMPTY_STACK))
      continue;
    const id = at(frontier.ids, position);
    const state = stateAfter(search, offset, position);
    if (isPushed) enterScope(search, node, id, state, value);
    else exitScope(search, node, id, state);
  }
  // This pending operation has reached its artificial return time. It may never have taken effect,
  // so also try omitting it.
  if (isOptional[first] === 1) {
    addNode(search, scope, stateAfter(search, offset, first), node, NONE, NONE, NONE);
  }
}

function copyState({ state, states }: StackSearch, offset: number): void {
  for (let i = 0; i < state.length; i++) state[i] = at(states.data, offset + i);
}

/** Returns the state that results from linearizing the completed operation at `position`. */
function stateAfter(search: StackSearch, offset: number, position: number): number {
  copyState(search, offset);
  advanceFrontier(search.frontier, search.state, 0, position);
  search.state[MUST_POP] = 0;
  return internTuple(search.states, search.state, 0);
}

/**
 * Returns a state with the same completed operations as `state` but a different usage of pending
 * operations.
 */
function stateWithUsage(search: StackSearch, state: number, usage: number): number {
  copyState(search, state * search.states.width);
  search.state[USAGE] = usage;
  return internTuple(search.states, search.state, 0);
}

/**
 * Tries to linearize the completed pop at `position` immediately after a pending push of its value.
 */
function popPendingPush(
  search: StackSearch,
  node: number,
  offset: number,
  position: number,
  top: number,
): void {
  const { frontier, isPush, values, states, nodes, usages } = search;
  const value = at(values, position);
  const group = search.groupByValue.get(value);
  if (isPush[position] === 1 || value === top || group === undefined) return;
  const scope = at(nodes.data, 2 * node);
  const until = at(frontier.returns, at(states.data, offset));
  const before = at(states.data, offset + USAGE);
  const usage = addUsage(usages, before, group, scopeStartRank(search, scope), until);
  if (usage === TOO_MANY) return;
  copyState(search, offset);
  advanceFrontier(frontier, search.state, 0, position);
  search.state[USAGE] = usage;
  const state = internTuple(states, search.state, 0);
  addNode(search, scope, state, node, PENDING - group, NONE, at(frontier.ids, position));
}

/**
 * Returns the positions that may be linearized next, in reverse return order. Among equivalent
 * operations, only the first to return is included.
 */
function candidatePositions(search: StackSearch, first: number, mask: number): number[] {
  const { frontier } = search;
  const found: number[] = [];
  for (let i = at(frontier.openFrom, first); i < at(frontier.openFrom, first + 1); i++) {
    const position = at(frontier.open, i);
    if (isInMask(frontier, mask, position)) continue;
    if (!hasEquivalent(search, found, position)) found.push(position);
  }
  return found.reverse();
}

function hasEquivalent(
  { isPush, isOptional, values }: StackSearch,
  found: readonly number[],
  position: number,
): boolean {
  for (const other of found) {
    if (at(values, other) !== at(values, position) || isPush[other] !== isPush[position]) continue;
    if (isOptional[other] === isOptional[position]) return true;
  }
  return false;
}

/**
 * Reconstructs the linearization, as operation IDs, by following back pointers from the goal node.
 */
function orderOf({ goalNode, steps, usages }: StackSearch): Int32Array {
  const order: number[] = [];
  /**
   * Nodes and operations still to visit. A node of a nested scope is traced back only to the start
   * of that scope.
   */
  const todo: { readonly node: number; readonly isInner: boolean; readonly id: number }[] = [];
  todo.push({ node: goalNode, isInner: false, id: NONE });
  for (let next = todo.pop(); next !== undefined; next = todo.pop()) {
    const { node, isInner, id } = next;
    if (id !== NONE) order.push(id);
    if (node === NONE) continue;
    const step = STEP_SIZE * node;
    const inner = at(steps, step + INNER);
    if (inner === SCOPE_START && isInner) continue;
    todo.push({ node: at(steps, step + PREVIOUS), isInner, id: NONE });
    todo.push({ node: NONE, isInner, id: at(steps, step + PUSH) });
    if (inner >= 0) todo.push({ node: inner, isInner: true, id: NONE });
    todo.push({ node: NONE, isInner, id: at(steps, step + POP) });
  }
  const usage = usages.groups.map(() => 0);
  return Int32Array.from(order.reverse(), (id) => {
    if (id > PENDING) return id;
    const group = PENDING - id;
    const nth = usage[group] ?? 0;
    usage[group] = nth + 1;
    return usages.groups[group]?.ids[nth] ?? NONE;
  });
}
