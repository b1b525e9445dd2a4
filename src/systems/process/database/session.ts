// A real connection to a private database server, with at most one request in progress.

import type { Socket } from 'node:net';
import { connect } from 'node:net';
import type { Codec, Monitor, Protocol, Received, Request, Response } from '#wire';
import { Alarm, Reader } from '#wire';

export class Session {
  readonly codec: Codec;
  /** What the server has sent on its own, including the error with which it ended the session. */
  readonly notifications: Received<Response>[] = [];
  /** The response to the last request, or null until it is complete. */
  response: Received<Response> | null = null;
  isClosed = false;
  readonly #socket: Socket;
  readonly #reader = new Reader();
  readonly #alarm = new Alarm();
  #request: Request | null = null;

  constructor(protocol: Protocol, url: URL) {
    this.codec = protocol.createCodec(url);
    this.#socket = connect({ host: url.hostname, port: Number(url.port), noDelay: true })
      .on('error', () => undefined)
      .on('data', (chunk: Buffer) => this.#receive(chunk))
      .on('close', () => {
        const bytes = this.#reader.flush();
        if (bytes.length > 0) this.notifications.push({ bytes, describe: () => 'a fatal error' });
        this.isClosed = true;
        this.#alarm.wake();
      });
  }

  /** Opens the same monitor of lock waits that `race` uses. */
  static async monitor(protocol: Protocol, url: URL): Promise<Monitor> {
    const session = new Session(protocol, url);
    const query = async (bytes: Buffer): Promise<Received<Response>> =>
      (await session.query(bytes)) ??
      Promise.reject(new Error('the server closed the connection of linlab'));
    // These servers neither speak first nor offer TLS.
    const never = new Promise<never>(() => undefined);
    return (await protocol.createMonitor?.(
      { query, greeting: never, startTls: () => never },
      url,
    )) as Monitor;
  }

  #receive(chunk: Buffer): void {
    this.#reader.push(chunk);
    for (;;) {
      const message = this.#reader.next(() => this.codec.readResponse(this.#reader, this.#request));
      if (message === null) return this.#alarm.wake();
      this.notifications.push(
        ...(message.isNotification ? [message] : (message.notifications ?? [])),
      );
      if (!message.isNotification) [this.#request, this.response] = [null, message];
    }
  }

  get isWaiting(): boolean {
    return this.#request !== null && !this.isClosed;
  }

  send(request: Request, bytes: Buffer): void {
    [this.#request, this.response] = [request.hasResponse?.() === false ? null : request, null];
    this.#socket.write(bytes);
  }

  /** Waits in real time, until the server sends something. */
  sleep(msMax = 1000): Promise<void> {
    return this.#alarm.sleep(msMax);
  }

  /** Sends a request of linlab's own. Resolves to null if the server closes the connection. */
  async query(bytes: Buffer): Promise<Received<Response> | null> {
    const reader = new Reader();
    reader.push(bytes);
    this.send(reader.next(() => this.codec.readRequest(reader, true)) as Request, bytes);
    while (this.isWaiting) await this.sleep();
    return this.response;
  }

  /** Resolves when the server has ended the session, and has therefore released its locks. */
  async close(): Promise<void> {
    this.#socket.end();
    while (!this.isClosed) await this.sleep();
  }
}
