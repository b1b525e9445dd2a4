// The moment at which the lab ends all faults and lets clients go on. What happens afterwards looks uncaused
// without it: faults end before their time, a quorum is cut off, another key is asked for. Called by traced.ts.

import type { RunRecord } from '../../../lab/run/record.ts';
import type { Moment } from './moments.ts';

/** The moments of a run, and that one among them where it went wrong only afterwards. */
export function withHealing(
  { scenario, history, failures }: RunRecord,
  moments: readonly Moment[],
): Moment[] {
  const atMs = history.at(-1)?.time ?? 0;
  const isLater = failures.length > 0 && failures.every((failure) => failure.atMs > atMs);
  if (scenario.progressWithinMs === null || history.length === 0 || !isLater) return [...moments];
  const heals =
    scenario.progressBy === 'quorum'
      ? 'a quorum heals, cut off from all others'
      : 'everything heals';
  const text = `the last operation has ended: ${heals}, and clients go on with another key`;
  const last = moments.findLastIndex(({ kind }) => kind === 'end');
  const at = moments.findIndex((one, nth) => nth > last && !(one.kind === 'other' && one.isMore));
  return moments.toSpliced(at, 0, { kind: 'other', atMs, text, isTurn: false });
}
