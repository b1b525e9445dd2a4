/** Builds calls from a few values for each argument, so that they meet on the same data. */

import { isDeepStrictEqual } from 'node:util';
import { distinctOf } from '../generate.ts';
import type { Call } from '../../engine/plan.ts';
import { mapReferences, referencesIn } from '../../engine/references.ts';

type Values = readonly unknown[];

const VALUES_MAX = 6;

const indexIn = (values: Values, value: unknown): number =>
  values.findIndex((other) => isDeepStrictEqual(other, value));

/** Makes successive values refer to the first and the second producer, which later calls do not change. */
function alternateReferences(value: unknown, index: number): unknown {
  if (referencesIn([value]).length === 0) return value;
  const seen: string[] = [];
  return mapReferences(value, ({ $result, path }) => {
    const earlier = seen.filter((each) => each === $result + path).length;
    seen.push($result + path);
    return { $result, path, nth: (index + earlier) % 2 };
  });
}

export class Arguments {
  readonly methods: readonly string[];
  readonly #values = new Map<string, readonly Values[]>();

  constructor(samples: ReadonlyMap<string, readonly Values[]>) {
    this.methods = [...samples.keys()];
    for (const [method, lists] of samples)
      this.#values.set(
        method,
        lists.map((values) => distinctOf(values.slice(0, VALUES_MAX).map(alternateReferences))),
      );
  }

  /**
   * Returns a call that reuses the arguments of `others` where it can. Two arguments of one kind get
   * different values, as the accounts of a transfer should.
   */
  like(method: string, ...others: readonly Call[]): Call {
    const used = others.flatMap((call) => call.slice(1));
    const args: unknown[] = [];
    for (const values of this.#of(method)) {
      const candidates = [...used.filter((value) => indexIn(values, value) >= 0), ...values];
      args.push(
        candidates[
          Math.max(
            0,
            candidates.findIndex((value) => indexIn(args, value) < 0),
          )
        ],
      );
    }
    return [method, ...args];
  }

  /** Replaces each argument with the value that is `distance(position)` places after it. */
  shift([method, ...args]: Call, distance: (position: number) => number): Call {
    const shifted = this.#of(method).map(
      (values, at) =>
        values[(Math.max(0, indexIn(values, args[at])) + distance(at)) % values.length],
    );
    return [method, ...shifted];
  }

  /** Exchanges two values in the arguments that can take both. */
  swap([method, ...args]: Call, a: unknown, b: unknown): Call {
    const swapped = args.map((arg, at) => {
      const other = [b, a][indexIn([a, b], arg)];
      return other !== undefined && indexIn(this.valuesOf(method, at), other) >= 0 ? other : arg;
    });
    return [method, ...swapped];
  }

  valuesOf(method: string, position: number): Values {
    return this.#of(method)[position] ?? [];
  }

  /** Returns the calls that differ in one argument, in all but the first, or by a swap. */
  variants(call: Call): Call[] {
    const [method, ...args] = call;
    return distinctOf([
      call,
      this.shift(call, (at) => Number(at > 0)),
      this.like(method, [method, ...args.toReversed()]),
      ...this.neighbors(call),
    ]).slice(1);
  }

  /** Returns, for each argument that has another value, the call that differs only in that argument. */
  neighbors(call: Call): Call[] {
    const calls = call
      .slice(1)
      .map((_, changed) => this.shift(call, (at) => Number(at === changed)));
    return distinctOf([call, ...calls]).slice(1);
  }

  /**
   * Extends `setup` for the keys that only `calls` name, which would otherwise be rejected as unknown.
   * The first call of the setup that accepts such a key is taken to create it.
   */
  withKeysOf(calls: readonly Call[], setup: readonly Call[]): Call[] {
    const extended = [...setup];
    for (const [method, ...args] of calls)
      for (const key of args) {
        const creator = setup.find(([name]) => indexIn(this.#of(name)[0] ?? [], key) >= 0);
        if (creator === undefined || creator[0] === method) continue;
        const [name, , ...rest] = creator;
        const created = extended.filter(([other]) => other === name).map(([, each]) => each);
        if (indexIn(created, key) < 0) extended.push([name, key, ...rest]);
      }
    return extended;
  }

  /** Returns a call for each key that `others` use, or for two keys if they use none. */
  forKeysOf(method: string, others: readonly Call[]): Call[] {
    const [keys] = this.#of(method);
    if (keys === undefined) return [[method]];
    const used = others.flatMap((call) => call.slice(1)).filter((arg) => indexIn(keys, arg) >= 0);
    const unused = keys.slice(0, referencesIn(keys).length > 0 ? 1 : 2);
    return distinctOf(used.length > 0 ? used : unused).map((key) =>
      this.like(method, [method, key], ...others),
    );
  }

  #of(method: string): readonly Values[] {
    return this.#values.get(method) ?? [];
  }
}
