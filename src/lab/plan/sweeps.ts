// Every case with a real database costs a second or more. A sweep therefore tries one kind
// of fault at many statements in a single case. Later faults can hide the damage of an earlier one, so each
// statement still gets its own cases afterward.

import type { Fault } from '../faults/fault.ts';
import { isStatementSite } from '../run/activity.ts';
import type { Entry, PlanSettings } from './entry.ts';
import type { Observation, Step } from './observation.ts';
import { crashesAt, outageOf, RECOVERY_MS } from './step-faults.ts';
import { TURN_MS } from './sequences.ts';

/** A shorter sweep saves nothing, and a longer one is slow to shrink. */
const LENGTH = { min: 4, max: 12 } as const;
const COST = 3;

/** One sweep of crashes and one of refusals precede the faults at a job's requests. */
const RANK = { first: -8, further: -5 } as const;

/** Returns the first occurrence of each statement, because nodes of one role send the same ones. */
function statementsIn({ steps }: Observation): Step[] {
  const sites = new Set<string>();
  return steps.filter(({ point: { stack: [site = ''] = [], reply }, request }) => {
    return request && !reply && isStatementSite(site) && !sites.has(site) && sites.add(site);
  });
}

export function sweepsOf(
  { stage, sequences, scenarioOf }: PlanSettings,
  seen: Observation,
  briefSilenceMs: number | null,
): Entry[] {
  const kinds: Record<string, (step: Step) => Fault | undefined> = {
    crash: (step) => crashesAt(stage, step, false)[0]?.faults[0],
    refused: (step) => outageOf(stage, 'refused', step.request?.peer ?? 0, step, stage.outageMs),
    silent: (step) =>
      briefSilenceMs === null
        ? undefined
        : outageOf(stage, 'silent', step.request?.peer ?? 0, step, briefSilenceMs),
  };
  return Object.entries(kinds).flatMap(([fault, faultAt]) => {
    const waiting = statementsIn(seen).flatMap(({ point: { nth: _, ...point }, ...step }) => {
      const strike = faultAt({ ...step, point });
      const serves = step.node < stage.servers && step.phase === 'operation';
      return strike ? { strike, shape: serves ? step.shape : null } : [];
    });
    const periodMs = Math.max(stage.outageMs, waiting[0]?.strike.forMs ?? 0) + RECOVERY_MS;
    const entries: Entry[] = [];
    while (waiting.length >= LENGTH.min) {
      const turns = waiting.splice(0, LENGTH.max);
      const startOf = (turn: number): number => 1 + turn * periodMs;
      const faults = turns.map(({ strike }, turn) => ({ ...strike, atMs: startOf(turn) }));
      const clients = turns.map(({ shape }, turn) => ({
        firstReplica: 0,
        operations: sequences.turnOfSweep(turn, startOf(turn) + TURN_MS, shape),
      }));
      const scenario: Entry['scenario'] = () => scenarioOf(clients, faults);
      const rank = entries.length === 0 && fault !== 'silent' ? RANK.first : RANK.further;
      entries.push({ place: 'each statement in turn', fault, rank, cost: COST, scenario });
    }
    return entries;
  });
}
