// An explicit-state model checker for kvpaxos. It visits each reachable cluster state once,
// breadth-first, so the first violation is found by a shortest path.

import { assert } from '../../src/base/assert.ts';
import { serializeNode } from './node.ts';
import { nodeAt } from './transition-cache.ts';
import type { ExplorerViolation } from './observations.ts';
import { serializeHistory } from './history.ts';
import { ListInterner } from './list-interner.ts';
import { assertResponseTable, persistentSet, dropStaleResponses } from './reduce.ts';
import type { Implementation, Configuration, PrologueStep } from './types.ts';
import { canonicalText } from './plain-data.ts';
import type { Event, Outcome, ExplorerContext, World } from './world.ts';
import {
  applyEvent,
  enabledEvents,
  initialWorld,
  historyAt,
  worldKey,
  newExplorerContext,
} from './world.ts';

export interface ExploreOptions {
  /** The search stops after this many states. Default: `5_000_000`. */
  readonly statesMax: number;
  /** Whether to skip redundant interleavings with partial-order reduction. Default: `true`. */
  readonly isReduced: boolean;
  /**
   * Whether to stop at the first violation instead of collecting all violations. Default: `true`.
   */
  readonly stopsAtViolation: boolean;
  /** Whether to record the terminal states and every edge of the state graph. Default: `false`. */
  readonly recordsGraph: boolean;
}

export const DEFAULT_OPTIONS: ExploreOptions = {
  statesMax: 5_000_000,
  isReduced: true,
  stopsAtViolation: true,
  recordsGraph: false,
};

export interface Finding {
  readonly violation: ExplorerViolation;
  /** The events that lead to the violation, including those of the fixed setup steps. */
  readonly path: readonly Event[];
}

export interface ExploreResult {
  readonly context: ExplorerContext;
  /** The number of distinct states, including the initial state. */
  readonly states: number;
  /** The number of transitions taken, including those to states already visited. */
  readonly transitions: number;
  /** The greatest distance of any state from the initial state, in events. */
  readonly depth: number;
  /** The number of states in which no further event is possible. */
  readonly ends: number;
  /** Whether the search visited every reachable state. */
  readonly isComplete: boolean;
  readonly finding: Finding | null;
  /** The IDs of all violations found in any state. */
  readonly violations: ReadonlySet<string>;
  /**
   * The serialized terminal states. Like `edges`, this is filled in only if `recordsGraph` is set.
   */
  readonly terminalStates: ReadonlySet<string>;
  readonly edges: readonly (readonly [from: number, to: number])[];
}

interface Search {
  readonly context: ExplorerContext;
  readonly options: ExploreOptions;
  readonly numbers: ListInterner;
  /**
   * For each state ID, the state from which it was first reached. `events` holds the event that led
   * there.
   */
  readonly parents: number[];
  readonly events: (Event | null)[];
  readonly prologue: readonly Event[];
  readonly violations: Set<string>;
  readonly terminalStates: Set<string>;
  readonly edges: (readonly [number, number])[];
  transitions: number;
  depth: number;
  ends: number;
  finding: Finding | null;
}

/** Limits the events during setup, in case the replicas never stop sending messages. */
const PROLOGUE_EVENTS_MAX = 10_000;

function nextPrologueEvent(
  world: World,
  step: PrologueStep,
  context: ExplorerContext,
): Event | null {
  if (step.kind !== 'settle') return step;
  const { events } = context.cache;
  const isLate = (frame: number): boolean => {
    const stimulus = events[frame]?.stimulus;
    return stimulus?.kind === 'message' && step.late?.includes(stimulus.message.kind) === true;
  };
  const frame = world.inFlight.find((candidate) => !isLate(candidate));
  if (frame === undefined) return null;
  const to = events[frame]?.to;
  const isLost = to !== undefined && step.without.includes(to);
  return isLost ? { kind: 'lose', frame } : { kind: 'deliver', frame, again: false };
}

interface Prologue {
  readonly world: World;
  readonly events: readonly Event[];
  readonly violations: readonly ExplorerViolation[];
}

/**
 * Runs the fixed setup steps that precede the exploration. These steps do not count toward the
 * limits on elections and faults.
 */
