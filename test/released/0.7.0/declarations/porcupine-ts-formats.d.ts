import { Scalar } from './porcupine-ts.js';
import { Operation, PendingOperation } from './porcupine-ts.js';
import { KvInput, KvOutput } from './porcupine-ts.js';
import {
  RegisterInput,
  RegisterOutput,
  CasRegisterInput,
  CasRegisterOutput,
  CounterInput,
  CounterOutput,
  SetInput,
  SetOutput,
  SetAllInput,
  SetAllOutput,
  QueueInput,
  QueueOutput,
  StackInput,
  StackOutput,
  PqueueInput,
  PqueueOutput,
  MutexInput,
  MutexOutput,
  MultiRegisterInput,
  MultiRegisterOutput,
  BankInput,
  BankOutput,
  ReentrantMutexInput,
  SemaphoreInput,
  SwapRegisterInput,
  JobInput,
  LeaseInput,
} from './porcupine-ts.js';
import { Model } from './porcupine-ts.js';
import { CheckResult, CheckOptions } from './porcupine-ts.js';
import { TransactionEvent } from './porcupine-ts.js';
interface TextPosition {
  readonly line: number;
  readonly column: number;
}
interface Source {
  readonly name: string;
  readonly text: string;
  readonly start?: TextPosition;
}
declare class FormatError extends Error {
  readonly code = 'format';
  readonly file: string;
  readonly line: number;
  readonly column: number;
  readonly expected: string;
  constructor(file: string, position: TextPosition, found: string, expected: string);
}
declare function positionAt(text: string, offset: number): TextPosition;
type PlainValue =
  | Scalar
  | null
  | readonly PlainValue[]
  | {
      readonly [name: string]: PlainValue | undefined;
    };
