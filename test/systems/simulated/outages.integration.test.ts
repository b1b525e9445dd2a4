// An outage of all nodes must expose lost data, unless the definition permits only a smaller one.

import { models } from 'porcupine-ts';
import { expect, it } from 'vitest';
import { checkRun, defineSystem, fresh, runCampaign } from '../../../src/index.ts';
import { scenarioWith } from './systems.ts';
import { sampleOf } from '../../support/runs.ts';

const mirror = (STORAGE: string, options: object = {}) =>
  defineSystem({
    name: 'mirror',
    model: models.setall,
    operations: { add: { element: fresh() }, read: {} },
    guarantees: ['at-least-once'],
    settleMs: 500,
    nodes: 2,
    faults: ['power-loss'],
    node: {
      entry: new URL('fixtures/mirror.mjs', import.meta.url),
      env: ({ port, dir, nodes }) => ({
        PORT: port,
        DIR: dir,
        PEERS: nodes.map(({ url }) => url).join(),
        STORAGE,
      }),
    },
    async perform({ url, signal }, operation) {
      const path = operation.kind === 'add' ? `add/${operation.element}` : 'read';
      return (await fetch(`${url}/${path}`, { signal })).json();
    },
    ...options,
  });

it.each(
  sampleOf([
    ['synced', {}, false],
    ['unsynced', {}, true],
    ['synced and never read', {}, true],
    ['only a log', {}, true],
    ['only a log', { nodesDownMax: 1 }, false],
  ]),
)(
  'a file that is %s, with %j, loses data: %s',
  { tags: 'sampled' },
  async (storage, options, isLost) => {
    const system = { ...mirror(storage, options), hosts: ['sim' as const] };
    const limits = { seed: 1, casesMax: 3, shrink: false, allowInconclusive: true };
    const { verdicts } = await runCampaign({ system, ...limits });
    expect([verdicts.violation > 0, verdicts.unknown]).toEqual([isLost, 0]);
  },
);

it.each([
  [1, 'linearizable'],
  [Infinity, 'unknown'],
])('a final read that hangs %d times gives the verdict %s', async (hangs, verdict) => {
  const system = mirror('synced', {
    nodes: 1,
    guarantees: undefined,
    setup: () => ({ reads: 0 }),
    perform({ context }: { context: { reads: number } }, { kind }: { kind: string }) {
      if (kind === 'add') return null;
      return context.reads++ < hangs ? new Promise(() => undefined) : ['1.'];
    },
  });
  const host = await system.start('sim');
  const outcome = await host.execute(scenarioWith([{ kind: 'add', element: '1.' }]));
  expect(checkRun(outcome).verdict).toBe(verdict);
});
