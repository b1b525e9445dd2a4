/**
 * Holds the evidence that excuses a difference, in results and stored data alike. Two values must
 * be equal unless the catalog, or a repetition of the sequential calls, has shown that they may differ.
 */

import type { Mismatch, Pair, Place } from './difference.ts';
import type { Binding } from './renaming.ts';
import { SerialIds } from './serial-ids.ts';
import type { Tree } from './tree.ts';
import { UNIQUE_LENGTH, Variation, areDistinct, typeOf } from './variation.ts';

const keyOf = (aspect: 'order' | 'count', { area, path }: Place): string =>
  `${aspect} ${area} ${path}`;

export class Tolerance {
  readonly serialIds = new SerialIds();
  /** The parts that differ between sequential executions, by slot. */
  readonly variations = new Map<string, Variation>();
  /** The slots and values that were equal in a repetition. */
  readonly #constants = new Set<string>();
  /** The slots for which no renaming fits even between sequential executions. */
  readonly #unbound = new Set<string>();
  readonly #derived = new Set<string>();
  /** For each expected value, its counterparts in the repetitions. */
  readonly #samples = new WeakMap<Tree, Tree[]>();

  readonly #connectionIds: ReadonlySet<string>;

  /** `connectionIds` collects the session IDs and ports of the application's connections. */
  constructor(connectionIds: ReadonlySet<string> = new Set()) {
    this.#connectionIds = connectionIds;
  }

  /** Changes when evidence about a further slot is found. */
  get revision(): number {
    return this.variations.size + this.serialIds.revision;
  }

  /** Returns whether the values at `place` vary only when the ID counters move, as a hash of an ID does. */
  isDerived({ slot }: Place): boolean {
    return this.#derived.has(slot);
  }

  hasEvidence({ slot }: Place): boolean {
    return this.variations.has(slot) || this.serialIds.has(slot);
  }

  /** Returns whether the items at `place` have appeared in different orders or numbers. */
  varies(aspect: 'order' | 'count', place: Place): boolean {
    return this.variations.has(keyOf(aspect, place));
  }

  /** Returns the renamings that make two generated values equal, or null if there is no such evidence. */
  bind(pair: Pair): Binding[] | null {
    const { place, expected, actual } = pair;
    const mayNameConnection = place.area === 'error' || expected.mayNameConnection === true;
    if (mayNameConnection && this.#namesConnections(pair)) return [];
    const serial = this.serialIds.bind(pair);
    const isUnbound = this.#unbound.has(place.slot);
    if (serial !== null) return isUnbound ? [] : serial;
    const variation = this.variations.get(place.slot);
    const isConstant =
      !this.isDerived(place) && this.#constants.has(`${place.slot} ${actual.text}`);
    if (!variation?.allows(expected, actual, isConstant)) return null;
    if (isUnbound || !variation.isIdentifier) return [];
    const from = String(expected.value);
    const to = String(actual.value);
    return [{ scope: from.length >= UNIQUE_LENGTH ? 'tokens' : place.slot, from, to }];
  }

  /** Returns whether a repetition is likely to excuse a difference. */
  readonly mayExcuse = (pair: Pair): boolean =>
    typeOf(pair.expected) === typeOf(pair.actual) &&
    (this.variations.has(pair.place.slot) || this.serialIds.mayBeId(pair));

  /**
   * Learns from the comparison of two sequential executions. A probe has moved the ID counters, which
   * breaks calls with fixed IDs as arguments. Only values that differ in every probe count there.
   */
  learn(
    { pairs, mismatches }: { pairs: readonly Pair[]; mismatches: readonly Mismatch[] },
    probes?: WeakMap<Tree, Tree[]>,
  ): void {
    const history = probes ?? this.#samples;
    const isProbe = probes !== undefined;
    for (const pair of pairs) {
      const { place, expected, actual } = pair;
      if (this.serialIds.learn(pair) || actual.provenance.ids?.hasAlteredData) continue;
      const samples = [...(history.get(expected) ?? [expected]), actual];
      history.set(expected, samples);
      if (samples.every(({ text }) => text === expected.text))
        this.#constants.add(`${place.slot} ${expected.text}`);
      else if (!isProbe || (samples.length > 2 && areDistinct(samples))) {
        if (isProbe && !this.variations.has(place.slot)) this.#derived.add(place.slot);
        this.#variationAt(place.slot, pair).add(samples);
      }
    }
    for (const mismatch of isProbe ? [] : mismatches) {
      const { kind, place } = mismatch;
      if (kind === 'order') this.#variationAt(keyOf('order', place), mismatch, 'order');
      else if (kind === 'identity') this.#unbound.add(place.slot);
      else if (kind !== 'value') this.#variationAt(keyOf('count', place), mismatch, 'arbitrary');
    }
  }

  /** Takes the differences that another order of rows has caused. Rows that differ only in their IDs seem to swap those. */
  learnOrders(mismatches: readonly Mismatch[]): void {
    for (const mismatch of mismatches) {
      const { kind, place } = mismatch;
      const end = kind === 'identity' ? place.path.lastIndexOf('[]') : -1;
      if (kind !== 'order' && end < 0) continue;
      const list = end < 0 ? place : { ...place, path: place.path.slice(0, end) };
      this.#variationAt(keyOf('order', list), { ...mismatch, place: list }, 'order');
    }
  }

  /** Sequential calls reuse one connection of a pool, so no repetition would show that it varies. */
  #namesConnections({ expected, actual }: Pair): boolean {
    return [expected, actual].every(
      ({ kind, value }) => kind === 'scalar' && this.#connectionIds.has(String(value)),
    );
  }

  #variationAt(key: string, pair: Pair, kind?: Variation['kind']): Variation {
    const variation =
      this.variations.get(key) ?? new Variation(pair.place, [pair.expected, pair.actual], kind);
    this.variations.set(key, variation);
    return variation;
  }
}
