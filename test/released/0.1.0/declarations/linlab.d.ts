import * as fc from 'fast-check';
import { History } from './porcupine-ts.js';
import * as z from 'zod';
interface Link {
  readonly from: number;
  readonly to: number;
}
type Target = number | 'leader' | 'old-leader';
type PartitionShape =
  | {
      readonly kind: 'groups';
      readonly groups: readonly (readonly number[])[];
    }
  | {
      readonly kind: 'isolate';
      readonly target: Target;
    }
  | {
      readonly kind: 'ring';
    }
  | {
      readonly kind: 'bridge';
      readonly bridge: number;
    }
  | {
      readonly kind: 'one-way';
      readonly target: Target;
      readonly direction: 'in' | 'out';
    };
type Trigger =
  | {
      readonly event: 'leads';
      readonly nth: number;
      readonly replica?: number;
    }
  | {
      readonly event: 'sends';
      readonly message: string;
      readonly nth: number;
      readonly replica?: number;
    }
  | {
      readonly event: 'syncs';
      readonly record: string;
      readonly nth: number;
      readonly replica?: number;
    }
  | {
      readonly event: 'marks';
      readonly mark: string;
      readonly nth: number;
      readonly replica?: number;
    }
  | {
      readonly event: 'answers';
      readonly nth: number;
    };
interface Timed {
  readonly after?: Trigger;
  readonly atMs: number;
  readonly forMs: number;
}
interface OnLinks extends Timed {
  readonly links?: readonly Link[];
  readonly message?: string;
  readonly only?: {
    readonly target: Target;
    readonly direction: 'in' | 'out';
  };
  readonly most?: number;
  readonly perMille: number;
}
type Membership =
  | {
      readonly kind: 'add';
      readonly replica: number;
    }
  | {
      readonly kind: 'remove';
      readonly replica: number;
    }
  | {
      readonly kind: 'replace';
      readonly remove: number;
      readonly add: number;
    }
  | {
      readonly kind: 'set';
      readonly voters: readonly number[];
    }
  | {
      readonly kind: 'quorums';
      readonly phase1: number;
      readonly phase2: number;
    };
type Fault =
  | ({
      readonly kind: 'partition';
      readonly shape: PartitionShape;
    } & Timed)
  | ({
      readonly kind: 'crash';
      readonly target: Target;
    } & Timed)
  | ({
      readonly kind: 'tear';
      readonly target: Target;
    } & Timed)
  | ({
      readonly kind: 'damage';
      readonly target: Target;
      readonly recent?: true;
    } & Timed)
  | ({
      readonly kind: 'wipe';
      readonly target: Target;
    } & Timed)
  | ({
      readonly kind: 'disk-full';
      readonly target: Target;
      readonly io?: true;
    } & Timed)
  | ({
      readonly kind: 'upgrade';
      readonly target: Target;
    } & Timed)
  | ({
      readonly kind: 'reconfigure';
      readonly change: Membership;
    } & Timed)
  | ({
      readonly kind: 'transfer';
      readonly to: number;
    } & Timed)
  | ({
      readonly kind: 'pause';
      readonly target: Target;
    } & Timed)
  | ({
      readonly kind: 'drop';
    } & OnLinks)
  | ({
      readonly kind: 'delay';
      readonly maxMs: number;
      readonly steady?: true;
    } & OnLinks)
  | ({
      readonly kind: 'duplicate';
      readonly maxMs: number;
    } & OnLinks)
  | ({
      readonly kind: 'reorder';
      readonly maxMs: number;
    } & OnLinks);
type FaultKind = Fault['kind'];
declare const FAULT_KINDS: readonly [
  'partition',
  'crash',
  'tear',
  'damage',
  'wipe',
  'disk-full',
  'upgrade',
  'reconfigure',
  'transfer',
  'pause',
  'drop',
  'delay',
  'duplicate',
  'reorder',
];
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
type Slot = Brand<number, 'Slot'>;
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
}
declare const DEFAULT_SETTINGS: Settings;
declare const GUARANTEES: readonly [
  'linearizable',
  'sequential',
  'session',
  'writes-follow-reads',
  'monotonic-writes',
  'monotonic-reads',
  'read-your-writes',
];
type Guarantee = (typeof GUARANTEES)[number];
interface ClusterPlan {
  readonly spares?: number;
  readonly settings?: Partial<Settings>;
  readonly quorums?: {
    readonly phase1: number;
    readonly phase2: number;
  };
  readonly clocksPerMille?: readonly number[];
  readonly software?: Format;
}
interface PlannedOperation {
  readonly after?: Trigger;
  readonly afterMs: number;
  readonly operation: KvOperation;
  readonly read?: 'here';
}
interface ClientPlan {
  readonly firstReplica?: number;
  readonly pipeline?: number;
  readonly operations: readonly PlannedOperation[];
}
interface Noise {
  readonly delayMsMax: number;
  readonly dropPerMille: number;
  readonly duplicatePerMille: number;
  readonly diskMsMax: number;
}
interface MessageAddress {
  readonly from: string;
  readonly to: string;
  readonly message: string;
  readonly about: string;
  readonly occurrence: number;
}
type Override =
  | ({
      readonly kind: 'drop';
    } & MessageAddress)
  | ({
      readonly kind: 'delay';
      readonly ms: number;
    } & MessageAddress)
  | ({
      readonly kind: 'duplicate';
      readonly ms: number;
    } & MessageAddress)
  | {
      readonly kind: 'slow-sync';
      readonly replica: number;
      readonly sync: number;
      readonly ms: number;
    }
  | {
      readonly kind: 'election-jitter';
      readonly replica: number;
      readonly timeout: number;
      readonly ms: number;
    };
interface Expectation {
  readonly system: string;
  readonly verdict: 'linearizable' | 'holds' | 'violation' | 'unknown';
  readonly signature: string | null;
  readonly traceHash: string;
  readonly protocolVersion: number;
  readonly guarantees?: readonly Guarantee[];
}
interface Provenance {
  readonly seed: number;
  readonly case: number;
  readonly note?: string;
}
interface Scenario {
  readonly format: 'linlab/scenario@1';
  readonly name?: string;
  readonly about?: string;
  readonly replicas: number;
  readonly cluster?: ClusterPlan;
  readonly clients: readonly ClientPlan[];
  readonly faults: readonly Fault[];
  readonly noise: Noise | null;
  readonly seed: number;
  readonly overrides: readonly Override[];
  readonly progressWithinMs: number | null;
  readonly progressBy?: 'quorum';
  readonly expected?: Expectation;
  readonly provenance?: Provenance;
}
interface OperationDraft {
  readonly client: number;
  readonly kind: number;
  readonly key: number;
  readonly pause: number;
  readonly pick: number;
  readonly moment: number;
}
interface FaultDraft {
  readonly kind: number;
  readonly at: number;
  readonly length: number;
  readonly target: number;
  readonly shape: number;
  readonly level: number;
  readonly moment: number;
  readonly nth: number;
}
interface Knobs {
  readonly clients: number;
  readonly keys: number;
  readonly mix: readonly number[];
  readonly pace: number;
  readonly roles: number;
  readonly faultKinds: number;
  readonly delay: number;
  readonly drop: number;
  readonly duplicate: number;
  readonly disk: number;
  readonly cluster: ClusterKnobs;
}
interface ClusterKnobs {
  readonly spares: number;
  readonly reads: number;
  readonly elections: number;
  readonly here: number;
  readonly pipeline: number;
  readonly snapshots: number;
  readonly sessions: number;
  readonly clocks: number;
  readonly quorums: number;
  readonly software: number;
  readonly limits: number;
  readonly core: number;
}
interface Draft {
  readonly operations: readonly OperationDraft[];
  readonly faults: readonly FaultDraft[];
  readonly knobs: Knobs;
  readonly seed: number;
}
interface DraftLimits {
  readonly operationsMin: number;
  readonly operationsMax: number;
  readonly faultsMax: number;
}
declare function draftArbitrary(limits: DraftLimits): fc.Arbitrary<Draft>;
declare const STRATEGIES: readonly [
  'random-walk',
  'triggers',
  'delay-bounded',
  'pct',
  'pos',
  'scenes',
  'everything',
];
type Strategy = (typeof STRATEGIES)[number];
declare const ARMS: readonly [
  'random-walk',
  'triggers',
  'delay-bounded',
  'pct',
  'pos',
  'scenes',
  'everything',
  'novelty',
];
type Arm = (typeof ARMS)[number];
interface SearchLimits extends DraftLimits {
  readonly strategies?: readonly Arm[];
}
interface GeneratorSettings extends SearchLimits {
  readonly replicas: number;
  readonly faults: readonly FaultKind[];
}
declare const DEFAULT_LIMITS: SearchLimits;
interface Generator$1 {
  readonly settings: GeneratorSettings;
  readonly arbitrary: fc.Arbitrary<Draft>;
}
declare function newGenerator(settings: GeneratorSettings): Generator$1;
interface Drawn {
  readonly arbitrary: fc.Arbitrary<Draft>;
  readonly draft: Draft;
  readonly strategy: Strategy;
  readonly arm: Arm;
  readonly interpret: (draft: Draft) => Scenario;
}
interface Plan {
  readonly arm: Arm;
  readonly strategy: Strategy;
  readonly draft: Draft | null;
  readonly parent: number | null;
}
declare function drawnOf(
  generator: Generator$1,
  seed: number,
  index: number,
  plan?: Plan | null,
): Drawn;
declare function scenarioOf(generator: Generator$1, seed: number, index: number): Scenario;
interface InputProblem {
  readonly line: number;
  readonly column: number;
  readonly field: string;
  readonly expected: string;
  readonly text: string;
}
declare class InputError extends Error {
  readonly name = 'InputError';
  readonly code = 'input';
  readonly file: string;
  readonly line: number;
  readonly column: number;
  readonly field: string;
  readonly expected: string;
  readonly problems: readonly InputProblem[];
  constructor(file: string, problems: readonly [InputProblem, ...InputProblem[]], more?: number);
}
declare const PROTOCOL_VERSION: number; // it rises with every change to what runs do
interface SessionState$1 {
  readonly last: number;
  readonly activeMs: number;
  readonly results: readonly (readonly [sequence: number, result: KvResult])[];
}
interface SessionTable {
  readonly sessions: Map<number, SessionState$1>;
  digest: number;
}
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
type DurableRecord =
  | {
      readonly kind: 'identity';
      readonly replica: ReplicaId;
      readonly life: number;
      readonly base: Slot;
    }
  | {
      readonly kind: 'promise';
      readonly ballot: Ballot;
    }
  | ({
      readonly kind: 'acceptance';
    } & Accepted);
