// Measures a campaign's coverage: operation outcomes, writes that overlapped faults, leader changes
// and coverage points.

import type { RunOutcome } from '../../run/outcome.ts';

/** Coverage counters for a set of cases. They are serializable and can be added together. */
export interface Coverage {
  /** The number of operations that succeeded. */
  readonly ok: number;
  /** The number of operations that definitely had no effect. */
  readonly fail: number;
  /** The number of operations with an indeterminate outcome. */
  readonly info: number;
  /** The number of cases in which a write overlapped a fault. */
  readonly faultyWrites: number;
  /** The number of cases with more than one leader term. Null if the host cannot observe terms. */
  readonly leaderChanges: number | null;
  /** The number of cases that reached each coverage point. */
  readonly marks: Readonly<Record<string, number>>;
}

export const NO_COVERAGE: Coverage = {
  ok: 0,
  fail: 0,
  info: 0,
  faultyWrites: 0,
  leaderChanges: null,
  marks: {},
};

/** Returns whether any write was in flight while a fault was active. */
function hasFaultyWrite({ history, faultPeriods }: RunOutcome): boolean {
  if (faultPeriods.length === 0) return false;
  const writeStartTimes = new Map<number, number>();
  const overlapsFault = (from: number, to: number): boolean =>
    faultPeriods.some(({ fromMs, toMs }) => from < (toMs ?? Infinity) && to > fromMs);
  for (const event of history) {
    if (event.type === 'invoke') {
      if (event.input?.kind !== 'get') writeStartTimes.set(event.process, event.time);
      continue;
    }
    const from = writeStartTimes.get(event.process);
    writeStartTimes.delete(event.process);
    if (from !== undefined && overlapsFault(from, event.time)) return true;
  }
  return [...writeStartTimes.values()].some((from) => overlapsFault(from, Infinity));
}

/** Returns the coverage of one case. */
export function coverageOf(outcome: RunOutcome): Coverage {
  const counts = { ok: 0, fail: 0, info: 0 };
  for (const { type } of outcome.history) if (type !== 'invoke') counts[type]++;
  const marks: Record<string, number> = {};
  for (const mark of outcome.marks.keys()) marks[mark] = 1;
  return {
    ...counts,
    faultyWrites: hasFaultyWrite(outcome) ? 1 : 0,
    leaderChanges: outcome.reigns === null ? null : Number(outcome.reigns > 1),
    marks,
  };
}

export function addCoverage(left: Coverage, right: Coverage): Coverage {
  const marks: Record<string, number> = { ...left.marks };
  for (const [mark, cases] of Object.entries(right.marks)) marks[mark] = (marks[mark] ?? 0) + cases;
  const changes = [left.leaderChanges, right.leaderChanges];
  return {
    ok: left.ok + right.ok,
    fail: left.fail + right.fail,
    info: left.info + right.info,
    faultyWrites: left.faultyWrites + right.faultyWrites,
    leaderChanges: changes.every((count) => count === null)
      ? null
      : changes.reduce<number>((sum, count) => sum + (count ?? 0), 0),
    marks,
  };
}

/**
 * Returns the keys used to detect new coverage: one for each nonzero counter and each coverage
 * point.
 */
export function coverageKeysOf({
  ok,
  fail,
  info,
  faultyWrites,
  leaderChanges,
  marks,
}: Coverage): string[] {
  const counts = { ok, fail, info, faultyWrites, leaderChanges: leaderChanges ?? 0 };
  const kinds = Object.entries(counts).filter(([, count]) => count > 0);
  return [...kinds.map(([name]) => name), ...Object.keys(marks).map((mark) => `mark:${mark}`)];
}
