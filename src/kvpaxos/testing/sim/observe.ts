// Replays a scenario for a report and captures the state of every replica and client after each
// step. The replay is identical to the simulator's run, so ordinary runs avoid the cost of
// capturing state.

import { describeSession } from '../../client/describe.ts';
import { describeDisk, describeReplica } from '../../replica/describe.ts';
import { leaseEndMs } from '../../replica/reads.ts';
import type { Replica } from '../../replica/replica.ts';
import type { Scenario } from '../../../lab/scenario/scenario.ts';
import { readBack, unsyncedWrites } from '../../storage/simulated.ts';
import { isPossibleDataLoss } from '../../storage/finding.ts';
import type { ProtocolRules } from '../protocol-rules.ts';
import type { TraceEntry } from '../../../lab/run/outcome.ts';
import type {
  ObservedLease,
  ObservedReplica,
  RuleDifference,
  ObservedSession,
  ObservedRun,
  ObservedStep,
} from '../observed-run.ts';
import type { Client } from '../world/client.ts';
import { timerKey } from '../world/client.ts';
import type { ScheduledAction, ActionResult } from '../world/action.ts';
import { nextAction } from '../world/scheduler.ts';
import type { Node } from '../world/node.ts';
import { clockOf, isDown } from '../world/node.ts';
import { applyResult } from '../world/apply-result.ts';
import type { World } from '../world/world.ts';
import { outcomeOf } from '../world/outcome.ts';
import { newWorld } from '../world/world.ts';
import { withRuleComparison } from './compare-rules.ts';
import type { Actors } from './simulate.ts';
import { actorPlan, newActors, performAction } from './simulate.ts';

function statusOf(node: Node): ObservedReplica['status'] {
  if (isDown(node)) return 'down';
  if (!node.started) return 'not started';
  return node.pauses > 0 ? 'stands still' : 'runs';
}

/** The pending timers, by replica and by session. */
interface Timers {
  readonly replicas: ObservedReplica['timers'][number][][];
  readonly sessions: Map<number, ObservedSession['timers'][number][]>;
}

function timersOf({ heap, nodes, clients }: World): Timers {
  const replicas: Timers['replicas'] = nodes.map(() => []);
  const sessions: Timers['sessions'] = new Map(clients.map(({ session }) => [session, []]));
  for (const { atMs, event } of heap) {
    if (event.kind === 'replica-timer') {
      const { replica, timer, setting } = event;
      if (nodes[replica]?.timers[timer] === setting) replicas[replica]?.push({ timer, atMs });
    } else if (event.kind === 'client-timer') {
      const { client, session, timer, request, setting } = event;
      if (clients[client]?.timers.get(timerKey(timer, request)) === setting)
        sessions.get(session)?.push({ timer, request, atMs });
    }
  }
  for (const timers of replicas) timers.sort((left, right) => (left.timer < right.timer ? -1 : 1));
  return { replicas, sessions };
}

/** Computes a replica's lease expiry under both the tested rules and the reference rules. */
function leaseOf(
  replica: Replica,
  clockMs: number,
  code: ProtocolRules,
  reference: ProtocolRules,
): ObservedLease | null {
  const untilMs = leaseEndMs(replica, clockMs, code.rules);
  const otherUntilMs = leaseEndMs(replica, clockMs, reference.rules);
  return untilMs === null || otherUntilMs === null ? null : { untilMs, otherUntilMs };
}

/** The moment after an action. Only the memory of its actor differs from `previous`. */
interface Moment {
  readonly world: World;
  readonly actors: Actors;
  readonly action: ScheduledAction;
  readonly timers: Timers;
  readonly previous: ActorStates;
}

function observeReplica(
  { world, actors, action, timers, previous }: Moment,
  node: Node,
  code: ProtocolRules,
  reference: ProtocolRules,
): ObservedReplica {
  const isIdle = action.kind === 'client' || action.replica !== node.id;
  const kept = isIdle ? previous.seen[node.id]?.state : null;
  const replica = actors.replicas[node.id];
  const { records, findings, snapshots, compactedTo } = readBack(node.disk);
  const snapshot = snapshots[0]?.snapshot ?? null;
  const isDoubtful = findings.some(isPossibleDataLoss);
  const clockMs = clockOf(node, world.nowMs);
  return {
    replica: node.id,
    status: statusOf(node),
    state: replica === undefined ? null : (kept ?? describeReplica(replica)),
    disk: describeDisk({ records, snapshot, compactedTo, isDoubtful }),
    isDoubtful,
    unsynced: unsyncedWrites(node.disk).map(({ ticket, write }) => ({ ticket, write })),
    timers: timers.replicas[node.id] ?? [],
    clockMs,
    clockPerMille: node.clockPerMille,
    relies: replica === undefined ? null : leaseOf(replica, clockMs, code, reference),
  };
}

