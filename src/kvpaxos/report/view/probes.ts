// Builds views of the liveness probes: the requests sent after all faults are healed, which appear
// in the trace but not in the history. The scenario's clients keep their lanes, and additional
// probe clients get one lane per replica.

import type { TraceEntry } from '../../../lab/run/outcome.ts';
import type { RunRecord } from '../../../lab/run/record.ts';
import {
  clusterSize,
  FIRST_PROBE_PROCESS,
  locateProcess,
  processStride,
} from '../../../lab/scenario/size.ts';
import { processName, replicaName, requestName } from '../narrative/names.ts';
import type { LaneView, OperationView } from '../../../report/view/run-view.ts';
import { LABEL_TEXT_MAX } from '../../../report/view/format.ts';
import { FIRST_WRITER_PROCESS } from '../../testing/world/client.ts';
import { showOperation } from '../panels/format.ts';

type Invocation = TraceEntry & { readonly kind: 'client'; readonly input: { kind: 'invoke' } };

export interface Probes {
  readonly operations: readonly OperationView[];
  /** Lanes for the probe clients that are not part of the scenario. */
  readonly lanes: readonly LaneView[];
  /** Maps request names, including session registrations, to lane IDs. */
  readonly laneByRequest: ReadonlyMap<string, string>;
}

/** Skips `count` invocations and returns the trace from the next invocation on. */
function afterInvocations(trace: readonly TraceEntry[], count: number): readonly TraceEntry[] {
  let remaining = count;
  const from = trace.findIndex((entry) => {
    return entry.kind === 'client' && entry.input.kind === 'invoke' && remaining-- === 0;
  });
  return from < 0 ? [] : trace.slice(from);
}

/** Maps each client lane to the last process ID that it used. */
function lastProcesses({ scenario, history }: RunRecord): Map<number, number> {
  const stride = Math.max(1, processStride(scenario.clients));
  const last = new Map<number, number>();
  for (const { process } of history) {
    last.set(process % stride, Math.max(process, last.get(process % stride) ?? 0));
  }
  return last;
}

/** Returns the lanes in which a session's requests can be drawn. */
function lanesOf(record: RunRecord, last: ReadonlyMap<number, number>, session: number): string[] {
  const { clients } = record.scenario;
  if (session >= FIRST_PROBE_PROCESS) {
    const replica = (session - FIRST_PROBE_PROCESS) % clusterSize(record.scenario);
    return [processName(FIRST_PROBE_PROCESS + replica)];
  }
  const client = locateProcess(clients, session)?.client;
  const processes = [...last.values()].filter(
    (process) => locateProcess(clients, process)?.client === client,
  );
  return processes.sort((left, right) => left - right).map(processName);
}

function viewOf(entry: Invocation, id: number, lane: string): OperationView {
  const { operation, request } = entry.input;
  const text = showOperation(operation, LABEL_TEXT_MAX);
  return {
    id,
    lane,
    key: '',
    kind: operation.kind,
    label: text,
    text,
    isProbe: true,
    outcome: 'open',
    result: 'no response, although all faults were healed',
    callMs: entry.atMs,
    returnMs: null,
    endedMs: null,
    pointMs: null,
    order: null,
    inConflict: false,
    begins: '',
    request: requestName(entry.session, request),
  };
}

const isInvocation = (entry: TraceEntry): entry is Invocation =>
  entry.kind === 'client' && entry.input.kind === 'invoke';

/**
 * Extracts the liveness probes from the trace. Their operation IDs continue after those of the
 * history.
 */
export function probesOf(record: RunRecord): Probes {
  const historyCount = record.history.filter(({ type }) => type === 'invoke').length;
  const last = lastProcesses(record);
  const probesByRequest = new Map<string, OperationView>();
  const laneByRequest = new Map<string, string>();
  const busyLanes = new Set<string>();
  for (const entry of afterInvocations(record.trace ?? [], historyCount)) {
    if (entry.kind !== 'client' || entry.session >= FIRST_WRITER_PROCESS) continue;
    if (isInvocation(entry)) {
      const lanes = lanesOf(record, last, entry.session);
      const lane =
        lanes.find((candidate) => !busyLanes.has(candidate)) ?? processName(entry.session);
      const view = viewOf(entry, historyCount + probesByRequest.size, lane);
      busyLanes.add(lane);
      probesByRequest.set(view.request, view);
      laneByRequest.set(view.request, lane).set(requestName(entry.session, 0), lane);
    }
    for (const effect of entry.effects) {
      const name = effect.kind === 'complete' ? requestName(entry.session, effect.request) : '';
      const view = probesByRequest.get(name);
      if (effect.kind !== 'complete' || view === undefined) continue;
      busyLanes.delete(view.lane);
      const { kind } = effect.outcome;
      const isOk = kind === 'ok';
      const end = { outcome: kind, returnMs: isOk ? entry.atMs : null, endedMs: entry.atMs };
      const result = isOk ? 'succeeded after all faults were healed' : view.result;
      probesByRequest.set(name, { ...view, ...end, result });
    }
  }
  const operations = [...probesByRequest.values()];
  const clientLanes = new Set([...last.values()].map(processName));
  const probeLanes = new Set(
    operations.map(({ lane }) => lane).filter((lane) => !clientLanes.has(lane)),
  );
  const lanes = Array.from(probeLanes, (id): LaneView => {
    const [, nth] = /^probe(\d+)$/.exec(id) ?? [];
    const replica = replicaName(Number(nth) % clusterSize(record.scenario));
    return { id, kind: 'probe', note: nth === undefined ? '' : `at ${replica}` };
  });
  return { operations, lanes, laneByRequest };
}
