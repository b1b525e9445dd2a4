// Plans the faults that last through the final checks, which the remaining nodes must then pass alone.

import type { Fault, FaultKind } from '../faults/fault.ts';
import type { Dice } from '../generate/dice.ts';
import { formsOf } from '../generate/forms.ts';
import type { ScenarioParts, Stage } from '../generate/stage.ts';
import { allowsKind, crashKindsOf, firstNodes, roleOf, takesDown } from '../generate/stage.ts';
import { WARM_MS } from '../generate/steady-load.ts';
import type { Scenario } from '../scenario/scenario.ts';
import type { CaseSettings, Entry } from './entry.ts';
import { LOAD_COST } from './entry.ts';
import { OperationSequences } from './sequences.ts';
import { scripted } from './opening.ts';
import { pick } from '../generate/pick.ts';
import { silencesNode, targetOf } from '../faults/fault.ts';
import { kindsWith } from '../faults/traits.ts';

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
function absenceKinds(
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

const faultsOf = ({ nodes, count, kind, first }: Absence, turn: number, atMs = 0): Fault[] =>
  firstNodes(count)
    .flatMap((nth) => absenceOf(kind, pick(nodes, first + nth, 0), atMs))
    .map((fault) => ({ ...fault, turn }) as Fault);

const eachInTurn = (absence: Absence): Fault[] =>
  absence.nodes.flatMap((_, nth) => faultsOf({ ...absence, first: absence.first + nth }, nth + 1));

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
  return firstNodes(ELECTIONS).flatMap((first) => faultsOf({ ...others, kind, first }, first + 1));
}

/** Adds turns that follow the scenario's own faults and checks. */
export function withTurns<Parts extends Pick<Scenario, 'faults'>>(
  stage: Stage,
  tolerances: readonly Tolerance[],
  scenario: Parts,
  dice: Dice,
): Parts {
  const ways = tolerances.flatMap((role) =>
    absenceKinds(stage, role).map((kind) => ({ ...role, kind })),
  );
  // A node that has lost its data may count as a failure already.
  const isExempt = (fault: Fault): boolean => 'turn' in fault || fault.kind === 'wipe';
  if (ways.length === 0 || scenario.faults.some(isExempt)) return scenario;
  const way = dice.oneOf(...ways);
  const turns = eachInTurn({ ...way, first: dice.oneOf(...way.nodes.keys()) });
  return { ...scenario, faults: [...scenario.faults, ...turns] };
}

/** A node that has lost its memory counts as failed until it has recovered, which may need all others. */
const keepsCrashedData = ({ downMax }: Stage, { nodes }: Tolerance): boolean =>
  downMax >= nodes.length;

export const allowsLastingEnd = (stage: Stage, tolerances: readonly Tolerance[]): boolean =>
  tolerances.some((role) => absenceKinds(stage, role, role.count).some(silencesNode));

/**
 * Takes nodes out during the last fault, until the final checks have passed. The other faults heal, and the
 * remaining nodes must then recover from all of them alone.
 */
export function withLastingEnd(
  stage: Stage,
  tolerances: readonly Tolerance[],
  parts: ScenarioParts,
  dice: Dice,
): ScenarioParts {
  const role = dice.oneOf(...tolerances.filter((each) => allowsLastingEnd(stage, [each])));
  const faults = parts.faults.filter(
    ({ kind }) => keepsCrashedData(stage, role) || !takesDown(kind),
  );
  const kind = dice.oneOf(...absenceKinds(stage, role, role.count).filter(silencesNode));
  const last = faults.findLast((fault) => targetOf(fault) !== null && fault.atMs > 0);
  const { atMs: startMs = 0, forMs = 0 } = last ?? {};
  const own = (last && targetOf(last)) ?? 0;
  const target = dice.oneOf(own, stage.hasLeader ? 'leader' : own, dice.oneOf(...role.nodes));
  // The target of the last fault stays out. Another node fails while that fault is still active.
  const atMs = target === own ? startMs : startMs + Math.floor(dice.random() * forMs);
  const isInRole = role.nodes.includes(typeof target === 'number' ? target : 0);
  const [first = 0, ...others] = role.nodes.filter((node) => node !== target);
  const lasting = [isInRole ? target : first, ...others.slice(0, role.count - 1)].map(
    (node) => ({ ...dice.oneOf(...formsOf(kind, node, { atMs, forMs: 0 })), turn: 0 }) as Fault,
  );
  return { ...parts, faults: [...faults, ...lasting] };
}

/**
 * Returns the cases that take each node of a healthy cluster out in turn, starting with a follower.
 * Without any statement, such a case can only leave the test undecided.
 */
export function turnEntries(
  { workload, stage, complete, pollMs }: CaseSettings,
  tolerances: readonly Tolerance[],
): Entry[] {
  const assumed = { nodes: firstNodes(stage.members), count: Number(stage.members > 2) };
  return (tolerances.length > 0 ? tolerances : [assumed]).flatMap((role) => {
    const [kind] = absenceKinds(stage, role).filter(
      (each) => role !== assumed || silencesNode(each),
    );
    if (kind === undefined) return [];
    const scenario: Entry['scenario'] = () =>
      complete({
        replicas: stage.replicas,
        seed: 0,
        pollMs,
        clients: [{ operations: new OperationSequences(workload.operations, 0).basic() }],
        faults: eachInTurn({ ...role, kind, first: 1 }),
      });
    return { place: 'each node in turn', fault: kind, rank: 0, cost: 1, scenario };
  });
}

/** Returns the cases in which the leader or a follower fails under load, and does not return. */
export function lastingEntries(settings: CaseSettings, role: Tolerance): Entry[] {
  const { stage, complete, pollMs } = settings;
  return [0, 1].flatMap((first) =>
    absenceKinds(stage, role, role.count).map((kind): Entry => ({
      place: 'each role, under load',
      fault: `lasting ${kind}`,
      rank: 0,
      cost: LOAD_COST,
      scenario(dice) {
        const atMs = Math.ceil((WARM_MS / 2) * (0.5 + (dice?.random() ?? 0.5)));
        const faults = faultsOf({ ...role, kind, first }, 0, atMs);
        const parts = scripted(settings, () => ({ faults }))(dice);
        // Each request to an absent node would cost a whole timeout.
        const clients = parts.clients.map((client) =>
          settings.workload.isLive && faults.map(targetOf).includes(client.firstReplica ?? 0)
            ? { ...client, background: true }
            : client,
        );
        return complete({ ...parts, clients, pollMs });
      },
    })),
  );
}
