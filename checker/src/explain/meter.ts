/**
 * Limits the work that an explanation spends inside a model. A limit on search states is not enough,
 * because one search state can take any number of steps and comparisons, on states of any size.
 */

import { nowMs } from '../base/clock.ts';
import { isObject, sameState, stateSize } from '../base/plain-state.ts';
import { hasMonitor } from '../check/check.ts';
import type { Model } from '../model.ts';
import type { StopSignal } from '../result.ts';

/** The meter reads the clock and the signal, and measures a state, once in this many calls. */
const CALLS_PER_POLL = 64;
/** A call counts once more for each time that its state has this many values. */
const VALUES_PER_STEP = 16;
const STEPS_PER_COMPARISON = 1 / 2;

/** The other members that a search calls. They are bound, because a model may be a class instance. */
const UNMETERED = [
  'init',
  'partition',
  'hash',
  'isReadOnly',
  'observes',
  'overwrites',
  'enables',
  'excludes',
  'commutes',
] as const;

const EXHAUSTED = new Error('the explanation reached its limit');

export interface Meter<S, I, O> {
  /** The model without its monitor. Use it only inside `attempt`. */
  readonly model: Model<S, I, O>;
  isExhausted(): boolean;
  /** Returns undefined if a limit ends the check. */
  attempt<T>(check: () => T): T | undefined;
}

/** `deadline` uses the `nowMs` clock. */
export function newMeter<S, I, O>(
  model: Model<S, I, O>,
  stepsMax: number,
  signal: StopSignal | undefined,
  deadline = Infinity,
): Meter<S, I, O> {
  // The states of the built-in models share their structure, so their size is not their cost.
  const copiesStates = !hasMonitor(model);
  let stepsLeft = stepsMax;
  let calls = 0;
  let weight = 1;
  const isExhausted = (): boolean =>
    stepsLeft <= 0 || signal?.aborted === true || (deadline < Infinity && nowMs() >= deadline);
  const charge = (state: S, steps: number): void => {
    stepsLeft -= steps * weight;
    if (++calls % CALLS_PER_POLL !== 0) return;
    if (isExhausted()) throw EXHAUSTED;
    if (copiesStates) weight = 1 + stateSize(state) / VALUES_PER_STEP;
  };
  const members = Object.fromEntries(UNMETERED.map((name) => [name, model[name]?.bind(model)]));
  // A weak `hash` causes many comparisons, even without a custom `equal`.
  const equal = model.equal?.bind(model) ?? (model.hash && sameState);
  let lastState: unknown;
  let lastInput: unknown;
  return {
    model: {
      ...(members as Pick<Model<S, I, O>, (typeof UNMETERED)[number]>),
      name: model.name,
      step(state, input, output) {
        // The search repeats a step to see which objects it creates. That gets no separate charge.
        const isRepeated = isObject(state) && !equal && state === lastState && input === lastInput;
        if (!isRepeated) charge(state, 1);
        lastState = isRepeated ? undefined : state;
        lastInput = input;
        return model.step(state, input, output);
      },
      ...(equal && {
        equal(a: S, b: S): boolean {
          charge(a, STEPS_PER_COMPARISON);
          return equal(a, b);
        },
      }),
    },
    isExhausted,
    attempt(check) {
      try {
        return check();
      } catch (error) {
        if (error === EXHAUSTED) return undefined;
        throw error;
      }
    },
  };
}
