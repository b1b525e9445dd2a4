// Where a reign ends. What comes of going on beyond that takes several more faults at the right moments.

import type { Found } from '../invariants/watched.ts';
import type { Replica } from '../replica.ts';

const overdue = (detail: string): Found => ({ id: 'reign-ends', detail });

export function wrongReign({ role, leader, id, log }: Replica): Found {
  if (role.kind !== 'leader') {
    return leader === id ? overdue('leads no more, and still names itself as the leader') : null;
  }
  const { barrier, nextSlot } = role;
  if (barrier !== null && nextSlot > barrier + 1) {
    return overdue(`proposes beyond the configuration at slot ${String(barrier)}`);
  }
  if (barrier !== null || !log.decided.has(nextSlot)) return null;
  return overdue(`leads on although another one has decided slot ${String(nextSlot)}`);
}
