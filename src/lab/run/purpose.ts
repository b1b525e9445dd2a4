// The reasons for which the lab runs a scenario. They decide how long a host of servers waits.

import type { Guarantee } from '../scenario/guarantee.ts';

export type RunPurpose =
  /** Gets the verdict of the whole run, with all of its waits. */
  | { readonly kind: 'verdict' }
  /** Looks for a failure. Skips the long waits after an exception or a violation of the guarantees. */
  | { readonly kind: 'search'; readonly guarantees: readonly Guarantee[] }
  /** A search that also ends an expensive wait with `isSuspected`, if another run can have the full wait. */
  | { readonly kind: 'screening'; readonly guarantees: readonly Guarantee[] }
  /**
   * Gets a quick result, which a run with another purpose must confirm. A real node counts as dead after
   * two exits outside of faults, and simulated servers get no extra time for a backlog or a long timer.
   * With `guarantees`, the run also ends as early as a search.
   */
  | { readonly kind: 'guess'; readonly guarantees?: readonly Guarantee[] };
