// Crash points, lost responses, graceful restarts, I/O errors and half-open connections on real processes.

import { expect, it } from 'vitest';
import { checkRun } from '../../../src/index.ts';
import { withSystem } from '../../../src/lab/replay/execute.ts';
import { missing } from '../../setup/prerequisites.ts';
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

/** Appends at 0 ms and at 200 ms, and reads at 400 ms. */
async function resultOf(bug: string, ...faults: object[]) {
  const appends = ['1.', '2.'].map((value) => ({ kind: 'append', key: 'x', value }));
  const scenario = inOrder(
    [...appends, { kind: 'get', key: 'x' }],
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
    { kind: 'crash', point: { call: 'open', stack: ['durable.mjs:12'] } },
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
