/** Formats transactions and anomalies as text. */

import type { MicroOperation, Transaction, TransactionAnomaly } from './types.ts';

const ELEMENTS_SHOWN = 8;

export function formatValue(value: MicroOperation[2]): string {
  if (value === undefined) return '?';
  if (typeof value !== 'object') return value === '' ? '""' : String(value);
  if (value === null) return 'nil';
  const shown = value.slice(-ELEMENTS_SHOWN).map(formatValue);
  return `[${value.length > shown.length ? '… ' : ''}${shown.join(' ')}]`;
}

/** Formats a step, such as `append 3 to x` or `read x = [1 3]`. */
export function formatStep([action, key, value]: MicroOperation): string {
  if (action === 'append') return `append ${formatValue(value)} to key ${key}`;
  return `${action === 'r' ? 'read' : 'write'} key ${key} = ${formatValue(value)}`;
}

/** Names a transaction of an anomaly, such as `T1 (process 3, line 17)`. */
export function formatTransactionName(
  { process, line, status }: Transaction,
  index: number,
): string {
  const facts = [
    process !== null && `process ${process}`,
    line !== null && `line ${line}`,
    status !== 'committed' && status,
  ];
  const details = facts.filter((fact) => fact !== false).join(', ');
  return `T${index + 1}${details === '' ? '' : ` (${details})`}`;
}

/** Returns the lines that describe an anomaly: its transactions, one sentence for each edge, and a summary. */
export function formatTransactionAnomaly({
  title,
  transactions,
  dependencies,
  summary,
}: TransactionAnomaly): string[] {
  return [
    title,
    ...transactions.map(
      (each, index) =>
        `  ${formatTransactionName(each, index)}: ${each.steps.map(formatStep).join(', ')}`,
    ),
    ...dependencies.map(
      ({ from, to, kind, sentence }) => `  T${from + 1} -${kind}-> T${to + 1}: ${sentence}`,
    ),
    `  ${summary}`,
  ];
}
