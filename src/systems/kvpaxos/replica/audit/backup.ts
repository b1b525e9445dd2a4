// Whatever disk a replica starts from could be the only one that is left: what `kvpaxos restore` makes of it is a
// whole snapshot with all that the disk holds up to its first gap.

import { recoverAcceptor } from '../../paxos/acceptor.ts';
import type { ReplicaId } from '../../protocol/ids.ts';
import { nextSlot } from '../../protocol/ids.ts';
import type { DiskContents } from '../../protocol/record.ts';
import type { Found } from '../invariants/watched.ts';
import { salvage } from '../salvage.ts';
import { stateIn } from '../snapshots.ts';

export function wrongBackup(id: ReplicaId, disk: DiskContents): Found {
  const { snapshot, compactedTo, records } = disk;
  if (snapshot === null || snapshot.header.slot < compactedTo) return null;
  const { accepted } = recoverAcceptor(records);
  if (accepted.size === 0) return null;
  let end = snapshot.header.slot;
  while ((accepted.get(end)?.command ?? null) !== null) end = nextSlot(end);
  const saved = salvage(id, disk)?.snapshot;
  if (saved?.header.slot === end && stateIn(saved) !== null) return null;
  const detail = `has a disk of which a new cluster would not get the state before slot ${String(end)}`;
  return { id: 'snapshot-whole', detail };
}
