// Simulates `node:net` and `node:dns`.

import { AsyncResource } from 'node:async_hooks';
import dns from 'node:dns';
import net from 'node:net';
import type { Accept } from './connection.ts';
import { Connection, DEFAULT_KEEP_ALIVE_MS } from './connection.ts';
import { socketError, toPort } from './errors.ts';
import type { SocketDriver } from './internals.ts';
import {
  attachServer,
  attachSocket,
  createAcceptedSocket,
  normalizeArguments,
  keepAliveSecondsOf,
} from './internals.ts';
import { LOOPBACK, addressOf, networkOf } from './network.ts';
import { forEachName, patch } from './patch.ts';
import type { SimulatedProcess } from './process.ts';
import { refuse } from './process.ts';

interface SocketAddress {
  readonly host?: string | null;
  readonly port?: number | string | null;
  readonly path?: string | null;
}

const LOOKUP_MS = 0.1;

function drive(
  socket: net.Socket,
  connection: Connection,
  server: net.Server | null,
): SocketDriver {
  const { process, localPort, remotePort, remoteMachine, isLoopback } = connection;
  const isMapped = (server?.address() as net.AddressInfo | null | undefined)?.family === 'IPv6';
  const info = (machine: number, port: number): net.AddressInfo => ({
    address: (isMapped ? '::ffff:' : '') + (isLoopback ? LOOPBACK : addressOf(machine)),
    family: isMapped ? 'IPv6' : 'IPv4',
    port,
  });
  let hasEnded = false;
  const driver = attachSocket(
    process,
    socket,
    {
      flow: connection,
      write: (bytes) => connection.send(bytes),
      end() {
        hasEnded = true;
        connection.send('end');
      },
      close: (isReset) => connection.close(isReset ? 'reset' : hasEnded ? null : 'end'),
      addresses: () =>
        typeof localPort === 'string' || typeof remotePort === 'string'
          ? null
          : { local: info(process.machine.id, localPort), remote: info(remoteMachine, remotePort) },
    },
    server,
  );
  connection.keepAliveMs = () => {
    const seconds = keepAliveSecondsOf(socket, server);
    return seconds === null ? null : 1000 * seconds || DEFAULT_KEEP_ALIVE_MS;
  };
  connection.onSegment = (segment) => {
    if (segment === 'reset') driver.fail(socketError('ECONNRESET', 'read'));
    // A ZeroMQ peer sends frames.
    else
      driver.receive(
        segment === 'end' ? null : Buffer.isBuffer(segment) ? segment : Buffer.concat(segment),
      );
  };
  return driver;
}

function connect(this: net.Socket, process: SimulatedProcess, ...args: unknown[]): net.Socket {
  if ('encrypted' in this) refuse('TLS');
  const [{ host, port, path }, onConnect] = normalizeArguments<SocketAddress>(args);
  if (onConnect !== null) this.once('connect', onConnect);
  const target = path ?? toPort(port);
  const connection = Connection.dial(
    process,
    host ?? '',
    { protocol: 'tcp', port: target },
    (isAccepted) => {
      if (isAccepted) driver.connected();
      else if (typeof target === 'string') driver.fail(socketError('ENOENT', 'connect', target));
      else
        driver.fail(
          socketError(
            'ECONNREFUSED',
            'connect',
            networkOf(process).resolveHost(host ?? ''),
            target,
          ),
        );
    },
  );
  const driver = drive(this, connection, null);
  return this;
}

function listen(this: net.Server, process: SimulatedProcess, ...args: unknown[]): net.Server {
  const network = networkOf(process);
  const [{ host, port: wanted, path }, onListening] = normalizeArguments<SocketAddress>(args);
  if (this.listening)
    throw Object.assign(
      new Error('Listen method has been called more than once without closing.'),
      {
        code: 'ERR_SERVER_ALREADY_LISTEN',
      },
    );
  if (onListening !== null) this.once('listening', onListening);
  const port = path ?? (toPort(wanted ?? 0) || network.ephemeralPort());
  const address = /^(?:::|0\.0\.0\.0)$/.exec(host ?? '::')?.[0] ?? network.resolveHost(host ?? '');
  const accept: Accept = AsyncResource.bind((connection: Connection) => {
    if (!this.listening) return connection.close('reset');
    const socket = createAcceptedSocket(this);
    drive(socket, connection, this);
    this.emit('connection', socket);
  });
  const close = network.listen(process, { protocol: 'tcp', port }, accept);
  if (close === null) {
    const error =
      typeof port === 'string'
        ? socketError('EADDRINUSE', 'listen', port)
        : socketError('EADDRINUSE', 'listen', address, port);
    process.after(0, () => this.emit('error', error));
    return this;
  }
  attachServer(
    this,
    typeof port === 'string' ? port : { address, family: address === '::' ? 'IPv6' : 'IPv4', port },
    close,
  );
  process.after(0, () => this.listening && this.emit('listening'));
  return this;
}

function lookup(
  process: SimulatedProcess,
  host: string,
  options: unknown,
): dns.LookupAddress | dns.LookupAddress[] {
  const found = { address: networkOf(process).resolveHost(host), family: 4 };
  return (options as dns.LookupOptions | undefined)?.all === true ? [found] : found;
}

export function replaceSockets(): void {
  patch(net.Socket.prototype, { connect });
  patch(net.Server.prototype, { listen });
  type Callback = (error: null, ...result: unknown[]) => void;
  const later = (process: SimulatedProcess, value: unknown): Promise<unknown> =>
    new Promise((resolve) => process.after(LOOKUP_MS, () => resolve(value)));
  const refusals = forEachName(
    'resolve resolve6 resolveAny resolveSrv resolveTxt reverse lookupService',
    (name) => () => refuse(`dns.${name}`),
  );
  patch(dns, {
    ...refusals,
    lookup(process, host: string, ...rest: unknown[]) {
      const result = lookup(process, host, rest[0]);
      const values = Array.isArray(result) ? [result] : [result.address, result.family];
      process.after(LOOKUP_MS, () => (rest.at(-1) as Callback)(null, ...values));
    },
    resolve4(process, host: string, ...rest: unknown[]) {
      const addresses = [networkOf(process).resolveHost(host)];
      process.after(LOOKUP_MS, () => (rest.at(-1) as Callback)(null, addresses));
    },
  });
  patch(dns.promises, {
    ...refusals,
    lookup: (process, host: string, options: unknown) =>
      later(process, lookup(process, host, options)),
    resolve4: (process, host: string) => later(process, [networkOf(process).resolveHost(host)]),
  });
}

/** Returns the result of `os.networkInterfaces()`. */
export function interfacesOf({ machine }: SimulatedProcess): object {
  const entry = (address: string, internal: boolean): object[] => [
    {
      address,
      netmask: '255.0.0.0',
      family: 'IPv4',
      mac: '00:00:00:00:00:00',
      internal,
      cidr: `${address}/8`,
    },
  ];
  return { lo: entry(LOOPBACK, true), eth0: entry(addressOf(machine.id), false) };
}
