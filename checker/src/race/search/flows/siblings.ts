/**
 * Chooses sequential runs that prepare a second entity, the sibling, like a first one, and then take the
 * same step on both. Random walks rarely bring two entities into a state that takes several calls.
 */

import { isDeepStrictEqual } from 'node:util';
import type { Call, PlannedCall } from '../../engine/plan.ts';
import { referencesIn } from '../../engine/references.ts';
import { renameReferences } from '../../engine/workflow.ts';
import type { Arguments } from '../directed/arguments.ts';
import { distinctOf } from '../generate.ts';
import { takesLock } from './rows.ts';
import type { Trace } from './traces.ts';
import { callsOf, causesOf, refersTo } from './traces.ts';
import { SETUP_CALLS_MAX } from './walks.ts';

/**
 * The quantiles of the amounts of an entity and its sibling, after a first try with the original amounts.
 * A larger amount may outbid a smaller one, and two large amounts may exceed a limit together.
 */
const AMOUNTS: readonly (readonly number[])[] = [[], [0, 1], [0.5, 0.5], [1, 1]];

type Swap = readonly [unknown, unknown];

/** The differences between the calls of an entity and those of its sibling. */
interface Sibling {
  /** The call that generates the entity's ID. The sibling gets another such call. */
  readonly producer?: string;
  /** The arguments that name the entity and the sibling, if the caller chooses them. */
  readonly names?: Swap;
  /** Two arguments that change roles. */
  readonly parties?: Swap | undefined;
}

const mentions = ({ call }: PlannedCall, value: unknown): boolean =>
  call.slice(1).some((arg) => isDeepStrictEqual(arg, value));

/** Returns two arguments in `calls` that name rows of one table, both of which `step` has locked. */
function findParties({ uses }: Trace, calls: readonly PlannedCall[]): Swap | undefined {
  const values = calls.flatMap(({ call }) => call.slice(1));
  const parties = new Map<string, unknown>();
  for (const { tables, row } of uses.filter(takesLock))
    for (const [column, cell] of row) {
      const value = values.find((each) => typeof each !== 'object' && String(each) === cell);
      const key = `${tables.join()} ${column}`;
      const other = parties.get(key) ?? value;
      if (value !== undefined && other !== value) return [other, value];
      parties.set(key, other);
    }
  return undefined;
}

/** Any result that `step` uses may be its entity, and so may any argument of `step` or of those producers. */
function findSiblings(step: Trace, calls: readonly PlannedCall[], args: Arguments): Sibling[] {
  const producers = calls.filter((each) => refersTo(step, each));
  const swaps = [step, ...producers].flatMap((owner) =>
    owner.call.slice(1).flatMap((value, at): Swap[] => {
      const others = args.valuesOf(owner.call[0], at).filter((each) => !mentions(owner, each));
      if (others.length === 0 || referencesIn([value]).length > 0) return [];
      const unused = others.find((each) => !calls.some((call) => mentions(call, each)));
      return [[value, unused ?? others[0]]];
    }),
  );
  return [...producers.map(({ id }) => ({ producer: id })), ...swaps.map((names) => ({ names }))];
}

/** Returns the sibling's call for each call that concerns the entity. The other calls create the shared data. */
function copiesOf(
  calls: readonly PlannedCall[],
  { producer, names, parties }: Sibling,
  args: Arguments,
): Map<PlannedCall, PlannedCall> {
  const copies = new Map<PlannedCall, PlannedCall>();
  const ids = new Map<string, string>();
  const swaps = [names, parties].filter((swap) => swap !== undefined);
  for (const each of calls) {
    const call = swaps.reduce((result, swap) => args.swap(result, ...swap), each.call);
    const isDependent = [...copies.keys()].some((other) => refersTo(each, other));
    if (each.id !== producer && !isDependent && isDeepStrictEqual(call, each.call)) continue;
    const id = `${each.id} sibling`;
    copies.set(each, { ...each, id, call: renameReferences(call, ids) });
    ids.set(each.id, id);
  }
  return copies;
}

