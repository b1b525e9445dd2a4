// When a saved failure passes on replay, linlab searches similar ("nearby") schedules for the same
// bug. This module formats the result of that search.

import { pluralize } from '../../base/numbers.ts';
import type { NearbyOutput } from '../../schemas/output.ts';
import { isSameSignature } from '../../lab/run/signature.ts';

/**
 * Describes a search result in one line. `expectedSignature` is the signature of the saved failure,
 * if the file has one. `lacksFault` means that a saved fault did not occur in the exact replay.
 */
export function describeNearby(
  nearby: NearbyOutput,
  expectedSignature: string | null,
  lacksFault = false,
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
  const mismatch =
    expectedSignature === null ? '' : `, although the file expects ${expectedSignature}`;
  const how = isSameSignature(signature, expectedSignature)
    ? 'in the same way'
    : `with the signature ${signature}${mismatch}`;
  return `still failing: the saved schedule ${lacksFault ? 'no longer applies' : 'passes'}, but a nearby one fails ${how} (${variationCount} tried)`;
}
