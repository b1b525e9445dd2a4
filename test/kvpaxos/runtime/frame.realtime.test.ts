// Tests the wire frames of the live host and the queue for outgoing frames.

// @module-tag sampled

import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { DecodeError } from '../../../src/base/bytes.ts';
import type { FrameHeader } from '../../../src/kvpaxos/runtime/frame.ts';
import {
  copyPart,
  decodeFrame,
  encodeFrame,
  NO_REPLICA,
} from '../../../src/kvpaxos/runtime/frame.ts';
import { FrameQueue } from '../../../src/kvpaxos/runtime/frame-queue.ts';
import { hashNumber, mixBytes, newHash } from '../../../src/base/hash.ts';

const header: fc.Arbitrary<FrameHeader> = fc.record(
  {
    kind: fc.constantFrom('peer', 'client', 'reply', 'ask', 'answer'),
    cluster: fc.stringMatching(/^[0-9a-f]{16}$/),
    from: fc.nat({ max: NO_REPLICA }),
    to: fc.nat({ max: NO_REPLICA }),
    change: fc.nat({ max: 0xffff_ffff }),
  },
  { noNullPrototype: true },
);
const parts = fc.oneof(
  fc.array(fc.uint8Array({ maxLength: 40 }), { maxLength: 6 }),
  // These payloads are large enough for the frame to use the CRC-32 checksum.
  fc.array(fc.uint8Array({ minLength: 17_000, maxLength: 18_000 }), { minLength: 1, maxLength: 2 }),
);

describe('frame encoding', () => {
  it('decoding an encoded frame returns its header and payloads', () => {
    fc.assert(
      fc.property(header, parts, fc.boolean(), (head, body, readsCrc) => {
        const frame = decodeFrame(encodeFrame(head, body, readsCrc));
        expect(frame.header).toStrictEqual(head);
        expect(frame.parts.map((part) => [...part])).toStrictEqual(body.map((part) => [...part]));
      }),
    );
  });

  it('decodeFrame rejects a frame that is truncated or has a flipped bit', () => {
    fc.assert(
      fc.property(header, parts, fc.boolean(), fc.nat(), fc.nat({ max: 7 }), (...inputs) => {
        const [head, body, readsCrc, offset, bit] = inputs;
        const bytes = encodeFrame(head, body, readsCrc);
        expect(() => decodeFrame(bytes.subarray(0, offset % bytes.length))).toThrow(DecodeError);
        const byte = offset % bytes.length;
        bytes[byte] = (bytes[byte] ?? 0) ^ (1 << bit);
        expect(() => decodeFrame(bytes)).toThrow(DecodeError);
      }),
    );
  });
});

it('decodeFrame rejects a frame whose change counter is a random number', () => {
  const frame = encodeFrame(
    { kind: 'peer', cluster: '0'.repeat(16), from: 0, to: 1, change: 9 },
    [],
  );
  frame.writeUInt16LE(0, 6);
  const hash = newHash();
  mixBytes(hash, frame, 24);
  mixBytes(hash, new Uint8Array(0));
  frame.writeUInt32LE(hashNumber(hash) >>> 0, 24);
  expect(() => decodeFrame(frame)).toThrow('unsupported version of kvpaxos');
});

it('frames for different receivers keep their own headers when they contain the same large payload', () => {
  const cluster = '0123456789abcdef';
  const largePart = new Uint8Array(20_000).map((_, offset) => offset);
  const part = copyPart(largePart);
  const heads = [1, 2, 3].map((to) => ({ kind: 'peer', cluster, from: 0, to, change: 4 }) as const);
  const frames = heads.map((head) => encodeFrame(head, [part], true));
  expect(frames.map((frame) => decodeFrame(frame).header)).toStrictEqual(heads);
  for (const frame of frames) expect(decodeFrame(frame).parts).toStrictEqual([largePart]);
  // The first frame reuses the part's buffer. The others must copy it.
  expect(frames.map(({ buffer }) => buffer === part.buffer)).toStrictEqual([true, false, false]);
});

describe('checksums of large frames', () => {
  const head = { kind: 'peer', cluster: '0123456789abcdef', from: 1, to: 2, change: 3 } as const;
  const largePart = new Uint8Array(20_000).fill(7);
  const readChecksum = (frame: Buffer): number => frame.readUInt32LE(24);

  it('a large frame uses the default checksum unless the receiver supports CRC-32', () => {
    expect(readChecksum(encodeFrame(head, [largePart]))).toBe(3345197073);
    expect(decodeFrame(encodeFrame(head, [largePart])).readsCrc).toBe(true);
    expect(readChecksum(encodeFrame(head, [largePart], true))).not.toBe(
      readChecksum(encodeFrame(head, [largePart])),
    );
  });
});

