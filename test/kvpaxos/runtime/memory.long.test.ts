// Tests that clients cannot exhaust the memory of real replicas with heaps of 256 MB.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, onTestFinished, test } from 'vitest';
import { Dealer } from 'zeromq';
import { clientId, replicaId } from '../../../src/kvpaxos/protocol/ids.ts';
import type { ClientMessage, ClientReply } from '../../../src/kvpaxos/protocol/message.ts';
import { findCluster } from '../../../src/kvpaxos/runtime/client/cluster.ts';
import { connect } from '../../../src/kvpaxos/runtime/client/connect.ts';
import { encodeFrame, NO_REPLICA } from '../../../src/kvpaxos/runtime/frame.ts';
import { encodePart } from '../../../src/kvpaxos/runtime/frame-parts.ts';
import { freePort } from '../../cli/queue/redis.ts';
import { ownProgram } from '../../setup/own-program.ts';

const CLUSTER = '00000000000000ab';
const RESIDENT_MB_MAX = 800;
const LARGE = 'x'.repeat(1 << 20);

const times = <Item>(length: number, make: (index: number) => Item): Item[] =>
  Array.from({ length }, (_, index) => make(index));

/** Starts a replica that is its cluster's only voter. */
async function startReplica() {
  const dir = mkdtempSync(join(tmpdir(), 'linlab-test-'));
  const [peer, client] = [
    `tcp://127.0.0.1:${await freePort()}`,
    `tcp://127.0.0.1:${await freePort()}`,
  ];
  const config = {
    format: 'kvpaxos/config@1',
    cluster: CLUSTER,
    replica: 0,
    dir: 'data',
    voters: [0],
    replicas: [{ id: 0, peer, client }],
    settings: { electionMs: 3000 },
  };
  writeFileSync(join(dir, 'r0.yaml'), JSON.stringify(config));
  const { flags, file } = ownProgram('kvpaxos');
  const child = spawn(
    process.execPath,
    [
      ...flags,
      '--max-old-space-size=256',
      file,
      'serve',
      '--bootstrap',
      '--config',
      join(dir, 'r0.yaml'),
    ],
    { stdio: 'ignore' },
  );
  const exited = once(child, 'exit');
  onTestFinished(async () => {
    child.kill('SIGKILL');
    await exited;
    rmSync(dir, { recursive: true });
  });
  const store = await connect({ endpoints: client, timeoutMs: 120_000 });
  const connection = await findCluster(client, 120_000);
  void exited.then(() => store.close()).then(() => connection.close());
  await store.put('large', LARGE);
  /** Sends frames on a new connection that reads no responses. */
  const send = async (count: number, frameAt: (index: number) => (string | ClientMessage)[]) => {
    const dealer = new Dealer({ linger: 0, sendHighWaterMark: 1, receiveHighWaterMark: 1 });
    void exited.then(() => dealer.close());
    dealer.connect(client);
    for (let index = 0; index < count; index++) {
      const items = frameAt(index);
      const kind = typeof items[0] === 'string' ? 'ask' : 'client';
      const parts = items.map((item) =>
        typeof item === 'string' ? Buffer.from(item) : encodePart(item, 2),
      );
      await dealer.send(
        encodeFrame({ kind, cluster: CLUSTER, from: NO_REPLICA, to: NO_REPLICA, change: 0 }, parts),
      );
      await sleep(5);
    }
  };
  return { store, connection, send, exited, pid: child.pid };
}

type Load = (replica: Awaited<ReturnType<typeof startReplica>>) => Promise<unknown>;

const LOADS: Record<string, Load> = {
  async 'unfinished listings of a nearly full store of two-byte strings'({ store }) {
    for (let round = 0; round < 5; round++) {
      await Promise.all(
        times(280, (key) => store.put(`doc/${key}`, `${round}`.padEnd(100_000, 'ж'))),
      );
      await store.entries().next();
    }
  },
  'large gets whose responses are not read': ({ send }) =>
    Promise.all(
      times(40, (client) =>
        send(40, (request) => [
          { kind: 'read', client: clientId(client), request, key: 'large', mode: 'leader' },
        ]),
      ),
    ),
  'pages that are not read': ({ send }) =>
    send(1, () =>
      times(2000, () => 'view {"open":"stale","first":{"range":{},"withValues":true}}'),
    ),
  async 'many watches of one large value'({ store, send }) {
    const { value: state } = await store.watch('none').next();
    await send(20, () => times(10_000, () => `changes {"from":${state?.revision},"prefix":""}`));
    await store.put('large', LARGE);
  },
  async 'writes that wait for a missing predecessor'({ connection, send }) {
    const operation = { kind: 'put', key: 'k', value: LARGE.slice(100_000) } as const;
    const replies: ClientReply[] = [];
    connection.setHandlers((_, reply) => replies.push(reply));
    times(10, (client) =>
      connection.send(replicaId(0), { kind: 'register', client: clientId(client), request: 0 }),
    );
    await expect.poll(() => replies.length, { timeout: 60_000 }).toBe(10);
    const sessions = replies.filter((reply) => reply.kind === 'registered');
    await Promise.all(
      sessions.map(({ client, session }) =>
        send(60, (request) => [
          {
            kind: 'request',
            client,
            session,
            request,
            sequence: request + 2,
            acknowledged: 0,
            operation,
          },
        ]),
      ),
    );
  },
  async 'commits of many short keys'({ store }) {
    for (let round = 0; round < 100; round++) {
      const keys = times(15_000, (key) => String.fromCharCode(256 + round, 256 + key));
      await store.commit({ set: Object.fromEntries(keys.map((key) => [key, null])) });
    }
  },
};

test.each(Object.entries(LOADS))('a replica survives %s', { timeout: 600_000 }, async (_, load) => {
  const replica = await startReplica();
  await Promise.race([load(replica), replica.exited]);
  await sleep(1000);
  expect(await replica.store.get('large')).toHaveLength(LARGE.length);
  if (process.platform !== 'linux') return;
  const [, peakKb] =
    /VmHWM:\s*(\d+)/.exec(readFileSync(`/proc/${replica.pid}/status`, 'utf8')) ?? [];
  expect(Number(peakKb) / 1024).toBeLessThan(RESIDENT_MB_MAX);
});
