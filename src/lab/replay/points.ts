// Moves the crash points of a saved scenario to the calls that the program makes today. After an edit,
// a saved location may name no call or a different call, so it only decides what to try first.

import type { CrashPoint, Fault } from '../faults/fault.ts';
import {
  cutsPower,
  stopPointOf,
  targetOf,
  withoutTrigger,
  withStopPoint,
} from '../faults/fault.ts';
import type { CallSite, SeenCall } from '../run/activity.ts';
import { CALL_TIMES_MAX } from '../run/activity.ts';
import type { RunOutcome } from '../run/outcome.ts';
import type { RecordedEvents } from '../run/recorded-events.ts';
import { eventOf, recordedEventsOf } from '../run/recorded-events.ts';
import type { Scenario } from '../scenario/scenario.ts';
import { SUBSTITUTE_SEEDS, TOTAL_LOSS_SEED, withSeed } from '../faults/seeds.ts';

/** Yields scenarios to run, and receives the outcome of each, or null if the host failed. */
export type Trials<Result = void> = Generator<Scenario, Result, RunOutcome | null>;

/** A fault that waits for this occurrence never starts, but the host still watches the calls for it. */
const NEVER = Number.MAX_SAFE_INTEGER;
/** Each call site is tried up to the saved occurrence, and at this many from there on. */
const OCCURRENCES = 3;
/** Up to this many distinct points of one scenario are tried in every combination. */
const COMBINED_POINTS = 3;

/** A new point for a fault, with the other fields that change. Without a point, it starts on time. */
interface Move {
  readonly point?: CrashPoint;
  /** Waits from the start of the run, instead of the saved time or trigger. */
  readonly isEarly?: boolean;
  readonly seed?: number;
}

export const isDisarmed = (fault: Fault): boolean => stopPointOf(fault)?.nth === NEVER;

const hasStruck = ({ faultPeriods }: RunOutcome, index: number): boolean =>
  faultPeriods.some(({ fault }) => fault === index);

const siteKey = ({ call, stack, reply }: CrashPoint): string =>
  JSON.stringify([call, stack, reply]);

export const familyOf = ({ call, stack, reply }: CrashPoint): string =>
  call !== 'send' ? 'file' : reply ? 'reply' : stack?.[0]?.endsWith('`') ? 'statement' : 'socket';

/** Counts the frames that have the same file, and those that also have the same line. */
function similarity({ stack = [] }: CrashPoint, site: CallSite): number {
  const partsOf = (frames: readonly string[]): string[] =>
    frames.flatMap((frame) => [frame, frame.replace(/:\d+$/, '')]);
  const parts = partsOf(site.stack);
  return partsOf(stack).filter((part, index) => part === parts[index]).length;
}

/** Returns the indices of the faults that wait for each point, with the earliest point first. */
function groupByPoint({ faults }: Scenario): number[][] {
  const startOf = (fault: Fault): number => (stopPointOf(fault)?.firstStart ? -1 : fault.atMs);
  const groups = new Map<string, number[]>();
  for (const [index, fault] of [...faults.entries()].sort(
    ([, a], [, b]) => startOf(a) - startOf(b),
  )) {
    const point = stopPointOf(fault);
    if (point === undefined) continue;
    const key = [fault.kind, targetOf(fault), startOf(fault), siteKey(point)].join();
    groups.set(key, [...(groups.get(key) ?? []), index]);
  }
  return [...groups.values()];
}

function mapPoints(
  scenario: Scenario,
  indices: readonly number[],
  change: (fault: Fault, point: CrashPoint) => Fault,
): Scenario {
  const faults = scenario.faults.map((fault, index) =>
    indices.includes(index) ? change(fault, stopPointOf(fault) ?? {}) : fault,
  );
  return { ...scenario, faults };
}

export const disarm = (scenario: Scenario, indices: readonly number[]): Scenario =>
  mapPoints(scenario, indices, (fault, point) => withStopPoint(fault, { ...point, nth: NEVER }));

