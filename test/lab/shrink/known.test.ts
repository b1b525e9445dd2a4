// Known scenarios are those saved from earlier failures. The shrinker can replace a failing case
// with a smaller known scenario that has the same failure signature.

import { describe, expect, test } from 'vitest';
import { FAULT_KINDS } from '../../../src/kvpaxos/testing/faults.ts';
import { simulate } from '../../../src/kvpaxos/testing/sim/simulate.ts';
import type { GeneratedCase } from '../../../src/lab/generate/generate.ts';
import { DEFAULT_LIMITS, generateCase } from '../../../src/lab/generate/generate.ts';
import { newGenerator } from '../../kvpaxos/plain-cases.ts';
import { checkRun } from '../../../src/lab/run/check-run.ts';
import type { Scenario } from '../../../src/lab/scenario/scenario.ts';
import { selectSupportedScenarios } from '../../../src/lab/shrink/alternatives.ts';
import { partsOf } from '../../../src/lab/shrink/parts.ts';
import type { ShrinkResult } from '../../../src/lab/shrink/shrink.ts';
import { shrink } from '../../kvpaxos/store-shrinker.ts';
import { mutantScenarios } from '../../saved-scenarios.ts';
import type { KvpaxosSystem } from '../../../src/kvpaxos/testing/system.ts';
import { findSystem } from '../../../src/kvpaxos/testing/registry.ts';

function mutant(name: string): KvpaxosSystem {
  const system = findSystem(`kvpaxos:${name}`);
  if (system === undefined) throw new Error(`no system for the mutant ${name}`);
  return system;
}

const MUTANT_SYSTEM = mutant('volatile-acceptance');

interface FailingCase {
  readonly scenario: Scenario;
  readonly generatedCase: GeneratedCase;
  readonly signature: string;
}

/** Returns the first failing case of a campaign with this seed. */
function firstFailure(seed: number): FailingCase {
  const generator = newGenerator({ ...DEFAULT_LIMITS, replicas: 3, faults: FAULT_KINDS });
  for (let index = 0; ; index++) {
    const generatedCase = generateCase(generator, seed, index);
    const scenario = generatedCase.interpret(generatedCase.draft);
    const { signature } = checkRun(simulate(scenario, MUTANT_SYSTEM.code, { hash: false }));
    if (signature !== null) return { scenario, generatedCase, signature };
  }
}

function shrinkWithKnown(original: FailingCase, known: readonly Scenario[]): Promise<ShrinkResult> {
  const { code, faults } = MUTANT_SYSTEM;
  return shrink({
    ...original,
    faults,
    known,
    execute: (scenario, options) => Promise.resolve(simulate(scenario, code, options)),
  });
}

describe('known scenarios', () => {
  test('selectSupportedScenarios sorts by size, strips metadata and omits unsupported faults', () => {
    const known = selectSupportedScenarios(mutantScenarios(), ['crash', 'partition']);
    const sizes = known.map((scenario) => partsOf(scenario).length);
    expect(sizes).toEqual([...sizes].sort((left, right) => left - right));
    expect(known.length).toBeGreaterThan(5);
    for (const scenario of known) {
      expect(
        scenario.faults.filter(({ kind }) => kind !== 'crash' && kind !== 'partition'),
      ).toEqual([]);
      expect(Object.keys(scenario)).not.toEqual(expect.arrayContaining(['expected']));
      expect(Object.keys(scenario)).not.toEqual(expect.arrayContaining(['name']));
    }
  });

  test(
    'shrinks different cases with the same failure signature to the same saved scenario',
    { tags: 'slow' },
    async () => {
      const originals = [firstFailure(1), firstFailure(2), firstFailure(3)];
      const results = await Promise.all(
        originals.map((original) => shrinkWithKnown(original, mutantScenarios())),
      );
      expect(originals.map(({ signature }) => signature)).toEqual(
        originals.map(() => 'invariant:chosen-once'),
      );
      const texts = results.map(({ scenario }) => JSON.stringify(scenario));
      expect(new Set(originals.map(({ scenario }) => JSON.stringify(scenario))).size).toBe(3);
      expect(new Set(texts).size).toBe(1);
    },
  );

  test(
    'skips a saved scenario that gives a replica the wrong data directory if the failing case has no such fault',
    { tags: 'slow' },
    async () => {
      const original = firstFailure(1);
      const wrongFolderScenarios = mutantScenarios().filter(({ name }) => name === 'any-folder');
      const signatures = wrongFolderScenarios.map(
        (scenario) => checkRun(simulate(scenario, MUTANT_SYSTEM.code)).signature,
      );
      expect(signatures).toEqual([original.signature]);
      const [withKnown, withoutKnown] = [
        await shrinkWithKnown(original, wrongFolderScenarios),
        await shrinkWithKnown(original, []),
      ];
      expect([withKnown.scenario, withKnown.runs]).toEqual([
        withoutKnown.scenario,
        withoutKnown.runs,
      ]);
    },
  );

  test(
    'does not return a saved scenario that is larger than the ordinary shrink result',
    { tags: 'slow' },
    async () => {
      const original = firstFailure(1);
      const { scenario: baseline } = await shrinkWithKnown(original, []);
      const { scenario } = await shrinkWithKnown(original, [original.scenario]);
      expect(partsOf(scenario).length).toBeLessThanOrEqual(partsOf(baseline).length);
      expect(partsOf(scenario).length).toBeLessThan(partsOf(original.scenario).length);
    },
  );
});
