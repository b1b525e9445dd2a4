import { EventType } from './history.js';
import { Scalar } from './scalar.js';
declare const ISOLATION_LEVELS: readonly [
  'read-uncommitted',
  'read-committed',
  'monotonic-atomic-view',
  'read-atomic',
  'snapshot-isolation',
  'repeatable-read',
  'serializable',
  'strong-session-read-uncommitted',
  'strong-session-read-committed',
  'strong-session-read-atomic',
  'causal',
  'strong-session-snapshot-isolation',
  'strong-session-serializable',
  'strong-snapshot-isolation',
  'strict-serializable',
];
type IsolationLevel = (typeof ISOLATION_LEVELS)[number];
type MicroOperation = readonly [
  action: 'r' | 'w' | 'append',
  key: Scalar,
  value?: Scalar | readonly Scalar[] | null,
];
interface TransactionEvent {
  readonly process?: number | string | undefined;
  readonly type: EventType;
  readonly value?: readonly MicroOperation[] | null | undefined;
  readonly line?: number | undefined;
}
interface IsolationOptions {
  readonly isolation?: IsolationLevel;
  readonly initial?: Scalar | null;
  readonly maxStates?: number;
  readonly maxMs?: number;
}
type IsolationVerdict = 'valid' | 'no-anomaly-found' | 'violation' | 'unknown';
interface Transaction {
  readonly process: number | string | null;
  readonly status: 'committed' | 'aborted' | 'indeterminate';
  readonly steps: readonly MicroOperation[];
  readonly invokeIndex: number | null;
  readonly completeIndex: number | null;
  readonly line: number | null;
}
type DependencyKind = 'ww' | 'wr' | 'rw' | 'process' | 'realtime';
interface Dependency {
  readonly from: number;
  readonly to: number;
  readonly kind: DependencyKind;
  readonly key: Scalar | null;
  readonly sentence: string;
}
interface TransactionAnomaly {
  readonly name: string;
  readonly title: string;
  readonly level: IsolationLevel;
  readonly summary: string;
  readonly transactions: readonly Transaction[];
  readonly dependencies: readonly Dependency[];
}
interface IsolationResult {
  readonly verdict: IsolationVerdict;
  readonly cause?: 'states' | 'time';
  readonly isolation: IsolationLevel;
  readonly workload: 'list-append' | 'rw-register';
  readonly levels: Readonly<Record<IsolationLevel, IsolationVerdict>>;
  readonly anomalies: readonly TransactionAnomaly[];
  readonly allowedAnomalies: readonly TransactionAnomaly[];
  readonly counts: {
    readonly committed: number;
    readonly aborted: number;
    readonly indeterminate: number;
    readonly reads: number;
    readonly observedWrites: number;
    readonly uncheckedReads?: number;
  };
}
export { ISOLATION_LEVELS };
export type {
  Dependency,
  DependencyKind,
  IsolationLevel,
  IsolationOptions,
  IsolationResult,
  IsolationVerdict,
  MicroOperation,
  Transaction,
  TransactionAnomaly,
  TransactionEvent,
};
