/**
 * Compares by how much two executions have changed the stored numbers. If `reset` leaves different
 * values in a column, its final values prove nothing, but a lost update still shows in its change.
 */

import type { Item } from './comparison.ts';
import type { Mismatch, Place } from './difference.ts';
import { within } from './difference.ts';
import type { DecodedChange } from './stored-data.ts';
import type { Tree } from './tree.ts';
import { isNumeric, toTree } from './tree.ts';

/** Sums that differ by less than this share of their size are equal apart from rounding. */
const PRECISION = 1e-12;

/** The sum of one field over the changed rows. */
interface Total extends Item {
  readonly sum: number;
}

function totalsOf(items: readonly Item[]): Map<string, Total> {
  const totals = new Map<string, Total>();
  const visit = (place: Place, tree: Tree): void => {
    if (tree.kind === 'record')
      for (const [key, child] of tree.children) visit(within(place, `.${key}`), child);
    if (!isNumeric(tree) || tree.idOf !== undefined) return;
    const sum = (totals.get(place.slot)?.sum ?? 0) + Number(tree.value);
    totals.set(place.slot, { place, tree, sum });
  };
  for (const { place, tree } of items) visit(place, tree);
  return totals;
}

function sidesOf(
  changes: readonly DecodedChange[],
): Record<'before' | 'after', Map<string, Total>> {
  return {
    before: totalsOf(changes.flatMap(({ removed }) => removed)),
    after: totalsOf(changes.flatMap(({ added }) => added)),
  };
}

/**
 * Returns the fields whose initial values, final values and changes all differ. Calls that overwrite a
 * field agree on its final value, and calls that add to it agree on its change.
 */
export function compareAmounts(
  expected: readonly DecodedChange[],
  actual: readonly DecodedChange[],
): Mismatch[] {
  const [wanted, found] = [sidesOf(expected), sidesOf(actual)];
  return [...wanted.before].flatMap(([slot, from]): Mismatch | [] => {
    const [to, start, end] = [
      wanted.after.get(slot),
      found.before.get(slot),
      found.after.get(slot),
    ];
    if (to === undefined || start === undefined || end === undefined) return [];
    const margin = PRECISION * Math.max(...[from, to, start, end].map(({ sum }) => Math.abs(sum)));
    const [wantedChange, foundChange] = [to.sum - from.sum, end.sum - start.sum];
    const gaps = [start.sum - from.sum, end.sum - to.sum, foundChange - wantedChange];
    if (gaps.some((gap) => Math.abs(gap) <= margin)) return [];
    return {
      kind: 'amount',
      place: from.place,
      expected: toTree(wantedChange, from.tree.provenance),
      actual: toTree(foundChange, start.tree.provenance),
    };
  });
}
