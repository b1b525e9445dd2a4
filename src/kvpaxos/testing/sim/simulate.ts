// The deterministic simulator. It performs each scheduled action as a synchronous function call in
// this thread and never waits for real time to pass.

import { asChecker } from '../../../lab/run/checker-errors.ts';
import { AssertionError, assert } from '../../../base/assert.ts';
import type { Session } from '../../client/session.ts';
import { newSession, stepSession } from '../../client/session.ts';
import { DEFAULT_SESSION_TIMING } from '../../client/timing.ts';
import type { Scenario } from '../../../lab/scenario/scenario.ts';
import type { Settings } from '../../protocol/settings.ts';
import { DEFAULT_SETTINGS, withFixedShape } from '../../protocol/settings.ts';
import { clientId, replicaId } from '../../protocol/ids.ts';
import type { Replica } from '../../replica/replica.ts';
import { Audit } from '../../replica/audit/audit.ts';
import { replicaDigest } from '../../replica/digest.ts';
import { startBatchedReadRound } from '../../replica/reads.ts';
import { evidenceOf } from '../../replica/evidence.ts';
import { newReplica } from '../../replica/replica.ts';
import { step } from '../../replica/step.ts';
import type { ProtocolRules } from '../protocol-rules.ts';
import type { RunOptions } from '../../../lab/run/outcome.ts';
import type { ScheduledAction, ActionResult } from '../world/action.ts';
import { nextAction } from '../world/scheduler.ts';
import { applyResult } from '../world/apply-result.ts';
import { clusterSize } from '../../../lab/scenario/size.ts';
import type { World } from '../world/world.ts';
import { outcomeOf } from '../world/outcome.ts';
import { recordFailure, newWorld } from '../world/world.ts';
import { auditClientStep } from './client-audit.ts';
import { addStrayKey } from '../stray-key.ts';
import { DivergenceAudit } from './divergence-audit.ts';
import { LibraryActor } from './library-actor.ts';
import { ServerActor } from './server-actor.ts';
import { isSessionInput } from '../client-step.ts';
import type { StoreOutcome } from '../store-scenario.ts';

/** Replicas and client sessions that live in this process. */
export interface Actors {
  readonly replicas: (Replica | undefined)[];
  readonly sessions: Map<number, Session>;
  /** In a full-stack run, these wrap the replicas and replace the sessions. */
  readonly servers: (ServerActor | undefined)[];
  readonly libraries: Map<number, LibraryActor>;
}

/** The configuration from which a scenario's replicas and client sessions are created. */
export interface ActorPlan {
  /** Total number of replicas, including non-voters. */
  readonly replicas: number;
  readonly settings: Settings;
  readonly code: ProtocolRules;
}

/**
 * Small thresholds, so that snapshots, compaction and chunked transfers all occur in a short run.
 */
const SIMULATED_SETTINGS: Settings = {
  ...DEFAULT_SETTINGS,
  snapshotEverySlots: 24,
  keepSlots: 8,
  chunkEntries: 2,
};

export function actorPlan(scenario: Scenario, code: ProtocolRules): ActorPlan {
  const settings = { ...SIMULATED_SETTINGS, ...scenario.cluster?.settings };
  return { replicas: clusterSize(scenario), settings, code };
}

export function newActors(): Actors {
  return { replicas: [], sessions: new Map(), servers: [], libraries: new Map() };
}

function replicaOf(actors: Actors, action: { replica: number }): Replica {
  const replica = actors.replicas[action.replica];
  if (replica === undefined) throw new AssertionError('cannot step a replica that has not started');
  return replica;
}

function sessionOf(
  actors: Actors,
  action: ScheduledAction & { kind: 'client' },
  plan: ActorPlan,
): Session {
  const existing = actors.sessions.get(action.session);
  if (existing !== undefined) return existing;
  const { session: name, firstTarget, deadlineMs } = action;
  const timing = { ...DEFAULT_SESSION_TIMING, deadlineMs };
  const { replicas, code } = plan;
  const target = replicaId(firstTarget);
  const session = newSession(clientId(name), replicas, target, timing, code.sessionRules);
  actors.sessions.set(name, session);
  return session;
}

function libraryOf(
  { libraries }: Actors,
  {
    session: name,
    firstTarget,
    deadlineMs,
    initialReplicas: replicas,
  }: ScheduledAction & { kind: 'client' },
  { settings, code }: ActorPlan,
): LibraryActor {
  const existing = libraries.get(name);
  if (existing !== undefined) return existing;
  const timing = { ...DEFAULT_SESSION_TIMING, deadlineMs };
  const rules = code.sessionRules;
  const library = new LibraryActor(name, {
    replicas,
    firstReplica: firstTarget,
    timing,
    settings,
    rules,
  });
  libraries.set(name, library);
  return library;
}

/** Creates a replica on its first start or after a crash. The input must be `start`. */
function startReplica(
  actors: Actors,
  plan: ActorPlan,
  action: ScheduledAction & { kind: 'replica' },
): Replica {
  const { replica: id, input, software, changedSettings, incarnation, isFullStack } = action;
  if (input.kind !== 'start')
    throw new AssertionError('cannot step a replica that has not started');
  const { replicas, code } = plan;
  const settings = withFixedShape(
    changedSettings === null ? plan.settings : { ...plan.settings, ...changedSettings },
  );
  const peers = Array.from({ length: replicas }, (_, peer) => replicaId(peer));
  const replica = newReplica(replicaId(id), peers, code.rules, settings, software);
  actors.replicas[id] = replica;
  if (isFullStack) actors.servers[id] = new ServerActor(replica, incarnation);
  return replica;
}

