// Tests the links, targets and triggers of scenarios for servers. Virtual time is exact.

import { describe, expect, it } from 'vitest';
import type { Fault, Trigger } from '../../../src/lab/faults/fault.ts';
import type { RunOutcome } from '../../../src/lab/run/outcome.ts';
import { call, oneShot, runMessengers, scenarioOf } from './messengers.ts';

const rounded = (ms: number | null): number => Math.round((ms ?? NaN) / 100) * 100;
const periodsOf = ({ faultPeriods }: RunOutcome): unknown[] =>
  faultPeriods.map(({ fault, replica, fromMs }) => [fault, replica, rounded(fromMs)]);
const pause = (target: unknown, atMs: number, fields = {}): Fault =>
  ({ kind: 'pause', target, atMs, forMs: 300, ...fields }) as Fault;
const ends = (fault: string): Trigger => ({ event: 'ends', fault, nth: 1 });
const starts = (fault: string): Trigger => ({ event: 'starts', fault, nth: 1 });
const BUSY: Trigger = { event: 'changes', field: 'mode', to: 'busy', nth: 1 };

describe.each(['sim', 'live'] as const)('on the host %s', (host) => {
  const timing = { atMs: 0, forMs: 2500 };
  const sends = (...paths: string[]) => ({
    firstReplica: 0,
    operations: paths.map((path, nth) => call(nth === 0 ? 300 : 20, path)),
  });

  it('a drop with a reset loses only the next message, and not the connection attempt', async () => {
    const links = [{ from: 0, to: 1 }];
    const drop: Fault = {
      kind: 'drop',
      connections: 'reset',
      most: 1,
      perMille: 1000,
      links,
      ...timing,
    };
    const client = sends('send/2/a', 'send/1/b', 'send/1/c', 'send/1/d');
    const operations = [...client.operations, call(0, 'state', { node: 1 })];
    const { results } = await runMessengers(scenarioOf([drop], [{ operations }]), host);
    expect(results).toMatchObject(['ok', 'lost', 'ok', 'ok', { received: ['c', 'd'] }]);
  });

  it('a client-link fault on a supporting role loses exactly one request', async () => {
    const link: Fault = {
      kind: 'client-link',
      target: 3,
      direction: 'in',
      connections: 'reset',
      most: 1,
      ...timing,
    };
    const client = sends('send/3/a', 'send/3/b', 'send/3/c');
    const { results } = await runMessengers(scenarioOf([link], [client]), host);
    expect(results).toEqual(['lost', 'ok', 'ok']);
  });

  it('a link partition cuts one link in both directions, and avoids its own target as the peer', async () => {
    const shape = { kind: 'link', target: 'leader', peer: 0 } as const;
    const cut: Fault = { kind: 'partition', shape, connections: 'reset', ...timing };
    const operations = [
      ...sends('send/1/a', 'send/2/b').operations,
      call(0, 'send/0/c', { node: 1 }),
      call(0, 'send/2/d', { node: 1 }),
    ];
    const { results } = await runMessengers(scenarioOf([cut], [{ operations }]), host);
    expect(results).toEqual(['lost', 'ok', 'lost', 'ok']);
  });

  it('an operation reaches a crashed follower once that is ready again', async () => {
    const crash: Fault = { kind: 'crash', id: 'a', target: 'follower', atMs: 50, forMs: 100 };
    const client = oneShot(call(0, 'id', { after: ends('a'), node: 'event' }));
    const { results } = await runMessengers(scenarioOf([crash], [client]), host);
    expect(results).toEqual([1]);
  });
});

it('simultaneous faults strike different followers of the current leader', async () => {
  const faults = [500, 500, 600, 1500].map((atMs) => pause('follower', atMs));
  const run = await runMessengers(
    scenarioOf(faults, [oneShot(call(0, 'elect'), call(2000, 'id'))]),
  );
  expect(run.faultPeriods.map(({ replica }) => replica)).toEqual([0, 1, 0, 0]);
});

it('faults follow each other on one node after the clients have finished, only with backgroundMs', async () => {
  const faults = [
    pause('event', 200, { after: ends('b') }),
    pause('event', 1000, { id: 'b', after: ends('a') }),
    pause(2, 100, { id: 'a' }),
  ];
  const clients = [oneShot(call(200, 'id'))];
  expect(periodsOf(await runMessengers(scenarioOf(faults, clients, { backgroundMs: 0 })))).toEqual([
    [2, 2, 100],
    [1, 2, 1400],
    [0, 2, 1900],
  ]);
  expect(periodsOf(await runMessengers(scenarioOf(faults, clients)))).toEqual([[2, 2, 100]]);
});

