/** Routes the writes of sockets to the listed services, and refuses other services. */

import net from 'node:net';
import type { Replacements } from '../replacements.ts';
import { SETUP_OWNER, currentWorld } from '../world.ts';
import { isCompiling } from './callers.ts';
import type { Host, Origin } from './host.ts';
import { refusal } from './host.ts';
import { ownSockets } from './link.ts';
import { LocalSockets } from './local-sockets.ts';
import { isLoopback } from './options.ts';
import type { Server } from './server.ts';

type Done = (error?: Error | null) => void;

interface Chunk {
  readonly chunk: string | Uint8Array;
  readonly encoding: BufferEncoding;
}

export class Sockets {
  readonly local = new LocalSockets();
  readonly #host: Host;
  readonly #servers: readonly Server[];
  readonly #connecting = new Set<net.Socket>();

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
          if (!ownSockets.has(this)) sockets.#watchConnect(this);
          return Reflect.apply(native, this, args) as net.Socket;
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

  /** Whether a connection is being opened, or bytes are in transit within this process. */
  isBusy(): boolean {
    for (const socket of this.#connecting) {
      const isConnecting = socket.connecting || Reflect.get(socket, 'secureConnecting') === true;
      if (!isConnecting || socket.destroyed) this.#connecting.delete(socket);
    }
    return this.local.isBusy() || this.#connecting.size > 0;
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
    return ownSockets.has(socket)
      ? undefined
      : this.#servers.find((server) => server.serves(socket));
  }

  #watchConnect(socket: net.Socket): void {
    const origin = this.#host.captureOrigin();
    const isInRun = currentWorld() !== undefined;
    if (isInRun) this.#connecting.add(socket);
    socket.prependOnceListener('connect', () => {
      const server = this.#serverOf(socket);
      const connection =
        server?.settings.protocol.greets && origin.run(() => server.connectionOf(socket));
      if (connection) connection.isOpening = true;
      this.#host.wake();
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
      if (server?.monitor === null) this.local.noteClient(socket, origin);
      else if (server === undefined && isInRun) this.#checkUnlisted(socket, origin);
      const connection = server?.connectionOf(socket);
      if (connection === undefined) return writeNatively();
      for (const { chunk, encoding } of chunks)
        connection.write(typeof chunk === 'string' ? Buffer.from(chunk, encoding) : chunk, origin);
      done();
    };
    if (socket.connecting) socket.on('connect', write).on('close', write);
    else write();
  }

  #checkUnlisted(socket: net.Socket, origin: Origin): void {
    const { remoteAddress = '', remotePort } = socket;
    const address =
      remotePort === undefined ? 'a Unix socket or pipe' : `${remoteAddress}:${remotePort}`;
    const refuse = (): void => this.#refuse(address, origin);
    if (isLoopback(remoteAddress)) this.local.noteClient(socket, origin, refuse);
    else if (!isCompiling()) refuse();
  }
}
