// A draft is the raw fast-check value from which a scenario is built. Any sequence of mutations to
// a draft must produce another valid draft.

// @module-tag sampled

import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { FAULT_KINDS } from '../../../src/kvpaxos/testing/faults.ts';
import { hashNumber, mix, newHash } from '../../../src/base/hash.ts';
import type { Draft } from '../../../src/lab/generate/draft.ts';
import {
  DEFAULT_LIMITS,
  generateDraft,
  generateCase,
  scenarioFrom,
} from '../../../src/lab/generate/generate.ts';
import { newGenerator } from '../../kvpaxos/plain-cases.ts';
import type { Strategy } from '../../../src/lab/generate/strategies.ts';
import { STRATEGIES } from '../../../src/lab/generate/strategies.ts';
import type { KeyedRandom } from '../../../src/lab/generate/mutate.ts';
import { mutateDraft } from '../../../src/lab/generate/mutate.ts';
import { formatScenario, parseScenario } from '../../../src/builtin/formats.ts';
import type { Scenario } from '../../../src/lab/scenario/scenario.ts';

const FAULTS = FAULT_KINDS.filter((kind) => kind !== 'pause');
const generator = newGenerator({ ...DEFAULT_LIMITS, replicas: 3, faults: FAULTS });

const seededRandom =
  (seed: number): KeyedRandom =>
  (below, ...address) => {
    const hash = newHash();
    for (const part of [seed, ...address]) mix(hash, part);
    return hashNumber(hash) % below;
  };

const mutate = (parent: Draft, donor: Draft, seed: number): Draft =>
  mutateDraft(parent, donor, seededRandom(seed), generator.settings);

/** Generates a draft that was mutated repeatedly, borrowing faults from other drafts. */
const mutatedDraft = fc
  .array(fc.nat(), { minLength: 1, maxLength: 12 })
  .map((seeds) =>
    seeds.reduce(
      (draft, seed) => mutate(draft, generateDraft(generator, 2, seed % 64), seed),
      generateDraft(generator, 1, (seeds[0] ?? 0) % 64),
    ),
  );

function scenarioOf(draft: Draft, strategy: Strategy): Scenario {
  const plan = { arm: 'novelty', strategy, draft, parent: 0 } as const;
  return scenarioFrom(generateCase(generator, 1, 9, plan), { seed: 1, case: 9 });
}

describe('mutateDraft', () => {
  test(
    'returns a draft that is within the generator limits and that fast-check can shrink',
    { tags: 'slow' },
    () => {
      fc.assert(
        fc.property(mutatedDraft, (draft) => {
          expect(generator.arbitrary.canShrinkWithoutContext(draft)).toBe(true);
          expect(
            generator.arbitrary
              .shrink(draft, undefined)
              .has((candidate) => candidate !== undefined),
          ).toEqual([true, expect.anything()]);
        }),
      );
    },
  );

  test('produces a serializable scenario with only supported faults', { tags: 'slow' }, () => {
    fc.assert(
      fc.property(mutatedDraft, fc.constantFrom(...STRATEGIES), (draft, strategy) => {
        const scenario = scenarioOf(draft, strategy);
        expect(parseScenario(formatScenario(scenario), 'x.json')).toStrictEqual(scenario);
        for (const { kind } of scenario.faults) expect(FAULTS).toContain(kind);
      }),
      { numRuns: 300 },
    );
  });

  test('is deterministic for a seed and changes only a small part of its input', () => {
    const parent = generateDraft(generator, 1, 3);
    const donor = generateDraft(generator, 1, 4);
    let unchangedCount = 0;
    for (let seed = 0; seed < 200; seed++) {
      const draft = mutate(parent, donor, seed);
      expect(mutate(parent, donor, seed)).toStrictEqual(draft);
      expect(draft.operations.length).toBe(parent.operations.length);
      expect(draft.faults.length).toBeLessThanOrEqual(DEFAULT_LIMITS.faultsMax);
      const keptCount = draft.operations.filter((operation) =>
        parent.operations.includes(operation),
      ).length;
      expect(keptCount).toBeGreaterThanOrEqual(parent.operations.length - 4);
      if (JSON.stringify(draft) === JSON.stringify(parent)) unchangedCount++;
    }
    expect(unchangedCount).toBeLessThan(40);
  });

  test('accepts a draft without faults or operations', () => {
    const { knobs, seed } = generateDraft(generator, 1, 3);
    const emptyDraft: Draft = { operations: [], faults: [], knobs, seed };
    for (let mutationSeed = 0; mutationSeed < 100; mutationSeed++) {
      const draft = mutate(emptyDraft, emptyDraft, mutationSeed);
      expect(draft.operations).toEqual([]);
      expect(scenarioOf(draft, 'scenes').clients).toEqual([]);
    }
  });
});
