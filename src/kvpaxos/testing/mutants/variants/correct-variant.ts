// Defines a correct variant ("twin"): a negative control that replaces the same rule as a mutant in
// a similar but correct way.

import type { SessionRules } from '../../../client/outcome.ts';
import type { Rules } from '../../../paxos/rules.ts';

export interface CorrectVariant {
  /** The `NAME` in the system name `kvpaxos:NAME`. */
  readonly name: string;
  /** The name of the mutant that this variant resembles. */
  readonly twinOf: string;
  /** The changed behavior, followed by a colon and the reason why the change is correct. */
  readonly description: string;
  readonly rules?: Partial<Rules>;
  readonly sessionRules?: Partial<SessionRules>;
}
