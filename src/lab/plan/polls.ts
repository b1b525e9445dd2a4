// Guesses which polls of a run found work. The guess only orders the plan.

import type { SeenCall } from '../run/activity.ts';
import { CALL_TIMES_MAX } from '../run/activity.ts';
import type { RunOutcome } from '../run/outcome.ts';

/** A poll has found work if its node makes a call of another kind within this time. */
export const WORK_WITHIN_MS = 20;

/** A poll occurs at least this often after all work is done. */
const REPEATS_MIN = 3;

const labelAt = ({ requests }: SeenCall, nth: number): string => requests?.[nth]?.label ?? '';

/** Returns the labels of the requests that a site still repeats after `lateMs`, or at the end of its record. */
function pollsAt(call: SeenCall, lateMs: number): Set<string> {
  const late = call.timesMs.flatMap((ms, nth) =>
    ms > lateMs || nth >= 0.9 * CALL_TIMES_MAX ? labelAt(call, nth) : [],
  );
  return new Set(
    late.filter((label) => late.filter((other) => other === label).length >= REPEATS_MIN),
  );
}

/** Returns a test for one occurrence of a call. Without a final wait, no call counts as a poll. */
export function idlePollsOf({
  activity,
  virtualMs,
  waitedMs,
}: RunOutcome): (call: SeenCall, nth: number) => boolean {
  if (waitedMs === undefined) return () => false;
  const workMs = new Map<number, number[]>();
  for (const call of activity?.calls ?? []) {
    const polls = pollsAt(call, virtualMs + waitedMs / 2);
    const own = call.timesMs.filter((_, nth) => !polls.has(labelAt(call, nth)));
    workMs.set(call.replica, [...(workMs.get(call.replica) ?? []), ...own]);
  }
  return ({ replica, timesMs }, nth) => {
    const fromMs = timesMs[nth] ?? 0;
    return !workMs.get(replica)?.some((ms) => fromMs <= ms && ms <= fromMs + WORK_WITHIN_MS);
  };
}

/** Returns the longest interval among the polls that have found work, or 0 if none has. */
export function pollIntervalOf(
  { activity }: RunOutcome,
  isIdle: ReturnType<typeof idlePollsOf>,
): number {
  const intervals = (activity?.calls ?? []).flatMap((call) => {
    const idle = call.timesMs.filter((_, nth) => isIdle(call, nth));
    const hasWorked = call.timesMs.some((ms, nth) => ms > 0 && !isIdle(call, nth));
    const [before, last] = idle.slice(-2);
    return hasWorked && before !== undefined && last !== undefined ? last - before : [];
  });
  return Math.max(0, ...intervals);
}
