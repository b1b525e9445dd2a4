// Aims the crashes of catch-ups at the file operations of replicas. Each simulated catch-up reports the
// call sites that it reached, and the next one waits for those that no crash has struck yet.

import type { Unsynced } from '../faults/disk-loss.ts';
import { tornStatesOf } from '../faults/disk-loss.ts';
import type { CrashPoint } from '../faults/fault.ts';
import { describeCrashPoint } from '../faults/server-faults.ts';
import type { Ambush } from '../generate/catch-up.ts';
import { catchUpsOf } from '../generate/catch-up.ts';
import type { Draw } from '../generate/draw.ts';
import { composite, oneOf } from '../generate/draw.ts';
import type { CrashKind } from '../generate/stage.ts';
import { crashKindsOf } from '../generate/stage.ts';
import { MANY_WRITES } from '../generate/steady-load.ts';
import { withWriteOnceKeys } from '../generate/write-once.ts';
import type { CaseSettings, Entry } from './entry.ts';
import { drawnFrom, LOAD_COST } from './entry.ts';
import type { Observation } from './observation.ts';
import { strikeKeyOf } from './observation.ts';
import { kindLosing } from './step-faults.ts';

/** Every shard repeats these catch-ups. */
const CATCH_UPS_MAX = 24;

const AMBUSHES_PER_ROUND = 10;

/** A site that this many catch-ups did not reach again is given up. */
const ATTEMPTS_MAX = 3;

/** Most catch-ups take three nodes out. Every third one makes enough writes for a rare snapshot. */
const SHAPES = {
  short: { rounds: 3, writes: 40 },
  long: { rounds: 2, writes: MANY_WRITES },
} as const;

const GUESSED_CALLS = ['rename', 'write', 'unlink', 'truncate', 'fsync', 'open'] as const;

interface Site {
  /** The number of calls so far. Rare sites are struck first. */
  calls: number;
  readonly disks: Unsynced[];
  /** Whether only the long catch-ups have reached it. */
  needsManyWrites: boolean;
}

interface Pending extends Ambush {
  readonly site: Site;
  attempts: number;
}

export class FileSites {
  /** Whether a simulated catch-up is waiting or running, which may strike further sites. */
  hasCatchUpLeft = false;
  readonly #settings: CaseSettings;
  readonly #seed: number;
  readonly #kinds: readonly CrashKind[];
  readonly #sites = new Map<string, Site>();
  readonly #pending = new Map<string, Pending>();
  readonly #struck = new Set<string>();

  constructor(settings: CaseSettings, seed: number) {
    this.#settings = settings;
    this.#seed = seed;
    this.#kinds = crashKindsOf(settings.stage, 0);
  }

  /** Takes a result of `strikeKeyOf`. */
  hasStruck(key: string): boolean {
    return this.#struck.has(key);
  }

  /** Names the sites at which a crash or a torn state is missing, apart from the `excused` strikes. */
  describeMissed(excused: readonly (string | undefined)[]): string[] {
    const missed = [...this.#pending].filter(([key]) => !excused.includes(key));
    return [...new Set(missed.map(([, { point }]) => describeCrashPoint(point)))];
  }

  /** Without known sites, each round waits for the next calls of every kind. */
  #guesses(rounds: number, draw: Draw): Ambush[] {
    return GUESSED_CALLS.flatMap((call) =>
      Array.from({ length: rounds }, () => ({
        kind: draw(oneOf(...this.#kinds)),
        point: { call, distinct: true, nth: draw(oneOf(1, 1, 2, 3)) } as const,
      })),
    );
  }

  /** Returns the catch-up with this number, or nothing if no site is left or no node may crash. */
  catchUp(nth: number): Entry[] {
    const { workload, stage, complete, pollMs } = this.#settings;
    const open = [...this.#pending.values()].filter(({ attempts }) => attempts < ATTEMPTS_MAX);
    const isExploring = workload.isLive || nth === 0 || (nth < 3 && this.#sites.size > 0);
    const isWanted =
      this.#kinds.length > 0 && nth < CATCH_UPS_MAX && (open.length > 0 || isExploring);
    this.hasCatchUpLeft = isWanted && !workload.isLive;
    if (!isWanted) return [];
    const isLong =
      nth % 3 === 2 || (open.length > 0 && open.every(({ site }) => site.needsManyWrites));
    const shape = { ...SHAPES[isLong ? 'long' : 'short'], ...(workload.isLive && { rounds: 1 }) };
    const chosen = open
      .filter(({ site }) => isLong || !site.needsManyWrites)
      .sort(
        (left, right) =>
          left.attempts - right.attempts ||
          Number('lost' in left) - Number('lost' in right) ||
          left.site.calls - right.site.calls,
      )
      .slice(0, AMBUSHES_PER_ROUND * shape.rounds);
    // Only one node may reach a site, so a further attempt waits in every round.
    const aimed = chosen.flatMap((each) =>
      Array<Ambush>(each.attempts++ > 0 ? shape.rounds : 1).fill(each),
    );
    const cases = composite((draw) => {
      const ambushes = aimed.length > 0 ? aimed : this.#guesses(shape.rounds, draw);
      const settings = {
        ...shape,
        stage,
        operations: workload.operations,
        unitMs: pollMs,
        ambushes,
      };
      const parts = { ...draw(catchUpsOf(settings)), pollMs };
      return complete(withWriteOnceKeys(workload, parts, [{ node: 0, atMs: 0 }]));
    });
    const follow = (seen: Observation): Entry[] => {
      this.#learn(seen, isLong);
      return this.catchUp(nth + 1);
    };
    const place = 'file operations, while nodes catch up';
    return [
      {
        place,
        fault: 'catch-up',
        rank: 0,
        cost: 2 * LOAD_COST,
        scenario: drawnFrom(cases, this.#seed, ~nth),
        ...(!workload.isLive && { follow }),
      },
    ];
  }

  #learn({ files = [], struck = [] }: Observation, isLong: boolean): void {
    for (const { node, point, calls, disks } of files) {
      if (node >= this.#settings.stage.servers) continue;
      const site = this.#sites.get(strikeKeyOf(point)) ?? {
        calls: 0,
        disks: [],
        needsManyWrites: true,
      };
      this.#sites.set(strikeKeyOf(point), site);
      site.calls += calls;
      site.disks.push(...disks);
      site.needsManyWrites &&= isLong;
      for (const ambush of this.#ambushesAt(point, site)) {
        const key = strikeKeyOf(point, ambush.lost);
        if (!this.#pending.has(key)) this.#pending.set(key, { ...ambush, site, attempts: 0 });
      }
    }
    for (const key of struck) this.#struck.add(key);
    for (const key of this.#struck) this.#pending.delete(key);
  }

  #ambushesAt(point: CrashPoint, { disks }: Site): Ambush[] {
    const torn = tornStatesOf(disks).flatMap(({ lost }) => {
      const kind = kindLosing(this.#kinds, lost);
      const sectorsMin = lost.sectors?.[1];
      return kind ? { kind, lost, point: { ...point, ...(sectorsMin && { sectorsMin }) } } : [];
    });
    return [{ kind: this.#kinds[0] as CrashKind, point }, ...torn];
  }
}
