// Detects connections that TCP considers healthy although no data gets through, for example because
// a proxy is stuck or the remote process is paused.
//
// Connections that carry frames cannot use ZeroMQ heartbeats for this: libzmq 4.3.5 aborts the
// process if a heartbeat is due on a connection that closed while its queue was full (libzmq issues
// 4364 and 3937; `out_event` in stream_engine_base.cpp).

import type { SocketOptions } from 'zeromq';
import { Push } from 'zeromq';
import { connectWithRetry } from './reconnecting.ts';
import { DEAD_AFTER_S } from './socket-options.ts';

/**
 * Monitors a one-way connection by opening a second connection to the same endpoint. The second
 * connection carries only heartbeats, so its queue never fills. Calls `onDisconnect` when it is
 * lost.
 */
export function openHeartbeatSocket(
  options: SocketOptions<Push>,
  endpoint: string,
  onDisconnect: () => void,
): Push {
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
    if (isUp) onDisconnect();
    isUp = false;
  });
  connectWithRetry(socket, endpoint);
  return socket;
}

/**
 * Monitors a request-response connection. Sends a ping when responses stop, and reports a timeout
 * if there is still no response.
 */
export class StallDetector {
  readonly #timer: NodeJS.Timeout;
  /**
   * Timer ticks since the first send that got no response, or null if no response is outstanding.
   */
  #ticks: number | null = null;

  /**
   * `ping` must send a request that gets an immediate response. The detector counts timer ticks
   * instead of elapsed time, because this process may itself have been paused.
   */
  constructor(ping: () => void, onTimeout: () => void) {
    this.#timer = setInterval(() => {
      if (this.#ticks === null) return;
      this.#ticks++;
      if (this.#ticks === 2) ping();
      if (this.#ticks < 2 + DEAD_AFTER_S) return;
      this.#ticks = null;
      onTimeout();
    }, 1000).unref();
  }

  onSent(): void {
    this.#ticks ??= 0;
  }

  onReceived(): void {
    this.#ticks = null;
  }

  close(): void {
    clearInterval(this.#timer);
  }
}
