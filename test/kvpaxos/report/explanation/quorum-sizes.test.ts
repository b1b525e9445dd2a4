// Tests the descriptions of mutated quorum rules. They cover several cluster sizes, because
// different rules can behave identically with three replicas.

import { describe, expect, it } from 'vitest';
import { CORRECT_RULES } from '../../../../src/kvpaxos/paxos/rules.ts';
import { describeQuorumRules } from '../../../../src/kvpaxos/report/explanation/quorum-sizes.ts';
import { findSystem } from '../../../../src/kvpaxos/testing/registry.ts';

describe('describeQuorumRules', () => {
  const rulesOf = (name: string) => findSystem(`kvpaxos:${name}`)?.code.rules ?? CORRECT_RULES;

  it('describes quorum sizes only for rules that differ from the correct ones', () => {
    expect(describeQuorumRules(CORRECT_RULES)).toEqual({});
    expect(describeQuorumRules(rulesOf('minority-quorum'))).toEqual({
      isPhase2Quorum:
        'This rule accepts a quorum of 1 of 3, 2 of 5, 3 of 7; unmodified kvpaxos requires 2, 3, 4.',
    });
    expect(describeQuorumRules(rulesOf('read-without-quorum'))).toEqual({
      isReadQuorum:
        'This rule accepts a quorum of 1 of 3, 1 of 5, 1 of 7; unmodified kvpaxos requires 2, 3, 4.',
    });
  });

  it('distinguishes a fixed quorum of one from a quorum that is one vote too small', () => {
    const singleVote = describeQuorumRules({
      ...CORRECT_RULES,
      isPhase2Quorum: (count) => count >= 1,
    });
    const offByOne = describeQuorumRules({
      ...CORRECT_RULES,
      isPhase2Quorum: (count, { phase2 }) => count >= phase2 - 1,
    });
    expect(singleVote['isPhase2Quorum']).toContain('1 of 3, 1 of 5, 1 of 7');
    expect(offByOne['isPhase2Quorum']).toContain('1 of 3, 2 of 5, 3 of 7');
  });
});
