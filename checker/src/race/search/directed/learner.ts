/**
 * Finds the paths through each method in sequential runs. Each new path that may change data or memory
 * leads to a state from which the methods are called again, which discovers sequences such as
 * create, pay, refund.
 */

import type { Call } from '../../engine/plan.ts';
import { referencesIn } from '../../engine/references.ts';
import type { Rng } from '../../engine/rng.ts';
import type { Run } from '../../engine/run.ts';
import { keyOf } from '../../oracle/sequential-model.ts';
import { Agenda } from './agenda.ts';
import type { Arguments } from './arguments.ts';
import type { Path, Step } from './paths.ts';
import { leavesDataFor, mergeSetups, needs, pathsOf, stepsOf, usesMemory } from './paths.ts';

const PATHS_PER_METHOD = 8;
const SETUP_CALLS_MAX = 12;
/** A call is made this many times in a row, to reach a quota or the end of a stock. */
const REPETITIONS = 6;

/** Rounds of a lower rank run first. */
const RANKS = {
  shortening: -1,
  continuation: -0.5,
  state: 0,
  repetition: 0.5,
  combination: 0.8,
  reverse: 1,
  variety: 2,
} as const;

const FRUITLESS_ROUNDS_MAX = 20;
/** The number of methods in a random round. */
const SUBSET_SIZE = 3;

interface Round {
  readonly setup: readonly Call[];
  readonly calls: readonly Call[];
}

const keyOfAll = (calls: readonly Call[]): string => calls.map(keyOf).join();

export interface Discoveries {
  onPath(path: Path): void;
  /**
   * `last` is the last call that takes its path, because it makes `next` take another one. `isFirst` is
   * false if that has also happened after another setup.
   */
  onBoundary(last: Path, next: Path, isFirst: boolean): void;
}

export class Learner {
  /** Whether a path was left out because of a limit. */
  isCutShort = false;
  /** An entry gives no round if it has become useless, or if it only adds further entries. */
  readonly rounds = new Agenda<() => Round | void>();
  readonly #paths = new Map<string, Path>();
  readonly #effects = new Map<Path, boolean>();
  readonly #seen = new Set<string>();
  readonly #sequences: Step[][] = [];
  /** For each call with its setup: the path that it last took, and all the calls before it. */
  readonly #outcomes = new Map<string, { readonly key: string; readonly history: string }>();
  readonly #memoryReaders = new Set<string>();
  readonly #args: Arguments;
  readonly #random: Rng;
  readonly #listener: Discoveries;
  #fruitlessRounds = 0;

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

