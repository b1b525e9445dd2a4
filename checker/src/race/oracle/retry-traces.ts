/**
 * Separates damage from the traces that correct code leaves when it retries or handles a fault, such
 * as a log of attempts. This applies only to a comparison of data that the test has not asked for.
 */

import type { Plan } from '../engine/plan.ts';
import type { Run } from '../engine/run.ts';
import type { Mismatch } from './difference.ts';
import type { DataCheck, DataScope } from './data-check.ts';
import { excusing } from './data-check.ts';
import { keyOf } from './sequential-model.ts';

const pathOf = ({ place }: Mismatch): string => place.path.replaceAll('[]', '');

const isWithin = (mismatch: Mismatch, paths: Iterable<string>): boolean =>
  [...paths].some((path) => `${pathOf(mismatch)}.`.startsWith(`${path}.`));

const hasGrown = ({ expected, actual }: Mismatch): boolean =>
  Number(actual.value) > Number(expected.value ?? 0);

/** Returns whether a call was refused, or reported a failure after a fault. */
export const hasFailedCall = ({ history }: Run): boolean =>
  history.some(({ type }) => type === 'fail' || type === 'info');

export const hasFault = ({ trace }: Run): boolean => trace.some(({ mishap }) => mishap !== null);

export class RetryTraces {
  /** The data that grew when calls retried because of each other. */
  readonly #ofConflicts = new Set<string>();
  /** The data that differed after a request that was never executed. */
  readonly #ofFaults = new Set<string>();
  /** The cases and requests that have already been tried with a refusal. */
  readonly #refusals = new Set<string>();
  readonly #check: DataCheck;
  readonly #execute: (plan: Plan) => Promise<Run>;

  constructor(check: DataCheck, execute: (plan: Plan) => Promise<Run>) {
    this.#check = check;
    this.#execute = execute;
  }

  /** Returns the differences of a run with a retry, apart from extra rows and higher counters. */
  async checkRetry(run: Run, scope: DataScope): Promise<readonly Mismatch[]> {
    const grown = this.#check.writesOf(run, scope.select).filter(hasGrown).map(pathOf);
    const isExcused = (each: Mismatch): boolean => hasGrown(each) && isWithin(each, grown);
    const lenient = excusing(scope, isExcused);
    const mismatches = await this.#check.findClosest(run, lenient);
    const damage = mismatches.filter((each) => !lenient.isExcused?.(each));
    if (damage.length === 0)
      for (const each of mismatches.filter(isExcused)) this.#ofConflicts.add(pathOf(each));
    return damage;
  }

  /**
   * Returns the differences of a run with a fault, apart from those that also follow a refused request.
   * A log of attempts grows after either fault, but an increment is applied twice only if its
   * response is lost.
   */
  async checkFault(run: Run, scope: DataScope): Promise<readonly Mismatch[]> {
    const { calls, last, order } = run.plan;
    const fault = run.trace.find(({ mishap }) => mishap !== null);
    if (fault?.mishap !== 'lost') return this.#learnFromRefusal(run, scope);
    let damage = await this.#findDamage(run, scope);
    const requests = run.trace.flatMap(({ turn }) =>
      turn.owner === fault.turn.owner && turn.kind === 'question' ? turn.name : [],
    );
    for (const name of requests) {
      if (damage.length === 0) break;
      const key = [name, ...calls.map(({ call }) => keyOf(call))].join();
      if (this.#refusals.has(key)) continue;
      this.#refusals.add(key);
      const refused = await this.#execute({
        calls,
        last,
        order: order.map((step) => ({ ...step, mishap: step.name === name ? 'refused' : null })),
      });
      if (refused.changes === null || hasFailedCall(refused) || !hasFault(refused)) continue;
      await this.#learnFromRefusal(refused, { ...scope, withResults: false, history: undefined });
      damage = await this.#findDamage(run, scope);
    }
    return damage;
  }

  /** A trace accompanies the effect of a call, so some other write must be right. */
  async #learnFromRefusal(run: Run, scope: DataScope): Promise<readonly Mismatch[]> {
    const damage = await this.#findDamage(run, scope);
    const paths = [...this.#ofFaults, ...damage.map(pathOf)];
    const writes = this.#check.writesOf(run, ({ requests }) => requests !== 'unknown');
    if (writes.every((write) => isWithin(write, paths))) return damage;
    for (const path of paths) this.#ofFaults.add(path);
    return [];
  }

  #findDamage(run: Run, scope: DataScope): Promise<readonly Mismatch[]> {
    const isExcused = (each: Mismatch): boolean =>
      isWithin(each, [...this.#ofFaults, ...this.#ofConflicts]);
    return this.#check.findDamage(run, excusing(scope, isExcused));
  }
}
