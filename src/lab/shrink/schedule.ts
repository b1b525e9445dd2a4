// Searches for a timing of the same operations and faults that fails without network noise.
// Removing noise gradually gets stuck when a fault matters only because a message happened to be
// late. Moving the fault can have the same effect as that delay.

import { hashInt, mix, newHash, hashToUnitInterval } from '../../base/hash.ts';
import type { Fault, Trigger } from '../faults/fault.ts';
import type { Choose } from '../generate/pick.ts';
import type { ClientPlan, Override, PlannedOperation, Scenario } from '../scenario/scenario.ts';
import { locateProcess } from '../scenario/size.ts';
import { sizeOf } from './parts.ts';
import type { ShrinkState } from './state.ts';
import { isBudgetExhausted, tryCandidate } from './state.ts';

const FAULT_AT_MS = [50, 100, 150, 200, 300, 400] as const;
const AFTER_TRIGGER_MS = [0, 0, 20, 100] as const;
const FAULT_LENGTH_MS = [100, 200, 500, 1000] as const;
const PAUSE_MS = [0, 0, 20, 50, 100, 200, 300, 400, 600] as const;

/** The number of schedules to try. The default is enough to hit a bug with a wide timing window. */
const SCHEDULES = { default: 150, expensive: 25 } as const;

/**
 * A noise-free scenario with at most this many overrides is already readable and is not
 * rescheduled.
 */
const FEW_OVERRIDES = 1;

/** Returns a deterministic source of random choices, seeded by `attempt`. */
export function createChooser(attempt: number): Choose {
  const hash = newHash();
  mix(hash, attempt);
  const address = hashInt(hash);
  let count = 0;
  return (options) =>
    options[Math.floor(hashToUnitInterval(address, ++count) * options.length)] ?? options[0];
}

/**
 * Chooses a trigger that is easy to understand: a leader election or the completion of an
 * operation.
 */
function chooseTrigger(choose: Choose, operations: number): Trigger {
  const nth = choose([1, 1, 2, 2, 3]);
  if (choose([0, 1]) === 0) return { event: 'leads', nth };
  const others = Array.from({ length: Math.max(0, operations - 1) }, (_, index) => index + 2);
  return { event: 'answers', nth: choose([1, ...others]) };
}

/**
 * Gives the fault a random start and duration. With `useTriggers`, the start may be relative to an
 * event.
 */
export function rescheduleFault(
  fault: Fault,
  choose: Choose,
  operations: number,
  useTriggers: boolean,
): Fault {
  const forMs = choose(FAULT_LENGTH_MS);
  if (!useTriggers || choose([0, 1, 1]) === 0) {
    const { after: _after, ...rest } = fault;
    return { ...rest, atMs: choose(FAULT_AT_MS), forMs };
  }
  return {
    ...fault,
    after: chooseTrigger(choose, operations),
    atMs: choose(AFTER_TRIGGER_MS),
    forMs,
  };
}

export function rescheduleOperation(
  planned: PlannedOperation,
  choose: Choose,
  operations: number,
  useTriggers: boolean,
): PlannedOperation {
  const { after: _after, ...rest } = planned;
  if (!useTriggers || choose([0, 1]) === 0) return { ...rest, afterMs: choose(PAUSE_MS) };
  return { after: chooseTrigger(choose, operations), ...rest, afterMs: choose(AFTER_TRIGGER_MS) };
}

function reschedule(scenario: Scenario, choose: Choose, useTriggers: boolean): Scenario {
  const { operations } = sizeOf(scenario);
  const faults = scenario.faults
    .filter((fault) => !('perMille' in fault))
    .map((fault) => rescheduleFault(fault, choose, operations, useTriggers));
  const clients = scenario.clients.map((plan) => ({
    ...plan,
    operations: plan.operations.map((planned) =>
      rescheduleOperation(planned, choose, operations, useTriggers),
    ),
  }));
  return { ...scenario, noise: null, seed: 0, overrides: [], faults, clients };
}

/** Tries random timings of the operations and faults, without noise, link faults or overrides. */
export async function rescheduleWithoutNoise(state: ShrinkState): Promise<void> {
  const { current } = state;
  if (current.noise === null && current.overrides.length <= FEW_OVERRIDES) return;
  const schedules = state.hasExpensiveRuns ? SCHEDULES.expensive : SCHEDULES.default;
  for (let attempt = 0; attempt < schedules && !isBudgetExhausted(state); attempt++) {
    const useTriggers = attempt % 2 === 1;
    if (await tryCandidate(state, reschedule(current, createChooser(attempt), useTriggers))) return;
  }
}

/**
 * Returns the operation that a delay override holds up, as `[client, operation index]`, or null if
 * there is none.
 */
function delayedOperation(
  override: Override,
  clients: readonly ClientPlan[],
): [number, number] | null {
  if (override.kind !== 'delay') return null;
  const match = /^c(\d+)\/(\d+)$/.exec(override.about);
  if (match === null) return null;
  const location = locateProcess(clients, Number(match[1]));
  const request = Number(match[2]);
  // A request number identifies a planned operation only in the client's first session. Request 0
  // registers the session and is not an operation.
  if (location === null || location.generation > 0 || request === 0) return null;
  return [location.client, override.message === 'reply' ? request : request - 1];
}

function extendPause(planned: PlannedOperation, ms: number): PlannedOperation {
  return { ...planned, afterMs: planned.afterMs + ms };
}

/**
 * Tries to replace each delayed client message with a longer pause before the affected operation.
 */
export async function convertDelaysToPauses(state: ShrinkState): Promise<void> {
  for (
    let overrideIndex = state.current.overrides.length - 1;
    overrideIndex >= 0;
    overrideIndex--
  ) {
    const { overrides, clients } = state.current;
    const override = overrides[overrideIndex];
    if (override?.kind !== 'delay') continue;
    const delayed = delayedOperation(override, clients);
    if (delayed === null) continue;
    const [client, operationIndex] = delayed;
    const delayedClients = clients.map((plan, index) => {
      if (index !== client) return plan;
      const operations = plan.operations.map((planned, nth) =>
        nth === operationIndex ? extendPause(planned, override.ms) : planned,
      );
      return { ...plan, operations };
    });
    const rest = overrides.filter((_, index) => index !== overrideIndex);
    await tryCandidate(state, { ...state.current, overrides: rest, clients: delayedClients });
  }
}
