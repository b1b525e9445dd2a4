// Replays every saved scenario in the simulator. A mutant's scenario must fail on that mutant as its file
// expects, and every scenario must pass on the correct store.

import { readdirSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { simulate } from '../src/kvpaxos/testing/sim/simulate.ts';
import { checkRun } from '../src/lab/run/check-run.ts';
import { sizeOf } from '../src/lab/shrink/parts.ts';
import { PROTOCOL_VERSION } from '../src/kvpaxos/protocol/version.ts';
import { MUTANTS } from '../src/kvpaxos/testing/mutants/mutants.ts';
import { CORRECT_STORE, findSystem } from '../src/kvpaxos/testing/registry.ts';
import { expectSameOverZeromq, SCENARIOS_DIRECTORY, scenariosIn } from './saved-scenarios.ts';

const mutants = scenariosIn('mutants');
const passingScenarios = [...scenariosIn('crafted'), ...scenariosIn('found')];

test('every mutant has a saved scenario', () => {
  const names = mutants.map(([, { expected }]) => expected?.system.replace('kvpaxos:', ''));
  expect(new Set(names)).toEqual(new Set(MUTANTS.map(({ name }) => name)));
});

test('the directories of scenarios/ contain only scenario and status files', () => {
  const subdirectories = readdirSync(SCENARIOS_DIRECTORY).filter((name) => name !== 'README.md');
  for (const subdirectory of subdirectories) {
    for (const name of readdirSync(new URL(subdirectory, SCENARIOS_DIRECTORY))) {
      expect(name).toMatch(/\.(json|ya?ml)$|^status\.jsonl$/);
    }
  }
});

describe.each(mutants)('%s', (_, scenario) => {
  const { expected } = scenario;
  if (expected === undefined) throw new Error('A mutant scenario must have an "expected" field');
  const system = findSystem(expected.system);
  if (system === undefined) throw new Error(`Unknown system "${expected.system}"`);
  const { protocolVersion, verdict, signature, traceHash } = expected;

  test('fails on its mutant with the saved verdict, signature and trace hash', () => {
    expect(protocolVersion).toBe(PROTOCOL_VERSION);
    const outcome = simulate(scenario, system.code);
    expect(checkRun(outcome)).toMatchObject({ verdict, signature });
    expect(outcome.traceHash).toBe(traceHash);
  });

  test('expects a failure signature that its mutant declares', () => {
    expect(system.shows).toContain(expected.signature);
  });

  test('stays within the size limits for a shrunk scenario', () => {
    const { operations, faults } = sizeOf(scenario);
    // Snapshot mutants need more operations, because the first snapshot is taken after 24 slots.
    const maxSize = /snapshot/.test(expected.system) ? 20 : 8;
    expect(operations + faults).toBeLessThanOrEqual(maxSize);
    expect(scenario.overrides.length).toBeLessThanOrEqual(7);
  });
});

test.each([...mutants, ...passingScenarios])('the correct store passes %s', (_, scenario) => {
  expect(checkRun(simulate(scenario, CORRECT_STORE.code)).verdict).toBe('linearizable');
});

test(
  'a saved failure has the same trace over ZeroMQ as in the simulator',
  { tags: 'slow' },
  async () => {
    const scenario = new Map(mutants).get('mutants/local-reads.json');
    if (scenario === undefined) throw new Error('The scenario local-reads.json is missing');
    await expectSameOverZeromq('kvpaxos:local-reads', [scenario]);
  },
);
