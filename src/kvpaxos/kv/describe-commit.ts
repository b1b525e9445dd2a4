// Describes multi-key commits and their results as text. The caller supplies the formatter for keys
// and values.

import { conflictValuesOf } from './commit.ts';
import type { KvFormatter } from './operation-descriptor.ts';
import type { KvResult, Commit, Values } from './operation.ts';

function formatEntries(values: Values, formatter: KvFormatter, operator: string): string {
  const entries = Object.entries(values);
  return entries
    .map(([key, value]) => `${formatter.key(key)} ${operator} ${formatter.value(value)}`)
    .join(', ');
}

/** Describes a commit, for example `commit x = "2", y = absent if x is "1"`. */
export function describeCommit(
  { if: expected, set, ttlMs }: Commit,
  formatter: KvFormatter,
): string {
  const assignments = formatEntries(set, formatter, '=');
  const condition = formatEntries(expected, formatter, 'is');
  const ttlSuffix = ttlMs === undefined ? '' : ` for ${String(ttlMs)} ms`;
  const writes = assignments === '' ? 'nothing' : assignments + ttlSuffix;
  return `commit ${writes}${condition === '' ? '' : ` if ${condition}`}`;
}

/** Describes the result of a commit, for example `done` or `not done, x is "3"`. */
export function describeCommitResult(result: KvResult, formatter: KvFormatter): string {
  if (result === true) return 'done';
  const values = conflictValuesOf(result);
  return values === null ? 'not done' : `not done, ${formatEntries(values, formatter, 'is')}`;
}