interface LostAcceptance {
  readonly kind: 'lost-acceptance';
  readonly slot: Slot;
  readonly ballot: Ballot;
}
type RecoveredRecord = DurableRecord | LostAcceptance;
interface DiskContents {
  readonly records: readonly RecoveredRecord[];
  readonly snapshot: Snapshot | null;
  readonly compactedTo: Slot;
  readonly isDoubtful: boolean;
}
interface Asker {
  readonly client: ClientId;
  readonly request: number;
  readonly slot: Slot;
}
interface Log {
  readonly decided: Map<Slot, Command>;
  base: Slot;
  firstUndecided: Slot;
  nextToApply: Slot;
}
interface GrantedLease {
  readonly ballot: Ballot;
  readonly untilMs: number;
}
interface EarlyAnswer {
  readonly result: KvResult | undefined;
  readonly isProposed: boolean;
}
interface Rules {
  readonly mayPromise: (promised: Ballot, ballot: Ballot) => boolean;
  readonly mayAccept: (promised: Ballot, ballot: Ballot) => boolean;
  readonly mayAcceptBeyondGap: (gap: Slot, openFrom: Slot) => boolean;
  readonly acceptanceRecords: (accepted: readonly Accepted[]) => readonly DurableRecord[];
  readonly truncatesBeyond: (
    last: Entry,
    ballot: Ballot,
    before: Report | undefined,
  ) => Ballot | null;
  readonly promiseRecords: (ballot: Ballot) => readonly DurableRecord[];
  readonly reportsLost: (isAsked: boolean) => boolean;
  readonly beginsNewLife: (isDoubtful: boolean, hasIdentity: boolean, hasState: boolean) => boolean;
  readonly isForgotten: (fromSlot: Slot, base: Slot, openFrom: Slot) => boolean;
  readonly roundAfter: (seen: number, told: number) => number;
  readonly counts: (
    configuration: Configuration,
    from: ReplicaId,
    life: number,
    decides: boolean,
  ) => boolean;
  readonly isOfReign: (reign: Ballot, accepted: Ballot) => boolean;
  readonly voterFor: (from: ReplicaId, acceptedBy: ReadonlySet<ReplicaId>) => ReplicaId;
  readonly isOverdue: (age: number) => boolean;
  readonly isPhase1Quorum: (count: number, configuration: Configuration) => boolean;
  readonly isPhase2Quorum: (count: number, configuration: Configuration) => boolean;
  readonly mayHaveChosen: (count: number, configuration: Configuration) => boolean;
  readonly chooseCommand: (accepted: readonly Accepted[]) => Command | null;
  readonly endsOpening: (command: Command, configuration: Configuration) => boolean;
  readonly awaitsSuccessorMs: (electionMs: number) => number | null;
  readonly tellsNews: (theirs: number, ours: number) => boolean;
  readonly isOvertaken: (
    slot: Slot,
    decided: Command,
    nextSlot: Slot,
    proposed: Command | undefined,
  ) => boolean;
  readonly isDecidedAs: (accepted: Ballot, leader: Ballot) => boolean;
  readonly showsGap: (fromSlot: Slot, firstUndecided: Slot) => boolean;
  readonly nextToApply: (log: Log) => Slot | null;
  readonly mayInstall: (slot: Slot, nextToApply: Slot) => boolean;
  readonly snapshotSlot: (
    next: Slot,
    decided: ReadonlyMap<Slot, Command>,
    newest: SnapshotHeader,
  ) => Slot;
  readonly snapshotConfiguration: (
    applied: Configuration,
    accepted: ReadonlyMap<Slot, Report>,
    newest: SnapshotHeader,
    isBehind: boolean,
  ) => Configuration;
  readonly snapshotSessions: (sessions: readonly SessionEntry[]) => readonly SessionEntry[];
  readonly resumesAt: (slot: Slot) => Slot;
  readonly endsReign: (now: Configuration, next: Configuration, isOver: boolean) => boolean;
  readonly refusesConfiguration: (next: Configuration, change: Change) => string | null;
  readonly hasCaughtUp: (member: Slot, leader: Slot) => boolean;
  readonly mayServe: (
    configuration: Configuration,
    self: ReplicaId,
    life: number,
    asksLeader: boolean,
  ) => boolean;
  readonly mayAnswerLocally: (
    configuration: Configuration,
    openingSlot: Slot | null,
    next: Slot,
  ) => boolean;
  readonly confirmingRound: (round: number, heldLease: boolean) => number;
  readonly isReadQuorum: (count: number, configuration: Configuration) => boolean;
  readonly mayReadAfter: (openingSlot: Slot | null, next: Slot) => boolean;
  readonly readsFrom: (slot: Slot, accepted: ReadonlyMap<Slot, Report>, promised: Ballot) => Slot;
  readonly leaseLastsMs: (leaseMs: number, driftPerMille: number) => number;
  readonly isBoundByLease: (
    lease: GrantedLease,
    nowMs: number,
    ballot: Ballot,
    revokes: Ballot | null,
  ) => boolean;
  readonly promisesWithLease: (promised: Ballot, isSynced: boolean) => boolean;
  readonly bindsSuccessor: (promised: Ballot, ballot: Ballot) => boolean;
  readonly graceAfterRestartMs: (leaseMs: number) => number;
  readonly transferEndsLease: (configuration: Configuration) => boolean;
  readonly answersEarly: (
    operation: KvOperation,
    current: string | null,
    session: SessionState$1 | undefined,
    sequence: number,
    isIdle: boolean,
  ) => EarlyAnswer | null;
  readonly casHolds: (current: string | null, from: string | null) => boolean;
  readonly answered: (
    waiting: ReadonlyMap<number, Asker>,
    slot: Slot,
    key: number,
  ) => Asker | undefined;
  readonly stopsWaiting: () => boolean;
  readonly resultAgain: (session: SessionState$1, sequence: number) => KvResult | undefined;
  readonly sessionToEvict: (table: SessionTable, self: ReplicaId) => number | null;
  readonly isDuplicate: (last: number, sequence: number) => boolean;
  readonly skipsExecuted: (
    isLast: boolean,
    operation: KvOperation,
    current: string | null,
  ) => boolean;
  readonly isNext: (last: number, sequence: number) => boolean;
  readonly isExpired: (activeMs: number, logMs: number, ttlMs: number, localMs: number) => boolean;
  readonly executesUnknown: (operation: KvOperation, current: string | null) => boolean;
}
declare const SOUND_RULES: Rules;
type OperationOutcome =
  | {
      readonly kind: 'ok';
      readonly output: KvResult;
    }
  | {
      readonly kind: 'fail';
      readonly reason: string;
    }
  | {
      readonly kind: 'info';
      readonly reason: string;
    };
interface SessionRules {
  readonly whenSilent: (reason: string, isWrite: boolean) => OperationOutcome;
  readonly whenExpired: (reason: string) => OperationOutcome;
  readonly nextToAsk: (turn: number, target: number, replicas: number) => number;
}
declare const SOUND_SESSION_RULES: SessionRules;
interface Code {
  readonly rules: Rules;
  readonly sessionRules: SessionRules;
}
declare const SOUND_CODE: Code;
type SessionTimer = 'retry' | 'deadline';
type SessionInput =
  | {
      readonly kind: 'invoke';
      readonly request: number;
      readonly operation: KvOperation;
      readonly read: ReadMode;
    }
  | {
      readonly kind: 'message';
      readonly from: ReplicaId;
      readonly message: ClientReply;
    }
  | {
      readonly kind: 'timer';
      readonly timer: SessionTimer;
      readonly request: number;
    };
