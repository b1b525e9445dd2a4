// Checks that generated cases catch each mutant, and that the failures shrink to small scenarios.

// @module-tag slow
// @module-tag sampled

import { expect, test } from 'vitest';
import type { GeneratedCase, Generator } from '../../src/lab/generate/generate.ts';
import { generateCase } from '../../src/lab/generate/generate.ts';
import { checkRun } from '../../src/lab/run/check-run.ts';
import { partsOf } from '../../src/lab/shrink/parts.ts';
import type { ShrinkRequest } from '../../src/lab/shrink/shrink.ts';
import { simulate } from '../../src/kvpaxos/testing/sim/simulate.ts';
import { MUTANTS } from '../../src/kvpaxos/testing/mutants/mutants.ts';
import { CORRECT_STORE, findSystem } from '../../src/kvpaxos/testing/registry.ts';
import { shrink } from './store-shrinker.ts';
import { generatorFor, PORTFOLIO_SET } from '../../bench/searches.ts';
import { sampleOf } from '../support/runs.ts';

const MAX_CASES = 5000;

/**
 * The seed, case and round at which the search starts, for mutants that otherwise need many cases. These only
 * save time, and need not be exact: see `casesFrom`.
 */
const STARTING_POINTS: Readonly<
  Record<string, readonly [seed: number, index: number, nth?: number]>
> = {
  'accept-beyond-gap': [800023, 52],
  'amnesiac-voter': [800015, 8, 10],
  'another-result': [800012, 5, 13],
  'answer-by-slot': [800004, 6, 12],
  'any-folder': [800003, 68],
  'cas-when-proposed': [800004, 0, 7],
  'commit-compares-one': [800000, 70, 12],
  'commit-in-parts': [800002, 70, 20],
  'credits-another': [800011, 1],
  'damage-is-the-end': [800024, 90],
  'dedup-lost-at-failover': [800001, 22, 13],
  'disjoint-quorums': [800021, 10],
  'early-in-vain': [800007, 46],
  'eviction-by-chance': [800023, 0],
  'execute-without-session': [800021, 9, 9],
  'expired-is-failed': [800021, 19, 16],
  'first-accepted': [800024, 5, 13],
  'gap-unnoticed': [800006, 9, 9],
  'late-transfer': [800018, 93],
  'leads-only-once': [800011, 2],
  'leads-though-overtaken': [800024, 12],
  'lease-ballot-in-memory': [28634, 19575, 3297],
  'lease-forgotten': [800021, 23, 12],
  'lease-not-honoured': [800024, 0],
  'lease-outlives-clock': [800003, 1],
  'lease-outlives-transfer': [800009, 7, 11],
  'lease-unpromised': [800021, 23, 12],
  'local-reads': [800021, 0],
  'lock-trusts-pid': [800000, 68],
  'lost-is-nothing': [800024, 90],
  'no-dedup': [800012, 0],
  'old-acceptance-counts': [800007, 383, 36],
  'old-life-counts': [800029, 10, 8],
  'promise-cut-short': [800011, 4],
  'promise-what-is-gone': [800005, 11],
  'read-before-noop': [800021, 0],
  'read-by-old-round': [800005, 69, 92],
  'read-here-at-once': [800003, 0],
  'read-without-quorum': [800003, 1],
  'reads-wait-for-ever': [800008, 1],
  'refused-without-news': [800006, 9, 9],
  'reign-outlives-configuration': [800009, 4],
  'removed-serves': [800017, 1],
  'rounds-start-anew': [800006, 50],
  'short-read-is-whole': [800029, 4, 84],
  'silence-is-failed': [800000, 0],
  'snapshot-of-proposed-configuration': [800000, 1, 6],
  'truncates-beyond': [800021, 11, 470],
  'void-configuration-awaited': [800006, 9, 9],
  'volatile-promise': [800024, 5, 13],
  'waits-beyond-its-reign': [800017, 27],
};

/**
 * Yields the cases of a campaign. In between, it repeats the first draft with other case numbers and
 * scenario seeds, which keep its faults but vary its features and timing. The search therefore stays
 * short after a change to the generator or the protocol.
 */
function* casesFrom(
  generator: Generator,
  seed: number,
  start: number,
  from = 0,
): Iterable<GeneratedCase> {
  const first = generateCase(generator, seed, start);
  const alike = { ...generator, settings: { ...generator.settings, strategies: [first.strategy] } };
  for (let nth = from; nth < MAX_CASES; nth++) {
    yield generateCase(generator, seed, start + nth);
    const repeated = { ...generateCase(alike, seed, start + nth), draft: first.draft };
    if (nth < 50) yield repeated;
    yield { ...repeated, draft: { ...first.draft, seed: nth } };
  }
}

function firstFailure(name: string, wanted?: string) {
  const system = findSystem(`kvpaxos:${name}`);
  if (system === undefined) throw new Error(`Unknown mutant ${name}`);
  const [seed, start, from] = STARTING_POINTS[name] ?? [1, 0];
  for (const generatedCase of casesFrom(generatorFor(system, PORTFOLIO_SET), seed, start, from)) {
    const scenario = generatedCase.interpret(generatedCase.draft);
    const { signature } = checkRun(simulate(scenario, system.code, { hash: false }));
    if (signature !== null && signature === (wanted ?? signature))
      return { system, generatedCase, scenario, signature };
  }
  throw new Error(`${name} passed ${MAX_CASES} generated cases`);
}

test.each(MUTANTS.map(({ name }) => name))('a generated case catches the mutant %s', (name) => {
  const { scenario } = firstFailure(name);
  // The correct store passes the same case, so the mutant caused the failure.
  expect(checkRun(simulate(scenario, CORRECT_STORE.code, { hash: false })).verdict).toBe(
    'linearizable',
  );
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
    const { system, generatedCase, scenario: original, signature } = firstFailure(name, wanted);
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
