// Tests the file storage in a real directory.

import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, describe, expect, test } from 'vitest';
import { slotAt } from '../../../src/kvpaxos/protocol/ids.ts';
import {
  formatFiles,
  inspectFiles,
  moveFiles,
  openFiles,
  recoverFiles,
} from '../../../src/kvpaxos/runtime/files/files.ts';
import { NODE_LAYER } from '../../../src/kvpaxos/runtime/files/node-layer.ts';
import type { InitialDiskContents } from '../../../src/kvpaxos/storage/disk.ts';
import { acceptance, IDENTITY, promise, snapshotOf } from './arbitrary.ts';
import { withFaultInjection } from './faulty-layer.ts';

const INITIAL_CONTENTS: InitialDiskContents = { records: [IDENTITY], snapshot: snapshotOf(1, 1) };

const temporaryDirectories: string[] = [];

async function makeTemporaryDirectory(): Promise<string> {
  const path = await mkdtemp(join(tmpdir(), 'linlab-files-'));
  temporaryDirectories.push(path);
  return path;
}

afterEach(async () => {
  for (const path of temporaryDirectories.splice(0)) await rm(path, { recursive: true });
});

const ignore = (): void => undefined;
const SMALL_SEGMENTS = { segmentBytes: 8192 };

describe('data directory', () => {
  test('formatFiles rejects a directory that is already formatted', async () => {
    const path = join(await makeTemporaryDirectory(), 'deep', 'disk');
    await formatFiles(path, INITIAL_CONTENTS, SMALL_SEGMENTS);
    await expect(formatFiles(path, INITIAL_CONTENTS, SMALL_SEGMENTS)).rejects.toMatchObject({
      code: 'formatted',
      path,
    });
  });

  test('a directory that has only a snapshot can be neither formatted nor opened', async () => {
    const path = await makeTemporaryDirectory();
    await writeFile(join(path, 'snapshot-00000001'), 'the last copy');
    await expect(formatFiles(path, INITIAL_CONTENTS)).rejects.toMatchObject({ code: 'formatted' });
    await expect(openFiles(path, ignore)).rejects.toThrow(/only a part .*snapshot-00000001/);
  });

  test(
    'moveFiles leaves the old or the new data intact, wherever it is killed',
    { tags: 'slow' },
    async () => {
      const newContents = { records: [IDENTITY], snapshot: snapshotOf(2, 1) };
      const slots = new Set<number | undefined>();
      for (let at = 1, isDone = false; !isDone; at++) {
        const source = await makeTemporaryDirectory();
        const path = await makeTemporaryDirectory();
        await formatFiles(path, INITIAL_CONTENTS, SMALL_SEGMENTS);
        await formatFiles(source, newContents, { ...SMALL_SEGMENTS, fileId: 2 });
        const layer = withFaultInjection(NODE_LAYER, { kind: 'kill', at });
        isDone = await moveFiles(source, path, { layer }).then(
          () => true,
          () => false,
        );
        const { contents, findings } = await recoverFiles(path, SMALL_SEGMENTS);
        expect(findings).toEqual([]);
        slots.add(contents.snapshot?.header.slot);
      }
      expect([...slots]).toEqual([1, 2]);
    },
  );

  test('each kind of evidence about the state survives reopening, until it is cleared', async () => {
    const path = await makeTemporaryDirectory();
    await formatFiles(path, INITIAL_CONTENTS, SMALL_SEGMENTS);
    const disputed = { disputedSlot: slotAt(2 ** 40), agreedUpTo: slotAt(7) };
    const contested = { contestedSlot: slotAt(3), agreedUpTo: slotAt(2) };
    const confirmed = { agreedUpTo: slotAt(2 ** 41) };
    const none = {
      contestedSlot: undefined,
      disputedSlot: undefined,
      isDiverged: false,
      agreedUpTo: undefined,
    };
    // Version 0.5.0 wrote only the mark of a diverged replica, so its slots read as zeros.
    const released = { disputedSlot: slotAt(0), agreedUpTo: slotAt(0), isDiverged: true };
    let files = await openFiles(path, ignore, SMALL_SEGMENTS);
    for (const evidence of [contested, disputed, confirmed, released, {}]) {
      await files.saveMetadata({ ...none, ...evidence });
      await files.close();
      expect((await readFile(join(path, 'manifest')))[415] === 1).toBe(evidence === released);
      files = await openFiles(path, ignore, SMALL_SEGMENTS);
      expect({ ...none, ...files.recovery.contents }).toMatchObject({ ...none, ...evidence });
    }
    await files.close();
  });

  test('makeDirectory syncs the parent of every directory that it creates', async () => {
    const path = await makeTemporaryDirectory();
    const synced: string[] = [];
    const layer = {
      ...NODE_LAYER,
      syncDirectory: (directory: string) => {
        synced.push(directory);
        return NODE_LAYER.syncDirectory(directory);
      },
    };
    await layer.makeDirectory(join(path, 'a', 'b', 'c'));
    expect(synced).toEqual([join(path, 'a', 'b'), join(path, 'a'), path]);
  });

  test('opening or inspecting an empty or missing directory fails with not-formatted', async () => {
    const path = await makeTemporaryDirectory();
    for (const directory of [path, join(path, 'absent')]) {
      await expect(openFiles(directory, ignore)).rejects.toMatchObject({ code: 'not-formatted' });
      await expect(inspectFiles(directory)).rejects.toMatchObject({ code: 'not-formatted' });
    }
  });

  test('a missing manifest is treated as possible data loss, not as a new directory', async () => {
    const path = await makeTemporaryDirectory();
    await formatFiles(path, INITIAL_CONTENTS, SMALL_SEGMENTS);
    await rm(join(path, 'manifest'));
    await expect(formatFiles(path, INITIAL_CONTENTS, SMALL_SEGMENTS)).rejects.toMatchObject({
      code: 'formatted',
    });
    const { recovery, close } = await openFiles(path, ignore, SMALL_SEGMENTS);
    await close();
    expect(recovery.contents).toMatchObject({ ...INITIAL_CONTENTS, isDoubtful: true });
    expect(recovery.findings).toEqual([{ kind: 'manifest-lost' }]);
    expect(await readdir(path)).toContain('segment-00000001.doubtful');
  });

  test('a second restart still reports possible data loss', async () => {
    const path = await makeTemporaryDirectory();
    await formatFiles(path, INITIAL_CONTENTS, SMALL_SEGMENTS);
    await rm(join(path, 'manifest'));
    await (await openFiles(path, ignore, SMALL_SEGMENTS)).close();
    const { recovery, close } = await openFiles(path, ignore, SMALL_SEGMENTS);
    await close();
    expect(recovery.contents.isDoubtful).toBe(true);
    expect(recovery.findings).toEqual([{ kind: 'in-doubt' }]);
  });

  test('inspectFiles describes the manifest, segments and snapshots', async () => {
    const path = await makeTemporaryDirectory();
    await formatFiles(path, INITIAL_CONTENTS, SMALL_SEGMENTS);
    const { disk, close } = await openFiles(path, ignore, SMALL_SEGMENTS);
    disk.write({ kind: 'persist', records: [promise(3), acceptance(0)], upTo: 2 });
    await close();
    const lines = await inspectFiles(path);
    expect(lines).toEqual(await inspectFiles(path));
    expect(lines).toMatchInlineSnapshot(`
      [
        "manifest: no owner recorded",
        "  revision 2",
        "  log in segments 1 to 1, with all acceptances from slot 0 on",
        "  snapshots 1 (slots below 1)",
        "segment 1: 20 sectors, begins the log after record 0",
        "  sector 2: records 1 to 1, synced through record 0",
        "    1 identity of replica 1, generation 0",
        "  sector 4: records 2 to 3, synced through record 1",
        "    2 promise of 3.2",
        "    3 acceptance of 2.1 at slot 0",
        "snapshot 1: covers the slots below 1, 1 chunk, configuration 0",
        "recovery: 3 records, snapshot of slot 1",
      ]
    `);
  });

  test('recovery marks an acceptance as lost when a bit is flipped in its file', async () => {
    const path = await makeTemporaryDirectory();
    await formatFiles(path, INITIAL_CONTENTS, SMALL_SEGMENTS);
    const { disk, close } = await openFiles(path, ignore, SMALL_SEGMENTS);
    disk.write({ kind: 'persist', records: [promise(3)], upTo: 1 });
    disk.write({ kind: 'persist', records: [acceptance(0)], upTo: 2 });
    await close();
    const name = join(path, 'segment-00000001');
    const { bytes } = await NODE_LAYER.read(name);
    const at = Buffer.from(bytes).indexOf('value 0');
    expect(at).toBeGreaterThan(0);
    bytes[at] = (bytes[at] ?? 0) ^ 1;
    await writeFile(name, bytes);
    const { recovery, close: closeAgain } = await openFiles(path, ignore, SMALL_SEGMENTS);
    await closeAgain();
    expect(recovery.contents.records.map(({ kind }) => kind)).toEqual([
      'identity',
      'promise',
      'lost-acceptance',
    ]);
  });
});
