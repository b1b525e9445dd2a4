import * as fc from 'fast-check';
import fc__default, { Arbitrary as Arbitrary$1 } from 'fast-check';
export { fc };
import { KvInput, KvOutput } from './porcupine-ts.js';
import { Model } from './porcupine-ts.js';
import { History } from './porcupine-ts.js';
import * as z from 'zod';
import {
  Settings,
  KvResult,
  ReplicaId,
  Slot,
  Ballot,
  Accepted,
  Snapshot,
  ClusterSettings,
  ClientId,
  Command,
  Entry,
  AcceptanceReport,
  Configuration,
  SnapshotHeader,
  SessionEntry,
  Change,
  KvOperation,
  ClientReply,
  ClientMessage,
  PeerMessage,
  CoveragePoint,
  Format,
} from './shared/coverage-points.js';
import { ReadMode } from './linlab-client.js';
export { DEFAULT_SETTINGS, Member } from './shared/coverage-points.js';
import { CommitRule } from './shared/commit.js';
import { Arbitrary, Slow } from './porcupine-ts-race.js';
export { resultOf } from './shared/references.js';
import { IsolationLevel, MicroOperation } from './porcupine-ts.js';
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
type ConnectionMode = 'hold' | 'reset';
type Trigger = {
  readonly fromMs?: number;
} & (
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
    }
);
type TriggerKind =
  | {
      readonly event: 'answers' | 'leads';
    }
  | {
      readonly event: 'marks';
      readonly mark: string;
      readonly isPerNode: boolean;
    };
interface FaultTiming$1 {
  readonly after?: Trigger;
  readonly atMs: number;
  readonly forMs: number;
}
interface ReplicaFaultFields$1 extends FaultTiming$1 {
  readonly target: Target;
}
interface LinkFaultFields extends FaultTiming$1 {
  readonly links?: readonly Link[];
  readonly message?: string;
  readonly only?: {
    readonly target: Target;
    readonly direction: 'in' | 'out';
  };
  readonly most?: number;
  readonly perMille: number;
}
interface LateDeliveryFields extends LinkFaultFields {
  readonly maxMs: number;
  readonly until?: Trigger | 'end';
}
declare const SYSTEM_CALLS: readonly [
  'open',
  'write',
  'fsync',
  'truncate',
  'rename',
  'unlink',
  'mkdir',
  'link',
  'send',
];
type SystemCall = (typeof SYSTEM_CALLS)[number];
interface CrashPoint {
  readonly call?: SystemCall;
  readonly stack?: readonly string[];
  readonly nth?: number;
  readonly distinct?: true;
  readonly sectorsMin?: number;
  readonly firstStart?: true;
  readonly reply?: true;
  readonly node?: number;
}
interface DiskLoss {
  readonly changes?: number;
  readonly sectors?: readonly [from: number, to: number];
}
interface DiskModel {
  readonly zeros?: true;
  readonly strict?: true;
}
interface PointField {
  readonly point?: CrashPoint;
}
interface TurnField {
  readonly turn?: number;
}
interface CrashFields extends ReplicaFaultFields$1, PointField, TurnField {}
interface Faults {
  readonly partition: {
    readonly shape: PartitionShape;
    readonly connections?: ConnectionMode;
  } & FaultTiming$1 &
    PointField &
    TurnField;
  readonly crash: CrashFields;
  readonly tear: {
    readonly silent?: true;
    readonly seed?: number;
    readonly lost?: DiskLoss;
  } & DiskModel &
    CrashFields;
  readonly 'power-loss': {
    readonly seed?: number;
    readonly lost?: DiskLoss;
  } & Pick<DiskModel, 'zeros'> &
    CrashFields;
  readonly 'silent-crash': CrashFields;
  readonly restart: ReplicaFaultFields$1;
  readonly 'io-error': {
    readonly call: 'write' | 'fsync';
  } & ReplicaFaultFields$1;
  readonly 'client-link': {
    readonly direction: 'in' | 'out';
    readonly connections: ConnectionMode;
    readonly most?: number;
  } & ReplicaFaultFields$1 &
    PointField;
  readonly 'slow-reader': ReplicaFaultFields$1;
  readonly custom: {
    readonly name: string;
  } & ReplicaFaultFields$1;
  readonly idle: FaultTiming$1;
  readonly damage: {
    readonly recent?: true;
    readonly unreadable?: true;
    readonly valueFile?: number;
  } & ReplicaFaultFields$1;
  readonly wipe: {
    readonly old?: true;
  } & ReplicaFaultFields$1;
  readonly 'disk-full': {
    readonly io?: true;
  } & ReplicaFaultFields$1;
  readonly pause: ReplicaFaultFields$1 &
    TurnField &
    PointField & {
      readonly statement?: string;
    };
  readonly clock: {
    readonly byMs: number;
    readonly drifts?: true;
  } & ReplicaFaultFields$1;
  readonly drop: LinkFaultFields;
  readonly delay: {
    readonly steady?: true;
  } & LateDeliveryFields;
  readonly duplicate: LateDeliveryFields;
  readonly reorder: {
    readonly maxMs: number;
  } & LinkFaultFields;
}
type Fault = {
  [Kind in keyof Faults]: {
    readonly kind: Kind;
  } & Faults[Kind];
}[keyof Faults];
type FaultKind = Fault['kind'];
declare const GUARANTEES: readonly [
  'linearizable',
  'sequential',
  'session',
  'writes-follow-reads',
  'monotonic-writes',
  'monotonic-reads',
  'read-your-writes',
];
declare const ALL_GUARANTEES: readonly [
  'linearizable',
  'sequential',
  'session',
  'writes-follow-reads',
  'monotonic-writes',
  'monotonic-reads',
  'read-your-writes',
  'same-state',
  'eventual',
  'in-order',
  'exactly-once',
  'at-most-once',
  'at-least-once',
];
type Guarantee = (typeof ALL_GUARANTEES)[number];
interface ClusterPlan {
  readonly spares?: number;
  readonly clocksPerMille?: readonly number[];
}
interface ClientOperations {
  readonly map: KvInput;
}
type ClientOperation = ClientOperations[keyof ClientOperations];
interface PlannedOperation {
  readonly after?: Trigger;
  readonly afterMs: number;
  readonly operation: ClientOperation;
}
interface ClientPlan {
  readonly firstReplica?: number;
  readonly pipeline?: number;
  readonly oneShot?: boolean;
  readonly background?: boolean;
  readonly operations: readonly PlannedOperation[];
}
interface Noise {
  readonly delayMsMax: number;
  readonly dropPerMille: number;
  readonly duplicatePerMille: number;
  readonly diskMsMax: number;
}
interface DelayPattern {
  readonly pattern?: 'delay-bounded' | 'pct';
}
interface MessageAddress {
  readonly from: string;
  readonly to: string;
  readonly message: string;
  readonly about: string;
  readonly occurrence: number;
}
interface Overrides {
  readonly drop: MessageAddress;
  readonly delay: {
    readonly ms: number;
  } & MessageAddress;
  readonly duplicate: {
    readonly ms: number;
  } & MessageAddress;
  readonly 'slow-sync': {
    readonly replica: number;
    readonly sync: number;
    readonly ms: number;
  };
  readonly 'election-jitter': {
    readonly replica: number;
    readonly timeout: number;
    readonly ms: number;
  };
}
type Override = {
  [Kind in keyof Overrides]: {
    readonly kind: Kind;
  } & Overrides[Kind];
}[keyof Overrides];
interface Expectation {
  readonly system: string;
  readonly verdict: 'linearizable' | 'holds' | 'violation' | 'unknown';
  readonly signature: string | null;
  readonly traceHash: string;
  readonly protocolVersion: number;
  readonly guarantees?: readonly Guarantee[];
  readonly keyOrder?: readonly (readonly string[])[];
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
  readonly noise: (Noise & DelayPattern) | null;
  readonly seed: number;
  readonly overrides: readonly Override[];
  readonly progressWithinMs: number | null;
  readonly progressBy?: 'quorum';
  readonly guarantees?: readonly Guarantee[];
  readonly backgroundMs?: number;
  readonly pollMs?: number;
  readonly openWritesMax?: number;
  readonly zeromqThreadMs?: number;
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
interface ClusterKnobs {}
type KnobsMax = Readonly<Record<string, number>>;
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
  readonly knobs?: KnobsMax;
}
interface Operation {
  readonly kind: string;
  readonly [argument: string]: unknown;
}
type AnyModel = Model<unknown, Operation, unknown>;
interface ValueArguments {
  readonly written?: string | undefined;
  readonly expected?: string | undefined;
}
interface Operations {
  readonly kinds: readonly string[];
  readonly overwritingKinds?: readonly string[];
  readonly appendingKinds?: readonly string[];
  readonly hasWorkflows?: boolean;
  readonly draw: (kind: string, seed: number, nth: number) => Operation;
  readonly valueArguments?: (kind: string) => ValueArguments;
  readonly mayShareKey?: (kind: string, other: Operation) => boolean;
  readonly simpler: (operation: Operation) => Iterable<Operation>;
  readonly problemWith: (operation: Operation) => string | null;
  readonly isReadOnly: (operation: Operation) => boolean;
}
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
declare const CAMPAIGN_STRATEGIES: readonly [
  'random-walk',
  'triggers',
  'delay-bounded',
  'pct',
  'pos',
  'scenes',
  'everything',
  'novelty',
];
type CampaignStrategy = (typeof CAMPAIGN_STRATEGIES)[number];
interface WorkloadSettings {
  readonly operations: Operations;
  readonly noise: readonly (keyof Noise)[];
  readonly failoverMs?: number;
  readonly isRealTime?: boolean;
  readonly triggers?: readonly TriggerKind[] | undefined;
  readonly progressWithinMs?: number | undefined;
  readonly roleNodes?: readonly number[] | undefined;
  readonly hasServerFaults?: boolean | undefined;
  readonly nodeFaults?: readonly (readonly FaultKind[] | undefined)[] | undefined;
  readonly nodesDownMax?: number | undefined;
  readonly isLive?: boolean;
  readonly prefixesKeys?: boolean | undefined;
  readonly callsFailover?: boolean | undefined;
  readonly survey?: any;
}
interface InterpretContext {
  readonly replicas: number;
  readonly faults: readonly FaultKind[];
  readonly strategy: Strategy;
  readonly index?: number;
  readonly mayBeDense?: boolean;
  readonly isRandom?: boolean;
}
type Interpret = (draft: Draft, context: InterpretContext) => Scenario;
interface GenerationHooks {
  readonly interpret: Interpret;
  readonly ignoresStrategy?: boolean;
  readonly knobs?: KnobsMax;
  readonly features: (scenario: Scenario) => readonly string[];
}
interface SearchLimits extends DraftLimits {
  readonly strategies?: readonly CampaignStrategy[];
  readonly faults?: readonly FaultKind[];
}
interface GeneratorSettings
  extends SearchLimits, Partial<GenerationHooks>, Pick<Scenario, 'guarantees'> {
  readonly replicas: number;
  readonly faults: readonly FaultKind[];
  readonly asked?: WorkloadSettings;
  readonly hasSockets?: boolean;
}
declare const DEFAULT_LIMITS: SearchLimits;
interface Generator$1 {
  readonly settings: GeneratorSettings;
  readonly arbitrary: fc__default.Arbitrary<Draft>;
}
interface GeneratedCase {
  readonly arbitrary: fc__default.Arbitrary<Draft>;
  readonly draft: Draft;
  readonly strategy: Strategy;
  readonly arm: CampaignStrategy;
  readonly interpret: (draft: Draft) => Scenario;
}
interface Plan$1 {
  readonly arm: CampaignStrategy;
  readonly strategy: Strategy;
  readonly draft: Draft | null;
  readonly parent: number | null;
  readonly assigned?: {
    readonly scenario: Scenario | null;
    readonly isProbe: boolean;
  };
}
declare function generateCase(
  generator: Generator$1,
  seed: number,
  index: number,
  plan?: Plan$1 | null,
): GeneratedCase;
declare function generateScenario(generator: Generator$1, seed: number, index: number): Scenario;
interface Unsynced {
  readonly changes: number;
  readonly files: readonly {
    readonly sectors: number;
    readonly overwrites: boolean;
  }[];
}
type TornState = DiskLoss & Pick<DiskModel, 'zeros'>;
type CallSite = Required<Pick<CrashPoint, 'call' | 'stack'>> & Pick<CrashPoint, 'reply'>;
interface SeenRequest {
  readonly peer: number;
  readonly label: string;
}
interface SeenCall extends CallSite {
  readonly replica: number;
  readonly timesMs: readonly number[];
  readonly requests?: readonly (SeenRequest | null)[];
  readonly unsynced?: readonly Unsynced[];
}
interface SeenTimer {
  readonly place: string;
  readonly ms: number;
  readonly hasFired: boolean;
  readonly isSignal?: boolean;
}
interface Activity {
  readonly calls: readonly SeenCall[];
  readonly timers: readonly SeenTimer[];
  readonly unobserved: readonly string[];
  readonly exits?: Readonly<Record<string, string>>;
}
interface Arrival {
  readonly atMs: number;
  readonly lost?: 'partition' | 'crash' | 'late';
}
interface RecordedMessage {
  readonly from: string;
  readonly to: string;
  readonly type: string;
  readonly content: string;
  readonly sentMs: number;
  readonly arrivals: readonly Arrival[];
}
interface CrashOrigin {
  readonly error: string;
  readonly site?: string;
}
interface CustomViolation {
  readonly anomaly: string;
  readonly sentence: string;
  readonly core: readonly number[];
  readonly origin?: CrashOrigin | undefined;
}
interface LogLine {
  readonly replica: number;
  readonly atMs: number;
  readonly text: string;
}
interface RunLog {
  readonly log?: readonly LogLine[];
  readonly isLogCut?: true;
}
interface Doubt {
  readonly id: string;
  readonly observation: string;
  readonly remedy: string;
}
interface Doubts {
  readonly doubts?: readonly Doubt[] | undefined;
}
interface StateChange {
  readonly atMs: number;
  readonly replica: number;
  readonly fields: Readonly<Record<string, string | null>>;
}
interface LeaderChange {
  readonly atMs: number;
  readonly replica: number | null;
  readonly isExact?: true;
}
interface ExpiredWait {
  readonly client: number;
  readonly operation: number;
  readonly atMs: number;
  readonly waitedMs: number;
}
interface Observations extends Doubts {
  readonly nodeNames?: readonly string[];
  readonly responders?: readonly (number | null)[];
  readonly leaders?: readonly LeaderChange[];
  readonly stateChanges?: readonly StateChange[];
  readonly property?: string;
  readonly waitedMs?: number;
  readonly expiredWaits?: readonly ExpiredWait[];
}
interface Transfer {
  readonly atMs: number;
  readonly order: number;
  readonly node: string;
  readonly label: string;
  text: string;
  readonly places: readonly string[];
  point?: CallSite & {
    readonly nth: number;
  };
  arrivedMs?: number | undefined;
}
interface RecordedStep$1 extends Transfer {
  readonly kind: 'request' | 'message' | 'connect' | 'file' | 'local';
  readonly peer?: string;
  reply?: Transfer;
  isRefused?: boolean;
}
interface ExecutedStatement {
  readonly place: string;
  readonly atMs: number;
  readonly node?: string;
}
interface Recording {
  readonly steps: readonly RecordedStep$1[];
  readonly statements: ReadonlyMap<string, ExecutedStatement>;
  readonly sources: ReadonlyMap<string, readonly string[]>;
  readonly digests?: ReadonlyMap<string, string>;
}
interface Marks {}
interface Invariants {}
interface FailureSubject {
  readonly slot?: number;
  readonly ballots?: readonly string[];
  readonly invokedMs?: number;
}
type RunFailure =
  | {
      readonly kind: 'invariant';
      readonly id: keyof Invariants;
      readonly replica: number;
      readonly atMs: number;
      readonly step: number;
      readonly detail: string;
      readonly subject?: FailureSubject;
    }
  | {
      readonly kind: 'crash';
      readonly replica: number;
      readonly atMs: number;
      readonly step: number;
      readonly detail: string;
      readonly isRestarted?: true;
      readonly isEndless?: true;
      readonly isExit?: true;
      readonly origin?: CrashOrigin;
    }
  | {
      readonly kind: 'liveness';
      readonly atMs: number;
      readonly detail: string;
      readonly origin?: CrashOrigin;
      readonly subject?: FailureSubject;
    };
