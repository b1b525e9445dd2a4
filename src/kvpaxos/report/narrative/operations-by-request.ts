// Matches the requests in a trace to the operations in the history. The trace identifies a request
// by session and request number, while the history uses process IDs, but both list invocations in
// the same order.

import type { TraceEntry } from '../../../lab/run/outcome.ts';
import { requestName } from './names.ts';

/** Maps request names to operations. `operations` must be in invocation order. */
export function operationsByRequest<Operation>(
  trace: readonly TraceEntry[],
  operations: readonly Operation[],
): ReadonlyMap<string, Operation> {
  const byRequest = new Map<string, Operation>();
  let next = 0;
  for (const entry of trace) {
    if (entry.kind !== 'client' || entry.input.kind !== 'invoke') continue;
    const operation = operations[next++];
    // Liveness probes, which are sent after all faults have healed, are not part of the history.
    if (operation === undefined) break;
    byRequest.set(requestName(entry.session, entry.input.request), operation);
  }
  return byRequest;
}
