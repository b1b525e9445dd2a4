// Converts drafts (raw fast-check values) into scenarios for Maelstrom nodes. A campaign starts with
// the full test, and continues with short cases, the swarm and an occasional long case. Some short cases are
// stretched in time, because nodes may need seconds to elect a leader or to give up on a peer.

import { noiseOrNull } from '../../lab/generate/noise.ts';
import {
  completeScenario,
  denseScenario,
  interpretWorkload,
} from '../../lab/generate/interpret.ts';
import type { Fault } from '../../lab/faults/fault.ts';
import type {
  Interpret,
  InterpretContext,
  WorkloadSettings,
} from '../../lab/generate/interpreter-types.ts';
import { oneOf, sample } from '../../lab/generate/draw.ts';
import { pick } from '../../lab/generate/pick.ts';
import { stageOf } from '../../lab/generate/stage.ts';
import { allowsSwarm, swarmCases } from '../../lab/generate/swarm/cases.ts';
import type { Operation } from '../../lab/run/operations.ts';
import type { Noise, Scenario } from '../../lab/scenario/scenario.ts';
import { inPlannedOrder, withExpectedValues } from '../../lab/generate/expected-values.ts';
import type { MaelstromDefinition } from './definition.ts';
import { FULL_TEST, LONG_CASE, steadyScenario } from './long-cases.ts';

/**
 * The limit on the extra delay of a message. Elections never finish if messages take longer than the
 * nodes' timeouts.
 */
const DELAY_MS_MAX = 100;

const SLOWDOWN_FACTORS = [1, 1, 4, 10] as const;

function slowDown(scenario: Scenario, factor: number): Scenario {
  const clients = scenario.clients.map((plan) => ({
    ...plan,
    operations: plan.operations.map((planned) => ({
      ...planned,
      afterMs: planned.afterMs * factor,
    })),
  }));
  const faults = scenario.faults.map((fault) => {
    return { ...fault, atMs: fault.atMs * factor, forMs: fault.forMs * factor };
  });
  return { ...scenario, clients, faults };
}

/**
 * Random delays, drops and duplicates to add to single-fault scenarios that have none. Without
 * them, acknowledgments are rarely in flight when the fault begins.
 */
const SCRIPTED_FAULT_NOISE = { delayMs: [0, 20, 60, DELAY_MS_MAX], perMille: [0, 200] } as const;

function generateNoise(seed: number, enabledKnobs: WorkloadSettings['noise']): Noise | null {
  const { delayMs, perMille } = SCRIPTED_FAULT_NOISE;
  const generated: Noise = {
    delayMsMax: pick(delayMs, seed >>> 4, 0),
    diskMsMax: 0,
    dropPerMille: pick(perMille, seed >>> 6, 0),
    duplicatePerMille: pick(perMille, seed >>> 7, 0),
  };
  const noNoise: Noise = { delayMsMax: 0, dropPerMille: 0, duplicatePerMille: 0, diskMsMax: 0 };
  return noiseOrNull(
    enabledKnobs.reduce((noise, knob) => ({ ...noise, [knob]: generated[knob] }), noNoise),
  );
}

/**
 * Possible start times for the fault in a single-fault scenario. They leave time for a leader
 * election, which takes seconds in some implementations.
 */
const FAULT_START_MS = [600, 600, 600, 600, 600, 600, 600, 3000] as const;

/**
 * Isolating the leader while the other nodes continue is the partition most likely to expose a bug.
 */
const ISOLATE_LEADER = { kind: 'isolate', target: 'leader' } as const;

/**
 * Retimes a scenario so that all clients write continuously as the fault begins, leaving some
 * writes in flight. The clients then read during and after the fault.
 */
function overlapWritesWithFault(scenario: Scenario, noise: Noise | null, seed: number): Scenario {
  const startMs = FAULT_START_MS[(seed >>> 8) % FAULT_START_MS.length] ?? 0;
  const forMs = 1.5 * startMs;
  const aheadMs = 10 + 2 * (noise?.delayMsMax ?? 0);
  const clients = scenario.clients.map(({ operations, ...plan }, client) => {
    const firstMs = startMs - ((seed >>> (10 + client)) % aheadMs);
    const last = operations.length - 2;
    return {
      ...plan,
      operations: operations.map((planned, nth) => {
        const laterMs = nth === last ? forMs : nth === last - 1 ? forMs / 2 : 0;
        return { ...planned, afterMs: nth === 0 ? firstMs : laterMs };
      }),
    };
  });
  const faults = scenario.faults.map((fault): Fault => {
    const timed = { ...fault, atMs: startMs, forMs };
    const isolatesLeader = timed.kind === 'partition' && (seed & 4) === 0;
    return isolatesLeader ? { ...timed, shape: ISOLATE_LEADER } : timed;
  });
  return { ...scenario, clients, faults };
}

/**
 * Starts the first fault with the load and keeps it for one to two nemesis intervals, which outlasts
 * the timeouts and retries of most nodes. Faults end with the last operation, so one is delayed.
 */
