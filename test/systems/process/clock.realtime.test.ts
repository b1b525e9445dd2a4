// A program whose clock is wrong for a while, and programs that no clock can fool.

import { existsSync } from 'node:fs';
import { afterEach, describe, expect, it } from 'vitest';
import type { Fault } from '../../../src/lab/faults/fault.ts';
import type { RunningSystem } from '../../../src/lab/run/system.ts';
import type { ProcessDefinition } from '../../../src/systems/process/definition.ts';
import { processSystem } from '../../../src/systems/process/system.ts';
import { get, scenario, STORE } from './store.ts';
import { missing } from '../../setup/prerequisites.ts';

const SERVER = `${import.meta.dirname}/fixtures/clock-server.mjs`;

/** How far its clock was ahead, in seconds, each time that the program was asked. */
const aheadS: number[] = [];
let pid = 0;

const TELLER: ProcessDefinition = {
  ...STORE,
  command: ({ port }) => [process.execPath, SERVER, String(port)],
  async perform({ url, signal }) {
    const answer = (await (await fetch(url, { signal })).json()) as { now: number; pid: number };
    aheadS.push(Math.round((answer.now - Date.now()) / 1000) + 0);
    ({ pid } = answer);
    return null;
  },
};

let running: RunningSystem | null = null;
afterEach(async () => {
  await running?.stop();
  running = null;
});

const MINUTE: Fault = { kind: 'clock', target: 0, byMs: 60_000, atMs: 1000, forMs: 1500 };

/** What its clients were told before the fault, while it lasted, and afterwards. */
async function told(fault: Fault): Promise<readonly number[]> {
  const system = processSystem(TELLER);
  expect(await system.impossible?.(['clock'])).toEqual([]);
  running = await system.start('live');
  aheadS.length = 0;
  await running.execute(scenario([[get(), { ...get(), afterMs: 1800 }]], [fault]));
  return aheadS;
}

describe.skipIf(missing('faketime'))('a wrong clock', () => {
  it.each([60, -10])('jumps by %i s, and is right again', async (seconds) => {
    expect(await told({ ...MINUTE, byMs: seconds * 1000 })).toEqual([0, seconds, 0]);
  });

  it('drifts away little by little', async () => {
    const [before = 0, between = 0, after = 0] = await told({ ...MINUTE, drifts: true });
    expect([before, after]).toEqual([0, 0]);
    expect(between).toBeGreaterThan(5);
    expect(between).toBeLessThan(60);
  });

  it('leaves nothing behind of a program that was killed', async () => {
    await told(MINUTE);
    const shared = `/dev/shm/sem.faketime_sem_${String(pid)}`;
    expect(existsSync(shared)).toBe(true);
    await running?.stop();
    expect(existsSync(shared)).toBe(false);
  });

  it('is impossible for a program that does not ask libc, and that is said', async () => {
    const command = `exec env -u LD_PRELOAD node '${SERVER}' {port}`;
    const deaf = processSystem({ ...TELLER, command });
    const [refused, ...others] = (await deaf.impossible?.(['crash', 'clock'])) ?? [];
    expect([refused?.fault, others]).toEqual(['clock', []]);
    expect(refused?.why).toMatch(/store does not ask libc for the time.*; leave it out$/);
    running = await deaf.start('live');
    await expect(running.execute(scenario([[get()]], [MINUTE]))).rejects.toThrow(refused?.why);
  });
});
