// Tests the frame encoding, receive buffer (mailbox) and send queue of the `zeromq` host.

import { expect, it } from 'vitest';
import {
  newMailbox,
  openRun,
  bufferFrame,
  bufferedPayload,
} from '../../../../../src/systems/kvpaxos/testing/zeromq/mailbox.ts';
import { sameJson } from '../../../../../src/systems/kvpaxos/testing/zeromq/json.ts';
import {
  createBatcher,
  OutQueue,
} from '../../../../../src/systems/kvpaxos/testing/zeromq/out-queue.ts';
import {
  decodeFrame,
  encodeFrame,
} from '../../../../../src/systems/kvpaxos/testing/zeromq/wire.ts';
import { decodeMessage } from '../../../../../src/systems/kvpaxos/protocol/codec/message.ts';
import { NEWEST_FORMAT } from '../../../../../src/systems/kvpaxos/protocol/configuration.ts';
import { slotAt } from '../../../../../src/systems/kvpaxos/protocol/ids.ts';
import type { Message } from '../../../../../src/systems/kvpaxos/protocol/message.ts';

const MESSAGE: Message = { kind: 'catch-up', fromSlot: slotAt(7) };
const HEADER = { run: 2, from: 'r0', fromIncarnation: 1, to: 'c12', linkSeq: 70_000 };

it('decoding an encoded frame returns its header and message', () => {
  const { header, payload } = decodeFrame(encodeFrame(HEADER, MESSAGE, NEWEST_FORMAT).bytes);
  expect(header).toEqual(HEADER);
  expect(decodeMessage(payload)).toEqual(MESSAGE);
});

it('decodeFrame rejects a header that is truncated or has a flipped bit', () => {
  const { bytes, payloadAt } = encodeFrame(HEADER, MESSAGE, NEWEST_FORMAT);
  for (let bit = 0; bit < payloadAt * 8; bit++) {
    const damaged = bytes.slice();
    damaged[bit >> 3] = (damaged[bit >> 3] ?? 0) ^ (1 << (bit & 7));
    expect(() => decodeFrame(damaged)).toThrow();
    expect(() => decodeFrame(bytes.subarray(0, bit >> 3))).toThrow();
  }
});

it('the mailbox buffers frames for current and future runs, and discards frames of finished runs', () => {
  const mailbox = newMailbox();
  openRun(mailbox, 1);
  bufferFrame(mailbox, encodeFrame(HEADER, MESSAGE, NEWEST_FORMAT).bytes);
  expect(bufferedPayload(mailbox, HEADER)).toBeUndefined();
  openRun(mailbox, 2);
  expect(bufferedPayload(mailbox, HEADER)).toBeDefined();
  expect(bufferedPayload(mailbox, HEADER)).toBeDefined();
  expect(bufferedPayload(mailbox, { ...HEADER, fromIncarnation: 0 })).toBeUndefined();
  openRun(mailbox, 3);
  bufferFrame(mailbox, encodeFrame(HEADER, MESSAGE, NEWEST_FORMAT).bytes);
  bufferFrame(mailbox, new Uint8Array([1, 2, 3]));
  expect(mailbox).toMatchObject({ stale: 1, undecodable: 1 });
  expect(mailbox.payloads.size).toBe(0);
});

it('sameJson ignores the order of object keys but not of array elements', () => {
  expect(sameJson('{"a":1,"b":[{"c":2,"d":3}]}', '{"b":[{"d":3,"c":2}],"a":1}')).toBe(true);
  expect(sameJson('[1,2]', '[2,1]')).toBe(false);
  expect(sameJson('[1', '[1,2]')).toBe(false);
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
  await new Promise((resolve) => setTimeout(resolve, 5));
  expect({ sent, failed }).toEqual({ sent: [0, 1, 3, 4], failed: [2] });
});

it('createBatcher delivers the items of one event loop iteration as one ordered batch', async () => {
  const batches: number[][] = [];
  const add = createBatcher<number>((items) => batches.push(items));
  const yieldToEventLoop = () => new Promise((done) => setImmediate(done));
  add(1);
  await Promise.resolve();
  add(2);
  await yieldToEventLoop();
  add(3);
  await yieldToEventLoop();
  await yieldToEventLoop();
  expect(batches).toEqual([[1, 2], [3]]);
});
