// Tests the power loss fault (`tear`) and the FUSE file system that implements it.

// @module-tag sampled

import fc from 'fast-check';
import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { runs } from '../../support/runs.ts';
import type { Fault } from '../../../src/lab/faults/fault.ts';
import type { RunningSystem } from '../../../src/lab/run/system.ts';
import { FileContent } from '../../../src/systems/server/disk/content.ts';
import { FuseDisks } from '../../../src/systems/real/fuse/disks.ts';
import { processSystem } from '../../../src/systems/real/system.ts';
import { command, during, get, executeAndCheck, put, scenario, STORE } from '../server/store.ts';
import { missing } from '../../support/prerequisites.ts';

const lacksFuse = missing('fuse');

describe.skipIf(lacksFuse)('power loss on a server', () => {
  let running: RunningSystem | null = null;
  afterEach(async () => {
    await running?.stop();
    running = null;
  });

  /** With the seed of these scenarios, this fault discards all unsynced data. */
  const POWER_LOSS: Fault = { kind: 'tear', target: 0, atMs: 2, forMs: 1 };
  it.each([
    ['a server that syncs keeps acknowledged writes', '--synced', 'linearizable'],
    ['a server that does not sync loses an acknowledged write', '', 'violation'],
  ])('%s', async (_, flags, verdict) => {
    running = await processSystem({ ...STORE, command: command(flags) }).start('live');
    const writeThenPowerLoss = scenario([[during(0, 1, put('1'))]], [POWER_LOSS]);
    const { judgement } = await executeAndCheck(running, writeThenPowerLoss);
    expect(judgement.verdict).toBe(verdict);
  });

  it('supports power loss and a full disk in the same run', async () => {
    running = await processSystem({ ...STORE, command: command('--synced') }).start('live');
    const full: Fault = { kind: 'disk-full', target: 0, atMs: 10, forMs: 10 };
    const operations = [
      during(0, 1, put('1')),
      during(11, 12, put('x'.repeat(9000))),
      during(13, 14, get()),
    ];
    const { outcome } = await executeAndCheck(running, scenario([operations], [POWER_LOSS, full]));
    const completions = outcome.history.filter(({ type }) => type !== 'invoke');
    expect(completions.map(({ type }) => type)).toEqual(['ok', 'info', 'fail', 'ok', 'ok']);
    expect(completions[3]).toMatchObject({ output: '1' });
  });
});

const NAME = fc.constantFrom('a', 'b', 'c', 'a/a', 'a/b', 'b/c', 'b/a/c');
const SIZE = fc.oneof(fc.nat(20_000), fc.constantFrom(0, 1, 4095, 4096, 4097, 8192));

/** Generates a file system operation as a function that runs it in a given directory. */
const FILE_OPERATION = fc.oneof(
  fc.tuple(NAME, SIZE, SIZE, fc.nat(255)).map(([name, offset, size, byte]) => (folder: string) => {
    const file = fs.openSync(join(folder, name), fs.constants.O_RDWR | fs.constants.O_CREAT);
    fs.writeSync(file, Buffer.alloc(size, byte), 0, size, offset);
    fs.closeSync(file);
  }),
  fc.tuple(NAME, SIZE).map(([name, size]) => (folder: string) => {
    fs.truncateSync(join(folder, name), size);
  }),
  fc.tuple(NAME, NAME).map(([from, to]) => (folder: string) => {
    fs.renameSync(join(folder, from), join(folder, to));
  }),
  fc.tuple(NAME, NAME).map(([from, to]) => (folder: string) => {
    fs.linkSync(join(folder, from), join(folder, to));
  }),
  fc.tuple(NAME, NAME).map(([to, name]) => (folder: string) => {
    fs.symlinkSync(to, join(folder, name));
    return fs.readlinkSync(join(folder, name));
  }),
  NAME.map((name) => (folder: string) => fs.mkdirSync(join(folder, name), { mode: 0o700 })),
  NAME.map((name) => (folder: string) => fs.rmdirSync(join(folder, name))),
  NAME.map((name) => (folder: string) => fs.unlinkSync(join(folder, name))),
);

/** Returns the names, modes, link counts and contents of a directory tree. */
function snapshotTree(folder: string): unknown[] {
  return fs
    .readdirSync(folder)
    .sort()
    .map((name) => {
      const path = join(folder, name);
      const { mode, nlink } = fs.lstatSync(path);
      const kind = mode & fs.constants.S_IFMT;
      if (kind === fs.constants.S_IFDIR) return [name, mode, nlink, snapshotTree(path)];
      if (kind === fs.constants.S_IFLNK) return [name, fs.readlinkSync(path)];
      return [name, mode, nlink, fs.readFileSync(path).toString('base64')];
    });
}

function resultOrErrorCode(operation: (folder: string) => unknown, folder: string): unknown {
  try {
    return operation(folder) ?? null;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code;
  }
}

