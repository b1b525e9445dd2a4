// Simulates the sockets of `node:dgram`. Datagrams are lost in a partition, and may overtake each other.

import { AsyncResource } from 'node:async_hooks';
import type { BindOptions, RemoteInfo } from 'node:dgram';
import { EventEmitter } from 'node:events';
import type { AddressInfo } from 'node:net';
import { describeMessage } from './describe-message.ts';
import { socketError, toPort } from './errors.ts';
import { LOOPBACK, addressOf, networkOf } from './network.ts';
import type { SimulatedProcess } from './process.ts';
import { CLIENT_MACHINE, refuse } from './process.ts';

const DATAGRAM_BYTES_MAX = 65_507;

type Receive = (bytes: Buffer, sender: RemoteInfo) => void;
type Callback = (error: Error | null, bytes?: number) => void;
type Payload = string | Uint8Array;

const codedError = (code: string, message: string): Error =>
  Object.assign(new Error(message), { code });

function takeCallback(args: unknown[]): Callback | undefined {
  return typeof args.at(-1) === 'function' ? (args.pop() as Callback) : undefined;
}

export class UdpSocket extends EventEmitter {
  readonly #process: SimulatedProcess;
  #local: AddressInfo | null = null;
  #remote: AddressInfo | null = null;
  #stopListening: (() => void) | null = null;
  #isClosed = false;

  constructor(process: SimulatedProcess, onMessage?: Receive) {
    super();
    this.#process = process;
    if (onMessage !== undefined) this.on('message', onMessage);
  }

  #requireOpen(): void {
    if (this.#isClosed) throw codedError('ERR_SOCKET_DGRAM_NOT_RUNNING', 'Not running');
  }

  bind(...args: unknown[]): this {
    this.#requireOpen();
    if (this.#local !== null)
      throw codedError('ERR_SOCKET_ALREADY_BOUND', 'Socket is already bound');
    const [process, onListening] = [this.#process, takeCallback(args)];
    const { port: wanted, address = '0.0.0.0' } = (
      typeof args[0] === 'object' && args[0] !== null
        ? args[0]
        : { port: args[0], address: args[1] }
    ) as BindOptions;
    const port = Number(wanted ?? 0) || networkOf(process).ephemeralPort();
    const receive: Receive = AsyncResource.bind((bytes: Buffer, sender: RemoteInfo) => {
      if (!this.#isClosed) this.emit('message', bytes, sender);
    });
    if (onListening !== undefined) this.once('listening', onListening);
    this.#stopListening = networkOf(process).listen(process, { protocol: 'udp', port }, receive);
    if (this.#stopListening !== null) this.#local = { address, family: 'IPv4', port };
    const error = this.#local === null ? socketError('EADDRINUSE', 'bind', address, port) : null;
    process.after(0, () => (error === null ? this.emit('listening') : this.emit('error', error)));
    return this;
  }

  connect(port: number, ...args: unknown[]): void {
    const onConnect = takeCallback(args);
    if (this.#local === null) this.bind();
    this.#remote = {
      address: networkOf(this.#process).resolveHost(String(args[0] ?? '')),
      family: 'IPv4',
      port,
    };
    if (onConnect !== undefined) this.once('connect', onConnect);
    this.#process.after(0, () => this.emit('connect'));
  }

  disconnect(): void {
    this.#remote = null;
  }

  send(message: Payload | readonly Payload[], ...args: unknown[]): void {
    this.#requireOpen();
    const [process, done] = [this.#process, takeCallback(args)];
    const whole = Buffer.concat([message].flat().map((part) => Buffer.from(part as string)));
    const hasRange = typeof args[1] === 'number';
    const [offset = 0, length = whole.length] = hasRange ? (args.splice(0, 2) as number[]) : [];
    const [port = this.#remote?.port, host = this.#remote?.address ?? ''] = args as [
      number?,
      string?,
    ];
    toPort(port, 1);
    if (this.#local === null) this.bind();
    const bytes = whole.subarray(offset, offset + length);
    const error =
      bytes.length > DATAGRAM_BYTES_MAX ? socketError('EMSGSIZE', 'send', host, port) : null;
    if (error === null && !process.isDead) {
      this.#transmit(bytes, host, Number(port));
      process.afterCall('send');
    }
    if (done !== undefined) process.after(0, () => done(error, bytes.length));
  }

  #transmit(bytes: Buffer, host: string, port: number): void {
    const [network, { world, machine }] = [networkOf(this.#process), this.#process];
    const address = { protocol: 'udp', port } as const;
    const target = network.route(this.#process, host, address);
    const source = network.resolveHost(host) === LOOPBACK ? LOOPBACK : addressOf(machine.id);
    const sender = {
      address: source,
      family: 'IPv4',
      port: this.#local?.port ?? 0,
      size: bytes.length,
    } as const;
    world.traceBytes(bytes);
    network.carriesUdp ||=
      target !== machine.id && machine.id !== CLIENT_MACHINE && target !== CLIENT_MACHINE;
    const onArrival = network.record(machine.id, target, () => describeMessage([bytes], 'UDP'));
    const { ms, isDropped } = network.travel(machine.id, target);
    if (isDropped) return;
    world.schedule(world.nowMs + ms, null, () => {
      const listener = network.listenerAt<Receive>(target, address);
      if (network.cutOf(machine.id, target) !== null) return onArrival?.('partition');
      onArrival?.(listener === undefined ? 'crash' : undefined);
      if (listener !== undefined)
        world.schedule(world.nowMs, listener.process, () => listener.handler(bytes, sender));
    });
  }

  address(): AddressInfo {
    this.#requireOpen();
    if (this.#local === null) throw socketError('EBADF', 'getsockname');
    return { ...this.#local };
  }

  remoteAddress(): AddressInfo {
    if (this.#remote === null) throw codedError('ERR_SOCKET_DGRAM_NOT_CONNECTED', 'Not connected');
    return { ...this.#remote };
  }

  close(onClose?: () => void): this {
    this.#requireOpen();
    this.#isClosed = true;
    this.#stopListening?.();
    if (onClose !== undefined) this.once('close', onClose);
    this.#process.after(0, () => this.emit('close'));
    return this;
  }

  addMembership = (): never => refuse('UDP multicast');
  ref = (): this => this;
  unref = (): this => this;
  setBroadcast = (): void => undefined;
  setTTL = (ttl: number): number => ttl;
  setRecvBufferSize = (): void => undefined;
  setSendBufferSize = (): void => undefined;
}
