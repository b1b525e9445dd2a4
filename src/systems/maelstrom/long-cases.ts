// Builds the cases with a steady load: the full test that Maelstrom's flags describe, and the long
// cases that reach bugs such as a counter that overflows.

import { hashToUnitInterval } from '../../base/hash.ts';
import type { Fault, FaultKind, PartitionShape } from '../../lab/faults/fault.ts';
import { withExpectedValues } from '../../lab/generate/expected-values.ts';
import type { PlannedOperation, Scenario } from '../../lab/scenario/scenario.ts';
import { SYSTEM_SCENARIO_FORMAT } from '../../lab/scenario/scenario.ts';
import type { MaelstromDefinition } from './definition.ts';

export const FULL_TEST = 'full test';
export const LONG_CASE = 'long case';

const LONG_CASE_MS = 4000;
const LONG_CASE_OPERATIONS = { perNode: 320, max: 1600 } as const;

/** The time of a request that a node answers at once. It counts toward the interval between requests. */
const ROUND_TRIP_MS = 2;

/** The share of messages that the `drop` and `duplicate` nemeses affect. */
const NOISE_PER_MILLE = 50;

/** Returns how long the clients of a scenario keep invoking operations. */
export function loadDurationMs({ name }: Scenario, { settings }: MaelstromDefinition): number {
  if (name === FULL_TEST) return settings.fullTestMs;
  return name === LONG_CASE ? LONG_CASE_MS : Infinity;
}

/** Returns an integer in [0, limit). */
type Random = (limit: number) => number;

/** Picks one of Jepsen's partitions: a single node, a random minority, or a ring of majorities. */
function randomPartition(nodes: number, random: Random): PartitionShape {
  const shape = nodes < 3 ? 0 : random(3);
  if (shape === 0) return { kind: 'isolate', target: random(nodes) };
  if (shape === 1) return { kind: 'ring' };
  const majority = [...Array(nodes).keys()];
  const minority = Array.from({ length: nodes >> 1 }).flatMap(() =>
    majority.splice(random(majority.length), 1),
  );
  return { kind: 'groups', groups: [minority.sort((a, b) => a - b), majority] };
}

/** Alternates between a fault and a healthy period. The first fault always falls within the load. */
function alternatingFaults(
  kinds: readonly FaultKind[],
  nodes: number,
  [intervalMs, durationMs]: readonly [number, number],
  random: Random,
): Fault[] {
  const faults: Fault[] = [];
  let atMs = random(Math.min(2 * intervalMs, durationMs / 4));
  while (kinds.length > 0 && atMs < durationMs) {
    const kind = kinds[faults.length % kinds.length];
    const forMs = Math.ceil(intervalMs / 2) + random(intervalMs);
    faults.push(
      kind === 'crash' || kind === 'pause'
        ? { kind, target: random(nodes), atMs, forMs }
        : { kind: 'partition', shape: randomPartition(nodes, random), atMs, forMs },
    );
    atMs += forMs + random(2 * intervalMs);
  }
  return faults;
}

export function steadyScenario(
  name: typeof FULL_TEST | typeof LONG_CASE,
  definition: MaelstromDefinition,
  faultKinds: readonly FaultKind[],
  seed: number,
): Scenario {
  const { names, nemeses, settings, workload } = definition;
  const { operations } = workload;
  const { perNode, max } = LONG_CASE_OPERATIONS;
  const [durationMs, rate, clientCount, intervalMs] =
    name === FULL_TEST
      ? [settings.fullTestMs, settings.rate, settings.concurrency, settings.nemesisIntervalMs]
      : [
          LONG_CASE_MS,
          (1000 * Math.min(perNode * names.length, max)) / LONG_CASE_MS,
          2 * names.length,
          1000,
        ];
  let draws = 0;
  const random: Random = (limit) => Math.floor(hashToUnitInterval(seed, ++draws) * limit);
  const plans = Array.from({ length: clientCount }, () => ({
    freeAtMs: 0,
    planned: [] as PlannedOperation[],
  }));
  const assignKeys = workload.assignKeys?.();
  // The test opens with concurrent requests of every kind, so that even a low rate gives evidence.
  const openingCount = 2 * operations.kinds.length;
  for (let nth = 0, atMs = 0; rate > 0 && atMs < durationMs; nth++) {
    const { kinds } = operations;
    const kind = kinds[nth < openingCount ? nth % kinds.length : random(kinds.length)] ?? '';
    const drawn = operations.draw(kind, random(2 ** 31), nth);
    const free = plans.filter(({ freeAtMs }) => freeAtMs <= atMs);
    const plan = free[random(free.length)] ?? (plans[nth % clientCount] as (typeof plans)[number]);
    const afterMs = Math.max(0, Math.floor(atMs) - plan.freeAtMs);
    plan.planned.push({
      afterMs,
      operation: assignKeys?.(drawn) ?? drawn,
    });
    plan.freeAtMs += afterMs + ROUND_TRIP_MS;
    if (nth + 1 >= openingCount) atMs += random(2e6 / rate + 1) / 1000;
  }
  const [dropPerMille = 0, duplicatePerMille = 0] = (['drop', 'duplicate'] as const).map(
    (nemesis) => (nemeses.includes(nemesis) ? NOISE_PER_MILLE : 0),
  );
  const noise = { delayMsMax: 0, diskMsMax: 0, dropPerMille, duplicatePerMille };
  const scenario: Scenario = {
    format: SYSTEM_SCENARIO_FORMAT,
    name,
    replicas: names.length,
    clients: plans.map(({ planned }) => ({ operations: planned })),
    faults: alternatingFaults(faultKinds, names.length, [intervalMs, durationMs], random),
    noise: dropPerMille + duplicatePerMille > 0 ? noise : null,
    seed,
    overrides: [],
    progressWithinMs: null,
  };
  return withExpectedValues(scenario, operations);
}
