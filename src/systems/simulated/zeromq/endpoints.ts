// Binds and connects a simulated ZeroMQ socket.

import { isIP } from 'node:net';
import type { Accept } from '../net/connection.ts';
import { LOOPBACK, addressOf, networkOf } from '../net/network.ts';
import { refuse } from '../process.ts';
import { EMPTY, zeromqError } from './options.ts';
import { Pipe } from './pipe.ts';
import { Routing } from './routing.ts';

/** The `inproc` endpoints of one context. */
export interface InprocRegistry {
  /** Each function creates the pipe for a new connection. */
  readonly bound: Map<string, () => Pipe>;
  readonly waiting: Set<Pipe>;
}

const ZAP_ENDPOINT = 'inproc://zeromq.zap.01';

/** The port of an `ipc` or `inproc` endpoint is the endpoint itself. */
function parse(address: string): { readonly host: string; readonly port: number | string } {
  const [, transport, rest = ''] = /^(.+?):\/\/(.+)$/s.exec(address) ?? [];
  if (transport === undefined) throw zeromqError('EINVAL', { address });
  if (transport === 'ipc' || transport === 'inproc') return { host: '', port: address };
  if (/^(?:udp|wss?|tipc)$/.test(transport)) refuse(`the ZeroMQ transport ${transport}`);
  if (transport !== 'tcp') throw zeromqError('EPROTONOSUPPORT', { address });
  const [, host, port] = /^(?:.*;)?(.+):(\d+|\*)$/.exec(rest) ?? [];
  if (host === undefined) throw zeromqError('EINVAL', { address });
  return { host, port: Number(port) || 0 };
}

export class Endpoints {
  readonly #routing: Routing;
  readonly #inproc: InprocRegistry;
  /** The function that undoes each `bind`, by resolved endpoint. */
  readonly #bound = new Map<string, () => void>();

  constructor(routing: Routing, inproc: InprocRegistry) {
    this.#routing = routing;
    this.#inproc = inproc;
  }

  get isEmpty(): boolean {
    return this.#bound.size === 0 && this.#routing.pipes.every(({ state }) => state !== 'open');
  }

