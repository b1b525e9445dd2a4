// Adapts the rows of the opening table to real servers, on which every wait costs real time.

import type { Fault, FaultKind, Target } from '../faults/fault.ts';
import { CRASH_KINDS, customNameOf, endsOnFailover, targetOf } from '../faults/fault.ts';
import { backgroundClients } from '../generate/background-load.ts';
import { sample } from '../generate/draw.ts';
import { endOf } from '../generate/episodes.ts';
import { FAULT_START_MS, timedClient } from '../generate/schedules.ts';
import type { ScenarioParts } from '../generate/stage.ts';
import { takesDown } from '../generate/stage.ts';
import type { ClientPlan } from '../scenario/scenario.ts';
import { spanOf } from '../scenario/span.ts';
import type { CaseSettings } from './entry.ts';
import type { Draft } from '../generate/draft.ts';
import { operationGenerators } from '../generate/interpret.ts';
import { kindsWith } from '../faults/traits.ts';

/** The duration of a fault to which no node can react, because a majority has it. */
const GROUP_MS = 300;

/** Slow links need only a few round trips to show their effect. */
const DELAYED_MS = 1000;

const PAUSE_MS = 100;

/** The faults after which a cluster must replace its leader. The others may never cause a failover. */
const DEPOSING_KINDS: readonly FaultKind[] = [
  ...CRASH_KINDS,
  ...kindsWith({ process: ['unreachable'] }),
];

/** Ends the faults of a row as soon as they have had their effect on a cluster with a leader. */
export function shortened(
  { workload, stage }: CaseSettings,
  faults: readonly Fault[],
): readonly Fault[] {
  const { isLive, callsFailover, failoverMs = 0 } = workload;
  if (!isLive || callsFailover || !stage.hasLeader) return faults;
  return faults.map((fault) => {
    const target = targetOf(fault);
    if (target === null || (typeof target === 'number' && target >= stage.servers)) return fault;
    const brief = { ...fault, forMs: Math.min(fault.forMs, GROUP_MS) };
    if (stage.servers === 1)
      return stage.replicas === 1 && CRASH_KINDS.includes(fault.kind) ? brief : fault;
    // The leader of a group that has crashed returns after the others have replaced it.
    const isAwaited = faults.length === 1 || (target === 0 && CRASH_KINDS.includes(fault.kind));
    if (!isAwaited) return brief;
    const limitMs = DEPOSING_KINDS.includes(fault.kind)
      ? Infinity
      : fault.kind === 'delay'
        ? DELAYED_MS
        : failoverMs;
    return { ...fault, forMs: Math.min(fault.forMs, limitMs), untilFailover: true };
  });
}

/**
 * Makes later events wait for the first writes and for those at `failedOverMs`. A server on a busy machine
 * answers late, so the fault could otherwise start or end before any of them is acknowledged.
 */
export const withAwaitedWrites = (client: ClientPlan, failedOverMs: number | null): ClientPlan => ({
  ...client,
  operations: client.operations.map((planned) => {
    const { fromMs = Infinity, toMs = fromMs } = spanOf(planned) ?? {};
    if (fromMs === failedOverMs) return { ...planned, afterMs: 0, span: { fromMs, toMs } };
    return fromMs < FAULT_START_MS ? { ...planned, span: { fromMs, toMs } } : planned;
  }),
});

/** Numbers the `fresh()` values of these writes, apart from those of other operations. */
const FIRST_VALUE = 6000;

/**
 * Returns two writers that start between the awaited writes and the fault. An operation with several steps,
 * such as one under a lock, is then in progress. `background` keeps that distance after a late response.
 */
export function interruptedWriters(
  { workload, stage }: CaseSettings,
  { clients }: ScenarioParts,
  draft: Draft,
): ClientPlan[] {
  const { write } = operationGenerators(workload.operations, draft, true, FIRST_VALUE);
  const endsMs = clients.flatMap(({ operations }) =>
    operations.map((each) => spanOf(each)?.toMs ?? 0),
  );
  const atMs = 1 + Math.max(...endsMs.filter((ms) => ms < FAULT_START_MS));
  return [0, 1].map((nth) => ({
    ...timedClient(nth % stage.servers, [[atMs, write]]),
    background: true,
  }));
}

/** Adds clients that work through the fault, and so reveal the moment at which the cluster serves again. */
export function withLoad(
  { workload, stage, retiresKeys }: CaseSettings,
  parts: ScenarioParts,
): ScenarioParts {
  if (!retiresKeys || !parts.faults.some(endsOnFailover)) return parts;
  const load = {
    ...workload,
    ...stage,
    fromMs: FAULT_START_MS + 1,
    toMs: endOf(parts),
    pauseMs: PAUSE_MS,
  };
  return {
    ...parts,
    clients: [...parts.clients, ...sample(backgroundClients(load), parts.seed)],
  };
}

const ESTIMATED_MS = { restart: 500, operation: 10 } as const;

function estimatedMs({ clients, faults }: ScenarioParts): number {
  const durations = faults.map((fault) => fault.forMs / (endsOnFailover(fault) ? 2 : 1));
  const restarts = new Set(faults.filter(({ kind }) => takesDown(kind)).map(({ atMs }) => atMs));
  const longest = Math.max(...clients.map(({ operations }) => operations.length));
  return (
    Math.max(...durations) + ESTIMATED_MS.restart * restarts.size + ESTIMATED_MS.operation * longest
  );
}

interface CostedRow {
  readonly fault: string;
  readonly scope: { readonly targets: readonly Target[] };
  readonly isBlackout?: boolean;
  readonly parts: (draw: null, position: number) => ScenarioParts;
}

/**
 * Returns one row for each enabled fault, and then the other rows, each part by cost. The first listed fault,
 * the outage of all nodes and the custom faults precede all of these. `rows` has the most promising ones first.
 */
export function shortRowsFirst<Row extends CostedRow>(
  kinds: readonly FaultKind[],
  rows: readonly Row[],
): Row[] {
  const costs = new Map(rows.map((row) => [row, estimatedMs(row.parts(null, 0))]));
  const byCost = (some: readonly Row[]): Row[] =>
    some.toSorted((left, right) => (costs.get(left) ?? 0) - (costs.get(right) ?? 0));
  // The other first rows strike the leader, so these must show a follower that lags.
  const lags = ({ fault, scope }: Row): boolean =>
    ['delay', 'drop'].includes(fault) && fault !== kinds[0] && scope.targets[0] === 1;
  const preferred = [...rows.filter((row) => row.isBlackout || lags(row)), ...rows];
  const round = kinds.flatMap((kind) => preferred.find(({ fault }) => fault === kind) ?? []);
  const urgent = round.filter(
    ({ fault, isBlackout }, nth) =>
      nth === 0 || isBlackout || customNameOf(fault as FaultKind) !== null,
  );
  return [...new Set([...urgent, ...byCost(round), ...byCost(rows)])];
}
