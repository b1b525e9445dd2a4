// Generates the restarts with which an operator changes the settings of a cluster.

import type { Fault } from '../../../../lab/faults/fault.ts';
import type { Dice } from '../../../../lab/generate/dice.ts';
import type { Scenario } from '../../../../lab/scenario/scenario.ts';
import type { ChangedSettings } from '../faults.ts';
import { clusterSize } from '../world/size.ts';

function drawChange({ oneOf }: Dice): ChangedSettings {
  return oneOf<ChangedSettings>(
    { reads: oneOf('log', 'index') },
    { reads: 'lease', leaseMs: oneOf(120, 450, 1450) },
    { leaseMs: oneOf(30, 1450) },
    { sessionTtlMs: oneOf(150, 400, 60_000) },
    { sessionsMax: oneOf(1, 3, 10_000) },
    { pipelineMax: oneOf(1, 3, 64), pendingMax: oneOf(3, 4096) },
    { valueUnitsMax: oneOf(2, 6, 1 << 20) },
    { snapshotEverySlots: oneOf(3, 40), keepSlots: oneOf(0, 8), chunkEntries: oneOf(1, 5) },
  );
}

/** Restarts the replicas with other settings, all at once or one at a time. Some may be forgotten. */
export function settingsChange(scenario: Scenario, dice: Dice): Fault[] {
  // Older formats do not replicate settings, and the upgrade guide forbids changing them there.
  if (scenario.cluster?.software !== undefined) return [];
  const { random, chance, oneOf } = dice;
  const size = clusterSize(scenario);
  const settings = { ...drawChange(dice), ...(chance(0.3) ? drawChange(dice) : {}) };
  const [fromMs, first] = [Math.floor(random() * 600), Math.floor(random() * size)];
  const [gapMs, forMs] = [oneOf(0, 0, 70, 250), oneOf(10, 60)];
  const length = chance(0.75) ? size : 1 + Math.floor(random() * size);
  return Array.from({ length }, (_, turn): Fault => {
    const [target, atMs] = [(first + turn) % size, fromMs + turn * gapMs];
    return { kind: 'change-settings', target, settings, atMs, forMs };
  });
}
