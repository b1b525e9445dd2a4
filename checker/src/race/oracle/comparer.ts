/** Compares everything that two executions of the same calls let a test observe. */

import type { Change } from '../engine/changes.ts';
import type { Provenance } from '../engine/provenance.ts';
import { Vocabulary } from '../engine/vocabulary.ts';
import { Amounts } from './amounts.ts';
import type { Mode } from './comparison.ts';
import { Match } from './comparison.ts';
import type { Mismatch, Pair } from './difference.ts';
import { rootOf } from './difference.ts';
import type { Ignored } from './ignored.ts';
import type { DecodedChange } from './stored-data.ts';
import { addData, decodeChanges, isSourceName } from './stored-data.ts';
import type { Tolerance } from './tolerance.ts';
import type { Tree } from './tree.ts';
import { toTree } from './tree.ts';

/** The output of this pseudo-method is the list of the changes that the calls have made. */
export const DATA_METHOD = '(data)';

export interface Outcome {
  readonly method: string;
  readonly output: unknown;
  readonly provenance: Provenance;
}

/** A null entry is not compared. */
export type Outcomes = readonly (Outcome | null)[];

export type Selector = (change: Change) => boolean;

export interface DataFilter {
  readonly select: Selector;
  readonly isExcused?: (mismatch: Mismatch) => boolean;
  /** Whether the changes of the unrestored fields are compared instead of the data. */
  readonly byAmounts?: boolean;
}

/** A part that is first seen to vary is sampled this often, to tell a token from a coin flip. */
const FIRST_SAMPLES = 4;

const methodsOf = (outcomes: Outcomes): string[] => outcomes.flatMap((each) => each?.method ?? []);

export class Comparer {
  readonly tolerance: Tolerance;
  readonly ignored: Ignored;
  readonly amounts: Amounts;
  readonly #vocabulary: Vocabulary;
  readonly #trees = new WeakMap<Outcome, Tree>();
  readonly #data = new WeakMap<Outcome, readonly DecodedChange[]>();

  constructor(tolerance: Tolerance, ignored: Ignored, vocabulary: Vocabulary = new Vocabulary()) {
    this.#vocabulary = vocabulary;
    this.tolerance = tolerance;
    this.ignored = ignored;
    this.amounts = new Amounts(tolerance);
  }

  compare(expected: Outcomes, actual: Outcomes, mode?: Mode, filter?: DataFilter): Match {
    const match = new Match(this.tolerance, mode);
    const dataOf = (outcome: Outcome): DecodedChange[] =>
      this.#decodeData(outcome).filter(({ change }) => filter?.select(change) ?? true);
    for (const [index, found] of actual.entries()) {
      const wanted = expected[index];
      if (!wanted || !found) continue;
      const { method } = found;
      if (method !== DATA_METHOD) {
        if (!this.ignored.has(method))
          match.add(rootOf('result', method), this.#decode(wanted), this.#decode(found));
      } else if (filter?.byAmounts === true)
        match.mismatches.push(
          ...this.amounts.compare(methodsOf(expected), dataOf(wanted), dataOf(found)),
        );
      else addData(match, dataOf(wanted), dataOf(found));
    }
    return match.finish(filter?.isExcused);
  }

  /** Returns whether two executions differ at most in parts that hold generated values. */
  isAlike(first: Outcomes, second: Outcomes): boolean {
    return this.compare(first, second).mismatches.every(this.tolerance.mayExcuse);
  }

  /** Learns the varying parts of `first`. `repeat` executes the same sequential calls again. */
  async learn(first: Outcomes, repeat: () => Promise<Outcomes>, isProbe = false): Promise<void> {
    const { tolerance } = this;
    const probes = isProbe ? new WeakMap<Tree, Tree[]>() : undefined;
    const pairs: Pair[][] = [];
    for (let count = 0, needed = isProbe ? 2 : 1; count < needed; count++) {
      const known = tolerance.variations.size;
      const again = await repeat();
      const match = this.compare(first, again, 'learn');
      tolerance.learn(match, probes);
      pairs.push(match.pairs);
      const wanted = first.at(-1);
      const found = again.at(-1);
      if (wanted?.method === DATA_METHOD && found?.method === DATA_METHOD)
        this.amounts.learn(methodsOf(first), this.#decodeData(wanted), this.#decodeData(found));
      if (tolerance.variations.size > known) needed = FIRST_SAMPLES;
    }
    this.#learnNames(pairs);
  }

  /** Missing data is named after the expected file or key, which no repetition of a failure shows. */
  #learnNames(repetitions: readonly (readonly Pair[])[]): void {
    const samples = new Map<Tree, string[]>();
    for (const { place, expected, actual } of repetitions.flat()) {
      // One repetition may pair unrelated files, whereas a record pairs only the keys that differ.
      const isName =
        place.slot.includes('.*.key') || (isSourceName(place) && repetitions.length > 1);
      if (!isName || !this.tolerance.variations.get(place.slot)?.isIdentifier) continue;
      const texts = samples.get(expected) ?? [String(expected.value)];
      samples.set(expected, [...texts, String(actual.value)]);
    }
    for (const texts of samples.values()) this.#vocabulary.learn(texts);
  }

  #decode(outcome: Outcome): Tree {
    const { method, output, provenance } = outcome;
    const tree = this.#trees.get(outcome) ?? toTree(output, provenance, method, this.ignored);
    this.#trees.set(outcome, tree);
    return tree;
  }

  #decodeData(outcome: Outcome): readonly DecodedChange[] {
    const changes = (outcome.output ?? []) as readonly Change[];
    const data =
      this.#data.get(outcome) ?? decodeChanges(changes, outcome.provenance, this.ignored);
    this.#data.set(outcome, data);
    return data;
  }
}
