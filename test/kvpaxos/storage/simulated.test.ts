// Tests the simulated disk: the order of its events, its crash behavior, and the fast recovery path
// that skips byte encoding.

// @module-tag sampled

import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { NEWEST_FORMAT } from '../../../src/kvpaxos/protocol/configuration.ts';
import type { DurableRecord, RecoveredRecord } from '../../../src/kvpaxos/protocol/record.ts';
import type { DiskWrite } from '../../../src/kvpaxos/storage/disk.ts';
import { isDamage } from '../../../src/kvpaxos/storage/finding.ts';
import { listDiskFiles, readSimulated } from '../../../src/kvpaxos/storage/simulated-image.ts';
import type { CrashOutcome, SimulatedDisk } from '../../../src/kvpaxos/storage/simulated.ts';
import {
  blankDisk,
  complete,
  crash,
  fail,
  damageSector,
  recover,
  submitWrite,
  unsyncedWrites,
  useFormat,
} from '../../../src/kvpaxos/storage/simulated.ts';
import { acceptance, batch, IDENTITY, promise, snapshotOf } from './arbitrary.ts';
import { isSameOrLost } from './recovery-assertions.ts';
import {
  KEPT,
  LOST,
  SECTOR_FAULTS,
  crashAndRecover,
  newDisk,
  persist,
  syncWrites,
} from './simulated-helpers.ts';

describe('disk events', () => {
  test('a write that completes out of order is reported only after the earlier write completes', () => {
    const disk = newDisk();
    const first = submitWrite(disk, persist(1, promise(1)));
    const second = submitWrite(disk, persist(3, acceptance(0), acceptance(1)));
    expect(complete(disk, second)).toEqual([]);
    expect(complete(disk, first)).toEqual([{ kind: 'durable', upTo: 3 }]);
  });

  test('a snapshot becomes durable independently of pending log writes', () => {
    const disk = newDisk();
    submitWrite(disk, persist(1, promise(1)));
    const ticket = submitWrite(disk, { kind: 'save-snapshot', snapshot: snapshotOf(5) });
    expect(complete(disk, ticket)).toEqual([{ kind: 'snapshot-durable', slot: 5 }]);
  });

  test('each write uses the current format, and a log with mixed formats is readable', () => {
    const disk = newDisk();
    useFormat(disk, 1);
    syncWrites([persist(1, acceptance(0))], disk);
    const old = listDiskFiles(disk.stored);
    useFormat(disk, 2);
    syncWrites([persist(2, acceptance(1))], disk);
    expect(disk.stored.segment?.writes.map(({ format }) => format)).toEqual([NEWEST_FORMAT, 1, 2]);
    expect(listDiskFiles(disk.stored)).not.toEqual(old);
    const { records } = readSimulated(disk.stored, []);
    expect(records).toEqual([IDENTITY, acceptance(0), acceptance(1)]);
  });

  test('a failed disk ignores further writes', () => {
    const disk = newDisk();
    submitWrite(disk, persist(1, promise(1)));
    expect(fail(disk, 'no space')).toEqual([{ kind: 'disk-failed', reason: 'no space' }]);
    submitWrite(disk, persist(2, promise(2)));
    expect(unsyncedWrites(disk)).toHaveLength(1);
    expect(crashAndRecover(disk, () => KEPT).contents.records).toEqual([IDENTITY, promise(1)]);
  });
});

