// Rejects the large requests for which a replica has no memory.

import { CLIENT_SHARES, SMALL_REQUEST_UNITS } from '../protocol/client-memory.ts';
import type { ClientMessage, ClientReply } from '../protocol/message.ts';
import { UNIT_BYTES } from '../replica/quota.ts';
import type { Replica } from '../replica/replica.ts';

/** The room that a commit needs for each key that it writes, given that the log holds many commits. */
const COMMIT_KEY_BYTES = 2048;

export const isLongRead = (message: ClientMessage): boolean =>
  message.kind === 'read' && message.key.length > SMALL_REQUEST_UNITS;

function waitingReadBytes({ reads, followerReads }: Replica): number {
  let units = 0;
  for (const { reader } of reads) if (reader.kind === 'client') units += reader.key.length;
  for (const { key } of followerReads.values()) units += key.length;
  return units * UNIT_BYTES;
}

/** Returns the reply that rejects a message, or null if the replica has room for it. */
export function rejectionOf(replica: Replica, message: ClientMessage): ClientReply | null {
  const { client, request } = message;
  const { clientBytes } = replica.capacity;
  if (isLongRead(message) && waitingReadBytes(replica) >= CLIENT_SHARES.reads * clientBytes)
    return { kind: 'busy', client, request };
  const commit = message.kind === 'request' ? message.operation : null;
  if (commit?.kind !== 'commit' || replica.role.kind !== 'leader') return null;
  const keysMax = Math.floor(clientBytes / COMMIT_KEY_BYTES);
  if (Object.keys(commit.set).length <= keysMax) return null;
  const reason = `the commit writes more than ${String(keysMax)} keys; split it, or give the replicas more memory`;
  // Another leader may have accepted an earlier attempt, which `refused` would deny.
  return { kind: 'unchanged', client, request, reason };
}
