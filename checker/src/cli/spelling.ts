/** Suggests corrections for mistyped flags, commands, models and formats. */

import { findClosestName } from '../internal/text.ts';

/** Returns ` (did you mean ...?)`, or an empty string if no candidate is close. */
export function didYouMean(input: string, candidates: readonly string[]): string {
  const closest = findClosestName(input, candidates);
  return closest === null ? '' : ` (did you mean ${closest}?)`;
}
