// Called by the sockets of both ends.

interface Receiving {
  readonly closed: boolean;
  receive(): Promise<Buffer[]>;
}

/** Gives on all that arrives, until the socket is closed. As the library's iterator, with half of its promises. */
export async function receiveAll(
  socket: Receiving,
  take: (frames: readonly Buffer[]) => void,
): Promise<void> {
  try {
    while (!socket.closed) take(await socket.receive());
  } catch (error) {
    // So ends what waits when its socket is closed.
    if (!socket.closed || (error as NodeJS.ErrnoException).code !== 'EAGAIN') throw error;
  }
}
