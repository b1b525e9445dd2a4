/** Compares the data that two executions leave behind, given the changes that each has made. */

import type { Change, Row } from '../engine/changes.ts';
import type { Provenance } from '../engine/provenance.ts';
import type { Item, Match } from './comparison.ts';
import type { Place } from './difference.ts';
import { rootOf, within } from './difference.ts';
import type { Ignored } from './ignored.ts';
import type { Tree } from './tree.ts';
import { toTree } from './tree.ts';

/** The field that holds the name of a key or file, which may itself be generated. */
const NAME_FIELD = '(name)';

export const isSourceName = ({ field }: Place): boolean => field === `.${NAME_FIELD}`;

/** Returns a common name for similar keys, such as `user:*`. Their full names are still compared. */
export const groupOf = (key: string): string => key.replaceAll(/[\w-]*\d[\w-]*|[\w-]{20,}/g, '*');

export interface DecodedChange {
  readonly change: Change;
  /** A table, or all keys or files of a service. */
  readonly collection: string;
  readonly added: readonly Item[];
  readonly removed: readonly Item[];
}

function markConnection(tree: Tree | undefined): void {
  if (tree === undefined) return;
  tree.mayNameConnection = true;
  for (const child of tree.children.values()) markConnection(child);
}

/** Also adds the IDs of the new rows to `provenance`. */
export function decodeChanges(
  changes: readonly Change[],
  provenance: Provenance,
  ignored: Ignored,
): DecodedChange[] {
  return changes.flatMap((change) => {
    const { service, name, isTable, idColumns, references, added, removed } = change;
    for (const column of idColumns) {
      const oldIds = new Set(removed.map((row) => String(row[column])));
      for (const id of added.map((row) => String(row[column])))
        if (!oldIds.has(id)) provenance.ids?.add(id, { source: name, position: 'new', owner: '' });
    }
    if (ignored.has(name)) return [];
    const place = { ...rootOf('data', name, isTable ? name : groupOf(name)), isTable };
    const toItem = (row: Row): Item => {
      const fields = isTable ? row : { ...row, [NAME_FIELD]: name };
      const tree = toTree(fields, provenance, name, ignored);
      for (const [column, cell] of tree.children)
        cell.idOf = idColumns.includes(column) ? name : references?.[column];
      for (const column of change.connectionColumns ?? [])
        markConnection(tree.children.get(column));
      return { place, tree };
    };
    const collection = isTable ? `${service} ${name}` : service;
    return { change, collection, added: added.map(toItem), removed: removed.map(toItem) };
  });
}

export function addData(
  match: Match,
  expected: readonly DecodedChange[],
  actual: readonly DecodedChange[],
): Match {
  for (const name of new Set([...expected, ...actual].map(({ collection }) => collection))) {
    const isIn = ({ collection }: DecodedChange): boolean => collection === name;
    const rowsOf = (side: typeof actual, part: 'added' | 'removed'): Item[] =>
      side.filter(isIn).flatMap((change) => change[part]);
    // A row that only one execution has replaced or deleted is still there in the other.
    const [keptInActual, keptInExpected] = match.addCommonItems(
      rowsOf(expected, 'removed'),
      rowsOf(actual, 'removed'),
    );
    match.addItems(
      [...rowsOf(expected, 'added'), ...keptInExpected],
      [...rowsOf(actual, 'added'), ...keptInActual],
      countRows(expected.find(isIn)?.change, actual.find(isIn)?.change),
    );
  }
  return match;
}

/** Returns the actual size of a table, if it is known. */
function countRows(expected?: Change, actual?: Change): number | undefined {
  const change = actual ?? expected;
  if (!change?.isTable || change.rowCount === undefined) return undefined;
  return change.rowCount - (actual ? 0 : change.added.length - change.removed.length);
}

/** Returns an item with all its fields and their items, but without the words of its strings. */
export function fieldsOf(item: Item): Item[] {
  const { place, tree } = item;
  if (tree.kind === 'scalar') return [item];
  const placeOf = (key: string): Place =>
    tree.kind === 'record' ? within(place, `.${key}`) : within(place, `[${key}]`, '[]');
  return [
    item,
    ...[...tree.children].flatMap(([key, child]) => fieldsOf({ place: placeOf(key), tree: child })),
  ];
}
