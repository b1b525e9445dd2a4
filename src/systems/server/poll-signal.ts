// Limits the duration of each call in a series of polls. Creating and aborting a signal costs about as much
// as a simulated request, so consecutive polls share one.

import { getEventListeners } from 'node:events';
import { rejectOnAbort } from './timeouts.ts';

/** Work that outlives its poll may wait for the abort without a listener, so no signal is kept forever. */
const POLLS_MAX = 20;

export class PollSignal {
  readonly #timeoutMs: number;
  #controller: AbortController | null = null;
  #polls = 0;
  #timer: NodeJS.Timeout | undefined;

  constructor(timeoutMs: number) {
    this.#timeoutMs = timeoutMs;
  }

  /** Returns a signal that aborts after the timeout, unless `end` is called first. Polls must not overlap. */
  begin(): AbortSignal {
    const controller = (this.#controller ??= new AbortController());
    void rejectOnAbort(controller.signal);
    this.#timer = setTimeout(() => {
      this.#controller = null;
      controller.abort(
        new DOMException('The operation was aborted due to timeout', 'TimeoutError'),
      );
    }, this.#timeoutMs).unref();
    return controller.signal;
  }

  end(): void {
    clearTimeout(this.#timer);
    if (this.#controller === null) return;
    // The first listener is that of `rejectOnAbort`.
    const isInUse = getEventListeners(this.#controller.signal, 'abort').length > 1;
    if (isInUse || ++this.#polls >= POLLS_MAX) this.retire();
  }

  /** Aborts the current signal after one more timeout, to stop any work that outlives its polls. */
  retire(): void {
    const controller = this.#controller;
    this.#controller = null;
    this.#polls = 0;
    if (controller === null) return;
    const timeout = AbortSignal.timeout(this.#timeoutMs);
    timeout.addEventListener('abort', () => controller.abort(timeout.reason));
  }
}
