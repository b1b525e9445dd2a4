// Counts the snapshot chunks that replicas received during a run.

import type { TraceEntry } from '../../../../src/lab/run/outcome.ts';

export function countSnapshotChunks(trace: readonly TraceEntry[] | null): number {
  return (trace ?? []).filter(
    (entry) =>
      entry.kind === 'replica' &&
      entry.input.kind === 'message' &&
      entry.input.message.kind === 'snapshot',
  ).length;
}