type SessionEffect =
  | {
      readonly kind: 'send';
      readonly to: ReplicaId;
      readonly message: ClientMessage;
    }
  | {
      readonly kind: 'timer';
      readonly timer: SessionTimer;
      readonly request: number;
      readonly afterMs: number;
    }
  | {
      readonly kind: 'complete';
      readonly request: number;
      readonly outcome: OperationOutcome;
    }
  | {
      readonly kind: 'over';
    };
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
type TimerName = 'election' | 'heartbeat' | 'snapshot';
type Input =
  | {
      readonly kind: 'start';
      readonly disk: DiskContents;
      readonly freshLife: number;
      readonly namesAfter?: number;
    }
  | {
      readonly kind: 'message';
      readonly from: ReplicaId;
      readonly message: PeerMessage;
    }
  | {
      readonly kind: 'client';
      readonly message: ClientMessage;
    }
  | {
      readonly kind: 'timer';
      readonly timer: TimerName;
    }
  | {
      readonly kind: 'durable';
      readonly upTo: number;
    }
  | {
      readonly kind: 'snapshot-durable';
      readonly slot: Slot;
    }
  | {
      readonly kind: 'disk-failed';
      readonly reason: string;
    };
type Effect =
  | {
      readonly kind: 'persist';
      readonly records: readonly DurableRecord[];
      readonly upTo: number;
    }
  | {
      readonly kind: 'rewrite';
      readonly records: readonly DurableRecord[];
    }
  | {
      readonly kind: 'save-snapshot';
      readonly snapshot: Snapshot;
    }
  | {
      readonly kind: 'send';
      readonly to: ReplicaId;
      readonly message: PeerMessage;
    }
  | {
      readonly kind: 'reply';
      readonly message: ClientReply;
    }
  | {
      readonly kind: 'timer';
      readonly timer: TimerName;
      readonly afterMs: number;
      readonly jitterMs: number;
    }
  | {
      readonly kind: 'halt';
      readonly reason: string;
    }
  | {
      readonly kind: 'self';
      readonly message: PeerMessage;
    }
  | {
      readonly kind: 'live';
      readonly life: number;
    }
  | {
      readonly kind: 'lead';
      readonly ballot: Ballot;
      readonly configuration: Configuration;
    }
  | {
      readonly kind: 'follow';
    }
  | {
      readonly kind: 'decide';
      readonly slot: Slot;
      readonly command: Command;
    }
  | {
      readonly kind: 'apply';
      readonly slot: Slot;
      readonly digest: number;
    }
  | {
      readonly kind: 'install';
      readonly slot: Slot;
      readonly digest: number;
    }
  | {
      readonly kind: 'configure';
      readonly configuration: Configuration;
    }
  | {
      readonly kind: 'mark';
      readonly mark: Mark;
    };
type InvariantId =
  | 'chosen-once'
  | 'one-proposal-a-ballot'
  | 'promise-kept'
  | 'applied-past-decided'
  | 'same-state'
  | 'state-kept'
  | 'one-configuration';
type RunFailure =
  | {
      readonly kind: 'invariant';
      readonly id: InvariantId;
      readonly replica: number;
      readonly atMs: number;
      readonly step: number;
      readonly detail: string;
    }
  | {
      readonly kind: 'crash';
      readonly replica: number;
      readonly atMs: number;
      readonly step: number;
      readonly detail: string;
    }
  | {
      readonly kind: 'liveness';
      readonly atMs: number;
      readonly detail: string;
    };
interface SentFrame {
  readonly frame: number;
  readonly to: string;
  readonly arrivals: readonly number[];
  readonly because: 'sent' | 'noise' | 'fault' | 'override' | 'down';
}
type TraceEntry =
  | {
      readonly kind: 'replica';
      readonly step: number;
      readonly atMs: number;
      readonly replica: number;
      readonly input: Input;
      readonly frame: number | null;
      readonly effects: readonly Effect[];
      readonly sent: readonly SentFrame[];
    }
  | {
      readonly kind: 'client';
      readonly step: number;
      readonly atMs: number;
      readonly session: number;
      readonly input: SessionInput;
      readonly frame: number | null;
      readonly effects: readonly SessionEffect[];
      readonly sent: readonly SentFrame[];
    }
  | {
      readonly kind: 'fault';
      readonly atMs: number;
      readonly fault: number;
      readonly phase: 'begin' | 'end';
      readonly replica: number | null;
    }
  | {
      readonly kind: 'lost';
      readonly atMs: number;
      readonly frame: number;
      readonly because: 'partition' | 'crash' | 'unreadable';
    };
