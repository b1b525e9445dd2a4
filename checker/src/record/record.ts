/**
 * Records calls to an asynchronous object, such as a cache, lock or database client, as a history
 * that can be checked for linearizability.
 */

import { assertKnownOptions, optionNames } from '../internal/index.ts';
import type { EventType } from '../internal/index.ts';
import type { History, HistoryEvent } from '../index.ts';

/** The options of `record()`. */
export interface RecordOptions {
  /**
   * Returns whether an error proves that the operation had no effect and never will, for example
   * because the request was never sent. Such an error is recorded as `fail`, and any other error as
   * `info` (indeterminate). Default: `() => false`.
   */
  readonly hadNoEffect?: (error: unknown) => boolean;
  /**
   * A monotonic clock for event timestamps, in milliseconds. The checker uses the order of events
   * and ignores these timestamps. Default: `performance.now`.
   */
  readonly now?: () => number;
}

const RECORD_OPTIONS = optionNames<RecordOptions>({ hadNoEffect: true, now: true });

/** A synchronous or asynchronous result. A write may return nothing. */
type CallResult<O> = O | void | PromiseLike<O | void>;

/** Calls an object and records each invocation and its outcome. */
export interface Recorder<C, I, O> {
  /** The events recorded so far, in order. The array grows as calls are made. */
  readonly history: History<I, O>;
  /**
   * Calls `run` with the object, records the invocation and its outcome, and passes on the result
   * or error. If `process` already has an operation in progress, the call rejects and records
   * nothing. After an indeterminate error, later operations of the process are recorded under a new
   * process number.
   */
  call<R extends CallResult<O>>(
    process: number,
    input: I,
    run: (object: C) => R,
  ): Promise<Awaited<R>>;
}

/**
 * Creates a recorder for calls to `object`. `I` and `O` are the model's input and output types, and
 * default to `unknown`.
 *
 * @example
 * ```ts
 * const recorder = record<Database, KvInput, KvOutput>(new Database());
 * await recorder.call(0, { kind: 'get', key: 'x' }, (database) => database.get('x'));
 * const result = checkEvents(kvModel, recorder.history);
 * ```
 */
export function record<C, I = unknown, O = unknown>(
  object: C,
  options: RecordOptions = {},
): Recorder<C, I, O> {
  assertKnownOptions('record', options, RECORD_OPTIONS);
  const { hadNoEffect = () => false, now = () => performance.now() } = options;
  const history: HistoryEvent<I, O>[] = [];
  const numbers = new ProcessNumbers();
  const addEvent = (process: number, type: EventType, rest: Partial<HistoryEvent<I, O>>): void => {
    history.push({ process, type, time: now(), ...rest });
  };
  return {
    history,
    async call<R extends CallResult<O>>(
      process: number,
      input: I,
      run: (object: C) => R,
    ): Promise<Awaited<R>> {
      const number = numbers.begin(process);
      addEvent(number, 'invoke', { input });
      try {
        const output = (await run(object)) as Awaited<R>;
        addEvent(number, 'ok', { output: output as O });
        numbers.end(process);
        return output;
      } catch (error) {
        const type = hadNoEffect(error) ? 'fail' : 'info';
        addEvent(number, type, { note: String(error) });
        if (type === 'fail') numbers.end(process);
        else numbers.retire(process);
        throw error;
      }
    },
  };
}

/**
 * Maps the caller's process numbers to those in the history. An indeterminate operation may take
 * effect at any later time, so its history process is retired and the caller continues under the
 * next free number.
 */
class ProcessNumbers {
  readonly #numberOf = new Map<number, number>();
  readonly #busy = new Set<number>();
  #next = 0;

  begin(process: number): number {
    if (this.#busy.has(process)) {
      throw new Error(
        `process ${process} already has an operation in progress. Use a different process number for each concurrent operation.`,
      );
    }
    this.#busy.add(process);
    const number = this.#numberOf.get(process) ?? this.#next++;
    this.#numberOf.set(process, number);
    return number;
  }

  end(process: number): void {
    this.#busy.delete(process);
  }

  retire(process: number): void {
    this.#busy.delete(process);
    this.#numberOf.delete(process);
  }
}
