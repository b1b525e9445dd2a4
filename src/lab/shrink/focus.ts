// The first cuts in a scenario whose runs are expensive. They start from what its failed run has
// shown, and each makes all later runs faster.

import { listedKindOf, turnOf } from '../faults/fault.ts';
import type { LeaderChange } from '../run/observations.ts';
import type { Scenario } from '../scenario/scenario.ts';
import { condense, plannedExcerptOf } from './condense.ts';
import type { ShrinkHooks } from './hooks.ts';
import { swapReplicas } from './nearby.ts';
import type { FailedRun, ShrinkState } from './state.ts';
import { tryCandidate, tryCandidates } from './state.ts';
import type { TimedPart, Timeline } from './timeline.ts';
import { excerptOf, isBackground, isOperation, startAtOnce, timelineOf } from './timeline.ts';

/** The number of nearest faults that are tried alone with the named operations. */
const NEAREST_FAULTS = 2;

/** The number of operations in the first window around the violation. Each next one has four times as many. */
const FIRST_WINDOW = 2;

/** The numbers of faults in the episodes of a run with elections, and the seeds that each one gets. */
const EPISODES = { faults: [2, 3, 4], seeds: 12 } as const;

/** An episode begins this long before its first fault, so that the fault meets operations in flight. */
const LEAD_MS = 300;

/** The sizes of the excerpts of a long run: operations on the violation's key, and bursts of faults. */
const EXCERPT = { few: 10, many: 40, bursts: 3 } as const;

/** A planned schedule keeps its pauses, so it is tried only if its clients and faults ended within this time. */
const PLANNED_MS_MAX = 15_000;

/** Returns the parts, starting with those that are closest in time to the violation. */
export function nearestFirst({ parts, violatedMs }: Timeline): TimedPart[] {
  const named = parts.filter(({ isNamed }) => isNamed);
  const lastMs = Math.max(0, ...parts.map(({ fromMs }) => (fromMs < Infinity ? fromMs : 0)));
  const atMs = Math.min(violatedMs, lastMs);
  const foci = named.length > 0 ? named : [{ fromMs: atMs, toMs: atMs }];
  const distanceOf = ({ fromMs, toMs, isNamed }: TimedPart): number =>
    isNamed
      ? -1
      : Math.min(...foci.map((focus) => Math.max(0, fromMs - focus.toMs, focus.fromMs - toMs)));
  return parts
    .map((part) => ({ part, distance: Math.min(Number.MAX_VALUE, distanceOf(part)) }))
    .sort((left, right) => left.distance - right.distance)
    .map(({ part }) => part);
}

/** Yields growing selections: the named operations with one fault, and then with all that surrounds them. */
function* selectionsOf(timeline: Timeline): Iterable<TimedPart[]> {
  const nearest = nearestFirst(timeline);
  const operations = nearest.filter(isOperation);
  const faults = nearest.filter(({ part }) => part.kind === 'fault');
  const named = operations.filter(({ isNamed }) => isNamed);
  if (named.length > 0) {
    if (faults.length === 0) yield named;
    for (const fault of faults.slice(0, NEAREST_FAULTS)) yield [...named, fault];
  }
  for (let size = FIRST_WINDOW; named.length + size <= operations.length / 2; size *= 4) {
    const window = operations.slice(0, named.length + size);
    const farthest = nearest.indexOf(window.at(-1) as TimedPart);
    yield [
      ...window,
      ...faults.filter((fault, nth) => nth === 0 || nearest.indexOf(fault) < farthest),
    ];
  }
}

/**
 * Returns short periods with the nearest faults and their full load. A run starts with node 0 as its
 * leader, so the leader at the start of a period trades places with it.
 */