/** Syncs a directory and every file in it. */
function syncAll(folder: string): void {
  for (const entry of fs.readdirSync(folder, { withFileTypes: true, recursive: true })) {
    if (!entry.isFile()) continue;
    const file = fs.openSync(join(entry.parentPath, entry.name), 'r');
    fs.fsyncSync(file);
    fs.closeSync(file);
  }
  const directoryFd = fs.openSync(folder, 'r');
  fs.fsyncSync(directoryFd);
  fs.closeSync(directoryFd);
}

describe.skipIf(lacksFuse)('FuseDisks', () => {
  const scratch = fs.mkdtempSync(join(tmpdir(), 'linlab-power-'));
  let disks: FuseDisks;
  beforeAll(async () => (disks = await FuseDisks.mount(scratch, 1, 2 ** 22)));
  afterAll(async () => {
    await disks.unmount();
    fs.rmSync(scratch, { recursive: true });
  });

  it('fails with ENOSPC at its capacity and reclaims the space of deleted files', async () => {
    const file = join(disks.folderOf(0), 'much');
    const part = Buffer.alloc(2 ** 18, 1);
    const write = () => fs.appendFileSync(file, part);
    for (let nth = 0; nth < 16; nth++) write();
    expect(write).toThrow('ENOSPC');
    fs.unlinkSync(file);
    // The kernel releases a file asynchronously, after `unlink` has returned.
    await expect.poll(() => fs.statfsSync(disks.folderOf(0)).bfree).toBeGreaterThan(0);
    write();
    fs.unlinkSync(file);
  });

  it('behaves like the native file system and keeps synced data after power loss', async () => {
    let nth = 0;
    const inputs = fc.tuple(fc.array(FILE_OPERATION, { maxLength: 30 }), fc.nat());
    const property = fc.asyncProperty(inputs, async ([operations, seed]) => {
      const [nativeDirectory, fuseDirectory] = [
        join(scratch, `run${nth}`),
        join(disks.folderOf(0), `run${nth}`),
      ];
      nth++;
      for (const folder of [nativeDirectory, fuseDirectory]) fs.mkdirSync(folder);
      for (const operation of operations)
        expect(resultOrErrorCode(operation, fuseDirectory)).toEqual(
          resultOrErrorCode(operation, nativeDirectory),
        );
      expect(snapshotTree(fuseDirectory)).toEqual(snapshotTree(nativeDirectory));
      syncAll(fuseDirectory);
      await disks.cutPower(0, seed);
      expect(snapshotTree(fuseDirectory)).toEqual(snapshotTree(nativeDirectory));
      for (const folder of [nativeDirectory, fuseDirectory]) fs.rmSync(folder, { recursive: true });
    });
    await fc.assert(property, { numRuns: runs(400) });
  });

  it('loses exactly the sectors that a fault names', async () => {
    const file = join(disks.folderOf(0), 'torn');
    await disks.cutPower(0, 0, { lost: {} });
    fs.writeFileSync(file, 'a'.repeat(1500));
    await disks.cutPower(0, 0, { lost: { sectors: [2, 3] } });
    expect(fs.readFileSync(file)).toHaveLength(1024);
    fs.rmSync(file);
  });

  it.skipIf(missing('python'))(
    'preserves preallocated space, holes, extended attributes and exchanged names after power loss',
    async () => {
      const script = `${import.meta.dirname}/fixtures/file-calls.py`;
      const run = (step: string) =>
        String(execFileSync('python3', [script, disks.folderOf(0), step]));
      run('prepare');
      await disks.cutPower(0, 1);
      await disks.fill(0);
      expect(run('check')).toBe("ENOSPC\n61000064 00\n['user.term'] b'7' True\n");
      await disks.free(0);
    },
  );
});

it('after power loss, each sector has either its synced or its latest content', () => {
  const part = fc.tuple(fc.nat(30_000), fc.nat(9000));
  const parts = fc.array(part, { maxLength: 6 });
  const property = fc.property(
    parts,
    parts,
    fc.infiniteStream(fc.nat()),
    (synced, unsynced, randomValues) => {
      const [content, before, after] = [new FileContent(), new FileContent(), new FileContent()];
      for (const [offset, size] of synced) {
        for (const file of [content, before, after]) file.write(offset, Buffer.alloc(size, 1));
      }
      content.sync();
      for (const [offset, size] of unsynced) {
        for (const file of [content, after]) file.write(offset, Buffer.alloc(size, 2));
      }
      const random = (below: number): number => (randomValues.next().value as number) % below;
      content.cutPower(random, random(2) === 0);
      expect(content.size).toBeGreaterThanOrEqual(before.size);
      expect(content.size).toBeLessThanOrEqual(after.size);
      for (let offset = 0; offset < content.size; offset += 512) {
        const length = Math.min(512, content.size - offset);
        const sector = content.read(offset, length).toString('hex');
        const possible = [before, after].map((file) => {
          return Buffer.concat([file.read(offset, length), Buffer.alloc(length)], length).toString(
            'hex',
          );
        });
        expect(possible).toContain(sector);
      }
    },
  );
  fc.assert(property, { numRuns: runs(1000) });
});
