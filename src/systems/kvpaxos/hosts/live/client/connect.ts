// The client library of the store, `linlab/client`: operations as functions of a connected client.
// Every operation is executed exactly once or it is said that this is not known.

import type { OperationOutcome } from '../../../client/outcome.ts';
import type { Values } from '../../../kv/commit.ts';
import { asOperation, valuesIn } from '../../../kv/commit.ts';
import type { KvOperation, KvResult } from '../../../kv/operation.ts';
import type { ReadMode } from '../../../protocol/message.ts';
import type { Entry, KeyRange } from '../../../replica/view.ts';
import type { ClusterConnection } from './cluster.ts';
import { findCluster } from './cluster.ts';
import { abortable } from './abortable.ts';
import { takesCommits } from './commits.ts';
import { KvError } from './kv-error.ts';
import { LiveSession } from './live-session.ts';
import { openView } from './view.ts';
import type { WatchEvent, WatchOptions } from './watch.ts';
import { watch } from './watch.ts';

export { KvError } from './kv-error.ts';
export type { ReadMode } from '../../../protocol/message.ts';
export type { Entry, KeyRange } from '../../../replica/view.ts';
export type { WatchEvent, WatchOptions } from './watch.ts';

/** Of every call. */
export interface CallOptions {
  /**
   * Ends the call with a KvError whose `cause` is the signal's reason: `fail` where nothing was sent yet, and
   * for reads; `unknown` for a write that is under way.
   */
  readonly signal?: AbortSignal;
}

export interface ConnectOptions extends CallOptions {
  /**
   * Client endpoints of one replica or more: `tcp://HOST:PORT`, and `#` with its public key where the store has
   * keys. The others are learned from them.
   */
  readonly endpoints: readonly string[];
  /** This client's secret key, where the store has keys (`kvpaxos keygen`). */
  readonly secretKey?: string;
  /** An operation that is not answered by then ends as a KvError. 10 000 ms by default. */
  readonly timeoutMs?: number;
}

export interface GetOptions extends CallOptions {
  /** `leader` (default) and `here` give the latest value, `stale` one that may be old. */
  readonly read?: ReadMode;
}

export interface Ending {
  /**
   * The key is gone after so many milliseconds, for all readers at once, unless it is written again before. It may
   * stay a little longer, and longer while nobody leads.
   */
  readonly ttlMs?: number;
}

export interface PutOptions extends CallOptions, Ending {}

export interface Commit extends Ending {
  /** The value that each of these keys must have; null: it must be absent. */
  readonly if?: Values;
  /** The value that each of these keys gets; null deletes it. */
  readonly set?: Values;
}

export type CommitResult =
  | { readonly done: true }
  /** Nothing was written. `values`: what the keys of `if` had, null for an absent one. */
  | { readonly done: false; readonly values: Values };

/** All methods reject with a KvError. Calls may overlap; writes take effect in their order. */
export interface KvClient {
  /** The value; null for an absent key. */
  get(key: string, options?: GetOptions): Promise<string | null>;
  put(key: string, value: string, options?: PutOptions): Promise<void>;
  /** Puts the value after the present one; an absent key counts as "". */
  append(key: string, value: string, options?: CallOptions): Promise<void>;
  delete(key: string, options?: CallOptions): Promise<void>;
  /** Sets `to` if the present value is `from` (null: if the key is absent). Whether it did. */
  cas(key: string, from: string | null, to: string, options?: CallOptions): Promise<boolean>;
  /** Compares several keys and then writes several, in one step: all of it is done, or nothing. */
  commit(commit: Commit, options?: CallOptions): Promise<CommitResult>;
  /**
   * Keys with their values, all as they were at one moment, with everything that was acknowledged before the first
   * is asked for. In no order.
   */
  entries(range?: KeyRange, options?: CallOptions): AsyncGenerator<Entry, void, undefined>;
  /**
   * Follows all keys that begin with `prefix`: first the state, then each change in the order of the log, none left
   * out and none twice, through outages and changes of the leader.
   */
  watch(prefix?: string, options?: WatchOptions): AsyncGenerator<WatchEvent, void, undefined>;
  /** Operations under way end as KvErrors. */
  close(): Promise<void>;
}

