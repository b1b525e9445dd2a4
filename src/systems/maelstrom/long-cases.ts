// Builds the cases with a steady load: the full test that Maelstrom's flags describe, and the long
// cases that reach bugs such as a counter that overflows.

import fc from 'fast-check';
import type { Fault, FaultKind, PartitionShape } from '../../lab/faults/fault.ts';
import type { Arbitrary } from '../../lab/generate/draw.ts';
import { composite, fraction, oneOf, sample, seeds } from '../../lab/generate/draw.ts';
import { withExpectedValues } from '../../lab/generate/expected-values.ts';
import type { ClientPlan, PlannedOperation, Scenario } from '../../lab/scenario/scenario.ts';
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

/** Generates an integer from 0 up to, but not including, `limit`, which may be 0 or a fraction. */
const below = (limit: number): Arbitrary<number> =>
  fraction.map((drawn) => Math.floor(drawn * limit));

/** Generates one of Jepsen's partitions: a single node, a random minority, or a ring of majorities. */
function partitions(nodes: number): Arbitrary<PartitionShape> {
  const isolated = below(nodes).map((target): PartitionShape => ({ kind: 'isolate', target }));
  if (nodes < 3) return isolated;
  const ids = [...Array(nodes).keys()];
  const split = fc
    .subarray(ids, { minLength: nodes >> 1, maxLength: nodes >> 1 })
    .map((minority): PartitionShape => ({
      kind: 'groups',
      groups: [minority, ids.filter((id) => !minority.includes(id))],
    }));
  return fc.oneof(isolated, fc.constant<PartitionShape>({ kind: 'ring' }), split);
}

interface Load {
  readonly durationMs: number;
  /** The number of requests per second, of all clients together. */
  readonly rate: number;
  readonly clientCount: number;
  /** The average length of a fault, and of the healthy period after it. */
  readonly intervalMs: number;
}

/** Alternates between a fault and a healthy period. The first fault always falls within the load. */
const alternatingFaults = (
  kinds: readonly FaultKind[],
  nodes: number,
  { intervalMs, durationMs }: Load,
): Arbitrary<Fault[]> =>
  composite((draw) => {
    const faults: Fault[] = [];
    let atMs = draw(below(Math.min(2 * intervalMs, durationMs / 4)));
    while (kinds.length > 0 && atMs < durationMs) {
      const kind = kinds[faults.length % kinds.length];
      const forMs = Math.ceil(intervalMs / 2) + draw(below(intervalMs));
      faults.push(
        kind === 'crash' || kind === 'pause'
          ? { kind, target: draw(below(nodes)), atMs, forMs }
          : { kind: 'partition', shape: draw(partitions(nodes)), atMs, forMs },
      );
      atMs += forMs + draw(below(2 * intervalMs));
    }
    return faults;
  });

const steadyClients = (
  { workload }: MaelstromDefinition,
  { durationMs, rate, clientCount }: Load,
): Arbitrary<ClientPlan[]> =>
  composite((draw) => {
    const { operations } = workload;
    const { kinds } = operations;
    const anyKind = oneOf(...kinds);
    const plans = Array.from({ length: clientCount }, () => ({
      freeAtMs: 0,
      planned: [] as PlannedOperation[],
    }));
    const assignKeys = workload.assignKeys?.();
    // The test opens with concurrent requests of every kind, so that even a low rate gives evidence.
    const openingCount = 2 * kinds.length;
    for (let nth = 0, atMs = 0; rate > 0 && atMs < durationMs; nth++) {
      const kind = nth < openingCount ? (kinds[nth % kinds.length] ?? '') : draw(anyKind);
      const drawn = operations.draw(kind, draw(seeds), nth);
      const free = plans.filter(({ freeAtMs }) => freeAtMs <= atMs);
      const plan =
        free[draw(below(free.length))] ?? (plans[nth % clientCount] as (typeof plans)[number]);
      const afterMs = Math.max(0, Math.floor(atMs) - plan.freeAtMs);
      plan.planned.push({
        afterMs,
        operation: assignKeys?.(drawn) ?? drawn,
      });
      plan.freeAtMs += afterMs + ROUND_TRIP_MS;
      if (nth + 1 >= openingCount) atMs += draw(below(2e6 / rate + 1)) / 1000;
    }
    return plans.map(({ planned }) => ({ operations: planned }));
  });

export function steadyScenario(
  name: typeof FULL_TEST | typeof LONG_CASE,
  definition: MaelstromDefinition,
  faultKinds: readonly FaultKind[],
  seed: number,
): Scenario {
  const { names, nemeses, settings, workload } = definition;
  const { perNode, max } = LONG_CASE_OPERATIONS;
  const load: Load =
    name === FULL_TEST
      ? {
          durationMs: settings.fullTestMs,
          rate: settings.rate,
          clientCount: settings.concurrency,
          intervalMs: settings.nemesisIntervalMs,
        }
      : {
          durationMs: LONG_CASE_MS,
          rate: (1000 * Math.min(perNode * names.length, max)) / LONG_CASE_MS,
          clientCount: 2 * names.length,
          intervalMs: 1000,
        };
  const [dropPerMille = 0, duplicatePerMille = 0] = (['drop', 'duplicate'] as const).map(
    (nemesis) => (nemeses.includes(nemesis) ? NOISE_PER_MILLE : 0),
  );
  const noise = { delayMsMax: 0, diskMsMax: 0, dropPerMille, duplicatePerMille };
  const cases = composite((draw): Scenario => ({
    format: SYSTEM_SCENARIO_FORMAT,
    name,
    replicas: names.length,
    clients: draw(steadyClients(definition, load)),
    faults: draw(alternatingFaults(faultKinds, names.length, load)),
    noise: dropPerMille + duplicatePerMille > 0 ? noise : null,
    seed,
    overrides: [],
    progressWithinMs: null,
  }));
  return withExpectedValues(sample(cases, seed), workload.operations);
}
