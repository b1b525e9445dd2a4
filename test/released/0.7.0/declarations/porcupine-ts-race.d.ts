import {
  ExecutedStep,
  PendingEvent,
  TurnKind,
  Access,
  Schedule,
  Arbitrary,
  Slow,
  ResultArbitrary,
} from './shared/references.js';
export {
  Choice,
  InterleavedEvent,
  InterleavedEvent as Joined,
  RequestFault as Mishap,
  RequestFault,
  SlowOptions,
  resultOf,
} from './shared/references.js';
import { UNKNOWN, Model } from './porcupine-ts.js';
import { Evidence } from './porcupine-ts.js';
import { Operation } from './porcupine-ts.js';
interface IdOrigin {
  readonly source: string;
  readonly position: number | 'new' | 'fixed';
  readonly owner: string;
  readonly mayBeArgument?: boolean;
}
declare class IdOrigins {
  readonly creators: Set<string>;
  isOpaque: boolean;
  hasAlteredData: boolean;
  readonly passedIn: Set<string>;
  get mayHaveCounters(): boolean;
  add(id: string, origin: IdOrigin): void;
  addDeclared(result: unknown, owner: string): void;
  of(id: string): readonly IdOrigin[];
  isOnlyNewId(id: string, source: string, owner: string): boolean;
}
declare const LOW_STEPS: {
  readonly schedule: 150;
  readonly calls: 350;
  readonly background: 100;
  readonly idle: 10;
};
type StepLimit = keyof typeof LOW_STEPS;
type StepLimits = Readonly<Record<StepLimit, number>>;
type Limit =
  | StepLimit
  | 'jobs'
  | 'orders'
  | 'divergence'
  | 'real work'
  | 'time'
  | 'concurrency'
  | 'saved failure'
  | 'waiting'
  | 'lag'
  | 'samples'
  | 'shrinking';
