// Every mutant has a correct variant, which changes the same rule in a safe way and serves as a
// negative control. A variant must behave differently from unmodified kvpaxos in some scenario. It
// must also pass that scenario, the scenario that its mutant fails, and generated cases.

// @module-tag sampled

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { runs } from '../support/runs.ts';
import type { ProtocolRules } from '../../src/kvpaxos/testing/protocol-rules.ts';
import { CORRECT_CODE } from '../../src/kvpaxos/testing/protocol-rules.ts';
import { withRuleComparison } from '../../src/kvpaxos/testing/sim/compare-rules.ts';
import { simulate } from '../../src/kvpaxos/testing/sim/simulate.ts';
import { DEFAULT_LIMITS, generateScenario } from '../../src/lab/generate/generate.ts';
import { newGenerator } from './plain-cases.ts';
import { checkRun } from '../../src/lab/run/check-run.ts';
import { parseScenario } from '../../src/builtin/formats.ts';
import type { Scenario } from '../../src/lab/scenario/scenario.ts';
import { MUTANTS } from '../../src/kvpaxos/testing/mutants/mutants.ts';
import { CORRECT_VARIANTS } from '../../src/kvpaxos/testing/mutants/correct-variants.ts';
import type { CorrectVariant } from '../../src/kvpaxos/testing/mutants/variants/correct-variant.ts';
import { SYSTEMS, findSystem } from '../../src/kvpaxos/testing/registry.ts';

/** Variants whose rules return the same results as the original rules for every reachable input. */
const EQUIVALENT_VARIANTS = new Set([
  'acceptance-by-round',
  'decided-since',
  'first-of-sorted',
  'accept-in-the-same-round',
  'second-promise-a-round',
  'any-later-configuration',
  'look-beyond-gaps',
  'lost-unless-blocked',
  'nearest-result',
  'snapshot-copies-sessions',
  'goes-on-after-last',
  'commit-compares-backwards',
  'folder-by-name',
  'lock-asks-twice',
]);

const CASE_COUNT = runs(80);
const SEED = 21;

/** These scenarios are generated once and shared by all variants. */
const generatedScenarios: readonly Scenario[] = Array.from({ length: CASE_COUNT }, (_, index) => {
  const { faults } = SYSTEMS[0] ?? { faults: [] };
  const replicas = index % 4 === 3 ? 5 : 3;
  return generateScenario(newGenerator({ ...DEFAULT_LIMITS, replicas, faults }), SEED, index);
});

const scenarioFile = (directory: string, name: string): URL =>
  new URL(`../../scenarios/${directory}/${name}.json`, import.meta.url);

function scenarioOfMutant(name: string): Scenario {
  return parseScenario(readFileSync(scenarioFile('mutants', name), 'utf8'), name);
}

/**
 * Returns a scenario in which the variant differs from unmodified kvpaxos. Defaults to its mutant's
 * scenario.
 */
function divergingScenario({ name, twinOf }: CorrectVariant): Scenario {
  const file = scenarioFile('twins', name);
  return existsSync(file)
    ? parseScenario(readFileSync(file, 'utf8'), name)
    : scenarioOfMutant(twinOf);
}

/**
 * Runs a scenario, and returns the verdict and the rules whose results differed from the original
 * rules.
 */
function runAndCompareRules(
  scenario: Scenario,
  code: ProtocolRules,
): { rules: Set<string>; verdict: string } {
  const rules = new Set<string>();
  const instrumentedCode = withRuleComparison(code, CORRECT_CODE, ({ rule }) => rules.add(rule));
  return {
    verdict: checkRun(simulate(scenario, instrumentedCode, { hash: false })).verdict,
    rules,
  };
}

describe('mutants', () => {
  it('every mutant has a correct variant', () => {
    const mutantsWithVariant = new Set(CORRECT_VARIANTS.map(({ twinOf }) => twinOf));
    expect([...mutantsWithVariant].sort()).toEqual(MUTANTS.map(({ name }) => name).sort());
  });
});

describe('built-in systems', () => {
  it('system names are unique', () => {
    const names = SYSTEMS.map(({ name }) => name);
    expect(new Set(names).size).toBe(names.length);
  });
});

describe('scenario files of correct variants', () => {
  it('every scenario file is named after an existing variant', () => {
    const names = readdirSync(new URL('../../scenarios/twins/', import.meta.url));
    const known = CORRECT_VARIANTS.map(({ name }) => `${name}.json`);
    expect(names.filter((name) => !known.includes(name))).toEqual([]);
  });
});

describe.each(CORRECT_VARIANTS)('correct variant $name', (variant) => {
  const { name, twinOf } = variant;
  const mutant = MUTANTS.find((candidate) => candidate.name === twinOf);
  const system = findSystem(`kvpaxos:${name}`);
  if (system === undefined) throw new Error(`Unknown system ${name}`);

  it('overrides the same rule as its mutant with a different implementation', () => {
    expect(system.expected).toBe('linearizable');
    const overriddenRules = (
      definition?: Pick<CorrectVariant, 'rules' | 'sessionRules'>,
    ): object => ({
      ...definition?.rules,
      ...definition?.sessionRules,
    });
    const rules = overriddenRules(variant);
    expect(Object.keys(overriddenRules(mutant)).filter((rule) => rule in rules)).not.toEqual([]);
    expect(rules).not.toEqual(overriddenRules(mutant));
  });

  if (!EQUIVALENT_VARIANTS.has(name))
    it('passes a scenario in which it behaves differently from unmodified kvpaxos', () => {
      const { rules, verdict } = runAndCompareRules(divergingScenario(variant), system.code);
      expect([...rules]).not.toEqual([]);
      expect(verdict).toBe('linearizable');
    });

  it('passes the scenario that its mutant fails', () => {
    const scenario = scenarioOfMutant(twinOf);
    expect(checkRun(simulate(scenario, system.code)).verdict).toBe('linearizable');
  });

  it('passes generated cases', { tags: 'slow' }, () => {
    const failed = generatedScenarios.flatMap((scenario, index) => {
      const { verdict, explanation } = checkRun(simulate(scenario, system.code, { hash: false }));
      return verdict === 'linearizable' ? [] : [`case ${String(index)}: ${explanation}`];
    });
    expect(failed).toEqual([]);
  });
});
