interface Place {
  readonly line: number;
  readonly column: number;
}
interface Source {
  readonly name: string;
  readonly text: string;
}
declare class FormatError extends Error {
  readonly code = 'format';
  readonly file: string;
  readonly line: number;
  readonly column: number;
  readonly expected: string;
  constructor(file: string, place: Place, found: string, expected: string);
}
declare function placeAt(text: string, offset: number): Place;
interface CompletedOperation<I, O> {
  readonly process: number;
  readonly input: I;
  readonly output: O;
  readonly call: number;
  readonly return: number;
}
interface PendingOperation<I> {
  readonly process: number;
  readonly input: I;
  readonly call: number;
  readonly return: null;
}
type Operation<I, O> = CompletedOperation<I, O> | PendingOperation<I>;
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
  readonly goOn: (looks: number) => boolean;
}
interface Anomaly {
  readonly anomaly: string;
  readonly sentences: readonly string[];
}
interface Line {
  readonly before: number;
  readonly after: number;
  readonly by: string;
  readonly from: readonly number[];
  readonly cites: readonly number[];
}
interface Certificate {
  readonly lines: readonly Line[];
}
interface Claim<I, O> {
  readonly operations: readonly Operation<I, O>[];
  readonly ids: ArrayLike<number>;
}
type Justify = (line: Line, premises: readonly Line[]) => string | undefined;
interface PartView<I, O> {
  readonly operations: readonly Operation<I, O>[];
  readonly callAt: Float64Array;
  readonly returnAt: Float64Array;
  readonly calls: Int32Array;
  readonly returns: Int32Array;
  readonly isOver?: () => boolean;
}
interface WholeView<I, O> extends PartView<I, O> {
  readonly partOf: Int32Array;
  readonly partitions: number;
}
type MonitorAnswer =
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
interface Monitor<I, O> {
  readonly check?: (part: PartView<I, O>) => MonitorAnswer;
  readonly checkAll?: (whole: WholeView<I, O>) => MonitorAnswer;
  readonly rules: (claim: Claim<I, O>) => Justify;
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
type KvInput =
  | {
      readonly kind: 'get';
      readonly key: string;
    }
  | {
      readonly kind: 'put';
      readonly key: string;
      readonly value: string;
    }
  | {
      readonly kind: 'append';
      readonly key: string;
      readonly value: string;
    }
  | {
      readonly kind: 'delete';
      readonly key: string;
    }
  | {
      readonly kind: 'cas';
      readonly key: string;
      readonly from: string | null;
      readonly to: string;
    };
type KvOutput = string | boolean | null;
type RegisterValue = string | number | boolean | null;
type RegisterInput =
  | {
      readonly kind: 'read';
    }
  | {
      readonly kind: 'write';
      readonly value: RegisterValue;
    };
type RegisterOutput = RegisterValue;
type CasRegisterInput =
  | RegisterInput
  | {
      readonly kind: 'cas';
      readonly from: RegisterValue;
      readonly to: RegisterValue;
    };
type CasRegisterOutput = RegisterValue;
type CounterInput =
  | {
      readonly kind: 'add';
      readonly amount: number;
    }
  | {
      readonly kind: 'read';
    };
type CounterOutput = number | null;
type Scalar = string | number | boolean;
type Registers = Readonly<Record<string, Scalar | null>>;
type MultiRegisterInput =
  | {
      readonly kind: 'read';
      readonly keys: readonly string[];
    }
  | {
      readonly kind: 'write';
      readonly values: Registers;
      readonly keys?: readonly string[];
    };
type MultiRegisterOutput = Registers | null;
interface MutexInput {
  readonly kind: 'acquire' | 'release';
  readonly owner: Scalar | null;
}
type MutexOutput = boolean | null;
type PqueueInput =
  | {
      readonly kind: 'insert';
      readonly value: number;
    }
  | {
      readonly kind: 'poll';
    }
  | {
      readonly kind: 'peek';
    };
type PqueueOutput = number | null;
type QueueInput =
  | {
      readonly kind: 'enq';
      readonly value: Scalar;
    }
  | {
      readonly kind: 'deq';
    };
type QueueOutput = Scalar | null;
interface SetInput {
  readonly kind: 'add' | 'remove' | 'contains';
  readonly element: Scalar;
}
type SetOutput = boolean;
type SetAllInput =
  | {
      readonly kind: 'add';
      readonly element: Scalar;
    }
  | {
      readonly kind: 'read';
    };
type SetAllOutput = readonly Scalar[] | null;
type StackInput =
  | {
      readonly kind: 'push';
      readonly value: Scalar;
    }
  | {
      readonly kind: 'pop';
    };
type StackOutput = Scalar | null;
type Plain =
  | Scalar
  | null
  | readonly Plain[]
  | {
      readonly [name: string]: Plain | undefined;
    };
declare const FORMATS: readonly [
  'jepsen-edn',
  'maelstrom',
  'etcd-log',
  'kv-text',
  'lin-hist',
  'etcd-report',
  'linlab',
];
type FormatName = (typeof FORMATS)[number];
declare const MODEL_NAMES: readonly [
  'register',
  'cas-register',
  'kv',
  'counter',
  'set',
  'setall',
  'queue',
  'stack',
  'pqueue',
  'mutex',
  'multi-register',
];
type ModelName = (typeof MODEL_NAMES)[number];
interface Shapes {
  readonly register: readonly [RegisterInput, RegisterOutput];
  readonly 'cas-register': readonly [CasRegisterInput, CasRegisterOutput];
  readonly kv: readonly [KvInput, KvOutput];
  readonly counter: readonly [CounterInput, CounterOutput];
  readonly set: readonly [SetInput, SetOutput];
  readonly setall: readonly [SetAllInput, SetAllOutput];
  readonly queue: readonly [QueueInput, QueueOutput];
  readonly stack: readonly [StackInput, StackOutput];
  readonly pqueue: readonly [PqueueInput, PqueueOutput];
  readonly mutex: readonly [MutexInput, MutexOutput];
  readonly 'multi-register': readonly [MultiRegisterInput, MultiRegisterOutput];
}
interface Note {
  readonly text: string;
  readonly count: number;
}
interface HistoryOf<M extends ModelName> {
  readonly format: FormatName;
  readonly model: M;
  readonly operations: readonly Operation<Shapes[M][0], Shapes[M][1]>[];
  readonly isKeyed: boolean;
  readonly initial: Plain | undefined;
  readonly failed: readonly PendingOperation<Shapes[M][0]>[];
  readonly notes: readonly Note[];
  readonly places: ArrayLike<number>;
}
type HistoryFile = {
  [M in ModelName]: HistoryOf<M>;
}[ModelName];
interface ReadOptions {
  readonly model?: ModelName;
  readonly format?: FormatName;
  readonly nil?: 'absent' | 'anything';
  readonly independent?: boolean;
  readonly failures?: 'observed' | 'ignored';
  readonly initial?: Plain;
}
interface Checkable {
  readonly model: Model<unknown, unknown, unknown>;
  readonly operations: readonly Operation<unknown, unknown>[];
}
declare class InitialError extends Error {
  readonly code = 'format';
  constructor(model: ModelName, expected: string);
}
declare function checkable(history: HistoryFile): Checkable;
declare function readHistory(text: string, name: string, options?: ReadOptions): HistoryFile;
declare function readSources(sources: readonly Source[], options?: ReadOptions): HistoryFile;
declare function detectFormat(text: string, name: string): FormatName;
declare const WRITTEN_FORMATS: readonly ['lin-hist', 'jepsen-edn', 'linlab'];
type WrittenFormat = (typeof WRITTEN_FORMATS)[number];
declare function writeHistory(history: HistoryFile, format: WrittenFormat): string;
declare function writeLinHist(history: HistoryFile): string;
declare function writeEdn(history: HistoryFile): string;
declare function writeLinlab(history: HistoryFile): string;
export {
  FORMATS,
  FormatError,
  InitialError,
  MODEL_NAMES,
  WRITTEN_FORMATS,
  checkable,
  detectFormat,
  placeAt,
  readHistory,
  readSources,
  writeEdn,
  writeHistory,
  writeLinHist,
  writeLinlab,
};
export type {
  Checkable,
  FormatName,
  HistoryFile,
  HistoryOf,
  ModelName,
  Note,
  Place,
  Plain,
  ReadOptions,
  Shapes,
  Source,
  WrittenFormat,
};
