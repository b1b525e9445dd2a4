// Selects the cases that leave the cluster alone before their final checks. A cluster may answer correctly
// at first, and discard one side of a partition seconds later. The final reads would miss that, and an
// early drain of a queue would even rescue the items.

import { CRASH_KINDS } from '../faults/fault.ts';
import type { Operations } from '../run/operations.ts';
import type { PlannedOperation, Scenario } from '../scenario/scenario.ts';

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

/** Numbers the `fresh()` values of the added items, apart from those of other operations. */
const FIRST_VALUE = 70_000;

/** Turns each dequeue into an enqueue, so that both sides of a partition still hold items when it heals. */
function withoutConsumers(scenario: Scenario, operations: Operations): Scenario {
  let nth = FIRST_VALUE;
  const replace = (planned: PlannedOperation): PlannedOperation =>
    planned.operation.kind === 'deq'
      ? { ...planned, operation: operations.draw('enq', 0, nth++) }
      : planned;
  const clients = scenario.clients.map((client) => ({
    ...client,
    operations: client.operations.map(replace),
  }));
  return { ...scenario, clients };
}

export interface QuietSettings {
  readonly quietMs: number;
  /** The operations of a queue that the final checks drain, or null for any other system. */
  readonly drained: Operations | null;
}

/** Returns the scenario unchanged if it has neither a partition nor a crash. */
export function withQuiet(scenario: Scenario, { quietMs, drained }: QuietSettings): Scenario {
  const groups = scenario.faults.map(({ kind }) => groupOf(kind));
  if (groups.every((group) => group === 'other')) return scenario;
  const keepsItems = drained !== null && groups.includes('partition');
  return { ...(keepsItems ? withoutConsumers(scenario, drained) : scenario), quietMs };
}
