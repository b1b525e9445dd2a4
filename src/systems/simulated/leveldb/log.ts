// The format of LevelDB's write-ahead log. The simulator writes the same bytes as LevelDB 1.20, so a
// torn or damaged log loses the same records.

/** Keys and values are Latin-1 strings, which are immutable and compare as their bytes do. */
export type Bytes = string;

/** A change without a value deletes its key. */
export type Change = readonly [key: Bytes, value?: Bytes | undefined];

export interface Batch {
  /** The sequence number of the first change. */
  readonly sequence: number;
  readonly changes: readonly Change[];
}

const BLOCK_BYTES = 32_768;
/** A fragment starts with its checksum, length and type. */
const HEADER = { length: 4, type: 6, bytes: 7 } as const;
const TYPE = { full: 1, first: 2, middle: 3, last: 4 } as const;
/** A batch starts with its sequence number and the number of its changes. */
const BATCH_HEADER = { count: 8, bytes: 12 } as const;

const CRC32C = Int32Array.from({ length: 256 }, (_, byte) => {
  let crc = byte;
  for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ (crc & 1 ? 0x82f63b78 : 0);
  return crc;
});

/** Returns the CRC-32C of a fragment's type and data, rotated and offset as LevelDB stores it. */
function checksumOf(fragment: Buffer): number {
  let crc = -1;
  for (const byte of fragment.subarray(HEADER.type))
    crc = (crc >>> 8) ^ (CRC32C[(crc ^ byte) & 0xff] ?? 0);
  return (((~crc >>> 15) | (~crc << 17)) + 0xa282ead8) >>> 0;
}

export const varintOf = (value: number): Bytes =>
  value < 128
    ? String.fromCharCode(value)
    : String.fromCharCode(128 | (value & 127)) + varintOf(value >>> 7);

function encodeBatch({ sequence, changes }: Batch): Buffer {
  const sized = (bytes: Bytes): Bytes => varintOf(bytes.length) + bytes;
  const parts = changes.map(([key, value]) =>
    value === undefined ? `\0${sized(key)}` : `\x01${sized(key)}${sized(value)}`,
  );
  const record = Buffer.from('\0'.repeat(BATCH_HEADER.bytes) + parts.join(''), 'latin1');
  record.writeBigUInt64LE(BigInt(sequence));
  record.writeUInt32LE(changes.length, BATCH_HEADER.count);
  return record;
}

function decodeBatch(record: Buffer): Batch {
  let at: number = BATCH_HEADER.bytes;
  const varint = (): number => {
    const byte = record.readUInt8(at++);
    return byte < 128 ? byte : (byte & 127) + 128 * varint();
  };
  const sized = (): Bytes => {
    const length = varint();
    return record.toString('latin1', at, (at += length));
  };
  const changes = Array.from({ length: record.readUInt32LE(BATCH_HEADER.count) }, (): Change =>
    record[at++] === 0 ? [sized()] : [sized(), sized()],
  );
  return { sequence: Number(record.readBigUInt64LE()), changes };
}

/** Returns the offset of the block that contains `offset`. */
export const blockStartOf = (offset: number): number => offset - (offset % BLOCK_BYTES);

/**
 * Returns the offset after the first fragment of a record of `bytes` bytes that `encodeRecord` has placed
 * at `offset`.
 */
export const firstFragmentEnd = (offset: number, bytes: number): number =>
  Math.min(offset + bytes, blockStartOf(offset + HEADER.bytes - 1) + BLOCK_BYTES);

/** Returns the bytes to append to a log of `logBytes` bytes. No fragment crosses the end of a block. */
export function encodeRecord(batch: Batch, logBytes: number): Buffer {
  const record = encodeBatch(batch);
  const left = BLOCK_BYTES - (logBytes % BLOCK_BYTES);
  const parts = [Buffer.alloc(left < HEADER.bytes ? left : 0)];
  let room = (left < HEADER.bytes ? BLOCK_BYTES : left) - HEADER.bytes;
  for (let at = 0; at < record.length; at += room, room = BLOCK_BYTES - HEADER.bytes) {
    const fragment = Buffer.concat([Buffer.alloc(HEADER.bytes), record.subarray(at, at + room)]);
    const [ifLast, otherwise] =
      parts.length === 1 ? [TYPE.full, TYPE.first] : [TYPE.last, TYPE.middle];
    fragment.writeUInt16LE(fragment.length - HEADER.bytes, HEADER.length);
    fragment[HEADER.type] = at + room >= record.length ? ifLast : otherwise;
    fragment.writeUInt32LE(checksumOf(fragment));
    parts.push(fragment);
  }
  return Buffer.concat(parts);
}

/** Like LevelDB without `paranoid_checks`, it silently skips the rest of a block after a bad fragment. */
export function decodeLog(log: Buffer): Batch[] {
  const batches: Batch[] = [];
  let parts: Buffer[] | null = null;
  for (let start = 0; start < log.length; start += BLOCK_BYTES) {
    for (let rest = log.subarray(start, start + BLOCK_BYTES); rest.length >= HEADER.bytes;) {
      const size = HEADER.bytes + rest.readUInt16LE(HEADER.length);
      if (size > rest.length || rest.readUInt32LE() !== checksumOf(rest.subarray(0, size))) {
        parts = null;
        break;
      }
      const type = rest[HEADER.type];
      if (type === TYPE.full || type === TYPE.first) parts = [];
      parts?.push(rest.subarray(HEADER.bytes, size));
      if (parts !== null && (type === TYPE.full || type === TYPE.last)) {
        batches.push(decodeBatch(Buffer.concat(parts)));
        parts = null;
      }
      rest = rest.subarray(size);
    }
  }
  return batches;
}
