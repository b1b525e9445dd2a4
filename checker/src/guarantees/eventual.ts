/**
 * Checks grow-only sets and counters for eventual consistency: no read invents data, and the final
 * reads reflect every acknowledged add.
 *
 * Source: the broadcast and pn-counter workloads of Maelstrom.
 */

import { assertKnownOptions, optionNames } from '../base/option-names.ts';
import { maxOf } from '../base/ints.ts';
import type { CompletedOperation, Operation, PendingOperation } from '../history.ts';
import type { CounterInput, CounterOutput } from '../models/counter.ts';
import type { SetAllInput, SetAllOutput } from '../models/setall.ts';

/** Options for `checkEventualSet` and `checkEventualCounter`. */
export interface EventualOptions<I> {
  /**
   * Returns whether a read was made after the system had time to converge. A read counts as final
   * only if it also started after all adds. Default: the last operation of each process.
   */
  readonly isFinal?: (read: Operation<I, unknown>) => boolean;
  /** Operations that had no effect. A failed final read makes a pass inconclusive. Default: `[]`. */
  readonly failed?: readonly PendingOperation<I>[];
}

/** The result of a check for eventual consistency. */
export interface EventualResult {
  readonly verdict: 'holds' | 'violation' | 'unknown';
  /** The reason for `unknown`, or null for other verdicts. */
  readonly cause: 'no-final-read' | 'no-acknowledged-add' | 'amounts' | null;
  /** The kind of violation, or null for other verdicts. */
  readonly anomaly: 'invented-value' | 'lost-value' | 'wrong-sum' | null;
  /** IDs of the wrong read and, for a lost value, of the operation that shows the value existed. */
  readonly core: readonly number[];
  readonly sentences: readonly string[];
  /** The reasons why a pass is inconclusive. Empty for other verdicts. */
  readonly warnings: readonly string[];
}

type Read<I, O> = CompletedOperation<I, O> & { readonly id: number };

const BLANK = { cause: null, anomaly: null, core: [], warnings: [] };

function violation(
  anomaly: EventualResult['anomaly'],
  core: number[],
  sentence: string,
): EventualResult {
  return { ...BLANK, verdict: 'violation', anomaly, core, sentences: [sentence] };
}

function unknown(cause: EventualResult['cause'], sentence: string): EventualResult {
  return { ...BLANK, verdict: 'unknown', cause, sentences: [sentence] };
}

function completedReads<I extends { readonly kind: string }, O>(
  operations: readonly Operation<I, O>[],
): Read<I, O>[] {
  return operations.flatMap((operation, id) =>
    operation.input.kind === 'read' && operation.return !== null ? [{ ...operation, id }] : [],
  );
}

/**
 * Selects the final reads and passes them to `findProblem`. `summarize` must return the same number
 * for final reads that agree.
 */
function checkFinalReads<I extends { readonly kind: string }, O>(
  operations: readonly Operation<I, O>[],
  options: EventualOptions<I>,
  findProblem: (finalReads: readonly Read<I, O>[]) => EventualResult | undefined,
  summarize: (output: O) => unknown,
): EventualResult {
  const attempts = [...operations, ...(options.failed ?? [])];
  const lastCalls = new Map<number, number>();
  for (const { process, call } of attempts)
    lastCalls.set(process, Math.max(call, lastCalls.get(process) ?? call));
  const { isFinal = ({ process, call }) => lastCalls.get(process) === call } = options;
  const adds = attempts.filter(({ input }) => input.kind === 'add');
  const lastAdd = maxOf(adds.map((add) => add.return ?? add.call));
  const isLate = (read: Operation<I, O>): boolean => read.call > lastAdd;
  const finalReads = completedReads(operations).filter((read) => isLate(read) && isFinal(read));
  if (finalReads.length === 0)
    return unknown(
      'no-final-read',
      'No final read completed after the last add. Stop adding, wait for the system to converge, and then read from every node.',
    );
  const problem = findProblem(finalReads);
  if (problem !== undefined) return problem;
  if (adds.every((add) => add.return === null))
    return unknown(
      'no-acknowledged-add',
      "No add was acknowledged, so the final reads prove nothing. Check the clients' errors and timeouts.",
    );
  const intended = attempts.filter(
    (read) =>
      read.input.kind === 'read' &&
      isFinal(read) &&
      (options.isFinal !== undefined || isLate(read)),
  );
  const gaps = [];
  if (intended.length > finalReads.length)
    gaps.push(
      `only ${finalReads.length} of ${intended.length} final reads completed after the last add. Retry them.`,
    );
  if (new Set(finalReads.map(({ output }) => summarize(output))).size > 1)
    gaps.push(
      'the final reads disagree about adds with an unknown outcome. Wait longer before them.',
    );
  return {
    ...BLANK,
    verdict: 'holds',
    sentences: [
      `Every acknowledged add is reflected in the final reads (${finalReads.length} checked).`,
    ],
    warnings: gaps.map((gap) => `the pass is inconclusive: ${gap}`),
  };
}

