// Every search of the portfolio that is kept is of this store and this generator: a change that moves one in twenty
// of them is not seen in the one search a bug that strategies.test.ts repeats.

import { expect, test } from 'vitest';
import { drawnOf, scenarioFrom } from '../../src/lab/generate/generate.ts';
import { judge } from '../../src/lab/run/judge.ts';
import { simulate } from '../../src/systems/kvpaxos/hosts/sim/simulate.ts';
import { MUTANTS } from '../../src/systems/kvpaxos/mutants/mutants.ts';
import { systemNamed } from '../../src/systems/kvpaxos/registry.ts';
import { generatorFor, PORTFOLIO_WAY, searchesIn } from './searches.ts';

const searches = searchesIn(new URL('strategies.jsonl', import.meta.url).pathname);

test.each(MUTANTS.map(({ name }) => name))('%s fails wherever it was found', (name) => {
  const system = systemNamed(`kvpaxos:${name}`);
  if (system === undefined) throw new Error(`no system for ${name}`);
  const generator = generatorFor(system, PORTFOLIO_WAY);
  const stale = searches.filter(({ mutant, way, seed, found }) => {
    if (mutant !== name || way !== PORTFOLIO_WAY || found === null) return false;
    const scenario = scenarioFrom(drawnOf(generator, seed, found - 1), { seed, case: found - 1 });
    return judge(simulate(scenario, system.code, { hash: false })).signature === null;
  });
  expect(stale).toEqual([]);
});
