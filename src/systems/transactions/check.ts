// Checks the transactions of a run with the isolation checker.

import type { IsolationLevel, IsolationOptions, TransactionAnomaly } from 'linlab/porcupine';
import type { MicroOperation, Transaction } from 'linlab/porcupine/internal';
import { HistoryError, checkTransactions, operationsOf } from 'linlab/porcupine';
import { formatTransactionName } from 'linlab/porcupine/internal';
import { ISOLATION_PREFIX, formatStep } from '../../lab/narrative/transactions.ts';
import { asChecker } from '../../lab/run/checker-errors.ts';
import type { CustomViolation } from '../../lab/run/custom-violation.ts';
import type { Operation } from '../../lab/run/operations.ts';
import type { ClientEvent } from '../shared/clients.ts';
import type { StepEvent } from './predicates.ts';
import { describeRows, lacksInitialRows, toListEvents } from './predicates.ts';
import type { RecordedStep } from './steps.ts';
import { isRowStep } from './steps.ts';

export interface TransactionFormat extends IsolationOptions {
  readonly isolation: IsolationLevel;
  readonly requestedSteps: (operation: Operation) => readonly RecordedStep[];
  readonly completedSteps: (output: unknown) => readonly RecordedStep[];
  /** Called if the search for an order of register writes reaches its limit. */
  readonly onUndecided?: () => void;
}

/** Returns the anomalies that the level forbids, or a sentence if the history is malformed. */
export function findAnomalies(
  history: readonly ClientEvent[],
  { requestedSteps, completedSteps, onUndecided, ...options }: TransactionFormat,
): readonly TransactionAnomaly[] | string {
  const events = history.map(({ process, type, input, output }): StepEvent => {
    if (input !== undefined) return { process, type, steps: requestedSteps(input) };
    return { process, type, steps: type === 'ok' ? completedSteps(output) : [] };
  });
  if (lacksInitialRows(events))
    return 'no statement found the row 0 of any group. Create those rows at the start and in `reset`';
  const restoreSteps = (transaction: Transaction): Transaction => {
    const { status, completeIndex, invokeIndex } = transaction;
    const steps = events[(status === 'committed' ? completeIndex : invokeIndex) ?? -1]?.steps;
    return steps?.some(isRowStep)
      ? { ...transaction, steps: steps as MicroOperation[] }
      : transaction;
  };
  try {
    const { anomalies, cause } = asChecker(() =>
      checkTransactions(toListEvents(events, options.isolation), options),
    );
    if (cause !== undefined) onUndecided?.();
    return anomalies.map((each) =>
      describeRows({ ...each, transactions: each.transactions.map(restoreSteps) }),
    );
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
  const steps = transactions.map(
    (each, index) =>
      `${formatTransactionName(each, index)}: ${each.steps.map(formatStep).join(', ')}`,
  );
  const lines = [
    [...(meaning === undefined ? [] : [`${meaning}.`]), ...sentences].join(' '),
    ...steps.map((line) => line.replace('(process ', '(c')),
  ];
  // The prefix keeps different anomalies in different findings.
  return { anomaly: ISOLATION_PREFIX + name, sentence: lines.join('\n'), core };
}
