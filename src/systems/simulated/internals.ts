// The only module of the simulator that depends on undocumented parts of Node.js. It lets Node's own
// `net.Socket` and `net.Server` run on simulated connections, so that `node:http` and `ws` work
// unchanged. The conformance tests check it on the oldest and the newest supported Node.js.

import { AsyncResource } from 'node:async_hooks';
import http from 'node:http';
import net from 'node:net';
import type { Transform } from 'node:stream';
import zlib from 'node:zlib';
import { ORIGINAL, patch } from './patch.ts';
import type { SimulatedProcess } from './process.ts';
import { outside } from './world.ts';
import type { Connection } from './connection.ts';

type Done = (error?: Error | null) => void;

/** The operations that a socket performs on its connection. */
export interface Transport {
  readonly flow: Pick<
    Connection,
    'hasRef' | 'isReading' | 'isBlocked' | 'whenWritable' | 'resumeReading'
  >;
  write(bytes: Buffer): void;
  end(): void;
  close(isReset: boolean): void;
  addresses(): { readonly local: net.AddressInfo; readonly remote: net.AddressInfo } | null;
}

interface Parser {
  remove?(): void;
  close(): void;
}

interface SocketInternals {
  _handle: object | null;
  _server?: net.Server;
  _peername?: unknown;
  _sockname?: unknown;
  server?: net.Server;
  connecting: boolean;
  timeout?: number;
  parser?: Parser | null;
  _writableState: { highWaterMark: number };
  _undestroy(): void;
}

const internalsOf = (socket: net.Socket): SocketInternals => socket as unknown as SocketInternals;

const idleTimers = new WeakMap<net.Socket, NodeJS.Timeout>();
const simulatedSockets = new WeakSet<net.Socket>();
const succeed = (): number => 0;

/** Converts the arguments of `connect` or `listen` to options and a callback. */
export function normalizeArguments<Options>(args: unknown[]): [Options, (() => void) | null] {
  const { _normalizeArgs: normalize } = net as unknown as {
    _normalizeArgs(args: unknown[]): unknown;
  };
  return (Array.isArray(args[0]) ? args[0] : normalize(args)) as [Options, (() => void) | null];
}

/** The side of a socket that the simulator drives. */
export interface SocketDriver {
  connected(): void;
  /** Null ends the stream. */
  receive(bytes: Buffer | null): void;
  fail(error: Error): void;
}

/** The object that replaces a socket's native handle. */
interface Handle {
  readonly [member: string]: unknown;
  bytesRead: number;
  bytesWritten: number;
  isReset: boolean;
}

function createHandle(
  process: SimulatedProcess,
  socket: net.Socket,
  transport: Transport,
  context: AsyncResource,
): Handle {
  const nameOf = (side: 'local' | 'remote') => (target: object) => {
    Object.assign(target, transport.addresses()?.[side]);
    return 0;
  };
  const handle = {
    bytesRead: 0,
    bytesWritten: 0,
    writeQueueSize: 0,
    isReset: false,
    readStart: succeed,
    readStop: succeed,
    setNoDelay: succeed,
    setKeepAlive: succeed,
    ref: () => (transport.flow.hasRef = true),
    unref: () => (transport.flow.hasRef = false),
    getpeername: nameOf('remote'),
    getsockname: nameOf('local'),
    getAsyncId: () => context.asyncId(),
    close(done?: () => void): void {
      clearTimeout(idleTimers.get(socket));
      transport.close(handle.isReset);
      if (done !== undefined) process.after(0, done);
    },
  };
  return handle;
}

