// linlab must either apply each option of a process system or explain why it cannot.

import { expect, it } from 'vitest';
import { processSystem } from '../../../src/systems/real/system.ts';
import { STORE } from './store.ts';

it.each([
  ['command', ['node', 'server.js']],
  ['perform', undefined],
  ['nodes', 0],
  ['ports', [8080]],
  ['network', 'bridge'],
  ['ready', 500],
  ['timeoutMs', '5s'],
  ['leader', 0],
  ['faults', ['kill']],
])('processSystem rejects the option %s with the invalid value %j', (option, value) => {
  expect(() => processSystem({ ...STORE, [option]: value })).toThrow(`\`${option}\` must be`);
});

it('applies failoverMs without a leader callback', () => {
  expect(processSystem({ ...STORE, nodes: 3, failoverMs: 700 }).failoverMs).toBe(700);
});

it('reports that a single node cannot be partitioned', async () => {
  expect(await processSystem(STORE).impossible?.(['crash', 'partition'])).toEqual([
    { fault: 'partition', why: expect.stringContaining('`nodes` of 2 or more') },
  ]);
});

it('names a working directory that does not exist', async () => {
  const system = processSystem({ ...STORE, cwd: `${import.meta.dirname}/absent` });
  await expect(system.start('live')).rejects.toThrow(/`cwd` must be .*absent/);
});
