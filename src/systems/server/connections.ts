// Manages the connections that a definition's `connect` opens: one for each client and node.

import { isRefusal } from '../definition.ts';
import type { ConnectedNode, NodeAddress, ProcessDefinition } from './definition.ts';
import { Refused } from './definition.ts';
import type { NodeProgram, SharedFields } from './platform.ts';
import { rejectOnAbort, withCallbackTimeout } from './timeouts.ts';
import { DEFAULT_WAITS } from './waits.ts';
import { types } from 'node:util';

/** Identifies the connections that fetch the state. Clients have non-negative numbers. */
export const OBSERVER = -1;

export interface Endpoint {
  readonly address: NodeAddress;
  readonly program: NodeProgram;
}

interface Connection {
  readonly client: Promise<unknown>;
  /** Identifies the node's process, so that a connection does not survive a restart. */
  readonly group: number | null;
  close(): Promise<unknown>;
}

/** Formats an error with its `cause`, where `fetch` puts the actual reason. */
export function formatError(error: unknown): string {
  if (!types.isNativeError(error)) return String(error);
  return types.isNativeError(error.cause)
    ? `${String(error)}: ${error.cause.message}`
    : String(error);
}

/** A failure of `connect` refuses the operation, because no request was sent. */
export class ConnectFailure extends Refused {
  readonly reason: unknown;

  constructor(reason: unknown) {
    super(`could not connect: ${formatError(reason)}`);
    this.reason = reason;
  }
}

export class Connections {
  /** The number of requests, except those of the observer. */
  requestCount = 0;
  #isAbandoned = false;
  readonly #definition: ProcessDefinition;
  readonly #shared: SharedFields;
  readonly #open = new Map<string, Connection>();
  readonly #closing: Promise<unknown>[] = [];

  constructor(definition: ProcessDefinition, shared: SharedFields) {
    this.#definition = definition;
    this.#shared = shared;
  }

  /** Opens a connection ahead of its first use. Never rejects. */
  async prepare(owner: number, node: Endpoint): Promise<void> {
    await this.use(owner, node, AbortSignal.timeout(DEFAULT_WAITS.connect), () => undefined).catch(
      () => undefined,
    );
  }

  /**
   * Calls `request` with the connection of `owner` to a node, and rejects when `signal` aborts.
   * Rejects with `Refused` if connecting fails, because no request was sent.
   */
  async use<T>(
    owner: number,
    node: Endpoint,
    signal: AbortSignal,
    request: (node: ConnectedNode<unknown>) => T | Promise<T>,
  ): Promise<T> {
    if (this.#isAbandoned) return new Promise(() => undefined);
    if (owner !== OBSERVER) this.requestCount++;
    const abort = rejectOnAbort(signal);
    // V8 is ten times slower to extend an object that begins with a spread.
    const target = { signal, ...node.address, ...this.#shared };
    if (this.#definition.connect === undefined) return Promise.race([request(target), abort]);
    const key = `${String(owner)} ${String(node.address.id)}`;
    if (this.#open.get(key)?.group !== node.program.group) this.#close(key);
    const connection = this.#open.get(key) ?? this.#connect(key, node);
    const client = await Promise.race([connection.client, abort]).catch((error: unknown) => {
      throw new ConnectFailure(error);
    });
    try {
      return await Promise.race([request({ client, ...target }), abort]);
    } catch (error) {
      // The connection may be broken, or may still deliver the response to this request.
      if (!isRefusal(error)) this.#close(key);
      throw error;
    }
  }

  /** Connecting may outlast the operation that started it. A later operation then uses the result. */
  #connect(key: string, { address, program }: Endpoint): Connection {
    const { connect, close } = this.#definition;
    const controller = new AbortController();
    const result = (async () =>
      connect?.({ ...address, signal: controller.signal, ...this.#shared }))();
    const connection: Connection = {
      client: withCallbackTimeout(DEFAULT_WAITS.connect, '`connect`', result),
      group: program.group,
      // A connection that opens after its time limit is closed too.
      close: () =>
        withCallbackTimeout(DEFAULT_WAITS.close, '`close`', result.then(close)).finally(() =>
          controller.abort(),
        ),
    };
    connection.client.catch(() => {
      if (this.#open.get(key) === connection) this.#close(key);
    });
    this.#open.set(key, connection);
    return connection;
  }

  /** Ignores errors, because closing a connection to a faulty node often fails. */
  #close(key: string): void {
    const closed = this.#open.get(key)?.close();
    this.#open.delete(key);
    if (closed !== undefined) this.#closing.push(closed.catch(() => undefined));
  }

  /** Makes `owner` connect again. A refusal keeps its connection, which may be the cause of the next one. */
  reopen(owner: number): void {
    for (const key of [...this.#open.keys()]) if (parseInt(key) === owner) this.#close(key);
  }

  /** Closes all connections. Later requests are never sent and never settle, which stops their callers. */
  abandon(): Promise<void> {
    this.#isAbandoned = true;
    return this.closeAll();
  }

  async closeAll(): Promise<void> {
    for (const key of [...this.#open.keys()]) this.#close(key);
    await Promise.all(this.#closing.splice(0));
  }
}
