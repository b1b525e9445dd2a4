// Adds further faults to a storm, a rotation or a sequence.

import type { Fault, Target, TriggerKind } from '../faults/fault.ts';
import { targetOf } from '../faults/fault.ts';
import type { Dice } from './dice.ts';
import { formsOf } from './forms.ts';
import type { ScenarioParts, Stage } from './stage.ts';
import {
  actionsOf,
  allowsKind,
  crashKindsOf,
  firstNodes,
  IMMEDIATE_MS,
  withinDownLimit,
} from './stage.ts';
import type { StormSettings } from './storms.ts';

type Scale = Pick<StormSettings, 'stage' | 'unitMs'>;

/** An action starts at most this many units before the fault that interrupts it. */
const ACTION_LEAD = 0.1;

/** Returns one of the servers, or the leader. */
export const anyServer = ({ servers, hasLeader }: Stage, dice: Dice): Target =>
  dice.oneOf<Target>(...firstNodes(servers), hasLeader ? 'leader' : 0);

function withFaults(
  { stage }: Scale,
  parts: ScenarioParts,
  added: readonly Fault[],
): ScenarioParts {
  const faults = [...parts.faults, ...added].sort((left, right) => left.atMs - right.atMs);
  return { ...parts, faults: withinDownLimit(stage, faults) };
}

/** Returns the enabled ways to stop a node or to cut it off. A repeated one is more likely. */
export function interruptionsOf(
  stage: Stage,
  target: Target,
  atMs: number,
  ms: number,
  dice: Dice,
): Fault[] {
  const timing = { atMs, forMs: Math.min(Math.ceil(ms), stage.overlapMsMax) };
  const connections = dice.oneOf('hold', 'reset');
  const direction = dice.oneOf('in', 'out');
  const cuts: Fault[] = [
    { kind: 'partition', shape: { kind: 'isolate', target }, connections, ...timing },
    { kind: 'partition', shape: { kind: 'one-way', target, direction }, connections, ...timing },
  ];
  const crashes = crashKindsOf(stage, typeof target === 'number' ? target : 0);
  const kind = dice.oneOf(...crashes);
  const stops: Fault[] = [timing, { atMs, forMs: IMMEDIATE_MS }].map((own) => ({
    kind,
    target,
    ...own,
  }));
  const faults = [
    ...(allowsKind(stage, 'partition', target) ? cuts : []),
    ...(crashes.length > 0 ? stops : []),
  ];
  return faults.length === 0 && allowsKind(stage, 'pause', target)
    ? [{ kind: 'pause', target, ...timing }]
    : faults;
}

/** Starts one of the definition's custom faults just before some of the other faults. */
export function withActions(scale: Scale, parts: ScenarioParts, dice: Dice): ScenarioParts {
  const { stage, unitMs } = scale;
  const kinds = actionsOf(stage).filter(() => dice.chance(0.5));
  if (kinds.length === 0) return parts;
  const share = dice.oneOf(0.15, 0.4);
  const added = parts.faults
    .filter((fault) => targetOf(fault) !== null && fault.kind !== 'custom' && dice.chance(share))
    .flatMap(({ atMs }) => {
      const leadMs = Math.ceil(dice.random() * ACTION_LEAD * unitMs);
      const timing = { atMs: Math.max(0, atMs - leadMs), forMs: IMMEDIATE_MS };
      return formsOf(dice.oneOf(...kinds), anyServer(stage, dice), timing);
    });
  return withFaults(scale, parts, added);
}

/** Slows the disks of some servers for the whole case, so that the faults meet writes that are not synced. */
export function withSlowDisks(scale: Scale, parts: ScenarioParts, dice: Dice): ScenarioParts {
  const { stage, unitMs } = scale;
  const forMs = Math.max(unitMs, ...parts.faults.map((fault) => fault.atMs + fault.forMs));
  const slowest = dice.oneOf(...firstNodes(stage.servers));
  const added = firstNodes(stage.servers)
    .filter(
      (target) => (target === slowest || dice.chance(0.5)) && allowsKind(stage, 'pause', target),
    )
    .map((target): Fault => {
      const diskMs = Math.ceil(unitMs * dice.oneOf(0.02, 0.1, 0.3));
      return { kind: 'pause', target, atMs: 0, forMs, diskMs };
    });
  return withFaults(scale, parts, added);
}

type Mark = Extract<TriggerKind, { readonly event: 'marks' }>;

/** Interrupts each node as soon as it reaches a coverage point. Half of the points get such faults. */
export function withTriggers(
  scale: Scale,
  parts: ScenarioParts,
  marks: readonly Mark[],
  dice: Dice,
): ScenarioParts {
  const { stage, unitMs } = scale;
  const certain = dice.oneOf(...marks);
  const added = marks
    .filter((mark) => mark === certain || dice.chance(0.5))
    .flatMap(({ mark, isPerNode }) =>
      firstNodes(stage.replicas).flatMap((node): Fault[] => {
        const atMs = Math.floor(unitMs * dice.oneOf(0, 0, 0.01, 0.05) * dice.random());
        const faults = interruptionsOf(stage, node, atMs, unitMs * dice.oneOf(0.5, 1, 2), dice);
        const nth = isPerNode ? dice.oneOf(1, 1, 2) : node + 1;
        const after = { event: 'marks', mark, nth, ...(isPerNode && { replica: node }) } as const;
        return faults.length === 0 ? [] : [{ ...dice.oneOf(...faults), after }];
      }),
    );
  return { ...parts, faults: withinDownLimit(stage, [...parts.faults, ...added]) };
}
