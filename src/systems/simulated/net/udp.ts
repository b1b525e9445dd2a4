// Simulates `node:dgram` by replacing the native handle of its sockets. Datagrams are lost in a
// partition, and may overtake each other.

import { AsyncResource } from 'node:async_hooks';
import dgram from 'node:dgram';
import type { AddressInfo } from 'node:net';
import { isIP } from 'node:net';
import type { NativeRequest } from '../runtime/bindings.ts';
import { refuseMissingMethods, symbolOf } from '../runtime/bindings.ts';
import { describeMessage } from './describe-message.ts';
import { withInstantLookups } from './dns.ts';
import { errnoOf } from '../runtime/errors.ts';
import { bytesOf } from '../fs/contents.ts';
import { networkOf, toAddressInfo, traceCall } from './network.ts';
import { patch } from '../runtime/patch.ts';
import type { SimulatedProcess } from '../process.ts';
import { CLIENT_MACHINE, refuse } from '../process.ts';
import type { Event } from '../world.ts';
import { outside } from '../world.ts';

const DATAGRAM_BYTES_MAX = { udp4: 65_507, udp6: 65_527 } as const;
const BUFFER_BYTES = 212_992;
const CONNECTING = 1;

type Receive = (bytes: Buffer, address: string, port: number) => void;
type Lookup = (host: string | undefined, done: (error: null, address: string) => void) => void;

interface Route {
  readonly host: string;
  readonly port: number;
  /** The ID of the receiving machine. */
  readonly target: number;
}

interface SocketState {
  handle: { lookup: Lookup; close(): void };
  readonly connectState: number;
  readonly reuseAddr?: boolean;
  readonly reusePort?: boolean;
  readonly ipv6Only?: boolean;
}

class UdpHandle {
  readonly fd = -1;
  /** Set by Node.js. A negative size is an error. */
  onmessage: (size: number, handle: this, bytes?: Buffer, sender?: object) => void = () =>
    undefined;
  readonly #process: SimulatedProcess;
  readonly #context = new AsyncResource('SimulatedSocket');
  readonly #state: SocketState;
  readonly #lookup: Lookup;
  readonly #isIpv6: boolean;
  readonly #hasOwnLookup: boolean;
  readonly #bufferSizes = [BUFFER_BYTES, BUFFER_BYTES];
  #local: AddressInfo | null = null;
  #remote: AddressInfo | null = null;
  #stopListening: (() => void) | null = null;
  #isReceiving = false;
  #hasRef = true;
  /** Whether the current `send` is one tick ahead of the real one. */
  #isEarly = false;

  constructor(
    process: SimulatedProcess,
    state: SocketState,
    { type, lookup }: dgram.SocketOptions,
  ) {
    this.#process = process;
    this.#state = state;
    this.#lookup = state.handle.lookup;
    this.#isIpv6 = type === 'udp6';
    this.#hasOwnLookup = lookup !== undefined;
  }

