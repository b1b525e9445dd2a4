// Tests real servers with `reset` after a write has timed out. The store lives in the adapter, so that a
// test decides when that write takes effect.

import { expect, it, onTestFinished } from 'vitest';
import { checkRun } from '../../../src/lab/run/check-run.ts';
import type { Guarantee } from '../../../src/lab/scenario/guarantee.ts';
import { processSystem } from '../../../src/systems/real/system.ts';
import { get, put, scenario, STORE } from '../server/store.ts';

async function start(afterReset: unknown, guarantees: Guarantee[] | null = ['linearizable']) {
  const seen = { starts: 0, runIds: [] as unknown[] };
  let value: unknown = null;
  const running = await processSystem({
    ...STORE,
    setup() {
      seen.starts++;
      value = null;
    },
    reset([node]) {
      seen.runIds.push(node?.runId);
      value = afterReset;
    },
    perform(_, operation) {
      if (operation['value'] === 'late') throw new Error('timeout');
      return operation.kind === 'get' ? value : null;
    },
  }).start('live');
  onTestFinished(() => running.stop());
  const options = guarantees ? { purpose: { kind: 'search', guarantees } as const } : {};
  const run = async (step: ReturnType<typeof get>) => {
    const outcome = await running.execute(scenario([[step]]), options as never);
    return checkRun(outcome, guarantees ?? undefined);
  };
  await run(put('ok', 'y'));
  value = null;
  const timeOut = () => running.execute(scenario([[get('z'), put('late')]]), options as never);
  return { seen, run, timeOut };
}

it('a timeout does not restart the servers, and each run has a new ID', async () => {
  const { seen, run, timeOut } = await start(null);
  await timeOut();
  expect((await run(get())).verdict).toBe('linearizable');
  expect(seen).toEqual({ starts: 1, runIds: ['run2', 'run3'] });
});

it('a write that takes effect after `reset` leaves the case without a verdict, and later timeouts restart the servers', async () => {
  const { seen, run, timeOut } = await start('late');
  await timeOut();
  expect(await run(get())).toMatchObject({
    verdict: 'unknown',
    explanation: expect.stringContaining('but not on new ones'),
  });
  await timeOut();
  expect((await run(get())).verdict).toBe('linearizable');
  expect(seen.starts).toBe(3);
});

it('a violation that no late write explains is reported from the same servers', async () => {
  const { seen, run, timeOut } = await start('never written');
  await timeOut();
  expect([(await run(get())).verdict, seen.starts]).toEqual(['violation', 1]);
});

it('a violation that no model can attribute, and that does not recur, is no pass', async () => {
  const { run, timeOut } = await start('late', ['sequential']);
  await timeOut();
  expect(await run(get())).toMatchObject({
    verdict: 'unknown',
    explanation: expect.stringContaining('but not on new ones'),
  });
});

it('a caller that names no guarantees gets new servers after a timeout', async () => {
  const { seen, run, timeOut } = await start('late', null);
  await timeOut();
  expect([(await run(get())).verdict, seen.starts]).toEqual(['linearizable', 2]);
});
