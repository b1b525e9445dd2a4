// Checks every export of `porcupine-ts` against its released type. See ../../README.md.

import * as now from 'porcupine-ts';
import type * as then from '../declarations/porcupine-ts.d.ts';
import type { Both, Input, Output } from '../../compatible.ts';

export type Anomaly = Both<then.Anomaly, now.Anomaly>;
export type Balances = Both<then.Balances, now.Balances>;
export type BankInput = Both<then.BankInput, now.BankInput>;
export type BankModel = Both<then.BankModel, now.BankModel>;
export type BankOutput = Both<then.BankOutput, now.BankOutput>;
export type BankState = Both<then.BankState, now.BankState>;
export type CasRegisterInput = Both<then.CasRegisterInput, now.CasRegisterInput>;
export type CasRegisterModel = Both<then.CasRegisterModel, now.CasRegisterModel>;
export type CasRegisterOutput = Both<then.CasRegisterOutput, now.CasRegisterOutput>;
export type Certificate = Both<then.Certificate, now.Certificate>;
export type CertificateStep = Both<then.CertificateStep, now.CertificateStep>;
export type CertificateStepVerifier = Both<
  then.CertificateStepVerifier,
  now.CertificateStepVerifier
>;
export type CheckOptions = Both<then.CheckOptions, now.CheckOptions>;
export type CheckProgress = Output<then.CheckProgress, now.CheckProgress>;
export type CheckResult = Both<then.CheckResult, now.CheckResult>;
export type Claim = Both<then.Claim<string, string>, now.Claim<string, string>>;
export type Classified = Output<then.Classified, now.Classified>;
export type CompletedOperation = Both<
  then.CompletedOperation<string, string>,
  now.CompletedOperation<string, string>
>;
export type CoreOperation = Both<
  then.CoreOperation<string, string>,
  now.CoreOperation<string, string>
>;
export type CoreOptions = Both<then.CoreOptions, now.CoreOptions>;
export type CoreResult = Output<then.CoreResult, now.CoreResult>;
export type CoreView = Both<then.CoreView<string, string>, now.CoreView<string, string>>;
export type CounterInput = Both<then.CounterInput, now.CounterInput>;
export type CounterModel = Both<then.CounterModel, now.CounterModel>;
export type CounterOutput = Both<then.CounterOutput, now.CounterOutput>;
export type Dependency = Both<then.Dependency, now.Dependency>;
export type DependencyKind = Both<then.DependencyKind, now.DependencyKind>;
export type EventType = Both<then.EventType, now.EventType>;
export type EventualOptions = Both<then.EventualOptions<string>, now.EventualOptions<string>>;
export type EventualResult = Output<then.EventualResult, now.EventualResult>;
export type Evidence = Both<then.Evidence, now.Evidence>;
export const EvidenceCounter: typeof then.EvidenceCounter = now.EvidenceCounter;
export type EvidenceCounter = [
  Output<then.EvidenceCounter, now.EvidenceCounter>,
  Input<
    ConstructorParameters<typeof then.EvidenceCounter>,
    ConstructorParameters<typeof now.EvidenceCounter>
  >,
];
export type EvidenceGap = Output<then.EvidenceGap, now.EvidenceGap>;
export type ExplainOptions = Both<then.ExplainOptions<string>, now.ExplainOptions<string>>;
export type Explanation = Output<then.Explanation, now.Explanation>;
export type GuaranteeOptions = Both<then.GuaranteeOptions, now.GuaranteeOptions>;
export type GuaranteeUndecided = Output<then.GuaranteeUndecided, now.GuaranteeUndecided>;
export type History = Both<then.History<string, string>, now.History<string, string>>;
export const HistoryError: typeof then.HistoryError = now.HistoryError;
export type HistoryError = [
  Output<then.HistoryError, now.HistoryError>,
  Input<
    ConstructorParameters<typeof then.HistoryError>,
    ConstructorParameters<typeof now.HistoryError>
  >,
];
export type HistoryEvent = Both<
  then.HistoryEvent<string, string>,
  now.HistoryEvent<string, string>
