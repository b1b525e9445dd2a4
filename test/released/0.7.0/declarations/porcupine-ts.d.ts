import { Operation, History, PendingOperation } from './shared/history.js';
export {
  CompletedOperation,
  EventType,
  HistoryEvent,
  Outcome,
  PairedOperation,
  operationsOf,
  pairEvents,
} from './shared/history.js';
import {
  KvInput,
  KvOutput,
  KvCommit,
  KvValues,
  Versioned,
  VersionedOutput,
} from './shared/kv-operations.js';
export { KvState } from './shared/kv-operations.js';
import { Model, PartitionKey, UNKNOWN } from './shared/model.js';
export {
  Anomaly,
  Certificate,
  CertificateStep,
  CertificateStepVerifier,
  Claim,
  CoreOperation,
  CoreView,
  HistoryView,
  ILLEGAL,
  CertificateStepVerifier as Justify,
  CertificateStep as Line,
  Monitor,
  MonitorResult as MonitorAnswer,
  MonitorResult,
  PartitionView as PartView,
  PartitionView,
  START,
  HistoryView as WholeView,
  isInPartition,
  isInPartition as isOfPartition,
  verifyCertificate,
} from './shared/model.js';
import { CheckOptions, CheckResult, UnknownCause } from './shared/result.js';
export { CheckProgress, Linearizable, StopSignal, Undecided, Violation } from './shared/result.js';
import {
  CounterInput,
  CounterOutput,
  SetAllInput,
  SetAllOutput,
} from './shared/stack-operations.js';
export {
  Balances,
  BankInput,
  BankOutput,
  CasRegisterInput,
  CasRegisterOutput,
  CounterModel,
  JobInput,
  JobModel,
  JobState,
  LeaseInput,
  LeaseModel,
  LeaseState,
  MultiRegisterInput,
  MultiRegisterOutput,
  MutexInput,
  MutexModel,
  MutexOutput,
  MutexState,
  PqueueInput,
  PqueueOutput,
  QueueInput,
  QueueOutput,
  ReentrantMutexInput,
  ReentrantMutexModel,
  ReentrantMutexState,
  RegisterInput,
  RegisterOutput,
  RegisterValue,
  Registers,
  SemaphoreInput,
  SemaphoreModel,
  SetInput,
  SetOutput,
  StackInput,
  StackOutput,
  SwapRegisterInput,
  TransactionStep,
  counter,
  job,
  lease,
  mutex,
  reentrantMutex,
  semaphore,
  transaction,
} from './shared/stack-operations.js';
import { Evidence } from './shared/evidence.js';
export {
  EvidenceCounter,
  EvidenceGap,
  ObservedCall,
  describeEvidence,
  evidenceGaps,
} from './shared/evidence.js';
export {
  BankModel,
  BankState,
  CasRegisterModel,
  KvModel,
  Models,
  MultiRegisterModel,
  PqueueModel,
  QueueModel,
  QueueState,
  RegisterModel,
  SetAllModel,
  SetAllState,
  SetModel,
  StackModel,
  SwapRegisterModel,
  bank,
  casRegister,
  casRegisterModel,
  kv,
  kvModel,
  models,
  multiRegister,
  pqueue,
  queue,
  register,
  registerModel,
  set,
  setall,
  stack,
  swapRegister,
} from './shared/index.js';
export { Scalar } from './shared/scalar.js';
export { printable } from './shared/printable.js';
import {
  TransactionEvent,
  IsolationOptions,
  IsolationResult,
  MicroOperation,
  TransactionAnomaly,
  Transaction,
} from './shared/types.js';
export {
  Dependency,
  DependencyKind,
  ISOLATION_LEVELS,
  IsolationLevel,
  IsolationVerdict,
} from './shared/types.js';
type KvAnomaly =
  | 'value-never-written'
  | 'duplicated-append'
  | 'two-successful-cas'
  | 'stale-read'
  | 'non-linearizable';
