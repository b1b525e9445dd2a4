// Decides which faults apply to each server, and scripts those that strike a whole node under load.

import type { Fault, FaultKind, Target } from '../faults/fault.ts';
import { cutsPower, targetOf } from '../faults/fault.ts';
import type { Dice } from './dice.ts';
import { WARM_MS } from './steady-load.ts';

/** The cluster for which scripts are written. */
export interface Stage {
  readonly faults: readonly FaultKind[];
  readonly replicas: number;
  /** The number of nodes that serve clients. */
  readonly servers: number;
  /** The leader, a follower and one node of each other role, in ascending order. */
  readonly targets: readonly number[];
  /** The duration of a fault that outlasts a failover. */
  readonly outageMs: number;
  readonly hasLeader: boolean;
  /** The only fault kinds that may target each node. Default: all of `faults`. */
  readonly nodeFaults?: readonly (readonly FaultKind[] | undefined)[] | undefined;
}

type AllowedFaults = Pick<Stage, 'faults' | 'nodeFaults'>;

export const allowsKind = (
  { faults, nodeFaults }: AllowedFaults,
  kind: FaultKind,
  target: Target | null,
): boolean =>
  faults.includes(kind) &&
  (typeof target !== 'number' || (nodeFaults?.[target]?.includes(kind) ?? true));

export const allowsFault = (allowed: AllowedFaults, fault: Fault): boolean =>
  allowsKind(allowed, fault.kind, targetOf(fault));

/** This many writes make many stores compact their log or take a snapshot. */
export const MANY_WRITES = 130;

export interface Script {
  /** The faults, which the workload is stretched to cover. */
  readonly faults: readonly Fault[];
  /** Further faults, which leave the workload unchanged. A start of `Infinity` follows the workload. */
  readonly added?: readonly Fault[];
  readonly writes?: number;
  /** Default: `0`. */
  readonly seed?: number;
}

/** Writes a script. `dice` is null the first time, which gets the most promising values. */
export type Recipe = (dice: Dice | null) => Script;

const CRASHES = ['crash', 'tear', 'power-loss', 'silent-crash'] as const;
export type CrashKind = (typeof CRASHES)[number];

export const crashKindsOf = (stage: Stage, target: number | null = null): CrashKind[] =>
  CRASHES.filter((kind) => allowsKind(stage, kind, target));

export const DOWN_MS = 50;

export const crashOf = (
  kind: CrashKind,
  target: number,
  atMs: number,
  forMs: number,
): Extract<Fault, { kind: CrashKind }> => ({ kind, target, atMs, forMs });

/** Damage on disk shows only when the node reads its files again, so many cases end with a restart. */
export const finalRestart = (
  stage: Stage,
  target: number,
  kind = crashKindsOf(stage)[0],
): Fault[] => (kind === undefined ? [] : [crashOf(kind, target, Infinity, DOWN_MS)]);

const outageOf = (kind: CrashKind | 'partition' | 'pause', target: number, forMs: number): Fault =>
  kind === 'partition'
    ? { kind, shape: { kind: 'isolate', target }, connections: 'hold', atMs: WARM_MS, forMs }
    : { kind, target, atMs: WARM_MS, forMs };

const startOf = (dice: Dice | null): number => WARM_MS - Math.floor(60 * (dice?.random() ?? 0));

function clientLinkRecipes({ targets }: Stage): Recipe[] {
  const forms = [
    ['out', 'reset'],
    ['in', 'hold'],
    ['out', 'hold'],
    ['in', 'reset'],
  ] as const;
  return forms.flatMap(([direction, connections]) =>
    targets.map((target): Recipe => (dice) => {
      const forMs =
        connections === 'reset'
          ? (dice?.oneOf(30, 100, 300) ?? 100)
          : (dice?.oneOf(150, 600, 1500, 4000) ?? 1500);
      const fault = {
        kind: 'client-link',
        target,
        direction,
        connections,
        atMs: startOf(dice),
        forMs,
      } as const;
      return { faults: [{ ...fault, most: dice?.oneOf(1, 1, 2, 4) ?? 1 }] };
    }),
  );
}

