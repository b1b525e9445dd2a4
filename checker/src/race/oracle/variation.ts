/**
 * Describes how one part of a result or row differs between sequential executions of the same calls.
 * Such a part is still checked against every property that none of those executions has refuted.
 */

import type { Place } from './difference.ts';
import type { Tree } from './tree.ts';
import { dateOf, isNumeric } from './tree.ts';

/** A time may be rounded to whole seconds. */
export const CLOCK_TICK_MS = 1_050;
/** Seconds, milliseconds, microseconds and nanoseconds. */
const UNITS_MS = [1e3, 1, 1e-3, 1e-6];

/** Shorter tokens can be equal by chance. */
export const UNIQUE_LENGTH = 16;
/** Once a slot has held this many tokens, a new one needs no repetition of its own. */
const TRUSTED_TOKENS = 12;

type Kind = 'time' | 'token' | 'counter' | 'number' | 'text' | 'arbitrary' | 'order';

export class Variation {
  readonly place: Place;
  /** The first two values that differed. */
  readonly example: readonly [Tree, Tree];
  #isUnique = true;
  #followsClock = true;
  #isGrowing = true;
  /** Whether the values differ by no more than the milliseconds that their executions took. */
  #isDuration = true;
  #isNumber = true;
  #isString = true;
  #hasSimilarLengths = true;
  readonly #values = new Set<string>();
  /** For each value, the only execution in which it has occurred, or null. */
  readonly #owners = new Map<string, Tree['provenance'] | null>();
  readonly #fixedKind: Kind | undefined;

  constructor(place: Place, example: readonly [Tree, Tree], kind?: Kind) {
    this.place = place;
    this.example = example;
    this.#fixedKind = kind;
  }

  get kind(): Kind {
    if (this.#fixedKind !== undefined) return this.#fixedKind;
    if (this.#followsClock) return 'time';
    if (this.#isGrowing) return 'counter';
    if (this.#isNumber) return this.#isUnique && !this.#isDuration ? 'token' : 'number';
    if (this.#isString) return this.#isUnique ? 'token' : 'text';
    return 'arbitrary';
  }

  /** Whether equal values stand for the same thing, so that a renaming must preserve equality. */
  get isIdentifier(): boolean {
    return this.#isUnique && (this.kind === 'token' || this.kind === 'counter');
  }

  /** Adds the values that one part had in successive executions. */
  add(samples: readonly Tree[]): void {
    this.#isUnique &&= areDistinct(samples);
    for (const [index, sample] of samples.entries()) {
      this.#values.add(sample.text);
      this.#isNumber &&= isNumeric(sample);
      this.#isString &&= typeof sample.value === 'string';
      const previous = samples[index - 1];
      if (previous === undefined) continue;
      this.#followsClock &&= previous.text === sample.text || isSameTime(previous, sample);
      this.#isGrowing &&= isCount(sample) && numberOf(sample) > numberOf(previous);
      this.#isDuration &&= isSameDuration(previous, sample);
      this.#hasSimilarLengths &&= haveSimilarLengths(previous, sample);
    }
  }

  /**
   * Returns whether `actual` may take the place of `expected`. A field can hold a token in one state
   * and a constant such as "taken" in another, so the expected value itself must have varied.
   */
  allows(expected: Tree, actual: Tree, isConstant: boolean): boolean {
    const { kind } = this;
    if (kind === 'time') return isSameTime(expected, actual);
    if (kind === 'counter' && isCount(expected)) return isCount(actual);
    const areNew = kind === 'token' && [expected, actual].filter(this.#isNewToken).length === 2;
    if (!this.#values.has(expected.text) && !areNew) return false;
    if (this.#values.has(actual.text)) return true;
    if (kind === 'arbitrary') return typeOf(expected) === typeOf(actual);
    if (kind === 'number')
      return this.#isDuration ? isSameDuration(expected, actual) : isNumeric(actual);
    if (typeOf(expected) !== typeOf(actual) || (isConstant && kind === 'token')) return false;
    return !this.#hasSimilarLengths || haveSimilarLengths(expected, actual);
  }

  readonly #isNewToken = ({ value, text, provenance }: Tree): boolean => {
    const isOwn = !this.#owners.has(text) || this.#owners.get(text) === provenance;
    this.#owners.set(text, isOwn ? provenance : null);
    const isLikeOthers =
      typeof value === 'string' &&
      value.length >= UNIQUE_LENGTH &&
      text.length === this.example[0].text.length;
    return isOwn && isLikeOthers && this.#values.size >= TRUSTED_TOKENS;
  };
}

export const areDistinct = (samples: readonly Tree[]): boolean =>
  new Set(samples.map(({ text }) => text)).size === samples.length;

export const typeOf = ({ kind, value }: Tree): string =>
  value === null ? 'null' : `${kind} ${typeof value}`;

const numberOf = (tree: Tree): number => (isNumeric(tree) ? Number(tree.value) : NaN);

const isCount = (tree: Tree): boolean => Number.isInteger(numberOf(tree)) && numberOf(tree) > 0;

const haveSimilarLengths = ({ value: a }: Tree, { value: b }: Tree): boolean =>
  typeof a !== 'string' ||
  (typeof b === 'string' && Math.abs(a.length - b.length) <= 2 + a.length / 4);

const slackMs = (...trees: Tree[]): number =>
  CLOCK_TICK_MS + Math.max(...trees.map(({ provenance }) => provenance.endMs - provenance.startMs));

const isSameDuration = (a: Tree, b: Tree): boolean =>
  Math.abs(numberOf(a) - numberOf(b)) <= slackMs(a, b);

/** Reads a value as a Unix time in milliseconds. The size of a number only selects its unit. */
function timeOf(tree: Tree): number {
  const times = UNITS_MS.map((unitMs) => numberOf(tree) * unitMs);
  return times.find((ms) => Math.abs(Math.log(ms / tree.provenance.startMs)) < 1) ?? dateOf(tree);
}

/**
 * Returns whether two times are equally far from the starts of their executions. A time that `reset`
 * does not restore comes from an earlier execution, so any two past readings of this process match.
 */
function isSameTime(a: Tree, b: Tree): boolean {
  const offsetOf = (tree: Tree): number => timeOf(tree) - tree.provenance.startMs;
  const isPast = (tree: Tree): boolean =>
    timeOf(tree) >= performance.timeOrigin && timeOf(tree) <= tree.provenance.endMs;
  return Math.abs(offsetOf(a) - offsetOf(b)) <= slackMs(a, b) || (isPast(a) && isPast(b));
}