interface FaultPeriod {
  readonly fault: number;
  readonly fromMs: number;
  readonly toMs: number | null;
}
interface RunOutcome {
  readonly history: History<KvOperation, KvResult>;
  readonly failures: readonly RunFailure[];
  readonly traceHash: string | null;
  readonly steps: number;
  readonly virtualMs: number;
  readonly marks: ReadonlyMap<Mark, number>;
  readonly reigns: number | null;
  readonly faultsBegun: number;
  readonly faultPeriods: readonly FaultPeriod[];
  readonly states: ReadonlySet<string> | null;
  readonly trace: readonly TraceEntry[] | null;
  readonly deviations: readonly Override[] | null;
}
interface DeterministicOutcome extends RunOutcome {
  readonly traceHash: string;
}
interface RunOptions {
  readonly trace?: boolean;
  readonly hash?: boolean;
  readonly deviations?: boolean;
}
type HostName = 'sim' | 'zeromq' | 'live';
interface RunningSystem {
  readonly execute: (scenario: Scenario, options?: RunOptions) => Promise<RunOutcome>;
  readonly stop: () => Promise<void>;
}
interface SystemUnderTest {
  readonly name: string;
  readonly description: string;
  readonly hosts: readonly HostName[];
  readonly expected: 'linearizable' | 'violation';
  readonly faults: readonly FaultKind[];
  readonly faultsOn?: (host: HostName) => readonly FaultKind[];
  readonly marks?: readonly string[];
  readonly replicas?: number;
  readonly known?: () => Promise<readonly Scenario[]>;
  readonly start: (host: HostName) => Promise<RunningSystem>;
}
declare class HostError extends Error {
  readonly name = 'HostError';
  readonly code: string;
  constructor(code: string, message: string, cause?: unknown);
}
interface KvpaxosSystem extends SystemUnderTest {
  readonly code: Code;
  readonly cites: string | null;
  readonly shows: readonly string[];
  readonly twinOf: string | null;
  readonly module: string | null;
}
interface Variant {
  readonly name: string;
  readonly description: string;
  readonly expected: 'linearizable' | 'violation';
  readonly rules?: Partial<Rules>;
  readonly sessionRules?: Partial<SessionRules>;
  readonly cites?: string;
  readonly shows?: readonly string[];
  readonly replicas?: number;
  readonly twinOf?: string;
  readonly module?: string;
}
declare function kvpaxos(variant: Variant): KvpaxosSystem;
declare const SOUND_STORE: KvpaxosSystem;
declare const SYSTEMS: readonly KvpaxosSystem[];
declare function systemNamed(name: string): KvpaxosSystem | undefined;
declare function simulate(
  scenario: Scenario,
  code: Code,
  options?: RunOptions & {
    readonly hash?: true;
  },
): DeterministicOutcome;
declare function simulate(scenario: Scenario, code: Code, options?: RunOptions): RunOutcome;
declare function parseScenario(text: string, fileName: string): Scenario;
declare function formatScenario(scenario: Scenario): string;
interface Reading {
  readonly replicas: number;
  readonly faults: readonly FaultKind[];
  readonly strategy: Strategy;
}
declare function interpret(drawn: Draft, reading: Reading): Scenario;
interface Kept {
  readonly guarantee: Guarantee;
  readonly verdict: 'holds' | 'violation' | 'unknown';
  readonly explanation: string;
  readonly core: readonly number[];
}
type SessionOf = (process: number) => string | number;
type KvHistory = RunOutcome['history'];
declare function sessionsIn({ clients }: Pick<Scenario, 'clients'>): SessionOf;
declare function guaranteesKept(
  history: KvHistory,
  guarantees: readonly Guarantee[],
  sessionOf: SessionOf,
  statesMax?: number,
  known?: readonly Kept[],
): Kept[];
type Verdict = 'linearizable' | 'holds' | 'violation' | 'unknown';
interface Judgement {
  readonly verdict: Verdict;
  readonly anomaly: string | null;
  readonly signature: string | null;
  readonly explanation: string;
  readonly core: readonly number[];
  readonly witness: readonly number[] | null;
  readonly guarantees?: readonly Kept[];
  readonly gaveUp?: GaveUp;
}
interface GaveUp {
  readonly statesMax: number;
  readonly keys?: {
    readonly all: number;
    readonly open: number;
  };
}
declare function judge(
  outcome: Pick<RunOutcome, 'history' | 'failures'>,
  guarantees?: readonly Guarantee[],
  sessionOf?: SessionOf,
  statesMax?: number | null,
): Judgement;
interface Rate {
  readonly runs: number;
  readonly reproduced: number;
  readonly low: number;
  readonly high: number;
}
declare function rateOf(reproduced: number, runs: number): Rate;
declare function describeRate({ runs, reproduced, low, high }: Rate): string;
interface RunRecord {
  readonly format: 'linlab/run@1';
  readonly system: string;
  readonly host: HostName;
  readonly protocolVersion: number;
  readonly commit?: string;
  readonly scenario: Scenario;
  readonly judgement: Judgement;
  readonly history: RunOutcome['history'];
  readonly failures: readonly RunFailure[];
  readonly traceHash: string | null;
  readonly steps: number;
  readonly virtualMs: number;
  readonly trace: readonly TraceEntry[] | null;
}
interface RanOn {
  readonly system: string;
  readonly host: HostName;
  readonly protocolVersion: number;
}
declare function runRecord(
  on: RanOn,
  scenario: Scenario,
  outcome: RunOutcome,
  judgement: Judgement,
): RunRecord;
declare function tellStory(record: RunRecord, linesMax?: number): string[];
type Execute = (scenario: Scenario, options?: RunOptions) => Promise<RunOutcome>;
interface Pinned {
  readonly signature: string;
  readonly guarantees: readonly Guarantee[];
}
interface FlakyRequest extends Pinned {
  readonly scenario: Scenario;
  readonly execute: Execute;
  readonly times: number;
  readonly runsMax: number;
  readonly msMax: number;
  readonly elapsedMs: () => number;
  readonly signal: AbortSignal;
}
interface FlakyShrunk {
  readonly scenario: Scenario;
  readonly rate: Rate;
  readonly rateBefore: Rate;
  readonly runs: number;
  readonly finished: boolean;
}
declare function shrinkFlaky(request: FlakyRequest): Promise<FlakyShrunk | null>;
declare const SHRINK_RUNS_MAX = 3000;
interface ShrinkRequest {
  readonly scenario: Scenario;
  readonly signature: string;
  readonly guarantees?: readonly Guarantee[];
  readonly execute: Execute;
  readonly drawn?: Drawn;
  readonly faults?: readonly FaultKind[];
  readonly known?: readonly Scenario[];
  readonly runsMax?: number;
}
interface Shrunk {
  readonly scenario: Scenario;
  readonly runs: number;
  readonly slipped: ReadonlyMap<string, Scenario>;
  readonly finished: boolean;
}
declare function shrink(request: ShrinkRequest): Promise<Shrunk>;
type Counts = Readonly<Record<string, number>>;
interface Coverage {
  readonly ok: number;
  readonly fail: number;
  readonly info: number;
  readonly faultyWrites: number;
  readonly leaderChanges: number | null;
  readonly marks: Readonly<Record<string, number>>;
}
type StateSeen = readonly [first: number, cases: number];
type StatesSeen = Readonly<Record<string, StateSeen>>;
interface Discovery {
  readonly seen: number;
  readonly once: number;
  readonly twice: number;
  readonly lastNew: number | null;
  readonly chance: number | null;
  readonly likely: number;
}
interface Mix {
  readonly strategies: Counts;
  readonly planned: Counts;
  readonly begun: Counts;
  readonly operations: Counts;
  readonly replicas: Counts;
  readonly clients: Counts;
  readonly operationsPerCase: Counts;
  readonly faultsPerCase: Counts;
  readonly features: Counts;
}
type Tellers = Readonly<Record<string, string>>;
type FirstSeen = Readonly<Record<string, number>>;
type Histogram = Counts;
interface Quantiles {
  readonly p50: number | null;
  readonly p90: number | null;
  readonly p99: number | null;
  readonly max: number | null;
}
interface Served {
  readonly ok: number;
  readonly fail: number;
  readonly info: number;
  readonly latency: Histogram;
}
type ServedBy = Readonly<Record<string, Served>>;
type RatesBy = Readonly<Record<string, Histogram>>;
interface Service {
  readonly operations: ServedBy;
  readonly during: ServedBy;
  readonly activeMs: Counts;
  readonly rates: RatesBy;
  readonly byTime: ServedBy;
  readonly activeByTime: Counts;
}
interface BrokenCase {
  readonly case: number;
  readonly code: string;
  readonly message: string;
  readonly detail: unknown;
  readonly scenario: Scenario;
}
interface Judged {
  readonly outcome: RunOutcome;
  readonly judgement: Judgement;
}
interface FailingCase {
  readonly case: number;
  readonly signature: string;
  readonly judged: Judged | null;
}
interface UndecidedCase {
  readonly case: number;
  readonly judgement: Judgement;
  readonly judged: Judged | null;
}
type KeptCounts = Readonly<Record<'holds' | 'violation' | 'unknown', number>>;
interface Sum {
  readonly cases: number;
  readonly operations: number;
  readonly virtualMs: number;
  readonly verdicts: Readonly<Record<Verdict, number>>;
  readonly kept: Readonly<Partial<Record<Guarantee, KeptCounts>>>;
  readonly coverage: Coverage;
  readonly broken: readonly BrokenCase[];
  readonly signatures: Counts;
  readonly firstSeen: FirstSeen;
  readonly states: StatesSeen;
  readonly mix: Mix;
  readonly service: Service;
  readonly tellers: Tellers;
}
interface BatchResult {
  readonly sum: Sum;
  readonly failing: readonly FailingCase[];
  readonly undecided: readonly UndecidedCase[];
}
interface Backend {
  readonly width: number;
  readonly ahead: number;
  readonly batchSize: number;
  readonly run: (
    cases: readonly number[],
    plans: readonly Plan[] | null,
  ) => Promise<BatchResult | null>;
  readonly withdraw: () => void;
  readonly stop: () => Promise<void>;
}
interface Finding {
  readonly signature: string;
  readonly anomaly: string;
  readonly firstCase: number;
  readonly original: Scenario;
  readonly scenario: Scenario;
  readonly shrinkRuns: number;
  readonly shrinkMs: number;
  readonly shrunkToTheEnd: boolean;
  readonly confirmed: {
    readonly zeromq: boolean | null;
  };
  readonly rate: Rate | null;
  readonly parting: string | null;
  readonly record: RunRecord;
}
interface OtherFailure {
  readonly signature: string;
  readonly case: number;
  readonly scenario: Scenario;
}
interface Interesting {
  readonly case: number;
  readonly strategy: Strategy;
  readonly draft: Draft;
  readonly shown: readonly string[];
  readonly varied: number;
  readonly weight: number;
}
interface Paid {
  readonly cases: number;
  readonly news: number;
}
type PaidBy = Readonly<Partial<Record<Arm, Paid>>>;
interface Knowledge {
  readonly corpus: readonly Interesting[];
  readonly lately: readonly PaidBy[];
  readonly found: readonly Interesting[];
  readonly paid: PaidBy;
  readonly varied: Readonly<Record<string, number>>;
}
interface UnknownCase {
  readonly case: number;
  readonly scenario: Scenario;
  readonly record: RunRecord;
}
interface CampaignState {
  readonly sum: Sum;
  readonly runningMs: number;
  readonly findings: readonly Finding[];
  readonly others: readonly OtherFailure[];
  readonly unknowns: readonly UnknownCase[];
  readonly knowledge: Knowledge | null;
}
interface Shard {
  readonly index: number;
  readonly of: number;
}
interface Progress {
  readonly phase: 'starting' | 'running' | 'shrinking' | 'confirming' | 'repeating' | 'stopping';
  readonly cases: number;
  readonly casesMax: number | null;
  readonly seconds: number;
  readonly secondsMax: number | null;
  readonly casesPerSecond: number;
  readonly virtualSeconds: number;
  readonly verdicts: Readonly<Record<Verdict, number>>;
  readonly findings: number;
  readonly marks: number;
  readonly states: number;
  readonly chanceOfNew: number | null;
  readonly strategies: Readonly<Record<string, StrategyProgress>>;
}
interface StrategyProgress {
  readonly share: number;
  readonly paid: number;
}
interface CampaignRequest {
  readonly system: SystemUnderTest;
  readonly host: HostName;
  readonly seed: number;
  readonly casesMax: number | null;
  readonly secondsMax: number | null;
  readonly plateauCases: number | null;
  readonly plateauChance: number | null;
  readonly findingsMax: number | null;
  readonly replicas: number;
  readonly limits: SearchLimits;
  readonly shard: Shard;
  readonly guarantees: readonly Guarantee[];
  readonly statesMax: number | null;
  readonly backend: Backend | null;
  readonly before: CampaignState | null;
  readonly signal: AbortSignal;
  readonly onProgress: (progress: Progress) => void;
  readonly onFinding: (finding: Finding) => void;
  readonly onUnknown: (unknown: UnknownCase) => void;
  readonly onState: (state: CampaignState) => void;
}
type End =
  | {
      readonly kind: 'cases' | 'time' | 'findings' | 'interrupt';
    }
  | {
      readonly kind: 'plateau';
      readonly lastNews: number | null;
      readonly chance?: number;
    };
