// Tests replay in recorded event order, and the `failover` callback that replaces an unreachable
// leader.

import { setTimeout as wait } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import type { Fault } from '../../../src/lab/faults/fault.ts';
import type { ProcessDefinition } from '../../../src/systems/server/definition.ts';
import { processSystem } from '../../../src/systems/real/system.ts';
import { during, get, executeAndCheck, put, scenario, STORE } from '../server/store.ts';

async function start(changes: Partial<ProcessDefinition>) {
  const running = await processSystem({ ...STORE, timeoutMs: 20_000, ...changes }).start('live');
  onTestFinished(() => running.stop());
  return running;
}

it('replays a write, a crash and a read in their recorded order, even if the write is slower', async () => {
  const running = await start({
    perform: (node, operation) =>
      wait(operation.kind === 'put' ? 200 : 0).then(() => STORE.perform(node, operation)),
  });
  const clients = [[during(0, 1, put('1'))], [during(4, 5, get())]];
  const crash: Fault = { kind: 'crash', target: 0, atMs: 2, forMs: 1 };
  const { history, faultPeriods } = await running.execute(scenario(clients, [crash]));
  const [, writeResponse, read, readResponse] = history;
  expect(readResponse).toMatchObject({ process: 1, output: '1' });
  expect(faultPeriods[0]?.fromMs).toBeGreaterThan(writeResponse?.time ?? NaN);
  expect(read?.time).toBeGreaterThanOrEqual(faultPeriods[0]?.toMs ?? NaN);
  const backwards = scenario([[during(4, 5, get()), during(0, 1, get())]]);
  await expect(running.execute(backwards)).rejects.toThrow('at least 5');
});

it('calls `failover` only when the leader stays unreachable for failoverMs', async () => {
  const lostLeaders: number[] = [];
  const running = await start({
    nodes: 3,
    leader: () => 2,
    failoverMs: 100,
    failover: (context) => {
      if (lostLeaders.push(context.lost) > 1) throw new Error('no node to promote');
    },
  });
  const runWithIsolated = (target: 'leader' | 1, forMs: number) => {
    const fault: Fault = { kind: 'partition', shape: { kind: 'isolate', target }, atMs: 0, forMs };
    return executeAndCheck(running, scenario([[during(1, 2, get())]], [fault]));
  };
  await runWithIsolated(1, 300);
  await runWithIsolated('leader', 0);
  expect(lostLeaders).toEqual([]);
  const { outcome } = await runWithIsolated('leader', 300);
  expect(lostLeaders).toEqual([2]);
  expect(outcome.log).toMatchObject([
    { replica: 0, text: expect.stringContaining('calling `failover`') },
  ]);
  const { judgement } = await runWithIsolated('leader', 300);
  expect(judgement).toMatchObject({
    verdict: 'unknown',
    explanation: expect.stringContaining('no node to promote'),
  });
});
