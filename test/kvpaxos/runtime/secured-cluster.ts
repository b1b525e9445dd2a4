// A cluster in the test process, whose replicas can restart with another configuration.

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import type { ClusterConnection } from '../../../src/kvpaxos/runtime/client/cluster.ts';
import { findCluster } from '../../../src/kvpaxos/runtime/client/cluster.ts';
import type { KeyPair } from '../../../src/kvpaxos/runtime/keys.ts';
import { formatKeyedEndpoint, newKeyPair } from '../../../src/kvpaxos/runtime/keys.ts';
import type {
  ReplicaAddress,
  ReplicaKeys,
  RunningReplica,
} from '../../../src/kvpaxos/runtime/start-replica.ts';
import { startReplica } from '../../../src/kvpaxos/runtime/start-replica.ts';
import { freePort } from '../../cli/queue/redis.ts';

type ClientKeys = Omit<ReplicaKeys, 'secret'>;

/** Changes to the public fields apply to the replicas that start afterward. */
export class SecuredCluster {
  id = '00000000000000ab';
  /** Null disables encryption. */
  clientKeys: ClientKeys | null;
  readonly replicaKeys: KeyPair[] = [];
  readonly #addresses: ReplicaAddress[] = [];
  readonly #running = new Map<number, RunningReplica>();
  readonly #directory = mkdtempSync(join(tmpdir(), 'linlab-test-'));

  private constructor(clientKeys: ClientKeys | null) {
    this.clientKeys = clientKeys;
  }

  /** Starts a cluster that stops at the end of the test. Replica 0 is the only voter. */
  static async start(size: number, clientKeys: ClientKeys | null): Promise<SecuredCluster> {
    const cluster = new SecuredCluster(clientKeys);
    onTestFinished(async () => {
      await cluster.stop(...cluster.#running.keys());
      rmSync(cluster.#directory, { recursive: true });
    });
    for (let id = 0; id < size; id++) await cluster.assignAddress(id);
    await cluster.restart(...cluster.#addresses.keys());
    return cluster;
  }

  /** Gives a new or existing replica new ports and a new key. */
  async assignAddress(id: number): Promise<void> {
    const endpoint = async (): Promise<string> => `tcp://127.0.0.1:${String(await freePort())}`;
    this.#addresses[id] = { id, peer: await endpoint(), client: await endpoint() };
    this.replicaKeys[id] = newKeyPair();
  }

  get #replicas(): ReplicaAddress[] {
    return this.#addresses.map((address) => ({
      ...address,
      ...(this.clientKeys && { key: this.replicaKeys[address.id]?.public ?? '' }),
    }));
  }

  get endpoints(): string[] {
    return this.#replicas.map(({ client, key }) => formatKeyedEndpoint(client, key));
  }

  async stop(...ids: number[]): Promise<void> {
    for (const id of ids) await this.#running.get(id)?.stop();
  }

  async restart(...ids: number[]): Promise<void> {
    for (const id of ids) {
      await this.stop(id);
      const replica = await startReplica({
        cluster: this.id,
        replica: id,
        dir: join(this.#directory, `${this.id}-${String(id)}`),
        voters: [0],
        replicas: this.#replicas,
        ...(this.clientKeys && {
          keys: { secret: this.replicaKeys[id]?.secret ?? '', ...this.clientKeys },
        }),
      });
      this.#running.set(id, replica);
    }
  }

  /** Opens a connection that closes at the end of the test. Replica 0 describes the cluster. */
  async connect({ secret }: KeyPair): Promise<ClusterConnection> {
    const connection = await findCluster(
      this.endpoints.slice(0, 1),
      10_000,
      this.clientKeys ? secret : undefined,
    );
    onTestFinished(() => connection.close());
    return connection;
  }
}
