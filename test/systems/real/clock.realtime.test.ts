// Tests clock skew faults on real processes, including processes that libfaketime cannot affect.

import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, describe, expect, it, onTestFinished } from 'vitest';
import type { Fault } from '../../../src/lab/faults/fault.ts';
import type { RunningSystem } from '../../../src/lab/run/system.ts';
import { Clock } from '../../../src/systems/real/clock.ts';
import type { ProcessDefinition } from '../../../src/systems/server/definition.ts';
import { fallbackFolder, prepareFaketime } from '../../../src/platform/faketime.ts';
import { Watchdog } from '../../../src/platform/watchdog.ts';
import { processSystem } from '../../../src/systems/real/system.ts';
import { during, get, scenario, STORE } from '../server/store.ts';
import { missing } from '../../support/prerequisites.ts';

const SERVER = `${import.meta.dirname}/fixtures/clock-server.mjs`;

/** The server's clock offset in seconds, recorded for each request. */
const offsetsSeconds: number[] = [];
let pid = 0;

const CLOCK_SERVER: ProcessDefinition = {
  ...STORE,
  command: ({ port }) => [process.execPath, SERVER, String(port)],
  async perform({ url, signal }) {
    const body = (await (await fetch(url, { signal })).json()) as { now: number; pid: number };
    offsetsSeconds.push(Math.round((body.now - Date.now()) / 1000) + 0);
    ({ pid } = body);
    return null;
  },
};

let running: RunningSystem | null = null;
afterEach(async () => {
  await running?.stop();
  running = null;
});

const ONE_MINUTE_SKEW: Fault = { kind: 'clock', target: 0, byMs: 60_000, atMs: 2, forMs: 4 };

/**
 * Runs a scenario with the fault and returns the clock offsets observed before, during and after
 * it.
 */
async function observeOffsets(fault: Fault): Promise<readonly number[]> {
  const system = processSystem(CLOCK_SERVER);
  expect(await system.impossible?.(['clock'])).toEqual([]);
  running = await system.start('live');
  offsetsSeconds.length = 0;
  const reads = [
    during(0, 1, get()),
    during(3, 4, get()),
    { ...during(4, 5, get()), afterMs: fault.forMs / 10 },
  ];
  const { ineffectiveFaults } = await running.execute(scenario([reads], [fault]));
  expect(ineffectiveFaults).toEqual([]);
  return offsetsSeconds;
}

describe.skipIf(missing('faketime'))('the clock fault', () => {
  it.each([60, -10])('shifts the clock by %i s and then restores it', async (seconds) => {
    expect(await observeOffsets({ ...ONE_MINUTE_SKEW, byMs: seconds * 1000 })).toEqual([
      0,
      seconds,
      seconds,
      0,
    ]);
  });

  it('increases the offset gradually when `drifts` is set', async () => {
    const [before = 0, , between = 0, after = 0] = await observeOffsets({
      ...ONE_MINUTE_SKEW,
      drifts: true,
      forMs: 1500,
    });
    expect([before, after]).toEqual([0, 0]);
    expect(between).toBeGreaterThan(2);
    expect(between).toBeLessThan(60);
  });

  it('removes the libfaketime semaphore of a killed process', async () => {
    await observeOffsets(ONE_MINUTE_SKEW);
    const semaphore = `/dev/shm/sem.faketime_sem_${String(pid)}`;
    expect(existsSync(semaphore)).toBe(true);
    await running?.stop();
    expect(existsSync(semaphore)).toBe(false);
  });

  it.skipIf(missing('python')).each(['linlab-clock-', 'linlab clock-'])(
    'supports time.sleep in Python and detects clock reads, with the directory prefix %j',
    async (prefix) => {
      const folder = mkdtempSync(join(tmpdir(), prefix));
      const watchdog = new Watchdog(folder, fallbackFolder(folder));
      onTestFinished(() => watchdog.finish());
      // Disable access time updates for the directory, where supported, to imitate a noatime mount.
      spawnSync('chattr', ['+A', folder]);
      const faketime = await prepareFaketime(folder);
      const clock = new Clock(join(faketime.folder, 'clock'));
      const fault = { ...ONE_MINUTE_SKEW, byMs: 86_400_000 };
      expect(clock.injectFault(fault)()).toBe(false);
      const restore = clock.injectFault(fault);
      const env = { ...process.env, ...faketime.environment, ...clock.environment };
      const { stdout: seconds, pid } = spawnSync(
        'python3',
        ['-c', 'import time; time.sleep(0.001); print(time.time())'],
        { env },
      );
      // The watchdog removes the shared memory of a process group when it stops tracking the group.
      watchdog.track([pid]);
      watchdog.track([]);
      expect(Math.round((Number(seconds) - Date.now() / 1000) / 3600)).toBe(24);
      expect(restore()).toBe(true);
    },
  );

  it('a clock fault on an idle server counts as effective only if the server has loaded libfaketime', async () => {
    let prefix: string[] = [];
    running = await processSystem({
      ...CLOCK_SERVER,
      command: ({ port }) => [...prefix, process.execPath, SERVER, String(port)],
    }).start('live');
    const idle = scenario(
      [[during(7, 8, get())]],
      [{ kind: 'crash', target: 0, atMs: 0, forMs: 1 }, ONE_MINUTE_SKEW],
    );
    expect((await running.execute(idle)).ineffectiveFaults).toEqual([]);
    prefix = ['env', '-u', 'LD_PRELOAD'];
    expect((await running.execute(idle)).ineffectiveFaults).toEqual([
      { fault: 1, reason: expect.stringContaining('has not loaded libfaketime') },
    ]);
  });

  it('a clock fault is rejected with an explanation if the server does not read the clock through libc', async () => {
    const command = `exec env -u LD_PRELOAD node '${SERVER}' {port}`;
    const withoutFaketime = processSystem({ ...CLOCK_SERVER, command });
    const [rejection, ...others] = (await withoutFaketime.impossible?.(['crash', 'clock'])) ?? [];
    expect([rejection?.fault, others]).toEqual(['clock', []]);
    expect(rejection?.why).toMatch(
      /store does not read the wall clock through libc.*; leave this fault out$/,
    );
    running = await withoutFaketime.start('live');
    await expect(running.execute(scenario([[get()]], [ONE_MINUTE_SKEW]))).rejects.toThrow(
      rejection?.why,
    );
  });
});
