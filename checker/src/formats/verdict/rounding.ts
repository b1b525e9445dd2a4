/**
 * Lets a counter or a bank have fractional amounts. A system may add them as decimals or in binary
 * floating point, so 0.1 + 0.2 is correctly reported as 0.3 and as 0.30000000000000004.
 */

import { ILLEGAL, UNKNOWN } from '../../index.ts';
import type { BankInput } from '../../index.ts';
import type { Balances } from '../../internal/index.ts';
import type { HistoryFile } from '../history-file.ts';
import { checkable } from './checkable.ts';
import type { Checkable } from './checkable.ts';

type Step = Checkable['model']['step'];

interface Arithmetic {
  /** Returns the decimal number that a sum of amounts stands for. */
  round(sum: number): number;
  /** Whether a result differs from a sum only by the rounding errors of floating point. */
  matches(result: number, sum: number): boolean;
}

function decimalPlaces(amount: number): number {
  const [digits = '', exponent] = amount.toExponential().split('e');
  return (digits.split('.')[1]?.length ?? 0) - Number(exponent);
}

/** Returns undefined if all amounts are integers, whose sums are exact. */
function arithmeticOf({ initial, operations }: HistoryFile): Arithmetic | undefined {
  const opening = typeof initial === 'object' ? Object.values(initial ?? {}) : [initial ?? 0];
  const amounts = operations.map(({ input }) => (input as { amount?: number }).amount ?? 0);
  const sizes = [...opening, ...amounts].map((each) => Math.abs(Number(each))).filter(Boolean);
  if (sizes.every(Number.isInteger)) return undefined;
  const places = Math.min(
    100,
    sizes.reduce((most, size) => Math.max(most, decimalPlaces(size)), 0),
  );
  // Each addition errs by at most half a unit in the last place of the total. The limit keeps a lost
  // amount from passing as such an error.
  const error = sizes.length * Number.EPSILON * sizes.reduce((sum, size) => sum + size);
  const tolerance = Math.min(error, sizes.reduce((least, size) => Math.min(least, size)) / 2);
  return {
    round: (sum) => Number(sum.toFixed(places)),
    matches: (result, sum) => Math.abs(result - sum) <= tolerance,
  };
}

const counterStep =
  (step: Step, { round, matches }: Arithmetic): Step =>
  (state, input, output) => {
    const sum = round(step(state, input, UNKNOWN) as number);
    return typeof output !== 'number' || matches(output, sum) ? sum : ILLEGAL;
  };

const bankStep =
  (step: Step, { round, matches }: Arithmetic): Step =>
  (state, input, output) => {
    const operation = input as BankInput;
    if (operation.kind === 'transfer' || output === UNKNOWN) {
      const next = step(state, input, output);
      if (next === ILLEGAL || next === state) return next;
      const rounded = Array.from(
        next as Map<string, number>,
        ([name, sum]) => [name, round(sum)] as const,
      );
      return new Map(rounded.filter(([, balance]) => balance !== 0));
    }
    const balances = state as ReadonlyMap<string, number>;
    const results = new Map(
      operation.kind === 'balance'
        ? [[operation.account, output as number]]
        : Object.entries(output as Balances),
    );
    const accounts = [...results.keys(), ...(operation.kind === 'read' ? balances.keys() : [])];
    return accounts.every((name) => matches(results.get(name) ?? 0, balances.get(name) ?? 0))
      ? state
      : ILLEGAL;
  };

/** Returns the model and operations of one reading of a file, whatever the others would give. */
export function toCheckable(history: HistoryFile): Checkable {
  const { model, operations } = checkable(history);
  const hasSums = history.model === 'counter' || history.model === 'bank';
  const arithmetic = hasSums ? arithmeticOf(history) : undefined;
  if (arithmetic === undefined) return { model, operations };
  const step = (history.model === 'bank' ? bankStep : counterStep)(model.step, arithmetic);
  return { model: { ...model, step }, operations };
}
