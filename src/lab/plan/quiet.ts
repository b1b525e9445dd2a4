// Selects the cases that leave the cluster alone before their final checks. A cluster may answer correctly
// at first, and discard one side of a partition seconds later. The final reads would miss that, and an
// early drain of a queue would even rescue the items.

import { CRASH_KINDS } from '../faults/fault.ts';
import type { Scenario } from '../scenario/scenario.ts';

/** The wait costs real time on real processes, and could hide a wrong result during the recovery. */
const QUIET_EVERY = 4;

type Group = 'partition' | 'crash' | 'other';

function groupOf(fault: string | undefined): Group {
  if (fault === 'partition') return fault;
  return CRASH_KINDS.some((kind) => kind === fault) ? 'crash' : 'other';
}

export class QuietCases {
  /** The first row with a partition waits, and so does the first one with a crash. */
  readonly #counts: Record<Group, number> = { partition: 0, crash: 0, other: 1 };

  /** Counts a planned case by the `fault` of its entry, and returns whether it waits. */
  selects(fault: string | undefined): boolean {
    return this.#counts[groupOf(fault)]++ % QUIET_EVERY === 0;
  }
}

/** Returns the scenario unchanged if it has neither a partition nor a crash. */
export const withQuiet = (scenario: Scenario, quietMs: number): Scenario =>
  scenario.faults.some(({ kind }) => groupOf(kind) !== 'other')
    ? { ...scenario, quietMs }
    : scenario;
