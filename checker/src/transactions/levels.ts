/** The isolation levels, and which of them include which others. */

/** Weaker levels come before the levels that include them. */
export const ISOLATION_LEVELS = [
  'read-uncommitted',
  'read-committed',
  'monotonic-atomic-view',
  'read-atomic',
  'snapshot-isolation',
  'repeatable-read',
  'serializable',
  'strong-session-read-uncommitted',
  'strong-session-read-committed',
  'strong-session-read-atomic',
  'causal',
  'strong-session-snapshot-isolation',
  'strong-session-serializable',
  'strong-snapshot-isolation',
  'strict-serializable',
] as const;

/** The name of an isolation level that the checker supports. */
export type IsolationLevel = (typeof ISOLATION_LEVELS)[number];

/**
 * Repeatable read is Adya's level. Only predicates distinguish it from serializability, and these
 * workloads have none.
 */
const NEXT_WEAKER: Readonly<Record<IsolationLevel, readonly IsolationLevel[]>> = {
  'read-uncommitted': [],
  'read-committed': ['read-uncommitted'],
  'monotonic-atomic-view': ['read-committed'],
  'read-atomic': ['monotonic-atomic-view'],
  'snapshot-isolation': ['read-atomic'],
  'repeatable-read': ['snapshot-isolation'],
  serializable: ['repeatable-read'],
  'strong-session-read-uncommitted': ['read-uncommitted'],
  'strong-session-read-committed': ['strong-session-read-uncommitted', 'read-committed'],
  'strong-session-read-atomic': ['strong-session-read-committed', 'read-atomic'],
  causal: ['strong-session-read-atomic'],
  'strong-session-snapshot-isolation': ['causal', 'snapshot-isolation'],
  'strong-session-serializable': ['strong-session-snapshot-isolation', 'serializable'],
  'strong-snapshot-isolation': ['strong-session-snapshot-isolation'],
  'strict-serializable': ['strong-snapshot-isolation', 'strong-session-serializable'],
};

/** Returns whether `level` forbids everything that `weaker` forbids. */
export const includesLevel = (level: IsolationLevel, weaker: IsolationLevel): boolean =>
  level === weaker || NEXT_WEAKER[level].some((next) => includesLevel(next, weaker));
