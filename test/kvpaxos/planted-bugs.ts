// Bugs in the client library, the server and the replica that no rule can express. Each one wraps the
// steps of the simulator's actors, and changes their inputs, state or effects.

import { ClientCore } from '../../src/kvpaxos/client/client.ts';
import { Queries } from '../../src/kvpaxos/client/queries.ts';
import { newKvStore } from '../../src/kvpaxos/kv/apply.ts';
import type { SessionState } from '../../src/kvpaxos/kv/sessions.ts';
import { putSession } from '../../src/kvpaxos/kv/sessions.ts';
import type { StoreOperation } from '../../src/kvpaxos/kv/stream-operations.ts';
import { CLOCK_CLIENT, RENEW_SESSIONS, slotAt } from '../../src/kvpaxos/protocol/ids.ts';
import type { Effect, Input } from '../../src/kvpaxos/replica/io.ts';
import type { Replica } from '../../src/kvpaxos/replica/replica.ts';
import type { ClientEffect } from '../../src/kvpaxos/testing/client-step.ts';
import { CORRECT_CODE } from '../../src/kvpaxos/testing/protocol-rules.ts';
import type { ActorPlan, Actors } from '../../src/kvpaxos/testing/sim/simulate.ts';
import {
  actorPlan,
  newActors,
  performAction,
  runWorld,
} from '../../src/kvpaxos/testing/sim/simulate.ts';
import type { ActionResult, ScheduledAction } from '../../src/kvpaxos/testing/world/action.ts';
import { newWorld } from '../../src/kvpaxos/testing/world/world.ts';
import type { RunOptions } from '../../src/lab/run/outcome.ts';
import type { Scenario } from '../../src/lab/scenario/scenario.ts';
import { savedScenario } from './saved-scenario.ts';

/** Performs an action in place of `performAction`. */
export type Bug = (actors: Actors, plan: ActorPlan, action: ScheduledAction) => ActionResult;

export function simulateWith(bug: Bug, scenario: Scenario, options: RunOptions = { hash: false }) {
  const code = { ...CORRECT_CODE, checksEarlyWarnings: true };
  const actors = newActors();
  const plan = actorPlan(scenario, code);
  return runWorld(newWorld(scenario, options, code), actors, code, (action) =>
    bug(actors, plan, action),
  );
}

/** Wraps each step of a running replica. */
export const aroundStep =
  (wrap: (replica: Replica, input: Input, step: () => ActionResult) => ActionResult): Bug =>
  (actors, plan, action) => {
    const step = () => performAction(actors, plan, action);
    if (action.kind !== 'replica') return step();
    const replica = actors.replicas[action.replica];
    return replica === undefined ? step() : wrap(replica, action.input, step);
  };

/** Changes a replica after each of its steps, including its start. */
export const afterStep =
  (change: (replica: Replica, input: Input) => void): Bug =>
  (actors, plan, action) => {
    const result = performAction(actors, plan, action);
    if (action.kind !== 'replica') return result;
    const replica = actors.replicas[action.replica];
    if (replica !== undefined) change(replica, action.input);
    return result;
  };

export const withReplicaEffects =
  (change: (effects: readonly Effect[], input: Input) => readonly Effect[]): Bug =>
  (actors, plan, action) => {
    const result = performAction(actors, plan, action);
    if (action.kind !== 'replica' || result.kind !== 'replica') return result;
    return { ...result, effects: change(result.effects, action.input) };
  };

export const withClientEffects =
  (change: (effect: ClientEffect) => ClientEffect): Bug =>
  (actors, plan, action) => {
    const result = performAction(actors, plan, action);
    return result.kind === 'client' ? { ...result, effects: result.effects.map(change) } : result;
  };

/** Makes the clients send other operations than the history records. */
const withOperations =
  (change: (operation: StoreOperation) => StoreOperation): Bug =>
  (actors, plan, action) => {
    if (action.kind !== 'client' || action.input.kind !== 'invoke')
      return performAction(actors, plan, action);
    const input = { ...action.input, operation: change(action.input.operation) };
    return performAction(actors, plan, { ...action, input });
  };

/** Replaces properties of `target` for the duration of one step. */
function replacing<T extends object>(target: T, properties: Partial<T>, step: () => ActionResult) {
  const originals = Object.keys(properties).map((key) => [key, target[key as keyof T]]);
  Object.assign(target, properties);
  try {
    return step();
  } finally {
    Object.assign(target, Object.fromEntries(originals));
  }
}

