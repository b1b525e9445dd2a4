// @module-tag sampled

import { readFileSync } from 'node:fs';
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { simulate } from '../../../src/kvpaxos/testing/sim/simulate.ts';
import { DEFAULT_LIMITS, generateScenario } from '../../../src/lab/generate/generate.ts';
import { newGenerator } from '../../kvpaxos/plain-cases.ts';
import { checkRun } from '../../../src/lab/run/check-run.ts';
import type { Scenario } from '../../../src/lab/scenario/scenario.ts';
import { minimize } from 'linlab/porcupine/internal';
import { runs } from '../../support/runs.ts';
import { partsOf, withParts } from '../../../src/lab/shrink/parts.ts';
import { SHRINK_RUNS_MAX } from '../../../src/lab/shrink/shrink.ts';
import { shrink } from '../../kvpaxos/store-shrinker.ts';
import type { Execute } from '../../../src/lab/shrink/state.ts';
import type { KvpaxosSystem } from '../../../src/kvpaxos/testing/system.ts';
import { CORRECT_STORE, SYSTEMS } from '../../../src/kvpaxos/testing/registry.ts';
import { parseScenario } from '../../../src/builtin/formats.ts';
import { SCENARIOS_DIRECTORY } from '../../saved-scenarios.ts';

const mutants = SYSTEMS.filter(({ expected }) => expected === 'violation');

/**
 * One mutant each for quorums, disks, acceptor generations, reads, sessions and clients. Shrinking
 * all mutants would be too slow, and a short test run uses only the first two.
 */
const SAMPLED_MUTANT_NAMES = [
  'minority-quorum',
  'volatile-acceptance',
  'amnesiac-voter',
  'local-reads',
  'no-dedup',
  'silence-is-failed',
].slice(0, runs(20));

function executeOn(system: KvpaxosSystem): Execute {
  return (scenario, options) => Promise.resolve(simulate(scenario, system.code, options));
}

/** Returns the first failing case of a campaign with this seed. */
function firstFailure(system: KvpaxosSystem, seed: number): [Scenario, string] {
  const generator = newGenerator({ ...DEFAULT_LIMITS, replicas: 3, faults: system.faults });
  for (let index = 0; index < 3000; index++) {
    const scenario = generateScenario(generator, seed, index);
    const { signature } = checkRun(simulate(scenario, system.code));
    if (signature !== null) return [scenario, signature];
  }
  throw new Error(`no failure of ${system.name} in 3000 cases`);
}

describe('minimize', () => {
  test('returns exactly the required items for a monotone predicate', async () => {
    const requiredItems = fc.uniqueArray(fc.nat(40), { maxLength: 6 });
    await fc.assert(
      fc.asyncProperty(requiredItems, async (needed) => {
        const items = Array.from({ length: 41 }, (_, item) => item);
        const kept = await minimize(items, (candidate) =>
          Promise.resolve(needed.every((item) => candidate.includes(item))),
        );
        expect([...kept].sort((a, b) => a - b)).toEqual([...needed].sort((a, b) => a - b));
      }),
      { numRuns: 200 },
    );
  });

  test('leaves no single removable item for a non-monotone predicate', async () => {
    const items = fc.array(fc.nat(9), { minLength: 1, maxLength: 24, size: 'max' });
    await fc.assert(
      fc.asyncProperty(items, async (input) => {
        const hasOddSum = (kept: readonly number[]): boolean =>
          kept.reduce((sum, item) => sum + item, 0) % 2 === 1;
        fc.pre(hasOddSum(input));
        const kept = await minimize(input, (candidate) => Promise.resolve(hasOddSum(candidate)));
        expect(hasOddSum(kept)).toBe(true);
        for (let removedIndex = 0; removedIndex < kept.length; removedIndex++) {
          expect(hasOddSum(kept.filter((_, index) => index !== removedIndex))).toBe(false);
        }
      }),
      { numRuns: 200 },
    );
  });
});

const sampledMutants = mutants.filter(({ name }) =>
  SAMPLED_MUTANT_NAMES.includes(name.replace('kvpaxos:', '')),
);

