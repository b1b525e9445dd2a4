// Converts the raw random input of a case (its draft) into a scenario, for a system that declares
// only its operations. To vary cluster settings, a system must provide its own `interpret` hook.

import { hashNumber, mix, newHash } from '../../base/hash.ts';
import { COMMON_FAULTS } from '../faults/common.ts';
import type { Fault, TriggerKind } from '../faults/fault.ts';
import { customNameOf, listedKindOf } from '../faults/fault.ts';
import type { Operation, Operations } from '../run/operations.ts';
import { readKindsOf } from '../run/operations.ts';
import type { ClientPlan, Noise, PlannedOperation, Scenario } from '../scenario/scenario.ts';
import { SYSTEM_SCENARIO_FORMAT } from '../scenario/scenario.ts';
import { countPlannedOperations } from '../scenario/size.ts';
import { DENSE_OPERATIONS, isDenseCase } from './dense.ts';
import type { Draw } from './draw.ts';
import { chance, composite, fraction, oneOf, sample } from './draw.ts';
import type { Draft, Knobs, OperationDraft, FaultDraft } from './draft.ts';
import { generateFault, faultContextOf } from './faults.ts';
import { generateNoise, noiseOrNull } from './noise.ts';
import { withExpectedValues } from './expected-values.ts';
import { formsOf } from './forms.ts';
import { withFastPace, paceMs } from './pace.ts';
import { pick } from './pick.ts';
import type { InterpretContext, WorkloadSettings } from './interpreter-types.ts';
import type { NextOperation } from './schedules.ts';
import {
  FAULT_START_MS,
  denseClients,
  faultDuration,
  overlapping,
  readers,
  triggered,
  writers,
} from './schedules.ts';
import type { Strategy } from './strategies.ts';
import type { ScenarioParts, Stage } from './stage.ts';
import { allowsFault, crashKindsOf, stageOf, withinDownLimit } from './stage.ts';

/**
 * Picks an operation kind in proportion to its weight. `percentile` is a random number from 0 to
 * 99.
 */
function pickKind(
  kinds: readonly string[],
  weights: readonly number[],
  percentile: number,
): string {
  const weighted = kinds.flatMap((kind, index) =>
    Array.from({ length: weights[index % weights.length] ?? 1 }, () => kind),
  );
  const candidates = weighted.length === 0 ? kinds : weighted;
  return candidates[Math.floor((percentile * candidates.length) / 100)] ?? candidates[0] ?? '';
}

function seedOf({ key, pick }: OperationDraft): number {
  const hash = newHash();
  mix(hash, key);
  mix(hash, pick);
  return hashNumber(hash);
}

function clientPlans({ operations: drafts, knobs }: Draft, operations: Operations): ClientPlan[] {
  const plans: PlannedOperation[][] = Array.from({ length: 2 + knobs.clients }, () => []);
  drafts.forEach((draft, position) => {
    const kind = pickKind(operations.kinds, knobs.mix, draft.kind);
    plans[draft.client % plans.length]?.push({
      afterMs: Math.floor((draft.pause * paceMs(knobs) * 2) / 100),
      operation: operations.draw(kind, seedOf(draft), position),
    });
  });
  return plans.filter((plan) => plan.length > 0).map((planned) => ({ operations: planned }));
}

/**
 * Returns generators for the operations of a scripted case. If `hasOneKey` is true, they try to
 * reuse the first generated key.
 */
export function operationGenerators(
  operations: Operations,
  draft: Draft,
  hasOneKey = false,
  firstPosition = 0,
): Record<'write' | 'overwrite' | 'read' | 'any', NextOperation> {
  const readKinds = readKindsOf(operations);
  const writeKinds = operations.kinds.filter((kind) => !readKinds.includes(kind));
  let position = firstPosition;
  let key: unknown;
  const generatorFor =
    (kinds: readonly string[]): NextOperation =>
    (afterMs) => {
      const operationDraft = draft.operations[position % draft.operations.length];
      const { kind = 0 } = operationDraft ?? {};
      const candidates = kinds.length === 0 ? operations.kinds : kinds;
      const seed = operationDraft === undefined ? 0 : seedOf(operationDraft);
      const generateWithOffset = (seedOffset: number): Operation =>
        operations.draw(candidates[kind % candidates.length] ?? '', seed + seedOffset, position);
      let operation = generateWithOffset(0);
      key ??= operation['key'];
      // Regenerate the operation instead of overwriting its key, because each operation kind may
      // have its own key space.
      for (
        let seedOffset = 1;
        hasOneKey && seedOffset < KEY_ATTEMPTS_MAX && (operation['key'] ?? key) !== key;
        seedOffset++
      ) {
        operation = generateWithOffset(seedOffset);
      }
      position++;
      return { afterMs: Math.round(afterMs), operation: operation };
    };
  return {
    write: generatorFor(writeKinds),
    overwrite: generatorFor(operations.overwritingKinds ?? []),
    read: generatorFor(readKinds),
    any: generatorFor(operations.kinds),
  };
}

