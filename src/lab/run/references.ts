// Arguments that stand for the result of an earlier operation. They name a kind of operation and not a
// position in the scenario, so a scenario stays valid when operations are removed or moved.

import type { Operation } from './operations.ts';

/** The value that `resultOf` generates. */
export interface Reference {
  /** The kind of operation that produces the result. */
  readonly $result: string;
  /** The dotted path of a field, or an empty string for the whole result. */
  readonly path: string;
  /** The position among the results so far, counted from the end if negative. Default: `-1`. */
  readonly nth?: number;
}

const isReference = (value: object): value is Reference =>
  ['$result', 'path'].every((key) => typeof Reflect.get(value, key) === 'string');

/** Replaces the objects in plain data, innermost first. Unchanged parts keep their identity. */
export function mapObjects<T>(value: T, replace: (object: object) => unknown): T {
  if (typeof value !== 'object' || value === null) return value;
  const entries = Object.entries(value).map(
    ([key, item]: [string, unknown]) => [key, mapObjects(item, replace)] as const,
  );
  if (entries.every(([key, item]) => Object.is(item, Reflect.get(value, key))))
    return replace(value) as T;
  return replace(
    Array.isArray(value) ? entries.map(([, item]) => item) : Object.fromEntries(entries),
  ) as T;
}

export const mapReferences = <T>(value: T, replace: (reference: Reference) => unknown): T =>
  mapObjects(value, (object) => (isReference(object) ? replace(object) : object));

export function referencesIn(value: unknown): Reference[] {
  const references: Reference[] = [];
  mapReferences(value, (reference) => references.push(reference));
  return references;
}

/** Returns the part of a result that a reference stands for, or null if the result lacks it. */
export function fieldOf(result: unknown, { path }: Reference): unknown {
  const keys = path === '' ? [] : path.split('.');
  return keys.reduce((value, key) => Reflect.get(Object(value), key), result) ?? null;
}

/** Returns the kinds of operation whose results an operation needs. */
export const producersOf = (operation: Pick<Operation, 'kind'>): string[] => [
  ...new Set(referencesIn(operation).map(({ $result }) => $result)),
];

export const formatReference = ({ $result, path }: Reference): string =>
  `<${$result}${path === '' ? '' : `.${path}`}>`;
