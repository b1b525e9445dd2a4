// Counts how much of its plan a campaign has run.

import { formatEstimate } from '../../base/numbers.ts';

/** The cases for one fault at one place. */
export interface PlanRow {
  readonly place: string;
  readonly fault: string;
  readonly planned: number;
  readonly run: number;
  /** The cases that ran, but did not reach their point. */
  readonly missed: number;
  /** The estimated cost of one case, as a multiple of the cheapest case. */
  readonly cost: number;
}

export interface PlanCoverage {
  readonly rows: readonly PlanRow[];
  /** Whether the remaining cases may reveal further points or durations. */
  readonly isGrowing: boolean;
  /** The faults that even the finished plan lacks, each with a remedy. */
  readonly gaps: readonly string[];
}

/** Combines the rows of each place and fault. */
export function mergeRows(
  rows: readonly PlanRow[],
  combinePlanned: (left: number, right: number) => number,
): PlanRow[] {
  const merged = new Map<string, PlanRow>();
  for (const row of rows) {
    const key = `${row.place}\n${row.fault}`;
    const { planned = 0, run = 0, missed = 0, cost = 0 } = merged.get(key) ?? {};
    merged.set(key, {
      ...row,
      planned: combinePlanned(planned, row.planned),
      run: run + row.run,
      missed: missed + row.missed,
      cost: Math.max(cost, row.cost),
    });
  }
  return [...merged].sort(([left], [right]) => (left < right ? -1 : 1)).map(([, row]) => row);
}

/** Shards have the same plan, although one may know more of it. They run different cases. */
export function addPlanCoverage(
  left?: PlanCoverage,
  right?: PlanCoverage,
): PlanCoverage | undefined {
  if (left === undefined || right === undefined) return left ?? right;
  return {
    rows: mergeRows([...left.rows, ...right.rows], Math.max),
    isGrowing: left.isGrowing && right.isGrowing,
    gaps: [...new Set([...left.gaps, ...right.gaps])].sort(),
  };
}

const sumOf = ({ rows }: PlanCoverage, valueOf: (row: PlanRow) => number): number =>
  rows.reduce((sum, row) => sum + valueOf(row), 0);

export const isPlanFinished = ({ rows, isGrowing }: PlanCoverage): boolean =>
  !isGrowing && rows.every(({ planned, run }) => run >= planned);

/** Returns a phrase such as `40 of at least 95 planned cases ran`. */
export function describePlanShare(plan: PlanCoverage): string {
  const planned = `${sumOf(plan, (row) => row.planned).toLocaleString('en')} planned cases ran`;
  if (isPlanFinished(plan)) return `all ${planned}`;
  return `${sumOf(plan, ({ run }) => run).toLocaleString('en')} of ${plan.isGrowing ? 'at least ' : ''}${planned}`;
}

/** Estimates the time to finish a plan that has taken `seconds` so far. */
export function describeTimeLeft(plan: PlanCoverage, seconds: number): string | null {
  const left = sumOf(plan, ({ planned, run, cost }) => Math.max(0, planned - run) * cost);
  const secondsLeft = Math.ceil((seconds * left) / sumOf(plan, ({ run, cost }) => run * cost));
  if (!Number.isFinite(secondsLeft)) return null;
  return `about ${formatEstimate(secondsLeft)}${plan.isGrowing ? ' or more' : ''} to finish`;
}
