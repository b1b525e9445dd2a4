// Leaves a cluster alone before its final checks. It may answer correctly at first, and discard one side of a
// partition seconds later. The final reads would miss that, and an early drain of a queue would even rescue
// the items.

import { CRASH_KINDS } from '../faults/fault.ts';
import type { Operations } from '../run/operations.ts';
import type { PlannedOperation, Scenario } from '../scenario/scenario.ts';

type Parts = Pick<Scenario, 'clients' | 'faults'>;

export type Group = 'partition' | 'crash' | 'other';

export function groupOf(fault: string | undefined): Group {
  if (fault === 'partition') return fault;
  return CRASH_KINDS.some((kind) => kind === fault) ? 'crash' : 'other';
}

/** Numbers the `fresh()` values of the added items, apart from those of other operations. */
const FIRST_VALUE = 70_000;

/** Turns each dequeue into an enqueue, so that both sides of a partition still hold items when it heals. */
function withoutConsumers<Case extends Parts>(scenario: Case, operations: Operations): Case {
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
export function withQuiet<Case extends Parts>(
  scenario: Case,
  { quietMs, drained }: QuietSettings,
): Case {
  const groups = scenario.faults.map(({ kind }) => groupOf(kind));
  if (groups.every((group) => group === 'other')) return scenario;
  const keepsItems = drained !== null && groups.includes('partition');
  return { ...(keepsItems ? withoutConsumers(scenario, drained) : scenario), quietMs };
}
