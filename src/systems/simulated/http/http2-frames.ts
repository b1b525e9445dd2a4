// Passes the bytes of a connection to a native HTTP/2 session, one frame at a time. nghttp2 limits the
// rate at which a client cancels streams by the real clock, so that limit is applied here instead.

import http2 from 'node:http2';
import type { SimulatedProcess } from '../process.ts';
import { symbolOf } from '../runtime/bindings.ts';

const PREFACE_BYTES = 24;
/** The offsets in a frame's header, which starts with the length of its payload. */
const HEADER = { lengthBytes: 3, type: 3, streamId: 5, bytes: 9 } as const;
const RESET = { type: 3, payloadBytes: 4 } as const;
const STREAM_ID_MASK = 0x7f_ff_ff_ff;
/** The token bucket of nghttp2. A server sends GOAWAY when a reset finds it empty. */
const RESET_LIMIT = { burst: 1000, perSecond: 33 } as const;

const hidden = <T>(owner: object, name: string): T =>
  Reflect.get(owner, symbolOf(owner, name)) as T;

export class FrameReader {
  readonly #process: SimulatedProcess;
  readonly #session: http2.Http2Session;
  readonly #isServer: boolean;
  readonly #deliver: (bytes: Buffer) => void;
  /** The start of a header or of a reset, which the session has not seen. */
  #held = Buffer.alloc(0);
  #payloadBytes: number;
  #resets = 0;
  #tokens: number = RESET_LIMIT.burst;
  #refilledSecond = 0;

  constructor(process: SimulatedProcess, handle: object, deliver: (bytes: Buffer) => void) {
    this.#process = process;
    this.#session = hidden(handle, 'owner_symbol');
    this.#isServer = this.#session.type === http2.constants.NGHTTP2_SESSION_SERVER;
    this.#deliver = deliver;
    this.#payloadBytes = this.#isServer ? PREFACE_BYTES : 0;
  }

  /** The number of bytes that complete the current header or payload. A read must not have more. */
  get missingBytes(): number {
    return this.#payloadBytes || HEADER.bytes - this.#held.length;
  }

  read(bytes: Buffer): void {
    const isPayload = this.#payloadBytes > 0;
    if (isPayload) this.#payloadBytes -= bytes.length;
    if (isPayload && this.#held.length === 0) return this.#deliver(bytes);
    const frame = (this.#held = Buffer.concat([this.#held, bytes]));
    if (!isPayload) {
      if (frame.length < HEADER.bytes) return;
      this.#payloadBytes = frame.readUIntBE(0, HEADER.lengthBytes);
      const isReset =
        frame[HEADER.type] === RESET.type && this.#payloadBytes === RESET.payloadBytes;
      if (isReset && this.#isServer) return;
    } else if (this.#payloadBytes > 0) return;
    this.#held = Buffer.alloc(0);
    if (isPayload) this.#reset(frame);
    else this.#deliver(frame);
  }

  #reset(frame: Buffer): void {
    if (!this.#takeToken()) {
      // The real clock may have refilled the native bucket, and so many copies empty it in any case.
      const copies = this.#resets === Infinity ? 1 : 2 * RESET_LIMIT.burst;
      this.#resets = Infinity;
      this.#deliver(Buffer.alloc(copies * frame.length, frame));
    } else if (++this.#resets <= RESET_LIMIT.burst) this.#deliver(frame);
    else this.#closeStream(frame);
  }

  #takeToken(): boolean {
    const second = Math.floor(this.#process.now() / 1000);
    const refill = (second - this.#refilledSecond) * RESET_LIMIT.perSecond;
    this.#tokens = Math.min(RESET_LIMIT.burst, this.#tokens + refill);
    this.#refilledSecond = second;
    if (this.#tokens === 0) return false;
    this.#tokens--;
    return true;
  }

  /** Has the effect of the reset, without a token from the native bucket. The client ignores the answer. */
  #closeStream(frame: Buffer): void {
    const { streams } = hidden<{ streams: Map<number, object> }>(this.#session, 'state');
    const stream = streams.get(frame.readUInt32BE(HEADER.streamId) & STREAM_ID_MASK);
    const handle =
      stream && hidden<{ rstStream(code: number): void } | undefined>(stream, 'kHandle');
    handle?.rstStream(frame.readUInt32BE(HEADER.bytes));
  }
}