function episodesOf(
  timeline: Timeline,
  leaders: readonly LeaderChange[],
  hooks: ShrinkHooks,
): Scenario[] {
  const faults = nearestFirst(timeline).filter(({ part }) => part.kind === 'fault');
  const background = faults.filter(({ part }) => part.kind === 'fault' && isBackground(part.fault));
  const strikes = faults.filter((fault) => !background.includes(fault));
  return EPISODES.faults
    .filter((count) => count < strikes.length)
    .map((count) => {
      const chosen = strikes.slice(0, count);
      const startMs = Math.min(...chosen.map(({ fromMs }) => fromMs));
      const endMs = Math.max(...chosen.map(({ toMs }) => toMs));
      const load = timeline.parts.filter(
        (each) => isOperation(each) && each.fromMs >= startMs - LEAD_MS && each.fromMs <= endMs,
      );
      const leader = leaders.findLast(({ atMs, replica }) => atMs <= startMs && replica !== null);
      const episode = startAtOnce(excerptOf(timeline, [...background, ...chosen, ...load]));
      return swapReplicas(episode, [0, leader?.replica ?? 0], hooks);
    });
}

function* candidatesOf({ current, shrinking }: ShrinkState, run: FailedRun): Iterable<Scenario> {
  const timeline = timelineOf(current, run);
  const { parts, violatedMs } = timeline;
  for (const kept of selectionsOf(timeline))
    if (kept.length < parts.length) yield startAtOnce(excerptOf(timeline, kept));
  // Earlier faults often only decide which node wins an election, which another seed can do as well.
  const { leaders = [] } = run.outcome;
  const episodes = leaders.length > 1 ? episodesOf(timeline, leaders, shrinking) : [];
  for (let offset = 0; offset < EPISODES.seeds; offset++)
    for (const episode of episodes) yield { ...episode, seed: episode.seed + offset };
  // Unlike the other candidates, this one leaves the run unchanged up to the violation.
  yield excerptOf(
    timeline,
    parts.filter(({ fromMs }) => fromMs <= violatedMs && fromMs < Infinity),
  );
}

/** Replaces the current scenario with the first excerpt of its failed run that also fails. */
export const focusOnViolation = (state: ShrinkState, run: FailedRun): Promise<void> =>
  tryCandidates(state, candidatesOf(state, run));

/** Groups the faults that start together, such as the crashes of all nodes, and keeps their order. */
function burstsOf(faults: readonly TimedPart[]): TimedPart[][] {
  const [first] = faults;
  if (first === undefined) return [];
  const burst = faults.filter(({ fromMs }) => Math.abs(fromMs - first.fromMs) <= LEAD_MS);
  return [burst, ...burstsOf(faults.filter((fault) => !burst.includes(fault)))];
}

/** Returns the first burst with each combination of fault kinds. */
function oneOfEachKind(bursts: readonly TimedPart[][]): TimedPart[][] {
  const labels = bursts.map((burst) =>
    burst.flatMap(({ part }) => (part.kind === 'fault' ? listedKindOf(part.fault) : [])).join(),
  );
  return bursts.filter((_, index) => labels.indexOf(labels[index] ?? '') === index);
}

/** Returns the earliest time after which some node answered none of the operations. */
function silenceMsOf(operations: readonly TimedPart[]): number {
  const answers = operations
    .filter(({ isOk }) => isOk)
    .sort((left, right) => left.toMs - right.toMs);
  return Math.min(...new Map(answers.map(({ node, toMs }) => [node, toMs])).values());
}

/** Whether an excerpt of a run in real time has the planned schedule of its parts, or their recorded order. */
export type Timing = 'planned' | 'recorded';

