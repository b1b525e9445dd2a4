// Programs whose disk is full for a while.

import { mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from 'vitest';
import type { Fault } from '../../../src/lab/faults/fault.ts';
import type { RunningSystem } from '../../../src/lab/run/system.ts';
import { processSystem } from '../../../src/systems/process/system.ts';
import { get, judged, put, scenario, STORE } from './store.ts';
import { missing } from '../../setup/prerequisites.ts';

// On some machines the folder for such things is reached by a link.
const scratch = mkdtempSync(join(tmpdir(), 'linlab-disks-'));
beforeAll(() => {
  symlinkSync(scratch, join(scratch, 'link'));
  vi.stubEnv('TMPDIR', join(scratch, 'link'));
});
afterAll(() => {
  vi.unstubAllEnvs();
  rmSync(scratch, { recursive: true });
});

let running: RunningSystem | null = null;
afterEach(async () => {
  await running?.stop();
  running = null;
});

const FULL: Fault = { kind: 'disk-full', target: 0, atMs: 500, forMs: 1500 };
/** More than fits into what is left of a file's last page. */
const LARGE = 'x'.repeat(9000);

describe.skipIf(missing('namespaces'))('a full disk', () => {
  it('takes no write, keeps what it has, and works again', async () => {
    running = await processSystem(STORE).start('live');
    const asked = [put('1'), { ...put(LARGE), afterMs: 1000 }, { ...put('2', 'y'), afterMs: 2000 }];
    const { outcome, judgement } = await judged(running, scenario([asked], [FULL]));
    const ends = outcome.history.filter(({ type }) => type !== 'invoke');
    expect(ends.map(({ type }) => type)).toEqual(['ok', 'info', 'ok', 'ok', 'ok']);
    expect(ends.slice(3)).toMatchObject([{ output: '1' }, { output: '2' }]);
    expect(judgement.verdict).toBe('linearizable');
  });

  it('keeps a program that was killed from starting until there is room', async () => {
    running = await processSystem(STORE).start('live');
    const crash: Fault = { kind: 'crash', target: 0, atMs: 700, forMs: 100 };
    const asked = [put('1'), { ...get(), afterMs: 2500 }];
    const { outcome, judgement } = await judged(running, scenario([asked], [FULL, crash]));
    const [full, killed] = outcome.faultPeriods;
    expect(killed?.toMs).toBeLessThan(full?.toMs ?? 0);
    expect(outcome.history.at(-1)).toMatchObject({ type: 'ok', output: '1' });
    expect(judgement.verdict).toBe('linearizable');
  });

  it('has no errors of a device', async () => {
    running = await processSystem(STORE).start('live');
    const failing = scenario([[get()]], [{ ...FULL, io: true }]);
    await expect(running.execute(failing)).rejects.toThrow('have no errors (io)');
  });
});
