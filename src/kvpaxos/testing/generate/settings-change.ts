// Generates the restarts with which an operator changes the settings of a cluster.

import fc from 'fast-check';
import type { Fault } from '../../../lab/faults/fault.ts';
import type { Arbitrary } from '../../../lab/generate/draw.ts';
import { chance, composite, oneOf } from '../../../lab/generate/draw.ts';
import type { Scenario } from '../../../lab/scenario/scenario.ts';
import { DEFAULT_SETTINGS } from '../../protocol/settings.ts';
import type { ChangedSettings } from '../faults.ts';
import { clusterSize } from '../../../lab/scenario/size.ts';
import { below, recordOf, subsetOf } from './choices.ts';

const SETTING_GROUPS = fc.tuple<ChangedSettings[]>(
  recordOf({ reads: oneOf('log', 'index') }),
  recordOf({ reads: fc.constant('lease'), leaseMs: oneOf(120, 450, 1450) }),
  recordOf({ leaseMs: oneOf(30, 1450) }),
  recordOf({ sessionTtlMs: oneOf(150, 400, 60_000) }),
  recordOf({ sessionsMax: oneOf(1, 3, 10_000) }),
  recordOf({ pipelineMax: oneOf(1, 3, 64), pendingMax: oneOf(3, 4096) }),
  recordOf({ valueUnitsMax: oneOf(2, 6, 1 << 20) }),
  recordOf({ snapshotEverySlots: oneOf(3, 40), keepSlots: oneOf(0, 8), chunkEntries: oneOf(1, 5) }),
);

/** Changes one group of settings, and a share of the others. */
const changedSettings = (share: number): Arbitrary<ChangedSettings> =>
  SETTING_GROUPS.chain((groups) => fc.tuple(subsetOf(groups, share), oneOf(...groups))).map(
    ([others, group]) => Object.assign({}, ...others, group) as ChangedSettings,
  );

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
  isSimulated: boolean,
  fromMs?: number,
): Arbitrary<Fault[]> {
  const size = clusterSize(scenario);
  const condition = upgradeCondition(scenario);
  return composite((draw) => {
    const startMs = condition === null ? (fromMs ?? draw(below(600))) : draw(oneOf(0, 0, 0, 20));
    // If the workload ends before the correction, the run must wait for the lease.
    const isMistake = isSimulated && draw(chance(0.08));
    const changed = isMistake
      ? MISTYPED_LEASE
      : draw(changedSettings(condition === null ? draw(oneOf(0, 0.3)) : 0.8));
    const first = draw(below(size));
    const gapMs = draw(oneOf(0, 0, 70, isMistake ? 0 : 250));
    const forMs = draw(oneOf(10, 60));
    const length = draw(chance(0.75)) ? size : 1 + draw(below(size));
    const restarts = (settings: ChangedSettings, firstMs: number): Fault[] =>
      Array.from({ length }, (_, turn): Fault => {
        const target = (first + turn) % size;
        const atMs = firstMs + turn * gapMs;
        return { kind: 'change-settings', target, settings, ...condition, atMs, forMs };
      });
    const backMs = startMs + length * gapMs + draw(oneOf(300, 600));
    const reversal =
      isMistake || draw(chance(0.15)) ? restarts(originalValues(scenario, changed), backMs) : [];
    return [...restarts(changed, startMs), ...reversal];
  });
}
