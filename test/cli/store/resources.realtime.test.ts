// A replica at the limits of its file descriptors, its disk and its value size.

import { createConnection } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import { CORRECT_RULES } from '../../../src/kvpaxos/paxos/rules.ts';
import { serveMetrics } from '../../../src/cli/store/metrics.ts';
import { formatMetrics } from '../../../src/kvpaxos/runtime/metrics.ts';
import { ClusterConnection, findCluster } from '../../../src/kvpaxos/runtime/client/cluster.ts';
import type { KvClient } from '../../../src/kvpaxos/runtime/client/connect.ts';
import type { FileLayer } from '../../../src/kvpaxos/runtime/files/layer.ts';
import { NODE_LAYER } from '../../../src/kvpaxos/runtime/files/node-layer.ts';
import { ReplicaServer } from '../../../src/kvpaxos/runtime/replica-server.ts';
import { Deployment, PATIENT } from './deployment.ts';

it.skipIf(process.platform === 'win32')(
  'a replica outlasts more connections than it has file descriptors, and still admits operators',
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

    // These clients know the cluster already, as after a restart of the replica, and keep retrying.
    const operator = await findCluster(cluster.endpoint(0), PATIENT.timeout, undefined, true);
    operator.close();
    const retrying: ClusterConnection[] = [];
    let admittedCount = 0;
    while (retrying.length < 20) {
      const connection = new ClusterConnection(operator.hello);
      onTestFinished(() => connection.close());
      // The discovery connections of the last clients have closed, so a few more may fit.
      const isAdmitted = await new Promise<boolean>((resolve) =>
        connection.setHandlers(
          () => undefined,
          (_, isUp) => void (isUp || resolve(false)),
          undefined,
          () => resolve(true),
        ),
      );
      if (isAdmitted) expect(++admittedCount).toBeLessThan(8);
      else retrying.push(connection);
    }
    await cluster.untilRole([0], 'leader');
    await expect.poll(async () => (await cluster.cli.run('transfer', '0')).code, PATIENT).toBe(0);
    for (const connection of retrying.slice(1)) connection.close();

    // These connections never begin a handshake, so the replica cannot refuse them.
    const silent = Array.from({ length: 96 }, () =>
      createConnection(cluster.port(0), '127.0.0.1').on('error', () => undefined),
    );
    await writeManyFiles();
    for (const socket of silent) socket.destroy();
    for (const client of idle) await client.close();
    await expect
      .poll(async () => (await cluster.connect()).get('x'), PATIENT)
      .toHaveLength(500_000);
    await expect.poll(() => retrying[0]?.query(0, 'status', 1000), PATIENT).not.toBeNull();
    expect(cluster.log).not.toContain('disk failed');
  },
);

it(
  'a connected client can write longer values after valueUnitsMax is raised',
  { tags: 'search' },
  async () => {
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
  },
);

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
    const logger = (line: string) => void lines.push(line);
    const { server } = await ReplicaServer.start(cluster.config(0), {
      rules: CORRECT_RULES,
      logger,
      files: { layer },
    });
    onTestFinished(() => server.stop());
    const client = await cluster.connect();
    for (let count = 0; count < 4; count++) await client.put('x', 'v');
    expect(lines.filter((line) => line.startsWith('fsync takes'))).toHaveLength(warnings);
  },
);

it('the health check, the status and the log show that the disk of an idle replica hangs', async () => {
  const cluster = await Deployment.create(1);
  let resume = (): void => undefined;
  let stall = Promise.resolve();
  // After the start, only the probe opens a file in this way.
  const layer: FileLayer = {
    ...NODE_LAYER,
    open: (path) => stall.then(() => NODE_LAYER.open(path)),
  };
  const logger = (line: string) => void (cluster.log += line);
  const { server } = await ReplicaServer.start(cluster.config(0), {
    rules: CORRECT_RULES,
    logger,
    files: { layer },
  });
  onTestFinished(() => server.stop());
  onTestFinished(() => resume());
  onTestFinished(
    await serveMetrics({ host: '127.0.0.1', port: cluster.port(0, 2) }, () => server.status()),
  );
  await expect.poll(() => cluster.health(0), PATIENT).toBe(200);

  stall = new Promise((resolve) => (resume = resolve));
  await expect.poll(() => cluster.log, PATIENT).toContain('the disk has stalled');
  expect(await cluster.health(0)).toBe(503);
  expect(formatMetrics(server.status())).toMatch(/^kvpaxos_disk_stalled_seconds\S+ [1-9]/m);
  const stdout = expect.stringContaining('STALLED: the disk of replica 0') as string;
  await expect.poll(() => cluster.cli.run('status'), PATIENT).toMatchObject({ code: 1, stdout });
  resume();
  await expect.poll(() => cluster.health(0), PATIENT).toBe(200);
});
