// What the picture of a run shows at first in which everybody was served, but not at once: the operation that
// took too long, each time that it was sent and answered, and what was in its way. Called by build.ts.

import type { RunFailure, TraceEntry } from '../../lab/run/outcome.ts';
import { arrowWords } from '../../systems/kvpaxos/panels/messages.ts';
import type { FailureView, OperationView, RunView } from './run-view.ts';

/** More arrows at once leave no room for what they say. */
const MESSAGES_MAX = 12;

/** A failure names its operation in words alone, those of `fateWords`: records have nothing else. */
const SINCE = / at (\d+) ms took \d+ ms and was /;

const endOf = ({ returnMs, endedMs }: OperationView): number | null => returnMs ?? endedMs;

/** The operation that a failure calls slow. Several may have begun with it: it ended when that was found. */
export function slowIn(
  operations: readonly OperationView[],
  failures: readonly RunFailure[],
): OperationView | undefined {
  const failure = failures.find(({ kind }) => kind === 'liveness');
  if (failure === undefined) return undefined;
  const sinceMs = Number(SINCE.exec(failure.detail)?.[1]);
  const begun = operations.filter(({ callMs }) => callMs === sinceMs);
  return begun.find((one) => endOf(one) === failure.atMs) ?? begun[0];
}

/** The failure of a run by its slow operation. */
export function slownessOf(
  slow: OperationView,
  { messages, endMs }: Pick<RunView, 'messages' | 'endMs'>,
  trace: readonly TraceEntry[],
): FailureView {
  const { request, lane } = slow;
  const found = messages
    .filter(({ from, to, regards }) => (from === lane || to === lane) && regards.includes(request))
    .slice(-MESSAGES_MAX);
  const about = { requests: new Set([request]), slots: [] };
  const words = arrowWords(trace, new Set(found.map(({ id }) => id)), about);
  return {
    endMs: endOf(slow) ?? endMs,
    messages: found.map((message) => ({ ...message, says: words.get(message.id) ?? message.kind })),
    wrong: null,
    slow: slow.id,
  };
}
