// Describes the nodes that a liveness check cuts off. That is a fault, although no scenario lists it.

import { joinWithAnd } from '../faults/describe.ts';
import type { FinalIsolation } from '../run/observations.ts';
import type { RunRecord } from '../run/record.ts';
import { violatedMsOf } from '../run/violation-time.ts';
import { nodeName } from './names.ts';

/** Returns null if the run has no such isolation, or had gone wrong before it. */
export function finalIsolationOf(record: RunRecord): (FinalIsolation & { text: string }) | null {
  const { finalIsolation } = record;
  if (finalIsolation === undefined || finalIsolation.fromMs >= violatedMsOf(record)) return null;
  const names = joinWithAnd(finalIsolation.replicas.map((replica) => nodeName(record, replica)));
  return {
    ...finalIsolation,
    text: `the liveness check isolates ${names} for the rest of the run`,
  };
}
