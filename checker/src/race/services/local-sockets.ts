/**
 * Follows connections to servers in this process, such as supertest's, so that the scheduler can wait
 * for the bytes that are in transit.
 */

import type { EventEmitter } from 'node:events';
import { Socket } from 'node:net';
import type { Origin } from './host.ts';
import { isTest } from '../../wire/sender.ts';

interface Client {
  readonly socket: Socket;
  readonly origin: Origin;
  /** The bytes that the socket had received before its latest request. */
  readonly bytesRead: number;
  /** Is called if the server is in another process. Absent for a listed service. */
  readonly onOutside: (() => void) | undefined;
  /** How often the scheduler has waited for this connection since it was last used. */
  waits: number;
}

/** A server in this process accepts a connection within this many iterations of the event loop. */
const ACCEPT_WAITS = 80;

const clientKey = ({ localPort, remotePort }: Socket): string => `${localPort}>${remotePort}`;
const serverKey = ({ localPort, remotePort }: Socket): string => `${remotePort}>${localPort}`;

export class LocalSockets {
  readonly #clients = new Map<string, Client>();
  readonly #accepted = new Map<string, Socket>();
  readonly #closed = new WeakSet<Socket>();

  /** Records that a client has written to a loopback address. */
  noteClient(socket: Socket, origin: Origin, onOutside?: () => void): void {
    const key = clientKey(socket);
    if (this.#clients.get(key)?.socket !== socket)
      socket.once('close', () => this.#closed.add(socket));
    this.#clients.set(key, { socket, origin, onOutside, bytesRead: socket.bytesRead, waits: 0 });
  }

  /** Records that a server in this process has accepted, read from or written to a socket. */
  noteServer(socket: Socket): void {
    const key = serverKey(socket);
    const client = this.#clients.get(key);
    if (client !== undefined) client.waits = 0;
    if (this.#accepted.get(key) === socket) return;
    this.#accepted.set(key, socket);
    socket.once('close', () => {
      this.#closed.add(socket);
      if (!this.#clients.has(key)) this.#accepted.delete(key);
    });
  }

  /** Emits a server's event. An HTTP request's handler becomes part of the call that sent it. */
  serve(name: string, subject: unknown, emit: () => boolean): boolean {
    const socket: unknown = name === 'request' ? Reflect.get(Object(subject), 'socket') : subject;
    if (!(socket instanceof Socket)) return emit();
    this.noteServer(socket);
    const origin = this.#clients.get(serverKey(socket))?.origin;
    if (name !== 'request' || origin === undefined || !isTest(origin)) return emit();
    const request = subject as EventEmitter;
    const emitOnRequest = request.emit.bind(request);
    request.emit = (...args) => origin.enter(() => emitOnRequest(...args));
    return origin.enter(emit);
  }

  /** Returns whether this process is the server of a client's socket. */
  isLocal(socket: Socket): boolean {
    return this.#accepted.has(clientKey(socket));
  }

  isBusy(): boolean {
    const busy = [...this.#clients].filter(
      ([key, client]) => this.#isInTransit(key, client) && client.origin.party !== 'other',
    );
    for (const [, client] of busy) client.waits++;
    return busy.length > 0;
  }

  #isInTransit(key: string, { socket, bytesRead, onOutside, waits }: Client): boolean {
    const peer = this.#accepted.get(key);
    const isClosed = this.#closed.has(socket) && (peer === undefined || this.#closed.has(peer));
    if (isClosed) {
      this.#clients.delete(key);
      this.#accepted.delete(key);
    }
    if (peer === undefined) {
      // A server in this process accepts a connection before it can respond.
      const isOutside = socket.bytesRead > bytesRead || waits >= ACCEPT_WAITS;
      if (isOutside) onOutside?.();
      return onOutside !== undefined && !isOutside && !isClosed;
    }
    const isResponding = !socket.destroyed && peer.bytesWritten > socket.bytesRead;
    if (![socket, peer].some(({ destroyed, writableEnded }) => destroyed || writableEnded))
      return isResponding || socket.bytesWritten > peer.bytesRead;
    // The scheduler may hold back the end of a listed service's connection.
    return onOutside === undefined ? isResponding : !isClosed;
  }
}
