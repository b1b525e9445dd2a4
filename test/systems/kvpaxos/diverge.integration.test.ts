// Checks that divergence cases pass on the store, and fail if a line that contains a dispute is removed.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import {
  DEFAULT_LIMITS,
  generateScenario,
  newGenerator,
} from '../../../src/lab/generate/generate.ts';
import { checkRun } from '../../../src/lab/run/check-run.ts';
import { FAULT_KINDS } from '../../../src/systems/kvpaxos/testing/faults.ts';
import { EXTENDED_STORE_CASES } from '../../../src/systems/kvpaxos/testing/generate/generator.ts';
import { CORRECT_STORE } from '../../../src/systems/kvpaxos/testing/registry.ts';
import { simulate } from '../../../src/systems/kvpaxos/testing/sim/simulate.ts';
import { KVPAXOS_DIRECTORY } from '../../bench/protocol-mutants/mutant.ts';
import { searchMutants } from '../../bench/protocol-mutants/searcher.ts';

function divergenceCase(replicas: number, seed: number, index: number) {
  const faults = [...FAULT_KINDS, 'diverge'] as const;
  const generator = newGenerator({ ...DEFAULT_LIMITS, ...EXTENDED_STORE_CASES, replicas, faults });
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
  ['only a replaced voter has the commands that the candidate lacks', 9107, 757],
  ['the winner of a dispute loses its disk', 1, 242],
  ['an empty replica installs the wrong state and is outvoted at once', 1, 395],
  ['a leader loses its disk after a match, and copies the wrong state', 4242, 416],
])('the store passes a case in which %s', (_, seed, index) => {
  const scenario = divergenceCase(3, seed, index);
  expect(simulate(scenario, CORRECT_STORE.code, { hash: false }).failures).toEqual([]);
});

const BUGS = [
  ['a mismatch opens no dispute', 'replica/compare-states.ts', '!matches', 'false'],
  ['a restart ends a dispute', 'replica/evidence.ts', 'disk.disputedSlot ?? null', 'null'],
  ['a disputed snapshot is sent', 'replica/baseline.ts', 'each.header.slot <= agreedUpTo', 'true'],
  ['a copy counts as a witness', 'replica/evidence.ts', '{ source, slot }', 'null'],
] as const;

it('divergence cases detect the bugs that let a disputed state spread', async () => {
  const mutants = BUGS.map(([name, path, expression, text]) => {
    const start = readFileSync(join(KVPAXOS_DIRECTORY, path), 'utf8').indexOf(expression);
    expect(start, name).toBeGreaterThan(0);
    return { name, path, start, end: start + expression.length, text };
  });
  // These are the first cases that reveal each bug.
  const cases = [0, 4, 24, 165].map((index) => divergenceCase(3, 1, index));
  const signatures = [];
  for await (const result of searchMutants(mutants, cases.length, cases))
    signatures.push(result.as);
  expect(signatures).toEqual(BUGS.map(() => 'invariant:same-state'));
});
