// Builds the initial disk contents for the replicas of a new cluster.

import { newKvStore } from '../kv/apply.ts';
import { newSessionTable } from '../kv/sessions.ts';
import type { Configuration } from '../protocol/configuration.ts';
import type { ReplicaId } from '../protocol/ids.ts';
import { slotAt } from '../protocol/ids.ts';
import type { DurableRecord } from '../protocol/record.ts';
import type { Snapshot } from '../protocol/snapshot.ts';
import { appliedDigest } from './digest.ts';

/** Returns a snapshot of the state before slot 0: an empty store with the initial configuration. */
export function initialSnapshot(configuration: Configuration): Snapshot {
  const timeMs = 0;
  const empty = { store: newKvStore(), sessions: newSessionTable(), configuration, timeMs };
  const header = {
    slot: slotAt(0),
    configuration,
    round: 0,
    timeMs,
    chunks: 1,
    digest: appliedDigest(empty),
  };
  return { header, chunks: [{ entries: [], sessions: [] }] };
}

/** Returns the initial log records for a member of the initial configuration. */
export function initialRecords(replica: ReplicaId): DurableRecord[] {
  return [{ kind: 'identity', replica, life: 0, base: slotAt(0) }];
}
