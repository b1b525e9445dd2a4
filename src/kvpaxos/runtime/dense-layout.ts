// Switches a replica to maps optimized for many entries. A live replica keeps tens of thousands of
// slots, whereas a simulated replica keeps a few dozen.

import { DenseMap } from '../../base/dense-map.ts';
import type { Replica } from '../replica/replica.ts';

const toDenseMap = <Key extends number, Value extends object>(
  map: Map<Key, Value>,
): Map<Key, Value> => (map instanceof DenseMap ? map : new DenseMap(map));

/**
 * Converts the replica's per-slot and per-request maps to `DenseMap`s. Call this between protocol
 * steps, after startup and whenever the replica becomes the leader.
 */
export function useDenseMaps(replica: Replica): void {
  const { acceptor, log, role } = replica;
  Object.assign(replica, { pending: toDenseMap(replica.pending) });
  Object.assign(acceptor, { accepted: toDenseMap(acceptor.accepted) });
  Object.assign(log, { decided: toDenseMap(log.decided) });
  if (role.kind === 'leader') Object.assign(role, { proposals: toDenseMap(role.proposals) });
}
