/**
 * Types and constants shared by the history parsers: formats, model names, read options and the
 * parsed history.
 */

import type {
  BankInput,
  CasRegisterInput,
  CounterInput,
  JobInput,
  KvInput,
  KvOutput,
  LeaseInput,
  MultiRegisterInput,
  MutexInput,
  Operation,
  PqueueInput,
  QueueInput,
  RegisterInput,
  SemaphoreInput,
  SetAllInput,
  SetInput,
  StackInput,
  SwapRegisterInput,
} from '../index.ts';
import type {
  BankOutput,
  CasRegisterOutput,
  CounterOutput,
  MultiRegisterOutput,
  MutexOutput,
  PendingOperation,
  PqueueOutput,
  QueueOutput,
  ReentrantMutexInput,
  RegisterOutput,
  SetAllOutput,
  SetOutput,
  StackOutput,
} from '../internal/index.ts';
import type { Source } from './format-error.ts';
import type { PlainValue } from './syntax/edn.ts';

/** The names of the supported input formats. */
export const FORMATS = [
  'jepsen-edn',
  'maelstrom',
  'etcd-log',
  'kv-text',
  'lin-hist',
  'etcd-report',
  'linlab',
  'jepsen-text',
  'jepsen-json',
  'table',
] as const;
/** The name of a supported input format. */
export type FormatName = (typeof FORMATS)[number];

/** The models that a history file can use. */
export const MODEL_NAMES = [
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
] as const;
/** The name of a built-in model. */
export type ModelName = (typeof MODEL_NAMES)[number];

/** Models whose operations take a record of named arguments. */
export const NAMED_ARGUMENT_MODELS: readonly ModelName[] = ['bank', 'job', 'lease'];

/** Models whose reads are affected by the `nil` option. */
export const NIL_MODELS: readonly ModelName[] = [
  'register',
  'cas-register',
  'swap-register',
  'kv',
  'multi-register',
  'setall',
];