function observeClient(
  { actors, action, timers, previous }: Moment,
  { index, session: name }: Client,
): ObservedSession {
  const session = actors.sessions.get(name) ?? actors.libraries.get(name)?.core.session;
  const isIdle = action.kind !== 'client' || action.client !== index;
  const kept = isIdle ? previous.clients[index]?.state : null;
  return {
    client: index,
    session: name,
    state: session === undefined ? null : (kept ?? describeSession(session)),
    timers:
      timers.sessions.get(name)?.filter(({ request }) => session?.inFlight.has(request)) ?? [],
  };
}

/**
 * Builds a trace entry for a step that threw. Such a step ends the run before it is added to the
 * trace.
 */
function thrownEntry(world: World, action: ScheduledAction): TraceEntry | null {
  if (action.kind !== 'replica') return null;
  const { step, replica, input, frame } = action;
  const entry = { kind: 'replica', step, atMs: world.nowMs, replica, input } as const;
  return { ...entry, frame: frame?.frame ?? null, effects: [], sent: [] };
}

type ActorStates = Pick<ObservedStep, 'seen' | 'clients'>;
type StepDetails = Omit<ObservedStep, 'entry'>;

const withStates = (step: ObservedStep, states: ActorStates): ObservedStep => ({
  ...step,
  ...states,
});

const NO_DETAILS: StepDetails = { thrown: null, seen: [], clients: [], rules: [] };

/**
 * Runs a scenario and yields each step with the resulting state. Each step also lists the rules
 * whose results differ from those of `reference` for the same arguments. Capturing the states
 * scans the event queue at every step; `omitsStates` avoids that cost.
 */
export function* observeRun(
  scenario: Scenario,
  code: ProtocolRules,
  reference: ProtocolRules,
  { omitsStates = false } = {},
): ObservedRun {
  /**
   * The rule calls whose results differed from `reference`, keyed by the index of the trace entry
   * (a step or the start of a fault) that they belong to.
   */
  const differences = new Map<number, RuleDifference[]>();
  const instrumentedCode = withRuleComparison(code, reference, (difference) => {
    const entryIndex = world.entries?.length ?? 0;
    const rules = differences.get(entryIndex) ?? [];
    if (!rules.some(({ rule }) => rule === difference.rule))
      differences.set(entryIndex, [...rules, difference]);
  });
  const world: World = newWorld(scenario, { trace: true }, { ...code, ...instrumentedCode });
  const actors = newActors();
  const plan = actorPlan(scenario, instrumentedCode);
  /**
   * The latest step is yielded late so that it includes state changes without their own trace
   * entry, such as the exit of a halted replica.
   */
  let pendingStep: ObservedStep | null = null;
  let entriesRead = 0;
  let states: ActorStates = { seen: [], clients: [] };
  for (let action = nextAction(world); action !== null; action = nextAction(world)) {
    if (action.kind === 'digest') {
      applyResult(world, action, performAction(actors, plan, action));
      continue;
    }
    const result: ActionResult = performAction(actors, plan, action);
    applyResult(world, action, result);
    const entries = world.entries?.slice(entriesRead) ?? [];
    const first = entriesRead;
    entriesRead += entries.length;
    const thrown = result.kind === 'thrown' ? result.detail : null;
    const errorEntry = thrown === null ? null : thrownEntry(world, action);
    if (errorEntry !== null) entries.push(errorEntry);
    // Capture every replica, because disk activity and faults can change a replica that did not
    // take a step.
    if (!omitsStates) {
      const moment: Moment = { world, actors, action, timers: timersOf(world), previous: states };
      states = {
        seen: world.nodes.map((node) => observeReplica(moment, node, code, reference)),
        clients: world.clients.map((client) => observeClient(moment, client)),
      };
    }
    if (entries.length === 0 && pendingStep !== null) pendingStep = withStates(pendingStep, states);
    for (const [index, entry] of entries.entries()) {
      if (pendingStep !== null) yield pendingStep;
      const details = index === entries.length - 1 ? { thrown, ...states } : NO_DETAILS;
      pendingStep = { entry, ...details, rules: differences.get(first + index) ?? [] };
    }
  }
  // Yield the remaining entries, which belong to faults that end with the run.
  for (const entry of world.entries?.slice(entriesRead) ?? []) {
    if (pendingStep !== null) yield pendingStep;
    pendingStep = { entry, ...NO_DETAILS };
  }
  if (pendingStep !== null) yield pendingStep;
  return outcomeOf(world).traceHash ?? '';
}
