// The inputs and effects of a simulated client. Unlike a session, it also lists and watches keys.

import type { OperationOutcome } from '../client/outcome.ts';
import type { SessionEffect, SessionInput } from '../client/session.ts';
import type { StoreOperation, StoreResult } from '../kv/stream-operations.ts';
import { isStream } from '../kv/stream-operations.ts';

export type ClientInput = SessionInput<StoreOperation>;
export type ClientEffect = SessionEffect<StoreResult>;
export type StoreOutcome = OperationOutcome<StoreResult>;

/** Returns whether a bare session can handle the input. Streams need the client library. */
export function isSessionInput(input: ClientInput): input is SessionInput {
  return input.kind !== 'invoke' || !isStream(input.operation);
}
