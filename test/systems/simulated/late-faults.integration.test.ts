// A default campaign finds the bugs that need a fault while no client is active.

import { models } from 'porcupine-ts';
import { describe, expect, it } from 'vitest';
import { defineSystem, fresh, runCampaign } from '../../../src/index.ts';

const fixture = (name: string) => new URL(`./fixtures/${name}.mjs`, import.meta.url);

const set = {
  model: models.setall,
  operations: { add: { element: fresh() }, read: {} },
  nodes: 2,
  async perform(
    { url, signal }: { url: string; signal: AbortSignal },
    operation: { kind: string; element?: string },
  ) {
    const request = operation.kind === 'add' && { method: 'POST', body: String(operation.element) };
    return (await fetch(url, { ...request, signal })).json();
  },
};

const lateSync = (variant: string) =>
  defineSystem({
    ...set,
    name: 'late-sync',
    guarantees: ['eventual'],
    faults: ['partition', 'delay', 'pause'],
    node: {
      entry: fixture('late-sync-server'),
      args: ({ id, port, nodes }) => [port, nodes[1 - id]?.url ?? '', variant],
    },
  });

const entry = fixture('resuming-feed');
const feed = (variant: string) =>
  defineSystem({
    ...set,
    name: 'feed',
    guarantees: ['at-most-once'],
    settleMs: 8000,
    faults: ['partition', 'delay', 'pause', 'idle'],
    node: { entry, args: ({ port, roles }) => [port, roles['feed']?.[0]?.url ?? ''] },
    roles: { feed: { node: { entry, args: ({ port }) => [port, variant] } } },
  });

describe.each([
  ['a copy that fails ten seconds after the write', lateSync, /diverged|lost/],
  ['a second reconnect without a write since the first', feed, /duplicated/],
])('%s', (_, systemOf, anomaly) => {
  const options = { host: 'sim', seed: 1, findingsMax: 1, allowInconclusive: true } as const;

  it('is found within 60 cases, and shrinks to a few steps', async () => {
    const { findings } = await runCampaign({
      ...options,
      system: { ...systemOf('broken'), hosts: ['sim'] },
      casesMax: 60,
    });
    const { faults = [], clients = [] } = findings[0]?.scenario ?? {};
    expect(findings[0]?.anomaly).toMatch(anomaly);
    expect(faults.length + clients.flatMap(({ operations }) => operations).length).toBeLessThan(7);
  });

  it('raises no alarm in the correct program', async () => {
    const { verdicts } = await runCampaign({
      ...options,
      system: systemOf('correct'),
      casesMax: 20,
    });
    expect(verdicts.holds).toBe(20);
  });
});
