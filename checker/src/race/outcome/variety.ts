/** Tells whether the results of a test without services can reveal the state behind them. */

import { isDeepStrictEqual } from 'node:util';
import { operationsOf } from '../../index.ts';
import { isSetup } from '../engine/plan.ts';
import type { Run } from '../engine/run.ts';
import type { Ignored } from '../oracle/ignored.ts';
import { keyOf } from '../oracle/sequential-model.ts';

/** Returns whether `value` differs from the first value of its key. */
function differs(firsts: Map<string, unknown>, key: string, value: unknown): boolean {
  if (!firsts.has(key)) firsts.set(key, value);
  return !isDeepStrictEqual(firsts.get(key), value);
}

export class Variety {
  readonly #ignored: Ignored;
  readonly #firstResults = new Map<string, unknown>();
  readonly #firstArgs = new Map<string, unknown>();
  #resultsVary = false;
  #requestsVary = false;

  constructor(ignored: Ignored) {
    this.#ignored = ignored;
  }

  /**
   * If no result varies, the calls must not build up state either, as a counter does. Equal calls then
   * send equal requests. Without any request, nothing shows that.
   */
  get revealsState(): boolean {
    return this.#resultsVary || (this.#firstArgs.size > 0 && !this.#requestsVary);
  }

  addRun({ history, plan, trace }: Run): void {
    if (this.#resultsVary) return;
    for (const operation of operationsOf(history)) {
      const { plannedCall } = operation.input;
      if (operation.return === null || isSetup(plannedCall)) continue;
      const [method] = plannedCall.call;
      const result = this.#ignored.omitFrom(method, operation.output);
      this.#resultsVary ||= differs(this.#firstResults, method, result);
    }
    for (const { turn } of this.#requestsVary ? [] : trace) {
      if (turn.kind !== 'question') continue;
      const { call } = plan.calls.find(({ id }) => id === turn.owner) ?? {};
      const key = `${call ? keyOf(call) : ''} ${turn.label} ${turn.nth}`;
      this.#requestsVary ||= differs(this.#firstArgs, key, turn.access?.args);
    }
  }
}
