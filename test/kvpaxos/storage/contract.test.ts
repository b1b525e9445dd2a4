// Contract tests that both the simulated disk and the file-backed disk must pass.

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, describe, expect, test } from 'vitest';
import { formatFiles, openFiles } from '../../../src/kvpaxos/runtime/files/files.ts';
import type { OpenFiles } from '../../../src/kvpaxos/runtime/files/files.ts';
import { NODE_LAYER } from '../../../src/kvpaxos/runtime/files/node-layer.ts';
import type { DurableRecord } from '../../../src/kvpaxos/protocol/record.ts';
import type {
  DiskEvent,
  DiskWrite,
  InitialDiskContents,
  Recovery,
} from '../../../src/kvpaxos/storage/disk.ts';
import type { SimulatedDisk } from '../../../src/kvpaxos/storage/simulated.ts';
import {
  complete,
  crash,
  formattedDisk,
  recover,
  submitWrite,
  unsyncedWrites,
} from '../../../src/kvpaxos/storage/simulated.ts';
import { acceptance, IDENTITY, promise, snapshotOf } from './arbitrary.ts';
import { withFaultInjection } from './faulty-layer.ts';

/** A disk under test. */
interface DiskHarness {
  /** Opens and recovers the disk, as a starting replica does. */
  readonly open: () => Promise<Recovery>;
  readonly write: (write: DiskWrite) => void;
  /** Waits for all pending writes, and returns the disk events since the previous call. */
  readonly settle: () => Promise<readonly DiskEvent[]>;
  /** Simulates a crash without waiting for pending writes. */
  readonly crash: () => Promise<void>;
}

const INITIAL_CONTENTS: InitialDiskContents = { records: [IDENTITY], snapshot: snapshotOf(1) };
/** A small segment size forces frequent segment rollover. */
const SEGMENT_BYTES = 4096;

function simulated(): Promise<DiskHarness> {
  const disk: SimulatedDisk = formattedDisk(INITIAL_CONTENTS);
  const settle = (): Promise<readonly DiskEvent[]> => {
    const events = unsyncedWrites(disk).flatMap(({ ticket }) => complete(disk, ticket));
    return Promise.resolve(events);
  };
  return Promise.resolve({
    open: () => Promise.resolve(recover(disk)),
    write: (write) => void submitWrite(disk, write),
    settle,
    crash: () => {
      crash(disk, () => ({ kind: 'lost' }));
      return Promise.resolve();
    },
  });
}

/**
 * Each cleanup closes its disk before removing the directory, because an open disk keeps creating
 * segment files.
 */
const cleanups: (() => Promise<void>)[] = [];

afterEach(async () => {
  for (const cleanup of cleanups.splice(0)) await cleanup();
});

async function files(): Promise<DiskHarness> {
  const path = await mkdtemp(join(tmpdir(), 'linlab-disk-'));
  const lock = (): Promise<() => Promise<void>> => Promise.resolve(() => Promise.resolve());
  await formatFiles(path, INITIAL_CONTENTS, { segmentBytes: SEGMENT_BYTES, lock });
  let layer = withFaultInjection(NODE_LAYER);
  let opened: OpenFiles | null = null;
  let events: DiskEvent[] = [];
  cleanups.push(async () => {
    await opened?.close();
    await rm(path, { recursive: true });
  });
  const open = async (): Promise<Recovery> => {
    layer = withFaultInjection(NODE_LAYER);
    events = [];
    const report = (event: DiskEvent): void => void events.push(event);
    opened = await openFiles(path, report, { layer, segmentBytes: SEGMENT_BYTES, lock });
    return opened.recovery;
  };
  return {
    open,
    write: (write) => opened?.disk.write(write),
    settle: async () => {
      await opened?.settled();
      return events.splice(0);
    },
    crash: async () => {
      layer.kill();
      await opened?.close();
      opened = null;
    },
  };
}

/**
 * Returns the position in the last `durable` event, and asserts that the positions never decrease.
 */
function durableUpTo(events: readonly DiskEvent[]): number {
  const reports = events.flatMap((event) => (event.kind === 'durable' ? [event.upTo] : []));
  expect(reports).toEqual([...reports].sort((left, right) => left - right));
  return reports.at(-1) ?? 0;
}

