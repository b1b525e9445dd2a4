/** Executes calls one at a time on a fresh instance, to learn their expected results. */

import type { Outcome } from './comparer.ts';
import { DATA_METHOD } from './comparer.ts';
import type { Conditions } from '../engine/conditions.ts';
import { sleepRealTime } from '../engine/event-loop.ts';
import { Provenance } from '../engine/provenance.ts';
import { toThrown } from '../engine/thrown.ts';
import { defaultSchedule } from '../engine/pending-event.ts';
import { FINAL_CLIENT } from '../engine/plan.ts';
import { Results } from '../engine/references.ts';
import { toComparable } from '../engine/results.ts';
import type { Invocation, ObjectFactory } from '../engine/run.ts';
import { invokeMethod, hasNewestObject, createObject } from '../engine/run.ts';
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
  plannedCall: { id: `${FINAL_CLIENT}0`, client: FINAL_CLIENT, call: [DATA_METHOD] },
  atMs: 0,
  provenance: new Provenance(),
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
  /** The results of all calls, from the execution that produced `result`. */
  outcomes?: readonly Outcome[];
  /** The results of further executions, which made these calls at the start of a longer sequence. */
  readonly samples: (readonly Outcome[])[];
  /** The rounds in which the sequence has been repeated to find varying parts. */
  rounds?: Set<unknown>;
  /** The results that the calls had in the run that is being checked. Null stands for any result. */
  readonly actual?: readonly (Outcome | null)[];
}

const SAMPLES_KEPT = 30;

/** Calls start immediately, at their recorded times, or after a pause of this many milliseconds. */
type Timing = 'immediate' | 'recorded' | number;

/** Changes the circumstances of an execution, to show which values depend on them. */
export interface Experiment extends Conditions {
  readonly seed: number;
  /** How often the servers' ID counters skip ahead before the calls. */
  readonly idSkips?: number;
  /** The real time that passes between `reset` and the calls. */
  readonly delayMs?: number;
  readonly clockMode?: World['clockMode'];
}

/**
 * An instance that has executed a sequence of calls. It is reused if the next requested sequence
 * adds one call.
 */
interface Sequence {
  readonly state: ModelState;
  readonly object: object;
  readonly world: World;
  readonly provenance: Provenance;
  readonly results: Results;
  readonly result: CallResult;
  readonly outcomes: readonly Outcome[];
}

/** Executes call sequences, starting each call after the previous call has returned. */
export class SequenceRunner {
  readonly #subject: ObjectFactory;
  readonly #timing: Timing;
  readonly #experiment: Experiment;
  readonly #keepsSamples: boolean;
  #latest: Sequence | null = null;

  constructor(subject: ObjectFactory, timing: Timing, experiment?: Experiment) {
    this.#experiment = experiment ?? { seed: 1 };
    this.#keepsSamples = experiment === undefined;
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
    if (canReuse && latest.state.id === state.parent?.id)
      return (this.#latest = await this.#call(latest, state));
    const { seed, idSkips = 0, delayMs, clockMode = 'normal' } = this.#experiment;
    const world = new World({ direct: true, seed });
    world.clockMode = clockMode;
    const provenance = new Provenance();
    const object = await createObject(this.#subject, world, this.#experiment);
    for (let count = 0; count < idSkips; count++) await world.services?.gate.skipIds(world);
    if (delayMs) await sleepRealTime(delayMs);
    let sequence: Sequence = {
      provenance,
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
      // Executions with the same seed draw the same random values, so they are not independent.
      if (this.#keepsSamples && next !== state && world.services !== null && !world.drew)
        if (next.samples.length < SAMPLES_KEPT) next.samples.push(sequence.outcomes);
    }
    return (this.#latest = sequence);
  }

  async #call(previous: Sequence, state: ModelState): Promise<Sequence> {
    const { object, world, results, provenance } = previous;
    const { lastCall, parent } = state;
    if (lastCall === null)
      throw new Error(
        'porcupine-ts: internal error: the initial model state has no call to execute',
      );
    if (isFinalCall(lastCall) && !isFinalCall(parent?.lastCall ?? null))
      await finishBackground(world);
    const {
      id,
      call: [method],
    } = lastCall.plannedCall;
    let sequence: Sequence = { ...previous, state, result: 'waits' };
    const finish = (output: unknown): Sequence => {
      provenance.update(world);
      const outcomes = [...previous.outcomes, { method, output, provenance }];
      return (sequence = { ...sequence, result: { output }, outcomes });
    };
    if (lastCall === READ_DATA) {
      await drain(world);
      return finish(await world.services?.readChanges());
    }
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
      finish(output);
    };
    void world.inside(world.services === null ? '' : id, call);
    await runCalls(world, defaultSchedule, () => sequence.result !== 'waits');
    return sequence;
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
