/**
 * The option and result types of `race()`, derived from the method signatures of the object under
 * test.
 */

import type { Evidence } from '../internal/index.ts';
import type { UNKNOWN } from '../index.ts';
import type { Arbitrary, ResultArbitrary } from './arbitrary.ts';
import type { ObjectTools } from './engine/slow.ts';

type Method = (...args: never[]) => unknown;

type MethodsOf<C> = { [K in keyof C & string]: C[K] extends Method ? K : never }[keyof C & string];

type ArgumentsOf<F> = F extends (...args: infer A) => unknown ? A : never;

type ResultOf<F> = F extends (...args: never[]) => infer R ? Awaited<R> : never;

/** The dotted paths at which `R` may hold a `T`. Only the first three fields of a path are checked. */
type PathsTo<R, T, Depth extends unknown[] = []> = unknown extends R
  ? string
  : R extends null | undefined
    ? never
    : | (R extends T ? '' : never)
      | (Depth['length'] extends 3 ? string : FieldPaths<R, T, [...Depth, 0]>);

type FieldPaths<R, T, Depth extends unknown[]> = R extends Method | string | number | boolean
  ? never
  : R extends { headers: unknown } & ({ status: number } | { statusCode: number })
    ? string
    : R extends readonly (infer Item)[]
      ? Join<`${number}`, PathsTo<Item, T, Depth>>
      : { [K in keyof R & string]: Join<K, PathsTo<R[K], T, Depth>> }[keyof R & string];

type Join<K extends string, P> = ('' extends P ? K : never) | `${K}.${Exclude<P, ''> & string}`;

/** The arguments of `resultOf` that lead to a `T`. */
type SourcesOf<C, T> = {
  [K in MethodsOf<C>]: readonly [method: K, path: PathsTo<ResultOf<C[K]>, T>];
}[MethodsOf<C>];

type ArbitrariesOf<C, A extends readonly unknown[]> = {
  readonly [I in keyof A]: Arbitrary<A[I]> & { readonly source?: SourcesOf<C, A[I]> };
};

/** A value in which `resultOf` may replace any part. */
type WithResults<C, T> =
  | T
  | (Omit<ResultArbitrary<never, never>, 'source'> & { readonly source?: SourcesOf<C, T> })
  | (T extends Method ? never : T extends object ? EachWithResults<C, T> : never);

type EachWithResults<C, T> = { readonly [K in keyof T]: WithResults<C, T[K]> };

type SetupCall<C> = {
  [K in MethodsOf<C>]: readonly [
    method: K,
    ...args: Extract<EachWithResults<C, ArgumentsOf<C[K]>>, readonly unknown[]>,
  ];
}[MethodsOf<C>];

/** Maps method names to lists of fast-check arbitraries, one per argument. */
export type Calls<C> = { readonly [K in MethodsOf<C>]?: ArbitrariesOf<C, ArgumentsOf<C[K]>> };

/**
 * A reference implementation of `C`. It is only called sequentially, and its methods may be
 * synchronous.
 */
export type ReferenceImplementation<C> = {
  readonly [K in MethodsOf<C>]?: (
    ...args: ArgumentsOf<C[K]>
  ) => ResultOf<C[K]> | Promise<ResultOf<C[K]>>;
};

/** A call as a tuple: `['put', 'x', '1']`. */
export type CallOf<C> = {
  [K in MethodsOf<C>]: readonly [method: K, ...args: ArgumentsOf<C[K]>];
}[MethodsOf<C>];

/** The union of the awaited return types of the object's methods. */
export type ResultsOf<C> = { [K in MethodsOf<C>]: ResultOf<C[K]> }[MethodsOf<C>];

/** The part of a model's type needed to verify that the model accepts the object's results. */
export interface ModelOf<I, A> {
  readonly name: string;
  init(): unknown;
  step(state: never, input: I, output: A | typeof UNKNOWN): unknown;
}

/** The invocation and return times of a call, in milliseconds of virtual time. */
export interface CallTiming {
  /** When the call was made. */
  readonly atMs: number;
  /** When the call returned, or null if it never returned or its outcome is unknown. */
  readonly answeredMs: number | null;
}

/** A service with options. */
export interface ServiceOptions {
  /** The URL of a server, the path of a directory, or an embedded database such as PGlite. */
  readonly url: string | object | undefined;
  /** The service's name in failure reports. Default: `pg`, `mysql`, `mongo`, `redis`, `http`, `fs` or `db`. */
  readonly name?: string;
  /**
   * The faults to inject, at most one in each run. The connection is lost before a `refused` request
   * is executed, and after a `lost` request is executed. An `unanswered` request is executed, but its
   * response is held back until all clients have finished. `true` means `['refused', 'lost']`.
   * Default: `false`.
   */
  readonly fails?: boolean | readonly ('refused' | 'lost' | 'unanswered')[];
  /**
   * The requests to an HTTP service that have an effect each time, as in `['POST /charges']`. `*` matches
   * any text. Their number is compared like written data, and requests with one `Idempotency-Key` header
   * count once. `'POST /charges key=order.id'` reads the key from that field of a JSON or form body
   * instead. Default: none, so that a repeated POST or PATCH makes the test inconclusive.
   */
  readonly writes?: readonly string[];
  /** Allows an address other than a loopback address. Default: `false`. */
  readonly allowRemote?: boolean;
  /**
   * How long to wait for a request that no lock blocks, for `reset`, and for the server's clock, in
   * milliseconds. After that the result is inconclusive. Default: `30000`.
   */
  readonly timeoutMs?: number;
}

