// Generates schedules close to that of a given scenario. A variation keeps the writes, fault kinds
// and cluster settings. It changes timing and client routing, and may repeat reads. It drops or
// duplicates messages only if the original does, so the system never faces a new kind of fault.

import type { Fault, Trigger, CrashPoint } from '../faults/fault.ts';
import { crashPointOf } from '../faults/fault.ts';
import type { Choose } from '../generate/pick.ts';
import type {
  Operation,
  Noise,
  Override,
  PlannedOperation,
  Scenario,
} from '../scenario/scenario.ts';
import { MS_MAX } from '../scenario/schema-parts.ts';
import type { Span } from '../scenario/span.ts';
import { spanOf } from '../scenario/span.ts';
import { createChooser } from '../shrink/schedule.ts';
import { withSeed } from '../faults/seeds.ts';

/** Observations of the current version of the system, which guide the variations. */
export interface Baseline {
  /** When each client's operations ran in a replay of the saved schedule. */
  readonly spans: readonly (readonly Span[])[];
  /** The longest message delay that a variation may introduce. */
  readonly delayMsMax: number;
  readonly isRead: (operation: Operation) => boolean;
}

interface Random {
  readonly choose: Choose;
  /** Decides whether to change one more value. */
  readonly shouldChange: () => boolean;
}

type Edit = (scenario: Scenario, random: Random, baseline: Baseline) => Scenario;

const clamp = (ms: number): number => Math.min(MS_MAX, Math.max(0, Math.round(ms)));

/**
 * Shifts a time randomly. The scale is random too, because the required shift may be one message
 * delay or a whole timeout.
 */
function shiftTime(ms: number, { choose, shouldChange }: Random): number {
  if (!shouldChange()) return ms;
  const range = choose([4, 16, 64, 256, ms / 4, ms, ms]);
  const tenths = choose([1, 2, 3, 4, 5, 6, 7, 8, 9, 10]);
  return clamp(ms + (choose([-1, 1]) * range * tenths) / 10);
}

function shiftCount(count: number, min: number, { choose, shouldChange }: Random): number {
  return shouldChange() ? Math.max(min, count + choose([-2, -1, -1, 0, 0, 1, 1, 2])) : count;
}

function shiftTrigger<T extends { readonly after?: Trigger }>(part: T, random: Random): T {
  const { after } = part;
  if (after === undefined || 'fault' in after || random.choose([true, false])) return part;
  return { ...part, after: { ...after, nth: shiftCount(after.nth, 1, random) } };
}

function mapOperations(
  scenario: Scenario,
  change: (planned: PlannedOperation) => PlannedOperation,
): Scenario {
  const clients = scenario.clients.map((plan) => ({
    ...plan,
    operations: plan.operations.map(change),
  }));
  return { ...scenario, clients };
}

const shiftOperations: Edit = (scenario, random) =>
  mapOperations(scenario, (planned) => ({
    ...shiftTrigger(planned, random),
    afterMs: shiftTime(planned.afterMs, random),
  }));

const shiftFaults: Edit = (scenario, random) => ({
  ...scenario,
  faults: scenario.faults.map((fault): Fault => ({
    ...shiftTrigger(fault, random),
    atMs: shiftTime(fault.atMs, random),
    forMs: Math.max(1, shiftTime(fault.forMs, random)),
  })),
});

/** A change in timing reorders the system calls, so a variation may crash at any of the next ones. */
const shiftCrashPoints: Edit = (scenario, { choose }) => ({
  ...scenario,
  faults: scenario.faults.map((fault) => {
    const point = crashPointOf(fault);
    if (point === undefined) return fault;
    const { stack: _, ...sameCall } = point;
    const nth = choose([1, 2, 3, 4, 5, 6, 7, 8]);
    const anyCall = { nth, ...(point.firstStart && { firstStart: point.firstStart }) };
    return {
      ...fault,
      point: choose<CrashPoint>([point, sameCall, { ...sameCall, nth }, anyCall]),
    };
  }),
});

function shiftOverride(override: Override, random: Random): Override {
  const timed = 'ms' in override ? { ...override, ms: shiftTime(override.ms, random) } : override;
  if ('sync' in timed) return { ...timed, sync: shiftCount(timed.sync, 0, random) };
  if (!('occurrence' in timed)) return timed;
  return { ...timed, occurrence: shiftCount(timed.occurrence, 0, random) };
}

const shiftOverrides: Edit = (scenario, random) => ({
  ...scenario,
  overrides: scenario.overrides.map((override) => shiftOverride(override, random)),
});

/** Scales the whole schedule, as if the system had become faster or slower. */
const scaleTimes: Edit = (scenario, { choose }) => {
  const factor = choose([0.5, 0.7, 0.9, 1.1, 1.25, 1.5, 2, 3]);
  const scale = (ms: number): number => clamp(Math.ceil(ms * factor));
  const scaled = mapOperations(scenario, (planned) => ({
    ...planned,
    afterMs: scale(planned.afterMs),
  }));
  const faults = scenario.faults.map((fault) => ({
    ...fault,
    atMs: scale(fault.atMs),
    forMs: scale(fault.forMs),
  }));
  return { ...scaled, faults };
};

