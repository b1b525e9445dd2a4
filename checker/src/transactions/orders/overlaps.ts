/** Finds the chains of one key that overlap in the current order of a polygraph. */

import { at, item } from '../../base/ints.ts';
import { NONE } from '../log.ts';
import type { Polygraph } from './polygraph.ts';

/** Keeps the chains of each key sorted by their first commit, so that only neighbors are compared. */
export class Overlaps {
  readonly #polygraph: Polygraph;
  /** For each chain, its index among the chains of its key. */
  readonly #rank: Int32Array;
  /** The chains that may overlap their predecessor. The latest comes first, to keep the search local. */
  readonly #suspects: number[];
  readonly #isSuspect: Uint8Array;

  readonly #guess: Int32Array;

  /** `guess` has the likely position of each node. */
  constructor(polygraph: Polygraph, guess: Int32Array) {
    this.#polygraph = polygraph;
    this.#guess = guess;
    this.#rank = new Int32Array(polygraph.inference.source.length).fill(NONE);
    this.#isSuspect = new Uint8Array(this.#rank.length).fill(1);
    const compare = (a: number, b: number): number => this.#positionOf(a) - this.#positionOf(b);
    for (const chains of polygraph.chains)
      chains.sort(compare).forEach((chain, rank) => (this.#rank[chain] = rank));
    this.#suspects = polygraph.chains.flat().sort(compare).reverse();
  }

  /** Returns two overlapping chains, in the order that is closer to the guess, or null. */
  find(): readonly [number, number] | null {
    for (let chain; (chain = this.#suspects.at(-1)) !== undefined; this.#suspects.pop()) {
      const previous =
        this.#rank[chain] === 0 ? NONE : item(this.#siblingsOf(chain), at(this.#rank, chain) - 1);
      const distance = previous === NONE ? 0 : this.#distance(previous, chain);
      if (distance > 0)
        return this.#distance(previous, chain, this.#guess) <=
          this.#distance(chain, previous, this.#guess)
          ? [previous, chain]
          : [chain, previous];
      this.#isSuspect[chain] = 0;
    }
    return null;
  }

  /** Takes note of nodes that moved toward the start. They must be sorted. */
  update(nodes: readonly number[]): void {
    const { firstStep } = this.#polygraph.inference.log;
    for (const node of nodes) {
      const id = this.#polygraph.transactionAt(node);
      if (id === NONE) continue;
      for (let step = firstStep.get(id); step < firstStep.get(id + 1); step++) {
        this.#polygraph.graph.steps++;
        if (this.#rank[step] === NONE) continue;
        if (node === id) this.#reinsert(step);
        this.#suspect(step);
      }
    }
  }

  #reinsert(chain: number): void {
    const siblings = this.#siblingsOf(chain);
    const old = at(this.#rank, chain);
    let rank = old;
    for (; rank > 0 && this.#positionOf(item(siblings, rank - 1)) > this.#positionOf(chain); rank--)
      this.#rank[(siblings[rank] = item(siblings, rank - 1))] = rank;
    if (rank === old) return;
    this.#rank[(siblings[rank] = chain)] = rank;
    this.#polygraph.graph.steps += old - rank;
    this.#suspect(siblings[old + 1]);
    this.#suspect(siblings[rank + 1]);
  }

  #suspect(chain: number | undefined): void {
    if (chain === undefined || this.#isSuspect[chain] === 1) return;
    this.#isSuspect[chain] = 1;
    this.#suspects.push(chain);
  }

  /** Returns how far a node must move for `earlier` to precede `later`. */
  #distance(earlier: number, later: number, position = this.#polygraph.graph.position): number {
    let distance = 0;
    for (const [sources, target] of this.#polygraph.requirements(earlier, later))
      for (const source of sources)
        distance = Math.max(distance, at(position, source) - at(position, target));
    return distance;
  }

  #positionOf(chain: number): number {
    return at(this.#polygraph.graph.position, this.#polygraph.writerOf(chain));
  }

  #siblingsOf(chain: number): number[] {
    return item(this.#polygraph.chains, this.#polygraph.inference.log.stepKey.get(chain));
  }
}