/** Maps each model name to the `[input, output]` types of its operations. */
export interface ModelOperationTypes {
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

/**
 * Describes a kind of input that the parser skipped or treated specially, with the number of
 * occurrences.
 */
export interface Note {
  readonly text: string;
  readonly count: number;
}

/** Something that a file leaves open, and that may decide its verdict. */
export interface Question {
  /** Completes the sentence "The verdict depends on". */
  readonly subject: string;
  /** Names the flags that answer the question, in full sentences. */
  readonly remedy: string;
  /** The verdict that another answer could change. */
  readonly affects: 'pass' | 'violation' | 'both';
  /** The options that give the other answer. Absent if it cannot be tried. */
  readonly reading?: Reading;
}

/** Read options, with the choices for which no flag exists. */
export interface Reading extends ReadOptions {
  /** Whether an ambiguous outcome allows only what all of its meanings allow. */
  readonly hasStrongOutcomes?: boolean;
  /** Whether that also applies to the failures that Jepsen ignores. */
  readonly hasStrongFailures?: boolean;
  /** Whether an operation ends at the latest when the next one of its client starts. */
  readonly hasSerialClients?: boolean;
}

/**
 * A parsed history for model `M`. Depending on the format, timestamps are either event indexes or
 * the times recorded in the file. If `isKeyed` is true, every input has a `key` that identifies an
 * independent object, and `checkable` returns a model partitioned by that key.
 */
export interface HistoryOf<M extends ModelName> {
  readonly format: FormatName;
  readonly model: M;
  readonly operations: readonly Operation<ModelOperationTypes[M][0], ModelOperationTypes[M][1]>[];
  readonly isKeyed: boolean;
  /** The initial value of each object, or undefined to use the model's default. */
  readonly initial: PlainValue | undefined;
  /**
   * Operations that definitely had no effect. The checker ignores them, but an explanation may
   * refer to them.
   */
  readonly failed: readonly PendingOperation<ModelOperationTypes[M][0]>[];
  readonly notes: readonly Note[];
  /**
   * The offset of each operation's invocation in the source text. Empty for etcd reports, which
   * span several files.
   */
  readonly places: ArrayLike<number>;
  /** The kinds of updates whose outputs are checked because of the `returns` option, and how. */
  readonly checkedResults?: { readonly meaning: 'new' | 'old'; readonly kinds: readonly string[] };
  /** The faults injected by Jepsen's nemesis. Absent if the history records none. */
  readonly faults?: readonly Fault[];
  /** The call times of the operations marked `:final? true`. Absent if there are none. */
  readonly finalCalls?: readonly number[];
  /** What the file leaves open. If there is any, `operations` is only one reading of the file. */
  readonly questions?: readonly Question[];
  /** The unknown columns or fields that could be the key or a part of it, if there are any. */
  readonly possibleKeys?: readonly string[];
  /** What the history was read from. Present with `questions` or `possibleKeys`. */
  readonly origin?: { readonly sources: readonly Source[]; readonly options: ReadOptions };
  /** Warnings about options that had no effect. */
  readonly warnings?: readonly string[];
}

/** A parsed history for any built-in model, discriminated by `model`. */
export type HistoryFile = { [M in ModelName]: HistoryOf<M> }[ModelName];

/** The ways to order the events of a Jepsen history: by line, by `:time` or by `:index`. */
export const ORDERS = ['lines', 'time', 'index'] as const;
/** A value of the `order` option. */
export type OrderBy = (typeof ORDERS)[number];

/** Options for parsing a history. */
export interface ReadOptions {
  /** The model of the history. Default: inferred from the file. An ambiguous file is rejected. */
  readonly model?: ModelName;
  /** The input format. Default: the result of `detectFormat`. */
  readonly format?: FormatName;
  /**
   * The meaning of a read that returns nil in a Jepsen history. With `absent`, no value existed.
   * With `anything`, the read matches any value, as in Knossos. Default: a verdict must hold for
   * both for a register or cas-register in Jepsen's EDN or text format. Otherwise `absent`.
   */
  readonly nil?: 'absent' | 'anything';
  /**
   * Whether values are `[key value]` pairs, as written by `jepsen.independent`. Default: detected
   * from the file. Except for `kv`, `false` also states that no ignored column or field is the key.
   */
  readonly independent?: boolean;
  /**
   * The columns or fields that together form the key, for example `['tenant', 'key']`. The name `key`
   * stands for the key that the format defines, and `[]` for one object. Default: that key, and a
   * verdict must also hold with each unknown column as a part of it.
   */
  readonly key?: readonly string[];
  /** The operations or named processes to leave out, because they do not access the data. Default: `[]`. */
  readonly skip?: readonly string[];
  /**
   * Whether an update returns the new state, the old state, or something that is not checked, such
   * as a version. Default: a verdict must hold for the meanings that fit the file.
   */
  readonly returns?: 'new' | 'old' | 'ignored';
  /**
   * With `observed`, a compare-and-set that failed its precondition, a dequeue that failed on an
   * empty queue and a read that failed on a missing key are checked as observations of the state.
   * With `ignored`, they show nothing, as in Jepsen. Default: `observed` for etcd logs, as in
   * Porcupine. Otherwise a failure that states such a reason is checked, and if the format or the
   * name of the error is Jepsen's own, the verdict must hold for both values.
   */
  readonly failures?: 'observed' | 'ignored';
  /**
   * The event order to use when the line order of a Jepsen history contradicts `:time` or `:index`.
   * Default: `index` if every event has a unique `:index`. Otherwise line order is used, and a
   * history whose times are incompatible with that order is rejected. In a table, `time` states that
   * the times are right even if the operations of one client overlap.
   */
  readonly order?: OrderBy;
  /**
   * The initial value of each object. Default: the value set by the file or its format, or else the
   * model's default.
   */
  readonly initial?: PlainValue;
  /**
   * Maps operation names in the file to names that the model knows, for example `{ fetch: 'get' }`.
   * Default: `{}`.
   */
  readonly rename?: Readonly<Record<string, string>>;
  /**
   * States what the texts of statuses, errors and flags mean, for example `{ E42: 'missing' }`. A name
   * may contain the wildcard `*`, and start with an operation, as in `get:false`. The name `*` stands
   * for every ambiguous outcome. Default: `{}`.
   */
  readonly outcomes?: Readonly<Record<string, 'ok' | 'missing' | 'refused' | 'fail' | 'unknown'>>;
}

/**
 * An injected fault. `from` and `to` use the same time scale as the operations and fall between
 * their timestamps.
 */
export interface Fault {
  readonly name: string;
  readonly from: number;
  /** The end time, or null if the fault never ended. */
  readonly to: number | null;
}

/** Collects the notes and the questions of a reader, each distinct one once. */
export interface Tally {
  count(text: string): void;
  ask(question: Question): void;
  notes(): Note[];
  questions(): Question[];
}

export function newTally(): Tally {
  const counts = new Map<string, number>();
  const questions = new Map<string, Question>();
  return {
    count: (text) => void counts.set(text, (counts.get(text) ?? 0) + 1),
    ask: (question) => void questions.set(question.subject, question),
    notes: () => [...counts].map(([text, count]) => ({ text, count })),
    questions: () => [...questions.values()],
  };
}

/** Quotes the value of a flag for a shell, if it needs that. */
export const quoteForShell = (text: string): string =>
  /^[\w,.=/-]+$/.test(text) ? text : `'${text.replaceAll("'", `'\\''`)}'`;
