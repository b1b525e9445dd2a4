/**
 * Compares by how much two executions have changed the stored fields. If `reset` leaves different
 * values in a column, its final values prove nothing, but a lost update still shows in its change.
 */

import type { Item } from './comparison.ts';
import type { Mismatch } from './difference.ts';
import type { DecodedChange } from './stored-data.ts';
import { fieldsOf } from './stored-data.ts';
import type { Tolerance } from './tolerance.ts';
import type { Tree } from './tree.ts';
import { dateOf, isNumeric, toTree } from './tree.ts';

/** Sums that differ by less than this share of their size are equal apart from rounding. */
const PRECISION = 1e-12;
const DAY_MS = 86_400_000;

interface Measure {
  /** Returns NaN if the measure does not apply. */
  of(tree: Tree): number;
  /** The error that one call can add by rounding. */
  roundingOf?(tree: Tree): number;
  format(change: number): unknown;
}

const numberOf = (tree: Tree): number => (isNumeric(tree) ? Number(tree.value) : NaN);

const counted = (unit: string) => (count: number) =>
  `${count} ${unit}${Math.abs(count) === 1 ? '' : 's'}`;

/** The first measure that applies to a field, and is the same in all sequential executions, is compared. */
const MEASURES: readonly Measure[] = [
  { of: numberOf, format: (change) => change },
  {
    of: (tree) => Math.log(Math.abs(numberOf(tree))),
    roundingOf: (tree) =>
      10 ** -(String(tree.value).split('.')[1]?.length ?? 0) / Math.abs(numberOf(tree)),
    format: (change) => `a factor of ${Number(Math.exp(change).toPrecision(4))}`,
  },
  { of: dateOf, format: (ms) => (ms % DAY_MS === 0 ? counted('day')(ms / DAY_MS) : `${ms} ms`) },
  {
    of: ({ kind, children }) => (kind === 'scalar' ? NaN : children.size),
    format: counted('item'),
  },
  {
    of: ({ value }) => (typeof value === 'string' ? value.length : NaN),
    format: counted('character'),
  },
];

/** The values of one field in the changed rows. */
interface Field extends Item {
  readonly before: Tree[];
  readonly after: Tree[];
}

function collect(changes: readonly DecodedChange[]): Map<string, Field> {
  const fields = new Map<string, Field>();
  for (const { place, tree } of changes.flatMap(({ removed }) => removed.flatMap(fieldsOf))) {
    if (tree.idOf !== undefined || place.field === '') continue;
    const field = fields.get(place.slot) ?? { place, tree, before: [], after: [] };
    fields.set(place.slot, field);
    field.before.push(tree);
  }
  for (const { place, tree } of changes.flatMap(({ added }) => added.flatMap(fieldsOf)))
    fields.get(place.slot)?.after.push(tree);
  return fields;
}

/** Returns the fields that both executions have changed. */
function pairFields(
  expected: readonly DecodedChange[],
  actual: readonly DecodedChange[],
): (readonly [Field, Field])[] {
  const found = collect(actual);
  return [...collect(expected)].flatMap(([slot, wanted]) => {
    const other = found.get(slot);
    return other?.after.length && wanted.after.length > 0 ? [[wanted, other] as const] : [];
  });
}

const sumOf = (trees: readonly Tree[], of: (tree: Tree) => number): number =>
  trees.reduce((sum, tree) => sum + (tree.value === null ? 0 : of(tree)), 0);

const changeOf = ({ before, after }: Field, { of }: Measure): number =>
  sumOf(after, of) - sumOf(before, of);

/** Calls that overwrite a field agree on its final value, and calls that modify it agree on its change. */
function agree(measure: Measure, wanted: Field, found: Field, calls: number): boolean {
  const { of, roundingOf = () => 0 } = measure;
  const all = [wanted, found].flatMap(({ before, after }) => [...before, ...after]);
  const margin =
    PRECISION * sumOf(all, (tree) => Math.abs(of(tree))) + calls * sumOf(all, roundingOf);
  return [
    sumOf(found.after, of) - sumOf(wanted.after, of),
    changeOf(found, measure) - changeOf(wanted, measure),
  ].some((gap) => Math.abs(gap) <= margin);
}

