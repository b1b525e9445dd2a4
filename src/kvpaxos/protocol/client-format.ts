// Chooses the wire format between clients and replicas, so that clients of every released version
// keep working when the cluster moves to a newer format.

import type { Format } from './configuration.ts';
import { COMMIT_FORMAT } from './configuration.ts';
import type { ClientMessage } from './message.ts';

/** The newest format that all client versions can read. */
const COMMON_CLIENT_FORMAT: Format = 2;

/** Returns the format for client traffic in a cluster that uses `format` internally. */
export function clientFormat(format: Format): Format {
  return format < COMMON_CLIENT_FORMAT ? format : COMMON_CLIENT_FORMAT;
}

/** Returns the oldest format that can represent a client message. */
export function minimumFormatOf(message: ClientMessage): Format {
  return message.kind === 'request' && message.operation.kind === 'commit' ? COMMIT_FORMAT : 1;
}

/**
 * Returns the format in which to send a request: `format`, or a newer format if the request
 * requires it.
 */
export function requestFormat(message: ClientMessage, format: Format): Format {
  const minimum = minimumFormatOf(message);
  return minimum > format ? minimum : format;
}
