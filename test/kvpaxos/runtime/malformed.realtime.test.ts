// Fuzzes the sockets of running replicas with malformed frames. Every frame must be rejected
// without side effects. `TEST_SCALE=5` sends a million frames.

// @module-tag sampled

import { mkdtempSync, rmSync } from 'node:fs';
import { connect as dial } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it, vi } from 'vitest';
import { Dealer, Push } from 'zeromq';
import type { KvClient } from 'linlab/client';
import { connect } from 'linlab/client';
import { seededRandom } from '../../support/seeded-random.ts';
import { runs } from '../../support/runs.ts';
import { encodeFrame, NO_REPLICA } from '../../../src/kvpaxos/runtime/frame.ts';
import type { KeyPair } from '../../../src/kvpaxos/runtime/keys.ts';
import { curveClientOptions, newKeyPair } from '../../../src/kvpaxos/runtime/keys.ts';
import { isClientMessage } from '../../../src/kvpaxos/replica/inputs.ts';
import { encodePart } from '../../../src/kvpaxos/runtime/frame-parts.ts';
import type { ReplicaAddress, RunningReplica } from '../../../src/kvpaxos/runtime/start-replica.ts';
import { startReplica } from '../../../src/kvpaxos/runtime/start-replica.ts';
import { decodeMessage } from '../../../src/kvpaxos/protocol/codec/message.ts';
import { SAMPLE_MESSAGES } from '../protocol/samples.ts';
import { freePort } from '../../cli/queue/redis.ts';
import { waitUntil } from './cluster-harness.ts';
import { bytesUsed } from './bytes-used.ts';

/** These tests run in real time, so they take much longer on a loaded machine. */
vi.setConfig({ testTimeout: 400_000 });

/** Frames per socket. There are four sockets: peer and client, each with and without encryption. */
const FRAMES = runs(200_000) / 4;

const CLUSTER = '00000000000000ab';
type SocketKind = 'peer' | 'client';
type RandomInt = (end: number) => number;

const SAMPLES = Object.values(SAMPLE_MESSAGES).map((message) => ({
  socketKind: isClientMessage(message) ? 'client' : 'peer',
  part: encodePart(message, 2).slice(),
}));

function randomBytes(randomInt: RandomInt, lengthMax: number): Buffer {
  return Buffer.from(Array.from({ length: randomInt(lengthMax) }, () => randomInt(256)));
}

function isMessage(part: Uint8Array): boolean {
  try {
    decodeMessage(part);
    return true;
  } catch {
    return false;
  }
}

/** Corrupts and sometimes truncates a sample message so that it cannot be decoded. */
function damagedPart(randomInt: RandomInt): Uint8Array {
  for (;;) {
    const part = Buffer.from(SAMPLES[randomInt(SAMPLES.length)]?.part ?? []);
    for (let left = randomInt(3); left >= 0; left--) part[randomInt(part.length)] = randomInt(256);
    const damaged = part.subarray(0, randomInt(2) === 0 ? part.length : randomInt(part.length));
    if (!isMessage(damaged)) return damaged;
  }
}

/** Generates a frame that the given kind of socket must reject. */
function generateMalformedFrame(randomInt: RandomInt, socketKind: SocketKind): Buffer {
  const header = {
    kind: socketKind,
    cluster: CLUSTER,
    from: socketKind === 'peer' ? 1 : NO_REPLICA,
    to: 0,
    change: 0,
  };
  const others = SAMPLES.filter((sample) => sample.socketKind !== socketKind);
  const frame = encodeFrame(header, [damagedPart(randomInt)]);
  switch (randomInt(6)) {
    case 0:
      return randomBytes(randomInt, 100);
    case 1:
      return frame.subarray(0, randomInt(frame.length));
    case 2: {
      const offset = randomInt(frame.length);
      frame[offset] = (frame[offset] ?? 0) ^ (1 << randomInt(8));
      return frame;
    }
    case 3:
      return encodeFrame({ ...header, cluster: '00000000000000ac' }, []);
    case 4:
      return encodeFrame(header, [
        others[randomInt(others.length)]?.part ?? randomBytes(randomInt, 9),
      ]);
    default:
      return frame;
  }
}

const directory = mkdtempSync(join(tmpdir(), 'linlab-test-'));
const clientKeys = newKeyPair();
const running: RunningReplica[] = [];
afterAll(async () => {
  for (const replica of running) await replica.stop();
  rmSync(directory, { recursive: true });
});

/**
 * Starts the only voter of a cluster. The configuration also lists a second replica, which never
 * starts.
 */
async function start(name: string, pairs: readonly KeyPair[]): Promise<RunningReplica> {
  const replicas: ReplicaAddress[] = [];
  for (const id of [0, 1]) {
    const peer = `tcp://127.0.0.1:${String(await freePort())}`;
    const client = `tcp://127.0.0.1:${String(await freePort())}`;
    const key = pairs[id]?.public;
    replicas.push({ id, peer, client, ...(key !== undefined && { key }) });
  }
  const keys = pairs[0] && { secret: pairs[0].secret, clients: [clientKeys.public] };
  const config = {
    cluster: CLUSTER,
    replica: 0,
    dir: join(directory, name),
    replicas,
    voters: [0],
  };
  const replica = await startReplica({ ...config, ...(keys && { keys }) }, { bootstrap: true });
  running.push(replica);
  return replica;
}

