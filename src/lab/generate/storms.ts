// A storm has dozens of short faults under steady load, because most bugs in replication need several
// faults in a row. It consists of a few tracks, which overlap. Each track repeats one kind of move at its
// own pace, so a storm concentrates on a random subset of the faults (swarm testing).

import fc from 'fast-check';
import type {
  Fault,
  FaultKind,
  FaultTiming,
  Link,
  PartitionShape,
  Target,
} from '../faults/fault.ts';
import type { Operations } from '../run/operations.ts';
import { readKindsOf } from '../run/operations.ts';
import type { ClientPlan } from '../scenario/scenario.ts';
import { formsOf } from './forms.ts';
import { pick } from './pick.ts';
import type { ScenarioParts, Stage } from './stage.ts';
import { actionsOf, crashKindsOf, firstNodes, IMMEDIATE_MS, withinDownLimit } from './stage.ts';

export interface StormSettings {
  readonly stage: Stage;
  readonly operations: Operations;
  /** The time that the cluster needs to react to a fault. All other times are multiples of it. */
  readonly unitMs: number;
  readonly lengthMs: number;
}

/** The random values of one fault. */
interface Strike {
  readonly target: Target;
  /** All nodes, in a random order. */
  readonly order: readonly number[];
  /** A random part of the links, each in one direction. */
  readonly links: readonly Link[];
  readonly variant: number;
  readonly timing: FaultTiming;
}

type Move = (strike: Strike) => Fault | Fault[];

const STRIKES_MAX = 32;

const onNode =
  (kind: FaultKind): Move =>
  ({ target, variant, timing }) =>
    pick<Fault | Fault[]>(formsOf(kind, target, timing), variant, []);

const isolate = onNode('partition');

const cut = (shape: PartitionShape, { timing }: Strike): Fault => ({
  kind: 'partition',
  shape,
  connections: 'hold',
  ...timing,
});

const oneWay: Move = (strike) =>
  cut(
    { kind: 'one-way', target: strike.target, direction: strike.variant % 2 === 0 ? 'in' : 'out' },
    strike,
  );

/** Divides the cluster in two. The halves may share a node. */
const split: Move = (strike) => {
  const { order, variant } = strike;
  const half = order.length >> 1;
  return cut(
    variant % 2 === 0
      ? { kind: 'bridge', bridge: order[0] ?? 0 }
      : { kind: 'groups', groups: [order.slice(0, half), order.slice(half)] },
    strike,
  );
};

/** Returns the moves that act on the network, and those that act on nodes. A repeated move is more likely. */
function movesOf({ stage, unitMs }: StormSettings): Record<'network' | 'node', Move[]> {
  const ifEnabled = (kind: FaultKind, ...moves: Move[]): Move[] =>
    stage.faults.includes(kind) ? moves : [];
  const crashKinds = crashKindsOf(stage);
  const crash: Move = (strike) =>
    onNode(pick(crashKinds, strike.variant, 'crash'))({
      ...strike,
      variant: Math.floor(strike.variant / crashKinds.length),
    });
  const bounce: Move = (strike) =>
    crash({ ...strike, timing: { ...strike.timing, forMs: IMMEDIATE_MS } });
  const bounceSeveral: Move = (strike) =>
    strike.order
      .slice(0, 1 + ((strike.variant >> 2) % stage.replicas))
      .flatMap((target) => bounce({ ...strike, target }));
  const onLinks = ({ links, timing }: Strike) => ({ links, perMille: 1000, ...timing });
  return {
    network: [
      ...ifEnabled('partition', isolate, isolate, isolate, oneWay, split),
      ...ifEnabled('delay', (strike) => ({ kind: 'delay', maxMs: unitMs, ...onLinks(strike) })),
      ...ifEnabled('drop', (strike) => ({ kind: 'drop', ...onLinks(strike) })),
    ],
    node: [
      ...(crashKinds.length > 0 ? [bounce, bounce, bounceSeveral, bounceSeveral, crash] : []),
      ...(['pause', 'client-link', 'clock'] as const).flatMap((kind) =>
        ifEnabled(kind, onNode(kind)),
      ),
      ...actionsOf(stage).map(onNode),
    ],
  };
}

/** Generates a factor around 1. */
const spread = fc.integer({ min: 20, max: 180 }).map((percent) => percent / 100);

export const exactly = <T>(length: number, item: fc.Arbitrary<T>): fc.Arbitrary<T[]> =>
  fc.array(item, { minLength: length, maxLength: length });

