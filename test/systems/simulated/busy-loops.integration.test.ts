// Tests the verdicts of workers that loop without a pause while linlab waits for their jobs.

import { models } from 'linlab/porcupine';
import { describe, expect, it } from 'vitest';
import { defineSystem, fresh } from '../../../src/index.ts';
import type { fragile } from '../server/fragile.ts';
import { around, runOn } from '../server/fragile.ts';
import { clientStep } from '../server/store.ts';
import { placeOf, withoutRepeat } from './systems.ts';
import { sampleOf } from '../../support/runs.ts';

const entry = new URL('fixtures/spinner.mjs', import.meta.url);

const spinner = (mode: string) =>
  defineSystem({
    name: 'spinner',
    model: models.setall,
    guarantees: ['at-least-once'],
    settleMs: 100_000,
    operations: { add: { element: fresh() }, read: {} },
    node: { entry, args: ({ port }) => [mode, port] },
    roles: {
      worker: {
        listens: false,
        node: { entry, args: ({ nodes, dir }) => [mode, nodes[0]?.url ?? '', dir] },
      },
    },
    async perform({ url, signal }, operation) {
      const path = operation.kind === 'add' ? `add/${operation.element}` : 'read';
      return (await fetch(`${url}/${path}`, { signal })).json();
    },
  }) as unknown as ReturnType<typeof fragile>;

/** The worker crashes while it holds the claim on the only job. */
const scenario = {
  ...around([{ kind: 'crash', target: 1, atMs: 100, forMs: 50 }]),
  clients: [{ operations: [clientStep({ kind: 'add', element: 'a' })] }],
  backgroundMs: 0,
};

const judge = async (system: ReturnType<typeof spinner>, stepsMax = 120_000) =>
  (await runOn('sim', withoutRepeat(system), scenario, { stepsMax, trace: false })).judgement;

it(
  'a worker that repeats one request forever loses its job, and the finding has the line',
  { tags: 'search' },
  async () => {
    const place = placeOf('spinner.mjs', "call('claim')");
    expect(await judge(spinner('blocked'), 60_000)).toMatchObject({
      anomaly: 'lost',
      explanation: expect.stringMatching(
        `worker0 is in a busy loop: it sends n0 the same requests.* work \\(.*${place}\\)`,
      ),
    });
  },
);

it('a loop without requests is a finding too', async () => {
  const place = placeOf('spinner.mjs', 'setImmediate(idle)');
  const loop = `worker0 is in a busy loop: it runs a callback.* idle \\(.*${place}\\)`;
  const explanation = expect.stringMatching(loop);
  expect(await judge(spinner('yields'))).toMatchObject({ anomaly: 'lost', explanation });
});

it.for(
  sampleOf([
    ['waits for a claim to expire', 'expires'],
    ['reads many different pages', 'rebuilds'],
  ]),
)('a worker passes if it %s', { tags: 'sampled' }, async ([, mode = '']) => {
  expect((await judge(spinner(mode))).verdict).toBe('holds');
});

// A request costs ten times as much as a callback, so the gate has the loops of callbacks.
describe.each([
  ['callbacks', 'ticks', 'restless'],
  ['requests', 'counts', 'eager'],
])('a loop of %s', (kind, finite, constant) => {
  const options = { tags: kind === 'requests' ? ['search'] : [] };

  it(
    'passes if it needs many turns, which slowing would spread beyond the wait',
    { ...options, tags: 'search' },
    async () => {
      expect((await judge(spinner(finite))).verdict).toBe('holds');
    },
  );

  it('is not blamed for a loss if it also runs without faults', options, async () => {
    const { anomaly, explanation } = await judge(spinner(constant), 60_000);
    expect(anomaly).toBe('lost');
    expect(explanation).not.toContain('busy loop');
  });
});

it(
  'work that outlasts the step limit has no verdict, and no advice to wait less',
  { tags: 'search' },
  async () => {
    const { verdict, explanation } = await judge(spinner('rebuilds'), 20_000);
    expect(verdict).toBe('unknown');
    expect(explanation).toMatch(/step limit, and worker0 is in a busy loop: it sends n0 a request/);
    expect(explanation).not.toContain('settleMs');
  },
);
