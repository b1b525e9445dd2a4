/** Routes the writes of sockets to the listed services, and refuses other services. */

import net from 'node:net';
import type { Replacements } from '../engine/replacements.ts';
import { SETUP_OWNER, currentWorld } from '../engine/world.ts';
import { isCompiling } from './callers.ts';
import type { Host, Origin } from './host.ts';
import { refusal } from './host.ts';
import { ownSockets } from '../../wire/client.ts';
import { LocalSockets } from './local-sockets.ts';
import { isLoopback } from './options.ts';
import type { Server } from './server.ts';
import { hasSymbol, tappedSockets } from './tap.ts';

type Done = (error?: Error | null) => void;

interface Chunk {
  readonly chunk: string | Uint8Array;
  readonly encoding: BufferEncoding;
}

/** nock and MSW give the application a mock socket, which has no address until they have seen a request. */
const isMock = (socket: net.Socket): boolean => Object.hasOwn(socket, '_writeGeneric');

/** Returns whether a socket carries the traffic that a mock socket passes on to the real server. */
const isBehindMock = (socket: net.Socket): boolean =>
  !isMock(socket) && !tappedSockets.has(socket) && hasSymbol(socket, 'kPatched');

/** After a TLS upgrade, Node lists the plain socket, whose handle forwards `reading` to the TLS layer. */
const isBehindTls = (socket: net.Socket): boolean =>
  Object.getOwnPropertyDescriptor(Reflect.get(socket, '_handle') ?? {}, 'reading')?.get !==
  undefined;

const NOTIFICATION_PREFIX_LENGTH = 32;

export class Sockets {
  readonly local = new LocalSockets();
  readonly #host: Host;
  readonly #servers: readonly Server[];
  readonly #connecting = new Set<net.Socket>();
  /** The sockets that were opened during the race and have not written yet. */
  readonly #unused = new WeakSet<net.Socket>();
  readonly #mockTargets = new WeakMap<net.Socket, Server | undefined>();

  constructor(host: Host, servers: readonly Server[]) {
    this.#host = host;
    this.#servers = servers;
  }

