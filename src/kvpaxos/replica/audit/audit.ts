// Checks invariants on the internal state of a single replica, which only the simulator can
// inspect. These checks find bugs that affect all replicas equally and that clients do not notice
// in a short run, such as a table that grows without bound.

import type { InvariantResult } from '../invariants/tracking.ts';
import type { Effect, Input } from '../io.ts';
import type { Replica } from '../replica.ts';
import { auditAppend, auditResponse } from './responses.ts';
import { auditIncompleteSnapshot, auditBackup } from './backup.ts';
import { auditCounters } from './counters.ts';
import { auditElection } from './elections.ts';
import { auditProgress } from './progress.ts';
import { auditTerm } from './term.ts';

/**
 * The number of steps between checks of counters. Errors in them persist, so checking every step is
 * unnecessary.
 */
const FULL_CHECK_INTERVAL = 64;

/** Audits one replica from its start until it crashes. */
export class Audit {
  readonly #replica: Replica;
  #steps = 0;

  constructor(replica: Replica) {
    this.#replica = replica;
  }

  /**
   * Checks the replica after a step and returns the first violation, or null. `input` is null if
   * the effects do not belong to a single input. `clockMs` is the replica's local time.
   */
  checkStep(input: Input | null, effects: readonly Effect[], clockMs: number): InvariantResult {
    const replica = this.#replica;
    if (input?.kind === 'start') {
      return auditBackup(replica.id, input.disk) ?? auditIncompleteSnapshot(replica, input.disk);
    }
    if (replica.comparison?.matches === false)
      return { id: 'same-state', detail: "reports that its state differs from the leader's" };
    const violation =
      input === null
        ? null
        : (auditResponse(replica, input, effects, clockMs) ??
          auditAppend(replica, effects) ??
          auditProgress(replica, input, effects) ??
          auditElection(replica, input, effects, clockMs));
    const isFullCheck = ++this.#steps % FULL_CHECK_INTERVAL === 0;
    return violation ?? auditTerm(replica) ?? (isFullCheck ? auditCounters(replica) : null);
  }
}
