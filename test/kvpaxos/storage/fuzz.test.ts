// Fuzzes recovery with arbitrary file contents. Recovery must report the damage without crashing or
// hanging.

// @module-tag sampled

import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { crc32c } from '../../../src/base/crc32c.ts';
import { describeImage } from '../../../src/kvpaxos/storage/inspect.ts';
import type { DiskImage } from '../../../src/kvpaxos/storage/recover.ts';
import { recoverImage } from '../../../src/kvpaxos/storage/recover.ts';
import type { Sectors } from '../../../src/kvpaxos/storage/sectors.ts';
import { putU32, readableSectors, SECTOR, u32At } from '../../../src/kvpaxos/storage/sectors.ts';
import { buildDiskImage } from '../../../src/kvpaxos/storage/simulated-image.ts';
import { complete, formattedDisk, submitWrite } from '../../../src/kvpaxos/storage/simulated.ts';
import { NewerDiskError } from '../../../src/kvpaxos/storage/version.ts';
import {
  BODY_MAGIC,
  WRITE_HEADER_BYTES,
  IDENTIFIERS_MAGIC,
} from '../../../src/kvpaxos/storage/write.ts';
import { acceptance, IDENTITY, promise, snapshotOf } from './arbitrary.ts';

const garbage = fc
  .uint8Array({ maxLength: 6 * SECTOR })
  .map((bytes): Sectors => readableSectors(bytes));
const files = fc
  .array(fc.tuple(fc.nat(5), garbage), { maxLength: 3 })
  .map((entries) => new Map(entries));

const WRITES = [[promise(1)], Array.from({ length: 30 }, (_, at) => acceptance(at)), [promise(2)]];

/** Returns the image of an intact disk with several writes and a snapshot. */
function intactImage(): DiskImage {
  const disk = formattedDisk({ records: [IDENTITY], snapshot: snapshotOf(1) });
  for (const records of WRITES)
    complete(disk, submitWrite(disk, { kind: 'persist', records, upTo: 1 }));
  return buildDiskImage(disk.stored);
}

/** Returns the recovered image, or null if recovery rejects it as the disk of a newer version. */
function recoverOrReject(image: DiskImage): ReturnType<typeof recoverImage> | null {
  try {
    return recoverImage(image);
  } catch (error) {
    expect(error).toBeInstanceOf(NewerDiskError);
    return null;
  }
}

function expectGracefulRecovery(image: DiskImage, forgedBytes: number): void {
  const recovered = recoverOrReject(image);
  if (recovered === null) return;
  const { contents, findings } = recovered;
  // A forged byte can end the log early or change one record. A gap would displace all later ones.
  const written = [IDENTITY, ...WRITES.flat()];
  const changed = contents.records.filter(
    (record, index) =>
      record.kind !== 'lost-acceptance' &&
      JSON.stringify(record) !== JSON.stringify(written[index]),
  );
  if (contents.isDoubtful) expect(findings).not.toEqual([]);
  else expect(changed.length).toBeLessThanOrEqual(forgedBytes);
  expect(describeImage(image).length).toBeGreaterThan(0);
}

/** Recomputes the checksums, so that corrupt data reaches the parser. */
function fixChecksums(bytes: Uint8Array, salt: number): void {
  for (let at = 0; at + SECTOR <= bytes.length; at += SECTOR) {
    const magic = u32At(bytes, at + 4);
    if (magic === BODY_MAGIC)
      putU32(bytes, at, crc32c(bytes, at + 4, at + WRITE_HEADER_BYTES, salt));
    else if (magic === IDENTIFIERS_MAGIC) {
      putU32(bytes, at, crc32c(bytes, at + 4, at + SECTOR, salt));
    } else if (magic !== 0) putU32(bytes, at, crc32c(bytes, at + 4, at + SECTOR));
  }
}

describe('recovery from arbitrary bytes', () => {
  test('recovers nothing and reports possible data loss when every file is garbage', () => {
    fc.assert(
      fc.property(fc.option(garbage), files, files, (manifest, segments, snapshots) => {
        const image = { manifest, segments, snapshots };
        const { contents } = recoverImage(image);
        expect(contents).toMatchObject({ records: [], snapshot: null, isDoubtful: true });
        expect(describeImage(image).length).toBeGreaterThan(0);
      }),
    );
  });

  test('reports possible data loss for a garbage manifest or segment, and discards a garbage snapshot', () => {
    fc.assert(
      fc.property(fc.constantFrom('manifest', 'segment', 'snapshot'), garbage, (target, bad) => {
        const image = intactImage();
        const replaceFiles = (map: ReadonlyMap<number, Sectors>): ReadonlyMap<number, Sectors> =>
          new Map([...map.keys()].map((id) => [id, bad]));
        const { contents } = recoverImage({
          manifest: target === 'manifest' ? bad : image.manifest,
          segments: target === 'segment' ? replaceFiles(image.segments) : image.segments,
          snapshots: target === 'snapshot' ? replaceFiles(image.snapshots) : image.snapshots,
        });
        expect(contents.isDoubtful).toBe(target !== 'snapshot');
        expect(contents.snapshot === null).toBe(target === 'snapshot');
        expect(contents.records.length).toBe(target === 'segment' ? 0 : 33);
      }),
    );
  });

  test(
    'either recovers or throws NewerDiskError when corrupt headers have valid checksums',
    { tags: 'slow' },
    () => {
      const corruption = fc.record({ at: fc.nat(), byte: fc.nat(255) });
      fc.assert(
        fc.property(
          fc.array(corruption, { minLength: 1, maxLength: 6 }),
          fc.boolean(),
          (corruptions, inManifest) => {
            const image = intactImage();
            const [[id, segment] = [0, readableSectors(new Uint8Array(0))]] = image.segments;
            const file = inManifest ? (image.manifest ?? segment) : segment;
            for (const { at, byte } of corruptions) {
              // Corrupt the start of a sector, where the header fields are.
              const sector = Math.floor(at / 64) % (file.bytes.length / SECTOR);
              file.bytes[sector * SECTOR + 8 + (at % 64)] = byte;
            }
            fixChecksums(file.bytes, inManifest ? 0 : id);
            expectGracefulRecovery(image, corruptions.length);
          },
        ),
        { numRuns: 400 },
      );
    },
  );
});

describe('disks written by a newer version', () => {
  test('rejects a disk with a newer layout instead of repairing it', () => {
    const image = intactImage();
    const bytes = image.manifest?.bytes ?? new Uint8Array(0);
    for (const sector of [0, 8]) putU32(bytes, sector * SECTOR + 8, 2);
    fixChecksums(bytes, 0);
    expect(() => recoverImage(image)).toThrow(/layout 2, but this version reads only layout 1/);
  });
});
