/**
 * What a reader makes of a text: a history of one of the package's models, with what was left out of
 * it. Called by everything behind this room's door.
 */

import type {
  BankInput,
  BankOutput,
  CasRegisterInput,
  CasRegisterOutput,
  CounterInput,
  CounterOutput,
  JobInput,
  KvInput,
  KvOutput,
  LeaseInput,
  MultiRegisterInput,
  MultiRegisterOutput,
  MutexInput,
  MutexOutput,
  Operation,
  PendingOperation,
  PqueueInput,
  PqueueOutput,
  QueueInput,
  QueueOutput,
  ReentrantMutexInput,
  RegisterInput,
  RegisterOutput,
  SemaphoreInput,
  SetAllInput,
  SetAllOutput,
  SetInput,
  SetOutput,
  StackInput,
  StackOutput,
  SwapRegisterInput,
} from '../index.ts';
import type { Plain } from './edn.ts';

/** Texts that can be read. */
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
] as const;
export type FormatName = (typeof FORMATS)[number];

/** Models that a history can be of; `cas`, the other name of cas-register, is not among them. */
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
export type ModelName = (typeof MODEL_NAMES)[number];

/** Models whose operations take several things by name. */
export const WITH_FIELDS: readonly ModelName[] = ['bank', 'job', 'lease'];

/** Models to whose reads the `nil` option applies. */
export const NIL_MODELS: readonly ModelName[] = [
  'register',
  'cas-register',
  'swap-register',
  'kv',
  'multi-register',
  'setall',
];

/** What operations ask and answer, model by model. */
export interface Shapes {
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

/** Something that was left out or taken in a special way, and how often. */
export interface Note {
  readonly text: string;
  readonly count: number;
}

/**
 * A history of one model. Stamps are places in the order of events, or those of the text where it has
 * some. With `isKeyed` every input carries the `key` of the independent object that it is for, and
 * `modelOf` gives the model that tells them apart.
 */
export interface HistoryOf<M extends ModelName> {
  readonly format: FormatName;
  readonly model: M;
  readonly operations: readonly Operation<Shapes[M][0], Shapes[M][1]>[];
  readonly isKeyed: boolean;
  /** What objects hold in the beginning; undefined: what the model says. */
  readonly initial: Plain | undefined;
  /** Operations that certainly had no effect: the checker does not see them, an explanation may. */
  readonly failed: readonly PendingOperation<Shapes[M][0]>[];
  readonly notes: readonly Note[];
  /** Offset in the text where each operation was called; empty for a history of several texts. */
  readonly places: ArrayLike<number>;
  /** What a Jepsen history tells of its nemesis; absent where it tells nothing. */
  readonly faults?: readonly Fault[];
  /** The meaning given to reads of nil. Absent if the `nil` option cannot change this history. */
  readonly nil?: 'absent' | 'anything';
  /** Options that had no effect, and assumptions that may make the verdict wrong. */
  readonly warnings?: readonly string[];
}

export type HistoryFile = { [M in ModelName]: HistoryOf<M> }[ModelName];

/** What says in which order the events of a text happened. */
export const ORDERS = ['lines', 'time', 'index'] as const;
export type OrderBy = (typeof ORDERS)[number];

export interface ReadOptions {
  /** Default: what the text says or implies; a text that leaves it open is refused. */
  readonly model?: ModelName;
  /** Default: found out (detectFormat). */
  readonly format?: FormatName;
  /**
   * What an answer of nil says to a reader of Jepsen's histories: 'absent': there is no value;
   * 'anything': nothing at all, as in Knossos. Default: 'anything' for a register or cas-register in
   * Jepsen's EDN or text, and 'absent' for every other model and format.
   */
  readonly nil?: 'absent' | 'anything';
  /** Values are pairs of a key and a value, as Jepsen's `independent` makes them. Default: found out. */
  readonly independent?: boolean;
  /**
   * Whether a compare-and-set that failed because its precondition was false is an observation, and a
   * dequeue that failed because the queue was empty.
   * Default: 'ignored' for EDN as in Jepsen, 'observed' for etcd logs as in Porcupine.
   */
  readonly failures?: 'observed' | 'ignored';
  /**
   * What counts where the lines of a Jepsen history contradict its `:time` or `:index`. Default: an `:index`
   * that is complete, else the lines; times that they cannot explain are refused.
   */
  readonly order?: OrderBy;
  /** What objects hold in the beginning. Default: what the format says, else what the model says. */
  readonly initial?: Plain;
}

/** Something that was done to the system on purpose; stamps lie between those of operations. */
export interface Fault {
  readonly name: string;
  readonly from: number;
  /** null: it was never ended. */
  readonly to: number | null;
}

/** Counts what a reader leaves out; a note for each kind. */
export interface Tally {
  count(text: string): void;
  notes(): Note[];
}

export function newTally(): Tally {
  const counts = new Map<string, number>();
  return {
    count: (text) => void counts.set(text, (counts.get(text) ?? 0) + 1),
    notes: () => [...counts].map(([text, count]) => ({ text, count })),
  };
}
