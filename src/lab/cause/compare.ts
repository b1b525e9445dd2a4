// Compares a failure with the most similar run that passes.

import type { CauseStep, Comparison } from '../run/cause.ts';
import type { FaultPeriod, RunOutcome } from '../run/outcome.ts';
import { recordedEventsOf, withFaults, withoutWait } from '../run/recorded-events.ts';
import type { Scenario } from '../scenario/scenario.ts';
import { spansOf } from '../shrink/times.ts';
import type { Row } from './rows.ts';
import { foldRepeats, toRows } from './rows.ts';
import type { RecordedRun, Trail } from './trail.ts';

const STEPS_MAX = 2;
const PLACES_MAX = 3;
/** A step or line is the failure's own only if at least this many passing runs lack it. */
export const PASSES_MIN = 3;
/** The gap between operations that must not overlap. */
const APART_MS = 500;
/** Recovery continues for about this long after a fault has ended. */
const RECOVERY_MS = 5000;

export interface Variant {
  readonly change: string;
  readonly scenario: Scenario;
}

/** A brief idle period postpones the final reads as the fault did, so that they do not shift the steps. */
export function withoutFault(
  scenario: Scenario,
  { fault: index, fromMs }: FaultPeriod,
  outcome: RunOutcome,
): Scenario {
  const idle = { kind: 'idle', atMs: Math.ceil(fromMs) + APART_MS, forMs: 1 } as const;
  return withFaults(scenario, scenario.faults.with(index, idle), outcome);
}

/** Returns the variants for a failure that needs no particular fault, the most similar first. */
export function calmerVariants(scenario: Scenario, outcome: RunOutcome): Variant[] {
  const calm = { ...withFaults(scenario, [], outcome), noise: null };
  const events = recordedEventsOf(scenario, outcome);
  const spans = spansOf(scenario, outcome);
  const order = spans.flat().sort((left, right) => left.fromMs - right.fromMs);
  const clients = scenario.clients.map((plan, client) => {
    const operations = plan.operations.map((planned, nth) => ({
      ...planned,
      span: { fromMs: APART_MS * (1 + order.findIndex((span) => span === spans[client]?.[nth])) },
    }));
    if (outcome.dispatches === undefined) return { ...plan, operations };
    // Events may have reordered or omitted the operations of a client.
    const sent = operations
      .filter(({ span }) => span.fromMs > 0)
      .sort((left, right) => left.span.fromMs - right.span.fromMs);
    return { ...plan, operations: sent.map((planned) => withoutWait(planned, events)) };
  });
  const isCalm = scenario.faults.length === 0 && scenario.noise === null;
  const change = `without ${scenario.faults.length > 0 ? 'faults or ' : ''}random delays`;
  return [
    ...(isCalm ? [] : [{ change, scenario: calm }]),
    ...(order.length > 1
      ? [
          {
            change: 'with one operation at a time',
            scenario: { ...scenario, noise: null, clients },
          },
        ]
      : []),
  ];
}

/** Returns scenarios that keep all faults and yet may pass: with other seeds, or with one fault very brief. */
export function nearbyScenarios(scenario: Scenario): Scenario[] {
  const { faults, seed } = scenario;
  return [
    ...faults.map((fault, index) => ({
      ...scenario,
      faults: faults.with(index, { ...fault, forMs: 1 }),
    })),
    ...[1, 2].map((offset) => ({ ...scenario, seed: seed + offset })),
  ].reverse();
}

/** Removes one equal row for each of `others`, so that a mere change of order is no difference. */
function subtract(rows: readonly Row[], others: readonly Row[]): Row[] {
  const counts = new Map<string, number>();
  for (const { key } of others) counts.set(key, (counts.get(key) ?? 0) + 1);
  return rows.filter(({ key }) => {
    const left = counts.get(key) ?? 0;
    counts.set(key, left - 1);
    return left <= 0;
  });
}

const endOf = ({ recording }: RecordedRun): number => recording.steps.at(-1)?.atMs ?? 0;

export interface ComparedRuns {
  readonly failing: RecordedRun;
  /** The most similar run that passes, and how its scenario differs. */
  readonly passing: RecordedRun;
  readonly change: string;
  /** The nearby runs that fail and those that pass, including these two. */
  readonly failures: readonly RecordedRun[];
  readonly passes: readonly RecordedRun[];
  /** Further passes, in which a fault starts at another step. */
  readonly movedPasses: readonly RecordedRun[];
  /** The names of the nodes whose code is of no interest. */
  readonly standIns: readonly string[];
}

type Sides<T> = Readonly<Record<'failing' | 'passing', readonly T[]>>;

