// Reduces a run to the facts from which the plan grows. They are plain data, so that a worker can send
// them and a checkpoint can store them.

import type { TornState, Unsynced } from '../faults/disk-loss.ts';
import { isTooSmallToTear, tornStatesOf } from '../faults/disk-loss.ts';
import type { CrashPoint, Faults } from '../faults/fault.ts';
import { CRASH_KINDS } from '../faults/fault.ts';
import type { SeenCall, SeenRequest } from '../run/activity.ts';
import type { RunOutcome } from '../run/outcome.ts';
import type { WatchedOutcome } from '../run/watch.ts';
import type { Scenario } from '../scenario/scenario.ts';
import type { Entity } from './entities.ts';
import { entitiesOf } from './entities.ts';
import { idlePollsOf, pollIntervalOf } from './polls.ts';
import { shapeOf } from './sequences.ts';

export const PHASES = ['operation', 'background', 'recovery', 'first-start'] as const;

/** One occurrence of a system call, at which a fault can start. */
export interface Step {
  readonly node: number;
  readonly phase: (typeof PHASES)[number];
  /** A fault that waits for `point` from `atMs` starts at `timeMs`. */
  readonly point: CrashPoint;
  readonly atMs: number;
  readonly timeMs: number;
  /** The number of operations that have started by then. */
  readonly operations: number;
  /** The shape of the latest of them. */
  readonly shape: string;
  readonly request?: Omit<SeenRequest, 'text'> | undefined;
  readonly entity?: Entity | undefined;
  /** Whether the step is a poll that found no work. */
  readonly isIdle?: true | undefined;
  /** If present, the step stands for this one state in which a power loss can leave the disk. */
  readonly lost?: TornState | undefined;
}

/** The calls that one node made from one site to change its files. */
interface FileCalls {
  readonly node: number;
  readonly point: CrashPoint;
  readonly calls: number;
  /** The states of the disk after those calls that permit different kinds of damage. */
  readonly disks: readonly Unsynced[];
}

export interface Observation {
  readonly nodeNames: readonly string[];
  readonly steps: readonly Step[];
  /** The longest delay of the timers at each line. */
  readonly timersMs: Readonly<Record<string, number>>;
  /** The delay of the shortest timer that seems to be a timeout. */
  readonly shortestTimeoutMs?: number | undefined;
  /** A job may start this much earlier or later, depending on when its node last polled. */
  readonly pollMs?: number | undefined;
  /** The fields of `state` that the nodes have reported. */
  readonly stateFields?: readonly string[] | undefined;
  /** The number of simulated events, which measures the cost of the run. */
  readonly events: number;
  /** The time at which the clients finished. */
  readonly endMs: number;
  /** Whether a write spanned two sectors. Null if nothing was written. */
  readonly canTear: boolean | null;
  /** Present if the run waited for file operations, but was not a probe. */
  readonly files?: readonly FileCalls[] | undefined;
  /** With `files`, the key of each crash that occurred at a point. */
  readonly struck?: readonly string[] | undefined;
}

export const NO_OBSERVATION: Observation = {
  nodeNames: [],
  steps: [],
  timersMs: {},
  events: 0,
  endMs: 0,
  canTear: null,
};

/** A fault begins to wait at most this long before its step, so that it counts few calls. */
const LEAD_MS = 250;
/** Paths may contain random words, and would then make every request look new. */
const CONTEXTS_MAX = 24;

const contextOf = ({ phase, shape, request, isIdle, entity }: Step): string =>
  JSON.stringify([phase, shape, request, isIdle, entity?.workflow, entity?.positions]);

