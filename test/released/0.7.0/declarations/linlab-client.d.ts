import { ChangedEntries, Values } from './shared/commit.js';
import { ReadMode, ReplicaId, ClientReply, ClientMessage } from './shared/coverage-points.js';
import { KeyRange, Entry, HelloResponse, ReplicaQuery } from './shared/status.js';
import { ReplicaStatus } from './linlab-replica.js';
type WatchEvent =
  | {
      readonly kind: 'state';
      readonly revision: number;
      readonly entries: ReadonlyMap<string, string>;
    }
  | {
      readonly kind: 'change';
      readonly revision: number;
      readonly changes: ChangedEntries;
    };
interface CallOptions {
  readonly signal?: AbortSignal;
}
interface ConnectOptions extends CallOptions {
  readonly endpoints: readonly string[] | string;
  readonly secretKey?: string;
  readonly timeoutMs?: number;
}
interface GetOptions extends CallOptions {
  readonly read?: ReadMode;
}
interface ExpiryOptions {
  readonly ttlMs?: number;
}
interface PutOptions extends CallOptions, ExpiryOptions {}
interface WatchOptions {
  readonly after?: number;
  readonly signal?: AbortSignal;
}
interface Commit extends ExpiryOptions {
  readonly if?: Values;
  readonly set?: Values;
}
type CommitResult =
  | {
      readonly done: true;
    }
  | {
      readonly done: false;
      readonly values: Values;
    };
interface KvClient {
  readonly get: (key: string, options?: GetOptions) => Promise<string | null>;
  readonly put: (key: string, value: string, options?: PutOptions) => Promise<void>;
  readonly append: (key: string, value: string, options?: CallOptions) => Promise<void>;
  readonly delete: (
    key: string,
    options?: CallOptions & {
      readonly toFixed?: unknown;
    },
  ) => Promise<void>;
  readonly cas: (
    key: string,
    from: string | null,
    to: string,
    options?: PutOptions,
  ) => Promise<boolean>;
  readonly commit: (commit: Commit, options?: CallOptions) => Promise<CommitResult>;
  readonly entries: (
    range?: KeyRange,
    options?: CallOptions,
  ) => AsyncGenerator<Entry, void, undefined>;
  readonly watch: (
    prefix?: string,
    options?: WatchOptions,
  ) => AsyncGenerator<WatchEvent, void, undefined>;
  readonly close: () => Promise<void>;
}
type OnReply = (from: ReplicaId, reply: ClientReply) => void;
type OnLink = (replica: ReplicaId, isUp: boolean) => void;
type OnFatal = (message: string) => void;
type OnHello = (hello: HelloResponse) => void;
declare class ClusterConnection {
  isClosed: boolean;
  constructor(hello: HelloResponse, secretKey?: string, isOperator?: boolean);
  get hello(): HelloResponse;
  setHandlers(onReply: OnReply, onLink?: OnLink, onFatal?: OnFatal, onHello?: OnHello): void;
  send(to: ReplicaId, message: ClientMessage): void;
  query(replica: number, query: ReplicaQuery, timeoutMs: number): Promise<unknown>;
  statuses(timeoutMs: number): Promise<ReadonlyMap<number, ReplicaStatus | null>>;
  giveRepliesTo(onReply: OnReply, onLink?: OnLink): void;
  ask(replica: number, query: ReplicaQuery, timeoutMs: number): Promise<unknown>;
  close(): void;
}
declare class KvError extends Error {
  readonly name = 'KvError';
  readonly code: 'fail' | 'unknown';
  constructor(code: 'fail' | 'unknown', message: string, cause?: unknown);
}
declare function clientOver(connection: ClusterConnection, timeoutMs?: number): KvClient;
declare function connect(options: ConnectOptions): Promise<KvClient>;
export { Entry, KeyRange, KvError, ReadMode, clientOver, connect };
export type {
  CallOptions,
  Commit,
  CommitResult,
  ConnectOptions,
  ExpiryOptions as Ending,
  ExpiryOptions,
  GetOptions,
  KvClient,
  PutOptions,
  WatchEvent,
  WatchOptions,
};
