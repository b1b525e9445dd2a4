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
  /** Operations that had no effect. A failed final read rules out a pass. Default: `[]`. */
  readonly failed?: readonly PendingOperation<I>[];
}

/** The result of a check for eventual consistency. */
export interface EventualResult {
  readonly verdict: 'holds' | 'violation' | 'unknown';
  /** The reason for `unknown`, or null for other verdicts. */
  readonly cause:
    | 'no-final-read'
    | 'missing-final-read'
    | 'no-acknowledged-add'
    | 'not-converged'
    | 'amounts'
    | null;
  /** The kind of violation, or null for other verdicts. */
  readonly anomaly: 'invented-value' | 'lost-value' | 'wrong-sum' | null;
  /**
   * IDs of the wrong operation and, for a lost value, of the one that shows the value existed. With
   * the cause `not-converged`, IDs of two final reads that disagree.
   */
  readonly core: readonly number[];
  readonly sentences: readonly string[];
}

type Read<I, O> = CompletedOperation<I, O> & { readonly id: number };

const BLANK = { cause: null, anomaly: null, core: [] };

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
 * Selects the final reads and passes them to `findProblem`. `summarize` must return the same value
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
  const [first] = finalReads;
  if (first === undefined)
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
  const expected = summarize(first.output);
  const other = finalReads.find(({ output }) => summarize(output) !== expected);
  // An add with an unknown outcome may take effect between two reads, so this proves no violation.
  if (other !== undefined) {
    const sentence = `The final reads of process ${first.process} and process ${other.process} disagree about adds with an unknown outcome, so the nodes had not converged. Wait longer before the final reads.`;
    return { ...unknown('not-converged', sentence), core: [first.id, other.id] };
  }
  if (intended.length > finalReads.length)
    return unknown(
      'missing-final-read',
      `Only ${finalReads.length} of ${intended.length} final reads completed after the last add. Retry each one until it completes.`,
    );
  return {
    ...BLANK,
    verdict: 'holds',
    sentences: [
      `Every acknowledged add is reflected in the final reads (${finalReads.length} checked).`,
    ],
  };
}

const EVENTUAL_OPTIONS = optionNames<EventualOptions<unknown>>({ isFinal: true, failed: true });

/**
 * Checks a grow-only set, such as a broadcast system, for eventual consistency. Every element that
 * is read must have been added. A final read must contain every element that was acknowledged or
 * read before it started. The verdict is `unknown` unless the final reads all complete and agree.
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
 * all acknowledged amounts, plus any subset of the amounts with an unknown outcome. Every other count,
 * also one that an add returns, must lie within the range of the amounts attempted by then. The
 * verdict is `unknown` unless the final reads all complete and agree.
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
    const unexplained = finalReads.filter(
      ({ output }) => output !== min && output !== max && output !== sum,
    );
    if (unexplained.length === 0) return undefined;
    const sums = subsetSums(uncertain);
    const wrong = unexplained.find(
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
  const counts = countsOf(operations);
  const invented = findInventedCount(operations, counts, initial);
  const onlyGrows = amounts.every((amount) => amount >= 0);
  const result = checkFinalReads(
    operations,
    options,
    (finalReads) =>
      findWrongSum(finalReads) ??
      invented ??
      (onlyGrows ? findLostCount(counts, finalReads) : undefined),
    (output) => output,
  );
  return result.verdict === 'violation' ? result : (invented ?? result);
}

type Count = Read<CounterInput, number>;

/** Returns the reads and adds that returned a count, by return time. */
function countsOf(operations: readonly Operation<CounterInput, CounterOutput>[]): Count[] {
  return operations
    .flatMap((operation, id) =>
      operation.return === null || typeof operation.output !== 'number'
        ? []
        : [{ ...operation, output: operation.output, id }],
    )
    .sort((a, b) => a.return - b.return);
}

/** Finds a final read below a count that was returned before. No amount may be negative. */
function findLostCount(
  counts: readonly Count[],
  finalReads: readonly Read<CounterInput, CounterOutput>[],
): EventualResult | undefined {
  for (const { id, process, call, output } of finalReads) {
    const higher = counts.find((count) => count.return < call && count.output > (output ?? 0));
    if (higher === undefined) continue;
    return violation(
      'lost-value',
      [higher.id, id],
      `Process ${higher.process} saw ${higher.output}, but the final read of process ${process} later returned ${output}.`,
    );
  }
  return undefined;
}

/** Finds a count outside the range of the adds that had been called when it was returned. */
function findInventedCount(
  operations: readonly Operation<CounterInput, CounterOutput>[],
  counts: readonly Count[],
  initial: number,
): EventualResult | undefined {
  const laterAdds = operations
    .flatMap(({ input, call }) => (input.kind === 'add' ? [{ amount: input.amount, call }] : []))
    .sort((a, b) => b.call - a.call);
  let lowest = initial;
  let highest = initial;
  for (const { id, process, output, return: end } of counts) {
    for (let add = laterAdds.at(-1); add && add.call <= end; add = laterAdds.at(-1)) {
      lowest += Math.min(0, add.amount);
      highest += Math.max(0, add.amount);
      laterAdds.pop();
    }
    if (output >= lowest && output <= highest) continue;
    return violation(
      'invented-value',
      [id],
      `Process ${process} saw ${output}, but the adds until then allow only ${lowest} to ${highest}.`,
    );
  }
  return undefined;
}
