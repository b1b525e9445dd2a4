// The forms that each kind of fault takes in a track. A track chooses one move, with its style, and each of
// its faults then draws the remaining details.

import type { Fault, FaultKind, FaultTiming, PartitionShape, Target } from '../../faults/fault.ts';
import { cutsPower } from '../../faults/fault.ts';
import { TOTAL_LOSS_SEED } from '../../faults/seeds.ts';
import type { Arbitrary, Draw } from '../draw.ts';
import { chance, composite, logUniform, oneOf, seeds, shuffled, weighted } from '../draw.ts';
import { formsOf } from '../forms.ts';
import { allowsKind, firstNodes } from '../stage.ts';
import type { Shape, Track } from './choices.ts';
import type { Scene } from './settings.ts';

/** Generates one fault of a track. */
export type Move = (target: Target, timing: FaultTiming) => Arbitrary<Fault>;

const directions = oneOf('in', 'out');

/** Generates one of two values, with odds that last for the whole track. */
const mixOf = <const T>(usual: T, other: T): Arbitrary<Arbitrary<T>> =>
  oneOf(0, 0, 0.5, 1).map((share) => chance(share).map((isOther) => (isOther ? other : usual)));

/** Deals the nodes into two or three groups. A node that is left out reaches no other. */
const groupsOf = (nodes: readonly number[]): Arbitrary<number[][]> =>
  composite((draw) => {
    const order = draw(shuffled(nodes));
    const [first = 1, second] = draw(shuffled(nodes.slice(1))).slice(0, draw(oneOf(1, 1, 2)));
    const cuts = [0, ...[first, second ?? nodes.length].sort((left, right) => left - right)];
    const groups = cuts.map((from, nth) => order.slice(from, cuts[nth + 1]));
    const kept = draw(chance(0.25)) ? groups.slice(0, 1) : groups;
    return kept.filter((group) => group.length > 0);
  });

function shapeOf(
  { stage, server }: Scene,
  shape: Shape,
  target: Target,
  draw: Draw,
): PartitionShape {
  const nodes = firstNodes(stage.replicas);
  if (shape === 'deaf' || shape === 'mute')
    return { kind: 'one-way', target, direction: shape === 'deaf' ? 'in' : 'out' };
  if (shape === 'link' && server) return { kind: 'link', target, peer: draw(oneOf(...nodes)) };
  // The remaining shapes have no target, so no role can be exempt from them.
  const maySplit = nodes.length > 2 && nodes.every((node) => allowsKind(stage, 'partition', node));
  if (shape === 'isolate' || !maySplit) return { kind: 'isolate', target };
  if (shape === 'groups') return { kind: 'groups', groups: draw(groupsOf(nodes)) };
  return shape === 'ring' && nodes.length > 3
    ? { kind: 'ring' }
    : { kind: 'bridge', bridge: draw(oneOf(...nodes)) };
}

const partitions =
  (scene: Scene, { shapes, resetShare }: Track): Move =>
  (target, timing) =>
    composite((draw) => ({
      kind: 'partition',
      shape: shapeOf(scene, draw(oneOf(...shapes)), target, draw),
      ...(scene.server && { connections: draw(chance(resetShare)) ? 'reset' : 'hold' }),
      ...timing,
    }));

/** Returns the messages to or from a node, on all of its links or on one. */
function linksOf({ stage }: Scene, target: Target, draw: Draw): Partial<Fault> {
  const direction = draw(directions);
  const peer = draw(oneOf(...firstNodes(stage.replicas)));
  if (typeof target !== 'number' || peer === target || draw(chance(0.6)))
    return { only: { target, direction } };
  return { links: [direction === 'in' ? { from: peer, to: target } : { from: target, to: peer }] };
}

function linkFaults(kind: FaultKind, scene: Scene, draw: Draw): Move {
  const late = {
    perMille: 1000,
    maxMs: Math.ceil(scene.unitMs * draw(logUniform(0.05, 2))),
    ...(kind === 'delay' && draw(chance(0.5)) && { steady: true }),
  };
  const one = { perMille: 1000, most: 1, connections: 'reset' };
  const oneWeight = scene.server?.losesOneMessage ? 4 : 0;
  const lost = draw(
    weighted<object>([2, { perMille: 1000 }], [1, { perMille: 300 }], [oneWeight, one]),
  );
  const fields = kind === 'drop' ? lost : late;
  return (target, timing) =>
    composite((next) => ({ kind, ...fields, ...linksOf(scene, target, next), ...timing }) as Fault);
}

function clientLinks(draw: Draw): Move {
  const sides = draw(oneOf(oneOf('in'), oneOf('out'), directions, directions));
  const modes = draw(mixOf('reset', 'hold'));
  const limit = draw(chance(0.6)) && { most: 1 };
  return (target, timing) =>
    composite((next) => ({
      kind: 'client-link',
      target,
      direction: next(sides),
      connections: next(modes),
      ...limit,
      ...timing,
    }));
}

const DAY_MS = 86_400_000;

const clockSkews: Move = (target, timing) =>
  composite((draw) => ({
    kind: 'clock',
    target,
    byMs: draw(oneOf(1, 1, -1)) * Math.ceil(draw(logUniform(1000, DAY_MS))),
    ...(draw(chance(1 / 3)) && { drifts: true }),
    ...timing,
  }));

/** A loss of power destroys all unsynced data, or else a random part. */
export const plainFaults =
  (kind: FaultKind, losesAll: boolean): Move =>
  (target, timing) =>
    composite((draw) => ({
      ...draw(oneOf(...formsOf(kind, target, timing))),
      ...(cutsPower(kind) && { seed: losesAll ? TOTAL_LOSS_SEED : draw(seeds) }),
    }));

function pauses({ server, unitMs }: Scene, { slowsDisk }: Track, draw: Draw): Move {
  const disk = slowsDisk &&
    server?.hasSlowDisks && { diskMs: Math.ceil(unitMs * draw(logUniform(0.05, 4))) };
  return (target, timing) => oneOf<Fault>({ kind: 'pause', target, ...disk, ...timing });
}

const LINK_KINDS: readonly FaultKind[] = ['drop', 'delay', 'duplicate', 'reorder'];

export const movesOf = (kind: FaultKind, scene: Scene, track: Track): Arbitrary<Move> =>
  composite((draw) => {
    if (kind === 'partition') return partitions(scene, track);
    if (LINK_KINDS.includes(kind)) return linkFaults(kind, scene, draw);
    if (kind === 'client-link') return clientLinks(draw);
    if (kind === 'pause') return pauses(scene, track, draw);
    return kind === 'clock' ? clockSkews : plainFaults(kind, track.losesAll);
  });
