// The wire format of messages: a format byte, a kind byte, then the fields in order. Decoding
// inverts encoding and throws `DecodeError` on any other input, so that a damaged frame can be
// counted and dropped.

import type { Reader, Writer } from '../../../base/bytes.ts';
import { DecodeError, readU8, writeU8 } from '../../../base/bytes.ts';
import type { Format } from '../configuration.ts';
import type { Message } from '../message.ts';
import type { BodyCodecs, BodyCodec } from './body.ts';
import { CLIENT_CODECS } from './client-messages.ts';
import { beginValue, decodeValue, endValue } from './envelope.ts';
import { PEER_CODECS } from './peer-messages.ts';

const CODECS: BodyCodecs<Message> = { ...PEER_CODECS, ...CLIENT_CODECS };

const CODECS_BY_CODE: ReadonlyMap<number, BodyCodec<Message>> = new Map(
  Object.values(CODECS).map((codec) => [codec.code, codec]),
);

/** Appends one encoded message to `writer`. */
export function encodeMessage(writer: Writer, message: Message, format: Format): void {
  // TypeScript cannot infer that the codec for `message.kind` accepts this message.
  const codec = CODECS[message.kind] as BodyCodec<Message>;
  beginValue(writer, format);
  writeU8(writer, codec.code);
  codec.write(writer, message, format);
  endValue(writer);
}

function readMessage(reader: Reader, format: Format): Message {
  const at = reader.offset;
  const code = readU8(reader);
  const codec = CODECS_BY_CODE.get(code);
  if (codec === undefined) throw new DecodeError(`unknown message type ${String(code)}`, at);
  return codec.read(reader, format);
}

/** Decodes one whole message. Throws DecodeError with the offset of the first bad byte. */
export function decodeMessage(bytes: Uint8Array): Message {
  return decodeValue(bytes, readMessage);
}
