// The IDs with which the simulator carries the client library's traffic as ordinary client messages.

import type { ClientId } from '../protocol/ids.ts';
import { clientId } from '../protocol/ids.ts';

/**
 * A query travels as a `read` whose key is the query's text, and its answer as a `reply`. Their
 * request IDs, and the IDs of the timers that belong to no request, start here.
 */
export const FIRST_QUERY_ID = 1_000_000;

/** The library needs a new client ID for each session. The IDs of one client are this far apart. */
const SESSION_STRIDE = 10_000_000;
const SESSIONS_MAX = 400;

export const libraryClientId = (name: number, nthSession: number): ClientId =>
  clientId(name + (nthSession % SESSIONS_MAX) * SESSION_STRIDE);

/** Returns the number by which the simulator and its traces know the owner of a client ID. */
export const ownerOf = (client: number): number =>
  client < SESSIONS_MAX * SESSION_STRIDE ? client % SESSION_STRIDE : client;
