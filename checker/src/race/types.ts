/**
 * What a test says of its object, typed by the object's own methods.
 */

import type { Evidence, UNKNOWN } from '../index.ts';
import type { Arbitrary } from './arbitrary.ts';
import type { Slow } from './slow.ts';

type Method = (...args: never[]) => unknown;

type MethodsOf<C> = { [K in keyof C & string]: C[K] extends Method ? K : never }[keyof C & string];

type ArgumentsOf<F> = F extends (...args: infer A) => unknown ? A : never;

type AnswerOf<F> = F extends (...args: never[]) => infer R ? Awaited<R> : never;

type ArbitrariesOf<A extends readonly unknown[]> = { readonly [I in keyof A]: Arbitrary<A[I]> };

/** Methods, each with arbitraries for its arguments. */
export type Calls<C> = { readonly [K in MethodsOf<C>]?: ArbitrariesOf<ArgumentsOf<C[K]>> };

/** An object that does the same one call at a time; it may answer at once. */
export type Like<C> = {
  readonly [K in MethodsOf<C>]?: (
    ...args: ArgumentsOf<C[K]>
  ) => AnswerOf<C[K]> | Promise<AnswerOf<C[K]>>;
};

/** A call as a tuple: `['put', 'x', '1']`. */
export type CallOf<C> = {
  [K in MethodsOf<C>]: readonly [method: K, ...args: ArgumentsOf<C[K]>];
}[MethodsOf<C>];

/** Anything that a method of the object answers. */
export type AnswersOf<C> = { [K in MethodsOf<C>]: AnswerOf<C[K]> }[MethodsOf<C>];

/** What a race needs to know of a model: that it takes what the object answers. */
export interface ModelOf<I, A> {
  readonly name: string;
  init(): unknown;
  step(state: never, input: I, output: A | typeof UNKNOWN): unknown;
}

/** By the race's clock. */
export interface When {
  /** When the call was made. */
  readonly atMs: number;
  /** null: it was not answered, or nobody knows what became of it. */
  readonly answeredMs: number | null;
}

export interface Race<C extends object, I = unknown> {
  /** Makes the object, with everything it waits for behind `slow`. Called for every run. */
  readonly object: (slow: Slow) => C | Promise<C>;
  /** The methods to call, and what with. */
  readonly calls: Calls<NoInfer<C>>;
  /**
   * Another object that answers as it should when called one call at a time; its clock shows when each call
   * was made. Default: the object itself.
   */
  readonly like?: () => Like<NoInfer<C>>;
  /** A model of porcupine-ts instead. */
  readonly model?: ModelOf<I, Exclude<AnswersOf<NoInfer<C>>, void>>;
  /** The model's input for a call. Default: the call itself. */
  readonly input?: (call: CallOf<NoInfer<C>>, when: When) => I;
  /** Whether an answer, or an error, is allowed at any time and means that nothing was done: "busy". */
  readonly mayRefuse?: (answer: unknown) => boolean;
  /** Last calls, made once everybody is done: what leaked shows here. They may not be refused. */
  readonly then?: Calls<NoInfer<C>>;
  /**
   * The object asks nothing of anyone, neither behind `slow` nor by a timer, and that is right. Otherwise a
   * race that finds nothing in such an object says so on the console.
   */
  readonly inMemory?: boolean;
  /** Pass even if the runs could not have shown a failure. Default: reject with an InconclusiveError. */
  readonly allowInconclusive?: boolean;
  /** The largest number of concurrent clients. Each case has from 2 to this many. Default: 3. */
  readonly clients?: number;
  /** Default: 1,000, or what a slow machine does in 1.5 s. */
  readonly runs?: number;
  /** Default: a new one each time. */
  readonly seed?: number;
  /** What a failure printed. */
  readonly again?: string;
  /**
   * Goes through every order of a case, given as the calls of each client; `true`: of small cases by
   * chance. Rejects if `runs` (then 100,000) do not suffice.
   */
  readonly every?: boolean | readonly (readonly CallOf<NoInfer<C>>[])[];
  /** The longest delay of one request or response. Default: 60,000 ms, and any timer may fire first. */
  readonly lateMs?: number;
  /** What the kept failure is called. Default: the name of the test, where the runner tells it. */
  readonly name?: string;
  /** Where failures are kept, to be tried first the next time. Default `race-failures`; false: nowhere. */
  readonly keep?: string | false;
}

/** What a race that found nothing has to say. */
export interface Raced {
  readonly runs: number;
  /** Whether every order was tried of every case. */
  readonly complete: boolean;
  /** Totals over all runs. The property is not enumerable, so equality assertions ignore it. */
  readonly evidence?: Evidence;
}