  install(replacements: Replacements): void {
    const sockets = this;
    const { prototype } = net.Socket;
    replacements.replace(
      prototype,
      '_write',
      (native) =>
        function (this: net.Socket, chunk, encoding, done) {
          sockets.#write(this, [{ chunk, encoding }], done, () =>
            native.call(this, chunk, encoding, done),
          );
        },
    );
    replacements.replace(
      prototype as Required<net.Socket>,
      '_writev',
      (native) =>
        function (this: net.Socket, chunks, done) {
          sockets.#write(this, chunks, done, () => native.call(this, chunks, done));
        },
    );
    replacements.replace(
      prototype,
      'connect',
      (native) =>
        function (this: net.Socket, ...args: unknown[]) {
          if (!ownSockets.has(this)) sockets.#watchConnect(this, args.flat()[0]);
          return Reflect.apply(native, this, args) as net.Socket;
        },
    );
    replacements.replace(
      prototype,
      'push',
      (native) =>
        function (this: net.Socket, chunk: unknown, encoding) {
          const isAdopted = !tappedSockets.has(this) && sockets.#adoptIfNotified(this, chunk);
          return isAdopted ? this.push(chunk) : native.call(this, chunk, encoding);
        },
    );
    replacements.replace(
      net.Server.prototype,
      'emit',
      (native) =>
        function (this: net.Server, name: string, ...args: unknown[]) {
          return sockets.local.serve(
            name,
            args[0],
            () => Reflect.apply(native, this, [name, ...args]) as boolean,
          );
        },
    );
  }

  /** Intercepts the subscribers that connected before the race. */
  async adoptSubscribers(): Promise<void> {
    const handles = (process as { _getActiveHandles?(): unknown[] })._getActiveHandles?.() ?? [];
    const sockets = handles
      .filter((each) => each instanceof net.Socket)
      .filter((each) => !isBehindMock(each) && !isBehindTls(each));
    for (const server of this.#servers)
      await server.adoptSubscribers(sockets.filter((socket) => this.#serverOf(socket) === server));
  }

  /** Recognizes a subscriber that was not found at the start by its first notification. */
  #adoptIfNotified(socket: net.Socket, chunk: unknown): boolean {
    const server = this.#serverOf(socket);
    if (server === undefined || !Buffer.isBuffer(chunk) || isBehindMock(socket)) return false;
    const prefix = chunk.toString('latin1', 0, NOTIFICATION_PREFIX_LENGTH);
    if (server.settings.protocol.notification?.test(prefix) === true) server.adopt(socket);
    return tappedSockets.has(socket);
  }

  /** Whether a connection is being opened, or bytes are in transit within this process. */
  isBusy(): boolean {
    for (const socket of this.#connecting) {
      const isConnecting = socket.connecting || Reflect.get(socket, 'secureConnecting') === true;
      if (!isConnecting || socket.destroyed) this.#connecting.delete(socket);
    }
    return this.local.isBusy() || this.#connecting.size > 0 || this.#host.hasPendingReaction;
  }

  #refuse(address: string, { owner }: Origin): void {
    if (owner === SETUP_OWNER) return;
    this.#host.fail(
      refusal(
        `connects to the unlisted service at ${address}`,
        'Add its URL to `services`. If its protocol is not supported, wrap its client in `slow(client, { real: true })`.',
      ),
    );
  }

  #serverOf(socket: net.Socket): Server | undefined {
    if (ownSockets.has(socket)) return undefined;
    if (this.#mockTargets.has(socket)) return this.#mockTargets.get(socket);
    return this.#servers.find((server) => server.serves(socket));
  }

  #watchConnect(socket: net.Socket, options: unknown): void {
    const origin = this.#host.captureOrigin();
    if (isMock(socket)) {
      const { host = 'localhost', port } = options as net.TcpSocketConnectOpts;
      const target = {
        remoteAddress: host === 'localhost' ? '127.0.0.1' : host,
        remotePort: Number(port),
      };
      this.#mockTargets.set(
        socket,
        this.#servers.find((server) => server.serves(target)),
      );
      // The mock may not connect until it has answered a request, which can take virtual time.
      this.#connecting.delete(socket);
      return;
    }
    const { party } = origin;
    if (party !== 'other') this.#connecting.add(socket);
    this.#unused.add(socket);
    socket.prependOnceListener('connect', () => {
      const server = this.#serverOf(socket);
      if (server?.settings.protocol.greets === true) {
        this.#unused.delete(socket);
        const connection =
          party !== 'other' && !isBehindMock(socket) && server.intercept(socket, origin, true);
        if (connection) connection.isOpening = true;
      }
      if (party !== 'other') this.#host.wake();
    });
  }

  #write(
    socket: net.Socket,
    chunks: readonly Chunk[],
    done: Done,
    writeNatively: () => void,
  ): void {
    if (ownSockets.has(socket) || Reflect.get(socket, '_isStdio') === true) return writeNatively();
    if (Reflect.get(socket, 'server')) {
      this.local.noteServer(socket);
      return writeNatively();
    }
    const origin = this.#host.captureOrigin();
    const isInRun = currentWorld() !== undefined;
    const write = (): void => {
      socket.off('connect', write).off('close', write);
      const server = this.#serverOf(socket);
      if (socket.destroyed)
        return done(new Error('Socket closed before the connection was established'));
      if (server?.inspector === null) this.local.noteClient(socket, origin);
      else if (server === undefined && isInRun) this.#checkUnlisted(socket, origin);
      if (server === undefined || isBehindMock(socket)) return writeNatively();
      const bytes = Buffer.concat(
        chunks.map(({ chunk, encoding }) =>
          typeof chunk === 'string' ? Buffer.from(chunk, encoding) : chunk,
        ),
      );
      const sender = server.admit(origin, bytes);
      const connection = server.route(socket, sender, bytes, this.#unused.delete(socket));
      if (connection === undefined) return writeNatively();
      connection.write(bytes, sender);
      done();
    };
    if (socket.connecting && !isMock(socket)) socket.on('connect', write).on('close', write);
    else write();
  }

  #checkUnlisted(socket: net.Socket, origin: Origin): void {
    const { remoteAddress = '', remotePort } = socket;
    const address =
      remotePort === undefined ? 'a Unix socket or pipe' : `${remoteAddress}:${remotePort}`;
    const refuse = (): void => this.#refuse(address, origin);
    if (isMock(socket)) this.local.noteClient(socket, origin);
    else if (isLoopback(remoteAddress)) this.local.noteClient(socket, origin, refuse);
    else if (!isCompiling()) refuse();
  }
}
