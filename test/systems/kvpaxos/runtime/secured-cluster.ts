// An encrypted cluster in the test process, whose replicas can restart with another configuration.

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import type { ClusterConnection } from '../../../../src/systems/kvpaxos/runtime/client/cluster.ts';
import { findCluster } from '../../../../src/systems/kvpaxos/runtime/client/cluster.ts';
import type { KeyPair } from '../../../../src/systems/kvpaxos/runtime/keys.ts';
import { formatKeyedEndpoint, newKeyPair } from '../../../../src/systems/kvpaxos/runtime/keys.ts';
import type {
  ReplicaAddress,
  ReplicaKeys,
  RunningReplica,
} from '../../../../src/systems/kvpaxos/runtime/start-replica.ts';
import { startReplica } from '../../../../src/systems/kvpaxos/runtime/start-replica.ts';
import { freePort } from '../../../cli/queue/redis.ts';

type ClientKeys = Omit<ReplicaKeys, 'secret'>;

/** Changes to the public fields apply to the replicas that start afterward. */
export class SecuredCluster {
  id = '00000000000000ab';
  clientKeys: ClientKeys;
  readonly replicaKeys: KeyPair[] = [];
  readonly #addresses: ReplicaAddress[] = [];
  readonly #running = new Map<number, RunningReplica>();
  readonly #directory = mkdtempSync(join(tmpdir(), 'linlab-test-'));

  private constructor(clientKeys: ClientKeys) {
    this.clientKeys = clientKeys;
  }

  /** Starts a cluster that stops at the end of the test. Replica 0 is the only voter. */
  static async start(size: number, clientKeys: ClientKeys): Promise<SecuredCluster> {
    const cluster = new SecuredCluster(clientKeys);
    onTestFinished(async () => {
      await cluster.stop(...cluster.#running.keys());
      rmSync(cluster.#directory, { recursive: true });
    });
    const endpoint = async (): Promise<string> => `tcp://127.0.0.1:${String(await freePort())}`;
    for (let id = 0; id < size; id++) {
      cluster.#addresses.push({ id, peer: await endpoint(), client: await endpoint() });
      cluster.replicaKeys.push(newKeyPair());
    }
    await cluster.restart(...cluster.#addresses.keys());
    return cluster;
  }

  get #replicas(): ReplicaAddress[] {
    return this.#addresses.map((address) => ({
      ...address,
      key: this.replicaKeys[address.id]?.public ?? '',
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
        keys: { secret: this.replicaKeys[id]?.secret ?? '', ...this.clientKeys },
      });
      this.#running.set(id, replica);
    }
  }

  /** Opens a connection that closes at the end of the test. Replica 0 describes the cluster. */
  async connect({ secret }: KeyPair): Promise<ClusterConnection> {
    const connection = await findCluster(this.endpoints.slice(0, 1), 10_000, secret);
    onTestFinished(() => connection.close());
    return connection;
  }
}