const withMethods =
  <T extends object>(prototype: T, methods: Partial<T> & ThisType<T>): Bug =>
  (actors, plan, action) =>
    replacing(prototype, methods, () => performAction(actors, plan, action));

/** Returns the kind of an input's message or timer, or else that of the input. */
export function kindOf(input: Input): string {
  if (input.kind === 'message' || input.kind === 'client') return input.message.kind;
  return input.kind === 'timer' ? input.timer : input.kind;
}

const afterRenewal = (change: (session: SessionState) => SessionState): Bug =>
  aroundStep(({ log, sessions }, _, step) => {
    const from = log.nextToApply;
    const result = step();
    for (let slot: number = from; slot < log.nextToApply; slot++) {
      const command = log.decided.get(slotAt(slot));
      if (command?.kind !== 'request') continue;
      if (command.client !== CLOCK_CLIENT || command.request !== RENEW_SESSIONS) continue;
      for (const [id, session] of [...sessions.sessions]) putSession(sessions, id, change(session));
    }
    return result;
  });

const delayedCommits = new WeakMap<Actors, Map<number, ScheduledAction>>();

/** Holds back a commit until after its client's next step, if other calls are in flight. */
const delayCommit: Bug = (actors, plan, action) => {
  if (action.kind !== 'client') return performAction(actors, plan, action);
  const commits = delayedCommits.get(actors) ?? new Map<number, ScheduledAction>();
  delayedCommits.set(actors, commits);
  const { input, session, nowMs } = action;
  const delayed = commits.get(session);
  const isBusy = (actors.libraries.get(session)?.core.session.inFlight.size ?? 0) > 0;
  if (!delayed && isBusy && input.kind === 'invoke' && input.operation.kind === 'commit') {
    commits.set(session, action);
    return { kind: 'client', effects: [] };
  }
  const result = performAction(actors, plan, action);
  if (delayed?.kind !== 'client' || result.kind !== 'client') return result;
  commits.delete(session);
  const late = performAction(actors, plan, { ...delayed, nowMs });
  return late.kind === 'client' ? { ...late, effects: [...result.effects, ...late.effects] } : late;
};

const forgetReads: Bug = (actors, plan, action) => {
  const core = action.kind === 'client' ? actors.libraries.get(action.session)?.core : undefined;
  const before = core?.session;
  const result = performAction(actors, plan, action);
  if (core === undefined || core.session === before) return result;
  const { inFlight } = core.session;
  for (const { request, operation } of [...inFlight.values()])
    if (operation?.kind === 'get') inFlight.delete(request);
  return result;
};

const { watch } = ClientCore.prototype;

export interface PlantedBug {
  /** The name of the scenario in `fixtures/planted` or `scenarios/found` that exposes the bug. */
  readonly name: string;
  readonly signature: RegExp;
  readonly bug: Bug;
}

