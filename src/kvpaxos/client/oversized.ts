// Client-side size limits. The client rejects operations that no replica would accept without
// sending them.

import { validateCommit } from '../kv/commit.ts';
import type { KvOperation } from '../kv/operation.ts';
import { argumentsOf } from '../kv/operation-arguments.ts';
import type { SizeLimits } from '../protocol/limits.ts';

/** Returns the reason why an operation exceeds the limits, or null if the operation can be sent. */
export function checkOperationSize(
  operation: KvOperation,
  { keyUnitsMax, valueUnitsMax }: SizeLimits,
): string | null {
  if (operation.kind === 'commit') return validateCommit(operation, keyUnitsMax, valueUnitsMax);
  const isTooLong =
    operation.key.length > keyUnitsMax ||
    argumentsOf(operation).some((text) => text !== null && text.length > valueUnitsMax);
  if (!isTooLong) return null;
  return `a key is longer than ${String(keyUnitsMax)} code units or a value than ${String(valueUnitsMax)}`;
}
