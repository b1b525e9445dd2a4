/** Reads single cells of a table. */

import { digitsOf, parseExactly } from '../../text/json-token.ts';
import type { PlainValue } from '../syntax/edn.ts';
import { NULL_WORD } from '../outcomes/spellings.ts';

export const textOf = (cell: unknown): string =>
  digitsOf(cell) ?? (typeof cell === 'object' ? JSON.stringify(cell) : String(cell));
export const isNull = (cell: unknown): boolean =>
  typeof cell === 'string' ? cell === '' || NULL_WORD.test(cell) : (cell ?? null) === null;

/** Returns whether a cell has the default value of an unused field. */
export const isDefault = (cell: unknown): boolean =>
  !cell || isNull(cell) || (typeof cell === 'string' && /^(?:0|-|n\/a|false)$/i.test(cell));

/** Reads a CSV cell as JSON where possible. */
export function parseCell(cell: unknown): PlainValue {
  if (typeof cell !== 'string' || !/^(?:[-\d[{]|true$|false$)/i.test(cell))
    return cell as PlainValue;
  try {
    return parseExactly(/^[tf]/i.test(cell) ? cell.toLowerCase() : cell) as PlainValue;
  } catch {
    return cell;
  }
}
