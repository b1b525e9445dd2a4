/**
 * The public API of porcupine-ts, a linearizability checker. It decides whether a history of
 * concurrent operations is consistent with a sequential model.
 */

export { classifyKv } from './explain/anomaly.ts';
export type {
  KvClassification,
  /** @deprecated Use `KvClassification`. */
  KvClassification as Classified,
  KvAnomaly,
} from './explain/anomaly.ts';
export { checkEventsAsync, checkOperationsAsync } from './async/check-async.ts';
export { minimize } from './async/minimize.ts';
export { checkEvents, checkOperations } from './check/check.ts';
export { partialLinearizations } from './check/partial.ts';
export type { PartialLinearizations } from './check/partial.ts';
export { minimalCore } from './explain/core.ts';
export type { CoreOptions, CoreResult } from './explain/core.ts';
export { explain } from './explain/explain.ts';
export type {
  ExplainOptions,
  Explanation,
  LinearizableExplained,
  UndecidedExplained,
  ViolationExplained,
} from './explain/explain.ts';
export {
  formatOperation,
  /** @deprecated Use `formatOperation`. */
  formatOperation as tellOperation,
} from './explain/format-operation.ts';
export type { Anomaly, CoreOperation, CoreView } from './explain/view.ts';
export { checkEventualCounter, checkEventualSet } from './guarantees/eventual.ts';
export type { EventualOptions, EventualResult } from './guarantees/eventual.ts';
export { SESSION_GUARANTEES } from './guarantees/guarantee.ts';
export type {
  GuaranteeOptions,
  GuaranteeUndecided,
  SequentialHolds,
  SequentialResult,
  SequentialViolation,
  SessionAmbiguous,
  SessionGuarantee,
  SessionHolds,
  SessionName,
  SessionResult,
  SessionViolation,
} from './guarantees/guarantee.ts';
export { checkSequential } from './guarantees/sequential.ts';
export { checkSessionGuarantees } from './guarantees/session-guarantees.ts';
export type { SessionOptions } from './guarantees/session-guarantees.ts';
export { operationsOf, pairEvents } from './history.ts';
export type {
  CompletedOperation,
  EventType,
  History,
  HistoryEvent,
  Operation,
  Outcome,
  PairedOperation,
  PendingOperation,
} from './history.ts';
export { EvidenceCounter, describeEvidence, evidenceGaps } from './check/evidence.ts';
export { evidenceOfEvents, evidenceOfOperations } from './check/history-evidence.ts';
export type { HistoryEvidence } from './check/history-evidence.ts';
export type { Evidence, EvidenceGap, ObservedCall } from './check/evidence.ts';
export { HistoryError } from './history-error.ts';
export {
  ILLEGAL,
  isInPartition,
  /** @deprecated Use `isInPartition`. */
  isInPartition as isOfPartition,
  UNKNOWN,
} from './model.ts';
export type { Model, PartitionKey } from './model.ts';
export { bank } from './models/bank.ts';
export type { Balances, BankInput, BankModel, BankOutput, BankState } from './models/bank.ts';
export { casRegister, casRegisterModel } from './models/cas-register.ts';
export type {
  CasRegisterInput,
  CasRegisterModel,
  CasRegisterOutput,
} from './models/cas-register.ts';
export { models } from './models/index.ts';
export type { Models } from './models/index.ts';
export { kv, kvModel } from './models/kv.ts';
export type { KvInput, KvModel, KvOutput, KvState } from './models/kv.ts';
export { kvCommits } from './models/kv-commits.ts';
export type {
  KvCommit,
  KvCommitsInput,
  KvCommitsModel,
  KvCommitsOutput,
  KvValues,
} from './models/kv-commits.ts';
export {
  kvExpiring,
  /** @deprecated Use `kvExpiring`. */
  kvExpiring as kvEnding,
} from './models/kv-expiring.ts';
export type {
  KvExpiringInput,
  /** @deprecated Use `KvExpiringInput`. */
  KvExpiringInput as KvEndingInput,
  KvExpiringModel,
  /** @deprecated Use `KvExpiringModel`. */
  KvExpiringModel as KvEndingModel,
  KvExpiringState,
  /** @deprecated Use `KvExpiringState`. */
  KvExpiringState as KvEndingState,
} from './models/kv-expiring.ts';
export { versionedKv } from './models/kv-versions.ts';
export type { Versioned, VersionedKvModel, VersionedOutput } from './models/kv-versions.ts';
export { counter } from './models/counter.ts';
export type { CounterInput, CounterModel, CounterOutput } from './models/counter.ts';
export { job } from './models/job.ts';
export type { JobInput, JobModel, JobState } from './models/job.ts';
export { lease } from './models/lease.ts';
export type { LeaseInput, LeaseModel, LeaseState } from './models/lease.ts';
export { multiRegister, transaction } from './models/multi-register.ts';
export type {
  MultiRegisterInput,
  MultiRegisterModel,
  MultiRegisterOutput,
  Registers,
  TransactionStep,
} from './models/multi-register.ts';
export { mutex } from './models/mutex.ts';
export type { MutexInput, MutexModel, MutexOutput, MutexState } from './models/mutex.ts';
export { nondeterministic } from './models/nondeterministic.ts';
export type { NondeterministicModel } from './models/nondeterministic.ts';
export { pqueue } from './models/pqueue.ts';
export type { PqueueInput, PqueueModel, PqueueOutput } from './models/pqueue.ts';
export { queue } from './models/queue.ts';
export type { QueueInput, QueueModel, QueueOutput, QueueState } from './models/queue.ts';
export { reentrantMutex } from './models/reentrant-mutex.ts';
export type {
  ReentrantMutexInput,
  ReentrantMutexModel,
  ReentrantMutexState,
} from './models/reentrant-mutex.ts';
export { register, registerModel } from './models/register.ts';
export type {
  RegisterInput,
  RegisterModel,
  RegisterOutput,
  RegisterValue,
} from './models/register.ts';
export type { Scalar } from './models/scalar.ts';
export { semaphore } from './models/semaphore.ts';
export type { SemaphoreInput, SemaphoreModel } from './models/semaphore.ts';
export { set } from './models/set.ts';
export type { SetInput, SetModel, SetOutput } from './models/set.ts';
export { setall } from './models/setall.ts';
export type { SetAllInput, SetAllModel, SetAllOutput, SetAllState } from './models/setall.ts';
export { stack } from './models/stack.ts';
export type { StackInput, StackModel, StackOutput } from './models/stack.ts';
export { swapRegister } from './models/swap-register.ts';
export type { SwapRegisterInput, SwapRegisterModel } from './models/swap-register.ts';
export type {
  CheckOptions,
  CheckProgress,
  CheckResult,
  Linearizable,
  StopSignal,
  Undecided,
  UnknownCause,
  Violation,
} from './result.ts';
export { START, verifyCertificate } from './proof/certificate.ts';
export type {
  Certificate,
  Claim,
  CertificateStepVerifier,
  /** @deprecated Use `CertificateStepVerifier`. */
  CertificateStepVerifier as Justify,
  CertificateStep,
  /** @deprecated Use `CertificateStep`. */
  CertificateStep as Line,
} from './proof/certificate.ts';
export { keyed } from './monitors/attach-monitor.ts';
export type {
  Monitor,
  MonitorResult,
  /** @deprecated Use `MonitorResult`. */
  MonitorResult as MonitorAnswer,
  PartitionView,
  /** @deprecated Use `PartitionView`. */
  PartitionView as PartView,
  HistoryView,
  /** @deprecated Use `HistoryView`. */
  HistoryView as WholeView,
} from './monitors/monitor.ts';
export { verifyWitness } from './proof/witness.ts';
export { printable } from './text/printable.ts';
export * from './transactions/index.ts';
