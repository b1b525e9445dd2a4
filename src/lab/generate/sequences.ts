// A sequence is a short case in which each step starts one of the definition's custom faults, and a crash or
// a partition interrupts it. Every node gets requests around that moment, even if it does not lead.

import type { Fault } from '../faults/fault.ts';
import { anyServer, interruptionsOf, withSlowDisks } from './additions.ts';
import type { Dice } from './dice.ts';
import { randomSeed } from './dice.ts';
import { formsOf } from './forms.ts';
import type { Request, RequestSettings } from './one-shot.ts';
import { oneShotParts, requestsToAll, writeKindsOf } from './one-shot.ts';
import type { ScenarioParts } from './stage.ts';
import { actionsOf, withinDownLimit } from './stage.ts';

export interface SequenceSettings extends RequestSettings {
  readonly unitMs: number;
  readonly hasSlowDisks: boolean;
}

/** An action with `undo` is undone this soon. The next one does not wait for that. */
const ACTION_MS = 10;

/** A read follows each write after this many units. */
const READ_AFTER = 0.1;

const STEPS = [3, 5, 8, 12];

const UNINTERRUPTED_SHARE = 0.2;
const SLOW_DISK_SHARE = 0.3;

export function generateSequence(settings: SequenceSettings, dice: Dice): ScenarioParts {
  const { stage, unitMs, hasSlowDisks } = settings;
  const latencyMs = Math.ceil(unitMs * dice.oneOf(0.004, 0.02, 0.08));
  const faults: Fault[] = [];
  const requests: Request[] = [];
  const load = (ms: number): void => {
    requests.push(...requestsToAll(stage, ms, false, dice));
    requests.push(...requestsToAll(stage, ms + READ_AFTER * unitMs, true, dice));
  };
  load(0);
  let atMs = Math.ceil(unitMs / 2);
  // Each case has only some of the actions, because one may leave no room for the others.
  const certain = dice.oneOf(...actionsOf(stage));
  const actions = actionsOf(stage).filter((kind) => kind === certain || dice.chance(1 / 3));
  for (let steps = dice.oneOf(...STEPS); steps > 0; steps--) {
    const subject = anyServer(stage, dice);
    faults.push(...formsOf(dice.oneOf(...actions), subject, { atMs, forMs: ACTION_MS }));
    // An action takes a few round trips, and the fault may also come just before it.
    const strikeMs = atMs + Math.ceil(latencyMs * dice.oneOf(-1, 1, 3, 8) * dice.random());
    const target = dice.oneOf(
      stage.hasLeader ? 'leader' : subject,
      subject,
      anyServer(stage, dice),
    );
    const ways = interruptionsOf(stage, target, strikeMs, unitMs * dice.oneOf(0.5, 1, 2), dice);
    if (ways.length > 0 && !dice.chance(UNINTERRUPTED_SHARE)) faults.push(dice.oneOf(...ways));
    load(atMs - latencyMs);
    load(atMs + unitMs * dice.oneOf(0.1, 0.3));
    atMs += Math.ceil(unitMs * dice.oneOf(0.5, 1, 1.5));
  }
  load(atMs);
  if (stage.faults.includes('delay'))
    faults.unshift({ kind: 'delay', perMille: 1000, maxMs: latencyMs, atMs: 0, forMs: atMs });
  const style = { writeKinds: writeKindsOf(settings, false), hasOneKey: true };
  const parts = {
    ...oneShotParts(settings, style, requests),
    replicas: stage.replicas,
    faults: withinDownLimit(stage, faults),
    seed: randomSeed(dice),
  };
  return hasSlowDisks && dice.chance(SLOW_DISK_SHARE)
    ? withSlowDisks(settings, parts, dice)
    : parts;
}
