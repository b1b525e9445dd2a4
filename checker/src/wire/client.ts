/** A connection of our own to a database server. */

import { readFileSync } from 'node:fs';
import net from 'node:net';
import tls from 'node:tls';
import { Link, NO_REPLY } from './link.ts';
import type { Client, Codec, Protocol, Query, Received, Response } from './protocol.ts';
import { StalledError, withinTime } from './wait.ts';

interface Endpoint {
  readonly protocol: Protocol;
  readonly url: URL;
  /** The name of the service in errors. */
  readonly name?: string;
  /** The host and port default to those of the URL. */
  readonly host?: string;
  readonly port?: number;
  /** The time limit of `query`. Default: none. */
  readonly timeoutMs?: number;
  /** The certificate of a local server is only checked on request. */
  readonly isLocal?: boolean;
}

/** Plain sockets bypass Node's streams and read into this buffer, whose bytes a link copies at once. */
const READ_BUFFER = new Uint8Array(2 ** 16);

/** These sockets are never intercepted. */
export const ownSockets = new WeakSet<net.Socket>();

/** Follows libpq, in which only the `verify` modes check the certificate. */
function tlsOptionsOf(url: URL, isLocal: boolean): tls.ConnectionOptions {
  const read = (name: string): Buffer | undefined => {
    const path =
      url.searchParams.get(name) ??
      (url.protocol.startsWith('postgres') ? process.env[`PG${name.toUpperCase()}`] : '');
    return path && path !== 'system' ? readFileSync(path) : undefined;
  };
  if (url.protocol === 'mongodb:') {
    const pem = read('tlsCertificateKeyFile');
    return { ca: read('tlsCAFile'), key: pem, cert: pem, rejectUnauthorized: !isLocal };
  }
  const mode = url.searchParams.get('sslmode') ?? '';
  // Prisma uses `sslcert` without a key for the server's certificate.
  const key = read('sslkey');
  return {
    ca: read('sslrootcert'),
    ...(key && { key, cert: read('sslcert') }),
    rejectUnauthorized: /^verify/i.test(mode) || (url.protocol === 'rediss:' && !isLocal),
    ...(/^verify.ca$/i.test(mode) && { checkServerIdentity: () => undefined }),
  };
}

export class SocketClient implements Client {
  readonly codec: Codec;
  readonly link: Link;
  readonly notifications: Received<Response>[] = [];
  readonly greeting: Promise<Received<Response>>;
  isClosed = false;
  readonly #endpoint: Required<Endpoint>;
  readonly #siblings: SocketClient[] = [];
  #socket: net.Socket;
  #onMessage: (message: Received<Response>) => void = () => {};
  #lastQuery = Promise.resolve(NO_REPLY);

  constructor(endpoint: Endpoint) {
    const { protocol, url, host = url.hostname, port = Number(url.port) } = endpoint;
    this.#endpoint = {
      name: protocol.name,
      host,
      port,
      timeoutMs: Infinity,
      isLocal: false,
      ...endpoint,
    };
    this.codec = protocol.createCodec(url);
    this.greeting = new Promise((resolve) => (this.#onMessage = resolve));
    this.link = new Link(
      this.codec,
      (bytes) => this.#socket.write(bytes),
      (message) => {
        this.notifications.push(message);
        this.#onMessage(message);
      },
    );
    const callback = (length: number): boolean => {
      this.#receive(READ_BUFFER.subarray(0, length));
      return true;
    };
    const options: net.SocketConstructorOpts & net.ConnectOpts = {
      onread: { buffer: READ_BUFFER, callback },
    };
    this.#socket = this.#listen(new net.Socket(options)).setNoDelay().connect({ host, port });
  }

  #receive(chunk: Uint8Array): void {
    try {
      this.link.receive(chunk);
    } catch {
      this.#fail('it does not respond in this protocol');
    }
  }

  #listen(socket: net.Socket): net.Socket {
    ownSockets.add(socket);
    return socket
      .on('data', (chunk) => this.#receive(chunk))
      .on('error', (error: NodeJS.ErrnoException) =>
        this.#fail(error.message || String(error.code)),
      )
      .on('close', () => this.#fail('the connection was closed'));
  }

  /** Unanswered requests get a response without bytes. The server's last words become a notification. */
  #fail(error: string): void {
    const bytes = this.link.reader.flush();
    if (bytes.length > 0) this.notifications.push({ bytes, describe: () => 'a fatal error' });
    this.isClosed = true;
    this.link.close(error);
    this.#onMessage({ ...NO_REPLY, error });
  }

  readonly query: Query = (bytes) => {
    const { name, protocol, timeoutMs } = this.#endpoint;
    const send = (): ReturnType<Query> => this.link.query(bytes);
    if (protocol.name === 'redis') {
      // The commands of one tick share a round trip.
      this.#socket.cork();
      queueMicrotask(() => this.#socket.uncork());
      this.#lastQuery = send();
    } else this.#lastQuery = this.#lastQuery.then(send);
    return withinTime(
      this.#lastQuery,
      timeoutMs,
      () => new StalledError(`the service ${name}`, timeoutMs),
    );
  };

  readonly startTls = async (): Promise<void> => {
    const { host, url, isLocal } = this.#endpoint;
    const servername = net.isIP(host) === 0 ? host : '';
    this.#socket = this.#listen(
      tls.connect({ socket: this.#socket, host, servername, ...tlsOptionsOf(url, isLocal) }),
    );
  };

  readonly openSibling = (): Client => {
    const sibling = new SocketClient(this.#endpoint);
    this.#siblings.push(sibling);
    return sibling;
  };

  /** Resolves when the server has ended the session, and has therefore released its locks. */
  async close(): Promise<void> {
    if (!this.isClosed) await new Promise((resolve) => this.#socket.end().once('close', resolve));
  }

  destroy(): void {
    this.#socket.destroy();
    for (const sibling of this.#siblings) sibling.destroy();
  }
}