/** Real processes spend their idle periods in real time. */
const IDLE_MS = 3000;

function idleRecipes(stage: Stage): Recipe[] {
  const { targets, faults } = stage;
  const rest: Recipe = (dice) => ({
    faults: [{ kind: 'idle', atMs: WARM_MS, forMs: IDLE_MS }],
    added: finalRestart(stage, dice?.oneOf(...targets) ?? targets.at(-1) ?? 0),
  });
  const kinds = (['partition', 'pause', 'crash'] as const).filter((kind) => faults.includes(kind));
  if (kinds.length === 0 || targets.length === 1) return [rest];
  // Leases and retries run out during the outage. The cluster then has as long again to recover.
  const outages = targets.map((target): Recipe => (dice) => {
    const outage = outageOf(dice?.oneOf(...kinds) ?? kinds[0] ?? 'crash', target, IDLE_MS / 2);
    return { faults: [outage, { kind: 'idle', atMs: WARM_MS + 60, forMs: IDLE_MS }] };
  });
  return [rest, ...outages];
}

/** Kills a node again and again while it starts. This needs no knowledge of its system calls. */
const crashLoop =
  (kind: CrashKind, target: number): Recipe =>
  (dice) => {
    let atMs = WARM_MS;
    const faults = [0, 15, 60, 240].map((upMs) => {
      atMs += upMs && DOWN_MS + Math.ceil(upMs * 4 ** ((dice?.random() ?? 0.5) - 0.5));
      return crashOf(kind, target, atMs, DOWN_MS);
    });
    return { faults };
  };

function ioErrorRecipes(stage: Stage): Recipe[] {
  // Only a power loss reveals what a failed sync did not store.
  const kind = crashKindsOf(stage).find(cutsPower);
  return (['write', 'fsync'] as const).flatMap((call) =>
    stage.targets.map((target): Recipe => (dice) => {
      const fault = {
        kind: 'io-error',
        target,
        call,
        atMs: startOf(dice),
        forMs: dice?.oneOf(30, 100, 1000) ?? 1000,
      } as const;
      return { faults: [], added: [fault, ...finalRestart(stage, target, kind)] };
    }),
  );
}

/** Returns one list of recipes for each kind of fault that the cluster allows. */
export function recipesFor(stage: Stage): Recipe[][] {
  const { faults, targets, replicas, outageMs } = stage;
  const ofEach = (kind: 'silent-crash' | 'slow-reader'): Recipe[] =>
    targets.toReversed().map((target) => (dice) => ({
      faults: [
        {
          kind,
          target,
          atMs: startOf(dice),
          forMs: dice?.oneOf(DOWN_MS, outageMs, 3 * outageMs) ?? outageMs,
        },
      ],
    }));
  const rollingRestart: Recipe = (dice) => ({
    faults: Array.from({ length: replicas }, (_, target) => ({
      kind: 'restart',
      target,
      atMs: startOf(dice) + target * outageMs,
      forMs: DOWN_MS,
    })),
  });
  const byKind: Partial<Record<FaultKind, Recipe[]>> = {
    'client-link': clientLinkRecipes(stage),
    idle: idleRecipes(stage),
    'silent-crash': ofEach('silent-crash'),
    'slow-reader': ofEach('slow-reader'),
    restart: [rollingRestart],
    'io-error': ioErrorRecipes(stage),
    crash: targets.map((target) => crashLoop('crash', target)),
    'power-loss': targets.map((target) => crashLoop('power-loss', target)),
    tear: targets.map((target) => crashLoop('tear', target)),
  };
  return Object.entries(byKind).flatMap(([kind, recipes]) =>
    faults.includes(kind as FaultKind) ? [recipes] : [],
  );
}