/** The length of a text that the calls replace says nothing about the old text. */
function isReplacedText({ tree, before, after }: Field): boolean {
  if (typeof tree.value !== 'string' || isNumeric(tree) || !Number.isNaN(dateOf(tree)))
    return false;
  const [olds = [], news = []] = [before, after].map((trees) =>
    trees.map(({ value }) => String(value)),
  );
  return !olds.some((old) => news.some((text) => text.includes(old) || old.includes(text)));
}

const contentOf = ({ before }: Field): string =>
  JSON.stringify(
    before.map((tree) => (tree.kind === 'scalar' ? tree.text : String(tree.children.size))).sort(),
  );

/** One method may add to a field that another multiplies, so each set of methods has its own measures. */
const keyOf = (methods: readonly string[], { place }: Field): string =>
  JSON.stringify([place.slot, ...[...new Set(methods)].sort()]);

export class Amounts {
  readonly #tolerance: Tolerance;
  /** The slots whose initial values have differed between sequential executions. */
  readonly #unrestored = new Set<string>();
  /** The measures that have differed between sequential executions, as those of a random value do. */
  readonly #irregular = new Map<string, Set<Measure>>();
  /** For each field, whether its first measure has been the same in all sequential executions. */
  readonly #isRegular = new Map<string, boolean>();

  constructor(tolerance: Tolerance) {
    this.#tolerance = tolerance;
  }

  get hasUnrestored(): boolean {
    return [...this.#unrestored].some(this.#isUnrestored);
  }

  /** Returns whether a lost update would show in the change of a field. */
  covers(slot: string): boolean {
    return this.#isUnrestored(slot) && this.#isRegular.get(slot) === true;
  }

  /** Takes two executions of the same sequential calls. */
  learn(
    methods: readonly string[],
    first: readonly DecodedChange[],
    again: readonly DecodedChange[],
  ): void {
    for (const [wanted, found] of pairFields(first, again)) {
      if (contentOf(wanted) !== contentOf(found)) this.#unrestored.add(wanted.place.slot);
      const key = keyOf(methods, wanted);
      const irregular = MEASURES.filter((each) => !agree(each, wanted, found, methods.length));
      this.#irregular.set(key, new Set([...(this.#irregular.get(key) ?? []), ...irregular]));
      const measure = MEASURES.find((each) => Number.isFinite(changeOf(wanted, each)));
      const isRegular =
        measure !== undefined && !irregular.includes(measure) && !isReplacedText(wanted);
      const { slot } = wanted.place;
      this.#isRegular.set(slot, isRegular && this.#isRegular.get(slot) !== false);
    }
  }

  compare(
    methods: readonly string[],
    expected: readonly DecodedChange[],
    actual: readonly DecodedChange[],
  ): Mismatch[] {
    const mismatches = pairFields(expected, actual).flatMap(([wanted, found]): Mismatch | [] => {
      const { place } = wanted;
      if (!this.#isUnrestored(place.slot) || [wanted, found].some(isReplacedText)) return [];
      const irregular = this.#irregular.get(keyOf(methods, wanted));
      const measure = MEASURES.find(
        (each) =>
          !irregular?.has(each) &&
          [wanted, found].every((field) => Number.isFinite(changeOf(field, each))),
      );
      if (measure === undefined || agree(measure, wanted, found, methods.length)) return [];
      const amountOf = (field: Field): Tree =>
        toTree(measure.format(changeOf(field, measure)), field.tree.provenance);
      return { kind: 'amount', place, expected: amountOf(wanted), actual: amountOf(found) };
    });
    // The items of a list differ whenever its length does.
    const lists = mismatches.map(({ place }) => `${place.slot}[]`);
    return mismatches.filter(({ place }) => !lists.some((list) => place.slot.startsWith(list)));
  }

  /** The change of a time depends on the clock. */
  readonly #isUnrestored = (slot: string): boolean =>
    this.#unrestored.has(slot) && this.#tolerance.variations.get(slot)?.kind !== 'time';
}
