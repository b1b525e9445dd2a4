// Finds the response to blame in a counterexample. Its last operation need not be the wrong one: of
// three reads that return new, old and new, the second is stale.

import type { Operation } from 'linlab/porcupine';
import { checkOperations } from 'linlab/porcupine';
import type { AnyModel, Operation as OperationInput } from './operations.ts';

type AnyOperation = Operation<OperationInput, unknown>;

const CORE_MAX = 8;
const STATES_MAX = 50_000;

const asPending = ({ process, input, call }: AnyOperation): AnyOperation => ({
  process,
  input,
  call,
  return: null,
});

/**
 * Returns the index of the first operation of `core` whose response is impossible: the history up to
 * that response has a valid order without it, and none with it. Returns null if the checker cannot
 * show that within its budget.
 */
export function findWrongResponse(
  model: AnyModel,
  operations: readonly AnyOperation[],
  core: readonly number[],
): number | null {
  if (core.length > CORE_MAX) return null;
  if (core.length < 2) return core[0] ?? null;
  const returnOf = (id: number): number => operations[id]?.return ?? Infinity;
  const isRead = ({ input }: AnyOperation): boolean => model.isReadOnly?.(input) === true;
  const keys = new Set(core.map((id) => operations[id]?.input.key));
  const isRelated = ({ input }: AnyOperation): boolean => keys.has(input.key);
  // The results outside the core tell old values from new ones, but they may be wrong too.
  const trustLevels: ((operation: AnyOperation) => boolean)[] = [
    isRelated,
    (operation) => isRelated(operation) && !isRead(operation),
    () => false,
  ];
  for (const isTrusted of trustLevels) {
    const verdictUpTo = (time: number): string => {
      const prefix = operations.flatMap((operation, id) => {
        if (operation.call > time) return [];
        if (returnOf(id) <= time && (core.includes(id) || isTrusted(operation))) return operation;
        return isRead(operation) ? [] : asPending(operation);
      });
      return checkOperations(model, prefix, { maxStates: STATES_MAX }).verdict;
    };
    const wrong = core
      .toSorted((a, b) => returnOf(a) - returnOf(b))
      .find((id) => verdictUpTo(returnOf(id)) === 'violation');
    // Times are event indexes, so this leaves out only that response.
    if (wrong !== undefined && verdictUpTo(returnOf(wrong) - 1) === 'linearizable') return wrong;
  }
  return null;
}
