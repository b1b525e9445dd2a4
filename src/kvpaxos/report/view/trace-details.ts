// Builds the messages, replica timelines and failure-only view of a kvpaxos run from its trace.

import type { IncorrectResponse } from '../../../lab/narrative/narrative.ts';
import { explainViolation, findIncorrectResponse } from '../../../lab/narrative/narrative.ts';
import type { TraceEntry } from '../../../lab/run/outcome.ts';
import type { RunRecord } from '../../../lab/run/record.ts';
import type { ReportedRun, RunDetails } from '../../../report/plugin.ts';
import type {
  ConfigurationView,
  EventView,
  MessageView,
  OperationView,
  RunView,
} from '../../../report/view/run-view.ts';
import { describeConfiguration } from '../narrative/cluster-descriptions.ts';
import { operationsByRequest } from '../narrative/operations-by-request.ts';
import { messageViews } from '../panels/messages.ts';
import { buildReplicaTimelines } from '../panels/replicas.ts';
import { buildSafetyFailure } from './failure.ts';
import { healedMsOf } from '../narrative/healing.ts';
import { probesOf } from './probes.ts';
import { buildSlowOperationFailure, findSlowOperation } from './slow-operation.ts';
import { buildStallFailure, withStallMarker } from './stall.ts';

function configurationViews(record: RunRecord): ConfigurationView[] {
  const viewsByNumber = new Map<number, ConfigurationView>();
  for (const entry of record.trace ?? []) {
    if (entry.kind !== 'replica') continue;
    for (const effect of entry.effects) {
      if (effect.kind !== 'configure') continue;
      const { number } = effect.configuration;
      const sentence = describeConfiguration(effect.configuration);
      const view = { number, sentence, atMs: entry.atMs, lane: `r${String(entry.replica)}` };
      if (!viewsByNumber.has(number)) viewsByNumber.set(number, view);
    }
  }
  return [...viewsByNumber.values()];
}

/** Adds a violation marker where a replica sent an incorrect response, if the cause is known. */
function withWrongResponse(
  events: readonly EventView[],
  messages: readonly MessageView[],
  operations: readonly OperationView[],
  wrongResponse: IncorrectResponse | null,
): readonly EventView[] {
  const operation = operations[wrongResponse?.operation ?? -1];
  const reason = wrongResponse?.why ?? null;
  if (operation === undefined || reason === null) return events;
  const response = messages.findLast(({ kind, regards, sentMs }) => {
    const isInTime = sentMs <= (operation.returnMs ?? Infinity);
    return kind === 'reply' && regards.includes(operation.request) && isInTime;
  });
  if (response === undefined) return events;
  const id = Math.max(-1, ...events.map((event) => event.id)) + 1;
  const { from: lane, sentMs: atMs } = response;
  return [...events, { id, lane, kind: 'broken', atMs, label: reason, sentence: reason }];
}

/** The diagram omits the writes that accompany an operator's actions, of which there are thousands. */
const isOfWriter = ({ regards }: MessageView): boolean =>
  regards.length > 0 && regards.every((request) => request.startsWith('writer'));

export function traceDetails(
  record: ReportedRun,
  trace: readonly TraceEntry[],
  base: Pick<RunView, 'operations' | 'lanes' | 'endMs'>,
): RunDetails {
  const { scenario, failures, judgement } = record;
  const probes = probesOf(record);
  // Unless the operator acts first, the first probe is sent when all faults are healed.
  const hasOperator = scenario.operatorProgress !== undefined && scenario.progressWithinMs !== null;
  const healMs = hasOperator ? healedMsOf(record) : (probes.operations[0]?.callMs ?? null);
  const requests = [...operationsByRequest(trace, base.operations)];
  const names = new Map(requests.map(([name, { id }]) => [id, name]));
  const recorded = base.operations.map((view) => ({ ...view, request: names.get(view.id) ?? '' }));
  const operations = [...recorded, ...probes.operations];
  const laneByRequest = new Map(probes.laneByRequest);
  for (const [name, { lane }] of requests) laneByRequest.set(name, lane);
  const messages = messageViews(trace, scenario.overrides, laneByRequest).filter(
    (message) => !isOfWriter(message),
  );
  const { periods, events } = buildReplicaTimelines(trace, scenario.faults, failures, healMs);
  const lanes = base.lanes.toSpliced(
    base.lanes.findIndex(({ kind }) => kind === 'replica'),
    0,
    ...probes.lanes,
  );
  const details = {
    operations,
    lanes,
    messages,
    periods,
    healMs,
    configurations: configurationViews(record),
  };
  if (judgement.anomaly === 'liveness') {
    const slow = findSlowOperation(operations, failures);
    const view = { ...details, endMs: base.endMs };
    const failure =
      buildStallFailure(view, trace) ??
      (slow && buildSlowOperationFailure(slow, view, trace)) ??
      null;
    return {
      ...details,
      failure,
      events: withStallMarker(events, view, explainViolation(record), slow),
    };
  }
  const wrong = judgement.verdict === 'violation' ? findIncorrectResponse(record) : null;
  const marked = withWrongResponse(events, messages, recorded, wrong);
  const view = { endMs: base.endMs, operations: recorded, messages, events: marked };
  return { ...details, events: marked, failure: buildSafetyFailure(view, trace, wrong) };
}
