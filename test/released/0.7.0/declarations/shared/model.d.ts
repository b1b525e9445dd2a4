import { CompletedOperation, PendingOperation, Operation } from './history.js';
interface CoreOperation<I, O> extends CompletedOperation<I, O> {
  readonly id: number;
}
interface CoreView<I, O> {
  readonly initial: unknown;
  readonly core: readonly CoreOperation<I, O>[];
  readonly others: readonly PendingOperation<I>[];
  readonly recorded: readonly Operation<I, O>[];
  readonly failed: readonly PendingOperation<I>[];
  readonly tell: (operation: Operation<I, O>) => string;
  readonly goOn: (cost: number) => boolean;
}
interface Anomaly {
  readonly anomaly: string;
  readonly sentences: readonly string[];
}
declare const START = -1;
interface CertificateStep {
  readonly before: number;
  readonly after: number;
  readonly by: string;
  readonly from: readonly number[];
  readonly cites: readonly number[];
}
interface Certificate {
  readonly lines: readonly CertificateStep[];
}
interface Claim<I, O> {
  readonly operations: readonly Operation<I, O>[];
  readonly ids: ArrayLike<number>;
}
type CertificateStepVerifier = (
  line: CertificateStep,
  premises: readonly CertificateStep[],
) => string | undefined;
declare function verifyCertificate<I, O>(
  claim: Claim<I, O>,
  certificate: Certificate,
  justify: CertificateStepVerifier,
): string | undefined;
interface PartitionView<I, O> {
  readonly operations: readonly Operation<I, O>[];
  readonly callAt: Float64Array;
  readonly returnAt: Float64Array;
  readonly calls: Int32Array;
  readonly returns: Int32Array;
  readonly isOver?: () => boolean;
}
interface HistoryView<I, O> extends PartitionView<I, O> {
  readonly partOf: Int32Array;
  readonly partitions: number;
}
type MonitorResult =
  | {
      readonly kind: 'linearizable';
      readonly order: ArrayLike<number>;
    }
  | {
      readonly kind: 'violation';
      readonly certificate: Certificate;
    }
  | {
      readonly kind: 'open';
    };
interface Exploration {
  readonly entered: () => number;
  readonly run: (maxStates: number) => 'linearizable' | 'violation' | 'paused';
  readonly furthest?: () => number;
  readonly order: () => Int32Array;
  readonly bytes: (extraStates: number) => number;
}
interface Monitor<I, O> {
  readonly check?: (part: PartitionView<I, O>) => MonitorResult;
  readonly checkAll?: (whole: HistoryView<I, O>) => MonitorResult;
  readonly explore?: (part: PartitionView<I, O>) => Exploration | undefined;
  readonly headStart?: number;
  readonly standIn?: (
    operations: readonly Operation<I, O>[],
  ) => ((state: never) => unknown) | undefined;
  readonly record?: {
    readonly keys: (input: I) => readonly string[];
    readonly observed: (input: I, output: O) => Readonly<Record<string, unknown>>;
  };
  readonly rules: (claim: Claim<I, O>) => CertificateStepVerifier;
  readonly madeFor?: Readonly<Record<'init' | 'step' | 'partition', unknown>>;
}
declare const ILLEGAL: typeof import('porcupine-ts').ILLEGAL;
declare const UNKNOWN: typeof import('porcupine-ts').UNKNOWN;
type PartitionKey = string | number | boolean;
interface Model<S, I, O> {
  readonly name: string;
  readonly init: () => S;
  readonly step: (state: S, input: I, output: O | typeof UNKNOWN) => S | typeof ILLEGAL;
  readonly partition?: (input: I) => PartitionKey;
  readonly equal?: (a: S, b: S) => boolean;
  readonly hash?: (state: S) => string | number;
  readonly isReadOnly?: (input: I, output?: O | typeof UNKNOWN) => boolean;
  readonly observes?: (state: S, input: I, output: O | typeof UNKNOWN) => boolean;
  readonly overwrites?: (input: I, output: O | typeof UNKNOWN) => boolean;
  readonly enables?: (input: I, output: O | typeof UNKNOWN, other: I, otherOutput: O) => boolean;
  readonly excludes?: (input: I, output: O | typeof UNKNOWN, other: I, otherOutput: O) => boolean;
  readonly commutes?: (
    input: I,
    output: O | typeof UNKNOWN,
    other: I,
    otherOutput: O | typeof UNKNOWN,
  ) => boolean;
  readonly monitor?: Monitor<I, O>;
  readonly classify?: (view: CoreView<I, O>) => Anomaly | undefined;
  readonly describeOperation?: (input: I, output: O | typeof UNKNOWN) => string;
  readonly describeState?: (state: S) => string;
}
declare function isInPartition<S, I, O>(
  model: Model<S, I, O>,
  input: I,
  key: PartitionKey,
): boolean;
export { ILLEGAL, START, UNKNOWN, isInPartition, verifyCertificate };
export type {
  Anomaly,
  Certificate,
  CertificateStep,
  CertificateStepVerifier,
  Claim,
  CoreOperation,
  CoreView,
  HistoryView,
  Model,
  Monitor,
  MonitorResult,
  PartitionKey,
  PartitionView,
};
