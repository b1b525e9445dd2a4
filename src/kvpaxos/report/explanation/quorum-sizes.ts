// Describes the quorum sizes that a mutated rule accepts. Several cluster sizes are shown because
// two mutants can behave identically with three replicas but differ with five or seven.

import type { Rules } from '../../paxos/rules.ts';
import { CORRECT_RULES } from '../../paxos/rules.ts';
import { firstConfiguration } from '../../protocol/configuration.ts';
import { replicaId } from '../../protocol/ids.ts';

const QUORUM_RULES = ['isPhase1Quorum', 'isPhase2Quorum', 'isReadQuorum'] as const;
const CLUSTER_SIZES = [3, 5, 7];

/**
 * Returns the smallest count that the rule accepts as a quorum, or `voters + 1` if it accepts none.
 */
function smallestQuorum(rules: Rules, rule: (typeof QUORUM_RULES)[number], voters: number): number {
  const configuration = firstConfiguration(
    Array.from({ length: voters }, (_, id) => replicaId(id)),
  );
  let count = 1;
  while (count <= voters && !rules[rule](count, configuration)) count++;
  return count;
}

const smallestQuorums = (rules: Rules, rule: (typeof QUORUM_RULES)[number]): number[] =>
  CLUSTER_SIZES.map((voters) => smallestQuorum(rules, rule, voters));

/**
 * Maps the name of each mutated quorum rule to a sentence that compares its quorum sizes with the
 * correct sizes.
 */
export function describeQuorumRules(rules: Rules): Readonly<Record<string, string>> {
  const entries = QUORUM_RULES.filter((rule) => rules[rule] !== CORRECT_RULES[rule]).map((rule) => {
    const sizes = smallestQuorums(rules, rule).map(
      (count, index) => `${String(count)} of ${String(CLUSTER_SIZES[index])}`,
    );
    const correctSizes = smallestQuorums(CORRECT_RULES, rule).join(', ');
    return [
      rule,
      `This rule accepts a quorum of ${sizes.join(', ')}; unmodified kvpaxos requires ${correctSizes}.`,
    ];
  });
  return Object.fromEntries(entries) as Record<string, string>;
}
