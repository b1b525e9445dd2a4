/**
 * Entry point for checking the session guarantees of a key-value history (Terry et al. 1994).
 *
 * Sequential consistency implies all four guarantees. Guarantees requested together must hold for
 * the same order of writes, so monotonic reads and monotonic writes can each hold alone and still
 * fail in combination. All four together equal causal consistency with a single write order
 * (Brzeziński, Sobaniec & Wawrzyniak, "From session causality to causal consistency", 2004).
 *
 * Monotonic writes and writes-follow-reads constrain servers in ways that single reads rarely
 * reveal. Checked alone, they fail only through appends, compare-and-sets and writes that cannot be
 * ordered. Combined with the other two guarantees, they detect far more violations.
 */

import { assertKnownOptions, optionNames } from '../base/option-names.ts';
import { newBudget, stopCause } from '../check/budget.ts';
import type { Budget } from '../check/budget.ts';
import { formatOperation } from '../explain/format-operation.ts';
import { HistoryError } from '../history-error.ts';
import { kvModel } from '../models/kv.ts';
import type { UnknownCause } from '../result.ts';
import { item } from '../base/ints.ts';
import type { GuaranteeOptions, SessionGuarantee, SessionResult } from './guarantee.ts';
import { GUARANTEE_OPTIONS, SESSION_GUARANTEES, undecidedResult } from './guarantee.ts';
import type { KvHistoryOperation } from './observations.ts';
import type { Decision, ViolationDecision } from './session-check.ts';
import { decideSessionGuarantees } from './session-check.ts';
import { findSessionCore } from './session-core.ts';
import { describeSessionViolation } from './session-messages.ts';
import type { TimeFormatOptions, TimeFormatter } from '../explain/format-operation.ts';

/** Options for `checkSessionGuarantees`. */
export interface SessionOptions extends GuaranteeOptions, TimeFormatOptions {
  /** The guarantees that must hold together. Default: `SESSION_GUARANTEES` (all four). */
  readonly guarantees?: readonly SessionGuarantee[];
}

/** Number of steps between checks of the deadline and the abort signal. */
const LIMIT_CHECK_INTERVAL = 1 << 7;

interface Check {
  readonly operations: readonly KvHistoryOperation[];
  readonly guarantees: readonly SessionGuarantee[];
  readonly options: SessionOptions;
  readonly budget: Budget;
  cause: UnknownCause | null;
}

const SESSION_OPTIONS = [
  ...GUARANTEE_OPTIONS,
  ...optionNames<Omit<SessionOptions, keyof GuaranteeOptions>>({
    guarantees: true,
    formatTime: true,
  }),
];

/**
 * Checks whether a key-value history satisfies the requested session guarantees together. All keys
 * are initially absent. Each value read must identify the writes that produced it; otherwise the
 * verdict is `unknown`, unless the unambiguous operations already form a violation. IDs in the
 * result are indices into `operations`. Throws `HistoryError` for a malformed operation.
 *
 * @example
 * ```ts
 * const result = checkSessionGuarantees(operations, { guarantees: ['read-your-writes'] });
 * if (result.verdict === 'violation') console.log(result.sentences.join('\n'));
 * ```
 */
export function checkSessionGuarantees(
  operations: readonly KvHistoryOperation[],
  options: SessionOptions = {},
): SessionResult {
  assertKnownOptions('checkSessionGuarantees', options, SESSION_OPTIONS);
  const { formatTime = String } = options;
  operations.forEach(validateTimestamps);
  const { guarantees = SESSION_GUARANTEES } = options;
  for (const name of guarantees) {
    if (SESSION_GUARANTEES.includes(name)) continue;
    throw new RangeError(
      `each entry of guarantees must be one of ${SESSION_GUARANTEES.join(', ')}, but received ${name}`,
    );
  }
  const budget = newBudget(options, 1);
  const check: Check = { operations, guarantees, options, budget, cause: null };
  if (!fitsInMemory(check)) return undecidedResult('memory', 0);
  const decision = decideWithinBudget(check);
  const states = budget.statesUsed;
  switch (decision.kind) {
    case 'holds':
      return { verdict: 'holds', writeOrder: decision.writeOrder, states };
    case 'ambiguous':
      return { verdict: 'unknown', cause: 'ambiguous', reason: decision.reason, states };
    case 'stopped':
      return undecidedResult(check.cause ?? 'states', states);
    case 'violation':
      return explainViolation(check, decision, formatTime);
  }
}

function validateTimestamps({ call, return: end }: KvHistoryOperation, id: number): void {
  if (Number.isNaN(call) || Number.isNaN(end)) throw new HistoryError('a timestamp is NaN', id);
  if (end !== null && end < call) {
    throw new HistoryError(`the operation returns at ${end}, before its call at ${call}`, id);
  }
}

/** Returns true if the bit sets, up to three per operation, fit within the memory limit. */
function fitsInMemory({ operations, budget }: Check): boolean {
  const bytes = (3 * operations.length ** 2) / 8;
  return bytes <= budget.memoryMax;
}

function decideWithinBudget(check: Check): Decision {
  const { operations, guarantees, options, budget } = check;
  const { maxStates = Infinity } = options;
  const chargeStep = (): boolean => {
    if (budget.statesUsed >= maxStates) check.cause = 'states';
    else if (budget.statesUsed++ % LIMIT_CHECK_INTERVAL === 0) {
      check.cause = stopCause(budget, budget.statesUsed) ?? null;
    }
    return check.cause === null;
  };
  return decideSessionGuarantees(operations, guarantees, options.sessionOf, chargeStep);
}

/** Builds a violation result with a minimal violating subset and its explanation. */
function explainViolation(
  check: Check,
  violation: ViolationDecision,
  formatTime: TimeFormatter,
): SessionResult {
  const { guarantees, options, budget } = check;
  const { maxStates = Infinity, sessionOf } = options;
  const countStep = (): boolean => ++budget.statesUsed > 0;
  const { core, minimal, decision, ids } = findSessionCore(
    violation,
    (operations) => decideSessionGuarantees(operations, guarantees, sessionOf, countStep),
    () => budget.statesUsed >= maxStates || stopCause(budget, budget.statesUsed) !== undefined,
  );
  const conflict = new Set(core);
  const sentences = describeSessionViolation(decision.analysis, decision.contradiction, (index) => {
    const id = item(ids, index);
    conflict.add(id);
    return formatOperation(kvModel, item(check.operations, id), formatTime);
  });
  return {
    verdict: 'violation',
    core: core.toSorted((a, b) => a - b),
    minimal,
    conflict: [...conflict].sort((a, b) => a - b),
    sentences,
    states: budget.statesUsed,
  };
}
