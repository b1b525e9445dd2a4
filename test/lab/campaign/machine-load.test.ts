// @module-tag own-process

import { expect, it } from 'vitest';
import type { Load } from '../../../src/lab/campaign/execution/machine-load.ts';
import { newLoadMeter } from '../../../src/lab/campaign/execution/machine-load.ts';
import type { Machine } from './stub-machine.ts';
import { stubMachine } from './stub-machine.ts';

const quotaV1 = (quota: number) => ({
  'cpu/cpu.cfs_quota_us': `${String(quota)}\n`,
  'cpu/cpu.cfs_period_us': '100000\n',
});

it.each<[Partial<Machine>, number, Load]>([
  [{}, 1, 'low'],
  [{ idleCores: 0.41 }, 1, 'low'],
  [{ idleCores: 0.39 }, 1, 'high'],
  [{ idleCores: 0.11 }, 1, 'high'],
  [{ idleCores: 0.09 }, 1, 'excessive'],
  // A further cluster would add its share to the event loop.
  [{ loopShare: 0.42 }, 1, 'low'],
  [{ loopShare: 0.43 }, 1, 'high'],
  [{ loopShare: 0.63 }, 3, 'low'],
  [{ loopShare: 0.64 }, 3, 'high'],
  [{ loopShare: 0.94 }, 1, 'high'],
  [{ loopShare: 0.96 }, 1, 'excessive'],
  [{ freeBytes: 2 * 2 ** 30 }, 1, 'low'],
  [{ freeBytes: 2 * 2 ** 30 - 1 }, 1, 'high'],
  // Three of the four cores are idle, but those beyond the container's quota do not count.
  [{ cgroup: { 'cpu.max': 'max 100000\n' } }, 1, 'low'],
  [{ cgroup: { 'cpu.max': '200000 100000\n' } }, 1, 'low'],
  [{ cgroup: { 'cpu.max': '125000 100000\n' } }, 1, 'high'],
  [{ cgroup: { 'cpu.max': '100000 100000\n' } }, 1, 'excessive'],
  [{ cgroup: quotaV1(-1) }, 1, 'low'],
  [{ cgroup: quotaV1(100_000) }, 1, 'excessive'],
])('the load of a machine with %j and %i clusters is %s', (machine, clusters, load) => {
  stubMachine(machine);
  expect(newLoadMeter()(clusters)).toBe(load);
});

it('the meter rates only the time since its previous call', () => {
  const machine = stubMachine();
  const measure = newLoadMeter();
  expect(measure(1)).toBe('low');
  machine.idleCores = 0;
  expect(measure(1)).toBe('excessive');
});