/** Creates a fake socket on which each send stays pending until the test calls `release`. */
function createManualSocket(): {
  readonly sent: (readonly [string, number[]])[];
  readonly send: (receiver: string, parts: readonly Uint8Array[]) => Promise<void>;
  readonly release: () => Promise<void>;
} {
  const sent: (readonly [string, number[]])[] = [];
  let finishSend: (() => void) | null = null;
  return {
    sent,
    send: (receiver, frame) => {
      sent.push([receiver, frame.map((part) => part[0] ?? -1)]);
      return new Promise((resolve) => (finishSend = resolve));
    },
    release: async () => {
      finishSend?.();
      await new Promise((resume) => setImmediate(resume));
    },
  };
}

const part = (number: number, length = 1): Uint8Array => new Uint8Array(length).fill(number);

describe('FrameQueue', () => {
  it('sends one frame at a time and batches waiting messages into one frame per receiver', async () => {
    const socket = createManualSocket();
    const queue = new FrameQueue<string>(socket.send);
    queue.push('a', 'a', part(1));
    queue.flush();
    for (const number of [2, 3]) queue.push('b', 'b', part(number));
    queue.push('a', 'a', part(4));
    queue.flush();
    expect(socket.sent).toStrictEqual([['a', [1]]]);
    await socket.release();
    await socket.release();
    expect(socket.sent).toStrictEqual([
      ['a', [1]],
      ['b', [2, 3]],
      ['a', [4]],
    ]);
  });

  it('starts a new frame when the current frame reaches frameBytesMax', async () => {
    const socket = createManualSocket();
    const queue = new FrameQueue<string>(socket.send, { bytesMax: 1e6, frameBytesMax: 20 });
    for (const number of [1, 2, 3]) queue.push('a', 'a', part(number, 10));
    queue.flush();
    await socket.release();
    expect(socket.sent).toStrictEqual([
      ['a', [1, 2]],
      ['a', [3]],
    ]);
  });

  it('drops and counts the oldest messages to stay within bytesMax', async () => {
    const socket = createManualSocket();
    const queue = new FrameQueue<string>(socket.send, { bytesMax: 100, frameBytesMax: 1000 });
    queue.push('dead', 'dead', part(0));
    queue.flush();
    for (let number = 1; number <= 50; number++) {
      queue.push('dead', 'dead', part(number, 6));
      expect(queue.waitingBytes).toBeLessThanOrEqual(100);
    }
    await socket.release();
    const [, remainingParts = []] = socket.sent[1] ?? [];
    expect(remainingParts.length).toBeGreaterThan(5);
    expect(queue.dropped + remainingParts.length).toBe(50);
    expect(remainingParts).toStrictEqual(
      Array.from(remainingParts, (_, nth) => 51 - remainingParts.length + nth),
    );
  });

  it('sends a message larger than bytesMax after dropping all older messages', async () => {
    const socket = createManualSocket();
    const queue = new FrameQueue<string>(socket.send, { bytesMax: 100, frameBytesMax: 1000 });
    for (const number of [1, 2]) queue.push('a', 'a', part(number, 20));
    queue.push('a', 'a', part(3, 200));
    expect(queue.dropped).toBe(2);
    queue.push('b', 'b', part(4));
    expect(queue.dropped).toBe(3);
    queue.push('a', 'a', part(5, 200));
    queue.flush();
    await socket.release();
    expect(socket.sent).toStrictEqual([['a', [5]]]);
  });

  it('counts a failed send as dropped and continues with the next receiver', async () => {
    const receivers: string[] = [];
    const queue = new FrameQueue<string>((receiver) => {
      if (receiver === 'gone') return Promise.reject(new Error('no route'));
      receivers.push(receiver);
      return Promise.resolve();
    });
    queue.push('gone', 'gone', part(1));
    queue.push('here', 'here', part(2));
    queue.flush();
    await new Promise((resume) => setImmediate(resume));
    expect(receivers).toStrictEqual(['here']);
    expect(queue.dropped).toBe(1);
  });
});

it('consecutive frames for different clusters each carry their own cluster ID', () => {
  const clusters = ['00000000000000ab', '00000000000000ac', 'ff000000000000ab', '00000000000000ab'];
  const headerFields = { kind: 'peer', from: 0, to: 1, change: 0 } as const;
  const frames = clusters.map((cluster) => encodeFrame({ ...headerFields, cluster }, []));
  expect(frames.map((frame) => frame.toString('hex', 8, 16))).toEqual(clusters);
  expect(frames.map((frame) => decodeFrame(frame).header.cluster)).toEqual(clusters);
});
