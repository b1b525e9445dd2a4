// Converts the operations of a history into timeline bars, with their outcomes, conflicts and
// linearization points.

import { pairEvents } from 'linlab/porcupine/internal';
import { locateProcess, processStride, FIRST_PROBE_PROCESS } from '../../lab/scenario/size.ts';
import type { LaneView, OperationView } from './run-view.ts';
import {
  FULL_TEXT_MAX,
  LABEL_TEXT_MAX,
  showCompletedOperation,
  showKey,
  showOperation,
  showResult,
  escapeInvisible,
} from './format.ts';
import type { Wording } from '../../lab/narrative/narrator.ts';
import type { ReportedRun } from '../plugin.ts';
import { nodeName, clientName, oneShotNodeOf } from '../../lab/narrative/names.ts';
import type { RunOperation } from '../../lab/narrative/events.ts';

interface LinearizationPoint {
  readonly order: number;
  readonly pointMs: number;
}

/**
 * Assigns a linearization point to each operation in the witness order. A point is never earlier
 * than the operation's invocation or the previous point.
 */
function assignLinearizationPoints(
  record: ReportedRun,
  checked: readonly RunOperation[],
): Map<RunOperation, LinearizationPoint> {
  const points = new Map<RunOperation, LinearizationPoint>();
  let nowMs = 0;
  (record.judgement.witness ?? []).forEach((id, index) => {
    const paired = checked[id];
    if (paired === undefined) return;
    nowMs = Math.max(nowMs, record.history[paired.invokeIndex]?.time ?? nowMs);
    points.set(paired, { order: index + 1, pointMs: nowMs });
  });
  return points;
}

function describeOutcome(wording: Wording, paired: RunOperation, note: string | undefined): string {
  const reasonSuffix = note === undefined ? '' : `: ${escapeInvisible(note)}`;
  switch (paired.outcome) {
    case 'ok': {
      const { operation } = paired;
      return operation !== null && operation.return !== null
        ? showResult(wording, paired.input, operation.output) + reasonSuffix
        : 'succeeded';
    }
    case 'fail':
      return `failed without effect${reasonSuffix}`;
    case 'info':
      return `may or may not have taken effect${reasonSuffix}`;
    case 'open':
      return 'still pending at the end of the history';
  }
}

function labelOf(wording: Wording, { input, operation, outcome }: RunOperation): string {
  if (outcome === 'ok' && operation !== null && operation.return !== null) {
    return showCompletedOperation(wording, input, operation.output);
  }
  const call = showOperation(wording, input, LABEL_TEXT_MAX);
  return outcome === 'fail' ? `${call} failed` : `${call} ?`;
}

/**
 * Returns all operations in invocation order, including failed ones. Throws `HistoryError` if the
 * history is malformed.
 */
export function operationViews(record: ReportedRun): OperationView[] {
  const paired = pairEvents(record.history);
  const checked = paired.filter(({ operation }) => operation !== null);
  const conflicting = new Set(record.judgement.core.map((id) => checked[id]));
  const points = assignLinearizationPoints(record, checked);
  return paired.map((pair, id) => {
    const { process, input, outcome, invokeIndex, completeIndex } = pair;
    const end = completeIndex === null ? undefined : record.history[completeIndex];
    const hasResponse = outcome === 'ok' || outcome === 'fail';
    const responder = record.responders?.[id] ?? null;
    const node = responder === null ? '' : ` (at ${nodeName(record, responder)})`;
    return {
      id,
      lane: clientName(record, process),
      key: 'key' in input ? showKey(String(input.key), LABEL_TEXT_MAX) : '',
      kind: input.kind,
      label: labelOf(record.plugin, pair) + node,
      text: showOperation(record.plugin, input, FULL_TEXT_MAX),
      outcome,
      result: describeOutcome(record.plugin, pair, end?.note) + node,
      callMs: record.history[invokeIndex]?.time ?? 0,
      returnMs: hasResponse ? (end?.time ?? null) : null,
      endedMs: end?.time ?? null,
      inConflict: conflicting.has(pair),
      isProbe: false,
      order: points.get(pair)?.order ?? null,
      pointMs: points.get(pair)?.pointMs ?? null,
      begins: '',
      request: '',
    };
  });
}

function processNote(record: ReportedRun, process: number, stride: number): string {
  if (process >= FIRST_PROBE_PROCESS) return clientName(record, process).replace('final-', 'read ');
  const node = oneShotNodeOf(record, process);
  if (node !== null) return `to ${node}`;
  const lane = locateProcess(record.scenario.clients, process)?.lane ?? 0;
  if (process >= stride) return `was c${String(process % stride)}`;
  return lane === 0 ? '' : `with c${String(process - lane)}`;
}

/** Returns one lane per client process, keeping the processes of each client adjacent. */
export function clientLanes(record: ReportedRun): LaneView[] {
  const { clients } = record.scenario;
  const stride = Math.max(1, processStride(clients));
  const processes = [...new Set(record.history.map(({ process }) => process))];
  const rank = (process: number): number =>
    process >= FIRST_PROBE_PROCESS ? stride : process % stride;
  processes.sort((left, right) => rank(left) - rank(right) || left - right);
  const byName = new Map(processes.map((process) => [clientName(record, process), process]));
  return [...byName].map(([id, process]) => ({
    id,
    kind: 'client',
    note: processNote(record, process, stride),
  }));
}
