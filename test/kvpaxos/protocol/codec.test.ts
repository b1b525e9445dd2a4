// @module-tag sampled

import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { Writer } from '../../../src/base/bytes.ts';
import {
  DecodeError,
  newReader,
  newWriter,
  readInt,
  readString,
  readWide,
  writeInt,
  writeU8,
  writeString,
  writeWide,
  copyWrittenBytes,
} from '../../../src/base/bytes.ts';
import { NO_BALLOT } from '../../../src/kvpaxos/protocol/ballot.ts';
import { decodeMessage, encodeMessage } from '../../../src/kvpaxos/protocol/codec/message.ts';
import { decodeRecord, encodeRecord } from '../../../src/kvpaxos/protocol/codec/record.ts';
import {
  decodeSnapshotChunk,
  decodeSnapshotHeader,
  encodeSnapshotChunk,
  encodeSnapshotHeader,
} from '../../../src/kvpaxos/protocol/codec/snapshot.ts';
import { NO_OP } from '../../../src/kvpaxos/protocol/command.ts';
import type { Format } from '../../../src/kvpaxos/protocol/configuration.ts';
import { NEWEST_FORMAT } from '../../../src/kvpaxos/protocol/configuration.ts';
import { clientId, replicaId, sessionAt, slotAt } from '../../../src/kvpaxos/protocol/ids.ts';
import type { Message } from '../../../src/kvpaxos/protocol/message.ts';
import type { SnapshotChunk, SnapshotHeader } from '../../../src/kvpaxos/protocol/snapshot.ts';
import { chunk, format, header, message, record } from './arbitrary.ts';
import { SAMPLE_HEADER, SAMPLE_MESSAGES } from './samples.ts';
import { runs } from '../../support/runs.ts';

/** An encoder and a decoder, with an arbitrary that generates their values. */
interface Codec<T> {
  readonly values: fc.Arbitrary<T>;
  readonly encode: (writer: Writer, value: T, format: Format) => void;
  readonly decode: (bytes: Uint8Array) => T;
}

function encodeToBytes<T>(codec: Codec<T>, value: T, inFormat: Format): Uint8Array {
  const writer = newWriter(1);
  codec.encode(writer, value, inFormat);
  return copyWrittenBytes(writer);
}

const MESSAGES: Codec<Message> = { values: message, encode: encodeMessage, decode: decodeMessage };
const HEADERS: Codec<SnapshotHeader> = {
  values: header,
  encode: encodeSnapshotHeader,
  decode: decodeSnapshotHeader,
};
const CHUNKS: Codec<SnapshotChunk> = {
  values: chunk,
  encode: encodeSnapshotChunk,
  decode: decodeSnapshotChunk,
};

/**
 * Returns whether the value has a `software` field, which holds the newest format that the sender
 * can read. Different bytes can decode to the same value there, because unknown formats are read as
 * the newest known one.
 */
function hasSoftwareField(value: unknown): boolean {
  return typeof value === 'object' && value !== null && 'software' in value;
}

