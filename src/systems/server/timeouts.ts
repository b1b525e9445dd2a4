// Enforces time limits on the callbacks in a user's system definition.

/** An operation may be retried thousands of times with one signal, which should get one listener. */
const aborts = new WeakMap<AbortSignal, Promise<never>>();

/**
 * Returns a promise that rejects when the signal aborts. This enforces timeouts on adapters that
 * ignore their signal.
 */
export function rejectOnAbort(signal: AbortSignal): Promise<never> {
  const known = aborts.get(signal);
  if (known !== undefined) return known;
  const abort = new Promise<never>((_, reject) => {
    if (signal.aborted) reject(signal.reason as Error);
    signal.addEventListener('abort', () => reject(signal.reason as Error), { once: true });
  });
  // Prevent an unhandled rejection if the signal aborts after the operation has ended.
  abort.catch(() => undefined);
  aborts.set(signal, abort);
  return abort;
}

/** The longest delay that `setTimeout` accepts. */
const TIMER_MAX_MS = 2 ** 31 - 1;

/** Rejects if the result of the named callback does not settle in time. */
export function withCallbackTimeout<T>(
  ms: number,
  callback: string,
  result: T | Promise<T>,
): Promise<T> {
  let timer: NodeJS.Timeout;
  const timeout = new Promise<never>((_, reject) => {
    const message = `${callback} did not return; pass the node's \`signal\` to the client`;
    timer = setTimeout(() => reject(new Error(message)), Math.min(ms, TIMER_MAX_MS));
  });
  return Promise.race([result, timeout]).finally(() => clearTimeout(timer));
}

export const sleep = (ms: number): Promise<void> => new Promise((resume) => setTimeout(resume, ms));
