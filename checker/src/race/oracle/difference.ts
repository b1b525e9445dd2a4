/** Locates and describes a difference between two executions. */

import type { Tree } from './tree.ts';

export interface Place {
  /** The method, table, key or file. */
  readonly source: string;
  readonly isTable: boolean;
  /** The position within the source, such as `.rows[0].id`. */
  readonly field: string;
  /** The name for `ignore`, such as `list.rows[].id`. */
  readonly path: string;
  /** The values in one slot share their evidence. Unlike a path, it tells words and tuple items apart. */
  readonly slot: string;
  readonly area: 'result' | 'error' | 'data';
}

export interface Pair {
  readonly place: Place;
  readonly expected: Tree;
  readonly actual: Tree;
}

export interface Difference extends Pick<Place, 'source' | 'isTable' | 'field' | 'path'> {
  /**
   * `length` and `rows` compare counts, and `amount` compares the changes of a field. With `identity`,
   * no renaming fits the generated IDs.
   */
  readonly kind: 'value' | 'length' | 'order' | 'rows' | 'identity' | 'amount';
  readonly expected: unknown;
  readonly actual: unknown;
}

export interface Mismatch extends Pair, Pick<Difference, 'kind'> {
  /** The whole strings, if the pair consists of two of their words. */
  whole?: Pair;
}

export function toDifference(mismatch: Mismatch): Difference {
  const { place, expected, actual } = mismatch.whole ?? mismatch;
  return {
    kind: mismatch.kind,
    source: place.source,
    isTable: place.isTable,
    path: place.path.replace(/\[\]$/, ''),
    field: place.field.replace(/^\./, ''),
    expected: expected.value,
    actual: actual.value,
  };
}

export const rootOf = (area: Place['area'], source: string, path = source): Place => ({
  area,
  source,
  isTable: false,
  path,
  field: '',
  slot: `${area} ${path}`,
});

export const within = (place: Place, field: string, path = field, slot = path): Place => ({
  area: place.area,
  source: place.source,
  isTable: place.isTable,
  field: place.field + field,
  path: place.path + path,
  slot: place.slot + slot,
});

export const isFewer = ({ expected, actual }: Mismatch): boolean =>
  Number(actual.value) < Number(expected.value);