/** If the other run lost a reply, only the steps after that reply are of interest. */
function differenceOf(rows: readonly Row[], others: readonly Row[]): Row[] {
  const unanswered = others.filter((row) => row.isUnanswered);
  return subtract(rows, others).filter(
    ({ step }) =>
      !unanswered.some(({ step: lost }) => lost.atMs === step.atMs && lost.node === step.node),
  );
}

const firstSteps = (rows: readonly Row[]): CauseStep[] =>
  foldRepeats(rows)
    .slice(0, STEPS_MAX)
    .map(({ step }) => step);

function compareSteps(trail: Trail, runs: ComparedRuns, untilMs: number): Sides<CauseStep> {
  // Only a failure has final reads that its verdict names.
  const findRows = (run: RecordedRun): Row[] =>
    toRows(trail, trail.stepsOf({ ...run, judgement: runs.passing.judgement })).filter(
      ({ step, carries }) => carries || step.atMs <= untilMs,
    );
  const failing = findRows(runs.failing);
  const passing = findRows(runs.passing);
  const failures = runs.failures.map(findRows);
  const passes = [...runs.passes, ...runs.movedPasses].map(findRows);
  const countsOf = (key: string, all: readonly Row[][]): number[] =>
    all.map((rows) => rows.filter((row) => row.key === key).length);
  const extra = differenceOf(failing, passing);
  const lacking = differenceOf(passing, failing);
  // A message that is lost, late or refused only restates the fault.
  const own = extra.filter(
    ({ key, step }) =>
      passes.length >= PASSES_MIN &&
      step.problem === undefined &&
      Math.min(...countsOf(key, failures)) > Math.max(...countsOf(key, passes)),
  );
  // The failure may have taken all steps of the pass, but later.
  const { node, atMs = Infinity } = extra[0]?.step ?? {};
  const next = passing.filter(({ step }) => step.node === node && step.atMs >= atMs);
  // A file call from a line that both runs use is merely the next one.
  const isTelling = (others: readonly Row[], { kind, step }: Row): boolean =>
    kind !== 'file' || !others.some((other) => other.step.place === step.place);
  return {
    failing: firstSteps(own.filter((row) => isTelling(passing, row))),
    passing: firstSteps(
      (lacking.length > 0 ? lacking : next).filter((row) => isTelling(failing, row)),
    ),
  };
}

function compareLines(
  runs: ComparedRuns,
  untilMs: number,
): Sides<string> & { underFault: string[] } {
  const { failing, passing, failures, passes, movedPasses, standIns } = runs;
  const allPasses = [...passes, ...movedPasses];
  const placesIn = (
    { recording }: RecordedRun,
    all: readonly RecordedRun[],
    none: readonly RecordedRun[],
  ): string[] => {
    const places = [...recording.statements].flatMap(([key, { place, atMs, node = '' }]) => {
      const hasRun = (run: RecordedRun): boolean => run.recording.statements.has(key);
      const isRelevant = atMs <= untilMs && !standIns.includes(node);
      return isRelevant && all.every(hasRun) && !none.some(hasRun) ? place : [];
    });
    return [...new Set(places)];
  };
  const hasEnoughPasses = allPasses.length >= PASSES_MIN;
  const own = hasEnoughPasses ? placesIn(failing, [], allPasses) : [];
  // A wrong error handler often runs without harm if the fault comes at another moment.
  const underFault = hasEnoughPasses ? placesIn(failing, failures, passes) : [];
  return {
    failing: own.slice(0, PLACES_MAX),
    passing: placesIn(passing, allPasses, [failing]).slice(0, PLACES_MAX),
    underFault: underFault.filter((place) => !own.includes(place)).slice(0, PLACES_MAX),
  };
}

/** Returns null if the runs took the same steps and executed the same statements. */
export function compareRuns(trail: Trail, runs: ComparedRuns): Comparison | null {
  const { failing, passing, change } = runs;
  const healedMs = Math.max(
    0,
    ...failing.outcome.faultPeriods.map(({ fromMs, toMs }) => toMs ?? fromMs),
  );
  // One run may wait longer for its verdict, and then runs periodic work that has nothing to do with it.
  const untilMs = Math.max(Math.min(endOf(failing), endOf(passing)), healedMs + RECOVERY_MS);
  const steps = compareSteps(trail, runs, untilMs);
  const places = compareLines(runs, untilMs);
  if ([...Object.values(steps), ...Object.values(places)].flat().length === 0) return null;
  return {
    change,
    failing: { steps: steps.failing, places: places.failing },
    passing: { steps: steps.passing, places: places.passing },
    ...(places.underFault.length > 0 && { underFault: places.underFault }),
  };
}
