// Runs asynchronous file calls. A call takes effect when it completes, so a crash can come first.

import { threadPoolOf } from '../runtime/thread-pool.ts';
import { holdingFile, whenDiskAllows } from './changes.ts';
import type { Caller } from './paths.ts';

export type Done = (error: unknown, ...results: unknown[]) => void;

/** The longest durations of a sync and of any other call. */
const SYNC_MS = 2;
export const CALL_MS = 0.2;

/** These calls change nothing, so no crash point needs their stack. */
const READS = /^(?:read|[lf]?stat|access|realpath|close)/;

export const stackFor = ({ machine }: Caller, name: string): readonly string[] =>
  (READS.test(name) ? undefined : machine.calls?.stack()) ?? [];

interface CallDetails {
  readonly stack?: readonly string[];
  /** The call's arguments, which show whether it has to wait for a slow disk. */
  readonly args?: readonly unknown[];
}

/** Performs a call in a later event, for a job that already has a thread of the pool. */
export function onThread(
  caller: Caller,
  name: string,
  action: () => unknown,
  done: Done,
  { stack = stackFor(caller, name), args = [] }: CallDetails = {},
): void {
  const complete = (withFile: (call: () => unknown) => unknown): void => {
    let outcome: Parameters<Done>;
    caller.callerStack = stack;
    try {
      outcome = [null, withFile(action)];
    } catch (error) {
      outcome = [error];
    }
    caller.callerStack = undefined;
    if (!caller.isDead) done(...outcome);
  };
  caller.after((0.5 + caller.jitter() / 2) * (name.endsWith('sync') ? SYNC_MS : CALL_MS), () => {
    const withFile = holdingFile(caller, args[0]);
    whenDiskAllows(caller, name, args, () => complete(withFile));
  });
}

/** Performs a call as a job of its own, which keeps its thread while a slow disk delays it. */
export const later: typeof onThread = (caller, name, action, done, details = {}) => {
  const { stack = stackFor(caller, name), args = [] } = details;
  threadPoolOf(caller).submit(caller, (release) => {
    const finish: Done = (...outcome) => {
      release();
      done(...outcome);
    };
    onThread(caller, name, action, finish, { stack, args });
  });
};

export const promiseOf = (start: (done: Done) => void): Promise<unknown> =>
  new Promise((resolve, reject) =>
    start((error, result) => (error === null ? resolve(result) : reject(error as Error))),
  );

/** Returns the error with which Node.js reports an aborted signal, or null if it is not aborted. */
export function abortErrorOf(signal: unknown): Error | null {
  const { aborted, reason: cause } = Object(signal) as Partial<AbortSignal>;
  if (aborted !== true) return null;
  const error = new Error('The operation was aborted', { cause });
  return Object.assign(error, { name: 'AbortError', code: 'ABORT_ERR' });
}
