// Builds the failure-only view of a run that stopped making progress. The view shows the last
// response, the operations that are still waiting, and the cause of the stall.

import type { TraceEntry } from '../../../lab/run/outcome.ts';
import { buildArrowLabels } from '../panels/messages.ts';
import type {
  EventView,
  FailureView,
  MessageView,
  OperationView,
  RunView,
} from '../../../report/view/run-view.ts';

/** The maximum number of waiting operations to show. Additional ones add no information. */
const WAITING_MAX = 2;
/** Limits on the message arrows of each category, which leave space for their labels. */
const LOST_MESSAGES_MAX = 3;
const REQUEST_MESSAGES_MAX = 5;
const OTHER_MESSAGES_MAX = 6;

/** Messages that are sent continuously, whether or not the cluster makes progress. */
const HEARTBEAT_KINDS = new Set(['heartbeat', 'heard']);

interface Stall {
  /** The last operation that succeeded, or null if none did. */
  readonly last: OperationView | null;
  readonly waiting: readonly OperationView[];
}

function findStall(operations: readonly OperationView[]): Stall {
  const successes = operations.filter(({ outcome }) => outcome === 'ok');
  const last = successes.reduce<OperationView | null>((latest, operation) => {
    return (operation.returnMs ?? 0) >= (latest?.returnMs ?? 0) ? operation : latest;
  }, null);
  const pendingProbes = operations.filter(({ outcome, isProbe }) => isProbe && outcome !== 'ok');
  return { last, waiting: pendingProbes.slice(0, WAITING_MAX) };
}

/** Returns the replica on which to draw the stall marker: the last leader, or else the first replica. */
const findBlockingLane = ({ periods, lanes }: Pick<RunView, 'periods' | 'lanes'>): string =>
  periods.findLast(({ kind }) => kind === 'leads')?.lane ??
  lanes.find(({ kind }) => kind === 'replica')?.id ??
  '';

/**
 * Adds a marker that explains the stall, at the invocation of the first waiting or slow operation.
 */
export function withStallMarker(
  events: readonly EventView[],
  view: Pick<RunView, 'operations' | 'periods' | 'lanes'>,
  reasons: readonly string[],
  slow: OperationView | undefined,
): readonly EventView[] {
  const [first = 'the wait begins'] = reasons;
  const [blockedOperation = slow] = findStall(view.operations).waiting;
  if (blockedOperation === undefined) return events;
  const id = Math.max(-1, ...events.map((event) => event.id)) + 1;
  const lane = findBlockingLane(view);
  const sentence = reasons.join('. ') || first;
  return [
    ...events,
    { id, lane, kind: 'broken', atMs: blockedOperation.callMs, label: first, sentence },
  ];
}

/**
 * Selects the last messages lost before the stall and the first messages sent during it. Skips
 * heartbeats and retransmissions.
 */
function selectRelevantMessages(
  messages: readonly MessageView[],
  { last, waiting }: Stall,
): MessageView[] {
  const requests = new Set(waiting.map(({ request }) => request));
  const sinceMs = Math.min(waiting[0]?.callMs ?? 0, last?.returnMs ?? Infinity);
  const isForWaitingRequest = ({ regards }: MessageView): boolean =>
    regards.some((request) => requests.has(request));
  const candidates = messages.filter(({ kind, repeats }) => !repeats && !HEARTBEAT_KINDS.has(kind));
  const duringStall = candidates.filter(({ sentMs }) => sentMs >= sinceMs);
  const lost = candidates.filter(({ sentMs, legs }) => sentMs < sinceMs && legs.length === 0);
  return [
    ...lost.slice(-LOST_MESSAGES_MAX),
    ...duringStall.filter(isForWaitingRequest).slice(0, REQUEST_MESSAGES_MAX),
    ...duringStall.filter((message) => !isForWaitingRequest(message)).slice(0, OTHER_MESSAGES_MAX),
  ].sort((left, right) => left.id - right.id);
}

/**
 * Selects the part of a run that explains why it stopped making progress. Returns null if no
 * request of the final liveness check is still waiting for a response.
 */
export function buildStallFailure(
  { operations, messages, endMs }: Pick<RunView, 'operations' | 'messages' | 'endMs'>,
  trace: readonly TraceEntry[],
): FailureView | null {
  const stall = findStall(operations);
  const { last, waiting } = stall;
  if (waiting.length === 0) return null;
  const relevantMessages = selectRelevantMessages(messages, stall);
  const requests = new Set(waiting.map(({ request }) => request));
  const labels = buildArrowLabels(trace, new Set(relevantMessages.map(({ id }) => id)), {
    requests,
    slots: [],
  });
  return {
    endMs,
    messages: relevantMessages.map((message) => ({
      ...message,
      says: labels.get(message.id) ?? message.kind,
    })),
    wrong: null,
    stall: { last: last?.id ?? null, waiting: waiting.map(({ id }) => id) },
  };
}
