// The types of the tables that pair each message kind with its encoder and decoder.

import type { Reader, Writer } from '../../../base/bytes.ts';
import type { Message } from '../message.ts';
import type { Format } from '../configuration.ts';

/** The encoder and decoder for one kind of message. */
export interface BodyCodec<M extends Message> {
  /** The code that identifies this kind on the wire. Never reuse a code for another kind. */
  readonly code: number;
  write(writer: Writer, message: M, format: Format): void;
  read(reader: Reader, format: Format): M;
}

/** One codec for each kind of message in `M`. */
export type BodyCodecs<M extends Message> = {
  readonly [K in M['kind']]: BodyCodec<Extract<M, { readonly kind: K }>>;
};
