/** Splits a byte stream into messages. Parsers are generators that yield when they need more bytes. */

export type Parser<T> = Generator<void, T>;

const CRLF = Buffer.from('\r\n');

export class Reader {
  /** Whether the stream has ended. */
  hasEnded = false;
  #buffer = Buffer.alloc(0);
  /** The offset of the current message. */
  #start = 0;
  #position = 0;
  #end = 0;
  #parser: Parser<unknown> | null = null;

  push(chunk: Uint8Array): void {
    if (this.#end + chunk.length > this.#buffer.length) {
      // Earlier messages are views of the old buffer, so it is never overwritten.
      const buffer = Buffer.allocUnsafe(2 * (this.#end - this.#start + chunk.length));
      this.#end = this.#buffer.copy(buffer, 0, this.#start, this.#end);
      this.#position -= this.#start;
      this.#start = 0;
      this.#buffer = buffer;
    }
    this.#buffer.set(chunk, this.#end);
    this.#end += chunk.length;
  }

  /** Returns the next message with its bytes, or null if it is incomplete. */
  next<T>(parse: () => Parser<T>): (T & { readonly bytes: Buffer }) | null {
    if (this.#start === this.#end) return null;
    const { done, value } = (this.#parser ??= parse()).next();
    if (done !== true) return null;
    const bytes = this.#buffer.subarray(this.#start, this.#position);
    this.#parser = null;
    this.#start = this.#position;
    // V8 is many times slower if a property follows a leading spread.
    return Object.assign({}, value as T, { bytes });
  }

  /** Removes and returns all bytes that are not part of a complete message. */
  flush(): Buffer {
    const bytes = this.#buffer.subarray(this.#start, this.#end);
    this.#parser = null;
    this.#start = this.#position = this.#end;
    return bytes;
  }

  *peek(length: number): Parser<Buffer> {
    while (this.#end - this.#position < length) yield;
    return this.#buffer.subarray(this.#position, this.#position + length);
  }

  *take(length: number): Parser<Buffer> {
    if (!(length >= 0)) throw new RangeError(`a message has the invalid length ${length}`);
    while (this.#end - this.#position < length) yield;
    return this.#buffer.subarray(this.#position, (this.#position += length));
  }

  /** Reads a line that ends with CRLF, and returns it without the ending. */
  *line(): Parser<string> {
    for (; ; yield) {
      const start = this.#position;
      // Bytes beyond the end are uninitialized.
      const end = this.#buffer.indexOf(CRLF, start);
      if (end < 0 || end + CRLF.length > this.#end) continue;
      this.#position = end + CRLF.length;
      return this.#buffer.toString('latin1', start, end);
    }
  }

  /** Reads up to the end of the stream. */
  *rest(): Parser<Buffer> {
    while (!this.hasEnded) yield;
    return yield* this.take(this.#end - this.#position);
  }
}

/** Reads the fields of a complete message from left to right. */
export class Fields {
  readonly #bytes: Buffer;
  #offset = 0;

  constructor(bytes: Buffer) {
    this.#bytes = bytes;
  }

  get remaining(): number {
    return this.#bytes.length - this.#offset;
  }

  peekInt32LE(): number {
    return this.#bytes.readInt32LE(this.#offset);
  }

  take(length: number): Buffer {
    return this.#bytes.subarray(this.#offset, (this.#offset += length));
  }

  // A view from `take` costs more than most values, so the frequent ones are read in place.

  intBE(length: number): number {
    return this.#bytes.readIntBE((this.#offset += length) - length, length);
  }

  uintBE(length: number): number {
    return this.#bytes.readUIntBE((this.#offset += length) - length, length);
  }

  text(length: number): string {
    return this.#bytes.toString('utf8', this.#offset, (this.#offset += length));
  }

  skip(length: number): void {
    this.#offset += length;
  }

  /** Reads a string that ends with a zero byte. */
  string(): string {
    const end = this.#bytes.indexOf(0, this.#offset);
    const text = this.text(end < 0 ? this.remaining : end - this.#offset);
    this.#offset++;
    return text;
  }
}