export const PLANTED_BUGS: readonly PlantedBug[] = [
  {
    name: 'idle-session-not-replaced',
    signature: /^liveness/,
    bug: (actors, plan, action) => {
      const settings = { ...plan.settings, sessionTtlMs: Infinity };
      return performAction(actors, action.kind === 'client' ? { ...plan, settings } : plan, action);
    },
  },
  { name: 'write-overtakes-commit', signature: /reordered|watch/, bug: delayCommit },
  {
    name: 'answers-matched-by-text',
    signature: /linearizable|watch/,
    bug: withMethods(Queries.prototype, {
      send(to, kind, payload, timeoutMs, onAnswer) {
        return this.sendText(to, `${kind} ${JSON.stringify(payload)}`, timeoutMs, onAnswer);
      },
    }),
  },
  {
    name: 'close-fails-sent-write',
    signature: /never-written|linearizable|watch/,
    bug: withClientEffects((effect) => {
      if (effect.kind !== 'complete' || effect.outcome.kind !== 'info') return effect;
      const { reason } = effect.outcome;
      return reason.includes('closed') ? { ...effect, outcome: { kind: 'fail', reason } } : effect;
    }),
  },
  { name: 'new-session-forgets-reads', signature: /^liveness/, bug: forgetReads },
  {
    name: 'leader-trusts-wrong-clock',
    signature: /^expired/,
    bug: afterStep((replica) => (replica.clockCorrectionMs = 0)),
  },
  {
    name: 'read-ignores-overdue-key',
    signature: /late|watch/,
    bug: aroundStep(({ store }, input, step) =>
      ['read', 'read-index', 'heard'].includes(kindOf(input))
        ? replacing(store, { expiries: newKvStore().expiries }, step)
        : step(),
    ),
  },
  {
    name: 'key-never-expires',
    signature: /^expired-late/,
    bug: withOperations((operation) =>
      operation.kind === 'commit' && (operation.ttlMs ?? 0) > 0
        ? { ...operation, ttlMs: 2 ** 44 }
        : operation,
    ),
  },
  {
    name: 'listing-includes-upper-bound',
    signature: /linearizable/,
    bug: withOperations((operation) =>
      operation.kind === 'list-entries' && operation.to !== undefined
        ? { ...operation, to: `${operation.to}\0` }
        : operation,
    ),
  },
  {
    name: 'view-sees-later-writes',
    signature: /linearizable|watch|snapshot/,
    bug: afterStep(({ store: { index } }) => {
      for (const leaf of index.leaves) Object.assign(leaf, { version: index.version });
    }),
  },
  {
    name: 'resumed-watch-skips-slot',
    signature: /watch|liveness/,
    bug: withMethods(ClientCore.prototype, {
      watch(prefix, after) {
        return watch.call(this, prefix, after === null ? null : after + 1);
      },
    }),
  },
  {
    name: 'aborted-transfer-restores-lease',
    signature: /stale-read/,
    bug: afterStep(({ role }) => {
      if (role.kind === 'leader' && role.transferUntilMs === null) role.isLeaseGivenUp = false;
    }),
  },
  {
    name: 'restart-reuses-read-ids',
    signature: /stale-read/,
    bug: afterStep((replica, input) => {
      if (input.kind === 'start') replica.readId = 0;
    }),
  },
  {
    name: 'new-member-needs-latest-slot',
    signature: /^liveness/,
    bug: aroundStep(({ joiners, log }, _, step) => {
      for (const [id, joiner] of joiners)
        joiners.set(id, { ...joiner, localSlot: log.firstUndecided });
      return step();
    }),
  },
  {
    name: 'one-response-renews-lease',
    signature: /stale-read/,
    bug: afterStep(({ role }) => {
      const followers = role.kind === 'leader' ? [...role.followers.values()] : [];
      const latestMs = Math.max(...followers.map(({ sentAtMs }) => sentAtMs));
      for (const follower of followers) follower.sentAtMs = latestMs;
    }),
  },
  {
    name: 'renewal-forgets-sequence',
    signature: /duplicated-append/,
    bug: afterRenewal((session) => ({ ...session, last: 0 })),
  },
  {
    name: 'renewal-forgets-results',
    signature: /result-kept/,
    bug: afterRenewal((session) => ({ ...session, results: session.results.slice(-1) })),
  },
  {
    name: 'one-batch-retransmitted',
    signature: /^liveness/,
    bug: withReplicaEffects((effects, input) =>
      kindOf(input) === 'accepted' &&
      effects.some((effect) => effect.kind === 'mark' && effect.mark === 'retransmitted')
        ? effects.filter((effect) => effect.kind !== 'send' || effect.message.kind !== 'accept')
        : effects,
    ),
  },
  {
    name: 'settings-right-after-upgrade',
    signature: /same-state/,
    bug: afterStep((replica) => (replica.durableConfiguration = replica.configuration)),
  },
  {
    name: 'lease-taken-back',
    signature: /^liveness/,
    bug: aroundStep((replica, input, step) =>
      ['election', 'canvass', 'support'].includes(kindOf(input))
        ? replacing(replica, { requestedSettings: replica.clusterSettings }, step)
        : step(),
    ),
  },
];

/** kvpaxos has had these bugs. */
const REGRESSIONS = ['settings-right-after-upgrade', 'lease-taken-back'];

export function savedScenarioOf({ name }: PlantedBug): Scenario {
  const directory = REGRESSIONS.includes(name) ? '../../scenarios/found' : 'fixtures/planted';
  return savedScenario(`${directory}/${name}.json`);
}
