// Tests the turns of faults that leave their node running.

import { kvModel } from 'linlab/porcupine';
import { describe, expect, it } from 'vitest';
import {
  defineSystem,
  fc,
  fresh,
  parseScenario,
  Refused,
  runCampaign,
} from '../../../src/index.ts';
import type { Fault } from '../../../src/lab/faults/fault.ts';
import { stageOf } from '../../../src/lab/generate/stage.ts';
import { sample } from '../../../src/lab/generate/draw.ts';
import { tolerancesOf, withTurns } from '../../../src/lab/generate/turns.ts';
import type { fragile } from '../server/fragile.ts';
import { around, runOn } from '../server/fragile.ts';
import { recovering } from './recovering.ts';

const entry = new URL('fixtures/leased.mjs', import.meta.url);
const key = fc.constant('x');

const leased = (mode: string, options: object = {}) =>
  defineSystem({
    name: 'leased',
    model: kvModel,
    operations: { get: { key }, put: { key, value: fresh() } },
    nodes: 3,
    toleratedFailures: 1,
    progressWithinMs: 5000,
    faults: ['io-error'],
    roles: { store: { faults: [], node: { entry, args: ({ port }) => ['store', 0, port] } } },
    node: {
      entry,
      args: ({ id, port, dir, roles }) => [mode, id, port, dir, roles['store']?.[0]?.url ?? ''],
    },
    async perform({ url, signal }, operation) {
      const path = operation.kind === 'put' ? `x/${operation.value}` : 'x';
      const response = await fetch(`${url}/${path}`, { signal });
      if (response.status === 421) throw new Refused('not the holder');
      if (!response.ok) throw new Error(`HTTP ${response.status}`);
      return response.json();
    },
    ...options,
  }) as unknown as ReturnType<typeof fragile>;

const lasting = (fields: object) => ({ target: 0, atMs: 0, forMs: 0, turn: 1, ...fields }) as Fault;
const IO_ERROR = lasting({ kind: 'io-error', call: 'write' });

describe('a failing disk', () => {
  it.for([IO_ERROR, lasting({ kind: 'io-error', call: 'fsync' }), lasting({ kind: 'disk-full' })])(
    'is a finding if its node keeps leading: %o',
    async (fault) => {
      expect((await runOn('sim', leased('keeps'), around([fault]))).judgement).toMatchObject({
        anomaly: 'liveness',
        explanation: expect.stringContaining(`during a lasting ${fault.kind} fault on n0`),
      });
    },
  );

  it('passes if its node yields once a write has reached it', async () => {
    const { outcome, judgement } = await runOn('sim', leased('yields'), around([IO_ERROR]));
    expect(judgement.verdict).toBe('linearizable');
    // The node fails every request for 3 s, so a client that asked it early would wait that long.
    const { fromMs = 0, toMs } = outcome.faultPeriods[0] ?? {};
    expect((toMs ?? Infinity) - fromMs).toBeLessThan(2000);
  });

  it.for([
    ['keeps', ['liveness']],
    ['yields', []],
  ] as const)(
    'lasts in the first cases of a campaign on "%s"',
    { tags: 'search' },
    async ([mode, expected]) => {
      const system = { ...leased(mode), hosts: ['sim'] } as never;
      const { findings, verdicts } = await runCampaign({
        system,
        seed: 3,
        casesMax: 6,
        shrink: false,
      });
      expect([findings.map(({ anomaly }) => anomaly), verdicts.unknown]).toEqual([expected, 0]);
    },
  );
});

describe('a custom fault with `turn`', () => {
  const apply = ({ stop }: { stop: () => unknown }) => stop();
  const scenario = around([lasting({ kind: 'custom', name: 'halt' })]);

  it('needs `isTolerated`', async () => {
    const system = leased('keeps', { customFaults: { halt: { apply } } });
    await expect(runOn('sim', system, scenario)).rejects.toThrow('Add `isTolerated: true`');
    expect(system.toleratedFaults).toEqual([]);
  });

  it('lasts until the other nodes have served', async () => {
    const system = leased('keeps', { customFaults: { halt: { apply, isTolerated: true } } });
    const { outcome, judgement } = await runOn('sim', system, scenario);
    expect(judgement.verdict).toBe('linearizable');
    expect(outcome.responders?.at(-1)).not.toBe(0);
    expect(system.toleratedFaults).toEqual(['custom:halt']);
  });
});

it.for([
  [true, true, 2],
  [true, false, 1],
  [false, true, 1],
] as const)(
  'custom faults with `mayOverlap` %s and %s give %i periods',
  async ([one, other, count]) => {
    const apply = () => null;
    const customFaults = { one: { apply, mayOverlap: one }, other: { apply, mayOverlap: other } };
    const faults = ['one', 'other'].map((name, nth): Fault => ({
      kind: 'custom',
      name,
      target: 0,
      atMs: 100 + nth,
      forMs: 50,
    }));
    const { outcome } = await runOn('sim', leased('keeps', { customFaults }), around(faults));
    expect(outcome.faultPeriods).toHaveLength(count);
  },
);

it.for([
  ['only sends a request', () => null, 'violation'],
  ['has stopped another node', ({ stop }: { stop: () => unknown }) => stop(), 'linearizable'],
] as const)(
  'a stall in the first turn after an action that %s gets the right verdict',
  async ([, apply, verdict]) => {
    const action: Fault = { kind: 'custom', name: 'act', target: 1, atMs: 10, forMs: 10 };
    const system = recovering('plain', {
      toleratedFailures: 1,
      progressWithinMs: 2000,
      customFaults: { act: { apply } },
    });
    const scenario = around([action, lasting({ kind: 'crash', atMs: 100, turn: 0 })]);
    expect((await runOn('sim', system, scenario)).judgement.verdict).toBe(verdict);
  },
);

it.for([
  '{ kind: io-error, call: write, target: 0',
  '{ kind: slow-reader, target: 0',
  '{ kind: restart, target: 0',
  '{ kind: drop, perMille: 1000, only: { target: 0, direction: in }',
])('a scenario file accepts `turn` in %s }', (start) => {
  const text = `format: linlab/system-scenario@1\nreplicas: 3\nclients: [{ operations: [] }]\nfaults: [${start}, atMs: 0, forMs: 0, turn: 1 }]`;
  expect(parseScenario(text, 'turn.yaml').faults[0]).toHaveProperty('turn', 1);
});

it('a fault with `turn` needs one target', async () => {
  const drop = { kind: 'drop', perMille: 1000, atMs: 0, forMs: 0, turn: 1 } as const;
  await expect(runOn('sim', leased('keeps'), around([drop]))).rejects.toThrow('needs `only`');
});

it.for([
  [['disk-full'], ['disk-full']],
  [['restart'], ['restart']],
  [['drop'], ['drop']],
  [['drop', 'partition'], ['partition']],
  [['custom:halt', 'custom:compact'], ['custom']],
  [['delay', 'slow-reader', 'client-link', 'custom:compact'], []],
])('with the faults %o, generated turns use %o', ([faults, expected]) => {
  const stage = stageOf({} as never, 3, faults as never);
  const tolerances = tolerancesOf(stage, [1, 1, 1], ['custom:halt' as never]);
  const used = Array.from({ length: 20 }, (_, seed) =>
    sample(withTurns(stage, tolerances, around([])), seed),
  ).flatMap((scenario) => scenario.faults);
  expect([...new Set(used.map(({ kind }) => kind))]).toEqual(expected);
  expect(used.some((fault) => 'name' in fault && fault.name !== 'halt')).toBe(false);
});
