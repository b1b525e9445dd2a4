/** Pairs requests with responses on one socket. */

import type { Codec, Marker, Pipeline, Query, Received, Request, Response } from './protocol.ts';
import { Reader } from './reader.ts';

type Reply = Received<Response>;

export const NO_REPLY: Reply = { bytes: Buffer.alloc(0), describe: () => '' };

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
    const result = this.ownWork?.then(work) ?? work();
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
