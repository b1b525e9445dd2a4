// Identifies the client to respond to when a proposal is applied.

import type { ClientId, Slot } from '../protocol/ids.ts';

/** A client that waits for the request or configuration change proposed at `slot`. */
export interface WaitingClient {
  readonly client: ClientId;
  readonly request: number;
  readonly slot: Slot;
}
