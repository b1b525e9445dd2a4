// The public types of the client library.

import type { WatchEvent } from '../../client/watch.ts';
import type { ReadMode } from '../../protocol/message.ts';
import type { Entry, KeyRange } from '../../protocol/queries.ts';
import type { Values } from '../../kv/operation.ts';

/** Options accepted by every client operation. */
export interface CallOptions {
  /**
   * Aborts the call, which then rejects with a `KvError` whose `cause` is the signal's reason. The
   * error code is `fail` for reads and unsent writes, and `unknown` for writes in flight. Default:
   * none.
   */
  readonly signal?: AbortSignal;
}

/** Options for `connect`. */
export interface ConnectOptions extends CallOptions {
  /**
   * Client endpoints of one or more replicas, as `tcp://HOST:PORT`, or `tcp://HOST:PORT#PUBLIC_KEY`
   * if the cluster uses encryption. The remaining replicas are discovered automatically. A string
   * lists the endpoints separated by commas, as a key file does.
   */
  readonly endpoints: readonly string[] | string;
  /**
   * This client's secret key, from `kvpaxos keygen`. Required if the cluster uses encryption,
   * and rejected if an endpoint has no public key. Default: none.
   */
  readonly secretKey?: string;
  /**
   * Timeout for connecting, for each read or write and for each page of a listing, in milliseconds.
   * A call that times out rejects with a `KvError`. A watch never times out. Default: `10000`.
   */
  readonly timeoutMs?: number;
}

/** Options for `KvClient.get`. */
export interface GetOptions extends CallOptions {
  /**
   * The read mode. `leader` and `here` (served by the contacted replica) are linearizable. `stale`
   * may return an outdated value. Default: `leader`.
   */
  readonly read?: ReadMode;
}

/** Options for `KvClient.put` and `KvClient.cas`. */
export interface PutOptions extends CallOptions {
  /**
   * Time to live, as a positive whole number of milliseconds. Unless the key is written again first, it then expires for all
   * readers at once. It expires at most two heartbeat intervals late, if the replicas' clocks agree.
   * By default, keys do not expire.
   */
  readonly ttlMs?: number;
}

/** Options for `KvClient.watch`. */
export interface WatchOptions {
  /**
   * Resumes after the event with this `revision`. By default, the watch starts with a `state`
   * event.
   */
  readonly after?: number;
  /** Aborts the watch. The iterator then throws a `KvError`. Default: none. */
  readonly signal?: AbortSignal;
}

/** An atomic conditional write to several keys. */
export interface Commit extends Pick<PutOptions, 'ttlMs'> {
  /**
   * The value that each key must have for the commit to succeed. Null requires the key to be
   * absent. Default: `{}`.
   */
  readonly if?: Values;
  /** The new value of each key. Null deletes the key. Default: `{}`. */
  readonly set?: Values;
}

/** The result of a commit. `done` is true if all conditions held and the writes were applied. */
export type CommitResult =
  | { readonly done: true }
  /**
   * A condition failed and nothing was written. `values` contains the actual values of the keys in
   * `if`, with null for absent keys.
   */
  | { readonly done: false; readonly values: Values };

/**
 * A connected kvpaxos client. Failed calls reject with a `KvError`. Calls may overlap, and
 * successful writes take effect in the order of their calls.
 */
export interface KvClient {
  /** Returns the value of a key, or null if the key is absent. */
  get(key: string, options?: GetOptions): Promise<string | null>;
  /** Sets the value of a key. */
  put(key: string, value: string, options?: PutOptions): Promise<void>;
  /** Appends `value` to the key's current value. An absent key is treated as an empty string. */
  append(key: string, value: string, options?: CallOptions): Promise<void>;
  /** Deletes a key if it exists. */
  // `toFixed` lets a number pass as `options`, so that `keys.map(store.delete)` compiles.
  delete(key: string, options?: CallOptions & { readonly toFixed?: unknown }): Promise<void>;
  /**
   * Compare-and-swap: sets the key to `to` if its current value is `from`, where null means absent.
   * Returns whether the key was set.
   */
  cas(key: string, from: string | null, to: string, options?: PutOptions): Promise<boolean>;
  /**
   * Atomically checks the conditions in `if` and, if they all hold, applies all writes in `set`.
   */
  commit(commit: Commit, options?: CallOptions): Promise<CommitResult>;
  /**
   * Iterates over a consistent snapshot of the entries in `range`, in key order. The snapshot
   * includes every write acknowledged before iteration starts. Iteration throws a `KvError` if the
   * replica that holds the snapshot stops, if no entry is requested for a minute, or if the
   * entries overwritten since the snapshot take more than about an eighth of that replica's heap.
   */
  entries(range?: KeyRange, options?: CallOptions): AsyncGenerator<Entry, void, undefined>;
  /**
   * Watches the keys that start with `prefix`. Yields their current state, then each change in log
   * order, without gaps or duplicates, across outages and leader changes.
   */
  watch(prefix?: string, options?: WatchOptions): AsyncGenerator<WatchEvent, void, undefined>;
  /** Closes the connections. Pending operations reject with a `KvError`. */
  close(): Promise<void>;
}
