// When a saved failure passes on replay, linlab searches similar ("nearby") schedules for the same
// bug. This module formats the result of that search.

import { pluralize } from '../../base/numbers.ts';
import type { NearbyOutput } from '../../schemas/output.ts';

/**
 * Describes a search result in one line. `expectedSignature` is the signature of the saved failure,
 * if the file has one. `lacksFault` means that a saved fault did not occur in the exact replay.
 */
export function describeNearby(
  nearby: NearbyOutput,
  expectedSignature: string | null,
  lacksFault = false,
): string {
  const { verdict, signature, variations, passed, undecided } = nearby;
  if (undecided !== undefined) return `inconclusive: ${undecided}`;
  const variationCount = pluralize(variations, 'variation');
  if (verdict === 'unknown' && passed > 0)
    return `inconclusive: the saved schedule passes, but ${String(variations - passed)} of ${variationCount} had no verdict; set \`settleMs\`, or skip the search with --exact`;
  if (verdict === 'unknown') {
    return `inconclusive: the saved schedule passes, but none of ${variationCount} completed a call and reached a verdict; check the system's errors, raise --budget, or skip the search with --exact`;
  }
  if (signature === null) {
    const rest = variations === passed ? '' : `; ${String(variations - passed)} had no verdict`;
    const substitutes = lacksFault ? ', with substitutes for the faults that did not occur' : '';
    return `the saved failure did not recur: ${pluralize(passed, 'variation')} of its schedule passed${substitutes}${rest}`;
  }
  const mismatch =
    expectedSignature === null || expectedSignature === signature
      ? ''
      : `, although the file expects ${expectedSignature}`;
  return `still failing: the saved schedule ${lacksFault ? 'no longer applies' : 'passes'}, but a nearby one fails with ${signature}${mismatch} (${variationCount} tried)`;
}
