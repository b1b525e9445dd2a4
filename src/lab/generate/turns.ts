// The faults that last through the final checks, which the remaining nodes must then pass alone.

import type { Fault, FaultKind } from '../faults/fault.ts';
import { customNameOf, silencesNode, stopPointOf, targetOf } from '../faults/fault.ts';
import { kindsWith } from '../faults/traits.ts';
import type { Scenario } from '../scenario/scenario.ts';
import type { Arbitrary } from './draw.ts';
import { composite, fraction, oneOf } from './draw.ts';
import { formsOf } from './forms.ts';
import { pick } from './pick.ts';
import type { Stage } from './stage.ts';
import { allowsKind, crashKindsOf, destroysData, firstNodes, roleOf, takesDown } from './stage.ts';

/** The nodes of one role, of which `count` may be out. */
export interface Tolerance {
  readonly nodes: readonly number[];
  readonly count: number;
  /** The custom faults that take a node out. Default: none. */
  readonly customKinds?: readonly FaultKind[];
}

/** Returns the statements of a definition, given that of each node's role. */
export function tolerancesOf(
  stage: Stage,
  stated: readonly (number | undefined)[] = [],
  customKinds: readonly FaultKind[] = [],
): Tolerance[] {
  return stated.flatMap((count, first) => {
    const nodes = firstNodes(stage.replicas).filter((node) => roleOf(stage, node) === first);
    return count === undefined || nodes.length === 0 ? [] : { nodes, count, customKinds };
  });
}

/**
 * Returns the enabled ways to take `total` nodes out in one case. A restart may repair a node, so it comes
 * later. A node that is only slow, or unreachable in one direction, has not failed as `toleratedFailures`
 * means it, and may disrupt the others in a correct cluster.
 */
export function absenceKinds(
  stage: Stage,
  { nodes, count, customKinds = [] }: Tolerance,
  total = nodes.length,
): FaultKind[] {
  const [node = 0] = nodes;
  const crashes = crashKindsOf(stage, node);
  // Only one custom fault is active at a time, and a rolling restart stops one node at a time.
  const singles: FaultKind[] = count === 1 ? ['restart', ...customKinds] : [];
  const cut = allowsKind(stage, 'partition', node) ? 'partition' : 'drop';
  const kinds = new Set([
    cut,
    crashes[0],
    crashes.at(-1),
    'pause',
    ...kindsWith({ disk: ['failing'] }),
    ...singles,
  ] as const);
  const mayStrike = (kind: FaultKind): boolean =>
    allowsKind(stage, kind, node) &&
    (total <= stage.downMax || !(takesDown(kind) || customKinds.includes(kind)));
  return [...kinds].flatMap((kind) => (count > 0 && kind && mayStrike(kind) ? kind : []));
}

interface Absence extends Tolerance {
  readonly kind: FaultKind;
  /** A position in `nodes`. */
  readonly first: number;
}

/** Returns the faults that take one node out. */
function absenceOf(kind: FaultKind, target: number, atMs: number): Fault[] {
  const forms = formsOf(kind, target, { atMs, forMs: 0 });
  return forms.slice(0, 1).flatMap((form): Fault[] => {
    if (form.kind !== 'drop') return [form];
    return (['in', 'out'] as const).map((direction) => ({ ...form, only: { target, direction } }));
  });
}

export const absencesOf = (
  { nodes, count, kind, first }: Absence,
  turn: number,
  atMs = 0,
): Fault[] =>
  firstNodes(count)
    .flatMap((nth) => absenceOf(kind, pick(nodes, first + nth, 0), atMs))
    .map((fault) => ({ ...fault, turn }) as Fault);

export const eachInTurn = (absence: Absence): Fault[] =>
  absence.nodes.flatMap((_, nth) =>
    absencesOf({ ...absence, first: absence.first + nth }, nth + 1),
  );

/** A node that wins every second election leads in one of this many turns, in 15 of 16 cases. */
const ELECTIONS = 4;

