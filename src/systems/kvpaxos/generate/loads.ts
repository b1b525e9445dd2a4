// Workloads under which the store itself has failed, laid over a drawn scenario. Called by interpret.ts.

import type { Draft } from '../../../lab/generate/draft.ts';
import { pick } from '../../../lab/generate/pick.ts';
import type { ClientPlan, PlannedOperation, Scenario } from '../../../lab/scenario/scenario.ts';
import { operationWith, textsOf } from '../kv/operation-texts.ts';

/** A command with a value of this length ends a message, and five fill a leader. */
export const BATCH_UNITS = 64;

/** So many clients have so many operations under way: more than a leader takes. */
const [HEAVY_CLIENTS, HEAVY_LANES] = [2, 4];

/** Of so many operations of a client the first has its time, and the others follow at once. */
const BURST = 4;

/** The same value has the same length wherever it stands: a cas may expect it. */
const padded = (value: string): string =>
  value.padEnd(BATCH_UNITS - ((Number.parseInt(value, 10) * 23) % 40), '-');

function heavier(planned: PlannedOperation, place: number): PlannedOperation {
  const { operation } = planned;
  const afterMs = place % BURST === 0 ? planned.afterMs * BURST : 0;
  const texts = textsOf(operation).map((text) => (text === null ? null : padded(text)));
  const longer = operationWith(operation.kind, operation.key, () => texts.shift() ?? null);
  return { ...planned, afterMs, operation: longer };
}

/**
 * Large values in parallel. Bounds are made small, as FoundationDB's simulation does with its knobs: values of a
 * megabyte would make each case a hundred times as long.
 */
export function withLargeValues(scenario: Scenario): Scenario {
  const { cluster } = scenario;
  const clients = Array.from({ length: HEAVY_CLIENTS }, (_, one): ClientPlan => {
    const own = scenario.clients.filter((_plan, index) => index % HEAVY_CLIENTS === one);
    return {
      pipeline: HEAVY_LANES,
      operations: own.flatMap((plan) => plan.operations).map(heavier),
    };
  });
  const { valueUnitsMax: _short, ...settings } = cluster?.settings ?? {};
  return {
    ...scenario,
    cluster: { ...cluster, settings: { ...settings, batchUnits: BATCH_UNITS } },
    clients: clients.filter(({ operations }) => operations.length > 0),
  };
}

/** Sooner than a client asks again, so that the next request finds the last one unanswered. */
const EVERY_MS = [80, 100, 120];

/** More than are ever under way before the first is given up: it never waits for an answer. */
const OPEN_LANES = 14;

/** Longer than faults last and a cluster may take to recover from them (hosts/world/recovery.ts). */
const STEADY_MS = 8000;

/** A client in an open loop beside the others, in a cluster that comes to rest. */
export function withSteadyClient(scenario: Scenario, { seed }: Draft): Scenario {
  const afterMs = pick(EVERY_MS, seed, 100);
  const steady: ClientPlan = {
    pipeline: OPEN_LANES,
    rounds: Math.ceil(STEADY_MS / afterMs),
    operations: [{ afterMs, operation: { kind: 'put', key: 'w', value: 'w' } }],
  };
  return { ...scenario, clients: [steady, ...scenario.clients], noise: null };
}

/** Heartbeats are rarer than the writes of the client below, and four of them outlast its wait for an answer. */
const SLOW_BEATS = { electionMs: 200, heartbeatMs: 100 };
const BACKLOG_EVERY_MS = 80;

/** After the other faults: a new leader would send everything anew. */
const GAP = { atMs: 1500, forMs: 100 };

/**
 * A client that writes more than a message a heartbeat, and a moment in which nothing passes between replicas. It has
 * so few operations under way that none is given up, which would let the cluster catch up.
 */
export function withBacklog(scenario: Scenario): Scenario {
  const { cluster, replicas, clients, faults } = scenario;
  const operation = { kind: 'put', key: 'w', value: padded('0') } as const;
  const heavy: ClientPlan = {
    pipeline: HEAVY_LANES,
    rounds: STEADY_MS / BACKLOG_EVERY_MS,
    operations: [{ afterMs: BACKLOG_EVERY_MS, operation }],
  };
  const voters = Array.from({ length: replicas }, (_, id) => id);
  const links = voters.flatMap((from) => voters.flatMap((to) => (to === from ? [] : { from, to })));
  const gap = links.length === 0 ? [] : [{ kind: 'drop', links, perMille: 1000, ...GAP } as const];
  const { valueUnitsMax: _short, ...settings } = cluster?.settings ?? {};
  return {
    ...scenario,
    cluster: { ...cluster, settings: { ...settings, ...SLOW_BEATS, batchUnits: BATCH_UNITS } },
    clients: [heavy, ...clients],
    faults: [...faults, ...gap],
    noise: null,
  };
}