interface CampaignResult extends Sum {
  readonly system: string;
  readonly host: HostName;
  readonly seed: number;
  readonly shard: Shard;
  readonly guarantees: readonly Guarantee[];
  readonly casesPerSecond: number;
  readonly findings: readonly Finding[];
  readonly others: readonly OtherFailure[];
  readonly unknowns: readonly UnknownCase[];
  readonly interrupted: boolean;
  readonly ended: End | null;
}
declare function runCampaign(request: CampaignRequest): Promise<CampaignResult>;
declare const SPECS: readonly ['kv', 'register', 'cas-register'];
type SpecName = (typeof SPECS)[number];
interface HistoryFile<I = KvOperation, O = KvResult> {
  readonly format: 'linlab/history@1';
  readonly events: History<I, O>;
}
declare const SCHEMAS: {
  kv: z.ZodObject<
    {
      format: z.ZodLiteral<'linlab/history@1'>;
      events: z.ZodArray<
        z.ZodObject<
          {
            process: z.ZodNumber;
            type: z.ZodEnum<{
              ok: 'ok';
              fail: 'fail';
              info: 'info';
              invoke: 'invoke';
            }>;
            time: z.ZodNumber;
            input: z.ZodExactOptional<
              z.ZodDiscriminatedUnion<
                [
                  z.ZodObject<
                    {
                      kind: z.ZodLiteral<'get'>;
                      key: z.ZodString;
                    },
                    z.core.$strict
                  >,
                  z.ZodObject<
                    {
                      kind: z.ZodLiteral<'put'>;
                      key: z.ZodString;
                      value: z.ZodString;
                    },
                    z.core.$strict
                  >,
                  z.ZodObject<
                    {
                      kind: z.ZodLiteral<'append'>;
                      key: z.ZodString;
                      value: z.ZodString;
                    },
                    z.core.$strict
                  >,
                  z.ZodObject<
                    {
                      kind: z.ZodLiteral<'delete'>;
                      key: z.ZodString;
                    },
                    z.core.$strict
                  >,
                  z.ZodObject<
                    {
                      kind: z.ZodLiteral<'cas'>;
                      key: z.ZodString;
                      from: z.ZodNullable<z.ZodString>;
                      to: z.ZodString;
                    },
                    z.core.$strict
                  >,
                ],
                'kind'
              >
            >;
            output: z.ZodExactOptional<z.ZodUnion<readonly [z.ZodString, z.ZodBoolean, z.ZodNull]>>;
            note: z.ZodExactOptional<z.ZodString>;
          },
          z.core.$strict
        >
      >;
    },
    z.core.$strict
  >;
  register: z.ZodObject<
    {
      format: z.ZodLiteral<'linlab/history@1'>;
      events: z.ZodArray<
        z.ZodObject<
          {
            process: z.ZodNumber;
            type: z.ZodEnum<{
              ok: 'ok';
              fail: 'fail';
              info: 'info';
              invoke: 'invoke';
            }>;
            time: z.ZodNumber;
            input: z.ZodExactOptional<
              z.ZodDiscriminatedUnion<
                [
                  z.ZodObject<
                    {
                      kind: z.ZodLiteral<'read'>;
                    },
                    z.core.$strict
                  >,
                  z.ZodObject<
                    {
                      kind: z.ZodLiteral<'write'>;
                      value: z.ZodUnion<
                        readonly [z.ZodString, z.ZodNumber, z.ZodBoolean, z.ZodNull]
                      >;
                    },
                    z.core.$strict
                  >,
                ],
                'kind'
              >
            >;
            output: z.ZodExactOptional<
              z.ZodUnion<readonly [z.ZodString, z.ZodNumber, z.ZodBoolean, z.ZodNull]>
            >;
            note: z.ZodExactOptional<z.ZodString>;
          },
          z.core.$strict
        >
      >;
    },
    z.core.$strict
  >;
  'cas-register': z.ZodObject<
    {
      format: z.ZodLiteral<'linlab/history@1'>;
      events: z.ZodArray<
        z.ZodObject<
          {
            process: z.ZodNumber;
            type: z.ZodEnum<{
              ok: 'ok';
              fail: 'fail';
              info: 'info';
              invoke: 'invoke';
            }>;
            time: z.ZodNumber;
            input: z.ZodExactOptional<
              z.ZodDiscriminatedUnion<
                [
                  z.ZodObject<
                    {
                      kind: z.ZodLiteral<'read'>;
                    },
                    z.core.$strict
                  >,
                  z.ZodObject<
                    {
                      kind: z.ZodLiteral<'write'>;
                      value: z.ZodUnion<
                        readonly [z.ZodString, z.ZodNumber, z.ZodBoolean, z.ZodNull]
                      >;
                    },
                    z.core.$strict
                  >,
                  z.ZodObject<
                    {
                      kind: z.ZodLiteral<'cas'>;
                      from: z.ZodUnion<
                        readonly [z.ZodString, z.ZodNumber, z.ZodBoolean, z.ZodNull]
                      >;
                      to: z.ZodUnion<readonly [z.ZodString, z.ZodNumber, z.ZodBoolean, z.ZodNull]>;
                    },
                    z.core.$strict
                  >,
                ],
                'kind'
              >
            >;
            output: z.ZodExactOptional<
              z.ZodUnion<readonly [z.ZodString, z.ZodNumber, z.ZodBoolean, z.ZodNull]>
            >;
            note: z.ZodExactOptional<z.ZodString>;
          },
          z.core.$strict
        >
      >;
    },
    z.core.$strict
  >;
};
type EventsOf<Spec extends SpecName> = Readonly<z.output<(typeof SCHEMAS)[Spec]>['events']>;
declare function parseHistory<Spec extends SpecName>(
  text: string,
  fileName: string,
  spec: Spec,
): EventsOf<Spec>;
declare function formatHistory(events: History<unknown, unknown>): string;
declare function parseRun(text: string, fileName: string): RunRecord;
declare function formatRun(record: RunRecord): string;
declare const statusSchema: z.ZodObject<
  {
    scenario: z.ZodString;
    system: z.ZodString;
    host: z.ZodEnum<{
      live: 'live';
      sim: 'sim';
      zeromq: 'zeromq';
    }>;
    outcome: z.ZodEnum<{
      unknown: 'unknown';
      other: 'other';
      reproduces: 'reproduces';
      passes: 'passes';
    }>;
    signature: z.ZodNullable<z.ZodString>;
    commit: z.ZodNullable<z.ZodString>;
    changed: z.ZodBoolean;
    at: z.ZodISODateTime;
  },
  z.core.$strict
>;
type StatusLine = z.output<typeof statusSchema>;
declare function parseStatus(text: string, fileName: string): StatusLine[];
declare const findingSchema: z.ZodObject<
  {
    signature: z.ZodString;
    anomaly: z.ZodString;
    firstCase: z.ZodNumber;
    cases: z.ZodOptional<z.ZodNumber>;
    scenario: z.ZodString;
    shrunk: z.ZodObject<
      {
        operations: z.ZodNumber;
        faults: z.ZodNumber;
        overrides: z.ZodNumber;
        replicas: z.ZodNumber;
        clients: z.ZodNumber;
      },
      z.core.$strict
    >;
    shrinkRuns: z.ZodNumber;
    shrinkMs: z.ZodNumber;
    shrunkToTheEnd: z.ZodOptional<z.ZodBoolean>;
    confirmed: z.ZodObject<
      {
        zeromq: z.ZodNullable<z.ZodBoolean>;
      },
      z.core.$strict
    >;
    rate: z.ZodOptional<
      z.ZodObject<
        {
          runs: z.ZodNumber;
          reproduced: z.ZodNumber;
          low: z.ZodNumber;
          high: z.ZodNumber;
        },
        z.core.$strict
      >
    >;
    parting: z.ZodOptional<z.ZodString>;
  },
  z.core.$strict
