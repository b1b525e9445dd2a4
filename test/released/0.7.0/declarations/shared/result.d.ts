import { PartitionKey, Certificate } from './model.js';
interface StopSignal {
  readonly aborted: boolean;
}
interface CheckOptions {
  readonly maxStates?: number;
  readonly maxMs?: number;
  readonly maxStalledMs?: number;
  readonly maxMemoryBytes?: number;
  readonly signal?: StopSignal;
  readonly onProgress?: (progress: CheckProgress) => void;
  readonly progressEveryMs?: number;
}
interface CheckProgress {
  readonly states: number;
  readonly partitions: number;
  readonly partitionsDecided: number;
  readonly memoryBytes: number;
  readonly elapsedMs: number;
}
interface Linearizable {
  readonly verdict: 'linearizable';
  readonly witness: readonly number[];
  readonly states: number;
}
interface Violation {
  readonly verdict: 'violation';
  readonly partition: PartitionKey;
  readonly operations: readonly number[];
  readonly certificate: Certificate | null;
  readonly states: number;
}
interface Undecided {
  readonly verdict: 'unknown';
  readonly cause: UnknownCause;
  readonly partition: PartitionKey;
  readonly openPartitions: number;
  readonly explained?: number;
  readonly states: number;
}
type UnknownCause = 'states' | 'time' | 'memory' | 'aborted';
type CheckResult = Linearizable | Violation | Undecided;
export type {
  CheckOptions,
  CheckProgress,
  CheckResult,
  Linearizable,
  StopSignal,
  Undecided,
  UnknownCause,
  Violation,
};
