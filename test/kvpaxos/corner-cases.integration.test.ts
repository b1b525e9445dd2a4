// Checks that each scripted corner case detects a one-line mutation that random cases miss.

import { expect, it } from 'vitest';
import { generateScenario } from '../../src/lab/generate/generate.ts';
import type { Scenario } from '../../src/lab/scenario/scenario.ts';
import { CORRECT_STORE } from '../../src/kvpaxos/testing/registry.ts';
import { selectSpecialCase } from '../../src/kvpaxos/testing/generate/special-cases.ts';
import type { Mutant } from '../../bench/protocol-mutants/mutant.ts';
import { listMutants } from '../../bench/protocol-mutants/mutant.ts';
import { searchMutants } from '../../bench/protocol-mutants/searcher.ts';
import { generatorFor, PORTFOLIO_SET } from '../../bench/searches.ts';
import { scenariosIn } from '../saved-scenarios.ts';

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

/** Returns the saved scenario with this name, or a few generated cases for `backlog`. */
function scenariosFor(name: string): Scenario[] {
  if (name !== 'backlog')
    return scenariosIn('crafted').flatMap(([, scenario]) =>
      scenario.name === name ? scenario : [],
    );
  const generator = generatorFor(CORRECT_STORE, PORTFOLIO_SET);
  return Array.from({ length: 4000 }, (_, index) => index)
    .filter((index) => selectSpecialCase(index) === name)
    .map((index) => generateScenario(generator, 700_000, index));
}

it.each(MUTATIONS)(
  'the scripted case %s detects the bug when a line of %s is changed to `%s`',
  async (name, path, line) => {
    const scenarios = scenariosFor(name);
    const signatures = [];
    for await (const { as } of searchMutants([findMutant(path, line)], scenarios.length, scenarios))
      signatures.push(as);
    expect(signatures).toEqual([expect.any(String)]);
  },
);
