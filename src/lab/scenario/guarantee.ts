// The names of the consistency guarantees. The checker package defines their semantics and cites
// their sources.

/**
 * The consistency guarantees that a run can be checked against, strongest first. Each of the first
 * three implies all later entries. The last four are independent of each other, and `session`
 * requires all four to hold together.
 */
export const GUARANTEES = [
  'linearizable',
  'sequential',
  'session',
  'writes-follow-reads',
  'monotonic-writes',
  'monotonic-reads',
  'read-your-writes',
] as const;

/** The convergence and delivery guarantees. A host checks them after all faults have ended. */
const EVENTUAL_GUARANTEES = [
  'same-state',
  'eventual',
  'in-order',
  'exactly-once',
  'at-most-once',
  'at-least-once',
] as const;

export type EventualGuarantee = (typeof EVENTUAL_GUARANTEES)[number];

export const ALL_GUARANTEES = [...GUARANTEES, ...EVENTUAL_GUARANTEES] as const;

/**
 * The name of a guarantee: one of `GUARANTEES` or, for servers, `eventual`, `same-state`,
 * `at-least-once`, `at-most-once`, `exactly-once` or `in-order`.
 */
export type Guarantee = (typeof ALL_GUARANTEES)[number];

export const isEventual = (guarantee: Guarantee): guarantee is EventualGuarantee =>
  (EVENTUAL_GUARANTEES as readonly Guarantee[]).includes(guarantee);

/** The default of `settleMs` on each host. */
export const SETTLE_MS = { sim: 1_200_000, live: 10_000 } as const;

export const LINEARIZABLE: readonly Guarantee[] = ['linearizable'];

export function isLinearizabilityOnly(guarantees: readonly Guarantee[]): boolean {
  return guarantees.every((guarantee) => guarantee === 'linearizable');
}
