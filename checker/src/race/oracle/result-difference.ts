/** Finds the field in which a long result differs from the expected ones. */

import { isDeepStrictEqual } from 'node:util';
import { formatValue } from '../engine/format-value.ts';
import { isPlain, isReference } from '../engine/values.ts';

const DEPTH_MAX = 12;

/** Returns whether two results of a method differ only in generated or ignored values. */
export type IsAlike = (method: string, expected: unknown, actual: unknown) => boolean;

export interface Difference {
  /** The field, such as `body.items[0].stock`. */
  readonly path: string;
  readonly allowed: readonly unknown[];
  readonly actual: unknown;
}

const fieldOf = (value: unknown, key: string): unknown => Reflect.get(Object(value), key);

/** `enclose` turns a field's value into a result that has only this field. */
function* differences(
  { path, allowed, actual }: Difference,
  enclose: (value: unknown) => unknown,
  isAlike: (expected: unknown, actual: unknown) => boolean,
  depth = 0,
): Iterable<Difference> {
  if (
    allowed.some(
      (each) => isDeepStrictEqual(each, actual) || isAlike(enclose(each), enclose(actual)),
    )
  )
    return;
  const values = [actual, ...allowed];
  const isList = values.every(Array.isArray);
  const keys = values.every(isReference) ? new Set(values.flatMap(Object.keys)) : new Set<string>();
  if (isList && allowed.every((each) => fieldOf(each, 'length') !== fieldOf(actual, 'length')))
    yield {
      path: `${path}.length`,
      allowed: allowed.map((each) => fieldOf(each, 'length')),
      actual: fieldOf(actual, 'length'),
    };
  if (keys.size === 0 && path !== '') yield { path, allowed, actual };
  for (const key of depth < DEPTH_MAX ? keys : [])
    yield* differences(
      {
        path: isList ? `${path}[${key}]` : `${path}.${key}`,
        allowed: allowed.map((each) => fieldOf(each, key)),
        actual: fieldOf(actual, key),
      },
      (value) => enclose(isList ? [value] : { [key]: value }),
      isAlike,
      depth + 1,
    );
}

/** Returns an expected result with the generated values of the actual one, whose run had other IDs. */
export function adoptGenerated(
  expected: unknown,
  actual: unknown,
  isAlike: (expected: unknown, actual: unknown) => boolean,
  depth = 0,
): unknown {
  if (isAlike(expected, actual)) return actual;
  if (!isReference(expected) || !isReference(actual) || depth >= DEPTH_MAX) return expected;
  const isList = Array.isArray(expected);
  if (!isList && !isPlain(expected)) return expected;
  const entries = Object.entries(expected).map(([key, value]) => {
    const enclose = (field: unknown): unknown => (isList ? [field] : { [key]: field });
    return [
      key,
      adoptGenerated(
        value,
        fieldOf(actual, key),
        (a, b) => isAlike(enclose(a), enclose(b)),
        depth + 1,
      ),
    ] as const;
  });
  return isList ? entries.map(([, value]) => value) : Object.fromEntries(entries);
}

/** Returns the first field that differs from every allowed result, or null if the results are short enough to show. */
export function findDifference(
  method: string,
  allowed: readonly unknown[],
  actual: unknown,
  isAlike: IsAlike,
): Difference | null {
  const isLong = (value: unknown): boolean =>
    isReference(value) && !/[\]}]$/.test(formatValue(value));
  if (allowed.length === 0 || ![actual, ...allowed].some(isLong)) return null;
  const [found] = differences(
    { path: '', allowed, actual },
    (value) => value,
    (a, b) => isAlike(method, a, b),
  );
  return found
    ? { ...found, path: found.path.replace(/^\./, ''), allowed: [...new Set(found.allowed)] }
    : null;
}
