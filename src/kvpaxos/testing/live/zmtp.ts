// Splits a ZeroMQ byte stream into whole messages, which a proxy can drop, delay or duplicate
// without breaking the connection. Control traffic (the greeting and commands) is marked
// separately, because it must always be delivered. See ZMTP 3.1 (RFC 37), sections "Greeting" and
// "Framing".

const GREETING_BYTES = 64;

const FLAG_MORE = 1;
const FLAG_LONG = 2;
const FLAG_COMMAND = 4;

export interface ZmtpUnit {
  readonly bytes: Buffer;
  /** True for a complete message of one or more frames, and false for control traffic. */
  readonly isMessage: boolean;
}

/** Incrementally parses one direction of a connection from chunks of any size. */
export class ZmtpSplitter {
  #missingGreetingBytes = GREETING_BYTES;
  #buffer: Buffer = Buffer.alloc(0);
  /** Chunks of an incomplete frame. They are concatenated only when the whole frame has arrived. */
  #chunks: Buffer[] = [];
  #missingBytes = 0;
  /** The frames received so far of an incomplete multipart message. */
  #messageFrames: Buffer[] = [];

  /** Consumes a chunk and returns the messages and control data that are now complete. */
  push(chunk: Buffer): ZmtpUnit[] {
    this.#chunks.push(chunk);
    this.#missingBytes -= chunk.length;
    if (this.#missingBytes > 0) return [];
    this.#buffer = Buffer.concat([this.#buffer, ...this.#chunks.splice(0)]);
    const units: ZmtpUnit[] = [];
    // Forward a partial greeting immediately. Each side waits for the start of the other's greeting
    // before it sends the rest of its own.
    if (this.#missingGreetingBytes > 0) {
      const bytes = this.#consume(this.#missingGreetingBytes);
      this.#missingGreetingBytes -= bytes.length;
      units.push({ bytes, isMessage: false });
    }
    for (let size = this.#frameBytes(); size !== null; size = this.#frameBytes()) {
      const unit = this.#handleFrame(this.#consume(size));
      if (unit !== null) units.push(unit);
    }
    return units;
  }

  #consume(size: number): Buffer {
    const bytes = this.#buffer.subarray(0, size);
    this.#buffer = this.#buffer.subarray(size);
    return bytes;
  }

  /** Returns the size of the next frame, or null if the frame has not fully arrived. */
  #frameBytes(): number | null {
    const flags = this.#buffer[0];
    if (flags === undefined) return null;
    const isLong = (flags & FLAG_LONG) !== 0;
    const headerBytes = isLong ? 9 : 2;
    if (this.#buffer.length < headerBytes) return null;
    const bodyBytes = isLong ? Number(this.#buffer.readBigUInt64BE(1)) : (this.#buffer[1] ?? 0);
    const size = headerBytes + bodyBytes;
    this.#missingBytes = Math.max(0, size - this.#buffer.length);
    return this.#missingBytes > 0 ? null : size;
  }

  #handleFrame(frame: Buffer): ZmtpUnit | null {
    const flags = frame[0] ?? 0;
    if ((flags & FLAG_COMMAND) !== 0) return { bytes: frame, isMessage: false };
    this.#messageFrames.push(frame);
    if ((flags & FLAG_MORE) !== 0) return null;
    const bytes = this.#messageFrames.length === 1 ? frame : Buffer.concat(this.#messageFrames);
    this.#messageFrames = [];
    return { bytes, isMessage: true };
  }
}
