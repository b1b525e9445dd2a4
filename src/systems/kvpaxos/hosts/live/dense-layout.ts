// A replica that runs free keeps some ten thousand slots, a simulated one a few dozen. Called by the replica server.

import { DenseMap } from '../../../../base/dense-map.ts';
import type { Replica } from '../../replica/replica.ts';

const dense = <Key extends number, Value extends object>(map: Map<Key, Value>): Map<Key, Value> =>
  map instanceof DenseMap ? map : new DenseMap(map);

/**
 * Moves what a replica keeps by slot or by request into maps that are quick however much there is. Between two steps,
 * after its start and whenever it has begun to lead.
 */
export function layOutDensely(replica: Replica): void {
  const { acceptor, log, role } = replica;
  Object.assign(replica, { pending: dense(replica.pending) });
  Object.assign(acceptor, { accepted: dense(acceptor.accepted) });
  Object.assign(log, { decided: dense(log.decided) });
  if (role.kind === 'leader') Object.assign(role, { proposals: dense(role.proposals) });
}
