// Tests scenarios that follow the pace of the cluster. Both hosts share this code, and virtual time is exact.

import { kvModel } from 'porcupine-ts';
import { expect, it } from 'vitest';
import type { Scenario } from '../../../src/index.ts';
import { defineSystem, fc, fresh } from '../../../src/index.ts';
import { withRecordedOrder } from '../../../src/lab/shrink/order.ts';
import { isPaced } from '../../../src/lab/scenario/span.ts';
import { MS_MAX } from '../../../src/lab/scenario/schema-parts.ts';
import { around, runOn } from '../server/fragile.ts';

const key = fc.string();

/** Reading the key `elect` moves the leader, and reading `slow` takes 900 ms. */
async function run(faults: object[], ...clients: object[]) {
  let leader = 0;
  const system = defineSystem({
    name: 'paced',
    model: kvModel,
    operations: { get: { key }, put: { key, value: fresh() } },
    nodes: 3,
    node: {
      entry: new URL('../server/fixtures/fragile.mjs', import.meta.url),
      args: ({ port, dir }) => [port, dir, 'safe'],
    },
    leader: () => leader,
    async perform(_, operation) {
      if (operation.key === 'elect') leader = 1;
      if (operation.key === 'slow') await new Promise((resume) => setTimeout(resume, 900));
      return null;
    },
  });
  const scenario = { ...around([]), faults, clients } as unknown as Scenario;
  const { outcome } = await runOn('sim', system, scenario);
  const timesOf = (name: string) =>
    outcome.history.filter(({ input }) => input?.key === name).map(({ time }) => time);
  const periods = outcome.faultPeriods.map(({ fromMs, toMs }) =>
    [fromMs, toMs ?? NaN].map((ms) => Math.round(ms / 100) * 100),
  );
  return { scenario, outcome, timesOf, periods };
}

const get = (name: string, fields = {}) => ({
  afterMs: 0,
  operation: { kind: 'get', key: name },
  ...fields,
});
const at = (fromMs: number, name: string, toMs?: number) => ({
  firstReplica: 0,
  operations: [get(name, { span: { fromMs, toMs } })],
});
const load = (firstReplica = 1) => ({
  firstReplica,
  background: true,
  operations: Array.from({ length: 300 }, (_, nth) => get(`k${nth}`, { afterMs: 50 })),
});
const pause = (atMs: number, forMs: number) => ({ kind: 'pause', target: 0, atMs, forMs });
const OUTAGE = { ...pause(100, 9000), untilFailover: true };

it('a failover ends the fault after its operations, and moves the later events forward', async () => {
  const oneShot = { oneShot: true, operations: [get('later', { afterMs: 9500 })] };
  const { periods, timesOf, scenario, outcome } = await run(
    [OUTAGE, pause(9400, 600)],
    load(),
    at(500, 'elect'),
    at(9000, 'last'),
    oneShot,
  );
  expect(periods).toEqual([
    [100, 1100],
    [1400, 2000],
  ]);
  expect(timesOf('last')[0]).toBeLessThan(outcome.faultPeriods[0]?.toMs ?? 0);
  expect(timesOf('later')[0]).toBeCloseTo(1500, -2);
  // The final reads cover the keys that the load has reached, and no others.
  expect([timesOf('k35').length, timesOf('k45').length]).toEqual([4, 0]);
  const recorded = withRecordedOrder(
    { ...scenario, clients: scenario.clients.slice(0, 1) },
    outcome,
  );
  expect(isPaced(recorded ?? scenario)).toBe(false);
});

it.each([
  ['the leader stays', [load()]],
  ['only the target serves', [load(0), at(500, 'elect')]],
])('the fault lasts for its limit if %s', async (_, clients) => {
  expect((await run([OUTAGE], ...clients)).periods).toEqual([[100, 9100]]);
});

it('later events keep their distances after a late response', async () => {
  const { periods } = await run([pause(200, 100), pause(600, 100)], load(), at(0, 'slow', 0));
  expect(periods).toEqual([
    [1100, 1200],
    [1500, 1600],
  ]);
});

it('a pending restart follows the last operation', async () => {
  const short = { background: true, operations: [get('x')] };
  const { periods } = await run([{ kind: 'restart', target: 0, atMs: MS_MAX, forMs: 0 }], short);
  expect(periods[0]?.[0]).toBe(3000);
});
