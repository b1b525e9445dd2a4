// The cases that discover a program's points: its operations, background work, recovery and compaction.

import type { Fault } from '../faults/fault.ts';
import { crashKindsOf } from '../generate/stage.ts';
import { MANY_WRITES } from '../generate/steady-load.ts';
import type { PlannedOperation, Scenario } from '../scenario/scenario.ts';
import { Durations, MINUTE_MS, SHORT_MS } from './durations.ts';
import type { Entry, PlanSettings } from './entry.ts';
import { formatDuration } from '../../base/numbers.ts';
import type { Observation } from './observation.ts';
import { Points } from './points.ts';
import { restartOf } from './step-faults.ts';
import { sweepsOf } from './sweeps.ts';
import { TURN_MS } from './sequences.ts';

/** A system that leaves out `idle` may let its data expire, unless its checks wait for long anyway. */
export const allowsLongFaults = ({
  stage,
  settles,
}: Pick<PlanSettings, 'stage' | 'settles'>): boolean => settles || stage.faults.includes('idle');

const probeOf = (
  fault: string,
  rank: number,
  scenario: Scenario,
  expand: Entry['expand'],
  cost = 1,
): Entry => ({
  place: 'search for points',
  fault,
  rank,
  cost,
  scenario: () => scenario,
  expand,
});

function laterProbes(
  settings: PlanSettings,
  busy: Observation,
  durations: Durations,
  points: Points,
): Entry[] {
  const { stage, sequences, scenarioOf, nameOf } = settings;
  const basic = sequences.basic();
  let probes = 0;
  /** Returns the operations of the first probe with other arguments, and further ones after a pause. */
  const resumedAfter = (ms: number): PlannedOperation[] => {
    const own = sequences.variant(++probes);
    return [...own.basic(), ...own.followUp(own.basic(), ms)];
  };
  const endMs = Math.ceil(busy.endMs) + 1;
  const probe = (
    [name, rank, cost]: readonly [string, number, number?],
    operations: readonly PlannedOperation[],
    faults: readonly Fault[] = [],
    firstReplica = 0,
  ): Entry => {
    const scenario = scenarioOf([{ firstReplica, operations }], faults);
    return probeOf(name, rank, scenario, (seen) => points.entriesFor(scenario, seen), cost);
  };
  const restart = (node: number, atMs: number): Fault[] =>
    restartOf(crashKindsOf(stage, node)[0], node, atMs);
  const writers = stage.targets.filter((target) =>
    busy.steps.some(({ node, point }) => node === target && point.call !== 'send'),
  );
  const restartWriters = (atMs: number): Fault[] =>
    writers.flatMap((node, nth) => restart(node, atMs + nth * SHORT_MS));
  const canIdle = stage.faults.includes('idle');
  const idle = durations
    .idlePeriodsMs(canIdle)
    .map((forMs) =>
      probe(
        [`idle for ${formatDuration(forMs)}`, forMs <= MINUTE_MS ? -1 : 1, durations.costOf(forMs)],
        resumedAfter(forMs + TURN_MS),
        [
          ...(canIdle ? [{ kind: 'idle', atMs: endMs, forMs } as const] : []),
          ...restartWriters(2 * endMs + forMs + SHORT_MS),
        ],
      ),
    );
  const recoveries = stage.targets
    .filter((node) => crashKindsOf(stage, node).length > 0)
    .map((node) =>
      probe(
        [`restart of ${nameOf(node)}`, writers.includes(node) ? 0 : 1],
        resumedAfter(stage.outageMs + SHORT_MS),
        restart(node, endMs),
      ),
    );
  const many = probe(
    [`${String(MANY_WRITES)} writes`, writers.length > 0 ? 1 : 3, MANY_WRITES >> 4],
    sequences.manyWrites(MANY_WRITES),
    restartWriters((2 * MANY_WRITES * endMs) / basic.length),
  );
  const follower =
    stage.members > 1 ? [probe([`operations on ${nameOf(1)}`, 1], basic, [], 1)] : [];
  return [...idle, ...recoveries, many, ...follower];
}

/** Returns the entry from which all others grow. */
export function firstProbe(settings: PlanSettings): Entry {
  const { sequences, scenarioOf } = settings;
  const basic = sequences.basic();
  // The two runs differ only in one pause, which gives the cost of waiting.
  const withPause = (ms: number): Scenario =>
    scenarioOf(
      [{ firstReplica: 0, operations: [...basic, ...sequences.followUp(basic, ms).slice(0, 1)] }],
      [],
    );
  const quiet = withPause(SHORT_MS);
  return probeOf('no fault', -1, withPause(0), (busy) => [
    probeOf(`idle for ${formatDuration(SHORT_MS)}`, -1, quiet, (idle) => {
      const durations = new Durations(busy, idle, allowsLongFaults(settings));
      settings.onDurations(durations);
      const points = new Points(settings, durations);
      return [
        ...sweepsOf(settings, idle, durations.briefSilenceMs),
        ...points.entriesFor(quiet, idle),
        ...laterProbes(settings, { ...idle, endMs: busy.endMs }, durations, points),
        ...points.remainingOutages(quiet),
      ];
    }),
  ]);
}
