// Nearby schedules of a scenario. A variation keeps the operations, the kinds of faults and the cluster
// settings, and changes when and where things happen. It loses or duplicates messages only if the
// scenario does, so it never asks a system to survive a new kind of fault.

import type { Fault, Trigger } from '../faults/fault.ts';
import type { Choose } from '../generate/pick.ts';
import type { Noise, Override, PlannedOperation, Scenario } from '../scenario/scenario.ts';
import { MS_MAX } from '../scenario/schema-parts.ts';
import { spanOf } from '../scenario/span.ts';
import { chooser } from '../shrink/schedule.ts';

interface Random {
  readonly choose: Choose;
  /** Decides whether to change one more value. */
  readonly shouldChange: () => boolean;
}

type Edit = (scenario: Scenario, random: Random) => Scenario;

const clamp = (ms: number): number => Math.min(MS_MAX, Math.max(0, Math.round(ms)));

/** Moves a time. The right scale is unknown: it may be one message delay or a whole timeout. */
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
  if (after === undefined || random.choose([true, false])) return part;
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

/** Moves the recorded intervals of real processes' operations. Each client keeps its order. */
const shiftSpans: Edit = (scenario, random) => ({
  ...scenario,
  clients: scenario.clients.map((plan) => {
    let toMs = 0;
    const operations = plan.operations.map((planned) => {
      const span = spanOf(planned);
      if (span === null) return planned;
      const fromMs = Math.max(toMs, shiftTime(span.fromMs, random));
      toMs = clamp(fromMs + span.toMs - span.fromMs);
      return { ...planned, span: { fromMs, toMs } };
    });
    return { ...plan, operations };
  }),
});

const shiftFaults: Edit = (scenario, random) => ({
  ...scenario,
  faults: scenario.faults.map((fault): Fault => ({
    ...shiftTrigger(fault, random),
    atMs: shiftTime(fault.atMs, random),
    forMs: Math.max(1, shiftTime(fault.forMs, random)),
  })),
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
  const scaled = mapOperations(scenario, (planned) => {
    const span = spanOf(planned);
    const order = span && { span: { fromMs: scale(span.fromMs), toMs: scale(span.toMs) } };
    return { ...planned, ...order, afterMs: scale(planned.afterMs) };
  });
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

/** Adds noise of the kinds that the overrides have, since the messages they name may no longer exist. */
const addNoise: Edit = (scenario, { choose }) => {
  const { overrides, noise } = scenario;
  const longest = (kind: Override['kind']): number =>
    overrides.reduce(
      (max, one) => (one.kind === kind && 'ms' in one ? Math.max(max, one.ms) : max),
      0,
    );
  const rate = (kind: Override['kind']): number =>
    overrides.some((one) => one.kind === kind) ? choose([20, 80, 200]) : 0;
  const added: Noise = {
    delayMsMax: Math.max(
      noise?.delayMsMax ?? 0,
      choose([2, 5, 20, longest('delay'), longest('delay')]),
    ),
    dropPerMille: Math.max(noise?.dropPerMille ?? 0, rate('drop')),
    duplicatePerMille: Math.max(noise?.duplicatePerMille ?? 0, rate('duplicate')),
    diskMsMax: Math.max(noise?.diskMsMax ?? 0, longest('slow-sync')),
  };
  return { ...scenario, noise: added };
};

/**
 * Returns variation number `attempt`, which is the same in every search. `canDelay` says whether the
 * host may delay single messages.
 */
export function variationOf(scenario: Scenario, attempt: number, canDelay: boolean): Scenario {
  const choose = chooser(attempt);
  const eighths = choose([1, 2, 4, 8]);
  const random = { choose, shouldChange: () => choose([0, 1, 2, 3, 4, 5, 6, 7]) < eighths };
  const occasional = [scaleTimes, redirectClients, ...(canDelay ? [addNoise] : [])];
  const edits = [
    shiftOperations,
    shiftSpans,
    shiftFaults,
    shiftOverrides,
    ...occasional.filter(() => choose([true, false, false])),
  ];
  const seed = choose([scenario.seed, attempt, attempt]);
  return edits.reduce<Scenario>((varied, edit) => edit(varied, random), { ...scenario, seed });
}