interface Timing {
  waitMs: number;
  usualMs: number;
}
declare class RealCall {
  readonly path: string;
  readonly owner: string;
  readonly timeoutMs: number;
  suspensions: number;
  isBlocked: boolean;
  constructor(path: string, owner: string, timeoutMs: number, onChange: () => void);
  get timing(): Timing;
  get waitMs(): number;
  suspendUntil(callback: Promise<unknown>): void;
}
declare class RealCalls {
  hasOverlapped: boolean;
  hasListeners: boolean;
  timedOut: RealCall | null;
  constructor(stepCount: () => number);
  create(path: string, owner: string, timeoutMs?: number): RealCall;
  track(call: RealCall, work: PromiseLike<unknown>): void;
  wake(): void;
  interrupt(): void;
  waitForRunning(): Promise<boolean>;
  waitWhileIdle(timerMs: number, expectsEvents: boolean): Promise<boolean>;
}
type Row = Readonly<Record<string, unknown>>;
interface Receipt {
  readonly field: string;
  readonly value: string;
  readonly asked: ReadonlySet<string>;
  readonly answered: ReadonlySet<string>;
  readonly isUsed: boolean;
}
interface Change {
  readonly service: string;
  readonly name: string;
  readonly isTable: boolean;
  readonly idColumns: readonly string[];
  readonly references?: Readonly<Record<string, string>>;
  readonly connectionColumns?: readonly string[];
  readonly requests?: 'writes' | 'unknown' | 'background';
  readonly receipts?: readonly Receipt[];
  readonly rowCount?: number;
  readonly added: readonly Row[];
  readonly removed: readonly Row[];
}
interface Instances {
  readonly workers: {
    readonly areIdle: () => boolean;
  } | null;
  readonly objectOf: (client: number) => Promise<object>;
  readonly call: <T>(client: number, work: (object: object) => Promise<T>) => Promise<T>;
}
interface Leftover {
  readonly place: string;
  readonly facts: readonly string[];
  readonly lastFacts: readonly string[];
  readonly matters: (fact: string) => boolean;
}
type Backlog = readonly Leftover[];
interface RealServices<World> {
  readonly deployment: Instances | null;
  readonly gate: {
    readonly queues: {
      readonly hasUnfinishedJobs: () => Promise<boolean>;
      readonly isPolledAfterWrite: () => boolean;
    };
    readonly readBacklog: (world: World) => Promise<Backlog>;
    readonly skipIds: (world: World) => Promise<void>;
  };
  readonly tracer: {
    readonly note: (event: object) => void;
  } | null;
  readonly settle: (world: World, isWaiting: () => boolean) => Promise<void>;
  readonly heal: () => void;
  readonly beginCalls: (knownFacts: Set<string>) => Promise<void>;
  readonly readChanges: () => Promise<readonly Change[] | null>;
  readonly readClock: (epochMs: number) => number;
  readonly beginBackground: () => () => void;
  readonly usesRealTimers: (isImmediate: boolean) => boolean;
}
interface CallRequests {
  readonly method: string;
  readonly argsText: string;
  readonly counts: Map<string, number>;
}
interface EventSpec {
  readonly kind: TurnKind;
  readonly label: string;
  readonly of?: string;
  readonly dueMs?: number;
  readonly mishaps?: PendingEvent['mishaps'];
  readonly access?: (() => Access) | undefined;
  readonly tell: () => string;
  fire: PendingEvent['fire'];
}
interface SlowDependency {
  readonly name: string;
  readonly proxy: object;
  readonly isReal: boolean;
  readonly inOrder: boolean;
}
declare class World {
  nowMs: number;
  readonly trace: ExecutedStep[];
  looked: boolean;
  lookedAtMs: number;
  clockMode: 'normal' | 'running' | 'stopped';
  drew: boolean;
  waited: boolean;
  learned: boolean;
  isReal: boolean;
  readonly loose: unknown[];
  readonly direct: boolean;
  readonly seed: number;
  readonly realCalls: RealCalls;
  readonly dependencies: SlowDependency[];
  wrappedObject: SlowDependency | undefined;
  readonly faults: Map<string, number>;
  sharedRow: string | null;
  services: object | null;
  isConcurrent: boolean;
  isRealTime: boolean;
  skippedMs: number;
  hasLedServer: boolean;
  hasLagged: boolean;
  hasWritten: boolean;
  hasExpiredKey: boolean;
  tracksJobs: boolean;
  readonly requests: Map<string, CallRequests>;
  activeCalls: number;
  readonly generatedIds: Map<string, Set<string>>;
  stepLimits: StepLimits;
  setupSteps: number;
  readonly limitsReached: Set<Limit>;
  constructor(options?: { readonly direct?: boolean; readonly seed?: number });
  inside<T>(owner: string, run: () => T): T;
  get ids(): IdOrigins;
  get owner(): string;
  get stepOwner(): string;
  get pending(): readonly PendingEvent[];
  add(spec: EventSpec): PendingEvent;
  nthOf(turn: PendingEvent): number;
  remove(turn: PendingEvent): boolean;
  outside(run: () => unknown, call?: RealCall): unknown;
  pause(ms: number): Promise<void>;
  look(): number;
  draw(): number;
  run(schedule: Schedule, isOver: () => boolean, stepsMax: number): Promise<boolean>;
  ready(): readonly PendingEvent[];
  get firstTimerMs(): number;
}
type Method = (...args: never[]) => unknown;
type MethodsOf<C> = {
  [K in keyof C & string]: C[K] extends Method ? K : never;
}[keyof C & string];
type ArgumentsOf<F> = F extends (...args: infer A) => unknown ? A : never;
type ResultOf<F> = F extends (...args: never[]) => infer R ? Awaited<R> : never;
type PathsTo<R, T, Depth extends unknown[] = []> = unknown extends R
  ? string
  : R extends null | undefined
    ? never
    : | (R extends T ? '' : never)
      | (Depth['length'] extends 3 ? string : FieldPaths<R, T, [...Depth, 0]>);
type FieldPaths<R, T, Depth extends unknown[]> = R extends Method | string | number | boolean
  ? never
  : R extends {
        headers: unknown;
      } & (
        | {
            status: number;
          }
        | {
            statusCode: number;
          }
      )
    ? string
    : R extends readonly (infer Item)[]
      ? Join<`${number}`, PathsTo<Item, T, Depth>>
      : {
          [K in keyof R & string]: Join<K, PathsTo<R[K], T, Depth>>;
        }[keyof R & string];
