// The hooks that add the kvpaxos trace, settings and replica states to narratives and reports.

import { pairedOperationsOf } from '../../lab/narrative/events.ts';
import type { RunRecord } from '../../lab/run/record.ts';
import type { ReportPlugin } from '../../report/plugin.ts';
import { modelOverrideFor } from '../testing/model-override.ts';
import { summarizeChosenTwice } from './narrative/chosen-twice.ts';
import { describeClusterPlan } from './narrative/cluster-descriptions.ts';
import { STORE_WORDING } from './narrative/descriptions.ts';
import { operationsByRequest } from './narrative/operations-by-request.ts';
import { newPaxosTracker, trackStep } from './narrative/paxos-tracker.ts';
import { eventsFromTrace } from './narrative/traced.ts';
import { buildStepLogs } from './view/build-step-log.ts';
import { traceDetails } from './view/trace-details.ts';

/**
 * Summarizes a `chosen-once` violation from the trace. The invariant monitor's own message
 * identifies only sessions, not the client processes or their operations.
 */
function summarizeSlotConflict(record: RunRecord): string | null {
  const { trace, failures, judgement } = record;
  const failure = failures.find(({ kind }) => kind === 'invariant');
  const isSlotConflict = judgement.signature === 'invariant:chosen-once';
  if (!isSlotConflict || trace === null || failure?.kind !== 'invariant') return null;
  const tracker = newPaxosTracker();
  for (const entry of trace) {
    if (entry.kind !== 'replica') continue;
    const conflict = trackStep(tracker, entry);
    if (conflict === null || entry.step !== failure.step) continue;
    const operations = operationsByRequest(trace, pairedOperationsOf(record));
    return `at ${String(entry.atMs)} ms ${summarizeChosenTwice(conflict, operations)}`;
  }
  return null;
}

export const STORE_REPORT_PLUGIN: ReportPlugin = {
  ...STORE_WORDING,
  describeSettings: ({ cluster = {} }) => describeClusterPlan(cluster),
  traceEvents: eventsFromTrace,
  summarize: summarizeSlotConflict,
  modelOf: (history) => modelOverrideFor(history).model,
  traceDetails,
  stepLogs: buildStepLogs,
};
