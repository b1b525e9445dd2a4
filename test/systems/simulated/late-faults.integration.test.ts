// A default campaign finds the bugs that need a fault while no client is active.
// `test/lab/plan/swarm.test.ts` checks that the generated cases have such faults.

import { models } from 'porcupine-ts';
import { describe, expect, it } from 'vitest';
import { defineSystem, fresh, runCampaign } from '../../../src/index.ts';
import type { Fault } from '../../../src/lab/faults/fault.ts';
import { executeOnce } from '../../../src/lab/replay/execute.ts';
import { scenarioWith } from './systems.ts';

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

const isolation = (atMs: number, forMs: number): Fault => ({
  kind: 'partition',
  shape: { kind: 'isolate', target: 1 },
  connections: 'reset',
  atMs,
  forMs,
});

const oneAdd = (replicas: number, ...faults: Fault[]) =>
  scenarioWith([{ kind: 'add', element: 'a', afterMs: 200 }], {
    replicas,
    faults,
    backgroundMs: 0,
  });

describe.each([
  [
    'a copy that fails ten seconds after the write',
    lateSync,
    /diverged|lost/,
    oneAdd(2, isolation(10_000, 1000)),
  ],
  [
    'a second reconnect without a write since the first',
    feed,
    /duplicated/,
    oneAdd(3, isolation(100, 200), isolation(2000, 200)),
  ],
])('%s', (_, systemOf, anomaly, scenario) => {
  const options = { host: 'sim', findingsMax: 1, allowInconclusive: true } as const;

  it('fails only the broken program in a replay', async () => {
    const judge = async (variant: string) =>
      (await executeOnce(systemOf(variant), 'sim', scenario)).judgement;
    expect((await judge('broken')).anomaly).toMatch(anomaly);
    expect((await judge('correct')).verdict).toBe('holds');
  });

  it('is found, and shrinks to a few steps', { tags: 'search' }, async () => {
    const { findings } = await runCampaign({
      ...options,
      system: { ...systemOf('broken'), hosts: ['sim'] },
      casesMax: 1000,
    });
    const { faults = [], clients = [] } = findings[0]?.scenario ?? {};
    expect(findings[0]?.anomaly).toMatch(anomaly);
    expect(faults.length + clients.flatMap(({ operations }) => operations).length).toBeLessThan(7);
  });

  it('raises no alarm in the correct program', { tags: 'search' }, async () => {
    const { verdicts } = await runCampaign({
      ...options,
      system: systemOf('correct'),
      casesMax: 20,
    });
    expect(verdicts.holds).toBe(20);
  });
});

it('the swarm finds the second reconnect, which no case with a single fault has', async () => {
  const system = { ...feed('broken'), hosts: ['sim'] as const };
  const { findings } = await runCampaign({
    system,
    host: 'sim',
    casesMax: 1000,
    findingsMax: 1,
    shrink: false,
  });
  expect(findings[0]?.anomaly).toMatch(/duplicated/);
  expect(findings[0]?.scenario.provenance?.family).toBe('swarm');
});
