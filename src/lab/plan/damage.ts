// Plans the cases that corrupt an old value on a follower, and then give that node a chance to lead.

import type { Fault } from '../faults/fault.ts';
import { oneOf } from '../generate/draw.ts';
import { allowsKind, DOWN_MS, firstNodes } from '../generate/stage.ts';
import { withWriteOnceKeys } from '../generate/write-once.ts';
import type { Operations } from '../run/operations.ts';
import type { PlannedOperation } from '../scenario/scenario.ts';
import type { CaseSettings, Entry } from './entry.ts';
import { LOAD_COST } from './entry.ts';
import type { Tolerance } from '../generate/turns.ts';
import { turnsFavoring } from '../generate/turns.ts';
import { OperationSequences } from './sequences.ts';

const FOLLOWER = 1;

/** The first writes have keys of their own. The later ones move them out of the server's buffers. */
const WRITES = { first: 4, later: 120, pauseMs: 5 } as const;

/** A value is usually in a log and in one other file. Variations also reach further files. */
const FILES = { planned: 2, max: 12 } as const;

/** A pending fault that stops a node starts as soon as the clients have finished. */
const AFTER_CLIENTS_MS = 60_000;

/** Leaves one key to the first writes, if the definition has several. */
function laterWrites(operations: Operations): PlannedOperation[] {
  const writes = new OperationSequences(operations, 0).manyWrites(3 * WRITES.later);
  const others = writes.filter(({ operation }) => operation.key !== writes[0]?.operation.key);
  return (others.length < WRITES.later ? writes : others)
    .slice(0, WRITES.later)
    .map((planned) => ({ ...planned, afterMs: WRITES.pauseMs }));
}

export function damageEntries(
  { workload, stage, complete, pollMs }: CaseSettings,
  tolerances: readonly Tolerance[],
): Entry[] {
  if (stage.members < 3 || !allowsKind(stage, 'damage', FOLLOWER)) return [];
  return firstNodes(FILES.planned).map((nth) => ({
    place: 'an old value on a follower',
    fault: 'damage',
    rank: 0,
    cost: LOAD_COST,
    scenario(draw) {
      const damage: Fault = {
        kind: 'damage',
        target: FOLLOWER,
        valueFile: draw?.(oneOf(...firstNodes(FILES.max))) ?? nth,
        atMs: AFTER_CLIENTS_MS,
        forMs: DOWN_MS,
      };
      const parts = {
        replicas: stage.replicas,
        seed: nth,
        pollMs,
        clients: [{ operations: laterWrites(workload.operations) }],
        faults: [damage, ...turnsFavoring(stage, tolerances, FOLLOWER)],
      };
      const slots = firstNodes(WRITES.first).map(() => ({ node: 0, atMs: 0 }));
      // The writes of a liveness check could replace the value before any turn reads it.
      return { ...complete(withWriteOnceKeys(workload, parts, slots)), progressWithinMs: null };
    },
  }));
}