describe('crash', () => {
  test('a crash keeps synced writes and may lose unsynced ones', () => {
    const disk = syncWrites([persist(1, promise(1))]);
    submitWrite(disk, persist(2, promise(2)));
    const { contents, findings } = crashAndRecover(disk);
    expect(contents.records).toEqual([IDENTITY, promise(1)]);
    expect(findings).toEqual([]);
  });

  test('recovery drops unsynced writes that follow a lost write without reporting a possible loss of durable data', () => {
    const disk = newDisk();
    const [lost] = [promise(1), acceptance(0), acceptance(1)].map((record, index) =>
      submitWrite(disk, persist(index + 1, record)),
    );
    const { contents, findings } = crashAndRecover(disk, (ticket) =>
      ticket === lost ? LOST : KEPT,
    );
    expect(contents).toMatchObject({ records: [IDENTITY], isDoubtful: false });
    expect(findings).toEqual([{ kind: 'hole', sequence: 2, dropped: 2 }]);
  });

  test('a log rewrite is atomic, and later writes survive a crash only if the rewrite does', () => {
    for (const outcome of [LOST, { kind: 'torn', sectors: 1 } as const]) {
      const disk = syncWrites([persist(1, promise(1))]);
      const ticket = submitWrite(disk, { kind: 'rewrite', records: [IDENTITY] });
      submitWrite(disk, persist(2, promise(2)));
      const { contents } = crashAndRecover(disk, (which) => (which === ticket ? outcome : KEPT));
      expect(contents.records).toEqual([IDENTITY, promise(1)]);
    }
    const disk = syncWrites([persist(1, promise(1))]);
    submitWrite(disk, { kind: 'rewrite', records: [IDENTITY] });
    submitWrite(disk, persist(2, promise(2)));
    expect(crashAndRecover(disk, () => KEPT).contents.records).toEqual([IDENTITY, promise(2)]);
  });

  test('the compaction point is the lower of the first retained acceptance and the snapshot slot', () => {
    const save: DiskWrite = { kind: 'save-snapshot', snapshot: snapshotOf(10) };
    const kept = syncWrites([save, { kind: 'rewrite', records: [IDENTITY, acceptance(7)] }]);
    expect(crashAndRecover(kept).contents.compactedTo).toBe(7);
    const none = syncWrites([save, { kind: 'rewrite', records: [IDENTITY] }]);
    expect(crashAndRecover(none).contents.compactedTo).toBe(10);
    const above = syncWrites([save, { kind: 'rewrite', records: [IDENTITY, acceptance(12)] }]);
    expect(crashAndRecover(above).contents.compactedTo).toBe(10);
  });

  test('a blank disk reports possible data loss until its log is rewritten', () => {
    const disk = blankDisk();
    expect(recover(disk).contents).toMatchObject({ records: [], snapshot: null, isDoubtful: true });
    syncWrites([persist(1, promise(1))], disk);
    expect(crashAndRecover(disk).findings).toEqual([{ kind: 'in-doubt' }]);
    syncWrites([{ kind: 'rewrite', records: [IDENTITY] }], disk);
    expect(crashAndRecover(disk)).toMatchObject({ contents: { isDoubtful: false }, findings: [] });
  });
});

interface DiskAction {
  readonly kind: 'persist' | 'rewrite' | 'save-snapshot' | 'complete' | 'crash';
  readonly records: readonly DurableRecord[];
  /**
   * A random number that selects the write to complete, or the outcome of each write in a crash.
   */
  readonly choice: number;
}

const diskAction: fc.Arbitrary<DiskAction> = fc.record({
  kind: fc.constantFrom(
    'persist',
    'persist',
    'persist',
    'rewrite',
    'save-snapshot',
    'complete',
    'complete',
    'crash',
  ),
  records: batch,
  choice: fc.nat(1 << 20),
});

/** Applies one action to the disk. A crash tears writes only if `allowsTornWrites` is true. */
function applyAction(
  disk: SimulatedDisk,
  { kind, records, choice }: DiskAction,
  allowsTornWrites: boolean,
): void {
  const pending = unsyncedWrites(disk);
  const outcomes: readonly CrashOutcome[] = [
    KEPT,
    LOST,
    { kind: 'torn', sectors: 1 + (choice % 5) },
  ];
  switch (kind) {
    case 'persist':
      submitWrite(disk, { kind, records, upTo: disk.lastSequence + records.length });
      return;
    case 'rewrite':
      submitWrite(disk, { kind, records });
      return;
    case 'save-snapshot':
      submitWrite(disk, { kind, snapshot: snapshotOf(choice % 50) });
      return;
    case 'complete':
      if (pending.length > 0) complete(disk, pending[choice % pending.length]?.ticket ?? 0);
      return;
    case 'crash':
      crash(
        disk,
        ({ ticket }) =>
          outcomes[((choice >> (ticket % 16)) + ticket) % (allowsTornWrites ? 3 : 2)] ?? LOST,
      );
  }
}

