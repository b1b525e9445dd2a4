// When a saved failure passes on replay, linlab searches similar ("nearby") schedules for the same
// bug. This module formats the result of that search.

import { pluralize } from '../../base/numbers.ts';
import type { NearbyOutput } from '../../schemas/output.ts';
import { isSameSignature } from '../../lab/run/signature.ts';

/** The facts about a replay that the result of its search lacks. */
interface ReplayDetails {
  /** The name of the failure in the story above. Default: its signature. */
  readonly anomaly?: string | null;
  readonly savedSignature?: string | null | undefined;
  /** Whether a saved fault did not occur in the exact replay. */
  readonly lacksFault?: boolean;
  /** Whether the failing run had the saved schedule itself. */
  readonly isSavedSchedule?: boolean;
}

/** Describes a search result in one line. No signature tells whether two failures have one cause. */
export function describeNearby(
  nearby: NearbyOutput,
  { anomaly, savedSignature, lacksFault, isSavedSchedule }: ReplayDetails = {},
): string {
  const { verdict, signature, variations, passed, undecided, warning } = nearby;
  if (undecided !== undefined) return `inconclusive: ${undecided}`;
  const variationCount = pluralize(variations, 'variation');
  if (verdict === 'unknown' && passed > 0)
    return `inconclusive: the saved schedule passes, but ${String(variations - passed)} of ${variationCount} had no verdict; set \`settleMs\`, or skip the search with --exact`;
  if (verdict === 'unknown') {
    return `inconclusive: the saved schedule passes, but none of ${variationCount} completed a call and reached a verdict; check the system's errors, raise --budget, or skip the search with --exact`;
  }
  if (signature === null) {
    const rest = variations === passed ? '' : `; ${String(variations - passed)} had no verdict`;
    const caveat = warning === undefined ? '' : `. However, ${warning}`;
    return `the saved failure did not recur: ${pluralize(passed, 'variation')} of its schedule passed${rest}${caveat}`;
  }
  const name = anomaly ?? signature;
  if (isSavedSchedule)
    return `the saved schedule passed at first, but a later run of it fails with ${name}`;
  const relation =
    !savedSignature || isSameSignature(signature, savedSignature)
      ? 'This may be the saved bug or another one'
      : `The saved failure had another signature (${savedSignature}), so this may be another bug`;
  return `the saved schedule ${lacksFault ? 'no longer applies' : 'passes'}, but a variation fails with ${name} (${variationCount} tried). ${relation}`;
}
