// Connects a native HTTP/2 session, which accepts only a native stream, to a simulated socket.

import type { TcpHandle } from '../net/tcp-handle.ts';
import type { SimulatedProcess } from '../process.ts';
import { bindingOf } from '../runtime/bindings.ts';
import { FrameReader } from './http2-frames.ts';

/** Node's native stream whose methods are written in JavaScript. */
interface JsStream {
  readBuffer(bytes: Uint8Array): void;
  finishWrite(request: object, status: number): void;
}

export interface Bridge {
  readonly stream: JsStream;
  /** Makes the stream ignore the session, and leave the socket alone. */
  detach(): void;
  /** Completes the pending write, if there is one. */
  finishWrite(status?: number): void;
}

/** Only the length of this buffer matters, which limits a read. */
const SCRATCH = Buffer.alloc(65_536);

export function bridgeTo(process: SimulatedProcess, socket: TcpHandle, session: object): Bridge {
  const stream = new (bindingOf<{ JSStream: new () => JsStream }>('js_stream').JSStream)();
  const frames = new FrameReader(process, session, (bytes) => stream.readBuffer(bytes));
  const passToSocket = socket.onread.bind(socket);
  // A real session runs the pending ticks between frames. The socket does so between its reads.
  socket.useUserBuffer(SCRATCH.subarray(0, frames.missingBytes));
  socket.onread = (data) => {
    if (data === undefined) return passToSocket();
    frames.read(Buffer.from(data));
    return SCRATCH.subarray(0, frames.missingBytes);
  };
  let pending: object | null = null;
  const finishWrite = (status = 0): void => {
    const request = pending;
    pending = null;
    if (request !== null) stream.finishWrite(request, status);
  };
  const methods = {
    isClosing: () => false,
    onreadstart: () => socket.readStart(),
    onreadstop: () => socket.readStop(),
    // This receives the data that arrives after the session has ended.
    onread: (data?: ArrayBuffer) => void passToSocket(data),
    onwrite(request: object, buffers: Buffer[]): number {
      const result = socket.writev(null, buffers, true);
      if (typeof result === 'number' && result !== 0) return result;
      pending = request;
      // As on a real socket, a write completes at once. A session that closes could not send GOAWAY otherwise.
      if (result === 0) finishWrite();
      else result.oncomplete = finishWrite;
      return 0;
    },
  };
  Object.assign(stream, methods);
  const detach = (): void => {
    for (const name of Object.keys(methods)) Reflect.set(stream, name, () => 0);
  };
  return { stream, detach, finishWrite };
}
