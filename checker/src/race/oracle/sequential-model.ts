/**
 * Derives a sequential model from the object under test or from its `reference` option. The expected
 * result of a call is the result that a fresh instance returns when the same calls are made one at
 * a time.
 */

import { inspect, isDeepStrictEqual } from 'node:util';
import { ILLEGAL, UNKNOWN } from '../../index.ts';
import type { Model } from '../../index.ts';
import type { GeneratedValues, Outcome } from './generated-values.ts';
import type { Limit } from '../engine/limits.ts';
import type { Call } from '../engine/plan.ts';
import { formatCall } from '../engine/plan.ts';
import type { Invocation, ObjectFactory } from '../engine/run.ts';
import { RealWorkError, detectRealIo } from '../engine/real-io.ts';
import type { CallResult, ModelState } from './sequence-runner.ts';
import { SequenceRunner, isFinalCall } from './sequence-runner.ts';

/**
 * A pause longer than the default maximum response delay, used to expose time-dependent results.
 */
const LONG_PAUSE_MS = 61_000;

/** The number of cached call sequences above which the cache is cleared. */
const MAX_CACHED_SEQUENCES = 20_000;

/**
 * The number of sequences that are rerun to check for determinism even though no failure has been
 * found.
 */
const MAX_DETERMINISM_CHECKS = 100;

/**
 * Thrown by the model for a call sequence whose result is not cached yet. This class does not
 * extend Error, because no stack trace is needed.
 */
export class UncachedSequence {
  readonly learn: () => Promise<void>;

  constructor(learn: () => Promise<void>) {
    this.learn = learn;
  }
}

/**
 * Thrown when an object's results depend on time or randomness, so that it cannot serve as its own
 * model.
 */
export class NondeterminismError extends Error {
  readonly on: 'time' | 'chance';

  constructor(source: 'time' | 'chance', call: Call, results: readonly unknown[]) {
    const alternatives = results.map((result) => inspect(result)).join(' or ');
    super(
      `${formatCall(call)} returns ${alternatives}, depending on ${source === 'time' ? 'the time' : 'random values'}`,
    );
    this.on = source;
  }
}

/** Thrown when sequential calls to a service differ in a value that is not a generated ID or time. */
export class UnstableResultError extends TypeError {}

/** A sequence is repeated once in each round, with pauses of `pauseMs` between its calls. */
interface Repetition {
  readonly round: number;
  readonly pauseMs: number;
}

/**
 * A model that executes calls sequentially on instances of `subject`. If `isTimed` is true,
 * the instance may read the clock, which shows each call's invocation time. The object under test
 * cannot be timed this way, because the time at which it read the clock during a concurrent call is
 * unknown.
 */
export class SequentialModel {
  /** The limits that the cached sequences have reached. */
  readonly limitsReached = new Set<Limit>();
  readonly #subject: ObjectFactory;
  readonly #isTimed: boolean;
  readonly #runner: SequenceRunner;
  #nextId = 0;
  #root = this.#createState(null, null);
  #determinismChecks = 0;
  #isSuspicious = false;
  #hasCheckedForIo = false;
  /** Most objects never read the clock, so call times join the cache key only after a read. */
  #readsClock = false;
  #repetition: Repetition | null = null;

  constructor(subject: ObjectFactory, isTimed: boolean) {
    this.#subject = subject;
    this.#isTimed = isTimed;
    this.#runner = new SequenceRunner(subject, isTimed ? 'recorded' : 'immediate');
  }

