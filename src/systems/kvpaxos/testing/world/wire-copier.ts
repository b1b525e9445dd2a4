// Encodes and decodes messages, so that simulated runs test the wire format.

import { newWriter } from '../../../../base/bytes.ts';
import { decodeMessage, encodeMessage } from '../../protocol/codec/message.ts';
import type { Format } from '../../protocol/configuration.ts';
import type { Message } from '../../protocol/message.ts';

export class WireCopier {
  readonly #writer = newWriter();
  /** A broadcast sends the same object several times. */
  #last: { readonly message: Message; readonly format: Format; readonly copy: Message } | null =
    null;

  copy(message: Message, format: Format): Message {
    if (this.#last?.message === message && this.#last.format === format) return this.#last.copy;
    const writer = this.#writer;
    writer.length = 0;
    encodeMessage(writer, message, format);
    const copy = decodeMessage(writer.bytes.subarray(0, writer.length));
    this.#last = { message, format, copy };
    return copy;
  }
}
