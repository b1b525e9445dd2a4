/**
 * Finds the paths through each method in sequential runs. Each new path that writes leads to a state
 * from which the methods are called again, which discovers sequences such as create, pay, refund.
 */

import type { Call } from '../../engine/plan.ts';
import { referencesIn } from '../../engine/references.ts';
import type { Rng } from '../../engine/rng.ts';
import type { Run } from '../../engine/run.ts';
import { keyOf } from '../../oracle/sequential-model.ts';
import { Agenda } from './agenda.ts';
import type { Arguments } from './arguments.ts';
import type { Path } from './paths.ts';
import { leavesDataFor, pathsOf } from './paths.ts';

const PATHS_PER_METHOD = 8;
const SETUP_CALLS_MAX = 12;
/** A call is made this many times in a row, to reach a quota or the end of a stock. */
const REPETITIONS = 6;

/** Rounds of a lower rank run first. */
const RANKS = { state: 0, repetition: 0.5, reverse: 1, variety: 2 } as const;

interface Round {
  readonly setup: readonly Call[];
  readonly calls: readonly Call[];
}

export interface Discoveries {
  onPath(path: Path): void;
  /** `last` is the last call that takes its path, because it makes `next` take another one. */
  onBoundary(last: Path, next: Path): void;
}

export class Learner {
  /** Whether a path was left out because of a limit. */
  isCutShort = false;
  readonly rounds = new Agenda<Round>();
  readonly #paths = new Map<string, Path>();
  readonly #effects = new Map<Path, boolean>();
  readonly #seen = new Set<string>();
  readonly #args: Arguments;
  readonly #random: Rng;
  readonly #listener: Discoveries;

  constructor(args: Arguments, random: Rng, listener: Discoveries) {
    this.#args = args;
    this.#random = random;
    this.#listener = listener;
    const calls = args.methods.map((method) => args.like(method));
    this.#explore([], calls);
    for (const distance of [1, 2, 3])
      this.#add(
        RANKS.variety,
        [],
        calls.map((call) => args.shift(call, () => distance)),
      );
  }

  get paths(): Path[] {
    return [...this.#paths.values()];
  }

  hasEffect(path: Path): boolean {
    const has = this.#effects.get(path) ?? this.paths.some((other) => leavesDataFor(path, other));
    this.#effects.set(path, has);
    return has;
  }

  /** A path without an effect counts as a rejection if its method can have one. */
  isRejection(path: Path): boolean {
    return !path.hasSucceeded || (!this.hasEffect(path) && this.#hasWorked(path.method));
  }

  #hasWorked(method: string): boolean {
    return this.paths.some(
      (path) => path.method === method && path.hasSucceeded && this.hasEffect(path),
    );
  }

  /** Returns false once a shorter setup for the path is known. */
  isCurrent(path: Path): boolean {
    return this.#paths.get(path.key) === path;
  }

  async step(execute: (calls: readonly Call[]) => Promise<Run>): Promise<void> {
    const { rank } = this.rounds;
    const { setup = [], calls = [] } = this.rounds.take() ?? {};
    const paths = pathsOf(await execute([...setup, ...calls]));
    const fresh = paths.filter((path) => path.hasReturned && this.#keep(path));
    for (const path of paths) if (this.isCurrent(path)) this.#listener.onPath(path);
    // An early cancel() hides what pay() would have done, and a call that blocks hides all later ones.
    const cause = calls.findIndex(([method]) =>
      paths
        .slice(setup.length)
        .some((path) => path.method === method && (!path.hasReturned || this.hasEffect(path))),
    );
    const hidden =
      cause < 0 ? [] : calls.slice(cause + 1).filter(([method]) => !this.#hasWorked(method));
    if (rank === RANKS.state) this.#add(rank, setup, hidden);
    for (const path of fresh) if (path.writes.length > 0) this.#continueFrom(path);
    for (const [index, next] of paths.entries()) {
      const last = paths[index - 1];
      if (last?.method !== next.method || last.key === next.key || !next.hasReturned) continue;
      if (
        leavesDataFor(last, next) &&
        this.#isNew(
          `${last.key} ${next.key} ${last.setup.length} ${keyOf(last.call) === keyOf(next.call)}`,
        )
      )
        this.#listener.onBoundary(last, next);
    }
  }

  /** Returns whether the path is new. */
  #keep(path: Path): boolean {
    const old = this.#paths.get(path.key);
    if (old !== undefined && old.setup.length <= path.setup.length) return false;
    const count = this.paths.filter(({ method }) => method === path.method).length;
    if (old === undefined && (count >= PATHS_PER_METHOD || path.setup.length > SETUP_CALLS_MAX)) {
      this.isCutShort = true;
      return false;
    }
    this.#paths.set(path.key, path);
    this.#effects.clear();
    return old === undefined;
  }

  #continueFrom(path: Path): void {
    const args = this.#args;
    const { call, setup } = path;
    const state = [...setup, call];
    const isAffected = (next: Call): boolean => {
      const known = this.paths.filter(({ method }) => method === next[0]);
      const isDependent = referencesIn(next).some(({ $result }) => $result === path.method);
      return isDependent || known.length === 0 || known.some((other) => leavesDataFor(path, other));
    };
    const calls = args.methods.map((method) => args.like(method, ...state.toReversed()));
    if (path.hasSucceeded) this.#explore(state, calls.filter(isAffected));
    if (!leavesDataFor(path, path)) return;
    const followers = calls.filter((next) => next[0] !== path.method && isAffected(next));
    // A rule such as "keep one admin" applies only once a second entity has reached the same state.
    const twin = state.map((each) => args.shift(each, (at) => Number(at === 0)));
    if (setup.length > 0 && !this.isRejection(path))
      this.#add(RANKS.repetition, [...state, ...twin], followers);
    for (let changed = -1; changed < call.length - 1; changed++) {
      const repeated = Array.from({ length: REPETITIONS }, (_, count) =>
        args.shift(call, (at) => (at === changed ? count : 0)),
      );
      this.#add(path.hasSucceeded ? RANKS.repetition : RANKS.variety, setup, [
        ...repeated,
        ...followers,
      ]);
    }
  }

  #explore(setup: readonly Call[], calls: readonly Call[]): void {
    const vary = (distance: (position: number) => number): Call[] =>
      calls.map((call) => this.#args.shift(call, distance));
    this.#add(RANKS.state, setup, calls);
    this.#add(setup.length === 0 ? RANKS.state : RANKS.reverse, setup, calls.toReversed());
    this.#add(
      RANKS.reverse,
      setup,
      vary((at) => Number(at > 0)),
    );
    this.#add(
      RANKS.variety,
      setup,
      vary((at) => Number(at === 0)),
    );
    this.#add(
      RANKS.variety,
      setup,
      vary((at) => 2 * Number(at > 0)),
    );
    this.#add(
      RANKS.variety,
      setup,
      vary(() => Math.floor(this.#random() * 3)),
    );
    // A rejection can look like a success, so each call also gets to be the first.
    for (const call of calls) this.#add(RANKS.variety, setup, [call]);
  }

  #add(rank: number, setup: readonly Call[], calls: readonly Call[]): void {
    if (calls.length > 0 && this.#isNew([...setup, ...calls].map(keyOf).join()))
      this.rounds.add(rank, { setup, calls });
  }

  #isNew(key: string): boolean {
    return this.#seen.size < this.#seen.add(key).size;
  }
}
