// Runs Node's own HTTP/2, including nghttp2, on simulated sockets. nghttp2 only computes, but Node.js
// defers some of its work to real immediates. Those of its JavaScript become virtual ones. Those of its
// native code cannot be replaced, so the simulation waits for them after each event of the process.

import http2 from 'node:http2';
import type net from 'node:net';
import { TcpHandle } from '../net/tcp-handle.ts';
import type { SimulatedProcess } from '../process.ts';
import { refuse } from '../process.ts';
import { claimResources } from '../runtime/audit.ts';
import { ORIGINAL, forEachName, patch } from '../runtime/patch.ts';
import type { World } from '../world.ts';
import type { Bridge } from './http2-bridge.ts';
import { bridgeTo } from './http2-bridge.ts';
import { replaceIdleTimers } from './http2-timers.ts';

type Acknowledge = (isAcknowledged: boolean, ms: number, ...rest: unknown[]) => void;

/** Node's native `Http2Session`. */
interface SessionHandle {
  consume(stream: object): void;
  ping(payload: Uint8Array | undefined, done: Acknowledge): boolean;
  settings(done: Acknowledge): boolean;
  destroy(code: number, isSocketClosed: boolean): void;
  ondone?: unknown;
}

interface RealImmediate {
  _onImmediate(...args: unknown[]): void;
  readonly _argv?: unknown[];
}

const NATIVE_RESOURCE = /^(?:HTTP2|JSSTREAM$|WRITEWRAP$|SHUTDOWNWRAP$)/;
const PING_BYTES = 8;
const ignore = (): undefined => undefined;

/** The native HTTP/2 objects of one run. */
class NativeWork {
  readonly #sessions: SessionHandle[] = [];
  readonly #streams: { destroy(): void }[] = [];
  readonly #requests: object[] = [];
  readonly #bridges: Bridge[] = [];
  #isOver = false;

  constructor(world: World) {
    world.cleanups.push(() => this.#destroy());
  }

  add(process: SimulatedProcess): void {
    if (process.hasNativeWork) return;
    process.hasNativeWork = true;
    const { realJobs } = process.world;
    // Even an empty job gives the real event loop a turn before the next event.
    process.afterEvent.add(() => realJobs.length > 0 || realJobs.push(() => Promise.resolve()));
    claimResources(process, (type, resource) => this.#claim(process, type, resource));
  }

  #claim(process: SimulatedProcess, type: string, resource: object): boolean {
    if (type === 'Immediate') {
      const { _onImmediate: run, _argv: args = [] } = resource as RealImmediate;
      Object.assign(resource, { _onImmediate: ignore });
      setImmediate(run, ...args);
      return true;
    }
    if (!NATIVE_RESOURCE.test(type)) return false;
    if (type === 'HTTP2SESSION') this.#confine(process, resource as SessionHandle);
    else if (type === 'HTTP2STREAM') this.#streams.push(resource as never);
    else if (type.endsWith('WRAP')) this.#requests.push(resource);
    return true;
  }

  /** Connects a session to its simulated socket, and hides the real clock, which is also the default payload of a ping. */
  #confine(process: SimulatedProcess, session: SessionHandle): void {
    this.#sessions.push(session);
    const native = Object.getPrototypeOf(session) as SessionHandle;
    const timed = (done: Acknowledge, startMs = process.now()): Acknowledge => {
      return (isAcknowledged, _, ...rest) => {
        if (!this.#isOver) done(isAcknowledged, process.now() - startMs, ...rest);
      };
    };
    session.settings = (done) => native.settings.call(session, timed(done));
    session.ping = (payload, done) => {
      const time = Buffer.alloc(PING_BYTES);
      time.writeBigUInt64LE(process.readNanos());
      return native.ping.call(session, payload ?? time, timed(done));
    };
    session.consume = (stream) => {
      const bridge = stream instanceof TcpHandle ? bridgeTo(process, stream, session) : null;
      if (bridge !== null) this.#bridges.push(bridge);
      native.consume.call(session, bridge?.stream ?? stream);
    };
  }

  /** An open stream or a pending write would keep the whole run in memory. None of the program's code may run. */
  #destroy(): void {
    this.#isOver = true;
    for (const request of this.#requests) Object.assign(request, { oncomplete: ignore });
    for (const bridge of this.#bridges) bridge.detach();
    for (const stream of this.#streams) stream.destroy();
    for (const session of this.#sessions) {
      session.ondone = undefined;
      session.destroy(http2.constants.NGHTTP2_NO_ERROR, true);
    }
    for (const bridge of this.#bridges) bridge.finishWrite();
  }
}

const works = new WeakMap<World, NativeWork>();

/** Node.js would hide a socket whose handle is not native behind a wrapper, which has no addresses. */
function createSession<T>(process: SimulatedProcess, create: () => T): T {
  const work = works.get(process.world) ?? new NativeWork(process.world);
  works.set(process.world, work);
  work.add(process);
  Reflect.set(TcpHandle.prototype, 'isStreamBase', true);
  try {
    return create();
  } finally {
    Reflect.deleteProperty(TcpHandle.prototype, 'isStreamBase');
  }
}

let hasReplacedResponses = false;

/** Node.js does not export the class of a server's streams. */
function replaceResponses(stream: http2.ServerHttp2Stream): void {
  if (hasReplacedResponses) return;
  hasReplacedResponses = true;
  const prototype = Object.getPrototypeOf(stream) as http2.ServerHttp2Stream;
  const { respond } = prototype;
  patch(prototype, {
    // They read a real file descriptor.
    ...forEachName('respondWithFD respondWithFile', (name) => () => refuse(`${name} of HTTP/2`)),
    pushStream: () => refuse('pushStream of HTTP/2'),
    // The Date header comes from a cache that the real clock fills.
    respond(this: typeof stream, _, headers: object = {}, options: { sendDate?: boolean } = {}) {
      const names = Array.isArray(headers)
        ? headers.filter((__, at) => at % 2 === 0)
        : Object.keys(Object(headers));
      const hasDate = names.some((name) => /^date$/i.test(String(name)));
      if (hasDate || options.sendDate === false || typeof headers !== 'object') return ORIGINAL;
      const date = new Date().toUTCString();
      const all = Array.isArray(headers) ? [...headers, 'date', date] : { ...headers, date };
      return respond.call(this, all as http2.OutgoingHttpHeaders, options as never);
    },
  });
}

export function replaceHttp2(): void {
  replaceIdleTimers();
  const { connect, createServer } = http2;
  patch(http2, {
    connect: (process, ...args: Parameters<typeof connect>) =>
      createSession(process, () => connect(...args)),
    createServer(process, ...args: Parameters<typeof createServer>) {
      const server = createServer(...args);
      const [accept] = server.listeners('connection') as ((socket: net.Socket) => void)[];
      server.removeAllListeners('connection');
      server.on('connection', (socket: net.Socket) =>
        createSession(process, () => accept?.call(server, socket)),
      );
      return server.on('session', (session) => session.prependListener('stream', replaceResponses));
    },
  });
}
