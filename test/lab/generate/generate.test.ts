import { describe, expect, test } from 'vitest';
import type { Fault } from '../../../src/lab/faults/fault.ts';
import {
  FAULT_KINDS,
  OPERATOR_FAULTS,
  FOLDER_FAULTS,
} from '../../../src/kvpaxos/testing/faults.ts';
import { draftArbitrary } from '../../../src/lab/generate/draft-arbitrary.ts';
import {
  DEFAULT_LIMITS,
  generateDraft,
  generateCase,
  generateScenario,
} from '../../../src/lab/generate/generate.ts';
import { STORE_CASES } from '../../../src/kvpaxos/testing/generate/generator.ts';
import { newGenerator } from '../../kvpaxos/plain-cases.ts';
import { CLUSTER_KNOBS_MAX } from '../../../src/kvpaxos/testing/generate/knobs.ts';
import type { Strategy } from '../../../src/lab/generate/strategies.ts';
import type { GeneratorSettings } from '../../../src/lab/generate/generate.ts';
import type { Scenario } from '../../../src/lab/scenario/scenario.ts';

const strategies: readonly Strategy[] = ['random-walk'];
const settings = { ...DEFAULT_LIMITS, replicas: 5, faults: FAULT_KINDS, strategies };
const generator = newGenerator(settings);
const CASES = 400;
const scenarios = Array.from({ length: CASES }, (_, index) =>
  generateScenario(generator, 1, index),
);

function operationsOf(scenario: Scenario) {
  return scenario.clients.flatMap(({ operations }) => operations.map(({ operation }) => operation));
}

function isRecentDamage(fault: Fault): boolean {
  return fault.kind === 'damage' && fault.recent === true;
}

function fractionWhere(predicate: (scenario: Scenario) => boolean): number {
  return scenarios.filter(predicate).length / CASES;
}

test('generating system-specific cluster settings does not change the other random choices of a case', () => {
  const genericDraft = generateDraft({ settings, arbitrary: draftArbitrary(DEFAULT_LIMITS) }, 1, 7);
  const kvpaxosDraft = generateDraft(
    { settings, arbitrary: newGenerator(settings).arbitrary },
    1,
    7,
  );
  expect(kvpaxosDraft).toStrictEqual(generateDraft(generator, 1, 7));
  expect(Object.keys(kvpaxosDraft.knobs.cluster)).toStrictEqual(Object.keys(CLUSTER_KNOBS_MAX));
  expect(genericDraft).toEqual({ ...kvpaxosDraft, knobs: { ...kvpaxosDraft.knobs, cluster: {} } });
});

