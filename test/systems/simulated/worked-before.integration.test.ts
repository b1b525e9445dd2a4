// Tests who is blamed for a request that fails for good without any fault, and how long a replay waits for it.

import { describe, expect, it } from 'vitest';
import { replayScenario } from '../../../src/lab/replay/replay.ts';
import type { Scenario } from '../../../src/lab/scenario/scenario.ts';
import type { TargetNode } from '../../../src/systems/server/definition.ts';
import { around, runOn } from '../server/fragile.ts';
import { clientStep } from '../server/store.ts';
import { perform, recovering } from './recovering.ts';
import { sampleOf } from '../../support/runs.ts';

/** Eight keys, so that the control run on empty servers also exhausts the six answers. */
const scenario: Scenario = {
  ...around([]),
  clients: [
    {
      operations: Array.from({ length: 8 }, (_, nth) => [
        clientStep({ kind: 'get', key: `k${nth}` }),
        clientStep({ kind: 'put', key: `k${nth}`, value: `${nth}.` }),
        clientStep({ kind: 'get', key: `k${nth}` }),
      ]).flat(),
    },
  ],
};

const judge = async (mode: string, options = {}) =>
  (await runOn('sim', recovering(mode, options), scenario)).judgement;

describe('a read that fails for good, also on empty servers', () => {
  it.each(sampleOf(['hangs', 'breaks']))(
    'is a stall of a server that %s after it has worked',
    { tags: 'sampled' },
    async (mode) => {
      const { anomaly, explanation } = await judge(mode);
      expect(anomaly).toBe('liveness');
      expect(explanation).not.toContain('`perform`');
    },
  );

  it.each([
    ['never returns from a read', () => new Promise(() => {})],
    [
      'throws for every stored value',
      (value: unknown) => (value === null ? null : Promise.reject(new Error('unreadable'))),
    ],
  ])('is undecided if the adapter %s', async (_, read) => {
    const { verdict, explanation } = await judge('plain', {
      perform: async (node: TargetNode, operation: { kind: string }) => {
        const result = await perform(node, operation);
        return operation.kind === 'get' ? read(result) : result;
      },
    });
    expect(verdict).toBe('unknown');
    expect(explanation).toContain('check how `perform` reads the response');
  });
});

describe('the deadline of a replay', () => {
  const provenance = { seed: 1, case: 0 };
  const damage = { kind: 'damage', target: 1, valueFile: 0, atMs: 100, forMs: 50 } as const;
  it.each([
    ['replaces a saved null', { progressWithinMs: null }, 3000, 3000],
    ['replaces a saved number', { progressWithinMs: 1000, provenance }, 3000, 3000],
    [
      'is gone if the definition has dropped it',
      { progressWithinMs: 1000, provenance },
      undefined,
      null,
    ],
    ['stays in a hand-written scenario', { progressWithinMs: 1000 }, undefined, 1000],
    ['adds no write to a case of damage', { progressWithinMs: null, faults: [damage] }, 3000, null],
  ])('%s', async (_, saved, progressWithinMs, expected) => {
    const { record } = await replayScenario({
      system: recovering('plain', { progressWithinMs, faults: ['crash', 'damage'] }),
      host: 'sim',
      scenario: { ...around([]), format: 'linlab/system-scenario@1', ...saved },
      isExact: true,
    });
    expect(record.scenario.progressWithinMs).toBe(expected);
  });

  it('also limits the wait of a generated test, which executes its scenario as it is', async () => {
    const { explanation } = await judge('hangs', { progressWithinMs: 3000 });
    expect(explanation).toMatch(/kept failing for \d+ s.*raise `progressWithinMs`/);
  });
});