function trackOf(
  { stage, unitMs, lengthMs }: StormSettings,
  moves: readonly Move[],
): fc.Arbitrary<Fault[]> {
  if (moves.length === 0) return fc.constant([]);
  const nodes = firstNodes(stage.replicas);
  const links = nodes.flatMap((from) => nodes.flatMap((to) => (from === to ? [] : { from, to })));
  const strike = fc.record({
    links: fc.subarray(links, {
      minLength: Math.ceil(links.length / 3),
      maxLength: Math.ceil(links.length / 2),
    }),
    order: fc.shuffledSubarray(nodes, { minLength: stage.replicas }),
    aim: fc.nat(99),
    variant: fc.nat(59),
    gap: spread,
  });
  return fc
    .record({
      move: fc.constantFrom(...moves),
      periodMs: fc.constantFrom(unitMs / 2, unitMs, 2 * unitMs),
      // At 1, each fault ends exactly when the next one starts, so no node can catch up in between.
      duty: fc.constantFrom(0.5, 1, 1),
      leaderPercent: stage.hasLeader ? fc.constantFrom(30, 60, 90) : fc.constant(0),
      startMs: fc.nat(unitMs),
      strikes: exactly(STRIKES_MAX, strike),
    })
    .map(({ move, periodMs, duty, leaderPercent, startMs, strikes }) => {
      let nextMs = startMs;
      return strikes.flatMap(({ aim, gap, ...values }) => {
        const atMs = nextMs;
        nextMs += Math.ceil(gap * periodMs);
        const forMs = Math.min(Math.ceil(duty * (nextMs - atMs)), stage.overlapMsMax);
        const target = aim < leaderPercent ? 'leader' : (values.order[0] ?? 0);
        const timing = { atMs, forMs };
        return atMs < lengthMs ? move({ ...values, target, timing }) : [];
      });
    });
}

/** Slow links keep messages in flight when a fault starts, and let the nodes' timeouts collide. */
function latencyOf({ stage, unitMs, lengthMs }: StormSettings): fc.Arbitrary<Fault[]> {
  const slow = (share: number): Fault[] => [
    { kind: 'delay', perMille: 1000, maxMs: Math.ceil(share * unitMs), atMs: 0, forMs: lengthMs },
  ];
  return fc.constantFrom(
    [],
    [],
    ...(stage.faults.includes('delay') ? [slow(0.02), slow(0.08)] : []),
  );
}

/**
 * The checker may have to try every order of the writes that overlap or get no response, unless the
 * model has a faster method.
 */
const CLIENTS = { anyModel: 3, fastModel: 6 } as const;

export function loadOf({
  stage,
  operations,
  unitMs,
  lengthMs,
}: StormSettings): fc.Arbitrary<ClientPlan[]> {
  const { kinds, overwritingKinds = [], appendingKinds = [] } = operations;
  const readKinds = readKindsOf(operations);
  const writeKinds = kinds.filter((kind) => !readKinds.includes(kind));
  const clients = overwritingKinds.length > 0 ? CLIENTS.fastModel : CLIENTS.anyModel;
  const step = fc.record({ choice: fc.nat(), seed: fc.nat(), pause: spread, aim: fc.nat(99) });
  return fc
    .record({
      onlyAdds: fc.constantFrom(false, true, true, true),
      thinkMs: fc.constantFrom(unitMs / 2, unitMs),
      lanes: exactly(clients, exactly(Math.ceil(lengthMs / unitMs), step)),
    })
    .map(({ onlyAdds, thinkMs, lanes }) => {
      const keepsEvidence = onlyAdds && appendingKinds.length > 0;
      const readPercent = keepsEvidence ? 25 : 50;
      const writes = keepsEvidence ? appendingKinds : writeKinds;
      // An operation often has to wait for the end of a fault.
      const count = Math.ceil(lengthMs / (thinkMs + unitMs));
      return lanes.map((steps, client) => ({
        firstReplica: client % stage.servers,
        operations: steps.slice(0, count).map(({ choice, seed, pause, aim }, nth) => {
          const kind = pick(
            aim < readPercent ? readKinds : writes,
            choice,
            pick(kinds, choice, ''),
          );
          const operation = operations.draw(kind, seed, nth * clients + client);
          return {
            afterMs: Math.ceil(pause * thinkMs),
            operation: operation,
          };
        }),
      }));
    });
}

/** Returns whether any of the enabled faults occurs in storms. */
export const allowsStorms = (settings: StormSettings): boolean =>
  Object.values(movesOf(settings)).flat().length > 0;

export function generateStorm(settings: StormSettings, seed: number): ScenarioParts {
  const { stage } = settings;
  const { network, node } = movesOf(settings);
  // A cluster that never makes progress shows no bug, so few storms have all tracks.
  const sometimes = (percent: number, moves: readonly Move[]): fc.Arbitrary<Fault[]> =>
    fc.oneof(
      { arbitrary: trackOf(settings, []), weight: 100 - percent },
      { arbitrary: trackOf(settings, moves), weight: percent },
    );
  const storm = fc.record({
    clients: loadOf(settings),
    faults: fc
      .tuple(
        latencyOf(settings),
        trackOf(settings, network.length > 0 ? network : node),
        sometimes(60, node),
        sometimes(30, network),
      )
      .map((tracks) => tracks.flat().sort((left, right) => left.atMs - right.atMs)),
  });
  const [{ clients = [], faults = [] } = {}] = fc.sample(fc.noBias(storm), { seed, numRuns: 1 });
  return { replicas: stage.replicas, clients, faults: withinDownLimit(stage, faults), seed };
}
