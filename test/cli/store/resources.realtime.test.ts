// A replica at the limits of its file descriptors, its disk and its value size.

import { createConnection } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import { CORRECT_RULES } from '../../../src/systems/kvpaxos/paxos/rules.ts';
import type { KvClient } from '../../../src/systems/kvpaxos/runtime/client/connect.ts';
import type { FileLayer } from '../../../src/systems/kvpaxos/runtime/files/layer.ts';
import { NODE_LAYER } from '../../../src/systems/kvpaxos/runtime/files/node-layer.ts';
import { ReplicaServer } from '../../../src/systems/kvpaxos/runtime/replica-server.ts';
import { Deployment, PATIENT } from './deployment.ts';

it.skipIf(process.platform === 'win32')(
  'a replica outlasts more connections than it has file descriptors',
  async () => {
    const cluster = await Deployment.create(1);
    cluster.settings = { snapshotEverySlots: 5, keepSlots: 1 };
    cluster.start([0], ['sh', '-c', 'ulimit -n 160 && exec "$@"', 'sh']);
    const writer = await cluster.connect();
    const writeManyFiles = async () => {
      for (let count = 0; count < 40; count++) await writer.put('x', 'v'.repeat(500_000));
    };
    await writer.put('x', '');

    const idle: KvClient[] = [];
    const connectMany = async () => {
      while (idle.length < 160) idle.push(await cluster.connect());
    };
    await expect(connectMany()).rejects.toThrow('the replica has too many connections');
    await writeManyFiles();
    expect(cluster.log).toContain('raise the limit on open files');

    // These connections never begin a handshake, so the replica cannot refuse them.
    const silent = Array.from({ length: 80 }, () =>
      createConnection(cluster.port(0), '127.0.0.1').on('error', () => undefined),
    );
    await writeManyFiles();
    for (const socket of silent) socket.destroy();
    for (const client of idle) await client.close();
    await expect
      .poll(async () => (await cluster.connect()).get('x'), PATIENT)
      .toHaveLength(500_000);
    expect(cluster.log).not.toContain('disk failed');
  },
);

it('a connected client can write longer values after valueUnitsMax is raised', async () => {
  const cluster = await Deployment.create(1);
  cluster.start([0]);
  const client = await cluster.connect();
  const value = '語'.repeat(3_000_000);
  await expect(client.put('x', value)).rejects.toThrow('65536 and 1048576');
  await cluster.kill(0);
  cluster.settings = { valueUnitsMax: 3_000_000 };
  cluster.start([0]);
  await expect.poll(() => client.cas('x', null, value), PATIENT).toBe(true);
  expect(await client.cas('x', value, value)).toBe(true);
  await expect(client.put('x', `${value}.`)).rejects.toThrow('65536 and 3000000');
  await cluster.kill(0);
  cluster.settings = {};
  cluster.start([0]);
  expect((await client.get('x')) === value).toBe(true);
});

it.each([
  [300, 1],
  [60_000, 0],
])(
  'a disk that syncs in 200 ms with electionMs %i causes %i warnings',
  async (electionMs, warnings) => {
    const cluster = await Deployment.create(1);
    cluster.settings = { electionMs };
    const layer: FileLayer = {
      ...NODE_LAYER,
      async openSynced(path) {
        const file = await NODE_LAYER.openSynced(path);
        return { ...file, write: (...args) => sleep(200).then(() => file.write(...args)) };
      },
    };
    const lines: string[] = [];
    const tell = (line: string) => void lines.push(line);
    const { server } = await ReplicaServer.start(cluster.config(0), {
      rules: CORRECT_RULES,
      tell,
      files: { layer },
    });
    onTestFinished(() => server.stop());
    const client = await cluster.connect();
    for (let count = 0; count < 4; count++) await client.put('x', 'v');
    expect(lines.filter((line) => line.startsWith('fsync takes'))).toHaveLength(warnings);
  },
);