export function callsOfTarget(fault: Fault, { activity, nodeNames }: RunOutcome): SeenCall[] {
  const target = stopPointOf(fault)?.node ?? targetOf(fault);
  return (activity?.calls ?? []).filter(
    ({ replica }) =>
      typeof target !== 'number' || replica === target % (nodeNames?.length ?? Infinity),
  );
}

/** The search for the point of one group of faults, while the later groups are disarmed. */
class PointSearch {
  /** The moves at which the fault struck, each with the outcome of its run. */
  readonly hits = new Map<Move, RunOutcome>();
  readonly #scenario: Scenario;
  readonly #group: readonly number[];
  readonly #later: readonly number[];
  readonly #fault: Fault;
  readonly #saved: CrashPoint;
  readonly #nth: number;
  readonly #calls: readonly SeenCall[];
  readonly #events: RecordedEvents;
  readonly #results = new Map<string, boolean>();

  constructor(scenario: Scenario, [group = [], ...later]: readonly number[][], probe: RunOutcome) {
    this.#scenario = scenario;
    this.#events = recordedEventsOf(scenario, probe);
    this.#group = group;
    this.#later = later.flat();
    this.#fault = scenario.faults[group[0] ?? 0] as Fault;
    this.#saved = stopPointOf(this.#fault) ?? {};
    this.#nth = this.#saved.distinct ? 1 : (this.#saved.nth ?? 1);
    this.#calls = callsOfTarget(this.#fault, probe);
  }

