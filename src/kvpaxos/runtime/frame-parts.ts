// Encodes and decodes the protocol messages inside a frame.

import { DecodeError, newWriter } from '../../base/bytes.ts';
import { decodeMessage, encodeMessage } from '../protocol/codec/message.ts';
import type { Format } from '../protocol/configuration.ts';
import type { Message, PeerMessage } from '../protocol/message.ts';
import { isClientMessage, isReply } from '../replica/inputs.ts';
import { copyPart } from './frame.ts';

const scratch = newWriter(4096);

let lastMessage: Message | null = null;
let lastFormat: Format | null = null;
let lastPart: Uint8Array = new Uint8Array(0);

/** Encodes a message. The last result is cached, so a broadcast message is encoded only once. */
export function encodePart(message: Message, format: Format): Uint8Array {
  if (message === lastMessage && format === lastFormat) return lastPart;
  scratch.length = 0;
  encodeMessage(scratch, message, format);
  lastPart = copyPart(scratch.bytes, scratch.length);
  lastMessage = message;
  lastFormat = format;
  return lastPart;
}

export function isPeerMessage(message: Message): message is PeerMessage {
  return !isClientMessage(message) && !isReply(message);
}

/**
 * Decodes a frame's messages and passes them to `onMessage` in order. A malformed or unexpected
 * message is reported to `onInvalid` and does not affect the other messages.
 */
export function decodeParts<Expected extends Message>(
  parts: readonly Uint8Array[],
  isExpected: (message: Message) => message is Expected,
  onMessage: (message: Expected) => void,
  onInvalid: (description: string) => void,
): void {
  for (const part of parts) {
    let message: Message;
    try {
      message = decodeMessage(part);
    } catch (error) {
      if (!(error instanceof DecodeError)) throw error;
      onInvalid(`a message: ${error.message}`);
      continue;
    }
    if (isExpected(message)) onMessage(message);
    else onInvalid(`a message of unexpected kind ${message.kind}`);
  }
}
