/**
 * Derives a sequential model from the object under test or from its `reference` option. The expected
 * result of a call is the result that a fresh instance returns when the same calls are made one at
 * a time.
 */

import { inspect, isDeepStrictEqual } from 'node:util';
import { ILLEGAL, UNKNOWN } from '../../index.ts';
import type { Model } from '../../index.ts';
import type { Comparer, DataFilter, Outcome, Outcomes } from './comparer.ts';
import type { Mismatch } from './difference.ts';
import { thrownFields } from '../engine/thrown.ts';
import type { Limit } from '../engine/limits.ts';
import type { Call } from '../engine/plan.ts';
import { formatCall } from '../engine/plan.ts';
import type { Invocation, ObjectFactory } from '../engine/run.ts';
import { RealWorkError, detectRealIo } from '../engine/real-io.ts';
import type { CallResult, Experiment, ModelState } from './sequence-runner.ts';
import { READ_DATA, SequenceRunner, isFinalCall } from './sequence-runner.ts';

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

/** A sequence is repeated once in each round, with pauses of `pauseMs` between its calls. */
export interface Repetition {
  readonly round: unknown;
  readonly pauseMs: number;
  /** Whether to skip a sequence whose difference has outlasted several repetitions. */
  readonly isQuick: boolean;
  /** Whether the sequence also runs with other IDs, to find the values that are derived from them. */
  readonly probes?: boolean;
  /** Whether an earlier execution with the same results can replace a new one. */
  readonly reusesSamples?: boolean;
  /** The real time that each of the first repetitions waits before its calls. */
  readonly delaysMs?: number[];
}

/** The repetition of a sequence whose differences all lie in parts that are known to vary. */
const ROUTINE: Repetition = { round: 'routine', pauseMs: 0, isQuick: true };

/** After this many repetitions for one difference, only the confirmation of a failure adds more. */
const QUICK_REPETITIONS = 4;

/**
 * A model that executes calls sequentially on instances of `subject`. If `isTimed` is true,
 * the instance may read the clock, which shows each call's invocation time. The object under test
 * cannot be timed this way, because the time at which it read the clock during a concurrent call is
 * unknown.
 */
export class SequentialModel {
  /** The limits that the cached sequences have reached. */
  readonly limitsReached = new Set<Limit>();
  /** If set, every sequence that contradicts the run is repeated. */
  repetition: Repetition | null = null;
  readonly #comparer: Comparer;
  readonly #outcomes = new WeakMap<Invocation, Outcome>();
  readonly #repeatedDifferences = new Map<string, number>();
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
  /** Without services, results are compared exactly until one has had a generated part. */
  #isExact = true;
  #nextSeed = 2;

  constructor(subject: ObjectFactory, comparer: Comparer, isTimed: boolean) {
    this.#comparer = comparer;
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
        (a.actual ?? []).every(
          (each, index) =>
            each === b.actual?.[index] ||
            (each && b.actual?.[index] && each.output === b.actual[index].output),
        )),
    step: (state, input, output) => {
      const next = this.#follow(state, input);
      if (next.result === 'waits') return ILLEGAL;
      if (this.#isExact) {
        if (output === UNKNOWN) return next;
        if (!this.#isEqual(input, next.result?.output, output)) return ILLEGAL;
        if (thrownFields(next.result?.output) === undefined) return next;
      }
      const outcome = output === UNKNOWN ? null : this.outcomeOf(input, output);
      if (outcome !== null && this.findMismatches(state, input, outcome).length > 0) return ILLEGAL;
      return this.#isExact ? next : { ...next, actual: [...(state.actual ?? []), outcome] };
    },
  };

  outcomeOf(call: Invocation, output: unknown): Outcome {
    const known = this.#outcomes.get(call);
    if (known !== undefined && known.output === output) return known;
    const outcome = { method: call.plannedCall.call[0], output, provenance: call.provenance };
    this.#outcomes.set(call, outcome);
    return outcome;
  }

  /** Compares all results so far, because an ID must be renamed in the same way in each of them. */
  findMismatches(
    state: ModelState,
    call: Invocation,
    outcome: Outcome,
    filter?: DataFilter,
  ): Mismatch[] {
    const next = this.#follow(state, call);
    const { outcomes: expected = [] } = next;
    const actual = [...expected.slice(1).map((_, index) => state.actual?.[index] ?? null), outcome];
    const mode = this.#isTimed ? 'reference' : 'check';
    const { mismatches } = this.#comparer.compare(expected, actual, mode, filter);
    const experiment = mismatches.length > 0 && this.#planExperiment(next, mismatches);
    if (experiment) throw new UncachedSequence(experiment);
    return mismatches;
  }

