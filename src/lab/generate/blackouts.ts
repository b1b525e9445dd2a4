// A blackout slows the disks of most servers, sends writes, and then cuts the power before the disks have
// caught up. Only a write that was acknowledged too early is lost.

import type { Fault } from '../faults/fault.ts';
import { TOTAL_LOSS_SEED } from '../faults/seeds.ts';
import type { Dice } from './dice.ts';
import { randomSeed } from './dice.ts';
import type { Request, RequestSettings } from './one-shot.ts';
import { oneShotParts, requestsToAll, writeKindsOf } from './one-shot.ts';
import type { CrashKind, ScenarioParts } from './stage.ts';
import { crashOf, DOWN_MS, firstNodes, withinDownLimit } from './stage.ts';

export interface BlackoutSettings extends RequestSettings {
  readonly unitMs: number;
  readonly crash: CrashKind;
}

const ROUNDS = 4;

/** The times after the power loss, in units. */
const UNITS = { lateReturn: 1.5, nextRound: 3.5 } as const;

export function generateBlackouts(settings: BlackoutSettings, dice: Dice): ScenarioParts {
  const { stage, unitMs, crash } = settings;
  const servers = firstNodes(stage.servers);
  const faults: Fault[] = [];
  const requests: Request[] = [];
  let atMs = 1;
  for (let round = 0; round < ROUNDS; round++) {
    const slowMs = Math.ceil(unitMs * dice.oneOf(0.2, 0.5, 1));
    const diskMs = dice.oneOf(slowMs, Math.ceil(slowMs / 2));
    // A node with a fast disk returns last, so that it cannot repair the others.
    const fast = dice.oneOf(null, ...servers);
    const lossMs = atMs + slowMs;
    for (const target of servers) {
      if (target !== fast) faults.push({ kind: 'pause', target, atMs, forMs: slowMs + 1, diskMs });
      const downMs = target === fast ? Math.ceil(UNITS.lateReturn * unitMs) : DOWN_MS;
      const forMs = Math.min(downMs, stage.overlapMsMax);
      faults.push({ ...crashOf(crash, target, lossMs, forMs), seed: TOTAL_LOSS_SEED } as Fault);
    }
    for (const share of [0.1, 0.6])
      requests.push(...requestsToAll(stage, atMs + share * slowMs, false, dice));
    atMs = lossMs + Math.ceil(UNITS.nextRound * unitMs);
    requests.push(...requestsToAll(stage, atMs - unitMs / 2, true, dice));
  }
  return {
    ...oneShotParts(
      settings,
      { writeKinds: writeKindsOf(settings, false), hasOneKey: true },
      requests,
    ),
    replicas: stage.replicas,
    faults: withinDownLimit(
      stage,
      faults.sort((left, right) => left.atMs - right.atMs),
    ),
    seed: randomSeed(dice),
  };
}
