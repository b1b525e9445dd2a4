import { ReplicaId, ClientId, SessionId, Configuration, Slot, Format, Change } from './marks.js';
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
type Values = Readonly<Record<string, string | null>>;
interface Commit {
  readonly kind: 'commit';
  readonly if: Values;
  readonly set: Values;
  readonly ttlMs?: number;
}
type CommitRule = (
  commit: Commit,
  found: Values,
) => {
  readonly isDone: boolean;
  readonly writes: Values;
};
interface Ballot {
  readonly round: number;
  readonly replica: ReplicaId;
}
interface RequestCommand {
  readonly kind: 'request';
  readonly client: ClientId;
  readonly request: number;
  readonly session: SessionId | null;
  readonly sequence: number;
  readonly acknowledged: number;
  readonly operation: KvOperation;
  readonly timeMs: number;
}
interface RegisterCommand {
  readonly kind: 'register';
  readonly client: ClientId;
  readonly timeMs: number;
}
interface ConfigureCommand {
  readonly kind: 'configure';
  readonly configuration: Configuration;
}
interface NoOp {
  readonly kind: 'noop';
}
type Command = RequestCommand | RegisterCommand | ConfigureCommand | NoOp;
interface SessionEntry {
  readonly session: SessionId;
  readonly last: number;
  readonly activeMs: number;
  readonly results: readonly (readonly [sequence: number, result: KvResult])[];
}
interface SnapshotChunk {
  readonly entries: readonly (readonly [key: string, value: string])[];
  readonly ends?: readonly (readonly [key: string, atMs: number])[];
  readonly sessions: readonly SessionEntry[];
}
interface SnapshotHeader {
  readonly slot: Slot;
  readonly configuration: Configuration;
  readonly round: number;
  readonly timeMs: number;
  readonly chunks: number;
  readonly digest: number;
}
interface Snapshot {
  readonly header: SnapshotHeader;
  readonly chunks: readonly SnapshotChunk[];
}
interface Accepted {
  readonly slot: Slot;
  readonly ballot: Ballot;
  readonly command: Command;
}
interface Report {
  readonly slot: Slot;
  readonly ballot: Ballot;
  readonly command: Command | null;
}
interface Entry {
  readonly slot: Slot;
  readonly command: Command;
}
type PeerMessage =
  | {
      readonly kind: 'canvass';
      readonly ballot: Ballot;
      readonly configuration: number;
    }
  | {
      readonly kind: 'support';
      readonly ballot: Ballot;
      readonly life: number;
    }
  | {
      readonly kind: 'prepare';
      readonly ballot: Ballot;
      readonly configuration: number;
      readonly fromSlot: Slot;
      readonly revokes: Ballot | null;
    }
  | {
      readonly kind: 'promise';
      readonly ballot: Ballot;
      readonly life: number;
      readonly fromSlot: Slot;
      readonly accepted: readonly Report[];
    }
  | {
      readonly kind: 'accept';
      readonly ballot: Ballot;
      readonly entries: readonly Entry[];
      readonly decidedUpTo: Slot;
    }
  | {
      readonly kind: 'accepted';
      readonly ballot: Ballot;
      readonly life: number;
      readonly slots: readonly Slot[];
    }
  | {
      readonly kind: 'nack';
      readonly ballot: Ballot;
      readonly promised: Ballot;
    }
  | {
      readonly kind: 'heartbeat';
      readonly ballot: Ballot;
      readonly round: number;
      readonly decidedUpTo: Slot;
    }
  | {
      readonly kind: 'heard';
      readonly ballot: Ballot;
      readonly life: number;
      readonly round: number;
      readonly decidedUpTo: Slot;
      readonly software: Format;
    }
  | {
      readonly kind: 'catch-up';
      readonly fromSlot: Slot;
    }
  | {
      readonly kind: 'decided';
      readonly fromSlot: Slot;
      readonly commands: readonly Command[];
      readonly decidedUpTo: Slot;
      readonly round: number;
    }
  | {
      readonly kind: 'snapshot';
      readonly header: SnapshotHeader;
      readonly index: number;
      readonly chunk: SnapshotChunk;
    }
  | {
      readonly kind: 'snapshot-next';
      readonly slot: Slot;
      readonly digest: number;
      readonly index: number;
    }
  | {
      readonly kind: 'join';
      readonly life: number;
      readonly fromSlot: Slot;
      readonly software: Format;
    }
  | {
      readonly kind: 'read-index';
      readonly id: number;
    }
  | {
      readonly kind: 'read-at';
      readonly id: number;
      readonly slot: Slot;
    }
  | {
      readonly kind: 'transfer';
      readonly ballot: Ballot;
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
export type {
  Accepted,
  Ballot,
  ClientMessage,
  ClientReply,
  Command,
  CommitRule,
  Entry,
  KvOperation,
  KvResult,
  PeerMessage,
  ReadMode,
  Report,
  SessionEntry,
  Snapshot,
  SnapshotHeader,
  Values,
};