interface TraceEntries {
  readonly fault: {
    readonly atMs: number;
    readonly fault: number;
    readonly phase: 'begin' | 'end';
    readonly replica: number | null;
  };
  readonly lost: {
    readonly atMs: number;
    readonly frame: number;
    readonly because: 'partition' | 'crash' | 'unreadable';
  };
}
type TraceEntry = {
  [Kind in keyof TraceEntries]: {
    readonly kind: Kind;
  } & TraceEntries[Kind];
}[keyof TraceEntries];
interface FaultPeriod {
  readonly fault: number;
  readonly fromMs: number;
  readonly toMs: number | null;
  readonly replica?: number | null;
  readonly point?: Omit<CrashPoint, 'node'>;
  readonly losses?: readonly string[];
}
interface NodeFile {
  readonly path: string;
  readonly size: number;
  readonly base64: string;
}
interface IneffectiveFault {
  readonly fault: number;
  readonly reason: string;
}
interface EventualOutcome {
  readonly guarantee: Guarantee;
  readonly verdict: 'holds' | 'violation' | 'unknown';
  readonly anomaly?: string;
  readonly explanation: string;
  readonly core: readonly number[];
}
interface RunArtifacts {
  readonly measurements: Readonly<Record<string, number>>;
  readonly files: Readonly<Record<string, string>>;
}
interface RunOutcome extends RunLog, Observations {
  readonly history: History<ClientOperation, KvOutput>;
  readonly model?: AnyModel;
  readonly witness?: readonly number[];
  readonly complaint?: CustomViolation;
  readonly suspicions?: readonly CustomViolation[];
  readonly mayCatchUp?: true;
  readonly wasStill?: true;
  readonly eventual?: readonly EventualOutcome[];
  readonly messages?: readonly RecordedMessage[];
  readonly recording?: Recording | undefined;
  readonly leaderSamples?: readonly LeaderChange[];
  readonly failures: readonly RunFailure[];
  readonly traceHash: string | null;
  readonly steps: number;
  readonly isCutShort?: true;
  readonly undecided?: string;
  readonly mayBeDamaged?: true;
  readonly hasExited?: true;
  readonly virtualMs: number;
  readonly marks: ReadonlyMap<keyof Marks, number>;
  readonly reigns: number | null;
  readonly faultsBegun: number;
  readonly faultPeriods: readonly FaultPeriod[];
  readonly ineffectiveFaults?: readonly IneffectiveFault[];
  readonly activity?: Activity;
  readonly uncaughtError?: string;
  readonly states: ReadonlySet<string> | null;
  readonly trace: readonly TraceEntry[] | null;
  readonly deviations: readonly Override[] | null;
  readonly nodeFiles?: readonly NodeFile[];
  readonly artifacts?: RunArtifacts;
}
interface DeterministicOutcome extends RunOutcome {
  readonly traceHash: string;
}
interface RunOptions {
  readonly trace?: boolean;
  readonly recording?: boolean;
  readonly leaderAtMs?: readonly number[];
  readonly keepsFiles?: boolean;
  readonly isTrial?: boolean;
  readonly waitMsMax?: number;
  readonly isImpatient?: boolean;
  readonly hash?: boolean;
  readonly callSites?: boolean;
  readonly deviations?: boolean;
  readonly stepsMax?: number;
}
interface Vocabulary {
  readonly replicasSend?: readonly string[];
  readonly clientsSend?: readonly string[];
  readonly records?: readonly string[];
  readonly marks?: readonly string[];
}
type Choose = <T>(items: readonly [T, ...T[]]) => T;
interface Naming {
  readonly noun: 'replica' | 'node';
  readonly nameOf: (index: number) => string;
}
interface ReplicaValidator {
  readonly replica: (index: Target, ...path: readonly PropertyKey[]) => void;
  readonly once: (
    members: readonly number[],
    path: readonly PropertyKey[],
    expected: string,
    seen?: Set<number>,
  ) => void;
}
interface ReplicaMapping {
  readonly has: (id: number) => boolean;
  readonly name: (id: number) => number;
}
interface FaultLimits {
  readonly replicas: number;
  readonly voters: number;
  readonly horizonMs: number;
  readonly kinds: readonly FaultKind[];
  readonly suffered: readonly FaultKind[];
  readonly described: FaultDescriptors;
}
interface FaultDescriptor<Kind extends FaultKind> {
  readonly bit: number;
  readonly schema: z.ZodObject & {
    readonly _zod: {
      readonly output: {
        readonly kind: Kind;
      } & Faults[Kind];
    };
  };
  readonly check: (fault: Faults[Kind], validator: ReplicaValidator) => void;
  readonly draw: (
    draft: FaultDraft,
    limits: FaultLimits,
  ) => Omit<Faults[Kind], keyof FaultTiming$1> & Partial<FaultTiming$1>;
  readonly renamed: (fault: Faults[Kind], mapping: ReplicaMapping) => Faults[Kind];
  readonly elsewhere?: (target: Target, choose: Choose) => Partial<Faults[Kind]>;
  readonly simpler?: (fault: Faults[Kind]) => Faults[Kind][];
  readonly isWorseCrash?: true;
  readonly state?: 'down' | 'paused' | 'failing';
  readonly isAsked?: true;
  readonly tell: (
    fault: Faults[Kind],
    targetName: string,
    size: number | null,
    naming?: Naming,
  ) => string;
  readonly more?: string;
  readonly tellEnd?: (targetName: string) => string;
  readonly label?: (fault: Faults[Kind], targetName: string, naming?: Naming) => string;
}
type FaultDescriptors = {
  readonly [Kind in FaultKind]?: FaultDescriptor<Kind>;
};
interface ClusterShrinker {
  readonly plan: () => ClusterPlan;
  readonly take: (plan: ClusterPlan) => Promise<boolean>;
}
type StandardTier = 'simple' | 'paired';
interface FailureToReproduce {
  readonly scenario: Scenario;
  readonly signature: string;
  readonly faults: readonly FaultKind[];
}
interface ShrinkHooks {
  readonly rareIn?: (scenario: Scenario) => readonly string[];
  readonly hasFixedSize?: boolean;
  readonly faults: FaultDescriptors;
  readonly simpler: (operation: ClientOperation, scenario: Scenario) => Iterable<ClientOperation>;
  readonly usual: (planned: PlannedOperation) => PlannedOperation;
  readonly endingAsUsual: (scenario: Scenario) => Scenario;
  readonly firstLeader: readonly Override['kind'][];
  readonly renamed: (scenario: Scenario) => Scenario;
  readonly tidy: (cluster: ClusterPlan, replicas: number) => ClusterPlan;
  readonly makeOrdinary: (cluster: ClusterShrinker) => Promise<void>;
  readonly usualCluster: (scenario: Scenario) => ClusterPlan | undefined;
  readonly standards: (failure: FailureToReproduce, tier: StandardTier) => Iterable<Scenario>;
}
type HostName = 'sim' | 'zeromq' | 'live';
interface RunningSystem {
  readonly concurrency?: number;
  readonly execute: (scenario: Scenario, options?: RunOptions) => Promise<RunOutcome>;
  readonly stop: () => Promise<void>;
}
interface HostCapabilities {
  readonly isExpensive?: boolean;
  readonly runsServers?: boolean;
  readonly hasServerFaults?: boolean;
  readonly prefixesKeys?: boolean;
  readonly callsFailover?: boolean;
  readonly followsOrder?: boolean;
  readonly allowsWorkers?: boolean;
  readonly allowsAnyDelay?: boolean;
  readonly openingCases?: number;
  readonly recordsSteps?: boolean;
  readonly confirmsOn?: Exclude<HostName, 'sim'>;
}
interface SystemUnderTest {
  readonly name: string;
  readonly description: string;
  readonly hosts: readonly HostName[];
  readonly capabilities?: Readonly<Partial<Record<HostName, HostCapabilities>>>;
  readonly expected: 'linearizable' | 'violation';
  readonly version?: number;
  readonly faults: readonly FaultKind[];
  readonly faultsOn?: (host: HostName) => readonly FaultKind[];
  readonly otherFaults?: readonly FaultKind[];
  readonly impossible?: (
    kinds: readonly FaultKind[],
    host?: HostName,
  ) => Promise<readonly UnavailableFault[]>;
  readonly operations?: Operations;
  readonly model?: AnyModel;
  readonly cases?: () => Promise<GenerationHooks>;
  readonly property?: string;
  readonly guarantees?: readonly Guarantee[];
  readonly eventual?: {
    readonly settleMs: number | undefined;
    readonly hasRules?: boolean;
    readonly findProblem: (guarantees: readonly Guarantee[]) => string | null;
  };
  readonly nodes?: number;
  readonly isServer?: boolean;
  readonly failoverMs?: number;
  readonly noise?: readonly (keyof Noise)[];
  readonly triggers?: readonly TriggerKind[];
  readonly progressWithinMs?: number;
  readonly roleNodes?: readonly number[];
  readonly nodeFaults?: readonly (readonly FaultKind[] | undefined)[];
  readonly nodesDownMax?: number | undefined;
  readonly toleratedFailures?: readonly (number | undefined)[];
  readonly shrinkRunsMax?: number;
  readonly marks?: readonly string[];
  readonly vocabulary?: Vocabulary;
  readonly replicas?: number;
  readonly known?: () => Promise<readonly Scenario[]>;
  readonly shrinking?: () => Promise<ShrinkHooks>;
  readonly start: (host: HostName) => Promise<RunningSystem>;
}
interface UnavailableFault {
  readonly fault: FaultKind;
  readonly why: string;
}
declare class HostError extends Error {
  readonly name = 'HostError';
  readonly code: string;
  constructor(code: string, message: string, cause?: unknown);
}
interface GuaranteeResult {
  readonly guarantee: Guarantee;
  readonly verdict: 'holds' | 'violation' | 'unknown';
  readonly explanation: string;
  readonly core: readonly number[];
}
type SessionMapping = (process: number) => string | number;
type KvHistory = RunOutcome['history'];
declare function sessionMapping({ clients }: Pick<Scenario, 'clients'>): SessionMapping;
declare function checkGuarantees(
  history: KvHistory,
  guarantees: readonly Guarantee[],
  sessionOf: SessionMapping,
  statesMax?: number,
  known?: readonly GuaranteeResult[],
  model?: AnyModel,
): GuaranteeResult[];
type Verdict = 'linearizable' | 'holds' | 'violation' | 'unknown';
interface RunCheckResult {
  readonly verdict: Verdict;
  readonly anomaly: string | null;
  readonly signature: string | null;
  readonly explanation: string;
  readonly core: readonly number[];
  readonly witness: readonly number[] | null;
  readonly guarantees?: readonly GuaranteeResult[];
  readonly gaveUp?: ExhaustedBudget;
}
interface ExhaustedBudget {
  readonly statesMax: number;
  readonly keys?: {
    readonly all: number;
    readonly open: number;
  };
}
type CheckableOutcome = Pick<
  RunOutcome,
  'history' | 'failures' | 'isCutShort' | 'undecided' | 'model' | 'witness' | 'complaint'