async function sendMalformedFrames(
  socket: Push | Dealer,
  socketKind: SocketKind,
  count: number,
  randomInt: RandomInt,
): Promise<void> {
  for (let sent = 0; sent < count; sent++)
    await socket.send(generateMalformedFrame(randomInt, socketKind));
}

describe.each([
  ['without encryption', []],
  ['with encryption', [newKeyPair(), newKeyPair()]],
])('a replica %s', (name, pairs) => {
  it(`rejects ${String(2 * FRAMES)} malformed frames without changing its data or leaking memory`, async () => {
    const replica = await start(name, pairs);
    const [ownKeys, peerKeys] = pairs;
    const curveOptionsFor = (pair: KeyPair | undefined) =>
      curveClientOptions(ownKeys && pair ? { server: ownKeys.public, secret: pair.secret } : null);
    const endpoint = ownKeys ? `${replica.client}#${ownKeys.public}` : replica.client;
    const open = (): Promise<KvClient> =>
      connect({
        endpoints: [endpoint],
        ...(ownKeys && { secretKey: clientKeys.secret }),
        timeoutMs: 60_000,
      });
    const store = await open();
    await store.put('x', 'before');
    await store.close();
    const { keys, sessions } = replica.status();

    const [push, dealer] = [
      new Push(curveOptionsFor(peerKeys)),
      new Dealer(curveOptionsFor(clientKeys)),
    ];
    push.connect(replica.peer);
    dealer.connect(replica.client);
    const randomInt = seededRandom(24);
    const sendAll = async (count: number): Promise<void> => {
      const expectedCount = replica.status().counters.badFrames + 2 * count;
      // Disable stack traces for speed: each frame creates one error in the test and another in the
      // replica.
      const { stackTraceLimit } = Error;
      Error.stackTraceLimit = 0;
      try {
        await Promise.all([
          sendMalformedFrames(push, 'peer', count, randomInt),
          sendMalformedFrames(dealer, 'client', count, randomInt),
        ]);
        await waitUntil(
          'all frames are rejected',
          () => replica.status().counters.badFrames >= expectedCount,
        );
      } finally {
        Error.stackTraceLimit = stackTraceLimit;
      }
      expect(replica.status().counters.badFrames).toBe(expectedCount);
    };
    await sendAll(FRAMES / 5);
    const before = bytesUsed();
    await sendAll((4 * FRAMES) / 5);
    expect(bytesUsed() - before).toBeLessThan(8 << 20);
    push.close();
    dealer.close();

    expect(replica.status()).toMatchObject({ keys, sessions, role: 'leader' });
    // Use a new client, because the first client's session may have expired.
    const secondClient = await open();
    expect(await secondClient.get('x')).toBe('before');
    await secondClient.put('x', 'after');
    await secondClient.close();
  });
});

/**
 * The handshake of an unencrypted client socket. See ZeroMQ RFC 37, "The NULL Security Mechanism".
 */
const GREETING = Buffer.from(
  `ff00000000000000017f0300${'4e554c4c'.padEnd(104, '0')}041c0552454144590b536f636b65742d54797065000000064445414c4552`,
  'hex',
);

it('a replica with encryption closes an unencrypted connection without reading any frame', async () => {
  const [plainReplica, encryptedReplica] = running;
  const [put] = SAMPLES.filter(({ socketKind }) => socketKind === 'client');
  const header = {
    kind: 'client',
    cluster: CLUSTER,
    from: NO_REPLICA,
    to: NO_REPLICA,
    change: 0,
  } as const;
  const frame = encodeFrame(header, [put?.part ?? Buffer.alloc(0)]);
  const message = Buffer.concat([Buffer.from([0, frame.length]), frame]);
  const framesIn = (): (number | undefined)[] =>
    running.map((replica) => replica.status().counters.framesIn);
  const [before = 0, encryptedBefore] = framesIn();
  const sockets = [plainReplica, encryptedReplica].map((replica) => {
    const socket = dial(Number(/\d+$/.exec(replica?.client ?? '')?.[0]), '127.0.0.1');
    socket.on('error', () => undefined);
    socket.on('data', (bytes) => {
      if (bytes.includes('READY')) socket.write(Buffer.concat(Array<Buffer>(100).fill(message)));
    });
    socket.write(GREETING);
    return socket;
  });
  await waitUntil(
    'the unencrypted replica has read the frames',
    () => (framesIn()[0] ?? 0) >= before + 100,
  );
  await waitUntil(
    'the encrypted replica has closed the connection',
    () => sockets[1]?.closed === true,
  );
  sockets[0]?.destroy();
  expect(framesIn()[1]).toBe(encryptedBefore);
});
