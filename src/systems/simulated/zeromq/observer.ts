// The events of a simulated ZeroMQ socket, which the package exposes as `socket.events`.

import { busy, zeromqError } from './options.ts';
import type { Routing } from './routing.ts';

export class BaseObserver {
  #isClosed = false;
  readonly #events: { readonly type: string }[] = [];
  readonly #routing: Routing;
  #wake: (() => void) | null = null;

  constructor(routing: Routing) {
    this.#routing = routing;
    routing.report = (type, address, details) => {
      this.#events.push({ type, ...(address === '' ? {} : { address }), ...details });
      this.#wake?.();
    };
  }

  get closed(): boolean {
    return this.#isClosed;
  }

  receive(): Promise<object> {
    if (this.#isClosed) throw zeromqError('EBADF');
    if (this.#wake !== null) throw busy('Observer', 'receive');
    return new Promise((resolve, reject) => {
      this.#routing.isObserved = true;
      this.#wake = () => {
        const event = this.#events.shift();
        this.#wake = null;
        this.#routing.isObserved = false;
        this.#isClosed ||= event?.type === 'end';
        if (event === undefined) reject(zeromqError('ENOTSOCK'));
        else resolve(event);
      };
      if (this.#events.length > 0) this.#wake();
    });
  }

  close(): void {
    this.#isClosed = true;
    this.#wake?.();
  }
}
