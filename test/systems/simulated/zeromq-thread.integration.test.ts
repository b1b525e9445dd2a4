// Tests the ZeroMQ outcomes that depend on the timing of libzmq's I/O thread.

import { beforeAll, expect, it } from 'vitest';
import type { RunningSystem } from '../../../src/lab/run/system.ts';
import type { Scenario } from '../../../src/lab/scenario/scenario.ts';
import { agents, scenarioWith } from './systems.ts';

const SEEDS = [1, 2, 3, 4, 5, 6];

let host: RunningSystem;
beforeAll(async () => {
  host = await agents({ entry: new URL('fixtures/sender.mjs', import.meta.url) }).start('sim');
});

async function burst(path: string, rest: Partial<Scenario>) {
  const operations = [
    { kind: 'call', path: 'listen', node: 0 },
    { kind: 'call', path, node: 1 },
    { kind: 'call', path: 'count', node: 0, afterMs: 1000 },
  ];
  const scenario = scenarioWith(operations, { replicas: 2, ...rest });
  const outcome = await host.execute(scenario, { trace: true });
  return { ...outcome, count: outcome.history[5]?.output };
}

async function countsAfter(path: string, rest: Partial<Scenario> = {}): Promise<Set<unknown>> {
  const counts = new Set();
  for (const seed of SEEDS) {
    const { count, messages = [] } = await burst(path, { seed, zeromqThreadMs: 1, ...rest });
    expect(messages.filter(({ content }) => /mmm|last/.test(content))).toHaveLength(Number(count));
    counts.add(count);
  }
  return counts;
}

it.each([
  ['a burst past the high-water mark may lose the excess', 'wait/50/10', [20, 50]],
  ['a kill after a send may lose the messages', 'kill/10/10', [0, 10]],
  ['an exit after a send loses nothing', 'exit/10/10', [10]],
  ['a close without linger may lose the messages after the first batch', 'close/10/1000', [8, 10]],
  ['an open socket does not keep an idle process running', 'idle/10/10', [11]],
])('%s', async (_, path, counts) => expect(await countsAfter(path)).toEqual(new Set(counts)));

it('a crash at the point of a send delivers that message and the earlier ones', async () => {
  const { activity } = await burst('wait/10/10', { zeromqThreadMs: 1 });
  const { stack } = activity?.calls.find(({ timesMs }) => timesMs.length === 10) ?? {};
  const point = { call: 'send', stack, nth: 3 };
  const faults = [{ kind: 'crash', target: 1, atMs: 1, forMs: 2000, point }] as Scenario['faults'];
  expect(await countsAfter('wait/10/10', { faults })).toEqual(new Set([3]));
});

it('a scenario without zeromqThreadMs loses no message at a kill', async () => {
  expect(await burst('kill/50/10', {})).toMatchObject({ count: 50 });
});
