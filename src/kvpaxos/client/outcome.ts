// Operation outcomes, and the rules that a client follows to classify outcomes and find the leader.
// The rules are an object so that a mutant can replace a single rule.

import type { KvOperation, KvResult } from '../kv/operation.ts';
import { operationDescriptor } from '../kv/operations.ts';

/** The outcome of an operation as seen by the client: `ok`, `fail` or `info` (indeterminate). */
export type OperationOutcome<Output = KvResult> =
  | { readonly kind: 'ok'; readonly output: Output }
  /** The operation had no effect and never will. */
  | { readonly kind: 'fail'; readonly reason: string }
  /** The operation is indeterminate: it may or may not take effect. */
  | { readonly kind: 'info'; readonly reason: string };

/** The failure reason for an append that would exceed the value size limit. */
const VALUE_TOO_LONG = 'the value would become longer than the store keeps';

/**
 * Converts the result of an executed operation to an outcome. An append that hit the size limit is
 * a `fail`.
 */
export function outcomeOf(operation: KvOperation | null, output: KvResult): OperationOutcome {
  const canGrowValue =
    operation !== null &&
    operation.kind !== 'commit' &&
    operationDescriptor(operation).grows === true;
  return canGrowValue && output === false
    ? { kind: 'fail', reason: VALUE_TOO_LONG }
    : { kind: 'ok', output };
}

/**
 * The replaceable rules of a kvpaxos client: how it classifies unanswered operations and chooses a
 * replica.
 */
export interface SessionRules {
  /**
   * Classifies an operation that was sent but received no response. `isWrite` is true if the
   * operation can modify the store.
   */
  whenSilent(reason: string, isWrite: boolean): OperationOutcome;
  /** Classifies an operation that received a "session expired" response. */
  whenExpired(reason: string): OperationOutcome;
  /**
   * Chooses the replica to try when `target` does not respond or does not know the leader. `turn`
   * is the previous choice of this rule, and `replicas` is the cluster size.
   */
  nextToAsk(turn: number, target: number, replicas: number): number;
}

/** Tries all replicas in rotation, because stale leader hints can redirect a client in a loop. */
function nextInRotation(turn: number, target: number, replicas: number): number {
  const next = (turn + 1) % replicas;
  return next === target ? (next + 1) % replicas : next;
}

/** The correct rules, as used by the unmodified kvpaxos client. */
export const CORRECT_SESSION_RULES: SessionRules = {
  // A copy of the request may still be in flight to a replica that will execute it.
  whenSilent: (reason) => ({ kind: 'info', reason }),
  // An earlier attempt may have been executed before the session ended.
  whenExpired: (reason) => ({ kind: 'info', reason }),
  nextToAsk: nextInRotation,
};
