/**
 * Draws cases: who calls what, and with which arguments. Calls race only where they are about the same key,
 * and keys that may be any string hardly ever meet by chance: so a case has a few of them, which are given
 * again and again. Called by race.ts.
 */

import { isDeepStrictEqual } from 'node:util';
import * as fc from 'fast-check';
import { tell } from './data.ts';
import type { Dice } from './dice.ts';
import { dice, pick } from './dice.ts';
import type { Call, Plan, Planned } from './plan.ts';
import { LAST, numbered, planned } from './plan.ts';

type Arbitrary = fc.Arbitrary<unknown>;

/** For each method the arbitraries of its arguments. */
export type Arguments = Readonly<Record<string, readonly Arbitrary[] | undefined>>;

export interface Size {
  readonly clients: number;
  /** Calls that each of them makes at most. */
  readonly each: number;
}

/** Drawn of each argument at a time; a case takes its own from them. */
const VALUES = 50;

/** How many of them: a first argument mostly says what a call is about, later ones what is new there. */
const FIRSTS = [1, 2, 2] as const;
const LATERS = [2, 3, Infinity] as const;

export class Cases {
  readonly #calls: Arguments;
  readonly #then: Arguments;
  #shrinkSamples: Samples | undefined;

  constructor(calls: Arguments, then: Arguments) {
    this.#calls = calls;
    this.#then = then;
  }

  /** The same ones for a seed. */
  async draw({ clients, each }: Size, seed: number, count: number): Promise<readonly Plan[]> {
    // Not the numbers that choose the order of the first run.
    const roll = dice(~seed);
    const valuesOf = await this.#sample(seed);
    const methods = Object.keys(this.#calls);
    return Array.from({ length: count }, (): Plan => {
      const few = new Few(roll, valuesOf);
      const call = (): Call => few.call(pick(roll, methods), this.#calls);
      const calls = (): readonly Call[] =>
        Array.from({ length: 1 + Math.floor(roll() * each) }, call);
      return {
        calls: planned(Array.from({ length: clients }, calls)),
        last: numbered(
          LAST,
          Object.keys(this.#then).map((method) => few.call(method, this.#then)),
        ),
        order: [],
      };
    });
  }

  /** The same calls with a plainer argument in one of them, and wherever else it is given; or there alone. */
  async *plainer(calls: readonly Planned[], at: number): AsyncIterable<readonly Planned[]> {
    const chosen = calls[at];
    if (chosen === undefined) return;
    const samples = (this.#shrinkSamples ??= await this.#sample(0));
    const [method, ...args] = chosen.call;
    for (const [nth, value] of args.entries()) {
      for (const plain of plainerThan(this.#arbitraryOf(method, nth), value, samples)) {
        yield calls.map((one) => ({ ...one, call: this.#with(one.call, value, plain, samples) }));
        yield calls.with(at, { ...chosen, call: [method, ...args.with(nth, plain)] });
      }
    }
  }

  async #sample(seed: number): Promise<Samples> {
    const samples = new Map<Arbitrary, Values>();
    const lists = [...Object.values(this.#calls), ...Object.values(this.#then)];
    for (const arbitrary of new Set(lists.flatMap((list) => list ?? [])))
      samples.set(arbitrary, await values(arbitrary, seed));
    return (arbitrary) => samples.get(arbitrary) ?? { all: [], distinct: [] };
  }

  #with([method, ...args]: Call, value: unknown, plain: unknown, samples: Samples): Call {
    const changed = args.map((one, nth) =>
      isDeepStrictEqual(one, value) && gives(this.#arbitraryOf(method, nth), plain, samples)
        ? plain
        : one,
    );
    return [method, ...changed];
  }

  #arbitraryOf(method: string, nth: number): Arbitrary {
    return (this.#calls[method] ?? this.#then[method])?.[nth] ?? fc.constant(undefined);
  }
}

/** The values of one case. */
class Few {
  readonly #roll: Dice;
  readonly #valuesOf: Samples;
  readonly #windows: Window[] = [];

  constructor(roll: Dice, valuesOf: Samples) {
    this.#roll = roll;
    this.#valuesOf = valuesOf;
  }

  call(method: string, of: Arguments): Call {
    return [method, ...(of[method] ?? []).map((one, nth) => this.#argument(one, nth))];
  }

  /** Arbitraries that are alike have the same values, so that `get` and `put` share their keys. */
  #argument(of: Arbitrary, nth: number): unknown {
    const roll = this.#roll;
    const { from, size } = (this.#windows[nth] ??= {
      from: Math.floor(roll() * VALUES),
      size: pick(roll, nth === 0 ? FIRSTS : LATERS),
    });
    const { all, distinct } = this.#valuesOf(of);
    if (size === Infinity) return pick(roll, all);
    return distinct[(from + Math.floor(roll() * size)) % distinct.length];
  }
}

interface Window {
  readonly from: number;
  readonly size: number;
}

interface Values {
  /** Each as often as its arbitrary has it. */
  readonly all: readonly unknown[];
  readonly distinct: readonly unknown[];
}

type Samples = (of: Arbitrary) => Values;

async function values(of: Arbitrary, seed: number): Promise<Values> {
  // `sample` returns an array in fast-check 4 and a promise in fast-check 5.
  const all = await Promise.resolve(fc.sample(of, { seed, numRuns: VALUES }));
  return { all, distinct: [...new Set(all)] };
}

/** The plainest first. What is made of other values has no way to become plainer but to be drawn anew. */
function plainerThan(of: Arbitrary, value: unknown, samples: Samples): Iterable<unknown> {
  if (of.canShrinkWithoutContext(value)) return of.shrink(value, undefined).map((one) => one.value);
  const size = tell(value).length;
  const byLength = (a: unknown, b: unknown): number => tell(a).length - tell(b).length;
  return samples(of)
    .distinct.filter((one) => tell(one).length < size)
    .sort(byLength);
}

const gives = (of: Arbitrary, value: unknown, samples: Samples): boolean =>
  of.canShrinkWithoutContext(value) || samples(of).all.some((one) => isDeepStrictEqual(one, value));
