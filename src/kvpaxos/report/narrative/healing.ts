// Adds the start of the liveness check to a narrative. Without this event, the reader could not see
// why faults end early, or clients switch to another key.

import { pluralize } from '../../../base/numbers.ts';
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
  { scenario, history, failures, finalIsolation }: RunRecord,
  events: readonly RunEvent[],
): RunEvent[] {
  const atMs = healedMsOf({ history });
  const failedAfterHealing =
    failures.length > 0 && failures.every((failure) => failure.atMs > atMs);
  const writers = scenario.operatorProgress?.writers ?? 0;
  const hasClients = history.length > 0 || writers > 0;
  if (scenario.progressWithinMs === null || !hasClients || !failedAfterHealing) return [...events];
  const healingText = finalIsolation ? 'a quorum is healed' : 'all faults are healed';
  const operatorText = scenario.operatorProgress === undefined ? '' : ' the operator resumes,';
  const clientsText =
    writers === 0
      ? 'clients continue with another key'
      : `a client keeps up to ${pluralize(writers, 'write')} to another key in flight`;
  const start =
    history.length === 0 ? 'the scenario has no operation' : 'the last operation has ended';
  const text = `${start}: ${healingText},${operatorText} and ${clientsText}`;
  const last = events.findLastIndex(({ kind }) => kind === 'end');
  const insertIndex = events.findIndex(
    (event, index) => index > last && !(event.kind === 'other' && event.isDetail),
  );
  return events.toSpliced(insertIndex, 0, { kind: 'other', atMs, text, isFailure: false });
}
