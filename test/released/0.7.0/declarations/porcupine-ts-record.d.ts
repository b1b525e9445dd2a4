import { History } from './porcupine-ts.js';
interface RecordOptions {
  readonly hadNoEffect?: (error: unknown) => boolean;
  readonly now?: () => number;
}
type CallResult<O> = O | void | PromiseLike<O | void>;
interface Recorder<C, I, O> {
  readonly history: History<I, O>;
  readonly call: <R extends CallResult<O>>(
    process: number,
    input: I,
    run: (object: C) => R,
  ) => Promise<Awaited<R>>;
}
declare function record<C, I = unknown, O = unknown>(
  object: C,
  options?: RecordOptions,
): Recorder<C, I, O>;
export { record };
export type { RecordOptions, Recorder };
