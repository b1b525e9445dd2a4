import { ClientReply, ClientMessage, Values, ReadMode } from './shared/message.js';
import { ReplicaId } from './shared/marks.js';
import { Hello, Question } from './shared/status.js';
import { ReplicaStatus } from './linlab-replica.js';
type Changed = readonly (readonly [key: string, value: string | null])[];
type Entry = readonly [key: string, value: string];
interface KeyRange {
  readonly prefix?: string;
  readonly from?: string;
  readonly to?: string;
}
type OnReply = (from: ReplicaId, reply: ClientReply) => void;
type OnLink = (replica: ReplicaId, isUp: boolean) => void;
declare class ClusterConnection {
  readonly hello: Hello;
  isClosed: boolean;
  constructor(hello: Hello, secretKey?: string);
  giveRepliesTo(onReply: OnReply, onLink?: OnLink): void;
  send(to: ReplicaId, message: ClientMessage): void;
  ask(replica: number, question: Question, withinMs: number): Promise<unknown>;
  statuses(withinMs: number): Promise<ReadonlyMap<number, ReplicaStatus | null>>;
  close(): void;
}
interface WatchOptions {
  readonly after?: number;
  readonly signal?: AbortSignal;
}
type WatchEvent =
  | {
      readonly kind: 'state';
      readonly revision: number;
      readonly entries: ReadonlyMap<string, string>;
    }
  | {
      readonly kind: 'change';
      readonly revision: number;
      readonly changes: Changed;
    };
declare class KvError extends Error {
  readonly name = 'KvError';
  readonly code: 'fail' | 'unknown';
  constructor(code: 'fail' | 'unknown', message: string, cause?: unknown);
}
interface CallOptions {
  readonly signal?: AbortSignal;
}
interface ConnectOptions extends CallOptions {
  readonly endpoints: readonly string[];
  readonly secretKey?: string;
  readonly timeoutMs?: number;
}
interface GetOptions extends CallOptions {
  readonly read?: ReadMode;
}
interface Ending {
  readonly ttlMs?: number;
}
interface PutOptions extends CallOptions, Ending {}
interface Commit extends Ending {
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
  readonly delete: (key: string, options?: CallOptions) => Promise<void>;
  readonly cas: (
    key: string,
    from: string | null,
    to: string,
    options?: CallOptions,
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
declare function clientOver(connection: ClusterConnection, timeoutMs?: number): KvClient;
declare function connect(options: ConnectOptions): Promise<KvClient>;
export { KvError, ReadMode, clientOver, connect };
export type {
  CallOptions,
  Commit,
  CommitResult,
  ConnectOptions,
  Ending,
  Entry,
  GetOptions,
  KeyRange,
  KvClient,
  PutOptions,
  WatchEvent,
  WatchOptions,
};
