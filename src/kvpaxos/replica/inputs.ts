// Classifies incoming messages and converts them to replica inputs.

import type { ReplicaId } from '../protocol/ids.ts';
import type { ClientMessage, ClientReply, Message } from '../protocol/message.ts';
import type { Input } from './io.ts';

/** The kinds of messages that replicas send to clients. */
export const REPLY_KINDS: ReadonlySet<string> = new Set<ClientReply['kind']>([
  'registered',
  'reply',
  'redirect',
  'busy',
  'refused',
  'expired',
  'changed',
  'unchanged',
]);

/** The kinds of messages that clients send to replicas. */
export const REQUEST_KINDS: ReadonlySet<string> = new Set<ClientMessage['kind']>([
  'register',
  'request',
  'read',
  'change',
]);

/** Returns whether the message is addressed to a client. */
export function isReply(message: Message): message is ClientReply {
  return REPLY_KINDS.has(message.kind);
}

export function isClientMessage(message: Message): message is ClientMessage {
  return REQUEST_KINDS.has(message.kind);
}

/** Converts a message to a replica input. Returns null if the message is addressed to a client. */
export function toReplicaInput(from: ReplicaId, message: Message): Input | null {
  if (isReply(message)) return null;
  if (isClientMessage(message)) return { kind: 'client', message };
  return { kind: 'message', from, message };
}
