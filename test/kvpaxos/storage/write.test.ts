// Tests the on-disk log encoding. A torn write ends the log, but corruption must never be mistaken
// for its end.

// @module-tag sampled

import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { newWriter } from '../../../src/base/bytes.ts';
import { crc32c } from '../../../src/base/crc32c.ts';
import type { RecoveredRecord } from '../../../src/kvpaxos/protocol/record.ts';
import { readLog } from '../../../src/kvpaxos/storage/log.ts';
import { SECTOR, readableSectors } from '../../../src/kvpaxos/storage/sectors.ts';
import { encodeSegmentHeader } from '../../../src/kvpaxos/storage/segment.ts';
import { encodeWrite } from '../../../src/kvpaxos/storage/write.ts';
import { acceptance, batch, promise } from './arbitrary.ts';

const SEGMENT = { id: 1, salt: 0x5a17 };

/**
 * Encodes a segment in which each write was synced before the next. Also returns the first sector
 * of each write.
 */
function encodeSegment(writes: readonly (readonly RecoveredRecord[])[]): {
  readonly bytes: Uint8Array;
  readonly starts: readonly number[];
} {
  const writer = newWriter();
  encodeSegmentHeader(writer, { ...SEGMENT, base: 0, isFirst: true, sectors: 0 });
  const starts: number[] = [];
  let sequence = 1;
  for (const records of writes) {
    starts.push(writer.length / SECTOR);
    const syncedUpTo = sequence - 1;
    encodeWrite(writer, SEGMENT, writer.length / SECTOR, {
      records,
      sequence,
      syncedUpTo,
      format: 2,
    });
    sequence += records.length;
  }
  starts.push(writer.length / SECTOR);
  const bytes = new Uint8Array(writer.length + 3 * SECTOR);
  bytes.set(writer.bytes.subarray(0, writer.length));
  return { bytes, starts };
}

const read = (bytes: Uint8Array): ReturnType<typeof readLog> =>
  readLog([{ id: SEGMENT.id, sectors: readableSectors(bytes) }]);

describe('checksum', () => {
  test('crc32c returns the standard CRC-32C check value', () => {
    expect(crc32c(new TextEncoder().encode('123456789'))).toBe(0xe3069283);
  });

  test('crc32c matches a bitwise reference implementation on a long input', () => {
    const bytes = Uint8Array.from({ length: 1003 }, (_, index) => index * 89);
    let crc = -1;
    for (const byte of bytes) {
      crc ^= byte;
      for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ (crc & 1 ? 0x82f63b78 : 0);
    }
    expect(crc32c(bytes)).toBe(~crc >>> 0);
  });

  test('crc32c of a byte range does not depend on its offset or the surrounding bytes', () => {
    fc.assert(
      fc.property(fc.uint8Array({ maxLength: 40 }), fc.nat(9), (bytes, before) => {
        const inside = new Uint8Array(before + bytes.length + 5).fill(0xee);
        inside.set(bytes, before);
        expect(crc32c(inside, before, before + bytes.length)).toBe(crc32c(bytes));
      }),
    );
  });
});

describe('log', () => {
  test('readLog returns exactly the records that were written', () => {
    fc.assert(
      fc.property(fc.array(batch, { maxLength: 5 }), (writes) => {
        const { records, findings } = read(encodeSegment(writes).bytes);
        expect(records).toEqual(writes.flat());
        expect(findings).toEqual([]);
      }),
      { numRuns: 200 },
    );
  });

  test('readLog never returns part of a torn final write', () => {
    fc.assert(
      fc.property(fc.array(batch, { maxLength: 2 }), batch, (before, last) => {
        const { bytes, starts } = encodeSegment([...before, last]);
        const [from = 0, to = 0] = starts.slice(-2);
        for (let sector = from; sector < to; sector++) {
          const torn = bytes.slice();
          torn.fill(0, sector * SECTOR, to * SECTOR);
          const { records } = read(torn);
          const all = [...before, last].flat();
          if (records.length === all.length) expect(records).toEqual(all);
          else expect(records).toEqual(before.flat());
        }
      }),
      { numRuns: 100 },
    );
  });

  test('readLog reports a torn write at its first sector', () => {
    const { bytes, starts } = encodeSegment([[promise(1)], [acceptance(0, 'x'.repeat(700))]]);
    const sector = starts[1] ?? 0;
    bytes.fill(0, (sector + 1) * SECTOR);
    const { records, findings } = read(bytes);
    expect(records).toEqual([promise(1)]);
    expect(findings).toEqual([{ kind: 'torn', segment: 1, sector }]);
  });

  test('readLog reports a record as missing when both its copies are destroyed, and keeps later records', () => {
    const writes = [[promise(1)], [acceptance(0)], [acceptance(1)]];
    const { bytes, starts } = encodeSegment(writes);
    const [, from = 0, to = 0] = starts;
    bytes.fill(0, from * SECTOR, to * SECTOR);
    const { records, findings } = read(bytes);
    expect(records).toEqual([promise(1), acceptance(1)]);
    expect(findings).toEqual([{ kind: 'missing', from: 2, to: 2 }]);
  });

  test('readLog ignores a well-formed write whose checksum does not use the segment’s salt', () => {
    const fake = newWriter();
    const batch = { records: [promise(9)], sequence: 9, syncedUpTo: 8, format: 2 } as const;
    encodeWrite(fake, { id: SEGMENT.id, salt: 0 }, 4, batch);
    const { bytes } = encodeSegment([[promise(1)]]);
    bytes.set(fake.bytes.subarray(0, fake.length), 4 * SECTOR);
    expect(read(bytes).records).toEqual([promise(1)]);
  });
});