function thrown(error: unknown): ActionResult {
  return { kind: 'thrown', detail: error instanceof Error ? error.message : String(error) };
}

/**
 * Performs one action on an in-process actor. An exception from a replica or a client is returned
 * as a `thrown` result.
 */
export function performAction(
  actors: Actors,
  plan: ActorPlan,
  action: ScheduledAction,
): ActionResult {
  switch (action.kind) {
    case 'kill':
      actors.replicas[action.replica] = undefined;
      return { kind: 'killed' };
    case 'digest':
      if (action.addsStrayKey === true) addStrayKey(replicaOf(actors, action).store);
      return { kind: 'digest', digest: replicaDigest(replicaOf(actors, action)) };
    case 'client':
      try {
        if (!action.usesLibrary) {
          assert(isSessionInput(action.input), 'a listing or watch needs the client library');
          const session = sessionOf(actors, action, plan);
          return { kind: 'client', effects: stepSession(session, action.input) };
        }
        const library = libraryOf(actors, action, plan);
        return { kind: 'client', effects: library.step(action) };
      } catch (error) {
        return thrown(error);
      }
    case 'replica':
      break;
  }
  const replica = actors.replicas[action.replica] ?? startReplica(actors, plan, action);
  try {
    const server = actors.servers[action.replica];
    const effects = server?.step(action) ?? step(replica, action.input, action.clockMs);
    // Like the live host, start the batched reads only after handling all requests that have
    // already arrived.
    if (server === undefined && replica.gathersReads && !action.hasMore) {
      effects.push(...startBatchedReadRound(replica, action.clockMs));
    }
    const digest = action.checkpoint ? replicaDigest(replica) : null;
    return {
      kind: 'replica',
      effects,
      digest,
      statusFormat: replica.durableConfiguration?.format ?? null,
      evidence: evidenceOf(replica),
    };
  } catch (error) {
    return thrown(error);
  }
}

/** Checks the internal state of the actor that just took a step. `audits` is indexed by replica. */
function audit(
  world: World,
  actors: Actors,
  audits: Audit[],
  action: ScheduledAction,
  result: ActionResult,
): void {
  const { nowMs: atMs } = world;
  if (action.kind === 'replica' && result.kind === 'replica') {
    const { replica, input } = action;
    if (input.kind === 'start') audits[replica] = new Audit(replicaOf(actors, action));
    const cause = action.isFullStack && input.kind !== 'start' ? null : input;
    const violation = audits[replica]?.checkStep(cause, result.effects, action.clockMs) ?? null;
    if (violation !== null)
      recordFailure(world, { kind: 'invariant', ...violation, replica, atMs, step: action.step });
  } else if (action.kind === 'client' && result.kind === 'client') {
    const session = actors.sessions.get(action.session);
    if (session === undefined || !isSessionInput(action.input)) return;
    const violation = auditClientStep(session, action.input, result.effects);
    if (violation === null) return;
    const detail = `c${String(world.clients[action.client]?.name)} ${violation}`;
    recordFailure(world, { kind: 'liveness', atMs, detail });
  }
}

/**
 * Runs a scenario in the deterministic simulator with the given replica and client rules. Returns
 * the history, any failures detected during the run, and the trace hash. It does not check the
 * history for linearizability.
 */
export function simulate(
  scenario: Scenario,
  code: ProtocolRules,
  options?: RunOptions & { readonly hash?: true },
): StoreOutcome & { readonly traceHash: string };
export function simulate(
  scenario: Scenario,
  code: ProtocolRules,
  options?: RunOptions,
): StoreOutcome;
export function simulate(
  scenario: Scenario,
  code: ProtocolRules,
  options: RunOptions = {},
): StoreOutcome {
  const actors = newActors();
  const plan = actorPlan(scenario, code);
  const world = newWorld(scenario, options, code);
  return runWorld(world, actors, code, (action) => performAction(actors, plan, action));
}

/**
 * Runs a new world to its end, with all checks. `perform` must perform each action on `actors`.
 * Both deterministic hosts get their outcomes from here.
 */
export function runWorld(
  world: World,
  actors: Actors,
  code: ProtocolRules,
  perform: (action: ScheduledAction) => ActionResult,
): StoreOutcome {
  const audits: Audit[] = [];
  let divergence: DivergenceAudit | undefined;
  // A mistake in the store can also break the code that encodes its messages or audits its state.
  return asChecker(() => {
    for (let action = nextAction(world); action !== null; action = nextAction(world)) {
      const result = perform(action);
      applyResult(world, action, result);
      // The other audits assume that a replica has no reason to doubt its state.
      if (world.invariants.injectedDigest !== 0)
        (divergence ??= new DivergenceAudit(world, actors.replicas)).checkStep(action, result);
      else if (code.checksEarlyWarnings === true) audit(world, actors, audits, action, result);
    }
    return outcomeOf(world);
  }, 'the simulator');
}
