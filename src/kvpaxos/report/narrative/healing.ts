// Adds the start of the liveness check to a narrative. Without this event, the reader could not see
// why faults end early, a quorum is isolated, or clients switch to another key.

import type { RunRecord } from '../../../lab/run/record.ts';
import type { RunEvent } from '../../../lab/narrative/events.ts';

/** Returns the time of the workload's last response, at which the faults are healed. */
export const healedMsOf = ({ history }: Pick<RunRecord, 'history'>): number =>
  history.at(-1)?.time ?? 0;

/**
 * Returns the events with the healing event inserted, provided that every failure occurred after
 * healing.
 */
export function withHealing(
  { scenario, history, failures }: RunRecord,
  events: readonly RunEvent[],
): RunEvent[] {
  const atMs = healedMsOf({ history });
  const failedAfterHealing =
    failures.length > 0 && failures.every((failure) => failure.atMs > atMs);
  if (scenario.progressWithinMs === null || history.length === 0 || !failedAfterHealing)
    return [...events];
  const healingText =
    scenario.progressBy === 'quorum' && scenario.operatorProgress === undefined
      ? 'a quorum is healed and isolated from the other replicas'
      : 'all faults are healed';
  const operatorText = scenario.operatorProgress === undefined ? '' : ' the operator resumes,';
  const text = `the last operation has ended: ${healingText},${operatorText} and clients continue with another key`;
  const last = events.findLastIndex(({ kind }) => kind === 'end');
  const insertIndex = events.findIndex(
    (event, index) => index > last && !(event.kind === 'other' && event.isDetail),
  );
  return events.toSpliced(insertIndex, 0, { kind: 'other', atMs, text, isFailure: false });
}