/** Returns selections from a long run for each timing, roughly in the order of their cost. */
function longRunSelections(
  state: ShrinkState,
  run: FailedRun,
  timeline: Timeline,
): Record<Timing, TimedPart[][]> {
  const { keys, violatedMs } = timeline;
  const begun = run.outcome.faultPeriods.map(({ fault }) => state.current.faults[fault]);
  const hasKey = ({ part }: TimedPart): boolean =>
    part.kind === 'operation' && (keys.size === 0 || keys.has(part.planned.operation.key));
  const isWrite = ({ part }: TimedPart): boolean =>
    part.kind === 'operation' && !state.operations?.isReadOnly(part.planned.operation);
  const parts = timeline.parts
    .filter(({ fromMs }) => fromMs <= violatedMs && fromMs < Infinity)
    .filter(({ part }) => part.kind !== 'fault' || begun.includes(part.fault))
    .map((each) => ({ ...each, isNamed: each.isNamed && hasKey(each) }))
    .sort((left, right) => right.fromMs - left.fromMs);
  // Only the final checks report a stall, which may have begun much earlier.
  const stalledMs =
    run.judgement.anomaly === 'liveness' ? silenceMsOf(parts.filter(isWrite)) : Infinity;
  const nearest = nearestFirst({ ...timeline, parts, violatedMs: Math.min(violatedMs, stalledMs) });
  const onKey = nearest.filter(hasKey);
  // A read matters only if the verdict names it, but a crash may follow from any operation.
  const suspects = onKey.filter((each) => each.isNamed || isWrite(each) || keys.size === 0);
  const few = suspects.slice(0, EXCERPT.few);
  const many = suspects.slice(0, EXCERPT.many);
  const turns = parts.filter(
    ({ part }) => part.kind === 'fault' && turnOf(part.fault) !== undefined,
  );
  const bursts = burstsOf(nearest.filter((each) => !isOperation(each) && !turns.includes(each)));
  // A fault can destroy only the data that was written before its end.
  const writtenMs = parts.findLast(({ isNamed }) => isNamed)?.fromMs ?? 0;
  const later = bursts.filter((burst) => burst.some(({ toMs }) => toMs >= writtenMs));
  const near = bursts.slice(0, EXCERPT.bursts).flat();
  const load = parts.filter(
    (each) =>
      isOperation(each) &&
      [...few, ...near].some(
        ({ fromMs, toMs }) => each.toMs >= fromMs - LEAD_MS && each.fromMs <= toMs + LEAD_MS,
      ),
  );
  // Without its fault, a failed write would succeed, and could repair the key.
  const done = few.filter(({ isOk }) => isOk);
  // A server may store a write only with the next one, and a fault on all nodes leaves none to hide its effect.
  const lastMs = Math.max(...done.filter(isWrite).map(({ toMs }) => toMs));
  const next = parts.findLast((each) => each.isOk && isWrite(each) && each.fromMs > lastMs);
  const widest = later.reduce((most, burst) => (burst.length > most.length ? burst : most), []);
  const complete = (selections: TimedPart[][]): TimedPart[][] =>
    selections
      .map((kept) => [...new Set([...kept, ...turns])])
      .filter((kept) => kept.length < timeline.parts.length);
  // Any node may win the next election, so all writes on the key stay, including those that have failed.
  const planned = [suspects, onKey].map((operations) => [...operations, ...bursts.flat()]);
  return {
    planned: keys.size > 0 && run.outcome.virtualMs <= PLANNED_MS_MAX ? complete(planned) : [],
    recorded: complete([
      [...few, ...(later[0] ?? bursts[0] ?? [])],
      ...(widest.length > 1 ? [[...done, ...(next ? [next] : []), ...widest]] : []),
      [...many, ...near],
      [...many, ...oneOfEachKind(later).flat()],
      [...many, ...load, ...near],
      [...onKey, ...bursts.flat()],
      parts,
    ]),
  };
}

/**
 * Like `focusOnViolation`, for a run in real time that is too long to repeat. Returns the timing of the
 * excerpt that has failed, or null if none has.
 */
export async function focusOnLongRun(state: ShrinkState, run: FailedRun): Promise<Timing | null> {
  const { current, shrinking } = state;
  const timeline = timelineOf(current, run);
  const { planned, recorded } = longRunSelections(state, run, timeline);
  for (const kept of planned)
    if (await tryCandidate(state, plannedExcerptOf(timeline, kept))) return 'planned';
  for (const kept of recorded)
    if (await tryCandidate(state, condense(current, run.outcome, kept, shrinking)))
      return 'recorded';
  return null;
}