const persist = (upTo: number, ...records: readonly DurableRecord[]): DiskWrite => ({
  kind: 'persist',
  records,
  upTo,
});

for (const [name, newHarness] of Object.entries({
  'simulated disk': simulated,
  'file-backed disk': files,
})) {
  describe(`contract: ${name}`, () => {
    test('a newly formatted disk recovers its initial contents', async () => {
      const { open } = await newHarness();
      expect(await open()).toEqual({
        contents: { ...INITIAL_CONTENTS, isDoubtful: false, compactedTo: 0 },
        findings: [],
      });
    });

    test('records that were reported durable survive a crash, in order', async () => {
      const { open, write, settle, crash: crashDisk } = await newHarness();
      await open();
      const records = Array.from({ length: 200 }, (_, at) => acceptance(at));
      for (const [index, record] of records.entries()) write(persist(index + 1, record));
      expect(durableUpTo(await settle())).toBe(200);
      await crashDisk();
      const { contents, findings } = await open();
      expect(contents.records).toEqual([IDENTITY, ...records]);
      expect(findings).toEqual([]);
    });

    test('a crash leaves a prefix of the records that were not yet durable', async () => {
      const { open, write, settle, crash: crashDisk } = await newHarness();
      await open();
      write(persist(1, promise(1)));
      expect(durableUpTo(await settle())).toBe(1);
      for (let at = 0; at < 40; at++) write(persist(at + 2, acceptance(at)));
      await crashDisk();
      const { records } = (await open()).contents;
      const all = [IDENTITY, promise(1), ...Array.from({ length: 40 }, (_, at) => acceptance(at))];
      expect(records.length).toBeGreaterThanOrEqual(2);
      expect(records).toEqual(all.slice(0, records.length));
    });

    test('records accumulate across repeated crashes and restarts', async () => {
      const { open, write, settle, crash: crashDisk } = await newHarness();
      for (let incarnation = 1; incarnation <= 5; incarnation++) {
        const { contents } = await open();
        expect(contents.records).toHaveLength(incarnation);
        write(persist(1, promise(incarnation)));
        expect(durableUpTo(await settle())).toBe(1);
        await crashDisk();
      }
    });

    test('a rewrite replaces all earlier records, and later writes follow it', async () => {
      const { open, write, settle, crash: crashDisk } = await newHarness();
      await open();
      write(persist(1, promise(1)));
      write({ kind: 'rewrite', records: [IDENTITY, promise(2)] });
      write(persist(2, acceptance(1)));
      write({ kind: 'rewrite', records: [IDENTITY, promise(3)] });
      write(persist(3, acceptance(2)));
      expect(durableUpTo(await settle())).toBe(3);
      await crashDisk();
      expect((await open()).contents.records).toEqual([IDENTITY, promise(3), acceptance(2)]);
    });

    test('recovery returns the newest snapshot and the compaction point', async () => {
      const { open, write, settle, crash: crashDisk } = await newHarness();
      await open();
      for (const slot of [5, 9, 14]) {
        write({ kind: 'save-snapshot', snapshot: snapshotOf(slot) });
        expect(await settle()).toEqual([{ kind: 'snapshot-durable', slot }]);
      }
      write({ kind: 'rewrite', records: [IDENTITY, acceptance(11), acceptance(20)] });
      write(persist(0));
      expect(await settle()).toEqual([{ kind: 'durable', upTo: 0 }]);
      await crashDisk();
      const { contents } = await open();
      expect(contents).toMatchObject({ snapshot: snapshotOf(14), compactedTo: 11 });
      await crashDisk();
      expect((await open()).contents).toEqual(contents);
    });

    test('records larger than a segment survive a crash', async () => {
      const { open, write, settle, crash: crashDisk } = await newHarness();
      await open();
      const large = [0, 1, 2].map((at) => acceptance(at, 'large '.repeat(3000)));
      for (const [index, record] of large.entries()) {
        write(persist(index + 1, record));
        expect(durableUpTo(await settle())).toBe(index + 1);
      }
      write({ kind: 'rewrite', records: [IDENTITY, ...large] });
      write(persist(4, promise(1)));
      await settle();
      await crashDisk();
      expect((await open()).contents.records).toEqual([IDENTITY, ...large, promise(1)]);
    });
  });
}
