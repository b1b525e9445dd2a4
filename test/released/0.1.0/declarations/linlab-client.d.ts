type KvOperation =
  | {
      readonly kind: 'get';
      readonly key: string;
    }
  | {
      readonly kind: 'put';
      readonly key: string;
      readonly value: string;
    }
  | {
      readonly kind: 'append';
      readonly key: string;
      readonly value: string;
    }
  | {
      readonly kind: 'delete';
      readonly key: string;
    }
  | {
      readonly kind: 'cas';
      readonly key: string;
      readonly from: string | null;
      readonly to: string;
    };
type KvResult = string | boolean | null;
declare const brand: unique symbol;
type Brand<Base, Name extends string> = any;
type ReplicaId = Brand<number, 'ReplicaId'>;
type ClientId = Brand<number, 'ClientId'>;
type SessionId = Brand<number, 'SessionId'>;
interface Member {
  readonly replica: ReplicaId;
  readonly life: number;
}
type Format = 1 | 2;
interface Configuration {
  readonly number: number;
  readonly voters: readonly Member[];
  readonly phase1: number;
  readonly phase2: number;
  readonly format: Format;
}
type Change =
  | {
      readonly kind: 'add';
      readonly replica: ReplicaId;
    }
  | {
      readonly kind: 'remove';
      readonly replica: ReplicaId;
    }
  | {
      readonly kind: 'replace';
      readonly remove: ReplicaId;
      readonly add: ReplicaId;
    }
  | {
      readonly kind: 'set';
      readonly voters: readonly ReplicaId[];
    }
  | {
      readonly kind: 'quorums';
      readonly phase1: number;
      readonly phase2: number;
    }
  | {
      readonly kind: 'transfer';
      readonly to: ReplicaId;
    };
type ReadMode = 'leader' | 'here' | 'stale';
type ClientMessage =
  | {
      readonly kind: 'register';
      readonly client: ClientId;
      readonly request: number;
    }
  | {
      readonly kind: 'request';
      readonly client: ClientId;
      readonly session: SessionId;
      readonly request: number;
      readonly sequence: number;
      readonly acknowledged: number;
      readonly operation: KvOperation;
    }
  | {
      readonly kind: 'read';
      readonly client: ClientId;
      readonly request: number;
      readonly key: string;
      readonly mode: ReadMode;
    }
  | {
      readonly kind: 'change';
      readonly client: ClientId;
      readonly request: number;
      readonly change: Change;
    };
interface Answer {
  readonly client: ClientId;
  readonly request: number;
}
type ClientReply =
  | ({
      readonly kind: 'registered';
      readonly session: SessionId;
    } & Answer)
  | ({
      readonly kind: 'reply';
      readonly result: KvResult;
    } & Answer)
  | ({
      readonly kind: 'redirect';
      readonly leader: ReplicaId | null;
    } & Answer)
  | ({
      readonly kind: 'busy';
    } & Answer)
  | ({
      readonly kind: 'refused';
      readonly reason: string;
    } & Answer)
  | ({
      readonly kind: 'expired';
    } & Answer)
  | ({
      readonly kind: 'changed';
    } & Answer)
  | ({
      readonly kind: 'unchanged';
      readonly reason: string;
    } & Answer);
declare const MARKS: readonly [
  'canvassed',
  'refused-canvass',
  'pre-empted',
  'refused-prepare',
  'refused-accept',
  'quorum-lost',
  'transferred',
  'transfer-timed-out',
  'gap-filled-with-command',
  'gap-filled-with-noop',
  'decided-out-of-order',
  'retransmitted',
  'refused-busy',
  'caught-up',
  'snapshot-taken',
  'snapshot-sent',
  'snapshot-resumed',
  'snapshot-installed',
  'snapshot-stale',
  'log-compacted',
  'restarted-with-acceptances',
  'restarted-from-snapshot',
  'reported-lost-acceptance',
  'waited-for-lost-acceptance',
  'overruled-lost-acceptance',
  'repaired-from-peers',
  'refused-compacted',
  'began-new-life',
  'halted',
  'configuration-proposed',
  'configuration-inherited',
  'configuration-applied',
  'refused-old-configuration',
  'readmitted',
  'retired',
  'format-raised',
  'read-batched',
  'read-waited-for-noop',
  'read-confirmed',
  'read-by-lease',
  'read-here',
  'refused-during-lease',
  'registered',
  'duplicate-answered',
  'duplicate-skipped-at-apply',
  'request-before-its-turn',
  'session-expired',
  'session-evicted',
  'answered-expired',
  'refused-oversized',
];
type Mark = (typeof MARKS)[number];
interface Counters {
  framesIn: number;
  framesOut: number;
  messagesIn: number;
  badFrames: number;
  dropped: number;
}
interface Hello {
  readonly cluster: string;
  readonly replica: number;
  readonly format: Format;
  readonly replicas: readonly {
    readonly id: number;
    readonly client: string;
  }[];
}
interface ReplicaStatus {
  readonly replica: number;
  readonly pid: number;
  readonly upSeconds: number;
  readonly life: number;
  readonly role: 'leader' | 'candidate' | 'follower' | 'learner';
  readonly leader: number | null;
  readonly promised: string;
  readonly configuration: Configuration | null;
  readonly decidedUpTo: number;
  readonly appliedUpTo: number;
  readonly logFrom: number;
  readonly keys: number;
  readonly sessions: number;
  readonly counters: Readonly<Counters>;
  readonly droppedTo: Readonly<Record<string, number>>;
  readonly marks: Readonly<Partial<Record<Mark, number>>>;
}
type OnReply = (from: ReplicaId, reply: ClientReply) => void;
declare class ClusterConnection {
  #private;
  readonly hello: Hello;
  constructor(hello: Hello);
  giveRepliesTo(onReply: OnReply): void;
  send(to: ReplicaId, message: ClientMessage): void;
  statuses(withinMs: number): Promise<ReadonlyMap<number, ReplicaStatus | null>>;
  close(): void;
}
declare class KvError extends Error {
  readonly name = 'KvError';
  readonly code: 'fail' | 'unknown';
  constructor(code: 'fail' | 'unknown', message: string, cause?: unknown);
}
interface ConnectOptions {
  readonly endpoints: readonly string[];
  readonly timeoutMs?: number;
}
interface GetOptions {
  readonly read?: ReadMode;
}
interface KvClient {
  readonly get: (key: string, options?: GetOptions) => Promise<string | null>;
  readonly put: (key: string, value: string) => Promise<void>;
  readonly append: (key: string, value: string) => Promise<void>;
  readonly delete: (key: string) => Promise<void>;
  readonly cas: (key: string, from: string | null, to: string) => Promise<boolean>;
  readonly close: () => Promise<void>;
}
declare function clientOver(connection: ClusterConnection, timeoutMs?: number): KvClient;
declare function connect(options: ConnectOptions): Promise<KvClient>;
export { KvError, clientOver, connect };
export type { ConnectOptions, GetOptions, KvClient, ReadMode };
