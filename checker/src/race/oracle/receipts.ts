/**
 * Finds the requests that have had an effect of which the application keeps no record: the service has
 * issued an ID for each request, and the application has stored one ID but lost another. The rules that
 * guess at a token or a query can only turn such a failure into a warning.
 */

import { unescape } from 'node:querystring';
import type { Receipt } from '../engine/changes.ts';
import { EXPIRY_FIELD } from '../services/data/redis.ts';
import type { Comparer } from './comparer.ts';
import type { Item } from './comparison.ts';
import type { DecodedChange } from './stored-data.ts';
import { fieldsOf } from './stored-data.ts';
import { isNumeric } from './tree.ts';

export const wordsOf = (text: string): string[] =>
  unescape(text)
    .toLowerCase()
    .match(/[\w.-]+/g) ?? [];

/** Any number or flag may have been computed from the response. PostgreSQL writes a flag as one letter. */
function mayBeAnswer({ tree }: Item, { asked, answered }: Receipt): boolean {
  const { value } = tree;
  const words = wordsOf(String(value));
  return typeof value === 'string' && value.length > 1 && !isNumeric(tree)
    ? words.some((word) => answered.has(word))
    : words.some((word) => !asked.has(word));
}

const scalarsOf = (row: Item): Item[] =>
  fieldsOf(row).filter(({ tree }) => tree.kind === 'scalar' && tree.value !== null);

const keyOf = ({ place, tree }: Item): string => `${place.slot} ${tree.text}`;

/** Returns the names of those requests. */
export function findLostReceipts(
  data: readonly DecodedChange[],
  { tolerance, ignored }: Pick<Comparer, 'tolerance' | 'ignored'>,
): string[] {
  const variations = [...tolerance.variations.values()].filter(
    ({ place }) => place.area === 'data',
  );
  const variationsAt = ({ place }: Item): typeof variations =>
    variations.filter((each) => each.place.path === place.path);
  const isId = (field: Item): boolean =>
    !isNumeric(field.tree) && variationsAt(field).some(({ isIdentifier }) => isIdentifier);
  const earlier = new Set(data.flatMap(({ removed }) => removed.flatMap(scalarsOf).map(keyOf)));
  const isNewContent = (field: Item): boolean =>
    !earlier.has(keyOf(field)) &&
    !isId(field) &&
    field.tree.idOf === undefined &&
    variationsAt(field).every(({ kind }) => kind !== 'time');
  const lasting = data
    .filter(({ change }) => change.added.every((row) => !(EXPIRY_FIELD in row)))
    .flatMap(({ added }) => added.map(scalarsOf));
  const isRecorded = (receipt: Receipt): boolean =>
    lasting.some(
      (row) =>
        row.some((field) => field.tree.value === receipt.value && isId(field)) &&
        !row.some((field) => isNewContent(field) && mayBeAnswer(field, receipt)),
    );
  const texts = data.flatMap(({ added }) => added.flatMap(scalarsOf)).map(({ tree }) => tree.text);
  const isLost = ({ value, isUsed }: Receipt): boolean =>
    !isUsed && !texts.some((text) => text.includes(value));
  return data.flatMap(({ change: { service, name, receipts = [] } }) => {
    const recorded = new Set(receipts.filter(isRecorded).map(({ field }) => field));
    const hasLost = receipts.some((receipt) => recorded.has(receipt.field) && isLost(receipt));
    return hasLost && !ignored.has(service) ? name : [];
  });
}
