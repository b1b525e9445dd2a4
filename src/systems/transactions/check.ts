// Checks the transactions of a run with the isolation checker.

import type {
  IsolationLevel,
  MicroOperation,
  TransactionAnomaly,
  TransactionEvent,
} from 'linlab/porcupine';
import {
  HistoryError,
  checkTransactions,
  formatTransactionAnomaly,
  operationsOf,
} from 'linlab/porcupine';
import { ISOLATION_PREFIX } from '../../lab/narrative/transactions.ts';
import type { CustomViolation } from '../../lab/run/custom-violation.ts';
import type { Operation } from '../../lab/run/operations.ts';
import type { ClientEvent } from '../shared/clients.ts';

export interface TransactionFormat {
  readonly isolation: IsolationLevel;
  requestedSteps(operation: Operation): readonly MicroOperation[];
  completedSteps(output: unknown): readonly MicroOperation[];
}

/** Returns the anomalies that the level forbids, or a sentence if the history is malformed. */
export function findAnomalies(
  history: readonly ClientEvent[],
  format: TransactionFormat,
): readonly TransactionAnomaly[] | string {
  const events = history.map(({ process, type, input, output }): TransactionEvent => {
    if (input !== undefined) return { process, type, value: format.requestedSteps(input) };
    return { process, type, value: type === 'ok' ? format.completedSteps(output) : null };
  });
  try {
    return checkTransactions(events, format).anomalies;
  } catch (error) {
    if (!(error instanceof HistoryError)) throw error;
    return `the transactions cannot be checked: ${error.message}`;
  }
}

export function toViolation(
  history: readonly ClientEvent[],
  anomaly: TransactionAnomaly,
): CustomViolation {
  const calls = operationsOf(history).map(({ call }) => call);
  // An aborted transaction is not among the operations.
  const core = anomaly.transactions
    .map(({ invokeIndex }) => calls.indexOf(invokeIndex ?? -1))
    .filter((index) => index >= 0);
  const { name, title, transactions, dependencies, summary } = anomaly;
  const meaning = /\((.*)\)/.exec(title)?.[1];
  const sentences = [...dependencies.map(({ sentence }) => sentence), summary];
  const steps = formatTransactionAnomaly(anomaly).slice(1, 1 + transactions.length);
  const lines = [
    [...(meaning === undefined ? [] : [`${meaning}.`]), ...sentences].join(' '),
    ...steps.map((line) => line.trim().replace('(process ', '(c')),
  ];
  // The prefix keeps different anomalies in different findings.
  return { anomaly: ISOLATION_PREFIX + name, sentence: lines.join('\n'), core };
}