function describeCodec<T>(name: string, codec: Codec<T>): void {
  describe(`the encoding of ${name}`, () => {
    test('decoding an encoded value returns the original value', () => {
      fc.assert(
        fc.property(codec.values, format, (value, inFormat) => {
          expect(codec.decode(encodeToBytes(codec, value, inFormat))).toEqual(value);
        }),
        { numRuns: runs(4000) },
      );
    });

    test('re-encoding a decoded value gives the same bytes', { tags: 'slow' }, () => {
      fc.assert(
        fc.property(codec.values, format, (value, inFormat) => {
          const bytes = encodeToBytes(codec, value, inFormat);
          expect(encodeToBytes(codec, codec.decode(bytes), inFormat)).toStrictEqual(bytes);
        }),
        { numRuns: runs(1000) },
      );
    });

    test('rejects truncated input and trailing bytes', { tags: 'slow' }, () => {
      fc.assert(
        fc.property(codec.values, format, (value, inFormat) => {
          const bytes = encodeToBytes(codec, value, inFormat);
          for (let length = 0; length < bytes.length; length++) {
            expect(() => codec.decode(bytes.slice(0, length))).toThrow(DecodeError);
          }
          // A nack may end with a digest, so its decoder rejects the byte as an incomplete one.
          const isNack = (value as Partial<Message>).kind === 'nack';
          expect(() => codec.decode(new Uint8Array([...bytes, 0]))).toThrow(
            isNack ? DecodeError : `unexpected trailing data at byte ${String(bytes.length)}`,
          );
        }),
        { numRuns: runs(200) },
      );
    });

    test(
      'corrupt bytes either decode to a different value or throw a DecodeError',
      { tags: 'slow' },
      () => {
        const noise = fc.uint8Array({ maxLength: 80 });
        fc.assert(
          fc.property(noise, codec.values, format, fc.nat(), (random, value, inFormat, at) => {
            const original = encodeToBytes(codec, value, inFormat);
            const flipped = original.slice();
            const offset = at % flipped.length;
            flipped[offset] = (flipped[offset] ?? 0) ^ (1 + (at % 255));
            random[0] = inFormat;
            for (const bytes of [random, flipped]) {
              try {
                const decoded = codec.decode(bytes);
                // The random bytes may happen to equal the encoding of a short value.
                const isSame = Buffer.compare(bytes.subarray(1), original.subarray(1)) === 0;
                // Formats 2 and later share an encoding, so swapping their format bytes is harmless.
                const damaged = !isSame || (bytes[0] === 1) !== (inFormat === 1);
                if (damaged && !hasSoftwareField(value)) expect(decoded).not.toEqual(value);
              } catch (error) {
                if (!(error instanceof DecodeError)) throw error;
                expect(error.offset).toBeLessThanOrEqual(bytes.length);
              }
            }
          }),
          { numRuns: runs(6000) },
        );
      },
    );
  });
}

describeCodec('messages', MESSAGES);
describeCodec('records', { values: record, encode: encodeRecord, decode: decodeRecord });
describeCodec('snapshot headers', HEADERS);
describeCodec('snapshot chunks', CHUNKS);

describe('lists', () => {
  const hundred = <T>(item: T): T[] => new Array<T>(100).fill(item);
  const [slot, replica, ballot] = [slotAt(0), replicaId(0), NO_BALLOT];
  const from = { client: clientId(0), request: 0 };

  test('decodes messages with long lists of minimum-size items', () => {
    const lists: readonly Message[] = [
      {
        kind: 'promise',
        ballot,
        life: 0,
        fromSlot: slot,
        accepted: hundred({ slot, ballot, command: null }),
      },
      { kind: 'accept', ballot, entries: hundred({ slot, command: NO_OP }), decidedUpTo: slot },
      { kind: 'accepted', ballot, life: 0, slots: hundred(slot) },
      { kind: 'decided', fromSlot: slot, commands: hundred(NO_OP), decidedUpTo: slot, round: 7 },
      { kind: 'change', ...from, change: { kind: 'set', voters: hundred(replica) } },
    ];
    for (const value of lists) {
      expect(decodeMessage(encodeToBytes(MESSAGES, value, 2))).toEqual(value);
    }
  });

  test('decodes snapshots with long lists of minimum-size items', () => {
    const session = { session: sessionAt(0), last: 0, activeMs: 0, results: [] };
    const chunks: readonly SnapshotChunk[] = [
      { entries: hundred(['', ''] as const), sessions: [] },
      { entries: [], sessions: hundred(session) },
      { entries: [], sessions: [{ ...session, results: hundred([0, null] as const) }] },
    ];
    for (const value of chunks)
      expect(decodeSnapshotChunk(encodeToBytes(CHUNKS, value, 2))).toEqual(value);
    const configuration = { ...SAMPLE_HEADER.configuration, voters: hundred({ replica, life: 0 }) };
    const value = { ...SAMPLE_HEADER, configuration };
    expect(decodeSnapshotHeader(encodeToBytes(HEADERS, value, 2))).toEqual(value);
  });
});