declare const FORMATS: readonly [
  'jepsen-edn',
  'maelstrom',
  'etcd-log',
  'kv-text',
  'lin-hist',
  'etcd-report',
  'linlab',
  'jepsen-text',
  'jepsen-json',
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
  'bank',
  'reentrant-mutex',
  'semaphore',
  'swap-register',
  'job',
  'lease',
];
type ModelName = (typeof MODEL_NAMES)[number];
interface ModelOperationTypes {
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
  readonly bank: readonly [BankInput, BankOutput];
  readonly 'reentrant-mutex': readonly [ReentrantMutexInput, MutexOutput];
  readonly semaphore: readonly [SemaphoreInput, MutexOutput];
  readonly 'swap-register': readonly [SwapRegisterInput, RegisterOutput];
  readonly job: readonly [JobInput, MutexOutput];
  readonly lease: readonly [LeaseInput, MutexOutput];
}
interface Note {
  readonly text: string;
  readonly count: number;
}
interface HistoryOf<M extends ModelName> {
  readonly format: FormatName;
  readonly model: M;
  readonly operations: readonly Operation<ModelOperationTypes[M][0], ModelOperationTypes[M][1]>[];
  readonly isKeyed: boolean;
  readonly initial: PlainValue | undefined;
  readonly failed: readonly PendingOperation<ModelOperationTypes[M][0]>[];
  readonly notes: readonly Note[];
  readonly places: ArrayLike<number>;
  readonly faults?: readonly Fault[];
  readonly finalCalls?: readonly number[];
  readonly nil?: 'absent' | 'anything';
  readonly failures?: 'ignored';
  readonly ambiguous?: readonly string[];
  readonly possibleKeys?: readonly string[];
  readonly warnings?: readonly string[];
}
type HistoryFile = {
  [M in ModelName]: HistoryOf<M>;
}[ModelName];
declare const ORDERS: readonly ['lines', 'time', 'index'];
type OrderBy = (typeof ORDERS)[number];
interface ReadOptions {
  readonly model?: ModelName;
  readonly format?: FormatName;
  readonly nil?: 'absent' | 'anything';
  readonly independent?: boolean;
  readonly failures?: 'observed' | 'ignored';
  readonly order?: OrderBy;
  readonly initial?: PlainValue;
  readonly rename?: Readonly<Record<string, string>>;
  readonly outcomes?: Readonly<Record<string, 'ok' | 'missing' | 'refused' | 'fail' | 'unknown'>>;
}
interface Fault {
  readonly name: string;
  readonly from: number;
  readonly to: number | null;
}
interface Checkable {
  readonly model: Model<unknown, unknown, unknown>;
  readonly operations: readonly Operation<unknown, unknown>[];
}
declare class InitialValueError extends Error {
  readonly code = 'format';
  constructor(model: ModelName, expected: string);
}
declare function checkable(history: HistoryFile): Checkable;
interface InvariantCheck {
  readonly name: string;
  readonly description: string;
  readonly holds: boolean;
  readonly reads: number;
}
interface ReviewOptions {
  readonly sources: readonly Source[];
  readonly readOptions?: ReadOptions;
  readonly isStrict?: boolean;
  readonly check: (history: HistoryFile, maxStates?: number) => string;
  readonly onWarning?: (warning: string) => void;
}
interface VerdictDoubt {
  readonly cause: 'ambiguous' | 'inconclusive';
  readonly explanation: string;
}
declare function reviewVerdict(
  history: HistoryFile,
  verdict: string,
  options: ReviewOptions,
): VerdictDoubt | undefined;
interface FileCheckOptions extends Pick<ReviewOptions, 'sources' | 'readOptions' | 'isStrict'> {
  readonly limits?: CheckOptions;
}
interface FileCheck {
  readonly result: CheckResult;
  readonly doubt?: VerdictDoubt;
  readonly anomaly: string | null;
  readonly sentences: readonly string[];
  readonly core: readonly number[];
  readonly minimal: boolean | null;
  readonly closeUp: readonly number[] | null;
  readonly checks?: readonly InvariantCheck[];
  readonly warnings: readonly string[];
  readonly notes: readonly Note[];
}
declare function checkFile(history: HistoryFile, options: FileCheckOptions): FileCheck;
declare function explainFile(
  history: HistoryFile,
  check: FileCheck,
  limits?: CheckOptions,
): FileCheck;
type Verdict = CheckResult['verdict'];
type Reread = (options: Pick<ReadOptions, 'nil'>) => HistoryFile;
declare function nilWarnings(
  history: HistoryFile,
  verdict: Verdict,
  reread: Reread,
  limits?: CheckOptions,
): string[];
declare function openSource(name: string, open: () => Iterable<string>): Source;
declare function parseOutcomes(text: string): NonNullable<ReadOptions['outcomes']>;
declare function parseRename(text: string): Readonly<Record<string, string>>;
declare function readHistory(text: string, name: string, options?: ReadOptions): HistoryFile;
declare function readSources(sources: readonly Source[], options?: ReadOptions): HistoryFile;
declare function detectFormat(text: string | Source, name: string): FormatName;
declare const OUTPUT_FORMATS: readonly ['lin-hist', 'jepsen-edn', 'linlab'];
type OutputFormat = (typeof OUTPUT_FORMATS)[number];
declare function writeHistory(history: HistoryFile, format: OutputFormat): string;
declare function streamHistory(history: HistoryFile, format: OutputFormat): Iterable<string>;
declare function writeLinHist(history: HistoryFile): string;
declare function writeEdn(history: HistoryFile): string;
declare function writeLinlab(history: HistoryFile): string;
interface RecordedTransactionEvent extends TransactionEvent {
  readonly time: number | undefined;
  readonly index: number | undefined;
  readonly at: number;
}
declare function streamTransactions(
  parts: Iterable<string>,
  name: string,
): Generator<RecordedTransactionEvent>;
declare function readTransactions(
  text: string,
  name: string,
  options?: {
    readonly order?: OrderBy;
    readonly onNote?: (note: Note) => void;
  },
): readonly TransactionEvent[];
export {
  FORMATS,
  FormatError,
  InitialValueError as InitialError,
  InitialValueError,
  MODEL_NAMES,
  ORDERS,
  OUTPUT_FORMATS,
  OUTPUT_FORMATS as WRITTEN_FORMATS,
  checkFile,
  checkable,
  detectFormat,
  explainFile,
  nilWarnings,
  openSource,
  parseOutcomes,
  parseRename,
  positionAt as placeAt,
  positionAt,
  readHistory,
  readSources,
  readTransactions,
  reviewVerdict,
  streamHistory,
  streamTransactions,
  writeEdn,
  writeHistory,
  writeLinHist,
  writeLinlab,
};
export type {
  Checkable,
  Fault,
  FileCheck,
  FileCheckOptions,
  FormatName,
  HistoryFile,
  HistoryOf,
  InvariantCheck,
  ModelName,
  ModelOperationTypes,
  Note,
  OrderBy,
  OutputFormat,
  TextPosition as Place,
  PlainValue as Plain,
  PlainValue,
  ReadOptions,
  RecordedTransactionEvent,
  ReviewOptions,
  ModelOperationTypes as Shapes,
  Source,
  TextPosition,
  VerdictDoubt,
  OutputFormat as WrittenFormat,
};
