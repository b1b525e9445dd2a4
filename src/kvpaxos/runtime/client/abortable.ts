// Adds `AbortSignal` support to client operations that have no side effects and can be abandoned at
// any time.

import { KvError } from './kv-error.ts';

/**
 * Settles like `work`, unless `signal` aborts first. In that case it rejects with a `KvError` with
 * code `fail` and ignores the result of `work`.
 */
export function abortable<T>(work: Promise<T>, signal?: AbortSignal): Promise<T> {
  if (signal === undefined) return work;
  return new Promise((resolve, reject) => {
    const abort = (): void => reject(new KvError('fail', 'aborted', signal.reason));
    if (signal.aborted) abort();
    signal.addEventListener('abort', abort);
    const removeListener = (): void => signal.removeEventListener('abort', abort);
    work.then(resolve, reject).then(removeListener, removeListener);
  });
}
