/**
 * Reduces a violation of the session guarantees to a few operations. The reduction starts from the
 * operations behind the contradiction, and a trial costs only as much as its own operations.
 */

import { item } from '../base/ints.ts';
import { minimizeSubset } from '../explain/reduce.ts';
import type { ReducedCore, SubsetChecker } from '../explain/reduce.ts';
import type { KvHistoryOperation, Observation, WritesByKey } from './observations.ts';
import { indexWritesByKey, observationOf } from './observations.ts';
import type { Decision, ViolationDecision } from './session-check.ts';
import { traceContradiction } from './session-proof.ts';

/** The number of operations that all trials may check together, beyond twice those of the history. */
const MAX_TRIAL_OPERATIONS = 100_000;

export interface SessionCore extends ReducedCore {
  /** The violation of a part of the history that contains the core. */
  readonly decision: ViolationDecision;
  /** Maps the IDs in `decision` to those in the history. */
  readonly ids: readonly number[];
}

/**
 * Returns a minimal set of operations that is a violation if all others are pending. `decide` checks
 * a part of the history. `isStopped` ends only the minimization, so that the set stays small.
 */
export function findSessionCore(
  violation: ViolationDecision,
  decide: (operations: readonly KvHistoryOperation[]) => Decision,
  isStopped: () => boolean,
): SessionCore {
  const { operations } = violation.analysis;
  const relaxed = operations.map(({ process, input, call }) => ({
    process,
    input,
    call,
    return: null,
  }));
  const writesByKey = indexWritesByKey(relaxed);
  let smallest = { decision: violation, ids: [...operations.keys()] };
  let operationsLeft = MAX_TRIAL_OPERATIONS + 2 * operations.length;
  const checker: SubsetChecker = {
    isExhausted: () => operationsLeft <= 0 || isStopped(),
    checkSubset(kept) {
      const isKept = new Set(kept);
      const operationOf = (id: number): KvHistoryOperation =>
        item<KvHistoryOperation>(isKept.has(id) ? operations : relaxed, id);
      const ids = withSources(kept, operationOf, writesByKey);
      const decision = decide(ids.map(operationOf));
      operationsLeft -= ids.length;
      if (decision.kind !== 'violation')
        return decision.kind === 'holds' ? 'linearizable' : 'unknown';
      smallest = { decision, ids };
      return 'violation';
    },
  };
  const reduction = minimizeSubset(checker, findCandidates(violation, checker));
  checker.checkSubset(reduction.core);
  return { ...reduction, ...smallest };
}

/** Returns the operations behind the contradiction, and as many nearby ones as a violation needs. */
function findCandidates(
  { analysis, contradiction }: ViolationDecision,
  checker: SubsetChecker,
): number[] {
  const returnOf = (id: number): number => item(analysis.operations, id).return ?? Infinity;
  const traced = new Set(traceContradiction(analysis, contradiction));
  const candidates = [...traced]
    .filter((id) => returnOf(id) < Infinity)
    .sort((a, b) => returnOf(b) - returnOf(a));
  if (checker.checkSubset(candidates) === 'violation') return candidates;
  const end = returnOf(candidates[0] ?? 0);
  const others = [...analysis.operations.keys()]
    .filter((id) => returnOf(id) < Infinity && !traced.has(id))
    .sort((a, b) => Math.abs(returnOf(a) - end) - Math.abs(returnOf(b) - end));
  for (let count = 1; ; count *= 4) {
    const widened = [...candidates, ...others.slice(0, count)];
    if (count >= others.length || checker.checkSubset(widened) === 'violation') return widened;
  }
}

/**
 * Adds the writes that may have produced the values which the operations saw. Any other pending
 * operation precedes nothing and is visible to nothing, so it cannot affect the verdict.
 */
function withSources(
  kept: readonly number[],
  operationOf: (id: number) => KvHistoryOperation,
  writesByKey: WritesByKey,
): number[] {
  const ids = new Set(kept);
  const wholeKeys = new Set<string>();
  const sourcesOf = (key: string, observation: Observation | null): readonly number[] => {
    switch (observation?.kind) {
      case 'writes':
        return observation.chain;
      case 'absent':
        // The check distinguishes only no delete, one, and several.
        return observation.deletes.slice(0, 2);
      case 'other-than':
        return sourcesOf(key, observation.expected);
      case 'ambiguous': {
        const writes = writesByKey.get(key);
        if (writes === undefined || wholeKeys.has(key)) return [];
        wholeKeys.add(key);
        return [...writes.puts.values(), ...writes.appends.values(), writes.deletes].flat();
      }
      case 'impossible':
      case undefined:
        return [];
    }
  };
  for (const id of ids) {
    const operation = operationOf(id);
    for (const source of sourcesOf(operation.input.key, observationOf(writesByKey, operation)))
      ids.add(source);
  }
  return [...ids].sort((a, b) => a - b);
}
