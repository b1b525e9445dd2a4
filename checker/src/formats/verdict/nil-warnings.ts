/**
 * Detects whether a verdict depends on the `nil` option by checking the history again with the
 * other setting.
 */

import { assertKnownOptions, CHECK_OPTIONS } from '../../internal/index.ts';
import { checkOperations } from '../../index.ts';
import type { CheckOptions, CheckResult } from '../../index.ts';
import { FormatError } from '../format-error.ts';
import type { HistoryFile, ReadOptions } from '../history-file.ts';
import { checkable } from './checkable.ts';

type Verdict = CheckResult['verdict'];
type Reread = (options: Pick<ReadOptions, 'nil'>) => HistoryFile;

/**
 * Limits for checking the history again with the other `nil` setting. If a limit is exceeded, the
 * warning says only that the verdict may differ.
 */
const OPERATIONS_MAX = 50_000;
const STATES_MAX = 100_000;

/**
 * The verdict that each `nil` setting could get wrong. `anything` ignores reads of nil, so it can
 * hide a violation. `absent` checks those reads, so it can report a false violation.
 */
const SENSITIVE_VERDICTS = {
  anything: {
    verdict: 'linearizable',
    other: 'absent',
    assumption: 'a read of nil was assumed to match any value',
    outcome: 'a violation',
  },
  absent: {
    verdict: 'violation',
    other: 'anything',
    assumption: 'a read of nil was assumed to mean that there is no value',
    outcome: 'linearizable',
  },
} as const;

function recheck(read: () => HistoryFile, limits: CheckOptions): Verdict {
  try {
    const { model, operations } = checkable(read());
    const maxStates = Math.min(STATES_MAX, limits.maxStates ?? Infinity);
    return checkOperations(model, operations, { ...limits, maxStates }).verdict;
  } catch (error) {
    if (error instanceof FormatError) return 'unknown';
    throw error;
  }
}

/**
 * Returns a warning if `verdict` may depend on whether a read of nil means "absent" or "any value".
 * To find out, it checks the history again with the other meaning. `reread` must parse the same
 * text, with the given options overriding the original ones. `limits` further restricts that check.
 * Default: `{}`.
 */
export function nilWarnings(
  history: HistoryFile,
  verdict: Verdict,
  reread: Reread,
  limits: CheckOptions = {},
): string[] {
  assertKnownOptions('nilWarnings', limits, CHECK_OPTIONS);
  const sensitivity = history.nil && SENSITIVE_VERDICTS[history.nil];
  if (sensitivity?.verdict !== verdict) return [];
  const { other, assumption, outcome } = sensitivity;
  const isSmall = history.operations.length <= OPERATIONS_MAX;
  const otherVerdict = isSmall ? recheck(() => reread({ nil: other }), limits) : 'unknown';
  if (otherVerdict === verdict) return [];
  const verb = otherVerdict === 'unknown' ? 'may be' : 'is';
  return [`${assumption}. With --nil ${other} the history ${verb} ${outcome}.`];
}
