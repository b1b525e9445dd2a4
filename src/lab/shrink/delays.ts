// Replaces an operation with a delay, if it matters only for when and where its client continues.
// Unlike `removePreservingTimes`, it keeps the triggers, because a fixed time does not order the
// events of one millisecond.

import type { Trigger } from '../faults/fault.ts';
import type { RunOutcome } from '../run/outcome.ts';
import type { ClientPlan, PlannedOperation, Scenario } from '../scenario/scenario.ts';
import { renumberRequests } from './processes.ts';
import type { ShrinkState } from './state.ts';
import { currentRun, tryCandidates } from './state.ts';
import { spansOf } from './times.ts';

/** Returns `next` with the wait of `removed` and a further delay, unless it has its own trigger. */
function withWaitOf(
  removed: PlannedOperation,
  delayMs: number,
  next: PlannedOperation,
): PlannedOperation {
  if (next.after !== undefined) return next;
  const afterMs = Math.round(removed.afterMs + delayMs + next.afterMs);
  return { ...(removed.after && { after: removed.after }), ...next, afterMs };
}

/** Yields the forms of a client in which a delay replaces the operation at `position`. */
function* delayedPlans(
  plan: ClientPlan,
  position: number,
  durationMs: number,
  replicas: number,
): Generator<ClientPlan> {
  const [removed, next] = plan.operations.slice(position);
  if (removed === undefined || next === undefined) return;
  const operations = plan.operations.toSpliced(position, 2, withWaitOf(removed, durationMs, next));
  // A client stays with the replica that answered it, so its first operation may have redirected it.
  if (position > 0 || replicas === 1) yield { ...plan, operations };
  else
    for (let firstReplica = 0; firstReplica < replicas; firstReplica++)
      yield { ...plan, operations, firstReplica };
}

/** Adjusts the triggers that count responses to a run without the `nth` one. */
function withoutResponse(scenario: Scenario, nth: number): Scenario {
  const adjust = <Item extends { readonly after?: Trigger }>(item: Item): Item =>
    item.after?.event === 'answers' && item.after.nth > nth
      ? { ...item, after: { ...item.after, nth: item.after.nth - 1 } }
      : item;
  const clients = scenario.clients.map((plan) => ({
    ...plan,
    operations: plan.operations.map(adjust),
  }));
  return { ...scenario, clients, faults: scenario.faults.map(adjust) };
}

function* delayCandidates(scenario: Scenario, outcome: RunOutcome): Generator<Scenario> {
  const spans = spansOf(scenario, outcome);
  const responses = outcome.history.filter(({ type }) => type !== 'invoke');
  for (const [client, plan] of scenario.clients.entries()) {
    // The operations of these clients do not wait for each other.
    if (plan.oneShot || (plan.pipeline ?? 1) > 1) continue;
    for (const [position, { fromMs, toMs }] of (spans[client] ?? []).entries()) {
      const nth = 1 + responses.filter(({ time }) => time < toMs).length;
      const overrides = renumberRequests(scenario, client, position);
      for (const delayed of delayedPlans(plan, position, toMs - fromMs, scenario.replicas))
        yield withoutResponse(
          { ...scenario, overrides, clients: scenario.clients.with(client, delayed) },
          nth,
        );
    }
  }
}

/** Replaces operations with delays, one at a time, for as long as the scenario fails. */
export async function replaceOperationsWithDelays(state: ShrinkState): Promise<void> {
  for (let before: Scenario | null = null; state.current !== before;) {
    before = state.current;
    if (before.clients.every(({ operations }) => operations.length < 2)) return;
    const run = await currentRun(state);
    if (run !== null) await tryCandidates(state, delayCandidates(before, run.outcome));
  }
}
