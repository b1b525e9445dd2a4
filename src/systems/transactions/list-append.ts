// A workload of transactions that append to lists and read them, for `defineSystem`.

import fc from 'fast-check';
import type { IsolationLevel, MicroOperation, TransactionAnomaly } from 'linlab/porcupine';
import { ISOLATION_LEVELS, UNKNOWN, formatMicroOperation, operationsOf } from 'linlab/porcupine';
import type { Arbitrary } from 'linlab/porcupine/race';
import type { AnyModel, Operation, Operations } from '../../lab/run/operations.ts';
import type { RunOutcome } from '../../lab/run/outcome.ts';
import type { SystemUnderTest } from '../../lab/run/system.ts';
import type { ModelOf } from '../definition.ts';
import type { ClientEvent } from '../shared/clients.ts';
import { findAnomalies, toViolation } from './check.ts';
import type { SqlResult } from './sql.ts';
import { formatScript } from './sql.ts';

/** `['r', key, null]` reads the list of a key. `['append', key, element]` appends to it. */
export type ListStep =
  | readonly [action: 'r', key: number, result: null]
  | readonly [action: 'append', key: number, element: number];

/** The arguments of both kinds of operation: `txn`, and `read`, which reads every key. */
export interface ListTransaction {
  readonly steps: readonly ListStep[];
  /** The suggested pause after each step, in milliseconds. Pauses make transactions overlap. */
  readonly pausesMs: readonly number[];
}

/** The options of `listAppend`. */
export interface ListAppendOptions {
  /** The level that the system must provide. PostgreSQL's repeatable read is `snapshot-isolation`. */
  readonly isolation: IsolationLevel;
  /** The number of keys, which count from 0. Default: `3`. */
  readonly keys?: number;
}

/** The part of a system definition that `listAppend` provides. */
export interface ListAppendWorkload {
  readonly model: ModelOf<unknown>;
  readonly operations: Readonly<
    Record<
      'txn' | 'read',
      { readonly [Name in keyof ListTransaction]: Arbitrary<ListTransaction[Name]> }
    >
  >;
}

/** Marks the workload's model. The adapter may import a different copy of linlab. */
const ISOLATION = Symbol.for('linlab/isolation');

const STEPS_MAX = 4;
const PAUSES_MS = [0, 0, 10, 30];

const stepsOf = (operation: Operation): readonly ListStep[] =>
  (operation as unknown as ListTransaction).steps;

const resultsOf = (output: unknown): readonly MicroOperation[] =>
  Array.isArray(output) ? output : ((output as SqlResult | null)?.steps ?? []);

/**
 * Returns the remedy if `perform` did not return the steps with their results. A read of null is
 * refused, because it is indistinguishable from a step that was returned unchanged.
 */
function findResultProblem(operation: Operation, output: unknown): string | undefined {
  const [steps, results] = [stepsOf(operation), resultsOf(output)];
  const isSame = ([action, key, element]: ListStep, index: number): boolean => {
    const result = results[index];
    return result?.[0] === action && result[1] === key && (action === 'r' || result[2] === element);
  };
  if (!Array.isArray(results) || results.length !== steps.length || !steps.every(isSame))
    return "Return every step in order, with each read's list in place of its null";
  const lists = results.flatMap(([action, , list]) => (action === 'r' ? [list] : []));
  if (!lists.every(Array.isArray))
    return 'Return an array for each read, and [] for a key without elements';
  return lists.flat().every((element) => typeof element === 'number')
    ? undefined
    : 'Return the elements as numbers, as they were appended';
}

