// The wording of transactions, and the details of an isolation anomaly.

import type { MicroOperation } from 'linlab/porcupine/internal';
import { formatMicroOperation } from 'linlab/porcupine/internal';
import { escapeInvisible } from '../../base/escape-invisible.ts';
import type { RunCheckResult } from '../run/check-run.ts';
import type { Wording } from './narrator.ts';

/** Starts the name of an anomaly that the isolation checker found. */
export const ISOLATION_PREFIX = 'isolation:';

type Step = readonly [action: string, key?: unknown, value?: unknown];

const ACTIONS = ['r', 'w', 'append', 'select', 'insert', 'delete', 'rollback'];

/** Formats a step, with its result if it has one. */
export function formatStep(step: Step): string {
  const [action, group, value] = step;
  if (action === 'rollback') return 'roll back';
  if (action === 'insert') return `insert row ${Number(value)} into group ${Number(group)}`;
  if (action === 'select')
    return `select group ${Number(group)}${Array.isArray(value) ? ` = [${value.join(' ')}]` : ''}`;
  if (action === 'delete')
    return `delete row 0 of group ${Number(group)}${value === 0 ? ' (not found)' : ''}`;
  return formatMicroOperation(step as MicroOperation);
}

/** Returns the steps of an operation or a result, or null if it is not a transaction. */
function stepsIn(value: unknown): readonly MicroOperation[] | null {
  const { steps, txn } = Object(value) as Record<string, unknown>;
  const list = steps ?? txn ?? value;
  const isStep = (step: unknown): boolean =>
    Array.isArray(step) && ACTIONS.includes(step[0] as string);
  return Array.isArray(list) && list.length > 0 && list.every(isStep)
    ? (list as MicroOperation[])
    : null;
}

export const TRANSACTION_WORDING: Pick<Wording, 'describeOperation' | 'describeResult'> = {
  describeOperation(operation) {
    const steps = stepsIn(operation)?.map((step) =>
      step[0] === 'r' ? `read key ${step[1]}` : formatStep(step),
    );
    return steps === undefined ? null : escapeInvisible(steps.join(', '));
  },
  describeResult(operation, output) {
    const reads = (stepsIn(operation) && stepsIn(output))?.filter(([action]) =>
      ['r', 'select', 'delete'].includes(action),
    );
    if (reads === undefined) return null;
    return escapeInvisible(
      reads.map((step) => formatStep(step).replace(/^(read|select) /, '')).join(', ') ||
        'committed',
    );
  },
};

/**
 * Splits an explanation into its summary and further lines. For an isolation anomaly, those list its
 * transactions and their SQL statements.
 */
export function splitExplanation({
  anomaly,
  explanation,
}: Pick<RunCheckResult, 'anomaly' | 'explanation'>): readonly [
  summary: string,
  ...details: string[],
] {
  if (anomaly?.startsWith(ISOLATION_PREFIX) !== true) return [explanation];
  const [summary = '', ...details] = explanation.split('\n');
  return [summary, ...details.map((line) => escapeInvisible(line))];
}
