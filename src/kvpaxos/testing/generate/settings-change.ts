// Generates the restarts with which an operator changes the settings of a cluster.

import type { Fault } from '../../../lab/faults/fault.ts';
import type { Dice } from '../../../lab/generate/dice.ts';
import type { Scenario } from '../../../lab/scenario/scenario.ts';
import { DEFAULT_SETTINGS } from '../../protocol/settings.ts';
import type { ChangedSettings } from '../faults.ts';
import { clusterSize } from '../../../lab/scenario/size.ts';

/** Changes one group of settings, and a share of the others. */
function drawChange({ oneOf, chance }: Dice, share: number): ChangedSettings {
  const groups: ChangedSettings[] = [
    { reads: oneOf('log', 'index') },
    { reads: 'lease', leaseMs: oneOf(120, 450, 1450) },
    { leaseMs: oneOf(30, 1450) },
    { sessionTtlMs: oneOf(150, 400, 60_000) },
    { sessionsMax: oneOf(1, 3, 10_000) },
    { pipelineMax: oneOf(1, 3, 64), pendingMax: oneOf(3, 4096) },
    { valueUnitsMax: oneOf(2, 6, 1 << 20) },
    { snapshotEverySlots: oneOf(3, 40), keepSlots: oneOf(0, 8), chunkEntries: oneOf(1, 5) },
  ];
  return Object.assign(
    {},
    ...groups.filter(() => chance(share)),
    oneOf(...groups),
  ) as ChangedSettings;
}

/** A lease that outlasts the time allowed for recovery. */
const MISTYPED_LEASE: ChangedSettings = { reads: 'lease', leaseMs: 30_000 };

type Cluster = Pick<Scenario, 'replicas' | 'cluster'>;

/** Older formats do not replicate settings, and the upgrade guide forbids changing them there. */
export const upgradeCondition = ({ cluster }: Cluster): { afterUpgrade: true } | null =>
  cluster?.software === undefined ? null : { afterUpgrade: true };

/** Returns the values with which the scenario starts, for the settings that `changed` names. */
function originalValues({ cluster }: Cluster, changed: ChangedSettings): ChangedSettings {
  const original = Object.entries({ ...DEFAULT_SETTINGS, ...cluster?.settings });
  return Object.fromEntries(original.filter(([name]) => name in changed));
}

/**
 * Restarts the replicas with other settings, all at once or one at a time. The operator may forget
 * some replicas, or take the change back.
 */
export function settingsChange(
  scenario: Cluster,
  dice: Dice,
  isSimulated: boolean,
  fromMs = Math.floor(dice.random() * 600),
): Fault[] {
  const { random, chance, oneOf } = dice;
  const size = clusterSize(scenario);
  const condition = upgradeCondition(scenario);
  const startMs = condition === null ? fromMs : oneOf(0, 0, 0, 20);
  // If the workload ends before the correction, the run must wait for the lease.
  const isMistake = isSimulated && chance(0.08);
  const changed = isMistake
    ? MISTYPED_LEASE
    : drawChange(dice, condition === null ? oneOf(0, 0.3) : 0.8);
  const first = Math.floor(random() * size);
  const gapMs = oneOf(0, 0, 70, isMistake ? 0 : 250);
  const forMs = oneOf(10, 60);
  const length = chance(0.75) ? size : 1 + Math.floor(random() * size);
  const restarts = (settings: ChangedSettings, firstMs: number): Fault[] =>
    Array.from({ length }, (_, turn): Fault => {
      const target = (first + turn) % size;
      const atMs = firstMs + turn * gapMs;
      return { kind: 'change-settings', target, settings, ...condition, atMs, forMs };
    });
  const backMs = startMs + length * gapMs + oneOf(300, 600);
  const reversal =
    isMistake || chance(0.15) ? restarts(originalValues(scenario, changed), backMs) : [];
  return [...restarts(changed, startMs), ...reversal];
}