/** Describes the first result of `perform` that cannot be checked. */
function describeMalformedResult(history: readonly ClientEvent[]): string | undefined {
  for (const operation of operationsOf(history)) {
    if (operation.return === null) continue;
    const { input, output } = operation;
    const remedy = findResultProblem(input, output);
    if (remedy !== undefined)
      return `\`perform\` returned ${JSON.stringify(output ?? null).slice(0, 200)} for the steps ${JSON.stringify(stepsOf(input))}. ${remedy}`;
  }
  return undefined;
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
export function listAppend({ isolation, keys = 3 }: ListAppendOptions): ListAppendWorkload {
  if (!ISOLATION_LEVELS.includes(isolation))
    throw new TypeError(
      `listAppend: \`isolation\` must be one of ${ISOLATION_LEVELS.join(', ')}, but is ${String(isolation)}`,
    );
  if (!Number.isInteger(keys) || keys < 1)
    throw new TypeError(`listAppend: \`keys\` must be a positive integer, but is ${String(keys)}`);
  const step = fc
    .tuple(fc.boolean(), fc.nat(keys - 1))
    .map(([isRead, key]): ListStep => (isRead ? ['r', key, null] : ['append', key, 0]));
  const pausesMs = fc.array(fc.constantFrom(...PAUSES_MS), {
    minLength: STEPS_MAX,
    maxLength: STEPS_MAX,
  });
  const readAll = Array.from({ length: keys }, (_, key): ListStep => ['r', key, null]);
  const model: AnyModel & { [ISOLATION]: IsolationLevel } = {
    [ISOLATION]: isolation,
    name: 'list-append',
    init: () => null,
    step: () => null,
    isReadOnly: ({ kind }) => kind === 'read',
    describeOperation: (input, output) =>
      (output === UNKNOWN || findResultProblem(input, output) ? stepsOf(input) : resultsOf(output))
        .map(formatMicroOperation)
        .join(', '),
  };
  return {
    model,
    operations: {
      txn: { steps: fc.array(step, { minLength: 2, maxLength: STEPS_MAX }), pausesMs },
      read: { steps: fc.constant(readAll), pausesMs },
    },
  };
}

export const isolationOf = (model: AnyModel): IsolationLevel | undefined =>
  Reflect.get(model, ISOLATION) as IsolationLevel | undefined;

/** Gives each append an element of its own, and shrinks a transaction by removing steps. */
export const withUniqueElements = (operations: Operations): Operations => ({
  ...operations,
  draw(kind, seed, nth) {
    const operation = operations.draw(kind, seed, nth);
    const steps = stepsOf(operation).map((step, index) =>
      step[0] === 'r' ? step : [step[0], step[1], nth * STEPS_MAX + index + 1],
    );
    return { ...operation, steps };
  },
  *simpler(operation) {
    const { steps, pausesMs } = operation as unknown as ListTransaction;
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
      };
    }
  },
});

/**
 * A run often has several anomalies. Each seed prefers them in another order, so that a frequent one
 * does not hide the others, and so that shrinking keeps the same one.
 */
function chooseAnomaly(
  anomalies: readonly TransactionAnomaly[],
  seed: number,
): TransactionAnomaly | undefined {
  const rankOf = ({ name }: TransactionAnomaly): number =>
    [...name].reduce(
      (hash, letter) => Math.imul(hash ^ (hash >>> 15) ^ letter.charCodeAt(0), 0x9e_37_79_b1),
      seed,
    );
  // A fractured read is a G-single cycle, and is named so if the level forbids all of them.
  const hasCycle = anomalies.some(({ name }) => name.startsWith('G-'));
  return anomalies
    .filter(({ name }) => !hasCycle || !/^(fractured|causality|OTV)/.test(name))
    .toSorted((a, b) => rankOf(a) - rankOf(b))[0];
}

function checkOutcome(outcome: RunOutcome, isolation: IsolationLevel, seed: number): RunOutcome {
  const history = outcome.history as unknown as readonly ClientEvent[];
  const anomalies =
    describeMalformedResult(history) ??
    findAnomalies(history, {
      isolation,
      requestedSteps: stepsOf,
      completedSteps: resultsOf,
    });
  if (typeof anomalies === 'string') return { ...outcome, undecided: anomalies };
  const anomaly = chooseAnomaly(anomalies, seed);
  if (anomaly === undefined) return { ...outcome, property: isolation };
  const violation = toViolation(history, anomaly);
  const complaint = { ...violation, sentence: violation.sentence + formatScript(history, anomaly) };
  return { ...outcome, property: isolation, complaint };
}

/** Makes `checkSystem` reject a malformed result. Runs are checked without this step function. */
const withResultCheck = (model: AnyModel): AnyModel => ({
  ...model,
  step(state, input, output) {
    const remedy = output === UNKNOWN ? undefined : findResultProblem(input, output);
    if (remedy !== undefined) throw new TypeError(remedy);
    return state;
  },
});

/** Makes every run of `system` check its transactions. */
export const withIsolationCheck = (
  system: SystemUnderTest,
  isolation: IsolationLevel,
): SystemUnderTest => ({
  ...system,
  ...(system.model && { model: withResultCheck(system.model) }),
  property: isolation,
  async start(...args) {
    const running = await system.start(...args);
    return {
      execute: async (scenario, options) =>
        checkOutcome(await running.execute(scenario, options), isolation, scenario.seed),
      stop: () => running.stop(),
    };
  },
});
