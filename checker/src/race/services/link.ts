/** Pairs requests with responses on one socket, and opens the connections that monitors use. */

import net from 'node:net';
import tls from 'node:tls';
import type { ServerSettings } from './options.ts';
import type { Client, Codec, Query, Received, Request, Response } from './protocols/protocol.ts';
import { Reader } from './protocols/reader.ts';
import { StalledError, withinTime } from './wait.ts';

type Reply = Received<Response>;

const NO_REPLY: Reply = { bytes: Buffer.alloc(0), describe: () => '' };

export class Link {
  readonly reader = new Reader();
  readonly #codec: Codec;
  readonly #write: (bytes: Buffer) => void;
  readonly #onNotification: (message: Reply) => void;
  #current: { readonly request: Request; readonly resolve: (reply: Reply) => void } | null = null;
  #lastQuery = Promise.resolve(NO_REPLY);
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
    return this.#current !== null;
  }

  /** Sends a request. The previous request must have been answered. */
  send(request: Request, bytes: Buffer): Promise<Reply> {
    if (this.#error !== null) return Promise.resolve({ ...NO_REPLY, error: this.#error });
    this.#write(bytes);
    if (request.hasResponse?.() === false) return Promise.resolve(NO_REPLY);
    return new Promise((resolve) => (this.#current = { request, resolve }));
  }

  readonly query: Query = (bytes) => {
    const reader = new Reader();
    reader.push(bytes);
    const request = reader.next(() => this.#codec.readRequest(reader));
    if (request === null) throw new Error('porcupine-ts: internal error: incomplete request');
    return (this.#lastQuery = this.#lastQuery.then(() => this.send(request, bytes)));
  };

  /** Takes bytes from the server. Null marks the end of the stream. */
  receive(chunk: Uint8Array | null): void {
    const { reader } = this;
    if (chunk === null) reader.hasEnded = true;
    else reader.push(chunk);
    for (;;) {
      const current = this.#current;
      const reply = reader.next(() => this.#codec.readResponse(reader, current?.request ?? null));
      if (reply === null) break;
      if (current === null || reply.isNotification === true) this.#onNotification(reply);
      else {
        this.#current = null;
        current.resolve(reply);
      }
    }
    if (chunk === null) this.close('the server closed the connection');
  }

  /** Answers the current request and all later ones with an error. */
  close(error: string): void {
    this.#error ??= error;
    this.#current?.resolve({ bytes: this.reader.flush(), error, describe: () => error });
    this.#current = null;
  }
}

/** The sockets of monitors, which are never intercepted. */
export const ownSockets = new WeakSet<net.Socket>();

export function openClient(
  { name, host, port, protocol, url, timeoutMs }: ServerSettings,
  isLocal: boolean,
): Client & { close(): void } {
  let onGreeting: (message: Reply) => void;
  const greeting = new Promise<Reply>((resolve) => (onGreeting = resolve));
  const link = new Link(
    protocol.createCodec(),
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
      .on('data', (chunk) => link.receive(chunk))
      .on('error', (error: NodeJS.ErrnoException) => close(error.message || String(error.code)))
      .on('close', () => close('the connection was closed'));
  };
  let socket = listen(new net.Socket()).setNoDelay();
  socket.connect({ host, port });
  // The modes other than these encrypt without verifying the certificate, as in libpq and mysql.
  const verifies =
    /^verify/i.test(url.searchParams.get('sslmode') ?? '') ||
    (url.protocol === 'rediss:' && !isLocal);
  return {
    query: (bytes) =>
      withinTime(
        link.query(bytes),
        timeoutMs,
        () => new StalledError(`the service ${name}`, timeoutMs),
      ),
    greeting,
    startTls: async () => {
      const servername = net.isIP(host) === 0 ? host : '';
      socket = listen(tls.connect({ socket, host, servername, rejectUnauthorized: verifies }));
    },
    close: () => void socket.destroy(),
  };
}
