import * as fc from 'fast-check';
import { Arbitrary } from 'fast-check';
import { KvInput, KvOutput } from './porcupine-ts.js';
import { Model } from './porcupine-ts.js';
import { History } from './porcupine-ts.js';
import * as z from 'zod';
import {
  KvResult,
  Ballot,
  Accepted,
  Snapshot,
  Command,
  Entry,
  Report,
  SnapshotHeader,
  SessionEntry,
  KvOperation,
  CommitRule,
  ClientReply,
  ClientMessage,
  PeerMessage,
} from './shared/message.js';
import { ReadMode } from './linlab-client.js';
import { ReplicaId, Slot, ClientId, Configuration, Change, Mark, Format } from './shared/marks.js';
export { Member } from './shared/marks.js';
import { Settings } from './shared/settings.js';
export { DEFAULT_SETTINGS } from './shared/settings.js';
import { Slow } from './porcupine-ts-race.js';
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
interface OnReplica extends Timed {
  readonly target: Target;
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
interface Faults {
  readonly partition: {
    readonly shape: PartitionShape;
  } & Timed;
  readonly crash: OnReplica;
  readonly tear: OnReplica;
  readonly damage: {
    readonly recent?: true;
    readonly unreadable?: true;
  } & OnReplica;
  readonly wipe: {
    readonly old?: true;
  } & OnReplica;
  readonly 'disk-full': {
    readonly io?: true;
  } & OnReplica;
  readonly pause: OnReplica;
  readonly clock: {
    readonly byMs: number;
    readonly drifts?: true;
  } & OnReplica;
  readonly drop: OnLinks;
  readonly delay: {
    readonly maxMs: number;
    readonly steady?: true;
  } & OnLinks;
  readonly duplicate: {
    readonly maxMs: number;
  } & OnLinks;
  readonly reorder: {
    readonly maxMs: number;
  } & OnLinks;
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
type Guarantee = (typeof GUARANTEES)[number];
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
interface Operations {
  readonly kinds: readonly string[];
  readonly draw: (kind: string, seed: number, nth: number) => Operation;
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
interface Reading {
  readonly replicas: number;
  readonly faults: readonly FaultKind[];
  readonly strategy: Strategy;
  readonly index?: number;
}
type Interpret = (draft: Draft, reading: Reading) => Scenario;
interface OwnCases {
  readonly interpret: Interpret;
  readonly knobs?: KnobsMax;
  readonly features: (scenario: Scenario) => readonly string[];
}
interface Asked$1 {
  readonly operations: Operations;
  readonly noise: readonly (keyof Noise)[];
  readonly failoverMs?: number;
  readonly isRealTime?: boolean;
}
interface SearchLimits extends DraftLimits {
  readonly strategies?: readonly Arm[];
  readonly faults?: readonly FaultKind[];
}
interface GeneratorSettings extends SearchLimits, Partial<OwnCases> {
  readonly replicas: number;
  readonly faults: readonly FaultKind[];
  readonly asked?: Asked$1;
}
declare const DEFAULT_LIMITS: SearchLimits;
interface Generator$1 {
  readonly settings: GeneratorSettings;
  readonly arbitrary: fc.Arbitrary<Draft>;
}
interface Drawn$1 {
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
): Drawn$1;
declare function scenarioOf(generator: Generator$1, seed: number, index: number): Scenario;
interface Arrival {
  readonly atMs: number;
  readonly lost?: 'partition' | 'crash' | 'late';
}
interface CarriedMessage {
  readonly from: string;
  readonly to: string;
  readonly type: string;
  readonly content: string;
  readonly sentMs: number;
  readonly arrivals: readonly Arrival[];
}
interface Complaint {
  readonly anomaly: string;
  readonly sentence: string;
  readonly core: readonly number[];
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
interface Marks {}
interface Invariants {}
type RunFailure =
  | {
      readonly kind: 'invariant';
      readonly id: keyof Invariants;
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
}
interface RunOutcome extends RunLog {
  readonly history: History<ClientOperation, KvOutput>;
  readonly model?: AnyModel;
  readonly complaint?: Complaint;
  readonly messages?: readonly CarriedMessage[];
  readonly failures: readonly RunFailure[];
  readonly traceHash: string | null;
  readonly steps: number;
  readonly isCutShort?: true;
  readonly undecided?: string;
  readonly virtualMs: number;
  readonly marks: ReadonlyMap<keyof Marks, number>;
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
  readonly stepsMax?: number;
}
interface Vocabulary {
  readonly replicasSend?: readonly string[];
  readonly clientsSend?: readonly string[];
  readonly records?: readonly string[];
  readonly marks?: readonly string[];
}
type Choose = <T>(among: readonly [T, ...T[]]) => T;
interface Named {
  readonly replica: (index: Target, ...path: readonly PropertyKey[]) => void;
  readonly once: (
    members: readonly number[],
    path: readonly PropertyKey[],
    expected: string,
    seen?: Set<number>,
  ) => void;
}
interface Naming {
  readonly has: (id: number) => boolean;
  readonly name: (id: number) => number;
}
interface FaultFrame {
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
  readonly check: (fault: Faults[Kind], named: Named) => void;
  readonly draw: (
    draft: FaultDraft,
    frame: FaultFrame,
  ) => Omit<Faults[Kind], keyof Timed> & Partial<Timed>;
  readonly renamed: (fault: Faults[Kind], naming: Naming) => Faults[Kind];
  readonly elsewhere?: (target: Target, choose: Choose) => Partial<Faults[Kind]>;
  readonly isWorseCrash?: true;
  readonly state?: 'down' | 'paused' | 'failing';
  readonly isAsked?: true;
  readonly tell: (fault: Faults[Kind], who: string, size: number | null) => string;
  readonly more?: string;
  readonly tellEnd?: (who: string) => string;
  readonly label?: (fault: Faults[Kind], who: string) => string;
}
type FaultDescriptors = {
  readonly [Kind in FaultKind]?: FaultDescriptor<Kind>;
};
interface SpecialCluster {
  readonly plan: () => ClusterPlan;
  readonly take: (plan: ClusterPlan) => Promise<boolean>;
}
type Standard = 'simple' | 'paired';
interface Retelling {
  readonly scenario: Scenario;
  readonly signature: string;
  readonly faults: readonly FaultKind[];
}
interface Shrinking {
  readonly rareIn?: (scenario: Scenario) => readonly string[];
  readonly faults: FaultDescriptors;
  readonly simpler: (operation: ClientOperation, scenario: Scenario) => Iterable<ClientOperation>;
  readonly usual: (planned: PlannedOperation) => PlannedOperation;
  readonly endingAsUsual: (scenario: Scenario) => Scenario;
  readonly firstLeader: readonly Override['kind'][];
  readonly renamed: (scenario: Scenario) => Scenario;
  readonly tidy: (cluster: ClusterPlan, replicas: number) => ClusterPlan;
  readonly makeOrdinary: (cluster: SpecialCluster) => Promise<void>;
  readonly usualCluster: (scenario: Scenario) => ClusterPlan | undefined;
  readonly standards: (failure: Retelling, standard: Standard) => Iterable<Scenario>;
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
  readonly version?: number;
  readonly faults: readonly FaultKind[];
  readonly faultsOn?: (host: HostName) => readonly FaultKind[];
  readonly otherFaults?: readonly FaultKind[];
  readonly impossible?: (kinds: readonly FaultKind[]) => Promise<readonly Impossible[]>;
  readonly operations?: Operations;
  readonly model?: AnyModel;
  readonly cases?: () => Promise<OwnCases>;
  readonly nodes?: number;
  readonly failoverMs?: number;
  readonly noise?: readonly (keyof Noise)[];
  readonly shrinkRunsMax?: number;
  readonly marks?: readonly string[];
  readonly vocabulary?: Vocabulary;
  readonly replicas?: number;
  readonly known?: () => Promise<readonly Scenario[]>;
  readonly shrinking?: () => Promise<Shrinking>;
  readonly start: (host: HostName) => Promise<RunningSystem>;
}
interface Impossible {
  readonly fault: FaultKind;
  readonly why: string;
}
declare class HostError extends Error {
  readonly name = 'HostError';
  readonly code: string;
  constructor(code: string, message: string, cause?: unknown);
}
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
  model?: AnyModel,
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
type Judged$1 = Pick<
  RunOutcome,
  'history' | 'failures' | 'isCutShort' | 'undecided' | 'model' | 'complaint'
> &
  Partial<Pick<RunOutcome, 'steps'>>;
declare function judge(
  outcome: Judged$1,
  guarantees?: readonly Guarantee[],
  sessionOf?: SessionOf,
  statesMax?: number | null,
): Judgement;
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
interface Rate {
  readonly runs: number;
  readonly reproduced: number;
  readonly low: number;
  readonly high: number;
}
declare function rateOf(reproduced: number, runs: number): Rate;
declare function describeRate({ runs, reproduced, low, high }: Rate): string;
interface RunRecord extends RunLog {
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
  readonly isCutShort?: true;
  readonly undecided?: string;
  readonly virtualMs: number;
  readonly trace: readonly TraceEntry[] | null;
  readonly messages?: readonly CarriedMessage[];
  readonly faultPeriods?: readonly FaultPeriod[];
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
type FolderOf = number | 'another-cluster';
interface Faults {
  readonly upgrade: OnReplica;
  readonly 'wrong-folder': {
    readonly of: FolderOf;
  } & OnReplica;
  readonly 'second-start': OnReplica;
  readonly reconfigure: {
    readonly change: Membership;
  } & Timed;
  readonly transfer: {
    readonly to: number;
  } & Timed;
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
interface SessionState$1 {
  readonly last: number;
  readonly activeMs: number;
  readonly results: readonly (readonly [sequence: number, result: KvResult])[];
}
interface SessionTable {
  readonly sessions: Map<number, SessionState$1>;
  digest: number;
  readonly changed?: Set<number>;
  readonly added?: Map<number, number>;
  newest?: number;
}
interface Owner {
  readonly cluster: string;
  readonly replica: number;
}
interface FolderRules {
  readonly bytesRead: (count: number, asked: number) => number;
  readonly isOwnFolder: (found: Owner, own: Owner) => boolean;
  readonly isHolderGone: (answers: boolean, isSeen: boolean) => boolean;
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
interface Chosen {
  readonly from: Slot;
  readonly upTo: Slot;
}
interface DiskContents {
  readonly records: readonly RecoveredRecord[];
  readonly snapshot: Snapshot | null;
  readonly compactedTo: Slot;
  readonly isDoubtful: boolean;
  readonly chosen?: Chosen;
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
interface Rules extends Partial<FolderRules> {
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
  readonly reports?: (accepted: readonly Report[], unitsMax: number) => readonly Report[];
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
  readonly commits?: CommitRule;
  readonly answered: (
    waiting: ReadonlyMap<number, Asker>,
    slot: Slot,
    key: number,
  ) => Asker | undefined;
  readonly stopsWaiting: (waiting?: number) => boolean;
  readonly resultAgain: (session: SessionState$1, sequence: number) => KvResult | undefined;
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
  readonly hasForerunners?: boolean;
}
declare const SOUND_CODE: Code;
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
declare function maelstromNamed(name: string, folder: string): Promise<SystemUnderTest>;
declare function checkSystem(system: SystemUnderTest, host?: HostName): Promise<void>;
type Arguments = Readonly<Record<string, Arbitrary<unknown>>>;
type Asked = Readonly<Record<string, Arguments>>;
type Drawn<A> = A extends Arbitrary<infer Value> ? Value : never;
type OperationOf<A extends Asked> = {
  [Kind in keyof A & string]: {
    readonly kind: Kind;
  } & {
    readonly [Name in keyof A[Kind]]: Drawn<A[Kind][Name]>;
  };
}[keyof A & string];
interface ModelOf<Operation> {
  readonly name: string;
  readonly init: () => unknown;
  readonly step: (state: never, operation: Operation, answer: never) => unknown;
}
interface Definition<A extends Asked> {
  readonly name: string;
  readonly description?: string;
  readonly expected?: 'linearizable' | 'violation';
  readonly model: ModelOf<OperationOf<A>>;
  readonly operations: A;
}
interface Tools {
  readonly slow: Slow;
}
declare const OBJECT_FAULTS: readonly ['crash', 'pause'];
type ObjectFault = (typeof OBJECT_FAULTS)[number];
interface ObjectDefinition<A extends Asked, T extends object> extends Definition<A> {
  readonly open: (tools: Tools) => T | Promise<T>;
  readonly perform?: (object: T, operation: OperationOf<A>) => unknown;
  readonly faults?: readonly ObjectFault[];
}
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
interface AskedNode extends NodeAddress {
  readonly signal: AbortSignal;
}
interface Failover {
  readonly lost: number;
  readonly nodes: readonly AskedNode[];
  readonly peers: readonly NodeAddress[];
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
];
type ProcessFault = (typeof PROCESS_FAULTS)[number];
interface ProcessDefinition<I extends Operation = Operation, O = unknown> {
  readonly name: string;
  readonly description?: string;
  readonly expected?: 'linearizable' | 'violation';
  readonly model: AnyModel;
  readonly operations: Operations;
  readonly nodes?: number;
  readonly ports?: readonly string[];
  readonly command: string | ((node: ProcessNode) => string | readonly string[]);
  readonly network?: 'proxies' | 'namespaces';
  readonly cwd?: string;
  readonly ready?: string | RegExp | ((node: AskedNode) => unknown);
  readonly readyWithinMs?: number;
  readonly perform: (node: AskedNode, operation: I) => O | Promise<O>;
  readonly timeoutMs?: number;
  readonly leader?: (nodes: readonly AskedNode[]) => number | null | Promise<number | null>;
  readonly failoverMs?: number;
  readonly failover?: (failover: Failover) => unknown;
  readonly reset?: (nodes: readonly AskedNode[]) => unknown;
  readonly faults?: readonly ProcessFault[];
}
type ProgramDefinition<A extends Asked> = Definition<A> &
  Omit<ProcessDefinition<OperationOf<A>>, keyof Definition<A>>;
declare function defineSystem<const A extends Asked, T extends object>(
  definition: ObjectDefinition<A, T>,
): SystemUnderTest;
declare function defineSystem<const A extends Asked>(
  definition: ProgramDefinition<A>,
): SystemUnderTest;
declare function fresh(): Arbitrary<string>;
interface HttpOperation {
  readonly request: string;
  readonly body?: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly answers: Readonly<Record<number, unknown>>;
}
interface HttpDefinition extends Omit<ProcessDefinition, 'model' | 'operations' | 'perform'> {
  readonly model?: ProcessDefinition['model'];
  readonly operations: Readonly<Record<string, HttpOperation>>;
}
declare function httpSystem({ operations, ...definition }: HttpDefinition): SystemUnderTest;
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
      readonly target?: ReplicaId;
    };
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
declare function simulate(
  scenario: Scenario,
  code: Code,
  options?: RunOptions & {
    readonly hash?: true;
  },
): DeterministicOutcome;
declare function simulate(scenario: Scenario, code: Code, options?: RunOptions): RunOutcome;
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
}
interface Step<Taken, Done> {
  readonly step: number;
  readonly atMs: number;
  readonly input: Taken;
  readonly frame: number | null;
  readonly effects: readonly Done[];
  readonly sent: readonly SentFrame[];
}
interface ClientOperations {
  readonly store: KvOperation;
}
interface ClusterPlan {
  readonly settings?: Partial<Settings>;
  readonly quorums?: {
    readonly phase1: number;
    readonly phase2: number;
  };
  readonly software?: Format;
}
interface ClientPlan {
  readonly rounds?: number;
}
interface PlannedOperation {
  readonly read?: 'here';
}
interface Overrides {
  readonly 'election-jitter': {
    readonly replica: number;
    readonly timeout: number;
    readonly ms: number;
  };
}
interface Scenario {
  readonly progressBy?: 'quorum';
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
interface Marks extends Record<Mark, true> {}
interface Invariants extends Record<InvariantId, true> {}
interface TraceEntries {
  readonly replica: Step<Input, Effect> & {
    readonly replica: number;
  };
  readonly client: Step<SessionInput, SessionEffect> & {
    readonly session: number;
  };
}
declare function parseScenario(text: string, fileName: string): Scenario;
declare function formatScenario(scenario: Scenario): string;
declare function newGenerator(settings: GeneratorSettings): Generator$1;
declare function draftArbitrary(limits: DraftLimits): Generator$1['arbitrary'];
declare const interpret: Interpret;
declare function tellStory(record: RunRecord, linesMax?: number, hasVerdict?: boolean): string[];
type Execute = (scenario: Scenario, options?: RunOptions) => Promise<RunOutcome>;
interface Pinned {
  readonly signature: string;
  readonly guarantees: readonly Guarantee[];
}
interface FailedRun {
  readonly outcome: RunOutcome;
  readonly judgement: Judgement;
}
interface FlakyRequest extends Pinned {
  readonly scenario: Scenario;
  readonly execute: Execute;
  readonly operations?: Operations;
  readonly shrinking?: Shrinking;
  readonly isRealTime?: boolean;
  readonly failed?: FailedRun;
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
declare const SHRINK_RUNS_MAX: number;
interface ShrinkRequest {
  readonly scenario: Scenario;
  readonly signature: string;
  readonly willDo?: (signature: string) => boolean;
  readonly guarantees?: readonly Guarantee[];
  readonly execute: Execute;
  readonly drawn?: Drawn$1;
  readonly faults?: readonly FaultKind[];
  readonly known?: readonly Scenario[];
  readonly runsMax?: number;
  readonly isThrifty?: boolean;
  readonly operations?: Operations;
  readonly shrinking?: Shrinking;
}
interface Shrunk {
  readonly scenario: Scenario;
  readonly runs: number;
  readonly slipped: ReadonlyMap<string, Scenario>;
  readonly finished: boolean;
}
declare function shrink(request: ShrinkRequest): Promise<Shrunk>;
declare function shrinkFlaky(request: FlakyRequest): Promise<FlakyShrunk | null>;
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
              'monotonic-reads': 'monotonic-reads';
              'monotonic-writes': 'monotonic-writes';
              'read-your-writes': 'read-your-writes';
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
            stepsMax: z.ZodExactOptional<z.ZodNumber>;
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
              linearizable: 'linearizable';
              'monotonic-reads': 'monotonic-reads';
              'monotonic-writes': 'monotonic-writes';
              'read-your-writes': 'read-your-writes';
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
interface RequestState$1 {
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
  readonly requests: readonly RequestState$1[];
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
interface RequestState {
  readonly of: string;
  readonly slot: number | null;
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
  readonly requests?: readonly RequestState[];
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
declare function runCampaign(request: CampaignRequest): Promise<CampaignResult>;
export {
  ARMS,
  Change,
  Configuration,
  DEFAULT_LIMITS,
  FIRST_FAULT_KINDS as FAULT_KINDS,
  FOLDER_FAULTS,
  Format,
  GUARANTEES,
  HostError,
  InputError,
  KvOperation,
  KvResult,
  PROTOCOL_VERSION,
  Refused,
  SHRINK_RUNS_MAX,
  SOUND_CODE,
  SOUND_RULES,
  SOUND_SESSION_RULES,
  SOUND_STORE,
  STRATEGIES,
  SYSTEMS,
  Settings,
  checkSystem,
  defineSystem,
  describeRate,
  draftArbitrary,
  drawnOf,
  formatHistory,
  formatRun,
  formatScenario,
  fresh,
  guaranteesKept,
  httpSystem,
  interpret,
  judge,
  kvpaxos,
  maelstromNamed,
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
  Asked,
  AskedNode,
  Backend,
  BatchResult,
  BisectOutput,
  BrokenCase,
  CampaignOutput,
  CampaignRequest,
  CampaignResult,
  CampaignState,
  CampaignSummary,
  ClientPlan,
  ClusterPlan,
  Code,
  Coverage,
  Draft,
  DraftLimits,
  Drawn$1 as Drawn,
  End,
  ErrorOutput,
  Expectation,
  Failover,
  Fault,
  FaultKind,
  Finding,
  FindingOutput,
  FindingReport,
  FlakyRequest,
  FlakyShrunk,
  Generator$1 as Generator,
  GeneratorSettings,
  GrantedLease,
  Guarantee,
  HistoryFile,
  HostName,
  HttpDefinition,
  HttpOperation,
  InputProblem,
  Judgement,
  Kept,
  KeptCounts,
  KvpaxosSystem,
  Link,
  Membership,
  MessageAddress,
  NodeAddress,
  Noise,
  ObjectDefinition,
  OperationOf,
  OperationOutcome,
  Override,
  PartitionShape,
  Plan,
  PlannedOperation,
  ProcessNode,
  ProgramDefinition,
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
  Tools,
  TraceEntry,
  Variant,
  Verdict,
  Vocabulary,
};
