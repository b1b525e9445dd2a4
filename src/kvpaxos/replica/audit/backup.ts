// Checks disaster recovery on every disk that a replica starts from, because any disk could be the
// last surviving copy. `kvpaxos restore` must produce a valid snapshot with all commands up to the
// first gap, and replicas must reject incomplete snapshots.

import { recoverAcceptor } from '../../paxos/acceptor.ts';
import type { ReplicaId } from '../../protocol/ids.ts';
import { nextSlot } from '../../protocol/ids.ts';
import type { DiskContents } from '../../protocol/record.ts';
import type { InvariantResult } from '../invariants/tracking.ts';
import type { Replica } from '../replica.ts';
import { newReplica } from '../replica.ts';
import { salvage } from '../salvage.ts';
import { restoreSnapshot, stateFromSnapshot } from '../snapshots.ts';

export function auditBackup(id: ReplicaId, disk: DiskContents): InvariantResult {
  const { snapshot, compactedTo, records } = disk;
  if (snapshot === null || snapshot.header.slot < compactedTo) return null;
  const { accepted } = recoverAcceptor(records);
  if (accepted.size === 0) return null;
  let end = snapshot.header.slot;
  while ((accepted.get(end)?.command ?? null) !== null) end = nextSlot(end);
  const saved = salvage(id, disk)?.snapshot;
  if (saved?.header.slot === end && stateFromSnapshot(saved) !== null) return null;
  const detail = `has a disk from which kvpaxos restore fails to recover the state before slot ${String(end)}`;
  return { id: 'snapshot-whole', detail };
}

/**
 * Checks that a scratch replica rejects the snapshot when a chunk is missing. Injected disk faults
 * never reach this validation, because checksums catch them first.
 */
export function auditIncompleteSnapshot(
  { id, rules }: Replica,
  { snapshot }: DiskContents,
): InvariantResult {
  if (snapshot === null || snapshot.header.slot === 0 || snapshot.chunks.length === 0) return null;
  const incomplete = { ...snapshot, chunks: snapshot.chunks.slice(1) };
  if (!restoreSnapshot(newReplica(id, [], rules), incomplete)) return null;
  return {
    id: 'snapshot-whole',
    detail: 'would restore a snapshot whose first chunk is missing instead of rejecting it',
  };
}