>;
export type HistoryEvidence = Output<then.HistoryEvidence, now.HistoryEvidence>;
export type HistoryView = Both<then.HistoryView<string, string>, now.HistoryView<string, string>>;
export const ILLEGAL: typeof then.ILLEGAL = now.ILLEGAL;
export const ISOLATION_LEVELS: typeof then.ISOLATION_LEVELS = now.ISOLATION_LEVELS;
export type IsolationLevel = Both<then.IsolationLevel, now.IsolationLevel>;
export type IsolationOptions = Both<then.IsolationOptions, now.IsolationOptions>;
export type IsolationResult = Both<then.IsolationResult, now.IsolationResult>;
export type IsolationVerdict = Both<then.IsolationVerdict, now.IsolationVerdict>;
export type JobInput = Both<then.JobInput, now.JobInput>;
export type JobModel = Both<then.JobModel, now.JobModel>;
export type JobState = Both<then.JobState, now.JobState>;
export type Justify = Both<then.Justify, now.Justify>;
export type KvAnomaly = Both<then.KvAnomaly, now.KvAnomaly>;
export type KvClassification = Output<then.KvClassification, now.KvClassification>;
export type KvCommit = Both<then.KvCommit, now.KvCommit>;
export type KvCommitsInput = Both<then.KvCommitsInput, now.KvCommitsInput>;
export type KvCommitsModel = Both<then.KvCommitsModel, now.KvCommitsModel>;
export type KvCommitsOutput = Both<then.KvCommitsOutput, now.KvCommitsOutput>;
export type KvEndingInput = Both<then.KvEndingInput, now.KvEndingInput>;
export type KvEndingModel = Both<then.KvEndingModel, now.KvEndingModel>;
export type KvEndingState = Both<then.KvEndingState, now.KvEndingState>;
export type KvExpiringInput = Both<then.KvExpiringInput, now.KvExpiringInput>;
export type KvExpiringModel = Both<then.KvExpiringModel, now.KvExpiringModel>;
export type KvExpiringState = Both<then.KvExpiringState, now.KvExpiringState>;
export type KvInput = Both<then.KvInput, now.KvInput>;
export type KvModel = Both<then.KvModel, now.KvModel>;
export type KvOutput = Both<then.KvOutput, now.KvOutput>;
export type KvState = Both<then.KvState, now.KvState>;
export type KvValues = Both<then.KvValues, now.KvValues>;
export type LeaseInput = Both<then.LeaseInput, now.LeaseInput>;
export type LeaseModel = Both<then.LeaseModel, now.LeaseModel>;
export type LeaseState = Both<then.LeaseState, now.LeaseState>;
export type Line = Both<then.Line, now.Line>;
export type Linearizable = Both<then.Linearizable, now.Linearizable>;
export type LinearizableExplained = Output<then.LinearizableExplained, now.LinearizableExplained>;
export type MicroOperation = Both<then.MicroOperation, now.MicroOperation>;
export type Model = Both<then.Model<string, string, string>, now.Model<string, string, string>>;
export type Models = Output<then.Models, now.Models>;
export type Monitor = Both<then.Monitor<string, string>, now.Monitor<string, string>>;
export type MonitorAnswer = Both<then.MonitorAnswer, now.MonitorAnswer>;
export type MonitorResult = Both<then.MonitorResult, now.MonitorResult>;
export type MultiRegisterInput = Both<then.MultiRegisterInput, now.MultiRegisterInput>;
export type MultiRegisterModel = Both<then.MultiRegisterModel, now.MultiRegisterModel>;
export type MultiRegisterOutput = Both<then.MultiRegisterOutput, now.MultiRegisterOutput>;
export type MutexInput = Both<then.MutexInput, now.MutexInput>;
export type MutexModel = Both<then.MutexModel, now.MutexModel>;
export type MutexOutput = Both<then.MutexOutput, now.MutexOutput>;
export type MutexState = Both<then.MutexState, now.MutexState>;
export type NondeterministicModel = Both<
  then.NondeterministicModel<string, string, string>,
  now.NondeterministicModel<string, string, string>
>;
export type ObservedCall = Both<then.ObservedCall, now.ObservedCall>;
export type Operation = Both<then.Operation<string, string>, now.Operation<string, string>>;
export type Outcome = Both<then.Outcome, now.Outcome>;
export type PairedOperation = Output<
  then.PairedOperation<string, string>,
  now.PairedOperation<string, string>
>;
export type PartView = Both<then.PartView<string, string>, now.PartView<string, string>>;
export type PartialLinearizations = Output<then.PartialLinearizations, now.PartialLinearizations>;
export type PartitionKey = Both<then.PartitionKey, now.PartitionKey>;
export type PartitionView = Both<
  then.PartitionView<string, string>,
  now.PartitionView<string, string>