const KEY_ATTEMPTS_MAX = 50;

/**
 * The timing of a scripted case: the fault's start, its duration, and a time after it has healed.
 */
const SCRIPT_TIMING = { fromMs: 100, forMs: 300, healedMs: 600 } as const;

/**
 * Builds a scripted case with one fault. Every client writes before the fault, continues during it,
 * and reads after it heals. This is enough to expose most fault-related bugs, and such a small
 * scenario shrinks quickly.
 */
function scriptedScenario(
  { operations, failoverMs = 0 }: WorkloadSettings,
  draft: Draft,
  replicas: number,
  [fault]: readonly Fault[],
): Scenario | null {
  if (fault === undefined) return null;
  const { write, read, any } = operationGenerators(operations, draft);
  const { fromMs, healedMs } = SCRIPT_TIMING;
  const forMs = SCRIPT_TIMING.forMs + 2 * failoverMs;
  const faults = [{ ...fault, atMs: fromMs, forMs }];
  // Use at least one client per node, so that the faulty node always receives requests.
  const count = Math.max(2 + (draft.knobs.clients % 2), replicas);
  const clients = Array.from({ length: count }, () => ({
    operations: [
      write(0),
      write(fromMs - 20),
      any(50),
      read(50),
      // Write and read after the failover, while the old leader may be unaware that it was
      // replaced.
      ...(failoverMs > 0 ? [write(1.5 * failoverMs), read(0)] : []),
      read(healedMs - fromMs + failoverMs / 2),
      read(0),
    ],
  }));
  return { ...BASE_SCENARIO, replicas, clients, faults, seed: draft.seed };
}

const BASE_SCENARIO = {
  format: SYSTEM_SCENARIO_FORMAT,
  noise: null,
  overrides: [],
  progressWithinMs: null,
} as const;

/**
 * The longest message delay. It lets one-second locks and leases expire, which is the only way to
 * expose code that relies on them.
 */
export const DELAY_MS_MAX = 1_000;
const DELAY_MS = [0, 5, 20, 100, DELAY_MS_MAX];

function noiseFor(knobs: Knobs, supportedNoise: WorkloadSettings['noise']): Noise | null {
  const noNoise: Noise = { delayMsMax: 0, dropPerMille: 0, duplicatePerMille: 0, diskMsMax: 0 };
  const delayMsMax = pick(DELAY_MS, knobs.delay, 0);
  const levels = { ...generateNoise(knobs), delayMsMax };
  return noiseOrNull(
    supportedNoise.reduce((noise, knob) => ({ ...noise, [knob]: levels[knob] }), noNoise),
  );
}

/**
 * The number of consecutive cases that generate operation arguments from the same pool of seeds.
 * This many cases use most of the pool.
 */
const CASES_PER_POOL = 64;

/**
 * Selects the pool of seeds from which this case generates operation arguments. A pool has only 800
 * seeds, so values can repeat within a case even if the arbitrary has a huge range. The pool
 * changes every `CASES_PER_POOL` cases, so that a campaign can reach every value.
 */
function withArgumentPool(
  workload: WorkloadSettings,
  { index = 0 }: InterpretContext,
): WorkloadSettings {
  const offset = Math.floor(index / CASES_PER_POOL) * KEY_ATTEMPTS_MAX;
  const { operations } = workload;
  const draw: Operations['draw'] = (kind, seed, position) =>
    operations.draw(kind, seed + offset, position);
  // A spread would lose the methods of a class instance.
  return {
    ...workload,
    operations: Object.create(operations, { draw: { value: draw } }) as Operations,
  };
}

const DENSE_SHARE = 1 / 8;

/** Returns the scenario with the clients of a dense case, or null if the case is not dense. */
export function denseScenario(
  { operations, failoverMs = 0, runsServers = false }: WorkloadSettings,
  draft: Draft,
  context: InterpretContext,
  scenario: Scenario,
): Scenario | null {
  if ([0, operations.kinds.length].includes(readKindsOf(operations).length)) return null;
  const cases = composite((draw): Scenario | null => {
    if (!draw(isDenseCase(context, DENSE_SHARE))) return null;
    const { read, write, overwrite } = operationGenerators(operations, draft, true);
    // The remaining dense cases cover the other kinds of writes.
    const overwrites = (operations.overwritingKinds ?? []).length > 0 && draw(chance(0.75));
    const generators = { read, write: overwrites ? overwrite : write };
    const options = { failoverMs, runsServers, overwrites };
    const dense = { ...scenario, clients: draw(denseClients(generators, scenario, options)) };
    return countPlannedOperations(dense) <= DENSE_OPERATIONS.max ? dense : null;
  });
  return sample(cases, draft.seed, 0xde45);
}

