// Connections that are refused, for an unknown key or because one side has keys and the other none. ZeroMQ tries
// again after any other failure, but never after these (libzmq 4.3.5; RFC 26 says only that a client is told).
// The key may be known later, when the other replica is started with another configuration.

import type { Dealer, Push } from 'zeromq';

const AGAIN_MS = 1000;

/** Gives up a connection, with what waits in it, for a new one. */
export function connectAnew(socket: Dealer | Push, endpoint: string): void {
  if (socket.closed) return;
  socket.disconnect(endpoint);
  socket.connect(endpoint);
}

/** Connects, and goes on trying. `onRefused` hears why it was refused. */
export function connectAlways(
  socket: Dealer | Push,
  endpoint: string,
  onRefused: (reason: string) => void = () => undefined,
): void {
  let isWaiting = false;
  const again = (reason: string): void => {
    onRefused(reason);
    if (isWaiting) return;
    isWaiting = true;
    setTimeout(() => {
      isWaiting = false;
      connectAnew(socket, endpoint);
    }, AGAIN_MS).unref();
  };
  socket.events.on('handshake:error:auth', () => again('the store does not know the key'));
  socket.events.on('handshake:error:protocol', () =>
    again('one side has keys, the other has none'),
  );
  socket.connect(endpoint);
}
