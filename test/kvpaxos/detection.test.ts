// Checks that generated cases catch each mutant and planted bug, and that the failures shrink to small
// scenarios. scenarios.test.ts and planted-bugs.test.ts replay the saved failures.

// @module-tag slow
// @module-tag sampled

import { beforeAll, describe, expect, test } from 'vitest';
import { generateCase, generateScenario } from '../../src/lab/generate/generate.ts';
import { checkRun } from '../../src/lab/run/check-run.ts';
import type { RunOutcome } from '../../src/lab/run/outcome.ts';
import type { SystemUnderTest } from '../../src/lab/run/system.ts';
import type { Scenario } from '../../src/lab/scenario/scenario.ts';
import { partsOf } from '../../src/lab/shrink/parts.ts';
import type { ShrinkRequest } from '../../src/lab/shrink/shrink.ts';
import { performAction, simulate } from '../../src/kvpaxos/testing/sim/simulate.ts';
import { MUTANTS } from '../../src/kvpaxos/testing/mutants/mutants.ts';
import { CORRECT_STORE, findSystem } from '../../src/kvpaxos/testing/registry.ts';
import { PLANTED_BUGS, savedScenarioOf, simulateWith } from './planted-bugs.ts';
import { shrink } from './store-shrinker.ts';
import { generatorFor, PORTFOLIO_SET } from '../../bench/searches.ts';
import { scenariosIn } from '../saved-scenarios.ts';
import { sampleOf } from '../support/runs.ts';
import { SEED } from '../support/seed.ts';

const MAX_CASES = 100_000;

/** No affordable number of cases finds these bugs with every seed. */
const RARE_BUGS = new Set([
  'lease-ballot-in-memory',
  'answers-matched-by-text',
  'renewal-forgets-sequence',
  'settings-right-after-upgrade',
  'lease-taken-back',
]);

function mutantNamed(name: string) {
  const system = findSystem(`kvpaxos:${name}`);
  if (system === undefined) throw new Error(`Unknown mutant ${name}`);
  return system;
}

function firstFailure(
  system: SystemUnderTest,
  seed: number,
  run: (scenario: Scenario) => RunOutcome,
  wanted = /./,
) {
  const generator = generatorFor(system, PORTFOLIO_SET);
  for (let index = 0; index < MAX_CASES; index++) {
    const generatedCase = generateCase(generator, seed, index);
    const scenario = generatedCase.interpret(generatedCase.draft);
    const { signature } = checkRun(run(scenario));
    if (signature !== null && wanted.test(signature)) return { generatedCase, scenario, signature };
  }
  throw new Error(`${MAX_CASES} generated cases have passed`);
}

/** Returns the kinds of a scenario's faults and operations, and whether it uses leases. */
const ingredientsOf = ({ faults, clients, cluster }: Scenario): string[] => [
  ...faults.map(({ kind }) => kind),
  ...clients.flatMap(({ operations }) => operations.map(({ operation }) => operation.kind)),
  ...(cluster?.settings?.reads === 'lease' ? ['lease'] : []),
];

describe('generated cases combine the faults and operations of', () => {
  let generated: Set<string>[];
  beforeAll(() => {
    const generator = generatorFor(CORRECT_STORE, PORTFOLIO_SET);
    generated = Array.from(
      { length: 1500 },
      (_, index) => new Set(ingredientsOf(generateScenario(generator, 1, index))),
    );
  });

  test.each([
    ...scenariosIn('mutants'),
    ...PLANTED_BUGS.map((planted) => [planted.name, savedScenarioOf(planted)] as const),
  ])('%s', (_, saved) => {
    const needed = ingredientsOf(saved);
    const isGenerated = generated.some((kinds) => needed.every((kind) => kinds.has(kind)));
    expect(isGenerated, needed.join()).toBe(true);
  });
});

describe('a generated case catches', { tags: 'search' }, () => {
  const isCommon = ({ name }: { name: string }): boolean => !RARE_BUGS.has(name);

  test.each(MUTANTS.filter(isCommon))('the mutant $name', ({ name }) => {
    const system = mutantNamed(name);
    const { scenario } = firstFailure(system, SEED, (each) =>
      simulate(each, system.code, { hash: false }),
    );
    // The correct store passes the same case, so the mutant caused the failure.
    expect(checkRun(simulate(scenario, CORRECT_STORE.code)).verdict).toBe('linearizable');
  });

  test.each(PLANTED_BUGS.filter(isCommon))('the planted bug $name', ({ bug, signature }) => {
    const run = (each: Scenario) => simulateWith(bug, each);
    const { scenario } = firstFailure(CORRECT_STORE, SEED, run, signature);
    expect(checkRun(simulateWith(performAction, scenario)).verdict).toBe('linearizable');
  });
});

// These are the signatures in scenarios/mutants. The rarer failures of `no-dedup` stay larger.
test.each(
  sampleOf([
    ['local-reads', 'stale-read'],
    ['no-dedup', 'duplicated-append'],
  ]),
)(
  'a failure of the mutant %s with %s shrinks to a small scenario that cannot shrink further',
  async (name, wanted) => {
    const system = mutantNamed(name);
    const run = (each: Scenario) => simulate(each, system.code, { hash: false });
    // The size of the result depends on the seed.
    const found = firstFailure(system, 1, run, new RegExp(wanted));
    const { generatedCase, scenario: original, signature } = found;
    const request: Omit<ShrinkRequest, 'scenario'> = {
      signature,
      faults: system.faults,
      execute: (scenario, options) => Promise.resolve(simulate(scenario, system.code, options)),
    };
    const { scenario } = await shrink({ ...request, generatedCase, scenario: original });
    expect(checkRun(simulate(scenario, system.code)).signature).toBe(signature);
    expect(partsOf(scenario).length).toBeLessThanOrEqual(6);
    const secondPass = await shrink({ ...request, scenario });
    expect(partsOf(secondPass.scenario)).toHaveLength(partsOf(scenario).length);
  },
);
