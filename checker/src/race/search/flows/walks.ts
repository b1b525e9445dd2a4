/** Chooses walks: random sequential calls that start from the states which rare paths have left. */

import { isDeepStrictEqual } from 'node:util';
import type { Call, PlannedCall } from '../../engine/plan.ts';
import type { Rng } from '../../engine/rng.ts';
import { pick } from '../../engine/rng.ts';
import type { Arguments } from '../directed/arguments.ts';
import { distinctOf } from '../generate.ts';
import type { Trace } from './traces.ts';
import { callsOf, causesOf } from './traces.ts';

export const SETUP_CALLS_MAX = 16;
const WALK_CALLS = 14;
/** A path leads to a new state until it has been taken this often, because many rules need two entities. */
const OCCURRENCES_MAX = 2;

interface State {
  readonly calls: readonly Call[];
  readonly path: string;
  walks: number;
}

export class Walks {
  /** The methods that have changed data. */
  readonly writers = new Set<string>();
  /** The number of walks since the last new path. */
  fruitless = 0;
  readonly #states = new Map<string, State>();
  readonly #pathCounts = new Map<string, number>();
  readonly #args: Arguments;
  readonly #random: Rng;
  readonly #fixed: readonly PlannedCall[];

  constructor(args: Arguments, random: Rng, fixed: readonly PlannedCall[]) {
    this.#args = args;
    this.#random = random;
    this.#fixed = fixed;
  }

  /** Records the state after `trace`, which follows the calls in `earlier`. */
  add(trace: Trace, earlier: readonly Trace[]): void {
    const { path, call, changes, uses } = trace;
    if (!this.#pathCounts.has(path)) this.fruitless = 0;
    this.#pathCounts.set(path, (this.#pathCounts.get(path) ?? 0) + 1);
    if (changes.length === 0 && uses.length > 0) return;
    this.writers.add(call[0]);
    const alike = [...earlier.filter((each) => each.path === path), trace];
    const needed = [...causesOf(alike, earlier), trace];
    const key = `${path} ${alike.length}`;
    const { calls, walks = 0 } = this.#states.get(key) ?? {};
    if (alike.length <= OCCURRENCES_MAX && needed.length <= (calls?.length ?? SETUP_CALLS_MAX))
      this.#states.set(key, { calls: callsOf(needed, this.#fixed), path, walks });
  }

  next(): Call[] {
    const rankOf = ({ calls, walks, path }: State): number =>
      walks + calls.length / 10 + Math.log2(this.#pathCounts.get(path) ?? 1) / 2;
    const [state] = [...this.#states.values()].sort((a, b) => rankOf(a) - rankOf(b));
    if (state !== undefined) state.walks++;
    this.fruitless++;
    const setup = state?.calls ?? [];
    const calls = this.#continue(setup, state?.walks === 1);
    // The first call of a state usually creates the kind of entity that the others name.
    const creators = this.#args
      .withKeysOf([...setup, ...calls], this.#random() < 0.8 ? setup.slice(0, 1) : [])
      .slice(1)
      .filter(([method, key]) => !setup.some((each) => each[0] === method && each[1] === key));
    return [...setup, ...creators, ...calls];
  }

  #continue(setup: readonly Call[], isNewState: boolean): Call[] {
    const args = this.#args;
    const random = this.#random;
    const recent = setup.toReversed();
    const methods = args.methods
      .map((method) => ({ method, rank: random() }))
      .sort((a, b) => a.rank - b.rank)
      .map(({ method }) => method);
    // A method that has never written either leaves the state intact or takes a new path.
    const idle = methods
      .filter((method) => !this.writers.has(method))
      .slice(0, WALK_CALLS / 2)
      .map((method) => args.like(method, ...recent));
    // A call may be rejected because it reuses all values of the setup, as when a seller bids.
    const retries = idle
      .filter((call) => call.length > 2 && (isNewState || this.fruitless > 1))
      .flatMap((call) => args.neighbors(call));
    const calls = [...idle];
    const [last] = recent;
    if (last !== undefined && random() < 0.6) calls.push(...this.#variantsOf(last));
    for (const method of methods.filter((each) => this.writers.has(each))) {
      if (calls.length >= WALK_CALLS) break;
      const related = args.like(method, ...(last ? [pick(random, setup)] : []), ...recent);
      // An exact repetition often has no effect, so its later arguments change more often than its key.
      const isRepeated = setup.some((each) => isDeepStrictEqual(each, related));
      const call = args.shift(related, (at) =>
        random() < (isRepeated && at > 0 ? 0.5 : 0.2) ? pick(random, [1, 2, 1, 5]) : 0,
      );
      calls.push(call, ...(random() < 0.4 ? this.#variantsOf(call) : []));
    }
    return calls.toSpliced(idle.length, 0, ...retries);
  }

  /** Returns calls that compete with `call`: with swapped arguments, or with other values for one of them. */
  #variantsOf(call: Call): Call[] {
    const [method, ...values] = call;
    const changed = Math.floor(this.#random() * values.length);
    const variants = distinctOf([
      call,
      this.#args.like(method, [method, ...values.toReversed()]),
      ...[1, 2].map((by) => this.#args.shift(call, (at) => (at === changed ? by : 0))),
    ]).slice(1);
    return variants.length < 2 ? [...variants, call] : variants;
  }
}