function runPrologue(context: ExplorerContext): Prologue {
  const first = initialWorld(context);
  let { world } = first;
  const violations = [...first.violations];
  const events: Event[] = [];
  const { budget } = context.configuration;
  for (const step of context.configuration.prologue) {
    for (let isDone = false; !isDone; isDone = step.kind !== 'settle') {
      const event = nextPrologueEvent(world, step, context);
      if (event === null) break;
      events.push(event);
      assert(
        events.length < PROLOGUE_EVENTS_MAX,
        'the prologue exceeded its event limit without settling',
      );
      const outcome = applyEvent(context, { ...world, budget }, event);
      world = outcome.world;
      violations.push(...outcome.violations);
      if (violations.length > 0) return { world, events, violations };
    }
  }
  return { world: { ...world, budget }, events, violations };
}

function pathTo(search: Search, number: number): Event[] {
  const path: Event[] = [];
  for (let at = number; at >= 0; at = search.parents[at] ?? -1) {
    const event = search.events[at] ?? null;
    if (event !== null) path.push(event);
  }
  return [...search.prologue, ...path.reverse()];
}

function recordViolations(
  search: Search,
  violations: readonly ExplorerViolation[],
  path: () => Event[],
): void {
  for (const { id } of violations) search.violations.add(id);
  const [first] = violations;
  if (first !== undefined) search.finding ??= { violation: first, path: path() };
}

/** Returns the ID of a cluster state and whether this is its first visit. */
function visit(search: Search, world: World, parent: number, event: Event | null) {
  const { size } = search.numbers;
  const number = search.numbers.intern(worldKey(world));
  if (number < size) return { number, isNew: false };
  search.parents.push(parent);
  search.events.push(event);
  return { number, isNew: true };
}

function serializeTerminalState({ cache, ...context }: ExplorerContext, world: World): string {
  const nodes = world.nodes.map((node) => serializeNode(cache.config, nodeAt(cache, node)));
  return canonicalText([nodes, serializeHistory(historyAt({ cache, ...context }, world))]);
}

interface VisitedState {
  readonly number: number;
  readonly world: World;
}

function isIdle(event: Event, outcome: Outcome): boolean {
  return outcome.isIdle && event.kind === 'ask';
}

function expand(search: Search, { number, world }: VisitedState): VisitedState[] {
  const { context, options } = search;
  const all = enabledEvents(context, world);
  const events = options.isReduced ? persistentSet(context, world, all) : all;
  const successors: VisitedState[] = [];
  let isTerminal = true;
  for (const event of events) {
    const outcome = applyEvent(context, world, event);
    if (isIdle(event, outcome)) continue;
    isTerminal = false;
    search.transitions++;
    recordViolations(search, outcome.violations, () => [...pathTo(search, number), event]);
    const next = options.isReduced ? dropStaleResponses(context, outcome.world) : outcome.world;
    const entry = visit(search, next, number, event);
    if (options.recordsGraph) search.edges.push([number, entry.number]);
    if (entry.isNew) successors.push({ number: entry.number, world: next });
  }
  if (isTerminal) {
    search.ends++;
    if (options.recordsGraph) search.terminalStates.add(serializeTerminalState(context, world));
  }
  return successors;
}

function shouldStop({ options, finding, numbers }: Search): boolean {
  return (options.stopsAtViolation && finding !== null) || numbers.size >= options.statesMax;
}

/**
 * Explores level by level. Returns true if all states were visited, or false if the search stopped
 * early.
 */
function run(search: Search, first: World): boolean {
  let level: VisitedState[] = [{ number: visit(search, first, -1, null).number, world: first }];
  while (level.length > 0) {
    const next: VisitedState[] = [];
    for (const state of level) {
      if (shouldStop(search)) return false;
      for (const successor of expand(search, state)) next.push(successor);
    }
    if (next.length > 0) search.depth++;
    level = next;
  }
  return true;
}

/** Explores every execution of an implementation that the configuration allows. */
export function explore(
  configuration: Configuration,
  implementation: Implementation,
  options: Partial<ExploreOptions> = {},
): ExploreResult {
  const context = newExplorerContext(configuration, implementation);
  const prologue = runPrologue(context);
  const search: Search = {
    context,
    options: { ...DEFAULT_OPTIONS, ...options },
    numbers: new ListInterner(),
    parents: [],
    events: [],
    prologue: prologue.events,
    violations: new Set(),
    terminalStates: new Set(),
    edges: [],
    transitions: 0,
    depth: 0,
    ends: 0,
    finding: null,
  };
  recordViolations(search, prologue.violations, () => [...prologue.events]);
  const isComplete = run(search, prologue.world);
  if (search.options.isReduced) assertResponseTable(context);
  const { transitions, depth, ends, finding, violations, terminalStates, edges } = search;
  const states = search.numbers.size;
  return {
    context,
    states,
    transitions,
    depth,
    ends,
    isComplete,
    finding,
    violations,
    terminalStates,
    edges,
  };
}
