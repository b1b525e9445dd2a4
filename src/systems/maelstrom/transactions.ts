// The txn-list-append and txn-rw-register workloads, which run multi-key transactions.

import fc from 'fast-check';
import type { MicroOperation } from 'linlab/porcupine/internal';
import { UNKNOWN } from 'linlab/porcupine';
import type { Arbitrary } from '../../lab/generate/draw.ts';
import { chance, composite } from '../../lab/generate/draw.ts';
import type { AnyModel, Operation } from '../../lab/run/operations.ts';
import { findAnomalies, toViolation } from '../transactions/check.ts';
import { formatJson } from './json.ts';
import { KeyPool, keyGroups } from './keys.ts';
import { createWorkloadOperations } from './operations.ts';
import type { Settings } from './settings.ts';
import { acceptAllModel } from './simple.ts';
import type { Workload } from './workload.ts';

/**
 * One read or write within a transaction: `["r", 0, null]`, `["w", 0, 5]` or `["append", 0, 5]`.
 */
type Step = readonly [action: string, key: number, value: unknown];

const stepsOf = ({ txn }: Operation): readonly Step[] => txn as readonly Step[];
const isRead = ([action]: Step): boolean => action === 'r';

const model: AnyModel = {
  ...acceptAllModel,
  describeOperation: (input, output) =>
    (output === UNKNOWN ? stepsOf(input) : (output as readonly Step[]))
      .map(([action, key, value]) => `${action} ${String(key)} ${formatJson(value)}`)
      .join(', '),
};

/**
 * Converts the ways in which nodes report a missing key to null. Maelstrom also accepts 0, which a
 * Go map returns for one. No transaction writes 0.
 */
const normalizeRead = (value: unknown): unknown =>
  value === 0 || (Array.isArray(value) && value.length === 0) ? null : (value ?? null);

function parseReply(operation: Operation, txn: unknown): readonly Step[] | undefined {
  const requestSteps = stepsOf(operation);
  if (!Array.isArray(txn) || txn.length !== requestSteps.length) return undefined;
  const responseSteps = txn as readonly Step[];
  const isSame = requestSteps.every(
    ([action, key, value], nth) =>
      responseSteps[nth]?.[0] === action &&
      responseSteps[nth][1] === key &&
      (action === 'r' || responseSteps[nth][2] === value),
  );
  if (!isSame) return undefined;
  return responseSteps.map((step) =>
    isRead(step) ? [step[0], step[1], normalizeRead(step[2])] : step,
  );
}

function isolationChecks(
  levels: Settings['isolation'],
): Pick<Workload, 'findViolation' | 'undecidedReason'> {
  const undecidedReasons = new WeakMap<object, string>();
  return {
    undecidedReason: ({ history }) => undecidedReasons.get(history),
    findViolation({ history }) {
      undecidedReasons.delete(history);
      for (const isolation of levels) {
        const anomalies = findAnomalies(history, {
          isolation,
          onUndecided: () =>
            undecidedReasons.set(
              history,
              `the check of ${isolation} reached its search limit. Lower --rate or --concurrency`,
            ),
          requestedSteps: (operation) => stepsOf(operation) as readonly MicroOperation[],
          completedSteps: (output) => output as readonly MicroOperation[],
        });
        if (typeof anomalies === 'string')
          return { anomaly: 'malformed-read', sentence: `${anomalies}.`, core: [] };
        if (anomalies[0] !== undefined) return toViolation(history, anomalies[0]);
      }
      return null;
    },
  };
}

export function transactionWorkload(writeAction: string, settings: Settings): Workload {
  const { isolation: levels, transactionStepsMax: stepsMax, writesPerKeyMax } = settings;
  const keyCount = settings.keyCount ?? 3;
  const anyKey = fc.nat(keyCount - 1);
  const lengths = fc.integer({ min: 1, max: stepsMax });
  /** Generates any sequence of steps. A transaction that `writes` has at least one write. */
  const transactions = (nth: number, writes: boolean): Arbitrary<{ txn: Step[] }> =>
    composite((draw) => {
      // Most anomalies need several steps, so longer transactions are more likely.
      const length = Math.max(draw(lengths), draw(lengths));
      const certainWrite = draw(fc.nat(length - 1));
      const txn = Array.from({ length }, (_, index): Step => {
        const isWrite = writes && (index === certainWrite || draw(chance(1 / 3)));
        // Each value is written only once, so that every read identifies its writer.
        return [
          isWrite ? writeAction : 'r',
          draw(anyKey),
          isWrite ? nth * stepsMax + index + 1 : null,
        ];
      });
      return { txn };
    });
  return {
    model,
    property: levels.join(' and '),
    operations: {
      ...createWorkloadOperations(
        {
          read: (nth) => transactions(nth, false),
          txn: (nth) => transactions(nth, true),
        },
        ['read'],
      ),
      simpler: (operation) =>
        stepsOf(operation)
          .map((_, index, steps) => ({ ...operation, txn: steps.toSpliced(index, 1) }))
          .filter(({ txn }) => txn.length > 0),
    },
    assignKeys() {
      const pool = new KeyPool(keyCount, writesPerKeyMax);
      return (operation) => ({
        ...operation,
        txn: stepsOf(operation).map((step) => step.with(1, pool.use(step[1], !isRead(step)))),
      });
    },
    request: ({ txn }) => ({ type: 'txn', txn }),
    parseReply: (operation, { txn }) => parseReply(operation, txn),
    finalReads: (invoked) =>
      keyGroups(
        invoked.flatMap((operation) => stepsOf(operation).map(([, key]) => key)),
        stepsMax,
      ).map((keys) => ({ kind: 'read', txn: keys.map((key) => ['r', key, null]) })),
    ...isolationChecks(levels),
    toJepsen: (operation, output = stepsOf(operation)) => [
      'txn',
      (output as readonly Step[]).map((step) => step.with(0, `:${step[0]}`)),
    ],
  };
}