/** A call of the run that `invariant` checks. */
export interface CompletedCall {
  readonly method: string;
  readonly args: readonly unknown[];
  /**
   * `refused` means that `mayRefuse` accepted the outcome. `unknown` means that the call failed after
   * an injected fault, so it may or may not have taken effect.
   */
  readonly status: 'returned' | 'threw' | 'refused' | 'unknown';
  readonly result?: unknown;
  /** The thrown error, converted to a string. */
  readonly error?: string;
}

/** The options of `race()`. */
export interface RaceOptions<C extends object, I = unknown> {
  /**
   * Creates a fresh object under test for every run. Wrap each of its asynchronous dependencies in
   * `slow`, which it receives as `slow` or as `{ slow }`.
   */
  readonly object: (slow: ObjectTools) => C | Promise<C>;
  /** The methods to call, each with one fast-check arbitrary per argument. */
  readonly calls: Calls<NoInfer<C>>;
  /**
   * Calls that run one at a time before the clients start, such as `[['signUp', 'ann']]`. `resultOf`
   * passes their results to later calls. Default: none.
   */
  readonly setup?: readonly SetupCall<NoInfer<C>>[];
  /**
   * The real services whose requests the scheduler orders, without `slow`: PostgreSQL, MySQL, MongoDB,
   * Redis and HTTP URLs, directories, and embedded databases. Requires `reset`. Default: none.
   */
  readonly services?: readonly (ServiceOptions | ServiceOptions['url'])[];
  /** Restores the data that outlives an object. It is called before `object`. Default: none. */
  readonly reset?: () => unknown;
  /**
   * The number of instances of the application that share the `services`. `object` creates each one,
   * and receives its index as `{ instance }`. The clients take the instances in turn. Default: `1`.
   */
  readonly instances?: number;
  /**
   * Whether an instance may crash before any request to one of the `services`. `object` then creates
   * its successor, so it must not reset data. Default: `false`.
   */
  readonly crashes?: boolean;
  /**
   * Stops the workers and closes the connections that `object` started. It is called for each instance
   * after each run. Default: none.
   */
  readonly close?: (object: NoInfer<C>) => unknown;
  /**
   * Checks the data after each run. It fails by throwing or by returning false. Results and written
   * data are still compared, unless `ignore` lists them. Default: none.
   */
  readonly invariant?: (object: NoInfer<C>, calls: readonly CompletedCall[]) => unknown;
  /**
   * Whether the tables, keys and files that the calls wrote must equal those of a sequential order.
   * Requires `services`. With `false`, the data is not read. Default: the data is compared, but a
   * difference that may be harmless, such as a cache or a log of retries, makes the test
   * inconclusive instead of failing it.
   */
  readonly compareData?: boolean;
  /**
   * The results, fields, tables, columns, keys, files and HTTP requests that are not compared, such as
   * `list.total`, `audit_log`, `*.updated_at` or `POST /token`. A result field starts with its method,
   * and a method alone stands for its results and errors. `*` matches any text. Default: none.
   */
  readonly ignore?: readonly string[];
  /**
   * Creates a reference implementation that returns the correct results when called sequentially.
   * Its clock shows the invocation time of each call. Default: a fresh instance of the object under
   * test.
   */
  readonly reference?: () => ReferenceImplementation<NoInfer<C>>;
  /**
   * A porcupine-ts model that defines the correct results. Takes precedence over `reference`. Default:
   * none.
   */
  readonly model?: ModelOf<I, Exclude<ResultsOf<NoInfer<C>>, void>>;
  /** The model's input for a call. Default: the call itself. */
  readonly input?: (call: CallOf<NoInfer<C>>, when: CallTiming) => I;
  /**
   * Returns whether a result or error, such as "busy", is allowed at any time and means that the
   * call had no effect. Default: `() => false`.
   */
  readonly mayRefuse?: (outcome: unknown) => boolean;
  /**
   * Final calls, made sequentially after all clients have finished, to expose leaked resources or
   * corrupt state. `mayRefuse` does not apply to them. Default: none.
   */
  readonly then?: Calls<NoInfer<C>>;
  /**
   * Declares that the object has no `slow` dependencies or timers, so that only the start order of its
   * calls can vary. Otherwise, such a test is inconclusive. Default: `false`.
   */
  readonly inMemory?: boolean;
  /**
   * Declares that correct calls always return the same value or nothing, and that a race would show as
   * another result, an error or a hang. Otherwise, such a test is inconclusive unless it checks the state.
   * Default: `false`.
   */
  readonly constantResults?: boolean;
  /**
   * Passes the test instead of rejecting with an InconclusiveError when the runs could not have
   * detected a failure. Default: `false`.
   */
  readonly allowInconclusive?: boolean;
  /**
   * The maximum number of concurrent clients, from 1 to 25. Cases use at least 2 clients unless
   * this is 1. Default: `3`.
   */
  readonly clients?: number;
  /**
   * The number of runs. Default: `1000`, or as many as fit in 1.5 seconds if that is fewer. With
   * `services`, it is `300`, or as many as fit in 2.5 seconds, but at least 20. That default
   * includes the learning runs. Runs with real concurrency always count.
   * With `exhaustive`, the default limit is `100000`.
   */
  readonly runs?: number;
  /**
   * Finishes the whole search plan, however long that takes. `runs` is then a minimum. Default: whether
   * the environment variable `RACE_THOROUGH` is `1`.
   */
  readonly thorough?: boolean;
  /** The integer seed for generating cases and schedules. Default: a new random seed each time. */
  readonly seed?: number;
  /**
   * The replay string printed by a failure. If set, `race()` replays that failure instead of
   * searching. Default: none.
   */
  readonly replay?: string;
  /**
   * Tries every order of the events of a case, without faults. Pass a list of calls for each client, or
   * `true` to use a sample of small cases. `race()` rejects if there are more interleavings than
   * `runs`. Default: `false`.
   */
  readonly exhaustive?: boolean | readonly (readonly CallOf<NoInfer<C>>[])[];
  /**
   * The maximum delay of a request or response, in milliseconds of virtual time. Default: delays of
   * up to `60000` are injected, and any timer may fire before a pending message is delivered. With
   * `services`, no delay is injected by default, and only timers of up to `100` fire first.
   */
  readonly lateMs?: number;
  /**
   * The name under which a failure is saved. Default: the file and title of the test, if the test
   * runner exposes them.
   */
  readonly name?: string;
  /**
   * The directory in which failures are saved, or `false` to disable saving. The next test run
   * replays a saved failure first. Default: `race-failures`.
   */
  readonly keep?: string | false;
  /**
   * The file that lists the known findings of this test, which do not fail it. The environment variable
   * `RACE_ACCEPT=1` adds the current findings. Default: `NAME.accepted.json` in the `keep` directory.
   */
  readonly accepted?: string;
}

