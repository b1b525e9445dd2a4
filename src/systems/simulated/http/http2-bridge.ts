// Connects a native HTTP/2 session, which accepts only a native stream, to a simulated socket.

import http2 from 'node:http2';
import type { TcpHandle } from '../net/tcp-handle.ts';
import { refuse } from '../process.ts';
import { bindingOf, symbolOf } from '../runtime/bindings.ts';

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

const PREFACE_BYTES = 24;
/** A frame's header starts with the length of its payload, and its type. */
const HEADER = { lengthBytes: 3, type: 3, bytes: 9 } as const;
const RST_STREAM = 3;
/** nghttp2 limits the rate of any further resets by the real clock. */
const RESETS_MAX = 1000;
/** Only the length of this buffer matters, which limits a read. */
const SCRATCH = Buffer.alloc(65_536);

/** Returns a function that takes the bytes of a read, and returns how many are left in their frame or its header. */
function frameSplitter(isServer: boolean): (bytes: Buffer) => number {
  let [header, payloadBytes, resets] = [Buffer.alloc(0), isServer ? PREFACE_BYTES : 0, 0];
  return (bytes) => {
    if (payloadBytes > 0) payloadBytes -= bytes.length;
    else header = Buffer.concat([header, bytes]);
    if (header.length === HEADER.bytes) {
      if (isServer && header[HEADER.type] === RST_STREAM && ++resets > RESETS_MAX)
        refuse(`more than ${String(RESETS_MAX)} canceled streams on one HTTP/2 connection`);
      [header, payloadBytes] = [Buffer.alloc(0), header.readUIntBE(0, HEADER.lengthBytes)];
    }
    return payloadBytes || HEADER.bytes - header.length;
  };
}

export function bridgeTo(socket: TcpHandle, session: object): Bridge {
  const stream = new (bindingOf<{ JSStream: new () => JsStream }>('js_stream').JSStream)();
  const { type } = Reflect.get(session, symbolOf(session, 'owner_symbol')) as http2.Http2Session;
  const split = frameSplitter(type === http2.constants.NGHTTP2_SESSION_SERVER);
  const passToSocket = socket.onread.bind(socket);
  // A real session runs the pending ticks between frames. The socket does so between its reads.
  socket.useUserBuffer(SCRATCH.subarray(0, split(Buffer.alloc(0))));
  socket.onread = (data) => {
    if (data === undefined) return passToSocket();
    const bytes = Buffer.from(data);
    const next = SCRATCH.subarray(0, split(bytes));
    stream.readBuffer(bytes);
    return next;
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