type Join<K extends string, P> = ('' extends P ? K : never) | `${K}.${Exclude<P, ''> & string}`;
type SourcesOf<C, T> = {
  [K in MethodsOf<C>]: readonly [method: K, path: PathsTo<ResultOf<C[K]>, T>];
}[MethodsOf<C>];
type ArbitrariesOf<C, A extends readonly unknown[]> = {
  readonly [I in keyof A]: Arbitrary<A[I]> & {
    readonly source?: SourcesOf<C, A[I]>;
  };
};
type WithResults<C, T> =
  | T
  | (Omit<ResultArbitrary<never, never>, 'source'> & {
      readonly source?: SourcesOf<C, T>;
    })
  | (T extends Method ? never : T extends object ? EachWithResults<C, T> : never);
type EachWithResults<C, T> = {
  readonly [K in keyof T]: WithResults<C, T[K]>;
};
type SetupCall<C> = {
  [K in MethodsOf<C>]: readonly [
    method: K,
    ...args: Extract<EachWithResults<C, ArgumentsOf<C[K]>>, readonly unknown[]>,
  ];
}[MethodsOf<C>];
type Calls<C> = {
  readonly [K in MethodsOf<C>]?: ArbitrariesOf<C, ArgumentsOf<C[K]>>;
};
type ReferenceImplementation<C> = {
  readonly [K in MethodsOf<C>]?: (
    ...args: ArgumentsOf<C[K]>
  ) => ResultOf<C[K]> | Promise<ResultOf<C[K]>>;
};
type CallOf<C> = {
  [K in MethodsOf<C>]: readonly [method: K, ...args: ArgumentsOf<C[K]>];
}[MethodsOf<C>];
type ResultsOf<C> = {
  [K in MethodsOf<C>]: ResultOf<C[K]>;
}[MethodsOf<C>];
interface ModelOf<I, A> {
  readonly name: string;
  readonly init: () => unknown;
  readonly step: (state: never, input: I, output: A | typeof UNKNOWN) => unknown;
}
interface CallTiming {
  readonly atMs: number;
  readonly answeredMs: number | null;
}
interface ServiceOptions {
  readonly url: string | object | undefined;
  readonly name?: string;
  readonly fails?: boolean | readonly ('refused' | 'lost' | 'unanswered')[];
  readonly writes?: readonly string[];
  readonly allowRemote?: boolean;
  readonly timeoutMs?: number;
}
interface CompletedCall {
  readonly method: string;
  readonly args: readonly unknown[];
  readonly status: 'returned' | 'threw' | 'refused' | 'unknown';
  readonly result?: unknown;
  readonly error?: string;
}
interface RaceOptions<C extends object, I = unknown, Tools extends Slow = Slow> {
  readonly object: (slow: Tools) => C | Promise<C>;
  readonly calls: Calls<NoInfer<C>>;
  readonly setup?: readonly SetupCall<NoInfer<C>>[];
  readonly services?: readonly (ServiceOptions | ServiceOptions['url'])[];
  readonly reset?: () => unknown;
  readonly instances?: number;
  readonly crashes?: boolean;
  readonly close?: (object: NoInfer<C>) => unknown;
  readonly invariant?: (object: NoInfer<C>, calls: readonly CompletedCall[]) => unknown;
  readonly compareData?: boolean;
  readonly ignore?: readonly string[];
  readonly reference?: () => ReferenceImplementation<NoInfer<C>>;
  readonly model?: ModelOf<I, Exclude<ResultsOf<NoInfer<C>>, void>>;
  readonly input?: (call: CallOf<NoInfer<C>>, when: CallTiming) => I;
  readonly mayRefuse?: (outcome: unknown) => boolean;
  readonly then?: Calls<NoInfer<C>>;
  readonly inMemory?: boolean;
  readonly allowInconclusive?: boolean;
  readonly clients?: number;
  readonly runs?: number;
  readonly thorough?: boolean;
  readonly seed?: number;
  readonly replay?: string;
  readonly exhaustive?: boolean | readonly (readonly CallOf<NoInfer<C>>[])[];
  readonly lateMs?: number;
  readonly name?: string;
  readonly keep?: string | false;
  readonly accepted?: string;
  readonly again?: string;
  readonly every?: boolean | readonly (readonly CallOf<NoInfer<C>>[])[];
  readonly like?: () => ReferenceImplementation<NoInfer<C>>;
}
interface Coverage {
  readonly isFinished: boolean;
  readonly finishedPairs: readonly (readonly [string, string])[];
  readonly unfinishedPairs: readonly (readonly [string, string])[];
  readonly neverSucceeded: readonly string[];
  readonly neverWrote: readonly string[];
}
interface RaceFinding {
  readonly harm: 'invariant' | 'data' | 'hang' | 'uncaught' | 'result' | 'rejection';
  readonly damage?: readonly string[];
  readonly methods: readonly string[];
  readonly summary: string;
  readonly message: string;
  readonly replay: string | null;
}
interface RaceResult {
  readonly runs: number;
  readonly complete: boolean;
  readonly verdict?: 'passed' | 'partial' | 'inconclusive';
  readonly evidence?: Evidence;
  readonly limits?: readonly string[];
  readonly unchecked?: readonly {
    readonly code: string;
    readonly message: string;
    readonly effect?: 'fatal' | 'gap' | 'partial' | 'warning' | 'limit' | 'remark';
  }[];
  readonly coverage?: Coverage;
}
declare function race<C extends object, const I = unknown>(
  test: RaceOptions<
    C,
    I,
    Slow & {
      readonly slow: Slow;
      readonly instance: number;
    }
  >,
): Promise<RaceResult>;
declare class RaceError extends Error {
  readonly name = 'RaceError';
  readonly replay: string | null;
  readonly again: string | null;
  readonly findings: readonly RaceFinding[];
  constructor(message: string, replay: string | null, findings?: readonly RaceFinding[]);
}
declare class InconclusiveError extends Error {
  readonly name = 'InconclusiveError';
  readonly evidence: Evidence;
  readonly unchecked?: RaceResult['unchecked'];
  constructor(reasons: readonly string[], evidence: Evidence, mayBeAllowed?: boolean);
}
interface Thrown {
  readonly throws: string;
}
type TimerKind = 'timeout' | 'interval' | 'immediate';
interface Alarm {
  readonly kind: TimerKind;
  readonly delayMs: number;
  readonly dueMs: number;
  readonly fire: () => void;
  readonly hasRef?: () => boolean;
  readonly isSignal?: boolean;
}
interface VirtualClock {
  readonly epochMs: number;
  readonly uptimeMs: number;
  readonly timersById: Map<
    string,
    {
      readonly close: () => unknown;
    }
  >;
  readonly now: () => number;
  readonly read: () => number;
  readonly readNanos: () => bigint;
  readonly schedule: (alarm: Alarm) => () => void;
}
interface SimulatedTimeSource {
  readonly clock: () => VirtualClock | undefined;
  readonly random: () => (() => number) | undefined;
}
declare function withSimulatedTime<T>(
  source: SimulatedTimeSource,
  run: () => Promise<T>,
): Promise<T>;
interface VirtualTimeOptions<T> {
  readonly open: (slow: Slow) => T | Promise<T>;
  readonly seed?: number;
}
declare function inVirtualTime<T, R>(
  { open, seed }: VirtualTimeOptions<T>,
  run: (object: T, world: World) => Promise<R>,
): Promise<R>;
type Operations<I> = readonly Operation<I, unknown>[];
declare function mayWait<S, I>(
  model: Model<S, I, unknown>,
  operations: Operations<I>,
  id: number,
): boolean;
interface RealIo {
  readonly type: string;
  readonly place: string;
}
declare function detectRealIo(run: () => Promise<unknown>): Promise<readonly RealIo[]>;
export {
  Arbitrary,
  InconclusiveError,
  PendingEvent,
  RaceError,
  Schedule,
  Slow,
  PendingEvent as Turn,
  World,
  detectRealIo,
  inVirtualTime,
  mayWait,
  race,
  detectRealIo as realWorkOf,
  withSimulatedTime,
};
export type {
  CallOf,
  CallTiming,
  Calls,
  CompletedCall,
  Coverage,
  ReferenceImplementation as Like,
  VirtualTimeOptions as Opening,
  RaceOptions as Race,
  RaceFinding,
  RaceOptions,
  RaceResult,
  RaceResult as Raced,
  RealIo,
  RealIo as RealWork,
  ReferenceImplementation,
  ServiceOptions,
  SimulatedTimeSource,
  Thrown,
  VirtualClock,
  VirtualTimeOptions,
  CallTiming as When,
};
