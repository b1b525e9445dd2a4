// Checks that divergence cases pass on the store, and fail if it saves unconfirmed snapshots.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { parseScenario } from '../../src/builtin/formats.ts';
import { DEFAULT_LIMITS, generateScenario, newGenerator } from '../../src/lab/generate/generate.ts';
import { checkRun } from '../../src/lab/run/check-run.ts';
import { FAULT_KINDS } from '../../src/kvpaxos/testing/faults.ts';
import { STORE_CASES } from '../../src/kvpaxos/testing/generate/generator.ts';
import { CORRECT_STORE } from '../../src/kvpaxos/testing/registry.ts';
import { simulate } from '../../src/kvpaxos/testing/sim/simulate.ts';
import { KVPAXOS_DIRECTORY } from '../../bench/protocol-mutants/mutant.ts';
import { searchMutants } from '../../bench/protocol-mutants/searcher.ts';

function divergenceCase(replicas: number, seed: number, index: number) {
  const faults = [...FAULT_KINDS, 'diverge'] as const;
  const generator = newGenerator({ ...DEFAULT_LIMITS, ...STORE_CASES, replicas, faults });
  return generateScenario(generator, seed, index);
}

const divergenceCases = (replicas: number, length: number) =>
  Array.from({ length }, (_, index) => divergenceCase(replicas, 1, index));

it('the store passes divergence cases with three and five voters', () => {
  for (const scenario of [...divergenceCases(3, 60), ...divergenceCases(5, 20)]) {
    const outcome = simulate(scenario, CORRECT_STORE.code, { hash: false });
    expect([checkRun(outcome).verdict, outcome.failures]).toEqual(['linearizable', []]);
  }
});

it.each([
  ['a voter catches up from the wrong replica before a comparison', 'one-catches-up'],
  ['both other voters catch up from the wrong replica', 'both-catch-up'],
  ['the deciding voter lags behind a dispute', 'deciding-voter-lags'],
  ['only the wrong replica has the latest commands', 'latest-commands'],
  ['the wrong replica becomes the only voter', 'only-voter'],
])('the store passes a case in which %s', (_, name) => {
  const file = new URL(`fixtures/divergence/${name}.json`, import.meta.url);
  const scenario = parseScenario(readFileSync(file, 'utf8'), `${name}.json`);
  expect(simulate(scenario, CORRECT_STORE.code, { hash: false }).failures).toEqual([]);
});

const mutantOf = (path: string, expression: string, text: string) => {
  const start = readFileSync(join(KVPAXOS_DIRECTORY, path), 'utf8').indexOf(expression);
  expect(start, expression).toBeGreaterThan(0);
  return { name: expression, path, start, end: start + expression.length, text };
};

it('a majority needs no recomputation, but every snapshot needs confirmation', async () => {
  const mutants = [
    mutantOf('replica/recompute.ts', 'scratch === null', 'true'),
    mutantOf('replica/compare-states.ts', 'header.slot <= replica.agreedUpTo', 'true'),
  ];
  const cases = divergenceCases(3, 40);
  const signatures = [];
  for await (const result of searchMutants(mutants, cases.length, cases))
    signatures.push(result.as);
  expect(signatures).toEqual([null, 'invariant:same-state']);
});