interface KvClassification {
  readonly anomaly: KvAnomaly;
  readonly sentence: string;
}
type KvOperation = Operation<KvInput, KvOutput>;
declare function classifyKv(
  operations: readonly KvOperation[],
  core: readonly number[],
  formatTime?: (timestamp: number) => string,
): KvClassification;
declare function checkEventsAsync<S, I, O>(
  model: Model<S, I, O>,
  events: History<I, O>,
  options?: CheckOptions,
): Promise<CheckResult>;
declare function checkOperationsAsync<S, I, O>(
  model: Model<S, I, O>,
  operations: readonly Operation<I, O>[],
  options?: CheckOptions,
): Promise<CheckResult>;
declare function minimize<T>(
  items: readonly T[],
  test: (kept: readonly T[]) => Promise<boolean>,
  shouldStop?: () => boolean,
): Promise<readonly T[]>;
declare function checkEvents<S, I, O>(
  model: Model<S, I, O>,
  events: History<I, O>,
  options?: CheckOptions,
): CheckResult;
declare function checkOperations<S, I, O>(
  model: Model<S, I, O>,
  operations: readonly Operation<I, O>[],
  options?: CheckOptions,
): CheckResult;
interface PartialLinearizations {
  readonly partition: PartitionKey;
  readonly orders: readonly (readonly number[])[];
  readonly isLinearizable: boolean;
  readonly isComplete: boolean;
}
type PartialOptions = Pick<CheckOptions, 'maxStates' | 'maxMs' | 'signal'>;
declare function partialLinearizations<S, I, O>(
  model: Model<S, I, O>,
  operations: readonly Operation<I, O>[],
  { maxStates, ...limits }?: PartialOptions,
): PartialLinearizations[];
interface CoreResult {
  readonly core: readonly number[];
  readonly minimal: boolean;
  readonly states: number;
}
interface CoreOptions extends CheckOptions {
  readonly result?: CheckResult;
}
declare function minimalCore<S, I, O>(
  model: Model<S, I, O>,
  operations: readonly Operation<I, O>[],
  { result, ...options }?: CoreOptions,
): CoreResult;
type TimeFormatter = (timestamp: number) => string;
declare function formatOperation<S, I, O>(
  model: Model<S, I, O>,
  operation: Operation<I, O>,
  formatTime: TimeFormatter,
): string;
interface TimeFormatOptions {
  readonly formatTime?: TimeFormatter;
  readonly when?: TimeFormatter;
}
interface ExplainOptions<I> extends CoreOptions, TimeFormatOptions {
  readonly failed?: readonly PendingOperation<I>[];
}
interface ViolationExplained {
  readonly verdict: 'violation';
  readonly partition: PartitionKey;
  readonly anomaly: string;
  readonly sentences: readonly string[];
  readonly core: readonly number[];
  readonly minimal: boolean;
  readonly closeUp: readonly number[] | null;
  readonly states: number;
}
interface LinearizableExplained {
  readonly verdict: 'linearizable';
  readonly sentences: readonly string[];
  readonly witness: readonly number[];
  readonly states: number;
}
interface UndecidedExplained {
  readonly verdict: 'unknown';
  readonly cause: UnknownCause;
  readonly partition: PartitionKey;
  readonly sentences: readonly string[];
  readonly states: number;
}
type Explanation = ViolationExplained | LinearizableExplained | UndecidedExplained;
declare function explain<S, I, O>(
  model: Model<S, I, O>,
  operations: readonly Operation<I, O>[],
  options?: ExplainOptions<I>,
): Explanation;
interface EventualOptions<I> {
  readonly isFinal?: (read: Operation<I, unknown>) => boolean;
  readonly failed?: readonly PendingOperation<I>[];
}
interface EventualResult {
  readonly verdict: 'holds' | 'violation' | 'unknown';
  readonly cause: 'no-final-read' | 'no-acknowledged-add' | 'amounts' | null;
  readonly anomaly: 'invented-value' | 'lost-value' | 'wrong-sum' | null;
  readonly core: readonly number[];
  readonly sentences: readonly string[];
  readonly warnings: readonly string[];
}
declare function checkEventualSet(
  operations: readonly Operation<SetAllInput, SetAllOutput>[],
  options?: EventualOptions<SetAllInput>,
): EventualResult;
declare function checkEventualCounter(
  operations: readonly Operation<CounterInput, CounterOutput>[],
  options?: EventualOptions<CounterInput> & {
    readonly initial?: number;
  },
): EventualResult;
declare const SESSION_GUARANTEES: readonly [
  'read-your-writes',
  'monotonic-reads',
  'monotonic-writes',
  'writes-follow-reads',
];
type SessionGuarantee = (typeof SESSION_GUARANTEES)[number];
type SessionName = string | number;
interface GuaranteeOptions extends CheckOptions {
  readonly sessionOf?: (process: number) => SessionName;
}
interface GuaranteeUndecided {
  readonly verdict: 'unknown';
  readonly cause: UnknownCause;
  readonly reason: string;
  readonly states: number;
}
interface SequentialHolds {
  readonly verdict: 'holds';
  readonly witness: readonly number[];
  readonly states: number;
}
interface SequentialViolation {
  readonly verdict: 'violation';
  readonly partition: PartitionKey | null;
  readonly core: readonly number[];
  readonly minimal: boolean;
  readonly states: number;
}
type SequentialResult = SequentialHolds | SequentialViolation | GuaranteeUndecided;
interface SessionHolds {
  readonly verdict: 'holds';
  readonly writeOrder: readonly number[];
  readonly states: number;
}
interface SessionViolation {
  readonly verdict: 'violation';
  readonly core: readonly number[];
  readonly minimal: boolean;
  readonly sentences: readonly string[];
  readonly states: number;
}
interface SessionAmbiguous {
  readonly verdict: 'unknown';
  readonly cause: 'ambiguous';
  readonly reason: string;
  readonly states: number;
}
type SessionResult = SessionHolds | SessionViolation | SessionAmbiguous | GuaranteeUndecided;
declare function checkSequential<S, I, O>(
  model: Model<S, I, O>,
  operations: readonly Operation<I, O>[],
  options?: GuaranteeOptions,
): SequentialResult;
type KvHistoryOperation = Operation<KvInput, KvOutput>;
interface SessionOptions extends GuaranteeOptions, TimeFormatOptions {
  readonly guarantees?: readonly SessionGuarantee[];
}
declare function checkSessionGuarantees(
  operations: readonly KvHistoryOperation[],
  options?: SessionOptions,
): SessionResult;
interface HistoryEvidence {
  readonly evidence: Evidence;
  readonly warnings: readonly string[];
}
declare function evidenceOfOperations<I, O>(
  operations: readonly Operation<I, O>[],
  failed?: readonly PendingOperation<I>[],
): HistoryEvidence;
declare function evidenceOfEvents<I, O>(events: History<I, O>): HistoryEvidence;
declare class HistoryError extends Error {
  readonly code = 'history';
  readonly where: number;
  constructor(message: string, where: number);
}
type KvCommitsInput = KvInput | KvCommit;
type KvCommitsOutput = KvOutput | KvValues;
type KvCommitsModel = Model<KvValues, KvCommitsInput, KvCommitsOutput>;
declare const kvCommits: KvCommitsModel;
type KvExpiringInput =
  | KvCommitsInput
  | (KvCommit & {
      readonly ttlMs?: number;
    });