/** Replaces each number that names nothing with the value at `quantile` among those of its argument. */
function withAmounts(
  each: PlannedCall,
  sibling: Sibling,
  args: Arguments,
  quantile?: number,
): PlannedCall {
  if (quantile === undefined) return each;
  const [method, ...values] = each.call;
  const names = [sibling.names, sibling.parties].flat();
  const amounts = values.map((value, at) => {
    if (typeof value !== 'number' || names.includes(value)) return value;
    const numbers = args.valuesOf(method, at).filter((other) => typeof other === 'number');
    return numbers.sort((a, b) => a - b)[Math.round(quantile * (numbers.length - 1))] ?? value;
  });
  return { ...each, call: [method, ...amounts] };
}

/** Returns a sequence for each of `AMOUNTS`, which alternates between the calls of both entities. */
function sequencesOf(
  calls: readonly PlannedCall[],
  sibling: Sibling,
  args: Arguments,
): PlannedCall[][] {
  const { names } = sibling;
  // Earlier calls on the sibling would make it differ from the entity.
  const kept = calls.filter(
    (each) => !names || mentions(each, names[0]) || !mentions(each, names[1]),
  );
  const copies = copiesOf(kept, sibling, args);
  // Walks already repeat a single call with other arguments.
  if (copies.size < 2) return [];
  return AMOUNTS.map(([own, other]) =>
    kept.flatMap((each) => {
      const copy = copies.get(each);
      if (copy === undefined) return each;
      return [withAmounts(each, sibling, args, own), withAmounts(copy, sibling, args, other)];
    }),
  );
}

export class Siblings {
  /** Each entry has the remaining sequences of one sibling. */
  #waiting: { readonly key: string; readonly sequences: Call[][] }[] = [];
  /** The fewest calls that have led to each kind of step. */
  readonly #lengths = new Map<string, number>();
  readonly #args: Arguments;
  readonly #fixed: readonly PlannedCall[];

  constructor(args: Arguments, fixed: readonly PlannedCall[]) {
    this.#args = args;
    this.#fixed = fixed;
  }

  /** Plans the siblings of a call that has changed data, unless its path has had a setup as short. */
  add(step: Trace, earlier: readonly Trace[]): void {
    if (step.changes.length === 0) return;
    const calls = [...causesOf([step], earlier), step];
    const parties = findParties(step, calls);
    const key = `${step.path} ${parties !== undefined}`;
    if (calls.length >= (this.#lengths.get(key) ?? SETUP_CALLS_MAX)) return;
    this.#lengths.set(key, calls.length);
    this.#waiting = this.#waiting.filter((each) => each.key !== key);
    const siblings = findSiblings(step, calls, this.#args);
    // If the parties change roles, the two steps lock their rows in opposite orders.
    const mirrored = siblings
      .filter(({ names }) => parties?.includes(names?.[0]) === false)
      .map((sibling) => ({ ...sibling, parties }));
    for (const sibling of [...mirrored, ...siblings]) {
      const sequences = sequencesOf(calls, sibling, this.#args)
        .filter(({ length }) => length - 2 <= SETUP_CALLS_MAX)
        .map((each) => callsOf(each, this.#fixed));
      if (sequences.length > 0) this.#waiting.push({ key, sequences: distinctOf(sequences) });
    }
  }

  /** Runs the next sequence, and returns false if there is none. */
  async step(walk: (calls: readonly Call[]) => Promise<readonly Trace[]>): Promise<boolean> {
    const sibling = this.#waiting.shift();
    const calls = sibling?.sequences.shift();
    if (sibling === undefined || calls === undefined) return false;
    const [own, other] = (await walk(calls)).slice(-2);
    // Other amounts can matter only if the second step sees the first.
    const isShared = own !== undefined && other?.causes.includes(own) === true;
    if (isShared && sibling.sequences.length > 0) this.#waiting.unshift(sibling);
    return true;
  }
}