describe('the scenario generator', () => {
  test('derives each case only from the seed and the case number', () => {
    expect(generateScenario(newGenerator(settings), 1, 7)).toStrictEqual(scenarios[7]);
    expect(generateScenario(generator, 2, 7)).not.toStrictEqual(scenarios[7]);
    expect(new Set(scenarios.map((scenario) => JSON.stringify(scenario))).size).toBe(CASES);
  });

  test('uses the full configured range of operation and fault counts', () => {
    const lengths = scenarios.map((scenario) => operationsOf(scenario).length);
    expect(Math.min(...lengths)).toBe(DEFAULT_LIMITS.operationsMin);
    expect(Math.max(...lengths)).toBe(DEFAULT_LIMITS.operationsMax);
    // Two kinds of fault do not count toward `faultsMax`, so exclude them: rolling upgrades, and
    // disk damage to recent log entries, which the generator adds to a partition.
    const withoutUpgrades = scenarios.filter(({ cluster }) => cluster?.software === undefined);
    const maxFaultCount = Math.max(
      ...withoutUpgrades.map(
        ({ faults }) => faults.filter((fault) => !isRecentDamage(fault)).length,
      ),
    );
    expect(maxFaultCount).toBe(DEFAULT_LIMITS.faultsMax);
  });

  test('damages undecided log entries only if both damage and partitions are supported', () => {
    expect(fractionWhere(({ faults }) => faults.some(isRecentDamage))).toBeGreaterThan(0.08);
    const restrictedGenerator = newGenerator({ ...settings, faults: ['damage', 'crash'] });
    for (let index = 0; index < 100; index++) {
      expect(generateScenario(restrictedGenerator, 1, index).faults.some(isRecentDamage)).toBe(
        false,
      );
    }
  });

  const special = new Set([...FOLDER_FAULTS, ...OPERATOR_FAULTS]) as ReadonlySet<string>;
  test.each(FAULT_KINDS.filter((kind) => !special.has(kind)))(
    'includes the fault %s in 15% to 85% of cases',
    (kind) => {
      const fraction = fractionWhere(({ faults }) => faults.some((fault) => fault.kind === kind));
      expect(fraction).toBeGreaterThan(0.15);
      expect(fraction).toBeLessThan(0.85);
    },
  );

  test.each(FOLDER_FAULTS)(
    'generates the fault %s only with STORE_CASES or when it is explicitly selected',
    { tags: 'slow' },
    (kind) => {
      const fractionWith = (overrides: Partial<GeneratorSettings>): number => {
        const length = CASES;
        const sampleGenerator = newGenerator({ ...settings, ...overrides });
        const sample = Array.from({ length }, (_, index) =>
          generateScenario(sampleGenerator, 1, index),
        );
        return (
          sample.filter(({ faults }) => faults.some((fault) => fault.kind === kind)).length / length
        );
      };
      expect(fractionWith({})).toBe(0);
      const extended = newGenerator({ ...settings, ...STORE_CASES });
      const hasFault = (_: unknown, index: number): boolean =>
        generateScenario(extended, 1, index).faults.some((fault) => fault.kind === kind);
      expect(Array.from({ length: 2000 }).some(hasFault)).toBe(true);
      expect(fractionWith({ faults: ['crash', 'pause', kind] })).toSatisfy(
        (fraction: number) => fraction > 0.15 && fraction < 0.85,
      );
    },
  );

  test.each(['groups', 'isolate', 'ring', 'bridge', 'one-way'])(
    'generates partitions with the shape %s',
    (shape) => {
      const fraction = fractionWhere(({ faults }) =>
        faults.some((fault) => fault.kind === 'partition' && fault.shape.kind === shape),
      );
      expect(fraction).toBeGreaterThan(0.02);
    },
  );

  test.each(['get', 'put', 'append', 'delete', 'cas'])(
    'includes the operation %s in most cases, but not all',
    (kind) => {
      const fraction = fractionWhere((scenario) =>
        operationsOf(scenario).some((operation) => operation.kind === kind),
      );
      expect(fraction).toBeGreaterThan(0.5);
      expect(fraction).toBeLessThan(1);
    },
  );

  test('writes unique values within a scenario', () => {
    for (const scenario of scenarios) {
      const values = operationsOf(scenario).flatMap((operation) => {
        if (operation.kind === 'put' || operation.kind === 'append') return [operation.value];
        return operation.kind === 'cas' ? [operation.to] : [];
      });
      expect(new Set(values).size).toBe(values.length);
    }
  });

  test('generates both noise-free and lossy networks', () => {
    expect(fractionWhere(({ noise }) => noise === null)).toBeGreaterThan(0.005);
    expect(fractionWhere(({ noise }) => noise !== null && noise.dropPerMille > 0)).toBeGreaterThan(
      0.2,
    );
  });

  test('never generates a fault that the system does not support', () => {
    const restrictedGenerator = newGenerator({ ...settings, faults: ['crash'] });
    for (let index = 0; index < 50; index++) {
      const { faults } = generateScenario(restrictedGenerator, 1, index);
      expect(faults.every(({ kind }) => kind === 'crash')).toBe(true);
    }
  });

  test('builds a scenario from each raw value that fast-check produces while shrinking', () => {
    const generatedCase = generateCase(generator, 1, 3);
    let candidates = 0;
    for (const { value_: smaller } of generator.arbitrary.shrink(generatedCase.draft, undefined)) {
      const scenario = generatedCase.interpret(smaller);
      expect(scenario.replicas).toBe(5);
      if (++candidates === 200) break;
    }
    expect(candidates).toBeGreaterThan(20);
  });
});
