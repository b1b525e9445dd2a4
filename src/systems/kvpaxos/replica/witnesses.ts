// Weighs the digests of voters. A copy of an unconfirmed snapshot repeats every mistake of its
// source, so the two are one witness.

import type { ReplicaId } from '../protocol/ids.ts';

/** Returns the source of a replica's state: the replica itself unless it is a copy, if known. */
type SourceOf = (id: ReplicaId) => ReplicaId | undefined;

/** Returns a replica and all that its state derives from, or null if one source is unknown. */
function lineageOf(id: ReplicaId, sourceOf: SourceOf): ReplicaId[] | null {
  const lineage: ReplicaId[] = [];
  for (let next: ReplicaId | undefined = id; next !== undefined; next = sourceOf(next)) {
    if (lineage.includes(next)) return lineage;
    lineage.push(next);
  }
  return null;
}

/**
 * Returns whether a group of voters has more independent witnesses than there are other voters.
 * Without copies, that is a majority. All voters together are always decisive.
 */
export function isDecisive(
  group: readonly ReplicaId[],
  voterCount: number,
  sourceOf: SourceOf,
): boolean {
  const counted = new Set<ReplicaId>();
  let witnesses = 0;
  for (const voter of group) {
    const lineage = lineageOf(voter, sourceOf);
    if (lineage === null || lineage.some((id) => counted.has(id))) continue;
    for (const id of lineage) counted.add(id);
    witnesses++;
  }
  return Math.max(1, witnesses) > voterCount - group.length;
}
