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
interface Settings {
  readonly electionMs: number;
  readonly electionJitterMs: number;
  readonly heartbeatMs: number;
  readonly reads: 'log' | 'index' | 'lease';
  readonly leaseMs: number;
  readonly clockDriftPerMille: number;
  readonly snapshotEverySlots: number;
  readonly keepSlots: number;
  readonly chunkEntries: number;
  readonly sessionTtlMs: number;
  readonly sessionsMax: number;
  readonly pipelineMax: number;
  readonly pendingMax: number;
  readonly keyUnitsMax: number;
  readonly valueUnitsMax: number;
  readonly clockSkewMs?: number;
  readonly quotaBytes?: number;
  readonly batchUnits?: number;
  readonly gathersReads?: boolean;
  readonly messageEntries?: number;
  readonly retainedEntries?: number;
}
type TestSetting = 'batchUnits' | 'gathersReads' | 'messageEntries' | 'retainedEntries';
declare const DEFAULT_SETTINGS: Settings;
declare const brand: unique symbol;
type Brand<Base, Name extends string> = any;
type ReplicaId = Brand<number, 'ReplicaId'>;
type ClientId = Brand<number, 'ClientId'>;
type SessionId = Brand<number, 'SessionId'>;
type Slot = Brand<number, 'Slot'>;
declare const NAMES: readonly [
  'reads',
  'leaseMs',
  'clockDriftPerMille',
  'clockSkewMs',
  'sessionTtlMs',
  'sessionsMax',
  'pipelineMax',
  'keyUnitsMax',
  'valueUnitsMax',
];
type ClusterSettings = Required<Pick<Settings, (typeof NAMES)[number]>>;
interface Member {
  readonly replica: ReplicaId;
  readonly life: number;
}
type Format = 1 | 2 | 3 | 4;
interface Configuration {
  readonly number: number;
  readonly voters: readonly Member[];
  readonly phase1: number;
  readonly phase2: number;
  readonly format: Format;
  readonly settings?: ClusterSettings;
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
interface AcceptanceReport {
  readonly slot: Slot;
  readonly ballot: Ballot;
  readonly command: Command | null;
}
interface Entry {
  readonly slot: Slot;
  readonly command: Command;
}
interface StateDigest {
  readonly slot: Slot;
  readonly digest: number;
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
      readonly leaseMs?: number;
    }
  | {
      readonly kind: 'promise';
      readonly ballot: Ballot;
      readonly life: number;
      readonly fromSlot: Slot;
      readonly accepted: readonly AcceptanceReport[];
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
      readonly state?: StateDigest;
      readonly isDiverged?: true;
    }
  | {
      readonly kind: 'heartbeat';
      readonly ballot: Ballot;
      readonly round: number;
      readonly decidedUpTo: Slot;
      readonly leaseMs?: number;
      readonly state?: StateDigest;
    }
  | {
      readonly kind: 'heard';
      readonly ballot: Ballot;
      readonly life: number;
      readonly round: number;
      readonly decidedUpTo: Slot;
      readonly software: Format;
      readonly requested?: ClusterSettings;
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
interface ReplyHeader {
  readonly client: ClientId;
  readonly request: number;
}
type ClientReply =
  | ({
      readonly kind: 'registered';
      readonly session: SessionId;
    } & ReplyHeader)
  | ({
      readonly kind: 'reply';
      readonly result: KvResult;
    } & ReplyHeader)
  | ({
      readonly kind: 'redirect';
      readonly leader: ReplicaId | null;
    } & ReplyHeader)
  | ({
      readonly kind: 'busy';
    } & ReplyHeader)
  | ({
      readonly kind: 'refused';
      readonly reason: string;
    } & ReplyHeader)
  | ({
      readonly kind: 'expired';
    } & ReplyHeader)
  | ({
      readonly kind: 'changed';
    } & ReplyHeader)
  | ({
      readonly kind: 'unchanged';
      readonly reason: string;
    } & ReplyHeader);
declare const COVERAGE_POINT_CODES: {
  readonly canvassed: 1;
  readonly 'refused-canvass': 2;
  readonly 'pre-empted': 3;
  readonly 'refused-prepare': 4;
  readonly 'refused-accept': 5;
  readonly 'quorum-lost': 6;
  readonly transferred: 7;
  readonly 'transfer-timed-out': 8;
  readonly 'gap-filled-with-command': 9;
  readonly 'gap-filled-with-noop': 10;
  readonly 'decided-out-of-order': 11;
  readonly retransmitted: 12;
  readonly 'refused-busy': 13;
  readonly 'caught-up': 14;
  readonly 'snapshot-taken': 15;
  readonly 'snapshot-sent': 16;
  readonly 'snapshot-resumed': 17;
  readonly 'snapshot-installed': 18;
  readonly 'snapshot-stale': 19;
  readonly 'log-compacted': 20;
  readonly 'restarted-with-acceptances': 21;
  readonly 'restarted-from-snapshot': 22;
  readonly 'reported-lost-acceptance': 23;
  readonly 'waited-for-lost-acceptance': 24;
  readonly 'overruled-lost-acceptance': 25;
  readonly 'repaired-from-peers': 26;
  readonly 'refused-compacted': 27;
  readonly 'began-new-life': 28;
  readonly halted: 29;
  readonly 'configuration-proposed': 30;
  readonly 'configuration-inherited': 31;
  readonly 'configuration-applied': 32;
  readonly 'refused-old-configuration': 33;
  readonly readmitted: 34;
  readonly retired: 35;
  readonly 'format-raised': 36;
  readonly 'read-batched': 37;
  readonly 'read-waited-for-noop': 38;
  readonly 'read-confirmed': 39;
  readonly 'read-by-lease': 40;
  readonly 'read-here': 41;
  readonly 'refused-during-lease': 42;
  readonly registered: 43;
  readonly 'duplicate-answered': 44;
  readonly 'duplicate-skipped-at-apply': 45;
  readonly 'request-before-its-turn': 46;
  readonly 'session-expired': 47;
  readonly 'session-evicted': 48;
  readonly 'answered-expired': 49;
  readonly 'refused-oversized': 50;
};
type CoveragePoint = keyof typeof COVERAGE_POINT_CODES;
export { DEFAULT_SETTINGS };
export type {
  AcceptanceReport,
  Accepted,
  Ballot,
  Change,
  ClientId,
  ClientMessage,
  ClientReply,
  ClusterSettings,
  Command,
  Configuration,
  CoveragePoint,
  Entry,
  Format,
  KvOperation,
  KvResult,
  Member,
  PeerMessage,
  ReadMode,
  ReplicaId,
  SessionEntry,
  Settings,
  Slot,
  Snapshot,
  SnapshotHeader,
  TestSetting,
};