/** Returns the methods through which a socket's stream reads and writes. */
function createStreamMethods(socket: net.Socket, transport: Transport, handle: Handle): object {
  const { flow } = transport;
  const whenWritten = (done: Done): void => {
    if (!flow.isBlocked) return done();
    // A test sends too little to reach the stream's limit, so `write` reports back-pressure at once.
    const state = internalsOf(socket)._writableState;
    const { highWaterMark } = state;
    state.highWaterMark = 1;
    flow.whenWritable(
      AsyncResource.bind(() => {
        state.highWaterMark = highWaterMark;
        done();
      }),
    );
  };
  const whenConnected = (action: () => void, done: Done): void => {
    if (socket.connecting) return void socket.once('connect', () => whenConnected(action, done));
    idleTimers.get(socket)?.refresh();
    action();
    done();
  };
  const write = (bytes: Buffer, done: Done): void =>
    whenConnected(
      () => {
        handle.bytesWritten += bytes.length;
        if (bytes.length > 0) transport.write(bytes);
      },
      () => whenWritten(done),
    );
  return {
    _read: () => flow.resumeReading(),
    _write: (chunk: string, encoding: BufferEncoding, done: Done) =>
      write(Buffer.from(chunk, encoding), done),
    _writev: (chunks: { chunk: string; encoding: BufferEncoding }[], done: Done) =>
      write(Buffer.concat(chunks.map(({ chunk, encoding }) => Buffer.from(chunk, encoding))), done),
    _final: (done: Done) => whenConnected(() => transport.end(), done),
  };
}

/** Returns the idle time before a TCP keep-alive probe, 0 for the default, or null if there are no probes. */
export function keepAliveSecondsOf(socket: net.Socket, server: net.Server | null): number | null {
  const option = (name: string): unknown =>
    Reflect.get(
      socket,
      Object.getOwnPropertySymbols(socket).find(({ description }) => description === name) ?? '',
    );
  if (option('kSetKeepAlive') === true) return Number(option('kSetKeepAliveInitialDelay'));
  const { keepAlive, keepAliveInitialDelay = 0 } = (server ?? {}) as net.ServerOpts;
  return keepAlive === true ? keepAliveInitialDelay : null;
}

/** Puts a socket on a transport. `server` is the server that accepted it, or null if it is connecting. */
export function attachSocket(
  process: SimulatedProcess,
  socket: net.Socket,
  transport: Transport,
  server: net.Server | null,
): SocketDriver {
  const internals = internalsOf(socket);
  if (socket.destroyed) internals._undestroy();
  Reflect.deleteProperty(socket, 'write');
  simulatedSockets.add(socket);
  const context = new AsyncResource('SimulatedSocket');
  const handle = createHandle(process, socket, transport, context);
  Object.assign(socket, {
    _handle: handle,
    _peername: null,
    _sockname: null,
    connecting: server === null,
    ...createStreamMethods(socket, transport, handle),
    resetAndDestroy(): net.Socket {
      handle.isReset = true;
      return socket.destroy();
    },
  });
  if (server !== null) {
    internals.server = internals._server = server;
    (server as unknown as { _connections: number })._connections++;
  }
  // Native code keeps an HTTP parser until it is closed, and the parser keeps the whole run.
  process.world.cleanups.push(() => {
    if (socket.destroyed) return;
    internals.parser?.remove?.();
    internals.parser?.close();
  });
  return {
    connected: () =>
      context.runInAsyncScope(() => {
        internals.connecting = false;
        socket.emit('connect');
        socket.emit('ready');
        if (!socket.isPaused()) socket.read(0);
      }),
    receive: (bytes) =>
      context.runInAsyncScope(() => {
        idleTimers.get(socket)?.refresh();
        handle.bytesRead += bytes?.length ?? 0;
        transport.flow.isReading = socket.push(bytes);
        if (bytes === null) socket.read(0);
      }),
    fail: (error) => void context.runInAsyncScope(() => socket.destroy(error)),
  };
}

/** Creates the socket for a connection that a server has accepted. */
export function createAcceptedSocket(server: net.Server): net.Socket {
  const { allowHalfOpen, pauseOnConnect } = server as unknown as net.ServerOpts;
  const socket = new net.Socket({ allowHalfOpen });
  return pauseOnConnect === true ? socket.pause() : socket;
}

