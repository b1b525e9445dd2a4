// History queries for workloads that use a custom checker instead of a sequential model.

import { operationsOf } from 'linlab/porcupine';
import type { Operation } from '../../lab/run/operations.ts';
import type { RunHistory } from './workload.ts';

export interface CompletedOperation {
  readonly input: Operation;
  readonly output: unknown;
  readonly process: number;
  readonly node: string;
  /** The indexes of the invocation and the response in the history. `return` is null without one. */
  readonly call: number;
  readonly return: number | null;
  /** The operation's index in `operationsOf(history)`. */
  readonly index: number;
}

/**
 * Returns the operations of one kind that may have taken effect, including those without a
 * response, in invocation order.
 */
export function possiblyAppliedOperations(
  { history, nodeOf }: RunHistory,
  kind: string,
): CompletedOperation[] {
  return operationsOf<Operation, unknown>(history).flatMap((operation, index) =>
    operation.input.kind === kind
      ? [{ output: undefined, ...operation, node: nodeOf(operation.process), index }]
      : [],
  );
}

/** Returns the successful operations of one kind, in invocation order. */
export const completedOperations = (run: RunHistory, kind: string): CompletedOperation[] =>
  possiblyAppliedOperations(run, kind).filter((operation) => operation.return !== null);
