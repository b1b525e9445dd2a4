// Checks that a leader stops when its term must end. A leader that continues causes a
// client-visible failure only after several more precisely timed faults.

import type { Leader } from '../../paxos/proposer.ts';
import { isNextConfiguration } from '../../protocol/command.ts';
import type { InvariantResult } from '../invariants/tracking.ts';
import type { Replica } from '../replica.ts';

const termViolation = (detail: string): InvariantResult => ({ id: 'reign-ends', detail });

/**
 * Returns the slot of the leader's pending configuration change, after which it must propose
 * nothing, or null if there is no such change. `barrier` should hold this slot, but the proposals
 * are also inspected in case a bug has moved it.
 */
function lastSlotOfTerm({ barrier, proposals, configuration }: Leader): number | null {
  if (barrier === null) return null;
  const reconfigurations = [...proposals].filter(([, { entry }]) =>
    isNextConfiguration(entry.command, configuration),
  );
  return Math.min(barrier, ...reconfigurations.map(([slot]) => slot));
}

export function auditTerm({ role, leader, id, log }: Replica): InvariantResult {
  if (role.kind !== 'leader') {
    return leader === id
      ? termViolation('has stepped down but still reports itself as the leader')
      : null;
  }
  const { nextSlot } = role;
  const barrier = lastSlotOfTerm(role);
  if (barrier !== null && nextSlot > barrier + 1) {
    return termViolation(
      `proposes a command after the configuration change at slot ${String(barrier)}, which should end its term`,
    );
  }
  if (barrier !== null || !log.decided.has(nextSlot)) return null;
  return termViolation(
    `does not step down although another leader has decided slot ${String(nextSlot)}`,
  );
}
