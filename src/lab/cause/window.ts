// Finds the steps between which a fault causes a failure, by starting it after earlier and later steps.

import type { FaultWindow } from '../run/cause.ts';
import type { FaultPeriod } from '../run/outcome.ts';
import type { RecordedStep } from '../run/recording.ts';
import type { Scenario } from '../scenario/scenario.ts';
import type { FailedRun } from '../shrink/state.ts';
import { isPass } from '../run/check-run.ts';
import { anchorsOf, withAnchor } from './anchor.ts';
import { toRow } from './rows.ts';
import type { RecordedRun, Trail } from './trail.ts';
import { RARE_MAX } from './trail.ts';

/**
 * Returns a distance from 1 to `last` at which `fails` is false, although it is true one step nearer.
 * Returns null if there is none, or if `fails` cannot tell. It takes a logarithmic number of calls.
 */
export async function findEdge(
  last: number,
  fails: (distance: number) => Promise<boolean | null>,
): Promise<number | null> {
  let inside = 0;
  let outside = Infinity;
  while (outside - inside > 1) {
    if (inside >= last) return null;
    const next = outside === Infinity ? Math.min(last, 2 * inside || 1) : (inside + outside) >> 1;
    const result = await fails(next);
    if (result === null) return null;
    [inside, outside] = result ? [next, outside] : [inside, next];
  }
  return outside;
}

export interface WindowSearch {
  readonly trail: Trail;
  readonly scenario: Scenario;
  readonly failing: RecordedRun;
  /** Returns null if the budget has run out. */
  readonly run: (scenario: Scenario) => Promise<FailedRun | null>;
}

const identityOf = ({ node, point }: RecordedStep): string => JSON.stringify([node, point]);

/** Most faults must precede some file call or heartbeat, so such a limit alone says nothing about the bug. */
const isTelling = (trail: Trail, limits: readonly RecordedStep[]): boolean =>
  limits.some((step) =>
    step.kind === 'file'
      ? limits.length === 2
      : trail.carries(step) || trail.countOf(step) <= RARE_MAX,
  );

/** `passing` is the run without the fault of `period`. Returns null if moving the fault shows no telling limit. */
export async function findWindow(
  { trail, scenario, failing, run }: WindowSearch,
  period: FaultPeriod,
  passing: RecordedRun,
): Promise<FaultWindow | null> {
  const anchors = anchorsOf(trail, passing, period);
  const done = new Set(
    anchorsOf(trail, failing, period)
      .filter(({ atMs }) => atMs <= period.fromMs)
      .map(identityOf),
  );
  const start = anchors.findLastIndex((step) => done.has(identityOf(step)));
  let hasRecurred = period.point !== undefined;
  const failsAfter = async (position: number): Promise<boolean | null> => {
    const moved = await run(withAnchor(scenario, period, anchors[position], passing.outcome));
    if (moved === null) return null;
    // A fault that starts at another time says nothing about this step.
    // A `client-link` fault that meets no data has no period.
    const atMs = anchors[position]?.atMs ?? 0;
    const { fromMs = scenario.faults[period.fault]?.kind === 'client-link' ? atMs : Infinity } =
      moved.outcome.faultPeriods.find(({ fault }) => fault === period.fault) ?? {};
    if (Math.abs(fromMs - atMs) > 2) return null;
    if (moved.judgement.verdict !== 'violation')
      return isPass(moved.judgement.verdict) ? false : null;
    hasRecurred = true;
    return true;
  };
  const later = await findEdge(anchors.length - 1 - start, (distance) =>
    failsAfter(start + distance),
  );
  const earlier = await findEdge(start + 1, (distance) => failsAfter(start - distance));
  // If every move ends the failure, it depends on chance, and the passes show no limit.
  if (!hasRecurred && (start < 0 || (await failsAfter(start)) !== true)) return null;
  const limits = [
    anchors[earlier === null ? -1 : start - earlier + 1],
    anchors[later === null ? -1 : start + later],
  ];
  if (
    !isTelling(
      trail,
      limits.filter((step) => step !== undefined),
    )
  )
    return null;
  const [after, before] = limits.map((step) => step && toRow(trail, step).step);
  return { fault: period.fault, ...(after && { after }), ...(before && { before }) };
}