const EVENTUAL_OPTIONS = optionNames<EventualOptions<unknown>>({ isFinal: true, failed: true });

/**
 * Checks a grow-only set, such as a broadcast system, for eventual consistency. Every element that
 * is read must have been added. A final read must contain every element that was acknowledged or
 * read before it started. Without a final read, the verdict is `unknown`.
 *
 * @example
 * ```ts
 * checkEventualSet([
 *   { process: 0, input: { kind: 'add', element: 1 }, output: null, call: 0, return: 1 },
 *   { process: 1, input: { kind: 'read' }, output: [], call: 2, return: 3 },
 *   { process: 1, input: { kind: 'read' }, output: [1], call: 8, return: 9 },
 * ]).verdict; // 'holds'
 * ```
 */
export function checkEventualSet(
  operations: readonly Operation<SetAllInput, SetAllOutput>[],
  options: EventualOptions<SetAllInput> = {},
): EventualResult {
  assertKnownOptions('checkEventualSet', options, EVENTUAL_OPTIONS);
  // For each element, `id` is the first operation to confirm it, and `known` is its return time.
  const elements = new Map<unknown, { added: number; known: number; id: number }>();
  for (const [id, { input, call, return: end }] of operations.entries()) {
    if (input.kind !== 'add') continue;
    const entry = elements.get(input.element) ?? { added: call, known: Infinity, id };
    const confirmed = end !== null && end < entry.known ? { known: end, id } : {};
    elements.set(input.element, { ...entry, ...confirmed, added: Math.min(call, entry.added) });
  }
  for (const { id, process, output, return: end } of completedReads(operations)) {
    for (const element of output ?? []) {
      const entry = elements.get(element);
      if (entry === undefined || entry.added > end)
        return violation(
          'invented-value',
          [id],
          `Process ${process} read ${JSON.stringify(element)}, but no add of that value could have taken effect by then.`,
        );
      if (end < entry.known) Object.assign(entry, { known: end, id });
    }
  }
  const findLost = (
    finalReads: readonly Read<SetAllInput, SetAllOutput>[],
  ): EventualResult | undefined => {
    for (const read of finalReads) {
      const present = new Set<unknown>(read.output);
      for (const [element, { known, id }] of elements) {
        if (known >= read.call || present.has(element)) continue;
        const verb = operations[id]?.input.kind === 'add' ? 'acknowledged' : 'read';
        return violation(
          'lost-value',
          [id, read.id],
          `${JSON.stringify(element)} was ${verb}, but the final read of process ${read.process} does not contain it.`,
        );
      }
    }
    return undefined;
  };
  return checkFinalReads(operations, options, findLost, (output) =>
    [...new Set(output)]
      .map((element) => JSON.stringify(element))
      .sort()
      .join(),
  );
}

/** The maximum number of additions for enumerating the sums of adds with an unknown outcome. */
const MAX_ADDITIONS = 30_000_000;
const MAX_SUMS = 2_000_000;

