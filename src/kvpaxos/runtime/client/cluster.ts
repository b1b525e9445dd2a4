// Discovers a cluster from any of its endpoints and maintains a connection to each replica.

import { assertZeromqWorks } from '../../../platform/host.ts';
import type { ReplicaId } from '../../protocol/ids.ts';
import { replicaId } from '../../protocol/ids.ts';
import type { ClientMessage, ClientReply } from '../../protocol/message.ts';
import { ANY_CLUSTER } from '../frame.ts';
import { parseKeyedEndpoint } from '../keys.ts';
import { REPLICA_IS_FULL } from '../reconnecting.ts';
import type { HelloResponse, ReplicaQuery, ReplicaStatus } from '../status.ts';
import { Connection } from './connection.ts';
import { ConnectionMonitor } from './connection-monitor.ts';
import { checkSecretKey, parseEndpoints } from './endpoints.ts';
import { KvError } from './kv-error.ts';
import { AddressBook } from '../../client/address-book.ts';
import { Timers } from '../timers.ts';

type OnReply = (from: ReplicaId, reply: ClientReply) => void;
type OnLink = (replica: ReplicaId, isUp: boolean) => void;
type OnFatal = (message: string) => void;
type OnHello = (hello: HelloResponse) => void;

/** The time after which the client tries another address of an unreachable replica. */
const ATTEMPT_MS = 250;

const hasKey = ({ client }: { readonly client: string }): boolean =>
  parseKeyedEndpoint(client).key !== null;

const UNSUPPORTED_REPLICA =
  'the replica runs a version of kvpaxos that this client does not support; upgrade the cluster';

/** A replica that does not state its limits would also give other answers than this client expects. */
const isSupported = (hello: unknown): hello is HelloResponse =>
  (hello as Partial<HelloResponse> | undefined)?.settings?.valueUnitsMax !== undefined;

/** A client's connections to all replicas of a cluster. It follows replicas that join or move. */
export class ClusterConnection {
  readonly #firstHello: HelloResponse;
  readonly #keys: { readonly secretKey?: string };
  readonly #isOperator: boolean;
  readonly #connections = new Map<number, Connection>();
  readonly #addresses: AddressBook;
  readonly #timers = new Timers<number>((id) => this.#addresses.onTimer(id), {
    keepsProcessAlive: false,
  });
  readonly #monitor: ConnectionMonitor;
  #onReply: OnReply = () => undefined;
  #onLink: OnLink = () => undefined;
  #onFatal: OnFatal = () => undefined;
  #onHello: OnHello = () => undefined;
  isClosed = false;

  constructor(hello: HelloResponse, secretKey?: string, isOperator = false) {
    this.#isOperator = isOperator;
    this.#firstHello = hello;
    this.#keys = secretKey === undefined ? {} : { secretKey };
    let isRunning = false;
    const connect = (id: number, endpoint: string): void => {
      try {
        this.#connect(id, endpoint);
      } catch (error) {
        if (!isRunning) throw error;
        // No call is waiting for this connection, so an exception would end the process.
        process.emitWarning(
          `kvpaxos cannot connect to replica ${String(id)} at ${endpoint}: ${String(error)}`,
        );
      }
    };
    const setTimer = (id: number, afterMs: number): void => this.#timers.set(id, afterMs);
    this.#addresses = new AddressBook({ connect, setTimer }, hello.replicas, ATTEMPT_MS);
    isRunning = true;
    this.#monitor = new ConnectionMonitor(this.#connections, (message) => this.#onFatal(message));
  }

  /** The description of the cluster when the client connected, with the current list of replicas. */
  get hello(): HelloResponse {
    return { ...this.#firstHello, replicas: this.#addresses.replicas };
  }

  #connect(id: number, endpoint: string): void {
    const { cluster, replicas } = this.#firstHello;
    const connection = new Connection({
      endpoint,
      cluster,
      ...this.#keys,
      isOperator: this.#isOperator,
      onReply: (reply) => this.#onReply(replicaId(id), reply),
      onLink: (isUp) => {
        if (!isUp) this.#addresses.onDisconnected(id);
        this.#onLink(replicaId(id), isUp);
      },
      onHello: (hello) => {
        // An encrypted client never opens an unencrypted connection.
        if (this.isClosed || (replicas.every(hasKey) && !hello.replicas.every(hasKey))) return;
        this.#addresses.onHello(id, hello);
        this.#onHello(hello);
      },
    });
    this.#connections.get(id)?.close();
    this.#connections.set(id, connection);
  }

  /**
   * Sets the handlers for replies (`onReply`) and for connection state changes (`onLink`),
   * replacing the previous handlers. `onFatal` receives an error message when no replica serves the
   * client because its key is rejected or the endpoints belong to another cluster. It is called
   * again each second in which the client sends something, until a replica serves the client again.
   * Messages sent before such a call may still be delivered. `onHello` receives a replica's
   * description of the cluster whenever a connection is established.
   */
  setHandlers(
    onReply: OnReply,
    onLink: OnLink = () => undefined,
    onFatal: OnFatal = () => undefined,
    onHello: OnHello = () => undefined,
  ): void {
    this.#onReply = onReply;
    this.#onLink = onLink;
    this.#onFatal = onFatal;
    this.#onHello = onHello;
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

  close(): void {
    this.isClosed = true;
    this.#timers.cancelAll();
    this.#monitor.close();
    for (const connection of this.#connections.values()) connection.close();
  }
}

/**
 * Sends `hello` to all endpoints and connects to the cluster described by the first response.
 * `endpointList` is an array or a comma-separated string. Rejects with a `KvError` with code `fail`
 * if an argument is malformed or no replica responds. An operator may use the connections that a
 * full replica keeps free.
 */
export async function findCluster(
  endpointList: string | readonly string[],
  timeoutMs: number,
  secretKey?: string,
  isOperator = false,
): Promise<ClusterConnection> {
  assertZeromqWorks();
  const endpoints = parseEndpoints(endpointList);
  const hasKeys = endpoints.some((endpoint) => parseKeyedEndpoint(endpoint).key !== null);
  checkSecretKey(secretKey, endpoints);
  const discoveryOptions = {
    cluster: ANY_CLUSTER,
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
          // A burst of clients takes the operators' descriptors only until they have been sent away.
          if (!isOperator || reason !== REPLICA_IS_FULL) reject(new Error(reason));
        };
        const connection = new Connection({ endpoint, ...discoveryOptions, ...keys, onRefused });
        connections.push(connection);
        connection.query('hello', timeoutMs).then((response) => {
          if (isOperator || (response as HelloResponse | null)?.isFull !== true)
            return resolve(response);
          // Another endpoint may take long to answer, and an operator needs this descriptor.
          connection.close();
          onRefused(REPLICA_IS_FULL);
        }, reject);
      });
      if (hello === null) throw new Error('no response');
      if (isSupported(hello)) return hello;
      rejections.add(UNSUPPORTED_REPLICA);
      throw new Error(UNSUPPORTED_REPLICA);
    });
    return new ClusterConnection(await Promise.any(responses), secretKey, isOperator);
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
