// The txn-list-append and txn-rw-register workloads, which run multi-key transactions. By default,
// transactions must be strictly serializable, which is linearizability with each transaction as one
// operation.

import { ILLEGAL, UNKNOWN } from 'linlab/porcupine';
import type { AnyModel, Operation } from '../../lab/run/operations.ts';
import type { CustomViolation } from '../../lab/run/custom-violation.ts';
import { completedOperations } from './history.ts';
import { createWorkloadOperations } from './operations.ts';
import { acceptAllModel } from './simple.ts';
import type { RunHistory, Workload } from './workload.ts';

/**
 * One read or write within a transaction: `["r", 0, null]`, `["w", 0, 5]` or `["append", 0, 5]`.
 */
type Step = readonly [action: string, key: number, value: unknown];

const KEYS = [0, 1, 2] as const;

const stepsOf = ({ txn }: Operation): readonly Step[] => txn as readonly Step[];
const isRead = ([action]: Step): boolean => action === 'r';
const toJson = (value: unknown): string => JSON.stringify(value);

const READ_ALL = { kind: 'read', txn: KEYS.map((key): Step => ['r', key, null]) };

/**
 * Creates the transaction model. States are JSON strings, so that the checker can recognize states
 * it has already visited.
 */
function modelOf(writeAction: string): AnyModel {
  const applyWrite = (before: unknown, value: unknown): unknown =>
    writeAction === 'w' ? value : [...((before ?? []) as readonly unknown[]), value];
  return {
    name: 'transactions',
    init: () => toJson(KEYS.map(() => null)),
    step(state, input, output) {
      const values = JSON.parse(state as string) as unknown[];
      const results = output === UNKNOWN ? null : (output as readonly Step[]);
      for (const [nth, [action, key, value]] of stepsOf(input).entries()) {
        if (action !== 'r') values[key] = applyWrite(values[key], value);
        else if (results !== null && toJson(values[key]) !== toJson(results[nth]?.[2]))
          return ILLEGAL;
      }
      return toJson(values);
    },
    isReadOnly: (input) => stepsOf(input).every(isRead),
    describeOperation: (input, output) =>
      (output === UNKNOWN ? stepsOf(input) : (output as readonly Step[]))
        .map(([action, key, value]) => `${action} ${String(key)} ${toJson(value)}`)
        .join(', '),
  };
}

/** Converts an empty list to null, because nodes may return either for a missing key. */
const normalizeRead = (value: unknown): unknown =>
  Array.isArray(value) && value.length === 0 ? null : (value ?? null);

function transactionWorkload(writeAction: string): Workload {
  const write = (key: number, value: number): Step => [writeAction, key % KEYS.length, value];
  return {
    model: modelOf(writeAction),
    property: 'strict serializability',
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
  };
}

interface Write {
  readonly value: string;
  /** Whether the write's transaction definitely had no effect. */
  readonly isAborted: boolean;
  /** Whether the same transaction wrote the key again later. */
  readonly isOverwritten: boolean;
}

function collectWrites({ history }: RunHistory): ReadonlyMap<string, Write> {
  const writes = new Map<string, Write>();
  const stepsByProcess = new Map<number, readonly Step[]>();
  for (const event of history) {
    const { input } = event;
    if (input !== undefined) stepsByProcess.set(event.process, stepsOf(input));
    const steps = stepsByProcess.get(event.process) ?? [];
    for (const [nth, [action, key, value]] of steps.entries()) {
      if (action === 'r') continue;
      const isOverwritten = steps.slice(nth + 1).some((step) => !isRead(step) && step[1] === key);
      const name = `${String(key)} ${toJson(value)}`;
      writes.set(name, { value: toJson(value), isAborted: event.type === 'fail', isOverwritten });
    }
  }
  return writes;
}

/**
 * Creates a checker for dirty reads. `describeProblem` receives the write that a read observed, and
 * returns the end of the failure message, or null if the read is allowed.
 */
const createReadChecker =
  (describeProblem: (write: Write | undefined) => string | null) =>
  (run: RunHistory): CustomViolation | null => {
    const writes = collectWrites(run);
    for (const { input, output, node, index } of ['read', 'txn'].flatMap((kind) =>
      completedOperations(run, kind),
    )) {
      const ownWrites = new Set(
        stepsOf(input).map(([, key, value]) => `${String(key)} ${toJson(value)}`),
      );
      for (const [action, key, value] of output as readonly Step[]) {
        const name = `${String(key)} ${toJson(value)}`;
        if (action !== 'r' || value === null || ownWrites.has(name)) continue;
        const problem = describeProblem(writes.get(name));
        if (problem === null) continue;
        const sentence = `${node} returned ${toJson(value)} for key ${String(key)}, which ${problem}.`;
        return { anomaly: 'dirty-read', sentence, core: [index] };
      }
    }
    return null;
  };

const checkWritten = (write: Write | undefined): string | null =>
  write === undefined ? 'no transaction had written' : null;

const checkCommitted = (write: Write | undefined): string | null => {
  if (write === undefined) return checkWritten(write);
  if (write.isAborted) return 'was written by an aborted transaction';
  return write.isOverwritten ? 'is an intermediate value that its own transaction overwrote' : null;
};

export const txnListAppend = transactionWorkload('append');

const txnRwRegister = transactionWorkload('w');

/** The variants of the txn-rw-register workload, keyed by Maelstrom's consistency model names. */
export const RW_REGISTERS: Readonly<Record<string, Workload>> = {
  'strict-serializable': txnRwRegister,
  'read-committed': {
    ...txnRwRegister,
    model: acceptAllModel,
    property: 'read committed',
    findViolation: createReadChecker(checkCommitted),
  },
  'read-uncommitted': {
    ...txnRwRegister,
    model: acceptAllModel,
    property: 'read uncommitted',
    findViolation: createReadChecker(checkWritten),
  },
};