  #resolve(address: string): { readonly endpoint: string; readonly port: number | string } {
    const { host, port: wanted } = parse(address);
    const { process } = this.#routing;
    const network = networkOf(process);
    if (typeof wanted === 'string') {
      const endpoint =
        wanted === 'ipc://*' ? `ipc://tmp${String(network.ephemeralPort())}/socket` : wanted;
      return { endpoint, port: endpoint };
    }
    const { ipv6 } = this.#routing.settings;
    if (!ipv6 && host.includes(':')) throw zeromqError('ENODEV', { address });
    const name =
      {
        '*': ipv6 ? '[::]' : '0.0.0.0',
        lo: ipv6 ? '[::1]' : LOOPBACK,
        eth0: addressOf(process.machine.id),
      }[host] ?? host;
    const ip = isIP(name.replace(/^\[|\]$/g, '')) === 0 ? network.resolveHost(name) : name;
    if (!network.isLocal(process.machine.id, ip)) throw zeromqError('EADDRNOTAVAIL', { address });
    const port = wanted || network.ephemeralPort();
    const shown = ipv6 && !ip.includes(':') ? `[::ffff:${ip}]` : ip;
    return { endpoint: `tcp://${shown}:${String(port)}`, port };
  }

  bind(address: string): void {
    const routing = this.#routing;
    const { endpoint, port } = this.#resolve(address);
    const settings = { ...routing.settings };
    routing.runCommands();
    const addPipe = (): Pipe => {
      const pipe = new Pipe(routing, endpoint, settings, false);
      routing.pipes.push(pipe);
      return pipe;
    };
    const unbind = endpoint.startsWith('inproc:')
      ? this.#register(endpoint, addPipe)
      : this.#listen(endpoint, port, addPipe);
    if (unbind === null) throw zeromqError('EADDRINUSE', { address });
    this.#bound.set(endpoint, unbind);
    routing.settings.lastEndpoint = Buffer.from(endpoint);
  }

  #register(endpoint: string, addPipe: () => Pipe): (() => void) | null {
    const { bound, waiting } = this.#inproc;
    if (bound.has(endpoint)) return null;
    bound.set(endpoint, addPipe);
    for (const pipe of waiting)
      if (pipe.endpoint === endpoint && waiting.delete(pipe) && pipe.state !== 'closed')
        pipe.join(addPipe());
    return () => bound.delete(endpoint);
  }

  #listen(endpoint: string, port: number | string, addPipe: () => Pipe): (() => void) | null {
    const routing = this.#routing;
    const accept: Accept = (connection) => {
      if (!this.#bound.has(endpoint)) return connection.close();
      routing.report('accept', endpoint);
      const pipe = addPipe();
      if (pipe.settings.zapDomain.length === 0) return pipe.open(connection);
      pipe.open(connection, (proceed) => this.#askZapHandler(pipe, connection.remoteIp, proceed));
    };
    const stop = networkOf(routing.process).listen(
      routing.process,
      { protocol: 'tcp', port },
      accept,
      { host: parse(endpoint).host, hasRef: () => routing.thread === null },
    );
    if (stop === null) {
      if (typeof port === 'string') refuse(`a second ZeroMQ socket that binds to ${endpoint}`);
      routing.report('bind:error', endpoint.replace('tcp://', ''), {
        error: zeromqError('EADDRINUSE'),
      });
      return null;
    }
    routing.report('bind', endpoint);
    return () => {
      stop();
      routing.report('close', endpoint);
      for (const pipe of routing.pipes)
        if (pipe.endpoint === endpoint && !pipe.isOutgoing) pipe.close();
    };
  }

  /** Calls `proceed` once the context's handler has admitted a connection (ZAP, ZeroMQ RFC 27). */
  #askZapHandler({ settings }: Pipe, ip: string, proceed: () => void): void {
    if (!this.#inproc.bound.has(ZAP_ENDPOINT))
      refuse('the ZeroMQ option zapDomain without a handler');
    const client = new Routing(this.#routing.process, 'dealer');
    const endpoints = new Endpoints(client, this.#inproc);
    endpoints.connect(ZAP_ENDPOINT);
    client.onChange = () => {
      if (!client.isReadable) return;
      const [status, , , metadata] = client.receive().slice(3);
      if (String(status) !== '200' || metadata?.length !== 0)
        refuse('a ZAP handler that rejects a connection or sets its metadata');
      endpoints.close();
      proceed();
    };
    const request = ['', '1.0', '1', settings.zapDomain, ip, settings.routingId, 'NULL'];
    client.send(request.map((frame) => Buffer.from(frame)));
  }

  #pipesTo(address: string): Pipe[] {
    return this.#routing.pipes.filter(
      ({ endpoint, isOutgoing, state }) => isOutgoing && endpoint === address && state === 'open',
    );
  }

  connect(address: string): void {
    const routing = this.#routing;
    const { host, port } = parse(address);
    const isInproc = address.startsWith('inproc:');
    const { settings } = routing;
    routing.runCommands();
    if (host === '*' || (port === 0 && address.endsWith('*')))
      throw zeromqError('EINVAL', { address });
    if (settings.zapDomain.length > 0) refuse('the ZeroMQ option zapDomain with `connect`');
    const connectsOnce = !isInproc && ['dealer', 'sub', 'pub', 'req'].includes(routing.type);
    if (connectsOnce && this.#pipesTo(address).length > 0) return;
    const pipe = new Pipe(routing, address, { ...settings }, true);
    if (settings.connectRoutingId.length > 0) pipe.routingId = settings.connectRoutingId;
    settings.connectRoutingId = EMPTY;
    settings.lastEndpoint = Buffer.from(address);
    routing.pipes.push(pipe);
    if (pipe.thread !== null && !settings.immediate) routing.onAttach(pipe);
    const addPeer = this.#inproc.bound.get(address);
    if (!isInproc) pipe.dial(host, { protocol: 'tcp', port });
    else if (addPeer === undefined) this.#inproc.waiting.add(pipe);
    else pipe.join(addPeer());
    routing.onChange();
  }

  /** As in libzmq, one function serves `unbind` and `disconnect`. */
  remove(address: string): void {
    const { ipv6 } = this.#routing.settings;
    const endpoint = address
      .replace('tcp://*', ipv6 ? 'tcp://[::]' : 'tcp://0.0.0.0')
      .replace('tcp://localhost', `tcp://${LOOPBACK}`)
      .replace(/(?<=^tcp:..)[\d.]+(?=:)/, ipv6 ? '[::ffff:$&]' : '$&');
    this.#routing.runCommands();
    const pipes = this.#pipesTo(address);
    this.#bound.get(endpoint)?.();
    for (const pipe of pipes) this.#routing.disconnect(pipe);
    if (this.#routing.thread !== null) this.#routing.onChange();
    if (this.#bound.delete(endpoint) || pipes.length > 0) return;
    if (!/^tcp:\/\/./.test(address)) parse(address);
    throw zeromqError('ENOENT', { address });
  }

  close(): void {
    for (const pipe of this.#routing.pipes) pipe.close();
    for (const unbind of this.#bound.values()) unbind();
    this.#bound.clear();
  }
}