describe('formats', () => {
  test('rejects an unknown format or message type', () => {
    for (const first of [0, NEWEST_FORMAT + 1, 255]) {
      const bytes = encodeToBytes(MESSAGES, SAMPLE_MESSAGES.busy, 2);
      bytes[0] = first;
      expect(() => decodeMessage(bytes)).toThrow(`unknown format ${String(first)} at byte 0`);
    }
    expect(() => decodeMessage(new Uint8Array([2, 250]))).toThrow(
      'unknown message type 250 at byte 1',
    );
  });

  test('format 2 encodes every sample message in fewer bytes than format 1', () => {
    for (const sample of Object.values(SAMPLE_MESSAGES)) {
      const [first, second] = [
        encodeToBytes(MESSAGES, sample, 1),
        encodeToBytes(MESSAGES, sample, 2),
      ];
      expect(second.length, sample.kind).toBeLessThan(first.length);
    }
  });

  test('clamps a peer’s supported format to the newest known format', () => {
    for (const kind of ['heard', 'join'] as const) {
      const bytes = encodeToBytes(MESSAGES, SAMPLE_MESSAGES[kind], 2);
      bytes[bytes.length - 1] = NEWEST_FORMAT + 1;
      expect(decodeMessage(bytes)).toStrictEqual({
        ...SAMPLE_MESSAGES[kind],
        software: NEWEST_FORMAT,
      });
      bytes[bytes.length - 1] = 0;
      expect(() => decodeMessage(bytes)).toThrow('unknown format 0');
    }
  });

  test('the writer returns to fixed-width integers after encoding a format 2 message', () => {
    const writer = newWriter();
    encodeMessage(writer, SAMPLE_MESSAGES.busy, 2);
    const { length } = writer;
    writeInt(writer, 1);
    expect(writer.length).toBe(length + 4);
  });
});

describe('strings', () => {
  const UNITS = ['a', '\u00e9', '\uffff', '\ud800'];
  const text = (length: number): string =>
    Array.from({ length }, (_, at) => UNITS[(at * 7 + (at >> 3)) % UNITS.length]).join('');

  test.each([32, 33, 4096, 4097, 8192, 10_000])(
    'round-trips a string of %i code units',
    (length) => {
      const writer = newWriter(1);
      writeString(writer, text(length));
      const reader = newReader(copyWrittenBytes(writer));
      expect(readString(reader) === text(length)).toBe(true);
      expect(reader.offset).toBe(writer.length);
    },
  );

  // Long strings use a separate code path, which must produce the same bytes.
  test.each(['a', '\u00e9', '\ufffd', '\ufeff', '\ud800', '\udc00', '\ud83d\ude00'])(
    'encodes %j identically in short and long strings',
    { tags: 'slow' },
    (unit) => {
      const plain = 'x'.repeat(5000);
      for (const original of [unit + plain, plain + unit + plain, plain + unit]) {
        const long = newWriter();
        writeString(long, original);
        expect(readString(newReader(copyWrittenBytes(long))) === original).toBe(true);
        const short = newWriter();
        writeInt(short, original.length);
        for (const codeUnit of original.split('')) {
          const single = newWriter();
          writeString(single, codeUnit);
          for (const byte of copyWrittenBytes(single).subarray(4)) writeU8(short, byte);
        }
        expect(Buffer.compare(copyWrittenBytes(long), copyWrittenBytes(short))).toBe(0);
      }
    },
  );

  test('long and short strings accept the same byte sequences', () => {
    const decode = (padding: number, bytes: number[]) => {
      const encoded = [padding + 1, 0, 0, 0, ...new Array<number>(padding).fill(0x61), ...bytes];
      try {
        return readString(newReader(new Uint8Array(encoded))).at(-1);
      } catch (error) {
        return error instanceof DecodeError;
      }
    };
    const continuations = [0x7f, 0x80, 0x9f, 0xa0, 0xbf, 0xc0];
    for (const first of [0x7f, 0x80, 0xc1, 0xc2, 0xdf, 0xe0, 0xed, 0xef, 0xf0])
      for (const second of continuations)
        for (const third of continuations)
          expect(decode(40, [first, second, third])).toBe(decode(0, [first, second, third]));
  });

  test('rejects a long string that is truncated or has an invalid byte', () => {
    const writer = newWriter(1);
    writeString(writer, text(10_000));
    const bytes = copyWrittenBytes(writer);
    expect(() => readString(newReader(bytes.subarray(0, -1)))).toThrow(DecodeError);
    bytes[bytes.length - 1] = 0xff;
    expect(() => readString(newReader(bytes))).toThrow(DecodeError);
  });
});