/** Marks a server as listening. `close` is called when the program closes the server. */
export function attachServer(
  server: net.Server,
  address: net.AddressInfo | string,
  close: () => void,
): void {
  const name =
    typeof address === 'string'
      ? {}
      : { getsockname: (target: object) => void Object.assign(target, address) };
  Object.assign(server, {
    _handle: { close, ref: succeed, unref: succeed, ...name },
    _pipeName: typeof address === 'string' ? address : undefined,
  });
  // An HTTP server starts a real interval, which would keep the whole run in memory.
  for (const listener of server.listeners('listening')) {
    if (listener.name !== 'setupConnectionsTracking') continue;
    server.off('listening', listener as () => void);
    outside(() => {
      listener.call(server);
      for (const key of Object.getOwnPropertySymbols(server))
        if (/CheckingInterval/.test(key.description ?? ''))
          clearInterval(Reflect.get(server, key) as NodeJS.Timeout);
    });
  }
}

/** Replaces the timers that Node.js starts without the public timer functions. */
export function replaceInternalTimers(): void {
  patch(net.Socket.prototype, {
    setTimeout(this: net.Socket, _, ms: number, listener?: () => void) {
      const internals = internalsOf(this);
      if (internals._handle !== null && !simulatedSockets.has(this)) return ORIGINAL;
      if (this.destroyed) return this;
      clearTimeout(idleTimers.get(this));
      idleTimers.delete(this);
      internals.timeout = ms;
      if (ms > 0) idleTimers.set(this, setTimeout(() => this.emit('timeout'), ms).unref());
      if (listener !== undefined) this[ms > 0 ? 'once' : 'off']('timeout', listener);
      return this;
    },
  });
  // The Date header comes from a cache that the real clock fills.
  const { _storeHeader: storeHeader } = http.OutgoingMessage.prototype as unknown as Record<
    string,
    (...args: unknown[]) => void
  >;
  patch(http.OutgoingMessage.prototype, {
    _storeHeader(this: http.OutgoingMessage, _, firstLine: string, headers: object | null) {
      if (!this.sendDate) return ORIGINAL;
      this.sendDate = false;
      const names: unknown[] = Array.isArray(headers) ? headers.flat() : Object.keys(headers ?? {});
      const hasDate = names.some((name) => /^date$/i.test(String(name)));
      return storeHeader?.call(
        this,
        hasDate ? firstLine : `${firstLine}Date: ${new Date().toUTCString()}\r\n`,
        headers,
      );
    },
  });
}

interface ZlibStream extends Transform {
  readonly _handle: { writeSync(...args: unknown[]): void } | null;
  readonly _writeState: readonly [freeOutput: number, unreadInput: number];
  readonly _defaultFlushFlag: number;
  readonly _finishFlushFlag: number;
  bytesWritten: number;
}

const ZLIB_CHUNK_BYTES = 16_384;

/** Makes zlib streams work in a later event of their process, instead of in the thread pool. */
export function replaceCompression(jobMs: number): void {
  patch(Object.getPrototypeOf(Object.getPrototypeOf(zlib.Gzip.prototype)) as object, {
    _transform(this: ZlibStream, process, chunk: Buffer, _: string, done: Done) {
      const flag = Object.getOwnPropertySymbols(chunk).find(
        ({ description }) => description === 'kFlushFlag',
      );
      const isLast = this.writableEnded && this.writableLength === chunk.length;
      const flush: unknown = isLast
        ? this._finishFlushFlag
        : flag === undefined
          ? this._defaultFlushFlag
          : Reflect.get(chunk, flag);
      process.after(jobMs, () => {
        let [free, unread] = [0, chunk.length];
        while (free === 0 && !this.destroyed) {
          const output = Buffer.allocUnsafe(ZLIB_CHUNK_BYTES);
          this._handle?.writeSync(
            flush,
            chunk,
            chunk.length - unread,
            unread,
            output,
            0,
            output.length,
          );
          if (this.destroyed) return;
          [free, unread] = this._writeState;
          if (free < output.length) this.push(output.subarray(0, output.length - free));
        }
        this.bytesWritten += chunk.length - unread;
        // Input that zlib does not read follows the end of the compressed stream.
        if (unread > 0) this.push(null);
        done();
      });
    },
  });
}