function stepsOf(
  { faults }: Scenario,
  { history, faultPeriods, virtualMs }: RunOutcome,
  { replica: node, timesMs, requests, unsynced = [], call, stack, reply }: SeenCall,
  guessAt: (occurrence: number) => Pick<Step, 'isIdle' | 'entity'>,
): Step[] {
  const restarts = faultPeriods.filter(
    ({ replica, fault }) =>
      replica === node && CRASH_KINDS.some((kind) => kind === faults[fault]?.kind),
  );
  const all = timesMs.map((timeMs, index): Step | null => {
    const restart = restarts.find(
      ({ fromMs, toMs }) => fromMs < timeMs && timeMs <= (toMs ?? Infinity),
    );
    const isFirstStart = timeMs <= 0;
    if (isFirstStart ? call === 'send' : restart === undefined && timeMs > virtualMs) return null;
    const past = history.filter(({ time }) => time < timeMs);
    const invoked = past.filter(({ type }) => type === 'invoke');
    const { time: invokedMs = 0, input } = invoked.at(-1) ?? {};
    const fromMs = restart ? restart.fromMs + 2 : Math.max(invokedMs - 2, timeMs - LEAD_MS);
    // A timer of 0 ms takes 1 ms.
    const atMs = isFirstStart ? 0 : Math.max(1, Math.floor(fromMs));
    const nth = timesMs.slice(0, index + 1).filter((ms) => isFirstStart || ms >= atMs).length;
    if (nth === 0) return null;
    const request = requests?.[index];
    const isBusy = past.at(-1)?.type === 'invoke';
    return {
      node,
      phase: isFirstStart
        ? 'first-start'
        : restart
          ? 'recovery'
          : isBusy
            ? 'operation'
            : 'background',
      point: {
        call,
        stack,
        ...(nth > 1 && { nth }),
        ...(reply && { reply }),
        ...(isFirstStart && { firstStart: true }),
      },
      atMs,
      timeMs,
      operations: invoked.length,
      shape: input === undefined ? '' : shapeOf(input),
      request: request ? { peer: request.peer, label: request.label } : undefined,
      ...guessAt(index),
    };
  });
  // During the first operation, there is no acknowledged write to lose.
  const isEarly = ({ operations }: Step): boolean => operations < 2;
  const candidates = all
    .flatMap((step, index) => (step === null ? [] : { step, disk: unsynced[index] }))
    .sort((left, right) => Number(isEarly(left.step)) - Number(isEarly(right.step)));
  const byContext = new Map<string, Step>();
  for (const { step } of candidates) {
    const context = contextOf(step);
    if (!byContext.has(context) && byContext.size < CONTEXTS_MAX) byContext.set(context, step);
  }
  const torn = PHASES.flatMap((phase) => {
    const own = candidates.filter(({ step }) => step.phase === phase);
    return tornStatesOf(own.flatMap(({ disk }) => disk ?? [])).map(({ occurrence, lost }) => ({
      ...(own[occurrence]?.step as Step),
      lost,
    }));
  });
  return [...byContext.values(), ...torn];
}

export function observe(scenario: Scenario, outcome: RunOutcome): Observation {
  const { calls = [], timers = [] } = outcome.activity ?? {};
  const byDelay = timers.toSorted((left, right) => left.ms - right.ms);
  const timeout = byDelay.find(({ hasFired, isSignal }) => !hasFired || isSignal);
  const isIdle = idlePollsOf(outcome);
  const entityAt = entitiesOf(scenario, outcome);
  const guessAt = (call: SeenCall, nth: number): Pick<Step, 'isIdle' | 'entity'> => {
    if (isIdle(call, nth)) return { isIdle: true };
    const entity = entityAt(call, nth);
    return entity ? { entity } : {};
  };
  const pollMs = pollIntervalOf(outcome, isIdle);
  return {
    nodeNames: outcome.nodeNames ?? [],
    steps: calls.flatMap((call) => stepsOf(scenario, outcome, call, (nth) => guessAt(call, nth))),
    timersMs: Object.fromEntries(byDelay.map(({ place, ms }) => [place, ms])),
    ...(timeout && { shortestTimeoutMs: timeout.ms }),
    ...(pollMs > 0 && { pollMs }),
    ...(outcome.stateFields && { stateFields: Object.keys(outcome.stateFields) }),
    events: outcome.steps,
    endMs: outcome.virtualMs,
    canTear: calls.some(({ call }) => call === 'write') ? !isTooSmallToTear(calls) : null,
  };
}

/** Identifies a crash at a site, or one torn state there. */
export const strikeKeyOf = (
  { call, stack }: CrashPoint,
  { changes, sectors, zeros }: TornState = {},
): string => JSON.stringify([call, stack, changes, sectors, zeros]);

/** Observes a case that is not a probe. */
export function observeFiles(
  { faults }: Scenario,
  { activity, faultPeriods, steps, quietSteps = 0 }: WatchedOutcome,
): Observation {
  const files = (activity?.calls ?? []).flatMap(({ replica, call, stack, timesMs, unsynced }) => {
    const later = unsynced?.filter((_, nth) => (timesMs[nth] ?? 0) > 0) ?? [];
    const disks = new Set(tornStatesOf(later).flatMap(({ occurrence }) => later[occurrence] ?? []));
    return later.length === 0
      ? []
      : { node: replica, point: { call, stack }, calls: later.length, disks: [...disks] };
  });
  const struck = faultPeriods.flatMap(({ fault, point }) => {
    const { lost, zeros, point: wanted } = faults[fault] as Faults['tear'];
    // A guessed crash does not count, because it has lost random data.
    if (point === undefined || wanted?.stack === undefined) return [];
    return strikeKeyOf(point, lost && { ...lost, ...(zeros && { zeros }) });
  });
  // The first cases stand for the cost of their kind, but few of the later ones wait.
  const events = steps - quietSteps;
  return { ...NO_OBSERVATION, events, ...(files.length > 0 && { files, struck }) };
}

/** A planned case exists for its first fault. */
export const missedPoint = ({ faults: [first] }: Scenario, { faultPeriods }: RunOutcome): boolean =>
  first !== undefined && 'point' in first && !faultPeriods.some(({ fault }) => fault === 0);
