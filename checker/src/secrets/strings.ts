/** Replaces strings inside plain data. */

export const escapePattern = (text: string): string =>
  text.replaceAll(/[$()*+.?[\\\]^{|}]/g, '\\$&');

/** Recognizes the arrays and object literals of any realm. */
export function isPlainData(value: unknown): value is object {
  if (typeof value !== 'object' || value === null) return false;
  const prototype = Reflect.getPrototypeOf(value);
  return Array.isArray(value) || prototype === null || Reflect.getPrototypeOf(prototype) === null;
}

/** Returns the replacement of a field, or undefined to have its strings mapped as usual. */
type FieldMapper = (key: string, value: unknown) => unknown;

/** The saved formats take the values of these fields from fixed lists of words. */
const TAG_FIELD =
  /^(?:kind|type|format|verdict|anomaly|signature|guarantees?|faults|host|phase|strategy|outcome|code)$/;
const isTag = (value: unknown): boolean => typeof value === 'string' && /^[a-z:-]+$/.test(value);

/** Keeps a tag that happens to equal a secret, such as `linearizable`, so that its file stays valid. */
export const keepTag: FieldMapper = (key, value) =>
  TAG_FIELD.test(key) && (Array.isArray(value) ? value.every(isTag) : isTag(value))
    ? value
    : undefined;

/** Maps all strings and keys. Only the objects that change are copied, and class instances stay as they are. */
export function mapStrings<T>(root: T, map: (text: string) => string, mapField?: FieldMapper): T {
  const ancestors = new Set<object>();
  const keys = new Map<string, string>();
  const mapKey = (key: string): string => {
    if (!keys.has(key)) keys.set(key, map(key));
    return keys.get(key) ?? key;
  };
  const visitArray = (items: readonly unknown[]): unknown => {
    const mapped = items.map(visit);
    return mapped.every((item, index) => Object.is(item, items[index])) ? items : mapped;
  };
  const visitObject = (object: object): unknown => {
    let hasChanged = false;
    const entries = Object.entries(object).map(([key, field]: [string, unknown]) => {
      const entry = [mapKey(key), mapField?.(key, field) ?? visit(field)] as const;
      hasChanged ||= entry[0] !== key || !Object.is(entry[1], field);
      return entry;
    });
    return hasChanged ? Object.fromEntries(entries) : object;
  };
  const visit = (value: unknown): unknown => {
    if (typeof value === 'string') return map(value);
    if (!isPlainData(value) || ancestors.has(value)) return value;
    ancestors.add(value);
    const result = Array.isArray(value) ? visitArray(value) : visitObject(value);
    ancestors.delete(value);
    return result;
  };
  return visit(root) as T;
}
