// Tracks the crash points and timers that a campaign on servers has seen, and which of them it covered.

import { formatDuration } from '../../../base/numbers.ts';
import { describeCrashPoint } from '../../faults/server-faults.ts';
import type { Activity } from '../../run/activity.ts';
import type { RunOutcome } from '../../run/outcome.ts';
import type { Scenario } from '../../scenario/scenario.ts';
import type { Counts } from './counts.ts';
import type { Fault } from '../../faults/fault.ts';
import { crashPointOf } from '../../faults/fault.ts';
import type { PlanCoverage } from '../../plan/coverage.ts';
import { describePlanShare, isPlanFinished } from '../../plan/coverage.ts';

export interface Reach {
  /** For each system call that the programs made, 1 if a node has crashed there and 0 otherwise. */
  readonly crashPoints: Counts;
  /** For each line that set a timer, 1 if the timer has fired and 0 otherwise. */
  readonly timers: Counts;
  /** The longest idle period. */
  readonly idleMs: number;
  /** Gaps in the host's coverage. */
  readonly unobserved: readonly string[];
  /** The first files that nodes changed outside `dir`, except the disposable ones. Default: none. */
  readonly outsideFiles?: readonly string[] | undefined;
  /** The error of each exit after which a node was restarted. Default: none. */
  readonly exits?: Activity['exits'];
}

const OUTSIDE_FILES_MAX = 20;

const outsideFilesField = (...lists: (readonly string[] | undefined)[]): Partial<Reach> => {
  const files = [...new Set(lists.flatMap((list) => list ?? []))].sort();
  return files.length === 0 ? {} : { outsideFiles: files.slice(0, OUTSIDE_FILES_MAX) };
};

export function reachOf(
  { faults }: Scenario,
  { activity, faultPeriods }: RunOutcome,
): Reach | undefined {
  if (activity === undefined) return undefined;
  const started = faultPeriods.flatMap(({ fault }) => faults[fault] ?? []);
  return {
    crashPoints: Object.fromEntries([
      ...activity.calls.map((site) => [describeCrashPoint(site), 0] as const),
      ...faultPeriods.flatMap(({ fault, point }) =>
        point && crashPointOf(faults[fault] as Fault)
          ? [[describeCrashPoint(point), 1] as const]
          : [],
      ),
    ]),
    timers: Object.fromEntries(
      [...activity.timers, ...activity.timers.filter(({ hasFired }) => hasFired)].map(
        ({ place, hasFired }) => [place, Number(hasFired)],
      ),
    ),
    idleMs: Math.max(0, ...started.map(({ kind, forMs }) => (kind === 'idle' ? forMs : 0))),
    unobserved: activity.unobserved,
    ...outsideFilesField(activity.outsideFiles),
    ...(activity.exits && { exits: activity.exits }),
  };
}

const largestOf = (left: Counts, right: Counts): Counts =>
  Object.fromEntries(
    Object.keys({ ...left, ...right })
      .sort()
      .map((name) => [name, Math.max(left[name] ?? 0, right[name] ?? 0)]),
  );

export function addReach(left?: Reach, right?: Reach): Reach | undefined {
  if (left === undefined || right === undefined) return left ?? right;
  // The order makes the merged error independent of the order of the cases.
  const exits = [left, right]
    .flatMap((reach) => Object.entries(reach.exits ?? {}))
    .sort((a, b) => (String(a) < String(b) ? -1 : 1));
  return {
    ...(exits.length > 0 && { exits: Object.fromEntries(exits) }),
    crashPoints: largestOf(left.crashPoints, right.crashPoints),
    timers: largestOf(left.timers, right.timers),
    idleMs: Math.max(left.idleMs, right.idleMs),
    unobserved: [...new Set([...left.unobserved, ...right.unobserved])].sort(),
    ...outsideFilesField(left.outsideFiles, right.outsideFiles),
  };
}

export const missingIn = (counts: Counts): string[] =>
  Object.keys(counts).filter((name) => counts[name] === 0);

/** Returns phrases such as `7 of 9 crash points tried`. */
export function describeReach(
  { crashPoints, timers, idleMs }: Reach,
  plan?: PlanCoverage,
): string[] {
  const share = (counts: Counts, text: string): string[] => {
    const { length } = Object.keys(counts);
    return length === 0
      ? []
      : [`${String(length - missingIn(counts).length)} of ${String(length)} ${text}`];
  };
  return [
    ...(plan ? [describePlanShare(plan)] : share(crashPoints, 'crash points tried')),
    ...share(timers, 'timers fired'),
    ...(idleMs === 0 ? [] : [`idle for up to ${formatDuration(idleMs)}`]),
  ];
}

/** Returns a sentence for each kind of exit that a pass includes, because a supervisor hides such exits. */
export const describeExits = (reach: Reach | undefined): string[] =>
  Object.entries(reach?.exits ?? {}).map(
    ([exit, error]) => `${exit} and was restarted${error && `: ${error}`}`,
  );

const LISTED_MAX = 3;

/**
 * Lists the coverage gaps of a campaign on servers, starting with those that the user can close.
 * `faults` counts the applied faults by kind.
 */
export function describeUncovered({
  reach,
  faults,
  plan,
}: {
  readonly plan?: PlanCoverage | undefined;
  readonly reach?: Reach | undefined;
  readonly faults: Counts;
}): string[] {
  if (reach === undefined) return [];
  const list = (label: string, names: readonly string[], most = LISTED_MAX): string[] => {
    const rest = names.length > most ? ` and ${String(names.length - most)} more` : '';
    return names.length === 0 ? [] : [`${label} ${names.slice(0, most).join(', ')}${rest}`];
  };
  const unused = list('timers that never fired, at', missingIn(reach.timers));
  if (plan !== undefined) {
    const missed = new Set(plan.rows.flatMap((row) => (row.missed > 0 ? row.place : [])));
    return [
      ...plan.gaps,
      ...reach.unobserved,
      ...list('points that a planned case did not reach:', [...missed], 1),
      // The rest of the plan may still cover these.
      ...(isPlanFinished(plan) ? unused : []),
    ];
  }
  return [
    ...list('a crash after', missingIn(reach.crashPoints)),
    ...unused,
    ...('tear' in faults
      ? []
      : [
          `the loss of unsynced ${'power-loss' in faults ? 'renames' : 'writes'} (add the fault tear)`,
        ]),
    ...reach.unobserved,
  ];
}