  /** Whether only variations of known states are left, or many rounds have found no path or shorter setup. */
  get isStale(): boolean {
    return this.rounds.rank >= RANKS.reverse || this.#fruitlessRounds >= FRUITLESS_ROUNDS_MAX;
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
    while (!this.rounds.isEmpty) {
      const { rank } = this.rounds;
      const round = this.rounds.take()?.();
      const calls = round ? [...round.setup, ...round.calls] : [];
      if (round && this.#isNew(keyOfAll(calls)))
        return this.#learn(round, rank, stepsOf(await execute(calls)));
    }
  }

  #learn({ setup, calls }: Round, rank: number, steps: Step[]): void {
    this.#sequences.push(steps);
    const revised = this.#findMemoryReaders(steps)
      ? this.#sequences.flatMap((each) => pathsOf(each, this.#memoryReaders))
      : [];
    const paths = pathsOf(steps, this.#memoryReaders);
    const candidates = [...paths, ...revised];
    for (const path of candidates) if (path.hasReturned) this.#keep(path);
    const current = candidates.filter((path) => this.isCurrent(path));
    this.#fruitlessRounds = current.length > 0 ? 0 : this.#fruitlessRounds + 1;
    // An early cancel() hides what pay() would have done, and a call that blocks hides all later ones.
    const cause = calls.findIndex(([method]) =>
      paths
        .slice(setup.length)
        .some((path) => path.method === method && (!path.hasReturned || this.hasEffect(path))),
    );
    const hidden =
      cause < 0 ? [] : calls.slice(cause + 1).filter(([method]) => !this.#hasWorked(method));
    if (rank === RANKS.state) this.#add(rank, setup, hidden);
    for (const path of current)
      if (path.readsMemory) this.#shorten(path);
      else this.#publish(path);
    for (const [index, next] of paths.entries()) {
      const last = paths[index - 1];
      if (last?.method !== next.method || last.key === next.key || !next.hasReturned) continue;
      const kind = `${last.key} ${next.key} ${keyOf(last.call) === keyOf(next.call)}`;
      if (leavesDataFor(last, next) && this.#isNew(`${kind} ${last.setup.length}`))
        this.#listener.onBoundary(last, next, this.#isNew(kind));
    }
  }

  /**
   * If one setup leads to two paths, a call that was left out of it has changed something that no request
   * shows. Forgets the paths whose setups are therefore too short, and returns whether there were any.
   */
  #findMemoryReaders(steps: readonly Step[]): boolean {
    for (const [index, path] of pathsOf(steps, this.#memoryReaders).entries()) {
      if (path.readsMemory) continue;
      const input = keyOfAll([...path.setup, path.call]);
      const history = keyOfAll(steps.slice(0, index).map(({ call }) => call));
      const known = this.#outcomes.get(input);
      this.#outcomes.set(input, { key: path.key, history });
      const hasDiverged =
        known !== undefined && known.key !== path.key && known.history !== history;
      const isCached =
        path.requests.length === 0 &&
        steps.some(({ call, requests }) => requests.length > 0 && keyOf(call) === keyOf(path.call));
      if (!hasDiverged && !isCached) continue;
      this.#memoryReaders.add(path.method);
      for (const old of this.paths)
        if (old.method === path.method || needs(old, path)) this.#paths.delete(old.key);
      this.#findMemoryReaders(steps);
      return true;
    }
    return false;
  }

  #keep(path: Path): void {
    const old = this.#paths.get(path.key);
    if (old !== undefined && old.setup.length <= path.setup.length)
      return this.#intersect(old, path);
    const count = this.paths.filter(({ method }) => method === path.method).length;
    const isTooLong = path.setup.length > SETUP_CALLS_MAX && !path.readsMemory;
    if (old === undefined && (count >= PATHS_PER_METHOD || isTooLong)) {
      this.isCutShort = true;
      return;
    }
    this.#paths.set(path.key, path);
    this.#effects.clear();
  }

  /**
   * If two setups lead to one path, the calls that they share may be enough. A needless call in a setup
   * can hide a race, because its repetition by another client has no effect.
   */
  #intersect(path: Path, other: Path): void {
    if (path.readsMemory || !path.hasSucceeded || path.writes.length === 0) return;
    const shared = path.setup.filter(([method]) => other.setup.some(([name]) => name === method));
    if (shared.length < path.setup.length)
      this.#add(RANKS.shortening, shared, [path.call], () => this.isCurrent(path));
  }

  /** Only experiments can tell which calls of its setup a path needs for their effect on memory. */
  #shorten(path: Path): void {
    const { setup, call } = path;
    const isWanted = (): boolean => this.isCurrent(path);
    const candidates = [
      setup.filter(([method]) => this.#usesMemory(method)),
      setup.slice(setup.length >> 1),
      ...setup.map(([method]) => setup.filter(([other]) => other !== method)),
      ...setup.map((_, at) => setup.toSpliced(at, 1)),
    ];
    for (const shorter of candidates)
      if (shorter.length < setup.length) this.#add(RANKS.shortening, shorter, [call], isWanted);
    this.rounds.add(RANKS.shortening, () => (isWanted() ? this.#publish(path) : undefined));
  }

  #usesMemory(method: string): boolean {
    return this.paths.some((path) => path.method === method && usesMemory(path));
  }

  /** Hands a path to the listener, and plans the rounds that build on it. */
  #publish(path: Path): void {
    this.#listener.onPath(path);
    const { setup, call, writes, hasSucceeded } = path;
    const mayChangeMemory = usesMemory(path) && hasSucceeded;
    // Edits of one row all seem to depend on each other, but most need only the call that creates it.
    if (writes.length > 0 && hasSucceeded && setup.length > 1 && !needs(path, path))
      this.#add(RANKS.shortening, setup.slice(0, referencesIn(call).length > 0 ? 0 : 1), [call]);
    if (writes.length > 0 || mayChangeMemory)
      this.rounds.add(RANKS.continuation, () => {
        if (!this.isCurrent(path) || !this.#isNew(path.key)) return;
        this.#continueFrom(path);
        if (mayChangeMemory) this.#probeMemory([...setup, call]);
      });
    for (const other of this.paths) {
      this.#combine(path, other);
      this.#combine(other, path);
    }
  }

  /** Looks for the effects of `state` on memory. */
  #probeMemory(state: readonly Call[]): void {
    const calls = this.#args.methods.map((method) =>
      this.#args.like(method, ...state.toReversed()),
    );
    const others = calls.filter(([method]) => !this.#usesMemory(method));
    this.#add(RANKS.combination, state, others);
    // A call such as close() undoes the progress of the others, so each round has only a few methods.
    const draw = (): Round => {
      const subset = calls
        .map((call) => ({ call, rank: this.#random() - Number(this.#usesMemory(call[0])) / 2 }))
        .sort((a, b) => a.rank - b.rank)
        .slice(0, SUBSET_SIZE)
        .map(({ call }) => call);
      return { setup: state, calls: [...subset, ...subset] };
    };
    const ranks = [RANKS.repetition, RANKS.reverse, RANKS.variety];
    for (const rank of [...ranks, ...ranks]) this.rounds.add(rank, draw);
  }

  /** A path may end at a condition that only an unrelated call fulfills, such as a feature flag. */
  #combine(path: Path, other: Path): void {
    if (other.method === path.method || needs(path, other) || this.isRejection(other)) return;
    const isLikely = leavesDataFor(other, path) || (usesMemory(path) && usesMemory(other));
    if (!isLikely && !usesMemory(path)) return;
    const isStuck = path.writes.length === 0 && (path.readsMemory || !path.hasSucceeded);
    this.#add(
      isLikely && isStuck ? RANKS.combination : RANKS.variety,
      [
        ...mergeSetups(path.setup, other.setup),
        this.#args.like(other.method, path.call, other.call),
      ],
      [path.call],
      () => this.isCurrent(path) && this.isCurrent(other),
    );
  }

  #continueFrom(path: Path): void {
    const args = this.#args;
    const { call, setup } = path;
    const state = [...setup, call];
    const isAffected = (next: Call): boolean => {
      const known = this.paths.filter(({ method }) => method === next[0]);
      const isDependent = referencesIn(next).some(({ $result }) => $result === path.method);
      return (
        isDependent ||
        known.length === 0 ||
        known.some((other) => leavesDataFor(path, other) || usesMemory(other))
      );
    };
    const calls = args.methods.map((method) => args.like(method, ...state.toReversed()));
    if (path.hasSucceeded) this.#explore(state, calls.filter(isAffected));
    if (!leavesDataFor(path, path) && !(usesMemory(path) && path.hasSucceeded)) return;
    const followers = calls.filter((next) => next[0] !== path.method && isAffected(next));
    // A rule such as "keep one admin" applies only once a second entity has reached the same state.
    const twin = state.map((each) => args.shift(each, (at) => Number(at === 0)));
    if (setup.length > 0 && !this.isRejection(path))
      this.#add(RANKS.repetition, [...state, ...twin], followers);
    for (let changed = -1; changed < call.length - 1; changed++) {
      const repeated = Array.from({ length: REPETITIONS }, (_, count) =>
        args.shift(call, (at) => (at === changed ? count : 0)),
      );
      const rank = path.hasSucceeded ? RANKS.repetition : RANKS.variety;
      this.#add(rank, args.withKeysOf(repeated, setup), [
        ...repeated,
        ...followers,
        // A second read reveals a cache.
        ...followers.filter(([method]) => changed < 0 && !this.#hasWorked(method)),
      ]);
    }
  }

