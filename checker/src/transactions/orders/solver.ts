/**
 * Orders the chains of a polygraph by conflict-driven clause learning. A pair of chains becomes a
 * variable only when it overlaps in the current order, so most of the quadratically many pairs cost
 * nothing. If one order of a pair closes a cycle of known edges, the other order becomes known edges.
 */

import { item } from '../../base/ints.ts';
import type { TransactionLog } from '../log.ts';
import { NONE } from '../log.ts';
import { Overlaps } from './overlaps.ts';
import type { Polygraph } from './polygraph.ts';

export type ChainPair = readonly [earlier: number, later: number];

/** Orders of chains that together close a cycle of `nodes`. */
export interface Case {
  readonly pairs: readonly ChainPair[];
  readonly nodes: readonly number[];
}

/** After `ordered`, the order of the graph is an execution. The `cases` cover every order of writes. */
export type Solution =
  | { readonly kind: 'ordered' | 'stopped' }
  | { readonly kind: 'refuted'; readonly cases: readonly Case[] };

/**
 * Choices that cannot all hold, because of a cycle or of other conflicts. A choice is an index into the
 * pairs, and `choice ^ 1` is its opposite. The first two choices of a learned conflict are watched.
 */
interface Conflict {
  readonly choices: number[];
  readonly nodes?: readonly number[];
  readonly premises?: readonly Conflict[];
}

/** The cost of one choice, in the steps of the graph. It also bounds the memory for conflicts. */
const STEPS_PER_CHOICE = 50;

/** If the history lists one process after another, spreads each process evenly. Otherwise returns null. */
function interleave(log: TransactionLog, ids: readonly number[]): number[] | null {
  const starts = ids.filter((id) => id === 0 || log.process.get(id) !== log.process.get(id - 1));
  if (starts.length > log.processes.items.length) return null;
  const progress = starts.flatMap((start, index) => {
    const length = (starts[index + 1] ?? log.count) - start;
    return Array.from({ length }, (_, rank) => rank / length);
  });
  return ids.toSorted((a, b) => item(progress, a) - item(progress, b));
}

export function solve(polygraph: Polygraph, shouldStop: () => boolean): Solution {
  const { graph, inference } = polygraph;
  const ids = [...inference.isCommitted.keys()];
  const interleaved = interleave(inference.log, ids);
  const cycle = graph.sort(interleaved ?? ids);
  if (cycle !== null) return { kind: 'refuted', cases: [{ pairs: [], nodes: cycle.nodes }] };
  // The order of completions stays the best guess. An even spread is worse than the order found so far.
  const guess = interleaved === null ? graph.position.slice() : graph.position;
  return new Solver(polygraph, new Overlaps(polygraph, guess)).run(shouldStop);
}

class Solver {
  readonly #polygraph: Polygraph;
  readonly #overlaps: Overlaps;
  readonly #pairs: ChainPair[] = [];
  readonly #choiceByPair = new Map<number, number>();
  /** For each choice that holds, the number of guesses when it was made. NONE for the others. */
  readonly #depth: number[] = [];
  /** For each choice that holds and is no guess, the conflict that excludes its opposite. */
  readonly #reason: (Conflict | undefined)[] = [];
  readonly #watchers: Conflict[][] = [];
  /** The choices that hold. The graph has the edges of the first `#applied` ones. */
  readonly #trail: number[] = [];
  #applied = 0;
  readonly #guesses: { readonly trailLength: number; readonly graphSize: number }[] = [];

  constructor(polygraph: Polygraph, overlaps: Overlaps) {
    this.#polygraph = polygraph;
    this.#overlaps = overlaps;
  }

  run(shouldStop: () => boolean): Solution {
    const { graph } = this.#polygraph;
    for (;;) {
      if (this.#applied === this.#trail.length) {
        const pair = this.#overlaps.find();
        if (pair === null) return { kind: 'ordered' };
        this.#guesses.push({ trailLength: this.#trail.length, graphSize: graph.size });
        this.#choose(this.#choiceOf(pair));
      }
      graph.steps += STEPS_PER_CHOICE;
      if (shouldStop()) return { kind: 'stopped' };
      const choice = item(this.#trail, this.#applied++);
      const conflict = this.#propagate(choice) ?? this.#addEdges(choice);
      if (conflict === null) continue;
      if (this.#guesses.length === 0) return { kind: 'refuted', cases: this.#casesOf(conflict) };
      this.#learn(conflict);
    }
  }

  #choiceOf([earlier, later]: ChainPair): number {
    if (earlier > later) return this.#choiceOf([later, earlier]) ^ 1;
    const key = earlier * this.#polygraph.inference.source.length + later;
    const choice = this.#choiceByPair.get(key) ?? this.#pairs.length;
    if (choice === this.#pairs.length) {
      this.#choiceByPair.set(key, choice);
      this.#pairs.push([earlier, later], [later, earlier]);
      this.#depth.push(NONE, NONE);
      this.#reason.push(undefined, undefined);
      this.#watchers.push([], []);
    }
    return choice;
  }

  #holds(choice: number): boolean {
    return this.#depth[choice] !== NONE;
  }

