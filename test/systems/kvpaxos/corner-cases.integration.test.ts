// Checks that each scripted corner case detects a one-line mutation that random cases miss.

import { beforeAll, expect, it } from 'vitest';
import { selectSpecialCase } from '../../../src/systems/kvpaxos/testing/generate/special-cases.ts';
import type { Mutant } from '../../bench/protocol-mutants/mutant.ts';
import { listMutants } from '../../bench/protocol-mutants/mutant.ts';
import { searchMutants } from '../../bench/protocol-mutants/searcher.ts';

const MUTATIONS = [
  ['full-acceptors', 'replica/step.ts', 'log.firstUndecided <= message.decidedUpTo'],
  ['second-life', 'replica/step.ts', 'if (!(disk.isDoubtful ||'],
  ['empty-successor', 'replica/membership.ts', '!mayCampaign(replica) && replica.leader'],
  ['void-configuration', 'replica/execute.ts', 'configuration === null && !isNextConfiguration'],
  ['overtaken-by-one', 'paxos/rules.ts', 'slot > nextSlot'],
  ['backlog', 'replica/retransmit.ts', 'overdueBatches(step, leader, peer)) ;'],
] as const;

const findMutant = (path: string, line: string): Mutant =>
  listMutants(path).find(({ name }) => name.includes(line)) as Mutant;

const detectedBy = new Map<string, string | null>();

beforeAll(async () => {
  const mutants = MUTATIONS.map(([, path, line]) => findMutant(path, line));
  const isListedCornerCase = (index: number): boolean =>
    MUTATIONS.some(([cornerCase]) => cornerCase === selectSpecialCase(index));
  for await (const { mutant, found } of searchMutants(mutants, 4000, isListedCornerCase)) {
    detectedBy.set(mutant, found === null ? null : selectSpecialCase(found - 1));
  }
});

it.each(MUTATIONS)(
  'the scripted case %s detects the bug when a line of %s is changed to `%s`',
  (cornerCase, path, line) => {
    expect(detectedBy.get(findMutant(path, line).name)).toBe(cornerCase);
  },
);
