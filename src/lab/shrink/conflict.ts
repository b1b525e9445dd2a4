// Derives a small candidate from a failing run. The candidate keeps the conflicting operations and
// the operations whose values they observed, at their original invocation times. This is the best
// first guess when runs are expensive.

import { pairEvents } from 'linlab/porcupine/internal';
import type { RunCheckResult } from '../run/check-run.ts';
import type { RunOutcome } from '../run/outcome.ts';
import { createPositionFinder, recordedEventsOf, withoutWait } from '../run/recorded-events.ts';
import type { Operation, PlannedOperation, Scenario } from '../scenario/scenario.ts';
import { FIRST_PROBE_PROCESS, locateProcess } from '../scenario/size.ts';
import { spanOf } from '../scenario/span.ts';

type Invocation = ReturnType<typeof pairEvents<Operation, unknown>>[number];

/** Returns the operation's output, or undefined if it has no response. */
function outputOf(operation: Invocation['operation'] | undefined): unknown {
  return operation === null || operation === undefined || operation.return === null
    ? undefined
    : operation.output;
}

/**
 * Reduces a scenario to the operations that the checker found in conflict, plus the writes whose
 * values they returned. Returns null if the scenario's own clients invoked none of these
 * operations.
 */
export function reduceToConflict(
  scenario: Scenario,
  run: Pick<RunOutcome, 'history' | 'firedTriggers' | 'dispatches'>,
  { core }: Pick<RunCheckResult, 'core'>,
): Scenario | null {
  const { history } = run;
  const events = recordedEventsOf(scenario, run);
  const positionOf = createPositionFinder(run);
  const invocations: Invocation[] = pairEvents(history);
  const checkedInvocations = invocations.filter(({ operation }) => operation !== null);
  const inConflict = new Set(core.map((id) => checkedInvocations[id]));
  const outputs = new Set([...inConflict].map((invocation) => outputOf(invocation?.operation)));
  const isNeeded = (invocation: Invocation): boolean =>
    inConflict.has(invocation) ||
    Object.values(invocation.input).some((value) => outputs.has(value));
  const keptOperations: PlannedOperation[][] = scenario.clients.map(() => []);
  const cursors = scenario.clients.map(() => ({ operations: 0, freeSinceMs: 0 }));
  for (const invocation of invocations) {
    const location =
      invocation.process < FIRST_PROBE_PROCESS
        ? locateProcess(scenario.clients, invocation.process)
        : null;
    if (location === null) continue;
    const { client } = location;
    const cursor = cursors[client];
    const planned =
      scenario.clients[client]?.operations[positionOf(client, cursor?.operations ?? 0)];
    if (cursor === undefined || planned === undefined) continue;
    cursor.operations++;
    if (!isNeeded(invocation)) continue;
    const calledMs = history[invocation.invokeIndex]?.time ?? 0;
    const afterMs = Math.max(0, Math.round(calledMs - cursor.freeSinceMs));
    keptOperations[client]?.push(
      spanOf(planned) === null && !scenario.clients[client]?.oneShot
        ? { ...withoutWait(planned, events), afterMs }
        : planned,
    );
    cursor.freeSinceMs = history[invocation.completeIndex ?? -1]?.time ?? calledMs;
  }
  if (keptOperations.every((operations) => operations.length === 0)) return null;
  const clients = scenario.clients.map((plan, client) => ({
    ...plan,
    operations: keptOperations[client] ?? [],
  }));
  return { ...scenario, clients };
}