  /** Returns the next experiment that may excuse the differences from a sequence, or null if none is left. */
  #planExperiment(
    state: ModelState,
    mismatches: readonly Mismatch[],
  ): (() => Promise<void>) | null {
    const { tolerance } = this.#comparer;
    const { outcomes = [] } = state;
    // Without services, no confirmation repeats the sequence later.
    const isSimulated = outcomes[0]?.provenance.ids === null;
    const unprobedIds = mismatches.filter((each) => tolerance.serialIds.needsProbe(each));
    const mayVary = (each: Mismatch): boolean =>
      tolerance.mayExcuse(each) ||
      unprobedIds.includes(each) ||
      (isSimulated && each.place.area === 'error');
    const repetition = this.repetition ?? (mismatches.every(mayVary) ? ROUTINE : null);
    if (repetition === null) return null;
    const rounds = (state.rounds ??= new Set());
    const keys = mismatches.map(
      ({ kind, place, expected }) => `${place.slot} ${kind === 'value' ? expected.text : kind}`,
    );
    const countOf = (key: string): number => this.#repeatedDifferences.get(key) ?? 0;
    if (repetition.isQuick && !isSimulated && keys.some((key) => countOf(key) >= QUICK_REPETITIONS))
      return null;
    if (!rounds.has(repetition.round))
      return async () => {
        rounds.add(repetition.round);
        for (const key of new Set(keys)) this.#repeatedDifferences.set(key, countOf(key) + 1);
        // A part that is known to vary needs new values.
        const mayReuse = repetition.reusesSamples && !mismatches.every(mayVary);
        if (!mayReuse || !this.#takeSample(state)) await this.#repeat(state, repetition);
      };
    const mayBeReordered = ({ kind, place }: Mismatch): boolean =>
      kind === 'order' ||
      (place.path.includes('[]') && (kind === 'identity' || !repetition.isQuick));
    // The place of a row depends on the connection that wrote it, and sequential calls use only one.
    if (!isSimulated && !rounds.has('rotation') && mismatches.some(mayBeReordered))
      return async () => {
        rounds.add('rotation');
        const rotated = await this.#execute(state, 0, { rotatesRows: true });
        tolerance.learnOrders(this.#comparer.compare(outcomes, rotated, 'learn').mismatches);
      };
    const hasDerived = mismatches.some(({ place }) => tolerance.isDerived(place));
    if (unprobedIds.length > 0 || (hasDerived && !rounds.has('probe')))
      return async () => {
        await this.#probe(state);
        for (const each of unprobedIds) tolerance.serialIds.markProbed(each);
      };
    const slot = mismatches.find(({ kind }) => kind === 'identity')?.place.slot ?? '';
    if (repetition === ROUTINE || !tolerance.variations.has(slot) || rounds.has(slot)) return null;
    // A token that is made from the time is the same for calls within one millisecond.
    return async () => {
      rounds.add(slot);
      const instant = await this.#execute(state, 0, { clockMode: 'stopped' });
      const found = this.#comparer.compare(outcomes, instant).mismatches;
      tolerance.learn({ pairs: [], mismatches: found.filter(({ kind }) => kind === 'identity') });
    };
  }

  /** Returns the results that `call` has after the given states, apart from generated values. */
  distinctOutputs(states: readonly ModelState[], call: Invocation): unknown[] {
    const outcomes = states.flatMap((state) => this.#follow(state, call).outcomes?.at(-1) ?? []);
    return outcomes
      .filter((each) => each === outcomes.find((other) => this.#comparer.isAlike([other], [each])))
      .map(({ method, output }) => this.#comparer.ignored.omitFrom(method, output));
  }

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

  #follow(state: ModelState, input: Invocation): ModelState {
    // A reference names its producer by ID, so equal calls are not interchangeable as producers.
    const key = (input.isProducer ? input.plannedCall.id : '') + keyOf(input.plannedCall.call);
    const phasePrefix = isFinalCall(input) ? 'then ' : '';
    const cacheKey = `${phasePrefix}${this.#readsClock ? `${input.atMs} ` : ''}${key}`;
    const next = state.next.get(cacheKey) ?? this.#createState(state, input);
    state.next.set(cacheKey, next);
    if (next.result === undefined) throw new UncachedSequence(() => this.#learn(next));
    return next;
  }

  #isEqual({ plannedCall: { call } }: Invocation, first: unknown, second: unknown): boolean {
    const { ignored } = this.#comparer;
    return isDeepStrictEqual(ignored.omitFrom(call[0], first), ignored.omitFrom(call[0], second));
  }

  #createState(parent: ModelState | null, lastCall: Invocation | null): ModelState {
    return { id: this.#nextId++, parent, lastCall, next: new Map(), samples: [] };
  }

  async #learn(state: ModelState): Promise<void> {
    const subject = this.#subject;
    const { result, world, outcomes } = await this.#runner.runTo(state);
    for (const limit of world.limitsReached) this.limitsReached.add(limit);
    const isSimulated = world.services === null;
    this.#isExact &&= isSimulated;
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
      await this.#assertDeterministic(state, result, outcomes);
    state.result = result;
    state.outcomes = outcomes;
  }

  async #execute(
    state: ModelState,
    pauseMs: number,
    experiment?: Partial<Experiment>,
  ): Promise<Outcomes> {
    const timing = this.#isTimed ? 'recorded' : pauseMs || 'immediate';
    const seed = this.#nextSeed++;
    const runner = new SequenceRunner(this.#subject, timing, { seed, ...experiment });
    return (await runner.runTo(state)).outcomes;
  }

  /** Uses up one earlier execution of a sequence. Returns false unless it had the cached results. */
  #takeSample({ outcomes = [], samples }: ModelState): boolean {
    const sample = samples.pop();
    if (sample === undefined) return false;
    if (this.#comparer.isAlike(outcomes, sample)) return true;
    // A rare value may not recur. Known variations are left out, because an old counter would seem to fall.
    const { tolerance } = this.#comparer;
    const mismatches = this.#comparer
      .compare(outcomes, sample, 'learn')
      .mismatches.filter((each) => !tolerance.mayExcuse(each));
    tolerance.learn({ pairs: mismatches.filter(({ kind }) => kind === 'value'), mismatches });
    samples.length = 0;
    return false;
  }

  async #repeat(state: ModelState, { pauseMs, probes, delaysMs }: Repetition): Promise<void> {
    const { outcomes = [], lastCall } = state;
    await this.#comparer.learn(outcomes, () =>
      this.#execute(state, lastCall === READ_DATA ? 0 : pauseMs, {
        delayMs: delaysMs?.pop() ?? 0,
        skipsSnapshots: lastCall !== READ_DATA,
        // Without services, a sequential call would otherwise take no time.
        clockMode: outcomes[0]?.provenance.ids ? 'normal' : 'running',
      }),
    );
    if (probes && outcomes[0]?.provenance.ids?.mayHaveCounters) await this.#probe(state);
  }

  async #probe(state: ModelState): Promise<void> {
    state.rounds?.add('probe');
    let idSkips = 0;
    const repeat = (): Promise<Outcomes> => this.#execute(state, 0, { idSkips: ++idSkips });
    await this.#comparer.learn(state.outcomes ?? [], repeat, true);
  }

  /**
   * Reruns a sequence with delays and a different seed. Throws NondeterminismError if the result changes
   * in more than its generated parts. A `reference` can check such a result exactly.
   */
  async #assertDeterministic(
    state: ModelState,
    result: CallResult,
    outcomes: Outcomes,
  ): Promise<void> {
    const { lastCall } = state;
    const runner = new SequenceRunner(this.#subject, LONG_PAUSE_MS, { seed: 2 });
    const { world, ...rerun } = await runner.runTo(state);
    const [first, second] = [result, rerun.result].map(displayValueOf);
    if (lastCall === null || this.#isEqual(lastCall, first, second)) return;
    if (result !== 'waits' && rerun.result !== 'waits') {
      await this.#comparer.learn(outcomes, () => this.#execute(state, LONG_PAUSE_MS));
      const isGenerated = [...this.#comparer.tolerance.variations.values()].every(
        ({ kind, place }) =>
          place.area === 'error' ||
          kind === 'order' ||
          (place.field !== '' && (kind === 'token' || kind === 'time')),
      );
      this.#isExact = false;
      if (isGenerated && this.#comparer.compare(outcomes, rerun.outcomes).mismatches.length === 0)
        return;
    }
    const source = world.looked || !world.drew ? 'time' : 'chance';
    throw new NondeterminismError(source, lastCall.plannedCall.call, [first, second]);
  }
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
