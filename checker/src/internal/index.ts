/**
 * Internals of the checks and models that other parts of this repository use. The modules in this
 * directory are not a public API. Each is a separate entry, so that a program loads only what it uses.
 * This one needs no Node.js module.
 */

export { assertKnownOptions, optionNames } from '../base/option-names.ts';
export { classifyKv } from '../explain/anomaly.ts';
export { minimize } from '../async/minimize.ts';
export { CHECK_OPTIONS } from '../check/budget.ts';
export { EXPLAIN_OPTIONS } from '../explain/explain.ts';
export { minimalCore } from '../explain/core.ts';
export { formatOperation } from '../explain/format-operation.ts';
export { SESSION_GUARANTEES } from '../guarantees/guarantee.ts';
export type { SessionGuarantee } from '../guarantees/guarantee.ts';
export { pairEvents } from '../history.ts';
export type { EventType, PairedOperation, PendingOperation } from '../history.ts';
export { EvidenceCounter, describeEvidence, evidenceGaps } from '../check/evidence.ts';
export type { Evidence, EvidenceGap, ObservedCall } from '../check/evidence.ts';
export type { PartitionKey } from '../model.ts';
export type { Balances, BankOutput } from '../models/bank.ts';
export { casRegisterModel } from '../models/cas-register.ts';
export type { CasRegisterOutput } from '../models/cas-register.ts';
export type { KvState } from '../models/kv.ts';
export type { KvCommitsOutput, KvValues } from '../models/kv-commits.ts';
export type { CounterOutput } from '../models/counter.ts';
export type { MultiRegisterOutput, Registers } from '../models/multi-register.ts';
export type { MutexOutput } from '../models/mutex.ts';
export type { PqueueOutput } from '../models/pqueue.ts';
export type { QueueOutput } from '../models/queue.ts';
export type { ReentrantMutexInput } from '../models/reentrant-mutex.ts';
export type { RegisterOutput } from '../models/register.ts';
export type { Scalar } from '../models/scalar.ts';
export type { SetOutput } from '../models/set.ts';
export type { SetAllOutput } from '../models/setall.ts';
export type { StackOutput } from '../models/stack.ts';
export type { Undecided } from '../result.ts';
export { printable } from '../text/printable.ts';
export { ISOLATION_LEVELS } from '../transactions/levels.ts';
export { formatStep as formatMicroOperation, formatTransactionName } from '../transactions/text.ts';
export type {
  Dependency,
  IsolationVerdict,
  MicroOperation,
  Transaction,
} from '../transactions/types.ts';
