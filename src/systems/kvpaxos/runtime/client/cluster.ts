// Discovers a cluster from any of its endpoints and maintains a connection to each replica.

import { NEWEST_FORMAT } from '../../protocol/configuration.ts';
import type { ReplicaId } from '../../protocol/ids.ts';
import { replicaId } from '../../protocol/ids.ts';
import type { ClientMessage, ClientReply } from '../../protocol/message.ts';
import { ANY_CLUSTER } from '../frame.ts';
import { parseKeyedEndpoint } from '../keys.ts';
import type { HelloResponse, ReplicaQuery, ReplicaStatus } from '../status.ts';
import { Connection } from './connection.ts';
import { ConnectionMonitor } from './connection-monitor.ts';
import { checkSecretKey, parseEndpoints } from './endpoints.ts';
import { KvError } from './kv-error.ts';

type OnReply = (from: ReplicaId, reply: ClientReply) => void;
type OnLink = (replica: ReplicaId, isUp: boolean) => void;
type OnFatal = (message: string) => void;

/** A client's connections to all replicas of a cluster. */
export class ClusterConnection {
  readonly hello: HelloResponse;
  readonly #connections: ReadonlyMap<number, Connection>;
  readonly #monitor: ConnectionMonitor;
  #onReply: OnReply = () => undefined;
  #onLink: OnLink = () => undefined;
  #onFatal: OnFatal = () => undefined;
  isClosed = false;

  constructor(hello: HelloResponse, secretKey?: string) {
    this.hello = hello;
    const { cluster, format, replicas } = hello;
    this.#connections = new Map(
      replicas.map(({ id, client: endpoint }) => {
        const onReply = (reply: ClientReply): void => this.#onReply(replicaId(id), reply);
        const onLink = (isUp: boolean): void => this.#onLink(replicaId(id), isUp);
        const keys = secretKey === undefined ? {} : { secretKey };
        return [id, new Connection({ endpoint, cluster, format, onReply, onLink, ...keys })];
      }),
    );
    this.#monitor = new ConnectionMonitor(this.#connections, (message) => this.#onFatal(message));
  }

  /**
   * Sets the handlers for replies (`onReply`) and for connection state changes (`onLink`),
   * replacing the previous handlers. `onFatal` receives an error message when no replica serves the
   * client because its key is rejected or the endpoints belong to another cluster. It is called
   * again each second in which the client sends something, until a replica serves the client again.
   * Messages sent before such a call may still be delivered.
   */
  setHandlers(
    onReply: OnReply,
    onLink: OnLink = () => undefined,
    onFatal: OnFatal = () => undefined,
  ): void {
    this.#onReply = onReply;
    this.#onLink = onLink;
    this.#onFatal = onFatal;
  }

  /** Sends a message without guaranteeing delivery. Messages to unknown replicas are dropped. */
  send(to: ReplicaId, message: ClientMessage): void {
    this.#monitor.onSent();
    this.#connections.get(to)?.send(message);
  }

  /** Sends a query to a replica. Returns the response, or null on timeout. */
  async query(replica: number, query: ReplicaQuery, timeoutMs: number): Promise<unknown> {
    this.#monitor.onSent();
    return (await this.#connections.get(replica)?.query(query, timeoutMs)) ?? null;
  }

  /**
   * Returns the status of each replica, or null for a replica that does not respond within
   * `timeoutMs`.
   */
  async statuses(timeoutMs: number): Promise<ReadonlyMap<number, ReplicaStatus | null>> {
    const requests = [...this.#connections.keys()].map(async (id) => {
      const response = await this.query(id, 'status', timeoutMs);
      return [id, response as ReplicaStatus | null] as const;
    });
    return new Map(await Promise.all(requests));
  }

  /** @deprecated Use `setHandlers`. */
  giveRepliesTo(onReply: OnReply, onLink?: OnLink): void {
    this.setHandlers(onReply, onLink);
  }

  /** @deprecated Use `query`. */
  ask(replica: number, query: ReplicaQuery, timeoutMs: number): Promise<unknown> {
    return this.query(replica, query, timeoutMs);
  }

  close(): void {
    this.isClosed = true;
    this.#monitor.close();
    for (const connection of this.#connections.values()) connection.close();
  }
}

/**
 * Sends `hello` to all endpoints and connects to the cluster described by the first response.
 * `endpointList` is an array or a comma-separated string. Rejects with a `KvError` with code `fail`
 * if an argument is malformed or no replica responds.
 */
export async function findCluster(
  endpointList: string | readonly string[],
  timeoutMs: number,
  secretKey?: string,
): Promise<ClusterConnection> {
  const endpoints = parseEndpoints(endpointList);
  const hasKeys = endpoints.some((endpoint) => parseKeyedEndpoint(endpoint).key !== null);
  checkSecretKey(secretKey, hasKeys);
  const discoveryOptions = {
    cluster: ANY_CLUSTER,
    format: NEWEST_FORMAT,
    onReply: () => undefined,
  };
  const keys = secretKey === undefined ? {} : { secretKey };
  const connections: Connection[] = [];
  const rejections = new Set<string>();
  try {
    const responses = endpoints.map(async (endpoint) => {
      const hello = await new Promise((resolve, reject) => {
        const onRefused = (reason: string): void => {
          rejections.add(reason);
          reject(new Error(reason));
        };
        const connection = new Connection({ endpoint, ...discoveryOptions, ...keys, onRefused });
        connections.push(connection);
        connection.query('hello', timeoutMs).then(resolve, reject);
      });
      if (hello === null) throw new Error('no response');
      return hello as HelloResponse;
    });
    return new ClusterConnection(await Promise.any(responses), secretKey);
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'EMFILE') {
      const advice = 'raise the limit (ulimit -n), or share one client within the process';
      throw new KvError('fail', `this process has too many open files; ${advice}`, error);
    }
    const list = endpoints.map((endpoint) => parseKeyedEndpoint(endpoint).endpoint).join(', ');
    if (rejections.size > 0) {
      const text = `connection rejected by ${list}: ${[...rejections].join('; ')}`;
      throw new KvError('fail', text, error);
    }
    const hint = hasKeys
      ? 'check that the cluster is running and that the public keys in the endpoints are correct'
      : 'check that the cluster is running';
    throw new KvError('fail', `no replica responded at ${list}; ${hint}`, error);
  } finally {
    for (const connection of connections) connection.close();
  }
}