const TIMEOUT_MS = 10_000;

/** Longer than an election takes, so that seldom anyone is asked in vain. */
const RETRY_MS = 400;
const REDIRECT_MS = 25;

function errorOf(
  outcome: Exclude<OperationOutcome, { kind: 'ok' }>,
  signal?: AbortSignal,
): KvError {
  const cause: unknown = signal?.aborted === true ? signal.reason : undefined;
  return new KvError(outcome.kind === 'fail' ? 'fail' : 'unknown', outcome.reason, cause);
}

/** What a call tells of its result. */
const asItIs = (result: KvResult): KvResult => result;
const nothing = (): void => undefined;
const valueIn = (result: KvResult): string | null => (typeof result === 'string' ? result : null);
const isTrue = (result: KvResult): boolean => result === true;

/** Over a connection that is there already, which `close` closes as well. */
export function clientOver(connection: ClusterConnection, timeoutMs = TIMEOUT_MS): KvClient {
  const { replicas, replica } = connection.hello;
  const session = new LiveSession({
    replicas: replicas.length,
    firstReplica: replica,
    timing: { retryMs: RETRY_MS, redirectMs: REDIRECT_MS, deadlineMs: timeoutMs },
    send: (to, message) => connection.send(to, message),
  });
  connection.giveRepliesTo(
    (from, reply) => session.onReply(from, reply),
    (replica, isUp) => session.onLink(replica, isUp),
  );
  // One promise for a call: promises are much of what a busy client does.
  const does = <Told>(
    operation: KvOperation,
    told: (result: KvResult) => Told,
    options?: GetOptions,
  ) =>
    new Promise<Told>((resolve, reject) => {
      session.begin(operation, options?.read ?? 'leader', options?.signal, (outcome) => {
        if (outcome.kind === 'ok') resolve(told(outcome.output));
        else reject(errorOf(outcome, options?.signal));
      });
    });
  const commit = async (
    { if: expected = {}, set = {}, ttlMs }: Commit,
    options?: CallOptions,
  ): Promise<CommitResult> => {
    const ending = ttlMs === undefined ? {} : { ttlMs };
    const asked = asOperation({ kind: 'commit', if: expected, set, ...ending });
    await abortable(takesCommits(connection), options?.signal);
    for (;;) {
      const result = await does(asked, asItIs, options);
      if (result === true) return { done: true };
      const values = valuesIn(result);
      // Else they were lost with an earlier answer. Nothing was done, so that it can be asked anew.
      if (values !== null) return { done: false, values };
    }
  };
  return {
    get: (key, options) => does({ kind: 'get', key }, valueIn, options),
    put: (key, value, options) =>
      options?.ttlMs === undefined
        ? does({ kind: 'put', key, value }, nothing, options)
        : commit({ set: { [key]: value }, ttlMs: options.ttlMs }, options).then(nothing),
    append: (key, value, options) => does({ kind: 'append', key, value }, nothing, options),
    delete: (key, options) => does({ kind: 'delete', key }, nothing, options),
    cas: (key, from, to, options) => does({ kind: 'cas', key, from, to }, isTrue, options),
    commit,
    entries: async function* (range = {}, { signal } = {}) {
      const view = await abortable(openView(connection, 'here', timeoutMs), signal);
      const pages = view.pages({ range, withValues: true });
      for (;;) {
        const page = await abortable(pages.next(), signal);
        if (page.done === true) return;
        yield* page.value.entries;
      }
    },
    watch: (prefix = '', options = {}) => watch(connection, prefix, options),
    close: () => {
      session.close();
      connection.close();
      return Promise.resolve();
    },
  };
}

/** Connects to a cluster. Rejects with KvError `fail` if no replica answers in time. */
export async function connect(options: ConnectOptions): Promise<KvClient> {
  const { endpoints, secretKey, timeoutMs = TIMEOUT_MS, signal } = options;
  const finding = findCluster(endpoints, timeoutMs, secretKey);
  try {
    return clientOver(await abortable(finding, signal), timeoutMs);
  } catch (error) {
    // Given up, it may still be found.
    void finding.then((connection) => connection.close()).catch(() => undefined);
    throw error;
  }
}
