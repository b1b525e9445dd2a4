// Encodes and decodes messages, so that simulated runs test the wire format.

import { newWriter } from '../../../base/bytes.ts';
import { decodeMessage, encodeMessage } from '../../protocol/codec/message.ts';
import type { Format } from '../../protocol/configuration.ts';
import type { Message } from '../../protocol/message.ts';

/** Creating a view costs more than decoding a short message, so there is one for each length. */
const SHARED_BYTES = new Uint8Array(2048);
const SHARED_VIEWS = Array.from<Uint8Array | undefined>({ length: SHARED_BYTES.length + 1 });

export class WireCopier {
  readonly #writer = newWriter(0);
  /** A broadcast sends the same object several times. */
  #last: { readonly message: Message; readonly format: Format; readonly copy: Message } | null =
    null;

  #written(): Uint8Array {
    const { bytes, length } = this.#writer;
    if (bytes !== SHARED_BYTES) return bytes.subarray(0, length);
    return (SHARED_VIEWS[length] ??= bytes.subarray(0, length));
  }

  copy(message: Message, format: Format): Message {
    if (this.#last?.message === message && this.#last.format === format) return this.#last.copy;
    const writer = this.#writer;
    writer.bytes = SHARED_BYTES;
    writer.length = 0;
    encodeMessage(writer, message, format);
    const copy = decodeMessage(this.#written());
    this.#last = { message, format, copy };
    return copy;
  }
}
