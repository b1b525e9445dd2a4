// Defines the code under test as a set of rules: small functions that each make one protocol
// decision, such as whether to accept a proposal. A mutant replaces one rule with a buggy version.

import type { SessionRules } from '../client/outcome.ts';
import { CORRECT_SESSION_RULES } from '../client/outcome.ts';
import type { Rules } from '../paxos/rules.ts';
import { CORRECT_RULES } from '../paxos/rules.ts';

/** The replica rules and client session rules that a run executes. */
export interface ProtocolRules {
  readonly rules: Rules;
  readonly sessionRules: SessionRules;
  /**
   * Whether runs also check early-warning invariants, which detect states that can lead to a safety
   * violation. Default: `false`.
   */
  readonly checksEarlyWarnings?: boolean;
}

/** The replica and client session rules of unmodified kvpaxos. */
export const CORRECT_CODE: ProtocolRules = {
  rules: CORRECT_RULES,
  sessionRules: CORRECT_SESSION_RULES,
};
