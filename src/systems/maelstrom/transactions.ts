// The txn-list-append and txn-rw-register workloads, which run multi-key transactions.

import type { IsolationLevel, MicroOperation } from 'linlab/porcupine';
import { ISOLATION_LEVELS, UNKNOWN } from 'linlab/porcupine';
import type { AnyModel, Operation } from '../../lab/run/operations.ts';
import { findAnomalies, toViolation } from '../transactions/check.ts';
import { createWorkloadOperations } from './operations.ts';
import { acceptAllModel } from './simple.ts';
import type { Workload } from './workload.ts';

/**
 * One read or write within a transaction: `["r", 0, null]`, `["w", 0, 5]` or `["append", 0, 5]`.
 */
type Step = readonly [action: string, key: number, value: unknown];

const KEYS = [0, 1, 2] as const;

const stepsOf = ({ txn }: Operation): readonly Step[] => txn as readonly Step[];
const isRead = ([action]: Step): boolean => action === 'r';
const toJson = (value: unknown): string => JSON.stringify(value);

const READ_ALL = { kind: 'read', txn: KEYS.map((key): Step => ['r', key, null]) };

const model: AnyModel = {
  ...acceptAllModel,
  describeOperation: (input, output) =>
    (output === UNKNOWN ? stepsOf(input) : (output as readonly Step[]))
      .map(([action, key, value]) => `${action} ${String(key)} ${toJson(value)}`)
      .join(', '),
};

/** Converts an empty list to null, because nodes may return either for a missing key. */
const normalizeRead = (value: unknown): unknown =>
  Array.isArray(value) && value.length === 0 ? null : (value ?? null);

function transactionWorkload(writeAction: string, isolation: IsolationLevel): Workload {
  const write = (key: number, value: number): Step => [writeAction, key % KEYS.length, value];
  return {
    model,
    property: isolation,
    operations: createWorkloadOperations(
      {
        read: () => ({ txn: READ_ALL.txn }),
        // Each value is written only once. If both writes go to the same key, the state between
        // them must not be visible.
        txn: (seed, nth) => ({
          txn: [
            // Write skew needs a read of a key that the transaction does not write.
            ['r', (seed >>> 8) % KEYS.length, null],
            write(seed, 2 * nth),
            write(seed + (seed >> 4), 2 * nth + 1),
          ],
        }),
      },
      ['read'],
    ),
    request: ({ txn }) => ({ type: 'txn', txn }),
    parseReply(operation, { txn }) {
      const requestSteps = stepsOf(operation);
      if (!Array.isArray(txn) || txn.length !== requestSteps.length) return undefined;
      const responseSteps = txn as readonly Step[];
      const isSame = requestSteps.every(
        ([action, key, value], nth) =>
          responseSteps[nth]?.[0] === action &&
          responseSteps[nth][1] === key &&
          (action === 'r' || toJson(responseSteps[nth][2]) === toJson(value)),
      );
      if (!isSame) return undefined;
      return responseSteps.map((step) =>
        isRead(step) ? [step[0], step[1], normalizeRead(step[2])] : step,
      );
    },
    finalReads: () => [READ_ALL],
    needsImmediateReads: true,
    findViolation({ history }) {
      const anomalies = findAnomalies(history, {
        isolation,
        requestedSteps: (operation) => stepsOf(operation) as readonly MicroOperation[],
        completedSteps: (output) => output as readonly MicroOperation[],
      });
      if (typeof anomalies === 'string')
        return { anomaly: 'malformed-read', sentence: `${anomalies}.`, core: [] };
      return anomalies[0] === undefined ? null : toViolation(history, anomalies[0]);
    },
  };
}

const variantsOf = (writeAction: string): Readonly<Record<string, Workload>> =>
  Object.fromEntries(
    ISOLATION_LEVELS.map((level) => [level, transactionWorkload(writeAction, level)]),
  );

/** The variants of each workload, keyed by the name of its consistency model. */
export const TRANSACTION_WORKLOADS = {
  'txn-list-append': variantsOf('append'),
  'txn-rw-register': variantsOf('w'),
} as const;