> &
  Partial<Pick<RunOutcome, 'steps' | 'traceHash' | 'property' | 'nodeNames' | 'eventual'>>;
declare function checkRun(
  outcome: CheckableOutcome,
  guarantees?: readonly Guarantee[],
  sessionOf?: SessionMapping,
  statesMax?: number | null,
): RunCheckResult;
interface CauseStep {
  readonly atMs: number;
  readonly node: string;
  readonly peer?: string;
  readonly text: string;
  readonly reply?: string;
  readonly problem?: string;
  readonly place?: string;
  readonly repeats?: {
    readonly times: number;
    readonly untilMs: number;
  };
}
interface FaultWindow {
  readonly fault: number;
  readonly after?: CauseStep;
  readonly before?: CauseStep;
}
interface RunDifference {
  readonly steps: readonly CauseStep[];
  readonly places: readonly string[];
}
interface Comparison {
  readonly change: string;
  readonly failing: RunDifference;
  readonly passing: RunDifference;
  readonly underFault?: readonly string[];
}
interface Cause {
  readonly values: readonly string[];
  readonly steps: readonly CauseStep[];
  readonly omitted: number;
  readonly windows: readonly FaultWindow[];
  readonly comparison?: Comparison;
  readonly leaders?: readonly LeaderChange[];
  readonly source: Readonly<Record<string, string>>;
  readonly digests?: Readonly<Record<string, string>>;
}
interface RunRecord extends RunLog, Observations {
  readonly format: 'linlab/run@1';
  readonly system: string;
  readonly host: HostName;
  readonly protocolVersion: number;
  readonly commit?: string;
  readonly scenario: Scenario;
  readonly judgement: RunCheckResult;
  readonly history: RunOutcome['history'];
  readonly failures: readonly RunFailure[];
  readonly traceHash: string | null;
  readonly steps: number;
  readonly isCutShort?: true;
  readonly undecided?: string;
  readonly virtualMs: number;
  readonly trace: readonly TraceEntry[] | null;
  readonly messages?: readonly RecordedMessage[];
  readonly faultPeriods?: readonly FaultPeriod[];
  readonly unusedOverrides?: readonly number[];
  readonly cause?: Cause;
  readonly nodeFiles?: readonly NodeFile[];
}
interface RunEnvironment {
  readonly system: string;
  readonly host: HostName;
  readonly protocolVersion: number;
}
declare function runRecord(
  environment: RunEnvironment,
  scenario: Scenario,
  outcome: RunOutcome,
  judgement: RunCheckResult,
): RunRecord;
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
interface PlanRow {
  readonly place: string;
  readonly fault: string;
  readonly planned: number;
  readonly run: number;
  readonly missed: number;
  readonly cost: number;
}
interface PlanCoverage {
  readonly rows: readonly PlanRow[];
  readonly isGrowing: boolean;
  readonly gaps: readonly string[];
}
interface Reach {
  readonly crashPoints: Counts;
  readonly timers: Counts;
  readonly idleMs: number;
  readonly unobserved: readonly string[];
  readonly exits?: Activity['exits'];
}
type Messages = Readonly<Record<string, string>>;
interface Evidence extends Doubts {
  readonly cases: number;
  readonly declaresOperations: boolean;
  readonly completed: Counts;
  readonly errors: Messages;
  readonly casMismatches: number;
  readonly overlaps: number;
  readonly concurrentCases: number;
  readonly faults: Counts;
  readonly ineffectiveFaults: Messages;
  readonly uncaughtError: string | null;
  readonly requiredMarks?: readonly string[] | undefined;
  readonly reach?: Reach | undefined;
  readonly plan?: PlanCoverage | undefined;
}
declare function describeEvidence({ completed, overlaps, faults, reach, plan }: Evidence): string;
interface CaseMix {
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
type StrategyByCase = Readonly<Record<string, string>>;
type FirstSeen = Readonly<Record<string, number>>;
type Histogram = Counts;
interface Quantiles {
  readonly p50: number | null;
  readonly p90: number | null;
  readonly p99: number | null;
  readonly max: number | null;
}
interface OperationStats {
  readonly ok: number;
  readonly fail: number;
  readonly info: number;
  readonly latency: Histogram;
}
type StatsByName = Readonly<Record<string, OperationStats>>;
type RatesByName = Readonly<Record<string, Histogram>>;
interface ServiceStats {
  readonly operations: StatsByName;
  readonly during: StatsByName;
  readonly activeMs: Counts;
  readonly rates: RatesByName;
  readonly byTime: StatsByName;
  readonly activeByTime: Counts;
}
declare const PHASES: readonly ['operation', 'background', 'recovery', 'first-start'];
interface Step$1 {
  readonly node: number;
  readonly phase: (typeof PHASES)[number];
  readonly point: CrashPoint;
  readonly atMs: number;
  readonly timeMs: number;
  readonly operations: number;
  readonly shape: string;
  readonly request?: SeenRequest | undefined;
  readonly isIdle?: true | undefined;
  readonly lost?: TornState | undefined;
}
interface FileCalls {
  readonly node: number;
  readonly point: CrashPoint;
  readonly calls: number;
  readonly disks: readonly Unsynced[];
}
interface Observation {
  readonly nodeNames: readonly string[];
  readonly steps: readonly Step$1[];
  readonly timersMs: Readonly<Record<string, number>>;
  readonly shortestTimeoutMs?: number | undefined;
  readonly events: number;
  readonly endMs: number;
  readonly canTear: boolean | null;
  readonly files?: readonly FileCalls[] | undefined;
  readonly struck?: readonly string[] | undefined;
}
interface BrokenCase {
  readonly case: number;
  readonly code: string;
  readonly message: string;
  readonly detail: unknown;
  readonly isOutside?: true;
  readonly scenario: Scenario;
}
interface CheckedRun {
  readonly outcome: RunOutcome;
  readonly judgement: RunCheckResult;
}
interface FailingCase {
  readonly case: number;
  readonly signature: string;
  readonly judged: CheckedRun | null;
}
interface UndecidedCase {
  readonly case: number;
  readonly judgement: RunCheckResult;
  readonly judged: CheckedRun | null;
}
type GuaranteeCounts = Readonly<Record<'holds' | 'violation' | 'unknown', number>>;
interface CaseStatistics {
  readonly cases: number;
  readonly operations: number;
  readonly virtualMs: number;
  readonly verdicts: Readonly<Record<Verdict, number>>;
  readonly kept: Readonly<Partial<Record<Guarantee, GuaranteeCounts>>>;
  readonly coverage: Coverage;
  readonly evidence?: Evidence | undefined;
  readonly broken: readonly BrokenCase[];
  readonly signatures: Counts;
  readonly firstSeen: FirstSeen;
  readonly states: StatesSeen;
  readonly mix: CaseMix;
  readonly service: ServiceStats;
  readonly tellers: StrategyByCase;
}
interface BatchResult {
  readonly sum: CaseStatistics;
  readonly failing: readonly FailingCase[];
  readonly undecided: readonly UndecidedCase[];
  readonly example?: CheckedRun & {
    readonly scenario: Scenario;
  };
  readonly artifacts?: RunArtifacts;
  readonly observation?: Observation | undefined;
  readonly missedPoint?: boolean | undefined;
  readonly waitHint?: string | undefined;
  readonly plans?: readonly Plan$1[];
}
interface FailureListener {
  readonly onFailure?: (
    index: number,
    explanation: string,
    run?: RunRecord,
    scenario?: Scenario,
  ) => void;
}
interface Backend {
  readonly width: number;
  readonly ahead: number;
  readonly batchSize: number;
  readonly run: (
    cases: readonly number[],
    plans: readonly Plan$1[] | null,
  ) => Promise<BatchResult | null>;
  readonly withdraw: () => void;
  readonly stop: () => Promise<void>;
}
interface Rate {
  readonly runs: number;
  readonly reproduced: number;
  readonly low: number;
  readonly high: number;
}
declare function failureRate(reproduced: number, runs: number): Rate;
declare function describeRate({ runs, reproduced, low, high }: Rate): string;
interface Finding {
  readonly signature: string;
  readonly originalSignature?: string | undefined;
  readonly anomaly: string;
  readonly firstCase: number;
  readonly original: Scenario;
  readonly scenario: Scenario;
  readonly shrinkRuns: number;
  readonly shrinkMs: number;
  readonly shrunkToTheEnd: boolean;
  readonly confirmed: {
    readonly zeromq: boolean | null;
    readonly live?: boolean | null | undefined;
    readonly liveError?: string | undefined;
    readonly liveSkipped?: 'too-slow' | 'no-settle-time' | 'outside-server' | undefined;
  };
  readonly rate: Rate | null;
  readonly rateBefore?: Rate;
  readonly parting: string | null;
  readonly record: RunRecord;
}
interface OtherFailure {
  readonly signature: string;
  readonly case: number;
  readonly scenario: Scenario;
}
interface ExplorerCorpusEntry {
  readonly case: number;
  readonly strategy: Strategy;
  readonly draft: Draft;
  readonly shown: readonly string[];
  readonly varied: number;
  readonly weight: number;
}
interface CoverageYield {
  readonly cases: number;
  readonly news: number;
}
type YieldByStrategy = Readonly<Partial<Record<CampaignStrategy, CoverageYield>>>;
interface ExplorerState {
  readonly corpus: readonly ExplorerCorpusEntry[];
  readonly lately: readonly YieldByStrategy[];
  readonly found: readonly ExplorerCorpusEntry[];
  readonly paid: YieldByStrategy;
  readonly varied: Readonly<Record<string, number>>;
}
interface UnknownCase {
  readonly case: number;
  readonly scenario: Scenario;
  readonly record: RunRecord;
}
interface CampaignState {
  readonly sum: CaseStatistics;
  readonly runningMs: number;
  readonly findings: readonly Finding[];
  readonly others: readonly OtherFailure[];
  readonly unknowns: readonly UnknownCase[];
  readonly knowledge: ExplorerState | null;
  readonly observations?: Readonly<Record<string, Observation>> | undefined;
  readonly planStart?: number | undefined;
  readonly planVersion?: number | undefined;
}
interface Shard {
  readonly index: number;
  readonly of: number;
}
interface EvidenceGap {
  readonly reason: string;
  readonly remedy: string;
  readonly mayBeChance: boolean;
}
interface Assessment {
  readonly evidence?: Evidence | undefined;
  readonly inconclusive?: readonly EvidenceGap[] | undefined;
  readonly vacuous?: readonly string[] | undefined;
  readonly missingShards?: readonly number[] | undefined;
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
  readonly hint?: string;
}
interface StrategyProgress {
  readonly share: number;
  readonly paid: number;
}
interface CampaignRequest extends FailureListener {
  readonly system: SystemUnderTest;
  readonly host: HostName;
  readonly seed: number;
  readonly casesMax: number | null;
  readonly secondsMax: number | null;
  readonly plateauCases: number | null;
  readonly plateauChance: number | null;
  readonly untilPlan?: boolean | undefined;
  readonly findingsMax: number | null;
  readonly replicas: number;
  readonly limits: SearchLimits;
  readonly shard: Shard;
  readonly guarantees: readonly Guarantee[];
  readonly statesMax: number | null;
  readonly allowInconclusive?: boolean | undefined;
  readonly shrink?: boolean | undefined;
  readonly backend: Backend | null;
  readonly before: CampaignState | null;
  readonly signal: AbortSignal;
  readonly onProgress: (progress: Progress) => void;
  readonly onArtifacts?: (artifacts: RunArtifacts) => void;
  readonly onExample?: (example: NonNullable<BatchResult['example']>) => void;
  readonly onFinding: (finding: Finding) => void;
  readonly onUnknown: (unknown: UnknownCase) => void;
  readonly onState: (state: CampaignState) => void;
}
type StopReason =
  | {
      readonly kind: 'cases' | 'time' | 'findings' | 'interrupt';
    }
  | {
      readonly kind: 'plateau';
      readonly lastNews: number | null;
      readonly chance?: number;
    };
interface CampaignResult extends CaseStatistics, Assessment {
  readonly system: string;
  readonly host: HostName;
  readonly seed: number;
  readonly shard: Shard;
  readonly guarantees: readonly Guarantee[];
  readonly casesPerSecond: number;
  readonly property?: string | undefined;
  readonly findings: readonly Finding[];
  readonly others: readonly OtherFailure[];
  readonly unknowns: readonly UnknownCase[];
  readonly interrupted: boolean;
  readonly ended: StopReason | null;
}
type CampaignOptions = Pick<CampaignRequest, 'system'> & {
  readonly [Name in Exclude<keyof CampaignRequest, 'system' | 'limits'>]?:
    | CampaignRequest[Name]
    | undefined;
} & {
  readonly limits?: Partial<SearchLimits>;
};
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
  constructor(
    file: string,
    problems: readonly [InputProblem, ...InputProblem[]],
    omittedCount?: number,
  );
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
type DirectoryOwner = number | 'another-cluster';
type ChangedSettings = Partial<
  Pick<
    Settings,
    | 'reads'
    | 'leaseMs'
    | 'snapshotEverySlots'
    | 'keepSlots'
    | 'chunkEntries'
    | 'sessionTtlMs'
    | 'sessionsMax'
    | 'pipelineMax'
    | 'pendingMax'
    | 'valueUnitsMax'
  >
>;
interface Faults {
  readonly upgrade: ReplicaFaultFields$1;
  readonly 'wrong-folder': {
    readonly of: DirectoryOwner;
  } & ReplicaFaultFields$1;
  readonly 'second-start': ReplicaFaultFields$1;
  readonly 'change-settings': {
    readonly settings: ChangedSettings;
    readonly afterUpgrade?: true;
  } & ReplicaFaultFields$1;
  readonly move: ReplicaFaultFields$1;
  readonly diverge: ReplicaFaultFields$1;
  readonly reconfigure: {
    readonly change: Membership;
  } & FaultTiming$1;
  readonly transfer: {
    readonly to: number;
  } & FaultTiming$1;
}
declare const FOLDER_FAULTS: readonly ['wrong-folder', 'second-start'];
declare const FIRST_FAULT_KINDS: readonly [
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
declare const PROTOCOL_VERSION: number;
interface SessionState {
  readonly last: number;
  readonly activeMs: number;
  readonly results: readonly (readonly [sequence: number, result: KvResult])[];
}
interface SessionTable {
  readonly sessions: Map<number, SessionState>;
  digest: number;
  readonly changed?: Set<number>;
  readonly added?: Map<number, number>;
  newest?: number;
}
interface Owner {
  readonly cluster: string;
  readonly replica: number;
}
interface DirectoryRules {
  readonly bytesRead: (count: number, requested: number) => number;
  readonly isOwnFolder: (found: Owner, own: Owner) => boolean;
  readonly isHolderGone: (isResponding: boolean, pidExists: boolean) => boolean;
}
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
interface ChosenRange {
  readonly from: Slot;
  readonly upTo: Slot;
}
interface DiskContents {
  readonly records: readonly RecoveredRecord[];
  readonly snapshot: Snapshot | null;
  readonly compactedTo: Slot;
  readonly isDoubtful: boolean;
  readonly chosen?: ChosenRange;
  readonly settings?: ClusterSettings;
  readonly isDiverged?: boolean;
  readonly disputedSlot?: Slot | undefined;
  readonly contestedSlot?: Slot | undefined;
  readonly agreedUpTo?: Slot | undefined;
}
interface WaitingClient {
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
interface EarlyResponse {
  readonly result: KvResult | undefined;
  readonly isProposed: boolean;
}
interface Rules extends Partial<DirectoryRules> {
  readonly mayPromise: (promised: Ballot, ballot: Ballot) => boolean;
  readonly mayAccept: (promised: Ballot, ballot: Ballot) => boolean;
  readonly mayAcceptBeyondGap: (gap: Slot, openFrom: Slot) => boolean;
  readonly acceptanceRecords: (accepted: readonly Accepted[]) => readonly DurableRecord[];
  readonly truncatesBeyond: (
    last: Entry,
    ballot: Ballot,
    previous: AcceptanceReport | undefined,
  ) => Ballot | null;
  readonly promiseRecords: (ballot: Ballot) => readonly DurableRecord[];
  readonly reportsLost: (isRequested: boolean) => boolean;
  readonly reports?: (
    accepted: readonly AcceptanceReport[],
    unitsMax: number,
  ) => readonly AcceptanceReport[];
  readonly beginsNewLife: (isDoubtful: boolean, hasIdentity: boolean, hasState: boolean) => boolean;
  readonly isForgotten: (fromSlot: Slot, base: Slot, openFrom: Slot) => boolean;
  readonly roundAfter: (seen: number, reported: number) => number;
  readonly counts: (
    configuration: Configuration,
    from: ReplicaId,
    life: number,
    isBinding: boolean,
  ) => boolean;
  readonly isOfReign: (termBallot: Ballot, accepted: Ballot) => boolean;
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
    accepted: ReadonlyMap<Slot, AcceptanceReport>,
    newest: SnapshotHeader,
    isBehind: boolean,
  ) => Configuration;
  readonly snapshotSessions: (sessions: readonly SessionEntry[]) => readonly SessionEntry[];
  readonly resumesAt: (slot: Slot) => Slot;
  readonly endsReign: (current: Configuration, next: Configuration, isApplied: boolean) => boolean;
  readonly refusesConfiguration: (next: Configuration, change: Change) => string | null;
  readonly hasCaughtUp: (member: Slot, leader: Slot) => boolean;
  readonly mayServe: (
    configuration: Configuration,
    self: ReplicaId,
    life: number,
    usesReadIndex: boolean,
  ) => boolean;
  readonly mayAnswerLocally: (
    configuration: Configuration,
    openingSlot: Slot | null,
    next: Slot,
  ) => boolean;
  readonly confirmingRound: (round: number, heldLease: boolean) => number;
  readonly isReadQuorum: (count: number, configuration: Configuration) => boolean;
  readonly mayReadAfter: (openingSlot: Slot | null, next: Slot) => boolean;
  readonly readsFrom: (
    slot: Slot,
    accepted: ReadonlyMap<Slot, AcceptanceReport>,
    promised: Ballot,
  ) => Slot;
  readonly givesUpRead?: (waitedMs: number, electionMs: number) => boolean;
  readonly hidesBeforeEnd?: (atMs: number, logMs: number, localMs: number) => boolean;
  readonly leaseLastsMs: (leaseMs: number, driftPerMille: number) => number;
  readonly isBoundByLease: (
    lease: GrantedLease,
    nowMs: number,
    ballot: Ballot,
    revokes: Ballot | null,
  ) => boolean;
  readonly promisesWithLease: (promised: Ballot, isSynced: boolean) => boolean;
  readonly persistsRaisedBallot?: (previous: Ballot) => boolean;
  readonly bindsSuccessor: (promised: Ballot, ballot: Ballot) => boolean;
  readonly graceAfterRestartMs: (leaseMs: number) => number;
  readonly transferEndsLease: (configuration: Configuration) => boolean;
  readonly answersEarly: (
    operation: KvOperation,
    current: string | null,
    session: SessionState | undefined,
    sequence: number,
    isIdle: boolean,
  ) => EarlyResponse | null;
  readonly casHolds: (current: string | null, from: string | null) => boolean;
  readonly commits?: CommitRule;
  readonly answered: (
    waiting: ReadonlyMap<number, WaitingClient>,
    slot: Slot,
    key: number,
  ) => WaitingClient | undefined;
  readonly stopsWaiting: (waiting?: number) => boolean;
  readonly resultAgain: (session: SessionState, sequence: number) => KvResult | undefined;
  readonly sessionToEvict: (table: SessionTable, self: ReplicaId) => number | null;
  readonly isDuplicate: (last: number, sequence: number) => boolean;
  readonly skipsExecuted: (
    isLast: boolean,
    operation: KvOperation,
    current: string | null,
  ) => boolean;
  readonly isNext: (last: number, sequence: number) => boolean;
  readonly holdsEarly?: (last: number, sequence: number) => boolean;
  readonly isExpired: (activeMs: number, logMs: number, ttlMs: number, localMs: number) => boolean;
  readonly executesUnknown: (operation: KvOperation, current: string | null) => boolean;
}
declare const CORRECT_RULES: Rules;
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
declare const CORRECT_SESSION_RULES: SessionRules;
interface ProtocolRules {
  readonly rules: Rules;
  readonly sessionRules: SessionRules;
  readonly hasForerunners?: boolean;
}
declare const CORRECT_CODE: ProtocolRules;
interface KvpaxosSystem extends SystemUnderTest {
  readonly code: ProtocolRules;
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
declare const CORRECT_STORE: KvpaxosSystem;
declare const SYSTEMS: readonly KvpaxosSystem[];
declare function findSystem(name: string): KvpaxosSystem | undefined;
declare function deployedStore(): SystemUnderTest;
type Condition<Args extends unknown[]> = (...args: Args) => boolean | void;
interface NodeAddress {
  readonly id: number;
  readonly host: string;
  readonly port: number;
  readonly ports: Readonly<Record<string, number>>;
  readonly url: string;
}
interface ProcessNode extends NodeAddress {
  readonly dir: string;
  readonly nodes: readonly NodeAddress[];
}
interface ClusterNode extends ProcessNode {
  readonly roles: Readonly<Record<string, readonly NodeAddress[]>>;
}
interface TargetNode extends NodeAddress {
  readonly signal: AbortSignal;
}
interface StartingNode extends TargetNode, ClusterNode {}
type ResultOf<Name extends string, Value> = unknown extends Value
  ? {
      readonly [Field in Name]?: Value;
    }
  : {
      readonly [Field in Name]: Value;
    };
type NodeWithContext<Context> = TargetNode & ResultOf<'context', Context>;
type ConnectedNode<Client, Context = unknown> = NodeWithContext<Context> &
  ResultOf<'client', Client>;
interface NodeState<State> {
  readonly id: number;
  readonly state: State;
  readonly previous: State | undefined;
}
type Json = any;
type CompletedOperation<I extends Operation = Operation> = I extends unknown
  ? {
      readonly kind: I['kind'];
      readonly args: Omit<I, 'kind'>;
      readonly status: 'acknowledged' | 'failed' | 'unknown';
      readonly result?: Json;
      readonly error?: string;
      readonly startMs: number;
      readonly endMs?: number;
    }
  : never;
interface SettledSystem<I extends Operation = Operation, Client = unknown, Context = unknown> {
  readonly operations: readonly CompletedOperation<I>[];
  readonly acknowledged: <Kind extends I['kind']>(
    kind: Kind,
  ) => CompletedOperation<
    I & {
      readonly kind: Kind;
    }
  >[];
  readonly nodes: readonly [ConnectedNode<Client, Context>, ...ConnectedNode<Client, Context>[]];
  readonly roles: Readonly<Record<string, readonly [NodeAddress, ...NodeAddress[]]>>;
  readonly context: Context;
  readonly signal: AbortSignal;
}
interface NodeProgramOptions {
  readonly entry: string | URL;
  readonly args?:
    | readonly (string | number)[]
    | ((node: ClusterNode) => readonly (string | number)[]);
  readonly env?:
    | Readonly<Record<string, string | number>>
    | ((node: ClusterNode) => Readonly<Record<string, string | number>>);
  readonly splitsChunks?: boolean;
}
type DatabaseKind = 'postgres' | 'redis';
interface Role extends Pick<
  ProcessDefinition,
  'command' | 'node' | 'ready' | 'exitsOnPurpose' | 'toleratedFailures'
> {
  readonly database?: DatabaseKind;
  readonly setup?: (database: Pick<NodeAddress, 'url' | 'host' | 'port'>) => unknown;
  readonly nodes?: number;
  readonly listens?: boolean;
  readonly faults?: readonly ProcessFault[];
}
interface Failover {
  readonly lost: number;
  readonly nodes: readonly TargetNode[];
  readonly peers: readonly NodeAddress[];
}
interface FaultTools<Context = unknown> {
  readonly node: StartingNode & NodeWithContext<Context>;
  readonly nodes: readonly NodeWithContext<Context>[];
  readonly stop: () => Promise<void>;
  readonly start: () => Promise<void>;
}
interface CustomFault<Context = unknown> {
  readonly apply: (tools: FaultTools<Context>) => unknown;
  readonly undo?: (tools: FaultTools<Context>) => unknown;
}
declare class Refused extends Error {
  readonly name = 'Refused';
}
declare const PROCESS_FAULTS: readonly [
  'partition',
  'crash',
  'wipe',
  'pause',
  'clock',
  'disk-full',
  'drop',
  'delay',
  'tear',
  'power-loss',
  'silent-crash',
  'client-link',
  'slow-reader',
  'idle',
  'restart',
  'io-error',
  'damage',
];
type ProcessFault = (typeof PROCESS_FAULTS)[number];
interface ProcessDefinition<
  I extends Operation = Operation,
  O = unknown,
  Client = unknown,
  Context = unknown,
  State = unknown,
> {
  readonly name: string;
  readonly description?: string;
  readonly expected?: 'linearizable' | 'violation';
  readonly model: AnyModel;
  readonly operations: Operations;
  readonly guarantees?: readonly Guarantee[];
  readonly rules?: Readonly<Record<string, (system: SettledSystem<I, Client, Context>) => unknown>>;
  readonly retries?: number | Readonly<Partial<Record<I['kind'], number>>>;
  readonly settleMs?: number;
  readonly nodes?: number;
  readonly nodesDownMax?: number;
  readonly toleratedFailures?: number;
  readonly exitsOnPurpose?: boolean | readonly (ProcessFault | 'custom')[];
  readonly role?: string;
  readonly roles?: Readonly<Record<string, Role>>;
  readonly ports?: readonly string[];
  readonly command?: string | ((node: ClusterNode) => string | readonly string[]);
  readonly node?: NodeProgramOptions;
  readonly network?: 'proxies' | 'namespaces';
  readonly cwd?: string;
  readonly ready?: string | RegExp | ((node: StartingNode) => unknown);
  readonly readyWithinMs?: number;
  readonly setup?: (nodes: readonly TargetNode[]) => Context | Promise<Context>;
  readonly teardown?: (context: Context, nodes: readonly TargetNode[]) => unknown;
  readonly connect?: (node: NodeWithContext<Context>) => Client | Promise<Client>;
  readonly close?: (client: Client) => unknown;
  readonly perform: (node: ConnectedNode<Client, Context>, operation: I) => O | Promise<O>;
  readonly timeoutMs?: number;
  readonly leader?: (
    nodes: readonly (TargetNode & {
      readonly context?: Context;
    })[],
  ) => number | null | Promise<number | null>;
  readonly failoverMs?: number;
  readonly failover?: (failover: Failover) => unknown;
  readonly reset?: (nodes: readonly NodeWithContext<Context>[]) => unknown;
  readonly state?: (node: ConnectedNode<Client, Context>) => State | Promise<State>;
  readonly invariants?: Readonly<Record<string, Condition<[nodes: readonly NodeState<State>[]]>>>;
  readonly sometimes?: Readonly<
    Record<string, RegExp | ((nodes: readonly NodeState<State>[]) => boolean)>
  >;
  readonly progressWithinMs?: number;
  readonly strict?: boolean;
  readonly faults?: readonly ProcessFault[];
  readonly customFaults?: Readonly<Record<string, CustomFault<Context>>>;
}
declare function importClient<Exports = Record<string, unknown>>(
  specifier: string,
  parent: string | URL,
): Promise<Exports>;
declare function maelstromSystem(name: string, directory: string): Promise<SystemUnderTest>;
declare function checkSystem(system: SystemUnderTest, host?: HostName): Promise<void>;
type Arguments = Readonly<Record<string, Arbitrary<unknown>>>;
type OperationGenerators = Readonly<Record<string, Arguments>>;
type GeneratedValue<A> = A extends Arbitrary<infer Value> ? Value : never;
type OperationOf<A extends OperationGenerators> = {
  [Kind in keyof A & string]: {
    readonly kind: Kind;
  } & {
    readonly [Name in keyof A[Kind]]: GeneratedValue<A[Kind][Name]>;
  };
}[keyof A & string];
interface ModelOf<Operation> {
  readonly name: string;
  readonly init: () => unknown;
  readonly step: (state: never, operation: Operation, result: never) => unknown;
}
interface Definition<A extends OperationGenerators> {
  readonly name: string;
  readonly description?: string;
  readonly expected?: 'linearizable' | 'violation';
  readonly model: ModelOf<OperationOf<A>>;
  readonly operations: A;
  readonly progressWithinMs?: number;
  readonly strict?: boolean;
}
declare class Aborted extends Error {
  readonly name = 'Aborted';
}
interface Tools {
  readonly slow: Slow;
}
declare const OBJECT_FAULTS: readonly ['crash', 'pause'];
type ObjectFault = (typeof OBJECT_FAULTS)[number];
interface ObjectDefinition<
  A extends OperationGenerators,
  T extends object,
  State = unknown,
> extends Definition<A> {
  readonly open: (tools: Tools) => T | Promise<T>;
  readonly perform?: (object: T, operation: OperationOf<A>) => unknown;
  readonly faults?: readonly ObjectFault[];
  readonly state?: (object: T) => State;
  readonly invariants?: Readonly<
    Record<string, Condition<[state: State, previous: State | undefined]>>
  >;
  readonly sometimes?: Readonly<
    Record<string, (state: State, previous: State | undefined) => boolean>
  >;
}
type OptionalModel<
  D extends {
    readonly model: unknown;
  },
> = Omit<D, 'model'> & Partial<Pick<D, 'model'>>;
type ServerDefinition<
  A extends OperationGenerators,
  Client = unknown,
  Context = unknown,
  State = unknown,
> = Definition<A> &
  Omit<ProcessDefinition<OperationOf<A>, unknown, Client, Context, State>, keyof Definition<A>>;
interface BasicCallbacks {
  readonly command: string | ((node: ProcessNode) => string | readonly string[]);
  readonly ready?: string | RegExp | ((node: TargetNode) => unknown);
}
type ProgramDefinition<A extends OperationGenerators> = Omit<
  ServerDefinition<A>,
  keyof BasicCallbacks
> &
  BasicCallbacks;
declare function defineSystem<
  const A extends OperationGenerators,
  T extends object,
  State = unknown,
>(definition: ObjectDefinition<A, T, State>): SystemUnderTest;
declare function defineSystem<
  const A extends OperationGenerators,
  T extends object,
  State = unknown,
>(
  definition: Omit<ObjectDefinition<A, T, State>, 'open'> & {
    readonly object: ObjectDefinition<A, T, State>['open'];
  },
): SystemUnderTest;
declare function defineSystem<
  const A extends OperationGenerators,
  Client = unknown,
  Context = unknown,
  State = unknown,
>(definition: OptionalModel<ServerDefinition<A, Client, Context, State>>): SystemUnderTest;
interface TestOptions {
  readonly cases?: number | undefined;
  readonly runs?: number | undefined;
  readonly seconds?: number | undefined;
  readonly until?: 'plan' | undefined;
  readonly seed?: number | undefined;
  readonly host?: HostName | undefined;
  readonly faults?: readonly FaultKind[] | undefined;
  readonly strategies?: readonly CampaignStrategy[] | undefined;
  readonly guarantees?: readonly Guarantee[] | undefined;
  readonly shrink?: boolean | undefined;
  readonly allowInconclusive?: boolean | undefined;
  readonly out?: string | undefined;
  readonly replay?: string | undefined;
  readonly signal?: AbortSignal | undefined;
}
declare class ViolationError extends Error {
  readonly name = 'ViolationError';
  readonly scenarioPath: string | null;
  readonly reportPath: string | null;
  constructor(
    message: string,
    run: RunRecord | null,
    scenarioPath: string | null,
    reportPath: string | null,
  );
  get run(): RunRecord | null;
}
declare function testSystem(system: SystemUnderTest, options?: TestOptions): Promise<void>;
declare function fresh(): Arbitrary$1<string>;
interface HttpOperation {
  readonly request: string;
  readonly body?: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly answers: Readonly<Record<number, unknown>>;
}
interface HttpServerDefinition<Context = unknown, State = unknown> extends Omit<
  ProcessDefinition<Operation, unknown, unknown, Context, State>,
  'model' | 'operations' | 'perform' | 'connect' | 'close'
> {
  readonly model?: ProcessDefinition['model'];
  readonly operations: Readonly<Record<string, HttpOperation>>;
}
interface HttpDefinition extends Omit<HttpServerDefinition, keyof BasicCallbacks>, BasicCallbacks {}
declare function httpSystem<Context = unknown, State = unknown>(
  definition: HttpServerDefinition<Context, State>,
): SystemUnderTest;
type ListStep =
  | readonly [action: 'r', key: number, result: null]
  | readonly [action: 'append', key: number, element: number];
type TransactionStep =
  | ListStep
  | readonly [action: 'select' | 'delete', group: number, result: null]
  | readonly [action: 'insert', group: number, id: number]
  | readonly [action: 'rollback'];
type RecordedStep = readonly [action: string, key?: unknown, value?: unknown];
interface ListTransaction<Step = ListStep> {
  readonly steps: readonly Step[];
  readonly pausesMs: readonly number[];
}
interface ListAppendOptions {
  readonly isolation: IsolationLevel;
  readonly keys?: number;
}
interface StepOptions {
  readonly predicates?: boolean;
  readonly rollbacks?: boolean;
}
interface ListAppendWorkload<Step = ListStep> {
  readonly model: ModelOf<unknown>;
  readonly operations: Readonly<
    Record<
      'txn' | 'read',
      {
        readonly [Name in keyof ListTransaction]: Arbitrary<ListTransaction<Step>[Name]>;
      }
    >
  >;
}
declare function listAppend(options: ListAppendOptions): ListAppendWorkload;
declare function listAppend(
  options: ListAppendOptions & StepOptions,
): ListAppendWorkload<TransactionStep>;
interface SqlDialect {
  readonly begin: readonly string[];
  readonly read: (key: number) => string;
  readonly append: (key: number, element: number) => string;
  readonly rows?: {
    readonly select: (group: number) => string;
    readonly insert: (group: number, id: number) => string;
    readonly delete: (group: number) => string;
  };
  readonly query: (sql: string) => Promise<unknown>;
  readonly isAbort: (error: unknown) => boolean;
  readonly isOrdered?: boolean;
}
interface Statement {
  readonly sql: string;
  readonly sent: number;
  readonly done: number;
  readonly result?: readonly number[];
}
interface SqlResult<Step = MicroOperation> {
  readonly steps: readonly Step[];
  readonly statements: readonly Statement[];
}
interface Plan {
  readonly steps: readonly (readonly ['r' | 'append', number, number | null])[];
  readonly pausesMs: readonly number[];
}
declare function runSqlTransaction(transaction: Plan, dialect: SqlDialect): Promise<SqlResult>;
declare function runSqlTransaction(
  transaction: ListTransaction<TransactionStep>,
  dialect: SqlDialect,
): Promise<SqlResult<RecordedStep>>;
type SessionTimer = 'retry' | 'deadline';
type SessionInput =
  | {
      readonly kind: 'invoke';
      readonly request: number;
      readonly operation: KvOperation;
      readonly read: ReadMode;
      readonly abortAfterMs?: number;
      readonly abortBy?: 'close';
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
      readonly target?: ReplicaId;
    };
type TimerName = 'election' | 'heartbeat' | 'snapshot';
type Input =
  | {
      readonly kind: 'start';
      readonly disk: DiskContents;
      readonly freshLife: number;
      readonly namesAfter?: number;
      readonly mayBeRestored?: true;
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
      readonly mark: CoveragePoint;
    };
type InvariantId =
  | 'chosen-once'
  | 'one-proposal-a-ballot'
  | 'promise-kept'
  | 'applied-past-decided'
  | 'same-state'
  | 'state-kept'
  | 'one-configuration'
  | 'chosen-before-decided'
  | 'told-is-durable'
  | 'result-kept'
  | 'change-as-asked'
  | 'snapshot-whole'
  | 'ended-is-gone'
  | 'own-folder'
  | 'ends-as-asked'
  | 'changes-told'
  | 'books-right'
  | 'limits-kept'
  | 'answer-owed'
  | 'range-is-state'
  | 'gets-on'
  | 'reign-ends'
  | 'leader-stays';
interface SentFrame {
  readonly frame: number;
  readonly to: string;
  readonly arrivals: readonly number[];
  readonly because: 'sent' | 'noise' | 'fault' | 'override' | 'down';
  readonly isHeld?: true;
}
interface LinkEvent {
  readonly peer: number;
  readonly isUp: boolean;
  readonly hello?: {
    readonly addresses: readonly number[];
    readonly settings?: Pick<Settings, 'sessionTtlMs' | 'pipelineMax'>;
  } | null;
}
interface Step<StepInput, StepEffect> {
  readonly step: number;
  readonly atMs: number;
  readonly input: StepInput;
  readonly link?: LinkEvent;
  readonly frame: number | null;
  readonly effects: readonly StepEffect[];
  readonly sent: readonly SentFrame[];
}
interface ClientOperations {
  readonly store: KvOperation;
}
interface Scenario {
  readonly operatorProgress?: {
    readonly writers: number;
  };
}
interface ClusterPlan {
  readonly settings?: Partial<Settings>;
  readonly quorums?: {
    readonly phase1: number;
    readonly phase2: number;
  };
  readonly software?: Format;
  readonly clockOffsetsMs?: readonly number[];
  readonly fullStack?: true;
  readonly disconnects?: true;
}
interface ClientPlan {
  readonly rounds?: number;
}
interface PlannedOperation {
  readonly read?: 'here';
  readonly abortAfterMs?: number;
  readonly abortBy?: 'close';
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
interface Marks extends Record<CoveragePoint, true> {}
interface Invariants extends Record<InvariantId, true> {}
interface TraceEntries {
  readonly replica: Step<Input, Effect> & {
    readonly replica: number;
  };
  readonly client: Step<SessionInput, SessionEffect> & {
    readonly session: number;
  };
}
declare function simulate(
  scenario: Scenario,
  code: ProtocolRules,
  options?: RunOptions & {
    readonly hash?: true;
  },
): DeterministicOutcome;
declare function simulate(
  scenario: Scenario,
  code: ProtocolRules,
  options?: RunOptions,
): RunOutcome;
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
              fail: 'fail';
              info: 'info';
              invoke: 'invoke';
              ok: 'ok';
            }>;
            time: z.ZodNumber;
            input: z.ZodExactOptional<
              z.ZodType<KvOperation, unknown, z.core.$ZodTypeInternals<KvOperation, unknown>>
            >;
            output: z.ZodExactOptional<
              z.ZodType<KvResult, unknown, z.core.$ZodTypeInternals<KvResult, unknown>>
            >;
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
              fail: 'fail';
              info: 'info';
              invoke: 'invoke';
              ok: 'ok';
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
              fail: 'fail';
              info: 'info';
              invoke: 'invoke';
              ok: 'ok';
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
  text: string | (() => Iterable<string>),
  fileName: string,
  spec: Spec,
): EventsOf<Spec>;
declare function formatHistory(events: History<unknown, unknown>): string;
declare function parseScenario(text: string, fileName: string): Scenario;
declare function formatScenario(scenario: Scenario): string;
declare function parseRun(text: string, fileName: string): RunRecord;
declare function newGenerator(settings: GeneratorSettings): Generator$1;
declare function draftArbitrary(limits: DraftLimits): Generator$1['arbitrary'];
declare const interpret: Interpret;
type ReplayedSteps = Generator<unknown, string, undefined>;
interface OperationSummary extends Pick<OperationStats, 'ok' | 'fail' | 'info'> {
  readonly latencyMs: Quantiles;
}
interface FaultConditionSummary extends OperationSummary {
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
  readonly mix: CaseMix;
  readonly service: {
    readonly operations: Readonly<Record<string, OperationSummary>>;
    readonly during: Readonly<Record<string, FaultConditionSummary>>;
  };
  readonly discovery: {
    readonly marks: Discovery;
    readonly states: Discovery | null;
    readonly paid: Counts;
  };
}
interface Revision {
  readonly commit: string | null;
  readonly changed: boolean;
  readonly at: string;
}
interface StatusSummary {
  readonly firstSeen: Revision | null;
  readonly lastReproduced: Revision | null;
  readonly passesSince: number;
}
interface CorpusSummary extends Doubts {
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
  readonly nearby?:
    | {
        readonly verdict: Verdict;
        readonly signature: string | null;
        readonly warning?: string | undefined;
      }
    | undefined;
}
interface RuleBreach {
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
  readonly breach: RuleBreach | null;
}
type ReplicaStateSource =
  | {
      readonly kind: 'none';
      readonly why: string;
    }
  | {
      readonly kind: 'again';
      readonly watch: () => ReplayedSteps;
      readonly watchSound: (() => ReplayedSteps) | null;
      readonly questions: Readonly<Record<string, string>>;
    };
interface RunReportOptions {
  readonly command: string;
  readonly version: string;
  readonly broken?: BrokenRule | null;
  readonly sound?: RunRecord;
  readonly states?: ReplicaStateSource;
  readonly nodeFiles?: readonly string[];
}
interface CampaignSummary extends Assessment {
  readonly system: string;
  readonly host: string;
  readonly seed: number;
  readonly commits?: readonly string[] | undefined;
  readonly cases: number;
  readonly casesPerSecond: number;
  readonly operations: number;
  readonly virtualSeconds: number;
  readonly realSeconds?: number | undefined;
  readonly property?: string | undefined;
  readonly measurements?: Readonly<Record<string, number>> | undefined;
  readonly verdicts: {
    readonly linearizable: number;
    readonly holds?: number | undefined;
    readonly violation: number;
    readonly unknown: number;
  };
  readonly guarantees?:
    | readonly (GuaranteeCounts & {
        readonly guarantee: Guarantee;
      })[]
    | undefined;
  readonly coverage?: Coverage | undefined;
  readonly marks?: readonly string[] | undefined;
  readonly mix?: CaseMix | undefined;
  readonly service?: CampaignCounts['service'] | undefined;
  readonly discovery?: CampaignCounts['discovery'] | undefined;
  readonly counts?:
    | (Pick<CaseStatistics, 'firstSeen' | 'states'> & Partial<Pick<CaseStatistics, 'service'>>)
    | undefined;
  readonly ended?: StopReason | undefined;
  readonly allowInconclusive?: boolean | undefined;
  readonly corpus?: readonly CorpusSummary[] | undefined;
  readonly findings: readonly CampaignFinding[];
  readonly others?: readonly UnanalyzedFailure[] | undefined;
  readonly unknowns?: readonly UnknownCaseSummary[] | undefined;
  readonly broken?:
    | readonly {
        readonly cases: number;
      }[]
    | undefined;
}
interface UnanalyzedFailure {
  readonly signature: string;
  readonly case: number;
  readonly scenario: string;
}
interface UnknownCaseSummary {
  readonly case: number;
  readonly why: string;
  readonly command: string;
  readonly nodeFiles?: readonly string[];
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
  readonly extra: RunReportOptions;
}
declare function narrateRun(record: RunRecord, linesMax?: number, hasVerdict?: boolean): string[];
declare function renderRunReport(record: RunRecord, extra: RunReportOptions): Promise<string>;
declare function renderCampaignReport(
  campaign: CampaignSummary,
  findings: readonly (FindingReport | null)[],
  extra: Pick<RunReportOptions, 'command' | 'version'>,
): Promise<string>;
declare function describeUnapplied(scenario: Scenario, outcome: RunOutcome): string[];
interface VariationSearch {
  readonly system: SystemUnderTest;
  readonly scenario: Scenario;
  readonly host?: HostName | undefined;
  readonly guarantees?: readonly Guarantee[] | undefined;
  readonly signature?: string | null | undefined;
  readonly runsMax?: number | undefined;
  readonly msMax?: number | undefined;
  readonly statesMax?: number | null | undefined;
  readonly stepsMax?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}
interface VariationResult extends Doubts {
  readonly variations: number;
  readonly passed: number;
  readonly undecided?: string;
  readonly warning?: string;
  readonly failure: RunRecord | null;
}
declare function searchVariations(search: VariationSearch): Promise<VariationResult>;
type Execute = (scenario: Scenario, options?: RunOptions) => Promise<RunOutcome>;
interface TargetFailure {
  readonly signature: string;
  readonly guarantees: readonly Guarantee[];
  readonly statesMax?: number | null | undefined;
}
interface FailedRun {
  readonly outcome: RunOutcome;
  readonly judgement: RunCheckResult;
}
interface FlakyShrinkRequest extends TargetFailure {
  readonly scenario: Scenario;
  readonly execute: Execute;
  readonly operations?: Operations;
  readonly shrinking?: ShrinkHooks;
  readonly isRealTime?: boolean;
  readonly failed?: FailedRun;
  readonly times: number;
  readonly runsMax: number;
  readonly msMax: number;
  readonly elapsedMs: () => number;
  readonly signal: AbortSignal;
}
interface FlakyShrinkResult {
  readonly scenario: Scenario;
  readonly rate: Rate;
  readonly rateBefore: Rate;
  readonly runs: number;
  readonly finished: boolean;
}
declare const SHRINK_RUNS_MAX: number;
interface ShrinkRequest {
  readonly scenario: Scenario;
  readonly signature: string;
  readonly willDo?: (signature: string) => boolean;
  readonly guarantees?: readonly Guarantee[];
  readonly statesMax?: number | null | undefined;
  readonly execute: Execute;
  readonly drawn?: GeneratedCase;
  readonly faults?: readonly FaultKind[];
  readonly known?: readonly Scenario[];
  readonly failed?: FailedRun;
  readonly shouldStop?: () => boolean;
  readonly runsMax?: number;
  readonly isThrifty?: boolean;
  readonly recordsSteps?: boolean;
  readonly operations?: Operations;
  readonly shrinking?: ShrinkHooks;
}
interface ShrinkResult {
  readonly scenario: Scenario;
  readonly runs: number;
  readonly slipped: ReadonlyMap<string, Scenario>;
  readonly finished: boolean;
  readonly failed?: FailedRun | undefined;
}
declare function shrink(request: ShrinkRequest): Promise<ShrinkResult>;
declare function shrinkFlaky(request: FlakyShrinkRequest): Promise<FlakyShrinkResult | null>;
declare class InconclusiveError extends Error {
  readonly name = 'InconclusiveError';
  constructor(result: CampaignResult);
  get result(): CampaignResult;
}
declare function formatRun({ nodeFiles: _, ...record }: RunRecord): string;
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
      other: 'other';
      passes: 'passes';
      reproduces: 'reproduces';
      unknown: 'unknown';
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
    originalSignature: z.ZodOptional<z.ZodString>;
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
        live: z.ZodOptional<z.ZodNullable<z.ZodBoolean>>;
        liveError: z.ZodOptional<z.ZodString>;
        liveSkipped: z.ZodOptional<
          z.ZodEnum<{
            'no-settle-time': 'no-settle-time';
            'outside-server': 'outside-server';
            'too-slow': 'too-slow';
          }>
        >;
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
    evidence: z.ZodOptional<
      z.ZodObject<
        {
          cases: z.ZodNumber;
          declaresOperations: z.ZodBoolean;
          completed: z.ZodRecord<z.ZodString, z.ZodNumber>;
          errors: z.ZodRecord<z.ZodString, z.ZodString>;
          casMismatches: z.ZodNumber;
          overlaps: z.ZodNumber;
          concurrentCases: z.ZodNumber;
          faults: z.ZodRecord<z.ZodString, z.ZodNumber>;
          ineffectiveFaults: z.ZodRecord<z.ZodString, z.ZodString>;
          requiredMarks: z.ZodOptional<z.ZodReadonly<z.ZodArray<z.ZodString>>>;
          reach: z.ZodOptional<
            z.ZodObject<
              {
                crashPoints: z.ZodRecord<z.ZodString, z.ZodNumber>;
                timers: z.ZodRecord<z.ZodString, z.ZodNumber>;
                idleMs: z.ZodNumber;
                unobserved: z.ZodReadonly<z.ZodArray<z.ZodString>>;
                exits: z.ZodOptional<z.ZodRecord<z.ZodString, z.ZodString>>;
              },
              z.core.$strict
            >
          >;
          plan: z.ZodOptional<
            z.ZodObject<
              {
                rows: z.ZodReadonly<
                  z.ZodArray<
                    z.ZodObject<
                      {
                        place: z.ZodString;
                        fault: z.ZodString;
                        planned: z.ZodNumber;
                        run: z.ZodNumber;
                        missed: z.ZodNumber;
                        cost: z.ZodNumber;
                      },
                      z.core.$strict
                    >
                  >
                >;
                isGrowing: z.ZodBoolean;
                gaps: z.ZodReadonly<z.ZodArray<z.ZodString>>;
              },
              z.core.$strict
            >
          >;
          doubts: z.ZodOptional<
            z.ZodReadonly<
              z.ZodArray<
                z.ZodObject<
                  {
                    id: z.ZodString;
                    observation: z.ZodString;
                    remedy: z.ZodString;
                  },
                  z.core.$strict
                >
              >
            >
          >;
          uncaughtError: z.ZodNullable<z.ZodString>;
        },
        z.core.$strict
      >
    >;
    inconclusive: z.ZodOptional<
      z.ZodArray<
        z.ZodObject<
          {
            reason: z.ZodString;
            remedy: z.ZodString;
            mayBeChance: z.ZodBoolean;
          },
          z.core.$strict
        >
      >
    >;
    vacuous: z.ZodOptional<z.ZodArray<z.ZodString>>;
    allowInconclusive: z.ZodOptional<z.ZodBoolean>;
    format: z.ZodLiteral<'linlab/campaign@1'>;
    system: z.ZodString;
    systemGiven: z.ZodOptional<z.ZodString>;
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
    property: z.ZodOptional<z.ZodString>;
    measurements: z.ZodOptional<z.ZodRecord<z.ZodString, z.ZodNumber>>;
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
              'at-least-once': 'at-least-once';
              'at-most-once': 'at-most-once';
              eventual: 'eventual';
              'exactly-once': 'exactly-once';
              'in-order': 'in-order';
              linearizable: 'linearizable';
              'monotonic-reads': 'monotonic-reads';
              'monotonic-writes': 'monotonic-writes';
              'read-your-writes': 'read-your-writes';
              'same-state': 'same-state';
              sequential: 'sequential';
              session: 'session';
              'writes-follow-reads': 'writes-follow-reads';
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
    faults: z.ZodOptional<z.ZodArray<z.ZodString>>;
    leftOut: z.ZodOptional<
      z.ZodArray<
        z.ZodObject<
          {
            fault: z.ZodString;
            why: z.ZodString;
          },
          z.core.$strict
        >
      >
    >;
    shard: z.ZodOptional<
      z.ZodObject<
        {
          index: z.ZodInt;
          of: z.ZodInt;
        },
        z.core.$strict
      >
    >;
    missingShards: z.ZodOptional<z.ZodArray<z.ZodInt>>;
    ended: z.ZodOptional<
      z.ZodDiscriminatedUnion<
        [
          z.ZodObject<
            {
              kind: z.ZodEnum<{
                cases: 'cases';
                findings: 'findings';
                interrupt: 'interrupt';
                time: 'time';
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
              holds: 'holds';
              linearizable: 'linearizable';
              unknown: 'unknown';
              violation: 'violation';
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
                        other: 'other';
                        passes: 'passes';
                        reproduces: 'reproduces';
                        unknown: 'unknown';
                      }>;
                    },
                    z.core.$strict
                  >;
                },
                z.core.$strict
              >
            >;
            unapplied: z.ZodOptional<z.ZodArray<z.ZodString>>;
            doubts: z.ZodOptional<
              z.ZodReadonly<
                z.ZodArray<
                  z.ZodObject<
                    {
                      id: z.ZodString;
                      observation: z.ZodString;
                      remedy: z.ZodString;
                    },
                    z.core.$strict
                  >
                >
              >
            >;
            nearby: z.ZodOptional<
              z.ZodObject<
                {
                  verdict: z.ZodEnum<{
                    holds: 'holds';
                    unknown: 'unknown';
                    violation: 'violation';
                  }>;
                  signature: z.ZodNullable<z.ZodString>;
                  variations: z.ZodNumber;
                  passed: z.ZodNumber;
                  undecided: z.ZodOptional<z.ZodString>;
                  warning: z.ZodOptional<z.ZodString>;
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
          originalSignature: z.ZodOptional<z.ZodString>;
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
              live: z.ZodOptional<z.ZodNullable<z.ZodBoolean>>;
              liveError: z.ZodOptional<z.ZodString>;
              liveSkipped: z.ZodOptional<
                z.ZodEnum<{
                  'no-settle-time': 'no-settle-time';
                  'outside-server': 'outside-server';
                  'too-slow': 'too-slow';
                }>
              >;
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
            stepsMax: z.ZodExactOptional<z.ZodNumber>;
          },
          z.core.$strict
        >
      >
    >;
    out: z.ZodString;
    realSeconds: z.ZodOptional<z.ZodNumber>;
  },
  z.core.$strict
>;
declare const replaySchema: z.ZodObject<
  {
    format: z.ZodLiteral<'linlab/replay@1'>;
    verdict: z.ZodEnum<{
      holds: 'holds';
      linearizable: 'linearizable';
      unknown: 'unknown';
      violation: 'violation';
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
              'at-least-once': 'at-least-once';
              'at-most-once': 'at-most-once';
              eventual: 'eventual';
              'exactly-once': 'exactly-once';
              'in-order': 'in-order';
              linearizable: 'linearizable';
              'monotonic-reads': 'monotonic-reads';
              'monotonic-writes': 'monotonic-writes';
              'read-your-writes': 'read-your-writes';
              'same-state': 'same-state';
              sequential: 'sequential';
              session: 'session';
              'writes-follow-reads': 'writes-follow-reads';
            }>;
            verdict: z.ZodEnum<{
              holds: 'holds';
              unknown: 'unknown';
              violation: 'violation';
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
    signature: z.ZodOptional<z.ZodString>;
    unapplied: z.ZodOptional<z.ZodArray<z.ZodString>>;
    doubts: z.ZodOptional<
      z.ZodReadonly<
        z.ZodArray<
          z.ZodObject<
            {
              id: z.ZodString;
              observation: z.ZodString;
              remedy: z.ZodString;
            },
            z.core.$strict
          >
        >
      >
    >;
    nearby: z.ZodOptional<
      z.ZodObject<
        {
          verdict: z.ZodEnum<{
            holds: 'holds';
            unknown: 'unknown';
            violation: 'violation';
          }>;
          signature: z.ZodNullable<z.ZodString>;
          variations: z.ZodNumber;
          passed: z.ZodNumber;
          undecided: z.ZodOptional<z.ZodString>;
          warning: z.ZodOptional<z.ZodString>;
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
                      other: 'other';
                      passes: 'passes';
                      reproduces: 'reproduces';
                      unknown: 'unknown';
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
            fails: 'fails';
            passes: 'passes';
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
        live: z.ZodOptional<z.ZodNullable<z.ZodBoolean>>;
        liveError: z.ZodOptional<z.ZodString>;
        liveSkipped: z.ZodOptional<
          z.ZodEnum<{
            'no-settle-time': 'no-settle-time';
            'outside-server': 'outside-server';
            'too-slow': 'too-slow';
          }>
        >;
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
declare function scenarioArbitrary(settings: GeneratorSettings): fc.Arbitrary<Scenario>;
declare function runCampaign(options: CampaignOptions): Promise<CampaignResult>;
declare function runCampaign(request: CampaignRequest): Promise<CampaignResult>;
export {
  CAMPAIGN_STRATEGIES as ARMS,
  Aborted,
  CAMPAIGN_STRATEGIES,
  CORRECT_CODE,
  CORRECT_RULES,
  CORRECT_SESSION_RULES,
  CORRECT_STORE,
  Change,
  Configuration,
  DEFAULT_LIMITS,
  FIRST_FAULT_KINDS as FAULT_KINDS,
  FOLDER_FAULTS,
  Format,
  GUARANTEES,
  HostError,
  InconclusiveError,
  InputError,
  KvOperation,
  KvResult,
  PROTOCOL_VERSION,
  Refused,
  SHRINK_RUNS_MAX,
  CORRECT_CODE as SOUND_CODE,
  CORRECT_RULES as SOUND_RULES,
  CORRECT_SESSION_RULES as SOUND_SESSION_RULES,
  CORRECT_STORE as SOUND_STORE,
  STRATEGIES,
  SYSTEMS,
  Settings,
  ViolationError,
  checkGuarantees,
  checkRun,
  checkSystem,
  defineSystem,
  deployedStore,
  describeEvidence,
  describeRate,
  describeUnapplied,
  draftArbitrary,
  generateCase as drawnOf,
  failureRate,
  findSystem,
  formatHistory,
  formatRun,
  formatScenario,
  fresh,
  generateCase,
  generateScenario,
  checkGuarantees as guaranteesKept,
  httpSystem,
  importClient,
  interpret,
  checkRun as judge,
  kvpaxos,
  listAppend,
  maelstromSystem as maelstromNamed,
  maelstromSystem,
  narrateRun,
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
  failureRate as rateOf,
  renderCampaignReport,
  renderRunReport,
  runCampaign,
  runRecord,
  runSqlTransaction,
  scenarioArbitrary,
  generateScenario as scenarioOf,
  searchVariations,
  sessionMapping,
  sessionMapping as sessionsIn,
  shrink,
  shrinkFlaky,
  simulate,
  findSystem as systemNamed,
  narrateRun as tellStory,
  testSystem,
};
export type {
  CampaignStrategy as Arm,
  OperationGenerators as Asked,
  TargetNode as AskedNode,
  Backend,
  BatchResult,
  BisectOutput,
  BrokenCase,
  CampaignOptions,
  CampaignOutput,
  CampaignRequest,
  CampaignResult,
  CampaignState,
  CampaignStrategy,
  CampaignSummary,
  CaseStatistics,
  ClientPlan,
  ClusterNode,
  ClusterPlan,
  ProtocolRules as Code,
  ConnectedNode,
  Coverage,
  CustomFault,
  Draft,
  DraftLimits,
  GeneratedCase as Drawn,
  StopReason as End,
  ErrorOutput,
  Evidence,
  EvidenceGap,
  Expectation,
  Failover,
  Fault,
  FaultKind,
  FaultTools,
  Finding,
  FindingOutput,
  FindingReport,
  FlakyShrinkRequest as FlakyRequest,
  FlakyShrinkRequest,
  FlakyShrinkResult,
  FlakyShrinkResult as FlakyShrunk,
  GeneratedCase,
  Generator$1 as Generator,
  GeneratorSettings,
  GrantedLease,
  Guarantee,
  GuaranteeCounts,
  GuaranteeResult,
  HistoryFile,
  HostName,
  HttpDefinition,
  HttpOperation,
  HttpServerDefinition,
  InputProblem,
  RunCheckResult as Judgement,
  GuaranteeResult as Kept,
  GuaranteeCounts as KeptCounts,
  KvpaxosSystem,
  Link,
  ListAppendOptions,
  ListAppendWorkload,
  ListStep,
  ListTransaction,
  Membership,
  MessageAddress,
  NodeAddress,
  NodeProgramOptions,
  NodeState,
  Noise,
  ObjectDefinition,
  OperationGenerators,
  OperationOf,
  OperationOutcome,
  Override,
  PartitionShape,
  Plan$1 as Plan,
  PlannedOperation,
  ProcessNode,
  ProgramDefinition,
  Progress,
  ProtocolRules,
  Provenance,
  RunEnvironment as RanOn,
  Rate,
  ReplayOutput,
  Role,
  Rules,
  RunCheckResult,
  RunEnvironment,
  RunReportOptions as RunExtra,
  RunFailure,
  RunOptions,
  RunOutcome,
  RunRecord,
  RunReportOptions,
  RunningSystem,
  Scenario,
  SearchLimits,
  SentFrame,
  ServerDefinition,
  SessionMapping,
  SessionMapping as SessionOf,
  SessionRules,
  SettledSystem,
  Shard,
  ShrinkOutput,
  ShrinkRequest,
  ShrinkResult,
  ShrinkResult as Shrunk,
  SpecName,
  SqlDialect,
  SqlResult,
  StartingNode,
  StatusLine,
  StopReason,
  Strategy,
  CaseStatistics as Sum,
  SystemUnderTest,
  Target,
  TargetNode,
  TestOptions,
  Tools,
  TraceEntry,
  TransactionStep,
  Variant,
  VariationResult,
  VariationSearch,
  Verdict,
  Vocabulary,
};
