// Finds the fields of an argument that kvpaxos does not know. Ignoring one could drop a condition, a
// TTL or the encryption of a cluster.

import { findClosestName } from 'linlab/porcupine/text';

/**
 * Returns an error message for the first field of the argument `name` that has a value and is not in
 * `known`, or null if there is none.
 */
export function describeUnknownField(
  name: string,
  fields: object,
  known: readonly string[],
): string | null {
  for (const field in fields) {
    if (known.includes(field) || Reflect.get(fields, field) === undefined) continue;
    // A shortened name, such as `ttl` or `timeout`, is not close by edit distance.
    const meant = findClosestName(field, known) ?? known.find((each) => each.startsWith(field));
    const hint =
      meant === undefined
        ? `the supported fields are ${known.join(', ')}`
        : `did you mean ${meant}?`;
    return `unknown field ${field} in ${name}; ${hint}`;
  }
  return null;
}