interface KvExpiringState {
  readonly values: KvValues;
  readonly ending: readonly string[];
}
type KvExpiringModel = Model<readonly KvExpiringState[], KvExpiringInput, KvCommitsOutput>;
declare const kvExpiring: KvExpiringModel;
type VersionedKvModel = Model<Versioned, KvInput, VersionedOutput>;
declare function versionedKv(options: { readonly initial: string | null }): VersionedKvModel;
interface NondeterministicModel<S, I, O> {
  readonly name: string;
  readonly init: () => readonly S[];
  readonly step: (state: S, input: I, output: O | typeof UNKNOWN) => readonly S[];
  readonly partition?: (input: I) => PartitionKey;
  readonly equal?: (a: S, b: S) => boolean;
  readonly hash?: (state: S) => string | number;
  readonly isReadOnly?: (input: I, output?: O | typeof UNKNOWN) => boolean;
  readonly describeOperation?: (input: I, output: O | typeof UNKNOWN) => string;
  readonly describeState?: (state: S) => string;
}
declare function nondeterministic<S, I, O>(
  spec: NondeterministicModel<S, I, O>,
): Model<readonly S[], I, O>;
declare function keyed<S, I, O>(
  model: Model<S, I, O>,
  keyOf: (input: I) => PartitionKey,
): Model<S, I, O>;
declare function verifyWitness<S, I, O>(
  model: Model<S, I, O>,
  operations: readonly Operation<I, O>[],
  witness: readonly number[],
): string | undefined;
declare function checkTransactions(
  events: Iterable<TransactionEvent>,
  options?: IsolationOptions,
): IsolationResult;
declare function formatStep([action, key, value]: MicroOperation): string;
declare function formatTransactionName(
  { process, line, status }: Transaction,
  index: number,
): string;
declare function formatTransactionAnomaly({
  title,
  transactions,
  dependencies,
  summary,
}: TransactionAnomaly): string[];
export {
  CheckOptions,
  CheckResult,
  CounterInput,
  CounterOutput,
  Evidence,
  History,
  HistoryError,
  IsolationOptions,
  IsolationResult,
  KvCommit,
  KvInput,
  KvOutput,
  KvValues,
  MicroOperation,
  Model,
  Operation,
  PartitionKey,
  PendingOperation,
  SESSION_GUARANTEES,
  SetAllInput,
  SetAllOutput,
  Transaction,
  TransactionAnomaly,
  TransactionEvent,
  UNKNOWN,
  UnknownCause,
  Versioned,
  VersionedOutput,
  checkEvents,
  checkEventsAsync,
  checkEventualCounter,
  checkEventualSet,
  checkOperations,
  checkOperationsAsync,
  checkSequential,
  checkSessionGuarantees,
  checkTransactions,
  classifyKv,
  evidenceOfEvents,
  evidenceOfOperations,
  explain,
  formatStep as formatMicroOperation,
  formatOperation,
  formatTransactionAnomaly,
  formatTransactionName,
  keyed,
  kvCommits,
  kvExpiring as kvEnding,
  kvExpiring,
  minimalCore,
  minimize,
  nondeterministic,
  partialLinearizations,
  formatOperation as tellOperation,
  verifyWitness,
  versionedKv,
};
export type {
  KvClassification as Classified,
  CoreOptions,
  CoreResult,
  EventualOptions,
  EventualResult,
  ExplainOptions,
  Explanation,
  GuaranteeOptions,
  GuaranteeUndecided,
  HistoryEvidence,
  KvAnomaly,
  KvClassification,
  KvCommitsInput,
  KvCommitsModel,
  KvCommitsOutput,
  KvExpiringInput as KvEndingInput,
  KvExpiringModel as KvEndingModel,
  KvExpiringState as KvEndingState,
  KvExpiringInput,
  KvExpiringModel,
  KvExpiringState,
  LinearizableExplained,
  NondeterministicModel,
  PartialLinearizations,
  SequentialHolds,
  SequentialResult,
  SequentialViolation,
  SessionAmbiguous,
  SessionGuarantee,
  SessionHolds,
  SessionName,
  SessionOptions,
  SessionResult,
  SessionViolation,
  UndecidedExplained,
  VersionedKvModel,
  ViolationExplained,
};
