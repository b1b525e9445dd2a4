// A data directory belongs to one replica of one cluster, and only one process may use it at a
// time.

import { execFileSync } from 'node:child_process';
import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { hostname, tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, describe, expect, test } from 'vitest';
import { formatFiles, openFiles } from '../../../src/kvpaxos/runtime/files/files.ts';
import { slotAt } from '../../../src/kvpaxos/protocol/ids.ts';
import type { InitialDiskContents } from '../../../src/kvpaxos/storage/disk.ts';
import { IDENTITY } from './arbitrary.ts';
import { missing } from '../../support/prerequisites.ts';

const INITIAL_CONTENTS: InitialDiskContents = { records: [IDENTITY], snapshot: null };
const SMALL_SEGMENTS = { segmentBytes: 8192 };
const ignore = (): void => undefined;
/** Arguments for `unshare` that create a separate PID namespace, as a container does. */
const CONTAINER = ['--user', '--map-root-user', '--pid', '--fork', '--mount-proc'];
const OPENER = [
  ...['--import', 'tsx', '-C', '@linlab/source'],
  fileURLToPath(new URL('fixtures/opener.ts', import.meta.url)),
];

const temporaryDirectories: string[] = [];

async function makeTemporaryDirectory(): Promise<string> {
  const path = await mkdtemp(join(tmpdir(), 'linlab-owners-'));
  temporaryDirectories.push(path);
  return path;
}

afterEach(async () => {
  for (const path of temporaryDirectories.splice(0)) await rm(path, { recursive: true });
});

describe('data directory ownership and locking', () => {
  test('rejects a directory that belongs to another cluster or replica', async () => {
    const path = await makeTemporaryDirectory();
    const owner = { cluster: '3f1c5a7be2d94c06', replica: 1 };
    await formatFiles(path, INITIAL_CONTENTS, { ...SMALL_SEGMENTS, owner });
    const otherCluster = { ...owner, cluster: '00000000000000ab' };
    await expect(openFiles(path, ignore, { owner: otherCluster })).rejects.toMatchObject({
      code: 'foreign',
      message: expect.stringMatching(
        /is the data directory of replica 1 of cluster 3f1c5a7be2d94c06, not/,
      ) as string,
    });
    const openAsOtherReplica = openFiles(path, ignore, { owner: { ...owner, replica: 0 } });
    await expect(openAsOtherReplica).rejects.toMatchObject({ code: 'foreign' });
    const { isAdopted, close } = await openFiles(path, ignore, { ...SMALL_SEGMENTS, owner });
    await close();
    expect(isAdopted).toBe(false);
  });

  test('records the owner when a directory without one is first opened', async () => {
    const path = await makeTemporaryDirectory();
    await formatFiles(path, INITIAL_CONTENTS, SMALL_SEGMENTS);
    const wrongOwner = { cluster: '3f1c5a7be2d94c06', replica: 0 };
    await expect(openFiles(path, ignore, { owner: wrongOwner })).rejects.toMatchObject({
      code: 'foreign',
    });
    for (const isFirst of [true, false]) {
      const options = { ...SMALL_SEGMENTS, owner: { ...wrongOwner, replica: 1 } };
      const { isAdopted, close } = await openFiles(path, ignore, options);
      await close();
      expect(isAdopted).toBe(isFirst);
    }
  });

  test('the manifest keeps its revision number, its peers’ revision numbers and the range of chosen slots after reopening', async () => {
    const path = await makeTemporaryDirectory();
    await formatFiles(path, INITIAL_CONTENTS, SMALL_SEGMENTS);
    const first = await openFiles(path, ignore, SMALL_SEGMENTS);
    const chosen = { from: slotAt(3), upTo: slotAt(2 ** 40) };
    await first.saveMetadata({ peerRevisions: new Map([[2, 70_000]]), chosen: null });
    await first.saveMetadata({ peerRevisions: new Map([[2, 70_001]]), chosen }, 500);
    await first.close();
    const { changeBeforeOpen, peerRevisions, recovery, close } = await openFiles(
      path,
      ignore,
      SMALL_SEGMENTS,
    );
    await close();
    expect(recovery.contents).toMatchObject({ chosen });
    expect(changeBeforeOpen).toBe(501);
    expect([...peerRevisions]).toEqual([[2, 70_001]]);
  });

  test('rejects a locked directory, but takes over the lock of a dead process', async () => {
    const path = await makeTemporaryDirectory();
    await formatFiles(path, INITIAL_CONTENTS, SMALL_SEGMENTS);
    const { close } = await openFiles(path, ignore, SMALL_SEGMENTS);
    await expect(openFiles(path, ignore, SMALL_SEGMENTS)).rejects.toMatchObject({
      code: 'locked',
      path,
    });
    await close();
    // This process cannot exist, because Linux PIDs are at most 2^22.
    await writeFile(join(path, 'lock'), '9999999 1\n');
    await (await openFiles(path, ignore, SMALL_SEGMENTS)).close();
    // Simulate PID reuse: the PID exists, but has a different start time.
    await writeFile(join(path, 'lock'), `${String(process.pid)} 1\n`);
    await (await openFiles(path, ignore, SMALL_SEGMENTS)).close();
    expect(await readdir(path)).not.toContain('lock');
  });

  test('honors a lock whose holder is running even if its PID is not visible', async () => {
    // The path exceeds the length limit of a Unix socket address.
    const path = join(await makeTemporaryDirectory(), 'd'.repeat(120));
    await formatFiles(path, INITIAL_CONTENTS, SMALL_SEGMENTS);
    const { close } = await openFiles(path, ignore, SMALL_SEGMENTS);
    const lock = await readFile(join(path, 'lock'), 'utf8');
    await writeFile(join(path, 'lock'), lock.replace(/^\d+ \d+/, '9999999 1'));
    await expect(openFiles(path, ignore, SMALL_SEGMENTS)).rejects.toMatchObject({ code: 'locked' });
    await close();
    expect((await readdir(path)).filter((name) => /lock|holder/.test(name))).toEqual([]);
  });

  test('honors a lock from another machine and explains how to remove it', async () => {
    const path = await makeTemporaryDirectory();
    await formatFiles(path, INITIAL_CONTENTS, SMALL_SEGMENTS);
    const boot = '11111111-2222-3333-4444-555555555555';
    await writeFile(join(path, 'lock'), `7 1 ${boot} elsewhere holder-0123abcd.socket\n`);
    await expect(openFiles(path, ignore, SMALL_SEGMENTS)).rejects.toMatchObject({
      code: 'locked',
      message: expect.stringMatching(/process 7 on elsewhere, .* delete .*lock$/) as string,
    });
    // A lock from an earlier boot of this machine is stale.
    await writeFile(join(path, 'lock'), `7 1 ${boot} ${hostname()} holder-0123abcd.socket\n`);
    await (await openFiles(path, ignore, SMALL_SEGMENTS)).close();
  });

  test.skipIf(missing('pid-namespaces'))(
    'honors a lock that is held in another PID namespace',
    async () => {
      const path = await makeTemporaryDirectory();
      await formatFiles(path, INITIAL_CONTENTS);
      // The lock must hold even though `execFileSync` blocks the holder's event loop.
      const open = (): string => {
        const argv = [...CONTAINER, process.execPath, ...OPENER, path];
        return execFileSync('unshare', argv, { encoding: 'utf8' });
      };
      const { close } = await openFiles(path, ignore);
      expect(open()).toBe('locked');
      await close();
      expect(open()).toBe('opened');
    },
  );
});
