/**
 * A model from any object: what it answers after a sequence of calls, made one at a time, is what it
 * answers. Called by judge.ts for the object of a race itself, and for `like`.
 */

import { inspect, isDeepStrictEqual } from 'node:util';
import { ILLEGAL, UNKNOWN } from '../index.ts';
import type { Model } from '../index.ts';
import type { Call } from './plan.ts';
import { LAST, tellCall } from './plan.ts';
import type { Made, Subject } from './run.ts';
import { answerOf, hasNewestObject, made, settle, thrown } from './run.ts';
import { RealWorkError, realWorkOf } from './real-work.ts';
import { comparable } from './results.ts';
import { quiet } from './turn.ts';
import { World } from './world.ts';

/** Longer than any answer takes to come: what depends on the time shows it. */
const LONG_MS = 61_000;

/** Timers of one sequence; one that asks again and again for what nobody brings waits for ever. */
const STEPS_MAX = 500;

/** Sequences that are remembered. */
const KNOWN_MAX = 20_000;

/** Sequences that are tried a second time, after a while, though nothing is wrong yet. */
const TWICE_MAX = 100;

/** Thrown by the model for a sequence that nobody has tried yet. No Error: nobody wants its stack. */
export class Untried {
  readonly learn: () => Promise<void>;

  constructor(learn: () => Promise<void>) {
    this.learn = learn;
  }
}

/** An object whose answers depend on the time or on chance tells nothing about itself. */
export class Fickle extends Error {
  readonly on: 'time' | 'chance';

  constructor(on: 'time' | 'chance', call: Call, answers: readonly unknown[]) {
    const both = answers.map((one) => inspect(one)).join(' or ');
    super(`${tellCall(call)} answers ${both}, as ${on} has it`);
    this.on = on;
  }
}

type Maker = Pick<Subject, 'make' | 'later'>;

/** Made once everybody is done, and all that they left in the background as well. */
const isLastCall = (made: Made | null): boolean => made?.planned.client === LAST;

/** What a call answers; some never end. */
type Answer = { readonly output: unknown } | 'waits';

/** The state after a sequence of calls. */
interface After {
  readonly id: number;
  readonly before: After | null;
  readonly last: Made | null;
  readonly next: Map<string, After>;
  /** What the last call answers; undefined: not tried yet. */
  answer?: Answer;
}

export interface OneAtATime {
  readonly model: Model<After, Made, unknown>;
  /**
   * Forgets all sequences, not while a check goes on: if there are too many or they are outdated; or on suspicion, and from then
   * on tries every one of them a second time, after a while, if the object looks at the clock.
   */
  forget(why: 'too many' | 'suspicion' | 'outdated'): void;
}

/**
 * `isTimed`: whether the object may look at the clock, which then shows when each call was made. Of an
 * object that is asked about itself nobody knows at which moment it looked.
 */
export function oneAtATime(subject: Maker, isTimed: boolean): OneAtATime {
  let count = 0;
  const after = (before: After | null, last: Made | null): After => {
    return { id: count++, before, last, next: new Map() };
  };
  let root = after(null, null);
  let tried = 0;
  let isSuspicious = false;
  let hasWaited = false;
  // Most objects never look at a clock: then all times are the same.
  let looksAtTime = false;
  const sequences = new Sequences(subject, isTimed ? 'as made' : 'at once');
  const learn = async (state: After): Promise<void> => {
    const { answer, world } = await sequences.after(state);
    if (answer === 'waits' && !hasWaited) {
      // Some calls wait by right, for another one; what waits for a file would look the same.
      hasWaited = true;
      const [work] = await realWorkOf(() => new Sequences(subject, 'at once').after(state));
      if (work !== undefined) throw new RealWorkError(work);
    }
    if (world.looked && isTimed && !looksAtTime) {
      looksAtTime = true;
      root = after(null, null);
    }
    const isFickle = !isTimed && (world.looked || world.drew || (isSuspicious && world.waited));
    if (isFickle && (isSuspicious || tried++ < TWICE_MAX)) await compare(subject, state, answer);
    state.answer = answer;
  };
  return {
    model: {
      name: 'one call at a time',
      init: () => root,
      hash: ({ id }) => id,
      step(state, input, output) {
        const key = keyOf(input.planned.call);
        const isLast = isLastCall(input) ? 'then ' : '';
        const timed = looksAtTime ? `${isLast}${input.atMs} ${key}` : `${isLast}${key}`;
        let then = state.next.get(timed);
        if (then === undefined) state.next.set(timed, (then = after(state, input)));
        const { answer } = then;
        if (answer === undefined) throw new Untried(() => learn(then));
        if (answer === 'waits') return ILLEGAL;
        return output === UNKNOWN || isDeepStrictEqual(answer.output, output) ? then : ILLEGAL;
      },
    },
    forget(why) {
      if (why === 'too many' && count <= KNOWN_MAX) return;
      isSuspicious = why === 'suspicion';
      count = 0;
      root = after(null, null);
    },
  };
}