function outlastTimeouts(scenario: Scenario, intervalMs: number, seed: number): Scenario {
  const forMs = Math.round(intervalMs * (1 + ((seed >>> 8) % 100) / 100));
  const faults = scenario.faults
    .slice(0, 1)
    .map(({ after: _, ...fault }) => ({ ...fault, atMs: 0, forMs }));
  const clients = scenario.clients.map(({ operations, ...plan }, client) => ({
    ...plan,
    operations: operations.map((planned, nth) =>
      client === 0 && nth === operations.length - 1 ? { ...planned, afterMs: forMs } : planned,
    ),
  }));
  return { ...scenario, clients, faults };
}

/** Gives the operations their keys, and spreads the clients over a cluster with more nodes than clients. */
function placeOperations(scenario: Scenario, { workload, names }: MaelstromDefinition): Scenario {
  const assignKeys = workload.assignKeys?.() ?? ((operation: Operation) => operation);
  const placed = new Map(
    inPlannedOrder(scenario).map((planned) => {
      const operation = assignKeys(planned.operation);
      return [planned, { ...planned, operation }];
    }),
  );
  const spacing = Math.floor(names.length / scenario.clients.length);
  const clients = scenario.clients.map(({ operations, ...plan }, client) => ({
    ...(spacing > 1 ? { firstReplica: client * spacing + (scenario.seed % spacing) } : {}),
    ...plan,
    operations: operations.map((planned) => placed.get(planned) ?? planned),
  }));
  return { ...scenario, clients };
}

/** Counted from the last full test, these cases are long ones, have a long fault, or belong to the swarm. */
const isLongCase = (nth: number): boolean => nth % 25 === 4;
const hasLongFault = (nth: number): boolean => nth % 6 === 1;
const isInSwarm = (nth: number): boolean => nth % 6 === 5;

/** Nodes do not declare their timeouts, so the swarm tries several. */
const REACTIONS_MS = [300, 300, 1000, 3000];
const UNITS_MAX = 16;

function swarmScenario(
  workload: WorkloadSettings,
  { replicas, faults, mayBeDense }: InterpretContext,
  seed: number,
  definition: MaelstromDefinition,
): Scenario | null {
  const settings = {
    stage: { ...stageOf(workload, replicas, faults), hasLeader: true },
    operations: workload.operations,
    hasPeers: true,
    // A workload with its own check searches for no order.
    isSearched: definition.workload.findViolation && false,
    unitsMax: UNITS_MAX,
    faultMsMax: Infinity,
  };
  if (replicas === 1 || !mayBeDense || !allowsSwarm(settings)) return null;
  const cases = oneOf(...REACTIONS_MS).chain((reactionMs) =>
    swarmCases({ ...settings, reactionMs }),
  );
  return completeScenario(workload, {
    ...sample(cases, seed),
    noise: generateNoise(seed, workload.noise),
  });
}

/** Adapts the noise and the timing of a short case to Maelstrom nodes. */
function retime(
  scenario: Scenario,
  workload: WorkloadSettings,
  nth: number,
  nemesisIntervalMs: number,
): Scenario {
  const { seed } = scenario;
  const hasFaults = scenario.faults.length > 0;
  const isScripted = scenario.faults.length === 1 && scenario.noise === null;
  const noise = isScripted ? generateNoise(seed, workload.noise) : scenario.noise;
  const cappedNoise = noise && { ...noise, delayMsMax: Math.min(noise.delayMsMax, DELAY_MS_MAX) };
  const generated = { ...scenario, noise: cappedNoise };
  if (hasFaults && hasLongFault(nth)) return outlastTimeouts(generated, nemesisIntervalMs, seed);
  if (isScripted && seed % 4 !== 0) return overlapWritesWithFault(generated, cappedNoise, seed);
  const slowdown = hasFaults
    ? (SLOWDOWN_FACTORS[Math.floor(seed / 4) % SLOWDOWN_FACTORS.length] ?? 1)
    : 1;
  return slowDown(generated, slowdown);
}

/** Creates the function that converts a draft into a scenario. */
export const createInterpreter =
  (workload: WorkloadSettings, definition: MaelstromDefinition): Interpret =>
  (draft, context) => {
    const { fullTests, nemesisIntervalMs } = definition.settings;
    const nth = (context.index ?? fullTests) - fullTests;
    if (nth < 0 || isLongCase(nth))
      return steadyScenario(
        nth < 0 ? FULL_TEST : LONG_CASE,
        definition,
        context.faults,
        draft.seed,
      );
    const swarm = isInSwarm(nth) ? swarmScenario(workload, context, draft.seed, definition) : null;
    if (swarm !== null) return placeOperations(swarm, definition);
    const ordinary = interpretWorkload(workload, draft, { ...context, mayBeDense: false });
    const scenario = retime(
      placeOperations(ordinary, definition),
      workload,
      nth,
      nemesisIntervalMs,
    );
    // The dense load follows the final times of the faults.
    const dense = denseScenario(workload, draft, context, scenario);
    if (dense === null) return scenario;
    return placeOperations(withExpectedValues(dense, workload.operations), definition);
  };
