// If a replica's event loop was blocked for longer than the election timeout, the replica must read
// the queued heartbeats before it considers starting an election.

import { spawn } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { afterEach, expect, it } from 'vitest';
import { formatReplica } from '../../../src/kvpaxos/runtime/bootstrap.ts';
import { Connection } from '../../../src/kvpaxos/runtime/client/connection.ts';
import type { ReplicaConfig } from '../../../src/kvpaxos/runtime/config.ts';
import { encodeFrame } from '../../../src/kvpaxos/runtime/frame.ts';
import { encodePart } from '../../../src/kvpaxos/runtime/frame-parts.ts';
import { ReplicaServer } from '../../../src/kvpaxos/runtime/replica-server.ts';
import type { ReplicaStatus } from '../../../src/kvpaxos/runtime/status.ts';
import { Timers } from '../../../src/kvpaxos/runtime/timers.ts';
import { CORRECT_RULES } from '../../../src/kvpaxos/paxos/rules.ts';
import { replicaId, slotAt } from '../../../src/kvpaxos/protocol/ids.ts';
import { waitUntil } from './cluster-harness.ts';

const cleanups: (() => Promise<unknown> | void)[] = [];
afterEach(async () => {
  for (const cleanup of cleanups.splice(0).reverse()) await cleanup();
});

const ANY_PORT = 'tcp://127.0.0.1:*';
const CLUSTER = '00000000000000ab';
const ELECTION_MS = 1500;
const ignore = (): void => undefined;

function createConfig(dir: string): ReplicaConfig {
  const peer = 'tcp://127.0.0.1:1';
  const replicas = [0, 1, 2].map((id) => ({ id, peer, client: peer }));
  const settings = { electionMs: ELECTION_MS, electionJitterMs: 0 };
  const listen = { peer: ANY_PORT, client: ANY_PORT };
  return { cluster: CLUSTER, replica: 1, dir, replicas, voters: [0, 1, 2], listen, settings };
}

/**
 * Sends heartbeats from another process. A leader in this process would be silent during an unplanned
 * stall, and the follower would be right to start an election.
 */
function startLeader(endpoint: string): void {
  const ballot = { round: 1000, replica: replicaId(0) };
  const heartbeat = encodePart({ kind: 'heartbeat', ballot, round: 1, decidedUpTo: slotAt(0) }, 1);
  const frame = encodeFrame({ kind: 'peer', cluster: CLUSTER, from: 0, to: 1, change: 1 }, [
    heartbeat,
  ]);
  const script = `
    const socket = new (require('zeromq').Push)({ linger: 0 });
    socket.connect('${endpoint}');
    setInterval(() => socket.send(Buffer.from('${frame.toString('hex')}', 'hex')), 50);
    process.stdin.resume().on('end', () => process.exit());`;
  const leader = spawn(process.execPath, ['-e', script], { stdio: ['pipe', 'ignore', 'inherit'] });
  cleanups.push(() => void leader.kill());
}

/** Blocks the event loop for `ms` milliseconds. */
function blockFor(ms: number): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
}

it('a follower starts no election if heartbeats arrived while its event loop was blocked', async () => {
  const dir = await mkdtemp(join(tmpdir(), 'linlab-busy-'));
  cleanups.push(() => rm(dir, { recursive: true }));
  const config = createConfig(join(dir, 'r1'));
  await formatReplica(config);
  const { server, listening } = await ReplicaServer.start(config, {
    rules: CORRECT_RULES,
    logger: ignore,
  });
  cleanups.push(() => server.stop());
  startLeader(listening.peer);
  const client = { endpoint: listening.client, cluster: CLUSTER };
  const connection = new Connection({ ...client, onReply: ignore });
  cleanups.push(() => connection.close());
  const status = async (): Promise<ReplicaStatus> =>
    (await connection.query('status', 20_000)) as ReplicaStatus;

  await waitUntil('the replica follows the leader', async () => (await status()).leader === 0);
  const { marks } = await status();
  for (let stall = 0; stall < 5; stall++) {
    blockFor(1.2 * ELECTION_MS);
    expect((await status()).marks.canvassed).toBe(marks.canvassed);
  }
  // The election timer expires during the first stall. The second stall occurs after the sockets
  // are polled but before that timer fires.
  for (let stall = 0; stall < 2; stall++) {
    await nextTurn();
    blockFor(1.2 * ELECTION_MS);
  }
  expect((await status()).marks.canvassed).toBe(marks.canvassed);
});

it('a timer eventually fires even if every event loop iteration is slow', async () => {
  const fired: string[] = [];
  new Timers<string>((name) => fired.push(name)).set('election', 2, 0, 3);
  for (let iteration = 0; iteration < 6; iteration++) {
    await nextTurn();
    blockFor(5);
  }
  expect(fired).toEqual(['election']);
});
