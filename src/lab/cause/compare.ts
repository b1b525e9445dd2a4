// Compares a failure with the most similar run that passes.

import type { Comparison } from '../run/cause.ts';
import type { FaultPeriod, RunOutcome } from '../run/outcome.ts';
import type { Scenario } from '../scenario/scenario.ts';
import { spansOf } from '../shrink/times.ts';
import type { Row } from './rows.ts';
import { foldRepeats, toRows } from './rows.ts';
import type { RecordedRun, Trail } from './trail.ts';

const STEPS_MAX = 2;
const PLACES_MAX = 3;
/** The gap between operations that must not overlap. */
const APART_MS = 500;
/** Recovery continues for about this long after a fault has ended. */
const RECOVERY_MS = 5000;

export interface Variant {
  readonly change: string;
  readonly scenario: Scenario;
}

/** A brief idle period postpones the final reads as the fault did, so that they do not shift the steps. */
export function withoutFault(scenario: Scenario, { fault: index, fromMs }: FaultPeriod): Variant {
  const { faults } = scenario;
  const kind = faults[index]?.kind ?? '';
  const isOnly = faults.filter((fault) => fault.kind === kind).length === 1;
  const change = isOnly ? `without the ${kind} fault` : `without fault ${String(index + 1)}`;
  const idle = { kind: 'idle', atMs: Math.ceil(fromMs) + APART_MS, forMs: 1 } as const;
  return { change, scenario: { ...scenario, faults: faults.with(index, idle) } };
}

/** Returns the variants for a failure that needs no particular fault, the most similar first. */
export function calmerVariants(scenario: Scenario, outcome: RunOutcome): Variant[] {
  const calm = { ...scenario, faults: [], noise: null };
  const spans = spansOf(scenario, outcome);
  const order = spans.flat().sort((left, right) => left.fromMs - right.fromMs);
  const clients = scenario.clients.map((plan, client) => ({
    ...plan,
    operations: plan.operations.map((planned, nth) => ({
      ...planned,
      span: { fromMs: APART_MS * (1 + order.findIndex((span) => span === spans[client]?.[nth])) },
    })),
  }));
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

/** Returns null if the runs took the same steps and executed the same statements. */
export function compareRuns(
  trail: Trail,
  failing: RecordedRun,
  passing: RecordedRun,
  change: string,
): Comparison | null {
  const healedMs = Math.max(
    0,
    ...failing.outcome.faultPeriods.map(({ fromMs, toMs }) => toMs ?? fromMs),
  );
  // One run may wait longer for its verdict, and then runs periodic work that has nothing to do with it.
  const untilMs = Math.max(Math.min(endOf(failing), endOf(passing)), healedMs + RECOVERY_MS);
  // Only a failure has final reads that its verdict names.
  const findRows = (run: RecordedRun): Row[] =>
    toRows(trail, trail.stepsOf({ ...run, judgement: passing.judgement })).filter(
      ({ step, carries }) => carries || step.atMs <= untilMs,
    );
  const [failingRows, passingRows] = [findRows(failing), findRows(passing)];
  const rowsOf = (run: RecordedRun): Row[] => (run === failing ? failingRows : passingRows);
  const differenceOf = (run: RecordedRun, other: RecordedRun): Comparison['failing'] => {
    const places = [...run.recording.statements].flatMap(([key, { place, atMs }]) =>
      other.recording.statements.has(key) || atMs > untilMs ? [] : place,
    );
    // If the other run lost a reply, only the steps after that reply are of interest.
    const unanswered = rowsOf(other).filter(({ step }) =>
      /^(?:reply lost|no reply)/.test(step.problem ?? ''),
    );
    const rows = foldRepeats(subtract(rowsOf(run), rowsOf(other))).filter(
      ({ step }) =>
        !unanswered.some(({ step: lost }) => lost.atMs === step.atMs && lost.node === step.node),
    );
    return {
      steps: rows.slice(0, STEPS_MAX).map(({ step }) => step),
      places: [...new Set(places)].slice(0, PLACES_MAX),
    };
  };
  const sides = {
    failing: differenceOf(failing, passing),
    passing: differenceOf(passing, failing),
  };
  const [first] = sides.failing.steps;
  // The failure may have taken all steps of the pass, but later.
  if (first !== undefined && sides.passing.steps.length === 0) {
    const next = rowsOf(passing)
      .map(({ step }) => step)
      .filter(({ node, atMs }) => node === first.node && atMs >= first.atMs);
    sides.passing = { ...sides.passing, steps: next.slice(0, STEPS_MAX) };
  }
  return Object.values(sides).some(({ steps, places }) => steps.length + places.length > 0)
    ? { change, ...sides }
    : null;
}
