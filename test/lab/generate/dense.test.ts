import fc from 'fast-check';
import { kvModel } from 'linlab/porcupine';
import { describe, expect, test } from 'vitest';
import { DENSE_OPERATIONS } from '../../../src/lab/generate/dense.ts';
import type { GeneratorSettings } from '../../../src/lab/generate/generate.ts';
import {
  DEFAULT_LIMITS,
  generateScenario,
  newGenerator,
} from '../../../src/lab/generate/generate.ts';
import { generatorSettingsFor } from '../../../src/lab/generate/settings.ts';
import { checkRun } from '../../../src/lab/run/check-run.ts';
import type { AnyModel } from '../../../src/lab/run/operations.ts';
import type { ClientPlan, Scenario } from '../../../src/lab/scenario/scenario.ts';
import { countPlannedOperations } from '../../../src/lab/scenario/size.ts';
import { CORRECT_STORE } from '../../../src/kvpaxos/testing/registry.ts';
import { simulate } from '../../../src/kvpaxos/testing/sim/simulate.ts';
import { createOperations, fresh } from '../../../src/systems/operations.ts';

type Settings = Partial<GeneratorSettings>;
const CASES = 120;

function generate(settings: Settings): Scenario[] {
  const generator = newGenerator({
    ...DEFAULT_LIMITS,
    replicas: 3,
    faults: ['crash', 'partition'],
    ...settings,
  });
  return Array.from({ length: CASES }, (_, index) => generateScenario(generator, 1, index));
}

/** Follow-up cases also have many clients, but most of those read. */
const isDense = (scenario: Scenario): boolean =>
  scenario.clients.length > 12 && clientsOf(scenario, 'get').length < scenario.clients.length / 2;
const clientsOf = ({ clients }: Scenario, kind: string): ClientPlan[] =>
  clients.filter(({ operations }) => operations.every(({ operation }) => operation.kind === kind));

const key = fc.constantFrom('x', 'y', 'z');
const operations = createOperations(
  { get: { key }, put: { key, value: fresh() } },
  kvModel as unknown as AnyModel,
);
const store = await generatorSettingsFor(CORRECT_STORE, 'sim', 3);

describe.each<[string, Settings]>([
  ['kvpaxos in the simulator', store],
  ['nine live kvpaxos replicas', await generatorSettingsFor(CORRECT_STORE, 'live', 9)],
  ['an object', { workload: { operations, noise: [] } }],
  ['servers', { workload: { operations, noise: [], runsServers: true } }],
])('dense cases for %s', (_, settings) => {
  test('have one key, a dozen writers and a reader at every replica', { tags: 'slow' }, () => {
    const dense = generate(settings).filter(isDense);
    expect(dense.length).toBeGreaterThan(CASES / 30);
    expect(dense.length).toBeLessThan(CASES / 3);
    expect(dense.some(({ faults }) => faults.length > 0)).toBe(true);
    for (const scenario of dense) {
      const planned = scenario.clients.flatMap((client) => client.operations);
      expect(new Set(planned.map(({ operation }) => operation.key)).size).toBe(1);
      expect(planned.every(({ afterMs }) => Number.isInteger(afterMs) && afterMs >= 0)).toBe(true);
      expect(planned.length).toBeGreaterThanOrEqual(DENSE_OPERATIONS.min);
      expect(planned.length).toBeLessThanOrEqual(DENSE_OPERATIONS.max);
      expect(clientsOf(scenario, 'put')).toHaveLength(12);
      const polled = clientsOf(scenario, 'get').map(({ firstReplica }) => firstReplica);
      expect(new Set(polled).size).toBe(scenario.replicas);
    }
  });

  test('are omitted if the user limits the number of operations', { tags: 'slow' }, () => {
    expect(generate({ ...settings, operationsMin: 2, operationsMax: 10 }).filter(isDense)).toEqual(
      [],
    );
  });
});

test('a dense case has few writers if the order of all writes matters', () => {
  const appends = createOperations(
    { get: { key }, append: { key, value: fresh() } },
    kvModel as unknown as AnyModel,
  );
  const writers = generate({ workload: { operations: appends, noise: [] } })
    .filter((scenario) => countPlannedOperations(scenario) > DEFAULT_LIMITS.operationsMax)
    .map((scenario) => clientsOf(scenario, 'append').length);
  expect(new Set(writers)).toEqual(new Set([3]));
});

test('unmodified kvpaxos passes dense cases', { tags: 'slow' }, () => {
  const verdicts = generate(store)
    .filter(isDense)
    .map((scenario) => checkRun(simulate(scenario, CORRECT_STORE.code, { hash: false })).verdict);
  expect(new Set(verdicts)).toEqual(new Set(['linearizable']));
});