/** Returns turns that take the other servers out, starting with the leader, so that `node` may lead. */
export function turnsFavoring(
  stage: Stage,
  tolerances: readonly Tolerance[],
  node: number,
): Fault[] {
  const { count = 1 } = tolerances.find(({ nodes }) => nodes.includes(node)) ?? {};
  const others = { nodes: firstNodes(stage.members).toSpliced(node, 1), count: Math.min(1, count) };
  const [kind] = absenceKinds(stage, others, stage.members).filter(silencesNode);
  if (kind === undefined) return [];
  return firstNodes(ELECTIONS).flatMap((first) =>
    absencesOf({ ...others, kind, first }, first + 1),
  );
}

/** Adds turns that follow the scenario's own faults and checks. */
export function withTurns<Parts extends Pick<Scenario, 'faults'>>(
  stage: Stage,
  tolerances: readonly Tolerance[],
  scenario: Parts,
): Arbitrary<Parts> {
  const ways = tolerances.flatMap((role) =>
    absenceKinds(stage, role).flatMap((kind) =>
      role.nodes.map((_, first) => ({ ...role, kind, first })),
    ),
  );
  // A node that has lost its data may count as a failure already.
  const isExempt = (fault: Fault): boolean => 'turn' in fault || fault.kind === 'wipe';
  if (ways.length === 0 || scenario.faults.some(isExempt)) return oneOf(scenario);
  return oneOf(...ways).map((way) => ({
    ...scenario,
    faults: [...scenario.faults, ...eachInTurn(way)],
  }));
}

const lastingWaysOf = (stage: Stage, tolerances: readonly Tolerance[]): Omit<Absence, 'first'>[] =>
  tolerances.flatMap((role) =>
    absenceKinds(stage, role, role.count)
      .filter(silencesNode)
      .map((kind) => ({ ...role, kind })),
  );

/**
 * Returns the kinds of fault that may precede a lasting end, or none if the definition tolerates no such end.
 * A node that has lost its memory or its disk counts as failed until it has recovered, which may need all
 * others. So may the `undo` of a custom fault, so only the `finalFaults` remain of those.
 */
export function kindsBesideAbsence(
  stage: Stage,
  tolerances: readonly Tolerance[],
  finalFaults: readonly FaultKind[],
): FaultKind[] {
  const ways = lastingWaysOf(stage, tolerances);
  const keepsData = ways.every(({ nodes }) => stage.downMax >= nodes.length);
  const isSafe = (kind: FaultKind): boolean =>
    customNameOf(kind) === null
      ? !destroysData(kind) && (keepsData || !takesDown(kind))
      : keepsData && finalFaults.includes(kind);
  return ways.length === 0 ? [] : stage.faults.filter(isSafe);
}

/**
 * Takes nodes out during the last of `faults`, until the final checks have passed. The other faults heal, and
 * the remaining nodes must then recover from all of them alone.
 */
export const lastingEndsOf = (
  stage: Stage,
  tolerances: readonly Tolerance[],
  faults: readonly Fault[],
): Arbitrary<Fault[]> =>
  composite((draw) => {
    const { nodes, count, kind } = draw(oneOf(...lastingWaysOf(stage, tolerances)));
    const last = faults.findLast(
      (fault) => targetOf(fault) !== null && fault.atMs > 0 && !fault.after && !stopPointOf(fault),
    );
    const { atMs: startMs = 0, forMs = 0 } = last ?? {};
    const own = (last && targetOf(last)) ?? 0;
    const target = draw(oneOf(own, stage.hasLeader ? 'leader' : own, draw(oneOf(...nodes))));
    // The target of the last fault stays out. Another node fails while that fault is still active.
    const atMs = target === own ? startMs : startMs + Math.floor(draw(fraction) * forMs);
    const isInRole = nodes.includes(typeof target === 'number' ? target : 0);
    const [first = 0, ...others] = nodes.filter((node) => node !== target);
    return [isInRole ? target : first, ...others.slice(0, count - 1)].map(
      (node) => ({ ...draw(oneOf(...formsOf(kind, node, { atMs, forMs: 0 }))), turn: 0 }) as Fault,
    );
  });
