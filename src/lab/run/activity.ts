// What the programs of a cluster did in one run: the places where they could have crashed, and the
// timers that they set.

import type { Unsynced } from '../faults/disk-loss.ts';
import type { CrashPoint } from '../faults/fault.ts';
import { hasTraits } from '../faults/traits.ts';

/** This many stack frames tell the callers of a shared helper apart. */
export const SITE_FRAMES = 3;

/** A host records the times of this many calls from each site. */
export const CALL_TIMES_MAX = 200;

export type CallSite = Required<Pick<CrashPoint, 'call' | 'stack'>> & Pick<CrashPoint, 'reply'>;

/** Data that a node sends on a connection which it has opened to another node. */
export interface SeenRequest {
  /** The receiver's index in the scenario. */
  readonly peer: number;
  /** The method and path of an HTTP request, without IDs. Empty for other protocols. */
  readonly label: string;
  /** The start of the data, as Latin-1 text. Absent unless the run lists every call site. */
  readonly text?: string;
}

export interface SeenCall extends CallSite {
  /** The node's index in the scenario. */
  readonly replica: number;
  /** The times of the first calls. The clients start at 0. Empty on real processes. */
  readonly timesMs: readonly number[];
  /** For a send or its reply: the request at each of `timesMs`, or null if it was none. */
  readonly requests?: readonly (SeenRequest | null)[];
  /** For a call on a disk: the disk's state at each of `timesMs`. */
  readonly unsynced?: readonly Unsynced[];
}

export interface SeenTimer {
  /** The `file:line` that set the timer. */
  readonly place: string;
  /** The longest delay. */
  readonly ms: number;
  readonly hasFired: boolean;
  /** Whether it belongs to `AbortSignal.timeout`, which fires even after its request has ended. */
  readonly isSignal?: boolean;
}

export interface Activity {
  readonly calls: readonly SeenCall[];
  readonly timers: readonly SeenTimer[];
  /** Gaps in the host's coverage, as noun phrases. */
  readonly unobserved: readonly string[];
  /** The files that the programs changed outside `dir`, as entries for `disposableFiles`. Default: none. */
  readonly outsideFiles?: readonly string[];
  /** The error of each exit after which a node was restarted, by a phrase such as `n0 exited with exit code 1`. */
  readonly exits?: Readonly<Record<string, string>>;
}

export const mergeActivities = (all: readonly Activity[]): Activity => ({
  calls: all.flatMap(({ calls }) => calls),
  timers: all.flatMap(({ timers }) => timers),
  unobserved: [...new Set(all.flatMap(({ unobserved }) => unobserved))],
  outsideFiles: [...new Set(all.flatMap(({ outsideFiles = [] }) => outsideFiles))],
});

export const isDiskFault = (kind: string): boolean =>
  hasTraits(kind, { disk: ['unsynced', 'erased', 'damaged', 'failing'] });

/** Explains why the applied faults have not tested all data, or returns null if they may have. */
export function findUntestedFiles(
  applied: readonly string[],
  outsideFiles: readonly string[] = [],
): { readonly reason: string; readonly remedy: string } | null {
  if (outsideFiles.length === 0 || !applied.some(isDiskFault)) return null;
  const entries = outsideFiles.map((path) => `'${path.replace(/['\\]/g, '\\$&')}'`).join(', ');
  return {
    reason: `disk faults reach only \`dir\`, but a node changed ${outsideFiles.join(', ')}`,
    remedy: `store the data in \`dir\`, or add \`disposableFiles: [${entries}]\` if losing it is harmless`,
  };
}

const RESULT_OF = 'the result of ';

/** Returns the site at which a database answers a statement. */
export const resultSiteOf = (statement: string | null): string | null =>
  statement && RESULT_OF + statement;

/** The site of a statement that a node sends to a database is its text in backticks. */
export const isStatementSite = (place: string): boolean =>
  place.endsWith('`') && !place.startsWith(RESULT_OF);
