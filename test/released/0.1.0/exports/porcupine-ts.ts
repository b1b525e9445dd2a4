// Checks every export of `porcupine-ts` against its released type. See ../../README.md.

import * as now from 'porcupine-ts';
import type * as then from '../declarations/porcupine-ts.d.ts';
import type { Both, Input, Output } from '../../compatible.ts';

export type Anomaly = Both<then.Anomaly, now.Anomaly>;
export type CasRegisterInput = Both<then.CasRegisterInput, now.CasRegisterInput>;
export type CasRegisterModel = Both<then.CasRegisterModel, now.CasRegisterModel>;
export type CasRegisterOutput = Both<then.CasRegisterOutput, now.CasRegisterOutput>;
export type Certificate = Both<then.Certificate, now.Certificate>;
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
export type CoreResult = Output<then.CoreResult, now.CoreResult>;
export type CoreView = Both<then.CoreView<string, string>, now.CoreView<string, string>>;
export type CounterInput = Both<then.CounterInput, now.CounterInput>;
export type CounterModel = Both<then.CounterModel, now.CounterModel>;
export type CounterOutput = Both<then.CounterOutput, now.CounterOutput>;
export type EventType = Both<then.EventType, now.EventType>;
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
export const ILLEGAL: typeof then.ILLEGAL = now.ILLEGAL;
export type Justify = Both<then.Justify, now.Justify>;
export type KvAnomaly = Output<then.KvAnomaly, now.KvAnomaly>;
export type KvInput = Both<then.KvInput, now.KvInput>;
export type KvModel = Both<then.KvModel, now.KvModel>;
export type KvOutput = Both<then.KvOutput, now.KvOutput>;
export type KvState = Both<then.KvState, now.KvState>;
export type Line = Both<then.Line, now.Line>;
export type Linearizable = Both<then.Linearizable, now.Linearizable>;
export type LinearizableExplained = Output<then.LinearizableExplained, now.LinearizableExplained>;
export type Model = Both<then.Model<string, string, string>, now.Model<string, string, string>>;
export type Models = Output<then.Models, now.Models>;
export type Monitor = Both<then.Monitor<string, string>, now.Monitor<string, string>>;
export type MonitorAnswer = Both<then.MonitorAnswer, now.MonitorAnswer>;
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
export type Operation = Both<then.Operation<string, string>, now.Operation<string, string>>;
export type Outcome = Output<then.Outcome, now.Outcome>;
export type PairedOperation = Output<
  then.PairedOperation<string, string>,
  now.PairedOperation<string, string>
>;
export type PartView = Both<then.PartView<string, string>, now.PartView<string, string>>;
export type PartialLinearizations = Output<then.PartialLinearizations, now.PartialLinearizations>;
export type PartitionKey = Both<then.PartitionKey, now.PartitionKey>;
export type PendingOperation = Both<then.PendingOperation<string>, now.PendingOperation<string>>;
export type PqueueInput = Both<then.PqueueInput, now.PqueueInput>;
export type PqueueModel = Both<then.PqueueModel, now.PqueueModel>;
export type PqueueOutput = Both<then.PqueueOutput, now.PqueueOutput>;
export type QueueInput = Both<then.QueueInput, now.QueueInput>;
export type QueueModel = Both<then.QueueModel, now.QueueModel>;
export type QueueOutput = Both<then.QueueOutput, now.QueueOutput>;
export type QueueState = Both<then.QueueState, now.QueueState>;
export type RegisterInput = Both<then.RegisterInput, now.RegisterInput>;
export type RegisterModel = Both<then.RegisterModel, now.RegisterModel>;
export type RegisterOutput = Both<then.RegisterOutput, now.RegisterOutput>;
export type RegisterValue = Both<then.RegisterValue, now.RegisterValue>;
export type Registers = Both<then.Registers, now.Registers>;
export const SESSION_GUARANTEES: typeof then.SESSION_GUARANTEES = now.SESSION_GUARANTEES;
export const START: typeof then.START = now.START;
export type Scalar = Both<then.Scalar, now.Scalar>;
export type SequentialHolds = Output<then.SequentialHolds, now.SequentialHolds>;
export type SequentialResult = Output<then.SequentialResult, now.SequentialResult>;
export type SequentialViolation = Output<then.SequentialViolation, now.SequentialViolation>;
export type SessionAmbiguous = Output<then.SessionAmbiguous, now.SessionAmbiguous>;
export type SessionGuarantee = Both<then.SessionGuarantee, now.SessionGuarantee>;
export type SessionHolds = Output<then.SessionHolds, now.SessionHolds>;
export type SessionName = Input<then.SessionName, now.SessionName>;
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
export type StopSignal = Input<then.StopSignal, now.StopSignal>;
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
export const casRegister: typeof then.casRegister = now.casRegister;
export const casRegisterModel: typeof then.casRegisterModel = now.casRegisterModel;
export const checkEvents: typeof then.checkEvents = now.checkEvents;
export const checkEventsAsync: typeof then.checkEventsAsync = now.checkEventsAsync;
export const checkOperations: typeof then.checkOperations = now.checkOperations;
export const checkOperationsAsync: typeof then.checkOperationsAsync = now.checkOperationsAsync;
export const checkSequential: typeof then.checkSequential = now.checkSequential;
export const checkSessionGuarantees: typeof then.checkSessionGuarantees =
  now.checkSessionGuarantees;
export const classifyKv: typeof then.classifyKv = now.classifyKv;
export const counter: typeof then.counter = now.counter;
export const explain: typeof then.explain = now.explain;
export const isOfPartition: typeof then.isOfPartition = now.isOfPartition;
export const keyed: typeof then.keyed = now.keyed;
export const kv: typeof then.kv = now.kv;
export const kvModel: typeof then.kvModel = now.kvModel;
export const minimalCore: typeof then.minimalCore = now.minimalCore;
export const models: typeof then.models = now.models;
export const multiRegister: typeof then.multiRegister = now.multiRegister;
export const mutex: typeof then.mutex = now.mutex;
export const nondeterministic: typeof then.nondeterministic = now.nondeterministic;
export const operationsOf: typeof then.operationsOf = now.operationsOf;
export const pairEvents: typeof then.pairEvents = now.pairEvents;
export const partialLinearizations: typeof then.partialLinearizations = now.partialLinearizations;
export const pqueue: typeof then.pqueue = now.pqueue;
export const queue: typeof then.queue = now.queue;
export const register: typeof then.register = now.register;
export const registerModel: typeof then.registerModel = now.registerModel;
export const set: typeof then.set = now.set;
export const setall: typeof then.setall = now.setall;
export const stack: typeof then.stack = now.stack;
export const tellOperation: typeof then.tellOperation = now.tellOperation;
export const verifyCertificate: typeof then.verifyCertificate = now.verifyCertificate;
export const verifyWitness: typeof then.verifyWitness = now.verifyWitness;
export const versionedKv: typeof then.versionedKv = now.versionedKv;
