/** Anomaly classifier for the counter model. */

import { firstDefined, formatList } from '../view.ts';
import type { Anomaly, CoreOperation, CoreView } from '../view.ts';

type Input = { readonly kind: 'add'; readonly amount: number } | { readonly kind: 'read' };
type Output = number | null;
type View = CoreView<Input, Output>;
type CounterOperation = CoreOperation<Input, Output>;

/** A counter value returned by an operation. An add returns the value after the addition. */
interface Count {
  readonly operation: CounterOperation;
  readonly value: number;
}

/**
 * Maximum number of distinct counter values to enumerate. Above this limit, only the minimum and
 * maximum are checked.
 */
const MAX_SUMS = 4096;

export function classifyCounter(view: View): Anomaly | undefined {
  // Only integer amounts are classified, because floating-point sums depend on the order of
  // addition.
  const all = [...view.core, ...view.others];
  if (!all.every(({ input }) => Number.isSafeInteger(amountOf(input)))) return undefined;
  const counts = view.core.flatMap((operation) =>
    operation.output === null ? [] : [{ operation, value: operation.output }],
  );
  return firstDefined([
    () => findLostUpdate(view, counts),
    () => firstDefined(counts.map((count) => () => findImpossibleCount(view, count))),
    () => findNonMonotonicReads(view, counts),
  ]);
}

function amountOf(input: Input): number {
  return input.kind === 'add' ? input.amount : 0;
}

function onlyGrows({ core, others }: View): boolean {
  return [...core, ...others].every(({ input }) => amountOf(input) >= 0);
}

/** Finds two increments that returned the same value, which means that one update was lost. */
function findLostUpdate(view: View, counts: readonly Count[]): Anomaly | undefined {
  if (!onlyGrows(view)) return undefined;
  const adds = counts.filter(({ operation }) => amountOf(operation.input) > 0);
  for (const [index, { operation, value }] of adds.entries()) {
    if (!view.goOn(adds.length)) return undefined;
    const duplicate = adds.slice(index + 1).find((other) => other.value === value);
    if (duplicate === undefined) continue;
    const first = `${view.tell(operation)} and ${view.tell(duplicate.operation)} both returned ${value}.`;
    const second = `The counter only increases, so one of the two updates was lost.`;
    return { anomaly: 'lost-update', sentences: [first, second] };
  }
  return undefined;
}

interface Range {
  readonly min: number;
  readonly max: number;
  /** All possible values, or undefined if there are too many to enumerate. */
  readonly values: ReadonlySet<number> | undefined;
  /** Adds that had returned before the operation was called. */
  readonly priorAdds: readonly CounterOperation[];
}

function findImpossibleCount(view: View, { operation, value }: Count): Anomaly | undefined {
  if (!view.goOn(view.core.length + view.others.length + MAX_SUMS)) return undefined;
  const range = rangeAt(view, operation);
  const { min, max, values, priorAdds } = range;
  if (value >= min && value <= max && values?.has(value) !== false) return undefined;
  const verb = operation.input.kind === 'read' ? 'saw' : 'returned';
  const otherAdds = priorAdds.filter((add) => add !== operation);
  const first = `${view.tell(operation)} ${verb} ${value}.`;
  // Adds outside the core may have returned too, so an empty list says nothing about the history.
  const before =
    otherAdds.length === 0
      ? 'Whichever earlier and concurrent adds took effect'
      : `${formatList(otherAdds.map((add) => view.tell(add)))} had returned before it was called. Given all earlier and concurrent operations`;
  const expectation = min === max ? `be ${min}` : `be between ${min} and ${max}`;
  const gap = value >= min && value <= max ? ` and cannot be ${value}` : '';
  const second = `${before}, the count must ${expectation}${gap}.`;
  return { anomaly: 'impossible-count', sentences: [first, second] };
}

/** Returns the values that the counter could have at `operation`, based only on real-time order. */
function rangeAt({ core, others, initial }: View, operation: CounterOperation): Range {
  const priorAdds = core.filter(
    (other) => other.return < operation.call && amountOf(other.input) !== 0,
  );
  const base = priorAdds.reduce(
    (sum, { input }) => sum + amountOf(input),
    Number(initial) + amountOf(operation.input),
  );
  const optional = [...core, ...others]
    .filter(
      (other) =>
        other !== operation && other.call <= operation.return && !precedes(other, operation),
    )
    .map(({ input }) => amountOf(input))
    .filter((amount) => amount !== 0);
  const min = optional.reduce((sum, amount) => sum + Math.min(0, amount), base);
  const max = optional.reduce((sum, amount) => sum + Math.max(0, amount), base);
  return { min, max, values: subsetSums(base, optional), priorAdds };
}

function precedes(
  { return: end }: { readonly return: number | null },
  operation: CounterOperation,
): boolean {
  return end !== null && end < operation.call;
}

function subsetSums(base: number, optional: readonly number[]): ReadonlySet<number> | undefined {
  const sums = new Set([base]);
  for (const amount of optional) {
    for (const sum of [...sums]) sums.add(sum + amount);
    if (sums.size > MAX_SUMS) return undefined;
  }
  return sums;
}

function findNonMonotonicReads(view: View, counts: readonly Count[]): Anomaly | undefined {
  if (!onlyGrows(view)) return undefined;
  for (const later of counts) {
    if (!view.goOn(counts.length)) return undefined;
    const earlier = counts.find(
      ({ operation, value }) => operation.return < later.operation.call && value > later.value,
    );
    if (earlier === undefined) continue;
    const first =
      `${view.tell(later.operation)} returned ${later.value}, although ${view.tell(earlier.operation)} had seen ` +
      `${earlier.value} and had returned before it was called.`;
    const second = `The counter only increases.`;
    return { anomaly: 'non-monotonic-reads', sentences: [first, second] };
  }
  return undefined;
}