>;
declare const campaignSchema: z.ZodObject<
  {
    format: z.ZodLiteral<'linlab/campaign@1'>;
    system: z.ZodString;
    host: z.ZodEnum<{
      live: 'live';
      sim: 'sim';
      zeromq: 'zeromq';
    }>;
    seed: z.ZodNumber;
    commits: z.ZodOptional<z.ZodArray<z.ZodString>>;
    cases: z.ZodNumber;
    casesPerSecond: z.ZodNumber;
    operations: z.ZodNumber;
    virtualSeconds: z.ZodNumber;
    verdicts: z.ZodObject<
      {
        linearizable: z.ZodNumber;
        holds: z.ZodOptional<z.ZodNumber>;
        violation: z.ZodNumber;
        unknown: z.ZodNumber;
      },
      z.core.$strict
    >;
    guarantees: z.ZodOptional<
      z.ZodArray<
        z.ZodObject<
          {
            holds: z.ZodNumber;
            violation: z.ZodNumber;
            unknown: z.ZodNumber;
            guarantee: z.ZodEnum<{
              linearizable: 'linearizable';
              sequential: 'sequential';
              session: 'session';
              'writes-follow-reads': 'writes-follow-reads';
              'monotonic-writes': 'monotonic-writes';
              'monotonic-reads': 'monotonic-reads';
              'read-your-writes': 'read-your-writes';
            }>;
          },
          z.core.$strict
        >
      >
    >;
    coverage: z.ZodOptional<
      z.ZodObject<
        {
          ok: z.ZodNumber;
          fail: z.ZodNumber;
          info: z.ZodNumber;
          faultyWrites: z.ZodNumber;
          leaderChanges: z.ZodNullable<z.ZodNumber>;
          marks: z.ZodRecord<z.ZodString, z.ZodNumber>;
        },
        z.core.$strict
      >
    >;
    mix: z.ZodOptional<
      z.ZodObject<
        {
          strategies: z.ZodRecord<z.ZodString, z.ZodNumber>;
          planned: z.ZodRecord<z.ZodString, z.ZodNumber>;
          begun: z.ZodRecord<z.ZodString, z.ZodNumber>;
          operations: z.ZodRecord<z.ZodString, z.ZodNumber>;
          replicas: z.ZodRecord<z.ZodString, z.ZodNumber>;
          clients: z.ZodRecord<z.ZodString, z.ZodNumber>;
          operationsPerCase: z.ZodRecord<z.ZodString, z.ZodNumber>;
          faultsPerCase: z.ZodRecord<z.ZodString, z.ZodNumber>;
          features: z.ZodRecord<z.ZodString, z.ZodNumber>;
        },
        z.core.$strict
      >
    >;
    service: z.ZodOptional<
      z.ZodObject<
        {
          operations: z.ZodRecord<
            z.ZodString,
            z.ZodObject<
              {
                ok: z.ZodNumber;
                fail: z.ZodNumber;
                info: z.ZodNumber;
                latencyMs: z.ZodObject<
                  {
                    p50: z.ZodNullable<z.ZodNumber>;
                    p90: z.ZodNullable<z.ZodNumber>;
                    p99: z.ZodNullable<z.ZodNumber>;
                    max: z.ZodNullable<z.ZodNumber>;
                  },
                  z.core.$strict
                >;
              },
              z.core.$strict
            >
          >;
          during: z.ZodRecord<
            z.ZodString,
            z.ZodObject<
              {
                seconds: z.ZodNumber;
                okPerSecond: z.ZodNullable<z.ZodNumber>;
                okPerSecondByCase: z.ZodOptional<
                  z.ZodObject<
                    {
                      cases: z.ZodNumber;
                      p10: z.ZodNullable<z.ZodNumber>;
                      p50: z.ZodNullable<z.ZodNumber>;
                      p90: z.ZodNullable<z.ZodNumber>;
                    },
                    z.core.$strict
                  >
                >;
                ok: z.ZodNumber;
                fail: z.ZodNumber;
                info: z.ZodNumber;
                latencyMs: z.ZodObject<
                  {
                    p50: z.ZodNullable<z.ZodNumber>;
                    p90: z.ZodNullable<z.ZodNumber>;
                    p99: z.ZodNullable<z.ZodNumber>;
                    max: z.ZodNullable<z.ZodNumber>;
                  },
                  z.core.$strict
                >;
              },
              z.core.$strict
            >
          >;
        },
        z.core.$strict
      >
    >;
    discovery: z.ZodOptional<
      z.ZodObject<
        {
          marks: z.ZodObject<
            {
              seen: z.ZodNumber;
              once: z.ZodNumber;
              twice: z.ZodNumber;
              lastNew: z.ZodNullable<z.ZodNumber>;
              chance: z.ZodNullable<z.ZodNumber>;
              likely: z.ZodNumber;
            },
            z.core.$strict
          >;
          states: z.ZodNullable<
            z.ZodObject<
              {
                seen: z.ZodNumber;
                once: z.ZodNumber;
                twice: z.ZodNumber;
                lastNew: z.ZodNullable<z.ZodNumber>;
                chance: z.ZodNullable<z.ZodNumber>;
                likely: z.ZodNumber;
              },
              z.core.$strict
            >
          >;
          paid: z.ZodDefault<z.ZodRecord<z.ZodString, z.ZodNumber>>;
        },
        z.core.$strict
      >
    >;
    vacuous: z.ZodOptional<z.ZodArray<z.ZodString>>;
    shard: z.ZodOptional<
      z.ZodObject<
        {
          index: z.ZodInt;
          of: z.ZodInt;
        },
        z.core.$strict
      >
    >;
    ended: z.ZodOptional<
      z.ZodDiscriminatedUnion<
        [
          z.ZodObject<
            {
              kind: z.ZodEnum<{
                findings: 'findings';
                time: 'time';
                cases: 'cases';
                interrupt: 'interrupt';
              }>;
            },
            z.core.$strict
          >,
          z.ZodObject<
            {
              kind: z.ZodLiteral<'plateau'>;
              lastNews: z.ZodNullable<z.ZodNumber>;
              chance: z.ZodExactOptional<z.ZodNumber>;
            },
            z.core.$strict
          >,
        ],
        'kind'
      >
    >;
    corpus: z.ZodOptional<
      z.ZodArray<
        z.ZodObject<
          {
            scenario: z.ZodString;
            verdict: z.ZodEnum<{
              linearizable: 'linearizable';
              holds: 'holds';
              violation: 'violation';
              unknown: 'unknown';
            }>;
            signature: z.ZodNullable<z.ZodString>;
            broken: z.ZodOptional<
              z.ZodObject<
                {
                  code: z.ZodString;
                  message: z.ZodString;
                },
                z.core.$strict
              >
            >;
            status: z.ZodOptional<
              z.ZodObject<
                {
                  system: z.ZodString;
                  firstSeen: z.ZodNullable<
                    z.ZodObject<
                      {
                        commit: z.ZodNullable<z.ZodString>;
                        changed: z.ZodBoolean;
                        at: z.ZodString;
                      },
                      z.core.$strict
                    >
                  >;
                  lastReproduced: z.ZodNullable<
                    z.ZodObject<
                      {
                        commit: z.ZodNullable<z.ZodString>;
                        changed: z.ZodBoolean;
                        at: z.ZodString;
                      },
                      z.core.$strict
                    >
                  >;
                  passesSince: z.ZodNumber;
                  last: z.ZodObject<
                    {
                      commit: z.ZodNullable<z.ZodString>;
                      changed: z.ZodBoolean;
                      at: z.ZodString;
                      outcome: z.ZodEnum<{
                        unknown: 'unknown';
                        other: 'other';
                        reproduces: 'reproduces';
                        passes: 'passes';
                      }>;
                    },
                    z.core.$strict
                  >;
                },
                z.core.$strict
              >
            >;
          },
          z.core.$strict
        >
      >
    >;
    findings: z.ZodArray<
      z.ZodObject<
        {
          signature: z.ZodString;
          anomaly: z.ZodString;
          firstCase: z.ZodNumber;
          cases: z.ZodOptional<z.ZodNumber>;
          scenario: z.ZodString;
          shrunk: z.ZodObject<
            {
              operations: z.ZodNumber;
              faults: z.ZodNumber;
              overrides: z.ZodNumber;
              replicas: z.ZodNumber;
              clients: z.ZodNumber;
            },
            z.core.$strict
          >;
          shrinkRuns: z.ZodNumber;
          shrinkMs: z.ZodNumber;
          shrunkToTheEnd: z.ZodOptional<z.ZodBoolean>;
          confirmed: z.ZodObject<
            {
              zeromq: z.ZodNullable<z.ZodBoolean>;
            },
            z.core.$strict
          >;
          rate: z.ZodOptional<
            z.ZodObject<
              {
                runs: z.ZodNumber;
                reproduced: z.ZodNumber;
                low: z.ZodNumber;
                high: z.ZodNumber;
              },
              z.core.$strict
            >
          >;
          parting: z.ZodOptional<z.ZodString>;
        },
        z.core.$strict
      >
    >;
    others: z.ZodOptional<
      z.ZodArray<
        z.ZodObject<
          {
            signature: z.ZodString;
            case: z.ZodNumber;
            scenario: z.ZodString;
          },
          z.core.$strict
        >
      >
    >;
    broken: z.ZodOptional<
      z.ZodArray<
        z.ZodObject<
          {
            code: z.ZodString;
            firstCase: z.ZodNumber;
            cases: z.ZodNumber;
            message: z.ZodString;
            scenario: z.ZodString;
          },
          z.core.$strict
        >
      >
    >;
    unknowns: z.ZodOptional<
      z.ZodArray<
        z.ZodObject<
          {
            case: z.ZodNumber;
            why: z.ZodString;
            scenario: z.ZodString;
            statesMax: z.ZodNumber;
          },
          z.core.$strict
        >
      >
    >;
    out: z.ZodString;
  },
  z.core.$strict