/** Throws Fickle where the same calls have another answer at another time, by other chances. */
async function compare(subject: Maker, state: After, answer: Answer): Promise<void> {
  const { world, ...later } = await new Sequences(subject, 'after a while').after(state);
  if (state.last === null || isDeepStrictEqual(answer, later.answer)) return;
  const on = world.looked || !world.drew ? 'time' : 'chance';
  throw new Fickle(on, state.last.planned.call, [answer, later.answer].map(shown));
}

const shown = (answer: Answer): unknown => (answer === 'waits' ? 'nothing' : answer.output);

const keys = new WeakMap<Call, string>();

function keyOf(call: Call): string {
  let key = keys.get(call);
  if (key === undefined) {
    const isSimple = call.every((one) => typeof one === 'string' || Number.isInteger(one));
    key = isSimple
      ? JSON.stringify(call)
      : inspect(call, { depth: 20, maxArrayLength: null, maxStringLength: null });
    keys.set(call, key);
  }
  return key;
}

/** An object after some calls; it goes on with the next one if that is what is asked for next. */
interface Sequence {
  readonly state: After;
  readonly object: object;
  readonly world: World;
  readonly answer: Answer;
}

/** What objects answer when each call is made after the one before has ended. */
class Sequences {
  readonly #subject: Maker;
  readonly #when: 'at once' | 'as made' | 'after a while';
  #latest: Sequence | null = null;

  constructor(subject: Maker, when: 'at once' | 'as made' | 'after a while') {
    this.#subject = subject;
    this.#when = when;
  }

  async after(state: After): Promise<Sequence> {
    const latest = this.#latest;
    this.#latest = null;
    const goesOn = latest !== null && hasNewestObject(latest.world) && latest.answer !== 'waits';
    if (goesOn && latest.state === state.before) {
      return (this.#latest = await this.#call(latest, state));
    }
    const world = new World({ direct: true, seed: this.#when === 'after a while' ? 2 : 1 });
    const object = await made(this.#subject, world);
    let sequence: Sequence = { state, object, world, answer: 'waits' };
    for (const next of statesTo(state)) {
      sequence = await this.#call(sequence, next);
      if (sequence.answer === 'waits') break;
    }
    return (this.#latest = sequence);
  }

  async #call({ object, world }: Sequence, state: After): Promise<Sequence> {
    const { last, before } = state;
    if (last === null) throw new Error('porcupine-ts: a state without a call has no answer');
    if (isLastCall(last) && !isLastCall(before?.last ?? null)) await settle(world);
    let answer: Answer = 'waits';
    const call = async (): Promise<void> => {
      await this.#wait(world, last.atMs);
      try {
        answer = { output: comparable(await answerOf(object, last.planned), object) };
      } catch (error) {
        answer = { output: thrown(error) };
      }
    };
    void world.inside('', call);
    await world.run(quiet, () => answer !== 'waits', world.trace.length + STEPS_MAX);
    return { state, object, world, answer };
  }

  /** What the call before has left in the background goes on first. */
  async #wait(world: World, atMs: number): Promise<void> {
    if (this.#when === 'after a while') await world.pause(LONG_MS);
    else if (this.#when === 'as made' && atMs > world.nowMs) await world.pause(atMs - world.nowMs);
    else if (world.pending.length > 0) await world.pause(0);
    if (this.#when === 'as made') world.nowMs = atMs;
  }
}

function statesTo(state: After): readonly After[] {
  const states: After[] = [];
  for (let at: After | null = state; at !== null && at.last !== null; at = at.before)
    states.push(at);
  return states.reverse();
}
