// Replaces the native addon of the `zeromq` package, version 6. The package's own JavaScript runs on
// top of it, and supplies the socket classes and the names of the options.

import type { Accept } from './connection.ts';
import { Connection } from './connection.ts';
import type { Address } from './network.ts';
import { networkOf } from './network.ts';
import type { SimulatedProcess } from './process.ts';
import { refuse } from './process.ts';
import { OPTION, Options, Waiter, zeromqError, keepAliveMsOf } from './zeromq-parts.ts';

/** The socket types in the order of their numbers in libzmq. */
const TYPES = ['pair', 'pub', 'sub', 'req', 'rep', 'dealer', 'router', 'pull', 'push'] as const;

type Frames = readonly Buffer[];

/** The link to one peer. A link that this socket connected outlives its connections. */
interface Pipe {
  /** The endpoint that this socket connected to, or null for an accepted connection. */
  readonly endpoint: string | null;
  connection: Connection | null;
  /** Whether the peer's greeting has arrived on the current connection. */
  isReady: boolean;
  routingId: Buffer | null;
  /** The messages that wait for a connection. */
  readonly queue: Frames[];
}

const EMPTY = Buffer.alloc(0);

function parseEndpoint(endpoint: string): { readonly host: string; readonly address: Address } {
  const [, host, port] = /^tcp:\/\/(?:.*;)?(.*):(\d+|\*)$/.exec(endpoint) ?? [];
  if (host !== undefined) return { host, address: { protocol: 'tcp', port: Number(port) || 0 } };
  if (!/^(?:ipc|inproc):\/\//.test(endpoint)) throw zeromqError('EINVAL', 'Invalid argument');
  return { host: '', address: { protocol: 'tcp', port: endpoint } };
}

const toFrame = (part: unknown): Buffer =>
  ArrayBuffer.isView(part)
    ? Buffer.from(new Uint8Array(part.buffer, part.byteOffset, part.byteLength))
    : part instanceof ArrayBuffer
      ? Buffer.from(part.slice(0))
      : Buffer.from(String(part ?? ''));

/** The events of a socket, which the package exposes as `socket.events`. */
class Observer {
  closed = false;
  readonly #events: object[] = [];
  readonly #waiter = new Waiter<object>();

  report(event: object): void {
    if (!this.#waiter.resolve(() => event)) this.#events.push(event);
  }

  receive(): Promise<object> {
    const event = this.#events.shift();
    return event === undefined ? this.#waiter.wait(-1) : Promise.resolve(event);
  }

  close(): void {
    this.closed = true;
    this.report({ type: 'end' });
  }
}

class Socket extends Options {
  closed = false;
  context: unknown;
  readonly #process: SimulatedProcess;
  readonly #type: (typeof TYPES)[number];
  readonly #createObserver: () => Observer;
  #observer: Observer | null = null;
  #pipes: Pipe[] = [];
  readonly #bindings = new Map<string, () => void>();
  readonly #inbox: { readonly frames: Frames; readonly pipe: Pipe }[] = [];
  readonly #reader = new Waiter<Frames>();
  readonly #writer = new Waiter<void>();
  #blocked: Frames | null = null;
  #turn = 0;
  /** For REQ and REP, the pipe and envelope of the request that awaits its response. */
  #exchange: { readonly pipe: Pipe; readonly envelope: Frames } | null = null;

  constructor(process: SimulatedProcess, type: number, createObserver: () => Observer) {
    super();
    this.#process = process;
    this.#type = TYPES[type] ?? refuse(`a ZeroMQ socket of type ${String(type)}`);
    this.#createObserver = createObserver;
    this.values.set(OPTION.type, type);
  }

  get events(): Observer {
    return (this.#observer ??= this.#createObserver());
  }

  get readable(): boolean {
    return this.#inbox.length > 0;
  }

  get writable(): boolean {
    return this.#type === 'pub' || this.#type === 'router' || this.#openPipes().length > 0;
  }

  #requireOpen(): void {
    if (this.closed) throw zeromqError('EBADF', 'Socket is closed');
  }

  bindSync(endpoint: string): void {
    this.#requireOpen();
    const network = networkOf(this.#process);
    const { address } = parseEndpoint(endpoint);
    const port = address.port || network.ephemeralPort();
    const bound = endpoint
      .replace(/^tcp:\/\/\*/, 'tcp://0.0.0.0')
      .replace(/:[*0]$/, `:${String(port)}`);
    const accept: Accept = (connection) => {
      if (this.closed) return connection.close();
      const pipe: Pipe = { endpoint: null, connection, isReady: false, routingId: null, queue: [] };
      this.#pipes.push(pipe);
      this.#observer?.report({ type: 'accept', address: bound });
      this.#open(pipe, connection, bound);
    };
    const close = network.listen(this.#process, { ...address, port }, accept);
    if (close === null)
      throw Object.assign(zeromqError('EADDRINUSE', 'Address already in use'), {
        address: endpoint,
      });
    this.#bindings.set(endpoint, close).set(bound, close);
    this.values.set(OPTION.lastEndpoint, bound);
    this.#observer?.report({ type: 'bind', address: bound });
  }

  unbindSync(endpoint: string): void {
    this.#bindings.get(endpoint)?.();
  }

  async bind(endpoint: string): Promise<void> {
    this.bindSync(endpoint);
    await new Promise<void>((done) => this.#process.after(0, done));
  }

  async unbind(endpoint: string): Promise<void> {
    this.unbindSync(endpoint);
    await new Promise<void>((done) => this.#process.after(0, done));
  }

  connect(endpoint: string): void {
    this.#requireOpen();
    const routingId = this.values.get(OPTION.connectRoutingId);
    this.values.delete(OPTION.connectRoutingId);
    const pipe: Pipe = {
      endpoint,
      connection: null,
      isReady: false,
      routingId: routingId === undefined ? null : toFrame(routingId),
      queue: [],
    };
    this.#dial(pipe, endpoint);
    this.#pipes.push(pipe);
    this.#retryBlocked();
  }

  #dial(pipe: Pipe, endpoint: string): void {
    const { host, address } = parseEndpoint(endpoint);
    const connection = Connection.dial(this.#process, host, address, (isAccepted) => {
      if (!isAccepted) return this.#redial(pipe, endpoint);
      this.#observer?.report({ type: 'connect', address: endpoint });
      this.#open(pipe, connection, endpoint);
    });
    pipe.connection = connection;
  }

  #redial(pipe: Pipe, endpoint: string): void {
    const interval = this.numberOf(OPTION.reconnectInterval);
    if (interval < 0) return;
    this.#observer?.report({ type: 'connect:retry', address: endpoint, interval });
    this.#process.after(Math.max(1, interval) * (1 + this.#process.jitter()), () => {
      if (this.#pipes.includes(pipe)) this.#dial(pipe, endpoint);
    });
  }

  /** Exchanges greetings, which hold the routing IDs, and then passes on the peer's messages. */
  #open(pipe: Pipe, connection: Connection, address: string): void {
    connection.send([toFrame(this.values.get(OPTION.routingId))]);
    connection.keepAliveMs = () => keepAliveMsOf(this.values);
    connection.onSegment = (segment) => {
      if (typeof segment === 'string' || Buffer.isBuffer(segment)) {
        connection.close();
        pipe.isReady = false;
        this.#observer?.report({ type: 'disconnect', address });
        if (pipe.endpoint === null) this.#pipes = this.#pipes.filter((other) => other !== pipe);
        else this.#redial(pipe, pipe.endpoint);
      } else if (pipe.isReady) this.#onMessage(pipe, segment);
      else {
        const [name = EMPTY] = segment;
        pipe.routingId ??=
          name.length > 0 ? name : Buffer.from([0, ...toFrame(connection.remotePort).subarray(-4)]);
        pipe.isReady = true;
        this.#observer?.report({ type: 'handshake', address });
        for (const frames of pipe.queue.splice(0)) connection.send(frames);
        this.#retryBlocked();
      }
    };
  }

  disconnect(endpoint: string): void {
    this.#requireOpen();
    const removed = this.#pipes.filter((pipe) => pipe.endpoint === endpoint);
    if (removed.length === 0) throw zeromqError('ENOENT', 'No such endpoint');
    this.#pipes = this.#pipes.filter((pipe) => !removed.includes(pipe));
    for (const { connection } of removed) connection?.close();
  }

  #onMessage(pipe: Pipe, frames: Frames): void {
    const [first = EMPTY] = frames;
    if (
      this.#type === 'sub' &&
      !this.topics.some((topic) => topic.equals(first.subarray(0, topic.length)))
    )
      return;
    if (this.#type === 'req' && (this.#exchange?.pipe !== pipe || this.readable)) return;
    this.#inbox.push({ frames, pipe });
    this.#reader.resolve(() => this.#take());
  }

  #take(): Frames {
    const { frames, pipe } = this.#inbox.shift() as { frames: Frames; pipe: Pipe };
    if (this.#type === 'router') return [pipe.routingId ?? EMPTY, ...frames];
    if (this.#type !== 'req' && this.#type !== 'rep') return [...frames];
    const bodyAt = frames.findIndex(({ length }) => length === 0) + 1;
    this.#exchange = this.#type === 'rep' ? { pipe, envelope: frames.slice(0, bodyAt) } : null;
    return frames.slice(bodyAt);
  }

  receive(): Promise<Frames> {
    this.#requireOpen();
    if (this.#reader.isWaiting) throw zeromqError('EBUSY', 'Socket is busy reading');
    if (this.#type === (this.#exchange === null ? 'req' : 'rep'))
      return this.#outOfTurn(this.#reader, OPTION.receiveTimeout);
    return this.readable
      ? Promise.resolve(this.#take())
      : this.#reader.wait(this.numberOf(OPTION.receiveTimeout));
  }

  send(message: unknown): Promise<void> {
    this.#requireOpen();
    if (this.#writer.isWaiting) throw zeromqError('EBUSY', 'Socket is busy writing');
    const frames = (Array.isArray(message) ? message : [message]).map(toFrame);
    const isStrict = this.#type === 'req' && this.values.get(OPTION.relaxed) !== true;
    this.#blocked = null;
    if (this.#exchange === null ? this.#type === 'rep' : isStrict)
      return this.#outOfTurn(this.#writer, OPTION.sendTimeout);
    const isMandatory = this.#type === 'router' && this.values.get(OPTION.mandatory) === true;
    if (isMandatory && this.#pipeNamed(frames[0]) === undefined)
      return Promise.reject(zeromqError('EHOSTUNREACH', 'Host unreachable'));
    if (this.#offer(frames)) return Promise.resolve();
    this.#blocked = frames;
    return this.#writer.wait(this.numberOf(OPTION.sendTimeout));
  }

  /** A REQ or REP socket that is used out of turn blocks until its timeout. */
  #outOfTurn<T>(waiter: Waiter<T>, timeout: number): Promise<T> {
    return waiter.wait(this.numberOf(timeout)).catch(() => Promise.reject(zeromqError('EFSM')));
  }

  #pipeNamed(name: Buffer = EMPTY): Pipe | undefined {
    return this.#pipes.findLast(({ routingId }) => routingId?.equals(name) === true);
  }

  /** Returns the pipes that have a connection, or room in their queue. */
  #openPipes(): Pipe[] {
    const limit =
      this.values.get(OPTION.immediate) === true
        ? 0
        : this.numberOf(OPTION.sendHighWaterMark) || Infinity;
    return this.#pipes.filter(
      ({ isReady, endpoint, queue }) => isReady || (endpoint !== null && queue.length < limit),
    );
  }

  /** Sends or queues a message. Returns false if the socket must wait for a peer. */
  #offer(frames: Frames): boolean {
    const put = (pipe: Pipe | undefined, parts: Frames): void => {
      if (pipe?.isReady === true) pipe.connection?.send(parts);
      else if (pipe !== undefined && this.#openPipes().includes(pipe)) pipe.queue.push(parts);
    };
    if (this.#type === 'router') put(this.#pipeNamed(frames[0]), frames.slice(1));
    else if (this.#type === 'pub')
      for (const pipe of this.#pipes.filter(({ isReady }) => isReady))
        put(pipe, frames.map(toFrame));
    else if (this.#type === 'rep') {
      put(this.#exchange?.pipe, [...(this.#exchange?.envelope ?? []), ...frames]);
      this.#exchange = null;
    } else {
      const pipes = this.#openPipes();
      const pipe = pipes[this.#turn++ % pipes.length];
      if (pipe === undefined) return false;
      if (this.#type === 'req') this.#exchange = { pipe, envelope: [] };
      put(pipe, this.#type === 'req' ? [EMPTY, ...frames] : frames);
    }
    return true;
  }

  #retryBlocked(): void {
    if (this.#writer.isWaiting && this.#blocked !== null && this.#offer(this.#blocked))
      this.#writer.resolve(() => undefined);
  }

  close(): void {
    if (this.closed) return;
    this.closed = true;
    for (const close of this.#bindings.values()) close();
    for (const { connection } of this.#pipes.splice(0)) connection?.close();
    this.#reader.abort();
    this.#writer.abort();
    this.#observer?.close();
  }
}

/** Creates the addon's exports. Each process needs its own classes, because the package modifies them. */
export function createZeromqAddon(process: SimulatedProcess): object {
  class OwnObserver extends Observer {}
  class Context extends Options {}
  const context = new Context();
  class OwnSocket extends Socket {
    constructor(type: number, options: object = {}) {
      super(process, type, () => new OwnObserver());
      Object.assign(this, { context }, options);
    }
  }
  // The package copies these two methods to the classes that support them.
  const { send, receive } = Socket.prototype;
  const method = { writable: true, configurable: true };
  Object.defineProperties(OwnSocket.prototype, {
    send: { value: send, ...method },
    receive: { value: receive, ...method },
  });
  return {
    version: '4.3.5',
    capability: { ipc: true, curve: false, draft: false },
    context,
    Context,
    Socket: OwnSocket,
    Observer: OwnObserver,
    curveKeyPair: () => refuse('ZeroMQ encryption'),
    Proxy: function Proxy(): never {
      return refuse('a ZeroMQ proxy');
    },
  };
}
