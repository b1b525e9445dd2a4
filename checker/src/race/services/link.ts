/** Pairs requests with responses on one socket, and opens the connections that monitors use. */

import { readFileSync } from 'node:fs';
import net from 'node:net';
import tls from 'node:tls';
import { outsideSimulation } from '../engine/world.ts';
import type { ServerSettings } from './options.ts';
import type {
  Client,
  Codec,
  Marker,
  Pipeline,
  Query,
  Received,
  Request,
  Response,
} from '../../wire/protocol.ts';
import { Reader } from '../../wire/reader.ts';
import { StalledError, withinTime } from '../../wire/wait.ts';

type Reply = Received<Response>;

const NO_REPLY: Reply = { bytes: Buffer.alloc(0), describe: () => '' };

export class Link implements Pipeline {
  readonly reader = new Reader();
  /** Queries of our own, which the application's next request waits for. */
  ownWork: Promise<unknown> | null = null;
  readonly #codec: Codec;
  readonly #write: (bytes: Buffer) => void;
  readonly #onNotification: (message: Reply) => void;
  readonly #waiting: { readonly request: Request; readonly resolve: (reply: Reply) => void }[] = [];
  #batch: Buffer[] | null = null;
  /** Takes bytes until a marker's response begins, and then returns the rest. */
  #skip: ((chunk: Uint8Array | null) => Buffer) | null = null;
  #error: string | null = null;

  constructor(
    codec: Codec,
    write: (bytes: Buffer) => void,
    onNotification: (message: Reply) => void,
  ) {
    this.#codec = codec;
    this.#write = write;
    this.#onNotification = onNotification;
  }

  get isWaiting(): boolean {
    return this.#waiting.length > 0;
  }

  send(request: Request, bytes: Buffer): Promise<Reply> {
    if (this.#error !== null) return Promise.resolve({ ...NO_REPLY, error: this.#error });
    if (this.#batch === null) this.#write(bytes);
    else this.#batch.push(bytes);
    if (request.hasResponse?.() === false) return Promise.resolve(NO_REPLY);
    return new Promise((resolve) => this.#waiting.push({ request, resolve }));
  }

  readonly query: Query = (bytes) => {
    const reader = new Reader();
    reader.push(bytes);
    const request = reader.next(() => this.#codec.readRequest(reader, true));
    if (request === null) throw new Error('porcupine-ts: internal error: incomplete request');
    return this.send(request, bytes);
  };

  exclusively<T>(work: () => Promise<T>): Promise<T> {
    const result = outsideSimulation(() => this.ownWork?.then(work) ?? work());
    const finish = (): void => {
      if (this.ownWork === finished) this.ownWork = null;
    };
    const finished = (this.ownWork = result.then(finish, finish));
    return result;
  }

  together<T>(send: () => T): T {
    const batch: Buffer[] = (this.#batch = []);
    const result = send();
    this.#batch = null;
    this.#write(Buffer.concat(batch));
    return result;
  }

  /** Joins a connection that is in use. `deliver` gets the responses to earlier requests, unparsed. */
  synchronize(marker: Marker, deliver: (bytes: Buffer) => void): Promise<Reply> {
    let received = Buffer.alloc(0);
    this.#skip = (chunk) => {
      if (chunk !== null) received = Buffer.concat([received, chunk]);
      const start = chunk === null ? received.length : marker.find(received);
      if (start < 0) return NO_REPLY.bytes;
      this.#skip = null;
      if (start > 0) deliver(received.subarray(0, start));
      return received.subarray(start);
    };
    return this.query(marker.bytes);
  }

  /** Takes bytes from the server. Null marks the end of the stream. */
  receive(chunk: Uint8Array | null): void {
    const { reader } = this;
    if (chunk === null) reader.hasEnded = true;
    reader.push(this.#skip?.(chunk) ?? chunk ?? NO_REPLY.bytes);
    for (;;) {
      const [current] = this.#waiting;
      const reply = reader.next(() => this.#codec.readResponse(reader, current?.request ?? null));
      if (reply === null) break;
      for (const message of reply.notifications ?? []) this.#onNotification(message);
      if (current === undefined || reply.isNotification === true) this.#onNotification(reply);
      else {
        this.#waiting.shift();
        current.resolve(reply);
      }
    }
    if (chunk === null) this.close('the server closed the connection');
  }

  /** Answers the current request and all later ones with an error. */
  close(error: string): void {
    this.#error ??= error;
    for (const { resolve } of this.#waiting.splice(0))
      resolve({ bytes: this.reader.flush(), error, describe: () => error });
  }
}

/** The sockets of monitors, which are never intercepted. */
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

export function openClient(
  { name, host, port, protocol, url, timeoutMs }: ServerSettings,
  isLocal: boolean,
): Client & { close(): void } {
  let onGreeting: (message: Reply) => void;
  const greeting = new Promise<Reply>((resolve) => (onGreeting = resolve));
  const link = new Link(
    protocol.createCodec(url),
    (bytes) => socket.write(bytes),
    (message) => onGreeting(message),
  );
  const close = (error: string): void => {
    link.close(error);
    onGreeting({ ...NO_REPLY, error });
  };
  const listen = (target: net.Socket): net.Socket => {
    ownSockets.add(target);
    return target
      .on('data', (chunk) => {
        try {
          link.receive(chunk);
        } catch {
          close('it does not respond in this protocol');
        }
      })
      .on('error', (error: NodeJS.ErrnoException) => close(error.message || String(error.code)))
      .on('close', () => close('the connection was closed'));
  };
  let socket = listen(new net.Socket()).setNoDelay();
  socket.connect({ host, port });
  let lastQuery = Promise.resolve(NO_REPLY);
  const query: Query = (bytes) => {
    if (protocol.name !== 'redis') return (lastQuery = lastQuery.then(() => link.query(bytes)));
    // The commands of one tick share a round trip.
    socket.cork();
    queueMicrotask(() => socket.uncork());
    return link.query(bytes);
  };
  return {
    query: (bytes) =>
      withinTime(query(bytes), timeoutMs, () => new StalledError(`the service ${name}`, timeoutMs)),
    greeting,
    startTls: async () => {
      const servername = net.isIP(host) === 0 ? host : '';
      socket = listen(tls.connect({ socket, host, servername, ...tlsOptionsOf(url, isLocal) }));
    },
    close: () => void socket.destroy(),
  };
}