/** Sends some clients to other replicas first. */
const redirectClients: Edit = (scenario, { choose, shouldChange }) => {
  const others = Array.from({ length: scenario.replicas - 1 }, (_, index) => index + 1);
  if (others.length === 0) return scenario;
  const clients = scenario.clients.map((plan) =>
    shouldChange() ? { ...plan, firstReplica: choose([0, ...others]) } : plan,
  );
  return { ...scenario, clients };
};

/**
 * Adds random message delays. If the scenario's overrides drop or duplicate specific messages, also
 * does so at random, because the changed system may no longer send those exact messages.
 */
const addNoise: Edit = (scenario, { choose }, { delayMsMax }) => {
  if (delayMsMax === 0) return scenario;
  const jitterMs = Math.min(delayMsMax, choose([2, 5, 20, 60]));
  const { overrides, noise } = scenario;
  const longest = (kind: Override['kind']): number =>
    overrides.reduce(
      (max, override) =>
        override.kind === kind && 'ms' in override ? Math.max(max, override.ms) : max,
      0,
    );
  const rate = (kind: Override['kind']): number =>
    overrides.some((override) => override.kind === kind) ? choose([20, 80, 200]) : 0;
  const added: Noise = {
    delayMsMax: Math.max(
      noise?.delayMsMax ?? 0,
      choose([jitterMs, Math.max(jitterMs, longest('delay'))]),
    ),
    dropPerMille: Math.max(noise?.dropPerMille ?? 0, rate('drop')),
    duplicatePerMille: Math.max(noise?.duplicatePerMille ?? 0, rate('duplicate')),
    diskMsMax: Math.max(noise?.diskMsMax ?? 0, longest('slow-sync')),
  };
  return { ...scenario, noise: added };
};

function chooseFrom<T>([first, ...others]: readonly T[], choose: Choose): T | undefined {
  return first === undefined ? undefined : choose([first, ...others]);
}

/**
 * Replaces the recorded operation order of a real-time run with pauses, which other edits can then
 * change.
 */
const unpinOrder: Edit = (scenario, _, { spans }) => ({
  ...scenario,
  clients: scenario.clients.map((plan, client) => ({
    ...plan,
    operations: plan.operations.map((planned, position) => {
      if (spanOf(planned) === null) return planned;
      const pauseMs =
        (spans[client]?.[position]?.fromMs ?? 0) - (spans[client]?.[position - 1]?.toMs ?? 0);
      const { node, operation } = planned;
      return {
        ...(node !== undefined && node !== 'event' && { node }),
        afterMs: clamp(pauseMs),
        operation,
      };
    }),
  })),
});

/**
 * Picks operations from two clients and postpones the earlier one so that they overlap, based on
 * their replayed timings.
 */
const overlapOperations: Edit = (scenario, { choose }, { spans }) => {
  const timed = spans.flatMap((clientSpans, client) =>
    clientSpans.map((span, position) => ({ ...span, client, position })),
  );
  const first = chooseFrom(timed, choose);
  const second = chooseFrom(
    timed.filter(({ client }) => client !== first?.client),
    choose,
  );
  if (first === undefined || second === undefined) return scenario;
  // Effects tend to happen just before a call returns, so favor times near the end of the call.
  const pickTime = ({ fromMs, toMs }: Span): number =>
    toMs - (toMs - fromMs) * (choose([0, 1, 2, 3, 4, 5, 6, 7, 8]) / 8) ** 2;
  const gapMs = pickTime(second) - pickTime(first);
  const { client, position } = gapMs > 0 ? first : second;
  const early = scenario.clients[client]?.operations[position];
  return mapOperations(scenario, (planned) =>
    planned === early ? { ...planned, afterMs: clamp(planned.afterMs + Math.abs(gapMs)) } : planned,
  );
};

/**
 * Appends extra reads. Shrinking keeps only the read that observed the bug, and that read may now
 * run too early.
 */
const repeatReads: Edit = (scenario, { choose }, { spans, isRead }) => {
  const reads = scenario.clients
    .flatMap(({ operations }) => operations.map(({ operation }) => operation))
    .filter(isRead);
  const endMs = spans.flat().reduce((max, { toMs }) => Math.max(max, toMs), 0);
  const clients = scenario.clients.map((plan) => {
    const added = [0, choose([0, endMs])].flatMap((pauseMs) => {
      const operation = chooseFrom(reads, choose);
      return operation === undefined ? [] : [{ afterMs: clamp(pauseMs), operation }];
    });
    return { ...plan, operations: [...plan.operations, ...added] };
  });
  return { ...scenario, clients };
};

/** Returns variation number `attempt`. The same arguments give the same variation. */
export function variationOf(scenario: Scenario, attempt: number, baseline: Baseline): Scenario {
  const choose = createChooser(attempt);
  const eighths = choose([1, 2, 4, 8]);
  const random = { choose, shouldChange: () => choose([0, 1, 2, 3, 4, 5, 6, 7]) < eighths };
  const sometimes = (edit: Edit): Edit[] => choose([[edit], [], []]);
  const shifts = [shiftOperations, ...sometimes(scaleTimes)];
  const edits = [
    unpinOrder,
    ...choose([[overlapOperations], shifts, shifts]),
    shiftFaults,
    shiftCrashPoints,
    shiftOverrides,
    ...sometimes(redirectClients),
    ...sometimes(addNoise),
    ...choose([[repeatReads], []]),
  ];
  const origin = choose([false, true, true]) ? withSeed(scenario, attempt) : scenario;
  return edits.reduce<Scenario>((varied, edit) => edit(varied, random, baseline), origin);
}
