// Shrink passes that replace fixed times with event triggers. "When the second leader is elected"
// explains more than "at 437 ms" and stays valid when timing changes.

import type { Fault, Trigger } from '../faults/fault.ts';
import type { RunOutcome } from '../run/outcome.ts';
import { isRunOfServers } from '../run/outcome.ts';
import type { PlannedOperation, Scenario } from '../scenario/scenario.ts';
import { partsOf, withParts } from './parts.ts';
import { startAtOnce } from './timeline.ts';
import type { ShrinkState } from './state.ts';
import { currentRun, isBudgetExhausted, tryCandidate, tryCandidates } from './state.ts';

/** The number of occurrences of each event to try as triggers. */
const LEADERS_MAX = 3;
const RESPONSES_MAX = 5;

function firstOccurrences(event: 'leads' | 'answers', count: number): Trigger[] {
  return Array.from({ length: count }, (_, index) => ({ event, nth: index + 1 }));
}

/**
 * Returns triggers only for events that occur when the current scenario runs. An operation that
 * waits for any other event would start after a timeout, which would mislead the reader.
 */
function triggersIn(state: ShrinkState, { reigns, history }: RunOutcome): Trigger[] {
  // A user-defined system may have no leaders, so assume none unless the run reports them.
  const leaders = reigns ?? (state.operations === null ? LEADERS_MAX : 0);
  const responses = history.filter(({ type }) => type !== 'invoke').length;
  return [
    ...firstOccurrences('leads', Math.min(LEADERS_MAX, leaders)),
    ...firstOccurrences('answers', Math.min(RESPONSES_MAX, responses)),
  ];
}

function faultTriggerCandidates(
  scenario: Scenario,
  index: number,
  fault: Fault,
  triggers: Trigger[],
): Scenario[] {
  return triggers.map((after) => {
    const moved: Fault = { ...fault, after, atMs: 0 };
    return {
      ...scenario,
      faults: scenario.faults.map((old, nth) => (nth === index ? moved : old)),
    };
  });
}

function operationTriggerCandidates(
  scenario: Scenario,
  client: number,
  position: number,
  planned: PlannedOperation,
  triggers: Trigger[],
): Scenario[] {
  return triggers.map((after) => {
    const moved: PlannedOperation = { ...planned, after, afterMs: 0 };
    const clients = scenario.clients.map((plan, index) => {
      if (index !== client) return plan;
      const operations = plan.operations.map((old, nth) => (nth === position ? moved : old));
      return { ...plan, operations };
    });
    return { ...scenario, clients };
  });
}

/**
 * Tries to replace each nonzero start time with an event trigger. Operations are converted before
 * faults, so that they no longer depend on fixed times when the faults' start times change.
 */
export async function replaceTimesWithTriggers(state: ShrinkState): Promise<void> {
  state.runs++;
  const outcome = await state.execute(state.current, { hash: false });
  const triggers = triggersIn(state, outcome);
  // On servers, an operation keeps a trigger only if the failure needs it.
  const clients = isRunOfServers(outcome) ? [] : state.current.clients;
  for (const [client, { operations }] of clients.entries()) {
    for (const [position, planned] of operations.entries()) {
      if (planned.after !== undefined || planned.afterMs === 0 || isBudgetExhausted(state))
        continue;
      await tryCandidates(
        state,
        operationTriggerCandidates(state.current, client, position, planned, triggers),
      );
    }
  }
  for (let index = 0; index < state.current.faults.length && !isBudgetExhausted(state); index++) {
    const fault = state.current.faults[index];
    if (fault === undefined || fault.after !== undefined || fault.atMs === 0) continue;
    await tryCandidates(state, faultTriggerCandidates(state.current, index, fault, triggers));
  }
}

function decrementResponseTrigger<Item extends { readonly after?: Trigger }>(item: Item): Item {
  const { after } = item;
  if (after?.event !== 'answers' || after.nth === 1) return item;
  return { ...item, after: { ...after, nth: after.nth - 1 } };
}

/**
 * Tries to remove each operation while adjusting the triggers that count responses. For example,
 * "after the third response" becomes "after the second response".
 */
export async function removeAndAdjustTriggers(state: ShrinkState): Promise<void> {
  for (let index = partsOf(state.current).length - 1; index >= 0; index--) {
    const parts = partsOf(state.current);
    if (parts[index]?.kind !== 'operation') continue;
    const { faults, clients, ...rest } = withParts(
      state.current,
      parts.filter((_, position) => position !== index),
    );
    await tryCandidate(state, {
      ...rest,
      clients: clients.map((plan) => ({
        ...plan,
        operations: plan.operations.map(decrementResponseTrigger),
      })),
      faults: faults.map(decrementResponseTrigger),
    });
  }
}

/** Replaces each trigger that never fires with a delay, so that the scenario says when the operation starts. */
export async function replaceExpiredWaits(state: ShrinkState): Promise<void> {
  const { current } = state;
  if (!current.clients.some(({ operations }) => operations.some(({ after }) => after))) return;
  const { expiredWaits = [] } = (await currentRun(state))?.outcome ?? {};
  // An object adds `afterMs` to an expired wait, but kvpaxos does not.
  const candidates = [false, true].map((addsDelay) => ({
    ...current,
    clients: current.clients.map((plan, client) => ({
      ...plan,
      operations: plan.operations.map((planned, operation) => {
        const wait = expiredWaits.find(
          (each) => each.client === client && each.operation === operation,
        );
        if (wait === undefined) return planned;
        const { after: _, ...timed } = planned;
        return { ...timed, afterMs: wait.waitedMs + (addsDelay ? planned.afterMs : 0) };
      }),
    })),
  }));
  await tryCandidates(state, candidates);
  // If every client waited, all of them can start earlier.
  if (state.current !== current) await tryCandidate(state, startAtOnce(state.current));
}