it('a fault with a point starts its followers at that point', async () => {
  const faults = [
    pause(0, 0, { id: 'a', point: { call: 'send', nth: 30 } }),
    pause(1, 0, { after: starts('a') }),
  ];
  const { faultPeriods } = await runMessengers(scenarioOf(faults, [oneShot(call(3000, 'id'))]));
  const [first = NaN, second = NaN] = faultPeriods.map(({ fromMs }) => fromMs);
  expect(first).toBeGreaterThan(300);
  expect(second - first).toBeLessThan(5);
});

it('a change of state starts a fault on its node, also after the clients have finished', async () => {
  const client = oneShot(
    call(100, 'mode/0/other', { node: 1 }),
    call(100, 'later/900/busy', { node: 2 }),
  );
  const faults = [pause('event', 0, { after: BUSY })];
  const run = await runMessengers(scenarioOf(faults, [client], { backgroundMs: 2000 }));
  expect(periodsOf(run)).toEqual([[0, 2, 1000]]);
  expect(run.stateFields).toEqual({ mode: 2, received: 0, id: 0 });
});

it('a run ends although its events and points never occur', async () => {
  const point = { call: 'rename' };
  const faults = [
    pause(0, 0, { id: 'a', point }),
    pause(1, 0, { id: 'b', after: starts('a') }),
    pause(1, 0, { after: ends('b') }),
    pause(1, 0, { after: { ...BUSY, to: 'never' } }),
    pause(1, 0, { after: BUSY, point }),
  ];
  const client = oneShot(call(100, 'later/300/busy'));
  const run = await runMessengers(scenarioOf(faults, [client], { backgroundMs: 1000 }));
  expect([run.faultPeriods, run.undecided, run.isCutShort]).toEqual([[], undefined, undefined]);
});

it('an operation goes to the leader or a follower without a delay', async () => {
  const client = oneShot(
    call(100, 'id', { node: 'leader' }),
    call(200, 'elect'),
    ...(['leader', 'old-leader', 'follower'] as const).map((node, nth) =>
      call(600 + 100 * nth, 'id', { node }),
    ),
  );
  const run = await runMessengers(scenarioOf([pause(0, 750)], [client]));
  expect(run.results).toEqual([0, null, 2, 0, 1]);
  expect(run.invokedMs).toEqual([100, 200, 600, 700, 800]);
});

it('a one-shot operation counts from its event, and is never sent without it', async () => {
  const client = oneShot(
    call(0, 'mode/0/unsent', { after: BUSY }),
    call(300, 'id', { after: { event: 'marks', mark: 'shouts', nth: 1 }, node: 'event' }),
    call(5000, 'log/0/shout', { node: 1 }),
  );
  const crash: Fault = { kind: 'crash', target: 1, atMs: 5050, forMs: 10 };
  const run = await runMessengers(scenarioOf([crash], [client]));
  expect([run.results, run.invokedMs.map(rounded)]).toEqual([
    [null, 1],
    [5000, 5300],
  ]);
  expect(run.dispatches).toMatchObject([{ operation: 2 }, { operation: 1, node: 1 }]);
});

it('an ordinary client waits for an event for at most 2 seconds', async () => {
  const operations = [
    call(100, 'id', { after: ends('a'), node: 'event' }),
    call(0, 'id', { after: BUSY, node: 'event' }),
  ];
  const run = await runMessengers(scenarioOf([pause(2, 100, { id: 'a' })], [{ operations }]));
  expect([run.results, run.invokedMs.map(rounded)]).toEqual([
    [2, 0],
    [500, 2500],
  ]);
  expect(run.expiredWaits).toMatchObject([{ client: 0, operation: 1, waitedMs: 2000 }]);
});

it.each([
  [ends('missing'), 'faults.0.after.fault: expected the `id` of a fault'],
  [
    { event: 'marks', mark: 'agree', nth: 1 },
    'faults.0.target: expected a target other than event',
  ],
])('a host refuses the target event with the trigger %j', async (after, message) => {
  await expect(runMessengers(scenarioOf([pause('event', 0, { after })], []))).rejects.toThrow(
    message,
  );
});
