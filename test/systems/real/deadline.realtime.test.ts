// A case on real processes ends at its deadline. Only the deadline's interval timer is fake.

import { setTimeout } from 'node:timers/promises';
import { expect, it, onTestFinished, vi } from 'vitest';
import type { ClusterNode, ProcessDefinition } from '../../../src/systems/server/definition.ts';
import { processSystem } from '../../../src/systems/real/system.ts';
import {
  command as storeCommand,
  during,
  executeAndCheck,
  get,
  put,
  scenario,
  STORE,
} from '../server/store.ts';

const MINUTE_MS = 60_000;

async function start(options: Partial<ProcessDefinition>) {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  const running = await processSystem({ ...STORE, timeoutMs: 20_000, ...options }).start('live');
  onTestFinished(async () => {
    vi.useRealTimers();
    await running.stop();
  });
  return running;
}

function hang(): Promise<never> {
  vi.advanceTimersByTime(5 * MINUTE_MS);
  return new Promise(() => undefined);
}

it.each([
  ['unknown', null],
  ['violation', 'never written'],
])('a hanging failover ends as %s after a read of %s', async (verdict, value) => {
  const running = await start({ failoverMs: 1, failover: hang, perform: async () => value });
  const { outcome, judgement } = await executeAndCheck(
    running,
    scenario([[during(0, 10, get())]], [{ kind: 'crash', target: 0, atMs: 20, forMs: 50 }]),
  );
  expect(judgement.verdict).toBe(verdict);
  expect(outcome.undecided).toMatch(/deadline: it made no progress .* the end of a crash fault/);
});

it('the case after a hanging reset passes on a new cluster', async () => {
  const running = await start({ reset: hang });
  const run = async () =>
    (await executeAndCheck(running, scenario([[get(), put('a')]]))).judgement.verdict;
  expect([await run(), await run(), await run()]).toEqual([
    'linearizable',
    'unknown',
    'linearizable',
  ]);
});

it('an expired case sends no more requests and starts no more processes', async () => {
  const command = vi.fn(({ port, dir }: ClusterNode) =>
    storeCommand().replace('{port}', String(port)).replace('{dir}', dir),
  );
  let respond = (_: null): void => undefined;
  const perform = vi.fn(() =>
    Promise.race([hang(), new Promise((resolve) => (respond = resolve))]),
  );
  const running = await start({ command, perform });
  await running.execute(
    scenario([[during(10, 20, get()), get()]], [{ kind: 'crash', target: 0, atMs: 0, forMs: 30 }]),
  );
  command.mockClear();
  respond(null);
  await setTimeout(200);
  expect([perform.mock.calls.length, command.mock.calls.length]).toEqual([1, 0]);
});

it('a slow case that makes progress does not expire', async () => {
  const running = await start({ perform: async () => void vi.advanceTimersByTime(3 * MINUTE_MS) });
  const { judgement } = await executeAndCheck(
    running,
    scenario([Array.from({ length: 30 }, () => get())]),
  );
  expect(judgement.verdict).toBe('linearizable');
});

it('a case that stays busy expires without a liveness failure', async () => {
  const running = await start({
    perform() {
      vi.advanceTimersByTime(4 * MINUTE_MS);
      throw new Error('busy');
    },
  });
  const { judgement } = await executeAndCheck(running, {
    ...scenario([[get()]]),
    progressWithinMs: 20_000,
  });
  expect(judgement.verdict).toBe('unknown');
  expect(judgement.explanation).toContain('it had not ended after');
});
