/** Puts a difference in results or stored data into words. */

import { formatValue } from '../engine/format-value.ts';
import type { Difference } from '../oracle/comparison.ts';

const COUNTS = ['no', 'one', 'two', 'three', 'four', 'five', 'six', 'seven', 'eight', 'nine'];

const inWords = (count: unknown): string => COUNTS[Number(count)] ?? String(count);

/** A server sends numbers as text. */
const formatCell = (value: unknown): string => formatValue(value).replace(/^"(-?[\d.]+)"$/, '$1');

export function describeDifference({ kind, source, field, expected, actual }: Difference): string {
  const name = `\`${source}${/^(\[|$)/.test(field) ? '' : '.'}${field}\``;
  switch (kind) {
    case 'rows':
    case 'length': {
      const unit = `${kind === 'rows' ? 'row' : 'item'}${actual === 1 ? '' : 's'}`;
      return `${inWords(actual)} ${unit} in ${name}, expected ${expected === 0 ? 'none' : inWords(expected)}`;
    }
    case 'order':
      return `the items of ${name} are in another order`;
    case 'identity':
      return `${name} has a duplicate ID, or the ID of another row`;
    case 'value':
      return `${name} is ${formatCell(actual)}, expected ${formatCell(expected)}`;
  }
}