>;
declare const replaySchema: z.ZodObject<
  {
    format: z.ZodLiteral<'linlab/replay@1'>;
    verdict: z.ZodEnum<{
      linearizable: 'linearizable';
      holds: 'holds';
      violation: 'violation';
      unknown: 'unknown';
    }>;
    anomaly: z.ZodNullable<z.ZodString>;
    traceHash: z.ZodNullable<z.ZodString>;
    host: z.ZodEnum<{
      live: 'live';
      sim: 'sim';
      zeromq: 'zeromq';
    }>;
    matchesExpected: z.ZodNullable<z.ZodBoolean>;
    guarantees: z.ZodOptional<
      z.ZodArray<
        z.ZodObject<
          {
            guarantee: z.ZodEnum<{
              linearizable: 'linearizable';
              sequential: 'sequential';
              session: 'session';
              'writes-follow-reads': 'writes-follow-reads';
              'monotonic-writes': 'monotonic-writes';
              'monotonic-reads': 'monotonic-reads';
              'read-your-writes': 'read-your-writes';
            }>;
            verdict: z.ZodEnum<{
              holds: 'holds';
              violation: 'violation';
              unknown: 'unknown';
            }>;
          },
          z.core.$strict
        >
      >
    >;
    hashCompared: z.ZodOptional<z.ZodLiteral<false>>;
    rate: z.ZodOptional<
      z.ZodObject<
        {
          runs: z.ZodNumber;
          reproduced: z.ZodNumber;
          low: z.ZodNumber;
          high: z.ZodNumber;
        },
        z.core.$strict
      >
    >;
  },
  z.core.$strict
>;
declare const corpusFolderSchema: z.ZodObject<
  {
    format: z.ZodLiteral<'linlab/corpus@1'>;
    folder: z.ZodString;
    scenarios: z.ZodArray<
      z.ZodObject<
        {
          scenario: z.ZodString;
          status: z.ZodArray<
            z.ZodObject<
              {
                system: z.ZodString;
                firstSeen: z.ZodNullable<
                  z.ZodObject<
                    {
                      commit: z.ZodNullable<z.ZodString>;
                      changed: z.ZodBoolean;
                      at: z.ZodString;
                    },
                    z.core.$strict
                  >
                >;
                lastReproduced: z.ZodNullable<
                  z.ZodObject<
                    {
                      commit: z.ZodNullable<z.ZodString>;
                      changed: z.ZodBoolean;
                      at: z.ZodString;
                    },
                    z.core.$strict
                  >
                >;
                passesSince: z.ZodNumber;
                last: z.ZodObject<
                  {
                    commit: z.ZodNullable<z.ZodString>;
                    changed: z.ZodBoolean;
                    at: z.ZodString;
                    outcome: z.ZodEnum<{
                      unknown: 'unknown';
                      other: 'other';
                      reproduces: 'reproduces';
                      passes: 'passes';
                    }>;
                  },
                  z.core.$strict
                >;
              },
              z.core.$strict
            >
          >;
        },
        z.core.$strict
      >
    >;
  },
  z.core.$strict
>;
declare const bisectSchema: z.ZodObject<
  {
    format: z.ZodLiteral<'linlab/bisect@1'>;
    scenario: z.ZodString;
    system: z.ZodString;
    signature: z.ZodString;
    good: z.ZodString;
    bad: z.ZodString;
    first: z.ZodNullable<
      z.ZodObject<
        {
          commit: z.ZodString;
          subject: z.ZodString;
          author: z.ZodString;
          date: z.ZodString;
        },
        z.core.$strict
      >
    >;
    candidates: z.ZodArray<
      z.ZodObject<
        {
          commit: z.ZodString;
          subject: z.ZodString;
          author: z.ZodString;
          date: z.ZodString;
        },
        z.core.$strict
      >
    >;
    tried: z.ZodArray<
      z.ZodObject<
        {
          commit: z.ZodString;
          outcome: z.ZodEnum<{
            passes: 'passes';
            fails: 'fails';
            skipped: 'skipped';
          }>;
          reason: z.ZodNullable<z.ZodString>;
        },
        z.core.$strict
      >
    >;
  },
  z.core.$strict
>;
declare const shrinkSchema: z.ZodObject<
  {
    format: z.ZodLiteral<'linlab/shrink@1'>;
    signature: z.ZodString;
    anomaly: z.ZodString;
    scenario: z.ZodString;
    shrunk: z.ZodObject<
      {
        operations: z.ZodNumber;
        faults: z.ZodNumber;
        overrides: z.ZodNumber;
        replicas: z.ZodNumber;
        clients: z.ZodNumber;
      },
      z.core.$strict
    >;
    shrinkRuns: z.ZodNumber;
    shrinkMs: z.ZodNumber;
    confirmed: z.ZodObject<
      {
        zeromq: z.ZodNullable<z.ZodBoolean>;
      },
      z.core.$strict
    >;
    rate: z.ZodOptional<
      z.ZodObject<
        {
          runs: z.ZodNumber;
          reproduced: z.ZodNumber;
          low: z.ZodNumber;
          high: z.ZodNumber;
        },
        z.core.$strict
      >
    >;
    rateBefore: z.ZodOptional<
      z.ZodObject<
        {
          runs: z.ZodNumber;
          reproduced: z.ZodNumber;
          low: z.ZodNumber;
          high: z.ZodNumber;
        },
        z.core.$strict
      >
    >;
    parting: z.ZodOptional<z.ZodString>;
    shrunkToTheEnd: z.ZodOptional<z.ZodBoolean>;
    others: z.ZodArray<
      z.ZodObject<
        {
          signature: z.ZodString;
          scenario: z.ZodString;
        },
        z.core.$strict
      >
    >;
  },
  z.core.$strict
>;
declare const errorSchema: z.ZodObject<
  {
    format: z.ZodLiteral<'linlab/error@1'>;
    code: z.ZodString;
    message: z.ZodString;
    where: z.ZodNullable<z.ZodString>;
  },
  z.core.$strict
>;
type CampaignOutput = z.output<typeof campaignSchema>;
type FindingOutput = z.output<typeof findingSchema>;
type CorpusFolderOutput = z.output<typeof corpusFolderSchema>;
type ShrinkOutput = z.output<typeof shrinkSchema>;
type ReplayOutput = z.output<typeof replaySchema>;
type BisectOutput = z.output<typeof bisectSchema>;
type ErrorOutput = z.output<typeof errorSchema>;
declare function parseCampaign(text: string, fileName: string): CampaignOutput;
declare function parseReplay(text: string, fileName: string): ReplayOutput;
declare function parseCorpusFolder(text: string, fileName: string): CorpusFolderOutput;
declare function parseShrink(text: string, fileName: string): ShrinkOutput;
declare function parseBisect(text: string, fileName: string): BisectOutput;
declare function parseErrorOutput(text: string, fileName: string): ErrorOutput;
interface ServedSummary extends Pick<Served, 'ok' | 'fail' | 'info'> {
  readonly latencyMs: Quantiles;
}
interface DuringSummary extends ServedSummary {
  readonly seconds: number;
  readonly okPerSecond: number | null;
  readonly okPerSecondByCase?: CaseRates | undefined;
}
interface CaseRates {
  readonly cases: number;
  readonly p10: number | null;
  readonly p50: number | null;
  readonly p90: number | null;
}
interface CampaignCounts {
  readonly mix: Mix;
  readonly service: {
    readonly operations: Readonly<Record<string, ServedSummary>>;
    readonly during: Readonly<Record<string, DuringSummary>>;
  };
  readonly discovery: {
    readonly marks: Discovery;
    readonly states: Discovery | null;
    readonly paid: Counts;
  };
}
interface Place {
  readonly commit: string | null;
  readonly changed: boolean;
  readonly at: string;
}
interface StatusSummary {
  readonly firstSeen: Place | null;
  readonly lastReproduced: Place | null;
  readonly passesSince: number;
}
interface CorpusSummary {
  readonly scenario: string;
  readonly verdict: Verdict;
  readonly signature: string | null;
  readonly broken?:
    | {
        readonly code: string;
        readonly message: string;
      }
    | undefined;
  readonly status?: StatusSummary | undefined;
}
interface RequestState {
  readonly request: number;
  readonly operation: KvOperation | null;
  readonly sequence: number | null;
  readonly sentTo: number | null;
  readonly waits: boolean;
}
interface SessionState {
  readonly target: number;
  readonly session: number | null;
  readonly lastSequence: number;
  readonly acknowledged: number;
  readonly requests: readonly RequestState[];
  readonly isOver: boolean;
}
interface DurableState {
  readonly life: number | null;
  readonly promised: Ballot;
  readonly accepted: readonly Report[];
  readonly forgottenBelow: number;
  readonly snapshot: number | null;
}
interface ProposalState {
  readonly slot: number;
  readonly command: Command;
  readonly acceptedBy: readonly number[];
}
type RoleState =
  | {
      readonly kind: 'follower';
    }
  | {
      readonly kind: 'canvasser';
      readonly ballot: Ballot;
      readonly supporters: readonly number[];
    }
  | {
      readonly kind: 'candidate';
      readonly ballot: Ballot;
      readonly promises: readonly number[];
    }
  | {
      readonly kind: 'leader';
      readonly ballot: Ballot;
      readonly configuration: number;
      readonly nextSlot: number;
      readonly openingSlot: number | null;
      readonly barrier: number | null;
      readonly proposals: readonly ProposalState[];
      readonly round: number;
      readonly heard: readonly {
        readonly replica: number;
        readonly round: number;
      }[];
      readonly isLeaseGivenUp: boolean;
      readonly transferUntilMs: number | null;
    };
