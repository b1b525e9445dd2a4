// Collects and decompresses the body of a response to a simulated `fetch`.

import type { Transform } from 'node:stream';
import zlib from 'node:zlib';
import { refuse } from '../process.ts';
import type { ResponseHead } from './fetch-parser.ts';
import { headerOf } from './fetch-parser.ts';
import type { Outgoing } from './fetch-request.ts';

/** The built-in `fetch` accepts a compressed body that is cut short. */
const unzip = (): Transform => zlib.createUnzip({ finishFlush: zlib.constants.Z_SYNC_FLUSH });

const DECODERS: ReadonlyMap<string, () => Transform> = new Map([
  ['gzip', unzip],
  ['x-gzip', unzip],
  ['deflate', unzip],
  ['br', () => zlib.createBrotliDecompress({ finishFlush: zlib.constants.BROTLI_OPERATION_FLUSH })],
  ['zstd', () => refuse('fetch with a zstd response')],
]);

const UNREAD_BYTES_MAX = 65_536;

/** The request whose connection delivers a body. Both calls do nothing once the body has arrived. */
export interface BodySource {
  /** Continues to deliver data, because the body is no longer full. */
  resume(): void;
  abort(reason: unknown): void;
}

/** The body of a response. A short one arrives and frees its connection even if the program never reads it. */
export class IncomingBody {
  readonly head: ResponseHead;
  readonly signal: AbortSignal | null;
  readonly isNull: boolean;
  /** The number of responses, including clones, that have not canceled the body. */
  readers = 0;
  readonly #source: BodySource;
  readonly #chunks: Buffer[] = [];
  /** The first of the streams that decompress the body. */
  #decoder: Transform | undefined;
  #expectsZlibHeader = false;
  /** The bytes that may still arrive before the program has to read. */
  #room = UNREAD_BYTES_MAX;
  #isComplete = false;
  #failure: { readonly reason: unknown } | null = null;
  readonly #waiters: (() => void)[] = [];

  constructor(head: ResponseHead, { method, signal }: Outgoing, source: BodySource) {
    const { status } = head;
    this.head = head;
    this.signal = signal;
    this.#source = source;
    this.isNull = method === 'HEAD' || status === 204 || status === 205 || status === 304;
    const codings = this.isNull ? null : headerOf(head, 'content-encoding');
    if (codings !== null)
      this.#decode(
        codings
          .toLowerCase()
          .trim()
          .split(/\s*,\s*/),
      );
  }

  #decode(codings: readonly string[]): void {
    if (!codings.every((name) => DECODERS.has(name))) return;
    const decoders = codings.flatMap((name) => DECODERS.get(name)?.() ?? []).reverse();
    for (const decoder of decoders)
      decoder.on('error', (cause) => {
        const error = new TypeError('terminated', { cause });
        this.fail(error);
        this.#source.abort(error);
      });
    decoders
      .reduce((from, to) => from.pipe(to))
      .on('data', (chunk: Buffer) => this.#add(chunk))
      .on('end', () => this.#complete());
    this.#decoder = decoders[0];
    this.#expectsZlibHeader = codings.at(-1) === 'deflate';
  }

  /** Whether the connection must wait for the program to read. */
  get isFull(): boolean {
    return this.#room < 0;
  }

  write(bytes: Buffer): void {
    if (this.#expectsZlibHeader && ((bytes[0] ?? 0) & 15) !== 8)
      refuse('fetch with a raw deflate response');
    this.#expectsZlibHeader = false;
    if (this.#decoder === undefined) this.#add(bytes);
    else this.#decoder.write(bytes);
  }

  end(): void {
    if (this.#decoder === undefined) this.#complete();
    else this.#decoder.end();
  }

  fail(reason: unknown): void {
    this.#failure ??= { reason };
    this.#wake();
  }

  #add(chunk: Buffer): void {
    this.#chunks.push(chunk);
    this.#room -= chunk.length;
    this.#wake();
  }

  #complete(): void {
    this.#isComplete = true;
    this.#wake();
  }

  #wake(): void {
    if (this.#waiters.length > 0) for (const wake of this.#waiters.splice(0)) wake();
  }

  /** Lets that many bytes arrive. Resolves after the next data, the end or a failure. */
  #admit(bytes: number): Promise<void> {
    return new Promise((resolve) => {
      this.#waiters.push(resolve);
      this.#room = Math.max(this.#room, bytes);
      this.#source.resume();
    });
  }

  /** An abort also discards a body that has arrived. */
  #throwIfFailed(): void {
    if (this.#failure !== null) throw this.#failure.reason;
    this.signal?.throwIfAborted();
  }

  /** Waits for the whole body, and converts it. */
  async read<T>(convert: (bytes: Buffer) => T): Promise<T> {
    for (this.#throwIfFailed(); !this.#isComplete; this.#throwIfFailed())
      await this.#admit(Infinity);
    const [first] = this.#chunks;
    return convert(first && this.#chunks.length === 1 ? first : Buffer.concat(this.#chunks));
  }

  stream(): ReadableStream<Uint8Array> {
    let isCanceled = false;
    let next = 0;
    return new ReadableStream({
      type: 'bytes',
      pull: async (controller) => {
        this.#throwIfFailed();
        while (next === this.#chunks.length && !this.#isComplete) {
          await this.#admit(UNREAD_BYTES_MAX);
          if (isCanceled) return;
          this.#throwIfFailed();
        }
        const chunk = this.#chunks[next++];
        if (chunk !== undefined) return controller.enqueue(new Uint8Array(chunk));
        controller.close();
        controller.byobRequest?.respond(0);
      },
      cancel: (reason) => {
        isCanceled = true;
        if (--this.readers === 0) this.#source.abort(reason);
      },
    });
  }
}
