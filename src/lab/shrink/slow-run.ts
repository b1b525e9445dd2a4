// The first cuts in a scenario whose runs take seconds. Each cut makes all later runs faster.

import { operationsOf } from 'linlab/porcupine';
import type { Scenario } from '../scenario/scenario.ts';
import { reduceToConflict } from './conflict.ts';
import { sizeOf } from './parts.ts';
import type { FailedRun, ShrinkState } from './state.ts';
import { isBudgetExhausted, tryCandidate } from './state.ts';
import { keepTimes, spansOf } from './times.ts';

/** The number of operations in the first time window around the conflict. Each next one has four times as many. */
const FIRST_WINDOW = 8;

/** Removes idle clients and the time before the first operation. The others keep their nodes. */
function startAtOnce({ name: _, ...scenario }: Scenario): Scenario {
  const active = scenario.clients
    .map((plan, client) => ({ firstReplica: client % scenario.replicas, ...plan }))
    .filter(({ operations }) => operations.length > 0);
  const idleMs = Math.min(...active.map(({ operations }) => operations[0]?.afterMs ?? 0));
  const clients = active.map((plan) => ({
    ...plan,
    operations: plan.operations.map((planned, nth) =>
      nth === 0 ? { ...planned, afterMs: planned.afterMs - idleMs } : planned,
    ),
  }));
  const faults = scenario.faults.flatMap((fault) => {
    if (fault.after !== undefined) return [fault];
    const [atMs, endMs] = [Math.max(0, fault.atMs - idleMs), fault.atMs + fault.forMs - idleMs];
    return endMs > 0 ? [{ ...fault, atMs, forMs: endMs - atMs }] : [];
  });
  return { ...scenario, clients, faults };
}

/** Keeps the operations that a run invoked in a period, at their original times. */
function window(scenario: Scenario, run: FailedRun, fromMs: number, toMs: number): Scenario {
  const spans = spansOf(scenario, run.outcome);
  const clients = scenario.clients.map((plan, client) => {
    const own = spans[client] ?? [];
    const kept = own.flatMap((span, nth) =>
      span.fromMs >= fromMs && span.fromMs <= toMs ? [nth] : [],
    );
    return keepTimes(plan, own, new Set(kept));
  });
  return { ...scenario, clients };
}

/** Yields growing parts of a failed scenario: the conflict, its surroundings, and the invoked operations. */
function* partsAround(scenario: Scenario, run: FailedRun): Iterable<Scenario> {
  const { history } = run.outcome;
  const conflict = reduceToConflict(scenario, run.outcome, run.judgement);
  const calls = operationsOf(history).map(({ call }) => history[call]?.time ?? 0);
  const core = run.judgement.core.filter(
    (index) => (calls[index] ?? Infinity) <= run.outcome.virtualMs,
  );
  const anchor = core.toSorted((a, b) => a - b).at(-1) ?? calls.length - 1;
  const windows: Scenario[] = [];
  for (let size = FIRST_WINDOW; size < calls.length / 2; size *= 4) {
    const [from, to] = [calls[anchor - (3 * size) / 4] ?? 0, calls[anchor + size / 4] ?? Infinity];
    windows.push(window(scenario, run, from, to));
  }
  const parts = [...(conflict === null ? [] : [conflict]), ...windows];
  yield* parts.sort((a, b) => sizeOf(a).operations - sizeOf(b).operations);
  yield window(scenario, run, 0, Infinity);
}

/** Replaces the current scenario with the smallest part of its failed run that also fails. */
export async function reduceSlowRun(state: ShrinkState, failed: FailedRun): Promise<void> {
  const original = state.current;
  for (const part of partsAround(original, failed)) {
    const { operations } = sizeOf(part);
    if (operations === 0 || operations >= sizeOf(original).operations) continue;
    const { name: _, ...unnamed } = part;
    const early = startAtOnce(part);
    for (const candidate of [{ ...early, faults: [], noise: null }, early, unnamed])
      if ((await tryCandidate(state, candidate)) || isBudgetExhausted(state)) return;
  }
}
