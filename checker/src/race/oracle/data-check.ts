/** Checks that some valid sequential order of a run's calls writes the same data as the run. */

import type { Model } from '../../index.ts';
import { ILLEGAL, UNKNOWN } from '../../index.ts';
import type { Change } from '../engine/changes.ts';
import type { Invocation, Run } from '../engine/run.ts';
import type { Oracle } from './check-run.ts';
import { TRIES_MAX, isLinearizable, operationsFor, retryUntilCached } from './check-run.ts';
import type { Comparer, DataFilter, Outcome, Selector } from './comparer.ts';
import { DATA_METHOD } from './comparer.ts';
import type { Mismatch } from './difference.ts';
import { UndecidedError } from './renaming.ts';
import type { ModelState } from './sequence-runner.ts';
import { READ_DATA } from './sequence-runner.ts';
import type { SequentialModel } from './sequential-model.ts';
import { groupOf } from './stored-data.ts';

export interface DataScope extends DataFilter {
  /** Whether one order must explain the results as well as the data. */
  readonly withResults: boolean;
  /** Replaces the history of the run. */
  readonly history?: Run['history'] | undefined;
}

export const excusing = (scope: DataScope, isExcused: (each: Mismatch) => boolean): DataScope => ({
  ...scope,
  isExcused: (each) => isExcused(each) || scope.isExcused?.(each) === true,
});

/** A table, or a group of keys or files, that the checked runs have changed. */
interface Written {
  readonly change: Change;
  /** The methods of the run with the fewest methods that changed it. */
  methods: ReadonlySet<string>;
  /** One difference from the initial data for each slot. */
  readonly writes: Map<string, Mismatch>;
}

/** `renewed` data got only new timestamps, and `varying` data differs even without concurrency. */
export type Comparability = 'compared' | 'renewed' | 'varying' | 'ignored';

const dataOf = ({ changes, provenance }: Run): Outcome => ({
  method: DATA_METHOD,
  output: changes,
  provenance,
});

const nameOf = ({ name, isTable }: Change): string => (isTable ? name : groupOf(name));

export class DataCheck {
  readonly model: SequentialModel;
  readonly comparer: Comparer;
  readonly written = new Map<string, Written>();
  readonly #oracle: Oracle<unknown, unknown> | null;

  /** `oracle` judges the results. If it is null, `model` does. */
  constructor(model: SequentialModel, comparer: Comparer, oracle: Oracle<unknown, unknown> | null) {
    this.model = model;
    this.comparer = comparer;
    this.#oracle = oracle;
  }

  comparabilityOf(name: string): Comparability {
    const writes = [...(this.written.get(name)?.writes.values() ?? [])];
    if (writes.some(this.#isComparable)) return 'compared';
    const { variations } = this.comparer.tolerance;
    if (writes.some(({ place }) => variations.get(place.slot)?.kind !== 'time')) return 'varying';
    const kinds = [...variations.values()].flatMap(({ place, kind }) =>
      place.area === 'data' && `${place.path}.`.startsWith(`${name}.`) ? kind : [],
    );
    if (kinds.length === 0) return 'ignored';
    return kinds.includes('time') ? 'renewed' : 'varying';
  }

  /** Returns whether the calls change a field of this data by an amount that is compared. */
  comparesAmounts(name: string): boolean {
    const slots = [...(this.written.get(name)?.writes.keys() ?? [])];
    return slots.some((slot) => this.comparer.amounts.covers(slot));
  }

  readonly #isComparable = (write: Mismatch): boolean => {
    const { tolerance } = this.comparer;
    if (write.kind !== 'value') return !tolerance.varies('count', write.place);
    const variation = tolerance.variations.get(write.place.slot);
    return variation === undefined || (variation.kind === 'time' && !tolerance.bind(write));
  };

  /** Returns the differences between the data before and after the calls. */
  writesOf(run: Run, select: Selector): Mismatch[] {
    const data = dataOf(run);
    return this.comparer.compare([{ ...data, output: [] }], [data], 'check', { select }).mismatches;
  }

  noteCompared(run: Run): void {
    const methods = new Set([...run.requests.values()].map(({ method }) => method));
    for (const change of run.changes ?? []) {
      const name = nameOf(change);
      const written: Written = this.written.get(name) ?? { change, methods, writes: new Map() };
      this.written.set(name, written);
      if (methods.size < written.methods.size) written.methods = methods;
      if (this.comparabilityOf(name) === 'compared') continue;
      for (const write of this.writesOf(run, (other) => other === change))
        written.writes.set(write.place.slot, write);
    }
  }

  /** Returns the differences from the closest order that the scope does not excuse. */
  async findDamage(run: Run, scope: DataScope): Promise<Mismatch[]> {
    return (await this.findClosest(run, scope)).filter((each) => !scope.isExcused?.(each));
  }

  /** Returns the differences from the closest order. If an order fits, these are all excused. */
  async findClosest(run: Run, scope: DataScope): Promise<readonly Mismatch[]> {
    const { withResults, history = run.history, isExcused = () => false } = scope;
    const own = this.model.model;
    const oracle = withResults ? this.#oracle : null;
    const data = dataOf(run);
    let closest: { readonly mismatches: readonly Mismatch[]; readonly count: number } | undefined;
    type State = readonly [own: ModelState, ofOracle: unknown];
    type Input = readonly [call: Invocation, returnMs: number | null];
    const model: Model<State, Input, unknown> = {
      name: own.name,
      init: () => [own.init(), oracle?.model.init()],
      hash: ([{ id }]) => id,
      equal: (a, b) => own.equal?.(a[0], b[0]) === true && a[1] === b[1],
      step: ([state, oracleState], [call, returnMs], output) => {
        if (call !== READ_DATA) {
          const judged = oracle?.model.step(oracleState, oracle.inputOf(call, returnMs), output);
          if (judged === ILLEGAL) return ILLEGAL;
          const next = own.step(state, call, withResults && oracle === null ? output : UNKNOWN);
          return next === ILLEGAL ? ILLEGAL : [next, judged];
        }
        const mismatches = this.model.findMismatches(state, call, data, scope);
        const count = mismatches.filter((mismatch) => !isExcused(mismatch)).length;
        if (count < (closest?.count ?? Infinity)) closest = { mismatches, count };
        return count === 0 ? [state, oracleState] : ILLEGAL;
      },
    };
    const process = Math.max(0, ...history.map((event) => Number(event.process))) + 1;
    const time = history.at(-1)?.time ?? 0;
    const operations = operationsFor<Input>(
      (...input) => input,
      [
        ...history,
        { process, time, type: 'invoke', input: READ_DATA },
        { process, time, type: 'ok', output: null },
      ],
    );
    await retryUntilCached(() => {
      closest = undefined;
      return isLinearizable(model, operations);
    }, TRIES_MAX);
    if (closest === undefined) throw new UndecidedError();
    return closest.mismatches;
  }
}
