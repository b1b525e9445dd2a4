// The evidence that relates a failure to the user's code. A place is a `file:line`.

import { formatTime } from '../../base/numbers.ts';
import type { Scenario } from '../scenario/scenario.ts';
import type { LeaderChange } from './observations.ts';
import type { RunOutcome } from './outcome.ts';

/** One step of a program, as a report shows it. */
export interface CauseStep {
  readonly atMs: number;
  /** The name of the node that took the step. */
  readonly node: string;
  /** The name of the receiver of a message. */
  readonly peer?: string;
  readonly text: string;
  readonly reply?: string;
  /** The problem, such as `refused` or `reply lost`. */
  readonly problem?: string;
  readonly place?: string;
  /** Present if the step stands for several equal ones. */
  readonly repeats?: { readonly times: number; readonly untilMs: number };
}

/** The steps between which a fault must start to cause the failure. A limit is absent if none was found. */
export interface FaultWindow {
  /** The index of the fault in the scenario. */
  readonly fault: number;
  readonly after?: CauseStep;
  readonly before?: CauseStep;
}

/** The first steps that only one side of a comparison has. */
export interface RunDifference {
  readonly steps: readonly CauseStep[];
  /** The places of the statements that only the failure executed, or all nearby passes but not the failure. */
  readonly places: readonly string[];
}

/** A comparison of a failure with a similar run that passes. */
export interface Comparison {
  /** How the passing scenario differs, such as `without the crash`. */
  readonly change: string;
  readonly failing: RunDifference;
  readonly passing: RunDifference;
  /** The places that all failures executed, and passes only if a fault started at another step. */
  readonly underFault?: readonly string[];
}

/** The evidence for the cause of a failure. It has no influence on the verdict. */
export interface Cause {
  /** The generated values that the failure concerns. */
  readonly values: readonly string[];
  /** The steps that handled these values, in order. */
  readonly steps: readonly CauseStep[];
  /** The number of further steps that did not fit. */
  readonly omitted: number;
  readonly windows: readonly FaultWindow[];
  /** The place of the exception or the failed assertion that the verdict reports. */
  readonly thrownAt?: string;
  /** A change to a file that a power loss undid after its node had sent further messages. */
  readonly unsynced?: CauseStep;
  readonly comparison?: Comparison;
  /** The changes of leader, with more precise times than the run's polls have. */
  readonly leaders?: readonly LeaderChange[];
  /** The source text of each place above and of the lines around it. */
  readonly source: Readonly<Record<string, string>>;
  /** The digest of each program file that ran. A replay reuses the evidence while they match. */
  readonly digests: Readonly<Record<string, string>>;
}

/** Returns a name that tells a fault from the others of its run, such as `crash fault of n0 at 83 ms`. */
export function nameFault(
  { faults }: Scenario,
  { faultPeriods = [], nodeNames = [] }: Partial<Pick<RunOutcome, 'faultPeriods' | 'nodeNames'>>,
  index: number,
): string {
  const { kind = '', atMs = 0 } = faults[index] ?? {};
  if (faults.filter((fault) => fault.kind === kind).length === 1) return `${kind} fault`;
  const { fromMs = atMs, replica } = faultPeriods.find(({ fault }) => fault === index) ?? {};
  const node = nodeNames[replica ?? -1];
  return `${kind} fault${node === undefined ? '' : ` of ${node}`} at ${formatTime(fromMs)}`;
}

export function splitPlace(place: string): [file: string, line: number] {
  const colon = place.lastIndexOf(':');
  return [place.slice(0, colon), Number(place.slice(colon + 1))];
}

const CONTEXT_LINES = 3;

/** Returns the places of the excerpt around a place. Some may be outside the file. */
export function placesAround(place: string): string[] {
  const [file, line] = splitPlace(place);
  return Array.from(
    { length: 2 * CONTEXT_LINES + 1 },
    (_, nth) => `${file}:${String(line - CONTEXT_LINES + nth)}`,
  );
}

/** Returns the places that a cause names. */
export function placesOf(cause: Omit<Cause, 'source' | 'digests'>): string[] {
  const { steps, windows, comparison, thrownAt, unsynced } = cause;
  const sides = comparison === undefined ? [] : [comparison.failing, comparison.passing];
  const places = [
    thrownAt,
    unsynced?.place,
    ...sides.map((side) => side.steps[0]?.place),
    ...(comparison?.failing.places ?? []),
    ...(comparison?.underFault ?? []),
    ...windows.flatMap(({ after, before }) => [after?.place, before?.place]),
    ...(comparison?.passing.places ?? []),
    ...[...sides.flatMap((side) => side.steps), ...steps.toReversed()].map(({ place }) => place),
  ];
  return [...new Set(places)].filter((place) => place !== undefined);
}
