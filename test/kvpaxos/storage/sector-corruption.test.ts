// Recovery of a simulated disk must repair or report every corrupt sector.

// @module-tag sampled

import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { slotAt } from '../../../src/kvpaxos/protocol/ids.ts';
import type { DiskWrite } from '../../../src/kvpaxos/storage/disk.ts';
import { SECTOR } from '../../../src/kvpaxos/storage/sectors.ts';
import { recoverImage } from '../../../src/kvpaxos/storage/recover.ts';
import { buildDiskImage, listDiskFiles } from '../../../src/kvpaxos/storage/simulated-image.ts';
import { damageSector } from '../../../src/kvpaxos/storage/simulated.ts';
import type { SectorLocation } from '../../../src/kvpaxos/storage/simulated-contents.ts';
import { acceptance, batch, IDENTITY, promise, snapshotOf } from './arbitrary.ts';
import { expectRecoveredOrReported } from './recovery-assertions.ts';
import { SECTOR_FAULTS, crashAndRecover, persist, syncWrites } from './simulated-helpers.ts';

/** Sample logs with single-record writes, batched writes, multi-sector records and a compaction. */
const LOGS: Readonly<Record<string, readonly DiskWrite[]>> = {
  single: [promise(1), acceptance(0), acceptance(1), promise(2), acceptance(1)].map(
    (record, index) => persist(index + 1, record),
  ),
  groups: [
    persist(40, ...Array.from({ length: 40 }, (_, at) => acceptance(at))),
    persist(41, promise(5)),
    persist(71, ...Array.from({ length: 30 }, (_, at) => acceptance(40 + at))),
  ],
  wide: [persist(3, promise(1), acceptance(0, 'x'.repeat(1500)), acceptance(1, 'y'.repeat(900)))],
  compacted: [
    persist(3, promise(1), acceptance(0), acceptance(1)),
    { kind: 'save-snapshot', snapshot: snapshotOf(2) },
    { kind: 'rewrite', records: [IDENTITY, promise(1), acceptance(2)] },
    persist(4, acceptance(3)),
  ],
};

