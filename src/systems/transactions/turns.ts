// Stores the order of statements in a scenario, as the `turns` of each operation, and runs a scenario
// in that order.

import fc from 'fast-check';
import { oneOf, sample } from '../../lab/generate/draw.ts';
import type { Operation, Operations } from '../../lab/run/operations.ts';
import type { RunOutcome } from '../../lab/run/outcome.ts';
import type { RunningSystem } from '../../lab/run/system.ts';
import type { PlannedOperation, Scenario } from '../../lab/scenario/scenario.ts';
import { operationsIn } from '../shared/probes.ts';
import type { Session } from './schedule.ts';
import { Schedule, resolvesWithin } from './schedule.ts';
import { stepsOf } from './steps.ts';

/** A statement without a known conflict gets this many times as long before it counts as blocked. */
const NO_CONFLICT_FACTOR = 4;

/** With these distances between turns, a whole transaction often fits between two steps of another. */
const START_INTERVAL = 6;
const GAP = oneOf(1, 1, 2, 6, 20);

export const turnsOf = (operation: Operation): readonly number[] | undefined =>
  operation['turns'] as readonly number[] | undefined;

/** `index` counts through the operations of all clients. */
function mapOperations(
  scenario: Scenario,
  convert: (planned: PlannedOperation, index: number) => object,
): Scenario {
  let index = 0;
  const clients = scenario.clients.map((client) => ({
    ...client,
    operations: client.operations.map((planned) => ({ ...planned, ...convert(planned, index++) })),
  }));
  return { ...scenario, clients };
}

/** Replaces each time with its rank among all times. Of equal times, the first has the lower rank. */
function toRanks(times: readonly (readonly number[])[]): number[][] {
  const entries = times.map((list) => list.map((time) => ({ time, rank: 0 })));
  for (const [rank, entry] of entries
    .flat()
    .toSorted((a, b) => a.time - b.time)
    .entries())
    entry.rank = rank;
  return entries.map((list) => list.map(({ rank }) => rank));
}

/** Gives each operation turns that interleave with those of the operations generated next to it. */
export const withTurns = (operations: Operations): Operations => ({
  ...operations,
  draw(kind, seed, nth) {
    const operation = operations.draw(kind, seed, nth);
    const count = stepsOf(operation).length + 2;
    const gaps = sample(fc.array(GAP, { minLength: count, maxLength: count }), seed, nth);
    let turn = nth * START_INTERVAL;
    return { ...operation, turns: gaps.map((gap) => (turn += gap)) };
  },
  problemWith({ turns, ...operation }) {
    const problem = operations.problemWith(operation);
    if (problem !== null || turns === undefined) return problem;
    const count = stepsOf(operation).length + 2;
    return Array.isArray(turns) && turns.length === count && turns.every(Number.isFinite)
      ? null
      : `\`turns\` must have ${count} numbers: one for the start, each step and the commit`;
  },
});

/** Faults follow the clock, so the transactions of a scenario with faults must follow it too. */
export const hasOrder = (scenario: Scenario): boolean =>
  scenario.faults.length === 0 && operationsIn(scenario).every(turnsOf);

export interface ScheduledRun {
  readonly outcome: RunOutcome;
  readonly schedule: Schedule;
  /** Whether all statements followed the order. */
  readonly isExact: boolean;
}

/**
 * Runs a scenario and records its statements. A statement counts as blocked after `blockedMs`. If
 * that is null, the run follows the scenario's delays and pauses, and not its turns.
 */
export async function runScheduled(
  execute: RunningSystem['execute'],
  scenario: Scenario,
  blockedMs: number | null,
): Promise<ScheduledRun> {
  // Each client runs its statements in sequence, so a turn cannot precede its earlier ones.
  const turns = toRanks(
    scenario.clients.flatMap(({ operations }) => {
      let last = 0;
      return operations.map(({ operation }) =>
        (turnsOf(operation) ?? []).map((turn) => (last = Math.max(last, turn))),
      );
    }),
  );
  const schedule = new Schedule(
    operationsIn(scenario).map((operation, index) => ({
      steps: stepsOf(operation),
      turns: turns[index] ?? [],
    })),
  );
  const linked = mapOperations(scenario, ({ operation }, index) => {
    const { steps, turns: own } = schedule.sessions[index] as Session;
    // The span delays the invocation, so that the history shows which transactions ended before it.
    const span = { fromMs: (own[0] ?? 0) / 1e6, toMs: (own.at(-1) ?? 0) / 1e6 };
    return { operation: { ...operation, steps }, ...(blockedMs !== null && { afterMs: 0, span }) };
  });
  if (blockedMs === null) return { outcome: await execute(linked), schedule, isExact: false };
  const [outcome, isExact] = await schedule.enforce(
    (response, _, hasConflict) =>
      resolvesWithin(response, blockedMs * (hasConflict ? 1 : NO_CONFLICT_FACTOR)),
    () => execute(linked),
  );
  return { outcome, schedule, isExact };
}

/** Runs one read, because only a run shows whether `perform` calls `runSqlTransaction`. */
export async function usesOrder(
  execute: RunningSystem['execute'],
  scenario: Scenario,
): Promise<boolean> {
  const operation = { kind: 'read', steps: [['r', 0, null]], pausesMs: [] };
  const clients = [{ operations: [{ afterMs: 0, operation } as unknown as PlannedOperation] }];
  return (await runScheduled(execute, { ...scenario, clients }, null)).schedule.isWanted;
}