/** Gives the disk faults of a generated case the form that they have on servers. */
function withServerDisks(scenario: Scenario): Scenario {
  const faults = scenario.faults.map((fault): Fault => {
    if (fault.kind === 'tear') return { seed: scenario.seed, ...fault, silent: true, strict: true };
    if (fault.kind === 'power-loss') return { seed: scenario.seed, ...fault };
    if (fault.kind !== 'disk-full') return fault;
    const { io: _, ...full } = fault;
    return full;
  });
  return { ...scenario, faults };
}

/** A busy machine keeps a runnable thread waiting for about this long. */
const ZEROMQ_THREAD_MS = 1;

/** Turns the clients and faults of a case into a scenario for the given workload. */
export function completeScenario(workload: WorkloadSettings, parts: ScenarioParts): Scenario {
  const { operations, progressWithinMs = null, hasServerFaults = false } = workload;
  const stage = stageOf(workload, parts.replicas, parts.faults.map(listedKindOf));
  const faults = withinDownLimit(
    stage,
    parts.faults.filter((fault) => allowsFault(stage, fault)),
  );
  const scenario = withExpectedValues(
    { ...BASE_SCENARIO, ...parts, faults, progressWithinMs },
    operations,
  );
  if (!hasServerFaults) return scenario;
  const isSimulated = workload.isLive !== true;
  return { ...withServerDisks(scenario), ...(isSimulated && { zeromqThreadMs: ZEROMQ_THREAD_MS }) };
}

const isAdded = (kind: string): boolean =>
  kind === 'client-link' || kind === 'slow-reader' || customNameOf(kind) !== null;

/** Adds the faults that only servers have to half of the random cases, so that they occur in combinations. */
function withServerFaults(
  stage: Stage,
  scenario: Scenario,
  hasPoints: boolean,
  draw: Draw,
): Scenario {
  const hasCommonKinds = stage.faults.some((kind) => kind in COMMON_FAULTS);
  if (draw(chance(0.5)) && hasCommonKinds) return scenario;
  const silentKinds = crashKindsOf(stage).filter((kind) => !(kind in COMMON_FAULTS));
  const faults = scenario.faults.map((fault): Fault => {
    if (fault.kind !== 'crash' && fault.kind !== 'tear') return fault;
    if (fault.kind === 'crash' && silentKinds.length > 0 && draw(chance(0.4))) {
      const { kind: _, target, ...timing } = fault;
      return draw(oneOf(...formsOf(draw(oneOf(...silentKinds)), target, timing)));
    }
    // This also reaches calls that no probe has seen.
    const point = { nth: Math.ceil(30 ** draw(fraction)) - 1 || 1 };
    return hasPoints ? { ...fault, point } : fault;
  });
  const timing = {
    atMs: Math.floor(2 * FAULT_START_MS * draw(fraction)),
    forMs: draw(oneOf(30, 150, 600, 1500)),
  };
  const forms = stage.faults
    .filter((kind) => !hasCommonKinds || isAdded(kind))
    .flatMap((kind) => formsOf(kind, draw(oneOf(...stage.targets)), timing));
  return { ...scenario, faults: forms.length === 0 ? faults : [...faults, draw(oneOf(...forms))] };
}

/** Converts a draft into a random case for the given workload. */
export function interpretWorkload(
  workload: WorkloadSettings,
  draft: Draft,
  context: InterpretContext,
): Scenario {
  const { runsServers = false, hasServerFaults = false, isLive = false } = workload;
  const pooled = withArgumentPool(workload, context);
  const random = randomScenario(pooled, runsServers ? withFastPace(draft) : draft, context);
  const scenario = denseScenario(pooled, draft, context, random) ?? random;
  const stage = stageOf(workload, context.replicas, context.faults);
  const onServers = composite((draw) => withServerFaults(stage, scenario, !isLive, draw));
  return completeScenario(
    workload,
    hasServerFaults ? sample(onServers, draft.seed, 0xfa17) : scenario,
  );
}

/** Real processes that spend most of a case without a quorum test little, so they get fewer faults. */
const SERVER_FAULTS_MAX = 3;

