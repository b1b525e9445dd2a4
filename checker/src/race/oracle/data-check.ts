/** Checks that some valid sequential order of a run's calls writes the same data as the run. */

import type { Model } from '../../index.ts';
import { ILLEGAL, UNKNOWN, operationsOf } from '../../index.ts';
import type { Invocation, Run } from '../engine/run.ts';
import { TRIES_MAX, isLinearizable, retryUntilCached } from './check-run.ts';
import type { Comparer, Outcome, Selector } from './comparer.ts';
import { DATA_METHOD } from './comparer.ts';
import type { Mismatch } from './difference.ts';
import { UndecidedError } from './renaming.ts';
import type { ModelState } from './sequence-runner.ts';
import { READ_DATA } from './sequence-runner.ts';
import type { SequentialModel } from './sequential-model.ts';

export interface DataScope {
  /** Whether one order must explain the results as well as the data. */
  readonly withResults: boolean;
  readonly select: Selector;
  readonly isExcused?: (mismatch: Mismatch) => boolean;
}

const dataOf = ({ changes, provenance }: Run): Outcome => ({
  method: DATA_METHOD,
  output: changes,
  provenance,
});

export class DataCheck {
  readonly model: SequentialModel;
  readonly #comparer: Comparer;
  /** One change for each slot that the compared runs have written. */
  readonly #writes = new Map<string, Mismatch>();
  #hasSeenChange = false;

  constructor(model: SequentialModel, comparer: Comparer) {
    this.model = model;
    this.#comparer = comparer;
  }

  /** Whether a run has written data that was compared. */
  get hasCompared(): boolean {
    return [...this.#writes.values()].some(this.#isComparable);
  }

  /** Whether a run has done more than renew a timestamp. */
  get hasChanged(): boolean {
    const { variations } = this.#comparer.tolerance;
    const hasTimes = [...variations.values()].some(
      ({ place, kind }) => place.area === 'data' && kind === 'time',
    );
    const hasOthers = [...this.#writes.keys()].some(
      (slot) => variations.get(slot)?.kind !== 'time',
    );
    return this.#hasSeenChange && (hasOthers || !hasTimes);
  }

  readonly #isComparable = (write: Mismatch): boolean => {
    const { tolerance } = this.#comparer;
    if (write.kind !== 'value') return !tolerance.varies('count', write.place);
    const variation = tolerance.variations.get(write.place.slot);
    return variation === undefined || (variation.kind === 'time' && !tolerance.bind(write));
  };

  /** Returns the differences between the data before and after the calls. */
  writesOf(run: Run, select: Selector): Mismatch[] {
    const data = dataOf(run);
    return this.#comparer.compare([{ ...data, output: [] }], [data], 'check', select).mismatches;
  }

  forgetCompared(): void {
    this.#writes.clear();
  }

  noteCompared(run: Run, select: Selector): void {
    this.#hasSeenChange ||= run.changes?.some(select) === true;
    if (this.hasCompared) return;
    for (const write of this.writesOf(run, select)) this.#writes.set(write.place.slot, write);
  }

  /** Returns the differences from the closest order. If an order fits, these are all excused. */
  async findClosest(run: Run, scope: DataScope): Promise<readonly Mismatch[]> {
    const { withResults, select, isExcused = () => false } = scope;
    const { model: sequential } = this;
    const { history } = run;
    const data = dataOf(run);
    let closest: { readonly mismatches: readonly Mismatch[]; readonly count: number } | undefined;
    const model: Model<ModelState, Invocation, unknown> = {
      ...sequential.model,
      step: (state, input, output) => {
        if (input !== READ_DATA)
          return sequential.model.step(state, input, withResults ? output : UNKNOWN);
        const mismatches = sequential.findMismatches(state, input, data, select);
        const count = mismatches.filter((mismatch) => !isExcused(mismatch)).length;
        if (count < (closest?.count ?? Infinity)) closest = { mismatches, count };
        return count === 0 ? state : ILLEGAL;
      },
    };
    const process = Math.max(0, ...history.map((event) => Number(event.process))) + 1;
    const time = history.at(-1)?.time ?? 0;
    const operations = operationsOf<Invocation, unknown>([
      ...history,
      { process, time, type: 'invoke', input: READ_DATA },
      { process, time, type: 'ok', output: null },
    ]);
    await retryUntilCached(() => {
      closest = undefined;
      return isLinearizable(model, operations);
    }, TRIES_MAX);
    if (closest === undefined) throw new UndecidedError();
    return closest.mismatches;
  }
}