  #explore(setup: readonly Call[], calls: readonly Call[]): void {
    const vary = (distance: (position: number) => number): Call[] =>
      calls.map((call) => this.#args.shift(call, distance));
    this.#add(RANKS.state, setup, calls);
    // A call such as a transfer needs two entities of one kind.
    for (const call of calls) {
      const extended = this.#args.withKeysOf([call], setup);
      if (extended.length > setup.length) this.#add(RANKS.repetition, extended, [call]);
    }
    this.#add(setup.length === 0 ? RANKS.state : RANKS.reverse, setup, calls.toReversed());
    this.#add(
      RANKS.reverse,
      setup,
      vary((at) => Number(at > 0)),
    );
    this.#add(
      RANKS.variety,
      setup,
      vary(() => Math.floor(this.#random() * 3)),
    );
    // A rejection can look like a success, so each call also gets to be the first.
    for (const call of calls) this.#add(RANKS.variety, setup, [call]);
  }

  #add(
    rank: number,
    setup: readonly Call[],
    calls: readonly Call[],
    isWanted = (): boolean => true,
  ): void {
    if (calls.length > 0) this.rounds.add(rank, () => (isWanted() ? { setup, calls } : undefined));
  }

  #isNew(key: string): boolean {
    return this.#seen.size < this.#seen.add(key).size;
  }
}
