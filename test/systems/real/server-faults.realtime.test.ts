// Crash points, lost responses, graceful restarts, I/O errors and half-open connections on real processes.

import { expect, it } from 'vitest';
import { checkRun } from '../../../src/index.ts';
import { withSystem } from '../../../src/lab/replay/execute.ts';
import { missing } from '../../support/prerequisites.ts';
import { placeOf } from '../shared/line-of.ts';
import { agents, durable, scenarioWith } from '../simulated/systems.ts';

/** Spans order the operations and faults, whatever the speed of the machine. */
const inOrder = (operations: object[], faults: object[], replicas = 1) =>
  scenarioWith([], {
    replicas,
    faults,
    clients: [
      {
        operations: operations.map((operation, nth) => ({
          afterMs: 0,
          operation,
          span: { fromMs: 200 * nth, toMs: 200 * nth + 10 },
        })),
      },
    ],
  } as object);

const APPENDS = ['1.', '2.'].map((value) => ({ kind: 'append', key: 'x', value }));

const OVERWRITE = placeOf('test/systems/simulated/fixtures/durable.mjs', 'writeFileSync(target');

/** Appends at 0 ms and at 200 ms, and reads at 400 ms. */
async function resultOf(bug: string, ...faults: object[]) {
  const scenario = inOrder(
    [...APPENDS, { kind: 'get', key: 'x' }],
    faults.map((fault) => ({ target: 0, atMs: 100, forMs: 200, ...fault })),
  );
  const outcome = await withSystem(
    durable(bug, undefined, { timeoutMs: 20_000 }),
    'live',
    (running) => running.execute(scenario),
  );
  expect(outcome.faultPeriods).toHaveLength(faults.length);
  const { anomaly, verdict } = checkRun(outcome);
  return outcome.undecided ?? anomaly ?? verdict;
}

it.each([
  [
    'overwrite',
    'none',
    { kind: 'crash', point: { call: 'open', stack: [OVERWRITE] } },
    'lost-write',
  ],
  [
    'retry',
    'none',
    { kind: 'client-link', direction: 'out', connections: 'reset', most: 1 },
    'duplicated-append',
  ],
  ['save-at-exit-unhandled', 'save-at-exit', { kind: 'restart', forMs: 50 }, 'lost-update'],
])('the bug %s fails, and the variant %s passes', async (bug, correct, fault, anomaly) => {
  expect(await resultOf(bug, fault)).toBe(anomaly);
  expect(await resultOf(correct, fault)).toBe('linearizable');
});

it('a node that cannot recover from a crash in its first start does not pass', async () => {
  const fault = { kind: 'crash', point: { call: 'open', firstStart: true } };
  expect(await resultOf('first-start', fault)).toMatch(/^after a crash in the first start.*exited/);
});

it.skipIf(missing('fuse'))('a write that failed with EIO is lost in the next crash', async () => {
  const faults = [
    { kind: 'io-error', call: 'write' },
    { kind: 'crash', atMs: 320, forMs: 20 },
  ];
  expect(await resultOf('ignore-errors', ...faults)).toBe('lost-write');
});

it.skipIf(missing('fuse'))('a power loss discards unsynced contents, but no rename', async () => {
  const fault = { kind: 'power-loss', seed: 1, atMs: 300, forMs: 20 };
  expect(await resultOf('no-sync', fault)).toBe('lost-write');
  expect(await resultOf('no-directory-sync', fault)).toBe('linearizable');
  expect(await resultOf('no-directory-sync', { ...fault, kind: 'tear' })).not.toBe('linearizable');
});

it.runIf(process.platform === 'linux').each([
  ['crash', false],
  ['silent-crash', true],
])('after %s, the connection of a peer is open: %s', async (kind, isOpen) => {
  const calls = ['connect', 'roundTrip', 'isOpen'].map((path) => ({ kind: 'call', path, node: 1 }));
  const scenario = inOrder(calls, [{ kind, target: 0, atMs: 250, forMs: 50 }], 2);
  const { history } = await withSystem(agents(), 'live', (running) => running.execute(scenario));
  expect(history[5]?.output).toBe(isOpen);
});

it.skipIf(missing('fuse') || missing('python')).each([
  ['in-place', { call: 'truncate' }, 'truncate', '{dir}/data.json', 'violation'],
  ['atomic', { distinct: true, nth: 3 }, 'fsync', '{dir}/data.json.*', 'linearizable'],
])('a Python server that saves %s crashes at %j', async (mode, point, call, file, verdict) => {
  const command = `python3 "${import.meta.dirname}/fixtures/overwrite.py" {port} {dir} ${mode}`;
  const system = durable('none', undefined, { node: undefined, command, timeoutMs: 20_000 });
  const scenario = inOrder(APPENDS, [{ kind: 'crash', target: 0, atMs: 100, forMs: 50, point }]);
  const outcome = await withSystem(system, 'live', (running) => running.execute(scenario));
  expect(outcome.faultPeriods).toMatchObject([{ point: { call, stack: [file] } }]);
  expect(checkRun(outcome).verdict).toBe(verdict);
});

it.each(['live', 'sim'] as const)('`distinct` counts each call site once on %s', async (host) => {
  const crashesAt = async (point: object) => {
    const scenario = inOrder(
      [{ kind: 'get', key: 'x' }, ...APPENDS],
      [{ kind: 'crash', target: 0, atMs: 1, forMs: 50, point }],
    );
    scenario.clients[0]?.operations.forEach((step) => Object.assign(step, { afterMs: 20 }));
    const system = durable('none', undefined, { timeoutMs: 20_000 });
    return (await withSystem(system, host, (running) => running.execute(scenario))).faultsBegun;
  };
  expect(await crashesAt({ call: 'rename', nth: 2 })).toBe(1);
  expect(await crashesAt({ call: 'rename', nth: 2, distinct: true })).toBe(0);
});

it.runIf(process.platform === 'linux')('a write to a slow reader waits for the fault', async () => {
  const calls = ['connect', 'drainMs'].map((path) => ({ kind: 'call', path, node: 1 }));
  const scenario = inOrder(calls, [{ kind: 'slow-reader', target: 0, atMs: 100, forMs: 900 }], 2);
  Object.assign(scenario.clients[0]?.operations[1] ?? {}, { span: { fromMs: 200, toMs: 1100 } });
  const { history } = await withSystem(agents(), 'live', (running) => running.execute(scenario));
  expect(history[3]).toMatchObject({ type: 'ok', time: expect.toSatisfy((ms) => ms > 990) });
});

it('real processes get power loss and slow readers, unless they list their faults', () => {
  expect(durable('none').faultsOn?.('live')).toEqual(
    expect.arrayContaining(['power-loss', 'slow-reader']),
  );
  expect(durable('none', ['crash']).faultsOn?.('live')).toEqual(['crash']);
});
