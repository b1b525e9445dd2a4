// A workload of transactions that append to lists and read them, for `defineSystem`.

import fc from 'fast-check';
import type { IsolationLevel } from 'linlab/porcupine';
import { UNKNOWN } from 'linlab/porcupine';
import { ISOLATION_LEVELS } from 'linlab/porcupine/internal';
import type { Arbitrary } from 'linlab/porcupine/race';
import { formatStep } from '../../lab/narrative/transactions.ts';
import { BOOLEAN, checkOptions, POSITIVE_INTEGER } from '../../lab/run/check-options.ts';
import type { AnyModel, Operations } from '../../lab/run/operations.ts';
import type { ModelOf } from '../definition.ts';
import type { ListStep, ListTransaction, TransactionStep } from './steps.ts';
import { findResultProblem, resultsOf, stepsOf } from './steps.ts';
import { turnsOf } from './turns.ts';

/** The options of `listAppend`. */
export interface ListAppendOptions {
  /** The level that the system must provide. PostgreSQL's repeatable read is `snapshot-isolation`. */
  readonly isolation: IsolationLevel;
  /** The number of keys, which count from 0. Default: `3`. */
  readonly keys?: number;
}

/** The options of `listAppend` that add kinds of steps. */
interface StepOptions {
  /** Adds `select`, `insert` and `delete` steps on as many groups of rows as there are keys. Default: `false`. */
  readonly predicates?: boolean;
  /** Ends about one `txn` in six with a `rollback` step. Default: `false`. */
  readonly rollbacks?: boolean;
}

/** The part of a system definition that `listAppend` provides. */
export interface ListAppendWorkload<Step = ListStep> {
  readonly model: ModelOf<unknown>;
  readonly operations: Readonly<
    Record<
      'txn' | 'read',
      { readonly [Name in keyof ListTransaction]: Arbitrary<ListTransaction<Step>[Name]> }
    >
  >;
}

/** Marks the workload's model. The adapter may import a different copy of linlab. */
const ISOLATION = Symbol.for('linlab/isolation');

const STEPS_MAX = 4;
const PAUSES_MS = [0, 0, 10, 30];

/** `withUniqueElements` replaces the zeros. */
function stepsArbitrary(
  keys: number,
  predicates: boolean,
  rollbacks: boolean,
): fc.Arbitrary<TransactionStep[]> {
  const listStep = fc
    .tuple(fc.boolean(), fc.nat(keys - 1))
    .map(([isRead, key]): TransactionStep => (isRead ? ['r', key, null] : ['append', key, 0]));
  const rowStep = fc
    .tuple(
      fc.constantFrom('select', 'select', 'select', 'insert', 'insert', 'delete'),
      fc.nat(keys - 1),
    )
    .map(([action, group]): TransactionStep =>
      action === 'insert' ? [action, group, 0] : [action, group, null],
    );
  const steps = fc.array(predicates ? fc.oneof(listStep, rowStep) : listStep, {
    minLength: 2,
    maxLength: STEPS_MAX,
  });
  const rolledBack = steps.map((list): TransactionStep[] => [...list, ['rollback']]);
  return rollbacks
    ? fc.oneof({ arbitrary: steps, weight: 5 }, { arbitrary: rolledBack, weight: 1 })
    : steps;
}

/**
 * Returns the `model` and `operations` of a definition whose transactions are checked for an isolation
 * level. `perform` must execute the `steps` in one transaction, and return them with each read's list
 * of numbers in place of its null. It must throw `Aborted` if the transaction was rolled back.
 *
 * @example
 * ```ts
 * export const system = defineSystem({
 *   name: 'lists',
 *   ...listAppend({ isolation: 'serializable' }),
 *   open: ({ slow }) => new ListStore(slow(new Database())),
 *   perform: (store, { steps }) => store.transact(steps),
 * });
 * ```
 */
export function listAppend(options: ListAppendOptions): ListAppendWorkload;
/** Returns a workload whose transactions may also have predicates and rollbacks. */
export function listAppend(
  options: ListAppendOptions & StepOptions,
): ListAppendWorkload<TransactionStep>;
export function listAppend(
  options: ListAppendOptions & StepOptions,
): ListAppendWorkload | ListAppendWorkload<TransactionStep> {
  checkOptions('listAppend', options, {
    isolation: true,
    keys: POSITIVE_INTEGER,
    predicates: BOOLEAN,
    rollbacks: BOOLEAN,
  });
  const { isolation, keys = 3, predicates = false, rollbacks = false } = options;
  if (!ISOLATION_LEVELS.includes(isolation))
    throw new TypeError(
      `listAppend: \`isolation\` must be one of ${ISOLATION_LEVELS.join(', ')}, but is ${String(isolation)}`,
    );
  const pausesMs = fc.array(fc.constantFrom(...PAUSES_MS), {
    minLength: STEPS_MAX,
    maxLength: STEPS_MAX,
  });
  const readAll = (predicates ? (['r', 'select'] as const) : (['r'] as const)).flatMap((action) =>
    Array.from({ length: keys }, (_, key): TransactionStep => [action, key, null]),
  );
  const model: AnyModel & { [ISOLATION]: IsolationLevel } = {
    [ISOLATION]: isolation,
    name: 'list-append',
    init: () => null,
    step: () => null,
    isReadOnly: ({ kind }) => kind === 'read',
    describeOperation: (input, output) =>
      (output === UNKNOWN || findResultProblem(input, output) ? stepsOf(input) : resultsOf(output))
        .map(formatStep)
        .join(', '),
  };
  return {
    model,
    operations: {
      txn: { steps: stepsArbitrary(keys, predicates, rollbacks), pausesMs },
      read: { steps: fc.constant(readAll), pausesMs },
    },
  };
}

export const isolationOf = (model: AnyModel): IsolationLevel | undefined =>
  Reflect.get(model, ISOLATION) as IsolationLevel | undefined;

/** Gives each append and insert a value of its own, and shrinks a transaction by removing steps. */
export const withUniqueElements = (operations: Operations): Operations => ({
  ...operations,
  draw(kind, seed, nth) {
    const operation = operations.draw(kind, seed, nth);
    const steps = stepsOf(operation).map((step, index) =>
      typeof step[2] !== 'number' ? step : [step[0], step[1], nth * STEPS_MAX + index + 1],
    );
    return { ...operation, steps };
  },
  *simpler(operation) {
    const { steps, pausesMs } = operation as unknown as ListTransaction;
    const turns = turnsOf(operation);
    // The pause moves to the previous step, so that the other steps keep their times.
    for (const index of steps.length > 1 ? steps.keys() : []) {
      const merged =
        index === 0
          ? pausesMs
          : pausesMs.with(index - 1, (pausesMs[index - 1] ?? 0) + (pausesMs[index] ?? 0));
      yield {
        ...operation,
        steps: steps.toSpliced(index, 1),
        pausesMs: merged.toSpliced(index, 1),
        ...(turns && { turns: turns.toSpliced(index + 1, 1) }),
      };
    }
  },
});