/** The part of its plan that a search has finished. */
export interface Coverage {
  /** Whether all planned work has run. With `exhaustive`, the plan consists of its cases. */
  readonly isFinished: boolean;
  /** The pairs of conflicting methods for which every planned order has run. */
  readonly finishedPairs: readonly (readonly [string, string])[];
  /** The pairs with orders left to try. With `exhaustive`, the pairs that no finished case contains. */
  readonly unfinishedPairs: readonly (readonly [string, string])[];
  /** The methods that were only skipped or refused, threw, or returned false, an error or an HTTP error. */
  readonly neverSucceeded: readonly string[];
  /** The methods of `calls` that never seemed to change data, judging by their requests and responses. */
  readonly neverWrote: readonly string[];
}

/** One distinct failure of a search, confirmed and shrunk. */
export interface RaceFinding {
  /**
   * The worst are a broken `invariant` and stored `data` that no sequential order gives. Next are a `hang`,
   * an `uncaught` error and a wrong `result`, which includes a valid call that fails. The mildest is a
   * `rejection` with another error than the sequential one.
   */
  readonly harm: 'invariant' | 'data' | 'hang' | 'uncaught' | 'result' | 'rejection';
  /** The tables and columns, the assertion, the errors or the result fields that identify the finding. */
  readonly damage: readonly string[];
  /** The methods of the calls that raced. */
  readonly methods: readonly string[];
  /** One line that names the harm, the methods and the difference. */
  readonly summary: string;
  /** The full report, with the sequence diagram. */
  readonly message: string;
  /** The replay string, or null if the call arguments cannot be serialized. */
  readonly replay: string | null;
}

/** The result of a `race()` call that found no failure, or only accepted ones. */
export interface RaceResult {
  /** The number of runs executed. Runs with real concurrency count only as far as they fit in `runs`. */
  readonly runs: number;
  /**
   * Whether `exhaustive` tried every order of the events of its cases. With `exhaustive: true`, the cases
   * must also contain every pair of methods.
   */
  readonly complete: boolean;
  /**
   * `partial` means that planned work is left, and `inconclusive` that only `allowInconclusive` let the
   * test pass. The property is not enumerable.
   */
  readonly verdict: 'passed' | 'partial' | 'inconclusive';
  /** Totals over all runs. The property is not enumerable, so equality assertions ignore it. */
  readonly evidence: Evidence;
  /** Describes each internal limit that cut the search short. The property is not enumerable. */
  readonly limits: readonly string[];
  /** Everything that the test left unchecked, with a code and its effect on the verdict. The property is not enumerable. */
  readonly unchecked: readonly {
    readonly code: string;
    readonly message: string;
    /** The property is not enumerable, so equality assertions ignore it. */
    readonly effect: 'fatal' | 'gap' | 'question' | 'partial' | 'limit' | 'remark';
  }[];
  /** The work that the search has finished. A replay has none. The property is not enumerable. */
  readonly coverage: Coverage | undefined;
}