describe('fast recovery path', { tags: 'slow' }, () => {
  test('recovering a simulated disk without encoding it gives the same result as decoding its bytes', () => {
    fc.assert(
      fc.property(fc.array(diskAction, { maxLength: 25 }), (actions) => {
        const disk = newDisk();
        for (const action of actions) {
          applyAction(disk, action, false);
          if (action.kind !== 'crash') continue;
          const bytes = readSimulated(disk.stored, []);
          const { contents, findings } = recover(disk);
          expect(contents.records).toEqual(bytes.records);
          expect(contents.compactedTo).toBe(bytes.compactedTo);
          expect(findings).toEqual(bytes.findings);
          expect(disk.stored.snapshots).toEqual(bytes.snapshots);
        }
      }),
      { numRuns: 300 },
    );
  });
});

/**
 * Returns the valid logs after a crash: the durable log followed by each prefix of the pending
 * writes.
 */
function possibleLogs(disk: SimulatedDisk): (readonly RecoveredRecord[])[] {
  const reported = disk.stored.segment?.writes.flatMap(({ records }) => records) ?? [];
  const possible: (readonly RecoveredRecord[])[] = [reported];
  for (const { write } of disk.log) {
    const before = possible.at(-1) ?? [];
    possible.push(write.kind === 'rewrite' ? write.records : [...before, ...write.records]);
  }
  return possible;
}

describe('durability', { tags: 'slow' }, () => {
  test('a crash preserves all durable writes and a prefix of the pending ones, even with torn writes', () => {
    fc.assert(
      fc.property(fc.array(diskAction, { maxLength: 25 }), (actions) => {
        const disk = newDisk();
        for (const action of actions) {
          const possible = possibleLogs(disk);
          const slots = [
            ...disk.stored.snapshots.slice(0, 1),
            ...disk.saves.map(({ stored }) => stored),
          ];
          applyAction(disk, action, true);
          if (action.kind !== 'crash') continue;
          const { contents, findings } = recover(disk);
          expect(contents.isDoubtful).toBe(false);
          expect(findings.filter(isDamage)).toEqual([]);
          expect(possible).toContainEqual(contents.records);
          expect(slots.map(({ snapshot }) => snapshot)).toContainEqual(contents.snapshot);
        }
      }),
      { numRuns: 300 },
    );
  });

  test('a crash combined with a corrupt sector never loses durable writes silently', () => {
    const damage = fc.record({ sector: fc.nat(60), corruption: fc.constantFrom(...SECTOR_FAULTS) });
    fc.assert(
      fc.property(
        fc.array(diskAction, { maxLength: 15 }),
        fc.nat(),
        damage,
        (actions, choice, { sector, corruption }) => {
          const disk = newDisk();
          for (const action of actions) {
            applyAction(disk, action, true);
            if (action.kind === 'crash') recover(disk);
          }
          const possible = possibleLogs(disk);
          applyAction(disk, { kind: 'crash', records: [], choice }, true);
          const id = disk.stored.segment?.id ?? 0;
          damageSector(disk, { area: 'segment', id, sector, corruption });
          const recovery = recover(disk);
          if (recovery.contents.isDoubtful) return;
          expect(possible.some((records) => isSameOrLost(records, recovery))).toBe(true);
        },
      ),
      { numRuns: 1000 },
    );
  });
});
