// Notices connections that TCP takes for sound although nothing passes: a tunnel or a proxy is stuck, or the other
// process stands still. ZeroMQ's heartbeats would, but libzmq 4.3.5 aborts the process if one is due on a connection
// that ended while its queue was full (issues 4364 and 3937; `out_event` in stream_engine_base.cpp). So no connection
// that carries frames has them. Called by the sockets of replicas and clients.

import type { SocketOptions } from 'zeromq';
import { Push } from 'zeromq';
import { connectAlways } from './reconnecting.ts';
import { DEAD_AFTER_S } from './socket-options.ts';

/**
 * For a connection on which no answer can come: a second one beside it, which carries heartbeats and nothing else,
 * so that no queue of it is ever full. Calls `onEnd` when that one ends.
 */
export function sentinel(options: SocketOptions<Push>, endpoint: string, onEnd: () => void): Push {
  const deadAfterMs = DEAD_AFTER_S * 1000;
  const socket = new Push({
    ...options,
    heartbeatInterval: 1000,
    heartbeatTimeout: deadAfterMs,
    handshakeInterval: deadAfterMs,
  });
  let isUp = false;
  socket.events.on('handshake', () => (isUp = true));
  socket.events.on('disconnect', () => {
    if (isUp) onEnd();
    isUp = false;
  });
  connectAlways(socket, endpoint);
  return socket;
}

/** For a connection on which answers come: asks while none does, and gives up in the end. */
export class Silence {
  readonly #timer: NodeJS.Timeout;
  /** Beats since something left after which nothing came; null if there is no such thing. */
  #beats: number | null = null;

  /** `ask` sends what is answered at once. Beats are counted, not time: this process may have stood still itself. */
  constructor(ask: () => void, giveUp: () => void) {
    this.#timer = setInterval(() => {
      if (this.#beats === null) return;
      this.#beats++;
      if (this.#beats === 2) ask();
      if (this.#beats < 2 + DEAD_AFTER_S) return;
      this.#beats = null;
      giveUp();
    }, 1000).unref();
  }

  onSent(): void {
    this.#beats ??= 0;
  }

  onHeard(): void {
    this.#beats = null;
  }

  close(): void {
    clearInterval(this.#timer);
  }
}
