// Defines a mutant: a variant of kvpaxos in which one rule is replaced by a deliberately buggy
// version.

import type { SessionRules } from '../../client/outcome.ts';
import type { Rules } from '../../paxos/rules.ts';

export interface Mutant {
  /** The `NAME` in the system name `kvpaxos:NAME`. */
  readonly name: string;
  readonly description: string;
  /** References: real incidents of this kind, and the paper that states the violated rule. */
  readonly cites: string;
  /** The failure signatures that the mutant produces, most frequent first. */
  readonly shows: readonly string[];
  /** The smallest cluster size in which the bug appears. Default: `3`. */
  readonly replicas?: number;
  readonly rules?: Partial<Rules>;
  readonly sessionRules?: Partial<SessionRules>;
}
