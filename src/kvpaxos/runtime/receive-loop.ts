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
    // Closing the socket rejects a pending receive with EAGAIN.
    if (!socket.closed || (error as NodeJS.ErrnoException).code !== 'EAGAIN') throw error;
  }
}
