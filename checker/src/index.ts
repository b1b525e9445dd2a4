/**
 * The public API of porcupine-ts, a linearizability checker. It decides whether a history of
 * concurrent operations is consistent with a sequential model.
 */

export { checkOperationsAsync } from './async/check-async.ts';
export { checkEvents, checkOperations } from './check/check.ts';
export { partialLinearizations } from './check/partial.ts';
export type { PartialLinearizations } from './check/partial.ts';
export { explain } from './explain/explain.ts';
export type { ExplainOptions, Explanation } from './explain/explain.ts';
export { checkEventualCounter, checkEventualSet } from './guarantees/eventual.ts';
export type { EventualOptions, EventualResult } from './guarantees/eventual.ts';
export type { GuaranteeOptions, SequentialResult, SessionResult } from './guarantees/guarantee.ts';
export { checkSequential } from './guarantees/sequential.ts';
export { checkSessionGuarantees } from './guarantees/session-guarantees.ts';
export type { SessionOptions } from './guarantees/session-guarantees.ts';
export { operationsOf } from './history.ts';
export type { History, HistoryEvent, Operation } from './history.ts';
export { evidenceOfEvents, evidenceOfOperations } from './check/history-evidence.ts';
export type { HistoryEvidence } from './check/history-evidence.ts';
export { HistoryError } from './history-error.ts';
export { ILLEGAL, UNKNOWN } from './model.ts';
export type { Model } from './model.ts';
export { bank } from './models/bank.ts';
export type { BankInput, BankModel } from './models/bank.ts';
export { casRegister } from './models/cas-register.ts';
export type { CasRegisterInput, CasRegisterModel } from './models/cas-register.ts';
export { models } from './models/index.ts';
export { kv, kvModel } from './models/kv.ts';
export type { KvInput, KvModel, KvOutput } from './models/kv.ts';
export { kvCommits } from './models/kv-commits.ts';
export type { KvCommitsInput } from './models/kv-commits.ts';
export { kvExpiring } from './models/kv-expiring.ts';
export type { KvExpiringInput } from './models/kv-expiring.ts';
export { versionedKv } from './models/kv-versions.ts';
export type { VersionedKvModel } from './models/kv-versions.ts';
export { counter } from './models/counter.ts';
export type { CounterInput } from './models/counter.ts';
export { job } from './models/job.ts';
export type { JobInput } from './models/job.ts';
export { lease } from './models/lease.ts';
export type { LeaseInput } from './models/lease.ts';
export { multiRegister, transaction } from './models/multi-register.ts';
export type {
  MultiRegisterInput,
  MultiRegisterModel,
  TransactionStep,
} from './models/multi-register.ts';
export { mutex } from './models/mutex.ts';
export type { MutexInput } from './models/mutex.ts';
export { nondeterministic } from './models/nondeterministic.ts';
export type { NondeterministicModel } from './models/nondeterministic.ts';
export { pqueue } from './models/pqueue.ts';
export type { PqueueInput } from './models/pqueue.ts';
export { queue } from './models/queue.ts';
export type { QueueInput } from './models/queue.ts';
export { register, registerModel } from './models/register.ts';
export type { RegisterInput, RegisterModel } from './models/register.ts';
export { semaphore } from './models/semaphore.ts';
export type { SemaphoreInput, SemaphoreModel } from './models/semaphore.ts';
export { set } from './models/set.ts';
export type { SetInput } from './models/set.ts';
export { setall } from './models/setall.ts';
export type { SetAllInput } from './models/setall.ts';
export { stack } from './models/stack.ts';
export type { StackInput } from './models/stack.ts';
export { swapRegister } from './models/swap-register.ts';
export type { SwapRegisterInput, SwapRegisterModel } from './models/swap-register.ts';
export type { CheckOptions, CheckResult } from './result.ts';
export { verifyCertificate } from './proof/certificate.ts';
export type { Certificate, Claim } from './proof/certificate.ts';
export { keyed } from './monitors/attach-monitor.ts';
export { verifyWitness } from './proof/witness.ts';
export { checkTransactions } from './transactions/check.ts';
export type { IsolationLevel } from './transactions/levels.ts';
export { formatTransactionAnomaly } from './transactions/text.ts';
export type {
  IsolationOptions,
  IsolationResult,
  TransactionAnomaly,
  TransactionEvent,
} from './transactions/types.ts';