  #choose(choice: number, reason?: Conflict): void {
    this.#depth[choice] = this.#guesses.length;
    this.#reason[choice] = reason;
    this.#trail.push(choice);
  }

  #addEdges(choice: number): Conflict | null {
    const { graph } = this.#polygraph;
    for (const [sources, target] of this.#polygraph.requirements(...item(this.#pairs, choice))) {
      const found = graph.findObstacles(sources, target, this.#guesses[0]?.graphSize ?? graph.size);
      if (!Array.isArray(found))
        return { choices: [...new Set([choice, ...found.labels])], nodes: found.nodes };
      graph.moveBefore(found, target);
      this.#overlaps.update(found);
      for (const source of sources) graph.add(source, target, choice);
    }
    return null;
  }

  /** Excludes each choice that would now complete a learned conflict. */
  #propagate(choice: number): Conflict | null {
    const watchers = item(this.#watchers, choice);
    for (let index = watchers.length - 1; index >= 0; index--) {
      const conflict = item(watchers, index);
      const { choices } = conflict;
      const other = item(choices, choices[0] === choice ? 1 : 0);
      this.#polygraph.graph.steps += 2;
      if (this.#holds(other ^ 1)) continue;
      const open = choices.findIndex((each, rank) => rank > 1 && !this.#holds(each));
      if (open >= 0) {
        choices[0] = other;
        choices[1] = item(choices, open);
        choices[open] = choice;
        item(this.#watchers, item(choices, 1)).push(conflict);
        watchers[index] = item(watchers, watchers.length - 1);
        watchers.pop();
      } else if (this.#holds(other)) return conflict;
      else this.#choose(other ^ 1, conflict);
    }
    return null;
  }

  /** Derives a conflict with only one choice since the latest guess, and makes the opposite choice. */
  #learn(conflict: Conflict): void {
    const latest = new Set<number>();
    const older = new Set<number>();
    const premises = [conflict];
    let last = NONE;
    for (let index = this.#trail.length; ; premises.push(this.#reason[last] as Conflict)) {
      for (const choice of item(premises, premises.length - 1).choices) {
        if (this.#depth[choice] === this.#guesses.length) latest.add(choice);
        else if (item(this.#depth, choice) > 0) older.add(choice);
        this.#polygraph.graph.steps += 4;
      }
      do last = item(this.#trail, --index);
      while (!latest.delete(last));
      if (latest.size === 0) break;
    }
    const rest = [...older].sort((a, b) => item(this.#depth, b) - item(this.#depth, a));
    const learned = { choices: [last, ...rest], premises };
    const [second] = rest;
    if (second !== undefined)
      for (const choice of [last, second]) item(this.#watchers, choice).push(learned);
    // The order stays as it is, so unrelated guesses that are undone here need not be made again.
    const undone = this.#guesses.splice(second === undefined ? 0 : item(this.#depth, second));
    const { trailLength, graphSize } = item(undone, 0);
    for (const choice of this.#trail.splice(trailLength)) this.#depth[choice] = NONE;
    this.#polygraph.graph.truncate(graphSize);
    this.#applied = trailLength;
    this.#choose(last ^ 1, learned);
  }

  /** Returns the cycles from which a conflict without guesses follows. */
  #casesOf(last: Conflict): Case[] {
    const conflicts = new Set([last]);
    for (const { choices, premises = [] } of conflicts) {
      for (const premise of premises) conflicts.add(premise);
      for (const choice of choices)
        if (this.#holds(choice)) conflicts.add(this.#reason[choice] as Conflict);
    }
    return [...conflicts]
      .reverse()
      .flatMap(({ choices, nodes }) =>
        nodes === undefined
          ? []
          : { pairs: choices.map((choice) => item(this.#pairs, choice)), nodes },
      );
  }
}
