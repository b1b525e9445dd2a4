// Retries connections that were rejected because a key is unknown, only one side uses encryption or
// the replica is full. ZeroMQ retries after every other failure, but not after these (libzmq 4.3.5;
// RFC 26 only requires notifying the client). A retry can succeed once the other replica has room,
// or restarts with a new configuration.

import type { Dealer, Push } from 'zeromq';

const RETRY_MS = 1000;

/** The ZAP status with which a replica refuses a client for lack of file descriptors. */
export const STATUS_FULL = 500;
export const REPLICA_IS_FULL =
  "the replica has too many connections; close idle clients, or raise the replica's limit on open files";

/** The sockets that have no connection until their next retry. Disconnecting one would throw. */
const waitingSockets = new WeakSet<Dealer | Push>();

/** Replaces the connection with a new one, discarding any buffered messages. */
export function reconnect(socket: Dealer | Push, endpoint: string): void {
  if (socket.closed || waitingSockets.has(socket)) return;
  socket.disconnect(endpoint);
  socket.connect(endpoint);
}

/** Closes the connection, so that a full replica gets its descriptor back, and connects again later. */
export function reconnectLater(socket: Dealer, endpoint: string, onRetry: () => void): void {
  if (socket.closed || waitingSockets.has(socket)) return;
  waitingSockets.add(socket);
  socket.disconnect(endpoint);
  setTimeout(() => {
    waitingSockets.delete(socket);
    if (socket.closed) return;
    socket.connect(endpoint);
    onRetry();
  }, RETRY_MS).unref();
}

/**
 * Connects, and retries whenever the handshake is rejected. `onRejected` receives the reason for
 * each rejection.
 */
export function connectWithRetry(
  socket: Dealer | Push,
  endpoint: string,
  onRejected: (reason: string) => void = () => undefined,
): void {
  let isRetryScheduled = false;
  const scheduleRetry = (reason: string): void => {
    onRejected(reason);
    if (isRetryScheduled) return;
    isRetryScheduled = true;
    setTimeout(() => {
      isRetryScheduled = false;
      reconnect(socket, endpoint);
    }, RETRY_MS).unref();
  };
  socket.events.on('handshake:error:auth', ({ error }) =>
    scheduleRetry(
      error.status === STATUS_FULL
        ? REPLICA_IS_FULL
        : "the replica does not accept this client's key",
    ),
  );
  socket.events.on('handshake:error:protocol', () =>
    scheduleRetry('only one side of the connection has encryption keys configured'),
  );
  socket.connect(endpoint);
}
