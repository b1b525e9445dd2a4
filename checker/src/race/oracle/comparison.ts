/** Walks two trees side by side, and collects the differences that no evidence excuses. */

import type { Mismatch, Pair, Place } from './difference.ts';
import { within } from './difference.ts';
import { ITEMS_MAX, pairUp } from './pairing.ts';
import type { Binding, Constraints } from './renaming.ts';
import { findConflicts } from './renaming.ts';
import type { Tolerance } from './tolerance.ts';
import type { Tree } from './tree.ts';
import { toTree } from './tree.ts';

/** A member of an unordered collection. */
export interface Item {
  readonly place: Place;
  readonly tree: Tree;
}

/**
 * `learn` compares two sequential executions. `reference` expects only those fields of an error that
 * the reference implementation provides.
 */
export type Mode = 'check' | 'reference' | 'learn';

type PairBinding = Binding & { readonly pair?: Pair };

export class Match implements Constraints<PairBinding> {
  readonly mismatches: Mismatch[] = [];
  /** In the mode `learn`: all values that were compared. */
  readonly pairs: Pair[] = [];
  readonly bindings: PairBinding[] = [];
  readonly choices: Constraints<PairBinding>[][] = [];
  readonly #tolerance: Tolerance;
  readonly #mode: Mode;

  constructor(tolerance: Tolerance, mode: Mode = 'check') {
    this.#tolerance = tolerance;
    this.#mode = mode;
  }

  /** Checks that one renaming fits everything that has been added. */
  finish(isExcused: (mismatch: Mismatch) => boolean = () => false): this {
    if (!this.mismatches.every(isExcused)) return this;
    const pair = findConflicts(this)?.findLast((binding) => binding.pair)?.pair;
    if (pair !== undefined) this.mismatches.push({ ...pair, kind: 'identity' });
    return this;
  }

  add(place: Place, expected: Tree, actual: Tree): this {
    const pair = { place, expected, actual };
    if (expected.kind !== actual.kind || expected.kind === 'scalar') this.#addScalars(pair);
    else if (expected.kind === 'list' || expected.kind === 'set') this.#addLists(pair);
    else if (expected.kind !== 'entry') this.#addRecords(pair);
    else
      for (const [key, part] of expected.children)
        this.add(within(place, '', '', `.${key}`), part, childOf(actual, key));
    return this;
  }

  /** Compares items in any order. `total` is the actual count, if further items are known to be equal. */
  addItems(expected: readonly Item[], actual: readonly Item[], total?: number): this {
    const start = this.mismatches.length;
    const [left, right] = this.addCommonItems(expected, actual, true);
    const surplus = new Map([...left, ...right].map((item) => [item.place.source, item]));
    for (const { place, tree } of surplus.values()) {
      const count = (items: readonly Item[]): number =>
        items.filter((item) => item.place.source === place.source).length;
      const found = total ?? count(actual);
      const isRow = place.field === '';
      this.mismatches.splice(start, 0, {
        kind: isRow ? 'rows' : 'length',
        place: { ...place, field: place.field.replace(/\[\d+\]$/, '') },
        expected: toTree(found + count(left) - count(right), tree.provenance),
        actual: toTree(found, tree.provenance),
      });
    }
    return this;
  }

  /** Compares the items that have an equal partner, or else a similar one, and returns the others. */
  addCommonItems(
    expected: readonly Item[],
    actual: readonly Item[],
    pairsSimilar = this.#mode === 'learn',
  ): [Item[], Item[]] {
    const isCompared = ({ place }: Item): boolean => !this.#tolerance.varies('count', place);
    const left = expected.filter(isCompared);
    const right = actual.filter(isCompared);
    const matches = new Map(left.map((item) => [item, new Map<Item, Match>()]));
    const matchOf = (a: Item, b: Item): Match => {
      const match = matches.get(a)?.get(b) ?? this.#fork().add(a.place, a.tree, b.tree);
      if (left.length <= ITEMS_MAX) matches.get(a)?.set(b, match);
      return match;
    };
    const pairs = pairUp(left, right, (a, b) => {
      const match = matchOf(a, b);
      const isRelated = a.place.path === b.place.path;
      if (match.mismatches.length === 0 || (pairsSimilar && isRelated)) return match.#distance;
      // The name of a key may be random throughout.
      return this.#mode === 'learn' ? match.#distance + ITEMS_MAX : Infinity;
    });
    for (const [partner, item] of pairs) {
      this.#merge(matchOf(item, partner), ['mismatches', 'pairs']);
      const { bindings, choices, mismatches } = matchOf(item, partner);
      if (mismatches.length > 0) continue;
      if (bindings.length + choices.length === 0 || left.length > ITEMS_MAX) continue;
      this.choices.push(
        right.flatMap((other) => {
          const match = matchOf(item, other);
          if (match.mismatches.length > 0) return [];
          const exclusive = { scope: pairs, from: item, to: other };
          return { bindings: [exclusive, ...match.bindings], choices: match.choices };
        }),
      );
    }
    const paired = new Set(pairs.values());
    return [left.filter((item) => !paired.has(item)), right.filter((item) => !pairs.has(item))];
  }

