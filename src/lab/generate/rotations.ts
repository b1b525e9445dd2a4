// A rotation is a storm in which only a bare majority is ever connected. At each turn, one node leaves it
// and another one joins, so every decision depends on the memory of the nodes that stay. The clients wait
// for no response, so even a leader that lasts for one turn receives requests.

import fc from 'fast-check';
import type { Fault, FaultTiming } from '../faults/fault.ts';
import type { ClientPlan } from '../scenario/scenario.ts';
import type { RequestSettings } from './one-shot.ts';
import { needsSearch, oneShotParts, writeKindsOf } from './one-shot.ts';
import { pick } from './pick.ts';
import type { ScenarioParts, Stage } from './stage.ts';
import {
  allowsKind,
  crashKindsOf,
  crashOf,
  firstNodes,
  isSpare,
  roleOf,
  withinDownLimit,
} from './stage.ts';
import { exactly } from './storms.ts';

export interface RotationSettings extends RequestSettings {
  readonly unitMs: number;
  readonly turns: number;
}

/** The checker's search is slow if many writes stay open. */
const SEARCHED_TURNS = 16;

/** One-shot requests are never repeated, so some rotations also have clients that retry. */
const RETRYING = { clients: 2, turnsPerWrite: 3 } as const;

const TURN_MS_MIN = 10;

/** A node that returns gets its request this long before the messages that it has missed. */
const HEAD_START_MS = 4;

/** The choices that last for a whole rotation. Times are in units, and the others are probabilities. */
const styles = fc.record({
  turnMin: fc.constantFrom(0, 0.4, 0.4),
  turnMax: fc.constantFrom(1, 1.5, 2),
  latency: fc.constantFrom(0, 0, 0, 0.08),
  /** A paused node still trusts its old role when it returns. */
  pause: fc.constantFrom(0, 0.5, 1),
  reset: fc.constantFrom(0, 0, 0.5),
  restart: fc.constantFrom(0, 0.3, 0.3, 0.6, 0.6),
  /** A node that stops receiving before it leaves gets old replies when it returns. */
  deafness: fc.constantFrom(0, 0.5, 0.5),
  /** A second request within the turn can reach a new leader. */
  extra: fc.constantFrom(0, 0.5, 1),
  /** A request to a node that is about to leave may be only partly replicated. */
  late: fc.constantFrom(0, 0, 0.5),
  read: fc.constantFrom(0.2, 0.4),
  usesAllWrites: fc.constantFrom(false, false, false, false, false, false, false, true),
  hasOneKey: fc.boolean(),
  /** Their requests keep a leader busy, which hides some bugs. */
  hasRetryingClients: fc.boolean(),
});

const fraction = fc.nat(999).map((thousandths) => thousandths / 1000);
const requests = fc.record({ read: fraction, choice: fc.nat(), seed: fc.nat() });
const loads = fc.record({
  first: requests,
  second: requests,
  extra: fraction,
  late: fraction,
  time: fraction,
});
const moves = fc.record({
  length: fraction,
  leaver: fc.nat(),
  joiner: fc.nat(),
  restarter: fc.nat(),
  variant: fc.nat(),
  pause: fraction,
  reset: fraction,
  restart: fraction,
  deafness: fraction,
  deafLength: fraction,
});

type ValueOf<T> = T extends fc.Arbitrary<infer Value> ? Value : never;
type Style = ValueOf<typeof styles>;
type Move = ValueOf<typeof moves>;
type Request = ValueOf<typeof requests> & { readonly node: number; readonly atMs: number };

interface Turn {
  readonly move: Move;
  /** The load of each node that serves clients. */
  readonly load: readonly ValueOf<typeof loads>[];
}

/** Returns the nodes of the largest role, which are the likeliest to be replicas. */
function membersOf(stage: Stage): number[] {
  const nodes = firstNodes(stage.replicas).filter((node) => !isSpare(stage, node));
  return stage.targets
    .map((first) => nodes.filter((node) => roleOf(stage, node) === first))
    .reduce((largest, role) => (role.length > largest.length ? role : largest));
}

/** Returns whether the enabled faults can take each member out of the cluster. */
export function allowsRotations(stage: Stage): boolean {
  const members = membersOf(stage);
  const [node = 0] = members;
  const canCrash = crashKindsOf(stage, node).length > 0 && stage.downMax >= members.length;
  return (
    members.length > 1 &&
    (canCrash || allowsKind(stage, 'partition', node) || allowsKind(stage, 'pause', node))
  );
}

function crashesOf(
  stage: Stage,
  target: number,
  { variant }: Move,
  { atMs, forMs }: FaultTiming,
): Fault[] {
  const kind = pick(crashKindsOf(stage, target), variant, null);
  return kind === null ? [] : [crashOf(kind, target, atMs, forMs)];
}

interface Absence {
  readonly target: number;
  readonly move: Move;
  readonly atMs: number;
  /** The time before `atMs` in which the node only sends. */
  readonly deafMs: number;
}