interface ReadState {
  readonly of: string;
  readonly key: string | null;
  readonly until: {
    readonly kind: 'round' | 'slot';
    readonly number: number;
  } | null;
}
interface ReplicaState extends DurableState {
  readonly role: RoleState;
  readonly leader: number | null;
  readonly highestRound: number;
  readonly lostElections: number;
  readonly heardAtMs: number | null;
  readonly configuration: Configuration | null;
  readonly decided: readonly {
    readonly slot: number;
    readonly command: Command;
  }[];
  readonly firstUndecided: number;
  readonly nextToApply: number;
  readonly store: readonly (readonly [key: string, value: string])[];
  readonly storeSize: number;
  readonly sessions: readonly (readonly [name: number, state: SessionState$1])[];
  readonly sessionCount: number;
  readonly logTimeMs: number;
  readonly reads: readonly ReadState[];
  readonly lease: {
    readonly ballot: Ballot;
    readonly untilMs: number;
  } | null;
  readonly boundUntilMs: number | null;
  readonly written: number;
  readonly durable: number;
  readonly held: readonly {
    readonly upTo: number;
    readonly effect: Effect;
  }[];
  readonly snapshotUnderWay: {
    readonly slot: number;
    readonly sessions: number;
    readonly configuration: number;
  } | null;
  readonly snapshotArriving: {
    readonly slot: number;
    readonly parts: number;
  } | null;
}
interface UnsyncedWrite {
  readonly ticket: number;
  readonly write: Extract<
    Extract<
      TraceEntry,
      {
        readonly kind: 'replica';
      }
    >['effects'][number],
    {
      readonly kind: 'persist' | 'rewrite' | 'save-snapshot';
    }
  >;
}
interface ReplicaSeen {
  readonly replica: number;
  readonly status: 'not started' | 'runs' | 'stands still' | 'down';
  readonly state: ReplicaState | null;
  readonly disk: DurableState;
  readonly isDoubtful: boolean;
  readonly unsynced: readonly UnsyncedWrite[];
  readonly timers: readonly {
    readonly timer: string;
    readonly atMs: number;
  }[];
  readonly clockMs: number;
  readonly clockPerMille: number;
  readonly relies: LeaseSeen | null;
}
interface LeaseSeen {
  readonly untilMs: number;
  readonly otherUntilMs: number;
}
interface SessionSeen {
  readonly client: number;
  readonly session: number;
  readonly state: SessionState | null;
  readonly timers: readonly {
    readonly timer: string;
    readonly request: number;
    readonly atMs: number;
  }[];
}
interface RuleDiffers {
  readonly rule: string;
  readonly answer: unknown;
  readonly other: unknown;
}
interface WatchedStep {
  readonly entry: TraceEntry;
  readonly thrown: string | null;
  readonly seen: readonly ReplicaSeen[];
  readonly clients: readonly SessionSeen[];
  readonly rules: readonly RuleDiffers[];
}
interface Breach {
  readonly step: number;
  readonly atMs: number;
  readonly who: string;
  readonly rule: string;
  readonly question: string;
  readonly about: string | null;
  readonly mine: string;
  readonly sound: string;
  readonly note: string | null;
  readonly without: string | null;
}
interface BrokenRule {
  readonly what: string | null;
  readonly breach: Breach | null;
}
type WatchedRun = Generator<WatchedStep, string, undefined>;
type StatesOf =
  | {
      readonly kind: 'none';
      readonly why: string;
    }
  | {
      readonly kind: 'again';
      readonly watch: () => WatchedRun;
      readonly watchSound: (() => WatchedRun) | null;
      readonly questions: Readonly<Record<string, string>>;
    };
interface RunExtra {
  readonly command: string;
  readonly version: string;
  readonly broken?: BrokenRule | null;
  readonly sound?: RunRecord;
  readonly states?: StatesOf;
}
interface CampaignSummary {
  readonly system: string;
  readonly host: string;
  readonly seed: number;
  readonly commits?: readonly string[] | undefined;
  readonly cases: number;
  readonly casesPerSecond: number;
  readonly operations: number;
  readonly virtualSeconds: number;
  readonly verdicts: {
    readonly linearizable: number;
    readonly holds?: number | undefined;
    readonly violation: number;
    readonly unknown: number;
  };
  readonly guarantees?:
    | readonly (KeptCounts & {
        readonly guarantee: Guarantee;
      })[]
    | undefined;
  readonly coverage?: Coverage | undefined;
  readonly mix?: Mix | undefined;
  readonly service?: CampaignCounts['service'] | undefined;
  readonly discovery?: CampaignCounts['discovery'] | undefined;
  readonly counts?: (Pick<Sum, 'firstSeen' | 'states'> & Partial<Pick<Sum, 'service'>>) | undefined;
  readonly ended?: End | undefined;
  readonly vacuous?: readonly string[] | undefined;
  readonly corpus?: readonly CorpusSummary[] | undefined;
  readonly findings: readonly CampaignFinding[];
  readonly others?: readonly OtherSummary[] | undefined;
  readonly unknowns?: readonly UnknownSummary[] | undefined;
  readonly broken?:
    | readonly {
        readonly cases: number;
      }[]
    | undefined;
}
interface OtherSummary {
  readonly signature: string;
  readonly case: number;
  readonly scenario: string;
}
interface UnknownSummary {
  readonly case: number;
  readonly why: string;
  readonly command: string;
}
interface CampaignFinding {
  readonly signature: string;
  readonly anomaly: string;
  readonly firstCase: number;
  readonly cases?: number | undefined;
  readonly scenario: string;
  readonly shrunk: {
    readonly operations: number;
    readonly faults: number;
    readonly overrides: number;
    readonly replicas: number;
    readonly clients: number;
  };
  readonly shrinkRuns: number;
  readonly shrinkMs: number;
  readonly rate?: Rate | undefined;
  readonly parting?: string | undefined;
  readonly confirmed: Readonly<Record<string, boolean | null>>;
}
interface FindingReport {
  readonly record: RunRecord;
  readonly extra: RunExtra;
}
declare function renderRunReport(record: RunRecord, extra: RunExtra): Promise<string>;
declare function renderCampaignReport(
  campaign: CampaignSummary,
  findings: readonly (FindingReport | null)[],
  extra: Pick<RunExtra, 'command' | 'version'>,
): Promise<string>;
declare function scenarioArbitrary(settings: GeneratorSettings): fc.Arbitrary<Scenario>;
export {
  ARMS,
  DEFAULT_LIMITS,
  DEFAULT_SETTINGS,
  FAULT_KINDS,
  GUARANTEES,
  HostError,
  InputError,
  PROTOCOL_VERSION,
  SHRINK_RUNS_MAX,
  SOUND_CODE,
  SOUND_RULES,
  SOUND_SESSION_RULES,
  SOUND_STORE,
  STRATEGIES,
  SYSTEMS,
  describeRate,
  draftArbitrary,
  drawnOf,
  formatHistory,
  formatRun,
  formatScenario,
  guaranteesKept,
  interpret,
  judge,
  kvpaxos,
  newGenerator,
  parseBisect,
  parseCampaign,
  parseCorpusFolder,
  parseErrorOutput,
  parseHistory,
  parseReplay,
  parseRun,
  parseScenario,
  parseShrink,
  parseStatus,
  rateOf,
  renderCampaignReport,
  renderRunReport,
  runCampaign,
  runRecord,
  scenarioArbitrary,
  scenarioOf,
  sessionsIn,
  shrink,
  shrinkFlaky,
  simulate,
  systemNamed,
  tellStory,
};
export type {
  Arm,
  Backend,
  BatchResult,
  BisectOutput,
  BrokenCase,
  CampaignOutput,
  CampaignRequest,
  CampaignResult,
  CampaignState,
  CampaignSummary,
  Change,
  ClientPlan,
  ClusterPlan,
  Code,
  Configuration,
  Coverage,
  Draft,
  DraftLimits,
  Drawn,
  End,
  ErrorOutput,
  Expectation,
  Fault,
  FaultKind,
  Finding,
  FindingOutput,
  FindingReport,
  FlakyRequest,
  FlakyShrunk,
  Format,
  Generator$1 as Generator,
  GeneratorSettings,
  GrantedLease,
  Guarantee,
  HistoryFile,
  HostName,
  InputProblem,
  Judgement,
  Kept,
  KeptCounts,
  KvOperation,
  KvResult,
  KvpaxosSystem,
  Link,
  Member,
  Membership,
  MessageAddress,
  Noise,
  OperationOutcome,
  Override,
  PartitionShape,
  Plan,
  PlannedOperation,
  Progress,
  Provenance,
  RanOn,
  Rate,
  ReplayOutput,
  Rules,
  RunExtra,
  RunFailure,
  RunOptions,
  RunOutcome,
  RunRecord,
  RunningSystem,
  Scenario,
  SearchLimits,
  SentFrame,
  SessionOf,
  SessionRules,
  Settings,
  Shard,
  ShrinkOutput,
  ShrinkRequest,
  Shrunk,
  SpecName,
  StatusLine,
  Strategy,
  Sum,
  SystemUnderTest,
  Target,
  TraceEntry,
  Variant,
  Verdict,
};
