// Makes a shrunk scenario easier to read by rounding times, simplifying operations and shortening
// names. No operations or faults are removed.

import type { FaultDescriptor } from '../faults/descriptor.ts';
import type { Fault } from '../faults/fault.ts';
import { stopPointOf } from '../faults/fault.ts';
import type { Operation, Override, PlannedOperation, Scenario } from '../scenario/scenario.ts';
import type { ShrinkState } from './state.ts';
import { tryCandidate, tryCandidates } from './state.ts';

/** Returns rounder alternatives to `ms`, roundest first. */
function rounderTimes(ms: number): number[] {
  const candidates = [0];
  for (const grid of [100, 50, 10]) {
    candidates.push(Math.floor(ms / grid) * grid, Math.ceil(ms / grid) * grid);
  }
  return [...new Set(candidates)].filter((candidate) => roundness(candidate) > roundness(ms));
}

/** Ranks how round a time is. Zero ranks highest, followed by multiples of 100, 50 and 10. */
function roundness(ms: number): number {
  if (ms === 0) return 4;
  return [100, 50, 10].findIndex((grid) => ms % grid === 0) >= 0
    ? 3 - [100, 50, 10].findIndex((grid) => ms % grid === 0)
    : 0;
}

function withFault(scenario: Scenario, position: number, fault: Fault): Scenario {
  return {
    ...scenario,
    faults: scenario.faults.map((old, index) => (index === position ? fault : old)),
  };
}

async function roundFaults(state: ShrinkState): Promise<void> {
  for (let position = 0; position < state.current.faults.length; position++) {
    for (const field of ['atMs', 'forMs'] as const) {
      const fault = state.current.faults[position];
      if (fault === undefined) continue;
      const times = rounderTimes(fault[field]).filter((ms) => field === 'atMs' || ms > 0);
      await tryCandidates(
        state,
        times.map((ms) => withFault(state.current, position, { ...fault, [field]: ms })),
      );
    }
  }
}

async function simplifyFaults(state: ShrinkState): Promise<void> {
  for (const [position, fault] of state.current.faults.entries()) {
    const descriptor: FaultDescriptor<Fault['kind']> | undefined =
      state.shrinking.faults[fault.kind];
    const alternatives = (descriptor?.simpler?.(fault) ?? []) as Fault[];
    await tryCandidates(
      state,
      alternatives.map((other) => withFault(state.current, position, other)),
    );
  }
}

interface Change {
  readonly afterMs?: number;
  readonly operation?: Operation;
}

/** Applies a change and drops the `read` option if the operation is no longer a `get`. */
function applyChange({ read, ...planned }: PlannedOperation, change: Change): PlannedOperation {
  const updated = { ...planned, ...change };
  return read !== undefined && updated.operation.kind === 'get' ? { ...updated, read } : updated;
}

function withOperationChange(
  scenario: Scenario,
  client: number,
  position: number,
  change: Change,
): Scenario {
  const clients = scenario.clients.map((plan, index) => {
    if (index !== client) return plan;
    const operations = plan.operations.map((planned, i) =>
      i === position ? applyChange(planned, change) : planned,
    );
    return { ...plan, operations };
  });
  return { ...scenario, clients };
}

/** Returns the simpler alternatives that the system defines for an operation. */
function simplerOperations(state: ShrinkState, operation: Operation): Operation[] {
  const { operations, shrinking, current } = state;
  if (operations === null) return [...shrinking.simpler(operation, current)];
  return [...operations.simpler(operation)];
}

async function simplifyOperations(state: ShrinkState): Promise<void> {
  for (const [client, plan] of state.current.clients.entries()) {
    for (const [position, { afterMs, operation }] of plan.operations.entries()) {
      const times = rounderTimes(afterMs);
      await tryCandidates(
        state,
        times.map((ms) => withOperationChange(state.current, client, position, { afterMs: ms })),
      );
      const alternatives = simplerOperations(state, operation);
      await tryCandidates(
        state,
        alternatives.map((other) =>
          withOperationChange(state.current, client, position, { operation: other }),
        ),
      );
    }
  }
}

function withOverride(scenario: Scenario, position: number, override: Override): Scenario {
  const overrides = scenario.overrides.map((old, index) => (index === position ? override : old));
  return { ...scenario, overrides };
}

async function roundOverrides(state: ShrinkState): Promise<void> {
  for (let position = 0; position < state.current.overrides.length; position++) {
    const override = state.current.overrides[position];
    if (override === undefined || !('ms' in override)) continue;
    await tryCandidates(
      state,
      rounderTimes(override.ms).map((ms) =>
        withOverride(state.current, position, { ...override, ms }),
      ),
    );
  }
}

/**
 * Rounds times, simplifies operations and shortens names, keeping each change that preserves the
 * failure.
 */
export async function simplifyValues(state: ShrinkState): Promise<void> {
  await simplifyFaults(state);
  await roundFaults(state);
  await simplifyOperations(state);
  await roundOverrides(state);
  await tryCandidate(state, state.shrinking.renamed(state.current));
}

const LONG_FAULT_MS = 3000;

/**
 * Shortens idle periods and long outages, which makes all later runs faster. Moves each point to its
 * first occurrence, so that it no longer depends on the operations before it.
 */
export async function simplifyServerFaults(state: ShrinkState): Promise<void> {
  for (const [position, fault] of state.current.faults.entries()) {
    const tryWith = (fields: object): Promise<boolean> =>
      tryCandidate(
        state,
        withFault(state.current, position, {
          ...(state.current.faults[position] ?? fault),
          ...fields,
        }),
      );
    const { nth, ...point } = stopPointOf(fault) ?? {};
    if (nth !== undefined) await tryWith({ point });
    const isLong = state.current.backgroundMs !== undefined && fault.forMs > LONG_FAULT_MS;
    if (!isLong && fault.kind !== 'idle' && !('statement' in fault)) continue;
    let passingMs = 100;
    let failingMs = fault.forMs;
    while (failingMs > 1.2 * passingMs) {
      const forMs = Number(Math.sqrt(passingMs * failingMs).toPrecision(2));
      if (await tryWith({ forMs })) failingMs = forMs;
      else passingMs = forMs;
    }
  }
}
