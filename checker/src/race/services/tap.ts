/** Diverts the incoming bytes of a socket that may already be in use, and writes to it directly. */

import net from 'node:net';
import { Replacements } from '../engine/replacements.ts';

const { _write: nativeWrite, _final: nativeFinal } = net.Socket.prototype;

type Done = (error?: Error | null) => void;

export interface TapListener {
  /** Takes bytes from the server. Null marks the end of the stream. */
  onData(chunk: Uint8Array | null): void;
  /** The application has ended its side. `finish` passes that on to the server. */
  onEnd(finish: () => void): void;
  /** Calls the application's listeners for an event of the socket. */
  onEvent(name: string | symbol, emit: () => boolean): boolean;
}

/** Returns one of Node's internal symbols, which a socket with the `onread` option uses. */
const symbolOf = (socket: net.Socket, name: string): symbol =>
  Object.getOwnPropertySymbols(socket).find(({ description }) => description === name) ?? Symbol();

export const hasSymbol = (socket: net.Socket, name: string): boolean =>
  symbolOf(socket, name) in socket;

/** A tap may outlive its race, until the server has answered a query of that race. */
export const tappedSockets = new WeakSet<net.Socket>();

export class Tap {
  /** Passes bytes on to the application. Null ends the stream. */
  readonly deliver: (bytes: Buffer | null) => void;
  readonly #socket: net.Socket;
  readonly #replacements = new Replacements();
  readonly #writes: Buffer[] = [];
  #onWritten = (): void => undefined;

  constructor(socket: net.Socket, listener: TapListener) {
    this.#socket = socket;
    tappedSockets.add(socket);
    this.#replacements.onUndo(() => tappedSockets.delete(socket));
    const push = socket.push.bind(socket);
    const callbackKey = symbolOf(socket, 'kBufferCb');
    const onRead: unknown = Reflect.get(socket, callbackKey);
    this.deliver = (bytes) => {
      if (bytes !== null && typeof onRead === 'function') onRead.call(socket, bytes.length, bytes);
      else push(bytes);
      if (bytes === null) socket.read(0);
    };
    if (typeof onRead === 'function') {
      Reflect.set(socket, callbackKey, (length: number, buffer: Uint8Array) =>
        listener.onData(buffer.subarray(0, length)),
      );
      this.#replacements.onUndo(() => Reflect.set(socket, callbackKey, onRead));
    }
    this.#replacements.replace(socket, 'push', () => (chunk: Uint8Array | null) => {
      listener.onData(chunk);
      return true;
    });
    this.#replacements.replace(socket, '_final', () => (done: Done) => {
      listener.onEnd(() => nativeFinal.call(socket, done));
    });
    this.#replacements.replace(
      socket,
      'emit',
      (emit) =>
        (name: string | symbol, ...args: unknown[]) =>
          listener.onEvent(name, () => Reflect.apply(emit, socket, [name, ...args]) as boolean),
    );
  }

  /** Writes to the server. A TLS socket accepts only one write at a time. */
  write(bytes: Buffer): void {
    if (this.#writes.push(bytes) === 1) this.#writeNext();
  }

  #writeNext(): void {
    const [bytes] = this.#writes;
    if (bytes === undefined || this.#socket.destroyed) return this.#onWritten();
    nativeWrite.call(this.#socket, bytes, 'buffer' as BufferEncoding, (error) => {
      if (error) this.#socket.destroy(error);
      this.#writes.shift();
      this.#writeNext();
    });
  }

  /** Restores the socket. The application's next write waits for the writes that are in progress. */
  remove(): void {
    this.#replacements.undo();
    if (this.#writes.length === 0) return;
    const socket = this.#socket as Required<net.Socket>;
    const holds = new Replacements();
    let resume = (): void => undefined;
    for (const name of ['_write', '_writev'] as const) {
      holds.replace(socket, name, () => (...args: unknown[]) => {
        resume = () => Reflect.apply(socket[name], socket, args) as void;
      });
    }
    this.#onWritten = () => {
      holds.undo();
      resume();
    };
  }
}
