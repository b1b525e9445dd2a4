import type { Codec } from '../../wire/protocol.ts';
import type { ConnectionContext } from './connection-context.ts';
import type { Exchange } from './exchange.ts';

/** Gives a call the rows of its response in the order that the conditions of the run ask for. */
export function withRowOrder<R extends { readonly bytes: Buffer }>(
  { host, settings }: ConnectionContext,
  { party, request: { content } }: Exchange,
  codec: Codec,
  response: R,
): R {
  if (party !== 'call' || content === undefined || codec.rotateRows === undefined) return response;
  if (!host.gate.rotatesRows(settings.name, content)) return response;
  return { ...response, bytes: codec.rotateRows(response.bytes) };
}
