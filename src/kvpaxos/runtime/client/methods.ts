// The methods of a connected client. They validate their arguments and convert the callbacks of the
// I/O-free library to promises and iterators.

import type { OperationOutcome } from '../../client/outcome.ts';
import type { WatchEvent } from '../../client/watch.ts';
import { conflictValuesOf } from '../../kv/commit.ts';
import type { KvOperation, KvResult } from '../../kv/operation.ts';
import type { Entry } from '../../protocol/queries.ts';
import type { CommitResult, ConnectOptions, KvClient } from './api.ts';
import type { CheckedOptions, Method } from './arguments.ts';
import {
  checkCommit,
  checkOptions,
  checkRange,
  checkString,
  checkStringOrNull,
} from './arguments.ts';
import type { ClusterConnection } from './cluster.ts';
import { failureMessage } from './failure-message.ts';
import { KvError } from './kv-error.ts';
import type { ClientOverrides, LiveClient } from './live-client.ts';
import { liveClientOver } from './live-client.ts';

/** The key of the option with which live campaigns pass a variant's client rules to `connect`. */
export const LAB_OVERRIDES = Symbol('lab overrides');

export interface LabConnectOptions extends ConnectOptions {
  readonly [LAB_OVERRIDES]?: ClientOverrides;
}

function toKvError(
  { kind, reason }: Exclude<OperationOutcome, { kind: 'ok' }>,
  signal?: AbortSignal,
): KvError {
  return new KvError(kind === 'fail' ? 'fail' : 'unknown', failureMessage(reason), signal?.reason);
}

/** These functions convert an operation's raw result to the return value of a client method. */
const ignoreResult = (): void => undefined;
const toValue = (result: KvResult): string | null => (typeof result === 'string' ? result : null);
const isTrue = (result: KvResult): boolean => result === true;

function toCommitResult(result: KvResult): CommitResult {
  const values = conflictValuesOf(result);
  return values === null ? { done: true } : { done: false, values };
}

const keyOf = (key: unknown): string => checkString('the key', key);
const valueOf = (value: unknown): string => checkString('the value', value);

function putOperation(key: string, value: string, ttlMs: number | undefined): KvOperation {
  if (ttlMs === undefined) return { kind: 'put', key, value };
  return { kind: 'commit', if: {}, set: { [key]: value }, ttlMs };
}

/** `keys.map(client.delete)` passes an index in place of the options. */
const ignoringIndex = (options: unknown): unknown =>
  typeof options === 'number' ? undefined : options;

async function* listEntries(
  client: LiveClient,
  range: unknown,
  options: unknown,
): AsyncGenerator<Entry, void, undefined> {
  const { signal } = checkOptions('entries', options);
  const listing = client.core.list('here', { range: checkRange(range), withValues: true });
  try {
    for (;;) {
      const { entries, next } = await client.next(listing, signal);
      yield* entries;
      if (next === null) return;
    }
  } finally {
    listing.abort('the listing has ended');
  }
}

async function* watchPrefix(
  client: LiveClient,
  prefix: unknown,
  options: unknown,
): AsyncGenerator<WatchEvent, void, undefined> {
  const { after, signal } = checkOptions('watch', options);
  const watch = client.core.watch(checkString('the prefix', prefix), after ?? null);
  for (;;) yield* await client.next(watch, signal);
}

/**
 * Creates a client on a cluster connection. Closing the client also closes the connection.
 * `timeoutMs` limits each operation.
 */
export function createClient(
  connection: ClusterConnection,
  timeoutMs: number,
  overrides?: ClientOverrides,
): KvClient {
  const client = liveClientOver(connection, timeoutMs, overrides);
  // A call starts synchronously, so that writes take effect in the order of their calls. It creates
  // only one promise, because promises are a large part of a busy client's overhead.
  const invoke = <Output>(
    method: Method,
    build: (options: CheckedOptions) => KvOperation,
    convert: (result: KvResult) => Output,
    rawOptions: unknown,
  ): Promise<Output> =>
    new Promise((resolve, reject) => {
      const options = checkOptions(method, rawOptions);
      const operation = build(options);
      const read = operation.kind === 'get' ? (options.read ?? 'leader') : 'leader';
      client.begin(operation, read, options.signal, (outcome) => {
        if (outcome.kind === 'ok') resolve(convert(outcome.output));
        else reject(toKvError(outcome, options.signal));
      });
    });
  return {
    get: (key, options) =>
      invoke('get', () => ({ kind: 'get', key: keyOf(key) }), toValue, ignoringIndex(options)),
    put: (key, value, options) =>
      invoke(
        'put',
        ({ ttlMs }) => putOperation(keyOf(key), valueOf(value), ttlMs),
        ignoreResult,
        options,
      ),
    append: (key, value, options) =>
      invoke(
        'append',
        () => ({ kind: 'append', key: keyOf(key), value: valueOf(value) }),
        ignoreResult,
        options,
      ),
    delete: (key, options) =>
      invoke(
        'delete',
        () => ({ kind: 'delete', key: keyOf(key) }),
        ignoreResult,
        ignoringIndex(options),
      ),
    cas: (key, expected, value, options) => {
      const build = ({ ttlMs }: CheckedOptions): KvOperation => {
        const from = checkStringOrNull('the expected value', expected);
        const cas = { kind: 'cas', key: keyOf(key), from, to: valueOf(value) } as const;
        if (ttlMs === undefined) return cas;
        return { kind: 'commit', if: { [key]: from }, set: { [key]: value }, ttlMs };
      };
      return invoke('cas', build, isTrue, options);
    },
    commit: (commit, options) =>
      invoke('commit', () => checkCommit(commit), toCommitResult, ignoringIndex(options)),
    entries: (range, options) => listEntries(client, range, options),
    watch: (prefix = '', options) => watchPrefix(client, prefix, options),
    close: () => {
      client.close();
      connection.close();
      return Promise.resolve();
    },
  };
}
