// Tests the disk-full fault on real processes.

// @module-tag own-process

import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import type { Fault } from '../../../src/lab/faults/fault.ts';
import type { RunningSystem } from '../../../src/lab/run/system.ts';
import { startRealCluster } from '../../../src/systems/real/starter.ts';
import { FuseDisks } from '../../../src/systems/real/fuse/disks.ts';
import { processSystem } from '../../../src/systems/real/system.ts';
import { during, get, executeAndCheck, put, scenario, STORE } from '../server/store.ts';
import { missing } from '../../support/prerequisites.ts';

// Point TMPDIR at a symbolic link, as it is on some machines.
const scratch = mkdtempSync(join(tmpdir(), 'linlab disks-'));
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

const DISK_FULL: Fault = { kind: 'disk-full', target: 0, atMs: 10, forMs: 10 };
/** The store has no handler for a failed write. */
const EXITING_STORE = { ...STORE, exitsOnPurpose: ['disk-full'] } as const;
/** A value too large to fit in the unused space of a file's last page. */
const LARGE_VALUE = 'x'.repeat(9000);

describe.skipIf(missing('namespaces'))('the disk-full fault', () => {
  it('rejects writes, preserves existing data and accepts writes again afterward', async () => {
    running = await processSystem(EXITING_STORE).start('live');
    const operations = [
      during(0, 1, put('1')),
      during(11, 12, put(LARGE_VALUE)),
      // This read waits until the failed write has taken the server down.
      during(13, 14, get()),
      during(21, 22, put('2', 'y')),
    ];
    const { outcome, judgement } = await executeAndCheck(
      running,
      scenario([operations], [DISK_FULL]),
    );
    const completions = outcome.history.filter(({ type }) => type !== 'invoke');
    expect(completions.map(({ type }) => type)).toEqual(['ok', 'info', 'fail', 'ok', 'ok', 'ok']);
    expect(completions.slice(4)).toMatchObject([{ output: '1' }, { output: '2' }]);
    expect(judgement.verdict).toBe('linearizable');
  });

  it('recovers a server that crashed on a full disk once space is available', async () => {
    running = await processSystem(EXITING_STORE).start('live');
    const crash: Fault = { kind: 'crash', target: 0, atMs: 12, forMs: 2 };
    const operations = [during(0, 1, put('1')), during(21, 22, get())];
    const { outcome, judgement } = await executeAndCheck(
      running,
      scenario([operations], [DISK_FULL, crash]),
    );
    const [diskFullPeriod, crashPeriod] = outcome.faultPeriods;
    expect(crashPeriod?.toMs).toBeLessThan(diskFullPeriod?.toMs ?? 0);
    expect(outcome.history.at(-1)).toMatchObject({ type: 'ok', output: '1' });
    expect(judgement.verdict).toBe('linearizable');
  });

  it.skipIf(missing('fuse'))(
    'a full disk rejects even a small append, and the fault is reported as ineffective if nothing is written',
    async () => {
      running = await processSystem({ ...STORE, timeoutMs: 20_000 }).start('live');
      const first = during(0, 1, put('1'));
      const writeOutcome = await running.execute(
        scenario([[first, during(11, 12, put('2'))]], [DISK_FULL]),
      );
      expect([writeOutcome.history[3]?.type, writeOutcome.ineffectiveFaults]).toEqual(['info', []]);
      const readOutcome = await running.execute(
        scenario([[first, during(11, 12, get())]], [DISK_FULL]),
      );
      expect(readOutcome.ineffectiveFaults?.[0]?.reason).toContain('needed no new space');
    },
  );

  it('falls back to a tmpfs without FUSE', async () => {
    const mount = vi.spyOn(FuseDisks, 'mount').mockRejectedValue(new Error('no /dev/fuse'));
    onTestFinished(() => mount.mockRestore());
    running = await processSystem({ ...STORE, timeoutMs: 20_000 }).start('live');
    const { history } = await running.execute(
      scenario([[during(0, 1, put('1')), during(11, 12, put(LARGE_VALUE))]], [DISK_FULL]),
    );
    expect([history[1]?.type, history[3]?.type]).toEqual(['ok', 'info']);
  });

  it('rejects a fault that requests disk I/O errors, and names the fault for them', async () => {
    running = await processSystem(STORE).start('live');
    const failing = scenario([[get()]], [{ ...DISK_FULL, io: true }]);
    await expect(running.execute(failing)).rejects.toThrow('Use the fault io-error');
  });
});

it.skipIf(missing('fuse')).each(['disk-full', 'tear'] as const)(
  'a node on a private disk for %s faults can resolve its data directory and keeps its working directory and user',
  async (fault) => {
    const script = `
      console.log(fs.readFileSync(fs.realpathSync.native(process.argv[1]), 'utf8'), process.cwd(), String(process.getuid()));
      net.createServer().listen(process.argv[2], '127.0.0.1');`;
    const cwd = import.meta.dirname;
    const cluster = await startRealCluster(
      {
        ...STORE,
        cwd,
        ready: /\n/,
        command({ dir, port }) {
          writeFileSync(`${dir}/config`, 'settings');
          return [process.execPath, '-e', script, `${dir}/config`, String(port)];
        },
      },
      new Set([fault]),
    );
    onTestFinished(() => cluster.stop());
    expect(cluster.nodeAt(0).program.output).toBe(
      `settings ${cwd} ${String(process.getuid?.())}\n`,
    );
  },
);