  /** A send takes place at once, so that its crash point has the program's stack. */
  lookup(...[host, done]: Parameters<Lookup>): void {
    if (
      this.#local === null ||
      this.#state.connectState === CONNECTING ||
      this.#hasOwnLookup ||
      this.#isIpv6
    )
      return withInstantLookups(() => this.#lookup(host, done));
    const address =
      isIP(host ?? '') === 0 ? networkOf(this.#process).resolveHost(host ?? '') : host;
    this.#isEarly = true;
    done(null, address ?? '');
    this.#isEarly = false;
  }

  bind(address: string, wanted: unknown): number {
    const process = this.#process;
    const network = networkOf(this.#process);
    traceCall(process);
    if (this.#state.ipv6Only === true) refuse('a UDP socket with `ipv6Only`');
    if (!network.isLocal(process.machine.id, address)) return errnoOf('EADDRNOTAVAIL');
    const port = Number(wanted) & 0xffff || network.ephemeralPort();
    const receive: Receive = (bytes, from, fromPort) => {
      const remote = this.#remote;
      if (
        remote === null ||
        (remote.port === fromPort && network.destinationOf(remote.address) === from)
      )
        this.#deliver(bytes.length, bytes, toAddressInfo(from, fromPort, this.#isIpv6));
    };
    this.#stopListening = network.listen(process, { protocol: 'udp', port }, receive, {
      host: address,
      hasRef: this.hasRef,
    });
    if (this.#stopListening !== null) this.#local = toAddressInfo(address, port, this.#isIpv6);
    else if (this.#state.reuseAddr || this.#state.reusePort)
      refuse('`reuseAddr` or `reusePort` to share a UDP port');
    return this.#local === null ? errnoOf('EADDRINUSE') : 0;
  }

  #deliver(size: number, bytes?: Buffer, sender?: object): void {
    if (this.#isReceiving)
      this.#context.runInAsyncScope(() => this.onmessage(size, this, bytes, sender));
  }

  connect(address: string, port: number): number {
    traceCall(this.#process);
    this.#remote = toAddressInfo(address, port, this.#isIpv6);
    return 0;
  }

  disconnect(): number {
    this.#remote = null;
    return 0;
  }

  send(
    request: Partial<NativeRequest>,
    parts: readonly ArrayBufferView[],
    _: number,
    ...target: unknown[]
  ): number {
    const { port, address } =
      target.length === 1 && this.#remote !== null
        ? this.#remote
        : { port: Number(target[0]), address: String(target[1]) };
    const bytes = Buffer.from(new Uint8Array(Buffer.concat(parts.map(bytesOf))).buffer);
    if (address.includes(':') !== this.#isIpv6) return errnoOf('EINVAL');
    if (bytes.length > DATAGRAM_BYTES_MAX[this.#isIpv6 ? 'udp6' : 'udp4'])
      return errnoOf('EMSGSIZE');
    if (this.#process.isDead) return 0;
    const arrival = this.#transmit(bytes, address, port);
    this.#process.afterCall('send');
    const completion =
      request.oncomplete && this.#process.after(0, () => request.oncomplete?.(0, bytes.length));
    // Node.js discards a datagram whose socket is closed before the address is known.
    if (this.#isEarly && !this.#process.isDead)
      process.nextTick(() => {
        if (this.#local === null)
          for (const event of [arrival, completion]) if (event) event.run = null;
      });
    return 0;
  }

  /** Clearing `run` in the result discards the datagram. */
  #transmit(bytes: Buffer, host: string, port: number): Pick<Event, 'run'> | null {
    const local = this.#local;
    const target = networkOf(this.#process).route(this.#process, host, { protocol: 'udp', port });
    const depart = (): Event | null => this.#depart(bytes, local, { host, port, target });
    if (!this.#process.isAhead) return depart();
    const held: Pick<Event, 'run'> = { run: depart };
    this.#process.perform(() => held.run?.());
    return held;
  }

  #depart(bytes: Buffer, local: AddressInfo | null, { host, port, target }: Route): Event | null {
    const network = networkOf(this.#process);
    const { world, machine } = this.#process;
    const address = { protocol: 'udp', port } as const;
    const ownPort = local?.port ?? 0;
    const destination = network.destinationOf(host);
    const source = network.sourceOf(machine.id, destination, local?.address);
    world.traceBytes(this, [bytes]);
    network.carriesUdp ||=
      target !== machine.id && machine.id !== CLIENT_MACHINE && target !== CLIENT_MACHINE;
    const onArrival = network.record(
      this.#process,
      target,
      (decoder) => describeMessage([bytes], 'UDP', decoder),
      {
        link: this,
      },
    );
    const { ms, isDropped } = network.travel(machine.id, target);
    if (isDropped || network.losesData(machine.id, target)) return null;
    return world.schedule(world.nowMs + ms, null, () => {
      const listener = network.listenerFor<Receive>(target, address, destination);
      if (network.cutOf(machine.id, target) !== null) return onArrival?.('partition');
      onArrival?.(listener === undefined ? 'crash' : undefined);
      if (listener !== undefined)
        world.schedule(world.nowMs, listener.process, () =>
          listener.handler(bytes, source, ownPort),
        );
      // Only a connected socket learns that the port is closed.
      else if (this.#remote !== null)
        world.schedule(world.nowMs + ms, this.#process, () =>
          this.#deliver(errnoOf('ECONNREFUSED')),
        );
    });
  }

  close(): void {
    this.#local = null;
    this.#stopListening?.();
    traceCall(this.#process);
  }

  /** A size of 0 reads the setting. Linux doubles a new one. */
  bufferSize(size: number, isForReceiving: boolean, error: object): number | undefined {
    if (this.#local === null || size >= 2 ** 31) {
      const [code, message] =
        this.#local === null
          ? (['EBADF', 'bad file descriptor'] as const)
          : (['EINVAL', 'invalid argument'] as const);
      const syscall = `uv_${isForReceiving ? 'recv' : 'send'}_buffer_size`;
      return void Object.assign(error, { errno: errnoOf(code), code, message, syscall });
    }
    if (size > 0) this.#bufferSizes[Number(isForReceiving)] = 2 * Math.min(size, BUFFER_BYTES);
    return this.#bufferSizes[Number(isForReceiving)];
  }

  #statusIfBound = (): number => (this.#local === null ? errnoOf('EBADF') : 0);
  getsockname = (target: object): number => {
    Object.assign(target, this.#local);
    return this.#statusIfBound();
  };
  getpeername = (target: object): void => void Object.assign(target, this.#remote);
  recvStart = (): void => void (this.#isReceiving = true);
  recvStop = (): void => void (this.#isReceiving = false);
  /** A broadcast is refused when it is sent, because its address is outside the cluster. */
  setBroadcast = this.#statusIfBound;
  setTTL = (hops: number): number =>
    hops >= 1 && hops <= 255 ? this.#statusIfBound() : errnoOf('EINVAL');
  getSendQueueSize = (): number => 0;
  getSendQueueCount = (): number => 0;
  getAsyncId = (): number => this.#context.asyncId();
  hasRef = (): boolean => this.#hasRef;
  ref = (): void => void (this.#hasRef = true);
  unref = (): void => void (this.#hasRef = false);
}

export function replaceUdp(): void {
  const { Socket } = dgram;
  function construct(
    this: dgram.Socket,
    process: SimulatedProcess,
    ...args: unknown[]
  ): dgram.Socket {
    // The constructor creates a native handle, which has no socket until it is used.
    outside(() => Reflect.apply(Socket, this, args));
    const state = Reflect.get(this, symbolOf(this, 'state symbol')) as SocketState;
    const native = state.handle;
    if (native === null) return this;
    const options = typeof args[0] === 'string' ? { type: args[0] } : args[0];
    state.handle = new UdpHandle(process, state, options as dgram.SocketOptions);
    refuseMissingMethods(state.handle, Object.getPrototypeOf(native) as object, 'the UDP call');
    Reflect.set(state.handle, symbolOf(native, 'owner_symbol'), this);
    native.close();
    return this;
  }
  patch(dgram, {
    Socket: construct,
    createSocket: (process, ...args: unknown[]) =>
      construct.call(Object.create(Socket.prototype), process, ...args),
  });
}