describe('sector corruption', () => {
  for (const [name, writes] of Object.entries(LOGS)) {
    test(
      `recovery repairs or reports the corruption of any one sector in the "${name}" log`,
      { tags: 'slow' },
      () => {
        for (const { area, id, sectors } of listDiskFiles(syncWrites(writes).stored)) {
          for (let sector = 0; sector < sectors; sector++) {
            for (const corruption of SECTOR_FAULTS) {
              const disk = syncWrites(writes);
              const { stored } = disk;
              damageSector(disk, { area, id, sector, corruption });
              const recovery = crashAndRecover(disk);
              expectRecoveredOrReported(stored, recovery);
              expect(recovery.contents.isDoubtful).toBe(false);
            }
          }
        }
      },
    );
  }

  test('recovery repairs or reports up to four flipped bits', { tags: 'slow' }, () => {
    const bitFlip = fc.record({ sector: fc.nat(99), file: fc.nat(9), bit: fc.nat(8 * SECTOR - 1) });
    fc.assert(
      fc.property(
        fc.array(batch, { maxLength: 4 }),
        fc.array(bitFlip, { minLength: 1, maxLength: 4 }),
        (batches, bitFlips) => {
          const disk = syncWrites(batches.map((records) => persist(1, ...records)));
          const { stored } = disk;
          const areas = listDiskFiles(stored);
          for (const { sector, file, bit } of bitFlips) {
            const area = areas[file % areas.length];
            if (area === undefined) throw new Error('The disk has no files');
            damageSector(disk, {
              ...area,
              sector: sector % area.sectors,
              corruption: { kind: 'flip', bit },
            });
          }
          // Several bit flips can destroy both the last write's records and their redundant
          // summaries (identifiers). Recovery cannot distinguish that from a torn write.
          expectRecoveredOrReported(stored, crashAndRecover(disk), {
            mayCutLastWrite: bitFlips.length > 1,
          });
        },
      ),
      { numRuns: 400 },
    );
  });

  test('recovery repairs a sector from its redundant copy, so the next recovery finds no damage', () => {
    const disk = syncWrites(LOGS.single ?? []);
    const id = disk.stored.segment?.id ?? 0;
    const first: SectorLocation = { area: 'segment', id, sector: 4 };
    damageSector(disk, { ...first, corruption: { kind: 'zero' } });
    expect(crashAndRecover(disk).findings).toHaveLength(1);
    expect(crashAndRecover(disk).findings).toEqual([]);
  });

  test('recovery restores a corrupt promise from its redundant summary and reports a corrupt acceptance as lost', () => {
    const disk = syncWrites([persist(1, promise(7)), persist(2, acceptance(3))]);
    const id = disk.stored.segment?.id ?? 0;
    // Sectors 0-1 hold the segment header, and sectors 2-3 hold the record that identifies the
    // replica. Sectors 4 and 6 hold the bodies of the promise and the acceptance.
    for (const sector of [4, 6])
      damageSector(disk, { area: 'segment', id, sector, corruption: { kind: 'lose' } });
    const { contents, findings } = crashAndRecover(disk);
    const lost = { kind: 'lost-acceptance', slot: 3, ballot: { round: 2, replica: 1 } };
    expect(contents.records).toEqual([IDENTITY, promise(7), lost]);
    expect(findings.map(({ kind }) => kind)).toEqual(['restored', 'lost']);
    expect(crashAndRecover(disk).contents.records).toEqual([IDENTITY, promise(7), lost]);
  });

  // The promise is in sectors 4 and 5, and the last write in sectors 6 and 7.
  test.each([
    ['the last record that a later write knew to be synced', [4, 5], 'zero', 'missing'],
    ['the end of the log', [6, 7], 'lose', 'end-lost'],
  ] as const)(
    'recovery reports possible data loss without %s, also after another restart',
    (_, sectors, kind, finding) => {
      const disk = syncWrites([persist(1, promise(7)), persist(2, acceptance(3))]);
      const id = disk.stored.segment?.id ?? 0;
      for (const sector of sectors)
        damageSector(disk, { area: 'segment', id, sector, corruption: { kind } });
      expect(crashAndRecover(disk)).toMatchObject({
        findings: [{ kind: finding }],
        contents: { isDoubtful: true },
      });
      expect(recoverImage(buildDiskImage(disk.stored)).contents.isDoubtful).toBe(true);
    },
  );

  test('recovery reports possible data loss when both manifest copies are corrupt', () => {
    const disk = syncWrites(LOGS.single ?? []);
    for (const sector of [0, 8]) {
      damageSector(disk, {
        area: 'manifest',
        id: 0,
        sector,
        corruption: { kind: 'flip', bit: 99 },
      });
    }
    expect(crashAndRecover(disk).contents.isDoubtful).toBe(true);
  });

  test('recovery falls back from a corrupt snapshot to the previous one and keeps the compaction point', () => {
    const disk = syncWrites(LOGS.compacted ?? []);
    const [newest, older] = disk.stored.snapshots;
    damageSector(disk, {
      area: 'snapshot',
      id: newest?.id ?? 0,
      sector: 1,
      corruption: { kind: 'zero' },
    });
    const { contents, findings } = crashAndRecover(disk);
    expect(contents.snapshot).toEqual(older?.snapshot);
    expect(contents).toMatchObject({ compactedTo: slotAt(2), isDoubtful: false });
    expect(findings).toMatchObject([{ kind: 'snapshot-damaged', slot: 2 }]);
    damageSector(disk, {
      area: 'snapshot',
      id: older?.id ?? 0,
      sector: 1,
      corruption: { kind: 'zero' },
    });
    expect(crashAndRecover(disk).contents).toMatchObject({
      snapshot: null,
      compactedTo: slotAt(2),
    });
  });
});