describe('integers', () => {
  function varintReader(...bytes: readonly number[]): ReturnType<typeof newReader> {
    const reader = newReader(new Uint8Array(bytes));
    reader.isCompact = true;
    return reader;
  }

  test('rejects a list length that exceeds the remaining bytes before allocating the list', () => {
    // An `accepted` message with a ballot, a generation and a list length of 2^32 - 1.
    const fixed = [1, 3, ...new Array<number>(12).fill(0), 255, 255, 255, 255];
    expect(() => decodeMessage(new Uint8Array(fixed))).toThrow(
      'count 4294967295 exceeds the bytes left at byte 14',
    );
    expect(() => decodeMessage(new Uint8Array([2, 3, 0, 0, 0, 255, 255, 255, 255, 15]))).toThrow(
      'count 4294967295 exceeds the bytes left at byte 5',
    );
  });

  test('reads the maximum varint and rejects the next larger value', () => {
    expect(readInt(varintReader(255, 255, 255, 255, 15))).toBe(0xffff_ffff);
    expect(() => readInt(varintReader(128, 128, 128, 128, 16))).toThrow('out of range at byte 0');
    const ones = [255, 255, 255, 255, 255, 255, 255];
    expect(readWide(varintReader(...ones, 15))).toBe(Number.MAX_SAFE_INTEGER);
    expect(() => readWide(varintReader(...ones.map(() => 128), 16))).toThrow(
      'out of range at byte 0',
    );
  });

  test('rejects overlong and unterminated varints', () => {
    expect(() => readInt(varintReader(128, 0))).toThrow('overlong integer encoding at byte 0');
    expect(() => readWide(varintReader(255, 128, 0))).toThrow(
      'overlong integer encoding at byte 0',
    );
    const endless = varintReader(...new Array<number>(1000).fill(128));
    expect(() => readWide(endless)).toThrow(DecodeError);
    expect(endless.offset).toBeLessThan(16);
  });

  test('rejects a fixed-width integer of more than 53 bits', () => {
    const greatest = [255, 255, 255, 255, 255, 255, 31, 0];
    expect(readWide(newReader(new Uint8Array(greatest)))).toBe(Number.MAX_SAFE_INTEGER);
    const tooLarge = [0, 0, 0, 0, 0, 0, 32, 0];
    expect(() => readWide(newReader(new Uint8Array(tooLarge)))).toThrow('out of range at byte 0');
  });

  test('throws when writing a negative, fractional, NaN or oversized number', () => {
    for (const isCompact of [false, true]) {
      for (const value of [-1, 0.5, 2 ** 53, NaN]) {
        expect(() => writeWide({ ...newWriter(), isCompact }, value)).toThrow('cannot be written');
        expect(() => writeInt({ ...newWriter(), isCompact }, value)).toThrow('cannot be written');
      }
      expect(() => writeInt({ ...newWriter(), isCompact }, 2 ** 32)).toThrow('cannot be written');
    }
  });
});
