// Tests the root-cause explanation of a mutant's failure: the protocol rule that it violated, and
// the step that caused the failure.

import { readdirSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import {
  explainBrokenRule,
  formatBrokenRule,
} from '../../../../src/kvpaxos/report/explanation/broken-rule.ts';
import { parseScenario } from '../../../../src/builtin/formats.ts';
import type { Scenario } from '../../../../src/lab/scenario/scenario.ts';
import { simulate } from '../../../../src/kvpaxos/testing/sim/simulate.ts';
import { checkRun } from '../../../../src/lab/run/check-run.ts';
import type { KvpaxosSystem } from '../../../../src/kvpaxos/testing/system.ts';
import { findBreach } from '../../../../src/kvpaxos/report/explanation/breach.ts';
import { MUTANTS } from '../../../../src/kvpaxos/testing/mutants/mutants.ts';
import { CORRECT_STORE, findSystem } from '../../../../src/kvpaxos/testing/registry.ts';

const scenarioDirectory = new URL('../../../../scenarios/mutants/', import.meta.url);

function loadScenario(name: string): Scenario {
  const file = `${name}.json`;
  return parseScenario(readFileSync(new URL(file, scenarioDirectory), 'utf8'), file);
}

function getMutantSystem(name: string): NonNullable<ReturnType<typeof findSystem>> {
  const system = findSystem(`kvpaxos:${name}`);
  if (system === undefined) throw new Error(`no system ${name}`);
  return system;
}

function simulateRun({ code }: KvpaxosSystem, scenario: Scenario) {
  const outcome = simulate(scenario, code);
  const { steps, failures } = outcome;
  return { host: 'sim', steps, scenario, failures, judgement: checkRun(outcome) } as const;
}

const explainRootCause = (...args: Parameters<typeof explainBrokenRule>): string[] =>
  formatBrokenRule(explainBrokenRule(...args));

/**
 * The expected root-cause step of mutants whose rules differ from the correct ones at several
 * steps.
 */
const EXPECTED_STEPS: Readonly<Record<string, string>> = {
  'accept-beyond-gap': 'At 420 ms, r2',
  'answer-by-slot': 'At 553 ms, r0',
  'expired-is-failed': 'At 378 ms, a client',
  'gap-unnoticed': 'At 824 ms, r0',
  'lease-unpromised': 'At 779 ms, r2',
  'lone-candidate': 'At 396 ms, r2',
  'old-life-counts': 'At 1048 ms, r1',
  'rounds-start-anew': 'At 1049 ms, r3',
  'truncates-beyond': 'At 444 ms, r0',
  'volatile-acceptance': 'At 755 ms, r1',
  'volatile-promise': 'At 260 ms, r1',
  'waits-beyond-its-reign': 'At 424 ms, r0',
};

/** Correcting a single step does not fix these mutants, because the bug recurs at a later step. */
const RECURRING_MUTANTS = [
  'commit-in-parts',
  'decided-by-number',
  'dedup-lost-at-failover',
  'early-in-vain',
  'eviction-by-chance',
  'execute-without-session',
];

describe('root cause of each mutant', () => {
  const names = MUTANTS.map(({ name }) => name);

  it('every mutant has a stored scenario', () => {
    expect(readdirSync(scenarioDirectory)).toEqual(
      expect.arrayContaining(names.map((name) => `${name}.json`)),
    );
  });

  it.each(MUTANTS)(
    'names the violated rule and the step that caused the failure of the mutant $name',
    ({ name, rules, sessionRules, description, cites }) => {
      const [ruleLine, stepLine = ''] = explainRootCause(
        getMutantSystem(name),
        simulateRun(getMutantSystem(name), loadScenario(name)),
      );
      expect(ruleLine).toBe(`Violated rule: ${description} (${cites}).`);
      const ruleNames = Object.keys({ ...rules, ...sessionRules });
      expect(stepLine).toMatch(
        new RegExp(`^At \\d+ ms, (r\\d|a client) \\(rule (${ruleNames.join('|')})\\): `),
      );
      expect(stepLine).toContain(EXPECTED_STEPS[name] ?? 'At ');
      expect(stepLine).not.toMatch(/undefined|[{}]|\b99\b/);
      const hasSingleCause =
        /If the correct rule is used at this step only, .* (no violation|does not occur)\.$/.test(
          stepLine,
        );
      expect(hasSingleCause).toBe(!RECURRING_MUTANTS.includes(name));
    },
  );
});

describe('limits of the root-cause search', () => {
  const scenario = loadScenario('local-reads');

  it('returns no explanation for unmodified kvpaxos or a correct variant', () => {
    for (const system of [CORRECT_STORE, getMutantSystem('read-by-second-round')]) {
      expect(explainBrokenRule(system, simulateRun(system, scenario))).toBeNull();
    }
  });

  it('omits the step that caused the failure when the run cannot be replayed or exceeds 20,000 steps', () => {
    const mutant = getMutantSystem('local-reads');
    const run = simulateRun(mutant, scenario);
    expect(explainRootCause(mutant, run)).toHaveLength(2);
    expect(explainRootCause(mutant, { ...run, host: 'live' })).toHaveLength(1);
    expect(explainRootCause(mutant, { ...run, steps: 20_001 })).toHaveLength(1);
  });

  it('reports the first step at which the mutant differs from the correct rules when the run exceeds 5,000 steps', () => {
    const mutant = getMutantSystem('lone-candidate');
    const run = simulateRun(mutant, loadScenario('lone-candidate'));
    const [, stepLine = ''] = explainRootCause(mutant, { ...run, steps: 5001 });
    expect(stepLine).toContain('At 0 ms, r0');
    expect(stepLine).not.toContain('If the correct rule is used');
  });

  it('finds no step when the mutated rules always agree with the correct rules', () => {
    const { code } = getMutantSystem('disjoint-quorums');
    expect(findBreach(code, scenario, null)).toBeNull();
  });
});

it.each(['accept-below-promise', 'eviction-by-chance'])(
  'finds the same root cause of %s in a record whose failure messages are worded differently',
  (name) => {
    const system = getMutantSystem(name);
    const run = simulateRun(system, loadScenario(name));
    const failures = run.failures.map((failure) => ({ ...failure, detail: 'an older message' }));
    expect(explainRootCause(system, { ...run, failures })).toEqual(explainRootCause(system, run));
  },
);
