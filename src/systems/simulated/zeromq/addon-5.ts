// Replaces the native addon of the `zeromq` package, version 5. Its sockets never wait: the package's
// JavaScript queues the messages, and the addon tells it when to read or write.

import type { SimulatedProcess } from '../process.ts';
import { refuse } from '../process.ts';
import type { Event } from '../world.ts';
import { BaseContext, CONTEXT_OPTION, LIBZMQ_VERSION, SocketState } from './addon.ts';
import { readOption, zeromqError } from './options.ts';
import { PEER_TYPES } from './pipe.ts';

const POLL = { in: 1, out: 2 } as const;
const CONSTANTS = {
  ZMQ_XREQ: 5,
  ZMQ_XREP: 6,
  ZMQ_STREAM: 11,
  ZMQ_POLLIN: POLL.in,
  ZMQ_POLLOUT: POLL.out,
  ZMQ_POLLERR: 4,
  ZMQ_SNDMORE: 2,
  STATE_READY: 0,
  STATE_BUSY: 1,
  STATE_CLOSED: 2,
};
const PHASES: readonly SocketState['phase'][] = ['open', 'blocked', 'closed'];

/** The options that version 6 does not have. libzmq has dropped the `obsolete` ones. */
const OPTION = { receiveMore: 13, events: 15, ipv4Only: 31, obsolete: [1, 3, 10, 20] };

/** The monitor's events, in the order of their bits. */
const EVENTS =
  'connect connect:delay connect:retry bind bind:error accept - close - disconnect'.split(' ');
/** Most events carry a file descriptor. */
const DESCRIPTOR = 20;

/** This addon uses the C library's messages, and sets no `code`. */
const MESSAGES: Readonly<Record<string, string>> = {
  EAGAIN: 'Resource temporarily unavailable',
  ENOENT: 'No such file or directory',
};

type Accessors = Record<`${'get' | 'set'}Int32Option`, (id: number, value?: number) => unknown>;

function native<T>(action: () => T): T {
  try {
    return action();
  } catch (error) {
    const { code = '', errno, message } = error as NodeJS.ErrnoException;
    throw errno === undefined ? error : new Error(MESSAGES[code] ?? message);
  }
}

class BaseBinding {
  /** Whether the program wants `onSendReady`. */
  pending = false;
  onReadReady = (): void => undefined;
  onSendReady = (): void => undefined;
  onMonitorEvent?: (id: number, value: number, address: string, error: Error | undefined) => void;
  readonly #socket: SocketState;
  /** The frames of a message that `recv` has begun to read. */
  #rest: Buffer[] = [];
  #endpoints = 0;
  #isPollDue = false;
  #monitor: Event | null = null;

