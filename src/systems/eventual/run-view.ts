// The input and the result of the convergence and delivery checks.

import type { Operation as HistoryOperation } from 'linlab/porcupine';
import type { CustomViolation } from '../../lab/run/custom-violation.ts';
import type { Operation } from '../../lab/run/operations.ts';

/** An operation that did not definitely fail. `return` is null if its outcome is unknown. */
export type Call = HistoryOperation<Operation, unknown> & {
  /** The index in `operationsOf(history)`. */
  readonly id: number;
  /** The name of the node that responded. */
  readonly node: string;
  readonly output?: unknown;
};

export interface RunView {
  readonly writes: readonly Call[];
  /** All reads or dequeues, including the final ones. */
  readonly reads: readonly Call[];
  /** For each distinct final read, the latest response of every node. Empty if one of them failed. */
  readonly finalReads: readonly (readonly Call[])[];
}

export interface Problem extends CustomViolation {
  /** Whether it is a violation at once. Other problems may disappear as the system catches up. */
  readonly isPermanent: boolean;
}

export type Check = (run: RunView) => Problem | null;

export const isAcknowledged = (call: Call): boolean => call.return !== null;

export const precedes = (first: Call, second: Call): boolean =>
  first.return !== null && first.return < second.call;

const TEXT_MAX = 120;

export function show(value: unknown): string {
  const text = JSON.stringify(value) ?? 'nothing';
  return text.length > TEXT_MAX ? `${text.slice(0, TEXT_MAX)}…` : text;
}

export function problem(anomaly: string, sentence: string, calls: readonly Call[]): Problem {
  const core = [...new Set(calls.map(({ id }) => id))].sort((a, b) => a - b);
  return { anomaly, sentence, core, isPermanent: false };
}

export const permanent = (found: Problem | null): Problem | null =>
  found && { ...found, isPermanent: true };

export function firstProblem<T>(
  candidates: Iterable<T>,
  check: (candidate: T) => Problem | null,
): Problem | null {
  for (const candidate of candidates) {
    const found = check(candidate);
    if (found !== null) return found;
  }
  return null;
}

export const allOf =
  (...checks: readonly Check[]): Check =>
  (run) =>
    firstProblem(checks, (check) => check(run));
