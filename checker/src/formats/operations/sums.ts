/**
 * Guards against rounding errors. The counter and bank models add floating-point numbers, so a
 * rounded sum could give a wrong verdict.
 */

import { errorAt } from '../format-error.ts';
import type { Source } from '../format-error.ts';
import type { HistoryFile } from '../history-file.ts';

interface Change {
  readonly key?: string;
  readonly amount?: number;
  readonly from?: string | null;
}

/** Throws FormatError if some order of the operations takes a sum past 2^53. */
export function checkSums(source: Source, history: HistoryFile): void {
  const { model, initial, operations, places } = history;
  if (model !== 'counter' && model !== 'bank') return;
  const balances = typeof initial === 'object' ? Object.values(initial ?? {}) : [initial];
  const start = balances.reduce<number>(
    (sum, balance) => sum + (typeof balance === 'number' ? balance : 0),
    0,
  );
  const ranges = new Map<string | undefined, { min: number; max: number }>();
  operations.forEach(({ input }, index) => {
    const { key, amount = 0, from = null } = input as Change;
    const range = ranges.get(key) ?? { min: start, max: start };
    ranges.set(key, range);
    // A transfer out of an account never increases the bank's total.
    if (from === null) range[amount < 0 ? 'min' : 'max'] += amount;
    if (amount === 0 || Math.max(-range.min, range.max) <= Number.MAX_SAFE_INTEGER) return;
    const found = `the amount ${amount}, which can take a sum past 2^53, where it would be rounded`;
    throw errorAt(source, places[index] ?? 0, found, 'smaller amounts');
  });
}