  constructor(socket: SocketState) {
    this.#socket = socket;
    socket.routing.isObserved = true;
    socket.routing.onChange = () => {
      if (!this.#isPollDue) socket.routing.process.after(0, () => this.#poll());
      this.#isPollDue = true;
    };
  }

  #poll(): void {
    this.#isPollDue = false;
    const isWritable = this.pending && this.#socket.can('send');
    if (this.#socket.can('receive')) this.onReadReady();
    if (isWritable) this.onSendReady();
  }

  get state(): number {
    return PHASES.indexOf(this.#socket.phase);
  }

  #use<T>(action: (socket: SocketState) => T): T {
    const { phase } = this.#socket;
    if (phase !== 'open') throw new TypeError(`Socket is ${phase === 'closed' ? phase : 'busy'}`);
    return native(() => action(this.#socket));
  }

  /** A socket keeps its process running until its last endpoint is removed. */
  #count(change: 1 | -1): void {
    this.#endpoints += change;
    if (this.#endpoints === Math.max(0, change)) this.#socket.routing.isObserved = change > 0;
  }

  #change(method: 'bind' | 'connect' | 'remove', address: unknown): void {
    if (typeof address !== 'string') throw new TypeError('Address must be a string!');
    native(() => this.#socket.endpoints[method](address));
    this.#count(method === 'remove' ? -1 : 1);
  }

  #changeLater(method: 'bind' | 'remove', address: unknown, done: (error?: unknown) => void): void {
    // An error in the callback must be an uncaught exception, and not a rejection.
    const result = this.#use((socket) => socket.block(() => this.#change(method, address)));
    result.then(
      () => process.nextTick(done),
      (error: unknown) => process.nextTick(done, error),
    );
  }

  bind(address: unknown, done: () => void): void {
    this.#changeLater('bind', address, done);
  }

  unbind(address: unknown, done: () => void): void {
    this.#changeLater('remove', address, done);
  }

  bindSync(address: unknown): void {
    this.#use(() => this.#change('bind', address));
  }

  unbindSync(address: unknown): void {
    this.disconnect(address);
  }

  connect(address: unknown): void {
    this.#use(() => this.#change('connect', address));
  }

  disconnect(address: unknown): void {
    this.#use(() => this.#change('remove', address));
  }

  ref(): void {
    this.#use(({ routing }) => (routing.isObserved = true));
  }

  unref(): void {
    this.#use(({ routing }) => (routing.isObserved = false));
  }

  getsockopt(id: number): number | string {
    return this.#use((socket) => {
      if (OPTION.obsolete.includes(id)) throw zeromqError('EINVAL');
      if (id === OPTION.receiveMore) return Number(this.#rest.length > 0);
      if (id === OPTION.ipv4Only) return Number(!socket.routing.settings.ipv6);
      if (id === OPTION.events)
        return (socket.can('receive') ? POLL.in : 0) | (socket.can('send') ? POLL.out : 0);
      const value = readOption(socket.routing.settings, id);
      return typeof value === 'number' ? value : String(value);
    });
  }

  setsockopt(id: number, value: unknown): void {
    if (typeof id !== 'number') throw new TypeError('Option must be an integer');
    this.#use((socket) => {
      if (OPTION.obsolete.includes(id)) throw zeromqError('EINVAL');
      if (typeof value !== 'number' && !Buffer.isBuffer(value))
        throw new TypeError('Value must be an integer or a buffer');
      if (id === OPTION.ipv4Only) socket.routing.settings.ipv6 = Number(!value);
      else socket.setOption(id, typeof value === 'number' ? value : Buffer.from(value));
    });
  }

  readv(): Buffer[] | undefined {
    if (this.#socket.phase !== 'open' || !this.#socket.can('receive')) return undefined;
    const frames = this.#use(({ routing }) => [...routing.receive()]);
    // A REP socket can send once it has received.
    if (this.pending) this.#socket.routing.onChange();
    return frames;
  }

  recv(): Buffer | undefined {
    if (this.#rest.length === 0) this.#rest = this.#use(({ routing }) => [...routing.receive()]);
    return this.#rest.shift();
  }

  /** `batch` alternates between the frames of one message and their flags. */
  sendv(batch: readonly (Buffer | number)[]): boolean {
    if (this.#socket.phase !== 'open') return false;
    const isWritable = this.#socket.can('send');
    const frames = batch.filter((part) => typeof part !== 'number');
    if (isWritable) this.#use(({ routing }) => routing.send(frames));
    if (this.#socket.can('receive')) this.onReadReady();
    return isWritable;
  }

  monitor(intervalMs = 10, eventsMax = 1): void {
    const routing = this.#use((socket) => socket.routing);
    const events: Parameters<NonNullable<BaseBinding['onMonitorEvent']>>[] = [];
    routing.report = (type, address, details = {}) => {
      const { interval, error } = details as { interval?: number; error?: NodeJS.ErrnoException };
      const value = interval ?? error?.errno ?? DESCRIPTOR;
      if (EVENTS.includes(type)) events.push([1 << EVENTS.indexOf(type), value, address, error]);
    };
    const emit = (): void => {
      if (this.#socket.phase === 'closed') return;
      this.#monitor = routing.process.after(intervalMs, emit);
      for (const event of events.splice(0, eventsMax || Infinity)) this.onMonitorEvent?.(...event);
    };
    this.#monitor = routing.process.after(intervalMs, emit);
  }

  unmonitor(): void {
    if (this.#monitor !== null) this.#monitor.run = null;
    this.#socket.routing.report = () => undefined;
  }

  close(): void {
    this.#use((socket) => socket.close());
  }
}

/** Creates the addon's exports. Each process needs its own classes, because the package modifies them. */
export function createZeromq5Addon(owner: SimulatedProcess): object {
  const types = Object.keys(PEER_TYPES).map((name, id) => [`ZMQ_${name.toUpperCase()}`, id]);
  const abilities = ['DISCONNECT', 'UNBIND', 'MONITOR', 'SET_CTX'];
  class Context extends BaseContext {
    constructor(threads = 1) {
      super();
      this.setOpt(CONTEXT_OPTION.ioThreads, threads);
    }

    getOpt(id: number): unknown {
      return native(() => (this as unknown as Accessors).getInt32Option(id));
    }

    setOpt(id: number, value: number): void {
      native(() => (this as unknown as Accessors).setInt32Option(id, value));
    }
  }
  return {
    ...Object.fromEntries([...types, ...abilities.map((name) => [`ZMQ_CAN_${name}`, 1])]),
    ...CONSTANTS,
    zmqVersion: () => LIBZMQ_VERSION,
    zmqCurveKeypair: () => refuse('ZeroMQ encryption (curveKeypair)'),
    Context,
    SocketBinding: class extends BaseBinding {
      constructor(context: Context, type: unknown) {
        if (typeof type !== 'number') throw new TypeError('Type must be an integer');
        super(native(() => new SocketState(owner, type, context)));
      }
    },
  };
}
