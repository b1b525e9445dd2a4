// Shrinking leaves just enough writes to reach a crash point. After an edit, the program may need more
// writes to reach it, or fewer, in which case the remaining ones overwrite the evidence.

import type { CrashPoint, Fault } from '../faults/fault.ts';
import {
  crashPointOf,
  cutsPower,
  targetOf,
  withoutTrigger,
  withStopPoint,
} from '../faults/fault.ts';
import { MANY_WRITES } from '../generate/steady-load.ts';
import type { Operations } from '../run/operations.ts';
import type { RunOutcome } from '../run/outcome.ts';
import type { ClientPlan, Scenario } from '../scenario/scenario.ts';
import { withoutProbes } from '../shrink/order.ts';
import type { Trials } from './points.ts';
import { callsOfTarget, disarm, familyOf } from './points.ts';
import { TOTAL_LOSS_SEED } from '../faults/seeds.ts';

/** The pause before each write, so that the fault is already waiting when the first one starts. */
const PAUSE_MS = 2;
const OCCURRENCES = 2;
/** A program that names a new file in each write may have as many call sites as writes. */
const SITES_MAX = 32;

/** Returns one client that repeats the saved kinds of write, or null if there are none. */
function repeatWrites({ clients, replicas }: Scenario, operations: Operations): ClientPlan | null {
  const writes = clients.flatMap((plan, client) =>
    plan.operations
      .filter(({ operation }) => !operations.isReadOnly(operation))
      .map(({ operation: { kind } }) => ({ kind, node: plan.firstReplica ?? client % replicas })),
  );
  const [first] = writes;
  if (first === undefined) return null;
  return {
    firstReplica: first.node,
    operations: Array.from({ length: MANY_WRITES }, (_, nth) => {
      const { kind } = writes[nth % writes.length] ?? first;
      // Copies would repeat values that must be unique. Two writes share a seed, and thus a key.
      const operation = operations.draw(kind, nth >> 1, nth);
      return { afterMs: PAUSE_MS, operation };
    }),
  };
}

/** The occurrence of a call, and the number of writes that have started by then. */
type Occurrence = readonly [nth: number, writes: number];

/** Skips the first write, during which there is no acknowledged write to lose. */
function timedOccurrences(timesMs: readonly number[], probe: RunOutcome): Occurrence[] {
  const starts = withoutProbes(probe).history.filter(({ type }) => type === 'invoke');
  return timesMs
    .filter((ms) => ms >= 1)
    .map((ms, index): Occurrence => [index + 1, starts.filter(({ time = 0 }) => time <= ms).length])
    .filter(([, writes]) => writes > 1)
    .slice(0, OCCURRENCES);
}

/** Each run ends with the interrupted write, so that the final reads follow the recovery. */
function* crashAtEachSite(scenario: Scenario, client: ClientPlan, fault: Fault): Trials {
  const crashAt = (point: CrashPoint, writes?: number): Scenario => ({
    ...scenario,
    clients: [{ ...client, operations: client.operations.slice(0, writes) }],
    faults: [withStopPoint(fault, point)],
    overrides: [],
    noise: null,
  });
  const saved = crashPointOf(fault) ?? {};
  const probe = yield disarm(crashAt(saved), [0]);
  if (probe === null) return;
  const sites = callsOfTarget(fault, probe).filter((site) => familyOf(site) === familyOf(saved));
  for (const { call, stack, reply, timesMs } of sites.slice(0, SITES_MAX)) {
    for (const [nth, writes] of timedOccurrences(timesMs, probe))
      yield crashAt({ call, stack, nth, ...(reply && { reply }) }, writes);
    if (timesMs.length > 0) continue;
    // Real processes record no times, so it takes a run to find the interrupted write.
    const point = { call, stack, nth: 2 };
    const ends = (yield crashAt(point))?.history.filter(({ type }) => type !== 'invoke') ?? [];
    const interrupted = ends.findIndex(({ type }) => type === 'info');
    if (interrupted >= 0) yield crashAt(point, interrupted + 1);
  }
}

/** Tries each saved power loss or crash at a point on its own, at the calls of a longer workload. */
export function* crashInLongerWorkload(scenario: Scenario, operations: Operations): Trials {
  const faults = new Map<string, Fault>();
  for (const { id: _, ...saved } of scenario.faults) {
    const fault = withoutTrigger(saved);
    const point = crashPointOf(fault);
    if (point === undefined ? !cutsPower(fault.kind) : point.firstStart) continue;
    // The saved sectors belong to one write, and would override the seed.
    Reflect.deleteProperty(fault, 'lost');
    faults.set([fault.kind, targetOf(fault), familyOf(point ?? {})].join(), {
      ...fault,
      atMs: 0,
      ...(cutsPower(fault.kind) && { seed: TOTAL_LOSS_SEED }),
    });
  }
  const client = faults.size === 0 ? null : repeatWrites(scenario, operations);
  if (client === null) return;
  for (const fault of faults.values()) yield* crashAtEachSite(scenario, client, fault);
}
