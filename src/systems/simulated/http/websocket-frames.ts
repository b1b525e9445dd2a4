// Decodes one direction of a WebSocket connection (RFC 6455), with compression (RFC 7692).

import { constants, inflateRawSync } from 'node:zlib';
import { tryOr } from '../fs/disk.ts';
import { outside } from '../world.ts';

export const OPCODE = { close: 8, ping: 9, pong: 10 } as const;

const FINAL = 0x80;
const COMPRESSED = 0x40;
const MASKED = 0x80;

/** The sender removes these bytes from the end of a compressed message. */
const DEFLATE_TAIL = Buffer.from([0, 0, 0xff, 0xff]);
const WINDOW_BYTES = 2 ** 15;
const MESSAGE_BYTES_MAX = 2 ** 26;

export interface WebSocketMessage {
  readonly opcode: number;
  /** Null if the message could not be decompressed. */
  readonly payload: Buffer | null;
}

interface Frame {
  readonly flags: number;
  readonly payload: Buffer;
}

export class WebSocketDecoder {
  #bytes = Buffer.alloc(0);
  readonly #fragments: Frame[] = [];
  /** A compressed message may refer to the end of the earlier ones. */
  #window = Buffer.alloc(0);

  /** Returns the messages that the bytes complete. */
  decode(bytes: Buffer): WebSocketMessage[] {
    this.#bytes = Buffer.concat([this.#bytes, bytes]);
    const messages: WebSocketMessage[] = [];
    for (let frame = this.#takeFrame(); frame !== null; frame = this.#takeFrame()) {
      // A control frame may come between the fragments of a message.
      const frames = (frame.flags & 0xf) >= OPCODE.close ? [] : this.#fragments;
      frames.push(frame);
      if ((frame.flags & FINAL) === 0) continue;
      const [{ flags } = frame] = frames;
      const payload = Buffer.concat(frames.splice(0).map((part) => part.payload));
      messages.push({
        opcode: flags & 0xf,
        payload: (flags & COMPRESSED) === 0 ? payload : tryOr(null, () => this.#inflate(payload)),
      });
    }
    return messages;
  }

  #takeFrame(): Frame | null {
    const bytes = this.#bytes;
    const [flags = 0, second = 0] = bytes;
    const short = second & ~MASKED;
    const maskAt = short === 127 ? 10 : short === 126 ? 4 : 2;
    const start = maskAt + (second === short ? 0 : 4);
    if (bytes.length < start) return null;
    const length =
      short === 127 ? bytes.readUIntBE(4, 6) : short === 126 ? bytes.readUInt16BE(2) : short;
    if (bytes.length < start + length) return null;
    const mask = bytes.subarray(maskAt, start);
    const payload = bytes.subarray(start, start + length);
    this.#bytes = bytes.subarray(start + length);
    return { flags, payload: Buffer.from(payload.map((byte, at) => byte ^ (mask[at % 4] ?? 0))) };
  }

  #inflate(compressed: Buffer): Buffer {
    const options = {
      dictionary: this.#window,
      finishFlush: constants.Z_SYNC_FLUSH,
      maxOutputLength: MESSAGE_BYTES_MAX,
    };
    this.#window = Buffer.alloc(0);
    const payload = outside(() =>
      inflateRawSync(Buffer.concat([compressed, DEFLATE_TAIL]), options),
    );
    this.#window = Buffer.concat([options.dictionary, payload]).subarray(-WINDOW_BYTES);
    return payload;
  }
}
