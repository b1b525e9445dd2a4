/**
 * Finds the requests that have had an effect of which the application keeps no record. The service has
 * issued an ID for each request, and the application has stored one ID but lost another. A request
 * whose answer the application stores beside that ID, such as a price, may have been sent only to read.
 */

import type { Receipt } from '../engine/changes.ts';
import { EXPIRY_FIELD } from '../services/data/redis.ts';
import type { Comparer } from './comparer.ts';
import type { Item } from './comparison.ts';
import type { DecodedChange } from './stored-data.ts';
import { fieldsOf } from './stored-data.ts';
import { isNumeric } from './tree.ts';

/** A database may return a number as text, with other decimals. */
const isFrom = ({ tree }: Item, { content }: Receipt): boolean =>
  content.some(
    (value) => value === tree.value || (isNumeric(tree) && Number(value) === Number(tree.value)),
  );

/** Returns the names of those requests. */
export function findLostReceipts(
  data: readonly DecodedChange[],
  { tolerance, ignored }: Pick<Comparer, 'tolerance' | 'ignored'>,
): string[] {
  const fields = data.flatMap(({ added }) => added.flatMap(fieldsOf));
  const lasting = data
    .filter(({ change }) => change.added.every((row) => !(EXPIRY_FIELD in row)))
    .flatMap(({ added }) => added.map(fieldsOf));
  const identifiers = [...tolerance.variations.values()].filter((each) => each.isIdentifier);
  const isId = ({ place, tree }: Item): boolean =>
    !isNumeric(tree) &&
    identifiers.some(({ place: { path, area } }) => area === 'data' && path === place.path);
  const isRecorded = (receipt: Receipt): boolean =>
    lasting.some(
      (row) =>
        row.some((field) => field.tree.value === receipt.value && isId(field)) &&
        row.every((field) => isId(field) || !isFrom(field, receipt)),
    );
  const texts = fields.flatMap(({ tree: { value } }) => (typeof value === 'string' ? value : []));
  const isLost = ({ value, isUsed }: Receipt): boolean =>
    !isUsed && !texts.some((text) => text.includes(value));
  return data.flatMap(({ change: { service, name, receipts = [] } }) => {
    const recorded = new Set(receipts.filter(isRecorded).map(({ field }) => field));
    const hasLost = receipts.some((receipt) => recorded.has(receipt.field) && isLost(receipt));
    return hasLost && !ignored.has(service) ? name : [];
  });
}
