// The receive loop shared by replica and client sockets.

interface ReadableSocket {
  readonly closed: boolean;
  receive(): Promise<Buffer[]>;
}

/**
 * Passes incoming frames to `onFrames` until the socket is closed. Equivalent to ZeroMQ's async
 * iterator, but creates half as many promises.
 */
export async function receiveAll(
  socket: ReadableSocket,
  onFrames: (frames: readonly Buffer[]) => void,
): Promise<void> {
  try {
    while (!socket.closed) onFrames(await socket.receive());
  } catch (error) {
    // Closing the socket rejects a pending receive with EAGAIN. In a long backlog, zeromq.js postpones
    // a receive to the next turn of the event loop, and that one fails with ENOTSOCK.
    const { code } = error as NodeJS.ErrnoException;
    if (!socket.closed || (code !== 'EAGAIN' && code !== 'ENOTSOCK')) throw error;
  }
}
