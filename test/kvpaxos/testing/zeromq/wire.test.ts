// Tests the frame encoding, receive buffer (mailbox) and send queue of the `zeromq` host.

import { expect, it } from 'vitest';
import { copyWrittenBytes, newWriter } from '../../../../src/base/bytes.ts';
import { canonicalJson } from '../../../../src/kvpaxos/testing/zeromq/json.ts';
import { Mailbox } from '../../../../src/kvpaxos/testing/zeromq/mailbox.ts';
import { OutQueue } from '../../../../src/kvpaxos/testing/zeromq/out-queue.ts';
import { readFrames, writeFrame } from '../../../../src/kvpaxos/testing/zeromq/wire.ts';

type Frame = [run: number, frame: number, payload: number[]];

function packetOf(...frames: Frame[]) {
  const packet = newWriter(1);
  for (const [run, frame, payload] of frames) {
    const bytes = Uint8Array.from(payload);
    writeFrame(packet, run, frame, { bytes, length: bytes.length, isCompact: false });
  }
  return copyWrittenBytes(packet);
}

function framesOf(packet: Uint8Array) {
  const frames: Frame[] = [];
  readFrames(packet, (run, frame, payload) => frames.push([run, frame, [...payload]]));
  return frames;
}

it('reading a packet returns its frames, also from the middle of a buffer', () => {
  const frames: Frame[] = [
    [2, 70_000, [1, 2, 3]],
    [3, 0, [255]],
  ];
  expect(framesOf(Buffer.from([9, ...packetOf(...frames), 9]).subarray(1, -1))).toEqual(frames);
});

it('readFrames rejects a truncated frame and a header with a flipped bit', () => {
  const packet = packetOf([2, 70_000, [7]]);
  for (let length = 0; length < packet.length; length++)
    expect(() => framesOf(packet.subarray(0, length))).toThrow();
  for (let bit = 0; bit < (packet.length - 1) * 8; bit++) {
    const damaged = packet.map((byte, at) => (at === bit >> 3 ? byte ^ (1 << (bit & 7)) : byte));
    expect(() => framesOf(damaged)).toThrow();
  }
});

it('the mailbox buffers frames for current and future runs, and discards frames of finished runs', () => {
  const mailbox = new Mailbox();
  mailbox.receive(packetOf([1, 0, [1]], [2, 0, [1]], [3, 5, [1]]));
  mailbox.discardBefore(2);
  mailbox.receive(packetOf([1, 1, [1]], [2, 1, [1]]));
  mailbox.receive(new Uint8Array([1, 2, 3]));
  expect([1, 2, 3].map((run) => [...mailbox.inboxOf(run).payloads.keys()])).toEqual([
    [],
    [0, 1],
    [5],
  ]);
  expect(mailbox.undecodable).toBe(1);
});

it('the mailbox keeps the earliest point at which a worker abandoned a run', () => {
  const mailbox = new Mailbox();
  mailbox.receive(packetOf([1, 9, []], [1, 4, []], [1, 6, []]));
  expect(mailbox.inboxOf(1)).toEqual({ cutoff: 4, payloads: new Map() });
});

it('canonicalJson ignores the order of object keys but not of array elements', () => {
  expect(canonicalJson({ a: 1, b: [{ c: 2, d: 3 }] })).toBe(
    canonicalJson({ b: [{ d: 3, c: 2 }], a: 1 }),
  );
  expect(canonicalJson([1, 2])).not.toBe(canonicalJson([2, 1]));
});

it('OutQueue sends one item at a time, in order, and continues after a failed send', async () => {
  const sent: number[] = [];
  const failed: number[] = [];
  let activeSends = 0;
  const socket = {
    async send(part: number): Promise<void> {
      expect(++activeSends).toBe(1);
      await Promise.resolve();
      activeSends--;
      if (part === 2) throw new Error('lost');
      sent.push(part);
    },
  };
  const queue = new OutQueue<number>(socket, (_, part) => failed.push(part));
  for (let part = 0; part < 5; part++) queue.push(part);
  await new Promise((resolve) => setImmediate(resolve));
  expect({ sent, failed }).toEqual({ sent: [0, 1, 3, 4], failed: [2] });
});
