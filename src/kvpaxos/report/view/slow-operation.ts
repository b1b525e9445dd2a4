// Builds the failure-only view of a run in which an operation took too long. The view shows that
// operation with its requests, retries and responses.

import type { RunFailure, TraceEntry } from '../../../lab/run/outcome.ts';
import { buildArrowLabels } from '../panels/messages.ts';
import type { FailureView, OperationView, RunView } from '../../../report/view/run-view.ts';

/** The maximum number of message arrows. More arrows would leave no space for their labels. */
const MESSAGES_MAX = 12;

const endOf = ({ returnMs, endedMs }: OperationView): number | null => returnMs ?? endedMs;

/**
 * Finds the operation that a liveness failure reports as slow. If several operations started at the
 * same time, prefers the one that ended when the failure was detected.
 */
export function findSlowOperation(
  operations: readonly OperationView[],
  failures: readonly RunFailure[],
): OperationView | undefined {
  const failure = failures.find((each) => each.kind === 'liveness');
  if (failure === undefined) return undefined;
  const candidates = operations.filter(({ callMs }) => callMs === failure.subject?.invokedMs);
  return candidates.find((operation) => endOf(operation) === failure.atMs) ?? candidates[0];
}

/**
 * Selects the last messages that the slow operation's client sent or received for that operation.
 */
export function buildSlowOperationFailure(
  operation: OperationView,
  { messages, endMs }: Pick<RunView, 'messages' | 'endMs'>,
  trace: readonly TraceEntry[],
): FailureView {
  const { request, lane } = operation;
  const relevantMessages = messages
    .filter(({ from, to, regards }) => (from === lane || to === lane) && regards.includes(request))
    .slice(-MESSAGES_MAX);
  const subject = { requests: new Set([request]), slots: [] };
  const labels = buildArrowLabels(trace, new Set(relevantMessages.map(({ id }) => id)), subject);
  return {
    endMs: endOf(operation) ?? endMs,
    messages: relevantMessages.map((message) => ({
      ...message,
      says: labels.get(message.id) ?? message.kind,
    })),
    wrong: null,
    slow: operation.id,
  };
}
