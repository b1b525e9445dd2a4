/** Checks that some valid sequential order of a run's calls writes the same data as the run. */

import type { Model } from '../../index.ts';
import { ILLEGAL, UNKNOWN, checkOperations, operationsOf, verifyWitness } from '../../index.ts';
import type { Failure } from './check-run.ts';
import { TRIES_MAX, UndecidedError, retryUntilCached, sortByReturn } from './check-run.ts';
import type { Change } from '../engine/changes.ts';
import type { DataComparison } from './data-comparison.ts';
import type { Invocation, Run } from '../engine/run.ts';
import type { ModelState } from './sequence-runner.ts';
import { READ_DATA } from './sequence-runner.ts';
import type { SequentialModel } from './sequential-model.ts';
import { UncachedSequence } from './sequential-model.ts';

/** Narrows a comparison that the test has not asked for. */
interface Scope {
  select(changes: readonly Change[]): readonly Change[];
  hasRetried(): boolean;
}

export class DataCheck {
  readonly model: SequentialModel;
  readonly comparison: DataComparison;
  /** Whether a run has written data that was compared. */
  hasCompared = false;
  /** Whether a run has changed data in a way that may have been left out. */
  hasChanged = false;
  /** The tables and fields that were left out of a run because they seemed to record its retries. */
  readonly surplus = new Set<string>();
  readonly #comparesResults: boolean;
  /** For each sequence, the last round in which it was repeated. */
  readonly #rounds = new WeakMap<object, number>();

  /** If `comparesResults` is true, one order must explain both the results and the data. */
  constructor(model: SequentialModel, comparison: DataComparison, comparesResults: boolean) {
    this.model = model;
    this.comparison = comparison;
    this.#comparesResults = comparesResults;
  }

  /** In each `round`, a sequence with other data is repeated once, to find generated values. */
  async check(run: Run, round: number, scope?: Scope): Promise<Failure | null> {
    const { changes } = run;
    if (changes === null) return null;
    const { comparison } = this;
    const select: Scope['select'] = scope?.select ?? ((all) => all);
    const failure = await this.#search(run, round, (expected) =>
      comparison.findDifference(select(expected), select(changes)),
    );
    const selected = select(changes);
    this.hasChanged ||=
      selected.length > 0 && (comparison.varying.size > 0 || !comparison.hasTimestamp(selected));
    this.hasCompared ||= comparison.hasComparableData(selected);
    if (failure === null || scope?.hasRetried() !== true) return failure;
    return this.#search(run, round, (expected) => {
      const sides = [select(expected), select(changes)] as const;
      const surplus = comparison.findSurplus(...sides);
      const difference = comparison.findDifference(...sides, surplus);
      if (difference === null) for (const path of surplus) this.surplus.add(path);
      return difference;
    });
  }

  async #search(
    { history }: Run,
    round: number,
    findDifference: (expected: readonly Change[]) => string | null,
  ): Promise<Failure | null> {
    const { comparison, model: sequential } = this;
    let difference: string | null = null;
    const model: Model<ModelState, Invocation, unknown> = {
      ...sequential.model,
      step: (state, input, output) => {
        const isCompared = this.#comparesResults && input !== READ_DATA;
        const next = sequential.model.step(state, input, isCompared ? output : UNKNOWN);
        if (next === ILLEGAL || input !== READ_DATA) return next;
        const expected = sequential.outputOf(next) as readonly Change[];
        const found = findDifference(expected);
        if (found === null) return next;
        difference ??= found;
        if ((this.#rounds.get(expected) ?? -1) >= round) return ILLEGAL;
        throw new UncachedSequence(async () => {
          this.#rounds.set(expected, round);
          const repeated = await sequential.executeAgain(next, round + 2);
          comparison.learn(expected, (repeated ?? expected) as readonly Change[]);
        });
      },
    };
    const process = history.length;
    const time = history.at(-1)?.time ?? 0;
    const operations = operationsOf<Invocation, unknown>([
      ...history,
      { process, time, type: 'invoke', input: READ_DATA },
      { process, time, type: 'ok', output: null },
    ]);
    const verdict = await retryUntilCached(() => {
      difference = null;
      const isValid = verifyWitness(model, operations, sortByReturn(operations)) === undefined;
      return isValid ? 'linearizable' : checkOperations(model, operations).verdict;
    }, TRIES_MAX);
    if (verdict === 'linearizable') return null;
    if (verdict === 'unknown' || difference === null) throw new UndecidedError();
    return { kind: 'data', error: difference };
  }
}