function faultsOf(
  stage: Stage,
  style: Style,
  { target, move, atMs, deafMs }: Absence,
  toMs: number,
): Fault[] {
  const timing = { atMs, forMs: toMs - atMs };
  const pause: Fault[] = allowsKind(stage, 'pause', target)
    ? [{ kind: 'pause', target, ...timing }]
    : [];
  if (!allowsKind(stage, 'partition', target))
    return pause.length > 0 ? pause : crashesOf(stage, target, move, timing);
  const connections = move.reset < style.reset && deafMs === 0 ? 'reset' : 'hold';
  const deafness: Fault = {
    kind: 'partition',
    shape: { kind: 'one-way', target, direction: 'in' },
    connections,
    atMs: atMs - deafMs,
    forMs: timing.forMs + deafMs,
  };
  return [
    ...(deafMs > 0 ? [deafness] : []),
    { kind: 'partition', shape: { kind: 'isolate', target }, connections, ...timing },
    ...(move.pause < style.pause ? pause : []),
  ];
}

function scheduleOf(
  { stage, unitMs }: RotationSettings,
  style: Style,
  turns: readonly Turn[],
): { faults: Fault[]; requests: Request[] } {
  const members = membersOf(stage);
  const faults: Fault[] = [];
  const sent: Request[] = [];
  const absences: Absence[] = [];
  const isPresent = (node: number): boolean => absences.every(({ target }) => target !== node);
  const minority = Math.max(1, (members.length - 1) >> 1);
  const maxMs = stage.faults.includes('delay') ? Math.ceil(style.latency * unitMs) : 0;
  const roundTripMs = HEAD_START_MS + 2 * maxMs;
  let atMs = 1;
  for (const { move, load } of turns) {
    const deafMs = move.deafness < style.deafness ? Math.ceil(move.deafLength * unitMs) : 0;
    atMs += deafMs;
    // The whole minority leaves in the first turn.
    do
      absences.push({
        target: pick(members.filter(isPresent), move.leaver, 0),
        move,
        atMs,
        deafMs,
      });
    while (absences.length < minority);
    if (move.restart < style.restart) {
      const target = pick(members.filter(isPresent), move.restarter, members[0] ?? 0);
      faults.push(...crashesOf(stage, target, move, { atMs, forMs: 1 }));
    }
    for (const ended of absences.splice(move.joiner % minority, absences.length - minority))
      faults.push(...faultsOf(stage, style, ended, atMs));
    const lengthMs =
      TURN_MS_MIN +
      Math.ceil((style.turnMin + move.length * (style.turnMax - style.turnMin)) * unitMs);
    for (const [node, { first, second, extra, time, late }] of load.entries()) {
      if (absences.at(-1)?.target === node && late < style.late)
        sent.push({
          ...first,
          node,
          atMs: Math.max(0, atMs - deafMs - Math.ceil(time * roundTripMs)),
        });
      if (!isPresent(node)) continue;
      sent.push({ ...first, node, atMs: Math.max(0, atMs - HEAD_START_MS) });
      if (extra < style.extra)
        sent.push({ ...second, node, atMs: atMs + Math.floor(time * lengthMs) });
    }
    atMs += lengthMs;
  }
  faults.push(...absences.flatMap((absence) => faultsOf(stage, style, absence, atMs)));
  const byTime = (left: { atMs: number }, right: { atMs: number }): number =>
    left.atMs - right.atMs;
  return {
    faults: [
      ...(maxMs > 0
        ? [{ kind: 'delay', perMille: 1000, maxMs, atMs: 0, forMs: atMs } as const]
        : []),
      ...faults
        .sort(byTime)
        .map((fault) => ({ ...fault, forMs: Math.min(fault.forMs, stage.overlapMsMax) })),
    ],
    requests: sent,
  };
}

/** Returns ordinary clients, which follow the leader and repeat a write whose outcome is unknown. */
function retryingClients(
  { stage, operations, turns, unitMs }: RotationSettings,
  writeKinds: readonly string[],
  sent: readonly Request[],
): ClientPlan[] {
  const count = Math.ceil(turns / RETRYING.turnsPerWrite);
  return firstNodes(RETRYING.clients).map((client) => ({
    firstReplica: client % stage.servers,
    operations: sent
      .slice(client * count, (client + 1) * count)
      .map(({ choice, seed, read }, nth) => {
        const kind = pick(writeKinds, choice, pick(operations.kinds, choice, ''));
        const operation = operations.draw(kind, seed, sent.length + client * count + nth);
        return {
          afterMs: Math.ceil(read * unitMs),
          operation: operation,
        };
      }),
  }));
}

export function generateRotation(settings: RotationSettings, seed: number): ScenarioParts {
  const { stage } = settings;
  const turn = fc.record({ move: moves, load: exactly(stage.servers, loads) });
  const rotation = fc.tuple(styles, exactly(settings.turns, turn));
  const [style, turns] = fc.sample(fc.noBias(rotation), { seed, numRuns: 1 })[0] as ValueOf<
    typeof rotation
  >;
  const writeKinds = writeKindsOf(settings, style.usesAllWrites);
  const isSearched = needsSearch(settings, writeKinds);
  const schedule = scheduleOf(settings, style, isSearched ? turns.slice(0, SEARCHED_TURNS) : turns);
  const sent = schedule.requests.map((request) => ({
    ...request,
    isRead: request.read < style.read,
  }));
  const load = oneShotParts(settings, { ...style, writeKinds }, sent);
  const retries = style.hasRetryingClients && !isSearched;
  return {
    ...load,
    replicas: stage.replicas,
    clients: [...load.clients, ...(retries ? retryingClients(settings, writeKinds, sent) : [])],
    faults: withinDownLimit(stage, schedule.faults),
    seed,
  };
}