/** Returns the sums of all subsets of `amounts`, or undefined if there are too many. */
function subsetSums(amounts: readonly number[]): ReadonlySet<number> | undefined {
  const sums = new Set([0]);
  let additions = 0;
  for (const amount of amounts) {
    additions += sums.size;
    if (additions > MAX_ADDITIONS || sums.size > MAX_SUMS) return undefined;
    for (const sum of [...sums]) sums.add(sum + amount);
  }
  return sums;
}

function rangeOf(start: number, amounts: readonly number[]): readonly [min: number, max: number] {
  return [
    amounts.reduce((sum, amount) => sum + Math.min(0, amount), start),
    amounts.reduce((sum, amount) => sum + Math.max(0, amount), start),
  ];
}

/**
 * Checks a counter for eventual consistency. A final read must equal `initial` (default: `0`), plus
 * all acknowledged amounts, plus any subset of the amounts with an unknown outcome. Other reads must
 * lie within the range of all attempted amounts. Without a final read, the verdict is `unknown`.
 *
 * @example
 * ```ts
 * checkEventualCounter([
 *   { process: 0, input: { kind: 'add', amount: 2 }, output: null, call: 0, return: 1 },
 *   { process: 1, input: { kind: 'read' }, output: 0, call: 8, return: 9 },
 * ]).anomaly; // 'wrong-sum'
 * ```
 */
export function checkEventualCounter(
  operations: readonly Operation<CounterInput, CounterOutput>[],
  options: EventualOptions<CounterInput> & { readonly initial?: number } = {},
): EventualResult {
  assertKnownOptions('checkEventualCounter', options, [...EVENTUAL_OPTIONS, 'initial']);
  const { initial = 0 } = options;
  const amountsOf = (isPending: boolean): number[] =>
    operations.flatMap(({ input, return: end }) =>
      input.kind === 'add' && (end === null) === isPending ? [input.amount] : [],
    );
  const acknowledged = amountsOf(false);
  const uncertain = amountsOf(true);
  const amounts = [...acknowledged, ...uncertain];
  const [lowest, highest] = rangeOf(initial, amounts);
  if (![initial, lowest, highest, ...amounts].every(Number.isSafeInteger))
    return unknown(
      'amounts',
      'The sums may be rounded. Record integers whose sum stays below 2^53.',
    );
  const sum = acknowledged.reduce((total, amount) => total + amount, initial);
  const [min, max] = rangeOf(sum, uncertain);
  const findWrongSum = (
    finalReads: readonly Read<CounterInput, CounterOutput>[],
  ): EventualResult | undefined => {
    const doubtful = finalReads.filter(
      ({ output }) => output !== min && output !== max && output !== sum,
    );
    if (doubtful.length === 0) return undefined;
    const sums = subsetSums(uncertain);
    const wrong = doubtful.find(
      ({ output }) =>
        output === null || output < min || output > max || sums?.has(output - sum) === false,
    );
    if (wrong === undefined)
      return sums
        ? undefined
        : unknown(
            'amounts',
            'The adds with an unknown outcome have too many possible sums. Use smaller amounts.',
          );
    const rest =
      uncertain.length === 0
        ? ''
        : `, and the adds with an unknown outcome cannot explain the difference`;
    return violation(
      'wrong-sum',
      [wrong.id],
      `The final read of process ${wrong.process} returned ${wrong.output}, but the acknowledged adds give ${sum}${rest}.`,
    );
  };
  const result = checkFinalReads(operations, options, findWrongSum, (output) => output);
  const invented = completedReads(operations).find(
    ({ output }) => output !== null && (output < lowest || output > highest),
  );
  if (result.verdict === 'violation' || invented === undefined) return result;
  return violation(
    'invented-value',
    [invented.id],
    `Process ${invented.process} read ${invented.output}, but the adds allow only ${lowest} to ${highest}.`,
  );
}