  readonly model: Model<ModelState, Invocation, unknown> = {
    name: 'one call at a time',
    init: () => this.#root,
    hash: ({ id }) => id,
    equal: (a, b) =>
      a === b ||
      (a.id === b.id &&
        (a.actual ?? []).every(([, output], index) => output === b.actual?.[index]?.[1])),
    step: (state, input, returned) => {
      // A reference names its producer by ID, so equal calls are not interchangeable as producers.
      const key = (input.isProducer ? input.plannedCall.id : '') + keyOf(input.plannedCall.call);
      const phasePrefix = isFinalCall(input) ? 'then ' : '';
      const cacheKey = `${phasePrefix}${this.#readsClock ? `${input.atMs} ` : ''}${key}`;
      const next = state.next.get(cacheKey) ?? this.#createState(state, input);
      state.next.set(cacheKey, next);
      const { result } = next;
      if (result === undefined) throw new UncachedSequence(() => this.#learn(next));
      if (result === 'waits') return ILLEGAL;
      const { generatedValues, ignored } = this.#subject;
      const { id, call } = input.plannedCall;
      const output =
        returned !== UNKNOWN && ignored ? ignored.omitFrom(call[0], returned) : returned;
      if (generatedValues)
        return this.#compare(generatedValues, state, next, [call[0], output, input.ids, id]);
      return output === UNKNOWN || isDeepStrictEqual(result.output, output) ? next : ILLEGAL;
    },
  };

  /** Returns the result of the call that led to `state`. */
  readonly outputOf = ({ result }: ModelState): unknown =>
    result === 'waits' ? undefined : result?.output;

  /**
   * Clears the cached sequences. Must not be called during a check. `too many` clears only a full
   * cache. After `suspicion`, every sequence that uses the clock, timers or randomness is rerun to
   * check for determinism.
   */
  clearCache(reason: 'too many' | 'suspicion' | 'outdated'): void {
    if (reason === 'too many' && this.#nextId - this.#root.id <= MAX_CACHED_SEQUENCES) return;
    this.limitsReached.clear();
    this.#isSuspicious = reason === 'suspicion';
    this.#root = this.#createState(null, null);
  }

  /**
   * Calls `check`. Meanwhile, a sequence whose result differs from the run's is repeated, to find
   * the values that a service generates.
   */
  async withRepetitions<T>(repetition: Repetition, check: () => Promise<T>): Promise<T> {
    this.#repetition = repetition;
    try {
      return await check();
    } finally {
      this.#repetition = null;
    }
  }

  /** Returns the result of the last call in a new execution of the sequence that led to `state`. */
  async executeAgain(state: ModelState, seed: number): Promise<unknown> {
    const { result } = await new SequenceRunner(this.#subject, 'immediate', seed).runTo(state);
    return this.outputOf({ ...state, result });
  }

  #createState(parent: ModelState | null, lastCall: Invocation | null): ModelState {
    return { id: this.#nextId++, parent, lastCall, next: new Map() };
  }

  async #learn(state: ModelState): Promise<void> {
    const subject = this.#subject;
    const { result, world, outcomes } = await this.#runner.runTo(state);
    for (const limit of world.limitsReached) this.limitsReached.add(limit);
    const isSimulated = world.services === null;
    if (result === 'waits' && isSimulated && !this.#hasCheckedForIo) {
      // A call may legitimately block until another call is made. Waiting for real I/O looks the
      // same, so rule that out.
      this.#hasCheckedForIo = true;
      const [work] = await detectRealIo(() =>
        new SequenceRunner(subject, 'immediate').runTo(state),
      );
      if (work !== undefined) throw new RealWorkError(work);
    }
    if (world.looked && this.#isTimed && !this.#readsClock) {
      this.#readsClock = true;
      this.#root = this.#createState(null, null);
    }
    const mayBeNondeterministic =
      isSimulated &&
      !this.#isTimed &&
      (world.looked || world.drew || (this.#isSuspicious && world.waited));
    if (
      mayBeNondeterministic &&
      (this.#isSuspicious || this.#determinismChecks++ < MAX_DETERMINISM_CHECKS)
    )
      await assertDeterministic(subject, state, result);
    state.result = result;
    state.outcomes = outcomes;
  }

  /** Compares all results so far, because an ID must be renamed in the same way in each of them. */
  #compare(
    values: GeneratedValues,
    state: ModelState,
    next: ModelState,
    outcome: Outcome,
  ): ModelState | typeof ILLEGAL {
    const actual = [...(state.actual ?? []), outcome];
    const isKnown = (_: unknown, index: number): boolean => actual[index]?.[1] !== UNKNOWN;
    if (values.matches((next.outcomes ?? []).filter(isKnown), actual.filter(isKnown)))
      return { ...next, actual };
    const repetition = this.#repetition;
    if (repetition === null || (next.repeatedRound ?? -1) >= repetition.round) return ILLEGAL;
    throw new UncachedSequence(() => this.#repeat(values, next, actual, repetition));
  }

  async #repeat(
    values: GeneratedValues,
    state: ModelState,
    actual: readonly Outcome[],
    { round, pauseMs }: Repetition,
  ): Promise<void> {
    const timing = this.#isTimed ? 'recorded' : pauseMs;
    const execute = async (seed: number): Promise<readonly Outcome[]> =>
      (await new SequenceRunner(this.#subject, timing, seed + 2 * round).runTo(state)).outcomes;
    const difference = await values.learn(state.outcomes ?? [], actual, execute);
    state.repeatedRound = round;
    if (difference === null) return;
    throw new UnstableResultError(
      `race: the same calls have different results even without concurrency: ${difference}. Check that \`reset\` restores all state, including caches in memory. If the value depends on time or chance, leave it out of the result, or check the data with \`invariant\`.`,
    );
  }
}

/**
 * Reruns a sequence with delays and a different seed. Throws NondeterminismError if the result
 * changes.
 */
async function assertDeterministic(
  subject: ObjectFactory,
  state: ModelState,
  result: CallResult,
): Promise<void> {
  const { world, ...rerun } = await new SequenceRunner(subject, LONG_PAUSE_MS, 2).runTo(state);
  if (state.lastCall === null || isDeepStrictEqual(result, rerun.result)) return;
  const source = world.looked || !world.drew ? 'time' : 'chance';
  throw new NondeterminismError(
    source,
    state.lastCall.plannedCall.call,
    [result, rerun.result].map(displayValueOf),
  );
}

const displayValueOf = (result: CallResult): unknown =>
  result === 'waits' ? 'nothing' : result.output;

const keys = new WeakMap<Call, string>();

/** Returns a text that is equal for equal calls. */
export function keyOf(call: Call): string {
  let key = keys.get(call);
  if (key === undefined) {
    const isSimple = call.every((value) => typeof value === 'string' || Number.isInteger(value));
    key = isSimple
      ? JSON.stringify(call)
      : inspect(call, { depth: null, maxArrayLength: null, maxStringLength: null });
    keys.set(call, key);
  }
  return key;
}
