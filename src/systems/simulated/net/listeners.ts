// The listening sockets of all machines. A process that is blocked in a call to its disk may have opened
// or closed one that the network does not know about yet.

import type { SimulatedProcess } from '../process.ts';

export interface Listener<Handler = unknown> {
  readonly process: SimulatedProcess;
  readonly handler: Handler;
  readonly host: string;
}

export class Listeners {
  /** The listeners as their own processes see them. */
  readonly bound = new Map<string, Listener>();
  /** The listeners that receive traffic. */
  readonly reachable = new Map<string, Listener>();

  /** Returns a function that closes the socket. */
  open(key: string, listener: Listener, hasRef: () => boolean): () => void {
    const { process } = listener;
    const resource = {
      get hasRef(): boolean {
        return hasRef();
      },
      abandon: (): void => {
        if (this.bound.get(key) === listener) this.bound.delete(key);
        process.perform(() => {
          process.resources.delete(resource);
          if (this.reachable.get(key) === listener) this.reachable.delete(key);
        });
      },
    };
    this.bound.set(key, listener);
    process.resources.add(resource);
    process.perform(() => this.reachable.set(key, listener));
    return resource.abandon;
  }
}