>;
export type PendingOperation = Both<then.PendingOperation<string>, now.PendingOperation<string>>;
export type PqueueInput = Both<then.PqueueInput, now.PqueueInput>;
export type PqueueModel = Both<then.PqueueModel, now.PqueueModel>;
export type PqueueOutput = Both<then.PqueueOutput, now.PqueueOutput>;
export type QueueInput = Both<then.QueueInput, now.QueueInput>;
export type QueueModel = Both<then.QueueModel, now.QueueModel>;
export type QueueOutput = Both<then.QueueOutput, now.QueueOutput>;
export type QueueState = Both<then.QueueState, now.QueueState>;
export type ReentrantMutexInput = Both<then.ReentrantMutexInput, now.ReentrantMutexInput>;
export type ReentrantMutexModel = Both<then.ReentrantMutexModel, now.ReentrantMutexModel>;
export type ReentrantMutexState = Both<then.ReentrantMutexState, now.ReentrantMutexState>;
export type RegisterInput = Both<then.RegisterInput, now.RegisterInput>;
export type RegisterModel = Both<then.RegisterModel, now.RegisterModel>;
export type RegisterOutput = Both<then.RegisterOutput, now.RegisterOutput>;
export type RegisterValue = Both<then.RegisterValue, now.RegisterValue>;
export type Registers = Both<then.Registers, now.Registers>;
export const SESSION_GUARANTEES: typeof then.SESSION_GUARANTEES = now.SESSION_GUARANTEES;
export const START: typeof then.START = now.START;
export type Scalar = Both<then.Scalar, now.Scalar>;
export type SemaphoreInput = Both<then.SemaphoreInput, now.SemaphoreInput>;
export type SemaphoreModel = Both<then.SemaphoreModel, now.SemaphoreModel>;
export type SequentialHolds = Output<then.SequentialHolds, now.SequentialHolds>;
export type SequentialResult = Output<then.SequentialResult, now.SequentialResult>;
export type SequentialViolation = Output<then.SequentialViolation, now.SequentialViolation>;
export type SessionAmbiguous = Output<then.SessionAmbiguous, now.SessionAmbiguous>;
export type SessionGuarantee = Both<then.SessionGuarantee, now.SessionGuarantee>;
export type SessionHolds = Output<then.SessionHolds, now.SessionHolds>;
export type SessionName = Both<then.SessionName, now.SessionName>;
export type SessionOptions = Both<then.SessionOptions, now.SessionOptions>;
export type SessionResult = Output<then.SessionResult, now.SessionResult>;
export type SessionViolation = Output<then.SessionViolation, now.SessionViolation>;
export type SetAllInput = Both<then.SetAllInput, now.SetAllInput>;
export type SetAllModel = Both<then.SetAllModel, now.SetAllModel>;
export type SetAllOutput = Both<then.SetAllOutput, now.SetAllOutput>;
export type SetAllState = Both<then.SetAllState, now.SetAllState>;
export type SetInput = Both<then.SetInput, now.SetInput>;
export type SetModel = Both<then.SetModel, now.SetModel>;
export type SetOutput = Both<then.SetOutput, now.SetOutput>;
export type StackInput = Both<then.StackInput, now.StackInput>;
export type StackModel = Both<then.StackModel, now.StackModel>;
export type StackOutput = Both<then.StackOutput, now.StackOutput>;
export type StopSignal = Both<then.StopSignal, now.StopSignal>;
export type SwapRegisterInput = Both<then.SwapRegisterInput, now.SwapRegisterInput>;
export type SwapRegisterModel = Both<then.SwapRegisterModel, now.SwapRegisterModel>;
export type Transaction = Both<then.Transaction, now.Transaction>;
export type TransactionAnomaly = Both<then.TransactionAnomaly, now.TransactionAnomaly>;
export type TransactionEvent = Both<then.TransactionEvent, now.TransactionEvent>;
export type TransactionStep = Both<then.TransactionStep, now.TransactionStep>;
export const UNKNOWN: typeof then.UNKNOWN = now.UNKNOWN;
export type Undecided = Both<then.Undecided, now.Undecided>;
export type UndecidedExplained = Output<then.UndecidedExplained, now.UndecidedExplained>;
export type UnknownCause = Both<then.UnknownCause, now.UnknownCause>;
export type Versioned = Both<then.Versioned, now.Versioned>;
export type VersionedKvModel = Both<then.VersionedKvModel, now.VersionedKvModel>;
export type VersionedOutput = Both<then.VersionedOutput, now.VersionedOutput>;
export type Violation = Both<then.Violation, now.Violation>;
export type ViolationExplained = Output<then.ViolationExplained, now.ViolationExplained>;
export type WholeView = Both<then.WholeView<string, string>, now.WholeView<string, string>>;
export const bank: typeof then.bank = now.bank;
export const casRegister: typeof then.casRegister = now.casRegister;
export const casRegisterModel: typeof then.casRegisterModel = now.casRegisterModel;
export const checkEvents: typeof then.checkEvents = now.checkEvents;
export const checkEventsAsync: typeof then.checkEventsAsync = now.checkEventsAsync;
export const checkEventualCounter: typeof then.checkEventualCounter = now.checkEventualCounter;
export const checkEventualSet: typeof then.checkEventualSet = now.checkEventualSet;
export const checkOperations: typeof then.checkOperations = now.checkOperations;
export const checkOperationsAsync: typeof then.checkOperationsAsync = now.checkOperationsAsync;
export const checkSequential: typeof then.checkSequential = now.checkSequential;
export const checkSessionGuarantees: typeof then.checkSessionGuarantees =
  now.checkSessionGuarantees;
