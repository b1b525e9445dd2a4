// Performs scenario operations through the public client API, as an application would.

import type { PlannedOperation } from '../../../lab/scenario/scenario.ts';
import type { SessionRules } from '../../client/outcome.ts';
import type { SessionTiming } from '../../client/timing.ts';
import { DEFAULT_SESSION_TIMING } from '../../client/timing.ts';
import type { Commit } from '../../kv/operation.ts';
import type {
  ListOperation,
  WatchOperation,
  StoreOperation,
  StoreResult,
} from '../../kv/stream-operations.ts';
import { WatchPositions } from '../full-stack.ts';
import type {
  CallOptions,
  Entry,
  KvClient,
  ReadMode,
  WatchEvent,
} from '../../runtime/client/connect.ts';
import { connect, KvError } from '../../runtime/client/connect.ts';
import type { LabConnectOptions } from '../../runtime/client/methods.ts';
import { LAB_OVERRIDES } from '../../runtime/client/methods.ts';
import type { StoreCluster } from './store-cluster.ts';
import type { StoreOutcome } from '../client-step.ts';

export interface LabClientOptions {
  readonly store: StoreCluster;
  readonly firstReplica: number;
  readonly rules: SessionRules;
  readonly timing?: SessionTiming;
}

const CONNECT_TIMEOUT_MS = 30_000;

export function pause(ms: number): Promise<void> {
  return new Promise((resume) => setTimeout(resume, ms));
}

async function commit(
  client: KvClient,
  { kind: _, ...operation }: Commit,
  options: CallOptions,
): Promise<StoreResult> {
  const { if: conditions, set, ttlMs } = operation;
  const [[key, value] = ['', null], ...others] = Object.entries(set);
  const isPut = Object.keys(conditions).length + others.length === 0 && value !== null;
  if (isPut && ttlMs !== undefined)
    return client.put(key, value, { ttlMs, ...options }).then(() => true);
  const result = await client.commit(operation, options);
  return result.done || result.values;
}

async function list(
  client: KvClient,
  { kind: _, pauseMs = 0, ...range }: ListOperation,
): Promise<StoreResult> {
  const entries: Entry[] = [];
  for await (const entry of client.entries(range)) {
    entries.push(entry);
    if (pauseMs > 0) await pause(pauseMs);
  }
  return entries;
}

export class LabClient {
  /** Rejects with a `KvError` if no replica responds. */
  connected: Promise<KvClient>;
  readonly #options: LabConnectOptions;
  readonly #positions = new WatchPositions();
  readonly #closing = new AbortController();

  constructor({ store, firstReplica, rules, timing = DEFAULT_SESSION_TIMING }: LabClientOptions) {
    this.#options = {
      endpoints: Array.from({ length: store.size }, (_, id) => store.endpoint(null, id)),
      timeoutMs: CONNECT_TIMEOUT_MS,
      signal: this.#closing.signal,
      [LAB_OVERRIDES]: { firstReplica: firstReplica % store.size, rules, timing },
    };
    this.connected = this.#connect();
  }

  #connect(): Promise<KvClient> {
    const connected = connect(this.#options);
    connected.catch(() => undefined);
    return connected;
  }

  /** Operations start in the order of the calls to this method. */
  async invoke(
    operation: StoreOperation,
    { read, abortAfterMs, abortBy }: Partial<PlannedOperation> = {},
  ): Promise<StoreOutcome> {
    const { connected } = this;
    const controller = new AbortController();
    let timer: NodeJS.Timeout | undefined;
    try {
      const client = await connected;
      const abort = (): void => {
        if (abortBy !== 'close') return controller.abort();
        if (this.connected === connected) this.connected = this.#connect();
        void client.close();
      };
      if (abortAfterMs !== undefined) timer = setTimeout(abort, abortAfterMs);
      const options = { signal: controller.signal };
      return {
        kind: 'ok',
        output: await this.#perform(client, operation, read ?? 'leader', options),
      };
    } catch (error) {
      if (!(error instanceof KvError)) throw error;
      return { kind: error.code === 'fail' ? 'fail' : 'info', reason: error.message };
    } finally {
      clearTimeout(timer);
    }
  }

  #perform(
    client: KvClient,
    operation: StoreOperation,
    read: ReadMode,
    options: CallOptions,
  ): Promise<StoreResult> {
    switch (operation.kind) {
      case 'get':
        return client.get(operation.key, { read, ...options });
      case 'put':
      case 'append':
        return client[operation.kind](operation.key, operation.value, options).then(() => null);
      case 'delete':
        return client.delete(operation.key, options).then(() => null);
      case 'cas':
        return client.cas(operation.key, operation.from, operation.to, options);
      case 'commit':
        return commit(client, operation, options);
      case 'list-entries':
        return list(client, operation);
      case 'watch-keys':
        return this.#watch(client, operation);
    }
  }

  async #watch(client: KvClient, operation: WatchOperation): Promise<StoreResult> {
    const after = this.#positions.start(operation);
    const signal = AbortSignal.timeout(operation.forMs);
    const events: WatchEvent[] = [];
    try {
      const options = after === null ? { signal } : { signal, after };
      for await (const event of client.watch(operation.prefix, options)) events.push(event);
    } catch (error) {
      if (!signal.aborted) throw error;
    }
    return this.#positions.finish(operation, after, events);
  }

  close(): void {
    this.#closing.abort();
    this.connected.then((client) => client.close()).catch(() => undefined);
  }
}
