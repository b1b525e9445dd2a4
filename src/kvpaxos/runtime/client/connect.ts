// The kvpaxos client library, `linlab/client`. A successful operation takes effect exactly once.
// Otherwise, the error states whether the operation had no effect or its outcome is unknown.

import { abortable } from './abortable.ts';
import type { ConnectOptions, KvClient } from './api.ts';
import { checkOptions, invalid } from './arguments.ts';
import { findCluster } from './cluster.ts';
import type { LabConnectOptions } from './methods.ts';
import { createClient, LAB_OVERRIDES } from './methods.ts';

export { KvError } from './kv-error.ts';
export type { WatchEvent } from '../../client/watch.ts';
export type { ReadMode } from '../../protocol/message.ts';
export type { Entry, KeyRange } from '../../protocol/queries.ts';

export type {
  CallOptions,
  Commit,
  CommitResult,
  ConnectOptions,
  GetOptions,
  KvClient,
  PutOptions,
  WatchOptions,
} from './api.ts';

const TIMEOUT_MS = 10_000;

/**
 * Connects to a kvpaxos cluster. Rejects with a `KvError` with code `fail` if no replica responds
 * in time.
 *
 * @example
 * ```ts
 * import { connect } from 'linlab/client';
 *
 * const client = await connect({ endpoints: ['tcp://127.0.0.1:7000'] });
 * await client.put('greeting', 'hello');
 * console.log(await client.get('greeting')); // hello
 * await client.close();
 * ```
 */
export async function connect(options: ConnectOptions): Promise<KvClient> {
  if (typeof options !== 'object' || options === null)
    throw invalid('options', 'an object like { endpoints }', options);
  const { signal } = checkOptions('connect', options);
  const { endpoints, secretKey, timeoutMs = TIMEOUT_MS } = options;
  if (typeof timeoutMs !== 'number' || !(timeoutMs > 0))
    throw invalid('timeoutMs', 'a positive number', timeoutMs);
  const discovery = findCluster(endpoints, timeoutMs, secretKey);
  try {
    const overrides = (options as LabConnectOptions)[LAB_OVERRIDES];
    return createClient(await abortable(discovery, signal), timeoutMs, overrides);
  } catch (error) {
    // Discovery can still succeed after an abort. Close the connection if it does.
    void discovery.then((connection) => connection.close()).catch(() => undefined);
    throw error;
  }
}