function generateFaults(
  { failoverMs = 0, runsServers = false }: WorkloadSettings,
  draft: Draft,
  context: InterpretContext,
): Fault[] {
  const { replicas } = context;
  const faultContext = faultContextOf(draft, context, replicas, COMMON_FAULTS);
  if (faultContext.kinds.length === 0) return [];
  return draft.faults.slice(0, runsServers ? SERVER_FAULTS_MAX : Infinity).map((faultDraft) => {
    const fault = {
      ...generateFault(faultDraft, faultContext),
      forMs: faultDuration(faultDraft, failoverMs),
    };
    // A single node has no leader role, so target it by index.
    return replicas === 1 && 'target' in fault ? { ...fault, target: 0 } : fault;
  });
}

/**
 * Builds a case for real processes from one long fault. In half of the cases, a second fault overlaps
 * it on another node. With `events`, that fault always exists and waits for one of them.
 */
function realTimeScene(
  { operations, failoverMs = 0 }: WorkloadSettings,
  draft: Draft,
  replicas: number,
  [main, other = main]: readonly Fault[],
  events: readonly TriggerKind[],
): Scenario | null {
  const [mainDraft, otherDraft = mainDraft] = draft.faults;
  if (!main || !other || !mainDraft || !otherDraft) return null;
  const minMs = Math.max(100, events.length > 0 ? 2 * failoverMs : failoverMs / 4);
  const first = {
    ...main,
    atMs: FAULT_START_MS,
    forMs: faultDuration(mainDraft, failoverMs, minMs),
  };
  const faults: Fault[] = [first];
  if (events.length > 0) faults.push(triggered(other, otherDraft, events, replicas));
  else if (replicas > 1 && otherDraft.nth % 2 === 0)
    faults.push(overlapping(first, other, otherDraft, replicas));
  const generators = operationGenerators(operations, draft, draft.knobs.keys > 0);
  const clients = [
    ...writers(generators, faults, replicas, failoverMs),
    ...readers(generators.read, faults, replicas, failoverMs),
  ];
  return { ...BASE_SCENARIO, replicas, clients, faults, seed: draft.seed };
}

/** Returns the noise of a strategy. Those that only reorder messages need delays, and no other noise. */
function strategyNoise(
  strategy: Strategy,
  knobs: Knobs,
  supported: WorkloadSettings['noise'],
): Scenario['noise'] {
  if (strategy !== 'pct' && strategy !== 'delay-bounded') return noiseFor(knobs, supported);
  const delay = 1 + (knobs.delay % (DELAY_MS.length - 1));
  const noise = noiseFor(
    { ...knobs, delay },
    supported.filter((knob) => knob === 'delayMsMax'),
  );
  return noise && { ...noise, pattern: strategy };
}

/** Background delays must stay far below the timeouts of servers. The `delay` fault exceeds them. */
const SERVER_DELAY_MS_MAX = 10;

function randomScenario(
  workload: WorkloadSettings,
  draft: Draft,
  context: InterpretContext,
): Scenario {
  const { operations, triggers, runsServers = false, failoverMs = 0 } = workload;
  const { replicas } = context;
  // A system that declares no triggers gets a fixed mix of scripted and random cases.
  const fixedMix = draft.seed % 4 === 3 ? 'random-walk' : 'scenes';
  const strategy = triggers === undefined ? fixedMix : context.strategy;
  const timed = generateFaults(workload, draft, context);
  // Elections and many log lines occur only because of another fault.
  const events =
    strategy === 'triggers' && runsServers && draft.seed % 2 === 0
      ? (triggers ?? []).filter(({ event }) => event !== 'answers')
      : [];
  if (strategy === 'scenes' || events.length > 0) {
    const scene = runsServers
      ? realTimeScene(workload, draft, replicas, timed, events)
      : scriptedScenario(workload, draft, replicas, timed);
    if (scene !== null) return scene;
  }
  const kinds = (triggers ?? []).filter(({ event }) => event !== 'leads');
  const faults = timed
    .map((fault, nth) =>
      strategy === 'triggers'
        ? triggered(fault, draft.faults[nth] as FaultDraft, kinds, replicas)
        : fault,
    )
    .sort((left, right) => left.atMs - right.atMs);
  const noise = strategyNoise(strategy, draft.knobs, workload.noise);
  const polling = runsServers
    ? readers(
        operationGenerators(operations, draft, false, draft.operations.length).read,
        faults,
        replicas,
        failoverMs,
      )
    : [];
  return {
    ...BASE_SCENARIO,
    replicas,
    seed: draft.seed,
    clients: [...clientPlans(draft, operations), ...polling],
    faults,
    noise:
      noise && runsServers
        ? { ...noise, delayMsMax: Math.min(noise.delayMsMax, SERVER_DELAY_MS_MAX) }
        : noise,
  };
}
