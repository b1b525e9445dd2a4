import { models } from 'porcupine-ts';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { narrateRun } from '../../../src/builtin/reports.ts';
import type { Scenario } from '../../../src/index.ts';
import { defineSystem, fc } from '../../../src/index.ts';
import { executeOnce } from '../../../src/lab/replay/execute.ts';
import { replayScenario } from '../../../src/lab/replay/replay.ts';
import { scenarioWith } from '../../systems/simulated/systems.ts';

/** The version `broken` acknowledges a write that has failed. The version `local` has no dependency. */
const register = (version: 'broken' | 'fixed' | 'local') =>
  defineSystem({
    name: 'register',
    model: models.register,
    operations: { read: {}, write: { value: fc.nat() } },
    open({ slow }) {
      const state = { value: null as number | null };
      const table = { save: async (value: number) => void (state.value = value) };
      return { state, table: version === 'local' ? table : slow(table, { fails: true }) };
    },
    async perform({ state, table }, operation) {
      if (operation.kind === 'read') return state.value;
      const saved = table.save(operation.value);
      await (version === 'broken' ? saved.catch(() => undefined) : saved);
      return null;
    },
  });

const DISPLACED: Record<string, Partial<Scenario>> = {
  'a fault whose event never comes': {
    faults: [{ kind: 'crash', target: 0, after: { event: 'answers', nth: 9 }, atMs: 0, forMs: 5 }],
  },
  'a fault after the end of the run': {
    faults: [{ kind: 'crash', target: 0, atMs: 9000, forMs: 5 }],
  },
  'a drop of a renamed call': {
    overrides: [
      { kind: 'drop', from: 'c0', to: 'r0', message: 'table.store?', about: 'c0/1', occurrence: 0 },
    ],
  },
};

describe.each(Object.entries(DISPLACED))('a saved failure with %s', (_, fields) => {
  const scenario = scenarioWith([{ kind: 'write', value: 1, afterMs: 50 }, { kind: 'read' }], {
    ...fields,
    provenance: { seed: 1, case: 1 },
  });
  const request = { scenario, host: 'sim', runsMax: 0 } as const;

  it('is inconclusive in an exact replay, whose story skips the fault', async () => {
    const { verdict, record } = await replayScenario({
      ...request,
      system: register('broken'),
      isExact: true,
    });
    expect(verdict).toBe('unknown');
    expect(narrateRun(record).join('\n')).toMatch(/skipped .* did not occur/);
  });

  it.each([
    ['broken', 'violation'],
    ['fixed', 'linearizable'],
    ['local', 'unknown'],
  ] as const)('gives the %s version the verdict %s', async (version, verdict) => {
    expect((await replayScenario({ ...request, system: register(version) })).verdict).toBe(verdict);
  });
});

it('a replay is inconclusive if its time ends among the substitutes', async () => {
  let nowMs = 0;
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => nowMs);
  onTestFinished(() => clock.mockRestore());
  const { verdict, nearby } = await replayScenario({
    system: register('fixed'),
    scenario: scenarioWith([{ kind: 'write', value: 1, afterMs: 50 }, { kind: 'read' }], {
      ...DISPLACED['a fault after the end of the run'],
      provenance: { seed: 1, case: 1 },
    }),
    host: 'sim',
    runsMax: 0,
    endMs: 1,
    onVariation: () => void nowMs++,
  });
  expect([verdict, nearby?.undecided]).toEqual([
    'unknown',
    expect.stringContaining('after 1 variation without a failure, before all substitutes'),
  ]);
});

it('an object receives nested arguments in the order of their generator, with one trace hash', async () => {
  const system = defineSystem({
    name: 'echo',
    model: { name: 'anything', init: () => null, step: () => null },
    operations: {
      echo: { rows: fc.array(fc.record({ z: fc.nat(), a: fc.nat() }, { noNullPrototype: true })) },
    },
    open: () => ({}),
    perform: (_, { rows }) => JSON.stringify(rows),
  });
  const run = (...rows: object[]) =>
    executeOnce(system, 'sim', scenarioWith([{ kind: 'echo', rows }]));
  const [first, second] = [
    await run({ a: 1, z: 2 }, { c: 3, b: 4 }),
    await run({ z: 2, a: 1 }, { b: 4, c: 3 }),
  ];
  expect(first.history[1]?.output).toBe('[{"z":2,"a":1},{"b":4,"c":3}]');
  expect(first.traceHash).toBe(second.traceHash);
});