describe.each(sampledMutants.map((system) => [system.name, system] as const))(
  'shrinking %s',
  { tags: 'slow' },
  (_, system) => {
    test('returns a minimal scenario with the same signature that passes on unmodified kvpaxos', async () => {
      const [scenario, signature] = firstFailure(system, 5);
      const shrunk = await shrink({ scenario, signature, execute: executeOn(system) });
      const { scenario: small, slipped } = shrunk;
      expect(shrunk.runs).toBeLessThanOrEqual(SHRINK_RUNS_MAX);
      expect(shrunk.finished).toBe(true);
      expect(checkRun(simulate(small, system.code)).signature).toBe(signature);
      expect(checkRun(simulate(small, CORRECT_STORE.code)).verdict).toBe('linearizable');
      expect(slipped.has(signature)).toBe(false);
      const parts = partsOf(small);
      for (let removedIndex = 0; removedIndex < parts.length; removedIndex++) {
        const reduced = withParts(
          small,
          parts.filter((_part, index) => index !== removedIndex),
        );
        expect(checkRun(simulate(reduced, system.code)).signature).not.toBe(signature);
      }
    });
  },
);

describe('shrinking', () => {
  const system = mutants.find(({ name }) => name === 'kvpaxos:no-dedup');
  if (system === undefined) throw new Error('the mutant no-dedup does not exist');

  test(
    'returns the same scenario and run count for the same request',
    { tags: 'slow' },
    async () => {
      const [scenario, signature] = firstFailure(system, 2);
      const request = { scenario, signature, execute: executeOn(system), runsMax: runs(1000) };
      const [first, second] = [await shrink(request), await shrink(request)];
      expect(second.scenario).toStrictEqual(first.scenario);
      expect(second.runs).toBe(first.runs);
    },
  );

  test(
    'replaces a wait for an event that never occurs with a delay',
    { tags: 'slow' },
    async () => {
      const file = new URL('mutants/reads-wait-for-ever.json', SCENARIOS_DIRECTORY);
      const saved = parseScenario(readFileSync(file, 'utf8'), 'saved.json');
      const mutant = mutants.find(({ name }) => name === saved.expected?.system) as KvpaxosSystem;
      const after = { event: 'answers', nth: 1 } as const;
      const clients = saved.clients.map(({ operations, ...plan }) => ({
        ...plan,
        operations: operations.map((planned) => ({ ...planned, after, afterMs: 0 })),
      }));
      const circular = { ...saved, clients };
      expect(simulate(circular, mutant.code).expiredWaits).toHaveLength(2);
      const signature = saved.expected?.signature ?? '';
      const { scenario } = await shrink({
        scenario: circular,
        signature,
        execute: executeOn(mutant),
      });
      const outcome = simulate(scenario, mutant.code);
      expect([checkRun(outcome).signature, outcome.expiredWaits]).toEqual([signature, undefined]);
    },
  );

  test('stops at runsMax and reports that shrinking is unfinished', async () => {
    const file = new URL('mutants/no-dedup.json', SCENARIOS_DIRECTORY);
    const scenario = parseScenario(readFileSync(file, 'utf8'), 'no-dedup.json');
    const signature = scenario.expected?.signature ?? 'none';
    let runCount = 0;
    const execute: Execute = (candidate) => {
      runCount++;
      return Promise.resolve(simulate(candidate, system.code));
    };
    const { finished } = await shrink({ scenario, signature, execute, runsMax: 4 });
    expect(runCount).toBeLessThanOrEqual(4);
    expect(finished).toBe(false);
  });

  test('preserves the failure signature and records other failures that it encounters', async () => {
    // Fails with one signature if the scenario has an append, and otherwise with another if it has
    // a put.
    const execute: Execute = (candidate) => {
      const kinds = new Set(
        candidate.clients.flatMap(({ operations }) =>
          operations.map((step) => step.operation.kind),
        ),
      );
      const outcome = simulate({ ...candidate, clients: [] }, CORRECT_STORE.code);
      const failureWith = (detail: string) =>
        ({
          kind: 'invariant',
          id: detail as 'chosen-once',
          replica: 0,
          atMs: 0,
          step: 0,
          detail,
        }) as const;
      if (kinds.has('append'))
        return Promise.resolve({ ...outcome, failures: [failureWith('first')] });
      if (kinds.has('put'))
        return Promise.resolve({ ...outcome, failures: [failureWith('second')] });
      return Promise.resolve(outcome);
    };
    const operations = (['put', 'append', 'put'] as const).map((kind, nth) => ({
      afterMs: 0,
      operation: { kind, key: 'x', value: String(nth) },
    }));
    const scenario: Scenario = {
      format: 'linlab/scenario@1',
      replicas: 3,
      clients: [{ operations }],
      faults: [],
      noise: null,
      seed: 0,
      overrides: [],
      progressWithinMs: null,
    };
    const shrunk = await shrink({ scenario, signature: 'invariant:first', execute });
    expect(partsOf(shrunk.scenario)).toMatchObject([
      { planned: { operation: { kind: 'append' } } },
    ]);
    expect([...shrunk.slipped.keys()]).toEqual(['invariant:second']);
  });
});
