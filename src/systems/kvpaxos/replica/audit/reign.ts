// Where a reign ends. What comes of going on beyond that takes several more faults at the right moments.

import type { Leader } from '../../paxos/proposer.ts';
import { succeeds } from '../../protocol/command.ts';
import type { Found } from '../invariants/watched.ts';
import type { Replica } from '../replica.ts';

const overdue = (detail: string): Found => ({ id: 'reign-ends', detail });

/** The slot at which its reign ends, by what it has proposed: its own note may have moved on. */
function endOf({ barrier, proposals, configuration }: Leader): number | null {
  if (barrier === null) return null;
  const ending = [...proposals].filter(([, { entry }]) => succeeds(entry.command, configuration));
  return Math.min(barrier, ...ending.map(([slot]) => slot));
}

export function wrongReign({ role, leader, id, log }: Replica): Found {
  if (role.kind !== 'leader') {
    return leader === id ? overdue('leads no more, and still names itself as the leader') : null;
  }
  const { nextSlot } = role;
  const barrier = endOf(role);
  if (barrier !== null && nextSlot > barrier + 1) {
    return overdue(`proposes beyond the configuration at slot ${String(barrier)}`);
  }
  if (barrier !== null || !log.decided.has(nextSlot)) return null;
  return overdue(`leads on although another one has decided slot ${String(nextSlot)}`);
}