  /** A difference that is likely to be generated says little about which items belong together. */
  get #distance(): number {
    const { mayExcuse } = this.#tolerance;
    return this.mismatches.reduce((sum, mismatch) => sum + (mayExcuse(mismatch) ? 1 / 64 : 1), 0);
  }

  #fork(): Match {
    return new Match(this.#tolerance, this.#mode);
  }

  #merge(other: Match, lists: readonly (typeof LISTS)[number][] = LISTS): void {
    for (const list of lists) for (const entry of other[list]) this[list].push(entry as never);
  }

  #addScalars(pair: Pair): void {
    const { place, expected, actual } = pair;
    if (place.area === 'error' && isCauseOrAbsent(expected) && isCauseOrAbsent(actual)) return;
    const { size } = expected.children;
    const hasWords = expected.kind === actual.kind && size > 0 && size === actual.children.size;
    if (hasWords && !this.#tolerance.variations.has(place.slot)) {
      const start = this.mismatches.length;
      for (const [key, word] of expected.children)
        this.add(within(place, '', '', ` ${key}/${size}`), word, childOf(actual, key));
      for (const mismatch of this.mismatches.slice(start)) mismatch.whole = pair;
      return;
    }
    if (this.#mode === 'learn') this.pairs.push(pair);
    const bindings = this.#tolerance.bind(pair);
    // Values of one execution need no renaming.
    const isRenamed = expected.provenance !== actual.provenance;
    if (bindings !== null && (isRenamed || bindings.length === 0))
      for (const binding of bindings) this.bindings.push({ ...binding, pair });
    else if (expected.text !== actual.text) this.mismatches.push({ ...pair, kind: 'value' });
  }

  #addLists(pair: Pair): void {
    const { place, expected, actual } = pair;
    const itemsOf = ({ children }: Tree): Item[] =>
      [...children].map(([index, tree]) => ({
        tree,
        place: within(place, `[${index}]`, '[]', tree.kind === 'scalar' ? `[${index}]` : '[]'),
      }));
    const inAnyOrder = (): Match => this.#fork().addItems(itemsOf(expected), itemsOf(actual));
    const { size } = expected.children;
    if (
      expected.kind === 'set' ||
      size !== actual.children.size ||
      this.#tolerance.varies('order', place) ||
      this.#tolerance.varies('count', within(place, '[]'))
    )
      return this.#merge(inAnyOrder());
    const inOrder = this.#fork();
    for (const [index, item] of itemsOf(expected).entries())
      inOrder.add(item.place, item.tree, childOf(actual, String(index)));
    const reordered = size > 1 && inOrder.mismatches.length > 1 ? inAnyOrder() : inOrder;
    // A swap removes at least two differences.
    const isReordered =
      reordered.mismatches.length <= inOrder.mismatches.length - 2 &&
      (this.#mode === 'learn' || !inOrder.mismatches.every(this.#tolerance.mayExcuse));
    if (isReordered) this.mismatches.push({ ...pair, kind: 'order' });
    this.#merge(isReordered ? reordered : inOrder);
  }

  #addRecords({ place, expected, actual }: Pair): void {
    const keyPlace = within(place, '.*', '.*', '.*.key');
    const keyOf = (key: string, { provenance }: Tree): Tree => toTree(key, provenance);
    // A key may be generated if the other record lacks it, or if it is an ID in both.
    const isFixed = (key: string): boolean =>
      expected.children.has(key) &&
      actual.children.has(key) &&
      !(
        this.#tolerance.hasEvidence(keyPlace) &&
        this.#tolerance.bind({
          place: keyPlace,
          expected: keyOf(key, expected),
          actual: keyOf(key, actual),
        })
      );
    const entriesOf = (record: Tree): Item[] =>
      [...record.children.keys()]
        .filter((key) => !isFixed(key))
        .map((key) => ({ place: within(place, `.${key}`, '.*'), tree: entryOf(record, key) }));
    const isError = expected.kind === 'error';
    const [left, right] = isError ? [[], []] : [entriesOf(expected), entriesOf(actual)];
    const entries =
      left.length > 0 && left.length === right.length && this.#fork().addItems(left, right);
    const isRenamed =
      entries && (this.#mode === 'learn' || entries.mismatches.every(this.#tolerance.mayExcuse));
    if (isRenamed) this.#merge(entries);
    const extraKeys = isError && this.#mode === 'reference' ? [] : actual.children.keys();
    for (const key of new Set([...expected.children.keys(), ...extraKeys])) {
      if (isRenamed && !isFixed(key)) continue;
      const owner = isError && key !== 'throws' ? errorFieldsOf(place) : place;
      this.add(within(owner, `.${key}`), childOf(expected, key), childOf(actual, key));
    }
  }
}

const LISTS = ['mismatches', 'pairs', 'bindings', 'choices'] as const;

const errorFieldsOf = (place: Place): Place => ({ ...within(place, '', '', '!'), area: 'error' });

/**
 * Like a stack, a nested error shows the route to a rejection: a check throws "taken" without a cause,
 * and a unique index with one. Causes are therefore compared only if both errors have one.
 */
const isCauseOrAbsent = ({ kind, value, children }: Tree): boolean =>
  value === undefined ||
  kind === 'error' ||
  (kind === 'record' && children.size > 0 && [...children.values()].every(isCauseOrAbsent));

const childOf = ({ children, provenance }: Tree, key: string): Tree =>
  children.get(key) ?? toTree(undefined, provenance);

const entriesByValue = new WeakMap<Tree, Tree>();

/** Returns the same tree each time, because the samples of a key are collected by identity. */
function entryOf(record: Tree, key: string): Tree {
  const value = childOf(record, key);
  const children = new Map(Object.entries({ key: toTree(key, record.provenance), value }));
  const entry: Tree = entriesByValue.get(value) ?? { ...value, kind: 'entry', children };
  entriesByValue.set(value, entry);
  return entry;
}
