/** Executes calls one at a time on a fresh instance, to learn their expected results. */

import type { Outcome } from './generated-values.ts';
import { defaultSchedule } from '../engine/pending-event.ts';
import { FINAL_CLIENT } from '../engine/plan.ts';
import { Results } from '../engine/references.ts';
import { toComparable } from '../engine/results.ts';
import type { Invocation, ObjectFactory } from '../engine/run.ts';
import { invokeMethod, hasNewestObject, createObject, toThrown } from '../engine/run.ts';
import { drain, finishBackground, runCalls } from '../engine/settle.ts';
import { World } from '../engine/world.ts';

/**
 * Returns whether this is a `then` call, which runs after all clients and their background work
 * have finished.
 */
export const isFinalCall = (invocation: Invocation | null): boolean =>
  invocation?.plannedCall.client === FINAL_CLIENT;

/** A final step of a sequence, whose result is the data that the calls wrote. */
export const READ_DATA: Invocation = {
  plannedCall: { id: `${FINAL_CLIENT}0`, client: FINAL_CLIENT, call: ['(data)'] },
  atMs: 0,
};

/** The result of a sequential call, or `waits` if the call never returns. */
export type CallResult = { readonly output: unknown } | 'waits';

/** The state after a sequence of calls. */
export interface ModelState {
  readonly id: number;
  readonly parent: ModelState | null;
  readonly lastCall: Invocation | null;
  readonly next: Map<string, ModelState>;
  /** The result of the last call, or undefined if the sequence has not been executed yet. */
  result?: CallResult;
  /** With services: the results of all calls, from the execution that produced `result`. */
  outcomes?: readonly Outcome[];
  /** With services: the last round in which the sequence was repeated to find its generated values. */
  repeatedRound?: number;
  /** With services: the results that the calls had in the run that is being checked. */
  readonly actual?: readonly Outcome[];
}

/** Calls start immediately, at their recorded times, or after a pause of this many milliseconds. */
type Timing = 'immediate' | 'recorded' | number;

/**
 * An instance that has executed a sequence of calls. It is reused if the next requested sequence
 * adds one call.
 */
interface Sequence {
  readonly state: ModelState;
  readonly object: object;
  readonly world: World;
  readonly results: Results;
  readonly result: CallResult;
  readonly outcomes: readonly Outcome[];
}

/** Executes call sequences, starting each call after the previous call has returned. */
export class SequenceRunner {
  readonly #subject: ObjectFactory;
  readonly #timing: Timing;
  readonly #seed: number;
  #latest: Sequence | null = null;

  constructor(subject: ObjectFactory, timing: Timing, seed = 1) {
    this.#seed = seed;
    this.#subject = subject;
    this.#timing = timing;
  }

  async runTo(state: ModelState): Promise<Sequence> {
    const sequence = await this.#runTo(state);
    if (state.lastCall !== READ_DATA || !sequence.world.learned) return sequence;
    // The calls have written data that was not read before them.
    this.#latest = null;
    return this.runTo(state);
  }

  async #runTo(state: ModelState): Promise<Sequence> {
    const latest = this.#latest;
    this.#latest = null;
    const canReuse = latest !== null && hasNewestObject(latest.world) && latest.result !== 'waits';
    if (canReuse && latest.state.id === state.parent?.id) {
      const longer = await this.#call(latest, state);
      // The instance may have started while no data was recorded.
      const lacksData =
        state.lastCall === READ_DATA && longer.result !== 'waits' && longer.result.output === null;
      if (!lacksData) return (this.#latest = longer);
    }
    const world = new World({ direct: true, seed: this.#seed });
    const object = await createObject(this.#subject, world);
    let sequence: Sequence = {
      state,
      object,
      world,
      results: new Results(),
      result: 'waits',
      outcomes: [],
    };
    for (const next of statesTo(state)) {
      sequence = await this.#call(sequence, next);
      if (sequence.result === 'waits') break;
    }
    return (this.#latest = sequence);
  }

  async #call(
    { object, world, results, outcomes }: Sequence,
    state: ModelState,
  ): Promise<Sequence> {
    const { lastCall, parent } = state;
    if (lastCall === null)
      throw new Error(
        'porcupine-ts: internal error: the initial model state has no call to execute',
      );
    if (isFinalCall(lastCall) && !isFinalCall(parent?.lastCall ?? null))
      await finishBackground(world);
    if (lastCall === READ_DATA) {
      await drain(world);
      const result = { output: await world.services?.readChanges() };
      return { state, object, world, results, result, outcomes };
    }
    const {
      id,
      call: [method],
    } = lastCall.plannedCall;
    const sequence = { state, object, world, results, result: 'waits' as CallResult, outcomes };
    const call = async (): Promise<void> => {
      await this.#wait(world, lastCall.atMs);
      let output: unknown;
      try {
        const isSkipped = results.findMissing(lastCall.plannedCall.call) !== undefined;
        const result = isSkipped
          ? undefined
          : await invokeMethod(object, lastCall.plannedCall, results);
        if (lastCall.isProducer) results.set(id, result);
        output = toComparable(result, object);
      } catch (error) {
        output = toThrown(error);
      }
      const { ignored } = this.#subject;
      if (ignored !== undefined) output = ignored.omitFrom(method, output);
      sequence.result = { output };
      if (world.services === null) return;
      sequence.outcomes = [...outcomes, [method, output, world.ids, id]];
      this.#subject.generatedValues?.observe(method, output, world);
    };
    void world.inside(world.services === null ? '' : id, call);
    await runCalls(world, defaultSchedule, () => sequence.result !== 'waits');
    return { ...sequence };
  }

  /**
   * Advances the clock as the timing mode requires, and lets background work from the previous call
   * run first.
   */
  async #wait(world: World, atMs: number): Promise<void> {
    if (typeof this.#timing === 'number') await world.pause(this.#timing);
    else if (this.#timing === 'recorded' && atMs > world.nowMs)
      await world.pause(atMs - world.nowMs);
    else if (world.pending.length > 0) await world.pause(0);
    if (this.#timing === 'recorded') world.nowMs = atMs;
  }
}

function statesTo(state: ModelState): readonly ModelState[] {
  const states: ModelState[] = [];
  for (
    let current: ModelState | null = state;
    current !== null && current.lastCall !== null;
    current = current.parent
  )
    states.push(current);
  return states.reverse();
}