  /** The faults of the group stay the same number of occurrences apart. */
  scenarioFor({ point, isEarly, seed }: Move): Scenario {
    const scenario = seed === undefined ? this.#scenario : withSeed(this.#scenario, seed, true);
    return mapPoints(scenario, this.#group, (fault, { nth: ownNth = 1, firstStart }) => {
      const untriggered = withoutTrigger(fault, eventOf(fault, this.#events)?.replica);
      const { nth: firstNth = 1, ...site } = point ?? {};
      const nth = firstNth + ownNth - (this.#saved.nth ?? 1);
      return withStopPoint(
        isEarly ? { ...untriggered, atMs: 0 } : fault,
        point && { ...site, ...(nth > 1 && { nth }), ...(firstStart && { firstStart }) },
      );
    });
  }

  /** Tries every call of the saved kind at the saved occurrence. One of them is a point that only moved. */
  *trySameCall(): Trials {
    for (const site of this.#sites())
      if (this.#isSameCall(site)) yield* this.#attempt({ point: { ...site, nth: this.#nth } });
  }

  /** Tries other occurrences, since edits split and join call sites, and related kinds of call. */
  *tryRelatedCalls(): Trials {
    const sites = this.#sites();
    for (const site of sites) yield* this.#tryOccurrences(site);
    // A faster program makes the call before the fault begins to wait.
    for (const site of sites.filter((each) => this.#isSameCall(each))) {
      const nth = this.#timesOf(site)?.filter((ms) => ms >= 1 && ms < this.#fault.atMs).length;
      if (nth) yield* this.#attempt({ point: { ...site, nth }, isEarly: true });
    }
    if (this.#sameCallHits().length === 0)
      for (const site of sites) yield* this.#tryOccurrences(site, true);
    if (this.#scenario.faults.some(({ kind }) => cutsPower(kind)))
      for (const move of Array.from(this.hits.keys()))
        for (const seed of this.#isSameCall(move.point ?? {})
          ? SUBSTITUTE_SEEDS
          : [TOTAL_LOSS_SEED])
          yield* this.#attempt({ ...move, seed });
  }

  /** Lets the fault strike without a location, if no call site of the saved kind was reached. */
  *tryAnywhere(): Trials {
    const { call } = this.#saved;
    if (this.#fault.kind !== 'pause') {
      // A site that names a temporary file differs in every run.
      if (call && this.#sameCallHits().length === 0) yield* this.#tryOccurrences({ call });
      if (this.hits.size === 0) yield* this.#tryOccurrences({});
    }
    if (!this.#hasAllStruck()) yield* this.#attempt({});
    if (!this.#hasAllStruck()) yield* this.#attempt({ isEarly: true });
  }

  #hasAllStruck(): boolean {
    return [...this.hits.values()].some((outcome) =>
      this.#group.every((index) => hasStruck(outcome, index)),
    );
  }

  #isSameCall({ call }: CrashPoint): boolean {
    return (this.#saved.call ?? call) === call;
  }

  #sameCallHits(): Move[] {
    return [...this.hits.keys()].filter(({ point = {} }) => this.#isSameCall(point));
  }

  #sites(): CallSite[] {
    const saved = this.#saved;
    const related = this.#calls.filter(
      (site) =>
        familyOf(site) === familyOf(saved) ||
        (!saved.stack && !site.reply && this.#isSameCall(site)),
    );
    const sites = new Map(
      related
        .map(({ call, stack, reply }) => ({ call, stack, ...(reply && { reply }) }))
        .map((site) => [siteKey(site), site]),
    );
    return [...sites.values()].sort((a, b) => similarity(saved, b) - similarity(saved, a));
  }

  /** Returns null unless the host has recorded the time of every call. */
  #timesOf(site: CrashPoint): number[] | null {
    const times = this.#calls.flatMap((seen) =>
      siteKey(seen) === siteKey(site) ? seen.timesMs : [],
    );
    return times.length === 0 || times.length >= CALL_TIMES_MAX ? null : times;
  }

  *#tryOccurrences(site: CrashPoint, isEarly = false): Trials {
    const mayBeJoined = site.call === this.#saved.call && familyOf(site) !== 'statement';
    const last = mayBeJoined ? 2 * (this.#nth + OCCURRENCES) : this.#nth - 1 + OCCURRENCES;
    for (let nth = 1; nth <= last; nth++)
      if (!(yield* this.#attempt({ point: { ...site, nth }, isEarly }))) return;
  }

  /** Returns whether the fault struck. Skips a run whose result is known. */
  *#attempt(move: Move): Trials<boolean> {
    const { point = {}, isEarly } = move;
    const fromMs = isEarly ? 0 : this.#fault.atMs;
    const times = this.#timesOf(point)?.filter((ms) =>
      this.#saved.firstStart ? ms <= 0 : ms >= fromMs,
    );
    if (times !== undefined && times.length < (point.nth ?? 1)) return false;
    const scenario = disarm(this.scenarioFor(move), this.#later);
    const key = JSON.stringify(scenario.faults);
    const known = this.#results.get(key);
    if (known !== undefined) return known;
    const outcome = yield scenario;
    const isHit = outcome !== null && this.#group.some((index) => hasStruck(outcome, index));
    if (isHit) this.hits.set(move, outcome);
    this.#results.set(key, isHit);
    return isHit;
  }
}

/** `probe` is a run in which the faults of `groups` were disarmed. */
function* moveGroups(
  scenario: Scenario,
  groups: readonly number[][],
  probe: RunOutcome,
  depth = 1,
): Trials {
  if (groups.length === 0) return;
  const search = new PointSearch(scenario, groups, probe);
  yield* search.trySameCall();
  const closest = [...search.hits];
  yield* search.tryRelatedCalls();
  yield* search.tryAnywhere();
  // A later point may lie in the recovery from this fault, so each hit is the probe for the next point.
  const hits = closest.length > 0 ? closest : [...search.hits];
  for (const [move, outcome] of depth < COMBINED_POINTS ? hits : hits.slice(0, 1))
    yield* moveGroups(search.scenarioFor(move), groups.slice(1), outcome, depth + 1);
}

/** `replay` is a run of the scenario as it was saved. */
export function* movePoints(scenario: Scenario, replay: RunOutcome): Trials {
  const groups = groupByPoint(scenario);
  const periods = replay.faultPeriods.filter(({ fault }) => groups.flat().includes(fault));
  // A host that cannot observe a node's calls has no points to offer.
  if (periods.some(({ point }) => point === undefined)) return;
  // A crash hides the calls that would have followed it.
  const probe = periods.length === 0 ? replay : yield disarm(scenario, groups.flat());
  if (probe !== null) yield* moveGroups(scenario, groups, probe);
}
