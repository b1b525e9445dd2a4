/** Finds the fewest fields and errors without which the results of a run would be correct. */

import { ILLEGAL, UNKNOWN } from '../../index.ts';
import { pairEvents } from '../../internal/index.ts';
import type { Invocation, Run, RunEvent } from '../engine/run.ts';
import { errorOf } from '../libraries/service-results.ts';
import type { Oracle } from './check-run.ts';
import { TRIES_MAX, isLinearizable, operationsFor, retryUntilCached } from './check-run.ts';
import type { Acceptance, Damage } from './damage.ts';
import { WRONG_VALUE, nameRejection, nameResult } from './damage.ts';
import type { SequentialModel } from './sequential-model.ts';

/** Stands for wrong results that cannot be traced to one method. */
export const ANY_WRONG_VALUE: Damage = { harm: 'result', damage: [`${WRONG_VALUE}the calls`] };

/** Returns the calls that ended with an error, by the history index of their end. */
function findRejected({ history }: Run): Map<number, Invocation> {
  const rejected = new Map<number, Invocation>();
  for (const { input, completeIndex, outcome } of pairEvents(history))
    if (outcome === 'ok' && completeIndex !== null && errorOf(history[completeIndex]?.output))
      rejected.set(completeIndex, input);
  return rejected;
}

/** Gives rejected calls an unknown outcome. The client of each then continues as a new process. */
export function withOptionalRejections(
  run: Run,
  ends: ReadonlyMap<number, unknown> = findRejected(run),
): RunEvent[] {
  const successors = new Map<RunEvent['process'], number>();
  return run.history.map((event, index) => {
    const process = successors.get(event.process) ?? event.process;
    if (!ends.has(index)) return { ...event, process };
    successors.set(event.process, run.history.length + 1 + index);
    return { ...event, process, type: 'info' };
  });
}

export class WrongResults {
  readonly #run: Run;
  readonly #oracle: Oracle<unknown, unknown>;
  readonly #sequential: SequentialModel | null;
  readonly #acceptance: Acceptance;
  /** The rejected calls that need not fit any order. */
  readonly #optional: Map<number, Invocation>;
  /** The calls that an order must reject too, but with any error. */
  readonly #reworded = new Set<Invocation>();
  /** The fields that may differ. */
  readonly #fields = new Set<string>();

  /** `sequential` is null if the oracle is a user's model, which reveals no expected results. */
  constructor(
    run: Run,
    oracle: Oracle<unknown, unknown>,
    sequential: SequentialModel | null,
    acceptance: Acceptance,
  ) {
    this.#run = run;
    this.#oracle = oracle;
    this.#sequential = sequential;
    this.#acceptance = acceptance;
    this.#optional = findRejected(run);
  }

  /** Returns the worst damage that is not accepted: wrong values, valid calls that fail, or other errors. */
  async findWorst(): Promise<Damage | null> {
    if (!(await this.#findFields())) return this.#subtract(ANY_WRONG_VALUE);
    const values = this.#subtract({ harm: 'result', damage: [...this.#fields] });
    if (values !== null) return values;
    const failed: string[] = [];
    const reworded: string[] = [];
    const errors = [...this.#optional].map(([end, call]) => {
      const name = nameRejection(this.#run.history[end]?.output, this.#run);
      return { end, call, name, isAccepted: this.#acceptance.has('result', name) };
    });
    // If either of two errors could take the blame, the later one in this order does.
    for (const { end, call, name } of errors.sort((a, b) => +a.isAccepted - +b.isAccepted)) {
      this.#optional.delete(end);
      if (await this.#fits()) continue;
      this.#reworded.add(call);
      if (await this.#fits()) reworded.push(name);
      else {
        this.#optional.set(end, call);
        failed.push(name);
      }
    }
    return (
      this.#subtract({ harm: 'result', damage: failed }) ??
      this.#subtract({ harm: 'rejection', damage: reworded })
    );
  }

  #subtract(found: Damage): Damage | null {
    const damage = this.#acceptance.subtract(found);
    return damage.length === 0 ? null : { ...found, damage };
  }

  /** Returns false if no order fits, whichever fields differ. */
  async #findFields(): Promise<boolean> {
    const isAccepted = (name: string): boolean => this.#acceptance.has('result', name);
    if (this.#optional.size > 0 && (await this.#fits())) return true;
    if (await this.#fits(isAccepted)) return true;
    if (!(await this.#fits(() => true))) return false;
    for (const name of this.#fields.size > 1 ? [...this.#fields] : []) {
      if (isAccepted(name)) continue;
      this.#fields.delete(name);
      if (!(await this.#fits(isAccepted))) this.#fields.add(name);
    }
    return true;
  }

  /** Returns whether an order explains the run. `mayAdd` selects further fields that may differ. */
  #fits(mayAdd: (name: string) => boolean = () => false): Promise<boolean> {
    const history = withOptionalRejections(this.#run, this.#optional);
    const operations = operationsFor(this.#oracle.inputOf, history);
    const model = this.#sequential ? this.#relax(this.#sequential, mayAdd) : this.#oracle.model;
    return retryUntilCached(() => isLinearizable<unknown, unknown>(model, operations), TRIES_MAX);
  }

  #relax(sequential: SequentialModel, mayAdd: (name: string) => boolean): SequentialModel['model'] {
    const { model } = sequential;
    return {
      ...model,
      step: (state, call, output) => {
        const exact = model.step(state, call, output);
        if (exact !== ILLEGAL) return exact;
        const next = model.step(state, call, UNKNOWN);
        if (next === ILLEGAL) return ILLEGAL;
        if (errorOf(output))
          return this.#reworded.has(call) && errorOf(next.outcomes?.at(-1)?.output)
            ? next
            : ILLEGAL;
        const outcome = sequential.outcomeOf(call, output);
        const fields = sequential
          .findMismatches(state, call, outcome)
          .map(({ place }) => place.field);
        const names = (fields.length > 0 ? fields : ['']).map((field) =>
          nameResult(outcome.method, field, this.#run),
        );
        if (!names.every((name) => this.#fields.has(name) || mayAdd(name))) return ILLEGAL;
        for (const name of names) this.#fields.add(name);
        return next;
      },
    };
  }
}
