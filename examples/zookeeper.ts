// Tests three ZooKeeper servers. A server answers reads from its own copy, so they can be stale.
// Requires `npm install node-zookeeper-client`, Java and ZooKeeper (`apt install zookeeper`).
//
// BARRIER=1     Writes before each read, which makes the read linearizable.
// ZK_CLASSPATH  The location of ZooKeeper's jar files, if it is not Debian's.

import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { promisify } from 'node:util';
import type { TargetNode } from 'linlab';
import { defineSystem, fc, fresh } from 'linlab';
import { kvModel } from 'linlab/porcupine';
import zookeeper from 'node-zookeeper-client';

const { BARRIER, ZK_CLASSPATH = '/usr/share/java/zookeeper.jar:/usr/share/java/slf4j-simple.jar' } =
  process.env;
const key = fc.constantFrom('x', 'y');
const status = ({ host, port, signal }: TargetNode) =>
  text(connect({ host, port, signal }).end('srvr')).catch(() => '');
const on =
  <T>(name: string, recover: () => T) =>
  (error: Error) =>
    error.name === name ? recover() : Promise.reject(error);

/** ZooKeeper never syncs this file, and cannot restart if a power loss empties it. */
async function syncFirstSnapshot(dir: string): Promise<void> {
  const file = await open(`${dir}/version-2/snapshot.0`, 'r+');
  await file.sync().finally(() => file.close());
}

export const system = defineSystem({
  name: BARRIER ? 'zookeeper-barrier' : 'zookeeper',
  expected: BARRIER ? 'linearizable' : 'violation',
  model: kvModel,
  operations: { get: { key }, put: { key, value: fresh() } },
  nodes: 3,
  toleratedFailures: 1,
  ports: ['client', 'quorum', 'vote'],
  failoverMs: 2000,
  readyWithinMs: 60_000,
  command({ id, dir, host, port, ports, nodes }) {
    // A server listens on its own ports, and reaches the others through their peer addresses.
    const servers = nodes.map((node) => {
      const { quorum, vote } = node.id === id ? ports : node.ports;
      return `server.${node.id + 1}=${node.host}:${quorum}:${vote}`;
    });
    const own = [`dataDir=${dir}`, `clientPort=${port}`, `clientPortAddress=${host}`];
    const common = ['tickTime=300', 'initLimit=30', 'syncLimit=5', 'admin.enableServer=false'];
    writeFileSync(`${dir}/myid`, `${id + 1}`);
    writeFileSync(`${dir}/zoo.cfg`, [...own, ...common, ...servers].join('\n'));
    return `java -Xmx128m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Dzookeeper.preAllocSize=1024 -cp "${ZK_CLASSPATH}" org.apache.zookeeper.server.quorum.QuorumPeerMain "${dir}/zoo.cfg"`;
  },
  ready: async (node) => (await status(node)).includes('Mode: ') && syncFirstSnapshot(node.dir),
  async leader(nodes) {
    const statuses = await Promise.all(nodes.map(status));
    return nodes.find(({ id }) => statuses[id]?.includes('Mode: leader'))?.id ?? null;
  },
  async connect({ host, port, signal }) {
    const client = zookeeper.createClient(`${host}:${port}`, { retries: 0, spinDelay: 200 });
    // The library throws if the response to its handshake arrives after `close`.
    const manager = Reflect.get(client, 'connectionManager');
    const receive = manager.onSocketData.bind(manager);
    manager.onSocketData = (data: Buffer) => signal.aborted || receive(data);
    signal.addEventListener('abort', () => client.close());
    client.connect();
    await once(client, 'connected', { signal });
    return client;
  },
  async perform({ client }, operation) {
    const call = (method: 'create' | 'setData' | 'getData', ...args: unknown[]): Promise<unknown> =>
      promisify(client[method]).call(client, ...args);
    const path = `/${operation.key}`;
    if (operation.kind === 'put') {
      const data = Buffer.from(operation.value);
      await call('create', path, data).catch(on('NODE_EXISTS', () => call('setData', path, data)));
      return null;
    }
    if (BARRIER) await call('setData', '/', Buffer.from('barrier'));
    return call('getData', path).then(
      String,
      on('NO_NODE', () => null),
    );
  },
});
