// Gives a draft's numbers their meaning. Whatever does not apply is taken modulo what does, so that
// every draft is a scenario, also after any part of it was removed.

import type { Fault } from '../../../lab/faults/fault.ts';
import type { Scenario } from '../../../lab/scenario/scenario.ts';
import type { Draft, Knobs } from '../../../lab/generate/draft.ts';
import { KNOBS_MAX } from '../../../lab/generate/draft.ts';
import { frameOf } from '../../../lab/generate/draw-faults.ts';
import { drawnNoise, orQuiet } from '../../../lab/generate/draw-noise.ts';
import type { Interpret, Reading } from '../../../lab/generate/reading.ts';
import type { Strategy } from '../../../lab/generate/strategies.ts';
import { hasTriggers } from '../../../lab/generate/strategies.ts';
import { STORE_FAULTS } from '../fault-descriptors.ts';
import { clientPlans } from './draw-clients.ts';
import { clusterOf, SLOW_LEADER } from './draw-cluster.ts';
import { faultsUnder, noiseUnder } from './faults-under.ts';
import type { Recent } from './recent.ts';
import { recentIn } from './recent.ts';
import { stage } from './scenes.ts';
import { CLUSTER_MAX } from './knobs.ts';

/** Every fault ends; then the store must answer within this. */
const PROGRESS_WITHIN_MS = 10_000;

const COMMITS_MAX = 16;

const UPGRADE_EVERY_MS = 250;

/** A rolling upgrade: one replica after the other restarts with the newest software. */
function rollingUpgrade(replicas: number, fromMs: number): Fault[] {
  return Array.from({ length: replicas }, (_, target): Fault => {
    return { kind: 'upgrade', target, atMs: fromMs + target * UPGRADE_EVERY_MS, forMs: 60 };
  });
}

function faultsIn(draft: Draft, reading: Reading, replicas: number, isRecent: boolean): Fault[] {
  if (reading.faults.length === 0) return [];
  const frame = frameOf(draft, reading, replicas, STORE_FAULTS);
  return faultsUnder(reading.strategy, draft, frame, isRecent);
}

/** Clocks differ about when keys end, the more the later it is. */
const withSlowLeader = (knobs: Knobs): Knobs => ({
  ...knobs,
  ...{ pace: 4, roles: 2, keys: 0 },
  cluster: { ...knobs.cluster, clocks: SLOW_LEADER, elections: CLUSTER_MAX.elections },
});

function knobsUnder(strategy: Strategy, drawn: Draft, isRecent: boolean): Knobs {
  const { knobs } = drawn;
  if (strategy === 'scenes') return stage(drawn, isRecent);
  if (strategy !== 'everything') return knobs;
  return { ...knobs, mix: knobs.mix.map(() => 1), faultKinds: KNOBS_MAX.faultKinds };
}

function scenarioFor(drawn: Draft, reading: Reading, recent: Recent | null): Scenario {
  const { replicas, faults: suffered, strategy } = reading;
  // Several keys are judged together, which takes long where there are many operations.
  const operations =
    recent === 'commits' || recent === 'ends'
      ? drawn.operations.slice(0, COMMITS_MAX)
      : drawn.operations;
  const usual = knobsUnder(strategy, drawn, recent === 'faults');
  const knobs = recent === 'ends' ? withSlowLeader(usual) : usual;
  const draft = { ...drawn, operations, knobs };
  const plan = clusterOf(draft.knobs.cluster, replicas, suffered.includes('reconfigure'));
  // All keys are as long as the longest may be.
  const cluster =
    recent === 'commits' ? { ...plan, settings: { ...plan?.settings, keyUnitsMax: 1 } } : plan;
  const all = replicas + (cluster?.spares ?? 0);
  const faults = faultsIn(draft, reading, all, recent === 'faults');
  if (cluster?.software !== undefined && suffered.includes('upgrade')) {
    faults.push(...rollingUpgrade(all, UPGRADE_EVERY_MS));
  }
  return {
    format: 'linlab/scenario@1',
    replicas,
    ...(cluster === null ? {} : { cluster }),
    clients: clientPlans(draft, hasTriggers(strategy), recent),
    faults: faults.sort((left, right) => left.atMs - right.atMs),
    noise: orQuiet(noiseUnder(strategy, draft.knobs, drawnNoise(draft.knobs))),
    seed: draft.seed,
    overrides: [],
    progressWithinMs: PROGRESS_WITHIN_MS,
    ...(draft.knobs.cluster.core === 1 ? { progressBy: 'quorum' } : {}),
  };
}

/** The scenario that a draft stands for. */
export const interpret: Interpret = (drawn, reading) => scenarioFor(drawn, reading, null);

/** The same, but for cases that have what came to be drawn last. */
export const interpretRecent: Interpret = (drawn, reading) => {
  const recent = recentIn(reading.index);
  // Hosts in real time cut no power.
  const hasScenes = recent === 'faults' && reading.faults.includes('tear');
  if (recent === 'faults' && !hasScenes) return interpret(drawn, reading);
  return scenarioFor(drawn, hasScenes ? { ...reading, strategy: 'scenes' } : reading, recent);
};