export const checkTransactions: typeof then.checkTransactions = now.checkTransactions;
export const classifyKv: typeof then.classifyKv = now.classifyKv;
export const counter: typeof then.counter = now.counter;
export const describeEvidence: typeof then.describeEvidence = now.describeEvidence;
export const evidenceGaps: typeof then.evidenceGaps = now.evidenceGaps;
export const evidenceOfEvents: typeof then.evidenceOfEvents = now.evidenceOfEvents;
export const evidenceOfOperations: typeof then.evidenceOfOperations = now.evidenceOfOperations;
export const explain: typeof then.explain = now.explain;
export const formatMicroOperation: typeof then.formatMicroOperation = now.formatMicroOperation;
export const formatOperation: typeof then.formatOperation = now.formatOperation;
export const formatTransactionAnomaly: typeof then.formatTransactionAnomaly =
  now.formatTransactionAnomaly;
export const formatTransactionName: typeof then.formatTransactionName = now.formatTransactionName;
export const isInPartition: typeof then.isInPartition = now.isInPartition;
export const isOfPartition: typeof then.isOfPartition = now.isOfPartition;
export const job: typeof then.job = now.job;
export const keyed: typeof then.keyed = now.keyed;
export const kv: typeof then.kv = now.kv;
export const kvCommits: typeof then.kvCommits = now.kvCommits;
export const kvEnding: typeof then.kvEnding = now.kvEnding;
export const kvExpiring: typeof then.kvExpiring = now.kvExpiring;
export const kvModel: typeof then.kvModel = now.kvModel;
export const lease: typeof then.lease = now.lease;
export const minimalCore: typeof then.minimalCore = now.minimalCore;
export const minimize: typeof then.minimize = now.minimize;
export const models: typeof then.models = now.models;
export const multiRegister: typeof then.multiRegister = now.multiRegister;
export const mutex: typeof then.mutex = now.mutex;
export const nondeterministic: typeof then.nondeterministic = now.nondeterministic;
export const operationsOf: typeof then.operationsOf = now.operationsOf;
export const pairEvents: typeof then.pairEvents = now.pairEvents;
export const partialLinearizations: typeof then.partialLinearizations = now.partialLinearizations;
export const pqueue: typeof then.pqueue = now.pqueue;
export const printable: typeof then.printable = now.printable;
export const queue: typeof then.queue = now.queue;
export const reentrantMutex: typeof then.reentrantMutex = now.reentrantMutex;
export const register: typeof then.register = now.register;
export const registerModel: typeof then.registerModel = now.registerModel;
export const semaphore: typeof then.semaphore = now.semaphore;
export const set: typeof then.set = now.set;
export const setall: typeof then.setall = now.setall;
export const stack: typeof then.stack = now.stack;
export const swapRegister: typeof then.swapRegister = now.swapRegister;
export const tellOperation: typeof then.tellOperation = now.tellOperation;
export const transaction: typeof then.transaction = now.transaction;
export const verifyCertificate: typeof then.verifyCertificate = now.verifyCertificate;
export const verifyWitness: typeof then.verifyWitness = now.verifyWitness;
export const versionedKv: typeof then.versionedKv = now.versionedKv;
